"""An undo never overwrites a later change, and staff are told the truth about each write."""

from typing import Any

import pytest

from lms_cluster.classroom.chats.recipients import Recipient
from lms_cluster.classroom.mail.notifications import unseen_events
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.reversal import LIFETIME_MS
from lms_cluster.classroom.rules_versions import FULL_WEEK_VERSION, UNDO_VERSION
from lms_cluster.classroom.write_reports import restored_by
from protos import lms_pb2 as lms
from storage.migrations.classroom_db import _list_changed_values
from storage.state import blobs
from storage.state.connection import bound_to
from storage.state.models.sections import FormerEnrolment
from storage.state.models.undo import ChangedValue, ReplacedContent, Reversal
from tests.lms_cluster.course import START_MS, Course, at, token
from tests.undo.scenes import HOUR_MS

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def essay(course: Course) -> None:
    """A1 is due in an hour."""
    course.assignment()


def hour(number: int) -> Any:
    return at(START_MS + number * HOUR_MS)


def extend(course: Course, until: int, author: str = "grace", student: str = "ann") -> lms.PostResponse:
    new = {"assignment_id": "A1", "student": student, "due": hour(until)}
    return course.accepted(author, grant_extension=new)


def change(course: Course, author: str = "grace", **fields: Any) -> lms.PostResponse:
    now = assignment(course)
    content = {
        name: getattr(now, name) for name in ("title", "instructions", "points", "due", "attempts_max")
    }
    content |= {"cutoff": now.cutoff} if now.HasField("cutoff") else {}
    new = {"assignment_id": "A1", "version": now.version, "assignment": content | fields}
    return course.accepted(author, change_assignment=new)


def assignment(course: Course, reader: str = "grace") -> lms.Assignment:
    return course.one(reader, lms.KIND_ASSIGNMENT, "A1").assignment


def request(*writes: lms.PostResponse) -> lms.NewUndo:
    return lms.NewUndo(undo_ids=[each.report.undo_id for each in writes])


def undo(course: Course, *writes: lms.PostResponse, author: str = "grace") -> lms.PostResponse:
    return course.accepted(author, undo=request(*writes))


def refusal(course: Course, *writes: lms.PostResponse, author: str = "grace") -> str:
    return course.refused(author, undo=request(*writes)).reason


def kinds(course: Course, student: str, after: lms.PostResponse) -> list[int]:
    """The notifications from this write on."""
    events = course.events(student, f"{after.index}.0")
    return [each.kind for each in events if each.kind != lms.EVENT_KIND_TAKEN_BACK]


def warnings(course: Course, write: lms.PostResponse) -> list[str]:
    preview = course.classroom.preview(course.command("grace", undo=request(write), preview_effects=True))
    return [each.text.english for each in preview.accepted.preview.effects]


def test_a_colleagues_later_value_stays_and_the_refusal_names_both(course: Course) -> None:
    mine = extend(course, 5)
    extend(course, 9, "alan")
    assert course.refused("grace", undo=request(mine)).message == (
        "Nothing was undone, because Alan has changed the extension since. Check it, and edit it if needed."
    )
    assert assignment(course, "ann").extended_due == hour(9)


def test_a_colleague_who_has_changed_a_value_back_has_decided_for_it(course: Course) -> None:
    mine = change(course, due=hour(5))
    change(course, "alan", due=hour(9))
    change(course, "alan", due=hour(5))
    assert refusal(course, mine) == "UNDO_CHANGED_BY"


def test_a_colleagues_change_that_is_undone_is_no_obstacle(course: Course) -> None:
    mine = change(course, due=hour(5))
    undo(course, change(course, "alan", due=hour(9)), author="alan")
    undo(course, mine)
    assert assignment(course).due == hour(1)


def test_a_colleagues_change_of_another_field_or_student_survives(course: Course) -> None:
    mine = change(course, due=hour(2)), extend(course, 5)
    change(course, "alan", attempts_max=3, title="Votes")
    extend(course, 9, "alan", "bob")
    undo(course, *mine)
    now = assignment(course, "bob")
    assert (now.due, now.attempts_max, now.title, now.extended_due) == (hour(1), 3, "Votes", hour(9))
    assert not assignment(course, "ann").HasField("extended_due")


