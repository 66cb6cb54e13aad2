"""Classifies a question by its wording: how long an answer it asks for, what kind, and about which names."""

import re
from dataclasses import dataclass

from tutor.keywords import terms
from tutor.types import QuestionType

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
_WHAT_IF = re.compile(r"\bwhat\b.{0,80}\b(?:if|happens?)\b", re.IGNORECASE)
_HOW = re.compile(rf"\bhow (?:to\b|{_AUXILIARY})", re.IGNORECASE)
_ASKS_DEFINITION = re.compile(
    r"^\W*(?:whats?\b|define\b|explain what\b|how (?:is|are)\b.*\bdefined\b)", re.IGNORECASE
)
_DEFINITION = re.compile(
    r"\b(?:(?:is|are) (?:[\w-]+ ){1,3}(?:if|when)"
    r"|(?:is|are|was|were) (?:an?|any|one|the|when|what|how|defined|called|known|said)"
    r"|means?|refers? to|known as|called|denotes?|consists? of|describes?)\b",
    re.IGNORECASE,
)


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


def definition_overlap(query: str, sentence: str) -> float:
    """The overlap of the terms of `query` with the subject that `sentence` defines, 0 to 1. It is 0 if the
    query asks for no definition, or the sentence has none."""
    definition = _DEFINITION.search(sentence)
    if definition is None or not _ASKS_DEFINITION.search(query):
        return 0.0
    asked, subject = frozenset(terms(query)), frozenset(terms(sentence[: definition.end()]))
    return len(asked & subject) / max(1, len(asked | subject))


def _is_name(letters: str) -> bool:
    return any(letter.isupper() or letter.isdigit() for letter in letters)


@dataclass(frozen=True, slots=True)
class ParsedQuestion:
    """The type of a question and its subject: "explain how X works" is an EXPLANATION of "how X works"."""

    type: QuestionType
    subjects: tuple[str, ...]
    """Two for a comparison, otherwise one."""


PARSED_CHARS_MAX = 400
"""The end of a question counts: a long one often begins with an explanation."""
SUBJECT_WORDS_MAX = 6
"""A longer side of a comparison is a clause, not a name."""

