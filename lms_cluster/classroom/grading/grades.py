"""Grades: drafts until they are released. Every change creates a new version."""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from peewee import Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    assignment_item,
    existing_assignment,
    existing_student,
)
from lms_cluster.classroom.assignments.total_groups import require_group
from lms_cluster.classroom.autograding.points import criterion_points, missed_in_tests
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import all_attached, file_message
from lms_cluster.classroom.grading.missing_zeros import release_zeros, zeros_of_release
from lms_cluster.classroom.grading.typed_totals import with_kept_scores
from lms_cluster.classroom.grading.unchecked_papers import require_checked_papers
from lms_cluster.classroom.names import shown_name, shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF, STUDENT, require_allowed
from lms_cluster.classroom.points import Scores, checked_points, hundredths_of, points_text
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.rules_versions import (
    DRAFTS_DIGEST_VERSION,
    EFFECTS_VERSION,
    IDENTICAL_WORK_VERSION,
    KEPT_CRITERIA_VERSION,
    STANDING_VERSION,
)
from lms_cluster.classroom.section_members import SectionNames, members
from lms_cluster.classroom.standing.former_releases import hidden_replaced_grades, regrade_starts
from lms_cluster.classroom.standing.grade_versions import IS_MARK_OF_GRADE, is_newest, is_superseded
from lms_cluster.classroom.standing.mark_lines import own_part
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.partly_graded import count_partly_graded
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    newest_grades,
    outdone_attempts,
    write_versions,
)
from lms_cluster.classroom.standing.stored_rules import course_rules, regrade_deadline_ms
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.classroom.submissions.identical_work import identical_work
from lms_cluster.classroom.submissions.submissions import (
    newest_submission,
    of_students,
    record_submission,
    students_with_held_work,
    visible_essay_attempts,
    waiting_scores,
    with_same_work,
)
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, invalid_field, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX, FILES_MAX
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, RubricLine
from storage.state.models.files import StoredFile
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import FeedbackFile, GradeVersion, RubricScore
from storage.state.models.people import User
from storage.state.models.personal_messages import with_unmatched_answers
from storage.state.models.submissions import Submission
from storage.state.models.threads import Thread
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, grouped, rows_by_key, tuples, update_rows, values

_newest = CompiledSelect(
    GradeVersion.select(GradeVersion, User)
    .join(User)
    .where(GradeVersion.submission == PARAMETER)
    .order_by(GradeVersion.version.desc())
    .limit(1)
)
_OF_GRADE = RubricScore.submission, RubricScore.version
_scores = CompiledSelect(
    RubricScore.select(*_OF_GRADE, RubricLine.criterion, RubricScore.points, RubricScore.hundredths)
    .join(Submission, on=(RubricScore.submission == Submission.number))
    .join(
        RubricLine,
        on=(RubricLine.assignment == Submission.assignment) & (RubricLine.place == RubricScore.place),
    )
    .where(RubricScore.submission.in_(LIST_PARAMETER))
    .order_by(*_OF_GRADE, RubricScore.place)
)
_files = CompiledSelect(
    FeedbackFile.select(FeedbackFile, StoredFile)
    .join(StoredFile)
    .where(FeedbackFile.submission.in_(LIST_PARAMETER))
    .order_by(FeedbackFile.submission, FeedbackFile.version, FeedbackFile.place)
)

declare_event(
    lms.EVENT_KIND_GRADE_RELEASED,
    of=lms.KIND_GRADE,
    mail=MailText(en="A grade was released", de="Eine Bewertung wurde freigegeben"),
)


def _details_of(grades: Sequence[GradeVersion]) -> Mapping[int, lms.Grade]:
    """Returns the feedback, marks, rubric scores and files, by submission number. `grades` has one version of
    each submission."""
    versions = {row.submission_id: row.version for row in grades}
    details = {row.submission_id: lms.Grade(feedback=row.feedback) for row in grades}
    details |= {number: each.message() for (number, _), each in markings(versions.items()).items()}
    for submission, version, criterion, points, hundredths in _scores.tuples(list(versions)):
        if versions[submission] == version:
            details[submission].rubric.add(criterion=criterion, points=points, hundredths=hundredths)
    for row in _files.rows(list(versions)):
        if versions[row.submission_id] == row.version:
            details[row.submission_id].files.append(file_message(row))
    return details


