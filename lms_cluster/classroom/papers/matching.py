"""Matches papers with students. Each match creates a submission, which has no time and so is never late.

If the paper was first matched with the wrong student, what graders have entered moves to the new submission.
"""

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_student, require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.papers.marks import has_grading, move_grading
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.submissions.submissions import attempt_count, next_held_attempt, submission_digest
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state import blobs
from storage.state.models.grading import GradeVersion, Regrade, RegradeMark
from storage.state.models.grading_queue import Claim
from storage.state.models.papers import Paper
from storage.state.models.submissions import Submission, SubmissionFile, SubmissionReceipt

PAPER = ids.IdKind("X", "paper")


def paper_file(sha256: str, size: int = 0) -> lms.File:
    return lms.File(sha256=sha256, name="exam.pdf", media_type="application/pdf", size=size)


def paper_as_seen(paper_id: str, sha256: str) -> Paper:
    """Raises LmsError PAPER_CHANGED, also if it was deleted."""
    paper = Paper.get_or_none(Paper.number == (PAPER.number(paper_id) or 0), Paper.file == sha256)
    if paper is None:
        raise lms_error("PAPER_CHANGED")
    return paper


def losing_their_students(paper: Paper, student: str) -> list[Paper]:
    """If `paper` goes to `student`: itself if it has another one, and the student's present paper."""
    if paper.student_id == student:
        return []
    present = Paper.select().where(Paper.student == student, Paper.assignment == paper.assignment_id)
    return [each for each in (paper, *present) if each.student_id]


@command(
    "match_paper",
    posted="paper_match",
    roles=STAFF,
    action="give papers to students",
    label="a paper gets its student",
    correctable=True,
)
def match_paper(data: lms.NewPaperMatch, context: ApplyContext) -> lms.PostResponse:
    paper = paper_as_seen(data.id, data.seen_sha256)
    assignment, present = paper.assignment, paper.student_id or ""
    require_not_withdrawn(assignment)
    context.object = ids.ASSIGNMENT.id(assignment.number)
    if present == data.student:
        return context.accepted(unchanged=1)
    if present != data.seen_student:
        raise lms_error("PAPER_CHANGED")
    for each in losing_their_students(paper, data.student):
        _take_back(each)
    if data.student:
        existing_student(data.student, assignment.past_term)
        work = Submission.create(
            assignment=assignment,
            student=data.student,
            attempt=1 + attempt_count(assignment, data.student),
            text="",
            late=False,
            submitted_ms=0,
            received_ms=context.now_ms,
        )
        if paper.submission_id:
            move_grading(paper.submission_id, work.number)
        paper.student_id, paper.submission_id = data.student, work.number
        paper.save()
        attach_paper(paper, context)
        context.object = ids.SUBMISSION.id(work.number)
    return context.accepted(changed=1)


def attach_paper(paper: Paper, context: ApplyContext) -> None:
    """Makes the paper's present file the content of its submission."""
    file, number = paper_file(paper.file_id, blobs.file_size(paper.file_id)), paper.submission_id
    SubmissionFile.insert(
        submission=number, place=0, file=file.sha256, name=file.name, media_type=file.media_type
    ).on_conflict_replace().execute()
    SubmissionReceipt.insert(
        submission=number,
        sha256=submission_digest("", [file]),
        log_index=context.index,
        term=context.term,
        handed_in_by=context.author.username,
    ).on_conflict_replace().execute()


def _take_back(paper: Paper) -> None:
    """Ends the submission. Its grade becomes a draft, and its student keeps only their regrade requests."""
    work = Submission.get_by_id(paper.submission_id)
    work.attempt = next_held_attempt(paper.assignment, work.student_id)
    work.save()
    for table in (SubmissionFile, SubmissionReceipt, Claim):
        table.delete().where(table.submission == work).execute()
    GradeVersion.update(released_ms=None).where(GradeVersion.submission == work).execute()
    requests = Regrade.select(Regrade.number).where(Regrade.submission == work)
    RegradeMark.delete().where(RegradeMark.regrade.in_(requests)).execute()
    Regrade.update(resolved=True).where(Regrade.submission == work).execute()
    paper.student_id = None
    if not has_grading(work.number):
        paper.submission_id = None
    paper.save()
