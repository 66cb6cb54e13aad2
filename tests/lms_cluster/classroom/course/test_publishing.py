"""Published is a state that goes both ways: what students get in each state, and what stays."""

from collections.abc import Callable
from itertools import permutations
from typing import Any

import pytest

from lms_cluster.api.gate.early_solution import early_solution
from lms_cluster.classroom.publishing.publications import with_solutions_of_weeks
from lms_cluster.classroom.submissions.drafts import drafts_of
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.course.planning import (
    DUE,
    HOUR_MS,
    NOW,
    QUIZ,
    TASK,
    build,
    known_to,
    material,
    wait,
)
from tests.lms_cluster.classroom.materials.versions import answered
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at, token

pytestmark = pytest.mark.slow

PUBLISHED, SCHEDULED = lms.PUBLICATION_STATE_PUBLISHED, lms.PUBLICATION_STATE_SCHEDULED
UNPUBLISHED, WITHDRAWN = lms.PUBLICATION_STATE_UNPUBLISHED, lms.PUBLICATION_STATE_WITHDRAWN
KINDS = {"M": lms.KIND_MATERIAL, "A": lms.KIND_ASSIGNMENT, "N": lms.KIND_ANNOUNCEMENT}
LATER = at(START_MS + 100 * HOUR_MS)
TWO_QUESTIONS = {"questions": 2 * QUIZ["questions"], "settings": {"limit_minutes": 30}}


def request(course: Course, item_id: str, state: int, hours: int = 1, **more: Any) -> dict[str, Any]:
    time = at(course.now_ms + hours * HOUR_MS) if state == SCHEDULED else None
    return {"items": [{"item_id": item_id, "state": state, "at": time}], **more}


def change(course: Course, item_id: str, state: int, hours: int = 1, **more: Any) -> lms.PostResponse:
    return course.accepted("grace", set_publication=request(course, item_id, state, hours, **more))


def warnings(course: Course, item_id: str, state: int, hours: int = 1) -> list[str]:
    """Makes the change, and returns the reasons of the effects that its card lists."""
    data = request(course, item_id, state, hours)
    response = course.accepted("grace", set_publication=data, preview_effects=True)
    return [each.text.reason for each in response.preview.effects if each.listed]


def undo_warnings(course: Course, response: lms.PostResponse) -> list[str]:
    """The same for an undo."""
    undone = course.accepted("grace", undo={"undo_ids": [response.report.undo_id]}, preview_effects=True)
    return [each.text.reason for each in undone.preview.effects if each.listed]


def undo(course: Course, response: lms.PostResponse) -> lms.PostResponse:
    return course.accepted("grace", undo={"undo_ids": [response.report.undo_id]})


def task(course: Course, **fields: Any) -> str:
    return course.accepted("grace", create_assignment=TASK | fields).item.id


def quiz(course: Course, **fields: Any) -> str:
    return task(course, **{"quiz": TWO_QUESTIONS, "points": 2, "cutoff": DUE} | fields)


def notifications(course: Course, username: str) -> list[lms.WatchResponse]:
    """Leaves out the event without an item, which only makes clients read again."""
    return [each for each in course.events(username) if each.kind != lms.EVENT_KIND_TAKEN_BACK]


def kinds_sent(course: Course, username: str) -> list[int]:
    return [each.kind for each in notifications(course, username)]


def shown_to(course: Course, username: str) -> list[object]:
    return [notifications(course, username), *known_to(course, username)[1:]]


def is_listed(course: Course, item_id: str, student: str = "ann") -> bool:
    return item_id in course.ids(student, KINDS[item_id[0]])


NEW_ITEMS: dict[str, Callable[[Course], str]] = {
    "material": lambda course: course.material("Zeppelin", "The zeppelin lands at noon."),
    "assignment": task,
    "quiz": quiz,
    "announcement": lambda course: course.announcement("The zeppelin lands at noon."),
}


