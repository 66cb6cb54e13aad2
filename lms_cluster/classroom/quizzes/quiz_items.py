"""What students and staff see of a quiz."""

from collections import Counter
from collections.abc import Mapping
from functools import cache, partial

from peewee import ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import earlier_version
from lms_cluster.classroom.context import Search, without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.operations import ItemFiles, collection
from lms_cluster.classroom.people.accounts import counted_in_statistics
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.quiz_content.draws import Draw
from lms_cluster.classroom.quiz_content.essays import is_not_held
from lms_cluster.classroom.quiz_content.pictures import pictures_of
from lms_cluster.classroom.quiz_content.quiz_questions import (
    answer_message,
    chosen,
    is_right,
    marking_rules,
    quizzes_of,
    right_pairs,
    without_right_answers,
)
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, draws_of_work, earlier_draw, stored_draw
from lms_cluster.classroom.quiz_content.typed_answers import comparable
from lms_cluster.classroom.quizzes.answer_times import has_closed
from lms_cluster.classroom.quizzes.attempt_rows import find_attempt, past_end_ms, unfinished_rows
from lms_cluster.classroom.quizzes.held_scores import holds_scores
from lms_cluster.classroom.quizzes.key_readers import has_grade_from_staff
from lms_cluster.classroom.quizzes.open_questions import open_question, question_at_close
from lms_cluster.classroom.quizzes.timed_attempts import describe_clock
from lms_cluster.classroom.rules_versions import WAITING_MARKS_VERSION
from lms_cluster.classroom.standing.former_releases import hidden_students
from lms_cluster.classroom.submissions.submissions import attempt_count, newest_submission, waiting_scores
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.limits import LAST_MESSAGE_MS
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.attempts import Attempt
from storage.state.models.quizzes import Quiz, QuizAnswer

NUMBERS_SHOWN = 5
TEXTS_SHOWN = 15
"""Results list more texts than numbers, because instructors look for spellings that they should accept."""


@collection(
    lms.KIND_QUIZ,
    ids=ids.ASSIGNMENT,
    see_all=STAFF,
    see_own=STUDENT,
    action="see quizzes",
    files=lambda item, _search: ItemFiles((), embedded=pictures_of(item.quiz.questions)),
)
def find_quizzes(search: Search) -> list[lms.Item]:
    student = search.principal.username if search.own else ""
    rows = search.rows(_readable_quizzes, Assignment.number)
    quizzes = quizzes_of([row.number for row in rows])
    return [
        lms.Item(
            id=ids.ASSIGNMENT.id(row.number),
            quiz=quiz_for_student(row, quizzes[row.number], student, search.now_ms)
            if student
            else _for_instructors(row, quizzes[row.number], search.now_ms),
        )
        for row in rows
    ]


def _readable_quizzes(search: Search) -> ModelSelect[Assignment]:
    query = Assignment.select().join(Quiz, on=Quiz.assignment == Assignment.number)
    if search.own:
        query = query.where(IS_PUBLISHED)
    if search.own and search.keys is None:
        query = query.where(Assignment.withdrawn_ms.is_null())
    return query


def quiz_for_student(assignment: Assignment, quiz: lms.NewQuiz, student: str, now_ms: int) -> lms.Quiz:
    data = _in_written_order(assignment, quiz, student, now_ms)
    work = ids.SUBMISSION.number(data.submission_id)
    data.score_waits = bool(waiting_scores([work])) if work else holds_scores(assignment, quiz, now_ms)
    if not data.questions:
        return data
    stored = stored_draw(assignment, quiz, student, data.attempt)
    if stored and data.HasField("open_question"):
        _show_open_question(data, assignment, stored, student)
    if draw := draws_of_work([work]).get(work) if work else draw_in(stored):
        _show_draw(data, draw)
    return data


def _show_open_question(data: lms.Quiz, assignment: Assignment, stored: str, student: str) -> None:
    shown, draw = data.open_question, draw_in(stored)
    if earlier := earlier_version(assignment, shown.version):
        draw = earlier_draw(assignment, stored, (student, shown.attempt), shown.version, earlier.quiz)
    if draw and shown.question in draw.places:
        shown.question = draw.places.index(shown.question)
    elif draw:
        data.ClearField("open_question")


