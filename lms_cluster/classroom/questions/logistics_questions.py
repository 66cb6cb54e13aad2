"""Recognises questions about due dates and rules of assignments: "When is A2 due?"

The words decide, in English and German. A question asks for a `Fact`, names an assignment, and has no other
word that the course's materials use: "What deadline does an RPC need in A2?" is about the materials. So is
"When is the project due?" if the materials have a project and no assignment is one.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from itertools import pairwise

from storage.state.search import keywords, stem, stems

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
_ORDINALS = {
    word: str(number)
    for number, words in enumerate(
        (
            "first 1st one erste ersten eins",
            "second 2nd two zweite zweiten zwei",
            "third 3rd three dritte dritten drei",
            "fourth 4th four vierte vierten vier",
            "fifth 5th five fünfte fünften fünf",
        ),
        start=1,
    )
    for word in words.split()
}
_WORD = re.compile(r"a\d+\b|\d+(?:st|nd|rd|th)?|[^\W\d]+")
_SPACED_ID = re.compile(r"\b(?:A |[Aa]-)(?=\d)")
_IGNORED = re.compile(r"\bdue to\b|\b(?:no|nr|number|nummer)\b\.?(?= ?\d)")
_ID = re.compile(r"a0*([1-9]\d{0,14})")
_PART = re.compile(r"[^.?!;,\n]+\??")
_QUESTION = re.compile(r"[^.?!\n]+\?")
_ASKS = re.compile(
    r"\?$|\b(?:when|what|how|which|whether|wann|wie|welche\w?|ob)\b|^\W*(?:is|are|can|do|does|will|ist|kann)\b",
    re.IGNORECASE,
)

InMaterials = Callable[[Sequence[str]], bool]
"""Whether one passage of the materials has all the words."""


class Fact(Enum):
    """In the order of the answer."""

    OPEN = "open"
    DUE = "due"
    LATE = "late"
    POINTS = "points"
    RUBRIC = "rubric"
    ATTEMPTS = "attempts"


@dataclass(frozen=True)
class Candidate:
    """An assignment that a question may refer to."""

    number: int
    title: str
    instructions: str
    """Empty before the assignment opens."""

    @cached_property
    def title_stems(self) -> frozenset[str]:
        return stems(self.title)

    @cached_property
    def instruction_stems(self) -> frozenset[str]:
        return stems(self.instructions)

    def is_of_kind(self, noun: str) -> bool:
        """Whether the title or the instructions call it so."""
        return stem(noun.replace("quizzes", "quiz")) in self.title_stems | self.instruction_stems


@dataclass(frozen=True, slots=True)
class AssignmentQuestion:
    facts: tuple[Fact, ...]
    assignments: tuple[int, ...] = ()
    """Numbers, also of unknown assignments. Empty if the question names none, as in "the homework"."""
    only_next: bool = False
    """The question names none and asks for the next one."""
    by_id: bool = field(default=False, compare=False)
    names: tuple[str, ...] = field(default=(), compare=False)
    """What the question calls the assignments: "homework", "a2"."""
    fact_words: tuple[str, ...] = field(default=(), compare=False)
    """Those of its words that ask for the facts."""


def _words(text: str) -> frozenset[str]:
    return frozenset(text.split())


_KINDS = _words("""
    essay essays project projects report reports paper papers lab labs quiz quizzes hausarbeit projekt aufsatz
""")
"""Not every assignment is of these kinds."""
_NOUNS = _KINDS | _words("""
    assignment assignments homework homeworks hw exercise exercises task tasks sheet sheets worksheet
    worksheets pset psets coursework aufgabe aufgaben hausaufgabe hausaufgaben übung übungen übungsblatt
    übungsblätter blatt
""")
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
"""One of these words is enough."""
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
    (Fact.DUE, _words("next upcoming nächste"), _NOUNS),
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
"""One word of each group is needed."""

_SMALL_TALK = _words("""
    hi hey hello thanks thx pls prof professor sir sorry quick question know wondering sure remember forgot
    remind check find see look says said want wanna gonna gotta got supposed allowed able exactly actually
    currently ok okay soon now today tonight tomorrow week weeks weekend month morning noon evening night
    midnight dates hour minute minutes monday tuesday wednesday thursday friday saturday sunday next upcoming
    coming last start starts end ends policy rule rules limit change changed move moved total overall
    altogether grades final course class number no nr list show info information details everyone students
    anyone someone really correct right per each every towards one two three four five first second third
    fourth fifth happens work lose lost use used version yet already holidays break thing stuff anything
    something passed period ich du wir man sie es der die das den dem des ein eine einer eines einen ist sind
    war wird werden wie was wann wo für von zu zum zur mit auf bei am im in und oder muss müssen kann können
    darf dürfen soll sollen gibt gilt haben hat mir uns mehr bitte danke hallo weiß jemand eigentlich genau
    heute morgen woche viele viel termin datum wenn kommt nächste nächsten letzte erste ersten zweite zweiten
    dritte dritten vierte vierten fünfte fünften
