"""/help: the most important commands first, the others by topic."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import permutations
from typing import TypedDict
from urllib.parse import urlsplit

from bot.chat import Chat
from bot.commands.chat import router
from bot.commands.chat.help_search import Found, search_commands
from bot.commands.chat.session import first_steps
from bot.commands.routing import menu_button
from bot.commands.topics import TOPICS
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row, facts, rearranged
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, InPlaceOption, PasswordArg, TextArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.roles import (
    ADMINISTRATORS,
    ASSISTANTS,
    EVERYONE,
    GROUP,
    INSTRUCTORS,
    NOT_SIGNED_IN,
    STAFF,
    STUDENTS,
)
from bot.core.i18n import N_, _
from bot.core.messages import PERMISSIONS, Reply, Role, Turn
from bot.core.registry import Registry
from bot.core.richtext import Content, Text, bold, code, link, plain
from bot.replies import button, card, in_rows
from protos.shared.web_addresses import is_loopback

ESSENTIALS: Mapping[frozenset[Role], Sequence[str]] = {
    NOT_SIGNED_IN: ("login",),
    STUDENTS: ("assignments", "submit", "grades", "materials", "ask", "questions", "settings"),
    INSTRUCTORS: ("pending", "inbox", "gradebook", "newassignment", "upload", "announce", "settings"),
    ASSISTANTS: ("pending", "inbox", "submissions", "regrades", "sections", "announce", "settings"),
    ADMINISTRATORS: ("users", "adduser", "importusers", "status", "teach", "settings"),
    INSTRUCTORS | ADMINISTRATORS: (
        *("pending", "inbox", "gradebook", "newassignment", "upload", "announce", "users", "adduser"),
    ),
}
"""The commands that come first in the help, in menus and in completions."""
_ALSO_IN_MENU: Mapping[frozenset[Role], Sequence[str]] = {
    STUDENTS: ("quiz", "announcements"),
    INSTRUCTORS: ("assignments", "grade"),
    ASSISTANTS: ("gradenext", "assignments"),
    ADMINISTRATORS: ("invite", "linkcode", "resetpassword"),
    INSTRUCTORS | ADMINISTRATORS: ("assignments",),
}
MENU_COMMANDS_MAX = 10


_BUTTONS_IN_ROW = 2
_GUIDES = {"students": STUDENTS, "instructors": STAFF, "administrators": ADMINISTRATORS}
"""The parts of the manual, and their readers."""


def menu_of(registry: Registry, roles: frozenset[Role]) -> list[Command]:
    """The commands of every week, and /help, which leads to all others."""
    allowed = {command.name: command for command in registry.for_roles(roles)}
    role = roles - PERMISSIONS
    names = dict.fromkeys([*ESSENTIALS.get(role, ()), *_ALSO_IN_MENU.get(role, ()), *allowed])
    ranked = [allowed[name] for name in names if name in allowed and name != "help"]
    return [*ranked[: MENU_COMMANDS_MAX - 1], allowed["help"]]


async def _available_commands(chat: Chat, values: object) -> list[Choice]:
    return [Choice(each.name, str(each.summary)) for each in chat.registry.for_roles(chat.roles)]


def _command_name(word: str) -> str:
    return word.strip().removeprefix("/").lower()


def _topic(word: str) -> str:
    """ "-" is the list of the most important commands."""
    topic = word.strip().lower()
    keys = [each.key for each in TOPICS]
    if topic != "-" and topic not in keys:
        raise BadValue(
            _(
                "“{word}” is not a topic. Choose one of {topics}.",
                word=phrases.shorten(word),
                topics=", ".join(keys),
            )
        )
    return topic


class HelpArgs(TypedDict):
    command: str | None
    topic: str | None


@router.command(
    "help",
    N_("list the commands"),
    "/help submit",
    EVERYONE | GROUP,
    TextArg(
        "command",
        N_("Which command, or which words do you look for?"),
        parse=_command_name,
        required=False,
        choices=_available_commands,
    ),
    InPlaceOption("topic", _topic),
    aside=True,
    label=N_("Help"),
)
async def show_help(chat: Chat, values: HelpArgs) -> Reply:
    available = {command.name: command for command in chat.registry.for_roles(chat.roles)}
    name = values["command"]
    if name is None:
        return _overview(chat, available, values["topic"])
    if name not in chat.registry.commands and (found := search_commands(name, available.values())):
        return _search_results(name, found)
    if name not in available:
        raise BadValue(
            _(
                "You have no command {command}. /help lists your commands.",
                command=f"/{phrases.shorten(name)}",
            )
        )
    command = available[name]
    return card(
        phrases.capitalize(command.summary),
        *([str(command.confirm.when)] if command.confirm is not None else []),
        facts(
            (_("Usage"), code(usage(command, with_button_options=chat.incoming.cannot_be_asked))),
            (_("Example"), code(command.example)),
        ),
        Listing([Row(_argument_name(arg), [str(arg.prompt)]) for arg in command.args_for_people]),
        *_manual_link(chat, name),
        buttons=[menu_button("help")],
    )


def _search_results(words: str, found: Sequence[Found]) -> Reply:
    rows = [
        Row(
            f"/{command.name}",
            [str(command.summary)],
            body=plain(f"{arg.name}: {arg.prompt}") if arg else None,
        )
        for command, arg in found
    ]
    starts = [button(each.command.page_title, each.command.name).as_choice for each in found]
    reply = card(_("Commands for “{words}”", words=phrases.shorten(words)), Listing(rows))
    return replace(reply, buttons=tuple(in_rows([*starts, menu_button("help")], _BUTTONS_IN_ROW)))


def _manual_link(chat: Chat, command: str = "") -> list[Text]:
    """To the command's page or the user's first page, if the user can reach the web chat."""
    url = chat.registry.services.web_url if chat.registry.services else ""
    if not url or (not chat.has_history and is_loopback(urlsplit(url).hostname or "")):
        return []
    guides = [guide for guide, readers in _GUIDES.items() if chat.roles & readers]
    if command:
        address = f"{url}manual/help/{command}?for={','.join(guides) or 'students'}"
    else:
        address = f"{url}manual/{guides[0] if guides else 'index'}.html"
    return [link(_("Open the manual"), address)]


def _overview(chat: Chat, available: Mapping[str, Command], topic: str | None) -> Reply:
    """The most important commands, or those of a topic, with buttons for the topics."""
    roles = chat.roles - PERMISSIONS
    titles = {each.key: each.title for each in TOPICS}
    offered = [key for key in titles if any(command.topic == key for command in available.values())]
    if len(ESSENTIALS.get(roles, ())) < 2:
        # Groups and people who are not signed in have so few commands that all are shown.
        headline, shown, offered = _("Commands"), list(available), []
    elif topic in offered:
        headline = str(titles[topic])
        shown = [
            name
            for name, command in chat.registry.commands.items()
            if name in available and command.topic == topic
        ]
    else:
        headline, shown = _("The most important commands"), list(ESSENTIALS[roles])
    # Telegram makes a command tappable, so only the rows of a page have buttons.
    rows = [Row(f"/{name}", [str(available[name].summary)]) for name in shown]
    runs = [button(f"/{name}", name).in_page for name in shown]
    page_rows = [
        Row(phrases.capitalize(available[run.data].summary), [run.label], button=run) for run in runs
    ]
    hint = _("For details, type /help and the name of a command.")
    if topic not in offered and roles & (STUDENTS | STAFF):
        hint += " " + (
            _("Or just write, for example “what is due”, “I want to hand in my homework”, or any question.")
            if Role.STUDENT in roles
            else _("Or just write, for example “what is left to grade” or “tell everybody: no class today”.")
        )
    others = [button(titles[key], "help", f"topic={key}").as_choice for key in offered if key != topic]
    if topic in offered:
        others.append(button(_("◀ Most important"), "help", "topic=-").as_choice.turning(Turn.STEP))
    notes: list[Content] = [hint, *_manual_link(chat)]
    about_topics = [bold(_("More commands, by topic"))] if others else []
    content = rearranged(Listing(rows), *notes, in_page=[Listing(page_rows), *notes, *about_topics])
    steps = others or [step for step in first_steps(roles) if step.data != "help"]
    return replace(card(headline, content), buttons=(*in_rows(steps, _BUTTONS_IN_ROW), *in_rows(runs)))


def usage(command: Command, *, with_button_options: bool = False) -> str:
    """`/grade <submission> <points> [feedback]`, without passwords, which are never typed on the line."""
    args = command.args if with_button_options else command.args_for_people
    words = [f"/{command.name}"]
    # An argument and an option that replace each other are two kinds of value for one place.
    instead = {
        arg.name: option.name
        for arg, option in permutations(args, 2)
        if not arg.named and option.name in arg.replaced_by and arg.name in option.replaced_by
    }
    for arg in args:
        if not isinstance(arg, PasswordArg) and arg.name not in instead.values():
            name = f"{arg.name}=" if arg.named else _argument_name(arg)
            name += f"|{instead[arg.name]}" if arg.name in instead else ""
            words.append(f"<{name}>" if arg.required else f"[{name}]")
    return " ".join(words)


def _argument_name(arg: Arg) -> str:
    """The name in the usage line. All file arguments are called "files"."""
    return _("files") if isinstance(arg, FilesArg) else arg.name
