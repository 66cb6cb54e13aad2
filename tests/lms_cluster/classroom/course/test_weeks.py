"""Weeks: who knows an unpublished item, and what a publication does."""

from typing import Any
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.api.calendars import calendar_of
from lms_cluster.classroom.course.term_dates import move_dates
from lms_cluster.classroom.permissions import principal_of
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.classroom.course.planning import (
    DUE,
    HOUR_MS,
    NOW,
    TASK,
    build,
    known_to,
    material,
    wait,
)
from tests.lms_cluster.course import START_MS, Course, at, token

pytestmark = pytest.mark.slow


def schedule(course: Course, author: str = "grace") -> None:
    course.accepted(author, publish_week={"week_id": "W1", "at": at(course.now_ms + HOUR_MS)})


def events(course: Course, username: str) -> list[int]:
    return [event.kind for event in course.events(username)]


def test_for_students_the_course_looks_as_if_the_week_did_not_exist(course: Course) -> None:
    def known() -> list[object]:
        with course.classroom.reading():
            calendar = calendar_of(principal_of(token("ann")), course.now_ms)
        return [known_to(course, "ann"), calendar]

    course.accepted("grace", set_grade_weights={"groups": [{"name": "All", "weight": 100}]})
    # Time alone changes a student's days without activity, so the same moments are compared.
    waits, without_week = (0, 60, 20), {}
    for hours in waits:
        course.now_ms += hours * HOUR_MS
        without_week[course.now_ms] = known()
    course.now_ms = START_MS
    build(course)
    # A client that does not know the week cannot publish the assignment by a change.
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": TASK | {"points": 2}})
    for hours in waits:
        wait(course, hours)
        assert known() == without_week[course.now_ms]
    course.accepted("grace", withdraw_assignment={"assignment_id": "A1"})
    assert known() == without_week[course.now_ms]


@pytest.mark.parametrize(
    ("author", "write"),
    [
        ("ann", {"submit": {"assignment_id": "A1", "text": "Early."}}),
        ("ann", {"answer_quiz": {"assignment_id": "A2", "attempt": 1, "choices": [0]}}),
        ("ann", {"start_thread": thread_writes.personal_message(assignment_id="A1", text="Ill.", due=DUE)}),
        ("grace", {"grade": {"assignment_id": "A1", "student": "ann", "points": 1}}),
        ("grace", {"set_teams": {"assignment_id": "A1", "team_max": 2}, "version": 14}),
        ("grace", {"announce": {"without_work": "A1", "text": "Hurry."}}),
    ],
)
def test_no_write_tells_a_student_of_an_unpublished_assignment(
    course: Course, author: str, write: dict[str, Any]
) -> None:
    build(course)
    assert course.refused(author, **write).reason == "UNPUBLISHED"


@pytest.mark.parametrize("is_scheduled", [False, True])
def test_one_publication_is_one_event_with_the_items_in_their_order(
    course: Course, is_scheduled: bool
) -> None:
    build(course)
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": TASK | {"title": "Lab"}})
    course.accepted("grace", change_week={"week_id": "W1", "item_ids": ["A2", "P1", "A1"]})
    if is_scheduled:
        schedule(course)
    else:
        course.accepted("grace", publish_week=NOW)
    wait(course, 1)
    wait(course, 1)
    (event,) = course.events("ann")
    assert [each.title for each in event.item.week.published] == ["Check", "Zeppelin", "Lab"]
    assert course.one("ann", lms.KIND_MATERIAL, "M1").material.placement.week_title == "Airships"
    assert not course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.changes
    course.submission("ann", "A1")
    assert course.refused("grace", publish_week=NOW).reason == "NOTHING_UNPUBLISHED"


def test_not_yet_cancels_the_time_and_a_passed_due_date_prevents_the_publication(course: Course) -> None:
    build(course)
    schedule(course)
    course.accepted("grace", publish_week={"week_id": "W1"})
    wait(course, 2)
    schedule(course)
    wait(course, 80)
    assert (events(course, "ann"), events(course, "grace")) == ([], [lms.EVENT_KIND_WEEK_STOPPED])
    assert course.refused("grace", publish_week=NOW).reason == "DUE_BEFORE_PUBLICATION"
    assert course.refused("grace", change_week={"week_id": "W1", "delete": True}).reason == "WEEK_NOT_EMPTY"


