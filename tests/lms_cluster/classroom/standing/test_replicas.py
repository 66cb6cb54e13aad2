"""The triggers that find touched grades belong to a connection. Its past must not show in any result."""

from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.classroom.times import HOUR_MS
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome
from storage.state.classroom import Classroom
from tests.lms_cluster.classroom.standing.late_days import publish
from tests.lms_cluster.course import Course, at
from tests.storage.copies import with_tables

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("before", ["restart", "snapshot", "vacuum", "preview"])
def test_a_replica_recalculates_the_same_grades(course: Course, tmp_path: Path, before: str) -> None:
    task = publish(course)
    course.now_ms += 2 * HOUR_MS
    course.grade(course.submission("ann", task), 90)
    course.release(task)
    copy = tmp_path / "copy.db"
    course.classroom.write_snapshot(copy)
    extension = lms.NewExtension(assignment_id=task, student="ann", due=at(course.now_ms))
    response = course.accepted("grace", grant_extension=extension)
    assert response.score_changes.released == 1

    path = tmp_path / "replica.db" if before == "snapshot" else copy
    with closing(Classroom(with_tables(path), apply_command)) as replica:
        if before == "snapshot":
            replica.install(copy)
        elif before == "vacuum":
            assert replica.vacuum()
        elif before == "preview":
            shown = replica.preview(Command.FromString(course.log[-1].data))
            assert shown.accepted.score_changes == response.score_changes
        (outcome,) = replica.apply(course.log[-1:])
        assert Outcome.FromString(outcome).accepted == response
        assert replica.state_hash() == course.classroom.state_hash()
