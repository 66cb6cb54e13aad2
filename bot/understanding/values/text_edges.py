"""Gives a text the words beside it that the tagger left out.

Without "I doubt that", a text says the opposite. A word too many does no such harm.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise

from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.core.messages import Role
from bot.understanding.course_words import NameKind
from bot.understanding.tags import NEW, OLD, Span
from bot.understanding.text_orders import goes_on_with_text, orders_of, words_in
from bot.understanding.unused import WORDS_MAX
from bot.understanding.values.orders import start_of_text
from bot.understanding.values.probes import Probe, is_in_title
from bot.understanding.wording import everyday_words, frequent_words, is_order_of, polite_words
from documents.language.names_nouns import NOUNS
from documents.language.words import NEGATIONS, split, words_of

_REST_OF_CLAUSE = re.compile(r"( \w[\w'’ ]*)(?:[.?!](?!\S)|$)")
_NAMES = {Sort.WEEK: re.compile(r"(\w+ \d+):? "), Sort.ITEM: re.compile(r"([QS]\d+|[^:]+(?=:)):? ")}
_FINAL_QUOTATION = re.compile(r""" ?["“„][^"“„”]+["“”][.!?]?""")
_BEFORE_DATE = words_of("on at am um")
_ASKS_BOT = re.compile(
    r"\b(?:can|could|would|will|kannst|könntest|können|würdest) (?:you|u|we|du|sie)\b", re.I
)


