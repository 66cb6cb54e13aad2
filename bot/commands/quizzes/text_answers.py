"""What a student sees of the messages that the nodes keep as drafts of an answer in words."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import replace

from bot.client import Assignment, Quiz, QuizQuestion
from bot.commands.quiz_content.display import EXCERPT_CHARACTERS_MAX
from bot.commands.routing import Chat
from bot.core import phrases
from bot.core.command import KEEPS_ESSAY, KEEPS_TEXT, MayBeAnswer
from bot.core.distress import ESSAY_CHARACTERS_MIN, PERSONAL
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Button, Reply
from bot.core.plain_messages import SURE, VERY_SURE, WORK_CHARACTERS_MIN
from bot.core.richtext import bold, lines
from bot.core.understanding import Reading, Sense
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_TEXT_CHARACTERS_MAX

SAVE, REMOVE, INSTEAD = "save", "remove", "instead"
"""What a button does with a draft. Its argument adds the tag of the text, so it never acts on another one."""
STEPS = frozenset({SAVE, REMOVE, INSTEAD, "add"})
PROSE_WORDS_MIN = 5

_PRIVATE_COMMANDS = frozenset({PERSONAL, "moretime"})
_LETTER_COMMANDS = _PRIVATE_COMMANDS | {"ask", "regrade"}
"""These send a text, which may be anonymous or for other readers than the graders."""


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


def is_in_time(quiz: Quiz) -> bool:
    """Whether the unfinished attempt was begun before the due date, and has no final answer after it."""
    has_begun = any(not each.late for each in (*quiz.answers, *quiz.drafts))
    return has_begun and not any(each.late for each in quiz.answers)


def drafts_card(assignment: Assignment, quiz: Quiz, place: int, other: Reading | None = None) -> Reply:
    """For a question that has drafts. `other` is what else the last message can mean."""
    texts, answer = messages(quiz, place), possible_answers(quiz, place)[-1]
    call, last = answer_call(assignment, place, quiz.attempt), tag_of(texts[-1])
    makes_late = quiz.drafts[-1].late and is_in_time(quiz)
    save = _("Save, and make the quiz late") if makes_late else _("Save my answer")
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
            _("Further messages are added to it. To go on, press “{save}”.", save=save),
        ]
    else:
        shown = [
            _("I have “{answer}” as your answer to question {number}.", answer=answer, number=place + 1),
            _("Type another one to change it. To go on, press “{save}”.", save=save),
            _("Until then, replaced texts are kept too."),
        ]
    shown.append(_("Your message is stored, and graders will see it unless you remove it."))
    if makes_late:
        shown.append(
            _("You sent this after the due date. If you save it, what you sent in time counts as late too.")
        )
    shown.append(
        _("If the quiz closes first, what you have sent counts.")
        if quiz.attempt == 1 or assignment.rules.best_attempt
        else _("If the quiz closes first, this attempt is unfinished, and cannot lower your grade by itself.")
    )
    buttons = [
        Button(save, f"{call}:draft={SAVE}-{tag_of(answer)}"),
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
    """The reply to a message that may be for an instructor, and which graders must not read unasked."""
    understanding = chat.registry.understanding
    if chat.was_held or chat.incoming.press or (is_essay and len(text) >= WORK_CHARACTERS_MIN):
        return None
    reading = await understanding.read(chat, text) if understanding else None
    # One word, such as "extension", is more often an answer.
    if reading is None or reading.sense is not Sense.COMMAND or len(text.split()) < 2:
        return None
    is_long = is_essay and len(text) >= ESSAY_CHARACTERS_MIN
    commands, floor = (_PRIVATE_COMMANDS, VERY_SURE) if is_long else (_LETTER_COMMANDS, SURE)
    if reading.command not in commands or reading.probability < floor:
        return None
    doubt = _("Not saved: that looks like a request. If it is your answer, press the first button now.")
    request = chat.instead(reading.label, reading.command, reading.words)
    return Reply(lines(doubt), ((chat.hold(_("Use it for the quiz")),), (request,)))


async def other_meaning(chat: Chat, text: str) -> Reading | None:
    """The request, or the question for the tutor, that the message may be."""
    understanding, asks = chat.registry.understanding, text.rstrip().endswith("?")
    if understanding is None or (len(text) > QUIZ_TEXT_CHARACTERS_MAX and not asks):
        return None
    reading = await understanding.read(chat, text)
    if reading is not None and reading.sense is Sense.COMMAND and reading.probability >= SURE:
        return replace(reading, others=())
    return reading.question if reading and (asks or len(text.split()) > 2) else None


async def open_question(chat: Chat, assignments: Sequence[Assignment]) -> MayBeAnswer | None:
    """Finds a question of these quizzes that may wait for the message, and of which the chat knows nothing:
    it was shown on another device, by another bot, or in an earlier session."""
    text = chat.incoming.text.strip()
    # The nodes do not know who has seen a first question, so only what reads like an essay may be for one.
    is_prose = len(text.split()) >= PROSE_WORDS_MIN or text.endswith(".")
    is_prose &= len(text) >= ESSAY_CHARACTERS_MIN or not chat.incoming.ends_with_question_mark
    found: list[tuple[tuple[bool, bool], MayBeAnswer]] = []
    for assignment in assignments:
        quiz = await chat.lms.quiz(assignment.id)
        is_begun = not quiz.finished and bool(quiz.answers or quiz.drafts)
        place = quiz.drafts[-1].question if quiz.drafts else quiz.next_question or 0
        for question in quiz.questions[place : place + 1]:
            if question.takes_text if is_begun else question.essay and is_prose:
                doubt = _(
                    "I have not used this message yet. It may be for question {number} of {quiz}.",
                    number=place + 1,
                    quiz=phrases.item_label(quiz.id, quiz.title),
                )
                label = _("Use it for a new attempt") if quiz.finished else _("Use it for the quiz")
                call = as_draft(answer_call(assignment, place, quiz.attempt), question)
                found.append(((is_begun, not quiz.finished), MayBeAnswer(doubt, label, call)))
    return max(found, key=lambda each: each[0])[1] if found else None


def before_upgrade(chat: Chat, place: int, text: str) -> Reply:
    """Until all nodes know drafts, a text counts only as a final answer."""
    offer = lines(
        bold(_("Not saved yet")),
        _(
            "The course servers are being updated, so your text counts only if you press the button before "
            "the quiz closes."
        ),
        _(
            "It saves only “{answer}” as your answer to question {number}. If there is more, send all of it "
            "again in one message.",
            answer=excerpt(text),
            number=place + 1,
        ),
    )
    return Reply(offer, ((chat.again(_("Save my answer"), SAVE),),))
