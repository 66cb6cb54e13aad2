"""Shows staff the requests to join."""

from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.people import user_label
from bot.chat import Chat
from bot.client import JoinMatch, JoinRequest, User
from bot.commands.invitations.invite import missing_button
from bot.commands.routing import menu_button
from bot.content.tables import csv_files
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.declarations.roles import ADMINISTRATORS, ASSISTANTS
from bot.core.errors import ignoring
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, OutgoingFile, Reply
from bot.replies import button, card, paginate
from bot.replies.links import personal_links_advice
from documents.language.name_order import by_family_name, name_list

LIST = "list"
CLEAR = frozenset({JoinMatch.EXACT, JoinMatch.NEW})
"""These are approved in bulk."""
ONLY_NEW_ACCOUNTS = N_(
    "Assistants can only approve new accounts. Ask an instructor to approve students on the roster."
)
REVOKED = N_("This request is from before a restore. The person must ask again.")
TYPED_CHARACTERS_MAX = 80


async def waiting_requests(chat: Chat) -> list[JoinRequest]:
    return await chat.lms.in_current_term().get_all(JoinRequest)


async def require_request(chat: Chat, id_: str) -> JoinRequest:
    """Raises BadValue."""
    with ignoring("NOT_FOUND"):
        return await chat.lms.get(JoinRequest, id_)
    raise BadValue(_("{id} is not waiting for approval. Open requests are in /approve.", id=id_))


def _typed(request: JoinRequest) -> str:
    """What the person has typed. An unclear request also shows its id."""
    typed = phrases.quoted(phrases.excerpt(request.introduction, TYPED_CHARACTERS_MAX))
    return typed if request.match in CLEAR else f"{request.id} {typed}"


def request_row(request: JoinRequest) -> Row:
    return Row(_typed(request), [_verdict(request)])


def _listed_row(chat: Chat, request: JoinRequest) -> Row:
    is_clear = request.match in CLEAR and not request.revoked
    return replace(
        request_row(request),
        when=chat.calendar.day(request.asked_at),
        badge=None if is_clear else Badge(_("Please check"), Tone.WARNING),
        button=button(phrases.item_label(request.id, request.introduction), "approve", request.id),
    )


def _verdict(request: JoinRequest) -> str:
    if request.revoked:
        return str(REVOKED)
    if request.match is JoinMatch.TAKEN:
        return _with_account(request)
    students = name_list(map(user_label, request.candidates))
    return {
        JoinMatch.EXACT: students,
        JoinMatch.UNPROVED: _("{student}, needs the confirmation code", student=students),
        JoinMatch.NEW: _("a new account"),
        JoinMatch.CONTESTED: _(
            "{student}, also claimed by {ids}", student=students, ids=", ".join(request.rivals)
        ),
        JoinMatch.UNCLEAR: _("perhaps {students}", students=students),
        JoinMatch.UNKNOWN: _("not on the roster"),
    }[request.match]


def _with_account(request: JoinRequest) -> str:
    """Names the student, and says why their account is not free."""
    student = request.candidates[0]
    if student.disabled:
        return _("{student}, whose account is disabled", student=user_label(student))
    if student.left:
        return _("{student}, of a past term", student=user_label(student))
    return _("{student}, whose account is in use", student=user_label(student))


def is_former(student: User) -> bool:
    return student.disabled or student.left


def needs_administrator(student: User) -> str:
    if is_former(student):
        return _("An administrator can bring this account back with /approve.")
    return _("Only an administrator can give somebody an account that is in use.")


def as_file(requests: Sequence[JoinRequest]) -> OutgoingFile:
    rows = [(each.id, each.introduction, _verdict(each)) for each in sorted(requests, key=_by_name)]
    return OutgoingFile("requests.csv", "text/csv", csv_files.write([("request", "typed", "student"), *rows]))


def _by_name(request: JoinRequest) -> tuple[str, str, str]:
    """A newcomer has only the name that they have typed."""
    known = (by_family_name(each.display_name, each.username) for each in request.candidates)
    return next(known, by_family_name(request.introduction))


def approvable_in_bulk(chat: Chat, requests: Sequence[JoinRequest]) -> list[JoinRequest]:
    matches = {JoinMatch.NEW} if chat.roles & ASSISTANTS else CLEAR
    return [each for each in requests if each.match in matches and not each.revoked]


def request_list(chat: Chat, requests: Sequence[JoinRequest], page: int | None) -> Reply:
    """Requests that need a decision of their own come first, and those for one student are together."""
    if not requests:
        return card(_("There are no requests to join."), buttons=[missing_button()])
    ordered = sorted(requests, key=_place_in_list)
    shown = paginate(ordered, page, "approve", LIST)
    has_unproved = any(each.match is JoinMatch.UNPROVED for each in requests)
    advice, link_buttons = personal_links_advice(chat) if has_unproved else ([], [])
    return card(
        ngettext("{count} request to join", "{count} requests to join", shown.total),
        Listing([_listed_row(chat, each) for each in shown.items]),
        *shown.place,
        *([str(ONLY_NEW_ACCOUNTS)] if chat.roles & ASSISTANTS else []),
        *advice,
        buttons=[
            *([menu_button("approve").primary] if approvable_in_bulk(chat, requests) else []),
            *link_buttons,
        ],
        pager=shown.pager,
    )


def _place_in_list(request: JoinRequest) -> tuple[bool, list[tuple[str, str, str]]]:
    students = [by_family_name(each.display_name, each.username) for each in request.candidates[:1]]
    return request.match in CLEAR, students


def one_request(chat: Chat, request: JoinRequest) -> Reply:
    """The card of a request, with a button for each decision."""
    hints, buttons = [], list[Button]()
    if request.match is JoinMatch.TAKEN and not chat.roles & ADMINISTRATORS:
        hints.append(needs_administrator(request.candidates[0]))
    elif request.match is not JoinMatch.NEW and not chat.roles & ASSISTANTS:
        for each in request.candidates:
            label = _("This is {student}", student=user_label(each))
            if is_former(each):
                label = _("Bring back {student}", student=user_label(each))
            buttons.append(button(label, "approve", request.id, each.username).about(each.username))
    if chat.roles & ASSISTANTS:
        hints.append(str(ONLY_NEW_ACCOUNTS))
    else:
        hints.append(_("For another student, type /approve {id} and their name.", id=request.id))
    # An assistant would take the only button, and so give a student on the roster a second account.
    needs_instructor = chat.roles & ASSISTANTS and request.candidates and request.match is not JoinMatch.NEW
    # A second account would bring a dropped student back into the class.
    is_disabled = request.match is not JoinMatch.NEW and any(each.disabled for each in request.candidates)
    if request.name and is_disabled and not needs_instructor:
        hints.append(
            _("If this is another person with that name, type /approve {id} new=yes.", id=request.id)
        )
    elif request.name and not needs_instructor:
        buttons.append(button(_("Add as a new student"), "approve", request.id, "new=yes"))
    return card(
        f"{_typed(request)} → {_verdict(request)}",
        facts((_("Asked"), chat.calendar.absolute(request.asked_at))),
        *([_("They have signed in with a university account.")] if request.from_provider else []),
        *hints,
        buttons=[*buttons, button(_("Reject"), "reject", request.id).dangerous, list_button()],
    )


def list_button() -> Button:
    return button(_("All requests"), "approve", LIST)
