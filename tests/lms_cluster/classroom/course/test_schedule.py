"""Scheduled materials and announcements: who knows them before their time, and what happens then."""

from typing import Any

import pytest

from lms_cluster.api.spelling import Vocabulary
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.scheduled_work import scheduled_commands
from protos import lms_pb2 as lms
from storage.state.blobs import unused_files
from tests import thread_writes
from tests.lms_cluster.classroom.course.planning import HOUR_MS, TEXT, known_to, material
from tests.lms_cluster.course import TUTOR, Course, at, token

pytestmark = pytest.mark.slow

NEWS = "The zeppelin lab moves to the roof."


def announcement(course: Course, *sections: str, **more: Any) -> lms.NewScheduledAnnouncement:
    new = lms.NewAnnouncement(text=NEWS, sections=sections)
    return lms.NewScheduledAnnouncement(at=at(course.now_ms + HOUR_MS), announcement=new, **more)


def schedule_both(course: Course) -> None:
    course.accepted("grace", schedule_material=material(course))
    course.accepted("grace", schedule_announcement=announcement(course))


def an_hour_later(course: Course) -> None:
    course.now_ms += HOUR_MS
    with course.classroom.reading():
        due = scheduled_commands(course.now_ms)
    for each in due:
        if each.HasField("publish_scheduled"):
            course.accepted("", publish_scheduled=each.publish_scheduled)


@pytest.mark.parametrize("reader", ["ann", "root"])
def test_until_its_time_the_course_looks_as_if_nothing_was_scheduled(course: Course, reader: str) -> None:
    before = known_to(course, reader)
    schedule_both(course)
    course.now_ms += HOUR_MS - 1
    assert known_to(course, reader) == before
    assert "zeppelin" not in str(course.get("root", lms.KIND_AUDIT)).lower()
    assert course.refused("", publish_scheduled={"scheduled_id": "P1"}).reason == "NO_OPENING"
    an_hour_later(course)
    known = known_to(course, reader)
    assert {passage.text for passage in known[-1]} == {TEXT, NEWS}  # type: ignore[attr-defined]
    assert course.one(reader, lms.KIND_MATERIAL, "M1").material.text == TEXT


def test_the_spelling_correction_does_not_know_scheduled_words(course: Course) -> None:
    schedule_both(course)
    vocabulary = Vocabulary()

    def corrections() -> list[str]:
        with course.classroom.reading():
            while vocabulary.catch_up():
                pass
            return [each.word for doubt in vocabulary.doubts("the zepelin") for each in doubt.candidates]

    assert corrections() == []
    an_hour_later(course)
    assert corrections() == ["zeppelin"]