@pytest.mark.parametrize("kind", NEW_ITEMS)
def test_an_unpublished_item_leaves_no_trace_and_returns_with_its_id(course: Course, kind: str) -> None:
    before = shown_to(course, "ann")
    id_ = NEW_ITEMS[kind](course)
    result = change(course, id_, UNPUBLISHED).publication
    assert [(each.item_id, each.before, each.after) for each in result.changes] == [
        (id_, PUBLISHED, UNPUBLISHED)
    ]
    assert not result.notified
    assert shown_to(course, "ann") == before
    assert course.refusal("ann", KINDS[id_[0]], id=id_).reason == "NO_SUCH_ITEM"
    assert id_ in course.ids("alan", KINDS[id_[0]])
    again = change(course, id_, UNPUBLISHED)
    assert again.report.unchanged
    assert not again.publication.changes
    assert change(course, id_, PUBLISHED).publication.notified
    assert [event.item.id for event in notifications(course, "ann")] == [id_]
    assert course.get("ann", lms.KIND_SEARCH_HIT, filter={"words": "zeppelin"}).items
    assert not course.ids("grace", lms.KIND_SCHEDULED)


@pytest.mark.parametrize("kind", NEW_ITEMS)
def test_a_scheduled_item_returns_at_its_time_unless_it_is_unpublished(course: Course, kind: str) -> None:
    id_ = NEW_ITEMS[kind](course)
    change(course, id_, SCHEDULED)
    (waiting,) = course.get("grace", lms.KIND_SCHEDULED).items
    assert id_ in {waiting.scheduled.item_id, waiting.scheduled.material_id}
    change(course, waiting.id, UNPUBLISHED)
    wait(course, 1)
    assert not is_listed(course, id_)
    change(course, id_, SCHEDULED)
    assert course.ids("grace", lms.KIND_SCHEDULED) == [waiting.id]
    wait(course, 1)
    assert [event.item.id for event in notifications(course, "ann")] == [id_]


@pytest.mark.parametrize("kind", NEW_ITEMS)
def test_undo_leads_back_from_every_state_to_every_other(course: Course, kind: str) -> None:
    id_ = NEW_ITEMS[kind](course)
    states = [PUBLISHED, SCHEDULED, UNPUBLISHED, *([] if kind == "announcement" else [WITHDRAWN])]
    for first, second in permutations(states, 2):
        change(course, id_, PUBLISHED)
        change(course, id_, first)
        response = change(course, id_, second)
        if response.publication.changes:
            undo(course, response)
        else:
            assert (kind, first, second) == ("material", WITHDRAWN, UNPUBLISHED)
        assert is_listed(course, id_) == (first == PUBLISHED)
        assert not change(course, id_, first).publication.changes


def test_a_week_is_unpublished_with_its_items_and_published_again(course: Course) -> None:
    before = shown_to(course, "ann")
    build(course)
    course.accepted("grace", publish_week=NOW)
    result = change(course, "W1", UNPUBLISHED).publication
    assert {each.item_id for each in result.changes} == {"M1", "A1", "A2"}
    assert shown_to(course, "ann") == before
    assert change(course, "W1", UNPUBLISHED).report.unchanged
    assert course.refused("grace", change_week={"week_id": "W1", "delete": True}).reason == "WEEK_NOT_EMPTY"
    published = change(course, "W1", PUBLISHED)
    (event,) = notifications(course, "ann")
    assert [each.item_id for each in event.item.week.published] == ["M1", "A1", "A2"]
    assert change(course, "W1", PUBLISHED).report.unchanged
    undo(course, published)
    assert shown_to(course, "ann") == before
    assert course.ids("grace", lms.KIND_SCHEDULED) == ["P1"]


def test_a_week_has_the_items_that_the_folder_has_put_there(course: Course) -> None:
    items = course.material("Zeppelin", "It lands."), task(course)
    origins = [{"item_id": id_, "path": f"week 1/{id_}", "week": 1} for id_ in items]
    course.accepted("grace", record_sync={"origins": origins})
    change(course, "W1", UNPUBLISHED)
    assert not any(is_listed(course, id_) for id_ in items)
    course.accepted("grace", publish_week=NOW)
    (event,) = notifications(course, "ann")
    assert {each.item_id for each in event.item.week.published} == set(items)


