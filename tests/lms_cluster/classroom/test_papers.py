"""Scanned papers: who may see them, corrections that keep marks, and erasure."""

from contextlib import suppress
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.course.term_dates import move_dates
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data, own_file
from lms_cluster.classroom.queries import file_of
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from storage.state import blobs
from tests.lms_cluster.classroom.papers import match, matching, paper, stack
from tests.lms_cluster.classroom.syllabus.grading_rules import record
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

ROUTES = {"list", "download", "export", "exported file"}


@pytest.fixture
def exam(course: Course) -> Course:
    """Yesterday's exam has the papers X1 and X2."""
    new = {"title": "Midterm", "points": 20, "due": at(course.now_ms - 86_400_000), "on_paper": True}
    course.accepted("grace", create_assignment=new)
    course.accepted("grace", add_papers=stack(course, "a", b"first", b"second"))
    return course


def mark(course: Course, submission: str, *, saves: bool = True) -> None:
    place = {"name": "exam.pdf", "page": 2, "x": 1000, "y": 2000, "width": 300, "height": 400}
    new = {"comment": {"text": "Why?", "deductions": [{"amount": 300}]}, "add_place": place}
    course.accepted("grace", claim={"submission_id": submission, "mark": new})
    if saves:
        course.accepted("grace", grade_piece={"submission_id": submission, "earned": 1700})


def routes(course: Course, student: str, id_: str) -> set[str]:
    """The ways by which the student gets the paper or its digest."""
    sha256, found = paper(course, id_).file.sha256, set()
    if sha256 in f"{course.get(student, lms.KIND_SUBMISSION)}{course.events(student)}":
        found.add("list")
    with course.classroom.reading():
        principal = principal_of(token(student))
        if sha256.encode() in own_data(principal, course.now_ms):
            found.add("export")
        with suppress(LmsError):
            own_file(principal, sha256)
            found.add("exported file")
        for item in (id_, "A1", "S1", "S2", "S3", "S4"):
            with suppress(LmsError):
                file_of(principal, item, sha256, course.now_ms)
                found.add("download")
    return found


def test_only_the_release_gives_a_student_their_paper_which_is_never_late(exam: Course) -> None:
    mark(exam, submission := match(exam, "X1", "ann"))
    assert not routes(exam, "ann", "X1")
    for kind in (lms.KIND_PAPER, lms.KIND_STACK):
        assert exam.refusal("ann", kind).reason == "WRONG_ROLE"
    exam.release("A1")
    assert routes(exam, "ann", "X1") == ROUTES
    assert not routes(exam, "bob", "X1") | routes(exam, "ann", "X2")
    work = exam.one("ann", lms.KIND_SUBMISSION, submission).submission
    assert (work.late, work.HasField("arrived_at"), work.handed_in_by_name) == (False, False, "Grace")
    exam.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "See page 2."})


def test_swapped_papers_keep_their_marks_and_need_a_new_release(exam: Course) -> None:
    mark(exam, match(exam, "X1", "ann"))
    mark(exam, match(exam, "X2", "bob"), saves=False)
    exam.release("A1")
    exam.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "This is not mine."})
    unseen = exam.refused("grace", match_paper=matching(exam, "X2", "ann"), effects_digest=0)
    assert unseen.reason == "EFFECTS_CHANGED"
    of_ann = match(exam, "X2", "ann")
    assert (paper(exam, "X1").student, exam.ids("grace", lms.KIND_GRADE)) == ("", [])
    of_bob = match(exam, "X1", "bob")
    assert not any(routes(exam, student, each) for student in ("ann", "bob") for each in ("X1", "X2"))
    assert exam.accepted("alan", claim={"submission_id": of_ann}).piece.earned == 1700
    exam.release("A1")
    grade = exam.one("bob", lms.KIND_GRADE, of_bob).grade
    assert (grade.points, grade.marks[0].places[0].page) == (17, 2)
    assert [routes(exam, each, "X1") for each in ("ann", "bob")] == [set(), ROUTES]
    assert [exam.ids(each, lms.KIND_REGRADE) for each in ("ann", "bob")] == [["R1"], []]
    assert not exam.ids("ann", lms.KIND_GRADE)


