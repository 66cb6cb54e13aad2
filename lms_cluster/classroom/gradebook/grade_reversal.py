"""Says which grades each write may change, so that it can be undone."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.gradebook.grade_restoring import GRADES
from lms_cluster.classroom.gradebook.grade_values import places_of
from lms_cluster.classroom.gradebook.staged_import import staged_rows
from lms_cluster.classroom.grading.grades import drafts_of_assignment, existing_submission
from lms_cluster.classroom.grading.hiding import grades_to_hide
from lms_cluster.classroom.grading.missing_zeros import zeros_of_release
from lms_cluster.classroom.grading.working_copies import load_copies, store_copies
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.submissions.submissions import with_same_work
from protos import lms_pb2 as lms
from protos.command_pb2 import StoredSheets
from protos.limits import GRADES_MAX
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import delete_rows, grouped, insert_rows

Parts = tuple[tuple[object, ...], ...]
"""The rows of GradedPart for one submission."""

_parts_of = CompiledSelect(
    GradedPart.select()
    .where(GradedPart.submission.in_(LIST_PARAMETER))
    .order_by(GradedPart.submission, GradedPart.part)
)


def _read_parts(submissions: Sequence[int]) -> dict[int, Parts]:
    ordered = _parts_of.tuples(list(submissions))
    return {number: tuple(own) for number, own in grouped((row[0], row) for row in ordered).items()}


def _restore_parts(earlier: Mapping[int, Parts | None], context: ApplyContext) -> None:
    delete_rows([GradedPart.submission], [(number,) for number in earlier])
    insert_rows(GradedPart._meta.sorted_fields, [row for own in earlier.values() for row in own or ()])


def _read_copies(submissions: Sequence[int]) -> dict[int, str]:
    copies = load_copies(submissions)
    return {number: copy.SerializeToString(deterministic=True).hex() for number, copy in copies.items()}


def _restore_copies(earlier: Mapping[int, str | None], context: ApplyContext) -> None:
    store_copies(
        {
            number: None if copy is None else StoredSheets.FromString(bytes.fromhex(copy))
            for number, copy in earlier.items()
        }
    )


def _describe_copies(earlier: Mapping[int, str | None]) -> Iterator[Effect]:
    yield Effect("RESTORES_UNSAVED_GRADING", submission=ids.SUBMISSION.id(min(earlier)))


PARTS = Restorable("graded_parts", _read_parts, _restore_parts, lambda earlier: ())
COPIES = Restorable("working_copy", _read_copies, _restore_copies, _describe_copies)


def _grades_of(work: Iterable[tuple[int, str]]) -> Iterator[Keys]:
    """Takes assignment numbers with usernames. A new total changes the adjustment of the graded parts."""
    places = places_of(work)
    yield GRADES.at(places)
    yield PARTS.at(filter(None, places.values()))


def _team_of(submission_id: str) -> list[Submission]:
    submission = existing_submission(submission_id)
    return [submission, *with_same_work(submission)]


def _grades_of_team(submission_id: str) -> Iterator[Keys]:
    return _grades_of((each.assignment_id, each.student_id) for each in _team_of(submission_id))


def _grades_of_rows(rows: Iterable[lms.ScoreEdit | lms.ImportedGrade]) -> Iterator[Keys]:
    return _grades_of((ids.ASSIGNMENT.number(each.assignment_id) or 0, each.student) for each in rows)


@reverse_of("grade")
def _grade_values(data: lms.NewGrade, context: ApplyContext) -> Iterator[Keys]:
    if data.submission_id:
        return _grades_of_team(data.submission_id)
    return _grades_of([(existing_assignment(data.assignment_id).number, data.student)])


@reverse_of("grade_team")
def _team_grade_values(data: lms.NewTeamGrade, context: ApplyContext) -> Iterator[Keys]:
    return _grades_of_team(data.grade.submission_id)


@reverse_of("grade_piece")
def _piece_values(data: lms.NewPieceGrade, context: ApplyContext) -> Iterator[Keys]:
    """The grader gets back their unsaved work. An answer to a regrade request is a sent message."""
    if not data.HasField("regrade_reply"):
        yield from _grades_of_team(data.submission_id)
        yield COPIES.at(each.number for each in _team_of(data.submission_id))


@reverse_of("enter_scores")
def _score_values(data: lms.NewScores, context: ApplyContext) -> Iterator[Keys]:
    return _grades_of_rows(data.edits)


@reverse_of("import_grades")
def _import_values(data: lms.NewGradeImport, context: ApplyContext) -> Iterator[Keys]:
    """Zeros for missing work are an import too. The values of a larger one would hold up the other writes."""
    staged = staged_rows(data, context) if data.staged_sha256 else lms.StagedImport(grades=data.grades)
    if len(staged.grades) <= GRADES_MAX and not staged.feedback:
        yield from _grades_of_rows(staged.grades)


@reverse_of("release")
def _release_values(data: lms.NewRelease, context: ApplyContext) -> Iterator[Keys]:
    if data.submission_id:
        work = [(each.assignment_id, each.student_id) for each in _team_of(data.submission_id)]
    else:
        assignment = existing_assignment(data.assignment_id)
        drafts = drafts_of_assignment(assignment, data.sections, context)
        work = [(assignment.number, student) for *_, student in drafts]
        work += [(assignment.number, each) for each in zeros_of_release(assignment, data.sections, context)]
    yield GRADES.at(places_of(work))


@reverse_of("hide_grades")
def _hiding_values(data: lms.NewGradeHiding, context: ApplyContext) -> Iterator[Keys]:
    released = grades_to_hide(existing_assignment(data.assignment_id), data, context)
    yield GRADES.at(places_of((each.assignment, each.student) for each in released))
