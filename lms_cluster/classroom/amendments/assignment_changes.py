"""Changes of published assignments, and their withdrawal."""

from collections.abc import Sequence
from datetime import UTC
from zoneinfo import ZoneInfo

from peewee import ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import (
    changed_fields,
    changes_of,
    columns_of,
    count_changes,
    current_version,
    earlier_version,
    keep_version,
)
from lms_cluster.classroom.assignments.assignments import (
    NEW_CONTENT_FIELDS,
    assignment_item,
    check_rules,
    check_task,
    editable_assignment,
    notify_class,
    put_parts,
)
from lms_cluster.classroom.assignments.late_policies import with_changed_policy
from lms_cluster.classroom.assignments.rating_settings import check_criteria_in_use
from lms_cluster.classroom.assignments.total_groups import group_names, without_choice
from lms_cluster.classroom.autograding.points import follows_maximum
from lms_cluster.classroom.autograding.queue import follow_assignment
from lms_cluster.classroom.autograding.settings import autograder_of
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.opening import has_opened, was_open
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import all_attached
from lms_cluster.classroom.gradebook.weights import move_to_group
from lms_cluster.classroom.grading.moved_essays import move_comments
from lms_cluster.classroom.grading.regions import move_regions
from lms_cluster.classroom.grading.rescoring import Rescoring
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.points import points_text, rubric_of
from lms_cluster.classroom.polls.corrected_keys import correct_poll_keys
from lms_cluster.classroom.quiz_content.question_groups import question_count
from lms_cluster.classroom.quiz_content.quiz_order import move_answers
from lms_cluster.classroom.quiz_content.quiz_questions import check_questions_in_use, put_quiz
from lms_cluster.classroom.quizzes.moved_draws import move_draws
from lms_cluster.classroom.quizzes.quiz_grades import regrade_quiz
from lms_cluster.classroom.rules_versions import (
    ASSIGNMENT_GROUPS_VERSION,
    CORRECTIONS_VERSION,
    FAIR_POINTS_VERSION,
    GROUP_CHOICE_VERSION,
    MARKS_VERSION,
    POLL_KEYS_VERSION,
)
from lms_cluster.classroom.standing.grade_versions import EARNED, IS_SCORE_OF_GRADE, LINE_SCORE, is_newest
from lms_cluster.classroom.standing.partly_graded import saved_part_names
from lms_cluster.classroom.standing.stored_rules import stored_weights
from lms_cluster.classroom.times import instant_ms, timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import with_its_week
from lms_cluster.errors import invalid_field, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FILES_MAX
from protos.rules.dates import moved_cutoff
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.schedule import clear_publication_time
from storage.state.models.submissions import Submission
from storage.state.sets import tuples

_CONTENT_FIELDS = frozenset({"title", "instructions", "files", "rubric", "opens"})
"""A change of these can remove something that students have read."""

declare_event(
    lms.EVENT_KIND_ASSIGNMENT_CHANGED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="An assignment has changed", de="Eine Aufgabe wurde geändert"),
)
declare_event(
    lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="An assignment was withdrawn", de="Eine Aufgabe wurde zurückgezogen"),
)


def _move_cutoff(data: lms.NewAssignmentChange, zone: ZoneInfo) -> lms.PostResponse:
    """Replaces `move_cutoff` by the new cut-off. It follows from the version that the request names, which a
    retry finds too. Apply refuses an unknown assignment and an invalid due date."""
    moves, data.move_cutoff, after = data.move_cutoff, False, data.assignment
    assignment = Assignment.get_or_none(Assignment.number == ids.ASSIGNMENT.number(data.assignment_id))
    if moves and assignment is not None and instant_ms(after.due) is not None:
        before = earlier_version(assignment, data.version) or current_version(assignment)
        after.ClearField("cutoff")
        if before.HasField("cutoff"):
            cutoff, due, new_due = (each.ToDatetime(UTC) for each in (before.cutoff, before.due, after.due))
            try:
                after.cutoff.FromDatetime(moved_cutoff(cutoff, due, new_due, zone))
            except OverflowError:
                raise invalid_field("cutoff", "NOT_A_TIME") from None
    return lms.PostResponse()


