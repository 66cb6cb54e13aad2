"""Decides between a sure answer, related paragraphs, and nothing."""

import math
from collections.abc import Sequence
from dataclasses import replace

from documents.language.typed_text import has_code
from tutor.conversation import Conversation
from tutor.drafting import Evidence, Finder
from tutor.excerpts import excerpt
from tutor.follow_ups import FollowUp
from tutor.inline_code import fits_code
from tutor.keywords import terms
from tutor.question_type import asks_meaning, is_yes_no, proper_names
from tutor.ranking import Highlight, Ranked, Ranking
from tutor.selection import NOTHING, Selection, Span, joined
from tutor.short_answer import FOUND_MIN
from tutor.text import sentences
from tutor.types import Passage
from tutor.wording import Query

SURE_ODDS_MIN, RULE_ODDS_MIN = 0.5, 1.5
"""The mean log odds of a sure answer's paragraph and highlight. A rule of the course needs more, because a
syllabus has many sentences that nearly fit, and a wrong deadline does harm."""
PARAGRAPH_ODDS_MIN = -1.0
"""Below this, the highlight may only have the words of the question, however likely it is."""
UNCHECKED_ODDS = 1.0
"""A sure answer needs so much more if neither the answer finder nor an instructor has checked it."""
CONTRADICTION_MIN = 2.0
REPLY_WORDS_MAX = 260
"""A reply that is not sure gets no further paragraph beyond this length."""


def decide(
    query: Query, passages: Sequence[Passage], ranking: Ranking, finder: Finder | None, turn: FollowUp | None
) -> Selection:
    """`finder`: None if it is not loaded, or cannot read the language."""
    related = related_in(query, ranking)
    conversation = turn.conversation if turn else None
    if not related:
        return NOTHING
    best, highlight = related[0]
    if highlight.relevance.contradicts >= CONTRADICTION_MIN and not (turn or is_yes_no(query.core)):
        return replace(quoting(passages, ranking, related[:1]), corrects=True)
    if is_sure(query, passages, best, highlight, finder):
        # Another place may state the exception to a rule.
        others = [each for each in related[1:] if best.found.is_about_rules and _odds(*each) >= RULE_ODDS_MIN]
        return replace(quoting(passages, ranking, [related[0], *others], conversation), is_sure=True)
    # A doubtful highlight may be the wrong sentence, so it keeps its paragraph even if that was shown.
    return closest(query, passages, ranking, conversation if highlight.relevance.answers > 0 else None)


def related_in(query: Query, ranking: Ranking) -> list[tuple[Ranked, Highlight]]:
    """The paragraphs that may be shown."""
    return [
        (each, each.highlight) for each in ranking if each.highlight and fits_code(query.text, each.found)
    ]


def closest(
    query: Query, passages: Sequence[Passage], ranking: Ranking, conversation: Conversation | None = None
) -> Selection:
    """The related paragraphs, without the claim that they answer."""
    related = [(each, highlight.in_doubt()) for each, highlight in related_in(query, ranking)]
    return quoting(passages, ranking, related, conversation)


def quoting(
    passages: Sequence[Passage],
    ranking: Ranking,
    related: Sequence[tuple[Ranked, Highlight]],
    conversation: Conversation | None = None,
) -> Selection:
    """A selection of these paragraphs that is not sure."""
    if not related:
        return NOTHING
    paragraphs = [each.paragraph for each in ranking]
    marks, around, words = list[Span](), list[Span](), 0
    for each, highlight in related:
        words += each.paragraph.words
        if marks and words > REPLY_WORDS_MAX:
            break
        marks += highlight.spans
        around += excerpt(passages, paragraphs, each.paragraph, highlight, conversation)
    return Selection(
        joined(passages, marks), probability(_odds(*related[0])), is_sure=False, around=tuple(around)
    )


def probability(odds: float) -> float:
    return (1 + math.tanh(odds / 2)) / 2


def evidence_of(ranked: Ranked, highlight: Highlight) -> Evidence:
    return Evidence(ranked.paragraph.section.heading, highlight.unit.in_context, ranked.found.is_about_rules)


def is_sure(
    query: Query, passages: Sequence[Passage], best: Ranked, highlight: Highlight, finder: Finder | None
) -> bool:
    """The models cannot read a program, so only an instructor's answer is sure for one."""
    if best.odds < PARAGRAPH_ODDS_MIN or (has_code(query.text) and not passages[highlight.passage].endorsed):
        return False
    if _defines_something_else(query, best, highlight) or _names_something_else(query, passages, best):
        return False
    needed = RULE_ODDS_MIN if best.is_delicate else SURE_ODDS_MIN
    if finder is None:
        return _odds(best, highlight) >= needed + UNCHECKED_ODDS * (not passages[highlight.passage].endorsed)
    if _odds(best, highlight) < needed:
        return False
    found = evidence_of(best, highlight).find_answer(finder, query.core)
    return found is not None and found.score >= FOUND_MIN


def _defines_something_else(query: Query, best: Ranked, highlight: Highlight) -> bool:
    """Below a heading that is the asked term, the models take any definition for the answer. Only the first
    sentence may leave the term out."""
    is_first = (highlight.passage, highlight.unit.start) == (best.paragraph.section.numbers[0], 0)
    return (
        asks_meaning(query.core)
        and not is_first
        and best.found.coverage_of(highlight.unit.in_context) < 1 / 2
    )


def _names_something_else(query: Query, passages: Sequence[Passage], best: Ranked) -> bool:
    """The models judge only the question, but the rest of the message can name its subject. After "I am
    reading about Bitcoin", a paragraph from notes on Raft is no sure answer. A rule holds for any name."""
    paragraph = best.paragraph
    titles = terms(f"{passages[paragraph.passage].material_title} {paragraph.section.heading}")
    subject = {name for _, unit in paragraph.units for name in proper_names(unit.text) if name in titles}
    if best.is_delicate or not subject or subject.intersection(terms(query.text)):
        return False
    names = {name for each in sentences(query.text) for name in proper_names(each.text)}
    return not names.issubset(terms(f"{query.core} {paragraph.with_heading}"))


def _odds(ranked: Ranked, highlight: Highlight) -> float:
    return (ranked.odds + highlight.relevance.answers) / 2
