"""What a student sees of the messages that the nodes keep as drafts of an answer in words."""

import hashlib
from collections.abc import Mapping
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, Quiz, QuizAnswer, QuizQuestion
from bot.content.quiz_formats.display import excerpt
from bot.content.quiz_formats.typed_answers import without_backticks
from bot.core import phrases
from bot.core.declarations.listeners import KEEPS_ESSAY, KEEPS_TEXT
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dispatch.distress import PERSONAL
from bot.core.dispatch.readings import SURE
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import lines
from documents.language.typed_text import ends_with_question_mark
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_TEXT_CHARACTERS_MAX

SAVE, REMOVE, INSTEAD = "save", "remove", "instead"
"""What a button does with a draft. Its argument adds the tag of the text, so it never acts on another one."""
UNDECIDED = "undecided"
"""The text becomes a draft only after a question."""
AGAIN = "again"
"""The student repeats a text that was not stored."""
STEPS = frozenset({SAVE, REMOVE, INSTEAD, UNDECIDED, AGAIN, "add"})

PRIVATE_COMMANDS = frozenset({PERSONAL, "moretime"})
LETTER_COMMANDS = PRIVATE_COMMANDS | {"ask", "regrade"}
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


def present_answers(quiz: Quiz) -> dict[int, QuizAnswer]:
    """The answers by the index of their question, as they would be handed in: drafts count."""
    drafted = {
        each.question: replace(each, text=possible_answers(quiz, each.question)[-1]) for each in quiz.drafts
    }
    return drafted | {each.question: each for each in quiz.answers}


def as_stored(quiz: Quiz, place: int, text: str) -> str:
    """The text of the draft that the message becomes."""
    is_short = any(question.short_text for question in quiz.questions[place : place + 1])
    return without_backticks(text.strip()) if is_short else text


def is_in_time(quiz: Quiz) -> bool:
    """Whether the unfinished attempt was begun before the due date, and has no final answer after it."""
    has_begun = quiz.undecided_in_time or any(not each.late for each in (*quiz.answers, *quiz.drafts))
    return has_begun and not any(each.late for each in quiz.answers)


def drafts_card(assignment: Assignment, quiz: Quiz, place: int, others: Mapping[str, Reading]) -> Reply:
    """For a question that has drafts. `others` are the other meanings of the last message."""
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
        *(Button(each.label, f"{call}:draft={INSTEAD}-{last}-{key}") for key, each in others.items()),
        Button(
            _("Remove “{text}”", text=phrases.excerpt(excerpt(texts[-1]), 20)),
            f"{call}:draft={REMOVE}-{last}",
        ),
    ]
    rows = tuple((each,) for each in buttons)
    return Reply(lines(*shown), rows, items=(assignment.id,)).answered_by(
        as_draft(call, quiz.questions[place])
    )


async def meanings(chat: Chat, text: str) -> dict[str, Reading]:
    """What the message can mean outside a quiz, by the keys that its buttons send."""
    understanding = chat.registry.understanding
    reading = await understanding.read(chat, text) if understanding else None
    found = [reading, *reading.others] if reading else []
    return {tag_of(each.intent)[:4]: replace(each, others=()) for each in found if each.command}


async def other_meanings(chat: Chat, text: str) -> dict[str, Reading]:
    """The meanings that are worth a button if the message is most likely an answer."""
    asks = ends_with_question_mark(text)
    if len(text) > QUIZ_TEXT_CHARACTERS_MAX and not asks:
        return {}
    found = (await meanings(chat, text)).items()
    sure = {key: each for key, each in found if each.sense is Sense.COMMAND and each.probability >= SURE}
    is_sentence = asks or len(text.split()) > 2
    return sure or {key: each for key, each in found if is_sentence and each.command in LETTER_COMMANDS}
