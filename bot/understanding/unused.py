"""Finds the words of a message that a command would not get.

Each word is taken by a value, is the wording of the request, or is unused. The wording is what the examples
of the intent have outside their texts. So a new value or intent can only show too many words, and lose none.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from bot.understanding.ignored import ignored_words
from bot.understanding.intents import QUESTION, Intent, family, value_names
from bot.understanding.mentions import Kind
from bot.understanding.values.source import REMARK, Source
from bot.understanding.vocabulary import synonyms
from bot.understanding.wording import FILLERS, MARKS, is_in_time_span, is_qualifier, wording
from protos.shared.words import Word, words_of

REMARK_WORDS_MIN = 3
_RESTRICTIONS = words_of("""
    not no never dont doesnt except without unless but only if nicht kein keine ausser ohne aber nur wenn
    falls
""")
"""Behind a value they change the request, even if an example has them."""
_EVERYDAY_KINDS = frozenset({Kind.TITLE, Kind.TOPIC})
"""A word of a title may be meant as an ordinary word."""


@dataclass(frozen=True, slots=True)
class Values:
    words: Mapping[str, str]
    """By argument."""
    unused: tuple[str, ...] = ()


def with_unused(
    words: Mapping[str, str], source: Source, intent: Intent, more_wording: frozenset[str] = frozenset()
) -> Values:
    """Adds the unused words to the values that `source` has found. Those at the end of the message are the
    intent's `{remark}`, if it has one. Words beside a password may be one, so they are not kept."""
    template, text = intent.templates[0], source.sentence.text
    if any(arg.secret for arg in source.chat.registry.commands[template.command].args):
        return Values(words)
    if not intent.saves:
        is_question = family(intent.name) == QUESTION
        return Values(words, () if is_question else ignored_words(source, intent, more_wording))
    places, ends_with_prose = _find(source, family(intent.name), more_wording)
    unused = tuple(text[place.start : place.stop].strip() for place in places)
    for arg, word in template.words.items():
        if REMARK in value_names(word) and ends_with_prose and arg not in source.words:
            return Values({**words, arg: unused[-1]}, unused[:-1])
    return Values(words, unused)


def _find(source: Source, name: str, more_wording: frozenset[str]) -> tuple[list[range], bool]:
    """The places of the unused words, and whether the last one can be a text: it follows all values, has
    words of its own, and names nobody.

    A clause with an unused word is unused as a whole, unless it is the one that asks for the command.
    """
    known = wording(name) | more_wording
    sentence = source.sentence
    taken = [word for word in sentence.words if any(word.start in place for place in source.taken)]
    named = [
        sentence.place(each)
        for each in sentence.mentions
        if not each.hidden and each.kind not in _EVERYDAY_KINDS
    ]
    texts = ["" if word in taken else word.text for word in sentence.words]
    qualifiers = [
        word
        for at, word in enumerate(sentence.words)
        if (is_qualifier(texts, at, name) or is_in_time_span(texts, at, name))
        and word.text not in more_wording
    ]

    def is_wording(word: Word) -> bool:
        return not _forms(source, word).isdisjoint(known) and not any(word.start in each for each in named)

    def is_unused(word: Word) -> bool:
        is_restriction = (
            word.text in _RESTRICTIONS - more_wording and bool(taken) and word.start > taken[0].start
        )
        is_filler = not _forms(source, word).isdisjoint(FILLERS)
        return word.text[0].isalnum() and (
            is_restriction or word in qualifiers or not (is_filler or is_wording(word))
        )

    places: list[range] = []
    request_at = len(sentence.text)
    for clause in _clauses(sentence.words, taken):
        unused = [word for word in clause if is_unused(word)]
        is_request = request_at > clause[0].start and any(
            is_wording(word) and word.text not in FILLERS for word in clause
        )
        if taken and clause[0].start > taken[-1].start:
            is_request = is_request and not unused
            # A further clause is a remark, even if an example has the same one.
            follows_mark = sentence.text[: clause[0].start].rstrip()[-1:] in MARKS
            if follows_mark and request_at < taken[0].start and len(clause) >= REMARK_WORDS_MIN:
                unused = [word for word in clause if word.text not in FILLERS | more_wording]
        request_at = clause[0].start if is_request else request_at
        if shown := unused if is_request or not unused else clause:
            places.append(range(shown[0].start, shown[-1].end))
    read_until = max([sentence.words[-1].end, *(place.stop for place in source.taken)])
    if sentence.text[read_until:].strip():  # the sentence has only the first words of a long message
        places.append(range(read_until, len(sentence.text)))
    places = _joined(places, taken)
    if not places or any(word.start > places[-1].start for word in taken):
        return places, False
    last = places[-1] = range(places[-1].start, len(sentence.text))
    people = [each for each in source.sentence.mentions if each.kind is Kind.PERSON]
    unused_at_end = [
        word for word in sentence.words if word.start in last and is_unused(word) and word.text.isalpha()
    ]
    has_prose = any(not any(word.start in each for each in named) for word in unused_at_end)
    names_nobody = not any(sentence.place(each).start in last for each in people)
    return places, bool(taken) and has_prose and names_nobody


def _clauses(words: Sequence[Word], taken: Sequence[Word]) -> Iterator[list[Word]]:
    """The runs of words between marks and values."""
    for is_between, run in groupby(words, lambda word: word.text in MARKS or word in taken):
        if not is_between:
            yield list(run)


def _joined(places: Sequence[range], taken: Sequence[Word]) -> list[range]:
    """Joins the places that no value separates."""
    joined: list[range] = []
    for place in places:
        if joined and not any(joined[-1].stop <= word.start < place.start for word in taken):
            joined[-1] = range(joined[-1].start, place.stop)
        else:
            joined.append(place)
    return joined


def _forms(source: Source, word: Word) -> set[str]:
    spellings = {word.text, source.vocabulary.corrected(word.text)}
    spellings |= {each.text for each in source.sentence.tokens if each.start == word.start}
    return spellings | {synonyms().get(each, each) for each in spellings}
