"""Graded work follows a changed maximum: it keeps its deductions, or is scaled. Points are hundredths.

The released version and a newer draft are rewritten separately, because students see the new maximum at once,
and would read the difference as an adjustment. A scaled comment keeps its exact fraction and only sums are
rounded, so removing a comment also removes its rounding.
"""

from collections.abc import Iterable, Mapping
from fractions import Fraction
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.points import missed_in_runs
from lms_cluster.classroom.autograding.settings import autograder_of
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.comments import essay_maximums
from lms_cluster.classroom.grading.working_copies import current_sheets, load_copies, store_copies
from lms_cluster.classroom.rules_versions import EXACT_ADJUSTMENTS_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE, is_newest
from lms_cluster.classroom.standing.mark_points import (
    DIVISOR_MAX,
    Exact,
    Missed,
    Start,
    amounts,
    exact_amount,
    nearest,
    tally,
)
from lms_cluster.classroom.standing.markings import Marking, markings, maximums, starts
from lms_cluster.classroom.standing.partly_graded import saved_part_names
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.recalculation import with_penalty
from lms_cluster.classroom.standing.sheets import (
    WHOLE,
    GradingSheet,
    adjustment_entry,
    adjustment_in,
    part_for,
)
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    counting_grades,
    parts_by_version,
    stored_grades,
    write_versions,
)
from protos import lms_pb2 as lms
from protos.command_pb2 import SheetEntry, StoredSheets
from protos.limits import POINTS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.grading import RubricScore
from storage.state.models.grading_queue import Comment, Deduction
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart, WorkingCopy
from storage.state.sets import grouped, records, tuples, update_rows, values
from storage.state.touched import note_rescored


class Scale(NamedTuple):
    """The maximum of the whole and of each part, before and after."""

    old: Mapping[str, int]
    new: Mapping[str, int]
    whole_comments: Fraction | None = None
    """The factor for comments on a whole quiz, whose graders may see only some of its parts."""
    is_exact: bool = True
    """Earlier rules rounded the adjustments."""

    @property
    def changes(self) -> bool:
        return any(self.new.get(name, most) != most for name, most in self.old.items())

    def _factor(self, part: str) -> Fraction:
        name = part if part in self.old and part in self.new else WHOLE
        old, new = self.old[name], self.new[name]
        return Fraction(new, old) if old and new else Fraction(1)

    def of(self, amount: int, part: str) -> int:
        """No amount becomes 0, so a deduction remains one."""
        size = amount and max(1, nearest(_times(abs(amount), self._factor(part))))
        return size if amount > 0 else -size

    def _exactly(self, amount: Exact, part: str) -> Exact:
        if not self.is_exact:
            return self.of(nearest(amount), part)
        size = _times(abs(Fraction(amount)), self._factor(part))
        return size if amount > 0 else -size

    def missed(self, old: Missed, *, rounds_once: bool) -> Missed:
        if not self.is_exact:
            return old._replace(amount=self.of(old.amount, old.criterion))
        exact = self._exactly(old.amount + old.rest, old.criterion)
        return Missed.of(exact, old.criterion, rounds_once=rounds_once)

    def reprice(self, points: lms.Deduction) -> None:
        factor = (points.criterion == WHOLE and self.whole_comments) or self._factor(points.criterion)
        exact = _times(exact_amount(points), factor).limit_denominator(DIVISOR_MAX)
        points.amount = max(1, nearest(exact))
        rest = exact - points.amount
        points.remainder, points.divisor = rest.as_integer_ratio() if rest else (0, 0)

    def change(self, entries: Iterable[SheetEntry]) -> None:
        for entry in entries:
            if amount := adjustment_in(entry):
                entry.CopyFrom(adjustment_entry(entry.part, self._exactly(amount, entry.part)))
            for each in (*entry.mark.comment.deductions, *entry.mark.comment.bonuses):
                self.reprice(each)

    def applied(self, sheet: GradingSheet, old: Start, new: Start) -> GradingSheet:
        """A comment has one price for all work. An adjustment stays when the comments change, so only
        points that have one get one, and an attempt whose essays that price does not fit."""
        entries = sheet.entries()
        self.change(entries)
        scaled, own = GradingSheet.of(entries), self
        if old.automatic is not None:  # A student may have drawn or answered only some of the essays.
            own = Scale(_with_sum(old.parts), _with_sum(new.parts), is_exact=self.is_exact)
        earned, parts = own._points(sheet, old, new)
        parts = {name: each for name, each in parts.items() if name in sheet.adjustments}
        adjusts_whole = WHOLE in sheet.adjustments or not old.parts.keys() <= new.parts.keys()
        adjusts_whole |= _own_factor(sheet.marks.values(), old, new) not in (None, self.whole_comments)
        if self.is_exact:
            scaled.fit_exactly(new, parts, earned if adjusts_whole else None)
            return scaled
        scaled.fit(new, {name: nearest(each) for name, each in parts.items()})
        if adjusts_whole and scaled.points(new).earned != earned:
            scaled.fit(new, {}, nearest(earned))
        return scaled

    def _points_before(self, sheet: GradingSheet, old: Start) -> tuple[Exact, Mapping[str, Exact]]:
        shown = sheet.points(old)
        if not self.is_exact:
            return shown.earned, shown.parts
        earned, parts = sheet.exact_points(old)
        is_typed = isinstance(sheet.adjustments.get(WHOLE), int)
        return shown.earned if is_typed else max(0, earned), parts

    def _points(self, sheet: GradingSheet, old: Start, new: Start) -> tuple[Exact, dict[str, Exact]]:
        """Returns the scaled points of the whole and of each part."""
        earned, before = self._points_before(sheet, old)
        lost = {name: most - before[name] for name, most in old.parts.items() if name in new.parts}
        parts = {name: max(0, new.parts[name] - self._exactly(amount, name)) for name, amount in lost.items()}
        least, for_graders = new.automatic or 0, earned - (old.automatic or 0)
        elsewhere = self._exactly(self.old[WHOLE] - for_graders - sum(lost.values()), WHOLE)
        left = self.new[WHOLE] - sum(new.parts[name] - points for name, points in parts.items()) - elsewhere
        return least + (max(0, left) if for_graders else 0), parts


