"""Answers a message about handing in from the course's rules, and never from lecture notes.

The bot's model misses some wordings. So a few descriptions of such trouble also compete with the notes for
the meaning of every plain question. A course that teaches uploads or files keeps its questions.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from documents.language.languages import is_english
from tutor.answer import render
from tutor.asking import Asking
from tutor.index import Index
from tutor.paragraphs import is_of_material
from tutor.selection import Selection, section_of
from tutor.types import Answer, Passage, Question, Study
from tutor.wording import are_about_rules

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
"""After earlier messages, which may have the subject."""

_ON_WORK = re.compile(
    r"\b(?:(?:re)?submi[ts]\w*|upload\w*|(?:hand|turn)\w* (?:\w+ )?in|late|deadlines?|due(?! to)|graded)\b",
    re.IGNORECASE,
)
_IN_GERMAN = re.compile(r"abgabe|abge(?:ge)?ben|einreich|verspät", re.IGNORECASE)


def handing_in_reply(asking: Asking, question: Question) -> Answer:
    passages = question.own_passages
    numbers = _on_handing_in(passages)
    asked = Question(question.query, tuple(passages[at] for at in numbers), question.policy)
    answer = asking.reply(asked, asking.results(asked))
    quotes = tuple(replace(each, passage=numbers[each.passage]) for each in answer.quotes)
    return replace(answer, quotes=quotes, study=None if quotes else Study.HANDING_IN)


def without_notes(
    index: Index | None, question: Question, found: Sequence[Selection], *, continues: bool
) -> Answer | None:
    """Keeps only the rules, announcements and FAQ entries of `found`. Returns None if the message is about
    something else, or if no other text was found than these."""
    message, passages = question.query, question.passages
    if index is None or not is_english(message):
        return None
    trouble = _closeness(index, message, TROUBLE)
    least = LATER_SIMILARITY_MIN if question.turns else SIMILARITY_MIN
    if trouble < least or trouble <= _closeness(index, message, STUDYING):
        return None
    rules = _on_handing_in(passages)
    notes = {at: each for at, each in enumerate(passages) if at not in rules}
    spans = dict.fromkeys(span for each in found for span in each.spans)
    kept = tuple(each for each in spans if each.passage not in notes)
    about_rules = are_about_rules(passages)
    if spans and all(each in kept or about_rules[each.passage] for each in spans):
        return None
    windows = index.similarities(message, list(notes.values())).windows
    if notes and trouble <= max(windows.values(), default=1.0):  # notes that are not indexed yet may answer
        return None
    around = tuple(span for each in found for span in each.around if span.passage not in notes)
    answer = render(question, Selection(kept, 0.0, is_sure=False, around=around))
    return replace(answer, study=None if kept else Study.HANDING_IN, continues=continues)


def _closeness(index: Index, message: str, descriptions: Sequence[str]) -> float:
    asked = index.question(message)
    return max(float(asked @ index.question(each)) for each in descriptions)


def _on_handing_in(passages: Sequence[Passage]) -> list[int]:
    """Returns the numbers of announcements, FAQ entries, and sections of rules that mention handing in."""
    sections = {
        section_of(each)
        for each, is_rule in zip(passages, are_about_rules(passages), strict=True)
        for text in [f"{each.heading} {each.text}"]
        if not is_of_material(each) or (is_rule and _ON_WORK.search(text)) or _IN_GERMAN.search(text)
    }
    return [at for at, each in enumerate(passages) if section_of(each) in sections]
