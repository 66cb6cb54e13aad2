"""Finds the question and the choices in a sentence, such as "Who leads? the oldest / the fastest"."""

from __future__ import annotations

import re
from string import ascii_lowercase

from bot.core.command import BadValue
from bot.core.i18n import _
from protos.limits import QUIZ_CHOICE_CHARACTERS_MAX, QUIZ_CHOICES_MAX, QUIZ_CHOICES_MIN
from protos.shared.fences import has_fence

_SEPARATORS = ("\n", " / ", " | ", "; ")
_QUESTION_END = re.compile(r"\?\s")
_LAST = re.compile(r"(?:^| )(?:or|oder) ")
_WORDS_WITH_SLASHES = re.compile(r"[^\W\d]{2,40}(?:/[^\W\d]{2,40})+")
_OPENING = re.compile(r"[,:] ")
_REQUEST = re.compile(
    r"(?:(?:please|start|open|run|launch|create|make|a|new|quick|live"
    r"|bitte|starte|öffne|mach|eine|neue) ){0,5}"
    r"(?:(?P<poll>poll|umfrage|abstimmung)|ask|frage?)"
    r"(?P<whom> the (?:class|room|students)| den (?:kurs|hörsaal))?[:\n]",
    re.IGNORECASE,
)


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


def _split(words: str) -> list[str]:
    if separator := next((each for each in _SEPARATORS if each in words), ""):
        return words.split(separator)
    if _WORDS_WITH_SLASHES.fullmatch(words):
        return words.split("/")
    if any(mark in words for mark in "([{`$"):  # their commas separate no choices
        return [words]
    *first, last = words.rstrip("?.").split(", ")
    return [*first, *_LAST.split(last)]


def _without_labels(choices: list[str]) -> list[str]:
    starts = [each[:3].lower() for each in choices]
    is_lettered = starts == [f"{letter}) " for letter in ascii_lowercase[: len(choices)]]
    is_listed = all(each.startswith("- ") for each in choices)
    return [each[2:].strip() for each in choices] if is_lettered or is_listed else choices


def split_sentence(sentence: str) -> tuple[str, tuple[str, ...]]:
    """Returns the whole sentence and no choices, unless a list follows its last question mark."""
    ends = [each.end() for each in _QUESTION_END.finditer(sentence.strip())]
    if not ends or has_fence(sentence.strip()[ends[-1] :]):
        return sentence, ()
    question, rest = sentence.strip()[: ends[-1] - 1], sentence.strip()[ends[-1] :]
    try:
        # "Think first, then vote." is no list.
        return (sentence, ()) if _is_remark(rest) else (question, parse_choices(rest))
    except BadValue:
        return sentence, ()


def _choices_inside(question: str) -> tuple[str, ...]:
    """The list that ends a question such as "Which is older, Raft or Paxos?". A card confirms this guess."""
    _opening, *rest = _OPENING.split(question.strip(), maxsplit=1)
    if not (rest and rest[0].endswith("?") and _LAST.search(rest[0])):
        return ()
    try:
        return parse_choices(rest[0].rstrip("?"))
    except BadValue:
        return ()


def requested_poll(message: str) -> dict[str, str]:
    """The arguments of /poll in a message such as "start a poll: …". Empty for any other message, and for
    "ask the class: …" without choices, which is an announcement."""
    request = _REQUEST.match(message)
    if not (request and (sentence := message[request.end() :].strip())):
        return {}
    question, choices = split_sentence(sentence)
    choices = choices or _choices_inside(question)
    if not (request["poll"] or (request["whom"] and choices)):
        return {}
    return {"question": question} | ({"choices": "\n".join(choices)} if choices else {})


def _is_remark(words: str) -> bool:
    is_list = _LAST.search(words) or any(each in words for each in _SEPARATORS)
    return words.endswith((".", "!", "?")) and not is_list
