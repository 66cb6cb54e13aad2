"""A course in the middle of its term, with a chat for each person through the whole bot."""

import io
import re
import sqlite3
import zipfile
from collections import Counter
from contextlib import asynccontextmanager, closing
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest

from bot.commands.registry import build_registry
from bot.core.chat_state import ChatState, Session
from bot.core.dates import Calendar
from bot.core.declarations.sign_in_ways import SignInWays
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import FileRef, Frontend, Incoming
from bot.state.store import BotStore
from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from lms_cluster.node.replication import Proposer
from protos import lms_pb2 as lms
from storage.state.blobs import read_file
from storage.state.connection import bound_database
from storage.state.models import REPLICATED
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.syllabus import CourseRules
from tests.bot.commands.conftest import Clock
from tests.bot.place import Place
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import PEOPLE


def _archive(files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in files.items():
            archive.writestr(zipfile.ZipInfo(name), text)
    return content.getvalue()


FILES = {
    "raft.md": b"# Raft\n\nA leader is elected by a majority of the servers.\n",
    "newer.md": b"# Raft\n\nA leader needs the votes of most servers.\n",
    "doubtful.txt": b"Who votes?\n- the client\n* a server\n\nWho leads?\n* one\n- all\n",
    "marked.tex": rb"Why? \begin{solution}Votes.\end{solution}",
    "rough.txt": b"rough",
    "final.txt": b"final",
    "quiz.txt": b"Who elects a leader?\n- the client\n* a majority\n",
    "quiz2.txt": b"Who elects a leader?\n* the client\n- a majority\n",
    "test_leap.py": (Path(__file__).parents[1] / "transcripts/files/test_leap.py").read_bytes(),
    "grades.csv": b"Student,SIS Login ID,Proofs (A2)\nAda,ada,12\n",
    "class.csv": b"username,name,role,email,sid\ndora,Dora Dahl,student,dora@example.org,47110\n",
    "more.csv": b"username,name,role,email\nemil,Emil Ek,student,emil@example.org\n",
    "names.csv": b"username,name,role\nada,Ada Lovelace,student\n",
    "feedback.zip": _archive({"Ada (ada) S2/remarks.md": "See page 2."}),
    "course.zip": _archive({"course.toml": "late_days = 2\n"}),
}

# The rules of 0.3.0 leave a penalty after this extension, for /correctgrades.
_BEFORE_THE_UPGRADE = """
grace: /newassignment Clocks 10 "2026-11-04 12:00" late=10%/day Why? | [Confirm]
clock: 2880
ada: /submit A1 Ticks. | [Hand in]
grace: /grade S1 9 | /extend A1 ada "2026-11-06 12:00" | [Confirm]
"""
_TERM = """
grace: /newassignment Proofs 20 "2026-11-12 12:00" rubric=clarity:10,proof:10 Prove it. | [Confirm]
grace: /newassignment Project 20 "2026-11-12 12:00" cutoff="2026-11-12 12:05" attempts=2 Go. | [Confirm]
grace: quiz.txt /newquiz Votes "2026-11-12 12:00" | [Confirm]
grace: /newassignment Leap 12 "2026-11-12 12:00" late=10%/day Write it. | [Confirm]
grace: test_leap.py /tests A5 | [Confirm]
grace: /newassignment Once 5 "2026-11-12 12:00" attempts=1 Try. | [Confirm]
grace: /newassignment Diary 5 "2026-11-12 12:00" Write. | [Confirm]
grace: /setteams A3 ada linus | [Confirm]
ada: /submit A2 By induction. | [Hand in]
linus: /submit A2 By example. | [Hand in]
edsger: /submit A2 By invariant. | [Hand in]
ada: /submit A6 Done. | [Hand in]
grace: /grade S2 clarity:8,proof:9 Good. | /grade S3 clarity:7,proof:7 Fine. | /grade S5 3 | /release S5
ada: /regrade A6 It is all there.
grace: /grade S5 4 replaces=v1
grace: raft.md /upload Raft notify=no
grace: /announce The lecture starts at 10:15. | [Confirm]
grace: /announce at="2026-11-20 09:00" The exam is near. | [Confirm]
ada: /ask tutor Edsger wonders: how is a leader elected by a majority?
linus: /ask tutor Are bagpipes welcome at the picnic?
edsger: /ask instructor Which room has the exam?
grace: /answer Q3 Room 204.
edsger: /moretime A2 "2026-11-14 12:00" | [Send]
root: class.csv /importusers | [Confirm] | /disable tony | [Confirm]
grace: /sections Lab add=edsger,tess
"""
_NOT_DECIDED = {"applied", "stored_outcome", "event", "audit", "session", "link_code", "claim", "mailing"}
_NOT_DECIDED |= {
    "chunk",
    "stored_file",
    "file_chunk",
    "file_owner",
    "chain_checkpoint",
    "reminder",
    "reversal",
}
_COUNTERS = {"log_index", "ticket", "version", "place", "after_answers", "answer_place", "teaching_since"}
_COUNTERS |= {"removed_index", "key", "card"}  # a draft has random ids for its entries and its request
_prepared = []


def answers(reply):
    """The buttons that answer a question of the reply."""
    return [
        each
        for row in reply.buttons
        for each in row
        if each.data.startswith(("confirm:", "anyway:", "pick:", "done:"))
    ]


class _Place(Place):
    async def fetch(self, file):
        return FILES[file.name]


class Course:
    def __init__(self, classroom, clock):
        self.classroom, self.clock, self.place = classroom, clock, _Place()
        calendar = Calendar(clock, ZoneInfo("UTC"), classroom.client.course_details.time_zone)
        registry = build_registry(classroom.client, calendar, ShownAnswers(), ways=SignInWays(mail=True))
        self.store = BotStore(classroom.folder / "bot.db", "place")
        self._engine = Engine(self.place, registry, self.store, lambda: clock().timestamp())
        self._signed_in = {"stranger"}

    async def play(self, script):
        """Each line is "chat: message | file.txt /command | [Button]", or "clock: minutes". The chat ada.2 is
        a second device, and a.md+b.md are two files. Returns the replies to the last message."""
        replies = []
        for line in script.strip().splitlines():
            chat, messages = line.strip().split(": ", 1)
            if chat == "clock":
                self.clock.pass_by(timedelta(minutes=int(messages)))
                continue
            for message in messages.split(" | "):
                if message.startswith("["):
                    replies = await self.press(chat, self.button(chat, message[1:-1]))
                else:
                    first, _, caption = message.partition(" ")
                    names = [name for name in first.split("+") if name in FILES]
                    files = tuple(FileRef(name, "text/plain", len(FILES[name]), name) for name in names)
                    text = caption if files else message
                    replies = await self._send(chat, text=text, files=files, message=uuid4().hex)
        return replies

    def button(self, chat, label):
        """Raises LookupError unless the chat's last reply has it."""
        last = [reply for to, reply in self.place.said if to == chat][-1]
        for button in (each for row in last.buttons for each in row):
            if button.label.startswith(label) or button.data.startswith(label):
                return button
        raise LookupError(f"no [{label}] below: {last.text.plain}")

    async def press(self, chat, button):
        return await self._send(chat, press=button.data)

    async def act(self, chat, call, request_id=""):
        incoming = Incoming("place", chat, request_id or uuid4().hex, frontend=Frontend.PAGE)
        return await self._engine.act(incoming, call)

    async def _send(self, chat, **content):
        if chat not in self._signed_in:
            try:
                token = self.classroom.open_session(chat.partition(".")[0])
            except ValueError as refusal:
                raise LookupError(f"{chat} cannot sign in") from refusal
            account = await self.classroom.client.as_user(token).account()
            self.store.save(chat, ChatState(session=Session.of(account, token, "")))
            self._signed_in.add(chat)
        before = len(self.place.said)
        await self._engine.handle(Incoming("place", chat, uuid4().hex, **content))
        replies = [reply for _, reply in self.place.said[before:]]
        assert not any("went wrong on our side" in each.text.plain for each in replies)
        return replies

    def rows(self):
        """All rows that people decide about, by table and key."""
        found = {}
        with self.classroom.reading():
            for model in REPLICATED:
                if (table := model._meta.table_name) not in _NOT_DECIDED:
                    keys = [each.column_name for each in model._meta.get_primary_keys()]
                    cursor = bound_database().execute_sql(f'SELECT * FROM "{table}"')
                    cursor.row_factory = sqlite3.Row
                    for row in cursor:
                        found[model, *(row[key] for key in keys)] = dict(row)
        # A file under a pseudonym is stored as a copy with random blanks at its end.
        for key, row in found.items():
            if key[0].__name__ == "PostFile" and row["name"].startswith("file-"):
                with self.classroom.reading():
                    row["file_sha256"] = b"".join(read_file(row["file_sha256"])).rstrip()
        # The rules are independent of each other, but share a row.
        for key in [key for key in found if key[0] is CourseRules]:
            for field, rule in lms.CourseRules.FromString(found.pop(key)["content"]).ListFields():
                found[*key, field.name] = {"content": str(rule)}
        return found

    def change_since(self, before):
        """The old and new values of the changed rows, without new ids and counters. It knows no effects."""
        after, change = self.rows(), Counter()
        for key in before.keys() | after.keys():
            old, new = before.get(key, {}), after.get(key, {})
            if old == new:
                continue
            if key[0] in {GradeVersion, RubricScore} and not old:  # it replaces the version before it
                model, submission, version, *place = key
                old = before.get((model, submission, version - 1, *place), {})
            cells = []
            for name, field in key[0]._meta.columns.items():
                target = getattr(field, "rel_model", key[0] if field.primary_key else None)
                is_new_id = target and isinstance(new.get(name), int) and (target, new[name]) not in before
                if old.get(name) != new.get(name) and name not in _COUNTERS and not is_new_id:
                    cells.append((name, old.get(name), new.get(name)))
            if cells:
                change[key[0].__name__, key[1:] if old else (), *cells] += 1
        return change


@asynccontextmanager
async def _opened(clock, state):
    # A second round of the scheduler would write at a moment that depends on the machine's speed.
    with patch("lms_cluster.node.scheduler.POLL_SECONDS", 3600):
        async with SoloClassroom(clock, quoting_tutor, state) as classroom:
            course = Course(classroom, clock)
            with closing(course.store):
                yield course


@asynccontextmanager
async def mid_term():
    """It is 2026-11-05 12:00."""
    if not _prepared:
        async with _opened(Clock(), b"") as course:
            await _prepare(course)
            _prepared.extend([course.clock(), course.classroom.state()])
    async with _opened(Clock(_prepared[0]), _prepared[1]) as course:
        yield course


async def _prepare(course):
    others = {"boss": "administrator", "tess": "assistant", "barbara": "student", "tony": "student"}
    for username, role in ({name: each.role for name, each in PEOPLE.items()} | others).items():
        course.classroom.seat(username, username.capitalize(), role, "correct horse")
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(Proposer, "rules_version", lambda _: THIRD_RULES_VERSION)
        await course.play(_BEFORE_THE_UPGRADE)
    await course.play(_TERM)
    invitation = (await course.play("root: /invite"))[-1].text.plain
    await course.play(
        f"stranger: /join {re.search(r'join[- ]([A-Za-z0-9-]+)', invitation)[1]} Dora Dahl 47110"
    )
    assert not [reply.text.plain for _, reply in course.place.said if reply.refused]
    course.classroom.turn_on_mail()
    course.classroom.connect("ada")
    course.classroom.connect("linus")