def test_staff_are_told_what_students_still_get_at_its_time(course: Course) -> None:
    build(course)
    course.accepted("grace", publish_week=NOW)
    change(course, "M1", SCHEDULED)
    assert "STAYS_SCHEDULED" in warnings(course, "W1", UNPUBLISHED)
    change(course, "W1", SCHEDULED, hours=2)
    assert warnings(course, "M1", UNPUBLISHED) == ["RETURNS_WITH_WEEK"]


def test_what_an_earlier_release_has_withdrawn_is_restored(course: Course) -> None:
    slides, lab = course.material("Zeppelin", "It lands."), task(course)
    work = course.submission("ann", lab)
    course.accepted("grace", withdraw_material={"material_id": slides}, version=14)
    course.accepted("grace", withdraw_assignment={"assignment_id": lab}, version=14)
    for id_ in (slides, lab):
        assert change(course, id_, PUBLISHED).publication.changes[0].before == WITHDRAWN
        assert is_listed(course, id_)
    assert course.one("ann", lms.KIND_MATERIAL, slides).material.text == "It lands."
    assert course.ids("ann", lms.KIND_SUBMISSION) == [work]
    course.submission("bob", lab)


def test_a_restored_text_that_may_have_hidden_parts_waits_until_the_file_is_read_again(
    course: Course,
) -> None:
    sections = [{"text": "It lands at noon."}]
    new = {"material": {"title": "Zeppelin", "file": course.upload("grace", b"It lands.", "notes.tex")}}
    course.accepted("grace", publish_material=new | {"sections": sections}, version=14)
    answered(course, "M1", "It lands at noon.")
    course.accepted("grace", withdraw_material={"material_id": "M1"}, version=14)
    change(course, "M1", PUBLISHED)
    assert course.one("ann", lms.KIND_MATERIAL, "M1").material.text == ""
    course.accepted(
        "", reextract_material={"material_id": "M1", "version": 1, "extraction": 8, "sections": sections}
    )
    assert course.one("ann", lms.KIND_MATERIAL, "M1").material.text == "It lands at noon."


def test_unpublished_items_stay_so_in_a_new_term_also_for_the_last_class(course: Course) -> None:
    slides, lab = course.material("Zeppelin", "It lands."), task(course)
    for id_ in (slides, lab):
        change(course, id_, UNPUBLISHED)
    copy = {"assignment_id": lab, "due": DUE}
    course.accepted("grace", start_term={"name": "Spring", "starts": at(START_MS), "assignments": [copy]})
    course.add("cem", lms.ROLE_STUDENT)
    for student in ("ann", "cem"):
        assert not any(is_listed(course, id_, student) for id_ in (slides, lab, "A2"))
    assert course.refused("grace", set_publication=request(course, lab, PUBLISHED)).reason == "PAST_TERM"
    for id_ in (slides, "A2"):
        change(course, id_, PUBLISHED)
        assert is_listed(course, id_, "cem")


@pytest.mark.parametrize("hidden_as", [UNPUBLISHED, WITHDRAWN])
def test_a_solution_that_returns_while_work_is_open_needs_a_yes(course: Course, hidden_as: int) -> None:
    def effects(state: int, hours: int = 1) -> list[str]:
        post = lms.PostRequest(publication=lms.NewPublication(**request(course, solution, state, hours)))
        with course.classroom.reading():
            found = early_solution(post, token("grace"), course.now_ms)
        return [each.text.reason for each in found.preview.effects] if found else []

    task(course, cutoff=DUE)
    solution = course.material("Zeppelin lab solutions", "42")
    assert effects(PUBLISHED) == []
    change(course, solution, hidden_as)
    assert effects(PUBLISHED) == effects(SCHEDULED) == ["SHOWS_SOLUTION"]
    assert effects(SCHEDULED, hours=80) == effects(UNPUBLISHED) == []


