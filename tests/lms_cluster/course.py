"""A classroom with people in it, for tests that apply commands and look at what came of them."""

import hashlib
import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Any

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom.deadline_minutes import exact_until
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import events_after, get
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.standing.earlier_work import exact_until_ms
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.errors import LmsError
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    Command,
    CreateSession,
    Outcome,
    PublishMaterial,
    PutChunk,
    PutFile,
    Section,
)
from protos.lms_pb2 import (
    EVENT_KIND_TAKEN_BACK,
    ROLE_ADMINISTRATOR,
    ROLE_INSTRUCTOR,
    ROLE_STUDENT,
    File,
    GetRequest,
    GetResponse,
    Item,
    NewAnnouncement,
    NewAssignment,
    NewGrade,
    NewMaterial,
    NewQuery,
    NewRelease,
    NewSubmission,
    PostResponse,
    WatchResponse,
)
from raft import Entry, EntryKind
from storage.state.classroom import Classroom
from tests.storage.copies import opened_copy, with_tables

START_MS = 1_800_000_000_000
MINUTE_MS = 60_000
"""Work is late from this long after a deadline, which lasts for its whole minute."""
HASH = "$argon2id$v=19$m=8,t=1,p=1$c2FsdA$aGFzaA"
TUTOR, INSTRUCTOR = 1, 2
_PUBLISHING_TEXTS = {"answer", "reply_in_thread", "moderate_thread", "reword_question"}


def token(username: str) -> bytes:
    return hashlib.sha256(f"token of {username}".encode()).digest()


