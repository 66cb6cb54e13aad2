"""Grades, their import and release, and the statistics of an assignment."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from bot.client.derived import Grade, GradeChange, RubricScore, Statistics
from bot.client.types import ImportCounts, Receipt, from_message, to_file, to_message
from bot.client.values import Comment, File
from bot.client.writing import Calls, post_request, receipt
from bot.core.previews.effects import Preview
from protos import lms_pb2

STAGED_SECONDS = 60.0
"""The nodes need seconds to apply a large import."""


def to_scores(scores: Iterable[RubricScore]) -> list[lms_pb2.RubricScore]:
    return [to_message(lms_pb2.RubricScore, each) for each in scores]


@dataclass(frozen=True, slots=True)
class ImportedGrade:
    """Either `earned`, before the late penalty, or `score_hundredths`, after it. None of them if the student
    is excused."""

    assignment_id: str
    student: str
    version: int
    """The version of the grade that this one replaces; 0 if there is none."""
    earned: int | None = None
    """In hundredths of a point."""
    score_hundredths: int | None = None
    feedback: str = ""
    """Empty: the existing feedback is kept."""
    submission: str = ""
    """The attempt that `version` belongs to; empty for the latest."""
    bonus: bool = False
    """Allows more than the maximum points."""
    excused: bool = False
    recorded: bool = False
    """The student has handed in nothing. If there is a submission by then, the import fails with ABORTED."""
    rubric: tuple[RubricScore, ...] = ()
    """If only they differ from the grade's `version`, the points follow them."""
    overwrites: int = 0
    """The newer version whose changes the row may replace."""


@dataclass(frozen=True, slots=True)
class GradeImportOutcome:
    counts: ImportCounts
    changes: tuple[GradeChange, ...]
    """Returned by a dry run only."""
    missing_files: tuple[str, ...] = ()
    """For a dry run of a staged import: the SHA-256 of the feedback files that are not uploaded yet."""
    conflicts: tuple[int, ...] = ()
    """With `skip_conflicts`: the indexes of the rows that were left out."""


@dataclass(frozen=True, slots=True)
class CommentChange:
    """Without `replacement` and `merge_into`, the comment is deleted."""

    comment_id: str
    replacement: Comment | None = None
    merge_into: str = ""


def staged_import(grades: Sequence[ImportedGrade], feedback: Mapping[str, Sequence[File]]) -> bytes:
    """The file to upload for `import_staged`. `feedback`: files by submission id."""
    staged = lms_pb2.StagedImport(grades=map(_imported_grade, grades))
    for submission_id, files in feedback.items():
        staged.feedback.add(submission_id=submission_id, files=map(to_file, files))
    return staged.SerializeToString(deterministic=True)


def _imported_grade(grade: ImportedGrade) -> lms_pb2.ImportedGrade:
    return lms_pb2.ImportedGrade(
        assignment_id=grade.assignment_id,
        student=grade.student,
        version=grade.version,
        points=(grade.earned or 0) // 100,
        hundredths=(grade.earned or 0) % 100,
        score_hundredths=grade.score_hundredths,
        feedback=grade.feedback,
        submission_id=grade.submission,
        bonus=grade.bonus,
        excused=grade.excused,
        recorded=grade.recorded,
        rubric=to_scores(grade.rubric),
        overwrites=grade.overwrites,
    )


