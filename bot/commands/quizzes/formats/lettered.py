"""Choices with letters. Aiken names the right one in a line `ANSWER: B`. Respondus marks it with a star, or
lists the right letters at the end, below `Answers:`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from string import ascii_lowercase

from bot.client import QuizQuestion
from bot.commands.quizzes.formats.found import Found, choice_key, found, other_kind
from bot.commands.quizzes.typed_answers import text_key
from bot.core.command import BadValue
from bot.core.i18n import _

_CHOICE = re.compile(r"(?P<star>\*?) ?(?P<letter>[a-zA-Z])[.)](?:\s+|$)(?P<text>.*)")
_NUMBERED = re.compile(r"(\d{1,4})[.)]\s+(.*)")
_ANSWER = re.compile(r"(?:(?:correct )?answer|ans|antwort|lösung) ?:\s*(.*)", re.IGNORECASE)
_EXPLANATION = re.compile(r"(?:explanation|feedback|rationale|erklärung):\s*(.*)", re.IGNORECASE)
_SETTING = re.compile(r"(type|title|points):\s*(.*)", re.IGNORECASE)
_LIST = re.compile(r"^answers:[ \t]*$", re.IGNORECASE | re.MULTILINE)
_KINDS = {"e": "essay", "mt": "matching", "fmb": "cloze", "ord": "ordering", "jum": "jumbled sentence"}
_SHORT_TEXT = frozenset({"f", "fb", "s", "sa"})


@dataclass(slots=True)
class _Draft:
    settings: dict[str, str]
    number: str
    text: list[str]
    choices: list[str] = field(default_factory=list)
    starred: set[int] = field(default_factory=set)
    answers: list[str] = field(default_factory=list)
    """What follows `ANSWER:`, or its number in the list at the end."""
    explanation: str = ""
    is_explaining: bool = False
    is_closed: bool = False

    def key(self) -> QuizQuestion:
        kind = self.settings.get("type", "").lower()
        if kind in _SHORT_TEXT or (not kind and not self.choices):
            return text_key([*self.choices, *self.answers])
        if kind not in {"", "mc", "tf", "mr", "ma"}:
            raise other_kind(_KINDS.get(kind, kind))
        right = self.starred.union(*map(self._places, self.answers))
        choices = [(text, place in right) for place, text in enumerate(self.choices)]
        return choice_key(choices, choose_all=kind in {"mr", "ma"} or len(right) > 1)

    def _places(self, answer: str) -> set[int]:
        texts, answer = [text.lower() for text in self.choices], answer.lower().strip()
        letters = re.findall(r"\w+", answer[0] if _CHOICE.match(answer) else answer)
        if letters and set(letters) <= set(ascii_lowercase[: len(texts)]):
            return set(map(ascii_lowercase.index, letters))
        answer = {"t": "true", "f": "false"}.get(answer, answer)
        if answer not in texts:
            raise BadValue(_("Its right answer is not one of its choices."))
        return {texts.index(answer)}


def is_lettered(text: str) -> bool:
    """Choices such as `*b)` without any other sign are also in our own format."""
    lines = [line.strip() for line in text.splitlines()]
    choices = [line for line in lines if _CHOICE.match(line)]
    has_sign = any(_ANSWER.match(line) or _SETTING.match(line) or _LIST.match(line) for line in lines)
    return len(choices) > 1 and (has_sign or any(line.lstrip("* ")[1] == "." for line in choices))


def read_lettered(text: str) -> Iterator[Found]:
    questions, *listed = _LIST.split(text, maxsplit=1)
    drafts = _drafts(questions)
    if len(drafts) > 1 and drafts[1].number == "1" and not (drafts[0].choices or drafts[0].answers):
        del drafts[0]  # The title of the document.
    by_number = {draft.number: draft for draft in drafts}
    for line in "".join(listed).splitlines():
        if (answer := _NUMBERED.match(line.strip())) and answer[1] in by_number:
            by_number[answer[1]].answers.append(answer[2])
    for draft in drafts:
        yield found(
            "\n".join(draft.text),
            draft.key,
            title=draft.settings.get("title", ""),
            points=draft.settings.get("points", ""),
            explanation=draft.explanation,
        )


def _drafts(text: str) -> list[_Draft]:
    drafts: list[_Draft] = []
    settings: dict[str, str] = {}
    gap = False
    for typed in text.splitlines():
        line = typed.strip()
        if setting := _SETTING.match(line):
            settings[setting[1].lower()] = setting[2]
        elif line and not (drafts and _continues(drafts[-1], typed, gap=gap, has_settings=bool(settings))):
            # Points stay the same until the file names others.
            points = drafts[-1].settings.get("points", "") if drafts else ""
            numbered = _NUMBERED.match(line)
            number, first = numbered.groups() if numbered else ("", line)
            drafts.append(_Draft({"points": points, **settings}, number, [first]))
            settings = {}
        gap = not line
    return drafts


def _continues(draft: _Draft, typed: str, *, gap: bool, has_settings: bool) -> bool:
    """Adds the line to the question, unless it begins another one."""
    line = typed.strip()
    choice, numbered = _CHOICE.match(line), _NUMBERED.match(line)
    is_next = choice and ord(choice["letter"].lower()) - ord("a") == len(draft.choices)
    if answer := _ANSWER.match(line):
        draft.answers.append(answer[1])
        draft.is_closed = True
    elif explanation := _EXPLANATION.match(line):
        draft.explanation, draft.is_explaining = explanation[1], True
    elif draft.is_explaining and not (gap or choice or numbered or has_settings):
        draft.explanation += f" {line}"
    elif line.startswith(("~ ", "@ ")):
        if line[0] == "~" or (not draft.explanation and len(draft.choices) - 1 in {-1, *draft.starred}):
            draft.explanation = line[2:]
    elif draft.is_closed:
        return False
    elif choice and is_next:
        draft.starred |= {len(draft.choices)} if choice["star"] else set()
        draft.choices.append(choice["text"])
    elif has_settings or (
        numbered
        and (draft.choices or (int(numbered[1]) == int(draft.number or 0) + 1 and (gap or draft.number)))
    ):
        return False
    elif not draft.choices:
        draft.text += ["", typed.rstrip()] if gap else [typed.rstrip()]
    elif gap or choice:
        return False
    else:
        draft.choices[-1] += f" {line}"
    return True
