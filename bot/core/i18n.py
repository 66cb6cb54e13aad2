"""Translations: texts are English in the code, and looked up in `bot/locale/` when they are shown.

`_()` and `ngettext()` translate at once. `N_()` marks a text that is defined before anybody reads it, such as
a command's summary; `str()` translates it. Language and time zone are those of the chat whose message or
notification is being handled; tasks started meanwhile inherit them.
"""

import gettext
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from contextvars import ContextVar
from datetime import datetime
from functools import cache
from io import BytesIO
from math import ceil
from pathlib import Path
from zoneinfo import ZoneInfo

from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po

from bot.core.context import using
from bot.core.sentences import filled

DOMAIN = "homeroom"
LOCALE = Path(__file__).parents[1] / "locale"

ENGLISH = "en"
LANGUAGES = {ENGLISH: "English", "de": "Deutsch"}
"""The name of each language in that language, by its tag."""

_language: ContextVar[str] = ContextVar("language", default=ENGLISH)
_time_zone: ContextVar[tuple[str, bool]] = ContextVar("time_zone", default=("", False))


class LazyText:
    """A text that `str()` translates; `values` fill its placeholders."""

    __slots__ = ("_values", "message")

    def __init__(self, message: str, **values: object) -> None:
        self.message = message
        """The English text, placeholders included."""
        self._values = values

    def __str__(self) -> str:
        return self.with_times(_in_figures)

    def with_times(self, shown: Callable[[datetime], str]) -> str:
        """The translation, with `shown(time)` for each time among the values."""
        times = {name: shown(value) for name, value in self._values.items() if isinstance(value, datetime)}
        return _(self.message, **(self._values | times))

    def with_values(self, **values: object) -> LazyText:
        return LazyText(self.message, **(self._values | values))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, LazyText) and (self.message, self._values) == (other.message, other._values)

    def __hash__(self) -> int:
        return hash(self.message)

    def __repr__(self) -> str:
        return f"N_({self.message!r})"


N_ = LazyText
AnyText = str | LazyText


def _(message: str, **values: object) -> str:
    """The translation of `message`, its placeholders filled."""
    return filled(translation(message), values)


def translation(message: str) -> str:
    """The translation of `message`, with its placeholders."""
    return _catalog(_language.get()).gettext(message)


def ngettext(singular: str, plural: str, count: float, **values: object) -> str:
    """The form that fits `count`, which is also the value of the placeholder `{count}`. A fraction takes the
    plural."""
    whole = int(count)
    form, shown = (whole, whole) if whole == count else (2, decimal(str(count)))
    return filled(_catalog(_language.get()).ngettext(singular, plural, form), values | {"count": shown})


def unless_zero(singular: str, plural: str, count: int, **values: object) -> list[str]:
    """A line as from `ngettext`, or none if there is nothing to count."""
    return [ngettext(singular, plural, count, **values)] if count else []


def current_language() -> str:
    return _language.get()


def set_language(*wanted: str) -> None:
    """Chooses the first supported language of the `wanted` ones, or English.

    Tags are IETF's: "de-AT" is served in "de". An empty tag is skipped.
    """
    _language.set(_first_supported(wanted))


def using_language(*wanted: str) -> AbstractContextManager[None]:
    return using(_language, _first_supported(wanted))


def set_time_zone(name: str, *, knows_browser: bool = False) -> None:
    """`name` is one of the tz database; empty for the default. `knows_browser`: the chat's page has named
    its zone, which need not be this one."""
    _time_zone.set((name, knows_browser))


def using_time_zone(name: str, *, knows_browser: bool = False) -> AbstractContextManager[None]:
    return using(_time_zone, (name, knows_browser))


def knows_browser_zone() -> bool:
    return _time_zone.get()[1]


def time_zone(default: ZoneInfo) -> ZoneInfo:
    name = _time_zone.get()[0]
    return ZoneInfo(name) if name else default


def _in_figures(moment: datetime) -> str:
    """In UTC, as the nodes write it. A browser has only its own clock."""
    if knows_browser_zone():
        with suppress(OverflowError):
            return f"{moment.astimezone(time_zone(ZoneInfo('UTC'))):%Y-%m-%d %H:%M %Z}"
    return f"{moment:%Y-%m-%d %H:%M UTC}"


class LazyTimeZone:
    """The name of the time zone, as a value of a LazyText."""

    def __init__(self, zone: Callable[[], ZoneInfo]) -> None:
        self._zone = zone

    def __str__(self) -> str:
        return self._zone().key


def decimal(number: str) -> str:
    """`number` with the decimal mark of the language."""
    return number.replace(".", _("."))


def percentage(number: int | str) -> str:
    """ "40%", or "40 %" in German."""
    return _("{number}%", number=number)


def megabytes(size: int) -> str:
    """20 * 1024 * 1024 bytes are "20 MB"."""
    if size >= 1024**3:
        return f"{decimal(f'{size / 1024**3:.4g}')} GB"
    return f"{decimal(f'{size / 1024 / 1024:.4g}')} MB"


def duration(seconds: float) -> str:
    """Formats a duration, rounded up, such as "40 s" or "3 min"."""
    if seconds <= 90:
        return _("{count} s", count=max(1, ceil(seconds)))
    return _("{count} min", count=ceil(seconds / 60))


def words_in_all_languages(text: LazyText) -> frozenset[str]:
    """The words of all translations in lower case, for words that may be typed in any language."""
    found: set[str] = set()
    for language in LANGUAGES:
        with using_language(language):
            found.update(str(text).lower().split())
    return frozenset(found)


def _first_supported(wanted: tuple[str, ...]) -> str:
    languages = (tag.replace("_", "-").partition("-")[0].lower() for tag in wanted)
    return next((language for language in languages if language in LANGUAGES), ENGLISH)


@cache
def _catalog(language: str) -> gettext.NullTranslations:
    """Compiles the catalog on first use, so that the repository needs no binary copy of it."""
    if language == ENGLISH:
        return gettext.NullTranslations()
    compiled = BytesIO()
    with (LOCALE / language / "LC_MESSAGES" / f"{DOMAIN}.po").open("rb") as source:
        write_mo(compiled, read_po(source))
    compiled.seek(0)
    return gettext.GNUTranslations(compiled)
