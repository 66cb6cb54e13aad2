"""`python -m training.follow_ups` fits weights/follow_ups.json to conversations.txt, in a minute.

It needs only the embedder. Messages that begin a new subject are the first ones of other conversations, also
about other courses, and the questions of the written courses.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import accumulate
from pathlib import Path
from random import Random
from typing import NamedTuple

import numpy as np

from training.courses import FOLDER, LabelledCourse, parse_course
from tutor.conversation import Conversation
from tutor.follow_ups import WEIGHTS_FILE, FollowUp
from tutor.index import Index
from tutor.service.loading import load_index
from tutor.types import Passage, Place, Turn
from tutor.units import units

CONVERSATIONS = Path(__file__).with_name("conversations.txt")
OTHER_BEGINNINGS, WRITTEN_QUESTIONS = 2, 40
"""The new subjects after each conversation, and those among the questions of each course."""
OCCURRENCES_MIN = 6
REGULARIZATION, STEPS = 1.5, 14


class Choice(NamedTuple):
    """Alternatives with their features, and which of them are right."""

    features: Sequence[Mapping[str, float]]
    right: Sequence[bool]


def fit(choices: Sequence[Choice]) -> dict[str, float]:
    """Fits a conditional logit model with Newton's method."""
    counts = Counter(name for each in choices for row in each.features for name in row)
    names = sorted(name for name, count in counts.items() if count >= OCCURRENCES_MIN)
    tables = [np.array([[row.get(name, 0.0) for name in names] for row in each.features]) for each in choices]
    weights = np.zeros(len(names))
    for _ in range(STEPS):
        gradient, spreads = -REGULARIZATION * weights, []
        for table, choice in zip(tables, choices, strict=True):
            scores = table @ weights
            shares = np.exp(scores - np.logaddexp.reduce(scores))
            right = shares * np.array(choice.right)
            gradient += (right / right.sum() - shares) @ table
            spreads.append((table - shares @ table) * np.sqrt(shares)[:, None])
        spread = np.concatenate(spreads)
        weights += np.linalg.solve(spread.T @ spread + REGULARIZATION * np.eye(len(names)), gradient) / 2
    return dict(zip(names, weights.round(3).tolist(), strict=True))


def _courses() -> Iterator[tuple[LabelledCourse, list[list[Turn]]]]:
    _comment, *parts = re.split(r"(?m)^\[(.+)\]\n", CONVERSATIONS.read_text("utf-8"))
    for name, lines in zip(parts[::2], parts[1::2], strict=True):
        course = parse_course(name.partition("-")[0], (FOLDER / f"{name}.md").read_text("utf-8"))
        offsets = accumulate((len(each.text) for each in course.passages), initial=0)
        passages = tuple(
            replace(each, offset=at, score=1.0) for each, at in zip(course.passages, offsets, strict=False)
        )
        played = [[_turn(each, passages) for each in line.split(" | ")] for line in lines.strip().split("\n")]
        yield replace(course, passages=passages), played


def _turn(written: str, passages: Sequence[Passage]) -> Turn:
    message, _, answer = written.partition(" = ")
    for each in passages:
        for unit in units(each.text):
            if answer in unit.text:
                place = Place(each.material_id, each.offset + unit.start, each.offset + unit.end)
                return Turn(message, (place,), is_sure=True)
    raise ValueError(f"the course does not have the answer of {written!r}")


def _continuations(course: LabelledCourse, played: Sequence[list[Turn]], index: Index) -> Iterator[Choice]:
    random = Random(0)  # noqa: S311
    cases = [(turn.query, turns[:at], True) for turns in played for at, turn in enumerate(turns) if at]
    for turns in played:
        others = random.sample([each for each in played if each is not turns], OTHER_BEGINNINGS)
        cases += [(turns[0].query, each, False) for each in others]
    written = random.sample(course.queries, WRITTEN_QUESTIONS)
    cases += [(each.text, random.choice(played), False) for each in written]
    foreign = [turns[0].query for _, others in _courses() if others != played for turns in others]
    cases += [(each, random.choice(played), False) for each in random.sample(foreign, len(played))]
    for text, before, continues in cases:
        for meaning in (index, None):  # the tutor also answers before the embedder is loaded
            message = FollowUp.read(text, Conversation(before, course.passages), meaning)
            if not (message.needs_turns or message.changes_subject):
                yield Choice([message.signs, {}], [continues, not continues])


def _count_right(weights: Mapping[str, float], choices: Sequence[Choice]) -> int:
    def best(choice: Choice) -> int:
        added = [
            sum(weights.get(name, 0.0) * value for name, value in row.items()) for row in choice.features
        ]
        return int(np.argmax(added))

    return sum(each.right[best(each)] for each in choices)


def main() -> None:
    index, courses = load_index(WEIGHTS_FILE.parent), list(_courses())
    for course, _ in courses:
        for passage in course.passages:
            index.add(passage.heading, passage.text)
    groups = [list(_continuations(*each, index)) for each in courses]
    right = sum(
        _count_right(fit([each for group in groups if group is not held for each in group]), held)
        for held in groups
    )
    print(f"{right} of {sum(map(len, groups))} right, with each course left out in turn")
    fitted = fit([each for group in groups for each in group])
    WEIGHTS_FILE.write_text(json.dumps(fitted, indent=2) + "\n", "utf-8")


if __name__ == "__main__":
    main()
