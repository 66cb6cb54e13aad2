"""`python -m tests.understanding.floor FILE` calibrates the probability from which a command is started.

FILE has public messages that people wrote, in the format of `python -m tests.understanding`. The floor is the
lowest one at which at most one of them in 100 starts a wrong command.
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

from bot.core.messages import Role
from bot.understanding.current_model import load_model
from bot.understanding.guess import FLOOR, guess
from bot.understanding.intents import NONE, QUESTION, family, intents
from bot.understanding.names import Names
from bot.understanding.reader import CORRECTION
from bot.understanding.sentence import read_sentence
from tests.understanding.measure import Case, read_cases

WRONG_SHARE_MAX = 0.01


def wrong_guesses(cases: Sequence[Case]) -> list[tuple[float, str, str]]:
    """The probability, the intent and the message, the most likely first."""
    model, found = load_model(), []
    allowed = {name for name, each in intents().items() if Role.STUDENT in each.roles}
    allowed = {name for name in allowed if family(name) != CORRECTION}
    for case in cases:
        guessed = guess(model, read_sentence(case.message, Names(), model.vocabulary), allowed)
        is_right = family(guessed.intent) in {QUESTION, NONE, case.intent, *case.also}
        if intents()[guessed.intent].templates and not is_right:
            found.append((guessed.probability, guessed.intent, case.message))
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