def test_no_order_of_commands_schedules_an_assignment_for_after_its_due_date(course: Course) -> None:
    def refusal(**command: Any) -> str:
        return course.refused("grace", **command).reason

    course.accepted("grace", publish_week={"week_id": "W1", "at": at(START_MS + 80 * HOUR_MS)})
    assert refusal(create_assignment=TASK | {"awaited_week_id": "W1"}) == "DUE_BEFORE_SCHEDULE"
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": "W2"})
    assert refusal(change_week={"week_id": "W1", "item_ids": ["A1"]}) == "DUE_BEFORE_SCHEDULE"
    course.accepted("grace", publish_week={"week_id": "W2", "at": at(START_MS + 9 * HOUR_MS)})
    earlier = {"assignment_id": "A1", "assignment": TASK | {"due": at(START_MS + HOUR_MS)}}
    assert refusal(change_assignment=earlier) == "DUE_BEFORE_SCHEDULE"
    course.accepted("grace", publish_week={"week_id": "W2"})
    own = {"item_id": "A1", "state": lms.PUBLICATION_STATE_SCHEDULED, "at": at(START_MS + 9 * HOUR_MS)}
    course.accepted("grace", set_publication={"items": [own]})
    assert refusal(change_assignment=earlier) == "DUE_BEFORE_SCHEDULE"
    later = {"scheduled_id": "P1", "at": at(START_MS + 80 * HOUR_MS)}
    assert refusal(change_schedule=later) == "DUE_BEFORE_SCHEDULE"
    # Its own time comes first, so the week's does not matter.
    course.accepted("grace", change_week={"week_id": "W1", "item_ids": ["A1"]})


@pytest.mark.parametrize(("own_hours", "week_hours"), [(9, 80), (80, 9)])
def test_nothing_is_on_hold_if_the_earlier_of_two_times_publishes_it(
    course: Course, own_hours: int, week_hours: int
) -> None:
    course.accepted("grace", publish_week={"week_id": "W1", "at": at(START_MS + week_hours * HOUR_MS)})
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": "W2"})
    own = {"item_id": "A1", "state": lms.PUBLICATION_STATE_SCHEDULED, "at": at(START_MS + 9 * HOUR_MS)}
    course.accepted("grace", set_publication={"items": [own]})
    course.accepted("grace", change_week={"week_id": "W1", "item_ids": ["A1"]})
    course.accepted("grace", change_schedule={"scheduled_id": "P1", "at": at(START_MS + own_hours * HOUR_MS)})
    week, item = course.one("grace", lms.KIND_WEEK, "W1"), course.one("grace", lms.KIND_SCHEDULED, "P1")
    assert (week.week.stopped, item.scheduled.stopped) == (False, False)
    wait(course, 10)
    course.submission("ann", "A1")


def test_an_assistant_needs_both_permissions_also_at_the_scheduled_time(course: Course) -> None:
    build(course)
    course.add("tom", lms.ROLE_ASSISTANT)
    both = [lms.PERMISSION_MATERIALS, lms.PERMISSION_ASSIGNMENTS]
    course.accepted("root", change_staff={"username": "tom", "allow": both})
    schedule(course, "tom")
    course.accepted("root", change_staff={"username": "tom", "forbid": [lms.PERMISSION_ASSIGNMENTS]})
    assert course.refused("tom", publish_week=NOW).reason == "NOT_ALLOWED"
    assert course.one("grace", lms.KIND_WEEK, "W1").week.stopped
    wait(course, 1)
    assert events(course, "ann") == []


def test_a_solution_in_the_week_of_its_assignment_is_put_on_hold(course: Course) -> None:
    build(course)
    solution = material(course, text="42", awaited_week_id="W1")
    solution.version.material.title = "Zeppelin lab solutions"
    course.accepted("grace", schedule_material=solution)
    schedule(course)
    wait(course, 1)
    wait(course, 1)
    assert course.ids("ann", lms.KIND_MATERIAL) == ["M1"]
    assert course.one("grace", lms.KIND_SCHEDULED, "P2").scheduled.awaited_id == "A1"


