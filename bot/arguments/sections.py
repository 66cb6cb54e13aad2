"""The argument `section=`, which limits a command to some sections."""

import zlib
from collections.abc import Awaitable, Callable, Collection, Sequence
from dataclasses import replace
from functools import wraps
from typing import TypedDict, cast

from bot import arguments
from bot.chat import Chat
from bot.client import Section, User
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Search
from bot.core.declarations.args import Option
from bot.core.declarations.confirmation import Card
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_, _, unless_zero
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import lines, rewritten
from bot.core.sentences import joined
from documents.language.name_search import Fit, called, plain_words
from protos.limits import SECTION_CHARACTERS_MAX, SECTIONS_MAX


class InSection(TypedDict):
    section: str | None


type Step[Args: InSection, Result] = Callable[[Chat, Args], Awaitable[Result]]

ALL = "all"
NAMES_SHOWN = 12
_ALL_WORDS = frozenset({ALL, "alle"})
_commands_by_section: dict[str, tuple[str, ...]] = {}

SECTION = Option(
    "section",
    N_("Which section? Its name, several with commas, or all."),
    parse=arguments.bounded(SECTIONS_MAX * SECTION_CHARACTERS_MAX),
    label=N_("Section"),
    meaning=Meaning(Sort.SECTION, separator=","),
)


def handle(name: str) -> str:
    """Returns the word for the section in the data of a button, where a colon would divide the name."""
    return _checksum(name) if ":" in name else name


def _checksum(name: str) -> str:
    return f"#{zlib.crc32(name.encode()):08x}"


def sections_called(words: str, names: Collection[str]) -> list[str]:
    """The section with this name or checksum, or else those whose name ends with the words, or else has them
    all."""
    exact = [name for name in names if words.strip().casefold() in {name.casefold(), _checksum(name)}]
    found, wanted = exact or called(words, {name: name for name in names}, Fit.WORDS), plain_words(words)
    return [name for name in found if plain_words(name)[-len(wanted) :] == wanted] or found


def find_section(words: str, names: Collection[str]) -> str:
    """Raises BadValue for none or several."""
    found = sections_called(words, names)
    if len(found) == 1:
        return found[0]
    if not names:
        raise BadValue(_("The course has no sections. You can add them in /sections."))
    if found:
        raise BadValue(_("Which section? {sections}", sections=listed(found)))
    raise BadValue(
        _(
            "There is no section {section}. There are: {sections}",
            section=phrases.shorten(words.strip()),
            sections=listed(names),
        )
    )


def listed(names: Collection[str]) -> str:
    return ", ".join(phrases.first_lines(names, NAMES_SHOWN))


def describe_sections(names: Sequence[str]) -> list[str]:
    return unless_zero("Section: {sections}", "Sections: {sections}", len(names), sections=listed(names))


def describe_place(user: User) -> list[str]:
    """The user's sections, and an assistant's permissions."""
    details = describe_sections(user.sections)
    if user.permissions:
        details.append(_("Permissions: {permissions}", permissions=", ".join(user.permissions)))
    return details


async def chosen_sections(chat: Chat, words: str | None) -> tuple[str, ...]:
    """The sections that `words` name, or none for the whole class. Without `words`, an assistant gets their
    own. Raises BadValue."""
    if words is None:
        return (await chat.lms.account()).sections if Role.ASSISTANT in chat.roles else ()
    if chat.role is Role.STUDENT:
        raise BadValue(_("Only instructors and assistants can choose a section."))
    if words.casefold() in _ALL_WORDS:
        return ()
    names = [each.id for each in await chat.lms.get_all(Section)]
    return tuple(sorted({find_section(each, names) for each in words.strip(" ,").split(",")}))


def keep_section_in_buttons(command: str, unless: tuple[str, ...] = ()) -> None:
    """The command's buttons get the section of their list, unless they have one of these options."""
    _commands_by_section[command] = unless


def by_section[Args: InSection, Result](
    command: str, unless: Sequence[str] = ()
) -> Callable[[Step[Args, Result]], Step[Args, Result]]:
    """Decorates the handler and the card function of a command with the argument SECTION. It limits the lists
    that they read, and says so in the reply. `unless`: arguments that name one student or item, in any
    section."""
    keep_section_in_buttons(command)

    def decorate(step: Step[Args, Result]) -> Step[Args, Result]:
        @wraps(step)
        async def limited(chat: Chat, values: Args) -> Result:
            words = values["section"]
            if any(values.get(name) for name in unless):
                return await step(chat, values)
            sections = await chosen_sections(chat, words)
            try:
                result = await step(chat.in_sections(sections), values)
            except BadValue as error:
                # "Nobody has handed it in" may be true only of these sections.
                if sections:
                    error.args = (joined((error, _note(sections, words)), "\n"),)
                raise
            if isinstance(result, Card):
                return cast(Result, replace(result, reply=_marked(result.reply, sections, words)))
            if isinstance(result, Reply):
                return cast(Result, _marked(result, sections, words))
            return result

        return limited

    return decorate


def _marked(reply: Reply, sections: Sequence[str], words: str | None) -> Reply:
    """Names the sections, and keeps them in the buttons."""
    if words is not None:
        option = section_option(sections)
        reply = replace(reply, place=reply.place and replace(reply.place, section=option))
        reply = reply.changing_buttons(lambda each: _with_option(each, option))
        reply = replace(reply, text=rewritten(reply.text, {Search: lambda each: _searching_in(each, option)}))
    return replace(reply, text=lines(reply.text, _note(sections, words))) if sections else reply


def section_option(sections: Sequence[str]) -> str:
    return ",".join(map(handle, sections)) or ALL


def with_section_in_buttons[Result](shown: Result, sections: Sequence[str]) -> Result:
    return rewritten(shown, {Button: lambda each: _with_option(each, section_option(sections))})


def _searching_in(search: Search, option: str) -> Search:
    name, *words = search.call.split(":")
    return replace(search, call=":".join([name, f"{SECTION.name}={option}", *words]))


def _note(sections: Sequence[str], words: str | None) -> str:
    (named,) = describe_sections(sections)
    return named if words else _("{sections}. For the whole class, add section=all.", sections=named)


def _with_option(button: Button, option: str) -> Button:
    """Adds `section=` to a button whose command has it."""
    name, *words = button.data.split(":")
    if name not in _commands_by_section or any(each.startswith(_commands_by_section[name]) for each in words):
        return button
    return replace(button, data=":".join([name, f"{SECTION.name}={option}", *words]))
