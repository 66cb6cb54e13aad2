"""Recognises questions about due dates and rules of assignments: "When is A2 due?"

The words decide, in English and German. A question asks for a `Fact`, names an assignment, and has no other
word that the course's materials use: "What deadline does an RPC need in A2?" is about the materials. So is
"When is the project due?" if the materials have a project and no assignment is one.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from enum import Enum
from itertools import pairwise

from documents.language.languages import ENGLISH, GERMAN, language_of
from documents.language.names import Form, Item, Name, Spelling, name_assignments
from documents.language.names_nouns import KINDS, NOUNS
from documents.language.words import folded, number, ordinal, split, stem, words_of
from storage.state.search import keywords, stems

_OTHER_QUESTION = re.compile(
    r"\b(?:why|explain|define|means?|meaning|solutions?|solve|prove|implement|calculate|compute|examples?"
    r"|extensions?|(?:more|extra) (?:time|days)|did (?:i|we)"
    r"|how (?:do|does|did|can|could|should|would|to)(?! late| (?:you|they) (?:grade|mark))"
    r"|my (?:own )?(?:grades?|scores?|marks?|points|results?)|who|whom"
    r"|when (?:will|do|does|are|is|can) (?:(?!due|deadline).)*\b(?:graded|grades|feedback|results)"
    r"|(?:been|already) (?:graded|marked)|(?:graded|marked) (?:yet|already)"
    r"|warum|wieso|erkläre?|bedeutet|lösung(?:en)?|verlängerung|mehr zeit|meine (?:note|punkte))\b"
)
"""Questions that no fact answers: reasons, solutions, more time, own grades."""
_WORD = re.compile(r"\d+(?:st|nd|rd|th)?|[^\W\d]+")
_IGNORED = re.compile(r"\b(?:due to|counts? as)\b")
_PART = re.compile(r"[^.?!;,\n]+\??")
_QUESTION = re.compile(r"[^.?!\n]+\?")
_ASKS = re.compile(
    r"\?$|\b(?:when|what|how|which|whether|wann|wie|welche\w?|ob)\b|^\W*(?:is|are|can|do|does|will|ist|kann)\b",
    re.IGNORECASE,
)

InMaterials = Callable[[Sequence[str]], bool]
"""Whether one passage of the materials has all the words."""


class Fact(Enum):
    """What a student can ask about an assignment. An answer states the facts in this order."""

    OPEN = "open"
    DUE = "due"
    LATE = "late"
    POINTS = "points"
    RUBRIC = "rubric"
    ATTEMPTS = "attempts"


@dataclass(frozen=True, slots=True)
class AssignmentQuestion:
    facts: tuple[Fact, ...]
    assignments: tuple[str, ...] | None = None
    """The ids of all that fit; a typed id may not exist. None if the question names none: "the homework"."""
    only_next: bool = False
    """The question asks for the next one."""
    form: Form | None = field(default=None, compare=False)
    """How it names the assignments."""
    names: tuple[str, ...] = field(default=(), compare=False)
    """What the question calls the assignments: "homework", "a2"."""
    fact_words: tuple[str, ...] = field(default=(), compare=False)
    """The words of the question that ask for the facts."""


def _words(text: str) -> frozenset[str]:
    return words_of(folded(text))


_HANDING_IN = _words("""
    hand handed handing turn turned turning submit submitted submitting submission submissions upload uploaded
    send deliver delivered abgeben abzugeben abgegeben einreichen einzureichen eingereicht hochladen
