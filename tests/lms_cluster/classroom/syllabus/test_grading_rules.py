"""Letters, extra credit, the best attempt, exams on paper, and who is falling behind."""

from fractions import Fraction
from itertools import combinations
from random import Random

import pytest

from lms_cluster.classroom.gradebook.course_total import Result, course_total
from lms_cluster.classroom.gradebook.letters import letter_for
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.selection.reading import selected
from tests.lms_cluster.classroom.standing.late_days import publish, set_budget
from tests.lms_cluster.classroom.syllabus.grading_rules import exam, record, scale
from tests.lms_cluster.course import TUTOR, Course, at

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("percent", "exact", "rounded"),
    [
        (10_400, "A", "A"),
        (9_000, "A", "A"),
        (8_999, "B", "A"),
        (8_950, "B", "A"),
        (8_949, "B", "B"),
        (0, "F", "F"),
    ],
)
def test_a_border_belongs_to_the_higher_letter(percent: int, exact: str, rounded: str) -> None:
    borders = ("A", 9_000), ("B", 8_000), ("F", 0)
    assert letter_for(percent, scale(*borders)) == exact
    assert letter_for(percent, scale(*borders, rounded=True)) == rounded


@pytest.mark.parametrize(
    "wrong",
    [
        scale(("A", 9_000), ("B", 8_000)),
        scale(("B", 8_000), ("A", 9_000), ("F", 0)),
        scale(("A", 1), ("A", 0)),
        scale(("", 0)),
        scale(("A", 90_000), ("F", 0)),
    ],
)
def test_a_scale_gives_every_total_exactly_one_letter(course: Course, wrong: lms.LetterScale) -> None:
    assert course.refused("grace", set_course_rules={"letters": wrong}).reason == "INVALID_FIELD"


def test_a_student_has_the_letter_of_released_grades(course: Course) -> None:
    task = publish(course)
    course.accepted("grace", set_course_rules={"letters": scale(("pass", 5_000), ("fail", 0))})
    set_budget(course, 2)
    course.accepted(
        "grace", set_grade_weights={"groups": [{"name": "All", "weight": 100, "assignment_ids": [task]}]}
    )
    record(course, task, "ann", points=50)
    assert "pass" not in str(course.one("ann", lms.KIND_PROGRESS, "ann"))
    assert course.one("grace", lms.KIND_PROGRESS, "ann").progress.draft_total.letter == "pass"
    course.release(task)
    assert course.one("ann", lms.KIND_PROGRESS, "ann").progress.total.letter == "pass"


def test_extra_credit_adds_its_share_and_never_lowers_a_total() -> None:
    random = Random(1)
    for _ in range(300):
        maxima = {number: random.choice((500, 1_000, 2_000)) for number in (2, 3, 4)}
        weight, drop = random.randint(1, 5), random.randint(0, 2)
        groups = [
            lms.GradeGroup(weight=100, assignment_ids=["A1"]),
            lms.GradeGroup(
                weight=weight, assignment_ids=["A2", "A3", "A4"], drop_lowest=drop, extra_credit=True
            ),
        ]
        base = random.randint(0, 10_000)
        results, totals = {1: Result(base, 0, 10_000, excused=False)}, []
        for number, maximum in maxima.items():
            totals.append(course_total(groups, results, extra_credit=maxima).percent_hundredths)
            results[number] = Result(random.randint(0, maximum + 200), 0, maximum, excused=False)
        totals.append(course_total(groups, results, extra_credit=maxima).percent_hundredths)
        share = max(
            Fraction(sum(results[each].score for each in kept), sum(maxima[each] for each in kept))
            for kept in combinations(maxima, 3 - drop)
        )
        assert totals == sorted(totals)
        assert (totals[0], totals[-1]) == (base, int(base + 100 * weight * min(1, share) + Fraction(1, 2)))


