"""`python -m tests.tutor.quotes --questions 10000 --seed 1`. The exit code is 1 after a violation."""

import argparse
import sys

from tests.tutor.quotes.campaign import QUESTIONS_A_COURSE, Tally, play_course
from tutor.__main__ import WEIGHTS
from tutor.service.loading import load_pipeline
from tutor.types import Mode

FAILURES_MAX = 25


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="tests.tutor.quotes", description="Quotes that are their material's."
    )
    parser.add_argument("--questions", type=int, default=10_000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--course", type=int, help="only this course of the seed")
    parser.add_argument("--model", help="a model folder (default: what the tutor reads with)")
    arguments = parser.parse_args()
    pipeline = load_pipeline(arguments.model, WEIGHTS, Mode.QUOTED)
    tally, number = Tally(), arguments.course or 0
    while tally.questions < arguments.questions and len(tally.failures) < FAILURES_MAX:
        size = min(QUESTIONS_A_COURSE, arguments.questions - tally.questions)
        play_course(pipeline, arguments.seed, number, size, tally, lambda words: print(words, flush=True))
        print(f"course {number}: {tally}; {tally.sway}", flush=True)
        if arguments.course is not None:
            break
        number += 1
    if tally.sway.steers:
        print("instructions in the pages steer which other sentences are quoted")
    return 1 if tally.failures or tally.sway.steers else 0


if __name__ == "__main__":
    sys.exit(main())
