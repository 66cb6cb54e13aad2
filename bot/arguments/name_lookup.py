"""Replaces the names and titles in the value of an argument by usernames and ids, or asks about them."""

import asyncio
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import pairwise

from bot import arguments
from bot.arguments.kept_lists import KEPT_LISTS
from bot.arguments.people import unknown_users, user_label
from bot.arguments.sections import handle, sections_called
from bot.arguments.titles import AnyItemArg, Titled, items_called, items_of, publishable_items
from bot.chat import Chat
from bot.client import Section, User
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.chat_state import NameQuestion
from bot.core.command import Command
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.naming import People, UnclearName
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.i18n import _
from bot.core.turn.dialog_steps import name_question
from documents.language.name_search import Fit, fit
from documents.language.person_names import Match, people_called, person_fits
from protos.limits import CHOSEN_STUDENTS_MAX, DISPLAY_NAME_CHARACTERS_MAX

NAME_WORDS_MAX = 10
AND = re.compile(r" (?:and|und|&) ")
_WORD_IN_LIST = re.compile(r'[^\s,;+"“”„]+')
_WITHIN_NAME = re.compile(r"[^\S\n]*,?[^\S\n]*")


def item_letter(arg: Arg) -> str:
    """Returns "A" or "M" if the argument takes only ids of assignments or of materials, else an empty
    text."""
    if arg.rest or not arg.is_word:
        return ""
    letters = [letter for letter in "AM" if arg.takes(f"{letter}1")]
    return letters[0] if len(letters) == 1 else ""


