"""/approve and /reject."""

import json
import re
from collections.abc import Sequence
from dataclasses import replace

from bot import arguments
from bot.arguments.people import person_name, require_student, student_names, user_label
from bot.chat import Chat
from bot.client import Decisions, JoinMatch, JoinRequest, LmsError, Receipt, User
from bot.commands.invitations import router
from bot.commands.invitations.approval_sentences import read_request, with_applicants
from bot.commands.invitations.requests import (
    CLEAR,
    LIST,
    ONLY_NEW_ACCOUNTS,
    REVOKED,
    approvable_in_bulk,
    as_file,
    is_former,
    list_button,
    needs_administrator,
    one_request,
    request_list,
    request_row,
    require_request,
    waiting_requests,
)
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import PeopleArg, TextArg
from bot.core.declarations.args import Arg, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import ADMINISTRATORS, ASSISTANTS, STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _, ngettext, unless_zero, words_in_all_languages
from bot.core.messages import Reply
from bot.core.richtext import bold, lines
from bot.replies import PAGE, as_saved, card
from bot.replies.people_lists import first_rows
from protos.limits import CONFIRMATION_CODE_DIGITS

LISTED_MAX = 10
"""A card lists at most so many clear requests. With more, it has a file with all of them."""
_ALL = N_("all")

_request_id = arguments.never_text(arguments.item_id("J"))


def _is_all(word: str) -> bool:
    return word.strip().lower() in {"alle", *words_in_all_languages(_ALL)}


def _request_or_list(word: str) -> str:
    """Parses a request's id or "list". Returns an empty text for "all"."""
    if _is_all(word):
        return ""
    return LIST if word.strip().lower() in {LIST, "liste"} else _request_id(word)


def _confirmation_code(words: str) -> str:
    code = "".join(words.split())
    if not (code.isascii() and code.isdigit() and len(code) == CONFIRMATION_CODE_DIGITS):
        raise BadValue(_("A confirmation code has {count} digits.", count=CONFIRMATION_CODE_DIGITS))
    return code


def _prepared(
    approvals: Sequence[tuple[str, str]], *, take_over: bool = False, bring_back: bool = False
) -> str:
    return json.dumps([approvals, take_over, bring_back])


class ApproveArgs(Prepared):
    page: int | None
    request: str | None
    new: bool | None
    code: str | None
    student: str | None


async def _claim(chat: Chat, values: ApproveArgs) -> tuple[JoinRequest, User] | None:
    """Returns the request, and the existing account that it is to get. Raises BadValue."""
    if not values["request"] or values["request"] == LIST or values["new"] or not values["student"]:
        return None
    request = await _valid_request(chat, values["request"])
    lms = chat.lms.in_current_term()
    names = await student_names(lms, [values["student"]])
    # Students of past terms are in no list of the class.
    names |= {each.username: each.name for each in request.candidates}
    student = await lms.get(User, require_student(names, values["student"]))
    if chat.roles & ASSISTANTS:
        raise BadValue(str(ONLY_NEW_ACCOUNTS))
    if not (student.unused or chat.roles & ADMINISTRATORS):
        raise BadValue(needs_administrator(student))
    return request, student


async def _valid_request(chat: Chat, id_: str) -> JoinRequest:
    request = await require_request(chat, id_)
    if request.revoked:
        raise BadValue(str(REVOKED))
    return request


async def _code_question(chat: Chat, values: ApproveArgs) -> PartQuestion | None:
    if values["code"] or (claim := await _claim(chat, values)) is None:
        return None
    request, student = claim
    if request.match is JoinMatch.EXACT and request.candidates[0].username == student.username:
        return None
    question = _(
        "What is the confirmation code in the chat of {student}? Take it only from them: in person, or from "
        "their university address.",
        student=user_label(student),
    )
    return PartQuestion(question, _confirmation_code)


async def _approval_card(chat: Chat, values: ApproveArgs) -> Card | NoCard | None:
    """Returns None if the command only shows requests."""
    if not values["request"]:
        return _bulk_card(chat, await waiting_requests(chat))
    if values["request"] == LIST or not (values["student"] or values["new"]):
        return None
    if (claim := await _claim(chat, values)) is None:
        return NoCard(_prepared([((await _valid_request(chat, values["request"])).id, "")]))
    request, student = claim
    username = student.username
    if student.unused:
        return NoCard(_prepared([(request.id, username)]))
    if is_former(student):
        question = card(
            _("Bring back the account of {student} for {id}?", student=user_label(student), id=request.id),
            _("The student is in the class again. The account's password and sessions end."),
        )
        return Card(question, _prepared([(request.id, username)], take_over=True, bring_back=True))
    question = card(
        _("Give the account of {student} to {id}?", student=user_label(student), id=request.id),
        _("The account is in use. Whoever has it now is signed out, and its password stops working."),
    )
    return Card(question, _prepared([(request.id, username)], take_over=True))


