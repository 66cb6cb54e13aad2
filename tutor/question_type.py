"""Classifies a question by its wording: what it asks for, and about which names."""

import re
from collections.abc import Sequence

from documents.language.words import stem
from tutor.keywords import terms
from tutor.types import Passage

_WORD = re.compile(r"\w+(?:['’]\w+)?")
_AUXILIARY = (
    r"(?:is|are|was|were|am|do|does|did|can|could|will|would|should|may|might|must|has|have|had"
    r"|isn['’]?t|aren['’]?t|don['’]?t|doesn['’]?t|can['’]?t|won['’]?t|shouldn['’]?t)\b"
)
_YES_NO = re.compile(
    rf"(?:^|[,;:.] )\W{{0,5}}(?:(?:so|and|but|then|or) )?{_AUXILIARY}[^,;:.]*\W*$", re.IGNORECASE
)
_CHOICE = re.compile(r"\bor\b(?! not\b)", re.IGNORECASE)
_NO_ALTERNATIVE = r"(?:not?|nah|so|something|more|less)\b"
_ALTERNATIVES = re.compile(
    rf"(?:^|[,;:.] )\W{{0,5}}(?:{_AUXILIARY}|which\b)(?P<one>.*) or (?!{_NO_ALTERNATIVE})(?P<other>.*)",
    re.IGNORECASE,
)
_ALTERNATIVE_TERMS = 3
"""The number of terms that count on each side of the "or"."""
_QUESTION_WORD = r"(?:when|where|who|why|how|what|which)\b"
_SECOND_QUESTION = re.compile(rf"\b{_QUESTION_WORD}[^.?!]{{0,200}} and {_QUESTION_WORD}", re.IGNORECASE)
_WHAT_IS_TERM = re.compile(
    r"\W*(?:what(?:['’]?s| (?:exactly )?(?:is|are)| counts as| makes something"
    r"| does(?=.* (?:mean|stand for)\W*$))|define) "
    r"(?P<term>(?:[\w'’-]+ ){0,4}?[\w'’-]++)(?: (?:stand|short) for)?\W*",
    re.IGNORECASE,
)
_ABBREVIATION = re.compile(r"\b([a-z]{2,}) (?:stands?|short) for\W*$", re.IGNORECASE)
_WHY = re.compile(r"\bwhy\b|\bhow come\b|\breasons?\b|\bpoint of\b|\bwhat for\b", re.IGNORECASE)


_NO_NAME = re.compile(r"I['’]\w+|\d+(?:st|nd|rd|th|s)")
"""Such as "I'll", "17th" and "1950s"."""


def proper_names(query: str) -> frozenset[str]:
    """The terms of `query` with capital letters or digits, such as "gRPC" and "2PC", but not its
    capitalized first word."""
    return frozenset(
        terms(word)[0]
        for number, word in enumerate(_WORD.findall(query))
        if terms(word)
        and not _NO_NAME.fullmatch(word)
        and (_is_name(word[1:]) or (_is_name(word[0]) and (number or word[0].isdigit())))
    )


def _is_name(letters: str) -> bool:
    return any(letter.isupper() or letter.isdigit() for letter in letters)


PARSED_CHARS_MAX = 400
"""The end of a question counts: a long one often begins with an explanation."""
SUBJECT_WORDS_MAX = 6
"""A longer side of a comparison is a clause, not a name."""

_YOU = r"(?:please|pls|(?:can|could|would) (?:you|someone)|i (?:want|need)(?: to)?)"
_START = rf"^(?:(?:hi|hello|hey|ok|so|and|{_YOU})\W+){{0,4}}"
_COMPARISONS = tuple(
    re.compile(pattern, re.IGNORECASE)
    for pattern in (
        r"\b(?:differences?|distinction|distinguish|comparison) (?:between |of )?(?P<both>.+)",
        rf"{_START}(?:compare|contrast) (?P<both>.+)",
        r"^(?P<one>.+?) (?:vs\.?|versus) (?P<other>.+)",
        r"\bhow (?:do|does|is|are) (?P<one>.+?) (?:differ|different|compared?) (?:from|to|with) "
        r"(?P<other>.+)",
        r"\bhow (?:do|are) (?P<both>.+?) (?:differ|compare)",
        r"^(?:is |are )?(?P<one>.+?) the same(?: thing)? as (?P<other>.+?) (?:or|and)\b.*\bdifferen",
        r"^(?P<both>.+?)[^\w\s]\s+(?=.*\b(?:differ\w*|apart|which one)\b)(?:what|how|which)\b",
    )
)
_EXAMPLE = re.compile(
    rf"{_START}(?:(?:show|give|tell)(?: me| us)? "
    r"|what(?:'?s| is| are| would be) |(?:is|are) there |do you have )?"
    r"(?:(?:an?|some|the|any|one|another|good|simple|common|everyday|real|worked|well-known) ){0,3}"
    r"examples?\b(?: \w+)? (?:of|for|on|with|where|how) (?P<subject>.+)",
    re.IGNORECASE,
)
_EXPLAIN = re.compile(
    rf"{_START}(?:explain|describe|outline|summari[sz]e|(?:tell|teach) me (?:more )?about"
    r"|(?:walk|take|talk) me through)(?: to me)? (?P<subject>.+)",
    re.IGNORECASE,
)
_LEADING_PUNCTUATION = re.compile(r"^\W+")
_SEPARATOR = re.compile(r" (?:and|or|&|with|to|from|vs\.?) ", re.IGNORECASE)
_SUBJECT_END = re.compile(
    r"[,;:?!()]|\.(?:\s|$)"
    r"| (?:(?:to|for) me|please|in detail|step by step|(?:and|or) (?:why|how|when|which|what)"
    r"|whats?|looks?|seems?)\b",
    re.IGNORECASE,
)
"""What follows the name of a subject."""
_TRAILING_WORDS = re.compile(r"(?: (?:(?:to|for) me|please|in detail|step by step))*\W*$", re.IGNORECASE)
_ARTICLES = re.compile(r"^(?:(?:the|an?|both|is|are)\s+)+", re.IGNORECASE)
_CLAUSE = re.compile(
    r"(?:if|when|why|how|what|do|does|should|would|can) (?:an?|the|i|you|we|it|they|my|there)\b",
    re.IGNORECASE,
)


