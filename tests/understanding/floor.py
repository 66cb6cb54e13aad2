"""`python -m tests.understanding.floor FILE` calibrates the probability from which a command is started.

FILE has public messages that people wrote, in the format of `python -m tests.understanding`. The floor is the
lowest one at which at most one of them in 100 starts a wrong command.
"""

import argparse
from collections.abc import Sequence
from pathlib import Path

from bot.core.messages import Role
from bot.understanding.course_words import CourseWords
from bot.understanding.guess import FLOOR, Guess
from bot.understanding.intents import CORRECTION, NONE, QUESTION, family, intents
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tagger.model import load_tagger
from tests.understanding.measure import Case, read_cases

WRONG_SHARE_MAX = 0.01


def wrong_guesses(cases: Sequence[Case]) -> list[tuple[float, str, str]]:
    """The probability, the intent and the message, the most likely first."""
    situation, found = Situation(CourseWords({}), is_staff=False), []
    allowed = {name for name, each in intents().items() if Role.STUDENT in each.roles}
    allowed = {name for name in allowed if family(name) != CORRECTION}
    for case in cases:
        guess = Guess(load_tagger().read(case.message, situation).whole(allowed), is_staff=False)
        is_right = guess.family in map(family, (QUESTION, NONE, case.intent, *case.also))
        if guess.intent.templates and not is_right:
            found.append((guess.probability, guess.intent.name, case.message))
    return sorted(found, reverse=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.understanding.floor", description=__doc__)
    parser.add_argument("file", type=Path)
    cases = read_cases(parser.parse_args().file)
    wrong, allowed = wrong_guesses(cases), int(WRONG_SHARE_MAX * len(cases))
    for probability, intent, message in wrong[: 2 * allowed]:
        print(f"{probability:.2f} {intent}: {message[:100]!r}")
    floor = wrong[allowed][0] if len(wrong) > allowed else 0.0
    print(f"{len(wrong)} of {len(cases)} are nearest to a wrong command; at most {allowed} above {floor:.2f}")
    print(f"FLOOR is {FLOOR}: {sum(probability >= FLOOR for probability, *_rest in wrong)} start one")


if __name__ == "__main__":
    main()