def _add_other_graders(grades: Sequence[GradeVersion], details: Mapping[int, lms.Grade]) -> None:
    parts = GradedPart.select(GradedPart.submission, GradedPart.first_grader)
    parts = parts.where(among(GradedPart.submission, details), GradedPart.in_grade)
    graders = grouped(sorted({(number, name) for number, name in tuples(parts) if name}))
    if shared := {number: own for number, own in graders.items() if len(own) > 1}:
        names = shown_names(each for own in shared.values() for each in own)
        for row in grades:
            others = (names[each] for each in shared.get(row.submission_id, ()) if each != row.grader_id)
            details[row.submission_id].other_graders.extend(others)


@collection(
    lms.KIND_GRADE,
    ids=ids.SUBMISSION,
    noun="grade",
    see_all=STAFF,
    see_own=STUDENT,
    action="see grades",
    filters=[
        "assignment_id",
        "comment_id",
        "only_released",
        "people",
        "sections",
        "since",
        "student",
        "with_ended",
    ],
)
def find_grades(search: Search) -> list[lms.Item]:
    """Instructors see the newest version, students their newest released one. `since` compares the time of
    grading, for students that of the release."""
    rows = search.rows(_matching, GradeVersion.submission)
    if not rows:
        return []
    details = _details_of(rows)
    _add_other_graders(rows, details)
    # Not joined: many grades have the same assignment and grader.
    numbers = sorted({row.submission.assignment_id for row in rows})
    assignments = rows_by_key(Assignment, numbers)
    names = shown_names([*(row.submission.student_id for row in rows), *(row.grader_id for row in rows)])
    of_best = [row.submission for row in rows if assignments[row.submission.assignment_id].best_attempt]
    outdone = _outdone(of_best, released=_wants_released(search)) if of_best else set()
    essays = visible_essay_attempts([row.submission for row in rows], search)
    rules = course_rules(0) if search.own else lms.CourseRules()
    starts = (
        regrade_starts((row.submission_id, row.released_ms) for row in rows) if rules.regrade_days else {}
    )
    items = []
    for row in rows:
        assignment = assignments[row.submission.assignment_id]
        item = _grade_item(row, row.submission, assignment, names, details[row.submission_id])
        item.grade.outdone = row.submission_id in outdone
        if row.submission_id in essays:
            item.grade.essay_attempt.CopyFrom(essays[row.submission_id])
        if search.own and not has_opened(assignment, search.now_ms):
            item.grade.ClearField("rubric")
        if not assignment.past_term and (
            until_ms := regrade_deadline_ms(rules, starts.get(row.submission_id))
        ):
            item.grade.regrade_until.FromMilliseconds(until_ms)
            item.grade.regrade_closed = has_passed_ms(until_ms, search.now_ms)
        items.append(item)
    return items


def _wants_released(search: Search) -> bool:
    return search.own or search.filter.only_released


def _matching(search: Search) -> ModelSelect[GradeVersion]:
    of_submission = (
        Submission.number,
        Submission.assignment,
        Submission.student,
        Submission.attempt,
        Submission.submitted_ms,
        Submission.arrived_ms,
    )
    also_ended = search.keys is not None or search.filter.with_ended
    query = (
        GradeVersion.select(GradeVersion, *of_submission)
        .join(Submission)
        .join(Assignment)
        .where(is_newest(released=_wants_released(search), also_ended=also_ended))
    )
    query = of_students(query, search)
    if search.filter.comment_id:
        has_comment = GradeMark.comment == (ids.COMMENT.number(search.filter.comment_id) or 0)
        query = query.where(fn.EXISTS(GradeMark.select().where(IS_MARK_OF_GRADE, has_comment)))
        if not search.own:
            query = query.where(~is_superseded())
    return search.since(query, GradeVersion.released_ms if search.own else GradeVersion.graded_ms)


