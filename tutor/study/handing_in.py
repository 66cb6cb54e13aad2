"""Keeps lecture notes out of the reply to trouble with handing in, whatever its words are.

A few descriptions of such trouble compete with the lecture notes for the message's meaning. So a course
that teaches uploads or files keeps its questions. docs/tutor.md has the figures.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from protos.shared.languages import is_english
from tutor.answer import render
from tutor.features import are_about_rules
from tutor.index import Index
from tutor.selection import Selection
from tutor.study.paragraphs import is_of_material
from tutor.types import Answer, Question, Study
from tutor.wording import as_one_query

TROUBLE = (
    "I cannot upload my homework, the site gives an error.",
    "I handed in the wrong file and want to submit again.",
    "My submission is missing. Did my work arrive?",
    "Where do I turn in my assignment?",
    "The page does not work when I try to send my file.",
)
STUDYING = (
    "Show me another example that I can try.",
    "Why can't I calculate it like that?",
    "How do I put that into the formula?",
    "My program gives an error when I run it.",
    "I am stuck on this exercise.",
)
"""These compete too, because a message without a subject is far from all notes."""
SIMILARITY_MIN = 0.3
LATER_SIMILARITY_MIN = 0.45
"""For a later turn, whose subject may be in the earlier messages."""


def handing_in_reply(
    index: Index | None, question: Question, found: Sequence[Selection], *, continues: bool
) -> Answer | None:
    """Keeps only the rules, announcements and FAQ entries of `found`. Returns None if the message is about
    something else, or if no other text was found than these."""
    message, passages = question.query, question.passages
    if index is None or not is_english(message):
        return None
    trouble = _closeness(index, message, TROUBLE)
    least = LATER_SIMILARITY_MIN if continues else SIMILARITY_MIN
    if trouble < least or trouble <= _closeness(index, message, STUDYING):
        return None
    rules = are_about_rules(passages)
    notes = {at: each for at, each in enumerate(passages) if is_of_material(each) and not rules[at]}
    spans = dict.fromkeys(span for each in found for span in each.spans)
    kept = tuple(each for each in spans if each.passage not in notes)
    if kept and len(kept) == len(spans):
        return None
    windows = index.similarities(message, list(notes.values())).windows
    if notes and trouble <= max(windows.values(), default=1.0):  # notes that are not indexed yet may answer
        return None
    answer = render(question, as_one_query(message), Selection(kept, 0.0, is_sure=False))
    return replace(answer, study=Study.HANDING_IN, continues=continues)


def _closeness(index: Index, message: str, descriptions: Sequence[str]) -> float:
    asked = index.question(message)
    return max(float(asked @ index.question(each)) for each in descriptions)