def _bulk_card(chat: Chat, requests: Sequence[JoinRequest]) -> Card | None:
    chosen = approvable_in_bulk(chat, requests)
    if not chosen:
        return None
    new = [each for each in chosen if each.match is JoinMatch.NEW]
    details = first_rows([*map(request_row, chosen)], LISTED_MAX)
    if any(map(str.isdigit, "".join(each.introduction for each in new))):
        details.append(
            _(
                "New accounts do not get the student number that was typed. For student numbers in the "
                "exports, an administrator imports the roster before you approve."
            )
        )
    details += unless_zero(
        "{count} more request stays open.", "{count} more requests stay open.", len(requests) - len(chosen)
    )
    question = card(
        ngettext("Let {count} student in?", "Let {count} students in?", len(chosen)),
        *details,
        buttons=[list_button()],
        files=[as_file(chosen)] if len(chosen) > LISTED_MAX else [],
    )
    approvals = [
        (each.id, "" if each.match is JoinMatch.NEW else each.candidates[0].username) for each in chosen
    ]
    return Card(question, _prepared(approvals))


@router.command(
    "approve",
    N_("let in those who have asked to join"),
    "/approve",
    STAFF | ADMINISTRATORS,
    PAGE,
    Arg(
        "request",
        N_("Which request, such as J17? Without one, all clear ones. list shows all."),
        parse=_request_or_list,
        required=False,
        meaning=Meaning(Sort.ITEM, letters="J", unclear_word=LIST, reader=Reader(read_request)),
    ),
    arguments.yes_no_option("new", N_("yes makes a new account for the request.")),
    Option(
        "code",
        N_("The confirmation code that the student's chat shows."),
        parse=_confirmation_code,
        parts=_code_question,
    ),
    PeopleArg(
        "student",
        N_("Which student is it? A user name, or a name."),
        parse=person_name,
        people=People("students", all_terms=True),
        required=False,
        rest=True,
    ),
    confirm=Confirmation(
        _approval_card,
        when=N_("Asks for confirmation for several requests, and for an account that is in use."),
    ),
    only_shows=lambda chat, values: not values.get(PREPARED),
    label=N_("Approve requests"),
    sentence_tags=with_applicants,
)
async def approve(chat: Chat, values: ApproveArgs) -> Reply:
    if values.get(PREPARED):
        approvals, take_over, bring_back = json.loads(values[PREPARED])
        try:
            receipt = await chat.lms.approve(
                chat.request_id,
                approvals,
                take_over=take_over,
                bring_back=bring_back,
                code=values["code"] or "",
            )
        except LmsError as error:
            if error.reason == "CONFIRMATION_CODE_WRONG":
                raise BadArgument("code", error.message) from error
            raise
        count = receipt.item.approved
        return await _decided(
            chat, receipt, ngettext("Approved {count} request", "Approved {count} requests", count)
        )
    if values["request"] and values["request"] != LIST:
        return one_request(chat, await require_request(chat, values["request"]))
    return request_list(chat, await waiting_requests(chat), values["page"])


def _request_ids(words: str) -> tuple[str, ...]:
    """Returns no ids for "all"."""
    if _is_all(words):
        return ()
    return tuple(dict.fromkeys(map(_request_id, re.split(r"[\s,;]+", words.strip(" ,;")))))


class RejectArgs(Prepared):
    requests: tuple[str, ...]


async def _rejection_card(chat: Chat, values: RejectArgs) -> Card | NoCard:
    if values["requests"]:
        return NoCard(" ".join([(await require_request(chat, each)).id for each in values["requests"]]))
    requests = sorted(await waiting_requests(chat), key=lambda each: each.match not in CLEAR)
    if not requests:
        raise BadValue(_("There are no requests to join."))
    question = card(
        ngettext("Reject {count} request?", "Reject {count} requests?", len(requests)),
        *first_rows([*map(request_row, requests)], LISTED_MAX),
        _("They can ask again, unless you replace the link with /invite new."),
    )
    return Card(question, " ".join(each.id for each in requests))


@router.command(
    "reject",
    N_("reject requests to join"),
    "/reject J17",
    STAFF | ADMINISTRATORS,
    TextArg("requests", N_("Which requests? For example J17 J20, or all."), parse=_request_ids),
    confirm=Confirmation(_rejection_card, when=N_("Asks for confirmation for all."), is_dangerous=True),
    title=N_("Reject requests"),
)
async def reject(chat: Chat, values: RejectArgs) -> Reply:
    receipt = await chat.lms.reject(chat.request_id, values[PREPARED].split())
    count = receipt.item.rejected
    return await _decided(
        chat, receipt, ngettext("Rejected {count} request", "Rejected {count} requests", count)
    )


async def _decided(chat: Chat, receipt: Receipt[Decisions], headline: str) -> Reply:
    """Reports the decision, and lists the requests that still wait."""
    skipped = unless_zero(
        "Skipped {count} request that has changed meanwhile.",
        "Skipped {count} requests that have changed meanwhile.",
        receipt.item.skipped,
    )
    rest = request_list(chat, await waiting_requests(chat), None)
    return as_saved(replace(rest, text=lines(bold(headline), *skipped, rest.text)), receipt)
