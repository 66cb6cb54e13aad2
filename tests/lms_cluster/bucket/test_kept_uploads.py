"""Students' unused uploads gather in a bucket for a whole term, and every node looks at them regularly."""

from contextlib import closing
from hashlib import sha256
from pathlib import Path

import pytest

from lms_cluster.node.upload_cleaner import _deletable
from storage.state.connection import bound_database
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def test_only_students_uploads_in_the_bucket_stay_and_need_no_query_each(tmp_path: Path) -> None:
    def in_bucket(user: str, content: bytes) -> str:
        file = course.upload(user, content)
        course.accepted("", move_files={"stored": [{"sha256": sha256(content).digest(), "round": 1}]})
        return file.sha256

    course, counts = Course(tmp_path / "classroom.db"), []
    with closing(course.classroom):
        course.accepted("", move_files={"to_bucket": "homeroom/course/"})
        unneeded = [course.upload("ann", b"in the folders").sha256, in_bucket("grace", b"of the staff")]
        for content in (b"one photo", b"another"):
            in_bucket("ann", content)
            statements: list[str] = []
            with course.classroom.reading():
                bound_database().connection().set_trace_callback(statements.append)
                assert _deletable() == (sorted(unneeded), [])
            counts.append(len(statements))
    assert counts[0] == counts[1]
