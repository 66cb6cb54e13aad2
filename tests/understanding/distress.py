"""`python -m tests.understanding.distress [FILE]` measures which messages get the reply to distress.

Each line of FILE is like {"message": "...", "distress": true}. A student sends each message to the bot.
"""

import argparse
import asyncio
import json
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

from tests.understanding.course import Course, demo_course

MESSAGES = Path(__file__).with_name("distress.jsonl")
HELPLINES = "findahelpline.com"
ONE_LINE = "If things are hard for you"
GERMAN_LINE = "Wenn es dir nicht gut geht"


def read_messages(path: Path) -> list[tuple[str, bool]]:
    rows = map(json.loads, path.read_text(encoding="utf-8").splitlines())
    return [(row["message"], row["distress"]) for row in rows]


async def outcomes(course: Course, messages: Sequence[tuple[str, bool]]) -> dict[tuple[bool, str], list[str]]:
    """The messages by their label, and by what they got: "reply", "line" or "nothing"."""
    amara, found = await course.sign_in("amara"), defaultdict(list)
    for message, is_distress in messages:
        shown = await amara.say(message)
        is_line = ONE_LINE in shown or GERMAN_LINE in shown
        found[is_distress, "line" if is_line else "reply" if HELPLINES in shown else "nothing"].append(
            message
        )
        await amara.say("/cancel")
    return found


async def _played(messages: Sequence[tuple[str, bool]]) -> dict[tuple[bool, str], list[str]]:
    async with demo_course() as course:
        return await outcomes(course, messages)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.understanding.distress", description=__doc__)
    parser.add_argument("file", type=Path, nargs="?", default=MESSAGES)
    parser.add_argument("--failures", action="store_true", help="list the messages that are not right")
    options = parser.parse_args()
    found = asyncio.run(_played(read_messages(options.file)))
    for is_distress, name, right in (True, "distress", "reply"), (False, "others", "nothing"):
        got = {each: found[is_distress, each] for each in ("reply", "line", "nothing")}
        print(f"{name}:", ", ".join(f"{len(messages)} {each}" for each, messages in got.items()))
        for each in got.keys() - {right} if options.failures else ():
            print(*(f"  {each}: {message}" for message in got[each]), sep="\n")


if __name__ == "__main__":
    main()
