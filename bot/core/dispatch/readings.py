"""Reads a plain message, and judges whether it is a request of its own."""

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.understanding import Reading, Sense
from bot.core.i18n import N_, _
from bot.core.messages import UNDO, Incoming
from bot.core.parsing.vocabulary import is_short, is_undo_label
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.recent import needs_whole_list, with_whole_list
from documents.language.scripts import word_count

NO_UNDO = N_(
    "This cannot be undone. To replace a submission, hand in again. For anything else, ask your instructor."
)

SURE = 0.7
"""A reading needs this probability to interrupt a dialog or a quiz."""
VERY_SURE = 0.9
"""A reading needs this probability if the message may be a part of the user's work."""
WORK_CHARACTERS_MIN = 1_000
"""A longer message may be work to hand in."""


async def read(chat: ChatConversation, line: str, dialog: Dialog | None = None) -> Reading | None:
    """With a dialog, the line may answer or correct that."""
    understanding = chat.registry.understanding
    if not (understanding and line):
        return None
    if is_undo_label(line) and chat.signed_in:
        return _undo_reading(chat)
    reading = await understanding.read(chat, line, dialog)
    if reading and needs_whole_list(chat.memory, reading):
        chat.memory = await with_whole_list(chat.memory, hides_names=chat.hides_names)
        return await understanding.read(chat, line, dialog)
    return reading


def _undo_reading(chat: ChatConversation) -> Reading:
    """The word on the button needs no model, also not for a user who has no such button."""
    if chat.roles & chat.registry.commands[UNDO].roles:
        return Reading(Sense.COMMAND, 1.0, UNDO, _("Undo"), UNDO)
    return Reading(Sense.REMARK, 1.0, UNDO, str(NO_UNDO))


def stands_alone(incoming: Incoming, reading: Reading, line: str, takes_text: bool) -> bool:
    """Whether the line is a request of its own, not a wrong answer. With `takes_text`, any sentence could be
    an answer."""
    if reading.sense in {Sense.QUESTION, Sense.UNCLEAR}:
        is_likely = reading.probability >= 0.5 and word_count(line) > 2 and not takes_text
        return incoming.ends_with_question_mark or is_likely
    if reading.sense is Sense.COMMAND:
        is_sure = reading.probability >= SURE or incoming.ends_with_question_mark
        return bool(reading.intent) and is_sure and (" " in line or line.isalpha())
    return reading.sense in {Sense.REMARK, Sense.CANCEL, Sense.SECRET} and reading.probability >= SURE


def may_be_work(incoming: Incoming, line: str) -> bool:
    """Whether the line is a sentence, or a long text that is no question."""
    return line.endswith(".") or not (is_short(line) or incoming.ends_with_question_mark)


def may_mean(reading: Reading, command: Command) -> bool:
    """Whether an unclear message most likely means the command, whose button would replace the dialog."""
    return reading.sense is Sense.UNCLEAR and [each.command for each in reading.others[:1]] == [command.name]
