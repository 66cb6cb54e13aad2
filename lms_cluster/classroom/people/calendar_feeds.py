"""The private addresses from which calendar apps read a person's due dates."""

from collections.abc import Iterable
from hashlib import sha256

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import EVERYONE, Principal, current_rights
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.calendars import CalendarFeed
from storage.state.models.people import User
from storage.state.sets import among

LABEL_CHARACTERS = 16


@command(
    "set_calendar_feed",
    posted="calendar_feed",
    roles=EVERYONE,
    action="subscribe to their calendar",
    label="a calendar's address is created or revoked",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def set_calendar_feed(data: lms.NewCalendarFeed, context: ApplyContext) -> lms.PostResponse:
    """An existing address stays, because another device may use it."""
    if not data.on:
        revoke_feeds([context.author.username])
    elif context.author.left_term:
        raise lms_error("LEFT_CLASS")
    elif not feed_label(context.author.username):
        # A restore repeats log indexes, but not their times.
        label = sha256(f"{context.index} {context.now_ms}".encode()).hexdigest()[:LABEL_CHARACTERS]
        CalendarFeed.insert(user=context.author.username, label=label).execute()
    return context.accepted()


def revoke_feeds(usernames: Iterable[str]) -> None:
    CalendarFeed.delete().where(among(CalendarFeed.user, usernames)).execute()


def revoke_feeds_of_past_students() -> None:
    left = User.select(User.username).where(User.left_term != 0)
    CalendarFeed.delete().where(CalendarFeed.user.in_(left)).execute()


def feed_label(username: str) -> str:
    """Empty if the person has no address."""
    feed: CalendarFeed | None = CalendarFeed.get_or_none(CalendarFeed.user == username)
    return str(feed.label) if feed else ""


def feed_owner(label: str) -> Principal:
    """Raises LmsError CALENDAR_CODE_UNKNOWN."""
    user: User | None = User.select().join(CalendarFeed).where(CalendarFeed.label == label).first()
    if user is None:
        raise lms_error("CALENDAR_CODE_UNKNOWN")
    return current_rights(user)
