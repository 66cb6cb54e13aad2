"""The differences between the grades in a file and the gradebook."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from urllib.parse import quote, unquote

from bot.client import CellVersion, Grade, GradeGrid, ImportedGrade, LmsClient, Submission
from bot.content.tables.csv_files import Problem
from bot.content.tables.grade_files import FoundGrade, SinceExport, students_by_assignment
from bot.content.tables.gradebook import Gradebook
from bot.core.i18n import _
from bot.core.richtext import without_control_characters

_CHOSEN = re.compile(r"(\d+)-(S\d+|)-(\d+)(f?)(s?)(d?)(?:o(\d+))?(?:@(.+))?", re.ASCII)


@dataclass(frozen=True, slots=True)
class SelectedGrade:
    """The grade at `place` in the file, which replaces `version` of `submission`.

    Stored as the prepared input of the card, so that confirming imports what the card has shown.
    """

    place: int
    submission: str
    """Empty if the student has handed in nothing."""
    version: int
    with_feedback: bool
    for_student: bool = False
    """It replaces the grades of all attempts. `submission` is the newest."""
    deducts: bool = False
    """The file has the points before the late penalty."""
    overwrites: int = 0
    """As in ImportedGrade."""
    teammate: str = ""
    """The username of a member of the team who gets the grade instead of the row's student."""

    def __str__(self) -> str:
        flags = "f" * self.with_feedback + "s" * self.for_student + "d" * self.deducts
        overwrites = f"o{self.overwrites}" if self.overwrites else ""
        teammate = f"@{quote(self.teammate, safe='')}" if self.teammate else ""
        return f"{self.place}-{self.submission}-{self.version}{flags}{overwrites}{teammate}"

    def row(self, found: Sequence[FoundGrade]) -> ImportedGrade:
        grade = before_penalty(found[self.place]) if self.deducts else found[self.place]
        return ImportedGrade(
            grade.assignment_id,
            self.teammate or grade.student,
            self.version,
            grade.earned,
            grade.score_hundredths,
            grade.feedback if self.with_feedback else "",
            "" if self.for_student else self.submission,
            bonus=grade.bonus,
            excused=grade.excused,
            recorded=not self.submission,
            rubric=grade.rubric,
            overwrites=self.overwrites,
        )


def parse_selected(words: str) -> SelectedGrade:
    """Raises ValueError."""
    match = _CHOSEN.fullmatch(words)
    if match is None:
        raise ValueError(words)
    place, submission, version, with_feedback, for_student, deducts, overwrites, teammate = match.groups("")
    return SelectedGrade(
        int(place),
        submission,
        int(version),
        bool(with_feedback),
        bool(for_student),
        bool(deducts),
        int(overwrites or 0),
        unquote(teammate),
    )


@dataclass(frozen=True, slots=True)
class Change:
    found: FoundGrade
    chosen: SelectedGrade
    before: Grade | None
    """The current grade, which is replaced."""
    newest: str
    """The student's newest submission; empty if there is none."""
    known: Collection[str]
    """All submissions of the student for the assignment."""
    any_attempt: bool
    """The best attempt counts, so each can be graded."""
    rival: Grade | None = None
    """The best grade of another attempt, if that can count instead."""
    is_for_ended_zero: bool = False
    """The row comes from a zero for missing work that has ended since the export."""

    def skip_reason(self, submission: str) -> Problem | None:
        """The reason to skip the row: its zero has ended, its grade was removed, or the student has a newer
        attempt than `submission`."""
        if self.is_for_ended_zero:
            reason = _(
                "the 0 points of {student} were for missing work and have ended: to grade, use /grade",
                student=self.found.student,
            )
            return Problem(self.found.line, reason)
        if self.found.version and self.before is None and submission == self.newest != "":
            reason = _(
                "the grade of {student} was removed after the export: to grade, use /grade",
                student=self.found.student,
            )
            return Problem(self.found.line, reason)
        is_unknown = self.found.submission and submission not in self.known  # the nodes refuse such a row
        if self.any_attempt or submission == self.newest or is_unknown:
            return None
        reason = _(
            "the grade is for an earlier attempt, and {student} has handed in again: use /grade {newer}",
            newer=self.newest,
            student=self.found.student,
        )
        return Problem(self.found.line, reason)


