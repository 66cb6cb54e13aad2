"""The example files, and the model that is built from them."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace
from importlib.metadata import version

import numpy as np
import pytest

from bot.core.messages import Role
from bot.tools.generate import full_registry
from bot.understanding import training
from bot.understanding.current_model import FILE, model_for
from bot.understanding.intents import NONE, QUESTION, intents, value_names
from bot.understanding.model import read_model
from bot.understanding.names import Names
from bot.understanding.sentence import read_sentence
from bot.understanding.training import checksums, digest, train
from bot.understanding.values.source import REMARK, VALUES
from bot.understanding.variation import FILLINGS, PLACEHOLDER
from tests.understanding.__main__ import MESSAGES
from tests.understanding.course import Course
from tests.understanding.measure import Case, Outcome, play, read_cases


def test_the_stored_model_has_the_current_features_and_in_a_release_all_examples() -> None:
    stored = read_model(FILE)
    assert stored.digest == digest(), "run `python -m bot.understanding`"
    is_complete = np.array_equal(stored.learnt, checksums(intents()))
    assert is_complete or ".dev" in version("homeroom"), "run `python -m bot.understanding`"


@pytest.mark.slow
def test_a_new_command_is_learnt_on_first_use_and_changes_no_other(tmp_path, monkeypatch) -> None:
    few = {
        name: replace(intents()[name], examples=intents()[name].examples[-9:])
        for name in ("announce", "grades", NONE, QUESTION)
    }
    old = train(few)
    old.save(file := tmp_path / "model.npz")
    stored = file.read_bytes()
    tips = replace(few["grades"], name="tips", examples=("(show|list) the reading tips", "any reading tips"))
    declared = {"tips": tips} | {name: each for name, each in few.items() if name != "announce"}

    new = model_for(declared, file)

    assert new.ranked(read_sentence("reading tips please", Names(), new.vocabulary), declared)[0][0] == "tips"
    assert new.intents == ["tips", "grades", NONE, QUESTION]
    assert np.array_equal(new.intent_weights[:, 1:], old.intent_weights[:, 1:])
    assert np.array_equal(new.text_weights, old.text_weights)
    assert file.read_bytes() == stored
    monkeypatch.delattr(training, "retrain")
    assert np.array_equal(model_for(declared, file).intent_weights, new.intent_weights)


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
                assert not (args[name].secret or args[name].files)
                assert (
                    {*VALUES, REMARK} >= set(value_names(word))
                    if value_names(word)
                    else args[name].takes(word)
                )
        if intent.templates:
            assert all(
                any({role, Role.ANYONE} & commands[each.command].roles for each in intent.templates)
                for role in intent.roles
            )
        if intent.name != QUESTION:
            assert {*PLACEHOLDER.findall(" ".join(intent.examples))} <= {*FILLINGS, "text", "term"}, (
                intent.name
            )


@pytest.mark.slow
def test_the_same_examples_give_the_same_model() -> None:
    few = {
        name: replace(intents()[name], examples=intents()[name].examples[-9:])
        for name in ("announce", NONE, QUESTION)
    }
    first, second = train(few), train(few)
    assert first.intent_weights.any()
    assert np.array_equal(first.intent_weights, second.intent_weights)
    assert np.array_equal(first.text_weights, second.text_weights)


@pytest.mark.slow
async def test_the_measure_is_strict_about_commands_and_values(course: Course) -> None:
    message = "give bilal two more days for five logs"
    right = {"assignment": "A3", "student": "bilal", "due": "2026-11-19"}
    cases = [
        Case("okonkwo", message, "extend", right),
        Case("okonkwo", message, "extend", right | {"due": "2026-11-05"}),
        Case("okonkwo", message, "extend", {"assignment": "A3", "student": "bilal"}),
        Case("okonkwo", message, "move_due", right),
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
