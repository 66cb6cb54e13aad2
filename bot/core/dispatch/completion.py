"""Completes a command line: commands, the current values of an argument, and the names of arguments.

Values come from the classroom. Each lookup has a short timeout, and its result is cached.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial

from cachetools import TTLCache

from bot.core.bad_values import BadValue
from bot.core.call_options import sharing_reads
from bot.core.command import Command
from bot.core.declarations.arg_kinds import SecretArg
from bot.core.declarations.args import Arg, Choice
from bot.core.errors import LmsError
from bot.core.parsing import parser
from bot.core.parsing.parser import BadLine, Call
from bot.core.references import plain_titles
from bot.core.registry import Registry
from bot.core.turn.conversation import ChatConversation
from documents.language.name_search import Fit, fit
from protos.shared.logs import Logger

log = Logger(__name__)

SUGGESTIONS_MAX = 150
LOOKUP_SECONDS_MAX = 1.5
CACHE_SECONDS = 10.0
CACHE_SIZE = 32
NAME_WORDS_MAX = 6

_KEY_AT_END = re.compile(r"(?<!\S)([a-z_]+)=$")
_WORD_START = re.compile(r"(?:^|(?<=[\s=,;+]))(?!\s)")


@dataclass(frozen=True, slots=True)
class Suggestion:
    """`text` replaces the last `replaces` characters of the line."""

    text: str
    replaces: int
    meaning: str


@dataclass(frozen=True, slots=True)
class _Place:
    """What can follow the beginning of a line."""

    choices: Sequence[Choice] = ()
    options: Sequence[Arg] = ()
    takes_names: bool = False
    person_fit: Callable[[str, Choice], int] | None = None
    """It is set if the choices are people."""


class Completer:
    def __init__(self, registry: Registry, clock: Callable[[], float]) -> None:
        """`clock` is monotonic."""
        self.registry = registry
        self._cache = TTLCache[tuple[str, ...], _Place](CACHE_SIZE, CACHE_SECONDS, clock)

    async def suggestions(self, conversation: ChatConversation, line: str) -> list[Suggestion]:
        """The completions of `line`, the most likely first. Raises nothing."""
        call = parser.parse_call(line)
        if call is not None and (call.body or line[-1].isspace()):
            with sharing_reads(conversation) as sharing:
                found = await self._arguments(sharing, call)
        elif line.startswith("/"):
            found = self._commands(conversation, line)
        else:
            found = await self._answers(conversation, line)
        return found[:SUGGESTIONS_MAX]

    def _commands(self, conversation: ChatConversation, line: str) -> list[Suggestion]:
        return [
            Suggestion(f"/{command.name}", len(line), str(command.summary))
            for command in self.registry.for_roles(conversation.roles)
            if f"/{command.name}".startswith(line.lower())
        ]

    async def _answers(self, conversation: ChatConversation, line: str) -> list[Suggestion]:
        """Answers to the question of the open dialog."""
        dialog = conversation.state.dialog
        if dialog is None or (command := self.registry.commands.get(dialog.command)) is None:
            return []
        arg = command.arg(dialog.asking)
        if arg is None or isinstance(arg, SecretArg):
            return []
        key = (command.name, arg.name, repr(dialog.words))
        place = await self._cached(
            conversation, key, partial(_place_of, conversation, command, arg, dialog.words)
        )
        return _fitting(line, place, written=str)

    async def _arguments(self, conversation: ChatConversation, call: Call) -> list[Suggestion]:
        command = self.registry.commands.get(call.name)
        if command is None or not conversation.roles & command.roles:
            return []
        found: dict[str, Suggestion] = {}
        starts = [each.start() for each in _WORD_START.finditer(call.body)]
        # The last word may continue a name.
        for start in starts[-1 if starts[-1] == len(call.body) else -NAME_WORDS_MAX :]:
            before, typed = call.body[:start], call.body[start:]
            read = partial(_place_after, conversation, command, before)
            place = await self._cached(conversation, (command.name, before), read)
            options = [
                Suggestion(f"{arg.name}=", len(typed), str(arg.prompt))
                for arg in place.options
                if arg.name.startswith(typed) and (typed or not arg.required)
            ]
            fitting = _fitting(typed, place)
            for each in (*fitting, *options):
                found.setdefault(each.text, each)
            if fitting and place.person_fit:
                break
        return [*found.values()]

    async def _cached(
        self, conversation: ChatConversation, key: tuple[str, ...], read: Callable[[], Awaitable[_Place]]
    ) -> _Place:
        key = (conversation.state.token, *key)
        if (place := self._cache.get(key)) is None:
            place = self._cache[key] = await read()
        return place


async def _place_after(conversation: ChatConversation, command: Command, before: str) -> _Place:
    key = _KEY_AT_END.search(before)
    try:
        async with asyncio.timeout(LOOKUP_SECONDS_MAX):
            given = await conversation.arguments(command, before[: key.start() if key else None].strip())
    except BadLine, TimeoutError:
        return _Place()
    typed = [arg for arg in command.args if arg.is_word]
    free = [arg for arg in typed if arg.name not in given.words]
    last = command.arg([*given.words][-1]) if given.words else None
    if key:
        arg, free = next((arg for arg in free if arg.name == key[1]), None), []
    elif last and _person_follows(last, given.words[last.name]):
        arg, free = last, []
    elif before[-1:].strip() or any(arg.rest and arg.name in given.words for arg in typed):
        return _Place()
    else:
        arg = next((arg for arg in free if not arg.named), None)
    if given.surplus:
        return _Place()
    place = await _place_of(conversation, command, arg, given.words) if arg else _Place()
    if arg and not (key or arg.required or arg.people):
        # Optional arguments can be left out: `/submissions Zoë`.
        for later in (each for each in free if each is not arg and not each.named):
            if (more := await _place_of(conversation, command, later, given.words)).takes_names:
                place = replace(more, choices=[*place.choices, *more.choices])
    return replace(place, options=[arg for arg in command.args_for_people if arg in free])


def _person_follows(arg: Arg, value: str) -> bool:
    if arg.people is None:
        return False
    if arg.people.after_item:
        return re.fullmatch(r"[Aa]\d+", value) is not None
    return arg.people.several and (arg.rest or value.endswith(","))


async def _place_of(
    conversation: ChatConversation, command: Command, arg: Arg, words: dict[str, str]
) -> _Place:
    titles = conversation.registry.titles
    own: list[Choice] = []
    names = None
    try:
        async with asyncio.timeout(LOOKUP_SECONDS_MAX):
            if titles:
                names = await titles.choices(conversation, command, arg, words.get(arg.name, ""))
            if arg.choices and not (names and arg.name in words):
                own = await arg.choices(conversation, _values(command, words))
    except (BadValue, LmsError, TimeoutError) as why:
        log.info(
            "an argument has no choices", argument=arg.name, command=command.name, error=type(why).__name__
        )
    except Exception:
        # Not shown while the user types: the command itself will report the error.
        log.info("the choices of an argument failed", argument=arg.name, command=command.name, exc_info=True)
    # A command's own choice of items leaves out those that it would refuse.
    choices = own if arg.choices and not arg.people else [*own, *(names or ())]
    labels = {each.value: plain_titles(each.label) for each in choices}
    person_fit = titles.person_fit if titles and arg.people else None
    return _Place([Choice(*each) for each in labels.items()], (), names is not None, person_fit)


def _values(command: Command, words: dict[str, str]) -> dict[str, object]:
    """The valid values so far; None for the others."""
    values: dict[str, object] = {arg.name: arg.absent for arg in command.args}
    for arg in command.args:
        with suppress(BadValue):
            if arg.name in words:
                values[arg.name] = arg.parse(words[arg.name])
    return values


def _as_word(value: str) -> str:
    return parser.quote(value) if not value or any(character.isspace() for character in value) else value


def _fitting(typed: str, place: _Place, written: Callable[[str], str] = _as_word) -> list[Suggestion]:
    """The choices whose value begins with the words, then those whose label fits them, the best first."""
    if typed.startswith('"') and not place.takes_names:
        return []
    least = Fit.INSIDE if place.takes_names and " " not in typed else Fit.BEGINNING

    def fit_of(choice: Choice) -> int:
        if choice.value.lower().startswith(typed.lower()):
            return Fit.EXACT
        return place.person_fit(typed, choice) if place.person_fit else fit(typed, choice.label)

    fits = {choice: fit_of(choice) for choice in place.choices}
    found = sorted((choice for choice in fits if fits[choice] >= least), key=lambda choice: -fits[choice])
    return [Suggestion(written(choice.value), len(typed), choice.label) for choice in found]
