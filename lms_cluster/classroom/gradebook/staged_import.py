"""An import that is too large for one request is uploaded as a file first. One command then applies all of
it, or nothing. A file that is never applied is deleted like any unused upload."""

from collections.abc import Iterator, Mapping, Sequence, Set

from google.protobuf.message import DecodeError

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.files import check_description
from lms_cluster.classroom.gradebook.grade_import import VIOLATIONS_MAX, import_rows
from lms_cluster.classroom.grading.effects import left_out_marks, maximum_effect
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.rules_versions import COUNTED_ENTRIES_VERSION
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    newest_grades,
    parts_by_version,
    write_versions,
)
from lms_cluster.classroom.submissions.stored_work import load_attempts
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error, violation
from protos import lms_pb2 as lms
from protos.limits import FILE_BYTES_MAX, FILES_MAX, GRADES_MAX, RUBRIC_LINES_MAX, STAGED_GRADES_MAX
from storage.state import blobs
from storage.state.bucket_chunks import objects_of_file
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FeedbackFile
from storage.state.models.submissions import Submission
from storage.state.sets import among, values

STAGED_FEEDBACK_MAX = 5_000
ENTRY_BYTES_MAX = 128 * 1024
"""More than a grade with the longest feedback and rubric has."""

# In the wire format of Protocol Buffers, these bytes start an entry of StagedImport.
_GRADE_TAG = 0x0A
_FEEDBACK_TAG = 0x12


@command(
    "import_grades",
    posted=("grade_import", "exact_grade_import"),
    roles=STAFF,
    action="import grades",
    label="grades are imported",
    correctable=True,
    new_fields={"NewGradeImport.skip_conflicts": 16, "ImportedGrade.overwrites": 16},
    optional=("missing_work", "keep_scores"),
)
def import_grades(data: lms.NewGradeImport, context: ApplyContext) -> lms.PostResponse:
    """The grades come first, because feedback is attached to a grade."""
    if data.staged_sha256:
        staged = staged_rows(data, context)
    else:
        _require_count("grades", len(data.grades), GRADES_MAX)
        staged = lms.StagedImport(grades=data.grades)
    response, touched = import_rows(staged.grades, data, context)
    if staged.feedback:
        touched |= _attach(staged.feedback, response, context, dry_run=data.dry_run)
    context.detail = _ids_of(touched)
    return response


@effects_of("import_grades")
def _import_grades_effects(data: lms.NewGradeImport, context: ApplyContext) -> Iterator[Effect]:
    """Each row names the grade that it replaces. A zero means the same with any maximum."""
    rows = staged_rows(data, context).grades if data.staged_sha256 else data.grades
    graded = {row.assignment_id for row in rows if row.points or row.hundredths or row.score_hundredths}
    yield from (maximum_effect(existing_assignment(id_)) for id_ in sorted(graded))
    numbers = {id_: ids.ASSIGNMENT.number(id_) or 0 for id_ in {row.assignment_id for row in rows}}
    yield from left_out_marks({(numbers[row.assignment_id], row.student) for row in rows})


def _require_count(field: str, count: int, most: int) -> None:
    if not count:
        raise invalid_field(field, "EMPTY")
    if count > most:
        raise invalid_field(field, "TOO_MANY", max=most, sent=count)


def staged_rows(data: lms.NewGradeImport, context: ApplyContext) -> lms.StagedImport:
    """Raises LmsError INVALID_FIELD."""
    if data.grades:
        raise invalid_field("grades", "NOT_WITH_STAGED")
    counts_entries = context.version >= COUNTED_ENTRIES_VERSION
    return read_staged(data.staged_sha256, context.author.username, counts_entries=counts_entries)


def read_staged(sha256: str, author: str, *, counts_entries: bool = True) -> lms.StagedImport:
    """Raises LmsError INVALID_FIELD."""
    if (size := blobs.owned_file_size(sha256, author)) is None:
        raise invalid_field("staged_sha256", "NOT_UPLOADED")
    if size > FILE_BYTES_MAX:
        raise invalid_field("staged_sha256", "FILE_TOO_LARGE", max=FILE_BYTES_MAX)
    if objects_of_file(sha256):  # the accepting node has moved it out of the bucket
        raise lms_error("FILE_INCOMPLETE")
    parse = _parse_counting if counts_entries else lms.StagedImport.FromString
    try:
        staged = parse(b"".join(blobs.read_file(sha256)))
    except DecodeError:
        raise invalid_field("staged_sha256", "NOT_A_STAGED_IMPORT") from None
    if staged.feedback:
        _require_count("feedback", len(staged.feedback), STAGED_FEEDBACK_MAX)
    if staged.grades or not staged.feedback:
        _require_count("grades", len(staged.grades), STAGED_GRADES_MAX)
    return staged