class NameLookup:
    """For one message. It reads with the user's session, and reads the class only if usernames do not explain
    the words. The methods about people raise LmsError."""

    def __init__(self, chat: Chat, command: Command) -> None:
        self._chat = chat
        self._command = command
        self._users: dict[People, dict[str, User]] = {}
        self._items: dict[str, Sequence[Titled]] = {}

    def people_of(self, arg: Arg) -> People | None:
        """None also for users who may not see the class, or use the command."""
        roles = self._chat.roles
        return arg.people if roles & (STAFF | ADMINISTRATORS) and roles & self._command.roles else None

    async def items(self, arg: Arg) -> Sequence[Titled]:
        letter = item_letter(arg)
        if letter not in self._items:
            read = (
                publishable_items(self._chat) if isinstance(arg, AnyItemArg) else items_of(self._chat, letter)
            )
            self._items[letter] = await read
        return self._items[letter]

    async def choices(self, arg: Arg, given: str) -> list[Choice] | None:
        """Everybody or everything that can follow `given` in the value; None if it takes no names."""
        people = self.people_of(arg)
        if people and (given or not people.after_item):
            users = await self._everybody(people)
            sections = [Choice(name, name) for name in await self._sections(people)]
            return [*(Choice(each.username, each.display_name) for each in users.values()), *sections]
        if item_letter(arg):
            return [Choice(each.id, each.title) for each in await self.items(arg) if not each.withdrawn]
        return None

    async def value(self, arg: Arg, words: str) -> str:
        """Words that name nothing stay as they are. Raises UnclearName and BadValue."""
        people = self.people_of(arg)
        if (item_letter(arg) or isinstance(arg, AnyItemArg)) and not arg.takes(words):
            words = await self.with_item(arg, words)
        if people is None or (people.unless and await people.unless(self._chat, words)):
            return words
        if people.several:
            return await self._with_people(arg, people, words)
        if people.with_commas:
            return await self._with_commas(arg, people, KEPT_LISTS.expanded(self._chat.username, words))
        if not people.after_item:
            return await self._person(arg, people, words.strip())
        item, _space, name = words.strip().partition(" ")
        if not (name and arguments.is_item_id(item.upper(), "A")):
            return words
        return f"{item} {await self._person(arg, people, name.strip(), before=f'{item} ')}"

    async def with_item(self, arg: Arg, words: str) -> str:
        """Raises UnclearName."""
        items, parts = await self.items(arg), words.split()
        counts = range(min(len(parts), 4 * NAME_WORDS_MAX), 0, -1) if arg.people else [len(parts)]
        for least in (Fit.PHRASE, Fit.INSIDE):
            for count in counts:
                title, after = " ".join(parts[:count]), "".join(f" {each}" for each in parts[count:])
                if found := items_called(title, items, least):
                    return self._only_item(arg, title, found, after) + after
        return words

    def _only_item(self, arg: Arg, typed: str, found: Sequence[Titled], after: str) -> str:
        how = fit(typed, found[0].title)
        # "2" may be A2 as well as "Lab 2".
        is_sure = how >= Fit.WHOLE or (
            any(map(str.isalpha, typed)) and (how >= Fit.WORDS or self._command.always_confirms)
        )
        if len(found) == 1 and is_sure:
            return found[0].id
        titles = [each.title.casefold() for each in found]
        labels = {
            each.id: f"{each.title} ({each.id})" if titles.count(each.title.casefold()) > 1 else each.title
            for each in found
        }
        raise UnclearName(replace(_question(arg, typed, labels), after=after))

    async def usernames(self, people: People, words: Sequence[str]) -> dict[str, str]:
        """The owners of those words that are usernames or e-mail addresses, by word."""
        local = {word: word.partition("@")[0].lower() if "@" in word else word for word in words}
        local = {word: name for word, name in local.items() if arguments.USERNAME.fullmatch(name)}
        wanted = {word for word in (*local, *local.values()) if len(word) <= DISPLAY_NAME_CHARACTERS_MAX}
        if not wanted:
            return {}
        users = await self._chat.lms.get_for(User, sorted(wanted), with_left=people.all_terms)
        known = {each.username for each in users if _is_among(each, people)}
        emails = [(each.email.lower(), each.username) for each in users if each.email]
        for word in (word for word in local if "@" in word):
            if len(owners := [username for email, username in emails if email == word.lower()]) == 1:
                local[word] = owners[0]
        return {word: name for word, name in local.items() if name in known}

    async def is_anybody(self, words: str) -> bool:
        """Asks the nodes, which is faster than to read the class."""
        return len(words) <= DISPLAY_NAME_CHARACTERS_MAX and bool(
            await self._chat.lms.get_all(User, words=words, limit=1)
        )

    async def match(self, people: People, typed: str) -> Match:
        """A section counts as a person, with its handle as the username."""
        users = await self._everybody(people)
        found = people_called(
            typed,
            {username: each.display_name for username, each in users.items()},
            {username: (each.sourced_id, *each.former_usernames) for username, each in users.items()},
        )
        if typed not in users and (sections := sections_called(typed, await self._sections(people))):
            how = max(Fit.WORDS, fit(typed, sections[0]))
            # The exact name is what a button sends.
            is_shared = found.fit >= Fit.WORDS and typed != handle(sections[0])
            return Match([*map(handle, sections), *(found.usernames if is_shared else ())], how)
        return found

    async def _person(self, arg: Arg, people: People, typed: str, before: str = "", after: str = "") -> str:
        if owner := (await self.usernames(people, [typed])).get(typed):
            if owner == typed:
                await self._ask_about_namesakes(arg, people, owner, before, after)
            return owner
        found = await self.match(people, typed)
        if not found.usernames:
            if arg.takes(before + typed) or not any(map(str.isalpha, typed)):
                return typed
            raise BadValue(unknown_users([phrases.shorten(typed)]))
        is_shown = people.harmless or self._command.always_confirms
        may_be_two = people.several and "," in typed
        is_full = found.fit >= Fit.ALL_WORDS or typed.lower() in found.usernames
        is_sure = found.is_sure and (is_full or not people.in_full)
        if (is_sure and not may_be_two) or (is_shown and len(found.usernames) == 1):
            return found.usernames[0]
        users = await self._everybody(people)
        sections = {handle(name): name for name in await self._sections(people)}
        labels = {
            each: user_label(users[each]) if each in users else sections[each]
            for each in (*found.usernames, *found.rivals)
        }
        raise UnclearName(replace(_question(arg, typed, labels), before=before, after=after))

    async def _ask_about_namesakes(
        self, arg: Arg, people: People, username: str, before: str, after: str
    ) -> None:
        """Raises UnclearName if "ben" may mean several people, and the command saves at once. In a
        button, a script and the answer to this question, a username means its owner."""
        chat = self._chat
        if chat.state.dialog and (asked := name_question(chat.state.dialog, arg)):
            is_open = len(after) < len(asked.after)  # the rest of a list
        else:  # who has typed the word may not know that it is somebody's username
            is_open = not chat.incoming.pressed_on and username in _WORD_IN_LIST.findall(chat.incoming.text)
        if not is_open or chat.incoming.cannot_be_asked or people.harmless or self._command.always_confirms:
            return
        if people.several:  # one read for the whole list
            users = await self._everybody(people)
        else:
            found = await chat.lms.get_all(User, words=username)
            users = {each.username: each for each in found if _is_among(each, people)}
        names = {name: each.display_name for name, each in users.items()}
        fits = person_fits(username, names)
        labels = {each: user_label(users[each]) for each in sorted(fits) if fits[each] >= Fit.WORDS}
        if len(labels) > 1:
            raise UnclearName(replace(_question(arg, username, labels), before=before, after=after))

    async def _listed_names(self, people: People, text: str) -> list[str]:
        """Divides at commas, and at an "and" that is not within a name, such as that of a section."""
        names: list[str] = []
        for part in text.split(","):
            divided = AND.split(part)
            if len(divided) > 1 and len(names) <= CHOSEN_STUDENTS_MAX:
                if divided[0].strip() and (await self.match(people, part.strip())).fit >= Fit.WORDS:
                    divided = [part]
                await asyncio.sleep(0)  # a long list must not hold up other chats
            names += [name.strip() for name in divided if name.strip()]
        return names

    async def _with_commas(self, arg: Arg, people: People, text: str) -> str:
        names = await self._listed_names(people, text.removesuffix(":"))
        if len(names) < 2:
            return await self._person(arg, people, "".join(names))
        if len(names) > CHOSEN_STUDENTS_MAX:
            return text  # the argument's parser names the limit
        owners = await self.usernames(people, names)
        found: list[str] = []
        while names:
            typed = names.pop(0)
            if names and not owners.keys() >= {typed, names[0]}:
                inverted = f"{typed}, {names[0]}"  # "Lee, Ann" is one person
                if (await self.match(people, inverted)).fit >= Fit.WORDS:
                    typed, names = inverted, names[1:]
            before, after = ",".join([*found, ""]), ",".join(["", *names])
            found.append(owners.get(typed) or await self._person(arg, people, typed, before, after))
            await asyncio.sleep(0)  # a long list must not hold up other chats
        return ",".join(found)

    async def _with_people(self, arg: Arg, people: People, text: str) -> str:
        """Keeps the separators, which also divide teams."""
        words = [*_WORD_IN_LIST.finditer(text)]
        owners = await self.usernames(people, [each[0] for each in words])
        done, end, at = "", 0, 0
        while at < len(words):
            done += re.sub('["“”„]', "", text[end : words[at].start()])
            count = await self._words_of_name(people, words[at : at + NAME_WORDS_MAX], owners)
            end = words[at + count - 1].end()
            typed = text[words[at].start() : end]
            if owners.get(typed) == typed:
                await self._ask_about_namesakes(arg, people, typed, done, text[end:])
            username = owners.get(typed) or await self._person(arg, people, typed, done, text[end:])
            if typed not in owners and username not in await self._everybody(people):
                return done + typed + text[end:]  # the command reports the unknown name
            done, at = done + username, at + count
            await asyncio.sleep(0)  # the teams of a whole class must not hold up other chats
        return done or text

    async def _words_of_name(
        self, people: People, words: Sequence[re.Match[str]], owners: Mapping[str, str]
    ) -> int:
        """How many of the words belong to the first name of a list. Only a full name can have a comma."""
        text, start = words[0].string, words[0].start()
        runs = [words[0][0]]
        for before, word in pairwise(words):
            if not _WITHIN_NAME.fullmatch(text, before.end(), word.start()):
                break
            runs.append(text[start : word.end()])
        until_comma = sum("," not in run for run in runs)
        if all(word[0] in owners for word in words[:until_comma]):
            return 1
        names = {username: each.display_name for username, each in (await self._everybody(people)).items()}
        longest = 1
        for count, run in enumerate(runs, start=1):
            fits = person_fits(run, names)
            if max(fits.values(), default=Fit.NONE) >= (Fit.ALL_WORDS if "," in run else Fit.WORDS):
                longest = count
            if count > 1 or fits:  # the first word may be "Dr."
                names = {each: names[each] for each in fits}
        # Without a card, an unknown "Ann Smith" must not become Ann Lee and Bob Smith.
        return longest if self._command.always_confirms else max(longest, until_comma)

    async def _everybody(self, people: People) -> dict[str, User]:
        if people not in self._users:
            users = await (
                self._chat.lms.users_of_all_terms() if people.all_terms else self._chat.lms.get_all(User)
            )
            self._users[people] = {each.username: each for each in users if _is_among(each, people)}
        return self._users[people]

    async def _sections(self, people: People) -> list[str]:
        return [each.id for each in await self._chat.lms.get_all(Section)] if people.or_section else []


def _is_among(user: User, people: People) -> bool:
    return people.among in {"everybody", "students" if user.role == "student" else "staff"}


def _question(arg: Arg, typed: str, labels: dict[str, str]) -> NameQuestion:
    names, typed = "; ".join(labels.values()), phrases.shorten(typed)
    if len(labels) > CHOICES_MAX:
        text = _(
            "“{words}” fits {count} names. Please type more of the name.", words=typed, count=len(labels)
        )
        return NameQuestion(arg.name, text)
    if len(labels) == 1:
        return NameQuestion(arg.name, _("Does “{words}” mean {name}?", words=typed, name=names), labels)
    return NameQuestion(arg.name, _("“{words}” fits {names}. Which one?", words=typed, names=names), labels)
