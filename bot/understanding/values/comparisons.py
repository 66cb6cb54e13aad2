"""Reads the words around a limit: "at least 3", "exactly 15", "a C or worse"."""

import re
from dataclasses import replace

from bot.understanding.tags import Span
from bot.understanding.values.number_words import in_figures
from documents.language.words import NEGATIONS, split

_WORDS = {
    "exactly": r"(?:exactly|precisely|genau|exakt) #|\b(?:is|are|sits?|stands?) at an? #(?! or)",
    "atmost": r"(?:at most|not? more than|nicht mehr als|hoechstens|<=|≤) ?#"
    r"|#(?: \w+)? (?:or (?:less|fewer|lower|worse)|oder (?:weniger|schlechter))\b(?! than| als)",
    "atleast": r"(?:at least|not? (?:less|fewer) than|mindestens|wenigstens|>=|≥) ?#|#\+"
    r"|#(?: \w+)? (?:or (?:more|higher|better)|oder (?:mehr|besser))\b(?! than| als)",
    "above": r"(?:more than|\bover|above|mehr als|ueber|>) ?#",
    "below": r"(?:less than|fewer than|under|below|weniger als|unter|<) ?#",
}
"""The limit is "#". The first that fits counts."""
_OPPOSITES = {"above": "atmost", "atmost": "above", "below": "atleast", "atleast": "below"}
_UPWARDS = frozenset({"above", "atleast"})
_ONE_SIDED = {
    "absences": {"atleast": "", "above": ".over"},
    "missing": {"atleast": "", "above": ".over"},
    "attendance": {"below": "", "atmost": ""},
}
"""The comparisons that these conditions have, with the part of the tag for each."""
_DONE = re.compile(
    r"\b(?:attend(?:ed|s)?|came|comes?|went to|present|(?:show|turn)(?:ed|s)? up|(?:hand|turn)(?:ed|s)? in"
    r"|submit(?:ted|s)?)\b.*#|\b(?:anwesend|teilgenommen|besucht|abgegeben|eingereicht)\b"
)
"""An English verb stands before its count: the "come" of "away 3 times to come by" says nothing about it."""
_MISSED = re.compile(
    r"miss|absen|skip|fail|forg[eo]t|yet|still|fehl|verpasst"
    r"|\b(?:needs? to|ha(?:s|ve) to|must) (?:hand|turn|submit)\b[^#]*#"
)
_CLAUSE_END = re.compile(r"[,;:!?\n]|\. |\b(?:and|but|although|though|while|who|und|aber|obwohl)\b")
_UNREAD = ".unread"
"""No reader takes this part, so the limit is shown as unused, and selects nobody for a write."""
_TAG = re.compile(rf"(\w+\.)?({'|'.join((*_OPPOSITES, *_ONE_SIDED))})(\.over|\.letter)?")
_NEAR_CHARACTERS = 30


def with_comparison(text: str, span: Span) -> list[Span]:
    """The span with the tag that the words around it say. An exact score is two limits."""
    if (tag := _TAG.fullmatch(span.tag)) is None:
        return [span]
    owner, name, part = tag.groups("")
    own = "#" if part == ".letter" else re.sub(r"\d[\d.,/%]*", "#", in_figures(text[span.start : span.end]))
    before = in_figures(text[: span.start][-_NEAR_CHARACTERS:])
    words = f"{before} {own}{text[span.end :][:_NEAR_CHARACTERS].lower()}"
    if name in {"absences", "missing"} and _counts_done(text, span):
        is_all = re.search(r"\ballen? #|\ball (?:of )?(?:the )?#", words)
        return [replace(span, tag=owner + name + ("=0" if is_all else _UNREAD))]
    if name == "atleast" and re.search(r"(?:between|zwischen) .* (?:and|und) #", words):
        return [replace(span, tag=f"{owner}atmost{part}")]
    fitting = ((side, found) for side, pattern in _WORDS.items() if (found := re.search(pattern, words)))
    said, found = next(fitting, ("", None))
    if found is None or {"or", "oder"}.intersection(before.split()[-3:-1]):  # "at or above"
        return [span]
    is_negated = any(word.text in NEGATIONS for word in split(words[: found.start()]))
    if name in _ONE_SIDED:
        parts = _ONE_SIDED[name]
        if is_negated and said not in parts:
            said = _OPPOSITES.get(said, "")
        return [replace(span, tag=owner + name + parts.get(said, _UNREAD))]
    if said == "exactly":
        sides = [name + _UNREAD] if is_negated else ["atleast", "atmost"]
    elif (name in _UPWARDS) == (said in _UPWARDS) or (found[0].startswith("#") and not is_negated):
        sides = [said]
    else:
        sides = [_OPPOSITES[said]]  # the tagger sees more negations: "who failed to get over 70"
    return [replace(span, tag=owner + side + part) for side in sides]


def _counts_done(text: str, span: Span) -> bool:
    """The 3 of "attended 3 lectures" counts the opposite of absences, which no condition does."""
    before, after = (_CLAUSE_END.split(part.lower()) for part in (text[: span.start], text[span.start :]))
    clause = f"{before[-1]} # {after[0]}"
    is_negated = any(word.text in NEGATIONS for word in split(clause))
    return bool(_DONE.search(clause)) and not (is_negated or _MISSED.search(clause))
