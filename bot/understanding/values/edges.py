"""Moves the edges of spans to where a value begins and ends, because the tagger can be a word off.

A word that leaves its span is checked like any other word without a tag.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise

from bot.core.command import Command
from bot.core.date_reader import WEEKDAYS
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.understanding.tags import UNUSED, Span
from bot.understanding.values.comparisons import with_comparison
from bot.understanding.values.items import has_title_word
from bot.understanding.values.loose_dates import LooseDate, read_stretch
from bot.understanding.values.number_words import read_number, read_period
from bot.understanding.values.probes import CHARACTERS_MAX, NAMES, SCORES, Probe, is_in_title
from bot.understanding.values.quotations import with_whole_quotations
from bot.understanding.values.slot import Source
from bot.understanding.values.text_edges import with_whole_texts
from bot.understanding.wording import frequent_words
from documents.language.name_order import as_spoken
from documents.language.names_nouns import KINDS
from documents.language.words import NEGATIONS, folded

SPANS_MAX = 40
"""With more, only punctuation is removed, because each attempt compares all names of the course."""
WORDS_ADDED_MAX = 4
_SEPARATOR = re.compile(r"[,;]? (?:and|und|&) |[,;] ")
_CHOICE_SEPARATOR = re.compile(r", (?:(?:and|or|und|oder) )?")
_REST_OF_DATE = re.compile(r" from (?:next |this )?(?P<day>\w+)\b(?! to )|(?: [A-Z]\w+){1,2} time\b")
_QUOTES = '"“”„'
_MEANINGFUL = NEGATIONS.union(KINDS, ("but", "last", "next", "all", "alle"))


def with_fitted_edges(source: Source, command: Command, spans: Sequence[Span]) -> list[Span]:
    probe = Probe(source, command)
    spans = with_whole_quotations(probe, spans)
    trimmed = (_trimmed(probe, span) for span in spans)
    found = [span for span in trimmed if span.start < span.end]
    if len(found) > SPANS_MAX:
        return found
    found = _joined(probe, _with_whole_dates(probe, found))
    found = with_whole_texts(probe, found)
    found = [piece for span in found for piece in _divided(probe, span, found)]
    for at, span in enumerate(found):
        found[at] = _as_one_word(probe, _grown(probe, span, found))
    return [limit for span in found for limit in with_comparison(source.text, span)]


def _trimmed(probe: Probe, span: Span) -> Span:
    """Without the punctuation of the sentence. A text keeps its end, and a date the dot of "16."."""
    sort, arg = probe.sort(span), probe.command.arg(span.arg)
    if sort is None:
        return span
    typed = probe.source.text[span.start : span.end]
    is_free_text = sort in {Sort.TEXT, Sort.LIST, Sort.WORD, Sort.TOPIC, Sort.NEW_NAME, Sort.COLUMNS}
    words = re.sub(r"^[,;:.–—](?: +|$)", "", typed)
    if not (sort is Sort.TEXT and arg and (arg.rest or arg.kind is Kind.TEXT)):
        marks = " ,;:" if is_free_text else " \n,;:!?" + _QUOTES + "." * (sort not in {Sort.DATE, Sort.DAYS})
        marks += _QUOTES * (sum(map(words.count, _QUOTES)) == 1)
        marks += "()" * (not is_free_text and words.count("(") != words.count(")"))
        words = re.sub(r"(?<=[^\W\d]{3})\.$", "", words.rstrip(marks).lstrip(marks.replace(".", "")))
    if sort is Sort.WORD:
        words = re.sub(r"(?<=[\w%])[.?!]$", "", words)
    start = span.start + typed.index(words)
    has_sign = sort is Sort.MARKS and not span.part and probe.source.text[:start].endswith(" -")
    return replace(span, start=start - has_sign, end=start + len(words))


def _with_whole_dates(probe: Probe, spans: list[Span]) -> list[Span]:
    """Without its end, "a week from Friday" or "5pm London time" would be another time."""
    found: list[Span] = []
    for span in spans:
        if found and span.end <= found[-1].end:
            continue
        rest = _REST_OF_DATE.match(probe.source.text, span.end) if probe.sort(span) is Sort.DATE else None
        if rest and rest["day"]:
            is_counted = read_period(probe.source.typed(span)) and rest["day"].lower() in WEEKDAYS
            rest = rest if is_counted else None
        found.append(replace(span, end=rest.end()) if rest else span)
    return found


def _gaps(probe: Probe, tag: str, spans: Sequence[Span]) -> list[str]:
    own = (span for span in spans if span.tag == tag)
    return [probe.source.text[one.end : other.start].strip(" ") for one, other in pairwise(own)]


def _joined(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    found: list[Span] = []
    for span in spans:
        may_continue = found and (
            found[-1].tag == span.tag or (span.tag == UNUSED and probe.sort(found[-1]) is Sort.DATE)
        )
        if may_continue and _are_one(probe, found[-1], span, spans):
            found[-1] = replace(found[-1], end=span.end)
        else:
            found.append(span)
    return found


def _are_one(probe: Probe, first: Span, second: Span, spans: Sequence[Span]) -> bool:
    sort, whole = probe.sort(first), replace(first, end=second.end)
    gap = probe.source.text[first.end : second.start].strip(" ")
    if sort is Sort.TEXT:
        is_name = all(
            word.istitle() and word.isalpha() and folded(word) not in frequent_words()
            for word in gap.split(" ")
        )
        return gap in {"", ":", "-"} or is_name
    if sort is Sort.LIST:  # "sand, silt loam or clay", but not "red green or blue"
        return not gap and any(re.search(r"[^\w ]", each) for each in _gaps(probe, first.tag, spans))
    if sort is Sort.DAYS:  # "on Friday", but not "today tomorrow"
        one, other, both = (LooseDate.of(probe.source.typed(span)) for span in (first, second, whole))
        today = probe.source.chat.calendar.now().date()
        is_one_value = both.is_valid(today) or read_stretch(both.day, today)
        return not gap and bool(is_one_value or not (one.day and other.day))
    if sort not in NAMES:
        return _are_one_value(probe, first, second, gap)
    if gap not in {"", ":", "-", "/", "'s"}:
        return is_in_title(probe, whole)
    return _are_one_name(probe, first, second)


def _are_one_value(probe: Probe, first: Span, second: Span, gap: str) -> bool:
    sort, whole = probe.sort(first), replace(first, end=second.end)
    if sort is Sort.SIGNED_POINTS:  # "half a"
        return not gap and read_number(probe.source.typed(whole)) is not None
    if sort is Sort.WORD:  # "as ada" are not two names
        arg = probe.command.arg(first.tag)
        return bool(arg and arg.takes("anybody")) and _as_one_word(probe, whole).start == second.start
    return gap != "," and bool(probe.values(whole))


def _are_one_name(probe: Probe, first: Span, second: Span) -> bool:
    whole = replace(first, end=second.end)
    is_numbered = (
        re.fullmatch(r"\D+ \d+", probe.source.typed(whole)) and probe.source.typed(second).isdecimal()
    )
    if probe.sort(first) is Sort.ITEM and is_numbered:
        return True  # "project 1" is not the only project, if that has another number
    together, apart = probe.values(whole), (probe.values(first), probe.values(second))
    are_two = all(len(each) == 1 for each in apart) and apart[0] != apart[1]
    repeats = not set(probe.source.typed(first).split()).isdisjoint(probe.source.typed(second).split())
    return len(together) == 1 and not repeats and (not are_two or is_in_title(probe, whole))


def _pieces(probe: Probe, span: Span, separator: re.Pattern[str]) -> list[Span]:
    gaps = separator.finditer(probe.source.text, span.start, span.end)
    edges = [span.start, *(edge for gap in gaps for edge in gap.span()), span.end]
    return [replace(span, start=start, end=end) for start, end in zip(edges[::2], edges[1::2], strict=True)]


def _divided(probe: Probe, span: Span, spans: Sequence[Span]) -> list[Span]:
    """A span for each value of "Ada and Ben"."""
    sort = probe.sort(span)
    if sort is Sort.LIST and "," in _gaps(probe, span.tag, spans):
        is_quoted = probe.source.text[span.start] in _QUOTES
        return [span] if is_quoted else _pieces(probe, span, _CHOICE_SEPARATOR)
    if sort not in NAMES:
        return [span]
    pieces = _pieces(probe, span, _SEPARATOR)
    if sort is Sort.PEOPLE and len(pieces) == 1:
        pieces = _pieces(probe, span, re.compile(r"\s+"))
        names = {user.username: user.display_name for user in probe.source.course.users}
        first_names = {folded(as_spoken(name).partition(" ")[0]) for name in names.values()}
        if not all(folded(probe.source.typed(piece)) in first_names for piece in pieces):
            return [span]
    if not 1 < len(pieces) <= SPANS_MAX:
        return [span]
    if sort is not Sort.ITEM:
        return pieces if not probe.values(span) and any(map(probe.values, pieces)) else [span]
    are_items = all(probe.values(piece) or probe.source.typed(piece).isdecimal() for piece in pieces)
    is_one = is_in_title(probe, span) or set.intersection(*map(probe.values, pieces))
    return pieces if are_items and not is_one else [span]


def _grown(probe: Probe, span: Span, spans: Sequence[Span]) -> Span:
    """With the free words beside it that make a name clear, or belong to a date or a number."""
    sort = probe.sort(span)
    if sort not in {*NAMES, *SCORES, Sort.NUMBER, Sort.DATE}:
        return span
    own = probe.values(span)
    is_noun = sort is Sort.ITEM and folded(probe.source.typed(span)) in KINDS
    if sort in NAMES and len(own) == 1 and not is_noun:
        return span
    for wider in _wider(probe.source.free_text(spans), span, sort):
        values = probe.values(wider)
        if is_noun and has_title_word(probe.source, probe.source.typed(wider)):
            return wider
        if sort not in NAMES:
            if values and values != own and wider.start <= span.start and wider.end >= span.end:
                span, own = wider, values
        elif len(values) == 1 and (values < own or (sort is Sort.ITEM and is_in_title(probe, wider))):
            return wider
    return span


def _wider(free: str, span: Span, sort: Sort | None) -> list[Span]:
    """The span with more words of its clause, the shortest first."""
    word = r"(?:\d+(?:[.:/]\d+)+\w*|\w[\w'’]*)"
    before = re.compile(rf"(?<![\w.:/])({word}) ?$")
    after = re.compile(rf"{',?' * (sort is Sort.DATE)} ?/?({word}|%)")
    starts, ends, earliest = [span.start], [span.end], max(0, span.start - CHARACTERS_MAX)

    def may_add(found: re.Match[str]) -> bool:
        """ "Do" and "so" are also German days, and "a" is the beginning of many names."""
        is_short_word = found[1].isalpha() and found[1].islower() and len(found[1]) < 3
        if sort in NAMES:
            return not is_short_word and (
                found[1].isdecimal() or len(found[1]) == 1 or folded(found[1]) not in frequent_words()
            )
        if _SEPARATOR.fullmatch(f" {found[1].lower()} ") and sort is Sort.DATE:
            return False  # the parser would take "and noon" for the next noon
        return len(found[1]) > 2 or found[1].lower() not in WEEKDAYS

    for _word in range(1 if sort in NAMES else WORDS_ADDED_MAX):
        if (found := after.match(free, ends[-1])) and may_add(found):
            ends.append(found.end())
    if (found := before.search(free, earliest, span.start)) and may_add(found) and found[1].lower() != "in":
        starts.append(found.start())  # "hand it in [two days] later" does not count from now
    return [replace(span, start=start, end=end) for start in starts for end in ends][1:]


def _as_one_word(probe: Probe, span: Span) -> Span:
    """Without a frequent word before a value that cannot have two: "as ada"."""
    arg, typed = probe.command.arg(span.tag), probe.source.typed(span)
    if arg is None or probe.sort(span) is not Sort.WORD or arg.takes(typed):
        return span
    extra, _space, rest = typed.partition(" ")
    is_name = rest[:1].isalpha() and arg.takes(rest)
    may_go = is_name and extra in frequent_words() and extra not in _MEANINGFUL
    return replace(span, start=span.end - len(rest)) if may_go else span
