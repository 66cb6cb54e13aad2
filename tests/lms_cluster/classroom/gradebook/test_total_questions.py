"""The scores that a student needs for a goal, compared with the total that they really give."""

from collections.abc import Iterable
from random import Random

import pytest

from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.gradebook.totals import BORDERS, ask, give, random_course
from tests.lms_cluster.classroom.syllabus.grading_rules import record
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", range(8))
def test_the_needed_points_reach_the_letter_and_a_hundredth_less_does_not(course: Course, seed: int) -> None:
    open_work = random_course(course, Random(seed))
    answers = [
        (letter, ask(course, letter=letter, assignment_id=task).needed)
        for letter in "ABCD"
        for task in ("", *open_work)
    ]
    given: dict[str, int] = {}

    def total_with(scores: Iterable[tuple[str, int]]) -> lms.CourseTotal:
        for task, score in scores:
            if given.get(task) != score:
                give(course, task, score)
                given[task] = score
        return course.one("ann", lms.KIND_PROGRESS, "ann").progress.total

    exact = 0
    for letter, needed in answers:
        assumed = [(each.assignment_id, each.score) for each in (*needed.others, *needed.scores)]
        assert sorted(task for task, _ in assumed) == sorted(open_work)
        total = total_with(assumed)
        assert total == needed.total
        assert (BORDERS[total.letter] >= BORDERS[letter]) == needed.reachable
        if not needed.reachable:
            assert all(each.score == each.maximum for each in needed.scores)
        elif any(each.score for each in needed.scores):
            less = [(each.assignment_id, max(0, each.score - 1)) for each in needed.scores]
            assert BORDERS[total_with(less).letter] < BORDERS[letter]
            exact += 1
    assert exact


def test_no_answer_depends_on_a_draft(course: Course) -> None:
    open_work = random_course(course, Random(1))
    course.now_ms += DAY_MS

    def answers() -> list[lms.Progress]:
        return [ask(course, letter="C", assignment_id=task) for task in ("", *open_work)]

    before = answers()
    record(course, open_work[0], "ann", excused=True)
    for task in open_work[1:]:
        give(course, task, 500, release=False)
    assert answers() == before
    assert any(part.missing for part in before[0].parts)
    others = {"student": "ann", "total_question": {"letter": "C"}}
    assert course.ids("bob", lms.KIND_PROGRESS, filter=others) == []


def test_other_work_gets_the_average_and_missing_work_and_extra_credit_get_nothing(course: Course) -> None:
    graded, missing = course.assignment(10), course.assignment(10)
    later, bonus = (course.assignment(10, course.now_ms + 9 * DAY_MS) for _ in range(2))
    dates = {"opens": at(course.now_ms + 8 * DAY_MS), "due": at(course.now_ms + 9 * DAY_MS)}
    final = course.accepted(
        "grace", create_assignment={"title": "Final", "instructions": "Why?", "points": 50, **dates}
    ).item.id
    groups = [
        {"name": "Homework", "weight": 60, "assignment_ids": [graded, missing, later]},
        {"name": "Exam", "weight": 40, "assignment_ids": [final]},
        {"name": "Bonus", "weight": 5, "assignment_ids": [bonus], "extra_credit": True},
    ]
    assert not ask(course, percent_hundredths=6_000).HasField("needed")
    course.accepted("grace", set_grade_weights={"groups": groups})
    give(course, graded, 900)
    course.now_ms += DAY_MS
    needed = ask(course, percent_hundredths=6_000, assignment_id=final).needed
    assert {each.assignment_id: each.score for each in needed.others} == {missing: 0, later: 900, bonus: 0}
    # 60 × 18/30 + 40 × 30/50
    assert [each.score for each in needed.scores] == [3_000]
    assert [each.assignment_id for each in ask(course, percent_hundredths=1).needed.scores] == [later, final]
    assert not ask(course, percent_hundredths=6_000, assignment_id=graded).needed.scores
    assert not ask(course, letter="B").HasField("needed")
