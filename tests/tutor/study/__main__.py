"""`python -m tests.tutor.study FOLDER FILE --replies OUT`. The package's docstring has the formats."""

import argparse
import asyncio
import json
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any, TextIO

from bot.core.messages import NOTIFICATION_MARK
from lms_cluster.classroom.questions.short_answers import unwritten_short_answers
from tests.bot.everybody import Conversations
from tests.tutor import study
from tests.tutor.study.classroom import SECONDS, course_in_chat
from tests.tutor.study.vectors import CachedEmbedder
from tutor.__main__ import WEIGHTS
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.service import loading
from tutor.types import Mode

PASSWORD = "purple walrus on a bicycle"
EDIT_SECONDS = 0.5
"""The time that the bot gets to add a recorded short answer to its message."""


async def play(folder: Path, file: Path, pipeline: Pipeline, out: TextIO) -> None:
    expected, found = Counter[str](), Counter[str]()
    async with course_in_chat(folder, pipeline) as room:
        for number, turns in enumerate(_conversations(file), 1):
            student = f"student{number}"
            room.classroom.seat(student, f"Student {number}", "student", PASSWORD)
            await room.say(student, f"/login {student}")
            await room.say(student, PASSWORD)
            for place, turn in enumerate(turns, 1):
                text, buttons = await _reply(room, student, turn["say"])
                has_phrase = any(_words(each) in _words(text) for each in turn.get("expect", ()))
                row = {"conversation": number, "turn": place, **turn, "reply": text, "buttons": buttons}
                print(json.dumps(row | {"has_phrase": has_phrase}, ensure_ascii=False), file=out, flush=True)
                expected[turn.get("kind", "")] += bool(turn.get("expect"))
                found[turn.get("kind", "")] += has_phrase
    for kind, count in sorted(expected.items()):
        print(f"{found[kind]:3} of {count:3} {kind}")
    print(f"{found.total():3} of {expected.total():3} replies have an expected phrase")


def _conversations(file: Path) -> Iterator[list[dict[str, Any]]]:
    return (json.loads(line)["turns"] for line in file.read_text("utf-8").split("\n") if line.strip())


async def _reply(room: Conversations, student: str, line: str) -> tuple[str, list[str]]:
    """Returns the text and the buttons of the new messages, after their last edit."""
    before = len(room.place.said)
    await (room.press(student, line[1:-1]) if re.fullmatch(r"\[.+\]", line) else room.say(student, line))
    if any(reply.unfinished for _, reply in room.place.said[before:]):
        await _wait_for_short_answer(room)
    said = zip(room.place.ids[before:], room.place.said[before:], strict=True)
    latest = {id_: reply for id_, (chat, reply) in said if chat == student and int(id_) > before}
    replies = [each for each in latest.values() if not each.text.plain.startswith(NOTIFICATION_MARK)]
    buttons = [button.label for each in replies for row in each.buttons for button in row]
    return "\n\n".join(each.text.plain for each in replies), buttons


async def _wait_for_short_answer(room: Conversations) -> None:
    async with asyncio.timeout(SECONDS):
        while True:
            with room.classroom.reading():
                is_written = not unwritten_short_answers(1)
            await asyncio.sleep(EDIT_SECONDS)
            if is_written:
                return


def _words(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", text.lower()))


def _load_tutor(vectors: Path | None, quotes_only: bool) -> Pipeline:
    pipeline = loading.load_pipeline(None, WEIGHTS, Mode.QUOTED)
    if quotes_only:
        return pipeline
    embedder = loading.download(loading.embedding_model(WEIGHTS))
    pipeline.index = Index(CachedEmbedder(embedder, vectors)) if vectors else loading.load_index(WEIGHTS)
    pipeline.short_answers = loading.load_short_answers(WEIGHTS / loading.WRITER)
    return pipeline


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.tutor.study", description=study.__doc__)
    parser.add_argument("folder", type=Path, metavar="FOLDER")
    parser.add_argument("file", type=Path, metavar="FILE")
    parser.add_argument(
        "--replies", type=Path, required=True, metavar="OUT", help="gets a line for each turn"
    )
    parser.add_argument("--vectors", type=Path, metavar="CACHE", help="a file that keeps the vectors")
    parser.add_argument("--quotes-only", action="store_true", help="without the downloaded models")
    given = parser.parse_args()
    with given.replies.open("w", encoding="utf-8") as out:
        asyncio.run(play(given.folder, given.file, _load_tutor(given.vectors, given.quotes_only), out))


if __name__ == "__main__":
    main()
