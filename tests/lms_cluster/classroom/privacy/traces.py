"""What an export and the files contain about a person."""

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from tests.lms_cluster.course import Course, token
from tests.markers import markers_below


def left_in_files(course: Course) -> set[str]:
    assert course.classroom.delete_unneeded_chunks()
    assert course.classroom.vacuum()
    assert course.classroom.empty_wal()
    return {marker for found in markers_below(course.path.parent).values() for marker in found}


def exported(course: Course, username: str) -> bytes:
    with course.classroom.reading():
        return own_data(principal_of(token(username)), course.now_ms)