def with_whole_texts(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    found = _with_first_words(probe, _with_short_names(probe, spans))
    return _with_last_words(probe, _with_whole_clause(probe, _with_former_values(probe, found)))


def _with_former_values(probe: Probe, spans: list[Span]) -> list[Span]:
    """A new text replaces nothing, so "we meet at 3 instead of" goes on with the former time."""
    if probe.source.words or any(span.tag == NEW for span in spans):
        return spans
    found = spans[:1]
    for span in spans[1:]:
        is_next = probe.source.text[found[-1].end : span.start] == " "
        if span.tag == OLD and is_next and _is_long_text(probe, found[-1]):
            found[-1] = replace(found[-1], end=span.end)
        else:
            found.append(span)
    return found


def _is_long_text(probe: Probe, span: Span) -> bool:
    arg = probe.command.arg(span.tag)
    return bool(arg and arg.kind is Kind.TEXT) and probe.sort(span) is Sort.TEXT


def _with_short_names(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """Before a text, a name ends with its number or a colon: "call week 6 Second derivatives"."""
    found, message = list(spans), probe.source.text
    for at, (name, text) in enumerate(pairwise(spans)):
        sort = probe.sort(name)
        if sort is Sort.WEEK:
            may_overlap = probe.sort(text) is Sort.TEXT and not message[name.end : text.start].strip()
        else:
            may_overlap = _is_long_text(probe, text) and not message.startswith(":", name.end)
        if sort not in _NAMES or not may_overlap or is_in_title(probe, name):
            continue
        if short := _NAMES[sort].match(message, name.start, name.end):
            found[at : at + 2] = replace(name, end=short.end(1)), replace(text, start=short.end())
    return found


def _with_first_words(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    source = probe.source
    place = source.place or range(len(source.text))
    found: list[Span] = []
    for span in spans:
        is_quotation = _FINAL_QUOTATION.fullmatch(source.text, max(span.start - 1, 0), place.stop)
        if not _is_long_text(probe, span) or is_quotation or (found and found[-1].tag == span.tag):
            found.append(span)
        elif _ends_with_spare_value(probe, found, span):
            found[-1] = replace(span, start=found[-1].start)
        else:
            start = found[-1].end if found else place.start
            noun = re.match(r" (\w+) (?=that |dass )", source.text[start : span.start])
            if noun and found and probe.sort(found[-1]) is Sort.ITEM and noun[1].lower() in NOUNS:
                start += noun.end(1)  # the rest of the item's name
            gap = source.text[start : span.start]
            start += start_of_text(
                probe.command.name, gap, follows_value=bool(found), corrects=bool(source.words)
            )
            found.append(replace(span, start=start))
    return found


def _ends_with_spare_value(probe: Probe, before: Sequence[Span], text: Span) -> bool:
    """The 3 in "12 points for Ada, 3 of the proofs are wrong", and in "answer Q1 3 pages are enough".
    A number is also spare if it cannot be the value that it was taken for."""
    if not before:
        return False
    message, last = probe.source.text, before[-1]
    if not re.fullmatch(r"-?\d+", probe.source.typed(last)):
        # "Ada" in "12 points for S4, Ada, your partner, did more"
        is_given = _is_said_twice(last, before[:-1])
        is_next_to_text = message[last.end : text.start] in {", ", ": "}
        return probe.command.grades and is_given and is_next_to_text and message[: last.start].endswith(", ")
    arg, rest = probe.command.arg(last.arg), message[last.end : text.start]
    begins_clause = not re.search(r"\w\s*$", message[: last.start])
    if begins_clause and arg and arg.people and (last.part or not probe.values(last)):
        return True  # a condition has words beside its number
    if len(before) == 1:
        is_points = (
            probe.sort(last) is Sort.MARKS and not last.part and begins_clause and rest.startswith(" ")
        )
        return is_points and arg is not None and not arg.takes(probe.source.typed(last))
    gap = message[before[-2].end : last.start]
    if re.fullmatch(r"Q\d+", probe.source.typed(before[-2])):
        return gap == " " and ":" not in rest
    is_second_score = probe.sort(last) is Sort.MARKS and any(span.tag == last.tag for span in before[:-1])
    runs_into_text = all(word.text.isalpha() for word in split(rest))
    return is_second_score and not last.part and gap.endswith((", ", ". ")) and runs_into_text


def _is_said_twice(last: Span, before: Sequence[Span]) -> bool:
    """Whether it describes work that an id has named, or is a second score. A second id is a target."""
    return any(span.tag == last.arg for span in before) and (bool(last.part) or last.tag == "points")


def _with_whole_clause(probe: Probe, spans: list[Span]) -> list[Span]:
    """A long text that breaks off goes on to the end of its clause, also over a second title."""
    texts = [span for span in spans if probe.sort(span) is Sort.TEXT]
    long = {arg.name for arg in probe.command.args if arg.kind is Kind.TEXT}
    text = next((span for span in reversed(texts) if span.tag in long), None)
    if text is None or not probe.source.text[text.end - 1].isalnum():
        return spans
    # A second score at the end belongs to the text: "12 points, the answer is actually 14".
    scores = [span for span in spans if probe.sort(span) is Sort.MARKS and spans[-2:-1] == [text]]
    given = {span.tag for span in (*texts, *scores) if span.end <= text.start}
    last_word = split(probe.source.typed(text))[-1].text
    if last_word in _BEFORE_DATE:  # "there is no class on Friday" does not say when to send it
        given |= {span.tag for span in spans if span.start == text.end + 1 and probe.sort(span) is Sort.DATE}
    others = [span for span in spans if span.start < text.end or span.tag not in given]
    rest = _REST_OF_CLAUSE.match(probe.source.free_text(others), text.end)
    ends_early = last_word in frequent_words()  # "summarize the"
    wording = polite_words().union(() if ends_early else everyday_words())
    if rest is None or all(word.text in wording for word in split(rest[1])) or _is_next_order(probe, rest[1]):
        return spans
    kept = (span for span in spans if not text.end <= span.start < rest.end())
    return [replace(span, end=rest.end()) if span == text else span for span in kept]


def _is_next_order(probe: Probe, rest: str) -> bool:
    """Whether staff go on with the name of a command and its wording: "Then release it"."""
    chat = probe.source.chat
    commands = (chat.registry.commands.get(word.text) for word in split(rest.lstrip(".!?\n "))[:2])
    return chat.role is not Role.STUDENT and any(
        is_order_of(each.name, " ".join({word.text for word in split(rest)} - frequent_words()))
        for each in commands
        if each and each.confirm and chat.roles & each.roles
    )


def _is_rest_of_order(probe: Probe, order: str, rest: str) -> bool:
    """Whether the words after a text can be its order. If it has none yet, one word of an order is enough."""
    words, command = set(words_in(rest)), probe.command.name
    if not any(map(str.isalpha, order)) and words & orders_of(command).words - polite_words():
        return True
    return NEGATIONS.isdisjoint(words) and is_order_of(command, rest)


def _with_last_words(probe: Probe, spans: list[Span]) -> list[Span]:
    """A final text keeps its stop, and further sentences that are no part of the order. One that names a
    student may be another request, which the class must not read."""
    if not spans or not _is_long_text(probe, spans[-1]):
        return spans
    source, text = probe.source, spans[-1]
    place = source.place or range(len(source.text))
    order, rest = source.text[place.start : text.start], source.text[text.end : place.stop].rstrip()
    if '"' in (word.text for word in split(source.text[text.end - 1 : text.end + 1])):
        return spans
    if not rest.strip(".!?"):
        belongs = "?" not in rest or order.rstrip().endswith(":") or not _ASKS_BOT.search(order)
    else:
        goes_on = re.match(r".?[.!?]\s|.\n", source.text[text.end - 1 :]) or goes_on_with_text(rest)
        matches = source.course.words.matches(split(rest)[:WORDS_MAX])
        names_student = any(each.get(NameKind.PERSON) for each in matches)
        belongs = bool(goes_on) and not (names_student or _ASKS_BOT.search(rest))
        belongs = belongs and not (_is_rest_of_order(probe, order, rest) or _is_next_order(probe, rest))
    return [*spans[:-1], replace(text, end=text.end + len(rest))] if belongs else spans
