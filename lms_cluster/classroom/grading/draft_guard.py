"""Keeps a command from releasing a draft as a side effect. The state machine checks every command.

Commands such as the correction of a quiz write grades that students see at once. These may have new automatic
points or a new late penalty, and nothing else that the student has not seen.
"""

from collections.abc import Set

from peewee import ModelSelect, fn

from lms_cluster.classroom.standing.grade_versions import EARNED
from lms_cluster.classroom.standing.stored_grades import stored_marks
from lms_cluster.errors import lms_error
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.grading import FeedbackFile, GradeVersion
from storage.state.models.quizzes import Quiz
from storage.state.models.submissions import Submission

_files: ModelSelect[FeedbackFile] = FeedbackFile.select(fn.GROUP_CONCAT(FeedbackFile.file)).where(
    FeedbackFile.submission == GradeVersion.submission, FeedbackFile.version == GradeVersion.version
)
_released = CompiledSelect(
    GradeVersion.select(
        GradeVersion.submission,
        GradeVersion.version,
        fn.EXISTS(Quiz.select(Quiz.assignment).where(Quiz.assignment == Submission.assignment)),
        EARNED,
        GradeVersion.feedback,
        _files,
    )
    .join(Submission)
    .where(GradeVersion.submission.in_(LIST_PARAMETER), GradeVersion.released_ms.is_null(False))
    .order_by(GradeVersion.submission, GradeVersion.version)
)


def require_no_draft(released: Set[tuple[int, int]]) -> None:
    """`released`: the submission and version of each grade that a command has released without being asked
    to. Raises LmsError WOULD_RELEASE_DRAFT."""
    seen: dict[int, tuple[object, ...]] = {}
    numbers = sorted({number for number, _ in released})
    rows = list(_released.tuples(numbers))
    marks = stored_marks(row[:2] for row in rows)
    for number, version, is_quiz, points, feedback, files in rows:
        by_grader = None if is_quiz else points, feedback, files, marks.get((number, version))
        if (number, version) in released and by_grader != seen.get(number, (None, "", None, None)):
            raise lms_error("WOULD_RELEASE_DRAFT")
        seen[number] = by_grader