_YOU = r"(?:please|pls|(?:can|could|would) (?:you|someone)|i (?:want|need)(?: to)?)"
_START = rf"^(?:(?:hi|hello|hey|ok|so|and|{_YOU})\W+){{0,4}}"
_SHOW = r"(?:show|give|tell|write|print|provide)(?: me| us| down)?"
_WHAT_IS = r"what(?:'?s| is| are| would be)"
_VERB = r"(?:do|does|did|is|are|was|were|has|have|had|can|could|may|should|must|will|would|might|becomes)\b"
_PATTERNS = tuple(
    (question_type, re.compile(pattern, re.IGNORECASE))
    for question_type, patterns in {
        QuestionType.COMPARISON: (
            r"\b(?:differences?|distinction|distinguish|comparison) (?:between |of )?(?P<both>.+)",
            rf"{_START}(?:compare|contrast) (?P<both>.+)",
            r"^(?P<one>.+?) (?:vs\.?|versus) (?P<other>.+)",
            r"\bhow (?:do|does|is|are) (?P<one>.+?) (?:differ|different|compared?) (?:from|to|with) "
            r"(?P<other>.+)",
            r"\bhow (?:do|are) (?P<both>.+?) (?:differ|compare)",
            r"^(?:is |are )?(?P<one>.+?) the same(?: thing)? as (?P<other>.+?) (?:or|and)\b.*\bdifferen",
            r"^(?P<both>.+?)[^\w\s]\s+(?=.*\b(?:differ\w*|apart|which one)\b)(?:what|how|which)\b",
        ),
        QuestionType.EXAMPLE: (
            rf"{_START}(?:{_SHOW} |{_WHAT_IS} |(?:is|are) there |do you have )?"
            r"(?:(?:an?|some|the|any|one|another|good|simple|common|everyday|real|worked|well-known) ){0,3}"
            r"examples?\b(?: \w+)? (?:of|for|on|with|where|how) (?P<subject>.+)",
        ),
        QuestionType.CODE: (
            rf"{_START}(?:{_SHOW}|{_WHAT_IS})(?: the| an?)? (?P<subject>(?:[\w'’-]+ ){{0,4}}?"
            r"(?:pseudo-?code|snippet|syntax|command|formula|equation)(?: (?:for|of|to|that)\b.*|\W*$))",
            rf"{_START}{_SHOW}(?: the| some)? (?P<subject>code\b.+)",
            r"\bhow (?:do|can|should) (?:i|you|we|one) (?:call|invoke|import|calculate|compute) "
            r"(?P<subject>.+)",
        ),
        QuestionType.EXPLANATION: (
            rf"{_START}(?:explain|describe|outline|summari[sz]e|(?:tell|teach) me (?:more )?about"
            r"|(?:walk|take|talk) me through)(?: to me)? (?P<subject>.+)",
            r"(?P<subject>\bhow (?:do|does|did) (?!(?:i|you|we)\b)(?:[\w'’-]+ ){1,5}?"
            r"work(?:\W*$| (?:in|on|if|when|with|and)\b.*))",
            rf"{_START}(?:{_SHOW} )?(?:an? )?(?:\w+ )?(?:summary|recap|overview) (?:of|on) (?P<subject>.+)",
            rf"^(?P<subject>.+?)[.,;:?!]\W*(?:{_YOU} )*explain\b",
            r"^(?P<subject>.+?)\W+(?:in (?:more )?detail|step by step)\W*$",
        ),
        QuestionType.LIST: (
            rf"{_START}(?:list|enumerate|name|(?:give|tell) me all)(?: all| the)* (?P<subject>.+)",
            r"^what(?:'re| are) (?:all|the|some|its|their) (?P<subject>.+(?<! for)(?<! like)(?<! of))\W*$",
            rf"^(?P<subject>(?:which|what) (?:(?!{_VERB})[\w-]+ ){{0,2}}?"
            rf"(?!{_VERB})[\w-]+[^\W\dsui]s (?:of\b|{_VERB}).*)",
        ),
    }.items()
    for pattern in patterns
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


def parse_question(query: str) -> ParsedQuestion:
    """Most questions ask for one sentence about the whole query."""
    text = _LEADING_PUNCTUATION.sub("", " ".join(query.split())[-PARSED_CHARS_MAX:])
    for question_type, pattern in _PATTERNS:
        found = pattern.search(text)
        if found is not None and (subjects := _subjects(found.groupdict())):
            return ParsedQuestion(question_type, subjects)
    return ParsedQuestion(QuestionType.SENTENCE, (query,))


def _subjects(parts: dict[str, str]) -> tuple[str, ...]:
    """Empty if the subject, or a side of a comparison, is missing."""
    if "subject" in parts:
        subject = _TRAILING_WORDS.sub("", parts["subject"], count=1)
        return (subject,) if subject else ()
    sides = _SEPARATOR.split(parts["both"], maxsplit=1) if "both" in parts else [*parts.values()]
    names = [_ARTICLES.sub("", _SUBJECT_END.split(side.strip(), maxsplit=1)[0]).strip() for side in sides]
    are_names = all(
        name and len(name.split()) <= SUBJECT_WORDS_MAX and not _CLAUSE.match(name) for name in names
    )
    return tuple(names) if len(names) == 2 and are_names else ()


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


def asks_what_if(question: str) -> bool:
    return _WHAT_IF.search(question) is not None


def asks_how_or_why(question: str) -> bool:
    return asks_reason(question) or _HOW.search(question) is not None


def asks_two_things(question: str) -> bool:
    """Whether it joins two questions, as "Who defined it, and when?" does."""
    return _SECOND_QUESTION.search(question) is not None


def is_yes_no(question: str) -> bool:
    is_open = is_choice(question) or asks_reason(question)
    return bool(_YES_NO.search(question.strip())) and not is_open
