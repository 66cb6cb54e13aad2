"""Stands in for the tutor: quotes the sentence that shares the most words with the question."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.client import Answer, Citation, QuoteMark
from protos.tutor_pb2 import Passage

_SENTENCE = re.compile(r"[A-Z][^.!?]*[.!?]")
_PARAGRAPH = re.compile(r".+(?:\n.+)*")
_WORD = re.compile(r"[a-z]{4,}")
WORDS_SHARED_MIN = 2


def quoting_tutor(question: str, passages: Sequence[Passage]) -> Answer:
    wanted = set(_WORD.findall(question.lower()))
    best, best_shared = None, WORDS_SHARED_MIN - 1
    for passage in passages:
        for match in _SENTENCE.finditer(passage.text):
            shared = len(wanted & set(_WORD.findall(match.group().lower())))
            if shared > best_shared:
                best, best_shared = _cited(passage, match), shared
    if best is None:
        return _abstention(passages)
    return Answer(
        text=best.quote,
        author="",
        by_tutor=True,
        citations=(best,),
        model="quoting",
        abstained=False,
        generated=False,
    )


def marking_tutor(question: str, passages: Sequence[Passage]) -> Answer:
    """Quotes the paragraph with that sentence marked, as the manual describes it."""
    answer = quoting_tutor(question, passages)
    if answer.abstained:
        return answer
    (best,) = answer.citations
    for cited in (_cited(each, found) for each in passages for found in _PARAGRAPH.finditer(each.text)):
        if cited.material_id == best.material_id and best.quote in cited.quote and cited.quote != best.quote:
            start = cited.quote.index(best.quote)
            marks = (QuoteMark(start=start, end=start + len(best.quote)),)
            return replace(answer, text=cited.quote, citations=(replace(cited, marks=marks),))
    return answer


def _abstention(passages: Sequence[Passage]) -> Answer:
    """The best passage may help, if the search by words has found it."""
    helping = tuple(
        _cited(passage, whole)
        for passage in passages[:1]
        if passage.score and (whole := re.fullmatch(".+", passage.text, re.DOTALL))
    )
    return Answer(
        text="I have no sure answer.",
        author="",
        by_tutor=True,
        citations=helping,
        model="quoting",
        abstained=True,
        generated=False,
    )


def _cited(passage: Passage, match: re.Match[str]) -> Citation:
    return Citation(
        material_id=passage.material_id,
        material_title=passage.material_title,
        place=passage.place,
        quote=match.group(),
        heading=passage.heading,
        start=passage.offset + match.start(),
        end=passage.offset + match.end(),
    )
