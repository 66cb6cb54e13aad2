"""The training of the tagger, on a few messages."""

from dataclasses import replace
from pathlib import Path
from random import Random

import numpy as np
import pytest

from bot.understanding.course_words import CourseWords
from bot.understanding.examples import messages
from bot.understanding.intents import intents
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tagger.model import FILE, FIRST_INTENT, Tagger, load_tagger

pytestmark = pytest.mark.long


def scores(tagger: Tagger) -> dict[str, tuple[float, float]]:
    tagged = tagger.read("two more days for the essay", Situation(CourseWords({}), is_staff=True))
    by_phrases = tagged.phrases.scores(tagged.inputs, 0, len(tagged.inputs.words))
    by_encoder = tagged.outputs[1, FIRST_INTENT:]
    return {name: (by_encoder[at], by_phrases[at]) for at, name in enumerate(tagger.labels.intents)}


def test_a_new_intent_changes_no_score_of_the_others(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    from bot.understanding.tagger.training import train  # noqa: PLC0415 (it loads torch)

    new = replace(intents()["cannot"], name="cannot.feed", examples=("feed the (cat|dog|fish)",))
    monkeypatch.setitem(intents(), new.name, new)
    monkeypatch.setattr(messages, "COURSES", 3)
    writer = messages.Messages(intents(), Random(0))
    made = [writer.message() for _number in range(300)]
    made += [writer._from_example(new, new.examples[0]) for _number in range(30)]
    train(made, 300, tmp_path / "model.npz", FILE)

    before, after = scores(load_tagger()), scores(Tagger(tmp_path / "model.npz"))
    assert after.pop(new.name)[1] != 0
    assert after.keys() == before.keys()
    np.testing.assert_allclose([after[name] for name in before], [*before.values()], atol=1e-3)