def _show_draw(data: lms.Quiz, draw: Draw) -> None:
    questions = [draw.shown_question(place, data.questions[place]) for place in draw.places]
    del data.questions[:]
    data.questions.extend(questions)
    for answer in (*data.answers, *data.drafts):
        answer.choices[:] = draw.shown_choices(answer.question, answer.choices)
        answer.question = draw.places.index(answer.question)
    data.answers.sort(key=lambda each: each.question)
    data.staff_places.extend(draw.places if data.finished else ())


def _in_written_order(assignment: Assignment, quiz: lms.NewQuiz, student: str, now_ms: int) -> lms.Quiz:
    attempt = 1 + attempt_count(assignment, student)
    data = lms.Quiz(title=assignment.title, practice=quiz.practice, attempt=attempt, settings=quiz.settings)
    data.can_change = True  # the bot of 0.9.0 reads it
    if not has_opened(assignment, now_ms):
        return data
    extensions = Extensions([assignment.number], student)
    is_closed = extensions.dates(assignment, student).is_closed(now_ms)
    everybody = cache(partial(Extensions, [assignment.number]))  # it reads the dates of the whole class
    is_past = extensions.dates(assignment, "").is_closed(now_ms)
    is_over = is_past and has_closed(assignment, everybody().of_class(assignment), now_ms)
    # The right answers and the points for each answer would tell a hidden score.
    is_hidden = cache(lambda: not quiz.practice and bool(hidden_students(assignment.number, [student])))
    answers, undecided = unfinished_rows(assignment, student)
    needs_no_grade = quiz.practice or attempt > 1 or bool(answers)
    gets_key = is_over and not is_hidden() and (needs_no_grade or has_grade_from_staff(assignment, student))
    data.right_answers = quiz.practice or gets_key
    if shown := (question_at_close if is_closed else open_question)(assignment, student):
        data.open_question.CopyFrom(
            lms.OpenQuestion(
                attempt=shown.attempt, question=shown.question, version=shown.version, left=shown.is_left
            )
        )
    own_ms = extensions.due_ms(assignment, student)
    data.undecided_in_time = any(not has_passed_ms(own_ms, row.claimed_ms) for row in undecided)
    current = find_attempt(assignment, student, attempt) if assignment.limit_minutes else None
    describe_clock(data, assignment, student, current, answers, extensions, now_ms)
    timed = current if data.HasField("timed_attempt") else None
    _describe_ends(data, assignment, student, timed, extensions, now_ms)
    last_end_ms = max(data.ended_at.ToMilliseconds(), data.previous_ended_at.ToMilliseconds())
    data.has_just_ended = last_end_ms > 0 and now_ms <= last_end_ms + LAST_MESSAGE_MS
    if data.needs_start and attempt == 1:
        data.right_answers = False
        return data
    if not (answers or data.HasField("timed_attempt")):
        if attempt > 1 and (newest := newest_submission(assignment, student)):
            data.finished, data.submission_id = True, ids.SUBMISSION.id(newest.number)
            answers = list(QuizAnswer.select().where(QuizAnswer.submission == newest.number))
        answers = [row for row in answers if row.text or not row.is_draft]
    else:
        data.kept_open = any(row.is_handed_in is not None for row in answers)
        data.drafts.extend(
            lms.QuizAnswer(
                question=row.question,
                text=row.text,
                late=has_passed_ms(own_ms, row.claimed_ms),
                revision=row.revision,
            )
            for row in answers
            if row.is_draft
        )
        answers = [row for row in answers if not row.is_draft]
    # With unlimited attempts, the keys of a practice quiz are no secret, and Telegram's polls can have them.
    has_all_keys = gets_key or (quiz.practice and (attempt > 1 or not assignment.attempts_max))
    checked = {row.question for row in answers if quiz.practice and not quiz.questions[row.question].essay}
    data.questions.extend(
        question if has_all_keys or place in checked else without_right_answers(question)
        for place, question in enumerate(quiz.questions)
    )
    rules = marking_rules(assignment)
    data.marks_wait = not data.right_answers and (
        (assignment.attempts_max == 1 and rules >= WAITING_MARKS_VERSION)
        or (data.finished and is_hidden())
        or holds_scores(assignment, quiz, now_ms)
        or everybody().has_later_section(assignment, student, now_ms)
    )
    graded = data.right_answers or (data.finished and not data.marks_wait)
    for row in sorted(answers, key=lambda row: row.question):
        question = quiz.questions[row.question]
        data.answers.append(
            answer_message(row.question, question, row.given, rules, graded=graded and not row.is_draft)
        )
        if not data.finished:
            data.answers[-1].late = has_passed_ms(own_ms, row.claimed_ms)
            data.answers[-1].revision = row.revision
    return data


