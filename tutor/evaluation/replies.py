"""Measures what a student sees: whether the reply has the answer, and whether a sure answer is right."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from documents.language.scripts import UNSPACED, word_count
from tutor.evaluation.dataset import LabelledQuestion, as_extracted, matches_any, single_spaced
from tutor.evaluation.scoring import Figures
from tutor.evaluation.statistics import percentile, share
from tutor.evaluation.systems import Excerpt, Response

TRIPLE = 3
_WORD = re.compile(r"\w+")


@dataclass(frozen=True, slots=True)
class Reply:
    question: LabelledQuestion
    response: Response

    def has_answer(self, count: int | None = None) -> bool:
        """Whether the answer is in its first `count` passages, or in any."""
        shown = self.response.shown[:count]
        return self.marks_answer(count) or any(_has_answer(self.question, each) for each in shown)

    def marks_answer(self, count: int | None = None) -> bool:
        """The same for a student who reads only the marks."""
        marked = (Excerpt(each.heading, each.marked) for each in self.response.shown[:count] if each.marked)
        return any(_has_answer(self.question, each) for each in marked)

    def opens_answer(self) -> bool:
        """Whether the answer is in the reply, or behind one of its buttons."""
        opened = (Excerpt(each.heading, each.opened) for each in self.response.shown if each.opened)
        return self.has_answer() or any(_has_answer(self.question, each) for each in opened)

    def as_json(self) -> Figures:
        """The reply as a row of the file in which people read the replies one by one."""
        return {
            "id": self.question.id,
            "question": self.question.text,
            "answerable": self.question.answerable,
            "sure": bool(self.response.text),
            "has_answer": self.has_answer(),
            "short_answers": self.response.short_answers,
            "passages": [
                {"heading": each.heading, "text": each.text, "marked": each.marked}
                for each in self.response.shown
            ],
        }


def measure_replies(replies: Sequence[Reply]) -> Figures:
    answerable = [each for each in replies if each.question.answerable]
    # A false premise that the course contradicts should get a correction.
    others = [
        each for each in replies if not (each.question.answerable or each.question.contradicting_sentences)
    ]
    sure = [each for each in answerable if each.response.text]
    unsure = [each.response.shown for each in replies if each.response.shown and not each.response.text]
    return {
        "in_first_passage": share([each.has_answer(1) for each in answerable]),
        "in_reply": share([each.has_answer() for each in answerable]),
        "in_marks": share([each.marks_answer() for each in answerable]),
        "within_one_tap": share([each.opens_answer() for each in answerable]),
        "sure": share([bool(each.response.text) for each in answerable]),
        "right_of_sure": share([each.has_answer() for each in sure]),
        "sure_on_unanswerable": share([bool(each.response.text) for each in others]),
        "nothing_related": share([not each.response.shown for each in answerable]),
        "nothing_related_on_unanswerable": share([not each.response.shown for each in others]),
        "continues": share([each.response.continues for each in replies]),
        "short_answers": share([bool(each.response.short_answers) for each in sure]),
        "unsure_words_p50": percentile([sum(word_count(e.text) for e in each) for each in unsure], 50),
        "p50_seconds": percentile([each.response.seconds for each in replies], 50),
        "p95_seconds": percentile([each.response.seconds for each in replies], 95),
    }


def _has_answer(question: LabelledQuestion, excerpt: Excerpt) -> bool:
    return (
        any(has_span(excerpt, span) for span in question.spans)
        or single_spaced(excerpt.heading) in as_extracted(question.gold_headings)
        or matches_any(single_spaced(excerpt.text), as_extracted(question.gold_sentences))
    )


def _words(text: str) -> list[str]:
    """In a script without spaces, each letter counts as a word."""
    return _WORD.findall(UNSPACED.sub(lambda run: f" {' '.join(run[0])} ", text.lower()))


def has_span(excerpt: Excerpt, span: str) -> bool:
    """Whether the excerpt has half of the span's word triples, or half of its own lie in the span. Spans were
    marked in another program's text of the document, so they rarely match exactly."""
    marked = _words(span)
    size = min(TRIPLE, len(marked))
    wanted, own, shown = (
        {tuple(words[at : at + size]) for at in range(len(words) - size + 1)}
        for words in (marked, *(_words(text) for text in (excerpt.text, str(excerpt))))
    )
    return bool(size and own) and (
        2 * len(wanted & shown) >= len(wanted) or 2 * len(own & wanted) >= len(own)
    )