class GradingCalls(Calls):
    async def change_comment_everywhere(self, request_id: str, change: CommentChange) -> Receipt[int]:
        """Returns the number of grades that have a new draft."""
        new = lms_pb2.NewCommentChange(comment_id=change.comment_id)
        if change.replacement:
            new.replacement.CopyFrom(to_message(lms_pb2.Comment, change.replacement))
        elif change.merge_into:
            new.merge_into = change.merge_into
        else:
            new.delete = True
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.effects.released_grades + response.effects.draft_grades)

    async def ended_zeros(self, assignment_id: str, students: Iterable[str]) -> list[Grade]:
        """The zeros for missing work that no longer count."""
        grades = await self.get_for(Grade, students, assignment_id=assignment_id, with_ended=True)
        return [grade for grade in grades if grade.ended]

    async def put_grade(
        self,
        request_id: str,
        work: str,
        points: int,
        feedback: str,
        version: int,
        rubric: Sequence[RubricScore] = (),
        files: Sequence[File] = (),
        release: bool = False,
        *,
        hundredths: int = 0,
        bonus: bool = False,
        excused: bool = False,
        replaced: Mapping[str, int] | None = None,
    ) -> Receipt[Grade]:
        """`work`: the id of a submission, or of an assignment with a user name, as in "A3 ben". That is the
        student's newest submission, or work that was not handed in here. `bonus` allows more than the maximum
        points. `replaced`: as in `_write_grade`."""
        item_id, _, student = work.partition(" ")
        new = lms_pb2.NewGrade(
            submission_id="" if student else item_id,
            assignment_id=item_id if student else "",
            student=student,
            points=points,
            hundredths=hundredths,
            bonus=bonus,
            excused=excused,
            feedback=feedback,
            version=version,
            rubric=to_scores(rubric),
            files=[to_file(each) for each in files],
            release=release,
        )
        return await self._write_grade(request_id, new, replaced)

    async def put_feedback(
        self,
        request_id: str,
        submission_id: str,
        feedback: str,
        files: Sequence[File],
        version: int,
        replaced: Mapping[str, int] | None = None,
    ) -> Receipt[Grade]:
        """Keeps the points, adds the files, and keeps the text if `feedback` is empty. `version` may be 0 if
        no text is replaced. `replaced`: as in `_write_grade`."""
        new = lms_pb2.NewGrade(
            submission_id=submission_id,
            feedback=feedback,
            version=version,
            files=[to_file(each) for each in files],
            feedback_only=True,
            keep_feedback=True,
        )
        return await self._write_grade(request_id, new, replaced)

    async def _write_grade(
        self, request_id: str, new: lms_pb2.NewGrade, replaced: Mapping[str, int] | None
    ) -> Receipt[Grade]:
        """`replaced`: None for the grade of one student. For that of a team, the versions of the members'
        grades by submission id; empty if no member has a grade."""
        if replaced is not None:
            new.version = 0
            versions = [lms_pb2.ReplacedGrade(submission_id=id_, version=replaced[id_]) for id_ in replaced]
            for_team = lms_pb2.NewTeamGrade(grade=new, replaces=versions)
            return await self._write(Grade, request_id, for_team)
        return await self._write(Grade, request_id, new, "exact_grade")

    async def release(self, request_id: str, assignment_id: str) -> Receipt[int]:
        """Releases the drafts of this client's sections, and returns their number."""
        new = lms_pb2.NewRelease(assignment_id=assignment_id, sections=self.options.sections)
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.released)

    async def effects_of_first_grades(self, submission_ids: Sequence[str]) -> Preview:
        """The submissions are those of teammates who have no grade."""
        new = lms_pb2.NewTeamGrade(
            grade=lms_pb2.NewGrade(submission_id=submission_ids[0]),
            replaces=[lms_pb2.ReplacedGrade(submission_id=each) for each in submission_ids],
        )
        return await self._effects(lms_pb2.PostRequest(team_grade=new))

    async def effects_of_release(self, assignment_id: str) -> Preview:
        new = lms_pb2.NewRelease(assignment_id=assignment_id, sections=self.options.sections)
        return await self._effects(lms_pb2.PostRequest(release=new))

    async def correct_grades(self, request_id: str) -> Receipt[int]:
        """Recalculates the late penalties of earlier releases. Returns the number of scores that change plus
        that of the submissions that become less late."""
        response = await self._post(post_request(request_id, lms_pb2.NewGradeCorrection()))
        changes = response.score_changes
        return receipt(response, changes.released + changes.drafts + changes.earlier_work)

    async def release_grade(
        self, request_id: str, submission_id: str, version: int = 0, *, team: bool = False
    ) -> Receipt[Grade]:
        """`team`: also the grades of the other members. Raises LmsError ABORTED if the grade has another
        version; 0 releases any version."""
        new = lms_pb2.NewRelease(submission_id=submission_id, version=version, team=team)
        return await self._write(Grade, request_id, new)

    async def import_grades(
        self,
        request_id: str,
        grades: Sequence[ImportedGrade],
        *,
        missing_work: bool = False,
        skip_conflicts: bool = False,
    ) -> Receipt[GradeImportOutcome]:
        """Imports all grades as drafts, or none. With `missing_work`, raises LmsError ABORTED if a student
        still has time."""
        new = lms_pb2.NewGradeImport(
            grades=map(_imported_grade, grades), missing_work=missing_work, skip_conflicts=skip_conflicts
        )
        request = post_request(request_id, new, "exact_grade_import")
        return _import_receipt(await self._post(request))

    async def import_staged(
        self, request_id: str, staged: File, *, missing_work: bool = False
    ) -> Receipt[GradeImportOutcome]:
        """Imports all grades of `staged`, the uploaded result of `staged_import`, or none."""
        new = lms_pb2.NewGradeImport(staged_sha256=staged.sha256, missing_work=missing_work)
        request = post_request(request_id, new, "exact_grade_import")
        return _import_receipt(await self._post(request, STAGED_SECONDS))

    async def statistics(self, assignment_id: str) -> Statistics:
        if not self.options.sections:
            return await self.get(Statistics, assignment_id)
        return await self.get_only(Statistics, assignment_id=assignment_id)


def _import_receipt(response: lms_pb2.PostResponse) -> Receipt[GradeImportOutcome]:
    changes = tuple(from_message(GradeChange, each) for each in response.changes)
    outcome = GradeImportOutcome(
        from_message(ImportCounts, response),
        changes,
        tuple(response.missing_files),
        tuple(response.conflicts),
    )
    return receipt(response, outcome)
