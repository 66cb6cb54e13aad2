"""Due dates of sections, together with extensions, teams, reminders and changes of section."""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.course.reminders import due_reminders
from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

DAY = 86_400_000


def day(number: float) -> int:
    return START_MS + round(number * DAY)


@pytest.fixture
def labs(course: Course) -> Course:
    """A1 is due on day 2 and closes on day 4; for Bob's section on days 5 and 7."""
    course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["A"]})
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    late = {"percent": 10, "interval_seconds": 86_400}
    new = {"title": "Lab", "points": 10, "due": at(day(2)), "cutoff": at(day(4)), "late": late}
    course.accepted("grace", create_assignment=new)
    assert set_due(course, "B", 5).changed == 1
    return course


def set_due(course: Course, section: str, due: float) -> lms.PostResponse:
    new = {"assignment_id": "A1", "sections": [section], "due": at(day(due)), "cutoff": at(day(due + 2))}
    return course.accepted("grace", set_section_due=new)


def dates(course: Course, student: str) -> tuple[float, float, str]:
    """The days of the student's due date and cut-off, and the section that gives them."""
    seen = course.one(student, lms.KIND_ASSIGNMENT, "A1").assignment
    due_ms = max(seen.due.ToMilliseconds(), seen.extended_due.ToMilliseconds())
    return (
        (due_ms - START_MS) / DAY,
        (max(due_ms, seen.cutoff.ToMilliseconds()) - START_MS) / DAY,
        seen.due_section,
    )


def extend(course: Course, student: str, due: float) -> None:
    course.accepted("grace", grant_extension={"assignment_id": "A1", "student": student, "due": at(day(due))})


def test_a_section_has_its_own_due_date_and_cutoff_until_it_gets_the_common_date_again(labs: Course) -> None:
    assert (dates(labs, "ann"), dates(labs, "bob")) == ((2, 4, ""), (5, 7, "B"))
    labs.now_ms = day(5.5)
    assert labs.refused("ann", submit={"assignment_id": "A1", "text": "x"}).reason == "CLOSED"
    assert labs.one("bob", lms.KIND_SUBMISSION, labs.submission("bob", "A1")).submission.late_percent == 10
    set_due(labs, "B", 2)
    assert dates(labs, "bob") == (2, 4, "")
    earlier = {"assignment_id": "A1", "sections": ["B"], "due": at(day(1))}
    assert labs.refused("grace", set_section_due=earlier).violations[0].reason == "SECTION_DUE_EARLIER"


def test_the_latest_of_the_extension_and_all_sections_counts(labs: Course) -> None:
    extend(labs, "bob", 3)
    assert dates(labs, "bob") == (5, 7, "B")
    extend(labs, "bob", 6)
    assert dates(labs, "bob") == (6, 7, "")
    set_due(labs, "A", 8)
    labs.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["A", "B"]})
    assert dates(labs, "bob") == (8, 10, "A")


def test_a_team_has_the_latest_date_of_its_sections_and_keeps_it_for_its_work(labs: Course) -> None:
    labs.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    assert dates(labs, "ann") == (5, 7, "B")
    labs.now_ms = day(4.5)
    labs.submission("bob", "A1")
    labs.accepted("grace", set_teams={"assignment_id": "A1", "team_max": 1})
    assert [item.submission.late for item in labs.get("grace", lms.KIND_SUBMISSION).items] == [False, False]
    assert dates(labs, "ann") == (5, 7, "B")


def test_an_invitation_to_a_team_gives_no_later_date(labs: Course) -> None:
    labs.accepted("grace", set_teams={"assignment_id": "A1", "team_max": 2})
    labs.accepted("ann", change_team_membership={"assignment_id": "A1", "invited": ["bob"]})
    assert dates(labs, "ann") == (2, 4, "")


def test_a_change_of_section_makes_no_work_late(labs: Course) -> None:
    labs.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    labs.now_ms = day(4.5)
    labs.submission("bob", "A1")
    labs.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["A"]})
    assert [item.submission.late for item in labs.get("grace", lms.KIND_SUBMISSION).items] == [False, False]


@pytest.mark.parametrize("usernames", [["ann", "bob"], ["bob", "ann"]])
def test_a_team_that_leaves_two_sections_at_once_keeps_the_later_date(
    labs: Course, usernames: list[str]
) -> None:
    set_due(labs, "A", 3)
    labs.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    labs.now_ms = day(2.5)
    labs.accepted("grace", set_sections={"usernames": usernames, "sections": ["C"]})
    assert dates(labs, "ann") == dates(labs, "bob") == (5, 5, "")
    assert len(labs.get("grace", lms.KIND_EXTENSION).items) == 2


def test_a_new_date_changes_the_penalties_of_existing_grades(labs: Course) -> None:
    labs.now_ms = day(3.5)
    assert labs.grade(labs.submission("ann", "A1"), points=10).item.grade.late_percent == 20
    labs.release("A1")
    assert set_due(labs, "A", 3).effects.released_grades == 1
    assert labs.one("ann", lms.KIND_GRADE, "S1").grade.late_percent == 10


@pytest.mark.parametrize("extension", [None, 3])
def test_each_student_is_reminded_once_of_their_own_date(labs: Course, extension: int | None) -> None:
    if extension:
        extend(labs, "bob", extension)
    for now in (1.5, 1.6, 2.5, 4.5, 4.6):
        labs.now_ms = day(now)
        with labs.classroom.reading():
            due = due_reminders(labs.now_ms)
        for assignment, student in due:
            labs.accepted("", remind_of_due={"assignment_id": assignment, "student": student})
    for student, when in (("ann", 1.5), ("bob", 4.5)):
        events = [each for each in labs.events(student) if each.kind == lms.EVENT_KIND_DUE_SOON]
        assert [each.time.ToMilliseconds() for each in events] == [day(when)]


def test_the_cutoff_keeps_its_time_of_day_across_the_change_to_summer_time(labs: Course) -> None:
    zone = ZoneInfo("Europe/Berlin")
    due = datetime.fromtimestamp(day(2) / 1000, zone).replace(month=3, day=27)
    new = lms.NewSectionDue(assignment_id="A1", sections=["B"], due=due)
    prepare = COMMANDS["set_section_due"].prepare
    assert prepare is not None
    with labs.classroom.reading():
        prepare(new, zone)
    assert new.cutoff.ToDatetime(zone) == due.replace(day=29)
