"""/grade, /grades, /feedback, /pending and /release for scripts."""

from dataclasses import replace
from functools import wraps

from bot.chat import Chat
from bot.client import Assignment, Grade, LmsError, Progress, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.for_scripts import scripts
from bot.commands.gradebook.course_total import missing_work, standing, total_details
from bot.commands.grading.grades import counting_grades, regrades_after_release
from bot.commands.grading.grading import (
    VERSION_FOR_FEEDBACK,
    VERSION_TO_OVERWRITE,
    VersionArgument,
    missing_test_runs,
    release_button,
    row_without_name,
)
from bot.commands.grading.own_grades import grade_row, grades_reply, page_of_grades
from bot.commands.grading.release import (
    VERSION_TO_RELEASE,
    choices_with_drafts,
    existing_assignments,
    warnings_about_work,
)
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.command import Command
from bot.core.declarations.args import Arg, Choice, Declared
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.errors import BadArgument
from bot.core.i18n import _
from bot.core.messages import Button, Reply, StreamedReply
from bot.core.previews.effects import remember, with_digest
from bot.core.previews.rehearsal import REHEARSING
from bot.core.richtext import Text
from bot.replies import card, nothing_matches

scripts.always_ask("release", "item")


@scripts.argument("release", "item")
def _assignments_without_drafts_too(arg: Arg) -> Arg:
    async def choices(chat: Chat, values: object) -> list[Choice]:
        return choices_with_drafts(await existing_assignments(chat))

    return replace(arg, choices=choices)


@scripts.instead_of(warnings_about_work)
async def _no_warning_about_one_grade(chat: Chat, assignment_id: str, submission_id: str) -> list[str]:
    return []


@scripts.instead_of(regrades_after_release)
async def _no_regrades(chat: Chat, assignment_id: str = "") -> tuple[list[Text], list[Button]]:
    return [], []


@scripts.instead_of(release_button)
async def _release_without_card(chat: Chat, assignment: Assignment, count: int) -> Button:
    """The button releases the drafts as they are now, unless the card would have a warning."""
    release = await release_button.for_people(chat, assignment, count)
    if not chat.roles & MAY_RELEASE or await missing_test_runs(chat, assignment):
        return release
    if (await sent_earlier.read_waiting(chat, assignment.id)).total:  # only the card names held work
        return release
    preview = await chat.lms.effects_of_release(assignment.id)
    if sum(each.listed for each in preview.effects) != count:
        return release
    return with_digest(release, remember(preview))


@scripts.instead_of(row_without_name)
def _names_stay_in_the_list(chat: Chat, row: Row, work: Submission) -> Row:
    return row


@scripts.instead_of(grades_reply)
async def _grades_with_calculation(chat: Chat, page: int | None, words: str | None) -> Reply:
    """The calculation follows the grades, and has no button. What is still to come is left out."""
    grades = counting_grades(await chat.lms.get_all(Grade))
    own = next(iter(await chat.lms.get_all(Progress)), None)
    missing, calculation = (missing_work(own), total_details(own)) if own else ([], [])
    if not grades:
        return card(
            _("You have no grades yet."), *missing, *calculation, buttons=[menu_button("submissions")]
        )
    shown = page_of_grades(grades.values(), page, words)
    return shown.card(
        standing(own) if own else _("My grades"),
        *missing,
        *shown.option_search(_("Search by title"), words),
        *([nothing_matches(words)] if words and not shown.total else []),
        Listing([grade_row(chat, each) for each in shown.items]),
        *calculation,
        buttons=[menu_button("progress")],
    ).at("grades", words=words)


@scripts.command("grade")
def _grade(command: Command) -> Command:
    return _with_conflict_after_card(command, VERSION_TO_OVERWRITE, "submission")


@scripts.command("feedback")
def _feedback(command: Command) -> Command:
    return _with_conflict_after_card(command, VERSION_FOR_FEEDBACK, "submission")


@scripts.command("release")
def _release(command: Command) -> Command:
    return _with_conflict_after_card(command, VERSION_TO_RELEASE, "item")


def _with_conflict_after_card(command: Command, version: VersionArgument, work_arg: str) -> Command:
    """A person gets the card of a sentence and "Overwrite it?" as one question. A script's "yes" to the card
    must not replace the grade of a colleague or a team, so the card's rehearsal hides that question."""

    @wraps(command.run)
    async def run(chat: Chat, values: Declared) -> Reply | StreamedReply:
        try:
            return await command.run(chat, values)
        except BadArgument as question:
            conflict = question.__cause__
            if isinstance(conflict, LmsError) and conflict.code == "ABORTED" and REHEARSING.get():
                is_about_version = version.name in question.violations
                if is_about_version and not await _is_own_grade(chat, version, values[work_arg]):
                    raise conflict from None
            raise

    return replace(command, run=run)


async def _is_own_grade(chat: Chat, version: VersionArgument, work: str) -> bool:
    """Whether it is one student's grade, and nobody but the user has given it."""
    if await version.team(chat, work) or (current := await version.grade(chat, work)) is None:
        return False
    return {current.grader, *current.other_graders} == {(await chat.lms.account()).name}
