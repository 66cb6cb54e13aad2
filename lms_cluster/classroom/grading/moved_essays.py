"""Graders know an essay by its number, which changes when a quiz gets another order."""

from collections.abc import Collection

from peewee import Case

from lms_cluster.classroom.grading.working_copies import current_sheets, load_copies
from lms_cluster.classroom.quiz_content.essays import essay_name
from lms_cluster.classroom.standing.mark_points import amounts
from lms_cluster.classroom.standing.partly_graded import saved_part_names
from lms_cluster.classroom.standing.sheets import split_feedback
from lms_cluster.classroom.standing.stored_grades import newest_grades, stored_marks
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import Comment, Deduction
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import values


def move_comments(assignment: Assignment, before: lms.NewQuiz, after: lms.NewQuiz) -> None:
    """Comments follow the question with the same text. A version of a grade never changes, so a question that
    is named on somebody's work cannot move. Raises LmsError INVALID_FIELD."""
    texts = [each.text for each in after.questions]
    names = {
        essay_name(place): essay_name(texts.index(each.text))
        for place, each in enumerate(before.questions)
        if (each.essay or each.short_text)
        and each.text in texts
        and each.text not in texts[place : place + 1]
    }
    if not names:
        return
    if used := names.keys() & _named_on_work(assignment, names):
        raise invalid_field("quiz", "ESSAYS_IN_USE", parts=", ".join(sorted(used)))
    comments = Comment.select(Comment.number).where(Comment.assignment == assignment)
    moved = Deduction.update(criterion=Case(Deduction.criterion, list(names.items()), Deduction.criterion))
    moved.where(Deduction.comment.in_(comments)).execute()


def _named_on_work(assignment: Assignment, parts: Collection[str]) -> set[str]:
    of_quiz = Submission.assignment == assignment
    saved = GradedPart.select(GradedPart.part).join(Submission).where(of_quiz)
    names = saved_part_names(assignment) | set(values(saved.where(GradedPart.adjustment != 0)))
    in_a_row = Submission.number.in_(saved.select(GradedPart.submission))
    grades = {*newest_grades(in_a_row).values(), *newest_grades(in_a_row, released=True).values()}
    names.update(name for grade in grades for name in split_feedback(grade.feedback, parts))
    stored = stored_marks((grade.submission, grade.version) for grade in grades)
    marks = [lms.Mark.FromString(content) for each in stored.values() for _, content in each.rows]
    names.update(name for mark in marks for name in mark.parts)
    copies = load_copies(values(Submission.select(Submission.number).where(of_quiz)))
    for sheet in current_sheets(parts, *(each.current for each in copies.values())):
        names.update(each.part for each in sheet.entries())
        marks += sheet.marks.values()
    return names | {name for mark in marks for name, _ in amounts(mark.comment)}
