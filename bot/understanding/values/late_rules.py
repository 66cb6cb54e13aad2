"""Checks the tags of a late rule against the words around its numbers.

The tagger can take any percentage for a deduction, and any period beside it for the start of a step. But
"80% credit" is what remains, and "max 5 days" is when late work ends.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.understanding.tags import OLD, ORDER, UNUSED, Span
from bot.understanding.values.number_words import read_period
from bot.understanding.values.slot import Source

LATE, PERCENT, RATE, STEP, CUTOFF = "late", "late.percent", "late.per", "late.after", "cutoff.after"
WITHIN, UNTIL, GRACE, CAP = "late.within", "late.until", "late.grace", "late.cap"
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
_PER = re.compile(r"\b(?:per|each|every) (?:[a-z]+ )?(?P<unit>day|hour|week)\b", re.IGNORECASE)
_HANDING_IN = re.compile(r"\b(?:(?:hand|turn)\w* (?:it )?in|submit\w*|abgabe)\b.*@(?! late)", re.IGNORECASE)
_WHOLE_RULE = re.compile(r"\b(?:loses?|costs?) @|@ (?:off|(?:penalty )?(?:if|when))\b", re.IGNORECASE)
_CLAUSE_END = re.compile(r"[,;:\n]|(?<!max)\.(?!\d)|\b(?:and|but|then|und|aber|dann)\b", re.IGNORECASE)


def with_late_rule(source: Source, command: Command, spans: list[Span]) -> list[Span]:
    """Turns credit into a deduction. The end of late work is the cut-off, if the command has one."""
    if not command.arg(LATE):
        return spans
    spans = _with_credit(source, _with_rate(source, spans))
    spans = [_as_said(source, command, span, spans) for span in spans]
    ends = [span for span in spans if span.tag == UNTIL]
    if command.arg("cutoff"):
        spans = [replace(span, tag=CUTOFF) if span in ends else span for span in spans]
    return _with_rule_words(source, spans) if any(span.tag in {CUTOFF, UNTIL} for span in spans) else spans


def _as_said(source: Source, command: Command, span: Span, spans: Sequence[Span]) -> Span:
    clause = _clause(source, span, spans)
    percents = [each for each in spans if each.slot in {PERCENT, "late.credit"}]
    if span.tag in {PERCENT, "min"} and _LIMIT.search(clause) and not _has_rate(source, span, spans):
        is_cap = any(each.start < span.start for each in percents)  # "10% a day, up to 30%"
        return replace(span, tag=CAP) if is_cap else span
    if not _is_period(source, span):
        return span
    tag = _period_tag(source, span, clause, percents)
    if span.arg != LATE:
        is_about_due = re.search(r"\b(?:due|by)\b", clause) or _is_due(source, command, span, spans)
        if is_about_due or not (percents or LATE in source.words) or tag not in {UNTIL, WITHIN, GRACE}:
            return span
    return replace(_bare(source, span), tag=tag)


def _period_tag(source: Source, span: Span, clause: str, percents: Sequence[Span]) -> str:
    if _GRACE.search(clause):
        return GRACE
    if _LIMIT.search(clause):
        # A limit before a further percentage only ends a step.
        return WITHIN if any(span.start < each.start for each in percents) else UNTIL
    if _START.search(clause):
        # In "20% after 2 days with no exceptions", the period belongs to the percentage.
        is_step = any(_precedes(source, each, span) for each in percents)
        words = clause.partition("@")[0] if is_step else clause
        return UNTIL if _REFUSED.search(words) else span.tag if span.tag == UNTIL else STEP
    # "2 days late 20%" is a row of a table, and names the last day of its step.
    is_row = clause.strip() == "@ late" and any(_precedes(source, span, each) for each in percents)
    return WITHIN if is_row or "first" in f"{clause} {source.typed(span)}".split() else span.tag


def is_limit(source: Source, span: Span, spans: Sequence[Span]) -> bool:
    return bool(_LIMIT.search(_clause(source, span, spans)))


def is_whole_rule(source: Source, spans: Sequence[Span]) -> bool:
    """ "25% off if late" replaces a rate, whereas "raise it to 25%" and "25% off, not 10%" change it."""
    if any(span.tag == OLD for span in spans):
        return False
    percents = (span for span in spans if span.slot == PERCENT)
    return any(span.fixed or _WHOLE_RULE.search(_clause(source, span, spans)) for span in percents)


def _with_rate(source: Source, spans: list[Span]) -> list[Span]:
    """A percentage whose rate has no tag would be deducted only once."""
    place = source.place or range(len(source.text))
    for found in _PER.finditer(source.free_text(spans), place.start, place.stop):
        rate = Span(f"{RATE}={found['unit'].lower()}", *found.span())
        if any(_precedes(source, each, rate) for each in spans if each.slot == PERCENT):
            spans = sorted([*spans, rate], key=lambda span: span.start)
    return spans


def _with_credit(source: Source, spans: list[Span]) -> list[Span]:
    place = source.place or range(len(source.text))
    for found in _CREDIT.finditer(source.text, place.start, place.stop):
        inside = [span for span in spans if span.start < found.end() and found.start() < span.end]
        is_timed = re.match(rf" (?:for |if )?(?:{_AT_MOST}|late\b)", source.text[found.end() :])
        is_late = "late" in _CLAUSE_END.split(source.text[: found.start()])[-1].lower().split()
        is_penalty = is_timed or is_late or any(span.arg == LATE for span in spans)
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
    return span.tag in {STEP, WITHIN, UNTIL} or (
        may_be and read_period(source.typed(_bare(source, span))) is not None
    )


def _is_due(source: Source, command: Command, span: Span, spans: Sequence[Span]) -> bool:
    """ "Hand in within 2 weeks" is the due date of new work that has no other."""
    is_new = not command.arg("assignment") and "due" not in source.words
    is_only_date = [each for each in spans if each.arg == "due"] == [span]
    return is_new and is_only_date and bool(_HANDING_IN.search(_clause(source, span, spans)))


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
