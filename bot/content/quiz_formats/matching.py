"""Matching questions: their pairs, and the answers that students type."""

import re
from collections.abc import Sequence
from string import ascii_lowercase

from bot.client import QuizQuestion
from bot.content.quiz_formats.markdown import looks_like_code
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.richtext import without_control_characters
from documents import fences
from protos.limits import QUIZ_CHOICE_CHARACTERS_MAX, QUIZ_CHOICES_MAX, QUIZ_CHOICES_MIN

_ARROW = re.compile(r"(?:^|\s)->(?:\s|$)")
_NUMBERED = re.compile(r"(\d{1,2})[-–>→=:.)\s]*([a-z])")


def split_pair(text: str) -> tuple[str, str]:
    """Splits "item -> choice", preferably at an arrow between spaces. Raises BadValue."""
    parts = _ARROW.split(text, maxsplit=1) if _ARROW.search(text) else re.split("->|→", text, maxsplit=1)
    if len(parts) < 2:
        raise BadValue(_("“{text}” is not a pair. Write it as: item -> choice", text=phrases.shorten(text)))
    return parts[0], parts[1]


def matching_key(pairs: Sequence[tuple[str, str]]) -> QuizQuestion:
    """Returns the answer key for pairs of an item and its choice. A choice without an item fits none. Raises
    BadValue."""
    if any(_has_lines_of_code(text) for pair in pairs for text in pair):
        raise BadValue(_("The pairs of a matching question cannot have blocks of code."))
    # An item has no arrow, so that our own format can write it.
    pairs = [(_ARROW.sub(" → ", _one_line(item)).strip(), _one_line(choice)) for item, choice in pairs]
    pairs = list(filter(any, pairs))  # Canvas exports the rows that were left empty.
    items, choices = [item for item, _choice in pairs if item], sorted({choice for _item, choice in pairs})
    if "" in choices or len(set(items)) < len(items):
        raise BadValue(_("The items must be different, and each needs a choice."))
    if not all(QUIZ_CHOICES_MIN <= len(texts) <= QUIZ_CHOICES_MAX for texts in (items, choices)):
        raise BadValue(
            _("A matching question needs 2 to {count} items, and as many choices.", count=QUIZ_CHOICES_MAX)
        )
    if (longest := max(map(len, [*items, *choices]))) > QUIZ_CHOICE_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(longest, QUIZ_CHOICE_CHARACTERS_MAX))
    right = tuple(choices.index(choice) for item, choice in pairs if item)
    return QuizQuestion(text="", points=0, choices=tuple(choices), right=right, items=tuple(items))


def _has_lines_of_code(text: str) -> bool:
    lines = text.strip().splitlines()
    return fences.has_fence(text) or (len(lines) > 1 and any(map(looks_like_code, lines)))


def _one_line(text: str) -> str:
    return " ".join(without_control_characters(text).split())


def pairs_of(question: QuizQuestion) -> list[tuple[str, str]]:
    """The pairs that `matching_key` takes."""
    right = [(item, question.choices[at]) for item, at in zip(question.items, question.right, strict=True)]
    return right + [("", choice) for at, choice in enumerate(question.choices) if at not in question.right]


def parse_matches(question: QuizQuestion, words: str) -> tuple[int, ...]:
    """Reads "1b 2a" in any order, or "b a". Returns the index of a choice for each item. Raises BadValue."""
    typed, count = words.casefold(), len(question.items)
    numbered = sorted((int(number), letter) for number, letter in _NUMBERED.findall(typed))
    letters = list(re.sub(r"[\s,;.)]", "", _NUMBERED.sub("", typed)))
    if not letters and [number for number, _letter in numbered] == list(range(1, count + 1)):
        letters = [letter for _number, letter in numbered]
    elif numbered:
        letters = []
    if len(letters) != count or not set(letters) <= set(ascii_lowercase[: len(question.choices)]):
        raise BadValue(how_to_match(question))
    return tuple(map(ascii_lowercase.index, letters))


def how_to_match(question: QuizQuestion) -> str:
    return _(
        "Type a letter for each of the numbers 1 to {count}, all in one message, in the form 1a 2b.",
        count=len(question.items),
    )
