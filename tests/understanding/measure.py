"""Plays messages, and compares the command that each one began, and its values, with what was expected."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from pathlib import Path

import pytest

from bot.client import Submission
from bot.core.chat_state import NEXT_MESSAGE, Dialog
from bot.understanding.intents import QUESTION, family, intents
from tests.understanding.course import Course, Person

MISREAD = pytest.mark.xfail(reason="a known failure: the tagger misreads it", strict=True)
"""Marks a sentence of a test that the shipped model misreads. Never add an example that resembles it.
MISREAD.md beside this file says what happens instead, and why."""
TEXT_SURPLUS_MAX = 12
"""Characters around the expected text, in what goes to students."""
_NOT_GUESSED = ("assignment", "student", "due")
_TEXTS = ("text", "reason", "feedback", "title", "question")


class Outcome(Enum):
    RIGHT = "right"
    OFFERED = "one tap away"
    NOT_OFFERED = "no command, and no button for it"
    WRONG_BUT_OFFERED = "wrong command, the right one a tap away"
    WRONG_VALUES = "wrong values"
    WRONG = "wrong command"
    SAVED = "saved without a tap"


@dataclass(frozen=True, slots=True)
class Case:
    user: str
    message: str
    intent: str
    values: Mapping[str, str] = field(default_factory=dict)
    also: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class Result:
    case: Case
    outcome: Outcome
    intent: str
    values: Mapping[str, str]

    def __str__(self) -> str:
        wanted = f"{self.case.intent} {dict(self.case.values) or ''}"
        return f"{self.outcome.value}: {self.case.message!r}: {wanted} -> {self.intent} {self.values or ''}"


def read_cases(path: Path) -> list[Case]:
    rows = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines() if line.strip()]
    cases = [
        Case(row["as"], row["message"], row["intent"], row.get("values") or {}, row.get("also") or ())
        for row in rows
    ]
    if unknown := {name for case in cases for name in (case.intent, *case.also)} - intents().keys():
        raise ValueError(f"{path}: unknown intents: {', '.join(sorted(unknown))}")
    return cases


async def play(course: Course, cases: Iterable[Case]) -> list[Result]:
    people: dict[str, Person] = {}
    results = []
    for case in cases:
        if case.user not in people:
            people[case.user] = await course.sign_in(case.user)
        person = people[case.user]
        await person.say("/cancel")  # so that the message is no correction of the one before
        course.store.save(person.chat, replace(person.state, dialog=None, drafts=(), repeatable=()))
        course.store.keep_on_reply(person.chat, NEXT_MESSAGE, "")
        results.append(await _play(person, case))
    return results


async def _play(person: Person, case: Case) -> Result:
    course = person.course
    course.begun.clear()
    course.saved.clear()
    before = person.state
    shown = await person.say(case.message)
    after, wanted = person.state, {case.intent, *case.also}
    dialog = after.dialog or next(iter(course.begun), None)
    if course.saved or after.settings != before.settings:
        return Result(case, Outcome.SAVED, dialog.intent if dialog else "", {})

    def as_expected(intent: str) -> str:
        """A case names a family of intents, or one variant."""
        return intent if intent in wanted else family(intent)

    offered = [as_expected(each.intent) for each in after.repeatable if each.is_offer]
    is_offered = not wanted.isdisjoint(offered)
    if dialog is None:
        remarks = [
            family(name) for name, each in intents().items() if each.reply and shown.startswith(each.reply)
        ]
        outcome = Outcome.OFFERED if is_offered else Outcome.NOT_OFFERED
        names = " or ".join(offered or remarks) or shown[:60]
        return Result(case, Outcome.RIGHT if wanted & set(remarks) else outcome, names, {})
    intent, values = as_expected(dialog.intent), await _values(person, dialog)
    if intent not in wanted and intent == QUESTION:
        return Result(case, Outcome.OFFERED if is_offered else Outcome.NOT_OFFERED, intent, {})
    if intent not in wanted:
        return Result(case, Outcome.WRONG_BUT_OFFERED if is_offered else Outcome.WRONG, intent, values)
    is_right = _agree(case, intent, values, dialog)
    return Result(case, Outcome.RIGHT if is_right else Outcome.WRONG_VALUES, intent, values)


async def _values(person: Person, dialog: Dialog) -> dict[str, str]:
    """The arguments of the command under the names that cases use."""
    words, found = dict(dialog.words), {}
    if words.get("field") in {"due", "points"}:
        words[words["field"]] = words.get("value", "")
    for arg in ("assignment", "item", "which", "material", "submission", "question"):
        item, student = re.fullmatch(
            r"(?:([AMQS]\d+)(?: ([a-z]+))?)?|.*", words.get(arg, ""), re.DOTALL
        ).groups("")
        if item.startswith("S"):
            submission = await person.course.classroom.client.as_user(person.state.session.token).get(
                Submission, item
            )
            item, student = submission.assignment_id, submission.student
        if item:
            found |= {
                {"A": "assignment", "M": "material", "Q": "question"}[item[0]]: item,
                "student": student,
            }
            del words[arg]
    if dialog.command == "hidegrades":
        words["student"] = words.get("students", "")
    for name, args in {
        "student": ("student", "username", "who", "of"),
        "due": ("due", "closes"),
        "points": ("points",),
        "published": ("published",),
        "text": _TEXTS,
    }.items():
        found[name] = next((words[arg] for arg in args if arg in words), found.get(name, ""))
    return {name: value for name, value in found.items() if value}


def _agree(case: Case, intent: str, values: Mapping[str, str], dialog: Dialog) -> bool:
    if intent == QUESTION:
        return dialog.command != "ask" or values.get("text") == case.message.strip()
    if intent != case.intent:
        # Another command has other arguments.
        return all(
            values[name] == case.values[name]
            for name in _NOT_GUESSED
            if name in values.keys() & case.values.keys()
        )
    # A student's only submission needs no name.
    guessed = set(_NOT_GUESSED) & values.keys() - case.values.keys()
    if guessed and not {"submission", "item"} & dialog.words.keys():
        return False
    return all(
        _is_same(name, str(value), values.get(name, ""), case.user) for name, value in case.values.items()
    )


def _is_same(name: str, wanted: str, found: str, user: str) -> bool:
    if name == "text":
        wanted = wanted.strip(" .!?")
        return wanted in found and (user == "amara" or len(found) <= len(wanted) + TEXT_SURPLUS_MAX)
    return found.startswith(wanted) if name == "due" else found.replace(",", ".") == wanted
