"""Reads and writes versions of grades, many at once."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from peewee import JOIN, Expression, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.points import Scores
from lms_cluster.classroom.standing.grade_versions import EARNED, counting_attempt, has_not_ended, is_newest
from lms_cluster.classroom.standing.mark_points import Missed
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.grade_marks import GradeMark, MissedInTests
from storage.state.models.grading import FeedbackFile, GradeVersion, MissingWorkZero, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, insert_rows, tuples, update_rows


class Scoring(NamedTuple):
    """The points and the late penalty."""

    earned: int
    """Before the late penalty, in hundredths of a point."""
    grader: str
    """A username."""
    graded_ms: int
    late_percent: int = 0
    deducted_hundredths: int = 0
    late_days: int = 0
    excused: bool = False
    """There are neither points nor a penalty."""
    for_student: bool = False
    by_tests: bool = False
    calculated: bool = False
    rating_adjustment: int | None = None
    automatic_zero: bool = False


class StoredGrade(NamedTuple):
    """A GradeVersion, and what its late penalty depends on."""

    earned: int
    grader: str
    graded_ms: int
    late_percent: int
    deducted_hundredths: int
    late_days: int
    excused: bool
    for_student: bool
    by_tests: bool
    calculated: bool
    rating_adjustment: int | None
    automatic_zero: bool
    submission: int
    version: int
    feedback: str
    released_ms: int | None
    assignment: int
    student: str
    submitted_ms: int

    @property
    def scoring(self) -> Scoring:
        return Scoring._make(self[: len(Scoring._fields)])

    @property
    def before_ratings(self) -> int:
        """The points of the student's team, in hundredths."""
        return self.earned - (self.rating_adjustment or 0)

    @property
    def score(self) -> int:
        """After the late penalty, in hundredths of a point."""
        return self.earned - self.deducted_hundredths


class NewVersion(NamedTuple):
    submission: int
    version: int
    scoring: Scoring
    feedback: str = ""
    scores: Scores = ()
    files: Sequence[lms.File] = ()
    """New feedback files, which are added after the copied ones."""
    scores_from: int = 0
    """The version whose scores of the rubric are copied, if any."""
    files_from: int = 0
    """The version whose feedback files are copied, if any."""
    released_ms: int | None = None
    marks: Sequence[lms.Mark] | None = None
    """By default the marks stay: those of `files_from`, or else those of the previous version."""
    missed: Missed | None = None
    """A new result of the tests. By default it stays, like the marks."""


class StoredMarks(NamedTuple):
    rows: Sequence[tuple[int | None, bytes]] = ()
    """The number of the comment and the serialized Mark."""
    missed: Missed = Missed()


_SCORING = (
    GradeVersion.grader,
    GradeVersion.graded_ms,
    GradeVersion.late_percent,
    GradeVersion.deducted_hundredths,
    GradeVersion.late_days,
    GradeVersion.excused,
    GradeVersion.for_student,
    GradeVersion.by_tests,
    GradeVersion.calculated,
    GradeVersion.rating_adjustment,
    GradeVersion.automatic_zero,
)
"""The columns for the fields of Scoring, except `earned`."""
_VERSION = (GradeVersion.submission, GradeVersion.version, GradeVersion.feedback, GradeVersion.released_ms)
_SCORE = RubricScore._meta.sorted_fields
_FILE = FeedbackFile._meta.sorted_fields
_marks = CompiledSelect(
    GradeMark.select()
    .where(GradeMark.submission.in_(LIST_PARAMETER))
    .order_by(GradeMark.submission, GradeMark.version, GradeMark.place)
)
_missed = CompiledSelect(MissedInTests.select().where(MissedInTests.submission.in_(LIST_PARAMETER)))
_versions = (
    GradeVersion.select(
        EARNED, *_SCORING, *_VERSION, Submission.assignment, Submission.student, Submission.submitted_ms
    )
    .join(Submission)
    .where(has_not_ended())
    .order_by(Submission.number, GradeVersion.version)
)
_versions_of = CompiledSelect(_versions.where(Submission.number.in_(LIST_PARAMETER)))
_own = Submission.alias()
_deleted_versions = CompiledSelect(
    Submission.select(Submission.number, _own.deleted_version)
    .join(_own, JOIN.CROSS)
    .where(_own.assignment == Submission.assignment, _own.student == Submission.student)
    .where(Submission.number.in_(LIST_PARAMETER), _own.deleted_version > 0)
)


def stored_grades(condition: Expression) -> list[StoredGrade]:
    """All versions, sorted by submission and version. `condition` is on GradeVersion and Submission."""
    return list(map(StoredGrade._make, tuples(_versions.where(condition))))


def grades_of(submissions: Iterable[int]) -> list[StoredGrade]:
    """All versions of the grades of these submissions, sorted by submission and version."""
    return list(map(StoredGrade._make, _versions_of.tuples(list(submissions))))


def newest_grades(condition: Expression, *, released: bool = False) -> dict[int, StoredGrade]:
    """The newest or newest released version of each grade, by submission. `condition` is on Submission."""
    return {grade.submission: grade for grade in stored_grades(condition & is_newest(released=released))}


def counting_grades(newest: Mapping[int, StoredGrade], *, best: bool) -> list[StoredGrade]:
    """Picks from the result of `newest_grades` the grade that counts for each student and assignment."""
    by_work = grouped(((grade.assignment, grade.student), grade) for grade in newest.values())
    return [counting_attempt(attempts, best=best) for attempts in by_work.values()]


