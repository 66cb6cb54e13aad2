"""Chooses the questions of a round: on the topic, new to the student, and unlike each other."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from random import Random

from bot.client import Citation, Material
from bot.content.practice.exercises import Exercise, Quality, fact_of, stems
from bot.content.practice.statements import GAP
from bot.content.practice.terms import terms_of

ROUND_QUESTIONS = 3
NEAR_CHARACTERS = 2_000
"""A question this close to a quote of the tutor is on the same subject."""
TOPIC_SHARE_MIN = 0.75
"""A question needs this share of a topic's words."""


@dataclass(frozen=True)
class Scope:
    """What a round may ask about. Without words and quotes, that is all of the materials."""

    materials: Sequence[Material]
    words: str = ""
    quoted: Sequence[Citation] = ()
    is_whole_course: bool = False
    left_out: str = ""
    """The words of the topics that the student does not want."""

    def fit(self, exercise: Exercise) -> int:
        """Returns 0 for a question on something else, and more the closer it is to the topic."""
        statement, question = exercise.statement, exercise.question
        if statement is None:
            asked = f"{question.text} {exercise.answer} {question.explanation}"
            return 2 * self._is_in(asked) or int(self.is_whole_course or self._is_in(exercise.source_title))
        is_named = bool(self.words and exercise.term) and stems(exercise.term) <= stems(self.words)
        if self.words and GAP in question.text and self._gives_away(exercise):
            return 0
        if GAP not in question.text and not (self.words and self._is_in(exercise.term)):
            return 0
        if self.quoted:
            cited = [each for each in self.quoted if each.material_id == exercise.source_id]
            is_near = any(abs(each.start - statement.offset) <= NEAR_CHARACTERS for each in cited)
            return is_near + 2 * any(each.heading and each.heading == statement.heading for each in cited)
        if not self.words:
            return 1
        # A material on "Rain and runoff" has parts on only one of them.
        has_title = self._is_in(exercise.source_title) and " and " not in exercise.source_title
        has_title &= exercise.quality is Quality.DEFINITION
        return is_named + 3 * self._is_in(statement.text) + 2 * self._is_in(statement.heading) + has_title

    def leaves_out(self, exercise: Exercise) -> bool:
        heading = exercise.statement.heading if exercise.statement else ""
        words = stems(f"{exercise.source_title} {heading} {exercise.question.text} {exercise.answer}")
        return any(len(each & words) >= TOPIC_SHARE_MIN * len(each) for each in _topics_in([self.left_out]))

    def _gives_away(self, exercise: Exercise) -> bool:
        """Whether the topic names more of the right choice than of any other."""
        named, question = stems(self.words), exercise.question
        shared = [len(named & stems(each)) for each in question.choices]
        return shared.pop(question.right[0]) > max(shared)

    def _is_in(self, text: str) -> bool:
        words = stems(text)
        return any(len(topic & words) >= TOPIC_SHARE_MIN * len(topic) for topic in self._topics)

    @cached_property
    def _topics(self) -> list[set[str]]:
        if self.words:
            names = [self.words]
        elif self.quoted:
            names = [each.heading for each in self.quoted]
        else:
            names = [term.name for each in self.materials for term in terms_of(each) if term.is_introduced]
            names += [each.title for each in self.materials]
        return _topics_in(names)


def _topics_in(names: Iterable[str]) -> list[set[str]]:
    parts = (part for name in names for part in re.split(r"\b(?:and|or|vs|versus|und|oder)\b|[,:]", name))
    return list(filter(None, map(stems, parts)))


def on_topic(exercises: Iterable[Exercise], scope: Scope, random: Random) -> list[Exercise]:
    """Returns the best first."""
    wanted = (each for each in exercises if not scope.leaves_out(each))
    rated = [(fit + each.quality + random.random(), each) for each in wanted if (fit := scope.fit(each))]
    return [each for _rating, each in sorted(rated, key=lambda pair: -pair[0])]


def next_round(ranked: Sequence[Exercise], asked: Sequence[str], missed: Sequence[str]) -> list[Exercise]:
    """`asked` and `missed` are keys. Only a missed question comes again, and only after other questions or
    when there are no new ones."""
    known, latest = set(map(fact_of, asked)), asked[-ROUND_QUESTIONS:]
    again = [each for each in ranked if each.key in missed]
    due = [each for each in again if each.key not in latest][:1]
    new = [each for each in ranked if each.fact not in known]
    before = [each for each in ranked if each.key in latest]
    new.sort(key=lambda each: any(_are_alike(each, other) for other in before))
    chosen: list[Exercise] = []
    for exercise in [*due, *new] if new else again:
        if len(chosen) < ROUND_QUESTIONS and not any(_are_alike(exercise, other) for other in chosen):
            chosen.append(exercise)
    return chosen


def _are_alike(one: Exercise, other: Exercise) -> bool:
    """Whether they share the answer, a sentence, or several choices. Instructors may repeat their choices."""
    if one.fact == other.fact or not (one.statement and other.statement):
        return one.fact == other.fact
    ours, theirs = (
        {text.lower() for text in (each.question.text, *each.question.choices)} for each in (one, other)
    )
    shared = ours & theirs
    return (
        len(shared) > 1
        or any(GAP in text for text in shared)
        or bool(one.term and stems(one.term) == stems(other.term))
    )
