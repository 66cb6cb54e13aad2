"""Asks whether a message is an answer to a quiz. Until the student decides, the nodes have only its digest,
so it keeps its time, and no grader reads it."""

import hmac
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256

from bot.chat import Chat
from bot.client import Assignment, LmsError, NewQuizAnswer, OpenQuestion, Quiz
from bot.commands.assignments import sent_earlier
from bot.commands.quizzes.late_messages import Purpose, end_before_message, has_long_ended, purpose_of
from bot.commands.quizzes.text_answers import (
    AGAIN,
    LETTER_COMMANDS,
    PRIVATE_COMMANDS,
    UNDECIDED,
    answer_call,
    as_stored,
    meanings,
    other_meanings,
)
from bot.content.quiz_formats.display import excerpt
from bot.core import phrases
from bot.core.declarations.listeners import KEEPS_TEXT
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dispatch.distress import ESSAY_CHARACTERS_MIN, PERSONAL
from bot.core.dispatch.readings import SURE, VERY_SURE, WORK_CHARACTERS_MIN
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.parsing.vocabulary import begins_as_question, is_short
from bot.core.richtext import lines
from bot.core.turn import repeatable
from bot.core.turn.dialog_steps import request_id_of
from bot.replies import button
from bot.replies.quiz_rules import own_quiz
from protos.limits import QUESTION_CHARACTERS_MAX

AWAY_SECONDS = 3600.0
"""After so long without a message, a student is no longer writing an answer."""
USE = "use"
"""The choice that makes the message an answer. The others are the keys of its meanings."""


async def note_shown(
    chat: Chat, assignment: Assignment, quiz: Quiz, place: int, *, in_page: bool = False
) -> None:
    """Call it before a question for a text is shown. Whatever then keeps the text from the nodes, they know
    that there may be one. A page has a field for the text, so no chat waits for it."""
    version, left = assignment.version, in_page and (quiz.settings.tutor_allowed or not quiz.limit_seconds)
    if quiz.open_question == OpenQuestion(attempt=quiz.attempt, question=place, version=version, left=left):
        return
    request_id = f"{chat.request_id}-shown{place}"
    await chat.lms.post(
        request_id,
        NewQuizAnswer(
            assignment_id=quiz.id,
            attempt=quiz.attempt,
            question=place,
            version=version,
            shown=True,
            left=left,
        ),
    )


async def leave(chat: Chat, quiz: Quiz) -> None:
    """Tells all chats of the student that no message is expected for the open question."""
    if (shown := quiz.open_question) is None or shown.left:
        return
    with suppress(LmsError):  # the quiz can have closed, and this chat knows it without the nodes
        await chat.lms.post(
            f"{request_id_of(chat.incoming)}-{quiz.id}-left",
            NewQuizAnswer(
                assignment_id=quiz.id,
                attempt=shown.attempt,
                question=shown.question,
                version=shown.version,
                shown=True,
                left=True,
            ),
        )


def asks_something_else(chat: Chat) -> bool:
    """For a message below a question that waits for a text: whether it is a question of a student who has
    done something else since, or has been away."""
    prompt, text = chat.prompts[-1], chat.incoming.text.strip()
    asks = chat.incoming.ends_with_question_mark or (
        begins_as_question(text) and is_short(text) and text[-1] != "."
    )
    if not (prompt.call and asks and len(text.split()) > 2 and len(text) < ESSAY_CHARACTERS_MIN):
        return False
    asked_at = max(prompt.shown_at, prompt.changed_at)
    is_late = (chat.incoming.sent_at or chat.calendar.now().timestamp()) > asked_at + AWAY_SECONDS
    return bool(asked_at) and (is_late or chat.before.active_at > asked_at)


def _is_left(chat: Chat, assignment: Assignment, shown: OpenQuestion) -> bool:
    """The student has also left if this chat has asked the question, and no longer waits for the text.
    Under a time limit, it can be the clock that has ended the wait."""
    call = answer_call(assignment, shown.question, shown.attempt, shown.version) + ":"
    may_wait = chat.incoming.reply_to or chat.expected.startswith(call)
    has_asked = not assignment.limit_minutes and any(each.call.startswith(call) for each in chat.prompts)
    return not may_wait and (shown.left or has_asked)


def _is_prose(chat: Chat) -> bool:
    """Whether the message is a paragraph or a statement, which may still be for a quiz that was left."""
    text = chat.incoming.text.strip()
    is_statement = text.endswith(".") and not begins_as_question(text)
    return is_statement or (len(text) >= ESSAY_CHARACTERS_MIN and not chat.incoming.ends_with_question_mark)


def may_be_work(chat: Chat, reading: Reading) -> bool:
    """For a message for which the chat has no open question."""
    if reading.sense is Sense.COMMAND:
        text = chat.incoming.text.strip()
        is_verbatim = text.startswith("`") and text.endswith("`")
        is_doubtful = reading.probability < VERY_SURE or reading.command in LETTER_COMMANDS
        return is_verbatim or not is_short(text) or is_doubtful
    return reading.sense in {Sense.QUESTION, Sense.UNCLEAR}


async def open_question(chat: Chat, assignments: Sequence[Assignment]) -> str:
    """The call for a question of these quizzes that may wait for the message, and of which the chat knows
    nothing: it was shown on another device, by another bot, or in an earlier session."""
    if not (found := await _open_questions(chat, assignments)):
        return ""
    assignment, _quiz, shown = max(found, key=lambda each: bool(each[1].drafts))
    return _call(assignment, shown, UNDECIDED)


