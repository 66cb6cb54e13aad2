"""Late penalties by the hour and in steps, and the course's default."""

from random import Random
from typing import Any

import pytest

from lms_cluster.classroom.deadlines.due_dates import LatePolicy
from lms_cluster.classroom.questions.logistics_answers import LogisticsAnswers
from lms_cluster.classroom.times import DAY_MS, HOUR_MS, changes_in, utc_offset_changes
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.assignments.summer_time import BERLIN, SUMMER_ENDS_MS
from tests.lms_cluster.classroom.standing.late_days import set_budget
from tests.lms_cluster.course import START_MS, Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

MINUTE_MS, DAY = 60_000, 24 * 60
DUE_MS = START_MS + HOUR_MS
HOURLY = lms.LatePolicy(percent=5, interval_seconds=3_600)


def in_steps(*steps: tuple[int, int], **more: Any) -> lms.LatePolicy:
    listed = [lms.LateStep(after_minutes=minutes, percent=percent) for minutes, percent in steps]
    return lms.LatePolicy(steps=listed, **more)


THIRDS = in_steps((59, 33), (DAY, 67), (2 * DAY, 100))


def project(**more: Any) -> lms.NewAssignment:
    return lms.NewAssignment(**{"title": "Project", "points": 30, "due": at(DUE_MS)} | more)


def publish(course: Course, **more: Any) -> str:
    return course.accepted("grace", create_assignment=project(**more)).item.id


def change(course: Course, task: str, **more: Any) -> lms.PostResponse:
    version = course.one("grace", lms.KIND_ASSIGNMENT, task).assignment.version
    new = lms.NewAssignmentChange(assignment_id=task, version=version, assignment=project(**more))
    return course.accepted("grace", change_assignment=new)


def policy_of(course: Course, task: str) -> lms.LatePolicy:
    return course.one("grace", lms.KIND_ASSIGNMENT, task).assignment.late


def random_policy(random: Random) -> lms.LatePolicy:
    minimum, count = random.choice((0, 0, 40)), random.randint(0, 4)
    if not count:
        seconds = 60 * random.choice((30, 60, 12 * 60, DAY))
        return lms.LatePolicy(percent=random.randint(1, 9), interval_seconds=seconds, minimum_percent=minimum)
    minutes = sorted(random.sample((0, 15, 60, DAY, DAY + 60, 2 * DAY, 3 * DAY), count))
    percents = sorted(random.sample(range(1, 101), count))
    return in_steps(*zip(minutes, percents, strict=True), minimum_percent=minimum)


def plain_percent(policy: lms.LatePolicy, minutes_late: int) -> int:
    """Follows the clock minute by minute."""
    lost, steps = 0, {step.after_minutes: step.percent for step in policy.steps}
    for minute in range(minutes_late):
        if steps:
            lost = steps.get(minute, lost)
        elif 60 * minute % policy.interval_seconds == 0:
            lost += policy.percent
    return min(lost, 100 - policy.minimum_percent)


@pytest.mark.parametrize("seed", seeds(20))
def test_grades_follow_a_plain_calculation(course: Course, seed: int) -> None:
    random = Random(seed)
    set_budget(course, 100)
    for _ in range(50):
        due_ms = course.now_ms // MINUTE_MS * MINUTE_MS + HOUR_MS
        policy, free_days, points = random_policy(random), random.choice((0, 0, 1, 2)), random.randint(0, 30)
        course.accepted("grace", set_course_rules={"late": policy})
        settings = {"due": at(due_ms), "late_days_max": free_days}
        task = publish(course, **settings)
        minutes = random.randint(0, 3) * DAY + random.choice((0, 15, 60)) + random.randint(0, 1)
        course.now_ms = due_ms + minutes * MINUTE_MS + random.choice((0, 59_000))
        work = course.submission("ann", task)
        course.grade(work, points)
        if random.random() < 0.3:
            policy = random_policy(random)
            change(course, task, title="Changed", late=policy, **settings)
        if random.random() < 0.3:
            minutes -= DAY
            extension = {"assignment_id": task, "student": "ann", "due": at(due_ms + DAY_MS)}
            course.accepted("grace", grant_extension=extension)
        percent, days = min(
            (plain_percent(policy, minutes - days * DAY), days) for days in range(free_days + 1)
        )
        score = max(100 * points - 30 * percent, min(100 * points, 30 * policy.minimum_percent))
        grade = course.one("grace", lms.KIND_GRADE, work).grade
        found = grade.late_percent, grade.late_days, 100 * points - grade.deducted_hundredths
        assert found == (percent, days, score), (policy, minutes, free_days)


def test_a_step_of_whole_days_follows_the_clock_when_summer_time_ends() -> None:
    policy, due_ms = LatePolicy(50, DAY_MS, steps=[(0, 10), (120, 20), (DAY, 50)]), SUMMER_ENDS_MS - HOUR_MS
    with utc_offset_changes(lambda: changes_in(BERLIN, SUMMER_ENDS_MS + DAY_MS)):
        lost = [policy.percent_lost(due_ms + hours * HOUR_MS, due_ms) for hours in (1, 2, 3, 25, 26)]
    assert lost == [10, 10, 20, 20, 50]


