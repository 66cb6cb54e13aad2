"""Changes an expectation as little as possible, so that it matches a reply."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime

ANY = "…"
_TOKEN = re.compile(r"( ?)(\w+|\S)")
_VARIABLE = r"\{[A-Za-z_]\w*(?:=(?:[^{}]|\{[^{}]*\})*)?\}"
_PATTERN_TOKEN = re.compile(rf"( ?)({_VARIABLE}|\w+|\S)")
_NEGATION = re.compile(
    r"\b(no|not|nothing|nobody|none|never|neither|only|without|cannot|\w+n['’]t"
    r"|kein\w*|nicht|nichts|niemand\w*|nie|nur|ohne)\b",
    re.IGNORECASE,
)
_TIME = re.compile(
    r"\b\w{2,3}\.?,? \d{1,2}\.? \w{3,4}\.? (?P<year>\d{4})( \d\d:\d\d)?"
    r"|(\b[A-Z][a-z]{1,2}\.? )?\b\d{1,2}\.? (Jan|Feb|M[aä]r|Apr|Ma[yi]|Ju[nl]|Aug|Sep|O[ck]t|Nov|De[cz])"
    r"\w?\b\.?(?! \d{4})( \d\d:\d\d)?"
    r"|(?:(?<=\bin )|(?<=\bvor ))\d+ (second|min|hour|day|week|month|year|Sek|Min|Stunde|Tag|Woche|Monat)\w*"
    r"|\b\d+ \w+(?= ago\b)|\b[A-Z]\d+-\d+-\d+-[0-9a-f]+"
)
"""Dates, distances in time, and receipts."""
# A replaced word is cheaper than a dropped one, or the wildcard beside it would take the new word.
_REPLACE, _INSERT, _DROP = 8, 1, 9


@dataclass(frozen=True, slots=True)
class Adapted:
    pattern: str
    kept: float
    """The share of the old words that are still there."""


def negations(pattern: str) -> list[str]:
    """The clauses that say that something is absent."""
    return [each.strip() for each in re.split(r"[.,;:?!…\[\]()]", pattern) if _NEGATION.search(each)]


def whole(reply: str) -> str:
    """The pattern for a reply, with wildcards for what will differ in the next run."""
    this_year = datetime.now(UTC).year
    return _TIME.sub(lambda time: time[0] if int(time["year"] or 0) > this_year + 1 else ANY, reply)


def adapted(pattern: str, reply: str, variables: Mapping[str, str]) -> Adapted | None:
    """The pattern with the fewest changed words. None if a capture has no place in the reply."""
    old = _PATTERN_TOKEN.findall(" ".join(pattern.split()))
    new = _TOKEN.findall(reply)
    # For so many tokens of pattern and reply: the cost, the new pattern, and the number of kept words.
    best = {(0, 0): (0, "", 0)}
    for at in range(len(old) + 1):
        for to in range(len(new) + 1):
            if (at, to) not in best:
                continue
            cost, text, kept = best[at, to]
            for place, more, added, is_kept in _edits(old, new, at, to, variables):
                if place not in best or cost + more < best[place][0]:
                    best[place] = cost + more, text + added, kept + is_kept
    if (len(old), len(new)) not in best:
        return None
    _cost, text, kept = best[len(old), len(new)]
    words = sum(token.isalnum() for _space, token in old)
    pieces = (piece if piece in pattern else whole(piece) for piece in text.strip().split(ANY))
    return Adapted(ANY.join(pieces), kept / words if words else 0)


def _edits(
    old: list[tuple[str, str]], new: list[tuple[str, str]], at: int, to: int, variables: Mapping[str, str]
) -> Iterator[tuple[tuple[int, int], int, str, bool]]:
    """The next steps of an alignment: the place after it, its cost, its text, and whether it keeps a word."""
    space, word = new[to] if to < len(new) else ("", "")
    if word:
        yield (at, to + 1), _INSERT, space + word, False
    if at == len(old):
        return
    old_space, token = old[at]
    if token == ANY:
        for end in range(to, len(new) + 1):
            yield (at + 1, end), 0, old_space + ANY, False
        return
    follows_any = at > 0 and old[at - 1][1] == ANY and not old_space
    if follows_any:
        space = ""
    if re.fullmatch(_VARIABLE, token):
        name, captures, expression = token[1:-1].partition("=")
        expression = expression if captures else re.escape(variables.get(name, token))
        for end in range(to + 1, len(new) + 1):
            if re.fullmatch(expression, "".join(map("".join, new[to:end])).strip()):
                yield (at + 1, end), 0, space + token, False
        if captures:
            return
    yield (at + 1, to), _DROP, "", False
    before, after = ".*" * follows_any, ".*" * (old[at + 1 : at + 2] == [("", ANY)])
    if word and re.fullmatch(before + re.escape(token) + after, word):
        yield (at + 1, to + 1), 0, space + token, token.isalnum()
    elif word:
        yield (at + 1, to + 1), _REPLACE, space + word, False