async def note_held(chat: Chat, assignments: Sequence[Assignment], text: str) -> None:
    """The note does not say why the core holds the message."""
    chat = chat.made_at(chat.incoming.sent_at)
    for _assignment, quiz, shown in await _open_questions(chat, assignments):
        await _note(chat, quiz, (shown.question, shown.attempt, shown.version), text)


async def _open_questions(
    chat: Chat, assignments: Sequence[Assignment]
) -> list[tuple[Assignment, Quiz, OpenQuestion]]:
    """The questions that waited for a text when the message was sent."""
    sent = sent_earlier.sent_time(chat.incoming.sent_at, chat.calendar) or chat.calendar.now()
    found = []
    for assignment in assignments:
        is_delayed = assignment.closed_after(sent)
        if not (is_delayed or assignment.can_hand_in):
            continue
        quiz = await own_quiz(chat, assignment.id)
        shown = quiz.open_question
        if shown is None or not (is_delayed or shown.attempt == quiz.attempt):
            continue
        if has_long_ended(chat, quiz, shown.attempt):
            continue
        if _is_left(chat, assignment, shown):
            await leave(chat, quiz)
            if not _is_prose(chat):
                continue
        if await purpose_of(chat, quiz, shown.attempt, chat.incoming.text.strip()) is not Purpose.OTHER:
            found.append((assignment, quiz, shown))
    return found


def _call(assignment: Assignment, shown: OpenQuestion, step: str) -> str:
    return f"{answer_call(assignment, shown.question, shown.attempt, shown.version)}:draft={step}{KEEPS_TEXT}"


def again_button(quiz: Quiz) -> Button:
    return button(_("Send a missing text again"), "quiz", quiz.id, f"draft={AGAIN}")


def ask_again(assignment: Assignment, shown: OpenQuestion) -> Reply:
    """After the close. It needs nothing of the chat in which the text was first sent."""
    prompt = _(
        "If a text that you sent in time for question {number} of {quiz} is missing, send it again now. An "
        "instructor decides whether it counts. Otherwise type /cancel.",
        number=shown.question + 1,
        quiz=assignment.label,
    )
    return Reply(lines(prompt), items=(assignment.id,)).answered_by(_call(assignment, shown, AGAIN))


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
    use, *others = repeatable.choices(chat, labels, {"answer": text})
    use = replace(use, data=f"{use.data}:{again_button(quiz).data}")
    return Reply(lines(doubt), tuple((each,) for each in (use, *others)))


async def use_otherwise(chat: Chat, quiz: Quiz, asked: Sequence[int], text: str, choice: str) -> Reply:
    await _note(chat, quiz, asked, text, remove=True)
    reply = Reply(lines(_("That message is not part of your answer.")))
    if meaning := (await meanings(chat, text)).get(choice):
        if not chat.expected:
            await leave(chat, quiz)
        chat.to_follow = meaning
        return reply
    return replace(reply.with_line(_("Please send your request again.")), refused=True)


async def already_saved(chat: Chat, assignment: Assignment, quiz: Quiz, place: int, text: str) -> Reply:
    """For a text whose question has got its final answer meanwhile."""
    labels, words = {}, {"answer": text}
    if (following := quiz.next_question) is not None:
        labels[USE] = _("Use it for question {number}", number=following + 1)
        words["question"] = f"{following + 1}/{quiz.attempt}/{assignment.version}"
    labels |= {key: each.label for key, each in (await other_meanings(chat, text)).items()}
    buttons = repeatable.choices(chat, labels, words)
    shown = [
        _(
            "You have already saved your answer to question {number}, perhaps in another tab or on another "
            "device. So I could not add “{text}”.",
            number=place + 1,
            text=excerpt(text),
        ),
        _("I have not used this message. To see where you are, open /quiz. To leave, use /cancel."),
    ]
    if len(text) <= QUESTION_CHARACTERS_MAX:
        buttons.append(repeatable.instead(chat, _("Send it to an instructor"), PERSONAL, {"text": text}))
    else:
        shown.append(_("With /personal you can send it to an instructor as a file."))
    return Reply(lines(*shown), tuple((each,) for each in buttons), refused=True)


def salt_of(chat: Chat, text: str) -> str:
    """The nodes store no token, so their data is not enough to test a guess of the text."""
    return hmac.new(chat.token.encode(), text.encode(), "sha256").hexdigest()


async def _note(chat: Chat, quiz: Quiz, asked: Sequence[int], text: str, *, remove: bool = False) -> None:
    place, attempt, *shown = asked
    if not remove and end_before_message(chat, quiz, attempt):
        return  # staff would see the note as a late answer, which the student cannot remove
    text = as_stored(quiz, place, text)
    with suppress(LmsError):  # the student must be able to choose, also if the quiz takes no more texts
        await chat.lms.post(
            f"{request_id_of(chat.incoming)}-{quiz.id}-undecided",
            NewQuizAnswer(
                assignment_id=quiz.id,
                attempt=attempt,
                question=place,
                version=shown[0] if shown else None,
                draft=True,
                remove_draft=remove,
                undecided_sha256=sha256((salt_of(chat, text) + text).encode()).hexdigest(),
            ),
        )
