"""The course total that a student aims for, and the work with which they want to reach it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise

from bot.client import Assignment
from bot.commands.gradebook.goals import PASS
from bot.commands.gradebook.total_questions import ALL, UNCLEAR
from bot.understanding.values.source import Source, value
from protos.shared.names_nouns import NOUNS
from protos.shared.words import folded, number, split, words_of

_ARTICLE = r"\b(?:an?|my|the|that|ein|eine|einer|ne|meine|die|note)\s+"
_CUE = r"\b(?:for|get|reach|keep|make|hit|above|least|für|fuer)\s+"
_NUMBER = r"\d{1,3}(?:[.,]\d\d?)?"
_SIGN = r"(?P<sign>[+−-](?!\w)|[ -]?(?:plus|minus)\b)?"
_GOAL = re.compile(
    rf"(?:{_ARTICLE})?(?<![\d.,])(?P<percent>{_NUMBER})\s*(?:%|percent\b|prozent\b)"
    # Without an article before it, a small "a" is the article.
    rf"|(?:{_ARTICLE}|{_CUE}(?!(?-i:a)\s|a\s+[a-f]\b))"
    rf"(?P<name>[a-f]|(?-i:[A-F]{{2}}|[PS])|{_NUMBER}|eins|zwei|drei|vier)(?![\w'’]|[.,]\d|\s*%){_SIGN}",
    re.IGNORECASE,
)
_PASS = re.compile(r"\bpass(?:ing)?\b|\bfail(?:ing)?\b|besteh|bestanden|durch(?:zu)?(?:fall|komm)", re.I)
_BEFORE_CURRENT_GRADE = re.compile(
    r"\b(?:have|got|had|at|habe?|hatte|stehe?|bin)\s+(?:(?:auf|bei|for)\s+)?$", re.IGNORECASE
)
_BEFORE_WORK = (
    r"\b(?:on|in|im|bei|beim|auf der|auf dem)\s+"
    r"(?!(?:(?:the|this|my|der|dem|diesem)\s+)?"
    r"(?:course|class|module|end|total|order|average|track|reach|kurs|modul|schnitt|gesamt\w*|endnote)\b|\d)"
)
_ON_WORK = re.compile(_BEFORE_WORK, re.IGNORECASE)
_ON_ALL = re.compile(
    rf"{_BEFORE_WORK}(?:(?:the|my|den|dem|der|meinen)\s+)?"
    r"(?:all|everything|rest|remaining|open|what'?s left|what is left|alle[mn]|restlichen|übrigen|offenen)\b",
    re.IGNORECASE,
)
_FINAL_EXAM = words_of("the final exam examination test")
_FINAL_GRADE = re.compile(r"\bfinal (?:grade|total|mark|letter)\b", re.IGNORECASE)


@value
def find_goal(source: Source) -> str:
    """ "B+", "2,3", "80%" or "pass". Empty if the sentence has several. What the student has, or gets on some
    work, is no goal."""
    text = source.sentence.text
    goals = {
        _goal(found)
        for found in _GOAL.finditer(text)
        if not _BEFORE_CURRENT_GRADE.search(text[: found.start()])
        and not _ON_WORK.match(text, found.end() + 1)
    }
    source.taken += (range(*found.span()) for found in _GOAL.finditer(text) if _goal(found) in goals)
    if not goals:
        return PASS if _PASS.search(text) else ""
    return goals.pop() if len(goals) == 1 else ""


def _goal(found: re.Match[str]) -> str:
    if found["percent"]:
        return f"{found['percent']}%"
    name, sign = found["name"], (found["sign"] or "").lower()
    name = str(number(folded(name))) if name.isalpha() and len(name) > 2 else name.upper()
    return name + ("" if not sign else "+" if sign.endswith(("+", "plus")) else "-")


@value
def find_work_for_goal(source: Source) -> str:
    """An assignment, or ALL if the sentence names none. UNCLEAR if the name fits no assignment or several."""
    text = source.sentence.text
    if _ON_ALL.search(text):
        return ALL
    # "A 2" is a grade here, and "the final grade" is no exam.
    spans = [range(*found.span()) for each in (_GOAL, _FINAL_GRADE) for found in each.finditer(text)]
    ignored = {word for word in source.sentence.words if any(word.start in span for span in spans)}
    named = source.assignments_named(ignored)
    for each in named:
        source.take_words(each.start, each.end)
    words = ["|" if word in ignored else word.text for word in source.sentence.words]
    ids = {id_ for each in named for id_ in each.ids}
    if "final" in words:
        return _the_final(ids, words, source.course.assignments)
    if len(ids) == 1 and all(each.ids for each in named):
        return ids.pop()
    return UNCLEAR if named or _ON_WORK.search(text) else ALL


def _the_final(named: set[str], words: Sequence[str], items: Sequence[Assignment]) -> str:
    """The only assignment that "the final" or "the final project" means, or UNCLEAR. Elsewhere, "final" is
    too common a word to name one. `named`: the ids that the other words fit."""
    titles = {each.id: {word.text for word in split(each.title)} for each in items}
    kinds = {after for word, after in pairwise(words) if word == "final"} & NOUNS
    if not named and kinds <= _FINAL_EXAM:
        named = {id_ for id_, title in titles.items() if "final" in title and title <= _FINAL_EXAM}
    return next(iter(named)) if len(named) == 1 and "final" in titles.get(min(named), ()) else UNCLEAR
