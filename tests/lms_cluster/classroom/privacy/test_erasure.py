"""What an erasure removes from the classroom, and what it leaves."""

from contextlib import suppress
from pathlib import Path

import pytest
from peewee import ForeignKeyField, TextField

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.privacy.owned_rows import belongs_to, owned_models
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from storage.state import blobs
from storage.state.classroom import Classroom
from storage.state.connection import BaseModel
from storage.state.models import MODELS
from storage.state.models.autograding import Trial, TrialFile
from storage.state.models.calculated_grades import ChangedSource
from storage.state.models.course import TermStudent
from storage.state.models.grading import KeptPenalty, MissingWorkZero
from storage.state.models.grading_queue import Claim, EvenGrader, GraderPosition
from storage.state.models.papers import Paper
from storage.state.models.personal_messages import UnmatchedAnswer
from storage.state.models.team_ratings import RatedGrade
from storage.state.models.threads import Thread
from storage.state.models.undo import Reversal
from storage.state.personal import undeclared
from tests import thread_writes
from tests.lms_cluster.classroom.people.accounts import roster
from tests.lms_cluster.classroom.privacy.conftest import HER, HOUR_MS, erase, preview
from tests.lms_cluster.classroom.privacy.traces import left_in_files
from tests.lms_cluster.course import PEOPLE, TUTOR, Course, at
from tests.markers import markers_in

pytestmark = pytest.mark.slow


def end_term(course: Course, ended: int = 0) -> None:
    due = at(course.now_ms + 9 * HOUR_MS)
    copies = [
        {"assignment_id": id_, "due": due, "cutoff": due} for id_ in course.ids("grace", lms.KIND_ASSIGNMENT)
    ]
    term = {"name": "Next", "starts": at(course.now_ms), "assignments": copies, "ended_term": ended}
    course.accepted("root", start_term=term)


def statistics(course: Course, past_term: int = 0) -> list[lms.Item]:
    found = course.get("grace", lms.KIND_STATISTICS, filter=lms.Filter(past_term=past_term)).items
    return [*found, course.one("grace", lms.KIND_QUIZ, "A3")]


def test_the_upload_of_another_student_goes_on(marked: Course) -> None:
    marked.accepted("ann", put_chunk={"data": b"half a scan", "file_sha256": "a" * 64})
    erase(marked, HER)
    with marked.classroom.reading():
        assert [blobs.read_chunk(key) for key in blobs.uploaded_chunks("ann", "a" * 64)] == [b"half a scan"]


def test_every_model_declares_its_personal_data() -> None:
    """If this fails, see storage/state/personal.py."""
    assert list(undeclared(MODELS)) == []

    class Note(BaseModel):
        thread = ForeignKeyField(Thread, backref="+")
        text = TextField()

    assert list(undeclared([Note])) == ["Note", "Note.text"]


def test_the_marked_student_has_a_row_in_every_table_that_people_own(marked: Course) -> None:
    """If this fails, let her use the new feature, with a marker in each text."""
    with marked.classroom.reading():
        empty = [m for m, _ in owned_models() if not m.select().where(belongs_to(m, [HER])).exists()]
    # Claims, positions, shares and trials are of staff. Only an upgrade leaves a KeptPenalty or
    # an UnmatchedAnswer. She misses no work. test_papers.py erases a paper.
    assert set(empty) == {
        Paper,
        TermStudent,
        RatedGrade,  # teams/test_ratings.py erases a student who has one
        ChangedSource,  # gradebook/test_calculated_grades.py does the same
        Claim,
        EvenGrader,
        GraderPosition,
        KeptPenalty,
        MissingWorkZero,
        Reversal,  # of staff; tests/undo checks that an erasure deletes all
        Trial,
        TrialFile,
        UnmatchedAnswer,
    }


def test_nothing_of_her_is_left_and_every_node_agrees(marked: Course, tmp_path: Path) -> None:
    assert len(left_in_files(marked)) > 20
    assert erase(marked, HER).changed == 1
    assert markers_in(marked.log[-1].data) == set()
    assert left_in_files(marked) == set()
    list(marked.classroom.verification())
    other = Classroom(tmp_path / "other.db", apply_command)
    other.apply(marked.log)
    assert other.state_hash() == marked.classroom.state_hash()
    other.close()
    for username in PEOPLE:
        assert {each.kind for each in marked.events(username) if not each.HasField("item")} <= {
            lms.EVENT_KIND_TAKEN_BACK
        }
        for kind in COLLECTIONS:
            with suppress(LmsError):
                for id_ in marked.ids(username, kind):
                    marked.one(username, kind, id_)
    assert marked.refusal(HER, lms.KIND_ACCOUNT).reason == "SESSION_ENDED"


