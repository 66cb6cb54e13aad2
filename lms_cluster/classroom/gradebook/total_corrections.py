"""Earlier releases dropped the grades with the lowest percentage, which is not always the best for a student.
Instructors are told once whose totals are higher now."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.gradebook.course_total import course_total
from lms_cluster.classroom.gradebook.group_shares import lowest_percentages
from lms_cluster.classroom.gradebook.statistics import results_of
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.stored_rules import grade_groups, newest_weights
from protos import lms_pb2 as lms
from protos.command_pb2 import ReviewTotals
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.course import CourseTerm
from storage.state.models.grading import GradeWeights
from storage.state.models.people import User
from storage.state.sets import among, values

CORRECTIONS_SHOWN = 20


def totals_need_review() -> bool:
    return bool(GradeWeights.select().where(~GradeWeights.reviewed).exists())


@when_due("review_totals", Stage.GRADE)
def _due_reviews(now_ms: int) -> list[ReviewTotals]:
    return [ReviewTotals()] if totals_need_review() else []


@command(
    "review_totals",
    roles=CLUSTER,
    action="report corrected course totals",
    label="course totals are checked",
    once=False,
)
def review_totals(data: ReviewTotals, context: ApplyContext) -> lms.PostResponse:
    """Notifies the instructors of each term in which a total is higher now. Idempotent."""
    terms = GradeWeights.select(GradeWeights.past_term).distinct().order_by(GradeWeights.past_term)
    for past_term in values(terms):
        row = newest_weights(past_term)
        if row is not None and not row.reviewed and next(_corrections(past_term), None) is not None:
            context.notify(lms.EVENT_KIND_TOTALS_CORRECTED, str(row.number), Audience.INSTRUCTORS, "")
    GradeWeights.update(reviewed=True).execute()
    return context.accepted()


def _corrections(past_term: int) -> Iterator[tuple[str, int, int]]:
    """Yields (username, earlier total, correct total). Drafts count only if the released totals agree."""
    groups = grade_groups(past_term)
    if not any(group.drop_lowest and _has_different_maxima(group) for group in groups):
        return
    students = values(class_list(past_term).order_by(User.username))
    views = [results_of(students, past_term, with_drafts=drafts) for drafts in (False, True)]
    for student in students:
        for results in views:
            before = course_total(groups, results[student], lowest_percentages).percent_hundredths
            after = course_total(groups, results[student]).percent_hundredths
            if before != after:
                yield student, before, after
                break


def _has_different_maxima(group: lms.GradeGroup) -> bool:
    """With equal maxima, both rules drop the same grades."""
    numbers = [ids.ASSIGNMENT.number(each) or 0 for each in group.assignment_ids]
    return len({row.maximum for row in Assignment.select().where(among(Assignment.number, numbers))}) > 1


def find_corrected_totals(search: Search) -> list[lms.Item]:
    """The items of the notifications. Their keys are the numbers of GradeWeights rows."""
    items = []
    for row in GradeWeights.select().where(GradeWeights.number.in_(search.keys or ())):
        corrections = list(_corrections(row.past_term))
        shown = corrections[:CORRECTIONS_SHOWN]
        names = shown_names(student for student, *_ in shown)
        term = CourseTerm.get_or_none(CourseTerm.number == row.past_term)
        data = lms.CorrectedTotals(
            past_term=row.past_term,
            term_name="" if term is None else term.name,
            count=len(corrections),
            totals=[
                lms.CorrectedTotal(student_name=names[student], before=before, after=after)
                for student, before, after in shown
            ],
        )
        items.append(lms.Item(id=str(row.number), corrected_totals=data))
    return items


declare_event(
    lms.EVENT_KIND_TOTALS_CORRECTED,
    of=lms.KIND_GRADE_WEIGHTS,
    mail=MailText(en="A notification", de="Eine Benachrichtigung"),
    find=find_corrected_totals,
)
