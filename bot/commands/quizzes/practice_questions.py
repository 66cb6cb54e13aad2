"""Makes practice questions from a material: sentences with a gap for one of its key terms."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import islice

from bot.client import Material, QuizQuestion
from bot.commands.quizzes.draft import (
    CHOICES_MAX,
    CHOICES_MIN,
    GAP,
    definition_questions,
    nouns_in,
    sentences_in,
)
from bot.content.study.requests import subject_words
from bot.core.i18n import _
from protos.shared.words import stem

QUESTIONS_MAX = 1_000
TERMS_MAX = 40
SENTENCE_WORDS = range(8, 41)
DEFINITION, DIRECTION, TERM, NOUN = 3, 2, 1, 0
"""The values of `Exercise.quality`: what the gap is."""

_DIRECTIONS = (
    ("increases", "decreases", "does not change"),
    ("rises", "falls", "does not change"),
    ("larger", "smaller", "equal"),
    ("higher", "lower", "equal"),
    ("faster", "slower", "equally fast"),
    ("positive", "negative", "zero"),
    ("maximum", "minimum", "average"),
    ("stable", "unstable", "random"),
    ("always", "never", "sometimes"),
)
_PARAGRAPH = re.compile(r"\S.*(?:\n(?![-*•] |\d+\. )[^\S\n]*\S.*)*")
_NEXT_ITEM = re.compile(r"\s+- |\s*\Z")
_PAIR = re.compile(
    r"\b(?:an?|the|of|called|and|with|for) (?=([a-z][a-z-]{2,} [a-z][a-z-]{2,})\b)", re.IGNORECASE
)
_NO_FACT = re.compile(
    r"\b(?:I|[Yy]our?|[Ll]et|[Ww]e['’]\w+|we will|above|below|following|Figure|this|these|here|important"
    r"|useful|exam|lecture|homework)\b"
    r"|^(?:So|Now|Thus|However|Also|Note|Consider|Suppose|Recall|Q|What|How|Why)\b|[\\{}?]|::|<-"
)
_NO_SUBJECT = re.compile(
    r"\b(?:exercises?|examples?|exams?|syllabus|polic(?:y|ies)|grading|announcements?|references)\b",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Exercise:
    question: QuizQuestion
    sentence: str
    heading: str
    offset: int
    """Where its paragraph begins in the material's text."""
    quality: int


def is_about_course(material: Material) -> bool:
    """Whether it says how the course is run, so that nobody wants to practise it unasked."""
    return re.search(r"(?i)\b(?:syllabus|policies|schedule|logistics)\b", material.title) is not None


def exercises_of(material: Material) -> list[Exercise]:
    """Returns them in the order of the text. The same text always gives the same list."""
    placed = list(islice(_sentences(material), 10 * QUESTIONS_MAX))
    text = "\n".join(sentence for sentence, *_rest in placed)
    defining = {each.explanation: each for each in definition_questions(material.title, text, QUESTIONS_MAX)}
    terms = _key_terms(material, text)
    exercises = []
    for sentence, heading, offset in placed:
        explanation = f"{material.title}: “{sentence}”"
        if question := defining.pop(explanation, None):
            exercises.append(Exercise(question, sentence, heading, offset, DEFINITION))
        elif len(sentence.split()) in SENTENCE_WORDS:
            if any(each in sentence.lower() for each in terms) and (
                question := _direction(sentence, explanation)
            ):
                exercises.append(Exercise(question, sentence, heading, offset, DIRECTION))
                continue
            # Who practises a section can guess the words of its heading, so they are tried last.
            ordered = sorted(terms, key=lambda term: term.lower() in f"{material.title} {heading}".lower())
            gaps = ((term, _with_gap(sentence, term, list(terms), explanation)) for term in ordered)
            made = (Exercise(each, sentence, heading, offset, terms[term]) for term, each in gaps if each)
            exercises += islice(made, 1)
    step = 1 + len(exercises) // QUESTIONS_MAX
    return _with_choices_of_sentences(exercises[::step])


