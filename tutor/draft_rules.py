"""The rules that every draft of a short answer must follow."""

import re
from collections import Counter
from itertools import pairwise

from tutor.drafting import (
    COPIED_WORDS_MIN,
    NO,
    QUALIFIER,
    YES,
    Evidence,
    permitted_words,
    without_verdict,
    words,
)
from tutor.keywords import terms
from tutor.question_type import (
    abbreviation_asked,
    alternatives,
    asks_meaning,
    asks_reason,
    asks_two_things,
    compared,
    is_choice,
    proper_names,
)
from tutor.text import sentences

_REFERENCE = re.compile(
    r"\b(?:the (?:first|second|third|last|former|latter|reverse|opposite|two|three|four)|(?<!up )to one|none)"
    r"(?=[.,;]| (?:and|or|is|are|was|were|has|have|do|does|\w+s\.))",
    re.IGNORECASE,
)
"""Without a noun, as in "against the first"."""
_THESE = re.compile(r"\b(?:these|those) (?!who|that|which|with|of|in)(\w+)", re.IGNORECASE)
_PERSON = re.compile(r"(?:he|she)\b", re.IGNORECASE)
_FRAGMENT = re.compile(
    r"In which\b|(?:With|By|On|At|From|Through) .* and (?!\w+ing |then |also |not |only )\w+ (?:the|an?) "
)
"""A relative clause, or a phrase that runs on into the next verb of the sentence."""
_TWO_SENTENCES = re.compile(r"[a-z]{4}\. [a-z]")
_MONTH = r"(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}\.? "
_NUMBER = (
    rf"(?:(?:{_MONTH})?(?:(?<!\S)[-−])?[$€£#(]?\w*\d[\w%+)]*"
    r"|(?:two|three|four|five|six|seven|eight|nine|ten|twelve|fifteen|twenty)\b)"
    r"(?: ?(?:%|(?:percent|thousand|million|billion|[ap]\.?m)\b))?"
)
_ADDRESS = re.compile(r"(?<!\S)[^\s@]*(?:@|://|www\.|\w\.(?:com|edu|org|net|io)\b)\S*", re.IGNORECASE)
_VALUE = re.compile(
    rf"{_ADDRESS.pattern}|(?<=between ){_NUMBER}(?:[.,:]\d+)* and {_NUMBER}(?:[.,:]\d+)*"
    rf"|(?<!\w){_NUMBER}(?:(?:[.,:/]|\.? ?[-–—] ?|\.? to |(?<=\)) ){_NUMBER})*",
    re.IGNORECASE,
)
"""An address, or a number with all its parts, such as "10:30 am - 11:45 am" and "(555) 010-2030"."""
_LIGHT_TERMS = frozenset(
    terms("able actually class course get go going happen ok okay possible really still student true")
)
"""No yes or no depends on these words of a question."""
_CONDITIONS = frozenset(
    words("but cannot except however if never no not only provided t unless until without")
)
_PEOPLE = frozenset(words("i we you your our"))


def is_acceptable(draft: str, question: str, evidence: Evidence) -> bool:
    statement = without_verdict(draft)
    return (
        _is_well_formed(draft, question, evidence)
        and _keeps_values_whole(draft, question, evidence)
        and (statement == draft or _supports_verdict(question, evidence))
        and (not evidence.is_rule or _keeps_rule_whole(statement, evidence.text))
        and _says_something_new(draft, question, evidence.text)
        and not _refers_elsewhere(statement, question)
        and _answers_whole_question(statement, question, evidence.text)
    )


def _is_well_formed(draft: str, question: str, evidence: Evidence) -> bool:
    """Whether the draft has only permitted words, and is no fragment."""
    used = words(draft)
    return (
        bool(used)
        and permitted_words(question, str(evidence)).issuperset(used)
        and _is_balanced(draft)
        and not _TWO_SENTENCES.search(draft)
        and not _lacks_verb(used, evidence.text)
        and not _FRAGMENT.match(draft)
    )


