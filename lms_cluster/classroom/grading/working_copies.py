"""Stores working copies. ChosenComment is their index by comment."""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.grading.comments import comment_messages
from lms_cluster.classroom.standing.mark_lines import whole_feedback
from lms_cluster.classroom.standing.markings import markings
from lms_cluster.classroom.standing.sheets import WHOLE, GradingSheet, joined_feedback, part_for
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from protos import lms_pb2 as lms
from protos.command_pb2 import SheetEntry, StoredSheets
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.grading import GradeVersion
from storage.state.models.grading_queue import ChosenComment, Comment
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import WorkingCopy
from storage.state.sets import among, delete_rows, insert_rows, values

_copies = CompiledSelect(WorkingCopy.select().where(WorkingCopy.submission.in_(LIST_PARAMETER)))
_chosen = CompiledSelect(
    ChosenComment.select().where(ChosenComment.submission.in_(LIST_PARAMETER)).order_by(ChosenComment.comment)
)
_later = Submission.alias()
_ungraded = (
    WorkingCopy.select(Submission.number, Submission.assignment, Submission.student, WorkingCopy.content)
    .join(Submission)
    .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(LIST_PARAMETER))
    .where(Submission.set_aside_attempt == 0)
    .where(~fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == Submission.number)))
)
_later_attempts = _later.select().where(
    _later.assignment == Submission.assignment,
    _later.student == Submission.student,
    _later.attempt > Submission.attempt,
)
_newest_ungraded = CompiledSelect(_ungraded.where(~fn.EXISTS(_later_attempts)))
_earlier_ungraded = CompiledSelect(_ungraded.where(Submission.attempt < PARAMETER))


def load_copies(submissions: Collection[int]) -> dict[int, StoredSheets]:
    """Comments that were chosen before rules 12 are a working copy too."""
    copies = {number: StoredSheets.FromString(content) for number, content in _copies.tuples([*submissions])}
    for number, comment in _chosen.tuples([each for each in submissions if each not in copies]):
        copies.setdefault(number, StoredSheets()).current.add(mark=lms.Mark(id=ids.COMMENT.id(comment)))
    return copies


def store_copies(copies: Mapping[int, StoredSheets | None]) -> None:
    """Stores only the ids of reusable comments, so a working copy follows their words and points."""
    rows, chosen = [], set()
    for number, copy in sorted(copies.items()):
        if copy is not None:
            for entry in (*copy.saved, *copy.current):
                if comment := ids.COMMENT.number(entry.mark.id):
                    entry.mark.ClearField("comment")
                    chosen.add((number, comment))
            rows.append((number, copy.SerializeToString(deterministic=True)))
    for table in (WorkingCopy, ChosenComment):
        delete_rows([table.submission], [(number,) for number in sorted(copies)])
    insert_rows([WorkingCopy.submission, WorkingCopy.content], rows)
    insert_rows([ChosenComment.submission, ChosenComment.comment], sorted(chosen))


def keep_as_unsaved(grades: Collection[StoredGrade]) -> None:
    """For grades that are about to be deleted: their feedback and comments wait for the next grader."""
    marked = markings((each.submission, each.version) for each in grades)
    edited, copies = with_unsaved_changes([each.submission for each in grades]), {}
    for grade in grades:
        marking = marked.get((grade.submission, grade.version))
        entries = [SheetEntry(mark=mark) for mark in marking.marks] if marking else []
        entries += [SheetEntry(feedback=grade.feedback)] if grade.feedback else []
        if entries and grade.submission not in edited:
            copies[grade.submission] = StoredSheets(current=entries)
    store_copies(copies)


def current_sheets(parts: Collection[str], *stored: Iterable[SheetEntry]) -> list[GradingSheet]:
    """Returns the sheets with today's comments and parts. The words for a part that no longer exists go to
    the whole, and its adjustment ends."""
    sheets = [[SheetEntry.FromString(each.SerializeToString()) for each in entries] for entries in stored]
    entries = [each for sheet in sheets for each in sheet]
    numbers = sorted(filter(None, {ids.COMMENT.number(each.mark.id) for each in entries}))
    found = comment_messages(Comment.select().where(among(Comment.number, numbers))) if numbers else []
    comments = {each.id: each for each in found}
    for each in entries:
        if each.HasField("mark"):
            if each.mark.id in comments:
                each.mark.comment.CopyFrom(comments[each.mark.id])
            each.part = part_for(each.mark.comment, each.part, parts)
        elif each.part not in (WHOLE, *parts):
            each.CopyFrom(SheetEntry(feedback=each.feedback and f"{each.part}: {each.feedback}"))
    return [GradingSheet.of(each) for each in sheets]


def replace_comment(old: int, new: int | None) -> None:
    """Merges or deletes a comment in all working copies."""
    copies = load_copies(values(ChosenComment.select(ChosenComment.submission).filter(comment=old)))
    for copy in copies.values():
        for entries in (copy.saved, copy.current):
            for entry in [each for each in entries if each.mark.id == ids.COMMENT.id(old)]:
                if new is None:
                    entries.remove(entry)
                else:
                    entry.mark.id = ids.COMMENT.id(new)
    store_copies(copies)


def _with_entries(ungraded: Iterable[Any]) -> list[tuple[int, int, str]]:
    """Returns the number, assignment and student of the submissions for which graders have entered
    something, the oldest first."""
    return [row[:3] for row in sorted(ungraded) if StoredSheets.FromString(row[3]).current]


def students_with_marks(work: Collection[tuple[int, str]]) -> list[str]:
    """`work` has assignment numbers with usernames. Returns the students whose newest attempt has marks or
    feedback, but no grade."""
    assignments, students = {number for number, _ in work}, {student for _, student in work}
    rows = _with_entries(_newest_ungraded.tuples(list(assignments), list(students)))
    return sorted({student for _, assignment, student in rows if (assignment, student) in work})


def with_unsaved_changes(graded: Collection[int]) -> set[int]:
    """Returns those of the submissions for which graders have entered something that their grade lacks."""
    return {
        number
        for number, copy in load_copies(graded).items()
        if GradingSheet.of(copy.current)
        != GradingSheet.of(copy.saved if copy.HasField("grade_adjustment") else ())
    }


def earlier_feedback(submission: Submission, parts: Collection[str]) -> str:
    """Returns what graders had written for an attempt that this one has replaced before it got a grade."""
    if submission.attempt < 2 or submission.assignment.best_attempt:
        return ""
    earlier = _earlier_ungraded.tuples(
        [submission.assignment_id], [submission.student_id], submission.attempt
    )
    for number, *_ in _with_entries(earlier)[-1:]:
        (sheet,) = current_sheets(parts, load_copies([number])[number].current)
        text = joined_feedback(sheet.feedback, parts)
        return whole_feedback(lms.Grade(marks=sheet.all_marks(), own_feedback=text))
    return ""
