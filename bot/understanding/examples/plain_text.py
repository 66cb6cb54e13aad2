"""Makes messages without tags from the examples, for the other models."""

from collections.abc import Iterable, Iterator
from random import Random

from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import Expansion
from bot.understanding.examples.messages import FOLLOWS, is_german

COURSES = 30


def plain_messages(examples: Iterable[str], random: Random) -> Iterator[str]:
    courses = [MadeUpCourse(random) for _number in range(COURSES)]
    for example in examples:
        expansion = Expansion(random.choice(courses), random, is_german(example))
        yield "".join(piece.text for piece in expansion.pieces(example.removeprefix(FOLLOWS), {}))