def test_staff_read_and_download_what_is_scheduled(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    schedule_both(course)
    for reader in ("alan", "tom"):
        assert course.ids(reader, lms.KIND_SCHEDULED) == ["P1", "P2"]
        with course.classroom.reading():
            assert file_of(principal_of(token(reader)), "P1", "", course.now_ms).name == "zeppelin.txt"
            assert unused_files() == []


def test_each_item_is_published_once_although_two_leaders_propose_it(course: Course) -> None:
    schedule_both(course)
    an_hour_later(course)
    for id_ in ("P1", "P2"):
        assert course.refused("", publish_scheduled={"scheduled_id": id_}).reason == "NOT_SCHEDULED"
    kinds = [event.kind for event in course.events("ann")]
    assert kinds == [lms.EVENT_KIND_MATERIAL_PUBLISHED, lms.EVENT_KIND_ANNOUNCEMENT]
    assert course.ids("grace", lms.KIND_SCHEDULED) == []
    assert course.accepted("grace", schedule_announcement=announcement(course)).item.id == "P3"
    course.accepted("grace", withdraw_material={"material_id": "M1"})
    kinds = [event.kind for event in course.events("ann")[-2:]]
    assert kinds == [lms.EVENT_KIND_MATERIAL_WITHDRAWN, lms.EVENT_KIND_TAKEN_BACK]


def test_an_item_is_replaced_moved_or_cancelled_without_a_trace_for_students(course: Course) -> None:
    schedule_both(course)
    course.accepted("alan", schedule_material=material(course, "alan", "Room 7.", scheduled_id="P1"))
    wrong_kind = announcement(course, scheduled_id="P1")
    assert course.refused("alan", schedule_announcement=wrong_kind).reason == "NO_SUCH_ITEM"
    course.accepted("alan", change_schedule={"scheduled_id": "P1", "at": at(course.now_ms + 2 * HOUR_MS)})
    course.accepted("alan", change_schedule={"scheduled_id": "P2"})
    an_hour_later(course)
    assert course.events("ann") == []
    an_hour_later(course)
    published = course.one("ann", lms.KIND_MATERIAL, "M1").material
    assert (published.text, published.earlier_versions) == ("Room 7.", 0)
    assert course.ids("ann", lms.KIND_ANNOUNCEMENT) == []


def test_assistants_schedule_only_what_they_may_publish(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    course.accepted("grace", set_sections=lms.NewSections(usernames=["tom", "ann"], sections=["A"]))
    schedule_both(course)
    assert course.refused("tom", schedule_announcement=announcement(course)).reason == "NOT_OWN_SECTIONS"
    for id_ in ("P1", "P2"):
        assert course.refused("tom", change_schedule={"scheduled_id": id_}).reason == "NOT_ALLOWED"
    replacing = announcement(course, "A", scheduled_id="P2")
    assert course.refused("tom", schedule_announcement=replacing).reason == "NOT_ALLOWED"
    course.accepted("grace", change_schedule={"scheduled_id": "P2"})
    own = course.accepted("tom", schedule_announcement=announcement(course, "A")).item.id
    course.accepted("tom", change_schedule={"scheduled_id": own, "at": at(course.now_ms)})
    an_hour_later(course)
    assert [course.ids(name, lms.KIND_ANNOUNCEMENT) for name in ("ann", "bob")] == [["N1"], []]


def test_a_published_material_is_hidden_until_its_new_time_and_keeps_its_id(course: Course) -> None:
    course.accepted("grace", publish_material=material(course).version)
    cited = lms.Answer(text=TEXT, citations=[lms.Citation(material_id="M1", quote=TEXT)])
    query = course.question("ann", TUTOR, "Which room is it?")
    course.accepted("", record_tutor_answer={"query_id": query, "answer": cited})
    course.accepted("grace", moderate_thread=thread_writes.endorsement(query))
    course.into_faq(query)
    assert course.ids("bob", lms.KIND_FAQ_ENTRY) == [query]
    course.accepted("grace", schedule_material=material(course, material_id="M1"))
    assert "zeppelin" not in str(known_to(course, "bob")).lower()
    an_hour_later(course)
    assert course.ids("bob", lms.KIND_MATERIAL) == ["M1"]
    assert course.one("bob", lms.KIND_MATERIAL, "M1").material.earlier_versions == 0


def test_a_new_term_cancels_the_schedule_and_former_students_keep_their_materials(course: Course) -> None:
    course.accepted("grace", publish_material=material(course).version)
    schedule_both(course)
    started = course.accepted("grace", start_term=lms.NewTerm(name="Spring", starts=at(course.now_ms)))
    assert started.term_effects.scheduled == 2
    course.add("cai", lms.ROLE_STUDENT)
    course.accepted("grace", schedule_material=material(course, material_id="M1"))
    assert [course.ids(name, lms.KIND_MATERIAL) for name in ("ann", "cai")] == [["M1"], []]
    an_hour_later(course)
    assert [course.ids(name, lms.KIND_MATERIAL) for name in ("ann", "cai")] == [["M1"], ["M1"]]
    assert course.ids("cai", lms.KIND_ANNOUNCEMENT) == []


LOST_RIGHTS: dict[str, dict[str, Any]] = {
    "disabled": {"set_disabled": {"username": "tom", "disabled": True}},
    "forbidden": {
        "change_staff": {"username": "tom", "forbid": ["PERMISSION_ANNOUNCEMENTS", "PERMISSION_MATERIALS"]}
    },
}


def schedule_as_assistant(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    allowed = [lms.PERMISSION_ANNOUNCEMENTS, lms.PERMISSION_MATERIALS]
    course.accepted("grace", change_staff={"username": "tom", "allow": allowed})
    course.accepted("tom", schedule_material=material(course, "tom"))
    course.accepted("tom", schedule_announcement=announcement(course))


@pytest.mark.parametrize("loss", LOST_RIGHTS)
def test_items_of_an_author_who_lost_the_right_wait_for_an_instructor(course: Course, loss: str) -> None:
    schedule_as_assistant(course)
    course.accepted("root", None, **LOST_RIGHTS[loss])
    assert [each.scheduled.stopped for each in course.get("grace", lms.KIND_SCHEDULED).items] == [True, True]
    for id_ in ("P1", "P2"):
        course.refused("tom", change_schedule={"scheduled_id": id_, "at": at(course.now_ms)})
    an_hour_later(course)
    an_hour_later(course)
    assert "zeppelin" not in str(known_to(course, "ann")).lower()
    assert [event.kind for event in course.events("grace")] == [lms.EVENT_KIND_SCHEDULED_STOPPED] * 2
    course.accepted("grace", change_schedule={"scheduled_id": "P2", "at": at(course.now_ms)})
    an_hour_later(course)
    assert course.one("ann", lms.KIND_ANNOUNCEMENT, "N1").announcement.author == "Grace"


def test_an_announcement_for_a_section_that_its_author_has_left_stays_stopped(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    course.accepted("grace", set_sections=lms.NewSections(usernames=["tom", "ann"], sections=["A"]))
    course.accepted("tom", schedule_announcement=announcement(course, "A"))
    for section in ("B", "A"):
        course.accepted("grace", set_sections=lms.NewSections(usernames=["tom"], sections=[section]))
        an_hour_later(course)
        assert course.ids("ann", lms.KIND_ANNOUNCEMENT) == []


def test_an_entry_of_earlier_rules_publishes_without_the_right(course: Course) -> None:
    schedule_as_assistant(course)
    course.accepted("root", None, **LOST_RIGHTS["disabled"])
    course.now_ms += HOUR_MS
    course.accepted("", version=9, publish_scheduled={"scheduled_id": "P2"})
    assert course.ids("ann", lms.KIND_ANNOUNCEMENT) == ["N1"]


@pytest.mark.parametrize("by_section", [False, True])
@pytest.mark.parametrize(
    ("title", "unquotable", "minutes", "is_held"),
    [
        ("Musterlösung Wahlen", True, 600, True),
        ("Homework 1 solutions", False, 600, True),
        ("Solutions to week 1", False, 600, True),
        ("Solutions to week 1", True, 30, False),
        ("Midterm", True, 600, False),
        ("Lecture 3: Numerical solutions", False, 600, False),
    ],
)
def test_a_solution_is_put_on_hold_while_somebody_has_more_time(
    course: Course, title: str, unquotable: bool, minutes: int, is_held: bool, by_section: bool
) -> None:
    new = lms.NewAssignment(title="Elections", points=5, due=at(course.now_ms + 600_000))
    course.accepted("grace", create_assignment=new)
    solution = material(course)
    solution.version.material.title, solution.version.material.unquotable = title, unquotable
    course.accepted("grace", schedule_material=solution)
    later = {"assignment_id": "A1", "due": at(course.now_ms + minutes * 60_000)}
    if by_section:
        course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["B"]})
        course.accepted("grace", set_section_due={**later, "sections": ["B"]})
    else:
        course.accepted("grace", grant_extension={**later, "student": "ann"})
    an_hour_later(course)
    if is_held:
        assert course.ids("ann", lms.KIND_MATERIAL) == []
        assert course.one("grace", lms.KIND_SCHEDULED, "P1").scheduled.awaited_id == "A1"
        assert lms.EVENT_KIND_SCHEDULED_STOPPED in [each.kind for each in course.events("grace")]
        now = {"scheduled_id": "P1", "at": at(946_684_800_000)}
        assert not course.accepted("grace", change_schedule=now).item.scheduled.awaited_id
        an_hour_later(course)
    assert course.ids("ann", lms.KIND_MATERIAL) == ["M1"]


def is_held_after(course: Course, title: str, hours: int) -> bool:
    solution = material(course)
    solution.version.material.title = title
    solution.at.CopyFrom(at(course.now_ms + hours * HOUR_MS))
    course.accepted("grace", schedule_material=solution)
    course.now_ms += hours * HOUR_MS
    with course.classroom.reading():
        return any(each.publish_scheduled.awaited_id for each in scheduled_commands(course.now_ms))


@pytest.mark.parametrize(
    ("cutoff_hours", "percent", "late_days", "hours", "is_held"),
    [
        (48, 0, 0, 30, True),
        (48, 0, 0, 49, False),
        (48, 50, 0, 30, False),
        (48, 50, 1, 30, True),
        (900, 0, 0, 800, True),
        (0, 0, 0, 2, False),
        (0, 10, 0, 2, False),
        (0, 10, 2, 30, True),
        (0, 10, 2, 50, False),
    ],
)
def test_a_solution_waits_for_late_work_that_has_an_end_and_earns_points(
    course: Course, cutoff_hours: int, percent: int, late_days: int, hours: int, is_held: bool
) -> None:
    new = lms.NewAssignment(title="Homework 1", points=5, due=at(course.now_ms + HOUR_MS))
    if cutoff_hours:
        new.cutoff.CopyFrom(at(course.now_ms + cutoff_hours * HOUR_MS))
    if percent:
        new.late.percent, new.late.interval_seconds = percent, 86_400
    if late_days:
        course.accepted("grace", set_course_rules={"late_days": {"days": late_days}})
    course.accepted("grace", create_assignment=new)
    assert is_held_after(course, "Homework 1 solutions", hours) is is_held


@pytest.mark.parametrize(
    ("title", "is_moved", "is_held"),
    [
        ("HW01 solutions", False, False),
        ("HW01 solutions", True, False),
        ("HW02 solutions", False, True),
        ("Homework 2 solutions (part 1)", False, True),
        ("Homework 1 and 2 solutions", False, True),
        ("Homework solutions", False, False),
        ("Logs: answer key", False, True),
        ("Sheet 2 solutions", False, True),
        ("Tutorial 7 solutions", True, False),
        ("Solutions", False, False),
        ("Solutions", True, True),
        ("Lecture 2: Keys and logs", False, False),
    ],
)
def test_a_solution_waits_only_for_an_assignment_that_it_may_solve(
    course: Course, title: str, is_moved: bool, is_held: bool
) -> None:
    soon, later = at(course.now_ms + HOUR_MS), at(course.now_ms + 100 * HOUR_MS)
    course.accepted("grace", create_assignment={"title": "Homework 1", "points": 5, "due": soon})
    second = {"title": "Homework 2: Logs", "points": 5, "due": later}
    course.accepted("grace", create_assignment=second | {"due": soon if is_moved else later})
    if is_moved:
        course.accepted("grace", change_assignment={"assignment_id": "A2", "assignment": second})
    assert is_held_after(course, title, 2) is is_held