def test_names_and_addresses_that_were_replaced_are_erased_too(course: Course) -> None:
    course.accepted("root", import_roster=roster("dee,Dee Marsh,7,dm@a.example", "bob,Dee Marsh"))
    course.accepted("root", import_roster=roster("dee,Dee Rivers,7,dr@a.example", "bob,Bob"))
    for name in "Hill, Dee", "Dee Lake":
        course.accepted("root", rename_user={"username": "dee", "new_username": "dee", "display_name": name})
    id_ = course.announcement("Dee Marsh or Dee Hill has dm@a.example.")
    erase(course, "dee")
    text = course.one("ann", lms.KIND_ANNOUNCEMENT, id_).announcement.text
    assert text == "[erased] or [erased] has [erased]."


def test_a_section_ends_with_the_erasure_of_its_last_member(marked: Course) -> None:
    erase(marked, HER)
    assert marked.ids("grace", lms.KIND_SECTION) == ["Lab"]
    erase(marked, "cleo")
    assert marked.ids("grace", lms.KIND_SECTION) == []


def test_statistics_and_the_audit_log_stay(marked: Course) -> None:
    before = statistics(marked)
    audit = marked.ids("root", lms.KIND_AUDIT, page_size=100)
    erase(marked, HER)
    assert statistics(marked) == before
    erasure, *earlier = marked.get("root", lms.KIND_AUDIT, page_size=100).items
    assert [item.id for item in earlier] == audit
    assert (erasure.audit.username, erasure.audit.object) == ("root", "(erased 1)")
    assert {item.audit.display_name for item in earlier if item.audit.command == "submit"} == {
        "Ann",
        "Erased person 1",
    }
    assert "(erased 1)" not in marked.ids("root", lms.KIND_USER)
    assert marked.one("grace", lms.KIND_STATISTICS, marked.assignment()).statistics.students == 3
    end_term(marked)
    assert statistics(marked, past_term=1)[:3] == before[:3]


def test_the_work_of_a_team_stays_until_its_last_member_is_erased(marked: Course) -> None:
    shown = preview(marked, HER)
    assert (shown.submissions, shown.files, shown.shared_submissions) == (4, 1, 1)
    erase(marked, HER)
    work = marked.one("bob", lms.KIND_SUBMISSION, "S3").submission
    assert (work.text, work.files[0].name) == ("By [erased] and Bob.", "[erased].txt")
    assert [member.display_name for member in work.team] == ["Erased person 1", "Bob"]
    erase(marked, "bob")
    left_in_files(marked)
    assert b"our project" not in marked.path.read_bytes()
    assert b"and Bob" not in marked.path.read_bytes()


def test_only_questions_in_an_instructors_words_stay_and_no_id_is_used_again(marked: Course) -> None:
    last = marked.question(HER)
    erase(marked, HER)
    assert marked.ids("grace", lms.KIND_QUERY) == ["Q3", "Q5"]
    (entry,) = marked.get("ann", lms.KIND_FAQ_ENTRY, filter=lms.Filter(words="leader")).items
    assert (entry.faq_entry.question, entry.faq_entry.answer.text) == (
        "Why is there a leader?",
        "For safety.",
    )
    assert marked.ids("ann", lms.KIND_FAQ_ENTRY) == ["Q3"]
    assert marked.refusal("grace", lms.KIND_QUERY, id=last).reason == "NO_SUCH_ITEM"
    assert marked.refused("grace", answer={"query_id": last, "text": "Late."}).reason == "NO_SUCH_ITEM"
    assert marked.refused("root", reveal={"query_id": "Q1", "reason": "Why"}).reason == "NO_SUCH_ITEM"
    assert marked.question("ann") != last


def test_the_preview_does_not_depend_on_questions(course: Course) -> None:
    before = preview(course, "ann")
    question = course.question("ann", text="Ann asks?")
    course.accepted("grace", answer={"query_id": question, "text": "Yes.", "publish": True})
    assert preview(course, "ann") == before


def test_repeated_requests_have_no_second_effect(marked: Course) -> None:
    work = {"assignment_id": "A1", "text": "Mine."}
    handed_in = marked.accepted("ann", "request-of-ann", submit=work)
    request = preview(marked, HER).request
    erased = marked.accepted("root", "erase-her", erase=request)
    assert marked.accepted("root", "erase-her", erase=request) == erased
    assert marked.accepted("ann", "request-of-ann", submit=work) == handed_in
    reply = {"regrade_id": "R1", "text": "zqxreply"}
    assert "answered before" in marked.refused("grace", "reply-to-her", reply_regrade=reply).message


def test_an_upload_of_another_student_can_still_be_handed_in(marked: Course) -> None:
    file = marked.upload("ann", b"almost done")
    erase(marked, HER)
    marked.accepted("ann", submit={"assignment_id": "A1", "files": [file]})


