"""Assistants and sections: who is in which, and who reads, hears and may do what."""

from typing import Any

import pytest

from lms_cluster.classroom.questions.tutoring import announced_passages
from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


@pytest.fixture
def labs(course: Course) -> Course:
    """Ann and the assistant Tom are in Lab A, Bob is in Lab B."""
    course.add("tom", lms.ROLE_ASSISTANT)
    course.accepted("grace", set_sections={"usernames": ["ann", "tom"], "sections": ["Lab A"]})
    course.accepted("root", set_sections={"usernames": ["bob"], "sections": ["Lab B"]})
    return course


def row(username: str, role: int = lms.ROLE_STUDENT, *sections: str) -> dict[str, Any]:
    return {"username": username, "display_name": username.title(), "role": role, "sections": sections}


def heard(course: Course, username: str, kind: int) -> list[str]:
    return [event.item.id for event in course.events(username) if event.kind == kind]


def test_a_released_client_sees_an_assistant_as_an_instructor_and_can_import_them_again(labs: Course) -> None:
    tom = labs.one("root", lms.KIND_USER, "tom").user
    assert (tom.role, tom.assistant) == (lms.ROLE_INSTRUCTOR, True)
    rows = [row("tom", lms.ROLE_INSTRUCTOR), row("alan", lms.ROLE_ASSISTANT)]
    assert labs.accepted("root", import_roster={"rows": rows}).unchanged == 2
    assert labs.ids("root", lms.KIND_USER, filter={"words": "assistants"}) == ["tom"]


def test_earlier_rules_know_no_assistant(course: Course) -> None:
    user = {"username": "tom", "display_name": "Tom", "role": lms.ROLE_ASSISTANT}
    assert course.refused("root", version=8, add_user=user).violations[0].reason == "UNKNOWN_ROLE"


def test_a_roster_replaces_sections_in_their_known_spelling_and_an_empty_cell_keeps_them(
    labs: Course,
) -> None:
    rows = [row("ann"), row("bob", 1, "lab a"), row("cy", 1, "Talk", " LAB A", "talk")]
    done = labs.accepted("root", import_roster={"rows": rows})
    assert (done.unchanged, done.changed, done.added) == (1, 1, 1)
    sections = {
        item.id: (item.section.students, item.section.staff)
        for item in labs.get("tom", lms.KIND_SECTION).items
    }
    assert sections == {"Lab A": (3, ["Tom"]), "Talk": (1, [])}


@pytest.mark.parametrize("names", [[" "], ["a,b"], ["a\nb"], ["x" * 81], [str(n) for n in range(31)]])
def test_the_names_of_sections_are_checked(labs: Course, names: list[str]) -> None:
    assert (
        labs.refused("grace", set_sections={"usernames": ["ann"], "sections": names}).reason
        == "INVALID_FIELD"
    )
    assert labs.refused("root", import_roster={"rows": [row("cy", 1, *names)]}).reason == "INVALID_FIELD"


def test_lists_and_releases_can_be_limited_to_a_section(labs: Course) -> None:
    assignment = labs.assignment()
    labs.grade(labs.submission("ann", assignment), points=10, grader="tom")
    labs.grade(labs.submission("bob", assignment), points=20, grader="tom")
    only = {"sections": ["Lab B"]}
    for kind, expected in [
        (lms.KIND_USER, "bob"),
        (lms.KIND_PROGRESS, "bob"),
        (lms.KIND_SUBMISSION, "S2"),
        (lms.KIND_GRADE, "S2"),
    ]:
        assert labs.ids("tom", kind, filter=only) == [expected]
    (item,) = labs.get("tom", lms.KIND_STATISTICS, filter=only).items
    assert (item.statistics.students, item.statistics.scores_hundredths) == (1, [2000])
    assert labs.accepted("grace", release={"assignment_id": assignment, **only}).released == 1
    assert (labs.ids("ann", lms.KIND_GRADE), labs.ids("bob", lms.KIND_GRADE)) == ([], ["S2"])


def test_an_assistant_hears_of_the_work_of_their_sections_and_of_every_question(labs: Course) -> None:
    labs.add("una", lms.ROLE_ASSISTANT)
    assignment = labs.assignment()
    for student in ("ann", "bob"):
        labs.submission(student, assignment)
        labs.question(student)
    assert heard(labs, "tom", lms.EVENT_KIND_SUBMISSION_RECEIVED) == ["S1"]
    assert heard(labs, "una", lms.EVENT_KIND_SUBMISSION_RECEIVED) == ["S1", "S2"]
    assert heard(labs, "tom", lms.EVENT_KIND_QUERY_ASKED) == ["Q1", "Q2"]


def test_a_grade_is_no_way_around_the_permission_to_release(labs: Course) -> None:
    grade = {"submission_id": labs.submission("ann", labs.assignment()), "points": 5, "release": True}
    assert labs.refused("tom", grade=grade).reason == "NOT_ALLOWED"
    assert labs.refused("tom", grade_team={"grade": grade}).reason == "NOT_ALLOWED"
    labs.accepted("grace", change_staff={"username": "tom", "allow": [lms.PERMISSION_RELEASE]})
    assert labs.accepted("tom", grade=grade).item.grade.released


