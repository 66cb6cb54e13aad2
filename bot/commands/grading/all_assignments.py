"""/missing and /release for all assignments, with one card each. An assignment that needs a decision of its
own is left out and named."""

from collections.abc import Sequence

from bot.arguments.all_assignments import release_all_button
from bot.chat import Chat
from bot.client import Assignment, CellState, ImportedGrade, LmsError, Receipt, Selection, StudentList, User
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.staff_tasks import release_assignment_button, to_release
from bot.commands.gradebook.grade_requests import import_zeros
from bot.commands.grading.graded_work import next_ungraded
from bot.commands.grading.grades import regrades_after_release
from bot.commands.grading.grading import missing_test_runs, release_buttons
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row
from bot.core.call_options import long_work
from bot.core.declarations.confirmation import Card
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Reply
from bot.core.previews.effect_values import GivesZeros, ReleasesFeedback, ReleasesGrade, ReleasesResult
from bot.core.previews.effects import (
    EffectsChanged,
    Preview,
    collecting_previews,
    report,
)
from bot.core.richtext import plain
from bot.replies import button, card, saved_card
from bot.replies.people_lists import users_in_order
from documents.language.name_order import name_list

NAMES_SHOWN = 5
BUTTONS_MAX = 3
ARE_DRAFTS = N_("These grades are drafts: students see them after you release them.")
_REFUSALS = frozenset({"FAILED_PRECONDITION", "INVALID_ARGUMENT", "NOT_FOUND", "PERMISSION_DENIED"})


async def joined_later_note(chat: Chat, assignment_id: str = "") -> list[str]:
    """Names the students who get no zero for this assignment, or for any, because they joined later."""
    selection = Selection(assignment_id=assignment_id, states=(CellState.JOINED_LATER,))
    names = [each.name for each in (await chat.lms.get_only(StudentList, selection=selection)).rows]
    note = _(
        "No zero for work that was due before they joined: {students}. To require it, grant an extension.",
        students=phrases.excerpt(name_list(names), 1_000),
    )
    return [note] if names else []


async def preview_zeros(chat: Chat) -> Card:
    """Prepares a word such as "A1:ada" for each zero."""
    rows, left_out = [], []
    zeros: list[str] = []
    for assignment in await chat.lms.assignments_lacking_zeros():
        missing = await chat.lms.get_all(User, enabled_role="student", without_work=assignment.id)
        if why := await _why_unfinished(chat, assignment, missing):
            left_out.append(Row(assignment.label, body=plain(why)))
        elif missing:
            on_paper = _("It was on paper. Enter the grades of all who took part first.")
            note = plain(on_paper) if assignment.rules.on_paper else None
            rows.append(Row(assignment.label, [_names(missing)], body=note))
            zeros += (f"{assignment.id}:{each.username}" for each in missing)
    if not rows:
        raise _nothing_fits("assignment", left_out, _("No missing work needs a zero."))
    reply = card(
        ngettext("Give {count} zero for missing work?", "Give {count} zeros for missing work?", len(zeros)),
        Listing(rows),
        *_left_out(left_out),
        *await joined_later_note(chat),
        _("The zero is removed if the student hands in or gets an extension."),
        ARE_DRAFTS,
    )
    return Card(reply, " ".join(zeros))


async def give_zeros(chat: Chat, prepared: str) -> Reply:
    """One import saves all zeros, or none."""
    pairs = (word.split(":") for word in prepared.split())
    zeros = [ImportedGrade(id_, student, version=0, earned=0, recorded=True) for id_, student in pairs]
    receipt = await import_zeros(chat, zeros)
    ids = list({each.assignment_id for each in zeros})
    release = release_all_button(len(ids)) or await unless_failed(release_buttons(chat, ids)) or []
    return saved_card(
        receipt,
        ngettext("Gave {count} zero for missing work", "Gave {count} zeros for missing work", len(zeros)),
        ARE_DRAFTS,
        buttons=release,
    )


async def preview_releases(chat: Chat) -> Card:
    """Prepares a word for each assignment, with its id and the digest of its effects."""
    rows, left_out, releases, total = [], [], [], 0
    for assignment in await _waiting(chat):
        if assignment.needs_group:
            left_out.append(Row(assignment.label, body=plain(_("It needs a group in the course total."))))
            continue
        if why := await unchecked_papers(chat, assignment):
            left_out.append(Row(assignment.label, body=plain(why)))
            continue
        with collecting_previews() as previews:
            count = (await chat.lms.previewing.release(chat.request_id, assignment.id)).item
        preview = Preview.sum_of(previews)
        if why := await _why_not_released(chat, assignment, preview):
            left_out.append(Row(assignment.label, body=plain(why)))
        elif count:
            _next, ungraded = await next_ungraded(chat, assignment.id)
            note = unless_zero(
                "{count} submission is not graded yet.", "{count} submissions are not graded yet.", ungraded
            )
            details = [ngettext("{count} grade", "{count} grades", count), *note]
            zeros = preview.effects_of(GivesZeros)
            body = plain(str(zeros[0].shown(chat.hides_names))) if zeros else None
            rows.append(Row(assignment.label, details, body=body))
            releases.append(f"{assignment.id}:{preview.digest}")
            total += count
    if not rows:
        raise _nothing_fits("item", left_out, _("There are no draft grades."))
    report(Preview())  # Otherwise the core rehearses the first release, and lists only its grades.
    reply = card(
        ngettext("Release {count} grade?", "Release {count} grades?", total),
        Listing(rows),
        *_left_out(left_out),
        _("The students are notified and see their points and feedback."),
    )
    return Card(reply, " ".join(releases))


