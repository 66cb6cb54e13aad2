"""Quotes the sentences that support or contradict what a student believes.

Without a verdict the reply is never sure, because a sure quote reads as a "yes".
docs/tutor.md has the figures.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from documents.model import DOUBTFUL
from protos.shared.languages import is_english
from tutor.answer import render
from tutor.backends.base import Judge
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.follow_ups import FollowUp
from tutor.keywords import terms
from tutor.ranking import Ranked
from tutor.selection import Selection, joined, spans_of
from tutor.study.paragraphs import PROSE_MIN, prose_share
from tutor.types import Answer, Policy, Question, Study
from tutor.wording import Query, refers_back

if TYPE_CHECKING:
    from tutor.pipeline import Pipeline

SENTENCES_MAX = 2
"""The sentence that sounds most like a false belief is often about the thing that it is confused with."""
GAP_MAX = 2.0
"""The second sentence is marked if its log odds are at most so far behind."""
ALONE_PROBABILITY_MIN = 0.6
"""Below this, the belief is also read with the conversation, and gets no verdict."""
VERDICT_PROBABILITY_MIN = 0.97


def belief_reply(pipeline: Pipeline, question: Question, stop: Stop) -> Answer:
    """Raises Stopped."""
    belief = Query(question.query, question.query)
    ranking = pipeline.rank(belief, question.own_passages, stop)[:SENTENCES_MAX]
    close = [each for each in ranking if each.is_related and ranking[0].score - each.score <= GAP_MAX]
    confidence = close[0].probability if close else 0.0
    later, verdict = [], None
    if confidence < ALONE_PROBABILITY_MIN or refers_back(belief.text):
        later = _with_conversation(pipeline, question, stop) if question.turns else []
    elif pipeline.judge and question.policy is Policy.QUOTE:
        stop.check()
        verdict = _verdict(pipeline.judge, belief.text, close[0])
    shown = [each.candidate for each in (*later, *close)][: 1 if verdict else SENTENCES_MAX]
    spans = joined(
        question.passages, [span for each in shown for span in spans_of(each.passage, [each.unit])]
    )
    answer = render(question, belief, Selection(spans, confidence, is_sure=verdict is not None))
    return replace(answer, study=verdict or Study.BELIEF, continues=bool(later))


def _verdict(judge: Judge, belief: str, best: Ranked) -> Study | None:
    """The model reads only English prose. A rule of the course may have its exception elsewhere."""
    text = best.candidate.unit.in_context
    is_readable = all(is_english(each) and prose_share(each) >= PROSE_MIN for each in (belief, text))
    if best.candidate.is_about_rules or DOUBTFUL in text or "?" in text or not is_readable:
        return None
    found = judge.compare(text, belief)
    if max(found) < VERDICT_PROBABILITY_MIN:
        return None
    return Study.SUPPORTED if found.supports > found.contradicts else Study.CONTRADICTED


def _with_conversation(pipeline: Pipeline, question: Question, stop: Stop) -> list[Ranked]:
    """Returns the best sentence, unless its window has no word of the belief."""
    # The scores of several searches cannot be compared.
    passages = [replace(each, score=1.0) for each in question.passages]
    turn = FollowUp.read(question.query, Conversation(question.turns, passages), pipeline.index)
    best = pipeline.rank(turn.query, passages, stop, turn=turn)[:1]
    return [each for each in best if turn.share_in(terms(each.candidate.window_text))]
