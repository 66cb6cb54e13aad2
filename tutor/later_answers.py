"""Selects the quotes for a later turn of a conversation."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from tutor.conversation import SAME_MATERIAL, Conversation
from tutor.examples import EXAMPLE_HEADING
from tutor.features import Candidate
from tutor.follow_ups import FollowUp
from tutor.keywords import terms
from tutor.ranking import Ranked, Ranking
from tutor.selection import (
    REJECTED_ODDS,
    SUGGESTION_WORDS,
    SUGGESTIONS_MAX,
    Selection,
    Span,
    has_paragraphs,
    joined,
    select_answer,
    select_paragraphs,
    spans_of,
)
from tutor.units import Kind, Unit, units

ANSWER_WORDS, MORE_WORDS = 40, 60
"""An answer, or the reply to "more", that has so many words gets no further sentence."""
SUBJECT_WEIGHT = 0.4
"""The weight of the share of the subject's terms in a unit, relative to its closeness."""
READ_ON_MIN = 0.58
"""The least closeness of what is quoted for "more", with that weight. Another section needs it."""
AS_GOOD_ODDS = 0.5
"""A new paragraph may be so far behind one that the student has had."""
OVERLOOKED_MAX = 2
"""An unsure reply quotes so many sentences of an earlier paragraph again."""
UNIT_ODDS_MIN = 0.0
OWN_SHARE_MIN = 0.5
"""A sure answer has these log odds from the reranker, or this share of the message's terms."""


def select_more(conversation: Conversation) -> Selection:
    """The units around the last answer that were not quoted yet. Those that name the subject count as
    closer."""
    subject = set(terms(conversation.subject))

    def value(found: tuple[int, Unit]) -> float:
        named = len(subject.intersection(terms(found[1].in_context))) / max(1, len(subject))
        is_example = EXAMPLE_HEADING.search(conversation.passages[found[0]].heading) is not None
        return conversation.closeness(*found) + SUBJECT_WEIGHT * max(named, is_example / 2)

    unread = _unread(conversation, range(len(conversation.passages)))
    near = [each for each in unread if conversation.closeness(*each) and value(each) >= READ_ON_MIN]
    near.sort(key=value, reverse=True)
    confidence = conversation.closeness(*near[0]) if near else 0.0
    return Selection(_filled(conversation, [], near, MORE_WORDS), confidence, is_sure=bool(near))


def select_later_answer(message: FollowUp, ranking: Ranking) -> Selection:
    """The best unit with the sentence after it, since a short message says little about where the answer
    ends. Unless it is sure: the best few units, which may help."""
    conversation, passages = message.conversation, message.conversation.passages
    ranking = [each for each in ranking if not _is_known(message, each.candidate)]
    if not ranking or not (conversation.focus or ranking[0].is_related):
        return Selection((), 0.0, is_sure=False)
    best, probability = ranking[0].candidate, ranking[0].probability
    if ranking[0].is_sure and _has_evidence(message, best):
        answer = select_answer(passages, ranking)
        rest = [
            (number, unit)
            for number, unit in _unread(conversation, [best.passage])
            if unit.start >= best.unit.end and unit.block == best.unit.block and unit.kind is not Kind.ROW
        ]
        return replace(answer, spans=_filled(conversation, answer.spans, rest, ANSWER_WORDS))
    helpful = [each for each in ranking if _may_help(message, each)]
    if helpful and has_paragraphs(ranking):
        return _select_in_paragraphs(message, ranking, helpful)
    likely = [(each.candidate.passage, each.candidate.unit) for each in helpful]
    spans = _filled(conversation, [], likely[:SUGGESTIONS_MAX], SUGGESTION_WORDS)
    return Selection(spans, probability, is_sure=False)


def _select_in_paragraphs(message: FollowUp, ranking: Ranking, helpful: Ranking) -> Selection:
    """The paragraphs that the student has had are closest to the conversation, so they often lead. They are
    not quoted whole again, but the answer is often one of their sentences that was no highlight. It comes
    first, unless a sentence of a new paragraph is ranked higher."""
    conversation, new = message.conversation, _in_new_paragraphs(message, ranking, helpful)
    nothing = Selection((), ranking[0].probability, is_sure=False)
    selection = select_paragraphs(conversation.passages, new) if new else nothing
    overlooked = _overlooked(message, ranking)
    unread = [each for each in new if not message.with_all_quotes.has_quoted(_span(each.candidate))]
    if not overlooked or (unread and ranking.index(unread[0]) < ranking.index(overlooked[0])):
        return selection
    paragraph = overlooked[0].candidate.paragraph
    beside = [
        (each.candidate.passage, each.candidate.unit)
        for each in overlooked
        if each.candidate.paragraph == paragraph
    ]
    spans = [*_filled(conversation, [], beside[:OVERLOOKED_MAX], ANSWER_WORDS), *selection.spans]
    return replace(selection, spans=joined(conversation.passages, spans), reads_on=False)


def _overlooked(message: FollowUp, ranking: Ranking) -> Ranking:
    """The units that were quoted but not highlighted, in the best paragraph and in that of the best unit. A
    paragraph that the reranker rejects has none."""
    read = message.with_all_quotes
    paragraphs = [each.candidate.paragraph for each in ranking if each.candidate.paragraph]
    leading = (paragraphs[0], max(paragraphs, key=lambda each: each.share))
    fitting = {each for each in leading if each.odds >= REJECTED_ODDS}
    return [
        each
        for each in ranking
        if each.candidate.paragraph in fitting
        if read.has_quoted(_span(each.candidate)) and not read.has_highlighted(_span(each.candidate))
    ]


def _span(candidate: Candidate) -> Span:
    return Span(candidate.passage, candidate.unit.start, candidate.unit.end)