@command(
    "change_assignment",
    posted="assignment_change",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="change assignments",
    label="{author} changes {assignment_id}",
    correctable=True,
    prepare=_move_cutoff,
    new_fields=NEW_CONTENT_FIELDS,
)
def change_assignment(data: lms.NewAssignmentChange, context: ApplyContext) -> lms.PostResponse:
    assignment = editable_assignment(data.assignment_id)
    id_, version = ids.ASSIGNMENT.id(assignment.number), count_changes(assignment)
    if data.version != version:
        wrong = violation("version", "WRONG_VALUE", expected=version, sent=data.version)
        raise lms_error("ASSIGNMENT_CHANGED", assignment=id_, violations=[wrong])
    before = current_version(assignment)
    rescoring = _rescoring(data, before, assignment) if context.version >= CORRECTIONS_VERSION else None
    keeps_points = rescoring is None or not rescoring.moves_points
    after = _checked(data.assignment, before, assignment, context, keeps_points=keeps_points)
    group, weights = group_names(0).get(id_, ""), stored_weights(0)
    has_choice = context.version < GROUP_CHOICE_VERSION or not without_choice(weights, [id_])
    moves = data.HasField("group") and not (data.group == group and has_choice)
    if changed_fields(before, after):
        response = _replace(assignment, version, before, after, rescoring, context)
    elif moves:
        change = lms.AssignmentChange(changed_at=timestamp(context.now_ms), author=shown_name(context.author))
        response = context.accepted(_item(assignment, after, version, [change]))
    else:
        raise lms_error("NOTHING_CHANGED", assignment=id_)
    if moves:
        response.effects.notified |= move_to_group(id_, data.group, context)
        (change,) = response.item.assignment.changes
        change.fields.append("group")
        change.before.group, change.after.group = group, data.group
        context.detail = ", ".join(change.fields)
    if context.version >= ASSIGNMENT_GROUPS_VERSION:
        response.item.assignment.group = data.group if moves else group
    if context.version >= GROUP_CHOICE_VERSION:
        response.item.assignment.uncounted = id_ in stored_weights(0).uncounted.assignment_ids
        if moves:
            change.before.uncounted = id_ in weights.uncounted.assignment_ids
            change.after.uncounted = response.item.assignment.uncounted
    return response


def restore_content(assignment: Assignment, content: lms.NewAssignment, context: ApplyContext) -> None:
    """Makes `content` the next version, for an undo. Raises LmsError INVALID_FIELD."""
    before = current_version(assignment)
    rescoring = _rescoring(lms.NewAssignmentChange(assignment=content), before, assignment)
    keeps_points = not (rescoring and rescoring.moves_points)
    _checked(content, before, assignment, context, keeps_points=keeps_points, restored=content.files)
    if was_open(before, context.now_ms) and not was_open(content, context.now_ms):
        assignment.announced_ms = None  # students are notified when it opens
    _replace(assignment, count_changes(assignment), before, content, rescoring, context)


def _replace(
    assignment: Assignment,
    version: int,
    before: lms.NewAssignment,
    after: lms.NewAssignment,
    rescoring: Rescoring | None,
    context: ApplyContext,
) -> lms.PostResponse:
    """Replaces `version`, and updates the work and the grades that depend on it. Raises LmsError."""
    fields = changed_fields(before, after)
    dropped = {line.criterion for line in before.rubric} - {line.criterion for line in after.rubric}
    if dropped and (saved := dropped & saved_part_names(assignment)):
        # A saved part is known by its name, which must stay until the work has its grade.
        raise invalid_field("rubric", "PARTS_IN_USE", parts=", ".join(sorted(saved)))
    keep_version(assignment, version, before, context)
    old = Assignment(**assignment.__data__)
    notified = _store(assignment, after, context, new_due="due" in fields)
    move_regions(assignment, before.rubric, after.rubric)
    if "quiz" in fields:
        moves = context.version >= FAIR_POINTS_VERSION
        old_quiz = (
            move_answers(assignment, before.quiz, after.quiz, context.version) if moves else before.quiz
        )
        if context.version >= MARKS_VERSION:
            # If answers have moved, `old_quiz` also has the new place of a reworded question.
            move_comments(assignment, before.quiz, after.quiz if old_quiz == before.quiz else old_quiz)
        move_draws(old, before.quiz, after.quiz, version, context)
        if context.version >= POLL_KEYS_VERSION:
            correct_poll_keys(assignment, after.quiz, context)
    effects = rescoring.follow(assignment, context) if rescoring else lms.AssignmentEffects()
    rescored = rescoring.submissions if rescoring else set()
    quiz_grades = (
        regrade_quiz(assignment, old_quiz, context, rescored) + len(rescored) if "quiz" in fields else 0
    )
    follow_assignment(assignment, context)
    if is_published(assignment) and not _CONTENT_FIELDS.isdisjoint(fields):
        context.take_back(*with_its_week(ids.ASSIGNMENT.id(assignment.number)))
    context.detail = ", ".join(fields)
    changes = changes_of([assignment.number], context.author)[assignment.number]
    response = context.accepted(_item(assignment, after, version + 1, changes[-1:]))
    if "due" in fields:
        was_late, is_late = (_late(row, min(old.due_ms, assignment.due_ms)) for row in (old, assignment))
        response.effects.no_longer_late = len(was_late - is_late)
        response.effects.newly_late = len(is_late - was_late)
    response.effects.notified = notified
    response.effects.quiz_grades = quiz_grades
    response.effects.MergeFrom(effects)
    return response


