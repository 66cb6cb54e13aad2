"""The parts of a notification: what the event was about, an excerpt, and a button."""

from collections.abc import Callable, Sequence
from datetime import datetime

from bot.client import Event, TextEdit
from bot.core.messages import NOTIFICATION_MARK, Button, Reply
from bot.core.phrases import cut, open_item
from bot.core.richtext import Content, Text, bold, lines, plain, quote
from bot.replies import button

EXCERPT_CHARACTERS_MAX = 300
_BELL = plain(f"{NOTIFICATION_MARK} ")


def notification_card(
    headline: str, *details: Content, buttons: tuple[tuple[Button, ...], ...] = ()
) -> Reply:
    """Returns a message that the user has not asked for. It begins with a bell."""
    return Reply(lines(_BELL + bold(headline), *details), buttons, is_notification=True)


def without_bell(notification: Reply) -> Text:
    """Returns its text as a part of a digest."""
    return notification.text.replace(_BELL, Text())


def of_event[T](event: Event, messages: Sequence[T], when: Callable[[T], datetime | None]) -> T | None:
    """The message that the event is about, not a later one; None if something was closed without a
    message."""
    found = [
        each for each in messages if event.happened_at is None or when(each) in {None, event.happened_at}
    ]
    return found[-1] if found else None


def edit_of_event(event: Event, edits: Sequence[TextEdit]) -> TextEdit | None:
    return of_event(event, edits, lambda each: each.edited_at)


def new_sentences(event: Event, edits: Sequence[TextEdit], text: str) -> Text:
    """What the correction has added; the whole text if it only removed something."""
    edit = edit_of_event(event, edits)
    return excerpt_of(" … ".join(edit.added) if edit and edit.added else text)


def open_item_button(command: str, item: str, title: str = "") -> Button:
    """Give the title for events that many chats get: otherwise each of them reads it."""
    return button(open_item(item, title), command, item)


def excerpt_of(words: str) -> Text:
    return quote(
        words if len(words) <= EXCERPT_CHARACTERS_MAX else cut(words, EXCERPT_CHARACTERS_MAX - 1) + "…"
    )
