"""A student picks a comment of their grade, to contest it or to ask the tutor about it."""

from bot import arguments
from bot.chat import Chat
from bot.client import Grade, Mark, Tutoring, TutorPolicy
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.richtext import quote
from bot.replies import button, card
from bot.replies.commented_work import commented_pdf_buttons, document_at
from bot.replies.mark_lines import comment_label, comment_line, place_texts

MARK_ID_CHARACTERS_MAX = 30
DEDUCTION = ButtonOption("deduction", arguments.bounded(MARK_ID_CHARACTERS_MAX))


async def own_mark(chat: Chat, assignment_id: str, mark_id: str) -> tuple[Grade, Mark]:
    """Finds the mark in the grade that counts. Raises BadValue if that does not have it."""
    counting = [
        each for each in await chat.lms.get_all(Grade, assignment_id=assignment_id) if not each.outdone
    ][-1:]
    for grade in counting:
        for mark in grade.marks:
            if mark.id.upper() == mark_id.upper():
                return grade, mark
    raise BadValue(
        _(
            "Your grade for {assignment} does not have this comment. The current grade is in /grades.",
            assignment=phrases.item_label(assignment_id),
        )
    )


def mark_button(grade: Grade, mark: Mark) -> Button:
    return button(comment_label(mark.comment), "grades", grade.assignment_id, f"deduction={mark.id}")


async def mark_card(chat: Chat, assignment_id: str, mark_id: str) -> Reply:
    grade, mark = await own_mark(chat, assignment_id, mark_id)
    chat.opened_id = grade.id
    has_tutor = (await chat.lms.get_only(Tutoring)).policy is not TutorPolicy.OFF
    request = button(_("Request a regrade of it"), "regrade", assignment_id, f"deduction={mark.id}")
    ask = button(_("Ask the tutor about it"), "ask", "tutor", f"deduction={assignment_id}/{mark.id}")
    return card(
        _("A comment on your work for {assignment}", assignment=grade.assignment_label),
        quote(comment_line(mark.comment)),
        facts((_("Where"), "; ".join([*mark.parts, *place_texts(mark)]))),
        buttons=[
            *([ask.primary] if has_tutor else []),
            *([] if grade.regrade_closed else [request]),
            button(_("The whole grade"), "grades", assignment_id),
            *(commented_pdf_buttons(grade) if mark.places else []),
        ],
        document=document_at(grade, mark),
    )
