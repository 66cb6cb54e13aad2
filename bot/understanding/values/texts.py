"""Texts, which stay as they were typed, and short words that a parser checks."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.core.date_reader import WEEKDAYS
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.understanding.tags import NEW, OLD, ORDER
from bot.understanding.values.catalog import entries
from bot.understanding.values.items import DESCRIPTIONS, read_items
from bot.understanding.values.names import names_like, texts_about
from bot.understanding.values.number_words import in_figures, read_number, written
from bot.understanding.values.numbers import SHARES
from bot.understanding.values.orders import end_of_order, may_close_order
from bot.understanding.values.slot import Job, Slot
from bot.understanding.wording import example_words
from documents.language.words import NEGATIONS, split

_QUOTED = re.compile(r"""["“„]([^"“„”]+)["“”]|'([^']+)'""")
_SHAPES = (
    r"\d\d?(?::\d\d)? ?(?:[ap]m|uhr)|\d\d?:\d\d|noon|midnight",
    "|".join(("today", "tomorrow", "heute", "morgen", *(day for day in WEEKDAYS if len(day) > 3))),
)


def _unquoted(text: str) -> str:
    quoted = _QUOTED.fullmatch(text)
    return quoted[1] or quoted[2] if quoted else text


def message_of(job: Job) -> str:
    """The request without the order at its beginning and its end. Values within an order belong to it."""
    text = job.source.text
    place = job.source.place or range(len(text))
    start, end = place.start, place.stop
    orders = job.tagged(ORDER)
    values = {at for span in job.spans for at in range(span.start, span.end)}

    def free_words(first: int, last: int) -> int:
        return len(re.findall(r"\w+", "".join(text[at] for at in range(first, last) if at not in values)))

    def is_needed(first: int, last: int) -> bool:
        free = (word.text for word in split(text[first:last]) if first + word.start not in values)
        return any(
            word in NEGATIONS or word.isdecimal() or word not in example_words()
            for word in free
            if word.isalnum()
        )

    for span in orders:
        if is_needed(start, span.start):
            break
        if free_words(start, span.start) < min(3, max(1, free_words(span.end, end))):
            start = span.end
    orders_at_end = [span for span in orders if span.start >= start]
    start = place.start + end_of_order(text[place.start : start])
    for span in reversed(orders_at_end):
        is_order = start == place.start or may_close_order(job.source.typed(span))
        if is_order and free_words(span.end, end) < 3 and not is_needed(span.end, end):
            end = span.start
    message = text[start:end].strip()
    if start > place.start:
        message = re.sub(r"^(?:[:,.?!]|[-–—](?=\s))\s*", "", message)
    return _unquoted(message.rstrip(", ")) if orders else message


async def read_text(slot: Slot) -> list[str]:
    if slot.has("position", *DESCRIPTIONS) and slot.subject:
        # It describes a second item, such as the thread to merge with.
        return await read_items(replace(slot, meaning=Meaning(Sort.ITEM, letters=slot.subject[0])))
    spans = slot.take("")
    pieces = [_unquoted(slot.word(span)) for span in spans]
    if slot.arg.kind is not Kind.TEXT and len(set(pieces)) > 1:
        return pieces
    text = " ".join(dict.fromkeys(pieces))
    if len(spans) > 1 and not any(
        spans[0].end <= other.start < spans[-1].start for other in slot.job.spans if other not in spans
    ):
        text = slot.job.source.text[spans[0].start : spans[-1].end]
    if more := slot.words("more", "number"):
        text = text or slot.row.get(slot.arg.name) or await _present_text(slot)
        if slot.meaning.letters and not text:
            return slot.give_up()
        separator = "\n" if slot.has("more") and slot.arg.kind is Kind.TEXT else " "
        text = separator.join([text, *(_unquoted(each) for each in more if each not in text)]).strip()
    return [text]


async def _present_text(slot: Slot) -> str:
    own = [entry.text for entry in await entries(slot, slot.meaning.letters) if entry.id == slot.subject]
    return await slot.current() or "".join(own)


