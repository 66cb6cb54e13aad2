"""Creates the state of a class of any size without a cluster, for `bench.places`."""

import sys
import time
from collections.abc import Iterator, Sequence
from hashlib import sha256
from itertools import cycle, islice, repeat
from pathlib import Path
from typing import Any, NamedTuple

from argon2 import PasswordHasher
from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.api.auth import digest
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    Command,
    CreateSession,
    Outcome,
    PublishMaterial,
    PutChunk,
    PutFile,
    RecordTutorAnswer,
    Section,
)
from protos.effects import FAQ_ANSWER, FAQ_QUESTION, digest_of
from raft import Entry, EntryKind
from storage.state import classroom as state

ASSIGNMENTS = 10
QUIZ, TEAMWORK, OVERDUE = (f"A{ASSIGNMENTS + number}" for number in (1, 2, 3))
PASSWORD = "the password of everybody"
ASSIGNMENTS_MIN = ASSIGNMENTS + 3
BATCH = 500
WEEKS = 15
GIVEN_NAMES = "Zoe Yusuf Wei Tomás Sara Priya Omar Noor Mia Lena Kofi Jan Ines Hana Femi Emil Dana Chen Ben"
FAMILY_NAMES = (
    "Miller Özdemir Adeyemi Zhang Novak García Becker Tanaka Ivanova Dubois Rossi Khan Silva Larsen Cohen "
    "Walker Nguyen Evans Petrov Haddad Fischer Jensen Usman Varga Young Quinn Álvarez O'Brien Schmidt-Okafor"
)
SUBJECTS = ("Clocks", "Leader election", "Replication", "Snapshots", "Transactions", "Sharding", "Gossip")


class Size(NamedTuple):
    students: int
    assignments: int
    """There are at least ASSIGNMENTS_MIN."""
    materials: int
    history: int = 0
    """The number of announcements before everything else."""


