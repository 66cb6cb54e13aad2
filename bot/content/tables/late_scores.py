"""The scores of late work in a table, which may or may not include the late penalty.

The names of columns cannot tell: an export may have been through another system, or have new points beside
the exported scores. Only a cell of which the file records its exported score is known to include it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum

from bot.client import LmsClient, Submission
from bot.content.tables.grade_changes import Change, before_penalty, find_changes, history_of
from bot.content.tables.grade_files import FoundGrade, SinceExport, students_by_assignment
from bot.content.tables.gradebook import Gradebook


class Deduct(Enum):
    """The scores from which the penalty is deducted."""

    NEW = "yes"
    ALL = "all"
    NONE = "no"


@dataclass(frozen=True, slots=True)
class LateScores:
    new: Sequence[FoundGrade] = ()
    earlier: Sequence[FoundGrade] = ()
    """Each equals a reduced score that its cell had before, as in an old export."""
    current: Sequence[FoundGrade] = ()
    """Each equals the reduced score that its cell has."""

    @property
    def repeated(self) -> list[FoundGrade]:
        return [*self.earlier, *self.current]


async def late_scores(lms: LmsClient, found: Sequence[FoundGrade], book: Gradebook) -> LateScores:
    """Leaves out the unchanged columns of a table in which others were edited."""
    found = [each for each in found if each.since_export is not SinceExport.ONLY_GRADE_CHANGED]
    with_policy = {each.id for each in book.assignments if each.rules.late}
    in_doubt = [each for each in found if not each.was_exported_score]
    scores = [each for each in in_doubt if each.score_hundredths and each.assignment_id in with_policy]
    changes = [each for each in await find_changes(lms, scores, book) if each.newest]
    late: set[str] = set()
    for assignment_id, students in students_by_assignment(each.found for each in changes).items():
        late.update(
            each.id
            for each in await lms.get_for(Submission, students, assignment_id=assignment_id)
            if each.late_percent
        )
    new, earlier = list[FoundGrade](), list[FoundGrade]()
    for each in changes:
        if each.chosen.submission in late and not _is_current_score(each.found, book):
            (earlier if await _is_earlier_score(lms, each) else new).append(each.found)
    edited = {each.assignment_id for each in found if _is_edited(each, book)} or with_policy
    current = [each for each in scores if each.assignment_id in edited and _is_current_score(each, book)]
    return LateScores(new, earlier, current)


def to_deduct(
    found: Sequence[FoundGrade], late: LateScores, choice: Deduct, book: Gradebook
) -> list[FoundGrade]:
    """Returns the grades, with the chosen scores as points before the penalty."""
    if choice is Deduct.NONE:
        return list(found)
    kept = {each for each in found if _is_current_score(each, book)}
    kept = kept.difference(late.current) if choice is Deduct.ALL else kept.union(late.earlier)
    return [each if each in kept or each.was_exported_score else before_penalty(each) for each in found]


def _is_edited(found: FoundGrade, book: Gradebook) -> bool:
    grade = book.grade_for(found.student, found.assignment_id)
    return grade is None or found.score_hundredths not in (None, grade.score_hundredths, grade.earned)


def _is_current_score(found: FoundGrade, book: Gradebook) -> bool:
    grade = book.grade_for(found.student, found.assignment_id)
    return bool(grade and grade.deducted_hundredths and found.score_hundredths == grade.score_hundredths)


async def _is_earlier_score(lms: LmsClient, change: Change) -> bool:
    found, before = change.found, change.before
    if before is None or found.score_hundredths == before.earned:
        return False
    history = await history_of(lms, change)
    return any(each.deducted and each.value - each.deducted == found.score_hundredths for each in history)
