"""Asks whether a message is an answer to a quiz. Until the student decides, the nodes have only its digest,
so it keeps its time, and no grader reads it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256

from bot.chat import Chat
from bot.client import Assignment, LmsError, Quiz
from bot.commands.assignments import sent_earlier
from bot.commands.quizzes.text_answers import (
    LETTER_COMMANDS,
    PRIVATE_COMMANDS,
    UNDECIDED,
    answer_call,
    as_stored,
    excerpt,
    meanings,
    other_meanings,
)
from bot.core import phrases
from bot.core.command import KEEPS_TEXT
from bot.core.distress import ESSAY_CHARACTERS_MIN, PERSONAL
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.plain_messages import SURE, VERY_SURE, WORK_CHARACTERS_MIN
from bot.core.richtext import lines
from bot.core.understanding import Reading, Sense
from bot.core.vocabulary import is_short
from protos.limits import QUESTION_CHARACTERS_MAX

USE = "use"
"""The choice that makes the message an answer. The others are the keys of its meanings."""
PROSE_WORDS_MIN = 5
_ASKS = re.compile(r"(?:wh(?:at|y|o|ich)|how|explain|define|was|warum|wer|wie|welche\w?|erkläre?)\b", re.I)


def may_be_work(chat: Chat, reading: Reading) -> bool:
    """For a message for which the chat has no open question."""
    is_brief = is_short(chat.incoming.text.strip())
    if reading.sense is Sense.COMMAND:
        return not is_brief or reading.command in LETTER_COMMANDS
    is_question = is_brief and chat.incoming.ends_with_question_mark
    return reading.sense in {Sense.QUESTION, Sense.UNCLEAR} and not is_question


async def open_question(chat: Chat, assignments: Sequence[Assignment], reading: Reading) -> str:
    """The call for a question of these quizzes that may wait for the message, and of which the chat knows
    nothing: it was shown on another device, by another bot, or in an earlier session."""
    text, now = chat.incoming.text.strip(), chat.calendar.now()
    sent = sent_earlier.sent_time(chat.incoming.sent_at, chat.calendar) or now
    # The nodes do not know who has seen a first question, so any statement may be for one.
    asks = reading.sense is Sense.COMMAND or chat.incoming.ends_with_question_mark
    is_statement = len(text) >= ESSAY_CHARACTERS_MIN or not (asks or (is_short(text) and _ASKS.match(text)))
    is_prose = is_statement and (len(text.split()) >= PROSE_WORDS_MIN or text.endswith("."))
    found: list[tuple[int, str]] = []
    for assignment in assignments:
        is_delayed = assignment.closed_after(sent)
        if not assignment.can_hand_in and not is_delayed:
            continue
        quiz = await chat.lms.quiz(assignment.id)
        is_begun, attempt = not quiz.finished and bool(quiz.answers or quiz.drafts), quiz.attempt
        place = quiz.drafts[-1].question if quiz.drafts else quiz.next_question or 0
        if is_delayed and quiz.finished:
            parts = (await chat.lms.submission(quiz.submission_id)).essay_attempt
            if not (parts and parts.unconfirmed):
                continue
            is_begun, attempt, place = True, attempt - 1, parts.unconfirmed[0]
        for question in quiz.questions[place : place + 1]:
            may_begin = question.essay and is_prose if quiz.finished else is_statement
            if question.takes_text and (is_begun or may_begin):
                call = f"{answer_call(assignment, place, attempt)}:draft={UNDECIDED}{KEEPS_TEXT}"
                found.append((is_begun + (not quiz.finished), call))
    return max(found, key=lambda each: each[0])[1] if found else ""


async def may_be_letter(chat: Chat, text: str, *, is_essay: bool) -> bool:
    """Whether a message below a question may be for an instructor, so graders must not read it unasked."""
    understanding = chat.registry.understanding
    if chat.was_held or chat.incoming.press or (is_essay and len(text) >= WORK_CHARACTERS_MIN):
        return False
    reading = await understanding.read(chat, text) if understanding else None
    # One word, such as "extension", is more often an answer.
    if reading is None or reading.sense is not Sense.COMMAND or len(text.split()) < 2:
        return False
    is_long = is_essay and len(text) >= ESSAY_CHARACTERS_MIN
    commands, floor = (PRIVATE_COMMANDS, VERY_SURE) if is_long else (LETTER_COMMANDS, SURE)
    return reading.command in commands and reading.probability >= floor


async def ask(chat: Chat, quiz: Quiz, asked: Sequence[int], text: str) -> Reply:
    await _note(chat, quiz, asked, text)
    doubt = _(
        "Not saved yet: this message may be for question {number} of {quiz}, or mean something else. Graders "
        "can read it only if you press the first button.",
        number=asked[0] + 1,
        quiz=phrases.item_label(quiz.id, quiz.title),
    )
    is_new = quiz.finished and asked[1] == quiz.attempt
    labels = {USE: _("Use it for a new attempt") if is_new else _("Use it for the quiz")}
    labels |= {key: each.label for key, each in (await meanings(chat, text)).items()}
    return Reply(lines(doubt), tuple((each,) for each in chat.choices(labels, {"answer": text})))


async def use_otherwise(chat: Chat, quiz: Quiz, asked: Sequence[int], text: str, choice: str) -> Reply:
    await _note(chat, quiz, asked, text, remove=True)
    reply = Reply(lines(_("That message is not part of your answer.")))
    if meaning := (await meanings(chat, text)).get(choice):
        chat.follow(meaning)
        return reply
    return replace(reply.with_line(_("Please send your request again.")), refused=True)


async def already_saved(chat: Chat, assignment: Assignment, quiz: Quiz, place: int, text: str) -> Reply:
    """For a text whose question has got its final answer meanwhile."""
    labels, words = {}, {"answer": text}
    if (following := quiz.next_question) is not None:
        labels[USE] = _("Use it for question {number}", number=following + 1)
        words["question"] = f"{following + 1}/{quiz.attempt}/{assignment.version}"
    labels |= {key: each.label for key, each in (await other_meanings(chat, text)).items()}
    buttons = chat.choices(labels, words)
    shown = [
        _(
            "You have already saved your answer to question {number}, perhaps in another tab or on another "
            "device. So I could not add “{text}”.",
            number=place + 1,
            text=excerpt(text),
        ),
        _("I have not used this message. /quiz shows where you are, and /cancel leaves the quiz."),
    ]
    if len(text) <= QUESTION_CHARACTERS_MAX:
        buttons.append(chat.instead(_("Send it to an instructor"), PERSONAL, {"text": text}))
    else:
        shown.append(_("With /personal you can send it to an instructor as a file."))
    return Reply(lines(*shown), tuple((each,) for each in buttons), refused=True)


async def _note(chat: Chat, quiz: Quiz, asked: Sequence[int], text: str, *, remove: bool = False) -> None:
    place, attempt, *shown = asked
    with suppress(LmsError):  # the student must be able to choose, also if the quiz takes no more texts
        await chat.lms.answer_quiz(
            f"{chat.request_id}-undecided",
            quiz.id,
            attempt,
            place,
            version=shown[0] if shown else None,
            draft=True,
            remove_draft=remove,
            undecided_sha256=sha256(as_stored(quiz, place, text).encode()).hexdigest(),
        )
