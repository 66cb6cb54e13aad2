"""Which grades the platform gets, and what staff see of the exchange with it."""

from typing import Final

from peewee import JOIN

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.lti.connection import connected_course
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import is_in_class
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF
from lms_cluster.classroom.rules_versions import LTI_VERSION
from lms_cluster.errors import invalid_field, lms_error, translatable
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.lti import LtiAccount, LtiCourse, LtiExchange, LtiScore
from storage.state.models.people import User
from storage.state.sets import tuples

EXCHANGE_ID: Final = "lti"
TOTAL: Final = "total"
"""The resource id of the total."""
NAMES_MAX: Final = 5
_CHOICES: Final = {
    lms.LTI_GRADES_NOTHING: "nothing",
    lms.LTI_GRADES_ASSIGNMENTS: "assignments",
    lms.LTI_GRADES_TOTAL: "total",
}


def exchange_of(past_term: int) -> LtiExchange:
    return LtiExchange.get_or_none(past_term=past_term) or LtiExchange(past_term=past_term)


def change_exchange(past_term: int, **columns: object) -> None:
    LtiExchange.insert(past_term=past_term).on_conflict_ignore().execute()
    LtiExchange.update(**columns).where(LtiExchange.past_term == past_term).execute()


def stored_text(text: lms.Text) -> bytes:
    return text.SerializeToString(deterministic=True)


def assignments_by_id(past_term: int) -> dict[str, Assignment]:
    rows = Assignment.select().where(Assignment.past_term == past_term)
    return {ids.ASSIGNMENT.id(row.number): row for row in rows}


@command(
    "choose_lti_grades",
    posted="lti_grades",
    roles=INSTRUCTOR,
    action="choose which grades the LMS gets",
    label="the grades for the LMS are chosen",
    correctable=True,
    has_effects=False,
    since=LTI_VERSION,
)
def choose_grades(data: lms.NewLtiGrades, context: ApplyContext) -> lms.PostResponse:
    if data.grades not in _CHOICES:
        raise invalid_field("grades", "UNKNOWN_CHOICE")
    if connected_course() is None:
        raise lms_error("LTI_NOT_CONNECTED")
    change_exchange(0, grades=data.grades)
    context.detail = _CHOICES[data.grades]
    return context.accepted()


@collection(lms.KIND_LTI_EXCHANGE, noun="exchange", see_all=STAFF, action="see what the LMS has received")
def find_exchange(search: Search) -> list[lms.Item]:
    term = search.past_term
    if not (search.includes(EXCHANGE_ID) and LtiCourse.get_or_none(is_connected=True, past_term=term)):
        return []
    row = exchange_of(term)
    exchange = lms.LtiExchange(grades=lms.LtiGrades.ValueType(row.grades) or None)
    if row.roster_problem:
        exchange.roster_problem.ParseFromString(row.roster_problem)
    _add_waiting(exchange, term, lms.Text.FromString(row.grades_problem))
    return [lms.Item(id=EXCHANGE_ID, lti_exchange=exchange)]


def _add_waiting(exchange: lms.LtiExchange, past_term: int, problem: lms.Text) -> None:
    """There is nothing to clear for a student who is not linked."""
    has_points = LtiScore.maximum > 0
    lacks_total = ~has_points & (LtiScore.resource_id == TOTAL) & (exchange.grades == lms.LTI_GRADES_TOTAL)
    is_unsent = (LtiScore.receipt == "") & (has_points | LtiAccount.subject.is_null(False))
    columns = LtiScore.resource_id, LtiScore.refusal, User.display_name, LtiAccount.subject, lacks_total
    waiting = LtiScore.select(*columns).join(User).join(LtiAccount, JOIN.LEFT_OUTER)
    waiting = waiting.where(LtiScore.past_term == past_term, is_in_class(past_term), is_unsent | lacks_total)
    rows = tuples(waiting.order_by(User.username, LtiScore.resource_id))
    exchange.waiting = len(rows)
    assignments = assignments_by_id(past_term) if rows else {}
    failures: dict[str, lms.LtiFailure] = {}
    for resource_id, refusal, name, subject, is_empty in rows:
        reason = problem
        if is_empty:
            reason = translatable("LTI_NO_TOTAL")
        elif subject is None:
            reason = translatable("LTI_NOT_LINKED")
        elif refusal and not problem.reason:
            reason = translatable("LTI_SCORE_REFUSED", status=refusal)
        if reason.reason:
            failure = failures.setdefault(reason.english, lms.LtiFailure(reason=reason))
            failure.count += 1
            title = assignments[resource_id].title if resource_id in assignments else ""
            for names, new in (failure.students, name), (failure.assignments, title):
                if new and new not in names and len(names) < NAMES_MAX:
                    names.append(new)
    exchange.failures.extend(failures.values())
