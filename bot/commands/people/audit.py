"""/audit: who did what, with the log entry."""

import re
from datetime import datetime
from functools import partial
from typing import TypedDict

from bot.arguments.days import since_arg
from bot.chat import Chat
from bot.client import Audit
from bot.commands.people import router
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, Search
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import Content
from bot.replies import PAGE, PAGE_ITEMS, card, pager_buttons
from bot.replies.assignment_changes import describe_change
from protos.texts import ACTIONS

_NAME = re.compile(r"[A-Za-z0-9._-]{1,32}")
"""The name of a user, an item or a node."""
_OPERATOR = "operator"
"""The operators of the nodes. A user can have the same name."""


def _person_or_id(word: str) -> str:
    found = word.strip()
    if not _NAME.fullmatch(found):
        raise BadValue(_("Enter a user name, or an id such as S17."))
    return found


async def _needs_no_person(chat: Chat, words: str) -> bool:
    """Whether the word is an id, the operator, or a name that the log knows, such as that of a node."""
    if words.lower() == _OPERATOR or re.fullmatch(r"[A-Za-z]\d+", words):
        return True
    return bool(_NAME.fullmatch(words) and await _newest(chat, words, None, 1))


_OF = PeopleArg(
    "of",
    N_("Which user or item? A name, an id such as S17, or operator."),
    parse=_person_or_id,
    people=People("everybody", all_terms=True, harmless=True, unless=_needs_no_person),
    required=False,
    meaning=Meaning(Sort.PEOPLE, letters="A"),
)


class AuditArgs(TypedDict):
    page: int | None
    since: datetime | None
    of: str | None


@router.command(
    "audit",
    N_("show who did what"),
    "/audit since=-7d barbara",
    ADMINISTRATORS,
    PAGE,
    lambda calendar: since_arg(calendar, named=True),
    _OF,
    aside=True,
    label=N_("Audit"),
)
async def show_audit(chat: Chat, values: AuditArgs) -> Reply:
    """Lists the newest entries first. There is no total, because that would need all entries."""
    of, since, number = values["of"] or "", values["since"], values["page"] or 1
    start, end = (number - 1) * PAGE_ITEMS, number * PAGE_ITEMS
    records = await _newest(chat, of, since, end + 1)
    shown, has_more = records[start:end], len(records) > end
    when = "" if since is None else chat.calendar.absolute(since)
    step = menu_button("audit" if of or when else "users")
    # No button holds a colon; a point between hours and minutes is read as well.
    words = [] if since is None else [f"since={chat.calendar.on_clock(since).replace(':', '.')}"]
    field = Search(":".join(("audit", f"{PAGE.name}=1", *words)), _("Search by name"), of)
    search = [field] if of or has_more or number > 1 else []
    if not shown:
        return card(_no_entries(of, when), *search, buttons=[step])
    words += [of] if of else []
    pager = pager_buttons(number, has_more, "audit", *words)
    details: list[Content] = [*search, Listing([_row(chat, record) for record in shown])]
    if has_more and not pager:
        details.append(_("There are more entries: add page={page} before the words.", page=number + 1))
    return card(_headline(of, when), *details, buttons=[step], pager=pager)


async def _newest(chat: Chat, of: str, since: datetime | None, count: int) -> list[Audit]:
    """At most `count` entries about a user, an item or a node."""
    read_audit = partial(chat.lms.get_all, Audit, since=since, limit=count)
    if not of:
        return await read_audit()
    found = await read_audit(person=of.lower())
    # "n1" can be a node or the announcement N1.
    for object_ in dict.fromkeys((of, of.upper(), of.lower())):
        found += await read_audit(object=object_)
    if of.lower() == _OPERATOR:
        found += await read_audit(operator=True)
    records = {record.index: record for record in found}  # an action on oneself is found twice
    return [records[index] for index in sorted(records, reverse=True)][:count]


def _row(chat: Chat, record: Audit) -> Row:
    author = record.username or str(_("an operator") if record.operator else _("somebody"))
    where = _("entry {index}, term {term}", index=record.index, term=record.term)
    if record.change is None:
        detail = phrases.shorten(str(record.detail_text or record.detail))
    else:
        detail = "; ".join(describe_change(record.change, chat.calendar))
    action = ", ".join(filter(None, (_(ACTIONS.get(record.command, record.deed)), record.object)))
    return Row(f"{author}: {action}", [detail, where], chat.calendar.when(record.time))


def _no_entries(what: str, since: str) -> str:
    if what and since:
        return _("No entries for {what} since {when}.", what=what, when=since)
    if what:
        return _("No entries for {what}.", what=what)
    return _("No entries since {when}.", when=since) if since else _("The audit log has no entries.")


def _headline(what: str, since: str) -> str:
    if what and since:
        return _("Audit log of {what} since {when}", what=what, when=since)
    if what:
        return _("Audit log of {what}", what=what)
    return _("Audit log since {when}", when=since) if since else _("Latest audit log entries")