def test_a_week_that_returns_holds_its_solution_back(course: Course) -> None:
    items = [task(course), course.material("Zeppelin lab solutions", "42")]
    course.accepted("grace", change_week={"week_id": "W1", "item_ids": items})
    change(course, "W1", UNPUBLISHED)
    with course.classroom.reading():
        data = with_solutions_of_weeks(lms.NewPublication(**request(course, "W1", PUBLISHED)), course.now_ms)
    published = course.accepted("grace", set_publication=data)
    assert [is_listed(course, id_) for id_ in items] == [True, False]
    undo(course, published)
    assert course.one("grace", lms.KIND_SCHEDULED, "P1").scheduled.awaits_week


def test_a_cancelled_item_cannot_be_restored(course: Course) -> None:
    course.accepted("grace", schedule_material=material(course))
    course.accepted("grace", change_schedule={"scheduled_id": "P1"})
    assert course.refused("grace", set_publication=request(course, "P1", PUBLISHED)).reason == "CONTENT_GONE"


def test_the_result_counts_those_who_are_known_to_have_opened_it(course: Course) -> None:
    build(course)
    course.accepted("grace", publish_week=NOW)
    for reader in ("ann", "alan"):
        course.accepted(reader, read_material={"material_id": "M1"})
    for student in ("ann", "bob"):
        course.submission(student, "A1")
    response = change(course, "M1", UNPUBLISHED)
    assert (response.publication.opened, response.publication.opened_known) == (1, True)
    undo(course, response)
    assert change(course, "W1", UNPUBLISHED).publication.opened == 2
    assert not change(course, course.announcement(), UNPUBLISHED).publication.opened_known


def test_staff_prepare_an_unpublished_assignment_and_students_learn_nothing(course: Course) -> None:
    before = shown_to(course, "ann")
    lab = task(course, unpublished=True)
    later = at(START_MS + 73 * HOUR_MS)
    course.accepted("grace", set_teams={"assignment_id": lab, "teams": [{"members": ["ann", "bob"]}]})
    course.accepted("grace", grant_extension={"assignment_id": lab, "student": "ann", "due": later})
    course.accepted("grace", change_assignment={"assignment_id": lab, "assignment": TASK | {"points": 2}})
    assert course.one("grace", lms.KIND_ASSIGNMENT, lab).assignment.unpublished
    assert shown_to(course, "ann") == before
    change(course, lab, PUBLISHED)
    assignment = course.one("bob", lms.KIND_ASSIGNMENT, lab).assignment
    assert (assignment.extended_due, list(assignment.changes)) == (later, [])
    assert course.ids("bob", lms.KIND_TEAM) == ["T1"]


def test_a_first_publication_after_the_due_date_is_refused_or_stopped(course: Course) -> None:
    lab = task(course, unpublished=True)
    late = request(course, lab, SCHEDULED, hours=80)
    assert course.refused("grace", set_publication=late).reason == "DUE_BEFORE_PUBLICATION"
    change(course, lab, SCHEDULED)
    assert course.one("grace", lms.KIND_ASSIGNMENT, lab).assignment.HasField("publish_at")
    wait(course, 80)
    assert not is_listed(course, lab)
    assert kinds_sent(course, "grace") == [lms.EVENT_KIND_SCHEDULED_STOPPED]
    assert course.one("grace", lms.KIND_SCHEDULED, "P1").scheduled.is_due_before


def test_changes_of_unpublished_items_notify_nobody(course: Course) -> None:
    slides, note, lab = course.material("Old", "Old."), course.announcement(), task(course)
    for id_ in (slides, note, lab):
        change(course, id_, UNPUBLISHED)
    course.accepted("grace", replace_material={"material_id": slides, "version": material(course).version})
    course.accepted("grace", edit_announcement={"announcement_id": note, "text": "Class on Friday."})
    course.accepted("grace", change_assignment={"assignment_id": lab, "assignment": TASK | {"points": 2}})
    for id_ in (slides, note, lab):
        assert not change(course, id_, PUBLISHED, silent=True).publication.notified
    assert kinds_sent(course, "ann") == []
    assert course.one("ann", lms.KIND_MATERIAL, slides).material.title == "Zeppelin"


