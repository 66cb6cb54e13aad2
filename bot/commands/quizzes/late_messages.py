"""Decides whether a plain message after the end of an attempt was written for it. The nodes know when the
attempt ended, but only the chat knows what the student has done since.

    the text was sent                     it reads as an answer      it reads as a request
    before the end                        an answer                  an answer
    just after it, as the first message   a late answer              the student chooses
    just after it, after another message  the student chooses        a new message
    later, as the first or a long one     refused as too late        a new message
    later, otherwise                      a new message              a new message

"Just after" is within LAST_MESSAGE_MS. Without a time limit the nodes take no text from after the close, so
nobody is asked. A button or a reply names its question, so it always goes to the nodes.
"""

from enum import Enum, auto

from bot.chat import Chat
from bot.client import Quiz
from bot.core.declarations.understanding import Sense
from bot.core.dispatch.distress import ESSAY_CHARACTERS_MIN
from bot.core.dispatch.readings import VERY_SURE
from bot.core.parsing.vocabulary import begins_as_question
from documents.language.typed_text import ends_with_question_mark
from protos.limits import LAST_MESSAGE_MS


class Purpose(Enum):
    ANSWER = auto()
    """The nodes decide whether they still take it."""
    UNCLEAR = auto()
    """The student is asked."""
    OTHER = auto()


def end_before_message(chat: Chat, quiz: Quiz, attempt: int) -> float | None:
    """Returns the end of the attempt as a Unix time, if the message was sent after it."""
    end = quiz.ended_at if attempt == quiz.attempt else quiz.previous_ended_at
    return end.timestamp() if end and end.timestamp() < _sent_at(chat) else None


def has_long_ended(chat: Chat, quiz: Quiz, attempt: int) -> bool:
    """Whether the message was sent too long after the attempt's end to have been on its way."""
    end = end_before_message(chat, quiz, attempt)
    return end is not None and not _is_recent(chat, quiz, end)


def _is_recent(chat: Chat, quiz: Quiz, end: float) -> bool:
    """The nodes' clock counts too, because the bot's can be ahead."""
    return quiz.has_just_ended or _sent_at(chat) <= end + LAST_MESSAGE_MS / 1000


async def purpose_of(
    chat: Chat, quiz: Quiz, attempt: int, text: str, *, takes_text: bool = True, sent_again: bool = False
) -> Purpose:
    """`sent_again`: the open prompt asks for a text that was lost, so the time counts from that prompt."""
    sent_at, prompt = _sent_at(chat), chat.prompts[-1]
    asked_at = max(prompt.shown_at, prompt.changed_at) if prompt.call else 0.0
    end = asked_at if sent_again else end_before_message(chat, quiz, attempt)
    if end is None or chat.incoming.reply_to:
        return Purpose.ANSWER
    is_recent = _is_recent(chat, quiz, end)
    # Messages that have waited for the bot were all sent before its first reply.
    has_moved_on = max(end, asked_at) < chat.before.active_at <= sent_at
    if not takes_text:
        return Purpose.ANSWER if is_recent and not has_moved_on else Purpose.OTHER
    is_request = await _is_request(chat, text)
    is_late_paragraph = not is_recent and len(text) >= ESSAY_CHARACTERS_MIN  # the tutor must not get it
    if not is_request and (is_late_paragraph or not has_moved_on):
        return Purpose.UNCLEAR if sent_again and not is_recent else Purpose.ANSWER
    if not is_recent or (is_request and has_moved_on):
        return Purpose.OTHER
    if quiz.limit_seconds or sent_again:
        return Purpose.UNCLEAR
    # Without a time limit the nodes refuse the text, so a question would be needless.
    return Purpose.OTHER if is_request else Purpose.ANSWER


def _sent_at(chat: Chat) -> float:
    return chat.options.times.made_at or chat.incoming.first_sent_at or chat.calendar.now().timestamp()


async def _is_request(chat: Chat, text: str) -> bool:
    """Whether the text reads as a question, a command or small talk."""
    if len(text) >= ESSAY_CHARACTERS_MIN:
        return ends_with_question_mark(text)
    if ends_with_question_mark(text) or begins_as_question(text):
        return True
    understanding = chat.registry.understanding
    reading = await understanding.read(chat, text) if understanding else None
    if reading is None or reading.sense not in {Sense.COMMAND, Sense.REMARK}:
        return False
    return reading.probability >= VERY_SURE  # a short answer can sound like a request, and would be lost
