"""What graders have entered follows a paper to another student, and its pages to their new positions."""

from peewee import ModelSelect

from lms_cluster.classroom.grading.working_copies import load_copies, store_copies
from protos import lms_pb2 as lms
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import FeedbackFile, GradeVersion, Regrade, RegradeMark, RubricScore
from storage.state.models.grading_queue import ChosenComment
from storage.state.models.papers import Paper
from storage.state.models.working_copies import GradedPart, WorkingCopy

GRADING = (GradeMark, RubricScore, FeedbackFile, GradeVersion, WorkingCopy, GradedPart, ChosenComment)
_PAGE_SIZE = 10_000


def holding_marks() -> ModelSelect[Paper]:
    """Selects the submissions of wrong matches whose marks wait for the right student."""
    return Paper.select(Paper.submission).where(Paper.student.is_null(), Paper.submission.is_null(False))


def has_grading(submission: int) -> bool:
    return any(table.select().where(table.submission == submission).exists() for table in GRADING)


def move_grading(source: int, target: int) -> None:
    for table in GRADING:
        table.update(submission=target).where(table.submission == source).execute()


def delete_grading(submission: int) -> None:
    for table in GRADING:
        table.delete().where(table.submission == submission).execute()


def move_places(submission: int, paper: lms.NewPaper) -> None:
    """A mark whose page has left the paper keeps its words and points."""
    in_grades = GradeMark.select().where(GradeMark.submission == submission)
    in_requests = RegradeMark.select().join(Regrade).where(Regrade.submission == submission)
    rows: list[GradeMark | RegradeMark] = [*in_grades, *in_requests]
    for row in rows:
        _follow(mark := lms.Mark.FromString(row.content), paper)
        row.content = mark.SerializeToString(deterministic=True)
        row.save()
    copies = load_copies([submission])
    for copy in copies.values():
        for entry in (*copy.saved, *copy.current):
            _follow(entry.mark, paper)
    store_copies(copies)


def _follow(mark: lms.Mark, paper: lms.NewPaper) -> None:
    moves = {
        each.earlier_page: (at, each.turns) for at, each in enumerate(paper.pages, 1) if each.earlier_page
    }
    for index, place in reversed(list(enumerate(mark.places))):
        if place.page not in moves:
            del mark.places[index]
            continue
        place.sha256, (place.page, turns) = paper.sha256, moves[place.page]
        for _ in range(turns % 4):
            place.x, place.y = _PAGE_SIZE - place.y - place.height, place.x
            place.width, place.height = place.height, place.width