def commands(size: Size) -> Iterator[Command]:
    """A class in which each student has submitted every assignment and asked a question. Four of five
    submissions are graded, and half of the grades are released. Q1 is a question that the tutor has answered.
    """
    password_hash = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1).hash(PASSWORD)
    now_ms = int(time.time() * 1000)
    names = [f"student-{number}" for number in range(1, size.students + 1)]
    first = AddFirstAdministrator(username="root", display_name="Root", password_hash=password_hash)
    yield Command(add_first_administrator=first)
    yield _session("root")
    full_names = map(" ".join, zip(cycle(GIVEN_NAMES.split()), cycle(FAMILY_NAMES.split())))
    students = zip(names, full_names, repeat(lms.ROLE_STUDENT))
    for name, full_name, role in (("grace", "Grace", lms.ROLE_INSTRUCTOR), *students):
        user = AddUser(username=name, display_name=full_name, role=role, password_hash=password_hash)
        yield _by("root", name, add_user=user)
        yield _session(name)
    for number in range(size.history):
        announcement = lms.NewAnnouncement(text=f"This is announcement {number}.")
        yield _by("grace", f"history-{number}", now_ms, announce=announcement)
    for number in range(1, ASSIGNMENTS + 1):
        due = Timestamp(seconds=now_ms // 1000 + 86_400)
        new = lms.NewAssignment(title=f"Essay {number}", instructions="Write.", points=10, due=due)
        yield _by("grace", f"assignment-{number}", now_ms, create_assignment=new)
    submissions = [(name, number) for number in range(1, ASSIGNMENTS + 1) for name in names]
    for name, number in submissions:
        work = lms.NewSubmission(assignment_id=f"A{number}", text=f"An essay by {name}. " * 20)
        yield _by(name, f"submission-{number}", now_ms, submit=work)
    for place in range(1, len(submissions) + 1):
        if place % 5:
            grade = lms.NewGrade(submission_id=f"S{place}", points=7, release=place % 2 == 1)
            yield _by("grace", f"grade-{place}", now_ms, grade=grade)
    yield _by(
        names[0], "tutor", now_ms, ask=lms.NewQuery(text="What is a term?", recipient=lms.RECIPIENT_TUTOR)
    )
    by_tutor = RecordTutorAnswer(query_id="Q1", answer=lms.Answer(text="A period.", by_tutor=True))
    yield Command(request_id="tutor", time_ms=now_ms, version=RULES_VERSION, record_tutor_answer=by_tutor)
    for place, name in enumerate(names, start=2):
        question = lms.NewQuery(text=f"What is meant by part {place}?", recipient=lms.RECIPIENT_INSTRUCTOR)
        yield _by(name, "question", now_ms, ask=question)
        if place % 2 == 0:
            answer = lms.NewAnswer(query_id=f"Q{place}", text="Part one.", publish=True)
            entry = Effect(FAQ_QUESTION, text=question.text), Effect(FAQ_ANSWER, text=answer.text)
            shown = digest_of(each.digest for each in entry)
            yield _by("grace", f"answer-{place}", now_ms, answer=answer, effects_digest=shown)
    for name in names[2::10]:
        regrade = lms.NewRegrade(assignment_id="A1", reason="See page 2.")
        yield _by(name, "regrade", now_ms, request_regrade=regrade)
    yield from _quiz_and_teams(names, now_ms)
    yield from _finished_work(names, size.assignments - ASSIGNMENTS_MIN, now_ms)
    yield from _materials(size.materials, now_ms)


def _quiz_and_teams(names: Sequence[str], now_ms: int) -> Iterator[Command]:
    """QUIZ, which all but the first student have answered; TEAMWORK, which they have submitted in pairs; and
    OVERDUE, which they have submitted before it was due."""
    due = Timestamp(seconds=now_ms // 1000 + 86_400)
    question = lms.QuizQuestion(text="Who elects?", points=1, choices=["a majority", "the client"], right=[0])
    quiz = lms.NewAssignment(
        title="Quiz", points=1, due=due, cutoff=due, quiz=lms.NewQuiz(questions=[question], practice=True)
    )
    yield _by("grace", "quiz", now_ms, create_assignment=quiz)
    for title, date in (("Teamwork", due), ("Overdue", Timestamp(seconds=now_ms // 1000 + 1))):
        new = lms.NewAssignment(title=title, instructions="Write.", points=10, due=date)
        yield _by("grace", title, now_ms, create_assignment=new)
    for name in names[1:]:
        answer = lms.NewQuizAnswer(assignment_id=QUIZ, attempt=1, question=0, choices=[0])
        yield _by(name, "quiz", now_ms, answer_quiz=answer)
        yield _by(name, "in time", now_ms, submit=lms.NewSubmission(assignment_id=OVERDUE, text="In time."))
    pairs = [lms.NewTeam(members=pair) for pair in zip(names[4::2], names[5::2], strict=False)]
    yield _by("grace", "teams", now_ms, set_teams=lms.NewTeams(assignment_id=TEAMWORK, teams=pairs))
    for name in names[4::2]:
        yield _by(name, "together", now_ms, submit=lms.NewSubmission(assignment_id=TEAMWORK, text="Ours."))


def _finished_work(names: Sequence[str], count: int, now_ms: int) -> Iterator[Command]:
    """Creates past assignments, for which each student has a released grade."""
    due = Timestamp(seconds=now_ms // 1000 + 1)
    for number, subject in zip(range(1, count + 1), cycle(SUBJECTS)):
        assignment_id, title = f"A{ASSIGNMENTS_MIN + number}", f"Sheet {number}: {subject}"
        new = lms.NewAssignment(title=title, instructions="Solve.", points=10, due=due)
        yield _by("grace", assignment_id, now_ms, create_assignment=new)
        for place, name in enumerate(names):
            work = lms.NewSubmission(assignment_id=assignment_id, text="My solution.")
            if place or number <= ASSIGNMENTS:  # the first student must stay below the hourly limit
                yield _by(name, assignment_id, now_ms, submit=work)
            points = 4 + place * number % 7
            grade = lms.NewGrade(assignment_id=assignment_id, student=name, points=points, release=True)
            yield _by("grace", f"{assignment_id}-{name}", now_ms, grade=grade)


def _materials(count: int, now_ms: int) -> Iterator[Command]:
    for number, subject in zip(range(1, count + 1), cycle(SUBJECTS)):
        title = f"{subject}, part {number}"
        text = f"{title}. " + "A term is a period with at most one leader. A candidate needs votes. " * 50
        content, hashed = text.encode(), sha256(text.encode())
        yield _by("grace", f"chunk-{number}", now_ms, put_chunk=PutChunk(data=content))
        stored = PutFile(sha256=hashed.hexdigest(), size=len(content), chunk_sha256=[hashed.digest()])
        yield _by("grace", f"file-{number}", now_ms, put_file=stored)
        file = lms.File(sha256=stored.sha256, name="notes.txt", media_type="text/plain", size=stored.size)
        new = lms.NewMaterial(title=title, topic=f"Week {1 + (number - 1) * WEEKS // count}", file=file)
        published = PublishMaterial(material=new, sections=[Section(place="page 1", text=text)])
        yield _by("grace", f"material-{number}", now_ms, publish_material=published)


def _session(username: str) -> Command:
    session = CreateSession(username=username, token_sha256=digest(username))
    return Command(request_id=f"session-{username}", create_session=session)


def _by(author: str, request_id: str, time_ms: int = 0, **data: Any) -> Command:
    return Command(
        request_id=f"{author}-{request_id}",
        token_sha256=digest(author),
        time_ms=time_ms,
        version=RULES_VERSION,
        **data,
    )


def write_class(path: Path, size: Size) -> None:
    """The state of the class as a new file. Raises ValueError if a command is refused."""
    working = path.with_name("working.db")
    classroom = state.Classroom(working, apply_command)
    entries = (
        Entry(1, index, EntryKind.COMMAND, command.SerializeToString())
        for index, command in enumerate(commands(size), start=1)
    )
    while batch := list(islice(entries, BATCH)):
        print(f"\r{size.students} students: {batch[-1].index:,} entries", end="", file=sys.stderr, flush=True)
        for response in classroom.apply(batch):
            if (outcome := Outcome.FromString(response)).HasField("refused"):
                raise ValueError(outcome.refused.message)
    print(file=sys.stderr)
    classroom.write_snapshot(path)
    classroom.close()
