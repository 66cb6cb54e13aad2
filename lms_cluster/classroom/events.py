"""Declares the kinds of events. A feature calls `declare_event` in the module that sends the event.

The event's topic is in protos/lms/events.proto, because clients need it too.
"""

from dataclasses import dataclass
from typing import NamedTuple

from lms_cluster.classroom.operations import Finder, register
from protos import lms_pb2 as lms


class MailText(NamedTuple):
    """The line for an event in a mail or a push message, in each language. It is fixed, so nothing that a
    user wrote can get into it."""

    en: str
    de: str


class Showing(NamedTuple):
    """How students get an item that was unpublished or withdrawn."""

    notifies: bool = True
    is_new: bool = True
    """It gets the date of this publication. After an undo it has its earlier one."""
    author: str = ""
    """The user who is not notified."""


@dataclass(frozen=True, slots=True)
class EventType:
    collection: lms.Kind.ValueType
    mail: MailText | None
    find: Finder | None


EVENTS: dict[int, EventType] = {}
"""By the EventKind."""


def declare_event(
    kind: lms.EventKind.ValueType,
    *,
    of: lms.Kind.ValueType,
    mail: MailText | None,
    find: Finder | None = None,
) -> None:
    """The event carries an item of the collection `of`, and reaches only those who may read that item.

    With `mail=None` it is neither mailed nor pushed: it has no notification, or matters only to somebody who
    is waiting in the chat. `find` returns the event's items, if they differ from those of the collection."""
    register(EVENTS, kind, EventType(of, mail, find))
