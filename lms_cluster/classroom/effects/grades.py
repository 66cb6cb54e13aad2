"""The effects of grading, of releasing grades, and of the rules for the course total."""

from __future__ import annotations

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.effects.ratings import left_out_ratings
from lms_cluster.classroom.effects.registry import effects_of, without_effects
from lms_cluster.classroom.gradebook.final_grades import final_grades
from lms_cluster.classroom.gradebook.group_shares import weight_of
from lms_cluster.classroom.gradebook.staged_import import staged_rows
from lms_cluster.classroom.gradebook.weights import current_rules
from lms_cluster.classroom.grading.grades import drafts_of_assignment, drafts_of_team, existing_submission
from lms_cluster.classroom.grading.piece_regrades import effects_of_release, release_effect
from lms_cluster.classroom.grading.pieces import piece_to_save
from lms_cluster.classroom.grading.positions import undecided_parts
from lms_cluster.classroom.grading.working_copies import students_with_marks, with_unsaved_changes
from lms_cluster.classroom.papers.stacks import students_with_doubtful_pages
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import MARKS_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.recalculation import ScoreChange
from lms_cluster.classroom.standing.stored_grades import newest_grades, parts_by_version
from lms_cluster.classroom.standing.stored_rules import course_rules, grade_groups
from lms_cluster.classroom.submissions.submissions import newest_submission
from lms_cluster.classroom.teams.team_submissions import replaced_versions
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion
from storage.state.models.grading import FeedbackFile, Regrade, RegradeMessage, RubricScore
from storage.state.models.submissions import Submission
from storage.state.models.syllabus import ExtraLateDays
from storage.state.sets import among

without_effects("set_region")
without_effects("correct_grades", "claim", "divide_grading", "request_regrade", "withdraw_regrade")


def score_effect(change: ScoreChange) -> Effect:
    student, assignment = change.grade.student, ids.ASSIGNMENT.id(change.assignment.number)
    if change.ends_zero:
        return Effect("ENDS_ZERO", change.is_released, student=student, assignment=assignment)
    return Effect(
        "CHANGES_SCORE",
        (change.is_released, change.score_before, change.maximum_before),
        student=student,
        assignment=assignment,
        points=points_text(change.grade.score),
        points_max=points_text(change.assignment.maximum),
    )


@effects_of("grade")
def _grading(data: lms.NewGrade, context: ApplyContext) -> Iterator[Effect]:
    """The request names the grade that it replaces."""
    if data.feedback_only or data.excused:
        return
    work = existing_submission(data.submission_id) if data.submission_id else None
    assignment = work.assignment if work else existing_assignment(data.assignment_id)
    work = work or newest_submission(assignment, data.student)
    if work is not None and work.attempt:
        yield Effect("GRADES_ATTEMPT", student=work.student_id, attempt=work.attempt)
        yield from _left_out_marks({(assignment.number, work.student_id)})
    yield _out_of(assignment)


@effects_of("import_grades")
def _importing(data: lms.NewGradeImport, context: ApplyContext) -> Iterator[Effect]:
    """Each row names the grade that it replaces. A zero means the same with any maximum."""
    rows = staged_rows(data, context).grades if data.staged_sha256 else data.grades
    graded = {row.assignment_id for row in rows if row.points or row.hundredths or row.score_hundredths}
    yield from (_out_of(existing_assignment(id_)) for id_ in sorted(graded))
    numbers = {id_: ids.ASSIGNMENT.number(id_) or 0 for id_ in {row.assignment_id for row in rows}}
    yield from _left_out_marks({(numbers[row.assignment_id], row.student) for row in rows})


@effects_of("enter_scores")
def _entering_scores(data: lms.NewScores, context: ApplyContext) -> Iterator[Effect]:
    """Each edit names the value, the attempt and the maximum that its author has seen."""
    graded = (each for each in data.edits if each.value >= 0)
    return _left_out_marks(
        {(ids.ASSIGNMENT.number(each.assignment_id) or 0, each.student) for each in graded}
    )