def _parse_counting(content: bytes) -> lms.StagedImport:
    """Stops at the first list that is too long. A file can have millions of empty entries, which would take a
    gigabyte on every node. Raises DecodeError, and LmsError INVALID_FIELD."""
    staged = lms.StagedImport()
    grades, feedback = staged.grades, staged.feedback
    for tag, entry in _entries(content):
        if tag == _GRADE_TAG:
            grade = grades.add()
            grade.MergeFromString(entry)
            _require_at_most("grades", len(grades), STAGED_GRADES_MAX)
            _require_at_most("grades.rubric", len(grade.rubric), RUBRIC_LINES_MAX)
        else:
            attached = feedback.add()
            attached.MergeFromString(entry)
            _require_at_most("feedback", len(feedback), STAGED_FEEDBACK_MAX)
            _require_at_most("feedback.files", len(attached.files), FILES_MAX)
    return staged


def _require_at_most(field: str, count: int, most: int) -> None:
    if count > most:
        raise invalid_field(field, "TOO_MANY_PARTS", max=most)


def _entries(content: bytes) -> Iterator[tuple[int, bytes]]:
    """The tag and the bytes of each entry. Raises DecodeError."""
    end = 0
    while end < len(content):
        tag, size = content[end], 0
        # The size follows the tag, with seven bits in each byte. The eighth says that more bytes follow.
        for place, byte in enumerate(content[end + 1 : end + 4]):
            size |= (byte & 0x7F) << (7 * place)
            if byte < 0x80:
                break
        else:
            raise DecodeError
        start = end + place + 2
        end = start + size
        if tag not in (_GRADE_TAG, _FEEDBACK_TAG) or size > ENTRY_BYTES_MAX or end > len(content):
            raise DecodeError
        yield tag, content[start:end]


def _ids_of(submissions: Mapping[int, int]) -> str:
    """The ids for the audit log. `submissions` has the assignment number of each submission."""
    assignments, numbers = sorted(set(submissions.values())), sorted(submissions)
    return ", ".join([*map(ids.ASSIGNMENT.id, assignments), *map(ids.SUBMISSION.id, numbers)])


def _attach(
    feedback: Sequence[lms.ImportedFeedback],
    response: lms.PostResponse,
    context: ApplyContext,
    *,
    dry_run: bool,
) -> dict[int, int]:
    """Adds the files that the grades do not have yet, and returns their submissions as `import_rows` does.
    Raises LmsError INVALID_FIELD, IMPORTED_FEEDBACK_CHANGED."""
    numbers = [ids.SUBMISSION.number(each.submission_id) or 0 for each in feedback]
    named = among(Submission.number, numbers)
    attempts = load_attempts(Submission.assignment.in_(Submission.select(Submission.assignment).where(named)))
    newest = {(row.assignment, row.student): row for row in attempts.values()}
    best = set(values(Assignment.select(Assignment.number).where(Assignment.best_attempt)))
    can_count = {row.number for row in newest.values()}
    can_count |= {row.number for row in attempts.values() if row.assignment in best}
    grades = newest_grades(named)
    stored = parts_by_version(grades, FeedbackFile.place, FeedbackFile.file)
    attached = {number: [file for _, file in stored[number, each.version]] for number, each in grades.items()}
    uploaded = blobs.owned_files(
        [file.sha256 for each in feedback for file in each.files], context.author.username
    )
    # A file that another instructor has attached need not be uploaded again.
    uploaded |= {sha256 for each in attached.values() for sha256 in each}
    _check_files(feedback, uploaded, dry_run=dry_run)
    conflicts, versions, missing = [], [], set()
    for place, (number, each) in enumerate(zip(numbers, feedback, strict=True)):
        grade = grades.pop(number, None)
        known = attached.get(number, [])
        files = [file for file in each.files if file.sha256 not in known]
        if grade is None or number not in can_count or len(known) + len(files) > FILES_MAX:
            field = f"feedback[{place}].submission_id"
            conflicts.append(violation(field, "NO_GRADE_FOR_FEEDBACK", submission=each.submission_id[:20]))
        elif files:
            missing |= {file.sha256 for file in files} - uploaded
            new = NewVersion(number, grade.version + 1, grade.scoring, grade.feedback, files=files)
            versions.append(new._replace(scores_from=grade.version, files_from=grade.version))
    if conflicts:
        raise lms_error("IMPORTED_FEEDBACK_CHANGED", violations=conflicts[:VIOLATIONS_MAX])
    if dry_run:
        response.missing_files.extend(sorted(missing))
        context.counts_as_change = bool(versions)
    else:
        write_versions(versions)
    return {each.submission: attempts[each.submission].assignment for each in versions}


def _check_files(feedback: Sequence[lms.ImportedFeedback], uploaded: Set[str], *, dry_run: bool) -> None:
    """In a dry run, the files need not be uploaded yet. Raises LmsError INVALID_FIELD."""
    fields = Fields(VIOLATIONS_MAX)
    for place, each in enumerate(feedback):
        for file in each.files:
            field = f"feedback[{place}].files"
            if check_description(field, file, fields) and not dry_run and file.sha256 not in uploaded:
                fields.wrong(field, "NOT_UPLOADED")
    fields.done()