async def find_changes(lms: LmsClient, found: Sequence[FoundGrade], book: Gradebook) -> list[Change]:
    """The grades that differ from the gradebook."""
    differing = [(place, grade) for place, grade in enumerate(found) if not _is_unchanged(grade, book)]
    attempts: dict[tuple[str, str], list[str]] = {}
    for assignment_id, students in students_by_assignment(grade for _place, grade in differing).items():
        for each in await lms.get_for(Submission, students, assignment_id=assignment_id):
            attempts.setdefault((assignment_id, each.student), []).append(each.id)
    ended = await _ended_zeros(lms, [grade for _place, grade in differing])
    changes = []
    best = {each.id for each in book.assignments if each.rules.best_attempt}
    for place, grade in differing:
        current = book.grade_for(grade.student, grade.assignment_id)
        # Without an attempt, the current grade is for work that was not handed in here.
        known = [*([current.id] if current else []), *attempts.get((grade.assignment_id, grade.student), ())]
        submission = known[-1] if known else ""
        # A row without an attempt is about the graded one, never about a newer one that nobody has read.
        meant = grade.submission or (current.id if current else submission)
        before = book.attempts.get(meant)
        rival = _best_of({*known} - {meant}, book) if grade.assignment_id in best else None
        # Otherwise the other attempt would count. An attempt that nobody has read gets no grade.
        for_student = not grade.submission and submission in book.attempts and _is_below(grade, before, rival)
        if for_student:
            meant, rival = submission, None
        version = book.attempts[meant].version if meant in book.attempts else 0
        if grade.version is not None:
            version = grade.version
        with_feedback = bool(grade.feedback) and (
            before is None or not _is_same_feedback(grade.feedback, before.feedback)
        )
        chosen = SelectedGrade(place, meant, version, with_feedback, for_student, grade.earned is not None)
        zeros = ended.get((grade.assignment_id, grade.student), ())
        # A file without attempts cannot show its age. Its 0 must not become the grade of unread work.
        is_old_zero = bool(zeros) and not grade.submission and current is None and _is_zero(grade)
        is_ended, any_attempt = is_old_zero or grade.submission in zeros, grade.assignment_id in best
        changes.append(Change(grade, chosen, before, submission, known, any_attempt, rival, is_ended))
    return changes


async def history_of(lms: LmsClient, change: Change) -> Sequence[CellVersion]:
    """Returns the versions of the cell, or none if it has never had another grade than its present one."""
    found, before = change.found, change.before
    if before is None or (before.version == 1 and len(set(change.known)) == 1):
        return ()
    return (await lms.get_only(GradeGrid, assignment_id=found.assignment_id, student=found.student)).history


def before_penalty(found: FoundGrade) -> FoundGrade:
    """Takes the score as earned points, from which the nodes deduct the late penalty."""
    if found.score_hundredths is None:
        return found
    return replace(found, earned=found.score_hundredths, score_hundredths=None)


def _is_zero(found: FoundGrade) -> bool:
    return not (found.earned or found.score_hundredths or found.excused)


async def _ended_zeros(lms: LmsClient, found: Sequence[FoundGrade]) -> dict[tuple[str, str], list[str]]:
    """By assignment and student: the ids of the ended zeros that these rows can come from."""
    ended: dict[tuple[str, str], list[str]] = {}
    possible = (each for each in found if _is_zero(each) or each.submission)
    for assignment_id, students in students_by_assignment(possible).items():
        for zero in await lms.ended_zeros(assignment_id, students):
            ended.setdefault((assignment_id, zero.student), []).append(zero.id)
    return ended


def _best_of(submissions: Collection[str], book: Gradebook) -> Grade | None:
    grades = (book.attempts[each] for each in sorted(submissions) if each in book.attempts)
    return max(grades, key=lambda each: each.score_hundredths, default=None)


def _is_below(found: FoundGrade, before: Grade | None, rival: Grade | None) -> bool:
    """Whether the row, in place of `before`, loses to the grade of another attempt."""
    if before is None or rival is None:
        return False
    if found.excused:
        return True
    if found.score_hundredths is not None:
        return found.score_hundredths < rival.score_hundredths
    return (found.earned or 0) - before.deducted_hundredths < rival.score_hundredths


def _is_same_feedback(imported: str, current: str) -> bool:
    """An exported file has no control characters, even if the feedback has."""
    return imported in {current, without_control_characters(current).strip()}


def _is_unchanged(found: FoundGrade, book: Gradebook) -> bool:
    if found.since_export is SinceExport.ONLY_GRADE_CHANGED:
        return True
    current = book.grade_for(found.student, found.assignment_id, found.submission)
    if current is None or (found.feedback and not _is_same_feedback(found.feedback, current.feedback)):
        return False
    if found.excused or current.excused:
        return found.excused == current.excused
    if found.score_hundredths is not None:
        return found.score_hundredths == current.score_hundredths
    return found.earned == current.earned and found.rubric in {(), current.rubric}
