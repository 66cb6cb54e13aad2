"""A new term starts from the old one without its students, and the old one stays readable."""

from typing import Any

import pytest

from lms_cluster.classroom.course.reminders import assignments_to_announce, due_reminders
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.tutoring import passages_for, pending_tutor_queries
from protos.command_pb2 import AddUser, PublishMaterial, RecordTutorAnswer
from protos.lms_pb2 import (
    EVENT_KIND_TERM_ENDED,
    EVENT_KIND_TERM_STARTED,
    KIND_ANNOUNCEMENT,
    KIND_ASSIGNMENT,
    KIND_FAQ_ENTRY,
    KIND_GRADE,
    KIND_MATERIAL,
    KIND_PROGRESS,
    KIND_QUERY,
    KIND_QUIZ,
    KIND_STATISTICS,
    KIND_SUBMISSION,
    KIND_TERM,
    KIND_USER,
    ROLE_STUDENT,
    Answer,
    Citation,
    ImportedGrade,
    LatePolicy,
    NewAnnouncement,
    NewAnswer,
    NewAssignment,
    NewAssignmentWithdrawal,
    NewDisabling,
    NewExtension,
    NewGrade,
    NewGradeImport,
    NewMaterial,
    NewMaterialWithdrawal,
    NewQuery,
    NewQuiz,
    NewRegrade,
    NewRoster,
    NewSubmission,
    NewTeams,
    PostResponse,
    QuizQuestion,
    RosterRow,
    RubricLine,
    Window,
)
from tests import thread_writes
from tests.lms_cluster.classroom.course.planning import DAY, TERM, next_term, start
from tests.lms_cluster.course import TUTOR, Course, at

pytestmark = pytest.mark.slow


def enroll(course: Course, *usernames: str) -> PostResponse:
    rows = [RosterRow(username=each, display_name=each.title(), role=ROLE_STUDENT) for each in usernames]
    return course.accepted("root", import_roster=NewRoster(rows=rows))


def past(**wanted: Any) -> dict[str, Any]:
    return {"filter": {"past_term": 1, **wanted}}


def test_assignments_are_copied_with_their_rules_and_new_dates(course: Course) -> None:
    file = course.upload("grace", b"a template")
    rules = {
        "attempts_max": 2,
        "late": LatePolicy(percent=10, interval_seconds=86_400),
        "rubric": [RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=2)],
        "files": [file],
    }
    due = at(course.now_ms + DAY)
    new = NewAssignment(title="Elections", instructions="Why odd?", points=10, due=due, **rules)
    course.accepted("grace", create_assignment=new)
    course.assignment()
    course.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A2"))
    assert start(course, "A1").item.term.assignments == 1
    assert course.ids("grace", KIND_ASSIGNMENT) == ["A3"]
    copy = course.one("grace", KIND_ASSIGNMENT, "A3").assignment
    assert (copy.title, copy.instructions, copy.points, copy.attempts_max) == ("Elections", "Why odd?", 10, 2)
    assert (copy.late, list(copy.rubric)) == (rules["late"], rules["rubric"])
    assert [each.name for each in copy.files] == ["essay.txt"]
    assert copy.opens == at(course.now_ms + TERM)
    assert copy.due == at(course.now_ms + TERM + 7 * DAY)
    assert not copy.submissions
    old = course.one("grace", KIND_ASSIGNMENT, "A1").assignment
    assert (old.past_term, old.due) == (1, due)


def test_quizzes_and_team_sizes_are_copied_too(course: Course) -> None:
    quiz = NewQuiz(questions=[QuizQuestion(text="Even?", points=20, choices=["2", "3"], right=[0])])
    due = at(course.now_ms + 7 * DAY)
    new = NewAssignment(title="Numbers", points=20, due=due, cutoff=due, quiz=quiz)
    course.accepted("grace", create_assignment=new)
    course.accepted("grace", set_teams=NewTeams(assignment_id=course.assignment(), team_max=3))
    start(course, "A1", "A2")
    assert course.one("grace", KIND_QUIZ, "A3").quiz.questions == quiz.questions
    assert course.one("grace", KIND_ASSIGNMENT, "A4").assignment.team_max == 3
    assert course.ids("grace", KIND_QUIZ) == ["A3"]


def test_the_students_leave_the_class_and_everybody_is_notified(course: Course) -> None:
    assert start(course).term_effects.students == 2
    assert [(each.kind, each.item.id) for each in course.events("ann")] == [(EVENT_KIND_TERM_ENDED, "1")]
    assert [(each.kind, each.item.id) for each in course.events("alan")] == [(EVENT_KIND_TERM_STARTED, "2")]
    assert course.ids("grace", KIND_USER) == ["alan", "grace", "root"]
    assert course.ids("grace", KIND_USER, filter={"words": "student"}) == []
    assert course.one("grace", KIND_USER, "ann").user.left
    assert course.ids("grace", KIND_PROGRESS) == []
    course.announcement()
    assert len(course.events("ann")) == 1


