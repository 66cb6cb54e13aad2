"""The scores that the platform's gradebook should have, and which of them it has accepted.

The leader compares the released grades with the stored scores, so no command that changes a grade has to
know of the platform. A platform refuses a score whose timestamp is not later than the one that it has. Each
update raises the timestamp, so a request that is delayed, or comes from a former leader, replaces nothing
newer.
"""

from collections.abc import Iterator
from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.gradebook.group_shares import FULL
from lms_cluster.classroom.gradebook.statistics import results_of
from lms_cluster.classroom.gradebook.totals import Totals
from lms_cluster.classroom.lti.exchange import TOTAL, change_exchange, exchange_of, stored_text
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list, is_person, people_among
from lms_cluster.classroom.permissions import CLUSTER, Principal
from lms_cluster.classroom.rules_versions import LTI_VERSION
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiScore as Score
from protos.command_pb2 import UpdateLtiScores
from storage.state.models.lti import LtiCourse, LtiScore
from storage.state.sets import delete_rows, insert_rows, tuples, values

POINT: Final = 100
STEP_MS: Final = 1_000
"""Moodle compares timestamps in whole seconds."""
_FIELDS: Final = tuple(Score.DESCRIPTOR.fields_by_name)
_COLUMNS: Final = tuple(getattr(LtiScore, name) for name in _FIELDS)


def stored_scores(past_term: int) -> list[Score]:
    """Returns those of the class. The platform takes none for a student who has dropped."""
    rows = LtiScore.select(*_COLUMNS).order_by(LtiScore.resource_id, LtiScore.student)
    rows = rows.where(LtiScore.past_term == past_term, LtiScore.student.in_(class_list(past_term)))
    return [Score(**dict(zip(_FIELDS, row, strict=True))) for row in tuples(rows)]


def changed_scores(past_term: int, now_ms: int) -> list[Score]:
    """Returns the scores that differ from the stored ones. Those whose grade has gone are cleared."""
    wanted = {(each.resource_id, each.student): each for each in _released(past_term, now_ms)}
    changed = []
    for stored in stored_scores(past_term):
        cleared = Score(resource_id=stored.resource_id, student=stored.student)
        score = wanted.pop((stored.resource_id, stored.student), cleared)
        stored.receipt, stored.refusal = "", 0
        if score != stored:
            changed.append(score)
    return [*changed, *wanted.values()]


def _released(past_term: int, now_ms: int) -> Iterator[Score]:
    choice = exchange_of(past_term).grades
    if choice not in (lms.LTI_GRADES_ASSIGNMENTS, lms.LTI_GRADES_TOTAL):
        return
    students = values(class_list(past_term).where(is_person()))
    totals = Totals(past_term, students, Search(Principal("", "", lms.ROLE_INSTRUCTOR), False, now_ms))
    for student, results in results_of(students, past_term, with_drafts=False).items():
        if choice == lms.LTI_GRADES_ASSIGNMENTS:
            yield from (_of_assignment(number, student, result) for number, result in results.items())
        elif (total := totals.or_points(student, results, so_far=True)).HasField("percent_hundredths"):
            # As in the exports, a total that leaves out missing work is empty, since it may be far too high.
            score, maximum = (0, 0) if total.lacks_work else (total.percent_hundredths, FULL)
            yield Score(resource_id=TOTAL, student=student, score=score, maximum=maximum)


def _of_assignment(number: int, student: str, result: Result) -> Score:
    """LTI allows no maximum of 0."""
    score = Score(resource_id=ids.ASSIGNMENT.id(number), student=student, is_excused=result.excused)
    if not result.excused and (result.maximum or result.score):
        score.score, score.maximum = result.score, result.maximum or POINT
    return score


@command(
    "update_lti_scores",
    roles=CLUSTER,
    action="send grades to the LMS",
    label="grades are sent to the LMS",
    once=False,
    since=LTI_VERSION,
)
def update_scores(data: UpdateLtiScores, context: ApplyContext) -> lms.PostResponse:
    course = LtiCourse.get_or_none(number=data.course)
    if course is None or exchange_of(term := course.past_term).timestamp_ms != data.timestamp_ms:
        return context.accepted()
    people = people_among(each.student for each in data.scores)
    rows = [
        (term, *(getattr(each, name) for name in _FIELDS)) for each in data.scores if each.student in people
    ]
    delete_rows((LtiScore.past_term, LtiScore.resource_id, LtiScore.student), [row[:3] for row in rows])
    insert_rows((LtiScore.past_term, *_COLUMNS), rows)
    timestamp_ms = max(context.now_ms, data.timestamp_ms + STEP_MS)
    change_exchange(term, timestamp_ms=timestamp_ms, grades_problem=stored_text(data.problem))
    return context.accepted()