def _outdone(submissions: Sequence[Submission], *, released: bool) -> set[int]:
    """The numbers of graded attempts that lose to a better one, for these students and assignments."""
    same = Submission.assignment.in_(sorted({row.assignment_id for row in submissions}))
    same &= Submission.student.in_(sorted({row.student_id for row in submissions}))
    return outdone_attempts(newest_grades(same, released=released))


@dataclass(frozen=True, slots=True)
class Feedback:
    text: str
    files: Sequence[lms.File]


def _scoring_now(earned: int, submission: Submission, context: ApplyContext) -> Scoring:
    """The points, with the late penalty by the current due date."""
    penalties = Penalties([submission.assignment_id], [submission.student_id])
    penalty = penalties.of(submission.assignment, submission.student_id, submission.submitted_ms, earned)
    return Scoring(earned, context.author.username, context.now_ms, *penalty)


def _feedback_of(version: GradeVersion) -> Feedback:
    return Feedback(version.feedback, _details_of([version])[version.submission_id].files)


def grade_changed(
    submission: Submission, newest: GradeVersion | StoredGrade | None, based_on: int
) -> LmsError:
    """The edit was based on another version. The error names nobody: the grader of the newest version may not
    be its author."""
    version = 0 if newest is None else newest.version
    violations = [violation("version", "WRONG_VALUE", expected=version, sent=based_on)]
    if newest is None:
        submission_id = ids.SUBMISSION.id(submission.number)
        return lms_error("GRADE_MISSING", submission=submission_id, violations=violations)
    return lms_error("GRADE_CHANGED", points=points_text(newest.earned), violations=violations)


def require_newest_attempt(submission: Submission) -> None:
    """Any attempt passes if the best one counts. Raises LmsError SUBMISSION_HELD, EARLIER_ATTEMPT."""
    if submission.is_held:
        raise lms_error("SUBMISSION_HELD", submission=ids.SUBMISSION.id(submission.number))
    newest = newest_submission(submission.assignment, submission.student_id)
    can_count = submission.assignment.best_attempt and not submission.is_set_aside
    if newest is not None and newest != submission and not can_count:
        old, new = ids.SUBMISSION.id(submission.number), ids.SUBMISSION.id(newest.number)
        raise lms_error("EARLIER_ATTEMPT", submission=old, newest=new)


def _waiting_work(numbers: Sequence[int]) -> tuple[tuple[str, str], ...]:
    """Returns an effect's reason and a student for the delayed work that the grades of these submissions
    may leave out. They belong to one assignment. A reply to a message does not show that it was graded."""
    if not numbers:
        return ()
    with_message = Thread.select(Thread.asker).where(
        with_unmatched_answers(Submission.get_by_id(numbers[0]).assignment_id),
        Thread.asker.in_(Submission.select(Submission.student).where(among(Submission.number, numbers))),
    )
    return (
        *(("IGNORES_HELD_WORK", each) for each in students_with_held_work(numbers)),
        *(("IGNORES_DELAYED_ANSWER", each) for each in sorted(set(values(with_message)))),
    )


def _release(drafts: Sequence[tuple[int, int, str]], context: ApplyContext) -> None:
    """Notifies the students. `drafts`: (submission, version, student)."""
    require_allowed(context.author, lms.PERMISSION_RELEASE, "release")
    context.releases_drafts = True
    if context.version >= EFFECTS_VERSION:
        context.released_despite_held_work += _waiting_work([number for number, *_ in drafts])
        waiting = waiting_scores([number for number, *_ in drafts])
        early = sorted({student for number, _, student in drafts if number in waiting})
        context.released_despite_held_work += tuple(("RELEASES_HELD_SCORE", each) for each in early)
    if context.version >= IDENTICAL_WORK_VERSION:
        context.identical_work += tuple(identical_work([number for number, *_ in drafts]))
    keys = GradeVersion.submission, GradeVersion.version
    # A replaced attempt has no release of its own, so its hidden grade comes back with the one that counts.
    versions = [*(each[:2] for each in drafts), *hidden_replaced_grades([number for number, *_ in drafts])]
    update_rows([GradeVersion.released_ms], keys, [(context.now_ms, *each) for each in versions])
    events = [(ids.SUBMISSION.id(number), student) for number, _, student in drafts]
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, events)