def _left_out_marks(work: set[tuple[int, str]]) -> Iterator[Effect]:
    return (Effect("LEAVES_OUT_MARKS", student=student) for student in students_with_marks(work))


def _out_of(assignment: Assignment) -> Effect:
    id_ = ids.ASSIGNMENT.id(assignment.number)
    return Effect("GRADES_OUT_OF", assignment=id_, points_max=points_text(assignment.maximum))


@effects_of("grade_team")
def _grading_team(data: lms.NewTeamGrade, context: ApplyContext) -> Iterator[Effect]:
    yield from _grading(data.grade, context)
    if not data.replaces:
        graded = replaced_versions(data, existing_submission(data.grade.submission_id))
        yield Effect("FOR_TEAM", students=sorted(existing_submission(each).student_id for each in graded))


@effects_of("grade_piece")
def _saving(data: lms.NewPieceGrade, context: ApplyContext) -> Iterator[Effect]:
    if (piece := piece_to_save(data)) is None:
        return
    yield piece.effect_of_saving()
    if data.check_parts and data.HasField("earned") and (undecided := undecided_parts(piece, context)):
        yield Effect("SAVES_UNDECIDED_PARTS", parts=", ".join(undecided))
    if data.HasField("regrade_reply"):
        yield from effects_of_release(data, piece)
        closing = _closing_request(data.regrade_reply, context)
        yield from (each for each in closing if each.reason != "KEEPS_DRAFT")


@effects_of("release")
def _releasing(data: lms.NewRelease, context: ApplyContext) -> Iterator[Effect]:
    """A request with a version names its grade, unless the maximum has changed since. Its effects are the
    teammates' grades that differ from it, and changes that nobody has saved."""
    named = 0
    if data.submission_id:
        submission = existing_submission(data.submission_id)
        assignment, named = submission.assignment, submission.number if data.version else 0
        partners = drafts_of_team(submission) if data.team else []
        numbers = [submission.number, *(work.number for _, work in partners)]
    else:
        assignment = existing_assignment(data.assignment_id)
        numbers = [number for number, *_ in drafts_of_assignment(assignment, data.sections, context)]
    grades = newest_grades(among(Submission.number, numbers))
    if context.version >= MARKS_VERSION:
        students = {number: each.student for number, each in grades.items()}
        if not data.submission_id:
            released = drafts_of_assignment(assignment, data.sections, context, released=True)
            students |= {number: student for number, _, student in released}
        for student in sorted({students[number] for number in with_unsaved_changes(students)}):
            yield Effect("LEAVES_OUT_CHANGES", student=student)
    unreleased = [number for number, each in grades.items() if each.released_ms is None]
    yield from left_out_ratings(
        assignment, {grades[number].student for number in unreleased}, context.version
    )
    doubtful = students_with_doubtful_pages(unreleased) if assignment.on_paper else []
    yield from (Effect("RELEASES_UNCHECKED_PAPER", student=student) for student in doubtful)
    scores = parts_by_version(grades, RubricScore.place, LINE_SCORE)
    files = parts_by_version(grades, FeedbackFile.place, FeedbackFile.file)
    parts = {key: scores[key, each.version] + files[key, each.version] for key, each in grades.items()}
    for (number, _), marking in markings((key, each.version) for key, each in grades.items()).items():
        grades[number] = grades[number]._replace(feedback=marking.message().feedback)
        parts[number] += [place for mark in marking.marks for place in mark.places]
    if named in grades and _had_other_maximum(assignment, grades[named].graded_ms):
        named = 0
    content = {
        number: (each.earned, each.excused, each.feedback, parts[number]) for number, each in grades.items()
    }
    drafts = [
        each
        for number, each in grades.items()
        if each.released_ms is None and content[number] != content.get(named)
    ]
    for grade in drafts:
        details = grade.submission, grade.earned, parts[grade.submission]
        if grade.excused:
            yield Effect("RELEASES_EXCUSE", details, student=grade.student)
        else:
            yield release_effect(grade.student, grade.score, assignment, details)
    for grade in drafts:
        if grade.feedback:
            yield Effect("RELEASES_FEEDBACK", student=grade.student, text=grade.feedback)


