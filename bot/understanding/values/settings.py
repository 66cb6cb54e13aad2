"""The values of /settings."""

from __future__ import annotations

import re
from functools import cache
from zoneinfo import available_timezones

from bot.commands.chat.settings import TOPIC_NAMES, TOPIC_OF
from bot.understanding.mentions import Kind
from bot.understanding.values.source import Source, value
from protos.shared.words import folded, words_of

_CONTINENTS = ("Africa/", "America/", "Asia/", "Europe/")
"""Other regions have zones that are ordinary words, such as Australia/North and Indian/Christmas."""


def _times_of_day(source: Source) -> list[str]:
    times = {each.start: each.value for each in source.mentions(Kind.TIME)}
    for at, word in enumerate(source.sentence.words):
        if at not in times and re.fullmatch(r"\d\d?(:\d\d)?(-\d\d?(:\d\d)?)?", word.text, re.ASCII):
            times[at] = word.text
    source.take(*source.mentions(Kind.TIME))
    for at in times:
        source.take_words(at, at + 1)
    return [each for at in sorted(times) for each in times[at].split("-")]


@value
def find_time(source: Source) -> str:
    return next(iter(_times_of_day(source)), "18:00")


@value
def find_hours(source: Source) -> str:
    """Returns quiet hours. They begin at 22:00 and end at 7:00 unless the sentence has other times."""
    times = _times_of_day(source)
    if len(times) == 1:
        times = ["22:00", *times] if source.says(words_of("before until till vor bis")) else [*times, "07:00"]
    begin, end = times[:2] or ("22:00", "07:00")
    # "From 11 to 8" begins in the evening.
    return f"{int(begin) + 12 if begin in {'8', '9', '10', '11'} else begin}-{end}"


@value
def find_topics(source: Source) -> str:
    """Returns the topics to mute: those that the sentence names, and those that are muted already."""
    said = {word.text.removesuffix("s") for word in source.sentence.words}
    named = {topic for word, topic in TOPIC_OF.items() if folded(word).removesuffix("s") in said}
    muted = {*named, *source.chat.settings.muted}
    return ",".join(str(name) for topic, name in TOPIC_NAMES.items() if topic in muted) if named else "all"


@value
def find_zone(source: Source) -> str:
    found = re.search(r"\b\w+/\w+", source.sentence.text)
    return found[0] if found else zone_of_city(source) or " ".join(source.unknown_words())


def zone_of_city(source: Source) -> str:
    """Returns nothing if the sentence names several."""
    words, zones = [word.text for word in source.sentence.words], _zones_by_city()
    spans = ((at, end) for at in range(len(words)) for end in range(at + 1, min(at + 3, len(words)) + 1))
    found = {zones[city]: span for span in spans if (city := "_".join(words[slice(*span)])) in zones}
    if len(found) != 1:
        return ""
    zone, span = found.popitem()
    source.take_words(*span)
    return zone


@cache
def _zones_by_city() -> dict[str, str]:
    names = sorted(name for name in available_timezones() if name.startswith(_CONTINENTS))
    return {name.rpartition("/")[2].lower(): name for name in names}