async def edited_text(slot: Slot) -> str:
    """The text with the `new` words in the place of the `old` ones. Empty if that place is not certain."""
    olds, news = ([_unquoted(slot.typed(span)) for span in slot.job.tagged(tag)] for tag in (OLD, NEW))
    news = news if olds else [part for new in news for part in _day_and_time(new)]
    text = await _present_text(slot)
    if not text and slot.meaning.sort is Sort.TEXT and slot.meaning.separator and len(olds) == 1 >= len(news):
        return slot.meaning.separator.join((olds[0], "".join(news))).strip()
    patterns = [*map(re.escape, olds)] or [*map(_shape_of, news)]
    if news and len(news) != len(patterns):
        return ""
    for pattern, new in zip(patterns, news or [""] * len(patterns), strict=True):
        pieces = re.split(rf"(?<!\w)(?:{pattern})(?!\w){'' if new else ' ?'}", text, flags=re.IGNORECASE)
        if len(pieces) < 2 or (len(pieces) > 2 and not olds):
            return ""
        text = new.join(pieces)
    return text.strip()


def _day_and_time(new: str) -> Sequence[str]:
    """In "I meant Thursday at 2pm", each replaces its like in the text."""
    time, day = _SHAPES
    found = re.fullmatch(rf"({day}),? (?:at |um )?({time})", new, re.IGNORECASE)
    return found.groups() if found else [new]


def _shape_of(new: str) -> str:
    """A pattern for the words that these replace: a time, a day, or the same words with another number."""
    numbered = re.sub(r"\w*\d\w*", lambda _found: r"\w*\d\w*", re.escape(new))
    return next((shape for shape in _SHAPES if re.fullmatch(shape, new, re.IGNORECASE)), numbered)


def _accepted(slot: Slot, typed: str) -> str:
    number = read_number(typed)
    labels = {word: f"{word} {label}" for word, label in slot.arg.declared_input.choices}
    choices = names_like(typed, labels)
    forms = [typed, in_figures(typed), SHARES.get(typed, ""), "" if number is None else written(number)]
    return next(filter(slot.arg.takes, filter(None, forms)), choices[0] if len(choices) == 1 else typed)


async def read_word(slot: Slot) -> list[str]:
    words = list(dict.fromkeys(_accepted(slot, word) for word in slot.words("", "word")))
    is_contradiction = (
        len(words) > 1 and slot.arg.kind in {Kind.CHOICE, Kind.SWITCH} and not slot.job.command.aside
    )
    return slot.give_up() if is_contradiction else words


async def read_offered(slot: Slot) -> list[str]:
    choices = await slot.arg.choices(slot.chat, slot.job.values(slot.row)) if slot.arg.choices else []
    labels, typed = {each.label: each.label for each in choices}, slot.one()
    if typed == "that":
        shown = [each.label for each in choices if each.value in slot.recent.items]
        return shown if len(shown) == 1 else [slot.earlier]
    found = names_like(typed, labels) or texts_about(typed, labels)
    return found if len(found) == 1 else [typed]


async def read_list(slot: Slot) -> list[str]:
    """Choices join the present ones. Other words replace them, unless they are marked as a change."""
    separator, added = slot.meaning.separator, [*map(_unquoted, slot.words("", "more", "word"))]
    if len(ends := re.findall(r"\b\d\d?\b", in_figures(slot.one("range")))) == 2:
        added += map(str, range(int(ends[0]), int(ends[1]) + 1))
    else:
        slot.give_up(slot.take("range"))
    removed = slot.words("remove")
    if not any(span.fixed for span in slot.spans):
        removed += map(slot.typed, slot.job.tagged(OLD))
    keeps = removed or slot.has("more") or all(span.fixed for span in slot.spans)
    start = await slot.current() if keeps else ""
    for whole in {"all", slot.arg.none_word}.intersection(span.fixed for span in slot.spans):
        start, added = whole, [each for each in added if each != whole]
        if not (added or removed):
            return [whole]
    parsed = slot.arg.parse(start) if start and slot.arg.takes(start) else start
    members = [
        each.strip() for each in (parsed.split(separator.strip(" ")) if isinstance(parsed, str) else parsed)
    ]
    gone = {each for word in removed for each in names_like(word, {name: name for name in members})}
    kept = [each for each in members if each and each not in gone]
    return [separator.join(dict.fromkeys([*kept, *added])) or slot.arg.none_word]
