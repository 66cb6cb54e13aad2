"""Terms of the course. A new one starts with copies of the assignments and without the students.

Rows of a past term have its number, so that ids stay the same. What belongs to the current term has the
number 0.
"""

from collections.abc import Collection, Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import current_version
from lms_cluster.classroom.assignments.assignments import add_assignment, check_rules
from lms_cluster.classroom.assignments.effects import last_change
from lms_cluster.classroom.assignments.review_settings import move_review_date
from lms_cluster.classroom.autograding.autograders import copy_autograder, current_tests
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.course.sync_records import carry_into_new_term
from lms_cluster.classroom.course.term_dates import assignments_in_term, move_dates
from lms_cluster.classroom.course.term_solutions import faq_with_solutions, hide_solutions, stays_with_term
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.file_approvals import end_all_approvals
from lms_cluster.classroom.gradebook.weights import copy_weights, current_rules
from lms_cluster.classroom.grading.comments import copy_comments
from lms_cluster.classroom.invitations.invitation import end_invitation
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list, is_enrolled, unlink_groups
from lms_cluster.classroom.people.calendar_feeds import revoke_feeds_of_past_students
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR, STAFF, STUDENT
from lms_cluster.classroom.questions.questions import awaits_instructors
from lms_cluster.classroom.questions.tutoring import logistics_faq
from lms_cluster.classroom.reversal import forget_reversals
from lms_cluster.classroom.rules_versions import MARKS_VERSION, TERM_SOLUTIONS_VERSION
from lms_cluster.classroom.standing.grade_versions import is_newest, is_superseded
from lms_cluster.classroom.standing.stored_rules import course_rules, grade_groups, store_rules
from lms_cluster.classroom.submissions.submissions import awaits_grade
from lms_cluster.classroom.threads.answers import delete_provisional_answers
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import carry_weeks_into_new_term
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TITLE_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models import all_columns
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.course import CourseTerm, TermStudent
from storage.state.models.faq import IS_ENTRYS_POST, KnownAnswer
from storage.state.models.grading import GradeVersion, Regrade
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.models.schedule import WITH_WEEK_MS, Scheduled, is_waiting
from storage.state.models.sections import SectionMember
from storage.state.models.submissions import Submission
from storage.state.models.threads import IS_BY_TUTOR, Post, Thread
from storage.state.models.tutor import AnswerCitation
from storage.state.search import delete_known_answers
from storage.state.sets import tuples, values

_NOT_COPIED = frozenset({"number", "author", "created_ms", "announced_ms", "withdrawn_ms", "past_term"})

declare_event(
    lms.EVENT_KIND_TERM_ENDED,
    of=lms.KIND_TERM,
    mail=MailText(en="The term has ended", de="Das Semester ist zu Ende"),
)
declare_event(
    lms.EVENT_KIND_TERM_STARTED,
    of=lms.KIND_TERM,
    mail=MailText(en="A new term has begun", de="Ein neues Semester hat begonnen"),
)