def test_the_grade_of_a_paper_replaces_the_zero_that_its_student_got_meanwhile(exam: Course) -> None:
    mark(exam, match(exam, "X1", "ann"))
    exam.accepted("grace", grade={"assignment_id": "A1", "student": "bob", "points": 0})
    submission = match(exam, "X1", "bob")
    exam.release("A1")
    assert exam.ids("bob", lms.KIND_GRADE) == [submission]


def test_the_second_of_two_people_overwrites_no_match(exam: Course) -> None:
    same, other = matching(exam, "X1", "ann"), matching(exam, "X1", "bob")
    match(exam, "X1", "ann")
    assert exam.accepted("alan", match_paper=same).unchanged
    assert exam.refused("alan", match_paper=other).reason == "PAPER_CHANGED"


@pytest.mark.parametrize("saves", [True, False])
def test_marks_follow_a_page_that_is_moved_and_turned(exam: Course, saves: bool) -> None:
    mark(exam, submission := match(exam, "X1", "ann"), saves=saves)
    seen, new = {"id": "X1", "seen_sha256": paper(exam, "X1").file.sha256}, exam.upload("alan", b"new").sha256
    assert exam.refused("alan", change_papers={"papers": [seen]}).reason == "PAPER_HAS_STUDENT"
    change = {"papers": [{**seen, "sha256": new, "pages": [{"scan": 2, "earlier_page": 2, "turns": 1}]}]}
    assert exam.refused("grace", change_papers=change).reason == "INVALID_FIELD"
    exam.accepted("alan", change_papers=change)
    assert exam.refused("alan", change_papers=change).reason == "PAPER_CHANGED"
    piece = exam.accepted("grace", claim={"submission_id": submission, "reopen": saves}).piece
    moved = lms.MarkPlace(sha256=new, name="exam.pdf", page=1, x=7600, y=1000, width=400, height=300)
    assert list(piece.marks[0].places) == [moved]
    assert exam.one("grace", lms.KIND_SUBMISSION, submission).submission.files[0].sha256 == new


def test_no_paper_is_added_twice_and_removing_a_stack_spares_matched_papers(exam: Course) -> None:
    assert exam.refused("grace", add_papers=stack(exam, "a", b"first")).reason == "STACK_CHANGED"
    assert (
        exam.accepted("grace", add_papers=stack(exam, "b", b"first", b"third")).item.stack.repeated_papers
        == 1
    )
    match(exam, "X2", "ann")
    exam.accepted("grace", change_papers={"stack_id": "1"})
    assert exam.ids("grace", lms.KIND_PAPER) == ["X2", "X3"]


def test_an_erasure_deletes_the_students_paper_but_not_one_that_they_had_by_mistake(exam: Course) -> None:
    mark(exam, match(exam, "X2", "ann"))
    match(exam, "X1", "ann")
    files = [paper(exam, each).file.sha256 for each in ("X1", "X2")]
    preview = exam.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items[0].erasure
    assert preview.nameless_papers == 1
    exam.accepted("root", erase=preview.request)
    with exam.classroom.reading():
        assert [blobs.file_exists(each) for each in files] == [False, True]
    assert exam.one("grace", lms.KIND_GRADE, match(exam, "X2", "bob")).grade.marks[0].comment.text == "Why?"


def test_no_release_gives_a_student_the_marks_of_a_paper_that_they_had_by_mistake(exam: Course) -> None:
    mark(exam, wrong := match(exam, "X1", "ann"))
    exam.accepted("grace", match_paper=matching(exam, "X1", ""))
    mark(exam, match(exam, "X2", "bob"))
    exam.release("A1")
    for late in ({"release": {}}, {"claim": {"reopen": True}}, {"grade": {"points": 3}}):
        exam.refused("grace", **{name: {"submission_id": wrong, **data} for name, data in late.items()})
    with exam.classroom.reading():
        assert b"Why?" not in own_data(principal_of(token("ann")), exam.now_ms)
    assert not exam.ids("ann", lms.KIND_GRADE)


def test_a_removed_stack_can_be_uploaded_again_and_adds_only_the_deleted_papers(exam: Course) -> None:
    match(exam, "X2", "ann")
    files = [paper(exam, each).file for each in ("X2", "X1")]
    exam.accepted("grace", change_papers={"stack_id": "1"})
    exam.accepted("grace", add_papers=stack(exam, "a", b"first", b"second"))
    assert [each.paper.file for each in exam.get("grace", lms.KIND_PAPER).items] == files