def test_students_who_are_imported_or_added_again_are_in_the_new_class(course: Course) -> None:
    start(course, *[course.assignment()])
    assert enroll(course, "ann", "carol").changed == 1
    again = AddUser(username="bob", display_name="Bob", role=ROLE_STUDENT)
    assert not course.accepted("root", add_user=again).item.user.left
    assert course.ids("grace", KIND_PROGRESS) == ["ann", "bob", "carol"]
    assert course.ids("ann", KIND_ASSIGNMENT) == ["A2"]
    assert course.ids("ann", KIND_ASSIGNMENT, **past()) == ["A1"]


def test_the_old_term_stays_as_it_was(course: Course) -> None:
    assignment = course.assignment()
    for student, points in (("ann", 15), ("bob", 10)):
        course.grade(course.submission(student, assignment), points)
    course.release(assignment)
    course.question("ann")
    course.announcement()
    start(course, assignment)
    enroll(course, "ann")
    copy_due_ms = course.now_ms + TERM + 7 * DAY
    course.now_ms += TERM + DAY
    course.submission("ann", "A2")
    course.accepted("root", set_disabled=NewDisabling(username="bob", disabled=True))
    assert course.ids("grace", KIND_SUBMISSION) == ["S3"]
    assert course.ids("grace", KIND_GRADE) == []
    for kind in (KIND_QUERY, KIND_ANNOUNCEMENT):
        assert course.ids("grace", kind) == []
    assert course.ids("grace", KIND_ASSIGNMENT, **past()) == ["A1"]
    assert course.ids("grace", KIND_SUBMISSION, **past()) == ["S1", "S2"]
    assert course.ids("grace", KIND_GRADE, filter={"assignment_id": "A1"}) == ["S1", "S2"]
    assert course.ids("grace", KIND_QUERY, **past()) == ["Q1"]
    assert course.ids("grace", KIND_ANNOUNCEMENT, **past()) == ["N1"]
    students = [each.user for each in course.get("grace", KIND_USER, **past()).items]
    assert [(each.username, each.disabled) for each in students if each.role == ROLE_STUDENT] == [
        ("ann", False),
        ("bob", False),
    ]
    statistics = course.get("grace", KIND_STATISTICS, **past()).items[0].statistics
    assert (statistics.students, list(statistics.scores_hundredths)) == (2, [1000, 1500])
    progress = course.get("grace", KIND_PROGRESS, **past()).items[1].progress
    assert (progress.student, progress.points, progress.assignments) == ("bob", 10, 1)
    assert course.one("ann", KIND_PROGRESS, "ann").progress.points == 0
    assert course.one("grace", KIND_ASSIGNMENT, "A2").assignment.due == at(copy_due_ms)


def test_announcements_are_counted_for_each_term(course: Course) -> None:
    def listed(**wanted: Any) -> tuple[list[str], int]:
        found = course.get("grace", KIND_ANNOUNCEMENT, window=Window(), **wanted)
        return [item.id for item in found.items], found.total

    assert listed() == ([], 0)
    old = [course.announcement() for _ in range(3)]
    assert listed() == (old, 3)
    start(course)
    assert (listed(), listed(**past())) == (([], 0), (old, 3))
    new = [course.announcement() for _ in range(2)]
    assert (listed(), listed(**past())) == ((new, 2), (old, 3))


def test_students_of_the_past_term_can_only_read(course: Course) -> None:
    assignment = course.assignment()
    course.grade(course.submission("ann", assignment))
    course.release(assignment)
    question = course.question("ann")
    start(course, assignment)
    assert course.ids("ann", KIND_ASSIGNMENT) == ["A1"]
    assert course.ids("ann", KIND_GRADE) == ["S1"]
    assert course.ids("ann", KIND_QUERY) == ["Q1"]
    assert course.one("ann", KIND_PROGRESS, "ann").progress.points == 15
    for refused in (
        {"submit": NewSubmission(assignment_id=assignment, text="Once more.")},
        {"ask": NewQuery(text="May I?", recipient=TUTOR)},
        {"reply_in_thread": thread_writes.follow_up(question, text="And?")},
        {"request_regrade": NewRegrade(assignment_id=assignment, reason="Please.")},
    ):
        assert course.refused("ann", **refused).reason == "LEFT_CLASS"
    enroll(course, "ann")
    for refused in (
        {"submit": NewSubmission(assignment_id=assignment, text="Once more.")},
        {"request_regrade": NewRegrade(assignment_id=assignment, reason="Please.")},
    ):
        assert course.refused("ann", **refused).reason == "PAST_TERM"
    reply = thread_writes.follow_up(question, text="And?")
    assert course.refused("ann", reply_in_thread=reply).reason == "NO_SUCH_ITEM"


