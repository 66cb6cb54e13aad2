"""The chat's calendar, which reads and formats dates in the user's time zone and language."""

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime, time, timedelta
from zoneinfo import ZoneInfo

from babel.dates import get_day_names, get_month_names

from bot.core.bad_values import BadValue
from bot.core.blocks import When
from bot.core.date_reader import BEGINNING_OF_DAY, END_OF_DAY, MORNING, read_moment, zone_name
from bot.core.i18n import _, current_language, knows_browser_zone, ngettext, time_zone
from bot.core.sentences import counting_down, joined

_HALF_A_YEAR = timedelta(days=183)
_NEAR = timedelta(days=150)
_WRITTEN = re.compile(r"(\d{4}-\d\d-\d\d \d\d:\d\d) UTC")


def elapsed(start: datetime, end: datetime) -> timedelta:
    """The difference of two times as people read them, without seconds."""
    return end.replace(second=0, microsecond=0) - start.replace(second=0, microsecond=0)


@dataclass(frozen=True, slots=True)
class Calendar:
    """Reads and formats dates in the time zone of the chat. `now` returns aware times."""

    now: Callable[[], datetime]
    configured_zone: ZoneInfo
    """That of cluster.toml."""
    stored_zone: Callable[[], ZoneInfo | None] = lambda: None
    """Returns the zone that staff have set for the course, if any."""

    @property
    def course_zone(self) -> ZoneInfo:
        return self.stored_zone() or self.configured_zone

    @property
    def zone(self) -> ZoneInfo:
        """The time zone of the chat, by default that of the course."""
        return time_zone(self.course_zone)

    def is_past(self, date: datetime) -> bool:
        """For the wording of a date that somebody proposes. The state of an assignment comes from a node."""
        return elapsed(date, self.now()) > timedelta()

    def parse(self, words: str) -> datetime:
        """Reads a date and time in the forms of `date_reader/`. The default time is 23:59.

        Returns UTC. Raises BadValue for an invalid or past date.
        """
        return self._future(self.parse_any(words))

    def parse_any(self, words: str) -> datetime:
        """Like `parse`, but accepts past dates."""
        return self._parse(words, END_OF_DAY, _("Use 30 nov 18:00, fri 18:00 or +7d."), back=False)

    def parse_opening(self, words: str) -> datetime:
        """Like `parse`, for the time at which something opens or is published: the default time is 8:00."""
        return self._future(self.parse_any_opening(words))

    def parse_any_opening(self, words: str) -> datetime:
        """Like `parse_opening`, but accepts past dates."""
        examples = _("Use 30 nov 18:00, fri 18:00 or +7d.")
        moment = self._parse(words, MORNING, examples, back=False)
        if moment - self.parse_any(words) > _HALF_A_YEAR:  # today's date, after the morning
            return self._parse(words, MORNING, examples, back=True)
        return moment

    def parse_since(self, words: str) -> datetime:
        """Reads the start of a period: fri is the last one, -7d is a week ago, and the default time is 0:00.
        Raises BadValue for an invalid or future date."""
        moment = self._parse(words, BEGINNING_OF_DAY, _("Use 2026-11-30 18:00, fri 18:00 or -7d."), back=True)
        if moment > self.now():
            raise BadValue(_("{when} is in the future.", when=self.absolute(moment)))
        return moment

    def parse_nearby(self, words: str) -> datetime:
        """Like `parse_since`, but it can be in the future: "next fri", or a day that is nearer ahead."""
        examples = _("Use today, mon, next thu or 30 nov.")
        moment = self._parse(words, BEGINNING_OF_DAY, examples, back=True)
        if self.now() - moment > _HALF_A_YEAR:
            with suppress(BadValue):
                return self._parse(words, BEGINNING_OF_DAY, examples, back=False)
        return moment

    def parse_past(self, words: str) -> datetime:
        """Like `parse_since`, but a day without a time means its end, and today means now."""
        self.parse_since(words)
        return min(self.now(), self._parse(words, END_OF_DAY, "", back=True))

    def canonical(self, moment: datetime) -> str:
        """A text that the parsers read as this minute, whenever they run. An hour is repeated when summer
        time ends, and its second run names the zone."""
        local = self._local(moment)
        return self.on_clock(moment) + (f" {zone_name(local, self.zone)}" if local.fold else "")

    def on_clock(self, moment: datetime) -> str:
        """ "2026-11-06 18:00", in the chat's time zone."""
        return self._local(moment).replace(tzinfo=None).isoformat(" ", "minutes")

    def in_utc(self, moment: datetime) -> str:
        """Returns a text that the parsers read as this minute in every time zone."""
        return f"{moment.astimezone(UTC):%Y-%m-%d %H:%M} UTC"

    def absolute(self, moment: datetime) -> str:
        """ "Fri 6 Nov 2026 18:00 IST"."""
        local, language = self._local(moment), current_language()
        return _(
            "{weekday} {day} {month} {year} {time} {zone}",
            weekday=get_day_names("abbreviated", "stand-alone", language)[local.weekday()],
            day=local.day,
            month=get_month_names("abbreviated", locale=language)[local.month],
            year=local.year,
            time=f"{local:%H:%M}",
            zone=zone_name(local, self.zone),
        )

    def day(self, moment: datetime, word: str = "") -> When:
        """ "6 Nov" behind the word, for a row of a list. It has the year if that is not near."""
        local = self._local(moment)
        month = get_month_names("abbreviated", locale=current_language())[local.month]
        year = local.year if abs(moment - self.now()) > _NEAR else ""
        return When(f"{word} {_('{day} {month}', day=local.day, month=month)} {year}".strip())

    def weekday_and_day(self, moment: datetime) -> str:
        """ "Fri 6 Nov"."""
        weekday = get_day_names("abbreviated", "stand-alone", current_language())[
            self._local(moment).weekday()
        ]
        return self.day(moment, weekday).words

    def when(self, moment: datetime, word: str = "") -> When:
        """ "Fri 6 Nov 18:00" behind the word, for a row of a list. A history keeps it, so it is never
        "tomorrow"."""
        local = self._local(moment)
        words = f"{word} {self.weekday_and_day(moment)} {local:%H:%M}".strip()
        return When(words, zone_name(local, self.zone), self.zone.key)

    def when_due(self, moment: datetime, word: str = "") -> When:
        """Like `when`, with the course's time."""
        return replace(self.when(moment, word), course_time=self._course_time(moment))

    def deadline(self, moment: datetime) -> str:
        """ "Fri 6 Nov 2026 18:00 IST (course time: Fri 13:30)"."""
        return _with_remarks(self.absolute(moment), self._course_time(moment))

    def _course_time(self, moment: datetime) -> str:
        """Empty unless the chat is in a browser whose clock differs from the course's at that moment."""
        there = self._local(moment, self.course_zone)
        if not knows_browser_zone() or there.utcoffset() == self._local(moment).utcoffset():
            return ""
        weekday = get_day_names("abbreviated", "stand-alone", current_language())[there.weekday()]
        return _("course time: {time}", time=f"{weekday} {there:%H:%M}")

    def relative(self, moment: datetime) -> str:
        """ "in 3 days", "2 hours ago"."""
        seconds = (moment - self.now()).total_seconds()
        minutes = int(abs(seconds) // 60)
        return _ago(minutes) if seconds <= 0 else _ahead(minutes)

    def due(self, moment: datetime) -> str:
        return _with_remarks(self.time_left(moment), self.absolute(moment), self._course_time(moment))

    def until(self, moment: datetime) -> str:
        """ "Fri 6 Nov 2026 18:00 IST (in 3 days)"."""
        return _with_remarks(self.absolute(moment), self.time_left(moment), self._course_time(moment))

    def time_left(self, deadline: datetime) -> str:
        """Like `relative`, but a deadline is ahead until its minute ends. A page counts it down."""
        is_this_minute = deadline.timestamp() // 60 == self.now().timestamp() // 60
        return counting_down(_ahead(0) if is_this_minute else self.relative(deadline), deadline)

    def reread(self, words: str, shown: Callable[[datetime], str]) -> str:
        """Replaces each "2026-11-06 12:30 UTC" in a text of the nodes by `shown(time)`."""

        def local(found: re.Match[str]) -> str:
            try:
                return shown(datetime.fromisoformat(f"{found[1]}Z"))
            except ValueError:
                return found[0]  # not a date after all

        return _WRITTEN.sub(local, words)

    def _future(self, moment: datetime) -> datetime:
        if moment <= self.now():
            raise BadValue(_("{when} is in the past.", when=self.absolute(moment)))
        return moment

    def _parse(self, words: str, default_time: time, examples: str, *, back: bool) -> datetime:
        return read_moment(words, self.now(), self.zone, default_time, examples, back=back)

    def _local(self, moment: datetime, zone: ZoneInfo | None = None) -> datetime:
        try:
            return moment.astimezone(zone or self.zone)
        except OverflowError:
            # The date does not exist in this time zone.
            return moment.astimezone(UTC)


def _with_remarks(text: str, *remarks: str) -> str:
    return joined((text, " (", joined(remarks, "; "), ")"), "") if any(remarks) else text


def _ago(minutes: int) -> str:
    if minutes < 1:
        return _("less than a minute ago")
    if minutes < 120:
        return ngettext("{count} minute ago", "{count} minutes ago", minutes)
    if minutes < 48 * 60:
        return ngettext("{count} hour ago", "{count} hours ago", minutes // 60)
    return ngettext("{count} day ago", "{count} days ago", minutes // (24 * 60))


def _ahead(minutes: int) -> str:
    if minutes < 1:
        return _("in less than a minute")
    if minutes < 120:
        return ngettext("in {count} minute", "in {count} minutes", minutes)
    if minutes < 48 * 60:
        return ngettext("in {count} hour", "in {count} hours", minutes // 60)
    return ngettext("in {count} day", "in {count} days", minutes // (24 * 60))