""")
_FACT_WORDS = {
    Fact.OPEN: _words("""
        open opens opened opening close closes closed closing cutoff released available
        offen öffnet geöffnet geschlossen schließt freigeschaltet verfügbar
    """),
    Fact.DUE: _words("""
        due deadline deadlines extended postponed
        fällig frist abgabefrist abgabe abgabetermin abgabedatum verlängert verschoben
    """),
    Fact.LATE: _words("""
        late lateness grace penalty penalties deduction deducted deduct
        verspätet verspätung spät abzug abzüge punktabzug
    """),
    Fact.POINTS: _words("points point marks worth credits credit weight weighted punkte punkt wert zählt"),
    Fact.RUBRIC: _words(
        "rubric rubrics criteria criterion graded grading marked assessed bewertet kriterien"
    ),
    Fact.ATTEMPTS: _words("attempt attempts tries resubmit resubmission redo retry versuch versuche"),
}
"""A question with one of these words asks for the fact."""
_ALL_FACT_WORDS = frozenset[str]().union(*_FACT_WORDS.values())
_FACT_WORD_PAIRS = (
    (
        Fact.OPEN,
        _words("still noch"),
        _HANDING_IN | _words("accept accepted accepting possible take taken möglich"),
    ),
    (
        Fact.OPEN,
        _words("when yet wann schon"),
        _words("start starts begin begins come out online published posted"),
    ),
    (
        Fact.DUE,
        _words(
            "when until till by latest date day time long longer days hours left today tomorrow week next "
            "wann bis lange zeit tage heute morgen woche"
        ),
        _HANDING_IN | _words("have left finish finished done ready habe fertig"),
    ),
    (
        Fact.LATE,
        _words("after past miss missed nach verpasse"),
        _words("deadline due frist abgabefrist abgabe abgabetermin"),
    ),
    (Fact.POINTS, _words("what much was viel"), _words("get earn count counts bekomme bekommt kriege")),
    (Fact.POINTS, _words("maximum max full"), _words("score grade")),
    (
        Fact.DUE,
        _words("next upcoming nächste nächsten"),
        frozenset(noun for noun in NOUNS if KINDS[noun] not in {"exam", "midterm", "test"}),
    ),
    (Fact.RUBRIC, _words("how"), _words("grade mark")),
    (
        Fact.ATTEMPTS,
        _words(
            "again twice often times multiple several new many once change replace "
            "erneut mehrmals mehrfach oft nochmal nochmals"
        ),
        _HANDING_IN,
    ),
)
"""A question with one word of each of the two groups asks for the fact."""

_SMALL_TALK = _words("""
    hi hey hello thanks thx pls prof professor sir sorry quick question know wondering sure remember forgot
    remind check find see look says said want wanna gonna gotta got supposed allowed able exactly actually
    currently ok okay soon now today tonight tomorrow week weeks weekend month morning noon evening night
    midnight dates hour minute minutes monday tuesday wednesday thursday friday saturday sunday next upcoming
    coming last start starts end ends policy rule rules limit change changed move moved total overall
    altogether grades final course class number no nr list show info information details everyone students
    anyone someone really correct right per each every towards
    happens work lose lost use used version yet already holidays break thing stuff anything
    something passed period ich du wir man sie es der die das den dem des ein eine einer eines einen ist sind
    war wird werden wie was wann wo für von zu zum zur mit auf bei am im in und oder muss müssen kann können
    darf dürfen soll sollen gibt gilt haben hat mir uns mehr bitte danke hallo weiß jemand eigentlich genau
    heute morgen woche viele viel termin datum wenn kommt nächste nächsten letzte mein meine meinen
    meinem unser unsere unseren diese dieser dieses diesen
