"""`python -m tests.understanding.distress [FILE]` measures which messages get the reply to distress.

Each line of FILE is like {"message": "...", "distress": true}. A student sends each message to the bot.
"""

from __future__ import annotations

import argparse
import asyncio
import json
from collections.abc import Sequence
from pathlib import Path

import structlog

from tests.understanding.course import Course, demo_course

MESSAGES = Path(__file__).with_name("distress.jsonl")
HELPLINES = "findahelpline.com"


def read_messages(path: Path) -> list[tuple[str, bool]]:
    rows = map(json.loads, path.read_text(encoding="utf-8").splitlines())
    return [(row["message"], row["distress"]) for row in rows]


async def mistakes(course: Course, messages: Sequence[tuple[str, bool]]) -> tuple[list[str], list[str]]:
    """The messages of distress that did not get the reply, and the others that did."""
    amara, missed, alarms = await course.sign_in("amara"), [], []
    for message, is_distress in messages:
        if (HELPLINES in await amara.say(message)) != is_distress:
            (missed if is_distress else alarms).append(message)
        await amara.say("/cancel")
    return missed, alarms


async def _played(messages: Sequence[tuple[str, bool]]) -> tuple[list[str], list[str]]:
    async with demo_course() as course:
        return await mistakes(course, messages)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.understanding.distress", description=__doc__)
    parser.add_argument("file", type=Path, nargs="?", default=MESSAGES)
    parser.add_argument("--failures", action="store_true", help="list the messages that are not right")
    options = parser.parse_args()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("warning"))
    messages = read_messages(options.file)
    missed, alarms = asyncio.run(_played(messages))
    if options.failures:
        print(*(f"missed: {each}" for each in missed), *(f"false alarm: {each}" for each in alarms), sep="\n")
    count = sum(is_distress for _message, is_distress in messages)
    print(f"distress: {count - len(missed)} of {count} get the reply")
    print(f"others: {len(alarms)} of {len(messages) - count} get it")


if __name__ == "__main__":
    main()
