"""A piece as its grader has it: the newest grade or the saved parts, with the unsaved changes on top."""

from collections.abc import Mapping, Sequence
from functools import cached_property

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.points import can_count, criterion_points
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.grading.starting_points import start_of
from lms_cluster.classroom.grading.working_copies import current_sheets, load_copies, store_copies
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.mark_points import amounts, nearest
from lms_cluster.classroom.standing.markings import marks_of
from lms_cluster.classroom.standing.sheets import (
    WHOLE,
    GradingSheet,
    joined_feedback,
    rebased,
    split_feedback,
)
from lms_cluster.classroom.standing.stored_grades import (
    StoredGrade,
    newest_grades,
    parts_by_version,
)
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import SheetEntry, StoredSheets
from storage.state.models.assignments import Assignment
from storage.state.models.grading import RubricScore
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, grouped, records, values

_OWN_MARK = "N"
"""The letter in the id of a mark that is only for this work."""


def grades_of_team(submission: Submission) -> dict[int, StoredGrade]:
    """Returns the submission's grade, and then those of the teammates for whom this work counts. It returns
    none if the submission has no grade."""
    piece = piece_of(submission)
    members = Submission.select(Submission.number).join(Assignment).where(can_count())
    members = members.where((Submission.number == piece) | (Submission.team_submission == piece))
    members = members.where(Submission.student.in_(class_list(submission.assignment.past_term)))
    grades = newest_grades(among(Submission.number, [submission.number, *values(members)]))
    if (named := grades.get(submission.number)) is None:
        return {}
    return {named.submission: named} | grades


