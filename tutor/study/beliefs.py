"""Quotes the sentences that support or contradict what a student believes.

The reply is never sure, because a sure quote reads as a "yes". docs/tutor.md says why it has no verdict.
"""

from dataclasses import replace

from tutor.answer import render
from tutor.asking import Asking
from tutor.conversation import Conversation
from tutor.decision import closest
from tutor.follow_ups import FollowUp
from tutor.types import Answer, Question, Study
from tutor.wording import Query, refers_back


def belief_reply(asking: Asking, question: Question) -> Answer:
    """A belief that names no subject, or finds nothing alone, is read with the conversation's subject."""
    belief, passages = Query(question.query, question.query), question.own_passages
    alone = closest(belief, passages, asking.rank(belief, passages))
    if question.turns and (refers_back(belief.text) or not alone.spans):
        turn = FollowUp.read(belief.text, Conversation(question.turns, question.passages), asking.index)
        later = closest(turn.query, question.passages, asking.rank(turn.query, question.passages))
        if later.spans:
            return replace(render(question, later), study=Study.BELIEF, continues=True)
    return replace(render(question, alone), study=Study.BELIEF)
