"""When a quiz is corrected, each student keeps their questions and their order."""

from collections.abc import Sequence

from peewee import chunked

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.quiz_content.draws import Draw, is_drawn, shuffles_choices
from lms_cluster.classroom.quiz_content.quiz_order import Move, moves_between
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, new_draws, with_draw
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import ROWS_AT_ONCE, records, update_rows, values


def move_draws(
    assignment: Assignment, before: lms.NewQuiz, after: lms.NewQuiz, version: int, context: ApplyContext
) -> None:
    """`assignment` and `version` are those before the change. Until the first answer, a quiz can get other
    questions, groups or shuffling. Then everybody draws again."""
    attempts = Attempt.select().where(Attempt.assignment == assignment.number).order_by(Attempt.number)
    if not (is_drawn(before) or is_drawn(after) or attempts.where(Attempt.draw != "").exists()):
        return
    answers = QuizAnswer.select(QuizAnswer.student).where(QuizAnswer.assignment == assignment.number)
    answered = set(values(answers.distinct()))
    try:
        stays = answered or _shuffling(before) == _shuffling(after)
        moves = moves_between(before, after, context.version) if stays else []
    except LmsError:
        moves = []
    if moves and is_drawn(before) and not assignment.limit_minutes and has_opened(assignment, context.now_ms):
        begun = answered | set(values(attempts.select(Attempt.student)))
        readers = sorted(set(values(class_list())) - begun)
        _store_first_draws(assignment, before, version, readers, context)
    rows = records(attempts)
    old = [draw_in(row.draw) for row in rows]
    if moves:
        shuffled = [shuffles_choices(after, each) for each in after.questions]
        new = [_moved(each, moves, shuffled) if each else None for each in old]
    else:
        new = new_draws(assignment, after, [(row.student_id, row.ordinal) for row in rows])
    changes = [
        (with_draw(row.draw, version + 1, draw), row.number)
        for row, was, draw in zip(rows, old, new, strict=True)
        if draw != was
    ]
    update_rows([Attempt.draw], [Attempt.number], changes)


def _shuffling(quiz: lms.NewQuiz) -> tuple[bool, bool]:
    return quiz.settings.shuffle_questions, quiz.settings.shuffle_choices


def _store_first_draws(
    assignment: Assignment, quiz: lms.NewQuiz, version: int, students: Sequence[str], context: ApplyContext
) -> None:
    """A read leaves no trace, so each of these students may have seen their questions."""
    draws = new_draws(assignment, quiz, [(student, 1) for student in students])
    rows = [
        (assignment.number, student, 1, context.now_ms, with_draw(None, version, draw))
        for student, draw in zip(students, draws, strict=True)
    ]
    columns = Attempt.assignment, Attempt.student, Attempt.ordinal, Attempt.started_ms, Attempt.draw
    for part in chunked(rows, ROWS_AT_ONCE):
        Attempt.insert_many(part, columns).execute()


def _moved(draw: Draw, moves: Sequence[Move], shuffled: Sequence[bool]) -> Draw:
    own = [moves[place] for place in draw.places]
    orders = [
        [move.choices[at] for at in order] if shuffled[move.question] else []
        for move, order in zip(own, draw.orders, strict=True)
    ]
    return Draw([move.question for move in own], orders)