def _keeps_values_whole(draft: str, question: str, evidence: Evidence) -> bool:
    """Whether each address and number is one of the quote's, and the draft does not stop at the dot of an
    abbreviation such as "Dr."."""
    ending = re.escape(draft.rsplit(maxsplit=1)[-1])
    is_cut = any(re.search(rf"(?<!\S){ending} \w", each.text) for each in sentences(evidence.text))
    if is_cut and not draft.endswith((" a.m.", " p.m.")):
        return False
    outside_addresses = permitted_words(question, _ADDRESS.sub(" ", str(evidence)))
    return _values(draft) <= _values(str(evidence)) and outside_addresses.issuperset(
        words(_ADDRESS.sub(" ", draft))
    )


def _keeps_rule_whole(statement: str, text: str) -> bool:
    """Whether the statement goes on to the end of the quote's, has its conditions and denials, and speaks of
    the same people."""
    ours, theirs = set(words(statement)), set(words(text))
    ending = r"\W+".join(map(re.escape, words(statement)[-COPIED_WORDS_MIN:]))
    reaches_end = re.search(rf"\b{ending}[%+)\]”\"']*(?:\.(?!\w)|[!;]| \||$)", text, re.IGNORECASE)
    return bool(reaches_end) and theirs & _CONDITIONS <= ours and ours & _PEOPLE <= theirs


def _values(text: str) -> set[str]:
    return {"".join(each.lower().split()).strip('.,;:()<>“”"') for each in _VALUE.findall(text)}


def _supports_verdict(question: str, evidence: Evidence) -> bool:
    """Whether the quote has every word that a yes or no may depend on. The models cannot tell a synonym from
    an opposite: is a "cumulative" exam "comprehensive"?"""
    return set(terms(question)) - _LIGHT_TERMS <= set(terms(str(evidence)))


def _lacks_verb(draft: list[str], text: str) -> bool:
    """Whether the draft begins with the object of a verb such as "by choosing", without that verb."""
    beginning = " ".join(draft[:COPIED_WORDS_MIN])
    return re.search(rf"\bby \w+ing {re.escape(beginning)}\b", " ".join(words(text))) is not None


def _is_balanced(text: str) -> bool:
    """Whether every bracket and quotation mark is closed."""
    count = text.count
    return count("(") == count(")") and count("“") == count("”") and count('"') % 2 == 0


def _says_something_new(draft: str, question: str, text: str) -> bool:
    """Whether the draft repeats neither itself, the question nor the quotes."""
    known = _term_pairs(text)
    only_echoes = set(terms(draft)) <= set(terms(f"because {question}")) and not is_choice(question)
    return (
        all(count <= max(1, known[pair]) for pair, count in _term_pairs(draft).items())
        and (draft.startswith((YES, NO)) or not only_echoes)
        and words(draft) != words(text)
    )


def _term_pairs(text: str) -> Counter[tuple[str, str]]:
    return Counter(pairwise(terms(text)))


def _refers_elsewhere(statement: str, question: str) -> bool:
    """Whether the statement has words such as "the second" or "he", which only other sentences explain."""
    asked = set(terms(question))
    return (
        _REFERENCE.search(statement) is not None
        or any(asked.isdisjoint(terms(noun)) for noun in _THESE.findall(statement))
        or (_PERSON.match(statement) is not None and not proper_names(question))
    )


def _answers_whole_question(statement: str, question: str, text: str) -> bool:
    used = set(terms(statement))
    if asks_two_things(question):
        return False
    if letters := abbreviation_asked(question):
        initials = (each[0] for each in words(statement) if each != letters)
        return all(each in initials for each in letters)
    if sides := compared(question):
        one, other = (set(terms(subject)) for subject in sides)
        return one ^ other <= used
    if asks_reason(question) and _only_describes(statement, text):
        return False
    if offered := alternatives(question):
        return not used.isdisjoint(offered)
    return not (asks_meaning(question) and _omits_qualifier(statement, text))


def _only_describes(statement: str, text: str) -> bool:
    """Whether the statement has the words after "which is", which say what something is, but not why."""
    used = words(statement.removeprefix("To ").removeprefix("Because "))
    beginning = re.escape(" ".join(used[:COPIED_WORDS_MIN]))
    return re.search(rf"\bwhich (?:is|are|was|were) {beginning}\b", " ".join(words(text))) is not None


def _omits_qualifier(statement: str, text: str) -> bool:
    """Whether the sentence of the quote goes on with "but", for example."""
    ending = r"\W+".join(words(statement)[-COPIED_WORDS_MIN:])
    return re.search(rf"\b{ending}{QUALIFIER}", text, re.IGNORECASE) is not None
