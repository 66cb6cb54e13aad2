"""Finds where a name or a title without quotes ends in a command line: `/extend Five logs Anna May May 5`."""

import asyncio
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice

from bot import arguments
from bot.arguments import USERNAME
from bot.arguments.kept_lists import KEPT_LISTS
from bot.arguments.name_lookup import AND, NAME_WORDS_MAX, NameLookup, item_letter
from bot.arguments.titles import QUOTED, items_called, with_titles
from bot.chat import Chat
from bot.client import LmsError
from bot.core import references
from bot.core.command import Command
from bot.core.declarations.arg_kinds import NameArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.naming import People, UnclearName
from bot.core.messages import Reply
from bot.core.parsing import parser
from bot.core.parsing.parser import Arguments, BadLine
from documents.language.name_search import Fit, fit, is_letter, plain_words
from documents.language.names import Item, Spelling, name_assignments
from documents.language.person_names import Match, person_fit
from documents.language.words import split, words_of
from protos.limits import TITLE_CHARACTERS_MAX

_AS_TYPED = Spelling(is_common=lambda word: False, resembles=lambda typed, word: False)
_BESIDE_NAMES = words_of("the my for der die das mein meine fuer")
_WORD = re.compile(r"\S+")
_OPTION = re.compile(r"[a-z_]+=")
_BEFORE_NEXT_NAME = re.compile(rf"(?P<name>[^,:=\n]{{1,200}}?)(?:,?{AND.pattern}|,) *+(?P<next>[^\s,:]++)")
_LIST_WORDS_MAX = 500


class CourseTitles:
    """The core's `Titles`."""

    async def shown(self, chat: Chat, reply: Reply) -> Reply:
        if not chat.signed_in:
            return references.resolved(reply)
        return await with_titles(reply, chat.lms, chat.role)

    async def arguments(self, chat: Chat, command: Command, body: str) -> Arguments:
        return await _Line(NameLookup(chat, command), command, body).read()

    async def value(self, chat: Chat, command: Command, arg: Arg, words: str) -> str:
        try:
            return await NameLookup(chat, command).value(arg, words)
        except LmsError:
            return words  # The command takes only usernames, and reports the error itself.

    async def choices(self, chat: Chat, command: Command, arg: Arg, given: str) -> list[Choice] | None:
        return await NameLookup(chat, command).choices(arg, given)

    def usernames(self, chat: Chat, words: str) -> list[str]:
        listed = KEPT_LISTS.expanded(chat.username, words) if chat.signed_in else ""
        return [word for word in listed.replace(",", " ").split() if USERNAME.fullmatch(word)]

    def person_fit(self, typed: str, person: Choice) -> Fit:
        return person_fit(typed, person.value, person.label)


@dataclass(frozen=True, slots=True)
class _Cut:
    """Words that may be a name, and their end in the line."""

    words: str
    end: int


