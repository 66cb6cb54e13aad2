"""An import that is too large for one request is uploaded as a file first. One command then applies all of
it, or nothing. A file that is never applied is deleted like any unused upload."""

from __future__ import annotations

from collections.abc import Sequence, Set

from google.protobuf.message import DecodeError

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import check_description
from lms_cluster.classroom.gradebook.grade_import import (
    VIOLATIONS_MAX,
    NewVersion,
    import_rows,
    load_attempts,
    newest_versions,
    write_versions,
)
from lms_cluster.classroom.grading.grades import details_of, marks_of
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FILES_MAX, GRADES_MAX, STAGED_GRADES_MAX
from storage.state import blobs
from storage.state.models.submissions import Submission

STAGED_FEEDBACK_MAX = 5_000


@command(
    "import_grades",
    posted=("grade_import", "exact_grade_import"),
    roles=STAFF,
    action="import grades",
    label="grades are imported",
    lateness=True,
    new_fields={
        "PostRequest.exact_grade_import": 8,
        "ImportedGrade.hundredths": 8,
        "ImportedGrade.bonus": 8,
        "ImportedGrade.excused": 8,
        "ImportedGrade.recorded": 8,
        "ImportedGrade.rubric": 9,
        "NewGradeImport.staged_sha256": 9,
        "NewGradeImport.missing_work": 9,
    },
    optional="missing_work",
)
def import_grades(data: lms.NewGradeImport, context: ApplyContext) -> lms.PostResponse:
    """The grades come first, because feedback is attached to a grade."""
    if not data.staged_sha256:
        _require_count("grades", len(data.grades), GRADES_MAX)
        response, touched = import_rows(data.grades, data, context)
        context.detail = _ids_of(touched)
        return response
    staged = _staged(data, context)
    response, touched = import_rows(staged.grades, data, context)
    if staged.feedback:
        touched += _attach(staged.feedback, response, context, dry_run=data.dry_run)
    context.detail = _ids_of(touched)
    return response


def _require_count(field: str, count: int, most: int) -> None:
    if not count:
        raise invalid_field(field, "EMPTY")
    if count > most:
        raise invalid_field(field, "TOO_MANY", max=most, sent=count)


def _staged(data: lms.NewGradeImport, context: ApplyContext) -> lms.StagedImport:
    """Raises LmsError INVALID_FIELD."""
    if data.grades:
        raise invalid_field("grades", "NOT_WITH_STAGED")
    if blobs.owned_file_size(data.staged_sha256, context.author.username) is None:
        raise invalid_field("staged_sha256", "NOT_UPLOADED")
    try:
        staged = lms.StagedImport.FromString(b"".join(blobs.read_file(data.staged_sha256)))
    except DecodeError:
        raise invalid_field("staged_sha256", "NOT_A_STAGED_IMPORT") from None
    if staged.feedback:
        _require_count("feedback", len(staged.feedback), STAGED_FEEDBACK_MAX)
    if staged.grades or not staged.feedback:
        _require_count("grades", len(staged.grades), STAGED_GRADES_MAX)
    return staged


def _ids_of(submissions: Sequence[Submission]) -> str:
    """With those of their assignments, for the audit log."""
    assignments = sorted({row.assignment_id for row in submissions})
    numbers = sorted({row.number for row in submissions})
    return ", ".join([*map(ids.ASSIGNMENT.id, assignments), *map(ids.SUBMISSION.id, numbers)])


def _attach(
    feedback: Sequence[lms.ImportedFeedback],
    response: lms.PostResponse,
    context: ApplyContext,
    *,
    dry_run: bool,
) -> list[Submission]:
    """Adds the files that the grades do not have yet, and returns their submissions. Raises LmsError
    INVALID_FIELD, IMPORTED_FEEDBACK_CHANGED."""
    numbers = [ids.SUBMISSION.number(each.submission_id) or 0 for each in feedback]
    named = Submission.number.in_(numbers)
    attempts = load_attempts(Submission.assignment.in_(Submission.select(Submission.assignment).where(named)))
    newest = {(row.assignment_id, row.student_id): row for row in attempts.values()}
    grades = newest_versions(named)
    details = details_of(list(grades.values()))
    uploaded = blobs.owned_files(
        [file.sha256 for each in feedback for file in each.files], context.author.username
    )
    # A file that another instructor has attached need not be uploaded again.
    uploaded |= {file.sha256 for each in details.values() for file in each.files}
    _check_files(feedback, uploaded, dry_run=dry_run)
    changed, versions, missing = [], [], set()
    for place, (number, each) in enumerate(zip(numbers, feedback, strict=True)):
        submission, grade = attempts.get(number), grades.pop(number, None)
        known = [] if grade is None else [file.sha256 for file in details[number].files]
        files = [file for file in each.files if file.sha256 not in known]
        if (
            submission is None
            or grade is None
            or (
                newest[submission.assignment_id, submission.student_id] is not submission
                and not submission.assignment.best_attempt
            )
            or len(known) + len(files) > FILES_MAX
        ):
            field = f"feedback[{place}].submission_id"
            changed.append(violation(field, "NO_GRADE_FOR_FEEDBACK", submission=each.submission_id[:20]))
        elif files:
            missing |= {file.sha256 for file in files} - uploaded
            added = dict(enumerate(files, start=len(known)))
            versions.append(
                NewVersion(
                    place, submission, grade.version + 1, marks_of(grade), grade.feedback, grade, added
                )
            )
    if changed:
        raise lms_error("IMPORTED_FEEDBACK_CHANGED", violations=changed[:VIOLATIONS_MAX])
    if dry_run:
        response.missing_files.extend(sorted(missing))
    else:
        write_versions(versions)
    return [each.submission for each in versions]


def _check_files(feedback: Sequence[lms.ImportedFeedback], uploaded: Set[str], *, dry_run: bool) -> None:
    """In a dry run, the files need not be uploaded yet. Raises LmsError INVALID_FIELD."""
    fields = Fields(VIOLATIONS_MAX)
    for place, each in enumerate(feedback):
        for file in each.files:
            field = f"feedback[{place}].files"
            if check_description(field, file, fields) and not dry_run and file.sha256 not in uploaded:
                fields.wrong(field, "NOT_UPLOADED")
    fields.done()