def test_a_student_keeps_receipts_and_grades_but_they_leave_the_total(course: Course) -> None:
    lab = task(course)
    work = course.submission("ann", lab)
    course.grade(work, points=1)
    course.release(lab)
    progress = course.one("ann", lms.KIND_PROGRESS, "ann")
    assert warnings(course, lab, UNPUBLISHED) == ["HIDES_BEFORE_DUE", "HIDES_FROM_TOTALS"]
    assert course.ids("ann", lms.KIND_SUBMISSION) == course.ids("ann", lms.KIND_GRADE) == [work]
    kept = course.one("ann", lms.KIND_ASSIGNMENT, lab).assignment
    assert (kept.title, kept.instructions, kept.access) == (TASK["title"], "", lms.ACCESS_NOT_OPEN)
    assert course.refusal("bob", lms.KIND_ASSIGNMENT, id=lab).reason == "NO_SUCH_ITEM"
    assert course.one("ann", lms.KIND_PROGRESS, "ann") != progress
    change(course, lab, PUBLISHED)
    assert course.one("ann", lms.KIND_PROGRESS, "ann") == progress


def test_a_draft_stays_and_can_be_continued(course: Course) -> None:
    def write(key: str) -> None:
        draft = {"key": "d", "assignment_id": lab, "entries": [{"key": key, "text": "So far."}]}
        course.accepted("ann", change_draft=draft)

    lab = task(course)
    write("first")
    assert "HIDES_DRAFTS" in warnings(course, lab, UNPUBLISHED)
    write("second")
    assert course.refused("ann", submit={"assignment_id": lab, "text": "So far."}).reason == "UNPUBLISHED"
    with course.classroom.reading():
        (draft,) = drafts_of("ann")
    assert (draft.assignment_id, len(draft.entries)) == (lab, 2)


def test_a_time_limit_stands_still_while_the_quiz_is_unpublished(course: Course) -> None:
    def answer(student: str, question: int) -> dict[str, Any]:
        new = {"assignment_id": exam, "attempt": 1, "question": question, "choices": [0]}
        return {"username": student, "answer_quiz": new}

    exam = quiz(course)
    course.accepted("ann", start_quiz={"assignment_id": exam, "attempt": 1})
    course.now_ms += 10 * MINUTE_MS
    assert "HIDES_TIMED_ATTEMPTS" in warnings(course, exam, UNPUBLISHED)
    course.accepted(**answer("ann", 0))  # it was on its way
    assert course.refused(**answer("bob", 0)).reason == "UNPUBLISHED"
    assert course.refusal("ann", lms.KIND_QUIZ, id=exam).reason == "NO_SUCH_ITEM"
    wait(course, 100)
    assert not course.ids("grace", lms.KIND_SUBMISSION)
    assert warnings(course, exam, PUBLISHED) == ["RESUMES_TIMED_ATTEMPTS", "DUE_WHILE_HIDDEN"]
    wait(course, 0)
    assert not course.ids("grace", lms.KIND_TIMED_ATTEMPT, filter={"lost_time": True})
    (attempt,) = course.get("ann", lms.KIND_TIMED_ATTEMPT).items
    assert attempt.timed_attempt.ends_at == at(course.now_ms + 20 * MINUTE_MS)
    course.now_ms += 19 * MINUTE_MS
    work = course.accepted(**answer("ann", 1)).item
    assert not course.one("ann", lms.KIND_SUBMISSION, work.id).submission.late
    assert course.one("grace", lms.KIND_GRADE, work.id).grade.points == 2


