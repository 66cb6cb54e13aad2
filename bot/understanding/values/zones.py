"""A time zone, as a name, an offset, a city or a country."""

import re
from datetime import datetime, timedelta
from functools import cache
from zoneinfo import ZoneInfo, available_timezones

from babel import Locale
from babel.core import get_global

from bot.arguments.time_zones import bare_name
from bot.understanding.values.names import names_like
from bot.understanding.values.slot import Slot


@cache
def _cities() -> dict[str, str]:
    """By time zone. Several zones can end in one name."""
    return {name: name.rpartition("/")[2] for name in sorted(available_timezones()) if "/" in name}


@cache
def _countries() -> dict[str, list[str]]:
    """The zones, by the English and the German name."""
    names = (each for language in ("en", "de") for each in Locale(language).territories.items())
    return {bare_name(name): get_global("territory_zones").get(code, []) for code, name in names}


def _clock_of(zone: str, now: datetime) -> tuple[timedelta | None, ...]:
    """Its offsets in the coming year."""
    return tuple((now + timedelta(days)).astimezone(ZoneInfo(zone)).utcoffset() for days in range(366))


def _zone_of(slot: Slot, typed: str) -> str:
    """If the zones of one name have different clocks, the command lists them and asks."""
    if offset := re.fullmatch(r"(?:UTC|GMT) ?([+-]\d\d?)(?::00)?", typed.upper()):
        return f"Etc/GMT{-int(offset[1]):+}"  # these names have the opposite sign
    name, now = bare_name(typed), slot.chat.calendar.now()
    if slot.arg.takes(typed) or len(name) < 4:
        return typed
    if zones := [zone for zone in _countries().get(name, ()) if zone in _cities()]:
        return min(zones) if len({_clock_of(zone, now) for zone in zones}) == 1 else typed
    cities = {zone: city for zone, city in _cities().items() if city[0].lower() == name[0]}
    found = names_like(name.replace("_", " "), cities)
    if len({cities[zone] for zone in found}) != 1:
        return typed
    return max(found) if len({_clock_of(zone, now) for zone in found}) == 1 else cities[found[0]]


async def read_zone(slot: Slot) -> list[str]:
    """Takes the first name that is known, as in "Tempe, Arizona". Other places are shown as unused."""
    said = {
        span: [_zone_of(slot, part.strip()) for part in slot.word(span).split(",") if part.strip()]
        for span in slot.take("")
    }
    zones = [zone for each in said.values() for zone in each]
    chosen = [*filter(slot.arg.takes, zones), *zones][:1]
    slot.give_up(span for span, each in said.items() if set(each).isdisjoint(chosen))
    return chosen