def _release_draft(draft: GradeVersion, submission: Submission, context: ApplyContext) -> None:
    require_group(submission.assignment, context.version)
    require_checked_papers(submission.assignment, [submission.number], context.version)
    draft.released_ms = context.now_ms
    _release([(submission.number, draft.version, submission.student_id)], context)


@command(
    "grade",
    posted=("grade", "exact_grade"),
    roles=STAFF,
    action="grade",
    label="a submission is graded",
    optional="keep_scores",
)
def grade(data: lms.NewGrade, context: ApplyContext) -> lms.PostResponse:
    return grade_with_marks(data, None, context)


def grade_with_marks(
    data: lms.NewGrade,
    marks: Sequence[lms.Mark] | None,
    context: ApplyContext,
    kept_scores: Scores = (),
    *,
    rating_adjustment: int | None = None,
) -> lms.PostResponse:
    """With None, the grade keeps its marks. Otherwise it gets these, and the feedback of `data` even if that
    is empty. Points that the marks do not explain are the adjustment. `kept_scores` take the place of the
    scores in `data`, and need not add up to the points. With `rating_adjustment`, the grade goes on following
    the ratings of teammates."""
    if data.release:
        require_allowed(context.author, lms.PERMISSION_RELEASE, "release")
    submission = _submission_to_grade(data)
    assignment = submission.assignment
    data, by_tests = _with_tested_criterion(data, submission)
    fields = Fields()
    scores = checked_points(data, submission.assignment, fields)
    if data.keep_feedback and not data.feedback_only:
        fields.wrong("keep_feedback", "ONLY_WITH_FEEDBACK_ONLY")
    needs_text = data.feedback_only and not data.files and marks is None
    # The marks were counted when they were chosen. Rewording one since then must not block the grade.
    fields.text("feedback", data.feedback, FEEDBACK_CHARACTERS_MAX, optional=not needs_text)
    new = Feedback(data.feedback, all_attached(data.files, context, fields))
    require_newest_attempt(submission)
    newest = _newest.row(submission.number)
    previous = 0 if newest is None else newest.version
    essays = essay_attempts({submission.number: assignment.number}).get(submission.number)
    if data.feedback_only:
        feedback = _with_feedback(submission, newest, data, new)
        scoring = newest_grades(Submission.number == submission.number)[submission.number].scoring
    elif previous != data.version:
        raise grade_changed(submission, newest, data.version)
    elif essays and newest is None and not data.excused and hundredths_of(data) < essays.automatic:
        # These are probably the points of the essays alone.
        raise invalid_field("points", "BELOW_AUTOMATIC_POINTS", automatic=points_text(essays.automatic))
    else:
        excused = Scoring(0, context.author.username, context.now_ms, excused=True)
        scoring = excused if data.excused else _scoring_now(hundredths_of(data), submission, context)
        scoring = scoring._replace(by_tests=by_tests, rating_adjustment=rating_adjustment)
        feedback = new if newest is None else _kept_feedback(newest, new)
    scores = kept_scores or scores
    scores_from = previous if data.feedback_only and not scores else 0
    row = NewVersion(
        submission.number, previous + 1, scoring, feedback.text, scores, feedback.files, scores_from
    )
    keeps_scores = data.keep_scores or (context.version >= KEPT_CRITERIA_VERSION and marks is None)
    if keeps_scores and newest and not (scores or data.feedback_only or data.excused):
        row = with_kept_scores(row, newest.earned, assignment, context)
    if marks is None:
        row = _with_kept_marks(row, data, assignment)
    else:
        row = _with_marks(row._replace(feedback=data.feedback), marks, assignment, newest)
    write_versions([row])
    (created,) = _newest.rows(submission.number)
    if data.release:
        _release_draft(created, submission, context)
    if context.has_private_audit:
        context.detail = "1 released" if data.release else ""
    else:
        context.detail = f"{data.points} of {assignment.points}{', released' if data.release else ''}"
    return context.accepted(_written_item(created, submission, essays, context))