@command(
    "start_term",
    posted="term",
    roles=INSTRUCTOR | ADMINISTRATOR,
    assistants=lms.PERMISSION_TERMS,
    action="start a new term",
    label="{author} starts a new term",
    final="FINAL_TERM",
    prepare=move_dates,
    new_fields={"NewTerm.solutions": TERM_SOLUTIONS_VERSION},
    optional=("later_dates", "solutions"),
)
def start_term(data: lms.NewTerm, context: ApplyContext) -> lms.PostResponse:
    current: CourseTerm | None = CourseTerm.get_or_none(CourseTerm.ended_ms.is_null())
    assignments = list(assignments_in_term(0))
    dates = {ids.ASSIGNMENT.number(copy.assignment_id): copy for copy in data.assignments}
    ended_number = 0 if current is None else current.number
    if data.ended_term != ended_number or dates.keys() != {row.number for row in assignments}:
        raise lms_error("TERM_CHANGED")
    fields = Fields()
    fields.line("name", data.name, TITLE_CHARACTERS_MAX)
    fields.line("ended_name", data.ended_name, TITLE_CHARACTERS_MAX, optional=True)
    starts_ms = fields.moment("starts", data.starts)
    later = {ids.ASSIGNMENT.number(each.assignment_id): each for each in data.later_dates}
    copies = [
        _with_dates(row, dates[row.number], later.get(row.number, lms.LaterDates()), fields, context)
        for row in assignments
    ]
    fields.done()
    students = values(class_list().order_by(User.username))
    solutions = frozenset(data.solutions)
    effects = left_behind(solutions)
    if context.version >= TERM_SOLUTIONS_VERSION:
        for assignment, content in zip(assignments, copies, strict=True):
            hide_solutions(assignment, content, solutions, effects)
        Material.update(unquotable=True).where(stays_with_term(solutions)).execute()
        delete_known_answers(entries := faq_with_solutions(effects))
        effects.removed_entries.extend(map(ids.QUERY.id, entries))
    forget_reversals()
    ended = _end(current, data.ended_name, context)
    started = CourseTerm.create(name=data.name, starts_ms=starts_ms)
    numbers = {}
    for assignment, content in zip(assignments, copies, strict=True):
        settings = {name: value for name, value in assignment.__data__.items() if name not in _NOT_COPIED}
        copy = add_assignment(content, content.files, context, settings)
        copy_autograder(assignment, copy)
        numbers[assignment.number] = copy.number
    if context.version >= MARKS_VERSION:
        copy_comments(numbers)
    new_ids = {ids.ASSIGNMENT.id(old): ids.ASSIGNMENT.id(new) for old, new in numbers.items()}
    copy_weights(new_ids, ended.number, context)
    carry_weeks_into_new_term(new_ids, ended.number)
    carry_into_new_term(new_ids)
    end_all_approvals()
    store_rules(course_rules(ended.number))
    ended_id, started_id = ids.TERM.id(ended.number), ids.TERM.id(started.number)
    context.notify_each(lms.EVENT_KIND_TERM_ENDED, [(ended_id, student) for student in students])
    context.notify(lms.EVENT_KIND_TERM_STARTED, started_id, Audience.INSTRUCTORS, context.author.username)
    context.detail = data.name
    return context.accepted(_item(started), term_effects=effects)


@effects_of("start_term")
def _start_term_effects(data: lms.NewTerm, context: ApplyContext) -> Iterator[Effect]:
    left = left_behind(frozenset(data.solutions))
    yield Effect(
        "ENDS_TERM",
        left.materials,
        count=left.students,
        ungraded=left.ungraded,
        drafts=left.drafts,
        unanswered=left.unanswered,
        scheduled=left.scheduled,
    )
    for assignment in list(assignments_in_term(0)):
        yield from last_change(assignment)
        yield from current_tests(assignment)
        if assignment.team_max > 1:
            yield Effect(
                "COPIES_TEAM_SIZE", assignment=ids.ASSIGNMENT.id(assignment.number), count=assignment.team_max
            )
    yield Effect("COPIES_RULES", grade_groups(0), course_rules(0), *current_rules())
    members = SectionMember.select(SectionMember.section, SectionMember.user).where(
        SectionMember.past_term == 0
    )
    if rows := sorted(tuples(members)):
        yield Effect("ENDS_SECTIONS", rows, sections=", ".join(dict(rows)))


def _with_dates(
    assignment: Assignment,
    dates: lms.CopiedAssignment,
    later: lms.LaterDates,
    fields: Fields,
    context: ApplyContext,
) -> lms.NewAssignment:
    copy = current_version(assignment)
    copy.due.CopyFrom(dates.due)
    move_review_date(assignment, copy)
    if assignment.ratings_due_ms is not None:
        copy.ratings_due.seconds = dates.due.seconds + (assignment.ratings_due_ms - assignment.due_ms) // 1000
    for later_name in ("reviews_until", "ratings_due"):
        if copy.HasField(later_name) and later.HasField(later_name):
            getattr(copy, later_name).CopyFrom(getattr(later, later_name))
    for name in ("opens", "cutoff"):
        copy.ClearField(name)
        if dates.HasField(name):
            getattr(copy, name).CopyFrom(getattr(dates, name))
    check_rules(copy, fields.moment("due", copy.due), fields, context)
    return copy