def test_a_value_that_no_longer_fits_a_colleagues_other_field_is_refused(course: Course) -> None:
    change(course, due=hour(9))
    mine = change(course, due=hour(2))
    change(course, "alan", cutoff=hour(3))
    assert "cutoff" in course.refused("grace", undo=request(mine)).message


def test_a_change_by_a_write_without_an_undo_is_noticed(course: Course) -> None:
    mine = change(course, due=hour(5))
    theirs = change(course, "alan", due=hour(9), rubric=[{"criterion": "All", "points": 20}])
    assert not theirs.report.can_undo
    assert refusal(course, mine) == "UNDO_CHANGED"


def test_own_writes_are_undone_from_the_newest(course: Course) -> None:
    writes = [change(course, due=hour(5)), extend(course, 7), change(course, due=hour(6)), extend(course, 9)]
    assert refusal(course, writes[0]) == refusal(course, writes[1]) == "UNDO_LATER_FIRST"
    for write in reversed(writes):
        undo(course, write)
    assert assignment(course).due == hour(1)
    assert course.ids("grace", lms.KIND_EXTENSION) == []


def test_several_writes_are_undone_together_or_not_at_all(course: Course) -> None:
    writes = [extend(course, 7), change(course, due=hour(5)), change(course, due=hour(6))]
    theirs = extend(course, 9, "alan")
    assert refusal(course, *writes) == "UNDO_CHANGED_BY"
    assert assignment(course).due == hour(6)
    undo(course, theirs, author="alan")
    undo(course, *writes)
    assert assignment(course).due == hour(1)


def test_a_write_is_undone_once_and_only_by_its_author(course: Course) -> None:
    mine = extend(course, 5)
    assert refusal(course, mine, author="alan") == "UNDO_EXPIRED"
    assert refusal(course, mine, author="ann") == "WRONG_ROLE"
    assert course.refused("grace", undo={}).reason == "INVALID_FIELD"
    undo(course, mine)
    extend(course, 5)
    assert refusal(course, mine) == "ALREADY_UNDONE"