""")
_NO_SUBJECT = frozenset[str]().union(
    _SMALL_TALK, NOUNS, _HANDING_IN, _ALL_FACT_WORDS, *(one | other for _, one, other in _FACT_WORD_PAIRS)
)
"""Words that do not name a subject."""

_ALSO_OF_SUBJECTS = _words("wert punkt zählt versuch öffnet schließt verschoben")
"""These German words for facts are as frequent in questions on a subject."""
_INDEFINITE = _words("a an ein eine einen einer eines")
_DEADLINES = _words("deadlines dates fristen abgaben termine")
_FACTS_BY_TITLE = frozenset({Fact.DUE, Fact.POINTS})
"""For these, the title of an assignment is enough, without a word such as "assignment"."""
_FACTS_OF_NEXT = frozenset({Fact.OPEN, Fact.DUE, Fact.POINTS})
"""For these, a question without an assignment refers to the next ones."""
_SOON = _words("next upcoming coming soon week today tomorrow nächste nächsten woche heute morgen")


def parse_question(
    question: str, candidates: Sequence[Item], in_materials: InMaterials
) -> AssignmentQuestion | None:
    """Returns None if the message is about something else, or asks about something else as well."""
    if language_of(question) not in {ENGLISH, GERMAN, None}:
        # Its words only look like ours, as the Italian "due" does. But many languages borrow "deadline".
        asked = _parse_part(question, candidates, lambda _words: False)
        is_named = asked is not None and asked.form in {Form.ID, Form.NUMBER}
        return asked if asked and is_named and asked.fact_words == ("deadline",) else None
    questions = _QUESTION.findall(question)
    if len(questions) > 1 and any(map(_has_another_subject, questions)):
        return None
    whole = _parse_part(question, candidates, in_materials)
    parts = _PART.findall(question)
    if whole is not None or len(parts) == 1:
        return whole
    found = [(part, _parse_part(part, candidates, in_materials)) for part in parts]
    if any(each is None and part.endswith("?") for part, each in found):
        return None
    # "The homework is due tomorrow" is only the background of a message.
    return next((each for part, each in found if each is not None and _ASKS.search(part)), None)


def _has_another_subject(question: str) -> bool:
    """True for "Is there parking?", false for "How many points is it worth?" and "Or on Friday?"."""
    words = _WORD.findall(question.lower())
    used = frozenset(map(folded, words))
    return not _facts(used) and any(word.isalpha() and not _is_common(word) for word in used)


def _is_common(word: str) -> bool:
    return word in _NO_SUBJECT or not any(keywords(word)) or bool(number(word) or ordinal([word]))


def named_in(
    text: str, items: Sequence[Item], is_common: Callable[[str], bool]
) -> tuple[list[Name], list[str]]:
    """The names of assignments in the text, and its words that are neither common nor explained by the names
    or by the titles of these assignments."""
    words = split(text)
    typed = {word.text: list(keywords(text[word.start : word.end])) for word in words}
    spelling = Spelling(
        lambda word: is_common(word) or typed.get(word) == [], lambda one, other: stem(one) == stem(other)
    )
    names = name_assignments(text, words, items, spelling)
    explained = {stem(words[at].text) for each in names for at in each.places}
    forms = {id_: each.form for each in names for id_ in each.ids}
    for item in items:
        if item.id in forms:
            instructions = item.instructions if forms[item.id] is Form.TERM else ""
            explained |= stems(folded(f"{item.title} {instructions}"))
    others = (word for word in typed if word.isalpha() and stem(word) not in explained)
    return names, [typed[word][0] for word in others if not spelling.is_common(word)]


def _parse_part(
    text: str, candidates: Sequence[Item], in_materials: InMaterials
) -> AssignmentQuestion | None:
    words = _WORD.findall(_IGNORED.sub(" ", text.lower()))
    used = frozenset(map(folded, words))
    facts = _facts(used)
    if not facts or _OTHER_QUESTION.search(" ".join(words)):
        return None
    names, others = named_in(text, candidates, _is_common)
    # A word that neither a title nor the instructions explain may be about the materials.
    if any(in_materials([word]) for word in others) or _has_german_subject(text, used, others):
        return None
    has_noun, form = not used.isdisjoint(NOUNS), names[0].form if names else None
    if form is None and not (_asks_for_next(used, has_noun) and _FACTS_OF_NEXT.issuperset(facts)):
        return None
    if form is Form.TITLE and not has_noun and _FACTS_BY_TITLE.isdisjoint(facts):
        return None
    is_indefinite = any(one in _INDEFINITE and other in NOUNS for one, other in pairwise(map(folded, words)))
    if form is Form.KIND and is_indefinite:  # "an essay"
        return None
    ids = tuple(dict.fromkeys(id_ for each in names for id_ in each.ids))
    nouns = (word for word in words if folded(word) in NOUNS)
    return AssignmentQuestion(
        facts,
        ids if names else None,
        only_next="next" in used and "week" not in used,
        form=form,
        names=tuple(map(str.lower, ids) if form is Form.ID else nouns),
        fact_words=tuple(sorted({word for word in words if folded(word) in _ALL_FACT_WORDS})),
    )


def _has_german_subject(text: str, used: frozenset[str], others: Sequence[str]) -> bool:
    """True for "Welchen Wert hat der Zähler in A2?". English materials cannot show that the noun is one of
    their subjects."""
    return not _facts(used - _ALSO_OF_SUBJECTS) and any(f" {word.capitalize()}" in text for word in others)


def _facts(used: frozenset[str]) -> tuple[Fact, ...]:
    asked = {fact for fact, any_of in _FACT_WORDS.items() if used & any_of}
    asked |= {fact for fact, one, other in _FACT_WORD_PAIRS if used & one and used & other}
    return tuple(fact for fact in Fact if fact in asked)


def _asks_for_next(used: frozenset[str], has_noun: bool) -> bool:
    """True for "the homework", "all deadlines" and "this week", false for "a homework"."""
    if used & _SOON:
        return True
    return (has_noun or not used.isdisjoint(_DEADLINES)) and used.isdisjoint(_INDEFINITE)