@pytest.mark.parametrize(
    ("hours", "expected"), [(1, []), (60, ["DUE_SOON_AFTER_HIDING"]), (80, ["DUE_WHILE_HIDDEN"])]
)
def test_hidden_time_sends_no_reminder_and_staff_are_warned_of_the_due_date(
    course: Course, hours: int, expected: list[str]
) -> None:
    lab = task(course)
    assert warnings(course, lab, UNPUBLISHED) == ["HIDES_BEFORE_DUE"]
    wait(course, hours)
    assert warnings(course, lab, PUBLISHED) == expected
    assert kinds_sent(course, "ann") == [lms.EVENT_KIND_ASSIGNMENT_OPENED]


@pytest.mark.parametrize("hidden_as", [UNPUBLISHED, WITHDRAWN])
def test_an_undo_warns_if_work_that_had_not_opened_is_due_by_now(course: Course, hidden_as: int) -> None:
    hidden = change(course, task(course, opens=at(START_MS + HOUR_MS)), hidden_as)
    wait(course, 80)
    assert undo_warnings(course, hidden) == ["DUE_WHILE_HIDDEN"]


def test_an_undo_warns_if_the_scheduled_time_has_passed(course: Course) -> None:
    note = course.announcement()
    change(course, note, SCHEDULED)
    hidden = change(course, note, UNPUBLISHED)
    wait(course, 2)
    assert undo_warnings(course, hidden) == ["SCHEDULED_TIME_PASSED"]
    wait(course, 0)
    assert is_listed(course, note)


def test_an_undo_notifies_of_work_that_has_changed_or_opened_while_it_was_hidden(course: Course) -> None:
    same, moved, opened = task(course), task(course), task(course, opens=at(START_MS + HOUR_MS))
    hidden = [change(course, id_, UNPUBLISHED) for id_ in (same, moved, opened)]
    earlier = TASK | {"due": at(START_MS + 48 * HOUR_MS)}
    course.accepted("grace", change_assignment={"assignment_id": moved, "assignment": earlier})
    wait(course, 2)
    for each in hidden:
        undo(course, each)
    assert [event.item.id for event in notifications(course, "ann")] == [moved, opened]


@pytest.mark.parametrize(
    ("settings", "reason"),
    [({"reviews": 1, "reviews_until": LATER}, "REVIEWS"), ({"ratings_due": LATER}, "RATINGS")],
)
def test_staff_are_warned_of_hidden_time_for_reviews_and_ratings(
    course: Course, settings: dict[str, Any], reason: str
) -> None:
    lab = task(course, **settings)
    wait(course, 80)
    assert warnings(course, lab, UNPUBLISHED) == [f"HIDES_{reason}"]
    assert warnings(course, lab, SCHEDULED) == []
    assert warnings(course, lab, SCHEDULED, hours=40) == [f"{reason}_ENDED_WHILE_HIDDEN"]


def test_an_assistant_needs_the_permission_for_each_kind(course: Course) -> None:
    build(course)
    course.accepted("grace", publish_week=NOW)
    course.add("tom", lms.ROLE_ASSISTANT)
    course.accepted("root", change_staff={"username": "tom", "allow": [lms.PERMISSION_MATERIALS]})
    for id_ in ("A1", "W1", course.announcement()):
        assert (
            course.refused("tom", set_publication=request(course, id_, UNPUBLISHED)).reason == "NOT_ALLOWED"
        )
    assert is_listed(course, "M1")
    course.accepted("tom", set_publication=request(course, "M1", UNPUBLISHED))
    assert course.refused("ann", set_publication=request(course, "M1", PUBLISHED)).reason == "WRONG_ROLE"


@pytest.mark.parametrize(
    ("item", "reason"),
    [
        ({"item_id": "N1", "state": WITHDRAWN}, "INVALID_FIELD"),
        ({"item_id": "N1"}, "INVALID_FIELD"),
        ({"item_id": "N1", "state": SCHEDULED, "at": at(START_MS - 1)}, "INVALID_FIELD"),
        ({"item_id": "Q1", "state": PUBLISHED}, "NO_SUCH_ITEM"),
    ],
)
def test_a_wrong_request_is_refused(course: Course, item: dict[str, Any], reason: str) -> None:
    course.announcement()
    assert course.refused("grace", set_publication={"items": [item]}).reason == reason
