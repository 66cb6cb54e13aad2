"""Finds a key that a reader has taken for a part of a question. The questions of all formats pass here."""

from __future__ import annotations

import re
from dataclasses import replace

from bot.client import QuizQuestion
from bot.core import phrases
from bot.core.i18n import _
from bot.quiz_formats.accounting import Imported

CODE = re.compile(r"```.*?```|~~~.*?~~~|`[^`\n]+`", re.DOTALL)

_EMPHASIS = re.compile(r"\*+|(?<!_)__?(?!_)|</?(?:b|i|u|em|strong|p|details|summary)>")
_RIGHT = r"(?:correct|right|richtige?|korrekte?)"
_ANSWER = (
    rf"(?:(?:the|die) )?(?:{_RIGHT} (?:option|choice)s?|(?:(?:{_RIGHT}|model|sample|expected|final) )?"
    r"(?:answer key|answers?|ans\.?|solutions?|antwort(?:en)?|(?:muster)?lösung(?:en)?|réponse|respuesta))"
    r"(?:\(s\))?"
)
_LETTERS = (
    r"(?:option |choice )?[(\[]?[a-h](?:(?:, ?| and | und | & )[a-h])*"
    r"(?:[.)\],:!](?!\w)|$| [-–—(]| because)"
)
_LABELLED = re.compile(
    rf"(?:.*\? )?\W{{0,9}}+(?:{_ANSWER}|explanation|rationale|erklärung) ?[:：]"
    r"(?!.*(?:___|\?|\.\.\.$|…$)) ?\S",
    re.IGNORECASE,
)
"""A label with any value, except a gap to fill or a question."""
_WITH_LETTER = re.compile(
    rf"(?:^\W*+|[.?!] | [(\[])(?:{_ANSWER}(?: \d+)?|correct|richtig|key)"
    rf"(?: (?:is|are|ist|sind):?| ?[:：=>→–—-]++) ?{_LETTERS}"
    rf"|\b(?-i:ANSWER(?:: ?[A-H]\b| [A-H]$))|[(\[]{_ANSWER}: ?[^\W_][^\s()]*[)\]]$",
    re.IGNORECASE,
)
_SENTENCE = re.compile(
    rf"\b(?:(?-i:[A-H])\)? (?:is|are|ist|sind) (?:the |die )?{_RIGHT}"
    r"(?: answer| antwort)?(?:[.,;:!]|$| because)"
    rf"|{_ANSWER} (?:is|ist) {_LETTERS})",
    re.IGNORECASE,
)
_SUPPOSES = re.compile(r"\?|\b(?:if|suppose|assume|whether|why|that|wenn|falls|angenommen)\b", re.IGNORECASE)
_MARKED_CHOICE = re.compile(
    r"\S ?(?:(?:[(\[]|<-+ ?|← ?)(?:correct(?: answer)?|right answer|answer|richtig)[!)\]]*"
    r"|[✓✔✅]\ufe0f?)$|^[✓✔✅].*\w",
    re.IGNORECASE,
)
_IN_CODE = re.compile(r"^`?(?i:answer): ?[A-H]`?$", re.MULTILINE)


def looks_like_key(line: str) -> bool:
    line = _plain(line)
    is_statement = _SENTENCE.search(line) and not _SUPPOSES.search(line)
    return bool(_LABELLED.match(line) or _WITH_LETTER.search(line) or is_statement)


def without_stray_key(read: Imported) -> Imported:
    """Leaves out the whole question, because the key may differ from the one that was read."""
    if read.question is None or not (key := _stray_key(read.question)):
        return read
    why = _(
        "Students would see “{line}”, which looks like an answer. Remove it, or reword it if it belongs to "
        "the question.",
        line=phrases.shorten(key.strip()),
    )
    return replace(read, question=None, why_not=why)


def _stray_key(question: QuizQuestion) -> str:
    text, answers = _lines(question.text), [_lines(each) for each in (*question.choices, *question.items)]
    below = [line for lines in answers for line in lines[1:]]
    keys = list(filter(looks_like_key, [*text, *below]))
    # "A is correct" is an ordinary choice, and a label that all choices have gives nothing away.
    for finds in (_LABELLED.match, _WITH_LETTER.search, _MARKED_CHOICE.search):
        marked = [lines[0] for lines in answers if finds(lines[0])]
        keys += marked if len(marked) < len(answers) else []
    return next(iter(keys or _IN_CODE.findall(question.text)), "")


def _lines(text: str) -> list[str]:
    """The lines without their code. A label is joined with the line below it."""
    lines = list(filter(None, map(_plain, CODE.sub("`…`", text).splitlines()))) or [""]
    return [
        f"{line.rstrip(':')}: {below}" if below and re.fullmatch(rf"(?i)\W*+{_ANSWER}:?", line) else line
        for line, below in zip(lines, [*lines[1:], ""], strict=True)
    ]


def _plain(line: str) -> str:
    return " ".join(_EMPHASIS.sub("", line).split())
