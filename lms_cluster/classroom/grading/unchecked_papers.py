"""A scanned paper goes to its student with the grade, so it must not have a page of somebody else."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.rules_versions import CHECKED_PAPERS_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.papers import Paper
from storage.state.sets import among, tuples

_SURE = (lms.PAGE_FINDING_UNSPECIFIED, lms.PAGE_FINDING_BLANK, lms.PAGE_FINDING_TURNED)


def require_checked_papers(assignment: Assignment, submissions: Sequence[int], version: int) -> None:
    """Is called before the grades of these submissions are released. Raises LmsError UNCHECKED_PAPERS."""
    if version < CHECKED_PAPERS_VERSION or not assignment.on_paper:
        return
    if students := students_with_doubtful_pages(submissions):
        id_ = ids.ASSIGNMENT.id(assignment.number)
        raise lms_error("UNCHECKED_PAPERS", assignment=id_, count=len(students))


def students_with_doubtful_pages(submissions: Sequence[int]) -> list[str]:
    """Where a page is missing or does not fit, the split may have joined the pages of two students."""
    rows = Paper.select(Paper.student, Paper.pages).where(among(Paper.submission, submissions))
    papers = ((student, lms.Paper.FromString(pages)) for student, pages in tuples(rows))
    return sorted(
        student
        for student, paper in papers
        if student
        and not paper.checked
        and any(not each.scan or each.finding not in _SURE for each in paper.pages)
    )