def test_only_an_administrator_changes_a_role_and_only_among_the_staff(labs: Course) -> None:
    change = {"username": "alan", "role": lms.ROLE_ASSISTANT}
    assert labs.refused("grace", change_staff=change).reason == "WRONG_ROLE"
    assert labs.accepted("root", change_staff=change).item.user.assistant
    assert labs.refused("alan", release={}).reason == "NOT_ALLOWED"
    labs.accepted("root", start_teaching={})
    for username in ("ann", "root"):
        assert (
            labs.refused("root", change_staff={**change, "username": username}).reason
            == "ROLE_NOT_CHANGEABLE"
        )
    assert labs.refused("root", change_staff={"username": "tom", "role": 3}).reason == "INVALID_FIELD"
    assert labs.refused("root", change_staff={"username": "tom", "allow": [99]}).reason == "INVALID_FIELD"
    assert labs.refused("root", change_staff={"username": "ann", "allow": [1]}).reason == "NOT_AN_ASSISTANT"


def test_an_announcement_for_a_section_reaches_neither_other_students_nor_the_tutor(labs: Course) -> None:
    labs.announcement("For all.")
    labs.accepted("tom", announce={"text": "Room 12.", "sections": ["lab a"]})
    labs.accepted("tom", edit_announcement={"announcement_id": "N2", "text": "Room 13."})
    for username, expected in [("ann", ["N1", "N2"]), ("bob", ["N1"])]:
        page = labs.get(username, lms.KIND_ANNOUNCEMENT, window={})
        assert ([item.id for item in page.items], page.total) == (expected, len(expected))
        assert heard(labs, username, lms.EVENT_KIND_ANNOUNCEMENT) == expected
        assert heard(labs, username, lms.EVENT_KIND_ANNOUNCEMENT_EDITED) == expected[1:]
    assert labs.refusal("bob", lms.KIND_ANNOUNCEMENT, id="N2").reason == "NO_SUCH_ITEM"
    with labs.classroom.reading():
        assert [text for _, _, text in announced_passages()] == ["For all."]


def test_only_those_without_work_get_a_message_for_them(labs: Course) -> None:
    reminder = {"text": "It is due soon.", "without_work": labs.assignment()}
    assert labs.refused("tom", announce=reminder).reason == "NOT_OWN_SECTIONS"
    later = {"at": at(labs.now_ms + 60_000), "announcement": reminder}
    assert labs.refused("grace", schedule_announcement=later).reason == "WITHOUT_WORK_NOW"
    labs.accepted("tom", announce={**reminder, "sections": ["Lab A"]})
    assert labs.accepted("grace", announce=reminder).item.announcement.recipients == 2
    labs.accepted("ann", submit={"assignment_id": "A1", "text": "Mine."})
    labs.accepted("grace", announce=reminder)
    labs.accepted("tom", edit_announcement={"announcement_id": "N1", "text": "It is due today."})
    assert labs.refused("tom", announce={**reminder, "sections": ["Lab A"]}).reason == "NOBODY_WITHOUT_WORK"
    for username, expected in [("ann", ["N1", "N2"]), ("bob", ["N2", "N3"])]:
        page = labs.get(username, lms.KIND_ANNOUNCEMENT, window={})
        assert ([item.id for item in page.items], page.total) == (expected, len(expected))
        assert {item.announcement.recipients for item in page.items} == {1}
        assert heard(labs, username, lms.EVENT_KIND_ANNOUNCEMENT) == expected
    assert heard(labs, "bob", lms.EVENT_KIND_ANNOUNCEMENT_EDITED) == []
    assert labs.refusal("ann", lms.KIND_ANNOUNCEMENT, id="N3").reason == "NO_SUCH_ITEM"
    with labs.classroom.reading():
        assert list(announced_passages()) == []


def test_an_assistant_writes_only_to_their_own_sections_unless_allowed(labs: Course) -> None:
    edit = {"announcement_id": labs.announcement(), "text": "Other."}
    for sections in ([], ["Lab B"], ["Lab A", "Lab B"]):
        assert labs.refused("tom", announce={"text": "Hi", "sections": sections}).reason == "NOT_OWN_SECTIONS"
    assert labs.refused("tom", edit_announcement=edit).reason == "NOT_ALLOWED"
    labs.accepted("grace", change_staff={"username": "tom", "allow": [lms.PERMISSION_ANNOUNCEMENTS]})
    labs.accepted("tom", announce={"text": "Hi"})
    labs.accepted("tom", edit_announcement=edit)


def test_sections_stay_with_their_term(labs: Course) -> None:
    labs.accepted("tom", announce={"text": "Room 12.", "sections": ["Lab A"]})
    labs.accepted("grace", start_term={"name": "Spring", "starts": at(labs.now_ms)})
    assert labs.ids("grace", lms.KIND_SECTION) == []
    assert labs.ids("grace", lms.KIND_SECTION, filter={"past_term": 1}) == ["Lab A", "Lab B"]
    assert labs.ids("grace", lms.KIND_USER, filter={"past_term": 1, "sections": ["Lab B"]}) == ["bob"]
    assert (labs.ids("ann", lms.KIND_ANNOUNCEMENT), labs.ids("bob", lms.KIND_ANNOUNCEMENT)) == (["N1"], [])
