"""/quiz practice: a few questions from the sentences of a material, without a grade.

The buttons carry the round, and the questions are made again from the material. Only the chat remembers which
ones were missed.
"""

from __future__ import annotations

import asyncio
import re
import zlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from random import Random

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import Citation, Material, Part, Query, QuizQuestion, Study
from bot.commands.quizzes.practice_questions import DEFINITION, Exercise, exercises_of, is_about_course
from bot.content.quiz_formats.display import choice_buttons, lettered_choices
from bot.content.quiz_formats.quiz_text import parse_choices
from bot.content.study.items import materials_named, taught
from bot.content.study.requests import subject_words
from bot.core import phrases
from bot.core.command import BadValue
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, bold, lines
from bot.replies import button, card
from bot.replies.quiz_rules import require_practice
from protos.shared.words import stem

PRACTICE = "practice"
"""The argument of /quiz that stands in place of a quiz's id."""
ROUND_QUESTIONS = 3
MATERIALS_READ_MAX = 4
"""So many materials are compared to find the best questions."""
MISSED_MAX = 50
NEAR_CHARACTERS = 4_000
"""A question this close to a quote of the tutor is on the same subject."""
RECENT = timedelta(minutes=30)
"""For so long, practice without a topic is about the tutor's last answer."""
STEM_LETTERS = 5

_ASKS_FOR_HINT = re.compile(
    r"(?:\S+ ){0,5}(?:hint|tipp|idk|no idea|(?:don['’]?t|do not) know|not sure)(?: please| pls)?\W*",
    re.IGNORECASE,
)
_NO_TOPIC = re.compile(
    r"\b(?:everything|anything|so far|(?:what|things) (?:we|i)\b.*|my mistakes"
    r"|(?:for )?the (?:exam|midterm|course))",
    re.IGNORECASE,
)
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


@dataclass(frozen=True, slots=True)
class _Scope:
    """What a round may ask about. Without words and quotes, that is all of the materials."""

    materials: Sequence[Material]
    words: str = ""
    quoted: Sequence[Citation] = ()

    def quality(self, exercise: Exercise) -> int:
        """A question comes last if the request has its answer."""
        answer = set(map(stem, subject_words(_right(exercise.question))))
        return exercise.quality if answer.isdisjoint(map(stem, subject_words(self.words))) else -DEFINITION

    def fit(self, material: Material, exercise: Exercise) -> int:
        """Returns 0 for a question on something else."""
        if self.quoted:
            cited = [each for each in self.quoted if each.material_id == material.id]
            is_near = any(abs(each.start - exercise.offset) <= NEAR_CHARACTERS for each in cited)
            return is_near + 2 * any(each.heading and each.heading == exercise.heading for each in cited)
        stems = {stem(word)[:STEM_LETTERS] for word in subject_words(self.words)}
        texts = (exercise.sentence, exercise.heading, material.title)
        shares = [sum(each in text.casefold() for each in stems) / max(1, len(stems)) for text in texts]
        is_list = re.search(r"\b(?:and|or|vs|und)\b|,", self.words)
        return sum(share > (0 if is_list else 0.5) for share in shares) if stems else 1


async def begin_practice(chat: Chat, topic: str) -> Reply:
    """`topic`: words, a week, or the id of a material or of a question to the tutor. Questions that the
    student has missed come first. Raises BadValue."""
    await require_practice(chat)
    random = Random(chat.request_id)  # noqa: S311
    scope = await _scope(chat, topic)
    rounds = []
    for listed in scope.materials[:MATERIALS_READ_MAX]:
        material = await chat.lms.material(listed.id)
        exercises = await asyncio.to_thread(exercises_of, material)
        ranked = sorted(
            (_key(material, each) in chat.missed_practice, fit + scope.quality(each), random.random(), at)
            for at, each in enumerate(exercises)
            if (fit := scope.fit(material, each))
        )
        # One question for each answer, or the first would give the others away.
        by_answer = {_right(exercises[each[-1]].question).casefold(): each for each in ranked}
        if chosen := sorted(by_answer.values(), reverse=True)[:ROUND_QUESTIONS]:
            round_ = Round(material.id, _checksum(exercises), tuple(each[-1] for each in chosen))
            rounds.append(((chosen[0][0], sum(each[1] for each in chosen)), material, exercises, round_))
    if not rounds and scope.words:
        raise BadValue(_("I found nothing to practise about “{topic}”.", topic=phrases.shorten(scope.words)))
    if not rounds:
        raise BadValue(_("I found no sentences in the materials that make a question."))
    (was_missed, _fit), material, exercises, round_ = max(rounds, key=lambda each: each[0])
    remarks = [_("Practice on {material}. It is not graded.", material=phrases.quoted(material.title))]
    remarks += [_("It begins with a question that you missed before.")] if was_missed else []
    return _ask(round_, exercises, remarks)


