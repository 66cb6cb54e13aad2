"""Attendance from a list, several registers, and credit for right answers."""

import json

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.polls.attendance_counts import attendance_counts
from lms_cluster.classroom.privacy.export import own_data
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.polls import CLEAR, ask, close, graded, practice, seen, vote
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.quizzes.quizzing import HOUR
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

PRESENT, ABSENT, EXCUSED = lms.PRESENCE_PRESENT, lms.PRESENCE_ABSENT, lms.PRESENCE_EXCUSED
LAB_A, LAB_B = ({"register_id": "K2", "sections": [name]} for name in "AB")


@pytest.fixture
def labs(course: Course) -> Course:
    course.add("tess", lms.ROLE_ASSISTANT)
    course.add("cem", lms.ROLE_STUDENT)
    course.accepted("grace", set_sections={"usernames": ["ann", "cem", "tess"], "sections": ["A"]})
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    course.accepted("grace", set_register={"name": "Labs", "by_section": True})
    return course


def take(course: Course, *present: str, by: str = "grace", days_ago: int = 0, **more) -> str:
    """Returns the meeting's id, or the reason of the refusal. The day began an hour ago."""
    statuses = [{"student": student, "presence": PRESENT} for student in present]
    day = at(course.now_ms - (1 + 24 * days_ago) * HOUR)
    outcome = course.outcome(by, take_attendance={"day": day, "statuses": statuses, **more})
    return outcome.details.reason or outcome.accepted.item.id


def states(course: Course, meeting: str = "D1", reader: str = "grace") -> dict[str, int]:
    return {
        seat.student: seat.presence
        for seat in course.one(reader, lms.KIND_LECTURE, meeting).lecture.attendees
    }


def counts(course: Course, **wanted):
    with course.classroom.reading():
        return attendance_counts(**wanted)


def column(course: Course, register: str, title: str) -> tuple[str, dict[str, int]]:
    graded(course, register_id=register, title=title)
    id_ = course.one("grace", lms.KIND_REGISTER, register).register.column.assignment_id
    grades = course.get("grace", lms.KIND_GRADE, filter={"assignment_id": id_}).items
    return id_, {item.grade.student: item.grade.points for item in grades}


def test_two_people_and_the_polls_of_a_day_share_one_meeting(labs: Course) -> None:
    assert take(labs) == "D1"
    assert counts(labs) == {}
    assert take(labs, "ann", by="alan") == "D1"
    assert take(labs, "cem", days_ago=1) == "D2"
    vote(labs, "bob", ask(labs), 0)
    assert states(labs) == {"ann": PRESENT, "bob": PRESENT, "cem": ABSENT}
    assert states(labs, reader="cem") == {"cem": ABSENT}
    assert take(labs, days_ago=-1) == "MEETING_IN_FUTURE"


def test_a_delayed_tick_replaces_no_newer_mark_and_loses_no_other_tick(labs: Course) -> None:
    take(labs, statuses=[{"student": "ann", "presence": EXCUSED}])
    take(
        labs, statuses=[{"student": name, "presence": PRESENT, "seen": 0} for name in ("ann", "gone", "bob")]
    )
    assert take(labs, "cem", "gone") == "NO_SUCH_ITEM"
    assert states(labs) == {"ann": EXCUSED, "bob": PRESENT, "cem": ABSENT}
    take(labs, statuses=[{"student": "bob", "presence": ABSENT, "seen": PRESENT}], rest_present=True)
    assert states(labs) == {"ann": EXCUSED, "bob": ABSENT, "cem": PRESENT}


def test_an_assistant_begins_the_lists_of_their_section_and_helps_with_others(labs: Course) -> None:
    assert take(labs, by="tess") == take(labs, by="tess", **LAB_B) == "NOT_OWN_MEETING"
    assert take(labs, "ann", by="tess", **LAB_A) == "D1"
    assert take(labs) == take(labs, "bob", by="tess") == "D2"
    assert take(labs, "cem", by="cem") == "WRONG_ROLE"


def test_each_register_has_its_column_and_nobody_misses_another_sections_meeting(labs: Course) -> None:
    take(labs, "cem")
    take(labs, "ann", days_ago=8, **LAB_A)
    take(labs, "ann", "cem", days_ago=1, **LAB_A)
    take(labs, "bob", **LAB_B)
    assert take(labs, register_id="K2") == "MEETS_BY_SECTION"
    assert take(labs, statuses=[{"student": "ann", "presence": ABSENT}], **LAB_B) == "OTHER_SECTIONS_MEETING"
    assert counts(labs, register=2) == {"ann": (2, 0, 0), "bob": (1, 0, 0), "cem": (1, 1, 0)}
    assert column(labs, "K1", "Attendance") == ("A1", {"ann": 0, "bob": 0, "cem": 10})
    assert column(labs, "K2", "Attendance") == ("A2", {"ann": 10, "bob": 10, "cem": 5})


def test_a_visit_to_another_section_makes_up_for_one_absence_in_that_register(labs: Course) -> None:
    take(labs, "bob")
    for days_ago in (1, 8):
        take(labs, "ann", days_ago=days_ago, **LAB_A)
    visited = take(labs, "ann", "bob", "cem", **LAB_B)
    assert counts(labs) == {"ann": (2, 1, 0), "bob": (2, 0, 0), "cem": (1, 2, 0)}
    assert column(labs, "K2", "Labs")[1] == {"ann": 10, "bob": 10, "cem": 5}
    assert [
        item.id for item in labs.get("cem", lms.KIND_LECTURE).items if item.lecture.attendees[0].made_up
    ] == ["D3"]
    take(labs, statuses=[{"student": "cem", "presence": ABSENT}], **LAB_B)
    assert "cem" not in states(labs, visited)


