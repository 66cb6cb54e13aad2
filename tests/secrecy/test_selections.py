"""Two courses differ only in a secret. No condition, order or row of a selection may tell them apart."""

from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.timed import END, publish
from tests.lms_cluster.classroom.selection.reading import selected, usernames
from tests.lms_cluster.classroom.syllabus.grading_rules import exam, record
from tests.lms_cluster.course import MINUTE_MS, TUTOR, Course

pytestmark = pytest.mark.slow

Story = Callable[[Course, str], None]
"""Gets the student whom the secret is about."""
_FIELDS = lms.Selection.DESCRIPTOR.fields
MEASURES = [field.name for field in _FIELDS if field.message_type is lms.Bounds.DESCRIPTOR]
VALUES: dict[str, list[Any]] = {
    **{name: [{"above": 0}] for name in MEASURES},
    "usernames": [["bob"]],
    "words": ["bob"],
    "teammate": ["bob"],
    "assignment_id": [""],
    "states": [[state] for state in lms.CellState.values()[1:]],
    "extension": [True],
    "register_id": ["K1"],
    "behind": [{"quiet_days": 1}],
    "sort_by": [*MEASURES, "A1"],
    "was_active": [True],
    "descending": [True],
    "passed": [True, False],
    "pass_mark": ["C"],
    "minimum_states": [[state] for state in lms.MinimumState.values()[1:]],
}
"""A new field of Selection needs values here."""


def everything(course: Course, reader: str) -> Iterator[object]:
    requests: list[tuple[int, dict[str, Any]]] = []
    for field in _FIELDS:
        for value in VALUES[field.name]:
            requests.append(
                (lms.KIND_STUDENT_LIST, {"selection": {"assignment_id": "A1", field.name: value}})
            )
    for kind, wanted in requests:
        try:
            yield list(course.get(reader, kind, filter=wanted).items)
        except LmsError as error:
            yield error.reason


def who_can_tell(story: Story, folder: Path, *readers: str) -> list[str]:
    seen = []
    for student in ("ann", "bob"):
        course = Course(folder / f"{student}.db")
        with closing(course.classroom):
            course.add("tom", lms.ROLE_ASSISTANT)
            story(course, student)
            seen.append({reader: list(everything(course, reader)) for reader in readers})
    return [reader for reader in readers if seen[0][reader] != seen[1][reader]]


def test_nothing_shows_who_wrote_anonymously(tmp_path: Path) -> None:
    def story(course: Course, writer: str) -> None:
        course.assignment()
        material = course.material("Raft", "A majority elects.")
        course.now_ms += 3 * DAY_MS
        # Both read the material on that day, but the writer just before the question.
        for student in sorted(("ann", "bob"), key=lambda name: name == writer):
            course.now_ms += HOUR_MS
            course.accepted(student, read_material={"material_id": material})
        course.question(writer)
        course.now_ms += 2 * DAY_MS - HOUR_MS // 2
        course.question(writer, TUTOR)
        new = {"text": "Why odd?", "audience": lms.THREAD_AUDIENCE_CLASS}
        thread = course.accepted(writer, start_thread=new).item.id
        course.accepted(writer, reply_in_thread={"thread_id": thread, "text": "Anybody?"})

    assert who_can_tell(story, tmp_path, "grace") == []


def test_nothing_shows_whose_piece_is_graded_without_its_name(tmp_path: Path) -> None:
    def story(course: Course, first: str) -> None:
        course.assignment()
        for student in sorted(("ann", "bob"), key=lambda name: name != first):
            course.now_ms += MINUTE_MS
            course.submission(student, "A1")
        course.accepted("tom", claim={"submission_id": "S1"})

    assert who_can_tell(story, tmp_path, "tom") == []


def test_an_assistant_cannot_select_or_sort_by_extra_time(tmp_path: Path) -> None:
    def story(course: Course, student: str) -> None:
        publish(course)
        course.accepted("grace", set_extra_time={"student": student, "percent": 150})
        course.now_ms = END + 2 * MINUTE_MS

    assert who_can_tell(story, tmp_path, "tom", "grace") == ["grace"]


def test_a_student_learns_nothing_of_drafts_or_classmates(tmp_path: Path) -> None:
    def story(course: Course, graded: str) -> None:
        course.accepted("grace", create_assignment=exam(course, -DAY_MS))
        record(course, "A1", graded, points=40, release=graded == "bob")
        work = course.submission("ann", course.assignment())
        course.grade(work, 10)
        course.release("A2")
        course.grade(work, 5 if graded == "ann" else 20, version=1)
        own = selected(course, "ann")
        assert (usernames(own), own.average_total, own.class_size) == (["ann"], 5_000, 1)
        assert course.refusal("root", lms.KIND_STUDENT_LIST).reason == "WRONG_ROLE"

    assert who_can_tell(story, tmp_path, "ann", "tom") == ["tom"]