def compared(question: str) -> tuple[str, ...]:
    """The two things that the question compares; empty for other questions."""
    for pattern in _COMPARISONS:
        if found := pattern.search(_ending(question)):
            parts = found.groupdict()
            sides = _SEPARATOR.split(parts["both"], maxsplit=1) if "both" in parts else parts.values()
            names = tuple(map(_name, sides))
            if len(names) == 2 and all(names):
                return names
    return ()


def subject_to_explain(question: str) -> str:
    """Returns "how X works" for "explain how X works", and nothing for other questions."""
    return _subject(_EXPLAIN, question)


def example_asked(question: str) -> str:
    """Returns "X" for "give me an example of X", and nothing for other questions."""
    return _subject(_EXAMPLE, question)


def _subject(pattern: re.Pattern[str], question: str) -> str:
    found = pattern.search(_ending(question))
    return _TRAILING_WORDS.sub("", found["subject"], count=1) if found else ""


def _ending(question: str) -> str:
    return _LEADING_PUNCTUATION.sub("", " ".join(question.split())[-PARSED_CHARS_MAX:])


def _name(side: str) -> str:
    """Empty if this side of a comparison is a clause."""
    name = _ARTICLES.sub("", _SUBJECT_END.split(side.strip(), maxsplit=1)[0]).strip()
    return name if len(name.split()) <= SUBJECT_WORDS_MAX and not _CLAUSE.match(name) else ""


def complete_names(sides: Sequence[str], passages: Sequence[Passage]) -> list[str]:
    """The names of both sides of a comparison. "Physical and chemical weathering" omits a word of the first,
    if "physical weathering" is in a passage."""
    one, other = sides
    if " " in one or " " not in other:
        return [one, other]
    shared = stem(other.lower().split()[-1])
    full = re.compile(rf"\b{re.escape(one)}\s+{re.escape(shared)}", re.IGNORECASE)
    is_shortened = any(full.search(passage.text) for passage in passages)
    return [f"{one} {shared}" if is_shortened else one, other]


def is_choice(question: str) -> bool:
    """Whether the question offers alternatives, as in "A or B?"."""
    return _CHOICE.search(question) is not None


def alternatives(question: str) -> frozenset[str]:
    """The terms around the "or" of a question such as "Does it sink or float?"; empty for other questions."""
    found = _ALTERNATIVES.search(question[-PARSED_CHARS_MAX:])
    if found is None:
        return frozenset()
    return frozenset(
        [*terms(found["one"])[-_ALTERNATIVE_TERMS:], *terms(found["other"])[:_ALTERNATIVE_TERMS]]
    )


def asks_meaning(question: str) -> bool:
    """Whether the question asks only for a definition, as in "What is a torn write?"."""
    return _WHAT_IS_TERM.fullmatch(question) is not None


def term_asked(question: str) -> frozenset[str]:
    """Returns the terms whose definition the question asks for, if any."""
    found = _WHAT_IS_TERM.fullmatch(question)
    return frozenset(terms(found["term"]) if found else ())


def abbreviation_asked(question: str) -> str:
    """Returns "ttl" for "What does TTL stand for?", and nothing for other questions."""
    found = _ABBREVIATION.search(question)
    return found[1].lower() if found else ""


def asks_reason(question: str) -> bool:
    return _WHY.search(question) is not None


def asks_two_things(question: str) -> bool:
    """Whether it joins two questions, as "Who defined it, and when?" does."""
    return _SECOND_QUESTION.search(question) is not None


def is_yes_no(question: str) -> bool:
    is_open = is_choice(question) or asks_reason(question)
    return bool(_YES_NO.search(question.strip())) and not is_open
