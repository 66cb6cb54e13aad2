"""Hides released grades: they become draft grades, which staff can change and release again."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.grading.grades import is_in_release
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import enrolled_among
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.former_releases import restore_releases, take_back
from lms_cluster.classroom.standing.stored_grades import StoredGrade, grades_of, stored_grades
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Cursor, drop_events
from storage.state.models.assignments import Assignment
from storage.state.models.chats import Chat
from storage.state.models.grading import GradeVersion, HiddenFor
from storage.state.models.log import Event
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, tuples, values

GRADE_EVENTS = lms.EVENT_KIND_GRADE_RELEASED, lms.EVENT_KIND_GRADE_RECALCULATED


@command(
    "hide_grades",
    posted="grade_hiding",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_RELEASE,
    action="hide released grades",
    label="released grades are hidden",
)
def hide_grades(data: lms.NewGradeHiding, context: ApplyContext) -> lms.PostResponse:
    """Hides every released version of every attempt, since an earlier one would take the grade's place."""
    assignment = existing_assignment(data.assignment_id)
    released = grades_to_hide(assignment, data, context)
    students, seen_by = {each.student for each in released}, notified_students(released)
    hidden_for = HiddenFor.STUDENT if data.students or data.sections else HiddenFor.CLASS
    take_back(released, hidden_for, seen_by, context)
    drop_events(_ids_of(released), GRADE_EVENTS)
    context.takes_back = True
    context.take_back(*_ids_of(released))
    context.object, context.detail = ids.ASSIGNMENT.id(assignment.number), f"{len(students)} hidden"
    return context.accepted(hidden_grades=lms.HiddenGrades(students=len(students), seen=len(seen_by)))


@effects_of("hide_grades")
def _hide_grades_effects(data: lms.NewGradeHiding, context: ApplyContext) -> Iterator[Effect]:
    """Who has seen their grade is no effect: right after a release, the card would never stay valid."""
    assignment = existing_assignment(data.assignment_id)
    released = grades_to_hide(assignment, data, context)
    if not (students := sorted({each.student for each in released})):
        return
    yield Effect("HIDES_GRADES", students, count=len(students))
    if data.students and (teammates := sorted(set(students) - set(data.students))):
        yield Effect("HIDES_TEAMMATES_GRADES", students=teammates)
    extensions = Extensions([assignment.number])
    is_open = not all(each.is_closed(context.now_ms) for each in extensions.of_class(assignment))
    if is_open and quizzes_of([assignment.number]):
        yield Effect("HIDES_OWN_NEW_SCORES" if data.students or data.sections else "HIDES_NEW_SCORES")


def grades_to_hide(
    assignment: Assignment, data: lms.NewGradeHiding, context: ApplyContext
) -> list[StoredGrade]:
    """As in a release, a team's grades go together. An excused student must be named, because their work
    would become missing. Raises LmsError NO_SUCH_ITEM, INVALID_FIELD."""
    chosen, of_assignment = (
        is_in_release(assignment, data.sections, context),
        Submission.assignment == assignment,
    )
    if data.students and data.sections:
        raise invalid_field("sections", "NOT_WITH_STUDENTS")
    if data.students:
        if unknown := set(data.students) - enrolled_among(data.students, assignment.past_term).keys():
            raise lms_error("NO_SUCH_ITEM", kind="student", id=min(unknown))
        pieces = Submission.select(PIECE).where(of_assignment, among(Submission.student, data.students))
        chosen &= among(PIECE, values(pieces))
    students = {*data.students, *values(Submission.select(Submission.student).where(chosen))}
    released = stored_grades(
        of_assignment & among(Submission.student, students) & GradeVersion.released_ms.is_null(False)
    )
    newest = {each.student: each for each in released}
    excused = {student for student, each in newest.items() if each.excused} - set(data.students)
    return [each for each in released if each.student not in excused]


def undo_hiding(submissions: Sequence[int], context: ApplyContext) -> None:
    """Only the students whose notification was dropped get one."""
    context.releases_drafts = True
    unseen = restore_releases(submissions, context.now_ms)
    newest = {each.student: each.submission for each in grades_of(unseen)}
    events = [(ids.SUBMISSION.id(number), student) for student, number in newest.items()]
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, events)


def notified_students(released: Sequence[StoredGrade]) -> set[str]:
    """The students to whom a chat has shown one of these grades. A score without a notification is that of a
    quiz, which its student got on handing in."""
    since = {
        each.student: each.released_ms or 0
        for each in sorted(released, key=lambda each: -(each.released_ms or 0))
    }
    events = Event.select(Event.username, Event.time_ms, Event.log_index, Event.place + 1).where(
        Event.kind == lms.EVENT_KIND_GRADE_RELEASED, among(Event.item_id, _ids_of(released))
    )
    cursors = grouped(
        (student, Cursor(*after))
        for student, time_ms, *after in tuples(events)
        if time_ms >= since.get(student, 0)
    )
    chats = Chat.select(Chat.user, Chat.seen_index, Chat.seen_place, Chat.ahead).where(
        among(Chat.user, cursors)
    )
    seen = {
        student
        for student, index, place, ahead in tuples(chats)
        if any(each <= Cursor(index, place) or str(each) in ahead.split() for each in cursors[student])
    }
    return since.keys() - (cursors.keys() - seen)


def _ids_of(grades: Sequence[StoredGrade]) -> list[str]:
    return [ids.SUBMISSION.id(number) for number in sorted({each.submission for each in grades})]
