"""`python -m tests.understanding [FILE]` measures how many plain messages get what they ask for."""

import argparse
import asyncio
import re
import sys
from collections import Counter
from pathlib import Path

from bot.understanding.intents import QUESTION
from tests.understanding.course import demo_course
from tests.understanding.measure import Case, Outcome, Result, play, read_cases

MESSAGES = Path(__file__).with_name("development.jsonl")
_COMMAND_WORDS = re.compile(r"grade|due|submit", re.IGNORECASE)


async def _played(cases: list[Case]) -> list[Result]:
    async with demo_course() as course:
        return await play(course, cases)


def _share(label: str, results: list[Result]) -> str:
    right = sum(each.outcome is Outcome.RIGHT for each in results)
    return f"{label}: {right} of {len(results)} right ({right / max(1, len(results)):.3f})"


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.understanding", description=__doc__)
    parser.add_argument(
        "file", type=Path, nargs="?", default=MESSAGES, help="messages, as docs/evaluation.md says"
    )
    parser.add_argument("--failures", action="store_true", help="list the messages that are not right")
    options = parser.parse_args()
    try:
        cases = read_cases(options.file)
    except (OSError, ValueError, KeyError) as error:
        sys.exit(f"cannot read the messages: {error!r}")
    results = asyncio.run(_played(cases))
    if options.failures:
        print(*(each for each in results if each.outcome is not Outcome.RIGHT), sep="\n", end="\n\n")
    print(_share("all messages", results))
    for outcome, count in Counter(
        each.outcome for each in results if each.outcome is not Outcome.RIGHT
    ).items():
        print(f"  {outcome.value}: {count}")
    for user in sorted({case.user for case in cases}):
        print(_share(user, [each for each in results if each.case.user == user]))
    questions = [each for each in results if each.case.intent == QUESTION]
    print(_share("questions", questions))
    print(
        _share(
            "questions with grade, due or submit",
            [each for each in questions if _COMMAND_WORDS.search(each.case.message)],
        )
    )


if __name__ == "__main__":
    main()
