"""What marks and grades become when one of their comments changes."""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.grading.working_copies import load_copies
from lms_cluster.classroom.points import Scores
from lms_cluster.classroom.rules_versions import KEPT_CRITERIA_VERSION
from lms_cluster.classroom.standing.grade_versions import (
    IS_MARK_OF_GRADE,
    LINE_SCORE,
    is_newest,
    is_superseded,
)
from lms_cluster.classroom.standing.mark_points import (
    Exact,
    amounts,
    exact_tally,
    rounded,
    rounded_together,
)
from lms_cluster.classroom.standing.markings import Marking, markings
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.recalculation import with_penalty
from lms_cluster.classroom.standing.sheets import WHOLE, GradingSheet
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    StoredGrade,
    parts_by_version,
    write_versions,
)
from protos import lms_pb2 as lms
from protos.command_pb2 import SheetEntry
from protos.limits import POINTS_MAX
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.grading_queue import Comment
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, grouped, tuples, update_rows


class ChangedGrade(NamedTuple):
    old: StoredGrade
    new: StoredGrade
    marks: Sequence[lms.Mark]
    scores: Scores
    shares: Mapping[str, tuple[int, int]]
    """For each GradedPart with an adjustment, it has the new one and that of the whole."""
    has_adjustment: bool
    is_superseded: bool
    """A later attempt is graded. This grade follows too, since it counts again if the best attempt does."""
    was_released: bool
    """The student sees this version or an earlier one."""

    def draft(self, now_ms: int) -> NewVersion:
        old, scoring = self.old, self.new.scoring._replace(graded_ms=now_ms)
        draft = NewVersion(old.submission, old.version + 1, scoring, old.feedback, self.scores)
        return draft._replace(files_from=old.version, marks=self.marks)


def followed(marks: Iterable[lms.Mark], old_id: str, new: lms.Comment | None) -> list[lms.Mark]:
    """Puts `new` in the place of a comment, or with None removes that. Work that has both gets one mark with
    the places of both."""
    result, merged = [], None
    for mark in marks:
        if new is not None and mark.comment.id in (old_id, new.id):
            if merged is None:
                result.append(merged := lms.Mark(id=new.id, comment=new))
            merged.places.extend([place for place in mark.places if place not in merged.places])
            if not amounts(new):
                named = [*merged.parts, *mark.parts, *(name for name, _ in amounts(mark.comment) if name)]
                merged.parts[:] = list(dict.fromkeys(named))
        elif mark.comment.id != old_id:
            result.append(mark)
    return result


def grades_with(comment: Comment) -> dict[tuple[int, int], bool]:
    """Returns the submission and the version of each grade whose newest version has the comment, and
    whether a later attempt supersedes it."""
    rows = GradeMark.select(GradeMark.submission, GradeMark.version, is_superseded())
    rows = rows.join(GradeVersion, on=IS_MARK_OF_GRADE).join(Submission)
    return {row[:2]: bool(row[2]) for row in tuples(rows.where(GradeMark.comment == comment, is_newest()))}