def _times(size: int | Fraction, factor: Fraction) -> Fraction:
    return min(size * factor, Fraction(100 * POINTS_MAX))


def _with_sum(parts: Mapping[str, int]) -> dict[str, int]:
    return {WHOLE: sum(parts.values()), **parts}


def _own_factor(marks: Iterable[lms.Mark], old: Start, new: Start) -> Fraction | None:
    """Returns by how much the essays of an attempt grow, if it has a comment with points on the whole."""
    before, after = sum(old.parts.values()), sum(new.parts.values())
    on_whole = any(name == WHOLE for mark in marks for name, _ in amounts(mark.comment))
    return Fraction(after, before) if on_whole and old.automatic is not None and before and after else None


def _maximums(assignment: Assignment) -> dict[str, int]:
    """In a quiz, graders decide only about the essays."""
    if essays := essay_maximums(assignment):
        return _with_sum(essays)
    return {WHOLE: assignment.maximum, **maximums(assignment)}


class Rescoring:
    """It reads the graded work before the assignment changes. `follow` writes it afterwards."""

    def __init__(self, assignment: Assignment, wanted: lms.Rescoring.ValueType, *, is_quiz: bool) -> None:
        self._before, self._maximums = Assignment(**assignment.__data__), _maximums(assignment)
        self._of_work, self._is_quiz = Submission.assignment == assignment.number, is_quiz
        has_graders = not is_quiz or len(self._maximums) > 1
        grades = (
            stored_grades(self._of_work & (is_newest() | is_newest(released=True))) if has_graders else []
        )
        marked = markings((each.submission, each.version) for each in grades)
        start_of = starts({each.submission: assignment.number for each in grades})
        self._work = grouped(
            (
                each.submission,
                marked.get((each.submission, each.version)) or Marking(each, [], start_of[each.submission]),
            )
            for each in grades
        )
        """By submission, it has the released version and then a newer draft."""
        self._scores = parts_by_version(self._work, RubricScore.place, LINE_SCORE)
        parts = (
            GradedPart.select()
            .join(Submission)
            .where(self._of_work)
            .order_by(GradedPart.submission, GradedPart.part)
        )
        self._parts = grouped((row.submission_id, row) for row in records(parts))
        is_marked = bool(marked or saved_part_names(assignment))
        # A draft that only the tests have written follows the maximum with every method.
        by_people = [
            each
            for each in grades
            if not each.by_tests or each.released_ms or self._scores[each.submission, each.version]
        ]
        self._has_grades = bool(by_people)
        self._has_work = is_marked or any(each.earned for each in by_people)
        self._has_scores = any(
            score for each in by_people for _place, score in self._scores[each.submission, each.version]
        )
        self.method = wanted or (lms.RESCORING_KEEP_DEDUCTIONS if is_marked else lms.RESCORING_KEEP_POINTS)
        self._shares: dict[tuple[int, int], Mapping[str, int]] = {}
        """The new adjustments of a grade's parts, by its submission and its old adjustment."""
        self._runs_before = missed_in_runs(assignment, self._work)
        self._scaled_before = load_copies(self._work) if assignment.rounds_once else {}
        self._scaled: dict[int, list[SheetEntry]] = {}
        """The exact new adjustments of all versions, by submission."""
        self.submissions: set[int] = set()
        """Those whose grades `follow` has brought up to date."""

    @property
    def moves_points(self) -> bool:
        return self.method in (lms.RESCORING_KEEP_DEDUCTIONS, lms.RESCORING_SCALE)

    def follow(self, assignment: Assignment, context: ApplyContext) -> lms.AssignmentEffects:
        """Returns the method and its alternatives, if there was anything to decide."""
        is_exact = context.version >= EXACT_ADJUSTMENTS_VERSION
        scale = Scale(self._maximums, _maximums(assignment), is_exact=is_exact)
        if not scale.changes:
            return lms.AssignmentEffects()
        if is_exact and self.method == lms.RESCORING_SCALE:
            assignment.rounds_once = True
            assignment.save(only=[Assignment.rounds_once])
        start_of = starts(dict.fromkeys(self._work, assignment.number))
        scale = scale._replace(whole_comments=self._usual_factor(start_of))
        self._follow_in_ungraded_work(assignment, scale)
        if self.method == lms.RESCORING_SCALE:
            self._scale_comments(scale)
        has_choice = self._has_work or (is_exact and self._has_scores)
        # A 0 is the same with every method, but its parts and unsaved changes have to follow.
        if not has_choice and not (is_exact and self._has_grades):
            return lms.AssignmentEffects()
        if self._is_quiz:
            start_of = {
                number: start
                for number, start in start_of.items()
                if _has_repriced_essay(self._work[number][-1], start, scale, self.method)
            }
            parts = (row for rows in self._parts.values() for row in rows if not row.in_grade)
            if not start_of and all(scale.new.get(row.part) == row.maximum for row in parts):
                return lms.AssignmentEffects()
        if self.moves_points:
            adjustments = self._write_grades(assignment, start_of, scale, context)
            self._write_parts(scale, adjustments)
            if self.method == lms.RESCORING_SCALE:
                self._scale_unsaved_changes(scale, adjustments)
                self._store_exact_adjustments()
        if not has_choice:
            return lms.AssignmentEffects()
        others = [lms.RESCORING_KEEP_DEDUCTIONS, lms.RESCORING_SCALE]
        others += [lms.RESCORING_KEEP_POINTS] if self._points_fit(scale.new) else []
        return lms.AssignmentEffects(
            rescoring=self.method, other_rescorings=[each for each in others if each != self.method]
        )

    def _usual_factor(self, start_of: Mapping[int, Start]) -> Fraction | None:
        factors = [
            factor
            for number, versions in self._work.items()
            for each in versions
            if (factor := _own_factor(each.marks, each.start, start_of[number]))
        ]
        return max(sorted(set(factors)), key=factors.count, default=None)

    def _follow_in_ungraded_work(self, assignment: Assignment, scale: Scale) -> None:
        old, new = (
            Start(
                each[WHOLE],
                {name: most for name, most in each.items() if name != WHOLE},
                rounds_once=row.rounds_once,
            )
            for each, row in ((scale.old, self._before), (scale.new, assignment))
        )
        voided = _voided(old, scale) if self._is_quiz else {}
        copies = {key: copy for key, copy in self._copies().items() if not copy.HasField("grade_adjustment")}
        stored = [entries for copy in copies.values() for entries in (copy.saved, copy.current)]
        for entries, sheet in zip(stored, current_sheets({*old.parts, *new.parts}, *stored), strict=True):
            _void(sheet, voided)
            del entries[:]
            entries.extend(self._followed(sheet, old, new, scale).entries())
        store_copies(copies)

    def _followed(self, sheet: GradingSheet, old: Start, new: Start, scale: Scale) -> GradingSheet:
        if self.method == lms.RESCORING_SCALE:
            return scale.applied(sheet, old, new)
        if self.method == lms.RESCORING_KEEP_DEDUCTIONS:
            _keep_deductions(sheet, old, new)
        return sheet

    def _copies(self) -> dict[int, StoredSheets]:
        return load_copies(
            values(WorkingCopy.select(WorkingCopy.submission).join(Submission).where(self._of_work))
        )

    def _points_fit(self, new: Mapping[str, int]) -> bool:
        """Returns whether no grade or score would exceed its new maximum, unless it has a bonus already."""
        given = []
        for grade, _, start, _ in (each for versions in self._work.values() for each in versions):
            scores = dict(self._scores[grade.submission, grade.version])
            given += [(name, scores.get(place, 0)) for place, name in enumerate(start.parts)]
            if start.parts or not self._is_quiz:
                given.append((WHOLE, grade.earned - (start.automatic or 0)))
        return not any(
            new.get(name, points) < points <= self._maximums.get(name, 0) for name, points in given
        )

    def _write_grades(
        self, assignment: Assignment, start_of: Mapping[int, Start], scale: Scale, context: ApplyContext
    ) -> dict[tuple[int, int], int]:
        """Returns the new adjustment of each grade, by its submission and its old adjustment."""
        penalties = Penalties([assignment.number])
        tested = tests.settings.criterion if (tests := autograder_of(assignment)) else WHOLE
        runs = missed_in_runs(assignment, self._work) if scale.is_exact else {}
        written, adjustments, released = [], {}, {}
        for number, versions in self._work.items():
            if number not in start_of:
                continue
            self.submissions.add(number)
            version = newest = versions[-1].grade.version
            for stored in versions:
                old = self._with_result(stored) if scale.is_exact else stored
                new, scores = self._rescored(old, start_of[number], scale, tested, runs.get(number))
                adjustments[number, old.grade.earned - old.tally().earned] = (
                    new.grade.earned - new.tally().earned
                )
                is_same = (new.grade, new.marks, scores) == (
                    old.grade,
                    old.marks,
                    self._scores[number, old.grade.version],
                )
                grade = with_penalty(new.grade, penalties.of_grade(assignment, new.grade))
                if grade.released_ms is not None:
                    released[number] = grade
                # A draft stays the newest version, so it is written again after the released one.
                if is_same and new.start.missed == old.start.missed and version == newest:
                    continue
                version, released_ms = version + 1, None if grade.released_ms is None else context.now_ms
                row = NewVersion(
                    number, version, grade.scoring, grade.feedback, scores, released_ms=released_ms
                )
                missed = None if self._is_quiz else new.start.missed
                written.append(row._replace(files_from=grade.version, marks=new.marks, missed=missed))
        write_versions(written)
        # The guard compares points and marks. Each released version here is made from the released one alone.
        context.releases_drafts = bool(written)
        drafts = [(row.submission, row.version) for row in written if row.released_ms is None]
        note_rescored(self._before, drafts, (each[0].grade.student for each in self._work.values()))
        changed = {row.submission for row in written if row.released_ms is not None}
        told = [
            each
            for each in counting_grades(released, best=assignment.best_attempt)
            if each.submission in changed
        ]
        context.notify_each(
            lms.EVENT_KIND_GRADE_RELEASED,
            [(ids.SUBMISSION.id(each.submission), each.student) for each in told],
        )
        return adjustments

    def _with_result(self, old: Marking) -> Marking:
        """A grade without marks does not store what it has missed in the tests, so this reads it from the
        run, if that explains the points."""
        run = self._runs_before.get(old.grade.submission)
        if old.marks or run is None or not old.grade.by_tests:
            return old
        scores = dict(self._scores[old.grade.submission, old.grade.version])
        lost = {
            name: most - scores.get(place, 0) for place, (name, most) in enumerate(old.start.parts.items())
        }
        lost[WHOLE] = old.start.maximum - old.grade.earned
        if lost.get(run.criterion) != run.amount:
            return old
        return old._replace(start=old.start._replace(missed=run))

    def _rescored(
        self, old: Marking, start: Start, scale: Scale, tested: str, run: Missed | None
    ) -> tuple[Marking, list[tuple[int, int]]]:
        """Returns the version for the new maximums, and its scores of the rubric. `run` is what the work
        misses of the new maximum in its latest test run."""
        grade, scores = old.grade, self._scores[old.grade.submission, old.grade.version]
        voided = _voided(old.start, scale)
        stored_parts, start = start.parts, start._replace(parts={**start.parts, **voided})
        sheet = self._sheet(old, start)
        if self._is_quiz:
            _void(sheet, voided)
            words = [*(f"{part}: {text}" for part, text in sheet.feedback.items()), grade.feedback]
            grade = grade._replace(feedback="\n\n".join(filter(None, words)))
        elif run and old.start.missed == self._runs_before.get(grade.submission):
            start = start._replace(missed=run)
        else:
            start = start._replace(missed=scale.missed(old.start.missed, rounds_once=start.rounds_once))
        follows_tests = grade.by_tests and self.method != lms.RESCORING_SCALE
        from_tests = {
            part: scale.of(amount, part)
            for part, amount in sheet.shown_adjustments(old.start).items()
            if follows_tests and part in (tested, WHOLE)
        }
        sheet = self._followed(sheet, old.start, start, scale)
        sheet.adjustments |= from_tests
        new = Marking(grade, list(sheet.marks.values()), start)
        stored = new._replace(start=start._replace(parts=stored_parts))
        if grade.excused or grade.earned < (old.start.automatic or 0):
            return stored, scores
        if not grade.earned and (old.tally().earned or not old.marks):
            if scale.is_exact and any(score for _place, score in scores):
                scores = list(enumerate(sheet.points(start).parts.values()))
            return stored._replace(grade=grade._replace(earned=start.automatic or 0)), scores
        sheet.fit(start, voided)
        self._shares[grade.submission, grade.earned - old.tally().earned] = sheet.shown_adjustments(start)
        self._scaled.setdefault(grade.submission, []).extend(sheet.scaled_entries())
        points = sheet.points(start)
        # An adjustment creates no extra credit: it may have made up for the wrong maximum.
        most = (
            100 * POINTS_MAX if grade.earned > old.start.maximum else max(start.maximum, new.tally().earned)
        )
        earned = max(start.automatic or 0, min(points.earned, most))
        scores = list(enumerate(points.parts.values())) if scores else []
        if scores and sum(points.parts.values()) == points.earned:
            earned = points.earned
        if grade.rating_adjustment and self.method == lms.RESCORING_SCALE:
            grade = grade._replace(rating_adjustment=scale.of(grade.rating_adjustment, WHOLE))
        return stored._replace(grade=grade._replace(earned=earned)), scores

    def _sheet(self, old: Marking, new: Start) -> GradingSheet:
        grade, sheet = old.grade, GradingSheet({(WHOLE, mark.id): mark for mark in old.marks})
        adjustment = grade.earned - old.tally().earned
        for row in self._parts[grade.submission]:
            if row.in_grade and row.whole_adjustment == adjustment and row.part in new.parts:
                sheet.adjust(row.part, row.adjustment)
        scores = dict(self._scores[grade.submission, grade.version])
        by_name = {name: scores[place] for place, name in enumerate(old.start.parts) if place in scores}
        copy = self._scaled_before.get(grade.submission, StoredSheets())
        sheet.restore(old.start, by_name, grade.earned, copy.scaled)
        return sheet

    def _write_parts(self, scale: Scale, adjustments: Mapping[tuple[int, int], int]) -> None:
        """A saved part stays saved."""
        rows = [
            (
                scale.new[row.part],
                self._share(row, scale),
                adjustments.get((number, row.whole_adjustment), row.whole_adjustment),
                number,
                row.part,
            )
            for number, parts in self._parts.items()
            for row in parts
            if row.part in scale.new and (row.in_grade or row.maximum == scale.old.get(row.part))
        ]
        columns = [GradedPart.maximum, GradedPart.adjustment, GradedPart.whole_adjustment]
        update_rows(columns, [GradedPart.submission, GradedPart.part], rows)

    def _share(self, row: GradedPart, scale: Scale) -> int:
        if row.in_grade and (key := (row.submission_id, row.whole_adjustment)) in self._shares:
            return self._shares[key].get(row.part, 0)
        return scale.of(row.adjustment, row.part) if self.method == lms.RESCORING_SCALE else row.adjustment

    def _scale_comments(self, scale: Scale) -> None:
        prices = Deduction.select().join(Comment).where(Comment.assignment == self._before.number)
        rows = []
        for comment, place, part, amount, remainder, divisor in sorted(tuples(prices)):
            new = lms.Deduction(criterion=part, amount=abs(amount), remainder=remainder, divisor=divisor)
            scale.reprice(new)
            rows.append(
                (new.amount if amount > 0 else -new.amount, new.remainder, new.divisor, comment, place)
            )
        columns = [Deduction.amount, Deduction.remainder, Deduction.divisor]
        update_rows(columns, [Deduction.comment, Deduction.place], rows)

    def _scale_unsaved_changes(self, scale: Scale, adjustments: Mapping[tuple[int, int], int]) -> None:
        copies = {key: copy for key, copy in self._copies().items() if copy.HasField("grade_adjustment")}
        for number, copy in copies.items():
            scale.change([*copy.saved, *copy.current])
            copy.grade_adjustment = adjustments.get((number, copy.grade_adjustment), copy.grade_adjustment)
        store_copies(copies)

    def _store_exact_adjustments(self) -> None:
        copies, changed = load_copies(self._scaled), {}
        for number, entries in self._scaled.items():
            copy = copies.get(number, StoredSheets())
            if entries or copy.scaled:
                del copy.scaled[:]
                copy.scaled.extend(reversed(entries))  # If two fit, that of the draft applies.
                changed[number] = copy
        store_copies(changed)


