"""A regrade in one command: the new grade, its release and the answer."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import (
    comment,
    edit,
    five_pieces,
    note,
    save,
    saving,
)
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

REPLY = {"regrade_id": "R1", "text": "I have looked again.", "resolve": True}


@pytest.fixture(autouse=True)
def requested(course: Course) -> None:
    five_pieces(course)
    save(course, "tom", edit(course, new_comment=comment("Gap.", proof=300)))
    course.release("A1")
    course.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "Page 2.", "mark_id": "C1"})


def seen(course: Course) -> tuple[int, int, bool]:
    grade = course.one("ann", lms.KIND_GRADE, "S1").grade
    return grade.points, grade.version, course.one("ann", lms.KIND_REGRADE, "R1").regrade.resolved


def test_a_request_keeps_the_mark_as_it_was_released(course: Course) -> None:
    save(course, "tom", edit(course, mark=note("A draft.")))
    course.accepted("tom", change_comment={"comment_id": "C1", "replacement": comment("Other words.")})
    again = {"assignment_id": "A1", "reason": "And this."}
    assert course.refused("ann", request_regrade={**again, "mark_id": "N1"}).reason == "INVALID_FIELD"
    messages = course.accepted("ann", request_regrade={**again, "mark_id": "C1"}).item.regrade.messages
    assert [each.mark.comment.text for each in messages] == ["Gap.", "Gap."]


def test_one_command_changes_releases_and_answers(course: Course) -> None:
    piece = edit(course, "grace", remove="C1")
    new = saving(piece, regrade_reply=REPLY)["grade_piece"]
    done = course.accepted("grace", grade_piece=new, preview_effects=True)
    assert [each.text.reason for each in done.preview.effects] == ["SAVES_COMMENTS", "RELEASES_GRADE"]
    assert (piece.regrade_id, done.item.grade.released, done.piece.submission_id) == ("R1", True, "")
    assert seen(course) == (20, 2, True)


def test_a_grade_that_stays_is_only_answered_also_after_a_new_attempt(course: Course) -> None:
    course.submission("ann", "A1")
    assert not save(course, "grace", edit(course, "grace"), regrade_reply=REPLY).released
    assert seen(course) == (17, 1, True)


def test_an_answer_releases_a_hidden_grade(course: Course) -> None:
    course.accepted("grace", hide_grades={"assignment_id": "A1"})
    new = saving(edit(course, "grace", remove="C1"), regrade_reply=REPLY)["grade_piece"]
    done = course.accepted("grace", grade_piece=new, preview_effects=True)
    assert [each.text.reason for each in done.preview.effects] == ["SAVES_COMMENTS", "RELEASES_GRADE"]
    assert seen(course) == (20, 2, True)


def test_a_refused_answer_changes_nothing(course: Course) -> None:
    def reason(grader: str, submission_id: str = "S1") -> str:
        piece = edit(course, grader, submission_id, remove="C1")
        refused = course.refused(grader, grade_piece=saving(piece, regrade_reply=REPLY)["grade_piece"])
        edit(course, grader, submission_id, stop=True)
        return refused.reason

    assert (reason("tom"), reason("grace", "S4")) == ("NOT_ALLOWED", "INVALID_FIELD")
    course.accepted("alan", reply_regrade=REPLY)
    assert (reason("grace"), seen(course)) == ("ALREADY_RESOLVED", (17, 1, True))


def test_a_message_that_the_grader_has_not_read_stops_the_answer(course: Course) -> None:
    piece = edit(course, "grace")
    course.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "Page 3 too."})
    assert course.refused("grace", **saving(piece, regrade_reply=REPLY)).reason == "EFFECTS_CHANGED"


def test_a_request_quotes_the_mark_of_the_grade_that_the_student_reads(course: Course) -> None:
    save(course, "tom", edit(course, mark=note("Old.")))
    course.release("A1")
    save(course, "tom", edit(course, "tom", course.submission("ann", "A1"), mark=note("New.")))
    course.release("A1")
    again = {"assignment_id": "A1", "reason": "And this.", "mark_id": "N1"}
    assert course.accepted("ann", request_regrade=again).item.regrade.messages[-1].mark.comment.text == "New."
