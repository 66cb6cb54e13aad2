"""Reads marked_answers.txt.xz: sentences in the style of lecture notes, each with several questions.

Language models wrote them for this project. They cover 53 subjects, none of them from the demo courses.
The questions of a sentence ask for its different parts, so that the models learn to choose the right clause.

    ## subject
    # Heading: Drum brakes fade on long descents, because the heat cannot escape.
    A Why do my brakes get weak on a mountain? | Because «the heat cannot escape».
    X Who invented drum brakes?
    F Why do drum brakes get stronger downhill?

`A`: a question and its short answer, whose marked words are copied from the sentence. `X`: a near miss,
which the sentence does not answer. `F`: a question with a false premise. It is followed by the same question
with a true premise; otherwise the finder learns to doubt every "why" that repeats the sentence.
"""

import lzma
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from tutor.drafting import MARKS, Evidence, Span

FILE: Final = Path(__file__).with_name("marked_answers.txt.xz")
HELD_OUT: Final = ("logistics", "oceans")
"""Subjects that are not trained on."""


@dataclass(frozen=True, slots=True)
class MarkedAnswer:
    """`span`: the words of the evidence's text that `answer` copies."""

    question: str
    answer: str
    span: Span


@dataclass(frozen=True, slots=True)
class MarkedSentence:
    evidence: Evidence
    answers: list[MarkedAnswer] = field(default_factory=list)
    near_misses: list[str] = field(default_factory=list)
    false_premises: list[str] = field(default_factory=list)


def read_marked(*, held_out: bool) -> list[MarkedSentence]:
    """Raises ValueError if marked words are not in their sentence."""
    sentences: list[MarkedSentence] = []
    subject = ""
    for line in lzma.decompress(FILE.read_bytes()).decode().split("\n"):
        kind, _, text = line.strip().partition(" ")
        if kind == "##":
            subject = text
        elif (subject in HELD_OUT) != held_out:
            continue
        elif kind == "#":
            sentences.append(MarkedSentence(Evidence.parse(text)))
        elif kind == "A":
            sentences[-1].answers.append(_answer(text, sentences[-1].evidence))
        elif kind == "X":
            sentences[-1].near_misses.append(text)
        elif kind == "F":
            sentences[-1].false_premises.append(text)
    return sentences


def _answer(line: str, evidence: Evidence) -> MarkedAnswer:
    question, _, answer = line.partition(" | ")
    opening, closing = MARKS
    copied = answer.partition(opening)[2].partition(closing)[0]
    start = evidence.text.lower().index(copied.lower())
    plain = answer.replace(opening, "").replace(closing, "")
    return MarkedAnswer(question, plain, Span(start, start + len(copied), 0.0))
