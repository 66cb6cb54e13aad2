"""The example files, and the model that is built from them."""

import json
import re
import subprocess
import sys
from dataclasses import replace
from importlib.metadata import version
from random import Random

import pytest

from bot.core.messages import Role
from bot.tools.generate import full_registry
from bot.understanding.course_words import CourseWords
from bot.understanding.examples.__main__ import commands_without_intent, faults_in
from bot.understanding.examples.messages import Messages
from bot.understanding.examples.slots import arguments_to_say, commands
from bot.understanding.guess import Guess
from bot.understanding.intents import CORRECTION, NONE, QUESTION, family, intents
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tagger.model import load_tagger
from bot.understanding.tags import Span
from tests.understanding.__main__ import MESSAGES
from tests.understanding.course import Course
from tests.understanding.measure import Case, Outcome, play, read_cases


@pytest.mark.slow
def test_the_examples_reach_every_command_and_argument() -> None:
    assert commands_without_intent() == set()
    assert faults_in(intents().values()) == []


def test_an_argument_without_a_sentence_is_a_fault() -> None:
    intent = replace(intents()["extend"], examples=("more time for {student} on {assignment}",))
    assert faults_in([intent]) == ["/extend: no example has due"]


@pytest.mark.slow
def test_the_tagger_of_a_release_reaches_every_intent_and_argument() -> None:
    labels = load_tagger().labels
    missing = {f"/{name} {arg}" for name, command in commands().items() for arg in arguments_to_say(command)}
    missing |= intents().keys() - set(labels.intents)
    for name in intents().keys() & set(labels.intents):
        for template in intents()[name].templates[:1]:
            # The tags of follow-ups, such as "only section B", are kept under their command.
            tags = (*labels.tags_of.get(name, ()), *labels.tags_of.get(f"/{template.command}", ()))
            tagged = [Span(labels.tags[tag], 0, 0).arg for tag in tags]
            missing -= {f"/{template.command} {arg}" for arg in (*template.words, *tagged)}
    if missing and ".dev" in version("homeroom"):
        pytest.xfail(f"not trained yet: {', '.join(sorted(missing))}")
    assert not missing, "run `python -m bot.understanding`"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("first", "command"), [("who is falling behind?", "behind"), ("/outstanding A3", "outstanding")]
)
async def test_a_follow_up_gives_a_list_its_section(course: Course, first: str, command: str) -> None:
    instructor = await course.sign_in("okonkwo")
    await instructor.say(first)
    await instructor.say("only section B")
    assert (course.begun[-1].command, course.begun[-1].words["section"]) == (command, "section B")


@pytest.mark.slow
async def test_a_follow_up_looks_for_one_student_in_a_list(course: Course) -> None:
    instructor = await course.sign_in("okonkwo")
    assert "Carmen Quispe" in await instructor.say("/outstanding A3")
    reply = await instructor.say("is bilal on the list")
    assert "• Bilal Hussain · not handed in" in reply
    assert "Carmen Quispe" not in reply


@pytest.mark.slow
def test_a_question_mark_does_not_send_a_request_to_the_tutor() -> None:
    """These are training examples. If the mark counts in full, one in ten of them is missed."""
    for_students = {name for name, intent in intents().items() if Role.STUDENT in intent.roles}
    allowed = {name for name in for_students if family(name) != CORRECTION}
    requests = [
        (name, example.rstrip("?"))
        for name in sorted(allowed)
        if family(name) not in {QUESTION, NONE}
        for example in intents()[name].examples
        if re.fullmatch(r"(what|which|where|how) [\w' ?]+", example)
    ]
    situation, missed = Situation(CourseWords({}), is_staff=False), []
    for name, request in requests:
        guess = Guess(load_tagger().read(f"{request}?", situation).whole(allowed), is_staff=False)
        if not guess.is_sure or guess.family != family(name):
            missed.append(request)
    assert "what materials are there" not in missed
    assert len(missed) <= 0.05 * len(requests), missed


@pytest.mark.slow
def test_the_bot_starts_without_the_model() -> None:
    script = "import sys, bot.tools.generate as g; g.full_registry(); sys.exit('numpy' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == 0


def test_every_intent_fits_its_command() -> None:
    commands = full_registry().commands
    for intent in intents().values():
        for template in intent.templates:
            args = {arg.name: arg for arg in commands[template.command].args}
            for name, word in template.words.items():
                assert args[name].is_word
                assert word in {"{message}", ""} or args[name].takes(word), intent.name
            assert all(args.keys() >= set(group) for group in intent.asks), intent.name
        if intent.templates:
            assert all(
                any({role, Role.ANYONE} & commands[each.command].roles for each in intent.templates)
                for role in intent.roles
            )


@pytest.mark.slow
def test_the_same_examples_give_the_same_training_messages() -> None:
    first, second = Messages(intents(), Random(0)), Messages(intents(), Random(0))
    assert all(first.message().parts == second.message().parts for _number in range(100))


@pytest.mark.slow
async def test_the_measure_is_strict_about_commands_and_values(course: Course) -> None:
    message = "give bilal two more days for five logs"
    right = {"assignment": "A3", "student": "bilal", "due": "2026-11-19"}
    cases = [
        Case("okonkwo", message, "extend", right),
        Case("okonkwo", message, "extend", right | {"due": "2026-11-05"}),
        Case("okonkwo", message, "extend", {"assignment": "A3", "student": "bilal"}),
        Case("okonkwo", message, "changeassignment.due", right),
    ]
    outcomes = [each.outcome for each in await play(course, cases)]
    assert outcomes == [Outcome.RIGHT, Outcome.WRONG_VALUES, Outcome.WRONG_VALUES, Outcome.WRONG]


@pytest.mark.long
@pytest.mark.parametrize("file", ["development.jsonl", "requests.jsonl", "trained/requests.jsonl"])
async def test_only_the_known_messages_are_misunderstood(course: Course, file: str) -> None:
    """A new model changes a few of them. Then update known_failures.json and docs/evaluation.md."""
    known = json.loads(MESSAGES.with_name("known_failures.json").read_text(encoding="utf-8"))
    results = await play(course, read_cases(MESSAGES.parent / file))
    failures = [each for each in results if each.outcome is not Outcome.RIGHT]
    assert {each.case.message: each.outcome.value for each in failures} == known[file]


@pytest.mark.slow
def test_reading_a_message_needs_no_example() -> None:
    """So editing one changes no reading before the next training."""
    script = """
import asyncio, sys
from dataclasses import replace
from bot.understanding import intents, reader, text_orders, wording
declared = intents.intents()
declared.update({name: replace(each, examples=()) for name, each in declared.items()})
reader.Reader(asyncio.Lock())
assert wording.wording_of("extend") and "tell" in text_orders.orders_of("announce").verbs
sys.exit("bot.understanding.examples" in sys.modules)
"""
    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == 0
