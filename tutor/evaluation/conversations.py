"""`tutor evaluate --conversations`: plays conversations as a node does, and counts the right replies.

Each message passes the node's spelling correction, its storage and its search, and the tutor's gRPC server.
"""

import asyncio
import json
import re
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lms_cluster.api.limits import Deadline
from lms_cluster.api.spelling import SpellingCorrector
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.questions.posts import create_thread
from lms_cluster.classroom.questions.tutor_replies import record_tutor_answer
from lms_cluster.classroom.questions.tutoring import pending_tutor_queries
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.tutor_client.asking import ask_tutor
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from storage.state.models.people import User
from storage.state.models.tutor import TutorTurn
from tutor.evaluation.course import NOW_MS, SECONDS, connected, open_course, read
from tutor.evaluation.dataset import read_rows
from tutor.evaluation.scoring import Figures
from tutor.evaluation.statistics import percentile, share
from tutor.pipeline import Pipeline

_WORD = re.compile(r"[^\W_]+")
_ROWS = {
    "first turns that are right": "first_right",
    "later turns that are right": "later_right",
    "the same, by the first source alone": "later_right_first",
    "later turns with a sure answer": "later_sure",
    "right, of these": "right_of_sure",
    "later turns with the same reply again": "repeated",
    "words of a later reply, p50": "words_p50",
    "later reply, p50 (s)": "p50_seconds",
}


@dataclass(frozen=True, slots=True)
class LabelledTurn:
    say: str
    expect: tuple[str, ...]
    """The reply needs one of these phrases. Without any, it must not be sure."""
    forbid: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Played:
    conversation: str
    place: int
    """0 for the first turn."""
    turn: LabelledTurn
    answer: lms.Answer
    continues: bool
    is_repeated: bool
    """An earlier reply of the conversation had the same quotes with the same marks."""
    seconds: float

    @property
    def is_right(self) -> bool:
        expect, text = self.turn.expect, self.answer.text
        has_answer = any(_contains(text, each) for each in expect) if expect else self.answer.abstained
        return has_answer and not self.is_repeated and not any(_contains(text, f) for f in self.turn.forbid)

    @property
    def has_answer_first(self) -> bool:
        """Whether the answer is in the first section that the reply cites."""
        cited = self.answer.citations
        first = (
            each for each in cited if (each.material_id, each.place) == (cited[0].material_id, cited[0].place)
        )
        text = " ".join(each.quote for each in first)
        return not self.turn.expect or any(_contains(text, each) for each in self.turn.expect)

    def as_json(self) -> Figures:
        return {
            "id": self.conversation,
            "say": self.turn.say,
            "right": self.is_right,
            "sure": not self.answer.abstained,
            "continues": self.continues,
            "reply": self.answer.text,
        }


def evaluate_conversations(folder: Path, file: Path, tutor: Pipeline, out: Path | None = None) -> None:
    """Prints the report as a table and as one JSON line. `out`: a file for the replies. Raises
    CourseUnreadable, QuestionsUnreadable and OSError."""
    conversations = read_conversations(file)
    with open_course(folder, tutor) as course:
        text = " ".join(course.texts.values())
        for phrase in (each for turns in conversations.values() for turn in turns for each in turn.expect):
            if not _contains(text, phrase):
                print(f"tutor: no page contains {phrase!r}", file=sys.stderr)
        played = asyncio.run(_play(conversations, tutor))
    report = {"course": folder.resolve().name, "conversations": len(conversations), **_measure(played)}
    print(f"{report['course']}: {len(conversations)} conversations, {report['later_turns']} later turns")
    for label, name in _ROWS.items():
        print(f"{label:40}{'-' if report[name] is None else format(report[name], '.2f')}")
    print(json.dumps(report))
    if out is not None:
        lines = (json.dumps(each.as_json(), ensure_ascii=False) + "\n" for each in played)
        out.write_text("".join(lines), encoding="utf-8")


def read_conversations(path: Path) -> dict[str, list[LabelledTurn]]:
    """The turns of each conversation, by its id. Raises QuestionsUnreadable."""
    return read_rows(path, "conversation", lambda row, _id: [_turn(each) for each in row["turns"]])


def _turn(row: Any) -> LabelledTurn:
    """Raises KeyError and TypeError."""
    say, expect, forbid = row["say"], row["expect"], row.get("forbid", [])
    if not isinstance(say, str) or not 0 < len(say.strip()) <= QUESTION_CHARACTERS_MAX:
        raise TypeError(f"'say' must be a text of 1 to {QUESTION_CHARACTERS_MAX:,} characters")
    if not all(isinstance(each, list) and all(isinstance(p, str) for p in each) for each in (expect, forbid)):
        raise TypeError("'expect' and 'forbid' must be lists of texts")
    return LabelledTurn(say.strip(), tuple(expect), tuple(forbid))


async def _play(conversations: dict[str, list[LabelledTurn]], tutor: Pipeline) -> list[Played]:
    played: list[Played] = []
    async with connected(tutor) as (client, search):
        corrector = SpellingCorrector(read, client)
        for id_, turns in conversations.items():
            student = User.create(
                username=f"s{len(played)}",
                display_name=id_,
                role=lms.ROLE_STUDENT,
                password_hash="",
                created_ms=0,
            )
            replies: list[object] = []
            for place, turn in enumerate(turns):
                began = time.monotonic()
                text = (await corrector.correct(turn.say, Deadline.after(SECONDS))).text
                row = create_thread(
                    student.username,
                    text,
                    NOW_MS,
                    audience=lms.THREAD_AUDIENCE_ASKER,
                    recipient=lms.RECIPIENT_TUTOR,
                )
                TutorTurn.create(thread=row)
                (query,) = pending_tutor_queries()
                meaning = await search.for_question(text, NOW_MS, Deadline.after(SECONDS))
                record = await ask_tutor(read, client, query, meaning, NOW_MS)
                if record is None:
                    raise RuntimeError("a pending question was not asked")
                record_tutor_answer(
                    record, ApplyContext(len(played) + 1, 1, NOW_MS, None, b"", RULES_VERSION)
                )
                quotes = {
                    (each.quote, *((mark.start, mark.end) for mark in each.marks))
                    for each in record.answer.citations
                }
                is_repeated, seconds = bool(quotes) and quotes in replies, time.monotonic() - began
                played.append(Played(id_, place, turn, record.answer, record.continues, is_repeated, seconds))
                replies.append(quotes)
    return played


def _measure(played: Sequence[Played]) -> Figures:
    later = [each for each in played if each.place]
    return {
        "later_turns": len(later),
        "first_right": share([each.is_right for each in played if not each.place]),
        "later_right": share([each.is_right for each in later]),
        "later_right_first": share([each.is_right and each.has_answer_first for each in later]),
        "later_sure": share([not each.answer.abstained for each in later]),
        "right_of_sure": share([each.is_right for each in later if not each.answer.abstained]),
        "repeated": share([each.is_repeated for each in later]),
        "words_p50": percentile([len(each.answer.text.split()) for each in later], 50),
        "p50_seconds": percentile([each.seconds for each in later], 50),
    }


def _contains(text: str, phrase: str) -> bool:
    """Case, white space and punctuation do not count."""
    whole, part = (" ".join(_WORD.findall(each.lower())) for each in (text, phrase))
    return f" {part}" in f" {whole}"