def _written_item(
    created: GradeVersion, submission: Submission, essays: lms.EssayAttempt | None, context: ApplyContext
) -> lms.Item:
    item = _single_item(created, submission)
    if essays:
        item.grade.essay_attempt.CopyFrom(essays)
    if submission.assignment.best_attempt and context.version >= STANDING_VERSION:
        item.grade.outdone = submission.number in _outdone([submission], released=False)
    return item


def _with_kept_marks(row: NewVersion, data: lms.NewGrade, assignment: Assignment) -> NewVersion:
    if data.feedback:
        for kept in markings([(row.submission, row.version - 1)]).values():
            row = row._replace(feedback=own_part(data.feedback, kept.message()))
    if row.scoring.by_tests and not data.feedback_only:
        row = row._replace(missed=missed_in_tests(assignment, row.submission))
    return row


def _with_marks(
    row: NewVersion, marks: Sequence[lms.Mark], assignment: Assignment, newest: GradeVersion | None
) -> NewVersion:
    """A grade that is all from the tests goes on following them while the marks leave its points alone."""
    missed = missed_in_tests(assignment, row.submission)
    is_from_tests = newest is not None and newest.by_tests and newest.earned == row.scoring.earned
    if is_from_tests and not missed.criterion and not row.scoring.excused:
        row = row._replace(scoring=row.scoring._replace(by_tests=True), scores=())
    return row._replace(marks=marks, missed=missed)