def test_new_students_see_nothing_of_the_past_term(course: Course) -> None:
    course.assignment()
    course.announcement()
    file = course.upload("grace", b"the solution", "solution.txt")
    solution = PublishMaterial(material=NewMaterial(title="Solution", file=file, unquotable=True))
    course.accepted("grace", publish_material=solution)
    course.material()
    effects = start(course, "A1").term_effects
    assert list(effects.materials) == ["M1"]
    course.add("carol", ROLE_STUDENT)
    assert course.ids("carol", KIND_MATERIAL) == ["M2"]
    for kind, id_ in ((KIND_ASSIGNMENT, "A1"), (KIND_ANNOUNCEMENT, "N1"), (KIND_MATERIAL, "M1")):
        assert course.refusal("carol", kind, id=id_).reason == "NO_SUCH_ITEM"
        assert course.one("ann", kind, id_)
        assert course.one("grace", kind, id_)
    assert course.refusal("carol", KIND_ASSIGNMENT, **past()).reason == "NO_SUCH_ITEM"
    assert course.refusal("grace", KIND_ASSIGNMENT, filter={"past_term": 3}).reason == "NO_SUCH_ITEM"
    withdrawal = NewMaterialWithdrawal(material_id="M1")
    assert course.refused("grace", withdraw_material=withdrawal).reason == "PAST_TERM"
    assert course.ids("ann", KIND_MATERIAL) == ["M1", "M2"]
    assert course.ids("grace", KIND_MATERIAL, **past()) == ["M1", "M2"]


def test_reminders_and_answers_use_the_new_dates_only(course: Course) -> None:
    course.assignment(due_ms=course.now_ms + 3 * DAY)
    extension = NewExtension(assignment_id="A1", student="ann", due=at(course.now_ms + 4 * DAY))
    course.accepted("grace", grant_extension=extension)
    course.accepted("grace", announce=NewAnnouncement(text="Office hours are on Mondays at 14:00."))
    course.question("ann", TUTOR)
    with course.classroom.reading():
        assert passages_for("When are the office hours?", course.now_ms)
        assert pending_tutor_queries()
        assert len(due_reminders(course.now_ms + 2 * DAY + 1)) == 1
    start(course, "A1")
    opens_ms = course.now_ms + TERM
    with course.classroom.reading():
        assert due_reminders(course.now_ms + 2 * DAY + 1) == []
        assert due_reminders(course.now_ms + 3 * DAY + 1) == []
        assert assignments_to_announce(opens_ms) == ["A2"]
        assert not passages_for("When are the office hours?", course.now_ms)
        assert not pending_tutor_queries()
        assert "A2" in str(answer_logistics("When is Elections due?", course.now_ms))
        assert answer_logistics("When are the office hours?", course.now_ms) is None


def test_the_faq_stays_without_answers_from_announcements(course: Course) -> None:
    question = course.question("ann")
    course.accepted("grace", answer=NewAnswer(query_id=question, text="To be safe.", publish=True))
    announcement, dated = course.announcement(), course.question("ann", TUTOR, "Is there a class on Friday?")
    citation = Citation(material_id=announcement, quote="No class on Friday.")
    answer = Answer(text=citation.quote, citations=[citation], by_tutor=True, model="quotes")
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=dated, answer=answer))
    course.accepted("grace", moderate_thread=thread_writes.endorsement(dated))
    course.into_faq(dated)
    assert course.ids("grace", KIND_FAQ_ENTRY) == [question, dated]
    start(course)
    assert course.ids("grace", KIND_FAQ_ENTRY) == [question]
    assert course.one("ann", KIND_QUERY, dated).query.answers[0].text == answer.text


