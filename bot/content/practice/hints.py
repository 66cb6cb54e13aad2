"""The hints for a practice question. None of them has the answer."""

import re
from collections.abc import Iterator, Sequence
from itertools import chain, islice
from string import ascii_lowercase
from zlib import crc32

from bot.client import Material, QuizQuestion
from bot.content.practice.exercises import Exercise, stems
from bot.content.practice.statements import GAP, statements_of
from bot.content.practice.terms import defined_in, pattern_of
from bot.core.i18n import _

RESTATED_SHARE = 0.8
"""A sentence with this share of the question's words, and nothing to hide, would answer it."""
SHARED_WORDS_MIN = 2
"""A sentence helps with an instructor's question if it has so many of its words, and a third of them."""


def hints_for(exercise: Exercise, materials: Sequence[Material]) -> list[str]:
    """First what the materials say, then what narrows the answer down."""
    quoted = chain(
        _from_materials(exercise, materials), _on_wrong_choices(exercise, materials), _section(exercise)
    )
    hints = [*islice(quoted, 1), *_narrowing(exercise.question)]
    return hints or [_("I have no hint that would not give the answer away.")]


def _from_materials(exercise: Exercise, materials: Sequence[Material]) -> Iterator[str]:
    """Quotes another sentence on the same thing, with gaps for the words of the answer."""
    question, own = exercise.question, exercise.statement
    is_turned = bool(own) and GAP not in question.text
    hidden = set() if is_turned else stems(exercise.answer) - stems(question.text)
    wanted = stems(own.text if own else f"{question.text} {exercise.answer}")
    rated = []
    for statement in (each for material in materials for each in statements_of(material)):
        shared = len(stems(statement.text) & wanted)
        if exercise.term:
            helps = re.search(pattern_of(exercise.term), statement.text) is not None
        else:
            helps = shared >= max(SHARED_WORDS_MIN, len(wanted) / 3)
        is_restated = shared >= RESTATED_SHARE * len(wanted) and not hidden & stems(statement.text)
        if helps and not (is_restated or (own and own.text == statement.text)):
            rated.append((shared, statement.text))
    if rated:
        sentence = max(rated)[1]
        if exercise.term and not is_turned:
            sentence = re.sub(pattern_of(exercise.term), GAP, sentence)
        sentence = re.sub(r"[\w'’]+", lambda word: GAP if stems(word[0]) & hidden else word[0], sentence)
        yield _("Hint: the materials also say “{sentence}”", sentence=sentence)


def _on_wrong_choices(exercise: Exercise, materials: Sequence[Material]) -> Iterator[str]:
    """Rules a term out by its definition."""
    question, answer = exercise.question, stems(exercise.answer)
    ruled_out = _wrong_choices(question)[1:] if exercise.term else []
    for statement in (each for material in materials for each in statements_of(material)):
        for at in ruled_out:
            if stems(defined_in(statement.text)) == stems(question.choices[at]) and not answer <= stems(
                statement.text
            ):
                yield _(
                    "Hint: it is not {letter}). The materials say “{sentence}”",
                    letter=ascii_lowercase[at],
                    sentence=statement.text,
                )


def _section(exercise: Exercise) -> Iterator[str]:
    """A heading with the words of a choice would give the answer away, or mislead."""
    heading = exercise.statement.heading if exercise.statement else ""
    if heading and stems(heading).isdisjoint(stems(" ".join([exercise.term, *exercise.question.choices]))):
        yield _("Hint: the sentence is from “{heading}”.", heading=heading)


def _wrong_choices(question: QuizQuestion) -> list[int]:
    """No hint rules out the first. Their order says nothing about the right one."""
    wrong = (at for at in range(len(question.choices)) if at not in question.right)
    return sorted(wrong, key=lambda at: crc32(ascii((question.choices[at], question.text)).encode()))


def _narrowing(question: QuizQuestion) -> Iterator[str]:
    if question.items:
        if len(question.choices) > 2:
            yield _("Hint: 1) goes with {letter}).", letter=ascii_lowercase[question.right[0]])
    elif question.choose_all:
        yield _("Hint: choose {count} of them.", count=len(question.right))
    elif question.choices:
        wrong = _wrong_choices(question)
        if len(wrong) > 1:
            first, second = sorted((question.right[0], wrong[0]))
            yield _(
                "Hint: it is {first}) or {second}).",
                first=ascii_lowercase[first],
                second=ascii_lowercase[second],
            )
    elif len(answer := question.texts[0] if question.short_text else question.number) > 1:
        yield _(
            "Hint: it begins with “{first}”, and has {count} characters.", first=answer[0], count=len(answer)
        )