def test_an_assistant_who_has_lost_the_permission_cannot_undo(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    course.accepted("grace", change_staff={"username": "tom", "allow": [lms.PERMISSION_EXTENSIONS]})
    written = extend(course, 5, "tom")
    course.accepted("grace", change_staff={"username": "tom", "forbid": [lms.PERMISSION_EXTENSIONS]})
    assert refusal(course, written, author="tom") == "NOT_ALLOWED"


def test_an_old_write_cannot_be_undone_and_its_values_are_deleted(course: Course) -> None:
    old = extend(course, 5)
    course.now_ms += LIFETIME_MS
    assert refusal(course, old) == "UNDO_EXPIRED"
    new = extend(course, 900, student="bob")
    with course.classroom.reading():
        assert [each.log_index for each in Reversal.select()] == [new.index]
        assert {index for _, index in ChangedValue.select().tuples()} == {new.index}


def test_many_log_entries_end_an_undo_only_by_earlier_rules(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("lms_cluster.classroom.reversal._EARLIER_ENTRIES_MAX", 1)
    written = extend(course, 5)
    extend(course, 5, student="bob")
    earlier = course.refused("grace", undo=request(written), version=FULL_WEEK_VERSION - 1)
    assert earlier.reason == "UNDO_EXPIRED"
    undo(course, written)


def test_an_upgrade_finds_the_values_that_stored_writes_have_changed(course: Course) -> None:
    change(course, due=hour(5), title="Wählen")
    extend(course, 9)
    with bound_to(course.classroom._writer) as database:
        listed = set(ChangedValue.select().tuples())
        ChangedValue.delete().execute()
        _list_changed_values(database)
        assert set(ChangedValue.select().tuples()) == listed != set()


def test_an_erasure_deletes_the_stored_values(course: Course) -> None:
    written = extend(course, 5)
    erasure = course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items[0].erasure
    course.accepted("root", erase=erasure.request)
    assert refusal(course, written) == "UNDO_EXPIRED"
    with course.classroom.reading():
        assert not Reversal.select().exists()
        assert not ChangedValue.select().exists()


@pytest.mark.parametrize("end", ["expiry", "erasure"])
def test_the_replaced_file_of_an_unpublished_material_goes_with_its_undo(course: Course, end: str) -> None:
    files = [course.upload("grace", text, "notes.txt") for text in (b"Ann has failed.", b"Notes.")]
    for file, id_ in zip(files, ("", "P1"), strict=True):
        version = {"material": {"title": "Notes", "file": file}}
        new = {"scheduled_id": id_, "unpublished": True, "version": version}
        written = course.accepted("grace", schedule_material=new)
    with course.classroom.reading():
        assert blobs.unused_files() == []
    if end == "expiry":
        course.now_ms += LIFETIME_MS
        extend(course, 900)
    else:
        erasure = course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items[0].erasure
        course.accepted("root", erase=erasure.request)
    assert refusal(course, written) == "UNDO_EXPIRED"
    with course.classroom.reading():
        assert not ReplacedContent.select().exists()
        assert not blobs.file_exists(files[0].sha256) or blobs.unused_files() == [files[0].sha256]


def test_the_audit_log_has_the_write_and_its_undoing(course: Course) -> None:
    written = change(course, due=hour(5))
    undo(course, written)
    undone, done = (each.audit for each in course.get("root", lms.KIND_AUDIT).items[:2])
    assert (done.command, done.object, done.index) == ("change_assignment", "A1", written.index)
    assert (undone.command, undone.username, undone.object) == ("undo", "grace", "A1")
    assert undone.detail == undone.detail_text.english == f"entry {written.index}: change assignments"


def test_the_audit_log_does_not_say_whose_extension_is_undone(course: Course) -> None:
    undo(course, extend(course, 5))
    assert "ann" not in str(course.get("root", lms.KIND_AUDIT).items[0]).lower()


def test_the_notification_is_dropped_and_the_student_learns_the_restored_date(course: Course) -> None:
    written = extend(course, 5)
    assert written.report.notifies
    assert kinds(course, "ann", written) == [lms.EVENT_KIND_EXTENSION_GRANTED]
    undo(course, written)
    assert kinds(course, "ann", written) == [lms.EVENT_KIND_SECTION_DUE_CHANGED]
    assert kinds(course, "bob", written) == []
    with course.classroom.reading():
        for_mail_and_push = unseen_events(principal_of(token("ann")), Recipient(), written.index - 1)
        assert [each.kind for each in for_mail_and_push] == [lms.EVENT_KIND_SECTION_DUE_CHANGED]


def test_students_learn_that_their_new_team_is_undone(course: Course) -> None:
    written = course.accepted(
        "grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]}
    )
    undo(course, written)
    assert kinds(course, "ann", written) == [lms.EVENT_KIND_TEAM_UNDONE]


def test_an_assignment_that_was_opened_by_mistake_is_announced_at_its_time(course: Course) -> None:
    new = {"title": "Exam", "points": 5, "due": hour(9)}
    course.accepted("grace", create_assignment={**new, "opens": hour(2)})
    written = course.accepted("grace", change_assignment={"assignment_id": "A2", "assignment": new})
    undo(course, written)
    assert kinds(course, "ann", written) == []
    course.now_ms += 2 * HOUR_MS
    course.accepted("", announce_opening={"assignment_id": "A2"})
    assert len(kinds(course, "ann", written)) == 1


@pytest.mark.parametrize("cause", ["extension", "due date", "section's date", "move"])
def test_an_undo_warns_of_work_that_becomes_late(course: Course, cause: str) -> None:
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["Red"]})
    for_red = {"assignment_id": "A1", "sections": ["Red"], "due": hour(5)}
    move = {"usernames": ["ann"], "sections": ["Red"]}
    if cause == "extension":
        written = extend(course, 5)
    elif cause == "due date":
        written = change(course, due=hour(5))
    else:
        writes = [{"set_sections": move}, {"set_section_due": for_red}]
        *_, written = (course.accepted("grace", **each) for each in writes[:: -1 if cause == "move" else 1])
    assert warnings(course, written) == []
    course.now_ms += 3 * HOUR_MS
    course.submission("ann", "A1")
    assert warnings(course, written) == ["The work that Ann has handed in becomes late."]


