"""/quiz practice: a few questions from the sentences of a material, without a grade.

Nothing is stored. The buttons carry the round, and the questions are made again from the material.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from random import Random

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import Material, QuizQuestion
from bot.commands.quizzes.draft import definition_questions, draft_questions
from bot.core import phrases
from bot.core.command import BadValue
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.richtext import Text, bold, lines
from bot.quiz_formats.display import choice_buttons, lettered_choices
from bot.quiz_formats.quiz_text import parse_choices
from bot.replies import button, card

PRACTICE = "practice"
"""The argument of /quiz that stands in place of a quiz's id."""
ROUND_QUESTIONS = 3
MATERIALS_READ_MAX = 4
"""So many materials are compared to find the best questions."""
QUESTIONS_PER_MATERIAL_MAX = 1_000
STEM_LETTERS = 5

_ROUND = re.compile(r"(M\d{1,9})/([0-9a-f]{4})/(\d{1,3}(?:-\d{1,3}){0,2})/(\d)/(\d)", re.ASCII)


@dataclass(frozen=True, slots=True)
class Round:
    material_id: str
    checksum: str
    """Detects that the material's text was replaced during the round."""
    questions: tuple[int, ...]
    """Their places among all questions of the material."""
    answered: int = 0
    right: int = 0

    @classmethod
    def parse(cls, word: str) -> Round:
        found = _ROUND.fullmatch(word.strip())
        if found is None or not int(found[5]) <= int(found[4]) <= found[3].count("-"):
            raise BadValue(_("Start a new round with /quiz practice."))
        return cls(found[1], found[2], tuple(map(int, found[3].split("-"))), int(found[4]), int(found[5]))

    def __str__(self) -> str:
        questions = "-".join(map(str, self.questions))
        return f"{self.material_id}/{self.checksum}/{questions}/{self.answered}/{self.right}"


async def begin_practice(chat: Chat, topic: str) -> Reply:
    """`topic`: words or the id of a material; without it, any material. Raises BadValue."""
    random = Random(chat.request_id)  # noqa: S311
    topic, materials = await _materials_about(chat, topic)
    stems = {word[:STEM_LETTERS] for word in re.findall(r"\w{3,}", topic.casefold())}

    def matches(text: str) -> int:
        return sum(stem in text.casefold() for stem in stems)

    random.shuffle(materials)
    materials.sort(key=lambda each: -matches(f"{each.title} {each.topic}"))
    rounds = []
    for listed in materials[:MATERIALS_READ_MAX]:
        material = await chat.lms.material(listed.id)
        questions = _questions(material)
        places = random.sample(range(len(questions)), len(questions))
        places.sort(key=lambda at: -matches(questions[at].explanation))
        if chosen := sorted(places[:ROUND_QUESTIONS]):
            fit = sum(matches(questions[at].explanation) for at in chosen) + matches(material.title)
            rounds.append(
                ((fit, len(chosen)), material, Round(material.id, _checksum(material), tuple(chosen)))
            )
    if not rounds and topic:
        raise BadValue(_("I found nothing to practise about “{topic}”.", topic=phrases.shorten(topic)))
    if not rounds:
        raise BadValue(_("I found no sentences in the materials that make a question."))
    _fit, material, round_ = max(rounds, key=lambda each: each[0])
    introduction = _(
        "Practice on {material}. It is not graded or saved.", material=phrases.quoted(material.title)
    )
    return _ask(round_, _questions(material), [introduction])


async def continue_practice(chat: Chat, round_: Round, answer: str) -> Reply:
    """Raises BadValue if `answer` is none of the choices."""
    material = await chat.lms.material(round_.material_id)
    questions = _questions(material)
    if round_.checksum != _checksum(material) or max(round_.questions) >= len(questions):
        changed = card(_("The material has changed since this question."), buttons=[_again(material)])
        return replace(changed, next_message="")
    question = questions[round_.questions[round_.answered]]
    is_right = parse_choices(question, answer) == question.right
    verdict = _("Right.") if is_right else _("Not quite: {right}", right=question.choices[question.right[0]])
    remarks: list[Text | str] = [bold(verdict), question.explanation]
    round_ = replace(round_, answered=round_.answered + 1, right=round_.right + is_right)
    if round_.answered < len(round_.questions):
        return _ask(round_, questions, remarks)
    result = _("{right} of {count} right.", right=round_.right, count=round_.answered)
    read = button(
        phrases.shorten(phrases.open_item(phrases.quoted(material.title))), "materials", material.id
    )
    return Reply(lines(*remarks, "", bold(result)), ((_again(material),), (read,)), next_message="")


async def _materials_about(chat: Chat, topic: str) -> tuple[str, list[Material]]:
    """The topic, corrected if nothing matches it as typed, and its materials. Those that the tutor may not
    quote, such as solutions, are left out."""

    async def find(words: str) -> list[Material]:
        found = await chat.lms.materials(words)
        return [each for each in found if not (each.unquotable or each.withdrawn)]

    if arguments.is_item_id(material_id := arguments.plain_id(topic), "M"):
        return "", [await chat.lms.material(material_id)]
    if (found := await find(topic)) or not topic:
        return topic, found
    corrected = (await spelling.corrected(chat.lms, topic)).text
    return corrected, await find(corrected)


def _questions(material: Material) -> list[QuizQuestion]:
    """Prefers definitions, which make the best questions."""
    defining = definition_questions(material.title, material.text, QUESTIONS_PER_MATERIAL_MAX)
    return defining or draft_questions(material.title, material.text)


def _ask(round_: Round, questions: Sequence[QuizQuestion], remarks: Sequence[Text | str]) -> Reply:
    question = questions[round_.questions[round_.answered]]
    number = _("Question {number} of {count}", number=round_.answered + 1, count=len(round_.questions))
    answer = f"quiz:{PRACTICE}:round={round_}"
    text = lines(*remarks, "", bold(number), question.text, *lettered_choices(question))
    return Reply(text, (choice_buttons(question, answer),), on_reply=answer, next_message=answer)


def _again(material: Material) -> Button:
    return button(_("Practise more"), "quiz", PRACTICE, material.id)


def _checksum(material: Material) -> str:
    return f"{zlib.crc32(material.text.encode()) & 0xFFFF:04x}"