""")
_NO_SUBJECT = frozenset[str]().union(
    _SMALL_TALK, _HANDING_IN, *_FACT_WORDS.values(), *(one | other for _, one, other in _FACT_WORD_PAIRS)
)
"""Words that do not name a subject."""

_INDEFINITE = _words("a an ein eine einen einer eines")
_DEADLINES = _words("deadlines dates fristen abgaben termine")
_FACTS_BY_TITLE = frozenset({Fact.DUE, Fact.POINTS})
"""For these, the title of an assignment is enough, without a word such as "assignment"."""
_FACTS_OF_NEXT = frozenset({Fact.OPEN, Fact.DUE, Fact.POINTS})
"""For these, a question without an assignment refers to the next ones."""
_SOON = _words("next upcoming coming soon week today tomorrow nächste nächsten woche heute morgen")


def parse_question(
    question: str, candidates: Sequence[Candidate], in_materials: InMaterials
) -> AssignmentQuestion | None:
    """None if the message is about something else, or asks about something else as well."""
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
    significant = {word for word in keywords(" ".join(words)) if word.isalpha()}
    return not _facts(frozenset(words)) and bool(significant - _NO_SUBJECT - _NOUNS)


def _parse_part(
    text: str, candidates: Sequence[Candidate], in_materials: InMaterials
) -> AssignmentQuestion | None:
    words = _WORD.findall(_IGNORED.sub(" ", _SPACED_ID.sub("a", text).lower()))
    used = frozenset(words)
    facts = _facts(used)
    if not facts or _OTHER_QUESTION.search(" ".join(words)):
        return None
    has_noun = not used.isdisjoint(_NOUNS)
    significant = [word for word in keywords(" ".join(words)) if not _ID.fullmatch(word)]
    subject = {
        stem(word): word for word in significant if word.isalpha() and word not in _NO_SUBJECT | _NOUNS
    }
    numbers = _numbered(words, candidates)
    if not numbers and (has_noun or not _FACTS_BY_TITLE.isdisjoint(facts)):
        others = [stem(word) for word in significant if word not in _ALL_FACT_WORDS]
        numbers = _titled(subject.keys(), others, candidates)
    # A word that neither a title nor the instructions explain may be about the materials.
    named = [each for each in candidates if each.number in numbers]
    unexplained = subject.keys() - frozenset[str]().union(*(each.title_stems for each in named))
    if not numbers and has_noun and unexplained:
        numbers = tuple(each.number for each in candidates if unexplained <= each.instruction_stems)
        unexplained = set() if numbers else unexplained
    written_ids = [word for word in words if _ID.fullmatch(word)]
    foreign = [subject[stemmed] for stemmed in unexplained]
    if not written_ids:
        meant = [each for each in candidates if not numbers or each.number in numbers]
        foreign += [kind for kind in used & _KINDS if not any(each.is_of_kind(kind) for each in meant)]
    if any(in_materials([word]) for word in foreign):
        return None
    if not numbers and not (_asks_for_next(used, has_noun) and _FACTS_OF_NEXT.issuperset(facts)):
        return None
    return AssignmentQuestion(
        facts,
        numbers,
        only_next="next" in used and "week" not in used,
        by_id=bool(written_ids),
        names=tuple(written_ids or sorted(used & _NOUNS)),
        fact_words=tuple(sorted(used & _ALL_FACT_WORDS)),
    )


def _facts(used: frozenset[str]) -> tuple[Fact, ...]:
    asked = {fact for fact, any_of in _FACT_WORDS.items() if used & any_of}
    asked |= {fact for fact, one, other in _FACT_WORD_PAIRS if used & one and used & other}
    return tuple(fact for fact in Fact if fact in asked)


def _numbered(words: Sequence[str], candidates: Sequence[Candidate]) -> tuple[int, ...]:
    """Assignments named by id, as "A2", or by position, as "homework 2" or "the second assignment"."""
    numbers = [int(found[1]) for word in words if (found := _ID.fullmatch(word))]
    for one, other in pairwise(words):
        counted = other if one in _NOUNS else one
        number = _ORDINALS.get(counted, counted if counted == other else "")
        if not _NOUNS.isdisjoint((one, other)) and number.isdecimal():
            titled = [each.number for each in candidates if _has_number(number, each.title)]
            numbers += titled or [int(number)]
    return tuple(dict.fromkeys(numbers))


def _has_number(number: str, title: str) -> bool:
    """Whether the title has the number, as in "Homework 2"."""
    words = re.findall(r"\w+", title.lower())
    return any(noun in _NOUNS and after == number for noun, after in pairwise(words))


def _titled(
    subject: Collection[str], others: Collection[str], candidates: Sequence[Candidate]
) -> tuple[int, ...]:
    """Assignments whose title has most words of the subject. Titles such as "Essay" and "Week 3" are matched
    by the `others`, if only one fits."""
    shared = {
        each.number: (len(each.title_stems.intersection(subject)), len(each.title_stems.intersection(others)))
        for each in candidates
    }
    best = max(shared.values(), default=(0, 0))
    found = tuple(number for number, counts in shared.items() if counts == best)
    return found if best[0] or (best[1] and len(found) == 1) else ()


def _asks_for_next(used: frozenset[str], has_noun: bool) -> bool:
    """True for "the homework", "all deadlines" and "this week", false for "a homework"."""
    if used & _SOON:
        return True
    return (has_noun or not used.isdisjoint(_DEADLINES)) and used.isdisjoint(_INDEFINITE)
