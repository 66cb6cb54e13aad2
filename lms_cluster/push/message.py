"""What the service worker gets. A lock screen shows it, so it says no more than a mail."""

import json
from collections.abc import Sequence
from typing import Final

from lms_cluster.classroom.mail.notifications import happening_of
from lms_cluster.mail.letters import happening_lines, known_language
from lms_cluster.push.places import CHAT, place_of
from protos import lms_pb2 as lms
from storage.state.models.log import Event

LINES_MAX: Final = 3
LINE_CHARACTERS_MAX: Final = 120
"""With LINES_MAX, it keeps a message well below the 4,096 bytes that services accept."""
PADDED_BYTES: Final = 1024
"""The length of a message would tell the push service its kind."""


def message_of(news: Sequence[tuple[Event, lms.Item]], course: str, language: str) -> bytes:
    language = known_language(language)
    lines = happening_lines([happening_of(event, item) for event, item in news], language, LINES_MAX)
    places = {place_of(event.kind, item) for event, item in news}
    first_event = news[0][0]
    message = {
        "title": _shortened(course),
        "body": "\n".join(map(_shortened, lines)),
        "lang": language,
        "place": places.pop() if len(places) == 1 else CHAT,
        # The same on every node, so that a browser replaces a notification that was sent twice.
        "tag": f"{first_event.log_index}.{first_event.place}",
    }
    return json.dumps(message, ensure_ascii=False).encode().ljust(PADDED_BYTES)


def _shortened(line: str) -> str:
    return line if len(line) <= LINE_CHARACTERS_MAX else line[: LINE_CHARACTERS_MAX - 1] + "…"
