"""The rows of an import that would replace a grade which is newer than the file.

A row with a version is checked by the nodes. An exported table says what each cell had (`exported_scores`).
Any other file cannot show its age, so there a value that a colleague's grade has replaced counts as outdated.
"""

from dataclasses import replace

from bot.client import CellVersion, LmsClient
from bot.content.tables.grade_changes import Change, history_of
from bot.content.tables.grade_files import FoundGrade, SinceExport

_EXCUSED = -2
"""The CellVersion.value of an excuse."""


async def replaces_later_grade(lms: LmsClient, change: Change, own_name: str) -> bool:
    """The importer may correct their own grade, unless the file only repeats an edit that was imported."""
    found, before = change.found, change.before
    if before is None or found.version is not None or found.since_export is SinceExport.SAME_GRADE:
        return False
    is_own = before.grader == own_name
    if found.since_export is SinceExport.BOTH_CHANGED:
        return not is_own or await _is_earlier_value(lms, change)
    return not is_own and await _is_earlier_value(lms, change)


async def _is_earlier_value(lms: LmsClient, change: Change) -> bool:
    before = change.before
    if before and not before.excused and not change.found.excused and change.found.earned == before.earned:
        return False  # The row changes only feedback or criteria.
    return any(_has_value(change.found, each) for each in await history_of(lms, change))


def _has_value(found: FoundGrade, version: CellVersion) -> bool:
    if found.excused:
        return version.value == _EXCUSED
    return found.earned == version.value or found.score_hundredths == version.value - version.deducted


def may_replace_missing_work(change: Change) -> bool:
    """Whether the later grade can be a zero for missing work, as from a release. Only the nodes know."""
    before, is_edited = change.before, change.found.since_export is SinceExport.BOTH_CHANGED
    return is_edited and before is not None and before.recorded and not (before.earned or before.excused)


def as_first_grade(change: Change) -> Change:
    """The nodes let such a row replace a zero for missing work, and report a conflict with another grade."""
    return replace(change, chosen=replace(change.chosen, version=0))


def overwriting(change: Change) -> Change:
    """Lets a row with an older version replace the present grade."""
    if change.before is None or change.found.version is None:
        return change
    return replace(change, chosen=replace(change.chosen, overwrites=change.before.version))
