"""An upgrade changes no grade. Instructors are told once of those that differ from the rules, and can correct
them all."""

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadline_minutes import exact_until
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.rules_versions import (
    KEPT_REASONS_VERSION,
    MISSING_WORK_VERSION,
    WHOLE_MINUTES_VERSION,
)
from lms_cluster.classroom.standing.earlier_work import (
    begin_whole_minutes,
    correct_earlier_work,
    times_of_affected_work,
)
from lms_cluster.classroom.standing.late_days import has_late_attempt
from lms_cluster.classroom.standing.penalties import Penalty
from lms_cluster.classroom.standing.recalculation import (
    KEPT_COLUMNS,
    Recalculation,
    changes_message,
    with_ended_zeros,
)
from lms_cluster.classroom.standing.zeros import forget_facts, note_zeros_of_earlier_rules, outdated_zeros
from protos import lms_pb2 as lms
from storage.state.connection import CompiledStatement
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeReview, GradeVersion, KeptPenalty
from storage.state.models.submissions import Submission
from storage.state.sets import insert_rows, tuples, values
from storage.state.touched import Touched

_ITEM_ID = "rules"
_review = CompiledStatement(GradeReview.select(GradeReview.rules_version))


def reviewed_rules() -> int | None:
    """The version of the rules with which the grades were compared last."""
    row = _review.first()
    return None if row is None else int(row[0])


def review_grades(context: ApplyContext) -> None:
    """Runs before the first command of the new rules, so that no command can change a grade earlier."""
    reviewed = reviewed_rules() or 0
    # In a rolling upgrade, a command of the earlier rules can arrive after the first one of the new rules.
    newest = max(context.version, reviewed)
    keeps_reasons = newest >= KEPT_REASONS_VERSION and reviewed >= MISSING_WORK_VERSION
    GradeReview.insert(id=1, rules_version=context.version).on_conflict_replace().execute()
    has_earlier_work = context.version >= WHOLE_MINUTES_VERSION and begin_whole_minutes()
    already_reported = set(tuples(KeptPenalty.select(*KEPT_COLUMNS)))
    recalculation = _recalculation()
    kept = {
        (each.submission, each.earned, *new)
        for each, new in recalculation.penalties.items()
        if new != Penalty.stored(each) and not each.excused
    }
    KeptPenalty.delete().execute()
    insert_rows(KEPT_COLUMNS, sorted(kept))
    is_news = bool(kept - already_reported) and any(recalculation.changes(Touched()))
    if context.version >= MISSING_WORK_VERSION and not keeps_reasons:
        known = {each.grade for each in outdated_zeros(context.now_ms)}
        note_zeros_of_earlier_rules()
        is_news |= any(each.grade not in known for each in outdated_zeros(context.now_ms))
    if is_news or has_earlier_work:
        context.notify(lms.EVENT_KIND_GRADES_OUTDATED, _ITEM_ID, Audience.INSTRUCTORS_ONLY, "")


def _recalculation() -> Recalculation:
    """Recalculates all work that is late, and all work of students who ever had a late penalty."""
    penalised = GradeVersion.select(Submission.student).join(Submission)
    penalised = penalised.where((GradeVersion.late_percent > 0) | (GradeVersion.late_days > 0))
    work = Submission.select(Submission.number).join(Assignment)
    numbers = values(work.where(has_late_attempt() | Submission.student.in_(values(penalised.distinct()))))
    return Recalculation(numbers)


def find_outdated_grades(search: Search) -> list[lms.Item]:
    outdated = lms.ScoreChanges()
    if search.principal.is_staff:
        with exact_until(0):
            changes = with_ended_zeros(_recalculation().changes(Touched()), outdated_zeros(search.now_ms))
        outdated = changes_message(changes)
        outdated.earlier_work = len(times_of_affected_work())
    return [lms.Item(id=_ITEM_ID, score_changes=outdated)]


declare_event(
    lms.EVENT_KIND_GRADES_OUTDATED,
    of=lms.KIND_COURSE_RULES,
    mail=MailText(en="A notification", de="Eine Benachrichtigung"),
    find=find_outdated_grades,
)


@command(
    "correct_grades",
    posted="grade_correction",
    roles=INSTRUCTOR,
    action="correct the late penalties of earlier releases",
    label="late penalties are corrected",
    final="FINAL_CHANGE",
    has_effects=False,
)
def correct_grades(data: lms.NewGradeCorrection, context: ApplyContext) -> lms.PostResponse:
    """Forgets the kept penalties, zeros and lateness. The state machine then recalculates those grades."""
    response = context.accepted()
    KeptPenalty.delete().execute()
    if context.version >= MISSING_WORK_VERSION:
        forget_facts()
    if context.version >= WHOLE_MINUTES_VERSION:
        if count := len(times_of_affected_work()):
            response.score_changes.earlier_work = count
        correct_earlier_work()
    return response
