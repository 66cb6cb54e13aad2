"""/release: publishes the draft grades of an assignment with the zeros for missing work, or one grade."""

from collections.abc import Awaitable
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.all_assignments import ALL, all_choice, or_all
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades
from bot.chat import Chat
from bot.client import Assignment, Autograder, Grade, LmsError
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import find_assignment
from bot.commands.assignments.rating_links import grading_buttons, unused_ratings
from bot.commands.assignments.staff_tasks import drafts_of, zeros_to_release
from bot.commands.grading import all_assignments, router
from bot.commands.grading.graded_work import next_ungraded
from bot.commands.grading.grades import buttons_to_close_regrade, regrades_after_release, still_open
from bot.commands.grading.grading import (
    CONTINUE_ANYWAY_PROMPT,
    VersionArgument,
    after_grading,
    graded_label,
    missing_test_runs,
    partly_graded,
)
from bot.commands.grading.release_sentences import with_exceptions
from bot.commands.grading.team_grades import recipients_in, team_grades
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import grade_of
from bot.content.autograder.overview import shown_tests_lines
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_ASSIGN, MAY_RELEASE
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Reply
from bot.core.previews.effect_values import IdenticalWork, IgnoresHeldWork, LeavesOutChanges
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.richtext import bold
from bot.replies import button, card, previewed, saved_card, total_group
from bot.replies.grade_lines import grade_details, grade_points

VERSION_TO_RELEASE = VersionArgument("version", grade_of, CONTINUE_ANYWAY_PROMPT)


async def _warnings_about_work(chat: Chat, assignment_id: str, submission_id: str) -> list[str]:
    """Whether the student could have seen the tests before they handed in."""
    if not (await chat.lms.get(Assignment, assignment_id)).autograded:
        return []
    tests = await chat.lms.get(Autograder, assignment_id)
    return shown_tests_lines([each for each in tests.after_shown_ids if each == submission_id])


class ReleaseArgs(Prepared):
    item: str
    count: int | None
    version: int | None
    section: str | None
    withoutratings: bool | None


async def _open_decision(chat: Chat, assignment: Assignment, values: ReleaseArgs) -> Reply | None:
    """Returns the question that staff must answer before they can release the assignment's grades."""
    if assignment.needs_group:
        return total_group.needed_for_release(chat, assignment)
    if why := await all_assignments.unchecked_papers(chat, assignment):
        scans = button(_("Scans"), "scans", assignment.id).in_page.primary
        return replace(card(why, buttons=[scans]), refused=True)
    if values["withoutratings"] or not assignment.drafts:
        return None
    ratings = await unused_ratings(chat, assignment)
    if ratings is None:
        return None
    buttons = [button(_("Release without the ratings"), "release", assignment.id, "withoutratings=yes")]
    if chat.roles & MAY_ASSIGN:
        adjust, separate = grading_buttons(ratings)
        buttons = [adjust.primary, separate, *buttons]
    question = _("How do the ratings of teammates count in {assignment}?", assignment=assignment.label)
    return replace(card(question, _("No grade includes the ratings yet."), buttons=buttons), refused=True)


@by_section("release")
async def preview_release(chat: Chat, values: ReleaseArgs) -> Reply | Card | None:
    """Asks for confirmation, except for a single grade or if the user has given the number of grades and
    nothing needs a warning. It always asks if a grade has unsaved changes."""
    item = values["item"]
    if item == ALL:
        return await all_assignments.preview_releases(chat)
    if item.startswith("S"):
        one, effects = await _with_effects(chat.lms.previewing.release_grade(chat.request_id, item))
        shown = await _warnings_about_work(chat, one.item.assignment_id, item) if one and one.item else []
        if _unsaved(chat, effects):
            return card(_("Release the grade as it was last saved?"), *map(bold, shown))
        return card(_("Release the grade?"), *map(bold, shown)) if shown or _needs_look(effects) else None
    assignment = await find_assignment(chat, item)
    if await _open_decision(chat, assignment, values):
        return None
    preview, effects = await _with_effects(chat.lms.previewing.release(chat.request_id, assignment.id))
    if preview:
        report(effects)
    count = preview.item if preview else await drafts_of(chat, assignment)
    warnings = await missing_test_runs(chat, assignment)
    unsaved = _unsaved(chat, effects)
    if not count and (unsaved or chat.began_plainly):
        headline = _("{assignment} has no draft grades; nothing was released", assignment=assignment.label)
        raise BadValue("\n".join([headline, *unsaved]))
    has_doubt = bool(warnings or unsaved or _needs_look(effects))
    is_expected = values["count"] is not None and values["count"] in (
        count,
        await drafts_of(chat, assignment),
    )
    if not count or (is_expected and not has_doubt):
        return None
    if not effects.effect(IgnoresHeldWork):
        warnings += (await sent_earlier.waiting(chat, assignment.id))[0]
    _next, ungraded = await next_ungraded(chat, item)
    return card(
        ngettext(
            "Release {count} grade of {assignment}?",
            "Release {count} grades of {assignment}?",
            count,
            assignment=assignment.label,
        ),
        _("The students are notified and see their points and feedback."),
        *unless_zero(
            "{count} submission is not graded yet.", "{count} submissions are not graded yet.", ungraded
        ),
        *partly_graded(assignment.partly_graded),
        *warnings,
    )


