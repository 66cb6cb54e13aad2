"""The frequent deductions of an assignment, and the comparison of its graders."""

from random import Random

import pytest

from lms_cluster.classroom.gradebook.grader_statistics import graders_differ
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.gradebook.totals import statistics
from tests.lms_cluster.classroom.grading.graders import claim, comment
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

GAP = comment("A gap.", proof=400)


@pytest.fixture
def course(course: Course) -> Course:
    rubric = [lms.RubricLine(criterion="clarity", points=8), lms.RubricLine(criterion="proof", points=12)]
    due = at(course.now_ms + 10**8)
    new = lms.NewAssignment(title="Proofs", instructions="Why?", points=20, due=due, rubric=rubric)
    course.accepted("grace", create_assignment=new)
    for assistant in ("tom", "uma"):
        course.add(assistant, lms.ROLE_ASSISTANT)
    return course


def hand_in(course: Course, count: int) -> None:
    for number in range(count):
        course.add(f"s{number}", lms.ROLE_STUDENT)
        course.submission(f"s{number}", "A1")


def grade(course: Course, grader: str, *comments: lms.Comment, part: str = "") -> None:
    piece = claim(course, grader, part=part)
    key = {"submission_id": piece.submission_id, "part": part}
    for each in comments:
        piece = claim(course, grader, new_comment=each, **key)
    following = course.accepted(grader, grade_piece=lms.NewPieceGrade(earned=piece.earned, **key)).piece
    if following.submission_id:
        claim(course, grader, submission_id=following.submission_id, part=part, stop=True)


def compared(course: Course) -> dict[str, tuple[object, ...]]:
    return {
        each.deduction.text or each.criterion: (
            each.differs,
            *((one.grader, one.pieces, one.uses or one.mean_hundredths) for one in each.figures),
        )
        for each in statistics(course).comparisons
    }


def test_a_stricter_grader_is_named_only_with_enough_pieces(course: Course) -> None:
    hand_in(course, 12)
    for count in range(1, 7):
        grade(course, "tom", GAP)
        grade(course, "uma")
        assert compared(course) == {
            "": (count > 5, ("Tom", count, 1600), ("Uma", count, 2000)),
            "clarity": (False, ("Tom", count, 800), ("Uma", count, 800)),
            "proof": (count > 5, ("Tom", count, 800), ("Uma", count, 1200)),
            "A gap.": (count > 5, ("Tom", count, count), ("Uma", count, 0)),
        }


def test_a_part_counts_for_its_grader_also_after_somebody_reprices(course: Course) -> None:
    hand_in(course, 2)
    grade(course, "tom", GAP, part="proof")
    grade(course, "uma", part="proof")
    for _piece in range(2):
        grade(course, "grace", part="clarity")
    change = lms.NewCommentChange(comment_id="C1", replacement=comment("A gap.", proof=100))
    course.accepted("grace", change_comment=change)
    assert compared(course) == {
        "proof": (False, ("Tom", 1, 1100), ("Uma", 1, 1200)),
        "A gap.": (False, ("Tom", 1, 1), ("Uma", 1, 0)),
    }


def test_the_work_of_a_team_counts_once(course: Course) -> None:
    teams = lms.NewTeams(assignment_id="A1", teams=[lms.NewTeam(members=["ann", "bob"])])
    course.accepted("grace", set_teams=teams)
    course.submission("ann", "A1")
    hand_in(course, 1)
    grade(course, "tom", comment("Untidy.", clarity=100), GAP, comment("Nice."))
    grade(course, "uma", GAP)
    stats = statistics(course)
    assert (stats.graded, stats.pieces) == (3, 2)
    assert [(each.text, each.uses) for each in stats.frequent_deductions] == [("A gap.", 2), ("Untidy.", 1)]


@pytest.mark.parametrize("shares", [(5, 5), (15, 15), (5, 60), (20, 20, 20, 20)])
def test_equal_graders_are_rarely_said_to_differ(shares: tuple[int, ...]) -> None:
    random, rates = Random(0), (0.02, 0.05, 0.1, 0.2, 0.3, 0.5)
    tests = len(rates) * (len(shares) if len(shares) > 2 else 1)

    def differ(rate: float) -> bool:
        uses = {str(at): [random.random() < rate for _ in range(count)] for at, count in enumerate(shares)}
        return graders_differ(uses, tests)

    assert sum(any(map(differ, rates)) for _assignment in range(200)) <= 10
