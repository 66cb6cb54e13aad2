"""Tells instructors that the dates of an assignment let students read its solution or its questions early."""

from bot.client import Assignment, AssignmentContent, Autograder, LmsClient, Material
from bot.core import phrases
from bot.core.errors import unless_failed
from bot.core.i18n import _

SOLUTIONS_NAMED = 3


async def published_solutions(lms: LmsClient, assignment: Assignment) -> list[str]:
    """Names solutions, also withdrawn ones, and shown tests."""
    found = await unless_failed(lms.get_all(Material, assignment_id=assignment.id)) or []
    titles = ", ".join(phrases.quoted(each.title) for each in found[:SOLUTIONS_NAMED])
    lines = [_("Students may already have its solution: {materials}.", materials=titles)] if found else []
    tests = await unless_failed(lms.get(Autograder, assignment.id)) if assignment.autograded else None
    if tests and tests.may_have_shown_tests:
        lines.append(_("Students may already have seen tests that were hidden while they worked."))
    return lines


async def solutions_before_new_end(
    lms: LmsClient, old: Assignment, new: Assignment | AssignmentContent
) -> list[str]:
    """Returns `published_solutions` if a change gives the class more time, also in the past."""
    before, after = old.rules.cutoff, new.rules.cutoff
    closes_later = before is not None and (after is None or after > before)
    return await published_solutions(lms, old) if closes_later or new.due > old.due else []


def readable_exam(content: AssignmentContent, *, has_files: bool = False) -> list[str]:
    """Says when students get the instructions and the files of an exam on paper."""
    rules = content.rules
    if not rules.on_paper or rules.opens:
        return []
    lines = []
    if content.instructions:
        lines.append(_("Students get the instructions now."))
    if rules.files or has_files:
        lines.append(_("Students get the files with their grade. For an earlier time, set when it opens."))
    return lines
