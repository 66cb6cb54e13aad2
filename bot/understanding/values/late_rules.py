"""Checks a late rule against the words around its numbers.

The tagger takes any percentage for a deduction, and any period beside it for the start of a step. But
"80% credit" is what remains, and "max 5 days" is when late work ends.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from enum import Enum, auto

from bot.core.command import Command
from bot.understanding.tags import OLD, ORDER, UNUSED, Span
from bot.understanding.values.number_words import read_period
from bot.understanding.values.slot import Source

LATE, PERCENT, RATE, STEP, CUTOFF = "late", "late.percent", "late.per", "late.after", "cutoff.after"
_AT_MOST = (
    r"\b(?:max(?:imum|imal)?\.?(?: of)?|at most|up to|within|capped at|not? (?:more|later) than"
    r"|bis(?: zu)?|höchstens|innerhalb(?: von)?)"
)
_MORE_THAN = r"(?:\b(?:after|(?:more|later) than|over|beyond|past|from|nach|ab|mehr als)|>)"
_LEAD = re.compile(rf"(?:(?:for |{_AT_MOST} |{_MORE_THAN} ))*", re.IGNORECASE)
_LIMIT = re.compile(rf"{_AT_MOST} *@|@(?: late)? (?:max|maximum|at most|at the latest)\W*$", re.IGNORECASE)
_START = re.compile(rf"{_MORE_THAN} *(?:the )?@|\bonce .*@ late|@(?: late)? or more", re.IGNORECASE)
_RULE_WORDS = re.compile(rf"\bif late\b|\b(?:not accepted|no credit|zero) {_MORE_THAN}", re.IGNORECASE)
_REFUSED = re.compile(
    r"\b(?:not?|none|nothing|zero|0|refused?|reject(?:ed)?|closed?s?|nichts?|keine?)\b|n['’]t\b",
    re.IGNORECASE,
)
_GRACE = re.compile(
    r"\b(?:free|grace|(?:no|without) (?:penalty|deduction)|(?:ohne|kein) abzug)\b", re.IGNORECASE
)
_CREDIT = re.compile(
    r"\b(?:(?:gets?|earns?|receives?) (?:only )?(?=\S+ (?:credit|marks|of)\b)|(?=\S+ credit\b))"
    r"(?:half|(?P<percent>\d\d?)%) (?:of the )?(?:credit|marks|points)\b",
    re.IGNORECASE,
)
_LOSS = re.compile(
    r"\b(?:los[est]\w*|costs?|(?:deduct|dock|subtract|forfeit|reduc|remov|penali[sz])\w*|minus|(?<!cut.)off|away)\b"
    r"|-@|@ penalty",
    re.IGNORECASE,
)
_HANDING_IN = re.compile(r"\b(?:(?:hand|turn)\w* (?:it )?in|submit\w*|abgabe)\b.*@(?! late)", re.IGNORECASE)
_WHOLE_RULE = re.compile(r"\b(?:loses?|costs?) @|@ (?:off|(?:penalty )?(?:if|when))\b", re.IGNORECASE)
_CLAUSE_END = re.compile(r"[,;:\n]|(?<!max)\.(?!\d)|\b(?:and|but|then|und|aber|dann)\b", re.IGNORECASE)


class _Period(Enum):
    START = auto()
    """Of a step."""
    END = auto()
    """Of the time for late work."""
    GRACE = auto()
    BARE = auto()


def with_late_rule(source: Source, command: Command, spans: list[Span]) -> list[Span]:
    """Turns credit into a deduction, and a limit into the cut-off. The course's default has no cut-off."""
    if not command.arg(LATE):
        return spans
    # The cap in "10% a day, up to 30%" is about the deduction, and is no minimum score.
    caps = [span for span in spans if span.tag == "min" and _LIMIT.search(_clause(source, span, spans))]
    spans = _with_credit(source, [replace(span, tag=PERCENT) if span in caps else span for span in spans])
    ends = [
        span for span in spans if _is_end(source, span, spans) and not _is_due(source, command, span, spans)
    ]
    if not command.arg("cutoff"):
        return [replace(span, tag=UNUSED) if span in ends else span for span in spans]
    spans = [replace(_bare(source, span), tag=CUTOFF) if span in ends else span for span in spans]
    return _with_rule_words(source, spans) if any(span.tag == CUTOFF for span in spans) else spans


def is_certain(source: Source, spans: Sequence[Span]) -> bool:
    """Whether the words say when each percentage is deducted. A penalty has no cap and no grace period."""
    percents = [span for span in spans if span.slot == PERCENT]
    limited = (span for span in spans if span.tag == PERCENT and _LIMIT.search(_clause(source, span, spans)))
    # "Up to 15% per day" is a rate, and no cap.
    if any(len(percents) > 1 or not _has_rate(source, span, spans) for span in limited):
        return False
    kinds = {span: _kind(source, span, spans) for span in spans if _is_period(source, span)}
    if percents and _Period.GRACE in kinds.values():
        return False
    # "At once 10%, 2 days 40%" has starts, but "1 day 10%, 2 days 40%" may have limits.
    may_be_bare = not percents or (len(percents) > 1 and any(span.fixed == "once" for span in spans))
    starts = {_Period.START, _Period.BARE} if may_be_bare else {_Period.START}
    steps = [span for span in kinds if span.tag == STEP]
    return all(kinds[span] in starts for span in steps) and len(percents) <= len(steps) + 1


