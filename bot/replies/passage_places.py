"""Where a passage is in its file. The nodes say it in English: "page 2", "slide 4", "second 70"."""

from bot.core.i18n import _


def place_words(place: str) -> str:
    """The place in the user's language. The time of an announcement is not translated. A reader cannot count
    sections: they have only their heading."""
    unit, _space, number = place.partition(" ")
    if unit == "second" and number.isdecimal():
        return _("at {position}", position=_playing_time(int(number)))
    by_unit = {
        "section": "",
        "page": _("page {number}", number=number),
        "slide": _("slide {number}", number=number),
        "minute": _("minute {number}", number=number),
        "lines": _("lines {numbers}", numbers=number),
    }
    return by_unit.get(unit, place)


def page_of(place: str) -> int | None:
    """The number of the page or slide; None for any other place."""
    return _number(place, "page") or _number(place, "slide")


def second_of(place: str) -> int | None:
    """The position in a recording; None for any other place."""
    if minute := _number(place, "minute"):
        return 60 * (minute - 1)
    return _number(place, "second")


def _number(place: str, unit: str) -> int | None:
    named, _space, number = place.partition(" ")
    return int(number) if named == unit and number.isdecimal() else None


def _playing_time(seconds: int) -> str:
    minutes, seconds = divmod(seconds, 60)
    hours, minutes = divmod(minutes, 60)
    return f"{hours}:{minutes:02}:{seconds:02}" if hours else f"{minutes}:{seconds:02}"
