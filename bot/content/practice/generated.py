"""Makes questions from the statements of a material. A statement that makes no fair question gets none.

The questions are sentences with a gap, because GPT-2 cannot write them. Given a paragraph and "Question:", it
wrote a usable question for 4 of 20 random paragraphs of two public courses (greedy decoding, not trained for
it, model-labelled).
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from bot.client import Material, QuizQuestion
from bot.content.practice.exercises import Exercise, Quality, stems
from bot.content.practice.statements import GAP, Statement, statements_of
from bot.content.practice.terms import FUNCTION_WORDS, Term, defined_in, pattern_of, singular, terms_of
from bot.core.i18n import _
from protos.shared.text_caches import text_cache

WRONG_CHOICES_MIN, WRONG_CHOICES_MAX = 2, 3
CLUES_MIN = 4
"""Besides the gap, a sentence needs so many words that mean something."""
SECTION_CHARACTERS = 3_000
TURNED_MAX = 200

_DIRECTIONS = (
    ("increases", "decreases"),
    ("larger", "smaller"),
    ("higher", "lower"),
    ("faster", "slower"),
    ("positive", "negative"),
)


def exercises_of(material: Material, neighbours: Sequence[Material] = ()) -> list[Exercise]:
    """The neighbours add their terms and sentences, for a material with few of its own. The same texts
    always give the same list. One statement can make several questions."""
    terms = {frozenset(stems(term.name)): term for term in terms_of(material)}
    for term in (term for each in neighbours for term in terms_of(each) if term.is_introduced):
        terms.setdefault(frozenset(stems(term.name)), replace(term, offset=None))
    gaps = _gap_exercises(material, tuple(terms.values()))
    borrowed = [each for other in neighbours for each in _best_gaps(other)]
    return [*gaps, *_choices_of_statements(gaps, borrowed)]


def _best_gaps(material: Material) -> list[Exercise]:
    gaps = _gap_exercises(material, terms_of(material))
    return sorted((each for each in gaps if each.term), key=lambda each: -each.quality)[:WRONG_CHOICES_MAX]


@text_cache(64)
def _gap_exercises(material: Material, terms: tuple[Term, ...]) -> tuple[Exercise, ...]:
    writer = _Writer(material, terms)
    return tuple(exercise for each in statements_of(material) for exercise in writer.exercises(each))


class _Writer:
    def __init__(self, material: Material, terms: Sequence[Term]) -> None:
        self._material = material
        self._stems = {term: stems(term.name) for term in terms}
        self._times_offered = Counter[Term]()

    def exercises(self, statement: Statement) -> Iterator[Exercise]:
        words, defined = stems(statement.text), stems(defined_in(statement.text))
        present = [term for term, own in self._stems.items() if own <= words]
        for term in (each for each in present if each.offset is not None or " " in each.name):
            is_defined = self._stems[term] == defined
            text = _with_gap(statement.text, term, () if is_defined else present)
            quality = _quality(text, term, is_defined=is_defined) if text else None
            if (
                quality is not None
                and len(wrong := self._wrong_choices(term, statement, words)) >= WRONG_CHOICES_MIN
            ):
                self._times_offered.update((term, *wrong))
                exercise = self._exercise(statement, text, [each.name for each in (term, *wrong)], quality)
                yield replace(exercise, term=term.name)
        if any(" " in each.name for each in present) and (direction := _direction(statement.text)):
            yield self._exercise(statement, *direction, Quality.DIRECTION)

    def _wrong_choices(self, term: Term, statement: Statement, words: set[str]) -> list[Term]:
        """Prefers terms that are easily confused with the answer, and those that few other questions have.
        A wider or a narrower term could be right too."""
        own = self._stems[term]

        def cost(other: Term) -> float:
            distance = (
                6
                if other.offset is None
                else min(2, abs(other.offset - statement.offset) / SECTION_CHARACTERS)
            )
            is_sibling = other.head == term.head
            return 3 * self._times_offered[other] + distance - 4 * is_sibling - 2 * other.is_introduced

        chosen: list[Term] = []
        for other in sorted(self._stems, key=cost):
            theirs, taken = self._stems[other], [own, *(self._stems[each] for each in chosen)]
            overlaps = theirs <= words or any(
                len(theirs & each) >= min(2, len(theirs), len(each)) for each in taken
            )
            looks_alike = (other.is_plural, other.is_name) == (term.is_plural, term.is_name)
            # Among three distributions, an answer that is none would stand out.
            isolates_answer = any(each.head == other.head != term.head for each in chosen)
            if looks_alike and not (overlaps or isolates_answer) and len(chosen) < WRONG_CHOICES_MAX:
                chosen.append(other)
        return chosen

    def _exercise(self, statement: Statement, text: str, choices: list[str], quality: Quality) -> Exercise:
        if text.startswith(GAP):
            choices = [each[0].upper() + each[1:] if each[:2].islower() else each for each in choices]
        text = re.sub(rf"\b([Aa])n? {GAP}", rf"\1(n) {GAP}", text)
        return Exercise(self._material.id, self._material.title, _question(text, choices), quality, statement)


def _question(text: str, choices: Sequence[str]) -> QuizQuestion:
    """The first of the choices is right."""
    shown = tuple(sorted(choices, key=lambda each: each[::-1]))
    return QuizQuestion(text=text, points=1, choices=shown, right=(shown.index(choices[0]),))


def _with_gap(sentence: str, term: Term, present: Sequence[Term]) -> str:
    """Returns an empty text if the rest gives the term away, or if it is a part of a longer one."""
    parts = re.split(pattern_of(term.name), sentence)
    if len(parts) != 2:
        return ""
    before, after = parts
    name = term.name.lower()
    longer = (singular(each.name) for each in present if each != term and name in each.name.lower())
    if stems(name) <= stems(f"{before} {after}") or any(each in sentence.lower() for each in longer):
        return ""
    return f"{before}{GAP}{after}"


def _quality(text: str, term: Term, *, is_defined: bool) -> Quality | None:
    """Returns None if the sentence says too little about its gap, so that other terms would fit too."""
    before, _gap, after = text.partition(GAP)
    clues = stems(f"{before} {after}")
    if len(clues) < CLUES_MIN:
        return None
    if is_defined:
        return Quality.DEFINITION
    is_listed = re.search(r"\b(?:and|or) (?:the )?$", before) or re.match(
        r"(?:,[\w -]+,)? (?:and|or)\b", after
    )
    is_aside = after.startswith((" was", " were", ":", " ("))
    if is_listed or is_aside or term.is_name or stems(term.name.split()[0]) <= clues:
        return None
    following = "".join(re.findall(r"^s? (\w+)", after))
    ends_phrase = not following or following in FUNCTION_WORDS or re.search(r"[^s]s$|ly$", following)
    if re.fullmatch(
        r"(?:[^,()]+, |In |Under |With |When |Using )?(?i:an? |the |d(?:er|ie|as) |eine? )?", before
    ):
        return Quality.SUBJECT if ends_phrase or " " in term.name else None
    return None


def _direction(sentence: str) -> tuple[str, list[str]] | None:
    """Asks which way something goes. That needs the idea, and not only its name."""
    words = re.findall(r"[\w-]+", sentence.lower())
    for pair in _DIRECTIONS:
        found = [each for each in words if each in pair]
        if len(found) == 1 and re.search(rf"(?<! to) {found[0]}\b", sentence):
            text = re.sub(rf"(?<![\w-]){found[0]}(?![\w-])", GAP, sentence)
            return text, sorted(pair, key=lambda each: each != found[0])
    return None


def _choices_of_statements(gaps: Sequence[Exercise], borrowed: Sequence[Exercise]) -> Iterator[Exercise]:
    """Turns the questions around, for a student who has named their answer as the topic."""
    telling = [each for each in gaps if each.quality >= Quality.SUBJECT][:TURNED_MAX]
    words = [
        (each, stems(each.term), stems(f"{each.term} {each.question.text}")) for each in (*telling, *borrowed)
    ]
    times_offered = Counter({each.question.text: 3 for each in borrowed})  # so that they come last
    for own, named, _used in words[: len(telling)]:
        others = [each for each, term, used in words if not (named <= used or term <= named)]
        # A definition cannot be true of another term as well.
        others.sort(key=lambda each: times_offered[each.question.text] - 2 * each.quality)
        wrong = list(dict.fromkeys(each.question.text for each in others))[:WRONG_CHOICES_MIN]
        if len(wrong) == WRONG_CHOICES_MIN:
            times_offered.update(wrong)
            text = _("Which sentence is about “{term}”?", term=own.term)
            yield replace(own, question=_question(text, [own.question.text, *wrong]))
