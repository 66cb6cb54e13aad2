"""Shows a student the earlier messages that would reach the instructors with a question. The tutor only
guesses which messages belong together, so the student can leave them out."""

from bot.chat import Chat
from bot.client import LmsError, Rating, Thread
from bot.commands.questions.suggestions import before_handover
from bot.core.declarations.confirmation import Card
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.richtext import Text, plain, quote
from bot.core.turn import repeatable
from bot.replies import card

ALONE, WITH_CONVERSATION = "alone", "with_conversation"
"""The prepared input of a command that passes a question on."""


async def own_question(chat: Chat, query_id: str) -> Thread | None:
    """Returns None if the student has asked the tutor no such question. The write then explains why."""
    try:
        return await chat.lms.tutor_turn(query_id)
    except LmsError as error:
        if error.code != "NOT_FOUND":
            raise
        return None


def earlier_lines(thread: Thread) -> list[Text]:
    """Empty if there are no earlier messages, or the instructors have them already or never get them."""
    is_passed_on = thread.with_instructors or thread.tutor.rating is Rating.WRONG
    if not thread.tutor.earlier or is_passed_on or thread.tutor.is_about_feedback:
        return []
    heading = plain(_("They also get these earlier messages, with the tutor's replies:"))
    return [heading, *(quote(turn.text) for turn in thread.tutor.earlier)]


def alone_button(chat: Chat) -> Button:
    return repeatable.again(chat, _("Send without the earlier messages"), ALONE)


async def handover_card(chat: Chat, thread: Thread, added: str = "") -> Card | None:
    """Returns None if there are neither earlier messages nor similar threads."""
    earlier, similar = earlier_lines(thread), await before_handover(chat, thread)
    headline = _("Send this to the instructors without your name?")
    details = [*map(quote, filter(None, (thread.question.text, added))), *earlier, *similar]
    if not earlier:
        return Card(card(headline, *details), ALONE) if similar else None
    return Card(card(headline, *details, buttons=[alone_button(chat)]), WITH_CONVERSATION)