def test_every_attempt_is_graded_and_the_best_one_counts_everywhere(course: Course) -> None:
    task = publish(course, best_attempt=True)
    first, second = course.submission("ann", task), course.submission("ann", task)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == [first, second]
    course.grade(second, 60)
    course.release(task)
    course.grade(first, 80)
    assert not course.one("ann", lms.KIND_GRADE, second).grade.outdone, "a draft must not show"
    counts = course.one("grace", lms.KIND_ASSIGNMENT, task).assignment
    assert (counts.graded, counts.drafts, course.release(task).released) == (1, 1, 1)
    assert course.one("ann", lms.KIND_GRADE, second).grade.outdone
    assert course.one("grace", lms.KIND_STATISTICS, task).statistics.scores_hundredths == [8_000]
    regrade = course.accepted("ann", request_regrade={"assignment_id": task, "reason": "Page 2."})
    assert regrade.item.regrade.submission_id == first
    row = lms.ImportedGrade(assignment_id=task, student="ann", submission_id=first, version=1, points=50)
    course.accepted("grace", import_grades={"grades": [row]})
    assert course.one("grace", lms.KIND_STATISTICS, task).statistics.scores_hundredths == [6_000]


def test_an_exam_on_paper_takes_no_work_and_is_never_missing(course: Course) -> None:
    for rule in ({"attempts_max": 1}, {"best_attempt": True}, {"cutoff": at(course.now_ms + DAY_MS)}):
        refusal = course.refused("grace", create_assignment=exam(course, HOUR_MS, **rule))
        assert [each.field for each in refusal.violations] == [*rule]
    task = course.accepted("grace", create_assignment=exam(course, -HOUR_MS)).item.id
    assert course.refused("ann", submit={"assignment_id": task, "text": "Mine."}).reason == "ON_PAPER"
    assert course.one("grace", lms.KIND_STATISTICS, task).statistics.missing == 0
    assert course.one("ann", lms.KIND_PROGRESS, "ann").progress.assignments == 0
    assert not selected(course, behind={}).rows


@pytest.mark.parametrize(
    ("question", "expected"),
    [
        ("When is the midterm?", "takes place"),
        ("what day is the midterm exam", "takes place"),
        ("When is A1 due?", "Nothing is handed in"),
        ("Can I hand in A2 late?", "Free late days are spent before the penalty begins, at most 2."),
        ("How many attempts do I have for A2?", "the best attempt counts"),
        ("When is the midterm review session?", None),
        ("When is the final exam?", None),
    ],
)
def test_the_tutor_knows_the_rules(course: Course, question: str, expected: str | None) -> None:
    set_budget(course, 5, 2)
    course.accepted("grace", create_assignment=exam(course, DAY_MS))
    publish(course, best_attempt=True)
    with course.classroom.reading():
        answer = answer_logistics(question, course.now_ms)
    assert answer is None if expected is None else answer is not None and expected in answer.text


def test_missing_work_and_activity_follow_the_rules_of_the_course(course: Course) -> None:
    for name in ("cleo", "dan", "eve"):
        course.add(name, lms.ROLE_STUDENT)
    task, bonus = publish(course, 0), publish(course, 0)
    groups = [
        lms.GradeGroup(name="All", weight=100, assignment_ids=[task]),
        lms.GradeGroup(name="Bonus", weight=2, assignment_ids=[bonus], extra_credit=True),
    ]
    course.accepted("grace", set_grade_weights={"groups": groups})
    course.now_ms += 10 * DAY_MS
    course.grade(course.submission("ann", task), 59)
    record(course, task, "bob", points=0)
    record(course, task, "cleo", excused=True)
    extension = lms.NewExtension(assignment_id=task, student="dan", due=at(course.now_ms + 9 * DAY_MS))
    course.accepted("grace", grant_extension=extension)

    course.question("cleo", TUTOR)
    rows = selected(course).rows
    assert {row.username: row.missing for row in rows if row.missing} == {"bob": 1, "eve": 1}
    quiet = [row.username for row in rows if row.inactive_days >= 9]
    assert quiet == ["bob", "cleo", "dan", "eve"], "a question would show who has asked it"