def test_only_new_assignments_that_accept_late_work_get_the_default(course: Course) -> None:
    earlier = publish(course)
    course.accepted("grace", set_course_rules={"late": THIRDS})
    set_budget(course, 2)
    change(course, earlier, title="Renamed")
    exempt = [publish(course, late={}), publish(course, on_paper=True), publish(course, cutoff=at(DUE_MS))]
    own, usual = publish(course, late=HOURLY), publish(course)
    assert not course.accepted("grace", set_course_rules={"late": {}}).item.course_rules.HasField("late")
    assert [policy_of(course, task).percent for task in (earlier, *exempt, publish(course))] == [0] * 5
    assert (policy_of(course, own), policy_of(course, usual).steps) == (HOURLY, THIRDS.steps)


def test_a_new_term_keeps_the_default_and_each_assignments_own_penalty(course: Course) -> None:
    tasks = publish(course), publish(course, late=THIRDS)
    course.accepted("grace", set_course_rules={"late": HOURLY})
    copies = [{"assignment_id": task, "due": at(DUE_MS)} for task in tasks]
    course.accepted("grace", start_term={"name": "Spring", "starts": at(START_MS), "assignments": copies})
    assert (policy_of(course, "A3").percent, policy_of(course, "A4").steps) == (0, THIRDS.steps)
    assert policy_of(course, publish(course)) == HOURLY


@pytest.mark.parametrize("keeps_unknown_fields", [False, True])
def test_a_released_client_keeps_steps_unless_it_sets_a_rate(
    course: Course, keeps_unknown_fields: bool
) -> None:
    task = publish(course, late=THIRDS)
    read = policy_of(course, task)
    assert (read.percent, read.interval_seconds) == (100, 366 * 86_400)
    if not keeps_unknown_fields:
        read.ClearField("steps")
    assert change(course, task, title="Renamed", late=read).item.assignment.changes[-1].fields == ["title"]
    read.minimum_percent = 40
    assert change(course, task, late=read).item.assignment.late.steps == THIRDS.steps
    read.percent, read.interval_seconds, read.minimum_percent = 5, 3_600, 0
    assert change(course, task, late=read).item.assignment.late == HOURLY


def test_a_changed_step_recalculates_an_imported_grade(course: Course) -> None:
    task = publish(course, late=THIRDS)
    course.now_ms = DUE_MS + 2 * HOUR_MS
    work = course.submission("ann", task)
    row = lms.ImportedGrade(assignment_id=task, student="ann", submission_id=work, score_hundredths=1_010)
    course.accepted("grace", import_grades={"grades": [row]})
    change(course, task, late=in_steps((0, 10), (2 * DAY, 100)))
    grade = course.one("grace", lms.KIND_GRADE, work).grade
    assert (grade.points, grade.deducted_hundredths) == (20, 300)


def test_steps_must_rise_within_their_limits(course: Course) -> None:
    for wrong in (
        in_steps((0, 20), (60, 20)),
        in_steps((60, 10), (60, 20)),
        in_steps((0, 0)),
        in_steps((0, 101)),
        in_steps((367 * DAY, 10)),
        in_steps((0, 10), percent=5, interval_seconds=3_600),
        in_steps(*((number, number) for number in range(1, 12))),
    ):
        for write in ({"create_assignment": project(late=wrong)}, {"set_course_rules": {"late": wrong}}):
            assert course.refused("grace", **write).violations[0].field.startswith("late.steps")


def test_an_entry_of_earlier_rules_is_still_refused_an_empty_policy(course: Course) -> None:
    command = course.command("grace", create_assignment=project(late={}))
    command.version = 13
    assert course.apply(command)[0].HasField("refused")


def test_the_tutor_states_each_step(course: Course) -> None:
    publish(course, late=THIRDS)
    with course.classroom.reading():
        answer = LogisticsAnswers(course.now_ms).answer("What is the late penalty for A1?")
    assert answer.citations[0].quote.splitlines()[1:] == [
        "Work that is more than 59 min late loses 33 % in all.",
        "Work that is more than a day late loses 67 % in all.",
        "Work that is more than 2 days late loses 100 % in all.",
    ]


def test_each_member_of_a_team_reaches_the_step_after_their_own_late_days(course: Course) -> None:
    set_budget(course, 1)
    course.accepted("grace", grant_late_days={"student": "ann", "days": 1})
    task = publish(course, late=THIRDS)
    course.accepted("grace", set_teams={"assignment_id": task, "teams": [{"members": ["ann", "bob"]}]})
    course.now_ms = DUE_MS + 2 * DAY_MS + 2 * HOUR_MS
    grade = {"submission_id": course.submission("ann", task), "points": 30}
    graded = course.accepted("grace", grade_team={"grade": grade}).items
    assert [item.grade.late_percent for item in graded] == [33, 67]