async def release(chat: Chat, prepared: str) -> Reply:
    """Each assignment is a write of its own, so one that is refused does not stop the others."""
    receipts, refused = [], []
    with long_work(chat) as patient:
        for id_, digest in (word.split(":") for word in prepared.split()):
            try:
                receipts.append(await _release_as_shown(patient, id_, int(digest)))
            except BadValue as why:
                refused.append(Row(phrases.item_label(id_), body=plain(str(why))))
    if not receipts:
        raise LmsError(
            "ABORTED", "DRAFTS_CHANGED", _("Something has changed meanwhile, so nothing was saved.")
        )
    others = (await unless_failed(_waiting(chat)) or [])[:BUTTONS_MAX]
    regrades, answer = await regrades_after_release(chat)
    return saved_card(
        receipts[-1],
        ngettext("Released {count} grade", "Released {count} grades", sum(each.item for each in receipts)),
        *_left_out(refused),
        *regrades,
        buttons=[
            *answer,
            *map(release_assignment_button, others),
            button(_("Gradebook"), "gradebook"),
        ],
    )


async def _release_as_shown(chat: Chat, assignment_id: str, digest: int) -> Receipt[int]:
    """Raises BadValue if the nodes refuse it."""
    try:
        return await chat.lms.agreed_to(digest).release(f"{chat.request_id}-{assignment_id}", assignment_id)
    except EffectsChanged as changed:
        raise BadValue(_("Its grades or submissions have changed meanwhile.")) from changed
    except LmsError as error:
        if error.code in _REFUSALS:
            raise BadValue(str(error.message)) from error
        if error.code not in {"UNAVAILABLE", "RESOURCE_EXHAUSTED"}:
            raise
        # The usual message says that nothing was saved.
        message = _(
            "The course servers are not available right now. Some grades may be released already. "
            "Choose “Try again” to release the rest."
        )
        raise LmsError("UNAVAILABLE", "INTERRUPTED", message) from error


async def _waiting(chat: Chat) -> list[Assignment]:
    return await to_release(chat, await chat.lms.get_all(Assignment))


async def _why_unfinished(chat: Chat, assignment: Assignment, missing: Sequence[User]) -> str:
    """Without a cut-off, late work never ends, so the due date counts as the end."""
    if assignment.scores_held:
        return _("Its scores are held back until the quiz closes.")
    if assignment.is_open and (assignment.closes or not assignment.past_due):
        return _("It is still open.")
    if extended := [each for each in missing if each.has_more_time and assignment.past_due]:
        return _("Not due yet, because of an extension: {students}", students=_names(extended))
    if await sent_earlier.waiting_students(chat, assignment.id):
        return _("Work waits under “To accept” in /pending.")
    if begun := [each for each in missing if each.has_begun]:
        return _("May have begun the quiz: {students}", students=_names(begun))
    return ""


async def unchecked_papers(chat: Chat, assignment: Assignment) -> str:
    """Returns the nodes' reason if scanned papers keep the assignment's grades from being released."""
    if not (assignment.rules.on_paper and assignment.drafts):
        return ""
    try:
        with collecting_previews():
            await chat.lms.previewing.release(chat.request_id, assignment.id)
    except LmsError as error:
        if error.reason != "UNCHECKED_PAPERS":
            raise
        return str(error.message)
    return ""


async def _why_not_released(chat: Chat, assignment: Assignment, preview: Preview) -> str:
    if why := await _why_unfinished(
        chat, assignment, await chat.lms.get_all(User, enabled_role="student", without_work=assignment.id)
    ):
        return why
    for effect in preview.effects:
        if not isinstance(effect.value, ReleasesGrade | ReleasesResult | ReleasesFeedback | GivesZeros):
            return str(effect.shown(chat.hides_names))
    warnings = await missing_test_runs(chat, assignment)
    return warnings[0] if warnings else ""


def _names(students: Sequence[User]) -> str:
    names = [each.name for each in users_in_order(students)]
    return " ".join([name_list(names[:NAMES_SHOWN]), *phrases.and_more(len(names) - NAMES_SHOWN)])


def _left_out(rows: Sequence[Row]) -> list[Listing]:
    return [Listing(rows, _("Left out: choose these one by one"))] if rows else []


def _nothing_fits(argument: str, left_out: Sequence[Row], otherwise: str) -> BadArgument | BadValue:
    """If assignments are left out, the bot asks for one of them."""
    return BadArgument(argument, _left_out(left_out)[0].text.plain) if left_out else BadValue(otherwise)