def _needs_look(effects: Preview) -> bool:
    return bool(effects.effect(IdenticalWork))


async def _with_effects[T](release: Awaitable[T]) -> tuple[T | None, Preview]:
    with collecting_previews() as previews:
        return await previewed(release), Preview.sum_of(previews)


def _unsaved(chat: Chat, preview: Preview) -> list[str]:
    return [str(effect.shown(chat.hides_names)) for effect in preview.effects_of(LeavesOutChanges)]


class ReleaseSoFar(TypedDict):
    count: int | None


async def _only_one_with_drafts(chat: Chat, values: ReleaseSoFar) -> str | None:
    """A guess needs somebody who reads its card, and with a count no card follows."""
    if values["count"] is not None or chat.incoming.cannot_be_asked:
        return None
    found = [each.id for each in await chat.lms.get_all(Assignment) if each.drafts and not each.withdrawn]
    return found[0] if len(found) == 1 else None


async def _assignment_choices(chat: Chat, values: object) -> list[Choice]:
    assignments = await chat.lms.get_all(Assignment)
    if not assignments:
        raise BadValue(_("There are no assignments yet."))
    zeros = await zeros_to_release(chat)
    waiting = [each for each in assignments if (each.drafts or each.id in zeros) and not each.withdrawn]
    if not waiting:
        raise BadValue(
            _(
                "There are no draft grades to release. Students already see their released grades "
                "and their course total. You can see and export all totals in the /gradebook."
            )
        )
    if chat.incoming.cannot_be_asked:
        return []  # The list changes with each grade, so a number could release another assignment.

    def label(assignment: Assignment) -> str:
        count = assignment.drafts
        if not count:
            return _("{label} (missing work)", label=assignment.label)
        return ngettext("{label} ({count} draft)", "{label} ({count} drafts)", count, label=assignment.label)

    return [*(Choice(each.id, label(each), each.due) for each in waiting), *all_choice(len(waiting))]


async def _versions(chat: Chat, values: ReleaseArgs) -> list[Choice]:
    def label(grade: Grade) -> str:
        return phrases.shorten(
            _("Release {points} to {student}", points=grade_points(grade), student=grade.student_name)
        )

    return await VERSION_TO_RELEASE.choices(chat, values["item"], label)


@router.command(
    "release",
    N_("release draft grades to the students"),
    "/release A1",
    MAY_RELEASE,
    Arg(
        "item",
        N_("Which assignment or submission?"),
        parse=or_all(arguments.item_id("A", "S")),
        choices=_assignment_choices,
        known=_only_one_with_drafts,
    ),
    arguments.number_option("count", N_("How many grades do you expect to release?")),
    VERSION_TO_RELEASE.arg(_versions),
    SECTION,
    arguments.yes_no_option(
        "withoutratings", N_("Release although no grade includes the ratings of teammates, yes or no?")
    ),
    confirm=Confirmation(
        preview_release,
        when=N_("Asks for confirmation before it releases the grades of an assignment."),
        label=N_("Release"),
    ),
    lists=("pending",),
    title=N_("Release grades"),
    sentence_fit=on_grades,
    sentence_tags=with_exceptions,
)
async def release(chat: Chat, values: ReleaseArgs) -> Reply:
    return await (_release_one if values["item"].startswith("S") else _release_all)(chat, values)


@by_section("release")
async def _release_all(chat: Chat, values: ReleaseArgs) -> Reply:
    if values["item"] == ALL:
        return await all_assignments.release(chat, values[PREPARED])
    pending = menu_button("pending")
    assignment = await find_assignment(chat, values["item"])
    if decision := await _open_decision(chat, assignment, values):
        return decision
    zeros = (await zeros_to_release(chat)).get(assignment.id, 0) if assignment.past_due else 0
    receipt = await chat.lms.release(chat.request_id, assignment.id)
    title, count = assignment.label, receipt.item
    partly = partly_graded(assignment.partly_graded)
    if not count:
        headline = _("{assignment} has no draft grades; nothing was released", assignment=title)
        return card(headline, *partly, *await missing_test_runs(chat, assignment), buttons=[pending])
    headline = ngettext(
        "Released {count} grade of {assignment}",
        "Released {count} grades of {assignment}",
        count,
        assignment=title,
    )
    regrades, answer = await regrades_after_release(chat, assignment.id)
    missing = unless_zero(
        "That includes {count} zero for missing work.", "That includes {count} zeros for missing work.", zeros
    )
    return saved_card(receipt, headline, *missing, *partly, *regrades, buttons=[*answer, pending])


async def _release_one(chat: Chat, values: ReleaseArgs) -> Reply:
    team = await team_grades(chat, values["item"])
    try:
        released = await chat.lms.release_grade(
            chat.request_id, values["item"], values["version"] or 0, team=bool(team)
        )
    except LmsError as error:
        raise await VERSION_TO_RELEASE.conflict(error, chat, values["item"]) from error
    grade = released.item
    graded, points = recipients_in(team, grade), grade_points(grade)
    closing = await buttons_to_close_regrade(chat, grade)
    return saved_card(
        released,
        _("Released the grade of {work}", work=graded_label(grade, graded.everybody)),
        facts((graded.names, points)) if graded.others else _("Grade: {points}", points=points),
        *grade_details(grade),
        *graded.others,
        *still_open(len(closing)),
        buttons=[*closing, *await after_grading(chat, grade, graded)],
    )
