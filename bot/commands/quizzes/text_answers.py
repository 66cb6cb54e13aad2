"""What a student sees of the messages that the nodes keep as drafts of an answer in words."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import replace

from bot.client import Assignment, LmsError, Quiz
from bot.commands.assignments import assignment_rules
from bot.commands.quiz_content.display import EXCERPT_CHARACTERS_MAX
from bot.commands.routing import Chat
from bot.core import phrases
from bot.core.command import KEEPS_TEXT, MayBeAnswer
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.plain_messages import SURE
from bot.core.richtext import lines
from bot.core.understanding import Reading, Sense
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_TEXT_CHARACTERS_MAX

SAVE, REMOVE, INSTEAD = "save", "remove", "instead"
"""What a button does with a draft. Its argument adds the tag of the text, so it never acts on another one."""


def answer_call(assignment: Assignment, place: int, attempt: int, version: int | None = None) -> str:
    shown = assignment.version if version is None else version
    return f"quiz:{assignment.id}:question={place + 1}/{attempt}/{shown}"


def tag_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:8]


def messages(quiz: Quiz, place: int) -> list[str]:
    return [draft.text for draft in quiz.drafts if draft.question == place]


def possible_answers(quiz: Quiz, place: int) -> list[str]:
    """The messages of an essay are one answer. Each short text is one of its own."""
    texts = messages(quiz, place)
    return [QUIZ_DRAFT_SEPARATOR.join(texts)] if texts and quiz.questions[place].essay else texts


def excerpt(text: str) -> str:
    return phrases.excerpt(" ".join(text.split()), EXCERPT_CHARACTERS_MAX)


def drafts_card(assignment: Assignment, quiz: Quiz, place: int, other: Reading | None = None) -> Reply:
    """For a question that has drafts. `other` is what else the last message can mean."""
    texts, answer = messages(quiz, place), possible_answers(quiz, place)[-1]
    call, last = answer_call(assignment, place, quiz.attempt), tag_of(texts[-1])
    # A question would invite a typed "yes", which would be another draft.
    shown: list[AnyText]
    if quiz.questions[place].essay:
        shown = [
            ngettext(
                "I have your answer to question {number} ({count} word): “{answer}”",
                "I have your answer to question {number} ({count} words): “{answer}”",
                len(answer.split()),
                number=place + 1,
                answer=excerpt(texts[0]),
            ),
            *([_("Added last: “{text}”", text=excerpt(texts[-1]))] if texts[1:] else []),
            _("Further messages are added to it. To go on, press “Save my answer”."),
        ]
    else:
        shown = [
            _("I have “{answer}” as your answer to question {number}.", answer=answer, number=place + 1),
            _("Type another one to change it. To go on, press “Save my answer”."),
        ]
    shown.append(
        _("If the quiz closes first, what you have sent counts.")
        if quiz.attempt == 1 or assignment.rules.best_attempt
        else _("If the quiz closes first, this attempt is unfinished, and cannot lower your grade by itself.")
    )
    buttons = [
        Button(_("Save my answer"), f"{call}:draft={SAVE}-{tag_of(answer)}"),
        *([Button(other.label, f"{call}:draft={INSTEAD}-{last}")] if other else []),
        Button(
            _("Remove “{text}”", text=phrases.excerpt(excerpt(texts[-1]), 20)),
            f"{call}:draft={REMOVE}-{last}",
        ),
    ]
    rows = tuple((each,) for each in buttons)
    return Reply(lines(*shown), rows, on_reply=call + KEEPS_TEXT, next_message=call + KEEPS_TEXT)


async def other_meaning(chat: Chat, text: str) -> Reading | None:
    """The request, or the question for the tutor, that the message may be."""
    understanding, asks = chat.registry.understanding, text.rstrip().endswith("?")
    if understanding is None or (len(text) > QUIZ_TEXT_CHARACTERS_MAX and not asks):
        return None
    reading = await understanding.read(chat, text)
    if reading is not None and reading.sense is Sense.COMMAND and reading.probability >= SURE:
        return replace(reading, others=())
    return reading.question if reading and (asks or len(text.split()) > 2) else None


async def open_question(chat: Chat) -> MayBeAnswer | None:
    """Finds a question that waits for words, of which the chat knows nothing: it was shown on another device,
    by another bot, or in an earlier session."""
    try:
        for quiz in await chat.lms.begun_quizzes() if chat.role is Role.STUDENT else ():
            place = quiz.drafts[-1].question if quiz.drafts else quiz.next_question
            if place is None or not quiz.questions[place].takes_text:
                continue
            assignment = await chat.lms.assignment(quiz.id)
            if not assignment_rules.refusal(assignment, chat.calendar):
                doubt = _(
                    "I have not used this message yet. It may be for question {number} of {quiz}.",
                    number=place + 1,
                    quiz=phrases.item_label(quiz.id, quiz.title),
                )
                call = answer_call(assignment, place, quiz.attempt) + KEEPS_TEXT
                return MayBeAnswer(doubt, _("Use it for the quiz"), call)
    except LmsError:
        pass  # nodes of an earlier release have no such list, and the next call reports an outage
    return None


def before_upgrade(assignment: Assignment, asked: Sequence[int], text: str) -> MayBeAnswer:
    """Until all nodes know drafts, a text counts only as a final answer."""
    offer = _(
        "Not saved yet. Press the button to save “{answer}” as your whole answer to question {number}, or "
        "send all of it again.",
        answer=excerpt(text),
        number=asked[0] + 1,
    )
    return MayBeAnswer(offer, _("Save my answer"), answer_call(assignment, *asked))
