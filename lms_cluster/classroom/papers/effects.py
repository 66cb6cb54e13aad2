"""The effects of correcting scanned exams."""

from collections.abc import Iterator

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.papers.matching import losing_their_students, paper_as_seen
from lms_cluster.classroom.standing.stored_grades import grades_of
from protos import lms_pb2 as lms


@effects_of("match_paper")
def _match_paper_effects(data: lms.NewPaperMatch, context: ApplyContext) -> Iterator[Effect]:
    for paper in losing_their_students(paper_as_seen(data.id, data.seen_sha256), data.student):
        if paper.student_id == data.student:
            yield Effect("REPLACES_PAPER", paper.number, student=data.student)
        if any(each.released_ms for each in grades_of([paper.submission_id or 0])):
            yield Effect("TAKES_PAPER_BACK", student=paper.student_id or "")


@effects_of("change_papers")
def _change_papers_effects(data: lms.NewPaperChange, context: ApplyContext) -> Iterator[Effect]:
    for sent in data.papers:
        if not sent.pages and paper_as_seen(sent.id, sent.seen_sha256).submission_id:
            yield Effect("DELETES_MARKED_PAPER")