def outdone_attempts(newest: Mapping[int, StoredGrade]) -> set[int]:
    """The submissions in the result of `newest_grades` that lose to a better attempt of their student."""
    return newest.keys() - {each.submission for each in counting_grades(newest, best=True)}


def _after_deleted_drafts(rows: Sequence[NewVersion]) -> Sequence[NewVersion]:
    """A first grade continues the versions of the student's deleted draft for that assignment. Otherwise, a
    request that names the deleted draft would replace or release the new one."""
    first = [row.submission for row in rows if row.version == 1]
    if not first or not (last := dict(sorted(_deleted_versions.tuples(first)))):
        return rows
    return [row._replace(version=row.version + last.get(row.submission, 0)) for row in rows]


def write_versions(rows: Sequence[NewVersion]) -> None:
    rows = _after_deleted_drafts(rows)
    old_scores = parts_by_version([row.submission for row in rows if row.scores_from], *_SCORE[2:])
    old_files = parts_by_version([row.submission for row in rows if row.files_from], *_FILE[2:])
    versions, scores, files = [], [], []
    for (
        number,
        version,
        scoring,
        feedback,
        new_scores,
        new_files,
        scores_from,
        files_from,
        released_ms,
        _,
        _,
    ) in rows:
        versions.append((number, version, feedback, released_ms, *divmod(scoring.earned, 100), *scoring[1:]))
        if new_scores or scores_from:
            scores += [(number, version, *score) for score in old_scores.get((number, scores_from), ())]
            scores += [(number, version, place, *divmod(score, 100)) for place, score in new_scores]
        if new_files or files_from:
            kept = old_files.get((number, files_from), ())
            files += [(number, version, *file) for file in kept]
            for place, new in enumerate(new_files, start=len(kept)):
                files.append((number, version, place, new.sha256, new.name, new.media_type))
    insert_rows((*_VERSION, GradeVersion.points, GradeVersion.hundredths, *_SCORING), versions)
    insert_rows(_SCORE, scores)
    insert_rows(_FILE, files)
    _write_marks(rows)


def delete_grades(newest: Sequence[StoredGrade]) -> None:
    """Takes the newest version of each grade, and deletes all its versions. A recorded submission ends like a
    zero for missing work, so that its id is never used again."""
    if not newest:
        return
    numbers = [each.submission for each in newest]
    update_rows(
        [Submission.deleted_version],
        [Submission.number],
        [(each.version, each.submission) for each in newest],
    )
    for table in (GradeMark, MissedInTests, RubricScore, FeedbackFile, GradeVersion, MissingWorkZero):
        table.delete().where(among(table.submission, numbers)).execute()
    own = _own.select(fn.MIN(_own.attempt)).where(
        _own.assignment == Submission.assignment, _own.student == Submission.student
    )
    recorded = Submission.select(own, Submission.number).where(among(Submission.number, numbers))
    ended = sorted(tuples(recorded.where(without_index(Submission.attempt) == 0)))
    update_rows([Submission.attempt], [Submission.number], [(lowest - 1, number) for lowest, number in ended])


def _write_marks(rows: Sequence[NewVersion]) -> None:
    sources = [(row.submission, row.files_from or row.version - 1) for row in rows]
    stored, marks, results = stored_marks(sources), [], []
    for row, source in zip(rows, sources, strict=True):
        if row.marks is None and source not in stored:
            continue
        old = stored.get(source, StoredMarks())
        own = old.rows if row.marks is None else [_mark_row(mark) for mark in row.marks]
        marks += [(row.submission, row.version, place, *mark) for place, mark in enumerate(own)]
        missed = old.missed if row.missed is None else row.missed
        if own and missed != Missed():
            results.append((row.submission, row.version, *missed))
    insert_rows(GradeMark._meta.sorted_fields, marks)
    insert_rows(MissedInTests._meta.sorted_fields, results)


def _mark_row(mark: lms.Mark) -> tuple[int | None, bytes]:
    stored = lms.Mark()
    stored.CopyFrom(mark)
    # The student reads the mark, and must not learn how many others have the comment.
    stored.comment.uses, stored.comment.assignment_id = 0, ""
    return ids.COMMENT.number(mark.comment.id), stored.SerializeToString(deterministic=True)


def stored_marks(versions: Iterable[tuple[int, int]]) -> dict[tuple[int, int], StoredMarks]:
    """The keys are a submission and a version. The result omits the versions that have no marks."""
    wanted = {key for key in versions if key[1]}
    submissions = sorted({submission for submission, _ in wanted})
    rows = _marks.tuples(submissions) if wanted else ()
    if not (marks := grouped((row[:2], row[3:]) for row in rows if row[:2] in wanted)):
        return {}
    missed = {row[:2]: Missed(*row[2:]) for row in _missed.tuples(submissions)}
    return {key: StoredMarks(own, missed.get(key, Missed())) for key, own in marks.items()}


def parts_by_version(submissions: Collection[int], *columns: Any) -> Mapping[tuple[int, int], list[Any]]:
    """Loads rubric scores or feedback files, by submission and version. The first column is their place."""
    if not submissions:
        return defaultdict(list)
    table = columns[0].model
    rows = table.select(table.submission, table.version, *columns).where(among(table.submission, submissions))
    return grouped((row[:2], row[2:]) for row in sorted(tuples(rows)))
