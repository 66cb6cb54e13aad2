"""Arguments, sentences, lists and completion find the same person or item. The arguments come from the
router, so a new command is included."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from random import Random
from unicodedata import normalize

import pytest

from bot import arguments
from bot.arguments import people
from bot.arguments.name_lookup import item_letter
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Arg
from bot.core.messages import Role
from bot.replies import card
from documents.language.name_search import Fit
from documents.language.person_names import person_fit
from tests.names.roster import NAMES, TITLES, USERNAMES, completions
from tests.seeds import seeds
from tests.understanding.course import Course, Person

pytestmark = pytest.mark.slow

WITHOUT_LOOKUP = {
    "login username": "nobody is signed in",
    "join who": "nobody is signed in",
    "adduser username": "a new name",
    "rename name": "a new name",
    "rename newusername": "a new name",
    "download after": "a position in the list, from a button",
    "users who": "the nodes search",
    "team partners": "the nodes search, because students cannot read the class",
}
_USERS = {Role.INSTRUCTOR: "grace", Role.ADMINISTRATOR: "root", Role.STUDENT: "ben"}


def all_args(course: Course) -> Iterator[tuple[Command, Arg]]:
    return ((command, arg) for command in [*course.registry.commands.values()] for arg in command.args)


def spelled(random: Random, name: str, spellings: Mapping[str, Sequence[str]]) -> str:
    return normalize(random.choice(["NFC", "NFD"]), random.choice([name, *spellings[name]]))


async def received(person: Person, line: str, arg: str) -> str | None:
    """The value of the argument when the command runs, or asks for more."""
    person.course.begun.clear()
    await person.say(line)
    dialogs = [each for each in (person.state.dialog, *person.course.begun) if each]
    await person.say("/cancel")
    return dialogs[0].words.get(arg) if dialogs else None


def accept_everything(course: Course) -> None:
    """No command saves anything, or refuses an item for its state."""

    async def note(chat, values):
        course.begun.append(chat.running)
        return card("Noted")

    for name, command in course.registry.commands.items():
        if any(arg.people or item_letter(arg) for arg in command.args):
            args = tuple(
                replace(
                    arg, check=None, choices=None, known=None, parts=None if arg.is_asked_last else arg.parts
                )
                for arg in command.args
            )
            course.registry.commands[name] = replace(
                command, args=args, run=note, confirm=command.confirm and replace(command.confirm, card=note)
            )


def line_before(command: Command, arg: Arg) -> str:
    earlier = command.args[: command.args.index(arg)]
    words = ["A1 " for each in earlier if each.required and item_letter(each)]
    words += ["5 " for each in earlier if each.required and each.name == "minutes"]
    is_skipping = any(not (each.required or each.named) for each in earlier)
    return f"/{command.name} {''.join(words)}" + (f"{arg.name}=" if arg.named or is_skipping else "")


async def test_every_argument_for_a_person_declares_it(course: Course) -> None:
    undeclared = {
        f"{command.name} {arg.name}"
        for command, arg in all_args(course)
        if not (arg.people or isinstance(arg, FilesArg))
        if arg.parse in {arguments.username, people.person_name}
        or arg.name in {"who", "student", "username"}
        or re.search(r"(?i)user name|their names|which (student|user)", str(arg.prompt))
    }
    assert undeclared == WITHOUT_LOOKUP.keys()


async def test_completion_finds_every_spelling_of_every_name(course: Course) -> None:
    root = await course.sign_in("root")
    for name, spellings in NAMES.items():
        for typed in spellings:
            assert f"/resetpassword {USERNAMES[name]}" in await completions(root, f"/resetpassword {typed}")


@pytest.mark.parametrize("seed", seeds(6))
@pytest.mark.parametrize("class_size", [60])
async def test_every_argument_and_its_completion_find_the_same(course: Course, seed: int) -> None:
    """All arguments share the search, which the other tests try in a class of 500."""
    random, wrong = Random(seed), []
    chats = {role: await course.sign_in(name) for role, name in _USERS.items()}
    accept_everything(course)
    for command, arg in 2 * [*all_args(course)]:
        before, cases = line_before(command, arg), []
        if letter := item_letter(arg):
            number, title = random.choice([*enumerate(TITLES, start=1)])
            cases.append(("", spelled(random, title, TITLES), f"{letter}{number}"))
        if arg.people and arg.people.among == "staff":
            cases.append(("", random.choice(["Asa Oberg", "oeberg"]), "tutor1"))
        elif arg.people:
            name = random.choice([*NAMES])
            cases.append(
                ("A1 " if arg.people.after_item else "", spelled(random, name, NAMES), USERNAMES[name])
            )
        for item, typed, meant in cases:
            person, line = next(chats[role] for role in chats if role in command.roles), before + item + typed
            if before + item + meant not in await completions(person, line):
                wrong.append(("completion", line))
            may_be_two = arg.people and arg.people.several and "," in typed
            needs_full_name = arg.people and arg.people.in_full and typed.lower() != meant
            is_partial = needs_full_name and person_fit(typed, meant, name) < Fit.ALL_WORDS
            if (may_be_two or is_partial) and not (command.always_confirms or arg.people.harmless):
                assert f"({meant})?" in await person.say(line)
                line = "yes"
            if (value := await received(person, line, arg.name)) != item + meant:
                wrong.append((value, line))
    assert not wrong, "\n".join(map(str, wrong))


@pytest.mark.parametrize("seed", seeds(6, in_every_run=0))
async def test_lists_and_sentences_find_what_arguments_find(course: Course, seed: int) -> None:
    random, wrong = Random(seed), []
    grace, root = await course.sign_in("grace"), await course.sign_in("root")
    for name, username in USERNAMES.items():
        number, title = random.choice([*enumerate(TITLES, start=1)])
        who, what = spelled(random, name, NAMES), spelled(random, title, TITLES)
        for person, line, shown in (
            (root, f"/users {who}", username),
            (grace, f"/assignments {what}", title),
            (grace, f"/materials {what}", title),
        ):
            if shown not in await person.say(line):
                wrong.append(line)
        for line in (f"/extend {what} {who} fri 18:00", f"give {who} an extension for {what} until friday"):
            reply = await grace.say(line)
            words = grace.state.dialog.words if grace.state.dialog else {}
            if (words.get("assignment"), words.get("student"), "due" in words) != (
                f"A{number}",
                username,
                True,
            ):
                wrong.append(f"{line}: {reply}")
            await grace.say("/cancel")
    assert not wrong, "\n".join(wrong)


@pytest.mark.parametrize("class_size", [60])
@pytest.mark.parametrize(("typed", "name"), [("कमल शर्मा", "कमल शर्मा"), ("山田太郎", "山田 太郎")])
async def test_a_sentence_keeps_the_vowel_signs_of_a_name_and_needs_no_space_in_it(
    course: Course, typed: str, name: str
) -> None:
    grace = await course.sign_in("grace")
    for title in ("分布式", "отчет", "निबंध"):
        await grace.say(f"give {typed} an extension for {title} until friday")
        assert grace.state.dialog.words.get("student") == USERNAMES[name], title
        await grace.say("/cancel")