def test_an_erasure_deletes_the_file_that_a_paper_had_before_a_correction(exam: Course) -> None:
    match(exam, "X1", "ann")
    before, after = paper(exam, "X1").file.sha256, exam.upload("grace", b"new").sha256
    change = {"id": "X1", "seen_sha256": before, "sha256": after, "pages": [{"scan": 2}]}
    exam.accepted("grace", change_papers={"papers": [change]})
    preview = exam.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items[0].erasure
    exam.accepted("root", erase=preview.request)
    with exam.classroom.reading():
        assert not any(map(blobs.file_exists, (before, after)))


@pytest.mark.parametrize("page", [{"scan": 2, "finding": "PAGE_FINDING_EXTRA"}, {"exam_page": 2}])
def test_no_way_releases_a_paper_with_a_doubtful_page_before_it_is_checked(exam: Course, page: dict) -> None:
    changed = {"id": "X1", "pages": [{"scan": 1}, page]}
    changed["seen_sha256"] = changed["sha256"] = paper(exam, "X1").file.sha256
    exam.accepted("grace", change_papers={"papers": [changed]})
    mark(exam, submission := match(exam, "X1", "ann"))
    ways = [
        {"release": {"assignment_id": "A1"}},
        {"release": {"submission_id": submission}},
        {"grade": {"submission_id": submission, "points": 5, "version": 1, "release": True}},
    ]
    assert [exam.refused("grace", **way).reason for way in ways] == 3 * ["UNCHECKED_PAPERS"]
    assert not routes(exam, "ann", "X1")
    exam.accepted("grace", change_papers={"papers": [changed | {"checked": True}]})
    exam.release("A1")
    assert routes(exam, "ann", "X1") == ROUTES


def has_questions(course: Course, student: str, sha256: str) -> bool:
    is_listed = bool(course.one(student, lms.KIND_ASSIGNMENT, "A1").assignment.files)
    with course.classroom.reading():
        try:
            file_of(principal_of(token(student)), "A1", sha256, course.now_ms)
        except LmsError:
            assert not is_listed
        else:
            assert is_listed
    return is_listed


def exam_with_questions(course: Course, **dates) -> str:
    sha256 = course.upload("grace", b"Prove the theorem.").sha256
    new = {"title": "Final", "points": 20, "on_paper": True, "instructions": "Room 12"}
    files = [{"name": "sheet.txt", "sha256": sha256}]
    course.accepted("grace", create_assignment=new | dates | {"files": files})
    return sha256


def test_the_files_of_an_exam_reach_a_student_with_their_grade(course: Course) -> None:
    sha256 = exam_with_questions(course, due=at(course.now_ms - 60_000))
    assert course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.instructions == "Room 12"
    assert [has_questions(course, each, sha256) for each in ("grace", "ann")] == [True, False]
    course.accepted("grace", add_papers=stack(course, "a", b"first"))
    mark(course, submission := match(course, "X1", "ann"))
    assert not has_questions(course, "ann", sha256)
    course.accepted("grace", release={"submission_id": submission})
    assert [has_questions(course, each, sha256) for each in ("ann", "bob")] == [True, False]


@pytest.mark.parametrize("grade", [{"points": 0}, {"excused": True}])
def test_a_student_who_has_missed_an_exam_does_not_get_its_files(course: Course, grade: dict) -> None:
    sha256 = exam_with_questions(course, due=at(course.now_ms - 60_000))
    record(course, "A1", "bob", release=True, **grade)
    assert not has_questions(course, "bob", sha256)


def test_an_opening_date_hands_out_the_files_of_work_on_paper(course: Course) -> None:
    sha256 = exam_with_questions(course, due=at(course.now_ms + 86_400_000), opens=at(course.now_ms - 60_000))
    assert has_questions(course, "ann", sha256)


def test_a_new_term_sets_no_date_that_hands_out_the_files_of_an_exam(course: Course) -> None:
    exam_with_questions(course, due=at(course.now_ms + 86_400_000))
    term = lms.NewTerm(name="Next", starts=at(course.now_ms), move_weeks=20)
    with course.classroom.reading():
        move_dates(term, ZoneInfo("UTC"))
    assert [each.HasField("opens") for each in term.assignments] == [False]