def test_a_zero_does_not_come_back_for_work_that_was_handed_in_meanwhile(course: Course) -> None:
    course.now_ms += 2 * HOUR_MS
    zero = {"assignment_id": "A1", "student": "ann", "recorded": True}
    course.accepted("grace", import_grades={"grades": [zero]})
    course.release("A1")
    written = extend(course, 5)
    course.submission("ann", "A1")
    undo(course, written)
    assert course.ids("ann", lms.KIND_GRADE) == []


def test_a_move_that_is_undone_counts_for_no_meeting(course: Course) -> None:
    def history() -> list[int]:
        with course.classroom.reading():
            return [each.number for each in FormerEnrolment.select()]

    course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["Red"]})
    before = history()
    moved = course.accepted("root", set_sections={"usernames": ["ann", "bob"], "sections": ["Blue"]})
    disabled = course.accepted("root", set_disabled={"username": "ann", "disabled": True})
    assert history() != before
    undo(course, moved, disabled, author="root")
    assert history() == before


def test_teams_that_share_handed_in_work_have_no_undo(course: Course) -> None:
    course.submission("ann", "A1")
    report = course.accepted(
        "grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]}
    ).report
    assert (report.can_undo, report.unchanged) == (False, False)


def test_a_student_who_returns_to_a_team_gets_the_work_that_it_has_handed_in(course: Course) -> None:
    course.add("cid", lms.ROLE_STUDENT)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    moved = course.accepted(
        "grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "cid"]}]}
    )
    assert warnings(course, moved) == []
    course.submission("bob", "A1")
    assert warnings(course, moved) == [
        "These students keep the work that they have handed in, also with a team: Bob."
    ]
    undo(course, moved)
    assert [len(course.ids(each, lms.KIND_SUBMISSION)) for each in ("ann", "bob", "cid")] == [1, 1, 0]


def test_a_student_is_never_restored_into_a_second_team(course: Course) -> None:
    course.add("cid", lms.ROLE_STUDENT)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    dissolved = course.accepted("grace", set_teams={"assignment_id": "A1", "team_max": 1})
    course.accepted("alan", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "cid"]}]})
    assert refusal(course, dissolved) == "UNDO_CHANGED"


def test_the_sentences_say_what_is_restored(course: Course) -> None:
    extend(course, 5)
    writes = extend(course, 9), change(course, due=hour(2), attempts_max=2, best_attempt=True)
    with course.classroom.reading():
        sentences = [each.english for each in restored_by(request(*writes).undo_ids).restores]
    assert sentences == [
        "A1 has unlimited attempts again.",
        "The changed settings of A1 are as before.",
        "A1 is due 2027-01-15 09:00 UTC again.",
        "Ann has until 2027-01-15 13:00 UTC for A1 again.",
    ]


def test_a_write_that_changes_nothing_succeeds_and_notifies_nobody(course: Course) -> None:
    extend(course, 5)
    again = extend(course, 5)
    assert again.report == lms.WriteReport(unchanged=True)
    assert again.item.extension.due == hour(5)
    assert kinds(course, "ann", again) == []


@pytest.mark.parametrize(
    "data",
    [
        {"change_week": {"week_id": "W1", "title": "Clocks"}},
        {"set_register": {"register_id": "K1", "name": "Labs"}},
        {"divide_grading": {"assignment_id": "A1", "evenly": True}},
        {"set_region": {"assignment_id": "A1", "place": {"page": 1, "width": 9, "height": 9}}},
    ],
    ids=lambda data: next(iter(data)),
)
def test_writing_the_same_rows_again_is_no_change(course: Course, data: dict[str, Any]) -> None:
    assert [course.accepted("grace", **data).report.unchanged for _ in range(2)] == [False, True]


def test_revealing_an_asker_counts_as_a_change(course: Course) -> None:
    reveal = {"query_id": course.question("ann"), "reason": "A threat."}
    assert not course.accepted("root", reveal=reveal).report.unchanged


def test_students_and_entries_of_earlier_rules_get_no_report(course: Course) -> None:
    assert not course.accepted("ann", submit={"assignment_id": "A1", "text": "Odd."}).HasField("report")
    new = {"assignment_id": "A1", "student": "ann", "due": hour(5)}
    assert not course.accepted("grace", grant_extension=new, version=UNDO_VERSION - 1).HasField("report")