def _describe_ends(
    data: lms.Quiz,
    assignment: Assignment,
    student: str,
    timed: Attempt | None,
    extensions: Extensions,
    now_ms: int,
) -> None:
    if end_ms := past_end_ms(assignment, student, timed, extensions, now_ms):
        data.ended_at.CopyFrom(timestamp(end_ms))
    if data.attempt == 1:
        return
    previous = find_attempt(assignment, student, data.attempt - 1)
    handed_in_ms = previous.ended_ms if previous else 0
    ends = (handed_in_ms, past_end_ms(assignment, student, previous, extensions, now_ms))
    if any(ends):
        data.previous_ended_at.CopyFrom(timestamp(min(filter(None, ends))))


def _for_instructors(assignment: Assignment, quiz: lms.NewQuiz, now_ms: int) -> lms.Quiz:
    newest = QuizAnswer.select(fn.MAX(QuizAnswer.number)).group_by(QuizAnswer.student, QuizAnswer.question)
    # An unconfirmed message may be about anything, so results never quote one.
    essays = [place for place, question in enumerate(quiz.questions) if question.essay]
    is_essay = QuizAnswer.question.in_(essays) & (QuizAnswer.text != "")
    is_counted = (~QuizAnswer.is_draft | is_essay) & is_not_held()
    newest = newest.where(QuizAnswer.assignment == assignment.number, is_counted)
    newest = newest.where(without_index(QuizAnswer.student).in_(counted_in_statistics(assignment)))
    given = QuizAnswer.answer.concat(QuizAnswer.text)
    counted = QuizAnswer.select(QuizAnswer.question, given, fn.COUNT(QuizAnswer.number))
    counted = counted.where(QuizAnswer.number.in_(newest)).group_by(QuizAnswer.question, given)
    answers: dict[int, dict[str, int]] = {}
    for place, answer, count in counted.tuples().iterator():
        answers.setdefault(place, {})[answer] = count
    rules = marking_rules(assignment)
    return lms.Quiz(
        title=assignment.title,
        practice=quiz.practice,
        settings=quiz.settings,
        groups=quiz.groups,
        right_answers=True,
        answers_shown=has_closed(assignment, Extensions([assignment.number]).of_class(assignment), now_ms),
        questions=quiz.questions,
        results=[
            _results(question, answers.get(place, {}), rules) for place, question in enumerate(quiz.questions)
        ],
    )


def _results(question: lms.QuizQuestion, answers: Mapping[str, int], rules: int) -> lms.QuestionResults:
    """`answers`: how many students have given each."""
    right = sum(count for answer, count in answers.items() if is_right(question, answer, rules))
    data = lms.QuestionResults(answers=sum(answers.values()), right=right)
    if question.items:
        marked = [(right_pairs(question, answer), count) for answer, count in answers.items()]
        data.matched.extend(
            sum(count for pairs, count in marked if pairs[item]) for item in range(len(question.items))
        )
    elif question.choices:
        data.chosen.extend(
            sum(count for answer, count in answers.items() if choice in chosen(answer))
            for choice in range(len(question.choices))
        )
    elif not question.essay:
        frequent = (
            _frequent_texts(question, answers, rules)
            if question.short_text
            else _by_count(answers)[:NUMBERS_SHOWN]
        )
        data.numbers.extend(lms.NumberCount(number=answer, answers=count) for answer, count in frequent)
    return data


def _frequent_texts(
    question: lms.QuizQuestion, answers: Mapping[str, int], rules: int
) -> list[tuple[str, int]]:
    """Counts spellings of one text together, and names each text in its most frequent spelling."""
    spellings: dict[str, str] = {}
    counts: Counter[str] = Counter()
    for text, count in _by_count(answers):
        counts[spellings.setdefault(comparable(question, text, rules), text)] += count
    return _by_count(counts)[:TEXTS_SHOWN]


def _by_count(answers: Mapping[str, int]) -> list[tuple[str, int]]:
    return sorted(answers.items(), key=lambda each: (-each[1], each[0]))