def _item(
    assignment: Assignment, content: lms.NewAssignment, version: int, changes: Sequence[lms.AssignmentChange]
) -> lms.Item:
    return assignment_item(
        assignment,
        submissions=newest_attempts(assignment).count(),
        rubric=content.rubric,
        files=content.files,
        version=version,
        changes=changes,
        questions=question_count(content.quiz),
    )


def _rescoring(
    data: lms.NewAssignmentChange, before: lms.NewAssignment, assignment: Assignment
) -> Rescoring | None:
    """Returns None if the request cannot change a maximum."""
    new = data.assignment
    is_same = (new.points, new.rubric) == (before.points, before.rubric) and not new.HasField("quiz")
    return None if is_same else Rescoring(assignment, data.rescoring, is_quiz=before.HasField("quiz"))


@command(
    "withdraw_assignment",
    posted="assignment_withdrawal",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="withdraw assignments",
    label="{author} withdraws {assignment_id}",
)
def withdraw_assignment(data: lms.NewAssignmentWithdrawal, context: ApplyContext) -> lms.PostResponse:
    """Its submissions and grades stay readable."""
    assignment = editable_assignment(data.assignment_id)
    if is_published(assignment):
        context.take_back(*with_its_week(ids.ASSIGNMENT.id(assignment.number)))
    assignment.withdrawn_ms = context.now_ms
    assignment.save()
    clear_publication_time(ids.ASSIGNMENT.id(assignment.number))
    notify_class(lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN, assignment, context)
    return context.accepted(assignment_item(assignment, submissions=newest_attempts(assignment).count()))


