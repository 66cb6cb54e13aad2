"""/sections: lists them, shows the members of one, and changes these."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final, TypedDict

from bot import arguments
from bot.arguments.people import named_users, people_column
from bot.arguments.sections import (
    find_section,
    handle,
    listed,
    sections_called,
)
from bot.chat import Chat
from bot.client import NewSections, Section, User
from bot.commands.routing import menu_button
from bot.commands.sections import router
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Cell, Column, Listing, Narrow, Row, Tone, facts
from bot.core.call_options import long_work
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ItemArg
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Input, Kind, Rows
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import N_, LazyText, _, ngettext
from bot.core.messages import Reply, Role
from bot.core.previews.effects import several_writes
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, previewed, read_page, saved_card, searched
from bot.replies.people_lists import nobody_matches
from protos.limits import SECTION_CHARACTERS_MAX

MEMBERS_SHOWN = 15
PEOPLE_MAX = 50
"""The most user names in one argument."""
_PEOPLE = People("everybody", several=True)
_CHANGES: Final = ("add", "move", "remove")


def _usernames(words: str) -> list[str]:
    found = list(dict.fromkeys(arguments.username(each) for each in re.findall(r"[^\s,;]+", words)))
    if not 1 <= len(found) <= PEOPLE_MAX:
        raise BadValue(_("Give 1 to {count} user names, with commas.", count=PEOPLE_MAX))
    return found


def _people_arg(name: str, prompt: LazyText, label: LazyText) -> Arg:
    row = Rows(
        (people_column(label, "everybody"),),
        lambda words: [[" ".join(_usernames(words))]],
        lambda rows: ", ".join(rows[0][0].split()),
    )
    typed = arguments.list_arg(name, prompt, _usernames, _PEOPLE)
    return replace(typed, label=label, input=Input(Kind.PERSON, rows=row))


async def _present(chat: Chat, values: object) -> Present | None:
    return None if Role.ASSISTANT in chat.roles else Present(dict.fromkeys(("section", *_CHANGES), ""))


class SectionsArgs(TypedDict):
    page: int | None
    section: str | None
    add: list[str] | None
    move: list[str] | None
    remove: list[str] | None
    search: str | None


async def _check_people(chat: Chat, values: SectionsArgs) -> None:
    await _users(chat, [username for change in _CHANGES for username in values[change] or ()])


@router.command(
    "sections",
    N_("list the sections, or change who is in one"),
    "/sections Lab A add=ada",
    STAFF | ADMINISTRATORS,
    PAGE,
    ItemArg(
        "section",
        N_("Which section?"),
        arguments.bounded(SECTION_CHARACTERS_MAX),
        required=False,
        rest=True,
        label=N_("Section"),
        hint=N_("A new name creates a section."),
        input=Input(Kind.LINE, meaning=Meaning(Sort.SECTION)),
    ),
    _people_arg("add", N_("Who joins it? Names, with commas."), N_("Add to it")),
    _people_arg(
        "move", N_("Who joins it and leaves their other sections?"), N_("Move here from other sections")
    ),
    _people_arg("remove", N_("Who leaves it?"), N_("Remove from it")),
    NAME_SEARCH,
    present=_present,
    sentence_card=_check_people,
    aside=True,
    label=N_("Sections"),
)
async def sections(chat: Chat, values: SectionsArgs) -> Reply:
    if any(values[name] for name in _CHANGES):
        return await _change(chat.in_current_term(), values)
    if values["section"] is None and values["search"]:
        return await _sections_of(chat, values["search"], values["page"])
    if values["section"] is None:
        return await _list(chat, values["page"])
    names = [each.id for each in await chat.lms.get_all(Section)]
    return await _members(
        chat, find_section(values["section"], names), values["page"], values["search"] or ""
    )


async def _list(chat: Chat, page: int | None) -> Reply:
    shown = paginate(await chat.lms.get_all(Section), page, "sections")
    if not shown.total:
        return card(
            _("The course has no sections."),
            _(
                "An administrator imports them from a roster's column “section”, "
                "or an instructor creates them here."
            )
            if chat.incoming.draws_blocks
            else _(
                "They come from the column “section” of a roster. An instructor can also type "
                "/sections Lab A add=ada,linus."
            ),
            buttons=[menu_button("importusers" if Role.ADMINISTRATOR in chat.roles else "help")],
        )
    rows = [
        Row(
            each.id,
            [listed(each.staff)],
            badge=Badge(ngettext("{count} student", "{count} students", each.students)),
            button=button(phrases.shorten(each.id), "sections", f"section={handle(each.id)}"),
            cells=[Cell(listed(each.staff)), Cell(str(each.students))],
        )
        for each in shown.items
    ]
    columns = [Column(_("Section")), Column(_("Teaching staff")), Column(_("Students"), True, Narrow.BESIDE)]
    return shown.card(
        ngettext("{count} section", "{count} sections", shown.total), Listing(rows, columns=columns)
    )


async def _sections_of(chat: Chat, words: str, page: int | None) -> Reply:
    fetch = partial(chat.lms.get_part, User, words=words)
    shown = await read_page(fetch, page, "sections", *searched(words), by_family_name=True)
    rows = [
        replace(_member_row(chat, user), details=[listed(user.sections) or _("no section")])
        for user in shown.items
    ]
    headline = _("Sections") if rows else nobody_matches(words)
    return shown.card(headline, Listing(rows), buttons=[menu_button("sections")])


async def _members(chat: Chat, name: str, page: int | None, words: str) -> Reply:
    fetch = partial(chat.lms.in_sections([name]).get_part, User, words=words)
    section = f"section={handle(name)}"
    shown = await read_page(
        fetch, page, "sections", section, *searched(words), size=MEMBERS_SHOWN, by_family_name=True
    )
    lists = [menu_button("submissions", section), button(_("Gradebook"), "gradebook", section)]
    return shown.card(
        name,
        *shown.name_search(words, section),
        Listing([_member_row(chat, each) for each in shown.items]),
        *([nobody_matches(words)] if words and not shown.total else []),
        buttons=[*(lists if chat.roles & STAFF else []), menu_button("sections")],
    )


def _member_row(chat: Chat, user: User) -> Row:
    """It opens the progress of a student, or for an administrator the account."""
    is_student = user.role == Role.STUDENT.value
    row = Row(user.display_name, [user.username, "" if is_student else phrases.role_name(user.shown_role)])
    if user.disabled:
        row = replace(row, badge=Badge(_("disabled"), Tone.BAD))
    if is_student and not (user.disabled or user.left) and chat.roles & STAFF:
        return replace(
            row, button=button(phrases.shorten(user.name), "progress", user.username).about(user.username)
        )
    if chat.roles & ADMINISTRATORS:
        return replace(row, button=button(phrases.shorten(user.name), "users", user.username))
    return row


async def _change(chat: Chat, values: SectionsArgs) -> Reply:
    """Each person is a write of their own, which a retry repeats with the same sections."""
    if Role.ASSISTANT in chat.roles:
        raise BadValue(_("Only instructors and administrators can change sections."))
    if values["section"] is None:
        if chat.incoming.form:
            raise BadArgument("section", _("This is required."))
        raise BadValue(_("Name the section first, for example /sections Lab A add=ada."))
    name = _section_name(values["section"], values, [each.id for each in await chat.lms.get_all(Section)])
    changes = {username: change for change in _CHANGES for username in values[change] or ()}
    users = await _users(chat, list(changes))
    wanted = {}
    for username, change in changes.items():
        kept = set() if change == "move" else {*users[username].sections} - {name}
        wanted[username] = sorted(kept if change == "remove" else {*kept, name})
    with long_work(chat.lms) as lms:
        with several_writes(chat.options.consent):
            for username, new in wanted.items():
                await previewed(
                    lms.previewing.post(chat.request_id, NewSections(usernames=[username], sections=new))
                )
        details = []
        for place, (username, new) in enumerate(wanted.items()):
            receipt = await lms.post(
                f"{chat.request_id}-{place}", NewSections(usernames=[username], sections=new)
            )
            details.append((users[username].name, listed(new) or _("no section")))
    is_changed = any(new != sorted(users[username].sections) for username, new in wanted.items())
    headline = _("Changed {section}", section=name) if is_changed else _("Nothing was changed.")
    return saved_card(receipt, headline, facts(*details), buttons=[menu_button("sections")])


def _section_name(words: str, values: SectionsArgs, names: Sequence[str]) -> str:
    """The existing section that the words mean, or else the name of a new one. Raises BadValue."""
    is_new = not sections_called(words, names) and (values["add"] or values["move"])
    return words if is_new else find_section(words, names)


async def _users(chat: Chat, usernames: Sequence[str]) -> Mapping[str, User]:
    """Raises BadValue unless all are in the course."""
    users = await named_users(chat.lms, usernames)
    if unknown := [each for each in usernames if each not in users or users[each].left]:
        raise BadValue(
            _(
                "Nobody in the course has the user name {usernames}. Nothing was changed.",
                usernames=", ".join(unknown),
            )
        )
    return users