def test_a_new_user_with_the_username_inherits_nothing(course: Course) -> None:
    course.submission("ann", course.assignment())
    request = preview(course, "ann").request
    erase(course, "ann")
    course.now_ms += 1
    course.add("ann", lms.ROLE_STUDENT)
    assert course.ids("ann", lms.KIND_SUBMISSION) == []
    assert course.refused("root", erase=request).reason == "PEOPLE_CHANGED"


def test_a_past_term_loses_the_students_who_have_not_returned(marked: Course) -> None:
    end_term(marked)
    stale = preview(marked, past_term=1).request
    marked.accepted("root", add_user={"username": "ann", "display_name": "Ann", "role": lms.ROLE_STUDENT})
    assert marked.refused("root", erase=stale).reason == "PEOPLE_CHANGED"
    shown, before = preview(marked, past_term=1), statistics(marked, past_term=1)
    assert ([user.username for user in shown.people], shown.returned) == (["bob", "cleo", HER], 1)
    assert erase(marked, past_term=1).changed == 3
    assert left_in_files(marked) == set()
    assert statistics(marked, past_term=1) == before
    assert marked.ids("root", lms.KIND_ERASURE, filter=lms.Filter(past_term=1)) == []
    assert marked.ids("root", lms.KIND_ERASURE, filter=lms.Filter(past_term=2)) == []
    assert marked.refused("root", erase={"past_term": 2}).reason == "PEOPLE_CHANGED"


def test_what_an_instructor_has_made_stays_with_the_course(course: Course) -> None:
    course.accepted("root", rename_user={"username": "grace", "new_username": "zqxgrace"})
    name = {"username": "zqxgrace", "new_username": "zqxgrace", "display_name": "Grace Hopper"}
    course.accepted("root", rename_user=name)
    course.material("Syllabus", "Grace Hopper teaches.")
    course.announcement("Welcome! Grace Hopper")
    course.accepted("grace", link_group={"title": "Class", "token_sha256": bytes(32)})
    course.grade(course.submission("ann", course.assignment()))
    course.release("A1")
    assert preview(course, "zqxgrace").naming_materials == ["M1"]
    erase(course, "zqxgrace")
    assert left_in_files(course) == set()
    grade = course.one("ann", lms.KIND_GRADE, "S1").grade
    assert (grade.grader, grade.feedback) == ("Erased person 1", "Well argued.")
    assert course.one("ann", lms.KIND_ANNOUNCEMENT, "N1").announcement.text == "Welcome! [erased]"
    assert course.one("ann", lms.KIND_MATERIAL, "M1").material.text == "Grace Hopper teaches."


def test_administrators_cannot_erase_themselves(course: Course) -> None:
    course.add("second", lms.ROLE_ADMINISTRATOR)
    request = preview(course, "root", by="second").request
    assert course.refused("root", erase=request).reason == "OWN_ACCOUNT_ERASED"
    course.accepted("second", erase=request)
    with pytest.raises(LmsError, match="cannot erase yourself"):
        preview(course, "second", by="second")


def test_an_erased_user_cannot_be_brought_back(course: Course) -> None:
    erase(course, "ann")
    nobody = "(erased 1)"
    assert course.refused("root", set_disabled={"username": nobody}).reason == "NO_SUCH_ITEM"
    assert (
        course.refused("root", rename_user={"username": nobody, "new_username": "ann"}).reason
        == "NO_SUCH_ITEM"
    )
    row = {"username": nobody, "display_name": "Ann", "role": lms.ROLE_STUDENT}
    assert course.refused("root", import_roster={"rows": [row]}).reason == "INVALID_FIELD"
    assert course.refused("root", add_user=row).reason == "INVALID_FIELD"


def test_a_conversation_goes_even_if_one_of_its_turns_stays_in_the_faq(course: Course) -> None:
    for text in ("zqxfirstturn", "zqxsecondturn", "zqxthirdturn"):
        turn = course.question("ann", TUTOR, text)
        answer = {"text": "A majority."}
        course.accepted(
            "", record_tutor_answer={"query_id": turn, "answer": answer, "continues": turn != "Q1"}
        )
    course.accepted(
        "ann", reply_in_thread=thread_writes.follow_up("Q2", text="zqxforwarded", with_earlier=True)
    )
    assert course.one("grace", lms.KIND_QUERY, "Q2").query.earlier
    course.accepted(
        "grace", answer={"query_id": "Q2", "text": "Yes.", "publish": True, "wording": "A quorum?"}
    )
    erase(course, "ann")
    assert left_in_files(course) == set()
    assert course.ids("bob", lms.KIND_FAQ_ENTRY) == ["Q2"]
    assert not course.one("grace", lms.KIND_QUERY, "Q2").query.earlier
