"""What a user has set with /settings. The bot and the nodes follow it."""

from dataclasses import dataclass, field
from datetime import datetime, time, timedelta
from zoneinfo import ZoneInfo


@dataclass(frozen=True, slots=True)
class Settings:
    """Times of day are "HH:MM" in the chat's time zone. Empty values are not set."""

    language: str = ""
    """A tag such as "de". Default: the language of the chat service."""
    time_zone: str = ""
    """A name of the tz database. Default: the course's time zone."""
    muted: tuple[str, ...] = ()
    """Topics without notifications."""
    quiet_from: str = ""
    quiet_until: str = ""
    """Notifications in the quiet hours are sent when they end."""
    weekly: bool = False
    """An overview of the week on Mondays."""
    digest_at: str = ""
    """Notifications are sent together, once a day. What is due within a day is sent at once."""
    changed_ms: int = field(default=0, compare=False)
    """When the user last changed them, in Unix milliseconds; 0 if that is unknown."""

    def notify_at(
        self, now: datetime, course_zone: ZoneInfo, *, waits_for_digest: bool, happened_at: datetime
    ) -> datetime:
        """When to send a notification; `now` means at once.

        An event belongs to the first digest after it happened. If that digest was missed, it is sent at once.
        """
        zone = ZoneInfo(self.time_zone) if self.time_zone else course_zone
        local = now.astimezone(zone)
        if self.digest_at and waits_for_digest:
            digest = _next(min(happened_at, now).astimezone(zone), time.fromisoformat(self.digest_time))
            if digest > now:
                return digest
        if self.quiet_from and self._is_quiet(local.time()):
            return _next(local, time.fromisoformat(self.quiet_until))
        return now

    def are_quiet_hours(self, now: datetime, course_zone: ZoneInfo) -> bool:
        return self.notify_at(now, course_zone, waits_for_digest=False, happened_at=now) > now

    def next_quiet_hours(self, now: datetime, course_zone: ZoneInfo) -> datetime | None:
        """When they next begin; None if there are none."""
        zone = ZoneInfo(self.time_zone) if self.time_zone else course_zone
        return _next(now.astimezone(zone), time.fromisoformat(self.quiet_from)) if self.quiet_from else None

    @property
    def digest_time(self) -> str:
        """A digest within the quiet hours is sent when they end."""
        if self.digest_at and self.quiet_from and self._is_quiet(time.fromisoformat(self.digest_at)):
            return self.quiet_until
        return self.digest_at

    def _is_quiet(self, at: time) -> bool:
        begin, end = time.fromisoformat(self.quiet_from), time.fromisoformat(self.quiet_until)
        if begin <= end:
            return begin <= at < end
        return at >= begin or at < end


def _next(local: datetime, at: time) -> datetime:
    """The next time when a clock in the zone of `local` shows `at`."""
    today = datetime.combine(local.date(), at, local.tzinfo)
    return today if today > local else today + timedelta(days=1)
