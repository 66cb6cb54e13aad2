"""What a student sees of the messages that the nodes keep as drafts of an answer in words."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from dataclasses import replace

from bot.client import Assignment, LmsError, Quiz, QuizQuestion
from bot.commands.assignments import assignment_rules
from bot.commands.quiz_content.display import EXCERPT_CHARACTERS_MAX
from bot.commands.routing import Chat
from bot.core import phrases
from bot.core.command import KEEPS_ESSAY, KEEPS_TEXT, MayBeAnswer
from bot.core.distress import ESSAY_CHARACTERS_MIN, PERSONAL
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.plain_messages import SURE, VERY_SURE, WORK_CHARACTERS_MIN
from bot.core.richtext import lines
from bot.core.understanding import Reading, Sense
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_TEXT_CHARACTERS_MAX

SAVE, REMOVE, INSTEAD = "save", "remove", "instead"
"""What a button does with a draft. Its argument adds the tag of the text, so it never acts on another one."""
STEPS = frozenset({SAVE, REMOVE, INSTEAD, "add"})

_PRIVATE_COMMANDS = frozenset({PERSONAL, "moretime"})
_SIGN_IN = re.compile(r"(?:log ?in|sign ?in|anmelden)\s+(?:al?s\s+)?(\S+)\s+(.+)", re.IGNORECASE)


def answer_call(assignment: Assignment, place: int, attempt: int, version: int | None = None) -> str:
    shown = assignment.version if version is None else version
    return f"quiz:{assignment.id}:question={place + 1}/{attempt}/{shown}"


def as_draft(call: str, question: QuizQuestion) -> str:
    return call + (KEEPS_ESSAY if question.essay else KEEPS_TEXT)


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
            _("Until then, replaced texts are kept too. Graders may see them, unless you remove them."),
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
    keeps = as_draft(call, quiz.questions[place])
    return Reply(lines(*shown), rows, on_reply=keeps, next_message=keeps)


async def ask_first(chat: Chat, text: str, *, is_essay: bool) -> Reply | None:
    """The reply to a message that may be a password or a request, which graders must not read unasked."""
    understanding = chat.registry.understanding
    if chat.was_held or chat.incoming.press or (is_essay and len(text) >= WORK_CHARACTERS_MIN):
        return None
    reading = await understanding.read(chat, text) if understanding else None
    is_secret = _signs_in(chat, text) or (reading is not None and reading.sense is Sense.SECRET)
    # One word, such as "status", is more often an answer.
    request = reading if reading and reading.sense is Sense.COMMAND and len(text.split()) > 1 else None
    if is_essay and len(text) >= ESSAY_CHARACTERS_MIN:
        asks = request and request.command in _PRIVATE_COMMANDS and request.probability >= VERY_SURE
    else:
        asks = is_secret or (request and request.probability >= SURE)
    if not asks:
        return None
    rows = [(chat.hold(_("Use it for the quiz")),)]
    if request and not is_secret:
        doubt = _("Not saved: that looks like a request. If it is your answer, press the first button now.")
        rows.append((chat.instead(request.label, request.command, request.words),))
    else:
        doubt = _("Not saved: that looks like a password. If it is your answer, press the button now.")
    return Reply(lines(doubt), tuple(rows))


def _signs_in(chat: Chat, text: str) -> bool:
    """Whether the text is /login without its slash."""
    found = _SIGN_IN.fullmatch(text.strip())
    return found is not None and (found[1].lower() == chat.username or " " not in found[2])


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
                call = as_draft(answer_call(assignment, place, quiz.attempt), quiz.questions[place])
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
