"""Quizzes: every answer is stored at once, the last one or the closing time gives the grade."""

from random import Random
from typing import Any

import pytest

from protos.command_pb2 import CloseQuiz, Command
from protos.limits import ANSWER_DELAY_MAX_MS
from protos.lms_pb2 import (
    EVENT_KIND_GRADE_RELEASED,
    KIND_ASSIGNMENT,
    KIND_AUDIT,
    KIND_GRADE,
    KIND_PROGRESS,
    KIND_SUBMISSION,
    ImportedGrade,
    NewAssignmentChange,
    NewAssignmentWithdrawal,
    NewExtension,
    NewGrade,
    NewGradeImport,
    NewQuiz,
    NewQuizAnswer,
    NewSubmission,
    QuizQuestion,
)
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    HOUR,
    LEADER,
    QUORUM,
    TERM,
    answer,
    finish,
    new,
    publish,
    scheduled,
    seen,
)
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at


@pytest.mark.parametrize(("first_version", "right"), [(9, [True, False]), (10, [False, True])])
def test_a_quiz_marks_all_texts_by_the_rules_of_its_first_answer(
    course: Course, first_version: int, right: list[bool]
) -> None:
    questions = [
        QuizQuestion(text="What?", points=points, short_text=True, texts=[text])
        for points, text in ((1, "Maße"), (3, "--amend"))
    ]
    course.accepted("grace", create_assignment=new(quiz=NewQuiz(questions=questions)), version=9)
    for student, version in (("ann", first_version), ("bob", 10)):
        for place, text in enumerate(("Masse", "—amend")):
            given = NewQuizAnswer(assignment_id="A1", attempt=1, question=place, text=text)
            course.accepted(student, answer_quiz=given, version=version)
    questions[0].explanation = "A change keeps the rules."
    changed = NewAssignmentChange(assignment_id="A1", assignment=new(quiz=NewQuiz(questions=questions)))
    course.accepted("grace", change_assignment=changed)
    for student, submission in (("ann", "S1"), ("bob", "S2")):
        assert [each.right for each in seen(course, student).answers] == right
        assert course.one(student, KIND_GRADE, submission).grade.points == (1 if right[0] else 3)


def test_the_last_answer_gives_a_submission_with_a_released_grade(course: Course) -> None:
    publish(course)
    submission = finish(course).item
    assert submission.id == "S1"
    assert submission.submission.text == "1. The client\n2. At most one leader; A number\n3. 9.82"
    assert submission.submission.sha256
    grade = course.one("ann", KIND_GRADE, "S1").grade
    assert (grade.points, grade.points_max, grade.released, grade.grader) == (3, 4, True, "Grace")
    assert course.one("ann", KIND_PROGRESS, "ann").progress.assignments_graded == 1
    assert course.ids("grace", KIND_SUBMISSION, filter={"pending": True}) == []
    # The student sees the result in the same chat.
    assert [event.kind for event in course.events("ann")].count(EVENT_KIND_GRADE_RELEASED) == 0
    assert course.get("root", KIND_AUDIT).items[0].audit.command == "submit"


def test_right_answers_stay_hidden_until_the_quiz_has_closed_for_everybody(course: Course) -> None:
    publish(course)
    finish(course)
    course.accepted(
        "grace", grant_extension=NewExtension(assignment_id="A1", student="bob", due=at(CLOSES + HOUR))
    )
    for now_ms in (START_MS, CLOSES, CLOSES + HOUR + MINUTE_MS - 1):
        course.now_ms = now_ms
        quiz = seen(course)
        assert not quiz.right_answers
        assert [question.text for question in quiz.questions] == [LEADER.text, TERM.text, QUORUM.text]
        assert not any(each.right or each.number or each.explanation for each in quiz.questions)
        assert [each.HasField("right") for each in quiz.answers] == [False] * 3
    course.now_ms += ANSWER_DELAY_MAX_MS + 1
    assert [each.right for each in seen(course).answers] == [False, True, True]
    assert list(seen(course).questions) == [LEADER, TERM, QUORUM]