class _Line:
    """Rewrites the line from left to right, until each name is one argument."""

    def __init__(self, lookup: NameLookup, command: Command, body: str) -> None:
        self._lookup = lookup
        self._command = command
        self._body = body
        self._unclear_titles: dict[str, str] = {}
        """By argument. An id stands in for each while the rest of the line is read."""
        self._doubtful: list[str] = []
        """The arguments that may have lost a word to a name. The bot asks for them."""

    async def read(self) -> Arguments:
        """Raises BadLine."""
        for arg in self._command.args:
            if item_letter(arg):
                with suppress(LmsError):
                    await self._read_title(arg)
            if (people := self._lookup.people_of(arg)) and not arg.rest:
                with suppress(LmsError):  # the command reports it
                    await self._read_name(arg, people)
        given = self._parsed(self._body)
        words = dict(given.words)
        for name in self._unclear_titles.keys() & words.keys():
            words[name] = f"{self._unclear_titles[name]} {words[name].partition(' ')[2]}".strip()
        unused = tuple(words.pop(name) for name in self._doubtful if name in words)
        return replace(given, words=words, unused=unused)

    def _parsed(self, body: str) -> Arguments:
        return parser.parse_arguments(body, self._command.args)

    def _following(self, arg: Arg) -> Arg | None:
        later = self._command.args[self._command.args.index(arg) + 1 :]
        return next((each for each in later if each.is_word and not each.named), None)

    def _cuts(self, start: int, words_max: int) -> list[_Cut]:
        """Each number of words from `start` on, up to an option or the end of the line."""
        cuts: list[_Cut] = []
        for word in islice(_WORD.finditer(self._body, start), words_max):
            words = self._body[start : word.end()]
            if "\n" in words or (
                cuts and _OPTION.match(word[0]) and self._command.arg(word[0].split("=")[0])
            ):
                break
            cuts.append(_Cut(words, word.end()))
        return cuts

    def _with(self, start: int, value: str, cut: _Cut) -> str:
        return self._body[:start] + value + self._body[cut.end :]

    def _is_valid(self, body: str, arg: Arg) -> bool:
        """Whether the words after the value of `arg` are a valid next argument, or there are none."""
        try:
            given = self._parsed(body)
        except BadLine:
            return False
        following = self._following(arg)
        if following is None or following.name not in given.words:
            return not given.surplus
        return following.takes(given.words[following.name]) and not given.surplus

    async def _read_title(self, arg: Arg) -> None:
        given = self._parsed(self._body)
        if arg.name in given.words and arg.takes(given.words[arg.name]):
            return
        # Unless they are a title, the first words belong to another argument.
        may_be_text = arg.name not in given.words
        if may_be_text and (arg.named or 0 not in given.starts.values()):
            return
        start = given.starts.get(arg.name, 0)
        if 0 in given.starts.values() and start and not arg.named and await self._whole_title(arg, 0):
            start = 0  # An optional argument has taken the title's first word.
        cut = await self._whole_title(arg, start)
        if cut is None and may_be_text:
            cut = await self._short_name(arg, given)
        elif cut is None:
            cut = await self._part_of_title(arg, start)
        if cut is None:
            return
        item_id = cut.words
        with suppress(UnclearName):
            item_id = await self._lookup.with_item(arg, cut.words)
        if not arg.takes(item_id):
            item_id, self._unclear_titles[arg.name] = f"{item_letter(arg)}1", cut.words
        self._body = self._with(start, item_id + " " * bool(self._body[cut.end : cut.end + 1].strip()), cut)

    async def _whole_title(self, arg: Arg, start: int) -> _Cut | None:
        """The longest one. A colon or a comma may follow it; other marks belong to a text: "# Clocks"."""
        items = await self._lookup.items(arg)
        if (quoted := QUOTED.match(self._body, start)) and items_called(quoted[1], items, Fit.WHOLE):
            return _Cut(quoted[1], quoted.end())
        longest = max((len(each.title) for each in items), default=0)
        for cut in reversed([cut for cut in self._cuts(start, longest) if len(cut.words) <= 3 * longest]):
            for words in (cut.words, cut.words.rstrip(":,")):
                is_bare = all(is_letter(each) or each.isdecimal() for each in words[:1] + words[-1:])
                if items_called(words, items, Fit.WHOLE if is_bare else Fit.EXACT):
                    return _Cut(words, cut.end)
        return None

    async def _part_of_title(self, arg: Arg, start: int) -> _Cut | None:
        """Before another argument, several words have to be consecutive in the title."""
        items, following = await self._lookup.items(arg), self._following(arg)
        if quoted := QUOTED.match(self._body, start):
            return _Cut(quoted[1], quoted.end()) if items_called(quoted[1], items) else None
        cuts: list[_Cut] = []
        for cut in self._cuts(start, NAME_WORDS_MAX):
            if not plain_words(word := cut.words.split()[-1]):
                continue
            if not items_called(cut.words, items, Fit.PHRASE if cuts and following else Fit.INSIDE):
                break
            if cuts and following and await self._is_person(arg if arg.people else following, word):
                break
            cuts.append(cut)
        stand_in = f"{item_letter(arg)}1"
        is_open_ended = arg.people or (following and following.people)
        valid = [
            cut for cut in cuts if is_open_ended or self._is_valid(self._with(start, stand_in, cut), arg)
        ]
        if isinstance(following, NameArg) and len(cuts) > 1:
            shorter, longer = (items_called(each.words, items) for each in cuts[-2:])
            is_set_apart = QUOTED.match(self._body[cuts[-1].end :].lstrip())
            # If the title does not need the last word, the name may begin with it.
            if shorter == longer and not is_set_apart:
                self._doubt_from(following)
                return cuts[-1]
        return (valid or cuts)[-1] if cuts else None

    def _doubt_from(self, first: Arg) -> None:
        """All arguments that depend on their place may have moved by a word."""
        later = self._command.args[self._command.args.index(first) :]
        self._doubtful += [each.name for each in later if not (each.named or f"{each.name}=" in self._body)]

    async def _is_person(self, arg: Arg, word: str) -> bool:
        people = self._lookup.people_of(arg)
        if people is None:
            return False
        return (await self._lookup.match(replace(people, or_section=False), word)).fit >= Fit.WORDS

    async def _short_name(self, arg: Arg, given: Arguments) -> _Cut | None:
        """A part of a title where a text or a person could stand. It has to be the whole text, so that
        `/submit Clocks are hard` loses no word."""
        other = next(each for each in self._command.args if given.starts.get(each.name) == 0)
        text, items = self._body.strip(), await self._lookup.items(arg)
        if other.people:
            cut = await self._part_of_title(arg, 0)
            is_title = cut and items_called(cut.words, items, Fit.PHRASE)
            return cut if is_title and not await self._is_person(other, given.words[other.name]) else None
        if len(text) > TITLE_CHARACTERS_MAX or not any(map(str.isalpha, text)):
            return None
        is_phrase = not QUOTED.match(text) and items_called(text, items, Fit.PHRASE)
        whole = _Cut(text, len(self._body)) if is_phrase else None
        if not arg.required:  # A search lists all that fit.
            return whole if sum(bool(fit(text, each.title)) for each in items) == 1 else None
        words, current = split(text), [Item(each.id, each.title) for each in items if not each.withdrawn]
        names = name_assignments(text, words, current, _AS_TYPED)  # "hw2", "my essay"
        ids = {id_ for name in names for id_ in name.ids} & {each.id for each in current}
        named = {at for name in names for at in name.places}
        if ids and all(at in named or word.text in _BESIDE_NAMES for at, word in enumerate(words)):
            if len(ids) == 1:
                self._body = min(ids)
            else:
                self._doubtful.append(other.name)
            return None
        return whole

    async def _read_name(self, arg: Arg, people: People) -> None:
        if people.several:
            await self._read_list(arg, people)
            return
        start = self._parsed(self._body).starts.get(arg.name)
        if start is None or QUOTED.match(self._body, start):
            return
        at, item = start, ""
        if people.after_item:
            found = re.compile(r"(\S+)\s+").match(self._body, start)
            if not (found and arguments.is_item_id(found[1].upper(), "A")):
                return
            at, item = found.end(), f"{found[1]} "
        if people.with_commas:
            at = await self._start_of_last_name(people, start)
            item = self._body[start:at]
        quoted = QUOTED.match(self._body, at)
        cuts = [_Cut(quoted[1], quoted.end())] if quoted else self._cuts(at, NAME_WORDS_MAX)
        if not cuts or _OPTION.match(cuts[0].words):
            return
        if (following := self._following(arg)) and following.rest and people.with_commas and not quoted:
            cuts = [cut for cut in cuts if ": " not in cut.words]  # the text begins after a colon
        lines = {cut: self._with(start, parser.quote(item + cut.words), cut) for cut in cuts}
        valid = [cut for cut in cuts if self._is_valid(lines[cut], arg)]
        self._body = lines[await self._end_of_name(arg, people, cuts, valid) if cuts[1:] else cuts[0]]

    async def _start_of_last_name(self, people: People, start: int) -> int:
        """A comma or "and" continues a list between two people: not in "Lee, Ann" or "Mei, please come"."""

        async def is_name(words: str) -> bool:
            return (await self._lookup.match(people, words)).fit >= Fit.WORDS

        position = start
        while listed := _BEFORE_NEXT_NAME.match(self._body, position):
            name, following = listed["name"], listed["next"]
            is_tight = listed.start("next") == listed.end("name") + 1 and " " not in name
            if not is_tight and not (await is_name(name) and await is_name(following)):
                break
            position = listed.start("next")
            if is_tight or not await is_name(listed[0]):
                start = position
            await asyncio.sleep(0)  # a long list must not hold up other chats
        return start

    async def _end_of_name(
        self, arg: Arg, people: People, cuts: Sequence[_Cut], valid: Sequence[_Cut]
    ) -> _Cut:
        """`valid` are the cuts after which the rest of the line makes sense."""
        first, following = cuts[0], self._following(arg)
        if following is None:
            return cuts[-1]
        is_username = bool(await self._lookup.usernames(people, [first.words]))
        if is_username and first in valid:
            has_letters = any(map(str.isalpha, cuts[1].words.split()[-1]))
            if following.rest or not (has_letters and await self._lookup.is_anybody(cuts[1].words)):
                return first
        ending_in_words = [cut for cut in cuts if plain_words(cut.words.split()[-1])]
        matches = {cut: await self._lookup.match(people, cut.words) for cut in ending_in_words}
        fitting = {cut: found for cut, found in matches.items() if found.fit}
        if possible := {cut: found for cut, found in fitting.items() if cut in valid}:
            return self._likeliest(possible, following, first if is_username else None)
        # An unknown "Ann Smith" is not Ann Lee with the points "Smith".
        has_card = self._command.always_confirms
        for cut in () if is_username and has_card else valid:
            may_be_value = cut is cuts[-1] and fitting and (has_card or is_username)
            if not (may_be_value or any(map(str.isdecimal, cut.words.removeprefix(first.words)))):
                return cut
        return [first, *fitting][-1]

    def _likeliest(self, possible: dict[_Cut, Match], following: Arg, username: _Cut | None) -> _Cut:
        """Chooses if a word can be a part of the name or of the next argument, as in "Li Sun 18:00"."""
        *shorter, longest = [cut for cut in possible if possible[cut].fit >= Fit.WORDS] or [*possible][:1]
        is_whole = possible[longest].fit >= Fit.WHOLE or "," in longest.words
        if (
            username
            and username in shorter
            and (username.words in possible[longest].usernames or not is_whole)
        ):
            return username
        if shorter and not (is_whole and following.rest):
            self._doubtful.append(following.name)
        return longest

    async def _read_list(self, arg: Arg, people: People) -> None:
        """An option such as `add=Ann Lee, Ben Cho` reaches to the next option. If the command's other words
        have yet to come, it ends with the last name."""
        option = re.search(rf"(?<!\S){arg.name}=(?=[^\s\"“„”])", self._body)
        if option is None:
            return
        start = option.end()
        cut, *longer = self._cuts(start, _LIST_WORDS_MAX)
        is_first = _OPTION.match(self._body)
        for each in longer:
            name = each.words.rstrip(",").rpartition(",")[2].strip()
            may_end = is_first and not (cut.words.endswith(",") or each.words.endswith(","))
            if may_end and (await self._lookup.match(people, name)).fit < Fit.WORDS:
                break
            cut = each
        self._body = self._with(start, parser.quote(cut.words), cut)