def test_the_faq_and_the_tutor_lose_what_comes_from_solutions(course: Course) -> None:
    notes, solved = (
        course.material("Notes", "A quorum is a majority."),
        course.material("Sheet", "A quorum is 42."),
    )
    for source, quote in (
        (notes, "A quorum is a majority."),
        (solved, "A quorum is 42."),
        ("Q2", "A quorum is 42."),
    ):
        question = course.question("ann", TUTOR, f"What does {source} say?")
        answer = Answer(
            text=quote, citations=[Citation(material_id=source, quote=quote)], by_tutor=True, model="quotes"
        )
        course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=question, answer=answer))
        course.accepted("grace", moderate_thread=thread_writes.endorsement(question))
        course.into_faq(question)
    digest = course.one("grace", KIND_MATERIAL, solved).material.file.sha256
    effects = start(course, solutions=[digest]).term_effects
    assert (effects.materials, effects.removed_entries) == ([solved], ["Q2", "Q3"])
    assert course.ids("grace", KIND_FAQ_ENTRY) == ["Q1"]
    with course.classroom.reading():
        assert "42" not in str([each.text for each in passages_for("What is a quorum?", course.now_ms)])


def test_a_student_who_has_left_reads_no_later_announcement_in_the_faq(course: Course) -> None:
    course.accepted("grace", announce={"text": "The exam is in room Aula."})
    question = course.question("ann", TUTOR, "Where is the exam?")
    with course.classroom.reading():
        answer = answer_logistics("Where is the exam?", course.now_ms)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=question, answer=answer))
    start(course)
    course.accepted("grace", moderate_thread=thread_writes.endorsement(question))
    course.into_faq(question)
    course.accepted("grace", announce={"text": "The exam is in room Annex."})
    assert "Annex" in str(course.get("grace", KIND_FAQ_ENTRY))
    assert "Annex" not in str(course.get("bob", KIND_FAQ_ENTRY))


def test_the_preview_counts_what_is_left_and_changes_nothing(course: Course) -> None:
    assignment = course.assignment()
    course.submission("ann", assignment)
    course.grade(course.submission("bob", assignment))
    course.question("ann")
    effects = start(course, assignment, dry_run=True).term_effects
    assert (effects.students, effects.ungraded, effects.drafts, effects.unanswered) == (2, 1, 1, 1)
    assert course.ids("grace", KIND_TERM) == []
    assert course.ids("grace", KIND_ASSIGNMENT) == [assignment]
    start(course, assignment)
    course.release(assignment)
    assert course.ids("bob", KIND_GRADE) == ["S2"], "grades can still be released"


def test_work_that_was_not_handed_in_is_graded_for_students_of_its_term(course: Course) -> None:
    course.assignment()
    start(course, "A1")
    enroll(course, "bob")
    for assignment, student in (("A1", "ann"), ("A2", "bob")):
        course.accepted("grace", grade=NewGrade(assignment_id=assignment, student=student, points=9))
        grade = ImportedGrade(assignment_id=assignment, student=student, points=8, version=1)
        assert course.accepted("grace", import_grades=NewGradeImport(grades=[grade])).changed == 1
    grade = NewGrade(assignment_id="A2", student="ann", points=9)
    assert course.refused("grace", grade=grade).reason == "NO_SUCH_ITEM"
    imported = ImportedGrade(assignment_id="A2", student="ann", points=9, recorded=True)
    refused = course.refused("grace", import_grades=NewGradeImport(grades=[imported]))
    assert "ann" in str(refused.violations)


def test_a_term_ends_once_and_with_the_assignments_that_were_shown(course: Course) -> None:
    shown = next_term(course)
    course.assignment()
    assert course.refused("grace", start_term=shown).reason == "TERM_CHANGED"
    start(course, "A1", ended_name="Autumn")
    assert course.refused("alan", start_term=next_term(course, "A1")).reason == "TERM_CHANGED"
    assert course.refused("alan", start_term=next_term(course, "A2")).reason == "TERM_CHANGED"
    start(course, "A2", ended=2)
    terms = [each.term for each in course.get("grace", KIND_TERM).items]
    assert [(each.name, each.students, each.assignments) for each in terms] == [
        ("Autumn", 2, 1),
        ("Spring", 0, 1),
        ("Spring", 0, 1),
    ]
    assert [each.HasField("ended_at") for each in terms] == [True, True, False]
    assert course.ids("ann", KIND_TERM) == ["1"]


@pytest.mark.parametrize(("version", "readable"), [(9, ["M1"]), (8, ["M1", "M2"])])
def test_students_who_have_left_read_no_later_solution_whichever_release_stored_it(
    course: Course, version: int, readable: list[str]
) -> None:
    course.material()
    start(course)
    for unquotable in (False, True):
        new = NewMaterial(title="Later", file=course.upload("grace", b"Later."), unquotable=unquotable)
        course.accepted("grace", publish_material=PublishMaterial(material=new), version=version)
    assert course.ids("ann", KIND_MATERIAL) == readable
    assert course.one("ann", KIND_PROGRESS, "ann").progress.materials == len(readable)
    assert course.refusal("ann", KIND_MATERIAL, id="M3").reason == "NO_SUCH_ITEM"