def _in_new_paragraphs(message: FollowUp, ranking: Ranking, helpful: Ranking) -> Ranking:
    """A new paragraph replaces one that the student has had if the reranker finds it about as good. Otherwise
    only the best of all is worth quoting again, and only for a message with words of its own: a worse
    paragraph would pass for the answer."""
    paragraphs = dict.fromkeys(each.candidate.paragraph for each in ranking if each.candidate.paragraph)
    best, *others = sorted(paragraphs, key=lambda each: -each.share)
    skimmed = {each for each in others if any(message.conversation.has_shown(*unit) for unit in each.units)}
    read = {each for each in paragraphs if all(message.with_all_quotes.has_shown(*at) for at in each.units)}
    if best in read:
        least = max(each.odds for each in read) - (AS_GOOD_ODDS if message.is_open else 0.0)
        new = {each for each in others if each.odds >= least} - read - skimmed
        new &= {each.candidate.paragraph for each in helpful}
        if new or message.is_open:
            return [each for each in ranking if each.candidate.paragraph in new]
    return [each for each in ranking if each.candidate.paragraph not in skimmed]


def with_other_reading(message: FollowUp, as_turn: Selection, alone: Selection) -> Selection:
    """Adds what the message finds alone, unless both readings find the same passage. It is for a message that
    may not continue the conversation, which must then hide nothing."""
    is_same = as_turn.is_sure and as_turn.spans[0].passage in {each.passage for each in alone.spans}
    if is_same or not alone.spans:
        return as_turn
    if as_turn.paragraphs and not alone.is_sure:  # their order has weighed the message alone, too
        spans = joined(message.conversation.passages, [*as_turn.spans, *_first(alone)])
        return replace(as_turn, spans=spans, is_sure=False)
    spans = joined(message.conversation.passages, [*_first(as_turn), *alone.spans])
    return Selection(spans, as_turn.confidence, is_sure=False)


def _first(selection: Selection) -> list[Span]:
    return [each for each in selection.spans if each.passage == selection.spans[0].passage]


def without_repetition(message: FollowUp, selection: Selection) -> Selection:
    """Leaves out what the student has had. A part that answers this message too is quoted again, but without
    its paragraph, and so are the best passage's parts that were no highlight. The result is empty if the
    course has nothing further."""
    read = message.with_all_quotes

    def answers_again(span: Span) -> bool:
        if message.asks_to_see:  # an example cannot be understood from its middle
            return bool(_not_highlighted(read, span))
        if message.is_open:
            return selection.is_sure and not read.repeats(selection.spans)
        return message.share_in(terms(read.text(span))) >= OWN_SHARE_MIN

    def worth_quoting(span: Span) -> list[Span]:
        if not read.has_quoted(span) or answers_again(span):
            return [span]
        return _not_highlighted(read, span) if span.passage == selection.spans[0].passage else []

    spans = joined(read.passages, [part for each in selection.spans for part in worth_quoting(each)])
    passages = {each.passage for each in spans}
    paragraphs = (
        each for each in selection.paragraphs if each.passage in passages and not read.has_quoted(each)
    )
    is_sure = selection.is_sure and bool(spans) and set(spans) <= set(selection.spans)
    return replace(selection, spans=spans, paragraphs=tuple(paragraphs), is_sure=is_sure)


def _not_highlighted(conversation: Conversation, span: Span) -> list[Span]:
    """The parts of the span, unit by unit, that no reply has highlighted."""
    parts = (
        Span(span.passage, max(span.start, each.start), min(span.end, each.end))
        for each in units(conversation.passages[span.passage].text)
    )
    return [each for each in parts if each.start < each.end and not conversation.has_highlighted(each)]


def _may_help(message: FollowUp, ranked: Ranked) -> bool:
    """Whether the unit stands near the last answer, or is related and has the words of the message."""
    candidate = ranked.candidate
    if message.conversation.closeness(candidate.passage, candidate.unit) > SAME_MATERIAL:
        return True
    return ranked.is_related and (not message.conversation.focus or _has_evidence(message, candidate))


def _has_evidence(message: FollowUp, best: Candidate) -> bool:
    """The ranking's estimate is not enough: any sentence on the subject has most terms of the question."""
    is_read = best.features.get("unit", UNIT_ODDS_MIN - 1) >= UNIT_ODDS_MIN
    return is_read or message.share_in(terms(best.unit.in_context)) >= OWN_SHARE_MIN


def _is_known(message: FollowUp, candidate: Candidate) -> bool:
    """Whether the unit was the answer to an earlier message, and has too little of this one."""
    unit = candidate.unit
    if not message.conversation.was_answer(candidate.passage, unit):
        return False
    return message.is_open or message.share_in(terms(unit.alone)) < OWN_SHARE_MIN


def _unread(conversation: Conversation, numbers: Iterable[int]) -> list[tuple[int, Unit]]:
    """The units of these passages that were not quoted yet."""
    return [
        (number, unit)
        for number in numbers
        for unit in units(conversation.passages[number].text)
        if unit.kind is not Kind.LEAD and not conversation.has_shown(number, unit)
    ]


def _filled(
    conversation: Conversation, spans: Sequence[Span], further: Sequence[tuple[int, Unit]], enough: int
) -> tuple[Span, ...]:
    """Adds further units to the spans until there are `enough` words."""
    filled = list(spans)
    words = sum(len(conversation.text(each).split()) for each in spans)
    for number, unit in further:
        if words >= enough:
            break
        if any(each.passage == number and each.start <= unit.start < each.end for each in filled):
            continue
        is_lead_new = unit.lead is not None and not conversation.has_shown(number, unit.lead)
        filled += spans_of(number, [unit if is_lead_new or unit.cells else replace(unit, lead=None)])
        words += unit.words
    return joined(conversation.passages, filled)
