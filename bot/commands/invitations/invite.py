"""/invite: the link and the QR code for the class, and who has not arrived."""

from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Admission, Invitation, NewInvitation, User
from bot.commands.invitations import router
from bot.commands.invitations.join import start_code
from bot.commands.routing import menu_button
from bot.content.tables import csv_files
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS, STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, OutgoingFile, Reply
from bot.core.richtext import code, join
from bot.replies import as_current_state, button, card
from bot.replies.links import newcomer_buttons, personal_links_advice, show_links
from bot.replies.people_lists import account_rows, first_rows, users_in_order

NAMES_SHOWN_MAX = 20

_action = arguments.translated(
    {"on": N_("on"), "off": N_("off"), "new": N_("new"), "missing": N_("missing")},
    N_("Choose on, off, new or missing. For the last day, type for example /invite until=fri."),
)
_ADMISSIONS = {
    Admission.ROSTER: N_("Students give their name and student number, and you let them in under /approve."),
    Admission.APPROVAL: N_("Students give their name, and you let them in under /approve."),
    Admission.OPEN: N_("Everybody who has the link gets in at once, without approval."),
}


class InviteArgs(TypedDict):
    action: str | None
    until: datetime | None
    approval: bool | None


async def _present(chat: Chat, values: InviteArgs) -> Present | None:
    if not chat.roles & (INSTRUCTORS | ADMINISTRATORS) or values["action"] == "missing":
        return None
    invitation = await chat.lms.in_current_term().get_first(Invitation)
    if invitation is None:
        return Present({"until": "", "approval": ""})
    approval = {Admission.APPROVAL: "yes", Admission.OPEN: "no"}.get(invitation.admission)
    return Present(
        {"until": chat.calendar.canonical(invitation.expires)} | ({"approval": approval} if approval else {})
    )


@router.command(
    "invite",
    N_("invite the class with one link and a QR code"),
    "/invite until=fri",
    STAFF | ADMINISTRATORS,
    Arg(
        "action",
        N_("on, off, new for another link, or missing for those who have not arrived."),
        parse=_action,
        required=False,
    ),
    lambda calendar: DateArg(
        "until",
        N_("Until when does it work? By default for 14 days."),
        calendar.parse,
        calendar=calendar,
        named=True,
        label=N_("It works until"),
        required=False,
        meaning=Meaning(Sort.DATE, counts_from_now=True),
    ),
    arguments.yes_no_option(
        "approval",
        N_("Without a roster: do students need your approval? yes or no."),
        N_("Do students need your approval?"),
    ),
    present=_present,
    aside=True,
    label=N_("Invite the class"),
)
async def invite(chat: Chat, values: InviteArgs) -> Reply:
    action, until, approval = values["action"], values["until"], values["approval"]
    if action == "missing":
        return await _not_arrived(chat.in_current_term())
    invitation = await chat.lms.in_current_term().get_first(Invitation)
    if invitation and not invitation.revoked and action is None and until is None and approval is None:
        return _card(chat, invitation)
    receipt = await chat.lms.post(
        chat.request_id,
        NewInvitation(
            expires=until,
            admission={True: Admission.APPROVAL, False: Admission.OPEN, None: None}[approval],
            off=invitation.off if invitation and action is None else action == "off",
            new_code=action == "new",
        ),
    )
    return as_current_state(_card(chat, receipt.item, is_replaced=action == "new"), receipt)


def _card(chat: Chat, invitation: Invitation, *, is_replaced: bool = False) -> Reply:
    until = chat.calendar.absolute(invitation.expires)
    may_change = chat.roles & (INSTRUCTORS | ADMINISTRATORS)
    arrived = _(
        "{part} of {whole}", part=invitation.students - invitation.not_arrived, whole=invitation.students
    )
    without_number = 0 if chat.ways.provider else invitation.without_number
    counts = (
        (_("Students who have joined"), arrived if invitation.students else None),
        (_("Without a student number"), str(without_number) if without_number else None),
        (_("Waiting for approval"), str(invitation.waiting) if invitation.waiting else None),
    )
    buttons = [menu_button("approve").primary] if invitation.waiting else []
    buttons += [missing_button()] if invitation.not_arrived else []
    if invitation.off or invitation.expires <= chat.calendar.now():
        state = (
            _("The invitation is off")
            if invitation.off
            else _("The invitation expired on {when}", when=until)
        )
        buttons += [button(_("Turn on"), "invite", "on")] if may_change else []
        return card(state, _("Nobody can ask to join."), facts(*counts), buttons=buttons)
    if may_change and invitation.admission is Admission.APPROVAL:
        buttons.append(button(_("Let everybody in without approval"), "invite", "approval=no"))
    if may_change:
        buttons.append(button(_("Turn off"), "invite", "off"))
    advice, link_buttons = personal_links_advice(chat) if without_number else ([], [])
    links = show_links(chat, start_code(invitation.code), "invitation")
    return card(
        _("Invitation to {course}", course=chat.services.course_title),
        *links.lines,
        join((_("Or in the chat:"), code(f"/join {invitation.code}")), " "),
        *([_("The earlier link no longer works.")] if is_replaced else []),
        _ADMISSIONS[invitation.admission],
        facts((_("Works until"), until), *counts),
        *advice,
        *links.notes,
        buttons=[*link_buttons, *buttons],
        files=links.qr_codes,
    )


def people_wait(count: int) -> str:
    return ngettext("{count} person waits for approval.", "{count} people wait for approval.", count)


def missing_button() -> Button:
    return button(_("Who has not arrived?"), "invite", "missing")


async def _not_arrived(chat: Chat) -> Reply:
    students = users_in_order(await chat.lms.get_all(User, not_arrived=True))
    invitation = await chat.lms.get_first(Invitation)
    waiting = [people_wait(invitation.waiting)] if invitation and invitation.waiting else []
    buttons = [menu_button("approve").primary] if waiting else []
    if not students:
        return card(_("Nobody in the class is missing."), *waiting, buttons=buttons)
    if chat.roles & ADMINISTRATORS:
        buttons += newcomer_buttons(chat)
    rows = [(each.username, each.display_name, each.email, ", ".join(each.sections)) for each in students]
    table = csv_files.write([("username", "name", "email", "section"), *rows])
    return card(
        ngettext("{count} student has not arrived", "{count} students have not arrived", len(students)),
        *first_rows(account_rows(students), NAMES_SHOWN_MAX),
        *waiting,
        buttons=buttons,
        files=[OutgoingFile("not-arrived.csv", "text/csv", table)],
    )
