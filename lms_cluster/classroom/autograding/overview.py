"""An autograder as staff read it: its settings, the state of the class's work, and the latest rerun."""

from collections import Counter

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.held_results import held_results
from lms_cluster.classroom.autograding.queue import counting_work, runs
from lms_cluster.classroom.autograding.reports import full_score_of
from lms_cluster.classroom.autograding.results import rerun_waiting
from lms_cluster.classroom.autograding.runners import environment_exists
from lms_cluster.classroom.autograding.settings import part_of
from lms_cluster.classroom.autograding.shown_tests import drafts_after_shown_tests, may_have_shown_tests
from lms_cluster.classroom.autograding.trials import failed_checks
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.rules_versions import EXERCISES_VERSION, RULES_VERSION
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.standing.stored_grades import grades_of
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder, SubmissionRun
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, values

IDS_SHOWN = 20
FAILED_TESTS_SHOWN = 10
CHANGES_SHOWN = 100


@collection(
    lms.KIND_AUTOGRADER,
    ids=ids.ASSIGNMENT,
    noun="autograder",
    see_all=STAFF,
    action="see autograders",
)
def find_autograders(search: Search) -> list[lms.Item]:
    items = []
    for row in list(
        search.page(Autograder.select(Autograder, Assignment).join(Assignment), Autograder.assignment)
    ):
        items.append(autograder_item(row, row.assignment, RULES_VERSION))
        if search.keys is not None:
            items[-1].autograder.lacks_report = _lacks_report(items[-1].autograder)
        if search.in_full:
            items[-1].autograder.failed_tests.extend(_failed_tests(row.assignment))
            items[-1].autograder.after_shown_ids.extend(map(ids.SUBMISSION.id, drafts_after_shown_tests(row)))
            items[-1].autograder.may_have_shown_tests = may_have_shown_tests(row, search.now_ms)
    return items


def autograder_item(row: Autograder, assignment: Assignment, rules: int) -> lms.Item:
    """A command stores this as its outcome, so it has only what the `rules` of its entry know."""
    part = part_of(assignment, row.settings)
    counting = runs(SubmissionRun.submission).where(counting_work(assignment))
    can_hold = part.place is None and rules >= EXERCISES_VERSION
    held = held_results(assignment, values(counting)) if can_hold else set()
    data = lms.Autograder(
        assignment_title=assignment.title,
        settings=row.settings,
        points=part.points,
        has_setup_script=row.has_setup_script,
        environment_exists=environment_exists(row.environment),
        rerun=_rerun(row, assignment, held) if row.rerun_ms else None,
        failed_checks=failed_checks(row),
        held=len(held),
        held_ids=map(ids.SUBMISSION.id, sorted(held)[:IDS_SHOWN]),
    )
    if row.settings.full_score or row.tried_score:
        data.full_score = full_score_of(row.settings, data.points, row.tried_score)
    run = SubmissionRun
    grade = GradeVersion.select().where(GradeVersion.submission == run.submission, is_newest())
    by_person = fn.EXISTS(grade.where(~GradeVersion.by_tests))
    states = (
        by_person,
        run.ticket,
        run.delayed,
        fn.LENGTH(run.failure),
        run.finished_ms,
        run.version,
        run.score,
        run.earned,
    )
    rows = runs(PIECE, run.submission, *states).where(counting_work(assignment))
    # A team's row is that of its first member whom no person has graded, if there is one.
    pieces = {piece: rest for piece, *rest in tuples(rows.order_by(by_person.desc(), run.submission.desc()))}
    failed, stopped = [], []
    for number, is_graded, *state in sorted(pieces.values()):
        ticket, delayed, has_failed, finished_ms, version, score, earned = state
        data.tested += bool(finished_ms)
        data.outdated += bool(finished_ms) and version != row.version
        data.no_runner |= bool(delayed)
        if ticket and not has_failed:
            data.waiting += 1
        elif is_graded:
            continue
        elif has_failed:
            failed.append(ids.SUBMISSION.id(number))
        elif score is None:
            stopped.append(ids.SUBMISSION.id(number))
        elif version == row.version and earned is None and not row.failed_checks:
            data.zeros_wait += not row.proven
            data.without_full_score += row.proven
    if data.zeros_wait and row.settings.exercise.kind:  # there, other scores wait too
        data.failed_checks.append(lms.SETUP_CHECK_PASSABLE)
        data.zeros_wait = 0
    data.failed, data.stopped = len(failed), len(stopped)
    data.failed_ids.extend(failed[:IDS_SHOWN])
    data.stopped_ids.extend(stopped[:IDS_SHOWN])
    return lms.Item(id=ids.ASSIGNMENT.id(assignment.number), autograder=data)


def _lacks_report(tests: lms.Autograder) -> bool:
    failed = among(SubmissionRun.submission, [ids.SUBMISSION.number(each) or 0 for each in tests.failed_ids])
    reports = values(SubmissionRun.select(SubmissionRun.failure).where(failed))
    return any(lms.TestReport.FromString(each).output == FailureReason.NO_REPORT for each in reports)


def _rerun(row: Autograder, assignment: Assignment, held: set[int]) -> lms.Rerun:
    run = SubmissionRun
    differs = run.in_rerun & (fn.COALESCE(run.earned, -1) != fn.COALESCE(run.earned_before, -1))
    rows = runs(Submission.student, run.submission, run.earned_before, run.earned, Submission.attempt)
    changes = sorted(tuples(rows.where(counting_work(assignment), differs)))
    shown = changes[:CHANGES_SHOWN]
    names = shown_names(student for student, *_ in shown)
    versions = grades_of([each[1] for each in shown])
    released = {grade.submission for grade in versions if grade.released_ms is not None}
    by_tests = {grade.submission: grade.by_tests for grade in versions}
    rerun = lms.Rerun(
        started_at=timestamp(row.rerun_ms),
        waiting=rerun_waiting(assignment.number),
        changed=len({student for student, *_ in changes}),
    )
    for student, number, before, after, attempt in shown:
        rerun.changes.add(
            student=student,
            student_name=names[student],
            submission_id=ids.SUBMISSION.id(number),
            attempt=attempt if assignment.best_attempt else 0,
            before=before,
            after=after,
            released=number in released,
            overridden=number in held or not by_tests.get(number, True),
        )
    return rerun


def _failed_tests(assignment: Assignment) -> list[lms.FailedTest]:
    """Of several attempts that can count, that with the highest score is taken."""
    run = SubmissionRun
    rows = runs(Submission.student, run.submission).where(counting_work(assignment), run.finished_ms > 0)
    best = dict(tuples(rows.order_by(run.score, run.submission)))
    failed: Counter[str] = Counter()
    students: Counter[str] = Counter()
    for (content,) in run.select(run.report).where(among(run.submission, best.values())).tuples().iterator():
        tests = lms.TestReport.FromString(content).tests
        students.update({test.name for test in tests})
        failed.update({test.name for test in tests if test.status == lms.TEST_STATUS_FAILED})
    most = sorted(failed, key=lambda name: (-failed[name], name))[:FAILED_TESTS_SHOWN]
    return [lms.FailedTest(name=name, failed=failed[name], students=students[name]) for name in most]