def _void(sheet: GradingSheet, essays: Mapping[str, int]) -> None:
    """The comments on an essay that has lost all its points become plain feedback."""
    for key, mark in list(sheet.marks.items()):
        if essay := part_for(mark.comment, key[0], essays):
            sheet.add_feedback(essay, sheet.marks.pop(key).comment.text)


def _keep_deductions(sheet: GradingSheet, old: Start, new: Start) -> None:
    """An adjustment cannot give back what a comment no longer deducts. A typed 0 stays."""
    before, given = _deducted(sheet, old), sheet.points(old).parts
    zeros = {part: 0 for part, amount in sheet.adjustments.items() if amount < 0 and given.get(part) == 0}
    for part, deducted in _deducted(sheet, new).items():
        sheet.adjust(part, -max(0, min(sheet.adjustments.get(part, 0), before.get(part, 0) - deducted)))
    sheet.fit(new, zeros)


def _deducted(sheet: GradingSheet, start: Start) -> dict[str, int]:
    """Returns what the comments cost in each part, or in a whole that has no parts."""
    full, left = tally((), start), tally((mark.comment for mark in sheet.all_marks()), start)
    parts = {name: points - left.parts[name] for name, points in full.parts.items()}
    return parts or {WHOLE: full.earned - left.earned}


def _voided(old: Start, scale: Scale) -> dict[str, int]:
    return {name: 0 for name, most in old.parts.items() if most and scale.new.get(name) == 0}


def _has_repriced_essay(old: Marking, new: Start, scale: Scale, method: int) -> bool:
    """Any other attempt at a quiz is left to `regrade_quiz`, and so is a grade below the automatic points."""
    before, after = old.start.parts, {**_voided(old.start, scale), **new.parts}
    if before.keys() == after.keys():
        on_whole = _own_factor(old.marks, old.start, new) is not None
        is_repriced = before != after or (on_whole and method == lms.RESCORING_SCALE)
    else:  # The essays have other numbers, so nothing on the work names them.
        is_repriced = len(before) == len(new.parts) and sum(before.values()) != sum(after.values())
    return is_repriced and bool(new.parts) and old.grade.earned >= (old.start.automatic or 0)
