"""A user's own data."""

import hashlib
import json

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_file
from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import LmsError
from storage.state.models.grading import KeptPenalty
from tests.lms_cluster.classroom.privacy.conftest import HER
from tests.lms_cluster.classroom.privacy.traces import exported
from tests.lms_cluster.classroom.standing.late_days import publish
from tests.lms_cluster.course import HASH, Course, at, token
from tests.markers import markers_in

pytestmark = pytest.mark.slow


def test_the_export_has_her_data_without_drafts_of_grades_and_secrets(marked: Course) -> None:
    data = exported(marked, HER)
    names = "subject user former first maiden last number filename"
    work = "collected printed essay opening delayed ending feedback mark regrade reply teamcomment"
    questions = "corrected private answer followup common reworded earlier tutor part explained illness"
    assert markers_in(data) == {
        f"zqx{each}" for each in f"{names} {work} {questions} thread report reviewing reviewed".split()
    }
    assert token(HER).hex().encode() not in data
    assert HASH.encode() not in exported(marked, "ann")
    assert json.loads(data)["tutor_answer"]
    (grade, *_) = json.loads(data)["grade_version"]
    assert (grade["submission"], grade["points"], grade["grader"]) == ("S1", 15, "Grace")
    assert grade["released_at"] == "2027-01-15T08:00:00+00:00"


def test_nobody_else_gets_her_questions(marked: Course) -> None:
    for username in ("bob", "grace", "root"):
        assert "thread" not in json.loads(exported(marked, username))
    assert [row["id"] for row in json.loads(exported(marked, "ann"))["thread"]] == ["Q5"]


def test_a_draft_for_work_that_was_not_handed_in_does_not_show(course: Course) -> None:
    assignment = course.assignment()
    before = exported(course, "ann")
    marks = course.upload("grace", b"marks")
    course.accepted("grace", grade={"assignment_id": assignment, "student": "ann", "files": [marks]})
    assert exported(course, "ann") == before
    with course.classroom.reading(), pytest.raises(LmsError):
        own_file(principal_of(token("ann")), marks.sha256)


def test_only_she_gets_her_files(marked: Course) -> None:
    with marked.classroom.reading():
        for content in (b"zqxessayfile", b"zqxfeedbackfile"):
            sha256 = hashlib.sha256(content).hexdigest()
            assert own_file(principal_of(token(HER)), sha256).size == len(content)
            with pytest.raises(LmsError):
                own_file(principal_of(token("bob")), sha256)


def test_comments_that_a_grader_has_only_chosen_do_not_show(course: Course) -> None:
    submission = course.submission("ann", course.assignment())
    before = exported(course, "ann")
    course.accepted("grace", claim={"submission_id": submission})
    course.accepted("grace", claim={"submission_id": submission, "new_comment": {"text": "Too short."}})
    assert exported(course, "ann") == before


def test_a_draft_whose_penalty_an_upgrade_has_kept_does_not_show(course: Course) -> None:
    task = publish(course)
    extension = {"assignment_id": task, "student": "ann", "due": at(course.now_ms + 2 * DAY_MS)}
    course.now_ms += 3 * DAY_MS
    draft = {"submission_id": course.submission("ann", task), "points": 90}
    course.accepted("grace", version=THIRD_RULES_VERSION, grade=draft)
    course.accepted("grace", version=THIRD_RULES_VERSION, grant_extension=extension)
    before = exported(course, "ann")
    course.announcement("The first command after the upgrade.")
    with course.classroom.reading():
        assert KeptPenalty.get().earned == 9_000
    assert exported(course, "ann") == before
