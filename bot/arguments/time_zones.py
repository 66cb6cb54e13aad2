"""The names of time zones."""

import difflib
import re
from functools import cache
from zoneinfo import available_timezones

from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.phrases import shorten
from documents.language.words import words_of

_OFFSET = re.compile(r"(?:utc|gmt)?([+-])(\d{1,2})(?::?([0-5]\d))?", re.IGNORECASE)
_EASTMOST, _WESTMOST = 14, -12
_BETWEEN_HOURS = {
    "-9:30": "Pacific/Marquesas",
    "+4:30": "Asia/Kabul",
    "+5:30": "Asia/Kolkata",
    "+5:45": "Asia/Kathmandu",
    "+6:30": "Asia/Yangon",
    "+8:45": "Australia/Eucla",
    "+9:30": "Australia/Darwin",
}
_USUAL_NAMES = {
    "America/Los_Angeles": words_of(
        "pacific pt pst pdt west_coast california washington_state oregon nevada "
        "san_francisco san_diego berkeley stanford irvine seattle"
    ),
    "America/Denver": words_of(
        "mountain mt mst mdt colorado utah montana wyoming new_mexico boulder salt_lake_city"
    ),
    "America/Phoenix": words_of("arizona"),
    "America/Chicago": words_of(
        "central ct cst cdt texas illinois wisconsin minnesota iowa missouri oklahoma alabama "
        "louisiana austin dallas houston madison minneapolis st_louis nashville new_orleans"
    ),
    "America/New_York": words_of(
        "eastern et est edt east_coast massachusetts pennsylvania new_jersey maryland "
        "virginia north_carolina ohio michigan florida nyc dc washington_dc boston philadelphia pittsburgh "
        "baltimore atlanta miami ann_arbor ithaca princeton"
    ),
    "America/Toronto": words_of("ontario quebec ottawa montreal"),
    "America/Edmonton": words_of("alberta calgary"),
    "America/Vancouver": words_of("british_columbia"),
    "America/Halifax": words_of("atlantic"),
    "America/Anchorage": words_of("alaska"),
    "Pacific/Honolulu": words_of("hawaii"),
    "Europe/London": words_of(
        "uk british bst england scotland wales edinburgh glasgow manchester oxford leeds"
    ),
    "Europe/Berlin": words_of(
        "central_european cest german deutsche deutscher mitteleuropäischer mez mesz munich "
        "münchen hamburg frankfurt köln"
    ),
    "Asia/Kolkata": words_of("delhi new_delhi mumbai bangalore chennai"),
    "Asia/Shanghai": words_of("china beijing"),
    "Australia/Sydney": words_of("australian_eastern aest aedt"),
    "Pacific/Auckland": words_of("new_zealand wellington"),
}
"""With large places that no zone is named after. The tz database has EST and MST too, but without
the summer time that people expect."""
_AROUND_NAME = re.compile(r"^us_|(?:_standard|_daylight)?_(?:time|zeit)(?:_?zone)?$")


def zone_named(word: str) -> str:
    """Reads a name of the tz database, or a usual one such as "Pacific time". Raises BadValue."""
    name = bare_name(word)
    usual = (zone for zone, names in _USUAL_NAMES.items() if name in names)
    if zone := next(usual, None) or _zones().get(name):
        return zone
    raise BadValue(_not_a_zone(word, _key(word)))


def zone_or_city(word: str) -> str:
    """Like `zone_named`, but also reads a city that only one zone is named after."""
    wanted = _key(word)
    zones = [] if wanted in _zones() or _OFFSET.fullmatch(wanted) else _of_city(wanted)
    return _zones()[zones[0]] if len(zones) == 1 else zone_named(word)


def bare_name(words: str) -> str:
    """ "new_york" for "New York time"."""
    return _AROUND_NAME.sub("", _key(words))


def _key(word: str) -> str:
    return word.strip().replace(" ", "_").lower()


def _of_city(wanted: str) -> list[str]:
    return [name for name in _zones() if name.rpartition("/")[2] == wanted]


def _zone_at(offset: re.Match[str]) -> str:
    """The name of a time zone with this offset all year; empty if there is none."""
    sign, hours, minutes = offset[1], int(offset[2]), offset[3] or "00"
    if minutes != "00":
        return _BETWEEN_HOURS.get(f"{sign}{hours}:{minutes}", "")
    east = int(f"{sign}{hours}")
    # The tz database counts these westwards, as POSIX does: Etc/GMT-1 is an hour ahead of UTC.
    return f"Etc/GMT{-east:+}" if _WESTMOST <= east <= _EASTMOST else ""


@cache
def _zones() -> dict[str, str]:
    """Time zones by lower-case name, without the machine's own "localtime". Cached, because they are hundreds
    of files."""
    return {name.lower(): name for name in available_timezones() - {"localtime"}}


def _not_a_zone(word: str, wanted: str) -> str:
    """Returns the error, with suggestions. `wanted` is the word in the form of the keys of `_zones`."""
    offset, known = _OFFSET.fullmatch(wanted), _zones()
    if offset and (zone := _zone_at(offset)):
        return _(
            "For “{word}”, use {zone}. A city such as Europe/Berlin also has daylight saving time.",
            word=shorten(word),
            zone=zone,
        )
    closest = _of_city(wanted) or difflib.get_close_matches(wanted, known, n=3)
    if closest and not offset:
        near = ", ".join(sorted(known[name] for name in closest))
        return _("There is no time zone “{word}”. Did you mean {near}?", word=shorten(word), near=near)
    return _("There is no time zone “{word}”. Use a name such as Europe/Berlin.", word=shorten(word))
