"""Answers a student who is looking at an assignment, a material or their feedback."""

import re
from collections.abc import Sequence
from dataclasses import replace

from documents.language.scripts import word_count
from tutor.asking import Asking, Result
from tutor.conversation import Conversation
from tutor.examples import shows
from tutor.follow_ups import FollowUp
from tutor.moves import Move, content_terms, move_of, own_terms
from tutor.paragraphs import is_of_material
from tutor.selection import Selection, Span, joined, spans_of
from tutor.study.replies import only_quotes, with_next_steps
from tutor.types import Answer, Passage, Question, Study
from tutor.units import units
from tutor.wording import as_one_query, brings_own_problem, refers_back

PROBABILITY_MIN = 0.8
"""With such an answer in the opened item, the rest of the course is not searched. An answer elsewhere needs
as much, if the message refers to that item."""
BEGINNING_WORDS = 100
"""A shorter text is shown as a whole: the student reads it more reliably than the models do."""

_NAMES_ITEM = re.compile(
    r"\b(?:the|this|these|my) (?:assignment|homework|task|instructions|feedback|comments?|grader)\b"
    r"|\bdid i (?:lose|(?:do|get) wrong)\b|\bhere\W*$"
    r"|\bwhat (?:do|should|am) (?:i|we) (?:(?:have|need|supposed) to )?(?:do|hand in|submit)\W*$",
    re.IGNORECASE,
)


def may_be_about_opened(question: Question) -> bool:
    """Trouble with handing in is never about opened lecture notes."""
    step, opened = question.step, question.opened
    is_handing_in = step is not None and step.study is Study.HANDING_IN
    return bool(opened) and not only_quotes(step) and not (is_handing_in and any(map(is_of_material, opened)))


def opened_reply(asking: Asking, question: Question) -> Answer | None:
    """None if the message is about something else. This only quotes, so a model server never gets a student's
    feedback."""
    message, passages = question.query, question.opened
    move = None if own_terms(message) else move_of(message, asking.index)
    refers = refers_to_opened(message, move)
    turn = (
        FollowUp.read(message, Conversation(question.turns, passages), asking.index)
        if question.turns
        else None
    )
    if turn and turn.is_open and not own_terms(message) and turn.conversation.focus:
        results, refers = [asking.later_turn(turn)], True
    elif refers:
        found = asking.result(replace(as_one_query(message), is_about_task=True), passages)
        if not found.selection.is_sure and _is_answered_elsewhere(asking, question):
            return None
        results = [
            Result(found.query, found.ranking, select_from_opened(message, move, passages, found.selection))
        ]
    else:
        results = asking.alone(message, passages)
        if not _is_better_than_course(asking, results, question):
            return None
    asked = Question(message, passages, question.policy)
    answer = asking.reply(asked, results)
    if not (refers or results[0].is_about_rules):
        answer = with_next_steps(asking, asked, answer)
    quotes = tuple(replace(each, passage=len(question.passages) + each.passage) for each in answer.quotes)
    return replace(answer, quotes=quotes, refers_to_opened=refers)


def _is_answered_elsewhere(asking: Asking, question: Question) -> bool:
    """Whether the rest of the course has a very likely answer, as the syllabus has for "Can I hand it in
    late?". "How long should it be?" says too little for that."""
    if len(own_terms(question.query)) <= 1:
        return False
    return _strength(asking.alone(question.query, question.own_passages)[0]) >= (True, PROBABILITY_MIN)


def _is_better_than_course(asking: Asking, results: Sequence[Result], question: Question) -> bool:
    here = min(results, key=_strength)
    if not here.selection.spans:
        return False
    if _strength(here) >= (True, PROBABILITY_MIN):
        return True
    return _strength(here) > max(map(_strength, asking.alone(question.query, question.own_passages)))


def _strength(result: Result) -> tuple[bool, float]:
    return result.selection.is_sure, result.selection.confidence


def refers_to_opened(message: str, move: Move | None) -> bool:
    """Whether the message says "it", "this" or "my feedback", or names no subject. `move` is what it asks for
    without a subject, as "example please" does."""
    if brings_own_problem(message):
        return False
    return bool(move or refers_back(message) or _NAMES_ITEM.search(message) or not content_terms(message))


def select_from_opened(
    message: str, move: Move | None, passages: Sequence[Passage], ranked: Selection
) -> Selection:
    """Replaces an unsure selection by all of a short text. For a general question, a longer text is quoted
    from the first place that fits the move, such as an example, or else from its beginning."""
    is_short = sum(word_count(each.text) for each in passages) <= BEGINNING_WORDS
    is_general = not own_terms(_NAMES_ITEM.sub("", message))
    names_item = not ranked.spans and _NAMES_ITEM.search(message)
    if ranked.is_sure or not (is_short or is_general or names_item):
        return ranked
    quotable = [(number, unit) for number, passage in enumerate(passages) for unit in units(passage.text)]
    if move and not is_short:
        for at, (number, unit) in enumerate(quotable):
            if shows(move, f"{passages[number].heading} {unit.text}"):
                quotable = [each for each in quotable[at:] if each[0] == number]
                break
    spans, words = list[Span](), 0
    for number, unit in quotable:
        if words < BEGINNING_WORDS:
            spans += spans_of(number, [unit])
        words += unit.words
    return Selection(joined(passages, spans), ranked.confidence, is_sure=False)
