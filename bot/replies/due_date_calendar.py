"""Due dates for other calendars: a file in the iCalendar format (RFC 5545), and links."""

from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from urllib.parse import quote, urlencode

lazy import icalendar

from bot.client import Assignment
from bot.core.i18n import _
from bot.core.messages import OutgoingFile
from bot.core.richtext import label

FILE_NAME = "due-dates.ics"
LENGTH = timedelta(minutes=30)
"""An event ends when the assignment is due, so that a reminder arrives before."""
REFRESH = timedelta(hours=1)
SEQUENCE_START = datetime(2026, 1, 1, tzinfo=UTC)
"""For an assignment without the time of its creation. A SEQUENCE has 31 bits, which last 68 years."""


def subscription_links(feed_url: str, name: str) -> dict[str, str]:
    """By calendar app, the link at which it offers to subscribe."""
    webcal = "webcal:" + feed_url.partition(":")[2]
    return {
        "device": webcal,
        "google": "https://calendar.google.com/calendar/r?" + urlencode({"cid": webcal}),
        "outlook": "https://outlook.office.com/calendar/0/addfromweb?"
        + urlencode({"url": feed_url, "name": name}, quote_via=quote),
    }


def feed_path(code: str) -> str:
    """Relative to the web chat's address. Proxies keep this folder out of their logs."""
    return f"calendar/{code}.ics"


def calendar_file(assignments: Iterable[Assignment], now: datetime, *, feed_name: str = "") -> OutgoingFile:
    """`feed_name` is for a subscription. In a file, a name makes some apps create another calendar."""
    calendar = icalendar.Calendar(version="2.0", prodid="-//Homeroom//EN", calscale="GREGORIAN")
    if feed_name:
        # RFC 7986, and the older names that most apps read.
        calendar.add("name", label(feed_name))
        calendar.add("x-wr-calname", icalendar.vText(label(feed_name)))
        calendar.add("refresh-interval", icalendar.vDuration(REFRESH), {"VALUE": "DURATION"})
        calendar.add("x-published-ttl", icalendar.vDuration(REFRESH))
    for each in assignments:
        begin, end = _times(each)
        event = icalendar.Event.new(
            # Another course can have an A1 too. The same UID with a higher SEQUENCE moves the event.
            uid=f"{each.id}-{_utc(each.created_at) if each.created_at else 0}@homeroom",
            # The time, because an extension also moves a due date, and is no new version of the assignment.
            sequence=max(0, (now - (each.created_at or SEQUENCE_START)) // timedelta(seconds=1)),
            stamp=now,
            last_modified=now,
            start=begin,
            end=end,
            summary=_title(each),
        )
        calendar.add_component(event)
    return OutgoingFile(FILE_NAME, "text/calendar", calendar.to_ical())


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