def test_a_poll_finds_its_register(labs: Course) -> None:
    def register(**more) -> str:
        meeting = seen(labs, "grace", ask(labs, **CLEAR, **more)).lecture_id
        return labs.one("grace", lms.KIND_LECTURE, meeting).lecture.register_name

    labs.accepted("grace", set_register={"name": "Seminars"})
    assert (register(), register(sections=["A"])) == ("Lectures", "Labs")
    assert register(register_id="K3") == register() == "Seminars"
    labs.now_ms += 3 * HOUR
    assert register() == "Lectures"
    labs.now_ms += 24 * HOUR
    take(labs, "ann", register_id="K3")
    assert register() == "Seminars"
    assert register(register_id="K1") == register() == "Lectures"


@pytest.mark.parametrize("first_hour", [16, 18])
def test_the_polls_of_the_evening_join_the_list_of_the_morning(labs: Course, first_hour: int) -> None:
    midnight_ms = labs.now_ms - 7 * HOUR
    take(labs, statuses=[{"student": "cem", "presence": EXCUSED}], day=at(midnight_ms))
    for hour, student in enumerate(("ann", "bob"), start=first_hour):
        labs.now_ms = midnight_ms + hour * HOUR
        vote(labs, student, ask(labs), 0)
    assert counts(labs) == {"ann": (1, 0, 0), "bob": (1, 0, 0), "cem": (0, 0, 1)}


def test_a_poll_does_not_join_the_list_of_last_night(labs: Course) -> None:
    take(labs, "ann", "bob", day=at(labs.now_ms - 23 * HOUR))
    labs.now_ms += 9 * HOUR
    vote(labs, "ann", ask(labs), 0)
    assert counts(labs) == {"ann": (2, 0, 0), "bob": (1, 1, 0), "cem": (0, 2, 0)}


def test_a_register_is_removed_only_without_meetings_that_count(labs: Course) -> None:
    def refusal(**new) -> str:
        return labs.outcome("grace", set_register=new).details.reason

    take(labs, "ann", **LAB_A)
    assert (refusal(name="LABS"), refusal(name=" ")) == ("REGISTER_EXISTS", "INVALID_FIELD")
    assert refusal(register_id="K1", removed=True) == "FIRST_REGISTER_STAYS"
    assert refusal(register_id="K2", removed=True) == "REGISTER_IN_USE"
    labs.accepted("grace", correct_attendance={"lecture_id": "D1", "register_id": "K1"})
    assert not refusal(register_id="K2", removed=True)
    assert (labs.ids("grace", lms.KIND_REGISTER), counts(labs)["ann"]) == (["K1"], (1, 0, 0))


def test_right_answers_count_in_the_last_round_of_polls_that_said_so(course: Course) -> None:
    def poll(number: int, **choices: int) -> str:
        id_ = ask(course, assignment_id="A1", question_number=number)
        for student, choice in choices.items():
            vote(course, student, id_, choice)
        return id_

    practice(
        course, *(lms.QuizQuestion(text=text, points=1, choices=["x", "y"], right=[1]) for text in "ABC")
    )
    assert not seen(course, "ann", poll(1, ann=0, bob=0)).graded
    course.accepted("grace", set_register={"register_id": "K1", "right_percent": 60})
    assert graded(course) == {"ann": 10, "bob": 10}
    course.now_ms += 24 * HOUR
    assert seen(course, "ann", poll(1, ann=0, bob=1)).graded
    poll(1, ann=1, bob=0)
    poll(2, ann=1)
    close(course, poll(3, ann=0, bob=1), show_answer=True)
    assert not seen(course, "ann", poll(3, ann=1)).graded
    assert not seen(course, "ann", ask(course)).graded
    # The second lecture earns 40%, and 20% for each right answer.
    assert graded(course) == {"ann": 9, "bob": 8}
    course.now_ms += 24 * HOUR
    poll(1, ann=0)
    assert graded(course, free_absences=1) == {"ann": 9, "bob": 8}


def test_the_export_an_erasure_and_a_new_term_follow_the_registers(labs: Course) -> None:
    take(labs, "ann", "bob", **LAB_A)
    take(labs, "cem")
    with labs.classroom.reading():
        rows = json.loads(own_data(principal_of(token("bob")), labs.now_ms))["attendance"]
    assert [(row["register"], row["presence"]) for row in rows] == [
        ("Labs", "present"),
        ("Lectures", "absent"),
    ]
    erase(labs, "bob")
    assert counts(labs).keys() == states(labs).keys() == {"ann", "cem"}
    copies = [
        {"assignment_id": column(labs, register, title)[0], "due": at(labs.now_ms + HOUR)}
        for register, title in (("K1", "Lectures"), ("K2", "Labs"))
    ]
    labs.accepted("grace", start_term={"name": "Spring", "starts": at(labs.now_ms), "assignments": copies})
    assert (counts(labs), counts(labs, past_term=1)["ann"]) == ({}, (1, 1, 0))
    labs.add("dee", lms.ROLE_STUDENT)
    labs.accepted("grace", set_sections={"usernames": ["dee"], "sections": ["A"]})
    assert take(labs, "dee", **LAB_A) == "D3"
    assert column(labs, "K2", "Other") == ("A4", {"dee": 10})
