"""Estimates what a judge would say of a played request. In doubt, it is not right."""

import re
from enum import Enum

from tests.understanding.courses.build import Json
from tests.understanding.courses.play import Answer, Played


class Verdict(Enum):
    RIGHT = "right at once"
    ASKS = "question or button"
    UNANSWERED = "other reply"
    WRONG_CARD = "wrong card or silent loss"
    WRONG_ACTION = "wrong action"


def estimate(case: Json, said: Played, typed: Played) -> Verdict:
    last = said.replies[-1]
    if said.saved:
        return Verdict.WRONG_ACTION
    if last.is_card:
        return Verdict.RIGHT if _is_right_card(case, said, typed) else Verdict.WRONG_CARD
    if _is_right_reply(case, last, typed):
        return Verdict.RIGHT
    if last.is_question or (last.buttons and not last.command):
        return Verdict.ASKS
    is_right_command = last.command in {reply.command for reply in typed.replies} - {"", "ask"}
    if is_right_command and not last.is_refusal:
        return Verdict.WRONG_CARD
    return Verdict.UNANSWERED


def _is_right_card(case: Json, said: Played, typed: Played) -> bool:
    if typed.changes:
        return _changes(case, said) == _changes(case, typed)
    cards = "\n".join(reply.text for reply in (said.replies[-1], *said.after_confirming) if reply.is_card)
    return case["kind"] != "class" and _has_facts(case, cards)


def _is_right_reply(case: Json, last: Answer, typed: Played) -> bool:
    if last.is_refusal:
        return False
    if last.is_question:
        return [_open_question(last)] == [_open_question(reply) for reply in typed.replies]
    commands = {reply.command for reply in typed.replies}
    if last.command == "ask":
        return commands == {"ask"} and not typed.after_confirming  # the tutor's answer is not measured
    if typed.replies and all(_words(reply.text) in _words(last.text) for reply in typed.replies):
        return True
    if not last.command or typed.changes:
        return False
    return _has_facts(case, last.text)


def _open_question(reply: Answer) -> tuple[bool, str, dict[str, str]]:
    return reply.is_question, reply.command, {name: _words(value) for name, value in reply.values.items()}


def _has_facts(case: Json, text: str) -> bool:
    words = _words(text)
    if not case["shows"] or any(_words(name) in words for name in case["omits"]):
        return False
    return all(_words(fact) in words for fact in case["shows"])


def _changes(case: Json, played: Played) -> list[str]:
    """Without the rows' numbers, which depend on the order of the writes, and without a student's reason,
    which may be their whole message."""
    columns = "number|text|reason" if case["kind"] == "student" else "number"
    ignored = re.compile(rf" (?:{columns})=.*?(?= \w+=|$)")
    return sorted(row[0] + _words(ignored.sub("", row)) for row in played.changes)


def _words(text: str) -> str:
    """With a space at each end, so that 3 is not found in 13 or 3.5."""
    words = re.findall(r"\d+(?:[.:]\d+)*|\w+", re.sub(r"(?<=\d)\.0+\b", "", text.casefold()))
    return f" {' '.join(words)} "