def left_behind(solutions: Collection[str]) -> lms.TermEffects:
    """What is still open in the current term."""
    of_class = Submission.student.in_(class_list()) & (Assignment.past_term == 0)
    submissions = Submission.select().join(Assignment).where(of_class)
    grades = GradeVersion.select().join(Submission).join(Assignment).where(of_class)
    drafts = GradeVersion.released_ms.is_null() & is_newest() & ~is_superseded()
    regrades = Regrade.select().join(Submission).join(Assignment).where(of_class & (Regrade.resolved == 0))
    questions = Thread.select().where((Thread.past_term == 0) & awaits_instructors())
    materials = Material.select(Material.number).where(stays_with_term(solutions)).order_by(Material.number)
    return lms.TermEffects(
        students=class_list().count(),
        scheduled=Scheduled.select().where(is_waiting(), Scheduled.at_ms != WITH_WEEK_MS).count(),
        ungraded=submissions.where(awaits_grade()).count(),
        drafts=grades.where(drafts & Assignment.withdrawn_ms.is_null()).count(),
        unanswered=regrades.count() + questions.count(),
        materials=[ids.MATERIAL.id(number) for number in values(materials)],
    )


def _end(current: CourseTerm | None, name: str, context: ApplyContext) -> CourseTerm:
    ended = CourseTerm.create(name=name, starts_ms=0) if current is None else current
    ended.ended_ms = context.now_ms
    ended.save()
    for column in all_columns():
        if column.name == "past_term":
            column.model.update({column: ended.number}).where(column == 0).execute()
    Material.update(only_term=ended.number).where(stays_with_term(())).execute()
    TermStudent.insert_from(
        class_list().select(ended.number, User.username), [TermStudent.term, TermStudent.student]
    ).execute()
    User.update(left_term=ended.number).where(is_enrolled()).execute()
    revoke_feeds_of_past_students()
    # Their members are the students of the term that has ended.
    unlink_groups()
    end_invitation()
    delete_known_answers(_dated_faq())
    delete_provisional_answers()
    return ended


def _dated_faq() -> list[int]:
    """The questions in the FAQ whose answers come from announcements, or from the dates of assignments."""
    by_tutor = KnownAnswer.select(KnownAnswer.thread).join(Post, on=IS_ENTRYS_POST).where(IS_BY_TUTOR)
    announced = by_tutor.join(AnswerCitation, on=AnswerCitation.thread == Post.thread)
    announced = announced.where(AnswerCitation.material_id.startswith(ids.ANNOUNCEMENT.letter))
    known = KnownAnswer.select(KnownAnswer.thread).order_by(KnownAnswer.thread)
    dated = known.where(KnownAnswer.thread.in_(logistics_faq()) | KnownAnswer.thread.in_(announced))
    return values(dated)


@collection(
    lms.KIND_TERM,
    ids=ids.TERM,
    see_all=STAFF | ADMINISTRATOR,
    see_own=STUDENT,
)
def find_terms(search: Search) -> list[lms.Item]:
    query = CourseTerm.select()
    if search.own:
        own = TermStudent.select(TermStudent.term).where(TermStudent.student == search.principal.username)
        is_own = CourseTerm.number.in_(own) | (CourseTerm.number == search.principal.left_term)
        if not search.principal.left_term:
            is_own |= CourseTerm.ended_ms.is_null()
        query = query.where(is_own)
    return [_item(row, only_published=search.own) for row in search.page(query, CourseTerm.number)]


def _item(row: CourseTerm, *, only_published: bool = False) -> lms.Item:
    past_term = 0 if row.ended_ms is None else row.number
    assignments = assignments_in_term(past_term)
    if only_published:
        assignments = assignments.where(IS_PUBLISHED)
    term = lms.Term(
        name=row.name,
        starts=timestamp(row.starts_ms) if row.starts_ms else None,
        ended_at=None if row.ended_ms is None else timestamp(row.ended_ms),
        students=class_list(past_term).count(),
        assignments=assignments.count(),
    )
    return lms.Item(id=ids.TERM.id(row.number), term=term)