@pytest.mark.parametrize(
    ("attempts", "version", "is_marked"), [(1, 12, False), (2, 12, True), (0, 12, True), (1, 11, True)]
)
def test_marks_come_before_the_close_only_with_several_attempts_or_if_begun_before_the_upgrade(
    course: Course, attempts: int, version: int, is_marked: bool
) -> None:
    course.accepted("grace", create_assignment=new(attempts_max=attempts), version=version)
    course.accepted("bob", answer_quiz=answer(0, 0), version=version)
    finish(course)
    assert [each.HasField("right") for each in seen(course).answers] == [is_marked] * 3


@pytest.mark.parametrize("attempts", [0, 1, 2])
def test_with_limited_attempts_each_key_of_a_practice_quiz_follows_its_answer(
    course: Course, attempts: int
) -> None:
    publish(course, quiz=NewQuiz(questions=[LEADER, TERM, QUORUM], practice=True), attempts_max=attempts)
    course.accepted("ann", answer_quiz=answer(0, 1))
    keys = [bool(each.right or each.number or each.explanation) for each in seen(course).questions]
    assert keys == [True, not attempts, not attempts]


def test_points_are_hidden_until_the_attempt_is_finished(course: Course) -> None:
    publish(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    quiz = seen(course)
    assert not quiz.finished
    assert [(each.question, list(each.choices)) for each in quiz.answers] == [(0, [0])]
    assert not quiz.answers[0].HasField("right")


def test_a_practice_quiz_shows_right_answers_at_once(course: Course) -> None:
    publish(course, quiz=NewQuiz(questions=[LEADER, TERM, QUORUM], practice=True))
    course.accepted("ann", answer_quiz=answer(0, 0))
    quiz = seen(course)
    assert quiz.right_answers
    assert [each.right for each in quiz.answers] == [True]


def test_students_see_no_questions_before_the_quiz_opens(course: Course) -> None:
    publish(course, opens=at(START_MS + 1))
    assert not seen(course).questions
    assert course.refused("ann", answer_quiz=answer(0, 0)).reason == "NOT_OPEN"
    assert len(seen(course, "grace").questions) == 3


def test_changes_of_a_quiz_do_not_show_its_questions_to_students(course: Course) -> None:
    publish(course)
    fixed = new(quiz=NewQuiz(questions=[LEADER, TERM, QuizQuestion(text="1 + 1?", points=1, number="2")]))
    course.accepted("grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=fixed))
    (change,) = course.one("ann", KIND_ASSIGNMENT, "A1").assignment.changes
    assert list(change.fields) == ["quiz"]
    assert not change.before.HasField("quiz")
    assert not change.after.HasField("quiz")


def test_the_first_answer_to_a_question_counts(course: Course) -> None:
    publish(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    assert course.refused("ann", answer_quiz=answer(0, 1)).reason == "QUESTION_ANSWERED"
    assert list(seen(course).answers[0].choices) == [0]


def test_a_button_of_a_finished_attempt_does_not_begin_the_next_one(course: Course) -> None:
    publish(course, attempts_max=2)
    finish(course)
    assert course.refused("ann", answer_quiz=answer(0, 0)).reason == "ATTEMPT_FINISHED"
    assert (seen(course).attempt, seen(course).finished) == (2, True)
    course.accepted("ann", answer_quiz=answer(0, 0, attempt=2))
    assert (seen(course).attempt, seen(course).finished) == (2, False)
    course.accepted("ann", answer_quiz=answer(1, 0, attempt=2))
    course.accepted("ann", answer_quiz=answer(2, number="9.8", attempt=2))
    assert course.one("ann", KIND_GRADE, "S2").grade.points == 2
    assert course.refused("ann", answer_quiz=answer(0, 0, attempt=3)).reason == "ATTEMPTS_USED"


def test_unfinished_attempts_are_graded_when_the_quiz_closes(course: Course) -> None:
    publish(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.accepted("bob", answer_quiz=answer(1, 0, 2))
    extension = NewExtension(assignment_id="A1", student="bob", due=at(CLOSES + HOUR))
    course.accepted("grace", grant_extension=extension)
    closing = Command(close_quiz=CloseQuiz(assignment_id="A1"))
    course.now_ms = CLOSES + MINUTE_MS - 1
    assert closing not in scheduled(course)
    assert course.refused("", close_quiz=closing.close_quiz).reason == "NO_UNFINISHED_QUIZ"
    course.now_ms += ANSWER_DELAY_MAX_MS + 1
    assert closing in scheduled(course)
    assert course.refused("ann", answer_quiz=answer(1, 0)).reason == "CLOSED"
    course.accepted("", close_quiz=closing.close_quiz)
    assert closing not in scheduled(course)
    assert course.ids("grace", KIND_GRADE) == ["S1"]
    submission = course.one("ann", KIND_SUBMISSION, "S1").submission
    assert (submission.text, submission.late) == ("1. A majority\n2. –\n3. –", False)
    assert [event.item.id for event in course.events("ann") if event.kind == EVENT_KIND_GRADE_RELEASED] == [
        "S1"
    ]
    course.now_ms = CLOSES + HOUR + MINUTE_MS
    course.accepted("", close_quiz=closing.close_quiz)
    assert course.one("bob", KIND_GRADE, "S2").grade.points == 2


def test_a_withdrawn_quiz_is_not_graded(course: Course) -> None:
    publish(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A1"))
    course.now_ms = CLOSES + HOUR
    assert scheduled(course) == []
    assert course.refused("ann", answer_quiz=answer(1, 0)).reason == "WITHDRAWN"


def test_instructors_see_how_many_chose_what(course: Course) -> None:
    publish(course)
    finish(course)
    course.accepted("bob", answer_quiz=answer(0, 0))
    course.accepted("bob", answer_quiz=answer(2, number="10.0"))
    first, second, third = seen(course, "grace").results
    assert (first.answers, first.right, list(first.chosen)) == (2, 1, [1, 1])
    assert (second.answers, second.right, list(second.chosen)) == (1, 1, [1, 0, 1])
    assert [(each.number, each.answers) for each in third.numbers] == [("10", 1), ("9.82", 1)]


@pytest.mark.parametrize(
    ("wrong", "field"),
    [
        (answer(0), "choices"),
        (answer(0, 2), "choices"),
        (answer(0, 0, 1), "choices"),
        (answer(2, number="many"), "number"),
        (answer(2, number="1e9999"), "number"),
        (answer(3, 0), "question"),
        (answer(0, 0, attempt=2), "attempt"),
    ],
)
def test_invalid_answers_are_refused(course: Course, wrong: NewQuizAnswer, field: str) -> None:
    publish(course)
    assert [each.field for each in course.refused("ann", answer_quiz=wrong).violations] == [field]
    assert not seen(course).answers


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"points": 5}, "points"),
        ({"cutoff": None}, "cutoff"),
        ({"quiz": NewQuiz()}, "quiz.questions"),
        ({"quiz": NewQuiz(questions=[QuizQuestion(text="?", points=4)])}, "quiz.questions[0].number"),
        (
            {"quiz": NewQuiz(questions=[QuizQuestion(text="?", points=4, choices=["a", "b"])])},
            "quiz.questions[0].choices",
        ),
        (
            {"quiz": NewQuiz(questions=[QuizQuestion(text="?", points=4, choices=["a", "a"], right=[0])])},
            "quiz.questions[0].choices",
        ),
    ],
)
def test_invalid_quizzes_are_refused(course: Course, changes: dict[str, Any], field: str) -> None:
    error = course.refused("grace", create_assignment=new(**changes))
    assert [each.field for each in error.violations] == [field]


def test_work_cannot_be_handed_in_for_a_quiz_nor_answers_for_other_assignments(course: Course) -> None:
    publish(course)
    work = NewSubmission(assignment_id="A1", text="A majority.")
    assert course.refused("ann", submit=work).reason == "IS_QUIZ"
    assert course.assignment() == "A2"
    other = NewQuizAnswer(assignment_id="A2", attempt=1, choices=[0])
    assert course.refused("ann", answer_quiz=other).reason == "NO_QUIZ"


def change(course: Course, version: int = 0, **changes: Any) -> NewAssignmentChange:
    return NewAssignmentChange(assignment_id="A1", version=version, assignment=new(**changes))


def test_a_corrected_question_changes_the_grades(course: Course) -> None:
    publish(course)
    finish(course)
    finish(course, "bob")
    course.accepted("grace", grade=NewGrade(submission_id="S2", points=1, version=1, release=True))
    both = QuizQuestion(text=LEADER.text, points=1, choices=LEADER.choices, right=[0, 1])
    changed = course.accepted(
        "grace", change_assignment=change(course, quiz=NewQuiz(questions=[both, TERM, QUORUM]))
    )
    assert changed.effects.quiz_grades == 1
    listed = [(each.student, each.score_before, each.score) for each in changed.score_changes.changes]
    assert listed == [("ann", 300, 400)]
    assert course.one("ann", KIND_GRADE, "S1").grade.points == 4
    # An instructor has changed this one.
    assert course.one("bob", KIND_GRADE, "S2").grade.points == 1


def test_a_question_can_lose_its_points_after_it_was_answered(course: Course) -> None:
    publish(course)
    finish(course)
    free = QuizQuestion(text=TERM.text, points=0, choices=TERM.choices, right=[0], choose_all=True)
    quiz = NewQuiz(questions=[LEADER, free, QUORUM])
    course.accepted("grace", change_assignment=change(course, points=2, quiz=quiz))
    grade = course.one("ann", KIND_GRADE, "S1").grade
    assert (grade.points, grade.points_max) == (1, 2)


def test_questions_that_were_answered_cannot_be_removed(course: Course) -> None:
    publish(course)
    fewer = change(course, points=1, quiz=NewQuiz(questions=[QUORUM]))
    fewer.dry_run = True
    course.accepted("grace", change_assignment=fewer)
    course.accepted("ann", answer_quiz=answer(0, 0))
    error = course.refused("grace", change_assignment=fewer)
    assert [each.reason for each in error.violations] == ["QUIZ_ANSWERED"]
    error = course.refused("grace", change_assignment=fewer, version=8)
    assert [each.reason for each in error.violations] == ["QUIZ_IN_USE"]


def test_a_correction_does_not_bring_back_an_attempt_that_an_import_has_replaced(course: Course) -> None:
    publish(course, attempts_max=2, best_attempt=True)
    finish(course)
    for given in (answer(0, 1, attempt=2), answer(1, 1, attempt=2), answer(2, number="9.81", attempt=2)):
        course.accepted("ann", answer_quiz=given)
    row = ImportedGrade(assignment_id="A1", student="ann", points=1, version=1)
    course.accepted("grace", import_grades=NewGradeImport(grades=[row]))
    corrected = change(course, attempts_max=2, best_attempt=True)
    corrected.assignment.quiz.questions[0].right[:] = [1]
    course.accepted("grace", change_assignment=corrected)
    grades = [course.one(reader, KIND_GRADE, "S2").grade for reader in ("ann", "grace")]
    assert [(each.points, each.outdone) for each in grades] == [(2, True), (2, False)]


def test_a_change_without_questions_keeps_them(course: Course) -> None:
    publish(course)
    moved = change(course, due=at(CLOSES + HOUR), cutoff=at(CLOSES + HOUR))
    moved.assignment.ClearField("quiz")
    course.accepted("grace", change_assignment=moved)
    assert list(seen(course, "grace").questions) == [LEADER, TERM, QUORUM]
    assert list(course.one("ann", KIND_ASSIGNMENT, "A1").assignment.changes[0].fields) == ["due", "cutoff"]
    assert course.one("ann", KIND_ASSIGNMENT, "A1").assignment.questions == 3


def test_other_assignments_do_not_become_quizzes(course: Course) -> None:
    course.assignment(points=4)
    error = course.refused("grace", change_assignment=change(course))
    assert [each.reason for each in error.violations] == ["QUIZ_FIXED"]


def test_a_choice_can_have_several_lines_since_rules_9(course: Course) -> None:
    code = QuizQuestion(text="Which?", points=4, choices=["if x:\n\ty()", "pass"], right=[0])
    data = new(quiz=NewQuiz(questions=[code]))
    assert course.refused("grace", create_assignment=data, version=8).reason == "INVALID_FIELD"
    course.accepted("grace", create_assignment=data)
    assert list(seen(course, "grace").questions) == [code]


def capitals(*choices: str, right: int) -> NewQuiz:
    return NewQuiz(questions=[QuizQuestion(text="Capital?", points=4, choices=choices, right=[right])])


def answered(course: Course, student: str = "ann") -> dict[str, set[str]]:
    quiz = seen(course, student)
    questions = [quiz.questions[each.question] for each in quiz.answers]
    return {
        question.text: {question.choices[choice] for choice in each.choices} or {each.number}
        for question, each in zip(questions, quiz.answers, strict=True)
    }


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_answers_and_grades_stay_when_questions_and_choices_are_shuffled(course: Course, seed: int) -> None:
    publish(course)
    finish(course)
    course.accepted("bob", answer_quiz=answer(1, 1, 2))
    before, random = [answered(course, student) for student in ("ann", "bob")], Random(seed)
    for version in range(3):
        quiz = NewQuiz(questions=random.sample([LEADER, TERM, QUORUM], 3))
        for question in quiz.questions:
            right = [question.choices[choice] for choice in question.right]
            question.choices[:] = random.sample(list(question.choices), len(question.choices))
            question.right[:] = sorted(list(question.choices).index(choice) for choice in right)
        changed = course.accepted(
            "grace", change_assignment=change(course, version, quiz=quiz, title=f"{version}")
        )
        assert changed.effects.quiz_grades == 0
        assert [answered(course, student) for student in ("ann", "bob")] == before
    assert course.one("ann", KIND_GRADE, "S1").grade.points == 3


@pytest.mark.parametrize(
    ("after", "version", "choice", "points"),
    [
        (capitals("Rome", "Paris", "Oslo", right=1), 9, "Paris", 4),
        (capitals("Rome", "Paris", "Oslo", right=0), 9, "Paris", 0),
        (capitals("Oslo.", "Rome.", "Paris.", right=2), 9, "Paris.", 4),
        (capitals("Lutetia", "Oslo", "Rome", right=0), 9, "Lutetia", 4),
        (capitals("Rome", "Paris", "Oslo", right=1), 8, "Rome", 0),
    ],
)
def test_an_answer_follows_its_choice_also_if_that_is_reworded(
    course: Course, after: NewQuiz, version: int, choice: str, points: int
) -> None:
    publish(course, quiz=capitals("Paris", "Rome", "Oslo", right=0))
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.accepted("grace", change_assignment=change(course, quiz=after), version=version)
    assert answered(course) == {"Capital?": {choice}}
    assert course.one("ann", KIND_GRADE, "S1").grade.points == points


@pytest.mark.parametrize(("version", "choice"), [(11, "1\n2\n3"), (10, "3\n2\n1")])
def test_an_answer_follows_a_choice_that_gets_line_breaks(course: Course, version: int, choice: str) -> None:
    publish(course, quiz=capitals("1 2 3", "3 2 1", right=0))
    course.accepted("ann", answer_quiz=answer(0, 0))
    after = capitals("3\n2\n1", "1\n2\n3", right=1)
    course.accepted("grace", change_assignment=change(course, quiz=after), version=version)
    assert answered(course) == {"Capital?": {choice}}


def test_a_change_is_refused_if_it_is_unclear_what_became_of_a_choice(course: Course) -> None:
    publish(course, quiz=capitals("2", "3", "4", right=0))
    course.accepted("ann", answer_quiz=answer(0, 0))
    error = course.refused("grace", change_assignment=change(course, quiz=capitals("3", "4", "5", right=2)))
    assert [each.reason for each in error.violations] == ["QUIZ_MOVED_AND_REWORDED"]


def test_an_answer_to_a_question_that_has_moved_since_it_was_shown_is_refused(course: Course) -> None:
    publish(course)
    course.accepted("grace", change_assignment=change(course, quiz=NewQuiz(questions=[LEADER, QUORUM, TERM])))
    same, moved = answer(0, 0), answer(1, 0)
    same.version = moved.version = 0
    course.accepted("ann", answer_quiz=same)
    assert course.refused("ann", answer_quiz=moved).reason == "QUESTION_CHANGED"


def close(course: Course, **stamp: Any) -> list[int]:
    """Returns the points of Ann's attempts."""
    course.now_ms = CLOSES + MINUTE_MS
    course.accepted("", close_quiz=CloseQuiz(assignment_id="A1"), **stamp)
    assert scheduled(course) == []
    return [item.grade.points for item in course.get("ann", KIND_GRADE).items]


@pytest.mark.parametrize(("version", "points"), [(9, [3]), (8, [3, 1])])
def test_an_unfinished_attempt_never_lowers_a_finished_one(
    course: Course, version: int, points: list[int]
) -> None:
    publish(course, attempts_max=0)
    finish(course)
    course.accepted("ann", answer_quiz=answer(0, 0, attempt=2))
    assert close(course, version=version) == points


def test_a_better_unfinished_attempt_counts_and_a_correction_does_not_make_it_worse(course: Course) -> None:
    publish(course, attempts_max=0)
    for each in (answer(0, 0), answer(1, 1), answer(2, number="1"), answer(1, 0, 2, attempt=2)):
        course.accepted("ann", answer_quiz=each)
    assert close(course) == [1, 2]
    corrected = NewQuiz(questions=[LEADER, TERM, QUORUM])
    corrected.questions[1].right[:] = [1]
    course.accepted("grace", change_assignment=change(course, quiz=corrected, attempts_max=0))
    assert course.one("ann", KIND_PROGRESS, "ann").progress.points == 3


def test_a_corrected_question_changes_the_points_of_a_draft_and_does_not_release_it(course: Course) -> None:
    publish(course)
    submission = finish(course).item.id
    course.accepted("grace", grade=NewGrade(submission_id=submission, feedback="Draft.", feedback_only=True))
    corrected = new()
    corrected.quiz.questions[0].right[:] = [1]
    course.accepted("grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=corrected))
    grades = [course.one(reader, KIND_GRADE, submission).grade for reader in ("ann", "grace")]
    assert [(each.points, each.feedback) for each in grades] == [(4, ""), (4, "Draft.")]


@pytest.mark.parametrize(("version", "draft", "shown"), [(9, 2, 3), (10, 2, 4), (10, 4, 4)])
def test_a_draft_with_other_points_does_not_keep_a_correction_from_the_student(
    course: Course, version: int, draft: int, shown: int
) -> None:
    publish(course)
    course.accepted("grace", grade=NewGrade(submission_id=finish(course).item.id, points=draft, version=1))
    corrected = change(course)
    corrected.assignment.quiz.questions[0].right[:] = [1]
    course.accepted("grace", change_assignment=corrected, version=version)
    grades = [course.one(reader, KIND_GRADE, "S1").grade for reader in ("ann", "grace")]
    assert [(each.points, each.released) for each in grades] == [(shown, True), (draft, False)]


@pytest.mark.parametrize(("best", "announced"), [(False, ["S2"]), (True, ["S1", "S2"])])
def test_a_correction_announces_no_grade_of_a_replaced_attempt(
    course: Course, best: bool, announced: list[str]
) -> None:
    publish(course, attempts_max=2, best_attempt=best)
    finish(course)
    finish(course, attempt=2)
    corrected = change(course, attempts_max=2, best_attempt=best)
    corrected.assignment.quiz.questions[0].right[:] = [1]
    course.accepted("grace", change_assignment=corrected)
    events = [each for each in course.events("ann") if each.kind == EVENT_KIND_GRADE_RELEASED]
    assert [each.item.id for each in events] == announced


@pytest.mark.parametrize(("version", "words"), [(9, "kind of its questions"), (10, "kind of question 3 ")])
def test_a_refused_change_of_kind_names_the_question(course: Course, version: int, words: str) -> None:
    publish(course)
    finish(course)
    as_number = QuizQuestion(text=LEADER.text, points=LEADER.points, number="1")
    changed = change(course, quiz=NewQuiz(questions=[QUORUM, TERM, as_number]))
    assert words in str(course.refused("grace", change_assignment=changed, version=version))
