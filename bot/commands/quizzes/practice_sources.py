"""Finds what a student wants to practise, and reads the materials and the questions for it."""

import asyncio
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from math import log1p
from random import Random

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import Citation, ListSlice, Material, PracticeSet, Study, Thread
from bot.content.practice.exercises import Exercise, exercises_in, source_of, stems
from bot.content.practice.generated import exercises_of
from bot.content.practice.rounds import Scope, on_topic
from bot.content.practice.statements import CHARACTERS_READ_MAX
from bot.content.study.items import is_about_course, materials_named, taught
from bot.content.study.requests import split_exclusion, subject_words
from bot.core.errors import LmsError
from bot.core.messages import Role

COMPARED_MATERIALS = 6
"""So many materials are compared at a time to find the best questions."""
NEIGHBOURS = 4
SEARCH_WORDS_MAX = 20
MATERIALS_READ_MAX = 18
TURNS_READ = 3
RECENT = timedelta(minutes=30)
"""For so long, practice without a topic is about the tutor's last answer."""

_NO_TOPIC = re.compile(
    r"\b(?:everything|anything|so far|(?:what|things) (?:we|i)\b.*|my mistakes"
    r"|(?:for )?the (?:exam|midterm|course))",
    re.IGNORECASE,
)


@dataclass
class Sources:
    """Lasts for one message, so that the nodes decide each time what the student may get."""

    chat: Chat
    listed: Sequence[Material]
    """Without those that the tutor may not quote, such as solutions."""
    _with_text: dict[str, Material] = field(default_factory=dict)

    @classmethod
    async def of(cls, chat: Chat) -> Sources:
        return cls(
            chat,
            [each for each in await chat.lms.get_all(Material) if not (each.unquotable or each.withdrawn)],
        )

    async def scope(self, topic: str) -> Scope:
        """Its best materials come first. The topic can end with what to leave out."""
        wanted, left_out = split_exclusion(topic)
        scope = await self._scope_of(wanted or ("everything" if left_out else ""))
        named = materials_named(left_out, self.listed, self.chat.calendar.now()) if left_out else None
        if named is None:
            return replace(scope, left_out=left_out)
        ids = {each.id for each in named}
        kept = [each for each in scope.materials if each.id not in ids]
        return replace(scope, materials=kept, is_whole_course=False)

    async def _scope_of(self, topic: str) -> Scope:
        chat = self.chat
        now, item_id = chat.calendar.now(), arguments.plain_id(topic)
        if arguments.is_item_id(item_id, "M"):
            return Scope([await self._read(item_id)])
        missed, asked = (
            set(map(source_of, chat.state.missed_practice)),
            list(map(source_of, chat.state.practice.asked)),
        )
        Random(chat.request_id).shuffle(shuffled := list(self.listed))  # noqa: S311
        shuffled.sort(key=lambda each: (each.id not in missed, is_about_course(each), asked.count(each.id)))
        thread, words = None, _NO_TOPIC.sub("", topic)
        if arguments.is_item_id(item_id, "Q"):
            thread = await chat.lms.get(Thread, item_id)
        elif (named := materials_named(topic, self.listed, now)) is not None:
            named = [each for each in named if not is_about_course(each)] or named
            return Scope([each for each in shuffled if each in named])
        elif subject_words(words):
            return await self._about(words.strip())
        elif words.strip() and (opened := [each for each in shuffled if each.id == chat.opened_id]):
            return Scope(opened)
        elif words == topic and (topic or not missed):
            thread = await _recent_question(chat)
        lessons = [each for each in shuffled if not is_about_course(each)] or shuffled
        quoted = _last_quotes(thread) if thread else ()
        if cited := [each for each in lessons if any(one.material_id == each.id for one in quoted)]:
            return Scope(cited, quoted=quoted)
        return Scope(taught(lessons, now) or lessons, is_whole_course=True)

    async def exercises_on(self, scope: Scope) -> list[Exercise]:
        """Returns the best first."""
        exercises = [
            each for written in await self.chat.lms.get_all(PracticeSet) for each in exercises_in(written)
        ]
        read, fruitful = [], 0
        for listed in scope.materials[:MATERIALS_READ_MAX]:
            if fruitful < COMPARED_MATERIALS:
                read.append(await self._read(listed.id))
                exercises += (made := await self._exercises_from(listed.id))
                fruitful += bool(made)
        random = Random(self.chat.request_id)  # noqa: S311
        return await asyncio.to_thread(on_topic, exercises, replace(scope, materials=read), random)

    async def exercise(self, key: str) -> Exercise | None:
        """Returns None if the question has changed, or if the student may no longer get it."""
        try:
            return next(
                (each for each in await self._exercises_from(source_of(key)) if each.key == key), None
            )
        except LmsError as error:
            if error.reason != "NO_SUCH_ITEM":
                raise
            return None

    async def materials_for_hint(self, exercise: Exercise) -> list[Material]:
        if exercise.statement:
            return [await self._read(exercise.source_id)]
        words = subject_words(f"{exercise.question.text} {exercise.answer}")[:SEARCH_WORDS_MAX]
        return (await self._search(" ".join(words)))[:COMPARED_MATERIALS]

    async def _exercises_from(self, source_id: str) -> list[Exercise]:
        if not arguments.is_item_id(source_id, "M"):
            return exercises_in(await self.chat.lms.get(PracticeSet, source_id))
        lessons = taught(self.listed, self.chat.calendar.now())
        others = [each.id for each in lessons if each.id != source_id and not is_about_course(each)]
        others.sort(
            key=lambda each: abs(int(each[1:]) - int(source_id[1:]) + 1)
        )  # earlier ones are better known
        material, *neighbours = [await self._read(each) for each in (source_id, *others[:NEIGHBOURS])]
        return await asyncio.to_thread(exercises_of, material, neighbours)

    async def _about(self, topic: str) -> Scope:
        """Corrects the topic if nothing matches it as typed."""
        if not (found := await self._search(topic)):
            topic = (await spelling.corrected(self.chat.lms, topic)).text
            found = await self._search(topic)
        return Scope([each for each in found if not is_about_course(each)] or found, topic)

    async def _search(self, words: str) -> list[Material]:
        """Returns them with their texts. Those that use all of the words most often come first."""
        allowed, wanted = {each.id for each in self.listed}, stems(words)
        found = [each for each in await self.chat.lms.get_all(Material, words=words) if each.id in allowed]
        found.sort(key=lambda each: -len(wanted & stems(each.title)))

        def weight(material: Material) -> float:
            text = material.text[:CHARACTERS_READ_MAX].lower()
            return sum(log1p(text.count(each)) for each in sorted(wanted)[:SEARCH_WORDS_MAX])

        read = [await self._read(each.id) for each in found[:MATERIALS_READ_MAX]]
        return sorted(read, key=weight, reverse=True)

    async def _read(self, material_id: str) -> Material:
        if material_id not in self._with_text:
            self._with_text[material_id] = await self.chat.lms.get(Material, material_id)
        return self._with_text[material_id]


async def _recent_question(chat: Chat) -> Thread | None:
    if chat.role is not Role.STUDENT:
        return None
    latest = (await chat.lms.tutor_turns_part(ListSlice(0, TURNS_READ, newest_first=True))).items
    since = chat.calendar.now() - RECENT
    return next((each for each in latest if each.started_after(since) and _last_quotes(each)), None)


def _last_quotes(thread: Thread) -> Sequence[Citation]:
    """Of passages that only may help, the first counts."""
    for answer in (thread.tutor_answer, *(turn.answer for turn in thread.tutor.earlier)):
        if answer and answer.citations and answer.study is not Study.EXAM:
            return answer.citations if answer.study is Study.OUTLINE else answer.citations[:1]
    return ()
