"""A quiz without essays releases its own scores, so its close gives the zeros that a release would give."""

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.grading.missing_zeros import release_zeros
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quizzes.answer_times import has_closed
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.former_releases import hidden_students
from lms_cluster.classroom.standing.missing_work import due_zeros
from protos import lms_pb2 as lms
from protos.command_pb2 import GiveQuizZeros
from storage.state.models.assignments import IS_PUBLISHED, Assignment, Extension
from storage.state.models.quizzes import Quiz
from storage.state.models.sections import SectionDue
from storage.state.sets import tuples


def _newly_closed(now_ms: int) -> list[Assignment]:
    """The quizzes that have closed for everybody since they last gave zeros. An extension opens one again."""
    # A close lasts its whole minute.
    since_ms = fn.MAX(Quiz.zeros_given_ms, Assignment.created_ms - 60_000)
    extensions = Extension.select().where(
        Extension.assignment == Assignment.number, Extension.due_ms > since_ms
    )
    section_dates = SectionDue.select().where(
        SectionDue.assignment == Assignment.number,
        fn.COALESCE(SectionDue.cutoff_ms, SectionDue.due_ms) > since_ms,
    )
    candidates = (
        Assignment.select(Assignment.number, since_ms)
        .join(Quiz)
        .where(Assignment.past_term == 0, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
        .where(Assignment.cutoff_ms < first_ms(now_ms))
        .where((Assignment.cutoff_ms > since_ms) | fn.EXISTS(extensions) | fn.EXISTS(section_dates))
        .order_by(Assignment.number)
    )
    closed = []
    for number, given_ms in tuples(candidates):
        row = Assignment.get_by_id(number)
        dates = Extensions([number]).of_class(row)
        if max(each.cutoff_ms or 0 for each in dates) > given_ms and has_closed(row, dates, now_ms):
            closed.append(row)
    return closed


@when_due("give_quiz_zeros", Stage.GRADE)
def _due_quiz_zeros(now_ms: int) -> list[GiveQuizZeros]:
    return [GiveQuizZeros(assignment_id=ids.ASSIGNMENT.id(row.number)) for row in _newly_closed(now_ms)]


@command(
    "give_quiz_zeros",
    roles=CLUSTER,
    action="give zeros for skipped quizzes",
    label="those who skipped {assignment_id} get a zero",
    once=False,
    since=16,
)
def give_quiz_zeros(data: GiveQuizZeros, context: ApplyContext) -> lms.PostResponse:
    """Does nothing unless the quiz has newly closed. Staff release the zeros of a quiz with essays, and those
    of students whose scores they hide."""
    assignment = existing_assignment(data.assignment_id)
    if assignment in _newly_closed(context.now_ms):
        Quiz.update(zeros_given_ms=context.now_ms).where(Quiz.assignment == assignment.number).execute()
        if not any(question.essay for question in quiz_of(assignment).questions):
            skipped = due_zeros(assignment, context.now_ms)
            hidden = hidden_students(assignment.number, skipped)
            shown = [student for student in skipped if student not in hidden]
            release_zeros(assignment, shown, assignment.author_id, context)
    return context.accepted()