def is_whole_rule(source: Source, spans: Sequence[Span]) -> bool:
    """ "25% off if late" replaces a rate, whereas "raise it to 25%" and "25% off, not 10%" change it."""
    if any(span.tag == OLD for span in spans):
        return False
    percents = (span for span in spans if span.slot == PERCENT)
    return any(span.fixed or _WHOLE_RULE.search(_clause(source, span, spans)) for span in percents)


def _with_credit(source: Source, spans: list[Span]) -> list[Span]:
    place = source.place or range(len(source.text))
    for found in _CREDIT.finditer(source.text, place.start, place.stop):
        inside = [span for span in spans if span.start < found.end() and found.start() < span.end]
        is_timed = re.match(rf" (?:for |if )?(?:{_AT_MOST}|late\b)", source.text[found.end() :])
        is_late = "late" in _CLAUSE_END.split(source.text[: found.start()])[-1].lower().split()
        is_penalty = is_timed or is_late or any(span.arg == LATE for span in inside)
        is_own = all(found.start() <= span.start and span.end <= found.end() for span in inside)
        deduction = Span(f"{PERCENT}={100 - int(found['percent'] or 50)}%", *found.span())
        # "Loses 10% credit" and "10% credit per day" name the deduction itself.
        is_lost = _LOSS.search(_clause(source, deduction, spans)) or _has_rate(source, deduction, spans)
        if (
            is_penalty
            and is_own
            and not (is_lost and found["percent"])
            and all(span.arg != "min" for span in inside)
        ):
            spans = sorted([*set(spans).difference(inside), deduction], key=lambda span: span.start)
    return spans


def _with_rule_words(source: Source, spans: list[Span]) -> list[Span]:
    """The words that the penalty and the cut-off express are not reported as unused."""
    for found in _RULE_WORDS.finditer(source.free_text(span for span in spans if span.tag != UNUSED)):
        words = Span(ORDER, *found.span())
        others = (span for span in spans if not words.start <= span.start < span.end <= words.end)
        spans = sorted([*others, words], key=lambda span: span.start)
    return spans


def _bare(source: Source, span: Span) -> Span:
    """The span without a leading "within" or "after"."""
    lead = _LEAD.match(source.text, span.start, span.end)
    return replace(span, start=lead.end()) if lead else span


def _is_period(source: Source, span: Span) -> bool:
    may_be = span.tag in {CUTOFF, UNUSED, "cutoff", "due"}
    return span.tag == STEP or (may_be and read_period(source.typed(_bare(source, span))) is not None)


def _is_end(source: Source, span: Span, spans: Sequence[Span]) -> bool:
    """A limit before a percentage can be a grace period, or the end of a step."""
    if not _is_period(source, span) or _kind(source, span, spans) is not _Period.END:
        return False
    percents = [each for each in spans if each.slot == PERCENT]
    is_about_due = re.search(r"\b(?:due|by)\b", _clause(source, span, spans))
    if span.tag != STEP and (is_about_due or not (percents or LATE in source.words)):
        return False
    return all(each.start < span.start for each in percents)


def _is_due(source: Source, command: Command, span: Span, spans: Sequence[Span]) -> bool:
    """ "Hand in within 2 weeks" is the due date of new work that has no other."""
    is_new = not command.arg("assignment") and "due" not in source.words
    is_only_date = [each for each in spans if each.arg == "due"] == [span]
    return is_new and is_only_date and bool(_HANDING_IN.search(_clause(source, span, spans)))


def _kind(source: Source, span: Span, spans: Sequence[Span]) -> _Period:
    clause = _clause(source, span, spans)
    if _GRACE.search(clause):
        return _Period.GRACE
    if _LIMIT.search(clause):
        return _Period.END
    if _START.search(clause):
        # In "20% after 2 days with no exceptions", the period belongs to the percentage.
        is_step = any(_precedes(source, each, span) for each in spans if each.slot == PERCENT)
        words = clause.partition("@")[0] if is_step else clause
        return _Period.END if _REFUSED.search(words) else _Period.START
    return _Period.BARE


def _has_rate(source: Source, percent: Span, spans: Sequence[Span]) -> bool:
    return any(
        _precedes(source, percent, each) for each in spans if each.slot == RATE and each.fixed != "once"
    )


def _precedes(source: Source, first: Span, second: Span) -> bool:
    """Whether the first span comes before the second, in the same clause."""
    return first.end <= second.start and not _CLAUSE_END.search(source.text, first.end, second.start)


def _clause(source: Source, span: Span, spans: Sequence[Span]) -> str:
    """The words between the span's neighbours, as far as its clause goes, with "@" in its place."""
    values = [each for each in spans if each.tag not in {UNUSED, ORDER}]
    start = max((each.end for each in values if each.end <= span.start), default=0)
    end = min((each.start for each in values if each.start >= span.end), default=len(source.text))
    before, after = source.text[start : _bare(source, span).start], source.text[span.end : end]
    return f"{_CLAUSE_END.split(before)[-1]}@{_CLAUSE_END.split(after)[0]}"