def _with_choices_of_sentences(exercises: list[Exercise]) -> list[Exercise]:
    """Turns one question on the subject of each section around: the term is given, and its sentence asked."""
    by_term = {
        each.question.choices[each.question.right[0]]: at
        for at, each in reversed(list(enumerate(exercises)))
        if each.quality == TERM
    }
    turned = list(exercises)
    for term, at in by_term.items():
        own = exercises[at]
        others = [
            exercises[each].question.text
            for each in by_term.values()
            if exercises[each].heading != own.heading
        ]
        if term in own.heading.lower() and len(others) > 1:
            choices = tuple(sorted([own.question.text, *sorted(others, key=len)[:2]]))
            text = _("Into which gap does “{term}” belong?", term=term)
            right = (choices.index(own.question.text),)
            turned[at] = replace(own, question=replace(own.question, text=text, choices=choices, right=right))
    return turned


def _sentences(material: Material) -> Iterator[tuple[str, str, int]]:
    """Yields the statements that can be read alone, each with its heading and position."""
    starts = [each.offset for each in material.headings]
    for paragraph in _PARAGRAPH.finditer(material.text):
        before = bisect_right(starts, paragraph.start())
        heading = material.headings[before - 1].text if before else ""
        if heading == material.title or not _NO_SUBJECT.search(heading):
            text = " ".join(paragraph[0].split())
            # An item of a list often has no full stop, unless it leads to a formula.
            if (
                text.startswith("- ")
                and text[-1].isalpha()
                and _NEXT_ITEM.match(material.text, paragraph.end())
            ):
                text += "."
            for sentence in sentences_in(text.removeprefix("- "), range(6, 46)):
                if sentence[0].isalpha() and not (sentence.split()[0].islower() or _NO_FACT.search(sentence)):
                    yield sentence, heading, paragraph.start()


def _key_terms(material: Material, text: str) -> dict[str, int]:
    """Returns frequent pairs of words, the nouns of headings, and then other nouns, with their quality."""
    lowered = " ".join(material.text.lower().split())
    headings = [each.text.lower() for each in material.headings if not _NO_SUBJECT.search(each.text)]
    pairs = [pair for pair, count in Counter(_PAIR.findall(lowered)).most_common(TERMS_MAX) if count > 1]
    names = [
        each
        for each in (*headings[:TERMS_MAX], *pairs)
        if 0 < len(subject_words(each.replace("-", ""))) == len(each.split()) <= 3 and lowered.count(each) > 2
    ]
    nouns = [noun for noun, _count in Counter(nouns_in(text)).most_common(TERMS_MAX)]
    terms = dict.fromkeys(sorted(names, key=lambda each: -len(each.split())), TERM)
    return terms | {noun: NOUN for noun in nouns if noun.lower() not in terms}


def _direction(sentence: str, explanation: str) -> QuizQuestion | None:
    """Asks which way something goes. That needs the idea, and not only its name."""
    words = re.findall(r"[\w-]+", sentence.lower())
    for choices in _DIRECTIONS:
        found = [each for each in words if each in choices]
        if len(found) == 1 and found[0] != choices[-1] and re.search(rf"(?<! to) {found[0]}\b", sentence):
            text = re.sub(rf"(?<![\w-]){found[0]}(?![\w-])", GAP, sentence)
            text = re.sub(rf"\b([Aa])n? {GAP}", rf"\1(n) {GAP}", text)
            right = (choices.index(found[0]),)
            return QuizQuestion(text=text, points=1, choices=choices, right=right, explanation=explanation)
    return None


def _with_gap(sentence: str, term: str, terms: Sequence[str], explanation: str) -> QuizQuestion | None:
    """The other choices are terms of the same length that the sentence lacks."""
    lowered = sentence.lower()
    if lowered.count(term.lower().removesuffix("s")) != 1:
        return None
    text, count = re.subn(rf"(?i)(?<![\w-]){re.escape(term)}(?![\w-])", GAP, sentence)
    stems = set(map(stem, term.lower().split()))
    others = {
        each.lower().rstrip("es"): each
        for each in terms
        if each.lower().removesuffix("s") not in lowered and stem(each.lower().split()[0]) not in stems
    }
    alike = sorted(
        others.values(),
        key=lambda each: ((" " in each) != (" " in term), each.endswith("s") != term.endswith("s")),
    )
    choices = tuple(sorted([term, *alike[: CHOICES_MAX - 1]]))
    if count != 1 or len(choices) < CHOICES_MIN:
        return None
    text = re.sub(rf"\b([Aa])n? {GAP}", rf"\1(n) {GAP}", text)
    return QuizQuestion(
        text=text, points=1, choices=choices, right=(choices.index(term),), explanation=explanation
    )
