"""Makes messages about the demo course from the example sentences."""

from random import Random

from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import Expansion
from bot.understanding.examples.messages import FOLLOWS, is_german
from bot.understanding.intents import Intent

_NAMES = {
    "assignments": ("A1", "hw2", "five logs", "clocks on paper", "essay"),
    "quizzes": ("first quiz", "A5"),
    "materials": ("week 3", "M5"),
    "topics": ("replication", "clocks"),
}


class _DemoNames(MadeUpCourse):
    def student(self) -> str:
        return self._random.choice(("dmitri", "bilal", "Emeka"))

    def username(self) -> str:
        return self.student().lower()

    def called(self, key: str) -> str:
        return self._random.choice(_NAMES[key]) if key in _NAMES else super().called(key)


def sentence_of(intent: Intent, random: Random) -> str:
    example = random.choice([line for line in intent.examples if not line.startswith(FOLLOWS)])
    example = example.replace("{question}", "(Q1|Q3)").replace("{submission}", "(S2|S4)")
    pieces = Expansion(_DemoNames(random), random, is_german(example)).pieces(example, {})
    return "".join(piece.text for piece in pieces)
