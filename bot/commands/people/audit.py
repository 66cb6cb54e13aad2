"""/audit: who did what, with the log entry."""

from __future__ import annotations

import re
from datetime import datetime
from functools import partial
from typing import Protocol

from bot.client import Audit as Act
from bot.client import Page
from bot.commands.assignments.differences import describe_change
from bot.commands.common.replies import PAGE, PAGE_ITEMS, card, menu_button, pager_buttons
from bot.commands.people import router
from bot.commands.routing import Chat
from bot.core import phrases
from bot.core.command import ADMINISTRATORS, Arg, BadValue, Values
from bot.core.dates import Calendar, continues_date
from bot.core.i18n import N_, _
from bot.core.messages import Reply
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


_OF = Arg(
    "of",
    N_("Which user or item? A user name, an id such as S17, or operator."),
    parse=_person_or_id,
    required=False,
)


def _since_arg(calendar: Calendar) -> Arg:
    return Arg(
        "since",
        N_("Since when? For example 2026-11-30, fri 18:00 or -7d."),
        parse=calendar.parse_since,
        canonical=calendar.canonical,
        goes_on=continues_date,
        required=False,
        named=True,
    )


@router.command(
    "audit",
    N_("show who did what"),
    "/audit since=-7d barbara",
    ADMINISTRATORS,
    PAGE,
    _since_arg,
    _OF,
    aside=True,
    label=N_("Audit"),
)
async def show_audit(chat: Chat, values: Values) -> Reply:
    """Newest first, without a total, which would need all entries."""
    of, since, number = values["of"] or "", values["since"], values["page"] or 1
    newer, known = (number - 1) * PAGE_ITEMS, number * PAGE_ITEMS
    acts = await _newest(chat, of, since, known + 1)
    shown, has_more = acts[newer:known], len(acts) > known
    when = "" if since is None else chat.calendar.absolute(since)
    step = menu_button("audit" if of or when else "users")
    if not shown:
        return card(_no_entries(of, when), buttons=[step])
    # No button holds a colon; a point between hours and minutes is read as well.
    words = [] if since is None else [f"since={chat.calendar.canonical(since).replace(':', '.')}"]
    words += [of] if of else []
    pager = pager_buttons(number, has_more, "audit", *words)
    return card(
        _headline(of, when),
        *(_line(chat, act) for act in shown),
        *(
            [_("There are more entries: add page={page} before the words.", page=(number + 1))]
            if has_more and not pager
            else []
        ),
        buttons=[step],
        pager=pager,
    )


async def _newest(chat: Chat, of: str, since: datetime | None, count: int) -> list[Act]:
    """At most `count` entries about a user, an item or a node."""
    looked_for = partial(chat.lms.audit, since=since)
    if not of:
        return await _first(looked_for, count)
    found = await _first(partial(looked_for, person=of.lower()), count)
    # "n1" can be a node or the announcement N1.
    for object_ in dict.fromkeys((of, of.upper(), of.lower())):
        found += await _first(partial(looked_for, object_=object_), count)
    if of.lower() == _OPERATOR:
        found += await _first(partial(looked_for, by_operator=True), count)
    acts = {act.index: act for act in found}  # an action on oneself is found twice
    return [acts[index] for index in sorted(acts, reverse=True)][:count]


def _line(chat: Chat, act: Act) -> str:
    author = act.username or str(_("an operator") if act.by_operator else _("somebody"))
    where = _(
        "{when}, entry {index}, term {term}",
        when=chat.calendar.absolute(act.time),
        index=act.index,
        term=act.term,
    )
    if act.change is None:
        detail = phrases.shorten(str(act.detail_text or act.detail))
    else:
        detail = "; ".join(describe_change(act.change, chat.calendar))
    deed = _(ACTIONS.get(act.command, act.deed))
    return f"{_act(author, deed, act.object, detail)}\n    {where}"


class _Fetch(Protocol):
    async def __call__(self, *, page: str = "") -> Page[Act]: ...


async def _first(fetch: _Fetch, count: int) -> list[Act]:
    page = await fetch()
    acts = list(page.items)
    while len(acts) < count and page.next_page:
        page = await fetch(page=page.next_page)
        acts.extend(page.items)
    return acts[:count]


def _no_entries(what: str, since: str) -> str:
    """Both can be empty."""
    if what and since:
        return _("No entries for {what} since {when}.", what=what, when=since)
    if what:
        return _("No entries for {what}.", what=what)
    return _("No entries since {when}.", when=since) if since else _("The audit log has no entries.")


def _headline(what: str, since: str) -> str:
    """Both can be empty."""
    if what and since:
        return _("Audit log of {what} since {when}", what=what, when=since)
    if what:
        return _("Audit log of {what}", what=what)
    return _("Audit log since {when}", when=since) if since else _("Latest audit log entries")


def _act(author: str, deed: str, object_: str, detail: str) -> str:
    """ "root: reset passwords, ann"."""
    done = ", ".join(part for part in (deed, object_) if part)
    return f"{author}: {done} ({detail})" if detail else f"{author}: {done}"
