"""Chooses the reader of an argument from its declaration."""

from collections.abc import Mapping
from dataclasses import replace

from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.understanding.tags import Span
from bot.understanding.values import (
    conditions,
    dates,
    items,
    numbers,
    penalties,
    people,
    tables,
    texts,
    weeks,
    zones,
)
from bot.understanding.values.catalog import LETTERS

SAME, REMOVE = "same", "remove"
"""Parts of any argument, in a correction: the value is for the like one that was given, or it is dropped."""


_CONDITIONS = " ".join(arg.name for arg in people.SELECTING)
READERS: Mapping[Sort, Reader] = {
    Sort.ITEM: Reader(
        items.read_item_or_default,
        " ".join(("position", *items.DESCRIPTIONS)),
        "that other latest next all",
        subtracts=True,
    ),
    Sort.WEEK: Reader(weeks.read_weeks, "", "that latest next all"),
    Sort.PEOPLE: Reader(
        people.read_people, f"position more {_CONDITIONS}", "that other all me", subtracts=True
    ),
    Sort.SECTION: Reader(people.read_sections, "more", "that other all me", subtracts=True),
    Sort.SEARCH: Reader(people.read_search, "position", "that other me"),
    Sort.NEW_NAME: Reader(people.read_new_name, "username first last"),
    Sort.TOPIC: Reader(weeks.read_topic),
    Sort.TERM: Reader(weeks.read_term, "position", "latest"),
    Sort.TEXT: Reader(texts.read_text, " ".join(("more", "number", "position", *items.DESCRIPTIONS))),
    Sort.WORD: Reader(texts.read_word, "word"),
    Sort.LIST: Reader(texts.read_list, "more remove word range"),
    Sort.NUMBER: Reader(numbers.read_count, "more less over since student", "latest", add=numbers.add_amount),
    Sort.OFFERED: Reader(texts.read_offered, "", "that"),
    Sort.LIMIT: Reader(conditions.read_limit, "word letter"),
    Sort.SCORE: Reader(conditions.read_supposed_score, "word"),
    Sort.WORK_STATE: Reader(conditions.read_state, "", "missing"),
    Sort.RANGE: Reader(numbers.read_range),
    Sort.FACTOR: Reader(numbers.read_factor, "extra"),
    Sort.GRADE: Reader(numbers.read_grade),
    Sort.SCALE: Reader(texts.read_word),
    Sort.SIGNED_POINTS: Reader(numbers.read_signed_points, "more less sign"),
    Sort.DATE: Reader(dates.read_date, "direction more after word", "latest", add=dates.add_seconds),
    Sort.DAYS: Reader(dates.read_days),
    Sort.TIME: Reader(dates.read_time_of_day),
    Sort.HOURS: Reader(dates.read_hours, "from until"),
    Sort.ZONE: Reader(zones.read_zone),
    Sort.PENALTY: Reader(penalties.read_penalty, "percent credit per after within until cap grace"),
    Sort.NAMED_NUMBERS: Reader(tables.read_named_numbers, "name number", subtracts=True),
    Sort.COLUMNS: Reader(tables.read_columns, "student username name section assignment"),
}
TARGETS = (Sort.ITEM, Sort.WEEK, Sort.PEOPLE, Sort.SECTION)
"""What a command acts on. They are read first, in this order, because other values depend on them."""


def reader_of(meaning: Meaning) -> Reader:
    own = meaning.reader or READERS[meaning.sort]
    return own if own.parts or meaning.sort not in READERS else replace(READERS[meaning.sort], read=own.read)


def reads(reader: Reader, span: Span) -> bool:
    return span.part.partition(".")[0] in {"", SAME, REMOVE, *reader.parts.split()}


def meaning_of(arg: Arg) -> Meaning:
    if declared := arg.declared_meaning:
        return declared
    # The parser is asked, so that one which wraps `item_id` need not repeat its letters.
    letters = "".join(letter for letter in LETTERS if arg.takes(f"{letter}1"))
    if letters not in {"", LETTERS}:
        return Meaning(Sort.ITEM, letters=letters)
    return Meaning(Sort.TEXT if arg.kind is Kind.TEXT or arg.takes("any words") else Sort.WORD)
