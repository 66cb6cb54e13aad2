"""GIFT, Moodle's text format: `::Title:: Question {=right ~wrong}`, with blank lines between questions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Decimal
from functools import partial

from bot.client import QuizQuestion
from bot.commands.quizzes.formats.found import (
    GAP,
    Found,
    between,
    choice_key,
    decimal_of,
    found,
    number_key,
    other_kind,
    true_or_false,
    without_wildcards,
)
from bot.commands.quizzes.formats.markup import html_text
from bot.commands.quizzes.typed_answers import text_key

_ESCAPED = "\\~=#{}:n"
_HIDDEN = {character: chr(0xF0000 + place) for place, character in enumerate(_ESCAPED)}
"""While a question is split, private characters stand for the escaped ones."""
_RESTORED = str.maketrans({hidden: "\n" if each == "n" else each for each, hidden in _HIDDEN.items()})
_ANSWERS = re.compile(r"\{([^{}]*)\}")
_TYPICAL = re.compile(r"\A::|\{\s*(?:[=~#]|(?:T|F|TRUE|FALSE)\s*[#}])")
_FORMAT = re.compile(r"\s*\[(html|moodle|plain|markdown)\]")
_SHARE = re.compile(r"\s*%(-?[\d.]+)%")


def is_gift(text: str) -> bool:
    questions = _questions(text)
    return 3 * sum(bool(_TYPICAL.search(each)) for each in questions) > len(questions)


def outside_of_answers(text: str) -> str:
    return _ANSWERS.sub("{}", "\n\n".join(_questions(text)))


def _questions(text: str) -> list[str]:
    kept = (line.rstrip() for line in text.splitlines() if not line.lstrip().startswith(("//", "$CATEGORY:")))
    hidden = re.sub(r"\\([\\~=#{}:n])", lambda escaped: _HIDDEN[escaped[1]], "\n".join(kept))
    return [each.strip() for each in hidden.split("\n\n") if each.strip()]


def read_gift(text: str) -> Iterator[Found]:
    for question in _questions(text):
        title = re.match(r"::(.*?)::", question, re.DOTALL)
        body = question[title.end() :] if title else question
        notation = named[1] if (named := _FORMAT.match(body)) else ""
        before, *rest = _ANSWERS.split(body)
        answers, _marks, explanation = (rest[0] if rest else "").partition("####")
        after = GAP.join(rest[1::2])
        yield found(
            _text(f"{before}{GAP}{after}" if after.strip() else before, notation),
            partial(_key, answers.strip(), len(rest) // 2, notation),
            title=title[1].translate(_RESTORED) if title else "",
            explanation=_text(explanation, notation),
        )


def _text(words: str, notation: str = "") -> str:
    if named := _FORMAT.match(words):
        words, notation = words[named.end() :], named[1]
    words = words.translate(_RESTORED).strip()
    has_tags = notation in {"", "moodle"} and re.search(r"</\w+>|<br ?/?>|<img ", words)
    return html_text(words) if notation == "html" or has_tags else words


def _key(answers: str, gaps: int, notation: str) -> QuizQuestion:
    if gaps != 1 or not answers:
        raise other_kind("cloze" if gaps > 1 else "essay" if gaps else "description")
    if (word := answers.partition("#")[0].strip().upper()) in {"T", "TRUE", "F", "FALSE"}:
        return true_or_false(is_true=word.startswith("T"))
    is_number = answers.startswith("#")
    options = list(_options(answers.removeprefix("#").strip()))
    right = [words for _mark, share, words in options if share >= 100]
    if is_number:
        return number_key(list(map(_range, right)))
    marks = {mark for mark, _share, _words in options}
    if "~" in marks:
        several = not right
        choices = [
            (_text(words, notation), share > 0 if several else share >= 100)
            for _mark, share, words in options
        ]
        return choice_key(choices, choose_all=several)
    if len(options) > 1 and all("->" in words for _mark, _share, words in options):
        raise other_kind("matching")
    return text_key(without_wildcards([_text(words, "plain") for words in right]))


def _options(answers: str) -> Iterator[tuple[str, Decimal, str]]:
    """The mark, the percentage of the points, and the text without its feedback."""
    # With one answer in each line, a mark within a line is text that somebody forgot to escape.
    is_listed = len(re.findall(r"^[ \t]*[=~]", answers, re.MULTILINE)) > 1 and not re.search(
        r"\S[ \t]*~", answers
    )
    for option in filter(str.strip, re.split(r"(?m)^[ \t]*(?=[=~])" if is_listed else r"(?=[=~])", answers)):
        mark, words = (option[0], option[1:]) if option[0] in "=~" else ("=", option)
        share = Decimal(100 if mark == "=" else 0)
        if given := _SHARE.match(words):
            share, words = decimal_of(given[1]), words[given.end() :]
        yield mark, share, words.partition("#")[0].strip()


def _range(words: str) -> tuple[Decimal, Decimal]:
    low, dots, high = words.partition("..")
    if dots:
        return between(decimal_of(low), decimal_of(high))
    number, _colon, tolerance = words.translate(_RESTORED).partition(":")
    return decimal_of(number), decimal_of(tolerance or "0")