@pytest.mark.parametrize(("has_students", "week_of_task"), [(False, "W1"), (True, "W2")])
def test_a_solution_is_also_held_before_anybody_can_see_its_assignment(
    course: Course, has_students: bool, week_of_task: str
) -> None:
    if not has_students:
        course.accepted("grace", start_term={"name": "Spring", "starts": at(course.now_ms)})
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": week_of_task})
    solution = material(course, text="42", awaited_week_id="W1")
    solution.version.material.title = "Zeppelin lab solutions"
    course.accepted("grace", schedule_material=solution)
    schedule(course)
    wait(course, 1)
    if week_of_task == "W2":
        course.now_ms += 1
        course.accepted("grace", publish_week={"week_id": "W2", "now": True})
    wait(course, 1)
    assert course.ids("grace", lms.KIND_MATERIAL) == []
    assert events(course, "grace").count(lms.EVENT_KIND_SCHEDULED_STOPPED) == 1

    course.accepted("grace", change_schedule={"scheduled_id": "P1", "at": at(START_MS - HOUR_MS)})
    wait(course, 1)
    assert course.ids("grace", lms.KIND_MATERIAL) == ["M1"]


@pytest.mark.parametrize("was_published", [False, True])
def test_a_new_term_keeps_the_week_but_not_its_time(course: Course, was_published: bool) -> None:
    build(course)
    schedule(course)
    wait(course, int(was_published))
    copies = [{"assignment_id": id_, "due": DUE, "cutoff": DUE} for id_ in ("A1", "A2")]
    course.accepted(
        "grace", start_term={"name": "Spring", "starts": at(course.now_ms), "assignments": copies}
    )
    course.add("nina", lms.ROLE_STUDENT)
    wait(course, 2)
    if not was_published:
        assert course.ids("nina", lms.KIND_ASSIGNMENT) + course.ids("nina", lms.KIND_MATERIAL) == []
        course.accepted("grace", publish_week=NOW)
        assert course.ids("ann", lms.KIND_ASSIGNMENT) + course.ids("ann", lms.KIND_MATERIAL) == []
    placements = [course.one("nina", lms.KIND_MATERIAL, "M1").material.placement]
    placements += [each.assignment.placement for each in course.get("nina", lms.KIND_ASSIGNMENT).items]
    assert [(each.week_title, each.position) for each in placements] == [("Airships", n) for n in (1, 2, 3)]


def test_weights_and_rules_for_an_unpublished_assignment_change_nothing_for_students(course: Course) -> None:
    def define(extra_ids: list[str], weight: int = 5) -> list[object]:
        groups = [
            {"name": "Labs", "weight": 100, "assignment_ids": ["A1"]},
            {"name": "Extra", "weight": weight, "extra_credit": True, "assignment_ids": extra_ids},
        ]
        curve = {"kind": lms.RULE_KIND_CURVE, "amount": 100, "work": {"assignment_ids": extra_ids}}
        course.accepted("grace", set_grade_weights={"groups": groups, "rules": {"rules": [curve]}})
        return [course.one("ann", lms.KIND_PROGRESS, "ann"), events(course, "ann")]

    for id_ in ("A1", "A2"):
        course.accepted("grace", create_assignment=TASK)
        course.grade(course.submission("ann", id_), points=1)
        course.release(id_)
    before = define(["A2"])
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": "W1"})
    assert define(["A2", "A3"]) == before
    define(["A2", "A3"], weight=6)
    assert events(course, "ann").count(lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED) == 2


def test_in_a_new_term_an_unpublished_assignment_is_not_counted_and_opens_with_its_week(
    course: Course,
) -> None:
    course.accepted("grace", create_assignment=TASK | {"awaited_week_id": "W1"})
    term = lms.NewTerm(name="Spring", starts=at(course.now_ms), move_weeks=20)
    with course.classroom.reading():
        move_dates(term, ZoneInfo("UTC"))
    course.accepted("grace", start_term=term)
    course.add("nina", lms.ROLE_STUDENT)
    counts = [course.one(name, lms.KIND_TERM, "2").term.assignments for name in ("grace", "nina")]
    course.accepted("grace", publish_week=NOW)
    access = course.one("nina", lms.KIND_ASSIGNMENT, "A2").assignment.access
    assert (counts, access) == ([1, 0], lms.ACCESS_OPEN)