def _with_tested_criterion(data: lms.NewGrade, submission: Submission) -> tuple[lms.NewGrade, bool]:
    """Adds the points from the tests if the rubric's scores lack them. Also returns whether it has added
    them: only then the grade follows the tests. Raises LmsError NOT_TESTED."""
    if not data.rubric or not (tested := criterion_points(submission.assignment, submission.number)):
        return data, False
    ((criterion, earned),) = tested.items()
    if any(score.criterion == criterion for score in data.rubric):
        return data, False
    if earned is None:
        raise lms_error("NOT_TESTED", submission=ids.SUBMISSION.id(submission.number), criterion=criterion)
    completed = lms.NewGrade()
    completed.CopyFrom(data)
    completed.rubric.add(criterion=criterion, points=earned // 100, hundredths=earned % 100)
    # Points beyond the limit are refused anyway, and must fit into their field until then.
    completed.points, completed.hundredths = divmod(min(hundredths_of(data), 1 << 30) + earned, 100)
    return completed, True


def existing_submission(submission_id: str) -> Submission:
    """Raises LmsError NO_SUCH_ITEM, ZERO_ENDED."""
    submission = ids.SUBMISSION.existing(Submission, submission_id)
    if submission.is_ended_zero:
        raise lms_error("ZERO_ENDED", submission=submission_id)
    return submission


def _submission_to_grade(data: lms.NewGrade) -> Submission:
    """The submission, or the newest one of the student. One is recorded if the student has handed in nothing.
    Raises LmsError NO_SUCH_ITEM, WITHDRAWN, INVALID_FIELD."""
    if not data.assignment_id and not data.student:
        return existing_submission(data.submission_id)
    if data.submission_id:
        raise invalid_field("assignment_id", "NOT_WITH_SUBMISSION_ID")
    assignment = existing_assignment(data.assignment_id)
    student = existing_student(data.student, assignment.past_term)
    newest = newest_submission(assignment, student.username)
    return record_submission(assignment, student.username) if newest is None else newest


def _kept_feedback(newest: GradeVersion, new: Feedback) -> Feedback:
    """New feedback, with the old text or files where the request has none."""
    old = _feedback_of(newest)
    return Feedback(new.text or old.text, new.files or old.files)


def _with_feedback(
    submission: Submission, newest: GradeVersion | None, data: lms.NewGrade, new: Feedback
) -> Feedback:
    """The new or combined feedback. Raises LmsError FEEDBACK_WITHOUT_GRADE, and GRADE_CHANGED if unseen
    feedback would be replaced."""
    if newest is None:
        raise lms_error("FEEDBACK_WITHOUT_GRADE", submission=data.submission_id)
    old = _feedback_of(newest)
    if data.keep_feedback:
        replaces = bool(old.text and new.text)
        new = _joined_feedback(old, new)
    else:
        replaces = bool(old.text or old.files)
    if data.version != newest.version and (data.version or replaces):
        raise grade_changed(submission, newest, data.version)
    return new


def _joined_feedback(old: Feedback, new: Feedback) -> Feedback:
    """Raises LmsError INVALID_FIELD for too many files."""
    known = {(file.sha256, file.name) for file in old.files}
    files = [*old.files, *(file for file in new.files if (file.sha256, file.name) not in known)]
    if len(files) > FILES_MAX:
        raise invalid_field("files", "TOO_MANY_FILES", max=FILES_MAX, sent=len(new.files))
    return Feedback(new.text or old.text, files)


@command(
    "release",
    posted="release",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_RELEASE,
    action="release grades",
    label="grades are released",
)
def release(data: lms.NewRelease, context: ApplyContext) -> lms.PostResponse:
    """Releases the newest draft of every student's newest graded attempt, and gives the zeros for missing
    work. Idempotent: `released` is 0 if there is neither."""
    if data.submission_id:
        return _release_one(data, context)
    if data.version or data.team:
        raise invalid_field("version" if data.version else "team", "ONLY_WITH_SUBMISSION")
    assignment = existing_assignment(data.assignment_id)
    require_group(assignment, context.version)
    drafts = drafts_of_assignment(assignment, data.sections, context)
    digest = _digest(drafts) if context.version >= DRAFTS_DIGEST_VERSION else 0
    if data.drafts_digest not in (0, digest):
        raise lms_error("DRAFTS_CHANGED")
    require_checked_papers(assignment, [number for number, *_ in drafts], context.version)
    _release(drafts, context)
    count = len({student for *_, student in drafts} if context.version >= STANDING_VERSION else drafts)
    zeros = zeros_of_release(assignment, data.sections, context)
    release_zeros(assignment, zeros, context.author.username, context)
    count += len(zeros)
    context.detail = f"{count} released"
    item = assignment_item(assignment, _student_count(assignment))
    item.assignment.partly_graded = count_partly_graded([assignment]).get(assignment.number, 0)
    return context.accepted(item, released=count, drafts_digest=digest)


def drafts_of_assignment(
    assignment: Assignment, section_names: Sequence[str], context: ApplyContext, *, released: bool = False
) -> list[tuple[int, int, str]]:
    """The submission, version and student of each draft that a release of the assignment includes. With
    `released`, it returns the grades that the release leaves as they are."""
    waiting = (
        is_in_release(assignment, section_names, context)
        & is_newest()
        & ~is_superseded()
        & GradeVersion.released_ms.is_null(not released)
    )
    rows = GradeVersion.select(Submission.number, GradeVersion.version, Submission.student).join(Submission)
    return sorted(tuples(rows.where(waiting)))


def is_in_release(assignment: Assignment, section_names: Sequence[str], context: ApplyContext) -> Expression:
    """A condition on Submission: it is work of the class, or of these sections."""
    condition: Expression = Submission.assignment == assignment
    condition &= Submission.student.in_(class_list(assignment.past_term))
    if section_names:
        fields = Fields()
        sections = SectionNames(assignment.past_term).existing(fields, "sections", section_names)
        fields.done()
        is_member = Submission.student.in_(members(sections, assignment.past_term))
        if context.version >= STANDING_VERSION:
            # A team gets its grade together.
            of_members = Submission.select(PIECE).where((Submission.assignment == assignment) & is_member)
            is_member = among(PIECE, values(of_members))
        condition &= is_member
    return condition


def _digest(drafts: Sequence[tuple[int, int, str]]) -> int:
    """Identifies the submissions and the versions of their grades."""
    versions = " ".join(f"{submission}:{version}" for submission, version, _ in drafts)
    return int.from_bytes(hashlib.sha256(versions.encode()).digest()[:8])


def _release_one(data: lms.NewRelease, context: ApplyContext) -> lms.PostResponse:
    if data.assignment_id or data.sections:
        raise invalid_field("assignment_id" if data.assignment_id else "sections", "NOT_WITH_SUBMISSION")
    submission = existing_submission(data.submission_id)
    newest = _newest.row(submission.number)
    if newest is None:
        raise lms_error("NOTHING_TO_RELEASE", submission=ids.SUBMISSION.id(submission.number))
    if data.version and data.version != newest.version:
        raise grade_changed(submission, newest, data.version)
    waiting = newest.released_ms is None
    if waiting:
        _require_newest_graded(submission)
        _release_draft(newest, submission, context)
    partners = drafts_of_team(submission) if data.team else []
    for draft, partner in partners:
        _release_draft(draft, partner, context)
    released = int(waiting) + len(partners)
    context.detail = f"{released} released"
    return context.accepted(_single_item(newest, submission), released=released)


def drafts_of_team(submission: Submission) -> list[tuple[GradeVersion, Submission]]:
    """The drafts of those who have the same work, unless they have handed in again."""
    drafts = []
    for partner in with_same_work(submission):
        draft = _newest.row(partner.number)
        is_newest_attempt = newest_submission(submission.assignment, partner.student_id) == partner
        can_count = is_newest_attempt or submission.assignment.best_attempt
        if draft is not None and draft.released_ms is None and can_count:
            drafts.append((draft, partner))
    return drafts


def _require_newest_graded(submission: Submission) -> None:
    """Raises LmsError GRADE_SUPERSEDED, EARLIER_ATTEMPT."""
    if submission.is_set_aside:
        require_newest_attempt(submission)
    own = (Submission.assignment == submission.assignment_id) & (Submission.student == submission.student_id)
    own &= Submission.set_aside_attempt == 0
    newest_graded = GradeVersion.select(fn.MAX(GradeVersion.submission)).join(Submission).where(own).scalar()
    if newest_graded != submission.number and not submission.assignment.best_attempt:
        old, new = ids.SUBMISSION.id(submission.number), ids.SUBMISSION.id(newest_graded)
        raise lms_error("GRADE_SUPERSEDED", submission=old, newest=new)


def _student_count(assignment: Assignment) -> int:
    """The number of students with a submission."""
    query = Submission.select(Submission.student).where(Submission.assignment == assignment).distinct()
    return int(query.where(Submission.attempt >= 0).count())


def _single_item(row: GradeVersion, submission: Submission) -> lms.Item:
    names = {user.username: shown_name(user) for user in (submission.student, row.grader)}
    return _grade_item(row, submission, submission.assignment, names, _details_of([row])[submission.number])


def _grade_item(
    row: GradeVersion,
    submission: Submission,
    assignment: Assignment,
    names: Mapping[str, str],
    details: lms.Grade,
) -> lms.Item:
    """`names` has the shown names of the student and the grader, by username."""
    data = lms.Grade(
        submission_id=ids.SUBMISSION.id(submission.number),
        assignment_id=ids.ASSIGNMENT.id(assignment.number),
        assignment_title=assignment.title,
        student=submission.student_id,
        student_name=names[submission.student_id],
        points=row.points,
        hundredths=row.hundredths,
        points_max=0 if row.excused else assignment.points,
        hundredths_max=0 if row.excused else assignment.hundredths,
        excused=row.excused,
        pass_percent=assignment.pass_percent,
        by_tests=row.by_tests,
        rating_adjustment=row.rating_adjustment or 0,
        recorded=submission.is_recorded,
        ended=submission.is_ended_zero,
        version=row.version,
        released=row.released_ms is not None,
        grader=names[row.grader_id],
        graded_at=timestamp(row.graded_ms),
        released_at=None if row.released_ms is None else timestamp(row.released_ms),
        deducted_hundredths=row.deducted_hundredths,
        late_percent=row.late_percent,
        late_days=row.late_days,
        withdrawn=assignment.withdrawn_ms is not None,
    )
    data.MergeFrom(details)
    return lms.Item(id=ids.SUBMISSION.id(submission.number), grade=data)
