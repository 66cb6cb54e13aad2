"""Quotes the sentences that support or contradict what a student believes.

The reply is never sure, because a sure quote reads as a "yes". docs/tutor.md says why it has no verdict.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from tutor.answer import render
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.follow_ups import FollowUp
from tutor.keywords import terms
from tutor.ranking import Ranked
from tutor.selection import Selection, joined, spans_of
from tutor.types import Answer, Question, Study
from tutor.wording import Query, refers_back

if TYPE_CHECKING:
    from tutor.pipeline import Pipeline

SENTENCES_MAX = 2
"""The sentence that sounds most like a false belief is often about the thing that it is confused with."""
GAP_MAX = 2.0
"""The second sentence is marked if its log odds are at most so far behind."""
ALONE_PROBABILITY_MIN = 0.6
"""Below this, the belief is also read with the conversation."""


def belief_reply(pipeline: Pipeline, question: Question, stop: Stop) -> Answer:
    """Raises Stopped."""
    belief = Query(question.query, question.query)
    ranking = pipeline.rank(belief, question.own_passages, stop)[:SENTENCES_MAX]
    close = [each for each in ranking if each.is_related and ranking[0].score - each.score <= GAP_MAX]
    confidence = close[0].probability if close else 0.0
    needs_turns = confidence < ALONE_PROBABILITY_MIN or refers_back(belief.text)
    later = _with_conversation(pipeline, question, stop) if needs_turns and question.turns else []
    if not refers_back(belief.text):  # it names its subject, so the last answer's place must earn its turn
        later = [each for each in later if not close or _coverage(belief, each) > _coverage(belief, close[0])]
    shown = [each.candidate for each in (*later, *close)][:SENTENCES_MAX]
    spans = joined(
        question.passages, [span for each in shown for span in spans_of(each.passage, [each.unit])]
    )
    answer = render(question, belief, Selection(spans, confidence, is_sure=False))
    return replace(answer, study=Study.BELIEF, continues=bool(later))


def _coverage(belief: Query, ranked: Ranked) -> int:
    return len(set(terms(belief.text)) & set(terms(ranked.candidate.window_text)))


def _with_conversation(pipeline: Pipeline, question: Question, stop: Stop) -> list[Ranked]:
    """Returns the best sentence, unless its window has no word of the belief."""
    # The scores of several searches cannot be compared.
    passages = [replace(each, score=1.0) for each in question.passages]
    turn = FollowUp.read(question.query, Conversation(question.turns, passages), pipeline.index)
    best = pipeline.rank(turn.query, passages, stop, turn=turn)[:1]
    return [each for each in best if turn.share_in(terms(each.candidate.window_text))]
