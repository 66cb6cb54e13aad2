"""Saves the answers that count.

A quiz is an assignment with questions. Every answer is stored at once, and can be replaced until the attempt
is finished: see `attempts`. When the quiz closes, the cluster finishes the attempts that were begun, unless
the student already has as good a grade. A text can be stored as a draft first: see `drafts`.
"""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import earlier_version
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.quiz_content.pictures import asked_in
from lms_cluster.classroom.quiz_content.question_groups import question_count
from lms_cluster.classroom.quiz_content.quiz_questions import (
    characters_max,
    checked_answer,
    fix_marking_rules,
)
from lms_cluster.classroom.quizzes.answer_times import Times, latest_times
from lms_cluster.classroom.quizzes.attempts import finish_attempt, new_revision, require_replaceable
from lms_cluster.classroom.quizzes.drafts import (
    ANSWER_COLUMNS,
    delete_answers,
    drafts_for,
    fitting_text,
    require_unanswered,
    with_drafts,
)
from lms_cluster.classroom.quizzes.open_questions import (
    forget_open_question,
    note_open_question,
    open_question,
)
from lms_cluster.classroom.quizzes.undecided_texts import undecided_for
from lms_cluster.classroom.rules_versions import CHANGED_ANSWERS_VERSION
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFTS_MAX, TEXT_CHARACTERS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import insert_rows

_STORED = (*ANSWER_COLUMNS, QuizAnswer.revision, QuizAnswer.is_handed_in)


def earlier_quiz(
    assignment: Assignment, data: lms.NewQuizAnswer, context: ApplyContext
) -> lms.NewQuiz | None:
    """Returns the quiz that the student has answered, if it was changed since."""
    is_note = data.shown or data.remove_draft or data.undecided_sha256 or (data.draft and not data.text)
    if is_note or context.version < CHANGED_ANSWERS_VERSION or not data.HasField("version"):
        return None
    earlier = earlier_version(assignment, data.version)
    return earlier.quiz if earlier and data.question < len(earlier.quiz.questions) else None


def answer_in_attempt(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    attempt: int,
    unfinished: tuple[list[QuizAnswer], list[QuizAnswer]],
    times: Times,
    context: ApplyContext,
) -> lms.PostResponse:
    (rows, undecided), student, fields = unfinished, context.author.username, Fields()
    if data.attempt != attempt:
        fields.wrong("attempt", "WRONG_VALUE", expected=attempt, sent=data.attempt)
    elif data.draft or data.remove_draft or data.shown:
        _change_drafts(assignment, quiz, data, rows, undecided, times, context)
        return context.accepted()
    elif data.HasField("replaces"):
        _replace_answer(assignment, quiz, data, rows, times, context)
        return context.accepted()
    elif data.clear:
        fields.wrong("clear", "WRONG_VALUE", expected="false", sent="true")
    if data.question >= len(quiz.questions):
        fields.wrong("question", "UNKNOWN_QUESTION", count=len(quiz.questions))
    fields.done()
    if data.HasField("version"):
        _require_as_shown(assignment, quiz, data)
    question, drafts = quiz.questions[data.question], drafts_for(data.question, rows)
    answer, confirmed = with_drafts(
        question, checked_answer(quiz, data.question, data, fields, context.version), drafts
    )
    fields.done()
    require_unanswered(assignment, data.question, rows)
    if drafts and len(answer) > characters_max(quiz, data.question):
        raise lms_error("ANSWER_FULL", question=data.question + 1)
    answers = [row for row in rows if not row.is_draft]
    if confirmed is not None:
        # The button makes nobody late.
        times = latest_times([confirmed, *answers])
    delete_answers([*drafts, *drafts_for(data.question, undecided)])
    forget_open_question(assignment, student)
    answers.append(_store_answer(assignment, question, data.question, answer, times, context, data.keep_open))
    if data.keep_open or len(answers) < question_count(quiz):
        return context.accepted()
    return finish_attempt(assignment, quiz, attempt, answers, times, context)


def _store_answer(
    assignment: Assignment,
    question: lms.QuizQuestion,
    place: int,
    answer: str,
    times: Times,
    context: ApplyContext,
    keeps_open: bool,
) -> QuizAnswer:
    fix_marking_rules(assignment, context.version)
    is_text = question.short_text or question.essay
    row = QuizAnswer(
        assignment=assignment.number,
        student=context.author.username,
        question=place,
        answer="" if is_text else answer,
        text=answer if is_text else "",
        revision=new_revision(context),
        is_handed_in=False if keeps_open else None,
        **times._asdict(),
    )
    insert_rows(_STORED, [[row.__data__[column.name] for column in _STORED]])
    return row


