"""Due dates for other calendars: a file in the iCalendar format (RFC 5545), and links."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta
from urllib.parse import quote, urlencode

from bot.client import Assignment
from bot.core.i18n import _
from bot.core.messages import OutgoingFile
from bot.core.richtext import label

FILE_NAME = "due-dates.ics"
LENGTH = timedelta(minutes=30)
"""An event ends when the assignment is due, so that a reminder arrives before."""
LINE_BYTES_MAX = 75
SEQUENCE_START = datetime(2026, 1, 1, tzinfo=UTC)
"""For an assignment without the time of its creation. A SEQUENCE has 31 bits, which last 68 years."""


def calendar_file(assignments: Iterable[Assignment], now: datetime) -> OutgoingFile:
    lines = [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//Homeroom//EN",
        "CALSCALE:GREGORIAN",
        *(line for each in assignments for line in _event(each, now)),
        "END:VCALENDAR",
    ]
    content = "".join(f"{folded}\r\n" for line in lines for folded in _folded(line))
    return OutgoingFile(FILE_NAME, "text/calendar", content.encode())


def google_link(assignment: Assignment) -> str:
    dates = "/".join(map(_utc, _times(assignment)))
    wanted = {"action": "TEMPLATE", "text": _title(assignment), "dates": dates}
    return f"https://calendar.google.com/calendar/render?{urlencode(wanted, quote_via=quote)}"


def outlook_link(assignment: Assignment) -> str:
    begin, end = (moment.astimezone(UTC) for moment in _times(assignment))
    wanted = {
        "path": "/calendar/action/compose",
        "rru": "addevent",
        "subject": _title(assignment),
        "startdt": f"{begin:%Y-%m-%dT%H:%M:%SZ}",
        "enddt": f"{end:%Y-%m-%dT%H:%M:%SZ}",
    }
    return f"https://outlook.office.com/calendar/0/deeplink/compose?{urlencode(wanted, quote_via=quote)}"


def _event(assignment: Assignment, now: datetime) -> Iterator[str]:
    # Another course can have an A1 too. The same UID with a higher SEQUENCE moves the event.
    created = _utc(assignment.created_at) if assignment.created_at else "0"
    yield "BEGIN:VEVENT"
    yield f"UID:{assignment.id}-{created}@homeroom"
    yield f"DTSTAMP:{_utc(now)}"
    # The time, because a due date also moves with an extension, which is no new version of the assignment.
    yield f"SEQUENCE:{max(0, (now - (assignment.created_at or SEQUENCE_START)) // timedelta(seconds=1))}"
    yield f"LAST-MODIFIED:{_utc(now)}"
    begin, end = _times(assignment)
    yield f"DTSTART:{_utc(begin)}"
    yield f"DTEND:{_utc(end)}"
    yield f"SUMMARY:{_escaped(_title(assignment))}"
    yield "END:VEVENT"


def _times(assignment: Assignment) -> tuple[datetime, datetime]:
    """An exam on paper begins at its date."""
    begin = assignment.due if assignment.rules.on_paper else assignment.due - LENGTH
    return begin, begin + LENGTH


def _title(assignment: Assignment) -> str:
    if assignment.rules.on_paper:
        return label(assignment.title)
    return label(_("Due: {title}", title=assignment.title))


def _utc(moment: datetime) -> str:
    return f"{moment.astimezone(UTC):%Y%m%dT%H%M%SZ}"


def _escaped(text: str) -> str:
    """Text from users must not add lines or values."""
    for character in "\\;,":
        text = text.replace(character, f"\\{character}")
    return text


def _folded(line: str) -> Iterator[str]:
    """Longer lines go on in the next one, after a space."""
    part = ""
    for character in line:
        if len(f"{part}{character}".encode()) > LINE_BYTES_MAX:
            yield part
            part = " "
        part += character
    yield part