def at(ms: int) -> Timestamp:
    return Timestamp(seconds=ms // 1000, nanos=ms % 1000 * 1_000_000)


class Course:
    """One classroom and its log; `people` are signed in: root, grace and alan (instructors), ann and bob."""

    _start: tuple[bytes, list[Entry]] | None = None
    """The database and the log with these people: to copy them is faster than to make them."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.now_ms = START_MS
        self.log: list[Entry] = []
        if Course._start is not None:
            state, log = Course._start
            self.classroom = opened_copy(path, apply_command, state)
            self.log.extend(log)
            return
        self.classroom = Classroom(with_tables(path), apply_command)
        self._sign_everybody_in()
        with closing(sqlite3.connect(path)) as connection:
            Course._start = connection.serialize(), list(self.log)

    def _sign_everybody_in(self) -> None:
        self.accepted(
            "",
            add_first_administrator=AddFirstAdministrator(
                username="root", display_name="Root", password_hash=HASH
            ),
        )
        self.sign_in("root")
        self.add("grace", ROLE_INSTRUCTOR)
        self.add("alan", ROLE_INSTRUCTOR)
        self.add("ann", ROLE_STUDENT)
        self.add("bob", ROLE_STUDENT)

    # --- writing ---

    def command(self, username: str, request_id: str | None = None, **data: Any) -> Command:
        """A command of `username`, or of the cluster itself for "", as this release stamps it."""
        if request_id is None:
            request_id = f"request-{len(self.log):08}"
        token_sha256 = token(username) if username else b""
        stamp = {"request_id": request_id, "token_sha256": token_sha256, "time_ms": self.now_ms}
        return Command(**{**stamp, "version": RULES_VERSION, **data})

    def apply(self, *commands: Command) -> list[Outcome]:
        """In one batch."""
        first = len(self.log) + 1
        entries = [
            Entry(1, first + place, EntryKind.COMMAND, command.SerializeToString())
            for place, command in enumerate(commands)
        ]
        self.log.extend(entries)
        return [Outcome.FromString(response) for response in self.classroom.apply(entries)]

    def outcome(self, username: str, request_id: str | None = None, **data: Any) -> Outcome:
        """Confirms a text for the class, as its author does on a card. `apply` does not."""
        return self.apply(self.confirmed(self.command(username, request_id, **data)))[0]

    def confirmed(self, command: Command) -> Command:
        """Adds the digest of the command's preview, if it has a text for the class that needs one."""
        may_need_digest = command.WhichOneof("data") in _PUBLISHING_TEXTS
        if may_need_digest and self.classroom.preview(command).details.reason == "TEXT_NOT_PREVIEWED":
            asking = Command(preview_effects=True)
            asking.MergeFrom(command)
            command.effects_digest = self.classroom.preview(asking).accepted.preview.digest
        return command

    def accepted(self, username: str, request_id: str | None = None, **data: Any) -> PostResponse:
        outcome = self.outcome(username, request_id, **data)
        assert outcome.HasField("accepted"), outcome
        return outcome.accepted

    def refused(self, username: str, request_id: str | None = None, **data: Any) -> LmsError:
        outcome = self.outcome(username, request_id, **data)
        assert outcome.HasField("refused"), outcome
        return LmsError.of(outcome)

    def sign_in(self, username: str) -> None:
        self.accepted("", create_session=CreateSession(username=username, token_sha256=token(username)))

    def add(self, username: str, role: int) -> None:
        user = AddUser(username=username, display_name=username.title(), password_hash=HASH)
        user.role = role  # type: ignore[assignment]
        self.accepted("root", add_user=user)
        self.sign_in(username)

    def upload(self, username: str, data: bytes, name: str = "essay.txt") -> File:
        digest = hashlib.sha256(data)
        self.accepted("", put_chunk=PutChunk(data=data))
        file = PutFile(sha256=digest.hexdigest(), size=len(data), chunk_sha256=[digest.digest()])
        self.accepted(username, put_file=file)
        return File(sha256=digest.hexdigest(), name=name, media_type="text/plain", size=len(data))

    def material(self, title: str = "Raft", *texts: str) -> str:
        file = self.upload("grace", f"{title}{texts}".encode(), "pages.txt")
        sections = [
            Section(place=f"page {page}", heading=f"{title} {page}", text=text)
            for page, text in enumerate(texts, start=1)
        ]
        material = PublishMaterial(material=NewMaterial(title=title, file=file), sections=sections)
        return self.accepted("grace", publish_material=material).item.id

    def assignment(self, points: int = 20, due_ms: int | None = None) -> str:
        due = at(self.now_ms + 3_600_000 if due_ms is None else due_ms)
        new = NewAssignment(title="Elections", instructions="Why odd?", points=points, due=due)
        return self.accepted("grace", create_assignment=new).item.id

    def submission(self, student: str, assignment: str, text: str = "Because.") -> str:
        return self.accepted(student, submit=NewSubmission(assignment_id=assignment, text=text)).item.id

    def grade(
        self, submission: str, points: int = 15, version: int = 0, grader: str = "grace"
    ) -> PostResponse:
        new = NewGrade(submission_id=submission, points=points, feedback="Well argued.", version=version)
        return self.accepted(grader, grade=new)

    def release(self, assignment: str) -> PostResponse:
        return self.accepted("grace", release=NewRelease(assignment_id=assignment))

    def question(
        self, student: str, recipient: int = INSTRUCTOR, text: str = "Why a quorum?", private: bool = False
    ) -> str:
        ask = NewQuery(text=text, private=private)
        ask.recipient = recipient  # type: ignore[assignment]
        return self.accepted(student, ask=ask).item.id

    def into_faq(self, query: str) -> None:
        """Publishes the staff's newest answer, or else the tutor's endorsed one."""
        self.accepted("grace", answer={"query_id": query, "publish": True})

    def model_server(self, id_: str = "llm", per_day: int = 20) -> None:
        """One that has passed its check, and is on."""
        self.accepted("", record_model_server={"id": id_, "explanations_per_day": per_day})
        self.accepted("", record_model_check={"server_id": id_, "check": {"passed": True}})
        self.accepted("root", set_explanations={"server_id": id_})

    def announcement(self, text: str = "No class on Friday.") -> str:
        return self.accepted("grace", announce=NewAnnouncement(text=text)).item.id

    # --- reading ---

    def get(self, username: str, kind: int, **request: Any) -> GetResponse:
        """Raises LmsError."""
        asked = GetRequest(**request)
        asked.kind = kind  # type: ignore[assignment]
        with self.classroom.reading(), exact_until(exact_until_ms()):
            return get(asked, principal_of(token(username)), self.now_ms)

    def ids(self, username: str, kind: int, **request: Any) -> list[str]:
        return [item.id for item in self.get(username, kind, **request).items]

    def one(self, username: str, kind: int, id_: str) -> Item:
        return self.get(username, kind, id=id_).items[0]

    def refusal(self, username: str, kind: int, **request: Any) -> LmsError:
        try:
            response = self.get(username, kind, **request)
        except LmsError as refusal:
            return refusal
        raise AssertionError(f"not refused: {response}")

    def events(self, username: str, cursor: str = "0.0", limit: int = 1_000) -> list[WatchResponse]:
        with self.classroom.reading(), exact_until(exact_until_ms()):
            return events_after(principal_of(token(username)), cursor, limit, self.now_ms)

    def notifications(self, username: str) -> list[WatchResponse]:
        """The events, except those that only make a client check its copies again."""
        return [each for each in self.events(username) if each.kind != EVENT_KIND_TAKEN_BACK]


PEOPLE = {
    "root": ROLE_ADMINISTRATOR,
    "grace": ROLE_INSTRUCTOR,
    "alan": ROLE_INSTRUCTOR,
    "ann": ROLE_STUDENT,
    "bob": ROLE_STUDENT,
}
