"""The ways from a grade to the work with its comments, and what the panel and the PDF both say about it."""

from dataclasses import replace

from bot.client import Grade, Mark
from bot.core.i18n import N_, _
from bot.core.messages import Button, Document
from bot.core.phrases import format_points
from bot.replies import button
from bot.replies.grade_lines import grade_points, grade_score, other_points
from bot.replies.mark_lines import amounts, signed

DRAFT = N_("This grade is a draft. The student does not see it yet.")


def commented_document(grade: Grade | None) -> Document | None:
    """Returns None unless a comment has a place."""
    if grade is None or not any(mark.places for mark in grade.marks):
        return None
    return Document(grade.id, f"{grade.version} {grade.released}", label=_("Open the work with comments"))


def document_at(grade: Grade, mark: Mark) -> Document | None:
    """Returns the work, opened at the first place of the mark, or None if that has no place."""
    if mark.places and (document := commented_document(grade)):
        return replace(document, mark=mark.id, label=_("Show it in the work"))
    return None


def commented_pdf_buttons(grade: Grade | None) -> list[Button]:
    if document := commented_document(grade):
        return [button(_("PDF with comments"), "submissions", document.item, "comments=yes")]
    return []


def sum_rows(grade: Grade) -> list[tuple[str, str]]:
    """Returns labels and amounts. The last row is the score, which is the sum of the others."""
    if grade.excused or grade.ended or not grade.marks:
        return [(_("Score"), grade_points(grade))]
    changes = [amount for mark in grade.marks for _criterion, amount in amounts(mark.comment)]
    of_marks = (
        (_("Deductions"), sum(each for each in changes if each < 0)),
        (_("Bonuses"), sum(each for each in changes if each > 0)),
    )
    return [
        (_("Maximum"), format_points(grade.maximum)),
        *((label, signed(amount)) for label, amount in of_marks if amount),
        *other_points(grade),
        *([(_("Late penalty"), signed(-grade.deducted_hundredths))] if grade.deducted_hundredths else []),
        (_("Score"), grade_score(grade)),
    ]
