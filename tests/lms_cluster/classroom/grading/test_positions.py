"""Continuing after a break, and saving the whole of work that is graded by parts."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import (
    LIFETIME_MS,
    claim,
    edit,
    five_pieces,
    grade_all,
    note,
    save,
    saving,
    scores,
)
from tests.lms_cluster.classroom.grading.marking import task
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


@pytest.fixture
def paused(course: Course) -> Course:
    """Tom has saved the proof of S1, and his claim of the next one has lapsed."""
    five_pieces(course)
    save(course, "tom", claim(course, "tom", part="proof"))
    course.now_ms += 2 * LIFETIME_MS
    return course


def position_before_claim(course: Course, grader: str) -> lms.GraderPosition:
    return course.accepted(grader, claim={"assignment_id": "A1"}).resume


def test_a_grader_resumes_their_part_until_they_choose_the_whole(paused: Course) -> None:
    edit(paused, "tom", "S3", stop=True)
    assert [position_before_claim(paused, "tom").part for _ in range(2)] == ["proof", ""]


def test_a_finished_part_leads_to_the_next(paused: Course) -> None:
    grade_all(paused, "tom", part="proof")
    assert position_before_claim(paused, "tom").part == "clarity"


def test_a_colleague_joins_by_part(paused: Course) -> None:
    assert position_before_claim(paused, "uma").part == "clarity"


def test_neither_a_correction_nor_another_assignment_loses_the_part(paused: Course) -> None:
    paused.grade("S5")
    save(paused, "tom", edit(paused, "tom", "S5", adjustment=-100))
    paused.accepted("grace", create_assignment=task(title="Logs"))
    paused.submission("ann", "A2")
    paused.accepted("tom", claim={"assignment_id": "A2"})
    position = position_before_claim(paused, "tom")
    assert (position.latest_assignment_id, position.part) == ("A2", "proof")


def test_one_whole_submission_does_not_end_grading_by_parts(paused: Course) -> None:
    following = save(paused, "tom", edit(paused, "tom")).piece
    assert following.undecided_parts == ["clarity", "proof"]
    assert position_before_claim(paused, "tom").part == "proof"


def test_each_grader_keeps_their_choice_of_names(paused: Course) -> None:
    save(paused, "tom", claim(paused, "tom", part="proof", hides_names=True))
    assert [claim(paused, grader).hides_names for grader in ("tom", "uma")] == [True, False]
    claim(paused, "tom", hides_names=False)
    assert not claim(paused, "tom").hides_names


def test_a_renamed_grader_resumes_their_part(paused: Course) -> None:
    paused.accepted("root", rename_user={"username": "tom", "new_username": "thomas"})
    assert position_before_claim(paused, "tom").part == "proof"


@pytest.mark.parametrize(
    ("grader", "submission", "undecided"), [("uma", "S1", ["clarity"]), ("tom", "S3", ["clarity", "proof"])]
)
def test_the_whole_is_saved_unasked_only_when_each_part_is_decided(
    paused: Course, grader: str, submission: str, undecided: list[str]
) -> None:
    piece = edit(paused, grader, submission)
    assert piece.undecided_parts == undecided
    for part in undecided:
        assert paused.refused(grader, **saving(piece, check_parts=True)).reason == "EFFECTS_CHANGED"
        piece = edit(paused, grader, submission, mark=note("Gap.", **{part: 100}))
    assert save(paused, grader, piece, check_parts=True).item.grade.points == 20 - len(undecided)


def test_typed_scores_and_a_grader_of_whole_pieces_decide_all_parts(paused: Course) -> None:
    assert save(paused, "uma", edit(paused, "uma", "S3"), check_parts=True).item.grade.points == 20
    typed = {"points": 19, "rubric": scores(7, 12)}
    assert save(paused, "uma", edit(paused, "uma"), grade=typed, check_parts=True).item.grade.points == 19