def _checked(
    data: lms.NewAssignment,
    before: lms.NewAssignment,
    assignment: Assignment,
    context: ApplyContext,
    *,
    keeps_points: bool,
    restored: Sequence[lms.File] = (),
) -> lms.NewAssignment:
    """The new version with its files. The `restored` ones need no upload. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    data = _with_quiz(data, before, assignment, fields, context.version)
    data = with_changed_policy(data, before.late, context.version)
    check_task(data, fields)
    # A date in the past is allowed: it excuses late work, or restores a date that was changed by mistake.
    check_rules(data, fields.moment("due", data.due), fields, context)
    if data.quiz == before.quiz and (data.points < before.points or data.rubric != before.rubric):
        _check_given_points(data, assignment, fields, keeps_points=keeps_points)
    criterion = autograder.settings.criterion if (autograder := autograder_of(assignment)) else ""
    if criterion and criterion not in [line.criterion for line in data.rubric]:
        fields.wrong("rubric", "CRITERION_HAS_TESTS", criterion=criterion)
    if data.review_names and not before.review_names and newest_attempts(assignment).exists():
        fields.wrong("review_names", "NAMES_WERE_HIDDEN")
    check_criteria_in_use(data, assignment, fields)
    fields.at_most("files", len(data.files), FILES_MAX, "TOO_HIGH")
    # The author has not uploaded the files of other instructors, which stay.
    files = {(file.sha256, file.name): file for file in (*before.files, *restored)}
    new = [file for file in data.files if (file.sha256, file.name) not in files]
    files |= {(file.sha256, file.name): file for file in all_attached(new, context, fields)}
    after = lms.NewAssignment()
    after.CopyFrom(data)
    after.awaited_week_id, after.unpublished = before.awaited_week_id, before.unpublished
    after.ClearField("group")
    after.ClearField("resit")
    after.ClearField("files")
    after.files.extend(files[file.sha256, file.name] for file in data.files)
    return after


def _with_quiz(
    data: lms.NewAssignment, before: lms.NewAssignment, assignment: Assignment, fields: Fields, version: int
) -> lms.NewAssignment:
    """Returns `data`, with the current questions if it has none of its own."""
    if data.HasField("quiz") and not before.HasField("quiz"):
        fields.wrong("quiz", "QUIZ_FIXED")
    elif data.HasField("quiz"):
        answers = QuizAnswer.select().where(QuizAnswer.assignment == assignment.number)
        if version < FAIR_POINTS_VERSION and answers.exists():
            check_questions_in_use(before.quiz, data.quiz, fields)
        if before.quiz.HasField("settings") and not data.quiz.HasField("settings"):
            data = lms.NewAssignment.FromString(data.SerializeToString())
            data.quiz.settings.CopyFrom(before.quiz.settings)
    elif before.HasField("quiz"):
        data = lms.NewAssignment.FromString(data.SerializeToString())
        data.quiz.CopyFrom(before.quiz)
        data.hundredths = before.hundredths
    return data


def _check_given_points(
    data: lms.NewAssignment, assignment: Assignment, fields: Fields, *, keeps_points: bool
) -> None:
    """No grade that somebody can see may exceed the new maximum, unless it has a bonus already."""
    current = (Submission.assignment == assignment.number) & (is_newest() | is_newest(released=True))
    grades = GradeVersion.select(EARNED, GradeVersion.submission).join(Submission).where(current)
    grades = grades.where(EARNED <= assignment.maximum, ~follows_maximum(assignment))  # noqa: SIM300
    highest, number = max(grades.tuples().iterator(), default=(0, 0))
    if keeps_points and 100 * data.points < highest:
        submission = ids.SUBMISSION.id(number)
        fields.wrong("points", "POINTS_GIVEN", given=points_text(highest), submission=submission)
    scores = RubricScore.select(RubricScore.place, LINE_SCORE, RubricScore.submission)
    scores = scores.join(GradeVersion, on=IS_SCORE_OF_GRADE).join(Submission)
    if given := sorted(tuples(scores.where(current))):
        _check_given_scores(data, assignment, given if keeps_points else (), fields)


def _check_given_scores(
    data: lms.NewAssignment, assignment: Assignment, given: Sequence[tuple[int, int, int]], fields: Fields
) -> None:
    """`given`: the place of the rubric line, the hundredths of a point, and the submission. Sorted."""
    lines = rubric_of(assignment)
    criteria = [line.criterion for line in lines]
    if [line.criterion for line in data.rubric] != criteria:
        fields.wrong("rubric", "RUBRIC_IN_USE", criteria=", ".join(criteria))
        return
    without_bonus = {
        place: (score, number) for place, score, number in given if score <= 100 * lines[place].points
    }
    for place, (score, number) in without_bonus.items():
        line = data.rubric[place]
        if 100 * line.points < score:
            submission = ids.SUBMISSION.id(number)
            fields.wrong(
                "rubric",
                "CRITERION_POINTS_GIVEN",
                given=points_text(score),
                criterion=line.criterion,
                submission=submission,
            )


def _store(assignment: Assignment, after: lms.NewAssignment, context: ApplyContext, *, new_due: bool) -> bool:
    """Stores the new version, and notifies the students unless they do not know the assignment yet. Returns
    whether they are notified."""
    for name, value in columns_of(after).items():
        setattr(assignment, name, value)
    is_known = assignment.is_announced
    notified = is_known or has_opened(assignment, context.now_ms)
    if notified and (new_due or not is_known):
        assignment.announced_ms = context.now_ms
    assignment.save()
    put_parts(assignment, after.rubric, after.files)
    if after.HasField("quiz"):
        put_quiz(assignment, after.quiz)
    kind = lms.EVENT_KIND_ASSIGNMENT_CHANGED if is_known else lms.EVENT_KIND_ASSIGNMENT_PUBLISHED
    notify_class(kind, assignment, context)
    return notified


def newest_attempts(assignment: Assignment) -> ModelSelect[Submission]:
    """Selects the newest attempt of each student of the class."""
    newest = Submission.select(fn.MAX(Submission.number)).group_by(Submission.student)
    newest = newest.where(
        (Submission.assignment == assignment.number)
        & (Submission.attempt > 0)
        & Submission.student.in_(class_list(assignment.past_term))
    )
    return Submission.select().where(Submission.number.in_(newest))


def _late(assignment: Assignment, after_ms: int) -> set[str]:
    """The students whose newest attempt is after this deadline, and late by the dates of `assignment`."""
    attempts = newest_attempts(assignment).select(Submission.student, Submission.submitted_ms)
    extensions = Extensions([assignment.number])
    return {
        student
        for student, time_ms in tuples(attempts.where(Submission.submitted_ms > last_ms(after_ms)))
        if has_passed_ms(extensions.due_ms(assignment, student), time_ms)
    }


def late_with_due(assignment: Assignment, due_ms: int) -> set[str]:
    """The students whose work would be late if the assignment had this due date."""
    return _late(Assignment(**assignment.__data__ | {"due_ms": due_ms}), due_ms)
