"""The entries of a draft, as two devices change them."""

import pytest

from lms_cluster.classroom.submissions.drafts import drafts_of
from protos import lms_pb2 as lms
from protos.limits import DRAFTS_KEPT_MS, OPEN_DRAFTS_MAX
from storage.state.blobs import unused_files
from tests.lms_cluster.classroom.submissions.drafts import change
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def letters(course: Course) -> str:
    with course.classroom.reading():
        return "".join(entry.text for draft in drafts_of("ann") for entry in draft.entries)


def test_a_change_leaves_the_entries_of_another_device_alone(course: Course) -> None:
    change(course, "abc")
    change(course, "d")
    change(course, removed=["b"], order=["c", "a"])
    change(course, "ae")
    assert letters(course) == "cade"


def test_only_a_client_that_has_seen_the_removal_brings_an_entry_back(course: Course) -> None:
    added = change(course, "a")
    removed = change(course, removed=["a"])
    change(course, "a", seen_index=added)
    assert letters(course) == ""
    change(course, "a", seen_index=removed)
    assert letters(course) == "a"


def test_a_hand_in_ends_its_own_entries_only_if_it_is_stored(course: Course) -> None:
    work = {
        "assignment_id": course.assignment(),
        "text": "a",
        "draft": {"key": "draft", "removed": ["a", "c"]},
    }
    change(course, "ab", assignment_id=work["assignment_id"])
    course.refused("ann", submit={**work, "only_time": True})
    assert (letters(course), course.ids("grace", lms.KIND_SUBMISSION)) == ("ab", [])
    course.accepted("ann", submit=work)
    change(course, "c")  # it was still on its way
    assert letters(course) == "b"


def test_a_draft_keeps_its_file_until_it_expires(course: Course) -> None:
    file = course.upload("ann", b"Mine.")
    change(course, entries=[{"key": "a", "file": file}])
    for unused in ([], [file.sha256]):
        course.now_ms += DRAFTS_KEPT_MS * 2 // 3
        course.accepted("", delete_uploads={"expired_drafts": True})
        with course.classroom.reading():
            assert unused_files() == unused


def test_a_student_has_a_limited_number_of_drafts(course: Course) -> None:
    for number in range(OPEN_DRAFTS_MAX):
        change(course, "a", key=str(number))
    assert (
        course.refused("ann", change_draft={"key": "more", "entries": [{"key": "a"}]}).reason
        == "INVALID_FIELD"
    )