def _replace_answer(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    rows: Sequence[QuizAnswer],
    times: Times,
    context: ApplyContext,
) -> None:
    """The same answer again is no conflict, and keeps its time. So a client can repeat a request whose
    outcome it has not learnt."""
    place = place_of(assignment, quiz, data)
    fields, question = Fields(), quiz.questions[place]
    answer = "" if data.clear else checked_answer(quiz, place, data, fields, context.version)
    fields.done()
    earlier = [row for row in rows if row.question == place]
    if [(row.given, row.is_draft) for row in earlier] == [(answer, False)]:
        same = QuizAnswer.update(revision=new_revision(context), is_handed_in=False)
        same.where(QuizAnswer.number == earlier[0].number).execute()
        return
    if earlier or answer:
        require_replaceable(assignment, quiz, place, data.replaces, rows)
    delete_answers(earlier)
    if answer:
        _store_answer(assignment, question, place, answer, times, context, keeps_open=True)
        if (shown := open_question(assignment, context.author.username)) and shown.question == place:
            shown.delete_instance()


def _change_drafts(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    data: lms.NewQuizAnswer,
    rows: Sequence[QuizAnswer],
    undecided: Sequence[QuizAnswer],
    times: Times,
    context: ApplyContext,
) -> None:
    place = _place_of_draft(assignment, quiz, data)
    is_change = data.HasField("replaces") and bool(data.text) and not data.remove_draft
    if is_change and (final := [row for row in rows if row.question == place and not row.is_draft]):
        require_replaceable(assignment, quiz, place, data.replaces, rows)
        final[0].is_draft = True
        QuizAnswer.update(is_draft=True, is_handed_in=False).where(
            QuizAnswer.number == final[0].number
        ).execute()
    require_unanswered(assignment, place, rows)
    if data.shown:
        note_open_question(assignment, context.author.username, data, times.answered_ms)
        return
    noted = undecided_for(data, drafts_for(place, undecided))
    if data.remove_draft:
        delete_answers(noted or [row for row in drafts_for(place, rows) if row.text == data.text][-1:])
        return
    fix_marking_rules(assignment, context.version)
    if data.undecided_sha256 and not noted and len(undecided) >= QUIZ_DRAFTS_MAX:
        return
    text = "" if data.undecided_sha256 else fitting_text(quiz, place, data.text, rows)
    if noted and text:
        QuizAnswer.update(text=text, undecided_sha256="", revision=new_revision(context)).where(
            QuizAnswer.number == noted[0].number
        ).execute()
        return
    if noted and due_dates(assignment, context.author.username).is_late(times.answered_ms):
        return  # sending a message again does not make it late
    delete_answers(noted)
    QuizAnswer.create(
        assignment=assignment.number,
        student=context.author.username,
        question=place,
        answer="",
        text=text,
        undecided_sha256=data.undecided_sha256,
        is_draft=True,
        revision=new_revision(context),
        is_handed_in=False if is_change else None,
        **times._asdict(),
    )


def place_of(assignment: Assignment, quiz: lms.NewQuiz, data: lms.NewQuizAnswer) -> int:
    """Returns the index of the answer's question. Raises LmsError INVALID_FIELD, QUESTION_CHANGED."""
    if data.draft or data.text:
        return _place_of_draft(assignment, quiz, data)
    if data.question >= len(quiz.questions):
        raise invalid_field("question", "UNKNOWN_QUESTION", count=len(quiz.questions))
    if data.HasField("version"):
        _require_as_shown(assignment, quiz, data)
    return data.question


def _place_of_draft(assignment: Assignment, quiz: lms.NewQuiz, data: lms.NewQuizAnswer) -> int:
    """Checks a draft, and returns the index of its question. That may have been moved or reworded while the
    student wrote, who can still remove the draft. Raises LmsError INVALID_FIELD, QUESTION_CHANGED."""
    fields = Fields()
    if not (data.undecided_sha256 or data.shown):
        fields.text("text", data.text, TEXT_CHARACTERS_MAX)
    fields.done()
    earlier = earlier_version(assignment, data.version) if data.HasField("version") else None
    before = (quiz if earlier is None else earlier.quiz).questions
    if data.question >= len(before):
        raise invalid_field("question", "UNKNOWN_QUESTION", count=len(before))
    shown = before[data.question]
    if not (shown.essay or shown.short_text):
        raise invalid_field("draft", "WRONG_VALUE", expected="false", sent="true")
    others = set(map(asked_in, before)) - {asked_in(shown)}
    candidates = [
        (asked_in(each) != asked_in(shown), each.text != shown.text, place != data.question, place)
        for place, each in enumerate(quiz.questions)
        if (each.essay, each.short_text) == (shown.essay, shown.short_text) and asked_in(each) not in others
    ]
    if not candidates:
        raise lms_error("QUESTION_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
    return min(candidates)[-1]


def _require_as_shown(assignment: Assignment, quiz: lms.NewQuiz, data: lms.NewQuizAnswer) -> None:
    """Raises LmsError QUESTION_CHANGED if the student saw another question in this place."""
    earlier = earlier_version(assignment, data.version)
    if earlier is None:
        return
    shown = earlier.quiz.questions[data.question : data.question + 1]
    current = quiz.questions[data.question]
    if [(asked_in(each), each.choices, each.items, each.unit) for each in shown] != [
        (asked_in(current), current.choices, current.items, current.unit)
    ]:
        raise lms_error("QUESTION_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