async def continue_practice(chat: Chat, round_: Round, answer: str) -> Reply:
    """Raises BadValue if `answer` is none of the choices, and asks for no hint."""
    await require_practice(chat)
    material = await chat.lms.material(round_.material_id)
    exercises = await asyncio.to_thread(exercises_of, material)
    if round_.checksum != _checksum(exercises) or max(round_.questions) >= len(exercises):
        changed = card(_("The material has changed since this question."), buttons=[_again(material)])
        return replace(changed, next_message="")
    exercise = exercises[round_.questions[round_.answered]]
    question, key = exercise.question, _key(material, exercise)
    if _ASKS_FOR_HINT.fullmatch(answer):
        return _ask(round_, exercises, [_hint(exercise)], offers_hint=False)
    is_right = parse_choices(question, answer) == question.right
    others = tuple(each for each in chat.missed_practice if each != key)
    chat.missed_practice = others if is_right else (*others, key)[-MISSED_MAX:]
    verdict = _("Right.") if is_right else _("Not quite: {right}", right=_right(question))
    remarks: list[Text | str] = [bold(verdict), question.explanation]
    round_ = replace(round_, answered=round_.answered + 1, right=round_.right + is_right)
    if round_.answered < len(round_.questions):
        return _ask(round_, exercises, remarks)
    result = _("{right} of {count} right.", right=round_.right, count=round_.answered)
    read = button(
        phrases.shorten(phrases.open_item(phrases.quoted(material.title))), "materials", material.id
    )
    return Reply(lines(*remarks, "", bold(result)), ((_again(material),), (read,)), next_message="")


async def _scope(chat: Chat, topic: str) -> _Scope:
    """Leaves out the materials that the tutor may not quote, such as solutions. The best come first."""
    now, item_id = chat.calendar.now(), arguments.plain_id(topic)
    if arguments.is_item_id(item_id, "M"):
        return _Scope([await chat.lms.material(item_id)])
    materials = [each for each in await chat.lms.materials() if not (each.unquotable or each.withdrawn)]
    missed = {each.partition("/")[0] for each in chat.missed_practice}
    Random(chat.request_id).shuffle(shuffled := list(materials))  # noqa: S311
    shuffled.sort(key=lambda each: (each.id not in missed, is_about_course(each)))
    query, words = None, _NO_TOPIC.sub("", topic)
    if arguments.is_item_id(item_id, "Q"):
        query = (await chat.lms.thread(item_id)).query
    elif (named := materials_named(topic, materials, now)) is not None:
        named = [each for each in named if not is_about_course(each)] or named
        return _Scope([each for each in shuffled if each in named])
    elif subject_words(words):
        return await _about(chat, words.strip(), shuffled)
    elif words.strip() and (opened := [each for each in materials if each.id == chat.opened_id]):
        return _Scope(opened)
    elif words == topic and (topic or not missed):
        query = await _recent_question(chat)
    lessons = [each for each in shuffled if not is_about_course(each)] or shuffled
    quoted = _last_quotes(query) if query else ()
    if cited := [each for each in lessons if any(one.material_id == each.id for one in quoted)]:
        return _Scope(cited, quoted=quoted)
    return _Scope(taught(lessons, now) or lessons)


async def _about(chat: Chat, topic: str, materials: Sequence[Material]) -> _Scope:
    """Corrects the topic if nothing matches it as typed."""
    if not (found := await chat.lms.materials(topic)):
        topic = (await spelling.corrected(chat.lms, topic)).text
        found = await chat.lms.materials(topic)
    matching = [each for each in materials if any(one.id == each.id for one in found)]
    stems = [word[:STEM_LETTERS] for word in subject_words(topic)]
    matching.sort(key=lambda each: -sum(word in each.title.casefold() for word in stems))
    return _Scope(matching, topic)


async def _recent_question(chat: Chat) -> Query | None:
    if chat.role is not Role.STUDENT:
        return None
    latest = (await chat.lms.tutor_turns_part(Part(0, ROUND_QUESTIONS, newest_first=True))).items
    return next(
        (each for each in latest if each.asked_at > chat.calendar.now() - RECENT and _last_quotes(each)), None
    )


def _last_quotes(query: Query) -> Sequence[Citation]:
    """Of passages that only may help, the first counts."""
    for answer in (query.tutor_answer, *(turn.answer for turn in query.earlier)):
        if answer and answer.citations and answer.study is not Study.EXAM:
            return answer.citations if answer.study is Study.OUTLINE else answer.citations[:1]
    return ()


def _hint(exercise: Exercise) -> str:
    """Leaves two choices, and names the section unless its heading is the answer."""
    question = exercise.question
    wrong = [each for each in question.choices if each != _right(question)]
    first, second = sorted((_right(question), wrong[len(question.text) % len(wrong)]))
    hint = _("Hint: it is “{first}” or “{second}”.", first=first, second=second)
    if not exercise.heading or _right(question).casefold()[:STEM_LETTERS] in exercise.heading.casefold():
        return hint
    return f"{hint} " + _("The sentence is from “{heading}”.", heading=exercise.heading)


def _ask(
    round_: Round, exercises: Sequence[Exercise], remarks: Sequence[Text | str], *, offers_hint: bool = True
) -> Reply:
    question = exercises[round_.questions[round_.answered]].question
    number = _("Question {number} of {count}", number=round_.answered + 1, count=len(round_.questions))
    answer = f"quiz:{PRACTICE}:round={round_}"
    text = lines(*remarks, "", bold(number), question.text, *lettered_choices(question))
    hint = [(Button(_("Hint"), f"{answer}:hint"),)] if offers_hint else []
    return Reply(text, (choice_buttons(question, answer), *hint), on_reply=answer, next_message=answer)


def _again(material: Material) -> Button:
    return button(_("Practise more"), "quiz", PRACTICE, material.id)


def _right(question: QuizQuestion) -> str:
    return question.choices[question.right[0]]


def _key(material: Material, exercise: Exercise) -> str:
    """Stays the same if other parts of the material change."""
    return f"{material.id}/{zlib.crc32(exercise.sentence.encode()):x}"


def _checksum(exercises: Sequence[Exercise]) -> str:
    asked = repr([(each.sentence, each.question.choices) for each in exercises])
    return f"{zlib.crc32(asked.encode()) & 0xFFFF:04x}"
