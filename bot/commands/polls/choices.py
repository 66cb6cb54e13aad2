"""Finds the question and the choices in a sentence, such as "Who leads? the oldest / the fastest"."""

import re
from collections.abc import Sequence
from string import ascii_lowercase

from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents.fences import has_fence
from documents.formulas import FORMULA
from protos.limits import QUIZ_CHOICE_CHARACTERS_MAX, QUIZ_CHOICES_MAX, QUIZ_CHOICES_MIN

_SEPARATORS = ("\n", " / ", " | ", "; ")
_QUESTION_END = re.compile(r"\?\s")
_LAST = re.compile(r"(?:^| )(?:or|oder) ")
_WORDS_WITH_SLASHES = re.compile(r"(?!d\w/d\w$)[^\W\d]{2,40}(?:/[^\W\d]{2,40})+")
"""Such as yes/no, but not the derivative dx/dt."""
_SPACED_FORMULA = r"(?<!\S)\$ (?![/|;])[^$\n]{1,200}(?<![/|;]) \$(?!\w)"
_CODE_OR_FORMULA = re.compile(rf"`[^`\n]+`|{FORMULA.pattern}|{_SPACED_FORMULA}")
_BRACKETS = re.compile(r"[(\[{](?! [/|] |; )[^()\[\]{}\n]*+[)\]}]")
"""An innermost pair. Its kinds can differ, as in the interval [0, 1)."""
_BRACKET_DEPTH_MAX = 8
_COMMA = re.compile(", ")
_OPENING = re.compile(r"[,:] ")


def parse_choices(words: str) -> tuple[str, ...]:
    """Raises BadValue."""
    choices = _without_labels([each.strip() for each in _split(words.strip()) if each.strip()])
    is_list = QUIZ_CHOICES_MIN <= len(set(choices)) == len(choices) <= QUIZ_CHOICES_MAX
    if not is_list or max(map(len, choices)) > QUIZ_CHOICE_CHARACTERS_MAX:
        raise BadValue(
            _(
                "Give {least} to {most} different choices of up to {length} characters, such as: red / green",
                least=QUIZ_CHOICES_MIN,
                most=QUIZ_CHOICES_MAX,
                length=QUIZ_CHOICE_CHARACTERS_MAX,
            )
        )
    return tuple(choices)


def typed_choices(choices: Sequence[str]) -> str:
    """Writes the choices so that `parse_choices` returns them unchanged, whatever signs they have."""
    return "\n".join(f"{letter}) {choice}" for letter, choice in zip(ascii_lowercase, choices, strict=False))


def _masked(text: str) -> str:
    """Overwrites formulas, code and brackets, so that no separator is found in them. Positions stay."""
    for pattern in (_CODE_OR_FORMULA, *[_BRACKETS] * _BRACKET_DEPTH_MAX):
        text = pattern.sub(lambda found: "#" * len(found[0]), text)
    return text


def _cut(text: str, separator: re.Pattern[str]) -> list[str]:
    pieces, start = [], 0
    for found in separator.finditer(_masked(text)):
        pieces.append(text[start : found.start()])
        start = found.end()
    return [*pieces, text[start:]]


def _separator_in(words: str) -> str:
    masked = _masked(words)
    return next((separator for separator in _SEPARATORS if separator in masked), "")


def _split(words: str) -> list[str]:
    if "\n" in words:
        return words.split("\n")
    if separator := _separator_in(words):
        return _cut(words, re.compile(re.escape(separator)))
    if _WORDS_WITH_SLASHES.fullmatch(words):
        return words.split("/")
    *first, last = _cut(words.rstrip("?."), _COMMA)
    return [*first, *_cut(last, _LAST)]


def _without_labels(choices: list[str]) -> list[str]:
    starts = [each[:3].lower() for each in choices]
    is_lettered = starts == [f"{letter}) " for letter in ascii_lowercase[: len(choices)]]
    is_listed = all(each.startswith("- ") for each in choices)
    return [each[2:].strip() for each in choices] if is_lettered or is_listed else choices


def split_sentence(sentence: str) -> tuple[str, tuple[str, ...]]:
    """Returns the whole sentence and no choices, unless a list follows its last question mark."""
    ends = [each.end() for each in _QUESTION_END.finditer(_masked(sentence.strip()))]
    if not ends or has_fence(sentence.strip()[ends[-1] :]):
        return sentence, ()
    question, rest = sentence.strip()[: ends[-1] - 1], sentence.strip()[ends[-1] :]
    try:
        # "Think first, then vote." is no list.
        return (sentence, ()) if _is_remark(rest) else (question, parse_choices(rest))
    except BadValue:
        return sentence, ()


def choices_inside(question: str) -> tuple[str, ...]:
    """The list that ends a question such as "Which is older, Raft or Paxos?". A card confirms this guess."""
    opening = _OPENING.search(_masked(question))
    rest = question[opening.end() :].strip() if opening else ""
    if not (rest.endswith("?") and _LAST.search(_masked(rest))):
        return ()
    try:
        return parse_choices(rest.rstrip("?"))
    except BadValue:
        return ()


def _is_remark(words: str) -> bool:
    if _separator_in(words):
        return False
    if any(mark in words for mark in "([{`$"):  # "Assume $x > 0$, $y > 0$"
        return True
    return words.endswith((".", "!", "?")) and not _LAST.search(words)


def without_choices(sentence: str, choices: tuple[str, ...]) -> str:
    """The question alone, if these choices follow it. Otherwise the whole sentence."""
    question, own = split_sentence(sentence)
    return question if own == choices else sentence