def _had_other_maximum(assignment: Assignment, since_ms: int) -> bool:
    replaced = AssignmentVersion.select(AssignmentVersion.content).where(
        AssignmentVersion.assignment == assignment.number, AssignmentVersion.replaced_ms >= since_ms
    )
    earlier = (lms.NewAssignment.FromString(each.content) for each in replaced)
    return any(100 * each.points + each.hundredths != assignment.maximum for each in earlier)


@effects_of("reply_regrade")
def _closing_request(data: lms.NewRegradeReply, context: ApplyContext) -> Iterator[Effect]:
    regrade = Regrade.get_or_none(Regrade.number == ids.REGRADE.number(data.regrade_id))
    if regrade is None or not data.resolve:
        return
    student = regrade.submission.student_id
    messages = RegradeMessage.select().where(RegradeMessage.regrade == regrade.number)
    last = messages.order_by(RegradeMessage.place.desc()).first()
    if last is not None and last.place and last.author_id == student:
        yield Effect("CLOSES_UNANSWERED", student=student, text=last.text)
    for grade in newest_grades(Submission.number == regrade.submission_id).values():
        if grade.released_ms is None:
            yield Effect("KEEPS_DRAFT", student=student)


@effects_of("set_grade_weights")
def _setting_weights(data: lms.NewGradeWeights, context: ApplyContext) -> Iterator[Effect]:
    if groups := grade_groups(0):
        names = ", ".join(f"{each.name} {points_text(weight_of(each))} %" for each in groups)
        yield Effect("REPLACES_WEIGHTS", groups, groups=names)
    if rules := current_rules():
        yield Effect("REPLACES_TOTAL_RULES", rules, count=len(rules))


@effects_of("set_final_grade")
def _setting_final_grade(data: lms.NewFinalGrade, context: ApplyContext) -> Iterator[Effect]:
    if grade := final_grades(0).get(data.student):
        value = grade.letter or f"{points_text(grade.percent_hundredths)} %"
        yield Effect("REPLACES_FINAL_GRADE", student=data.student, text=f"{value} ({grade.reason})")


@effects_of("set_course_rules")
def _setting_rules(data: lms.NewCourseRules, context: ApplyContext) -> Iterator[Effect]:
    rules = course_rules(0)
    if data.HasField("regrade_days") and rules.regrade_days:
        yield Effect("REPLACES_REGRADE_DAYS", count=rules.regrade_days)
    if data.HasField("late") and rules.HasField("late"):
        yield Effect("REPLACES_LATE_PENALTY", rules.late)
    if data.HasField("late_days") and rules.late_days.days:
        yield Effect("REPLACES_LATE_DAYS", rules.late_days, count=rules.late_days.days)
    if (data.HasField("numbers") or data.letters.letters) and rules.HasField("numbers"):
        worst, best = points_text(rules.numbers.worst), points_text(rules.numbers.best)
        yield Effect("REPLACES_NUMBER_GRADES", rules.numbers, worst=worst, best=best)
    if (data.HasField("letters") or data.numbers.step) and rules.letters.letters:
        names = ", ".join(
            f"{each.name} {points_text(each.from_hundredths)}" for each in rules.letters.letters
        )
        yield Effect("REPLACES_LETTERS", rules.letters, letters=names)


@effects_of("grant_late_days")
def _granting_late_days(data: lms.NewExtraLateDays, context: ApplyContext) -> Iterator[Effect]:
    if row := ExtraLateDays.get_or_none(ExtraLateDays.past_term == 0, ExtraLateDays.student == data.student):
        yield Effect("REPLACES_EXTRA_LATE_DAYS", student=data.student, count=row.days)
