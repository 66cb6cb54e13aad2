"""Scheduled items, weeks and terms."""

from typing import Any

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, ScheduleMaterial, Section
from protos.lms_pb2 import CopiedAssignment, NewTerm, PostResponse
from tests.lms_cluster.course import START_MS, Course, at, token

DAY = 24 * 3_600_000
TERM = 18 * 7 * DAY
HOUR_MS = 3_600_000
TEXT = "The zeppelin exam is in room 204."
QUESTION = "Where is the zeppelin?"
DUE = at(START_MS + 72 * HOUR_MS)
TASK = {"title": "Zeppelin lab", "instructions": "Fly.", "points": 1, "due": DUE}
QUIZ = {"questions": [{"text": "Zeppelin?", "points": 1, "choices": ["yes", "no"], "right": [0]}]}
NOW = {"week_id": "W1", "now": True}


def next_term(course: Course, *assignments: str, ended: int = 0, **fields: Any) -> NewTerm:
    """The copies open in a term, and are due a week later."""
    opens_ms = course.now_ms + TERM
    dates = {"opens": at(opens_ms), "due": at(opens_ms + 7 * DAY), "cutoff": at(opens_ms + 7 * DAY)}
    copies = [CopiedAssignment(assignment_id=each, **dates) for each in assignments]
    starts = at(opens_ms)
    return NewTerm(name="Spring", starts=starts, ended_term=ended, assignments=copies, **fields)


def start(course: Course, *assignments: str, **fields: Any) -> PostResponse:
    return course.accepted("grace", start_term=next_term(course, *assignments, **fields))


def material(course: Course, author: str = "grace", text: str = TEXT, **more: Any) -> ScheduleMaterial:
    file = course.upload(author, text.encode(), "zeppelin.txt")
    version = PublishMaterial(
        material=lms.NewMaterial(title="Zeppelin", file=file), sections=[Section(place="page 1", text=text)]
    )
    return ScheduleMaterial(at=at(course.now_ms + HOUR_MS), version=version, **more)


def known_to(course: Course, username: str) -> list[object]:
    """All that the user can list, open, search, download and be notified of, and what the tutor gets."""
    known: list[object] = [course.events(username)]

    def attempt(kind: int, **request: Any) -> None:
        try:
            known.append(list(course.get(username, kind, **request).items))
        except LmsError as refusal:
            known.append(refusal.reason)

    for kind, collection in COLLECTIONS.items():
        if kind != lms.KIND_AUDIT:
            attempt(kind)
        if "words" in collection.filters:
            attempt(kind, filter={"words": "zeppelin"})
        if collection.ids and collection.ids.letter:
            attempt(kind, id=collection.ids.id(1))
    with course.classroom.reading():
        for id_ in ("M1", "P1"):
            try:
                known.append(file_of(principal_of(token(username)), id_, "", course.now_ms))
            except LmsError as refusal:
                known.append(refusal.reason)
        known.append(passages_for(QUESTION, course.now_ms))
    return known


def build(course: Course) -> None:
    course.accepted("grace", change_week={"week_id": "W1", "title": "Airships"})
    course.accepted("grace", schedule_material=material(course, awaited_week_id="W1"))
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": "W1"})
    quiz = {"title": "Check", "quiz": QUIZ, "cutoff": DUE, "opens": at(START_MS), "awaited_week_id": "W1"}
    course.accepted("grace", create_assignment=TASK | quiz)


def wait(course: Course, hours: int) -> None:
    """Two leaders propose whatever is due."""
    course.now_ms += hours * HOUR_MS
    with course.classroom.reading():
        due = scheduled_commands(course.now_ms)
    for command in due * 2:
        kind = str(command.WhichOneof("data"))
        course.outcome("", **{kind: getattr(command, kind)})