def changed_grades(comment: Comment, new: lms.Comment | None, version: int) -> list[ChangedGrade]:
    """Calculates the grades with `new` in the place of the comment, sorted by student. It stores nothing."""
    superseded = grades_with(comment)
    marked = markings(superseded)
    numbers = [submission for submission, _ in marked]
    given = parts_by_version(numbers, RubricScore.place, LINE_SCORE)
    penalties = Penalties([comment.assignment_id])
    rows = GradedPart.select(
        GradedPart.submission, GradedPart.part, GradedPart.adjustment, GradedPart.whole_adjustment
    )
    rows = rows.where(among(GradedPart.submission, numbers), GradedPart.in_grade, GradedPart.adjustment != 0)
    adjusted = grouped((row[0], row[1:]) for row in sorted(tuples(rows)))
    scaled = {number: copy.scaled for number, copy in load_copies(numbers).items()}
    changes = []
    for key, old in marked.items():
        grade, marks = old.grade, followed(old.marks, ids.COMMENT.id(comment.number), new)
        before, after = old.tally(), old._replace(marks=marks).tally()
        scores: Scores = given[key]
        new_shares = {}
        if not grade.excused and _marked(old) != _marked(old._replace(marks=marks)):
            adjustment, typed = grade.earned - before.earned, dict(scores)
            shares = {name: own for name, own, whole in adjusted[grade.submission] if whole == adjustment}
            for place, (name, points) in enumerate(before.parts.items()):
                if place in typed:
                    shares[name] = typed[place] - points
            earned, parts = _points(old, marks, shares, scaled.get(grade.submission, ()))
            has_scores = old.start.automatic is None and sum(parts.values()) == earned
            has_typed_total = bool(typed) and sum(typed.values()) != grade.earned
            keeps_scores = bool(typed) if version >= KEPT_CRITERIA_VERSION else has_typed_total
            scores = list(enumerate(parts.values())) if has_scores or keeps_scores else []
            for name, *_ in adjusted[grade.submission]:
                new_shares[name] = parts.get(name, 0) - after.parts.get(name, 0), earned - after.earned
            # A later result of the tests would overwrite a deduction from their criterion or from the total.
            tested = old.start.missed.criterion
            by_tests = (
                grade.by_tests and tested in after.parts and before.parts[tested] == after.parts[tested]
            )
            grade = grade._replace(earned=earned, by_tests=bool(by_tests and scores))
        if grade.earned != old.grade.earned:
            grade = with_penalty(grade, penalties.of_grade(comment.assignment, grade))
        has_adjustment = not grade.excused and old.grade.earned != before.earned
        was_released = old.grade.released_ms is not None or old.released_before is not None
        changes.append(
            ChangedGrade(
                old.grade, grade, marks, scores, new_shares, has_adjustment, superseded[key], was_released
            )
        )
    return sorted(changes, key=lambda each: (each.old.student, each.old.submission))


def _marked(marking: Marking) -> dict[str, Exact]:
    """Returns the points that the marks give to the whole and to each part."""
    if not marking.start.rounds_once:
        counted = marking.tally()
        return {WHOLE: counted.earned, **counted.parts}
    earned, parts = exact_tally((mark.comment for mark in marking.marks), marking.start)
    return {WHOLE: earned, **parts}


def _given(
    old: Marking, shares: Mapping[str, int], scaled: Sequence[SheetEntry]
) -> tuple[Exact, Mapping[str, Exact]]:
    """Returns the points of the whole and of each part. `shares` are the adjustments of the parts."""
    sheet = GradingSheet({(WHOLE, mark.id): mark for mark in old.marks}, dict(shares))
    if not old.start.rounds_once:
        return old.grade.earned, sheet.points(old.start).parts
    sheet.restore(old.start, {}, old.grade.earned, scaled)
    return sheet.exact_points(old.start)


def _moved(given: Exact, before: Exact, after: Exact, maximum: int) -> Exact:
    """Returns the new points of a part or of the whole, whose marks give `after` instead of `before`. The
    adjustment stays, but creates no extra credit: it may have made up for this very deduction."""
    extra_credit = max(0, given - max(maximum, before))
    return max(0, min(given + after - before, max(maximum, after) + extra_credit, 100 * POINTS_MAX))


def _points(
    old: Marking, marks: Sequence[lms.Mark], shares: Mapping[str, int], scaled: Sequence[SheetEntry]
) -> tuple[int, dict[str, int]]:
    """Returns the points of the whole and of each part with the new marks."""
    earned, given = _given(old, shares, scaled)
    before, after, parts = _marked(old), _marked(old._replace(marks=marks)), {}
    for name, most in old.start.parts.items():
        parts[name] = _moved(given[name], before[name], after[name], most)
        earned += (parts[name] - after[name]) - (given[name] - before[name])
    least = min(old.start.automatic or 0, old.grade.earned)
    earned = _moved(earned, before[WHOLE], after[WHOLE], old.start.maximum)
    return max(least, rounded(earned)), rounded_together(parts, old.start)


def write_drafts(grades: Sequence[ChangedGrade], now_ms: int) -> None:
    write_versions([each.draft(now_ms) for each in grades])
    shares = [(*row, each.old.submission, name) for each in grades for name, row in each.shares.items()]
    columns = [GradedPart.adjustment, GradedPart.whole_adjustment]
    update_rows(columns, [GradedPart.submission, GradedPart.part], shares)