class OpenPiece:
    """`saved` is the sheet of the grade or of the saved parts, and `current` the one that graders change."""

    def __init__(
        self,
        assignment: Assignment,
        members: Sequence[int],
        grades: Mapping[int, StoredGrade],
        part: str,
        teammates: Sequence[StoredGrade] = (),
    ) -> None:
        """`members` are the submissions that share this sheet. `teammates` have grades of their own, which
        follow its changes. Raises LmsError PART_NOT_ANSWERED."""
        self.teammates = teammates
        self.assignment, self.members, self.grades, self.part = assignment, list(members), grades, part
        self.number, self.id = members[0], ids.SUBMISSION.id(members[0])
        self.grade = grades.get(self.number)
        self.start = start_of(assignment, self.number)
        if part and part not in self.start.parts:
            raise lms_error("PART_NOT_ANSWERED", submission=self.id, part=part)
        self.maximum = self.start.parts[part] if part else assignment.maximum
        self.tested = criterion_points(assignment, self.number)
        self.scope = [part, WHOLE, *self.tested] if part else [WHOLE, *self.start.parts]
        """The parts that the grader sees and saves. What nobody can claim by itself goes with every part."""
        rows = GradedPart.select().where(among(GradedPart.submission, members))
        rows = rows.where(GradedPart.in_grade == bool(self.grade))
        saved = grouped(
            (row.submission_id, row)
            for row in records(rows)
            if self.grade or row.maximum == self.start.parts.get(row.part)
        )
        copies = load_copies(members)
        # A member who was out of the class for a while lacks the parts that were saved meanwhile.
        source = max(members, key=lambda each: (0 if self.grade else len(saved[each]), each in copies))
        self.graded_parts = {row.part: row for row in saved[source]}
        self.has_scores = False
        self.has_typed_total = False
        """The grade has scores of the rubric that do not add up to its points."""
        self._read(copies.get(source, StoredSheets()))

    def _read(self, stored: StoredSheets) -> None:
        marks = marks_of(self.number, self.grade.version) if self.grade else []
        self._written_for = {(part, mark.id) for mark in marks for part in mark.parts}
        for mark in marks:
            mark.ClearField("parts")
        before, after, newest = current_sheets(
            self.start.parts, stored.saved, stored.current, [SheetEntry(mark=each) for each in marks]
        )
        self.saved, self.current, self.is_outdated = before, after, False
        had_grade = stored.HasField("grade_adjustment")
        self._scaled = list(stored.scaled)
        self.criteria_confirmed: bool = stored.criteria_confirmed
        if self.grade:
            self._add_points_and_feedback(newest, self.grade)
        if self.grade or had_grade:
            self.saved, self.current = newest, rebased(before if had_grade else GradingSheet(), after, newest)
        if self.grade and self.current != newest:
            points = newest.points(self.start)
            is_first_by_hand = not had_grade and (not self.grade.by_tests or bool(self.tested))
            # A scaled adjustment can be rounded differently after a comment has changed.
            is_same_scaled = self.start.rounds_once and newest.adjustments == before.adjustments
            if is_first_by_hand or not (is_same_scaled or stored.grade_adjustment == points.adjustment):
                # Somebody has set the points after these changes were made, so those points stand.
                self.current.fit(self.start, points.parts, points.earned)
                self.is_outdated = self.current != newest
        self._last_number = max(stored.last_number, _last_number(self.saved), _last_number(self.current))

    @property
    def team(self) -> list[int]:
        """The submissions of all for whom the piece can be saved."""
        return [*self.members, *(each.submission for each in self.teammates)]

    @cached_property
    def pieces_of_teammates(self) -> list[OpenPiece]:
        return [
            OpenPiece(self.assignment, [each.submission], {each.submission: each}, self.part)
            for each in self.teammates
        ]

    def _add_points_and_feedback(self, sheet: GradingSheet, grade: StoredGrade) -> None:
        sheet.feedback = split_feedback(grade.feedback, self.start.parts)
        scores = dict(
            parts_by_version([self.number], RubricScore.place, LINE_SCORE)[self.number, grade.version]
        )
        self.has_scores = bool(scores)
        self.has_typed_total = bool(scores) and sum(scores.values()) != grade.earned
        adjustment = grade.earned - sheet.points(self.start).earned
        for name, row in self.graded_parts.items():
            if name in self.start.parts and row.whole_adjustment == adjustment:
                sheet.adjust(name, row.adjustment)
        by_name = {name: scores[place] for place, name in enumerate(self.start.parts) if place in scores}
        sheet.restore(self.start, by_name, grade.earned, self._scaled)

    def store(self, *, is_graded: bool = False) -> None:
        """`is_graded` says that `saved` has just become the first grade."""
        is_graded = is_graded or self.grade is not None
        stored = StoredSheets(last_number=self._last_number, criteria_confirmed=self.criteria_confirmed)
        if not is_graded or self.current != self.saved:
            stored.saved.extend(self.saved.entries())
            stored.current.extend(self.current.entries())
        if is_graded:
            stored.grade_adjustment = self.saved.points(self.start).adjustment
            scaled = self.saved.scaled_entries()
            stored.scaled.extend([*scaled, *(each for each in self._scaled if each not in scaled)])
        has_entries = stored.saved or stored.current or stored.scaled or stored.criteria_confirmed
        is_needed = has_entries or self._last_number > _last_number(self.saved)
        store_copies(dict.fromkeys(self.members, stored if is_needed else None))

    def new_mark_id(self) -> str:
        """An id is not used again, so an old button never removes other words. Teammates get the
        mark too, so it also differs from their ids."""
        self._last_number = 1 + max(each._last_number for each in (self, *self.pieces_of_teammates))
        return f"{_OWN_MARK}{self._last_number}"

    @property
    def is_excused(self) -> bool:
        return self.grade is not None and self.grade.excused

    def to_save(self) -> GradingSheet:
        """Returns the saved sheet with this grader's changes. Those of other parts' graders are left out."""
        return self.saved.with_parts_of(self.current, self.scope)

    def marks_for_grade(self, sheet: GradingSheet) -> list[lms.Mark]:
        """A comment without points names the parts for which it was chosen, now or in the saved grade."""
        chosen = {*sheet.marks, *(key for key in self._written_for if (WHOLE, key[1]) in sheet.marks)}
        marks = sheet.all_marks()
        for mark in marks:
            if not amounts(mark.comment):
                mark.parts.extend(part for part in self.start.parts if (part, mark.id) in chosen)
        return marks

    def without_changes(self) -> GradingSheet:
        """Undoes the changes that the grader sees. With a part, they see only the marks of the rest."""
        sheet = self.current.with_parts_of(self.saved, [self.part] if self.part else self.scope)
        sheet.marks = self.current.with_parts_of(self.saved, self.scope).marks
        return sheet

    def earned(self) -> int:
        """Returns the points of the grader's part, or of the whole."""
        points = self.to_save().points(self.start)
        return 0 if self.is_excused else points.parts.get(self.part, points.earned)

    def part_adjustment(self) -> int:
        if self.start.rounds_once:
            return self.earned() - self.to_save().unadjusted(self.start, self.part)
        return nearest(self.current.adjustments.get(self.part, 0))

    def set_part_points(self, points: int) -> None:
        """The unsaved changes of other parts' graders have no say in how this part is rounded."""
        sheet = self.to_save()
        sheet.fit(self.start, {self.part: points})
        self.current.set_adjustment(self.part, sheet.adjustments.get(self.part, 0))

    def feedback(self, sheet: GradingSheet) -> str:
        return joined_feedback(sheet.feedback, self.start.parts)

    def own_feedback(self) -> str:
        """Returns the feedback that the grader edits: that of their part, or all of it."""
        return self.current.feedback.get(self.part, "") if self.part else self.feedback(self.current)

    def effect_of_saving(self) -> Effect:
        """The digest covers what this grader saves, and nothing of the other parts."""
        own = self.current.only(self.scope)
        marks = [own.marks[key] for key in sorted(own.marks)]
        details = [self.members, self.part, self.is_excused, marks, sorted(own.feedback.items())]
        details.append(sorted((part, nearest(amount)) for part, amount in own.adjustments.items()))
        if not self.part:
            details += [own.points(self.start).parts.items(), [each.version for each in self.grades.values()]]
            details += [(each.submission, each.version) for each in self.teammates]
        points, most = points_text(self.earned()), points_text(self.maximum)
        return Effect("SAVES_COMMENTS", details, points=points, points_max=most)


def _last_number(sheet: GradingSheet) -> int:
    return max((int(id_[1:]) for _, id_ in sheet.marks if id_.startswith(_OWN_MARK)), default=0)
