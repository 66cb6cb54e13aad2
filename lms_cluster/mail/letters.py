"""The words of each kind of mail. This module gets no item of the classroom, so it cannot quote one."""

from __future__ import annotations

import tomllib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, Final

from lms_cluster.classroom.mail.notifications import Happening
from lms_cluster.mail.message import Letter, one_line
from protos.lms_pb2 import EventKind

ENGLISH: Final = "en"
LINES_MAX: Final = 20
_DAY_MINUTES: Final = 24 * 60


@cache
def texts() -> dict[str, dict[str, Any]]:
    return tomllib.loads(Path(__file__).with_name("texts.toml").read_text("utf-8"))


def known_language(*tags: str) -> str:
    """The first of these languages in which mails can be written, or English."""
    return next((tag for tag in tags if tag in texts()), ENGLISH)


@dataclass(frozen=True, slots=True)
class Letters:
    """The letters to one person."""

    course: str
    web_url: str
    name: str
    username: str
    language: str

    def link(self, code: str, minutes: int, *, is_invitation: bool, ends_access: bool) -> Letter:
        kind = "invitation" if is_invitation else "sign_in"
        if minutes > _DAY_MINUTES:
            notes = [self._text("valid_days", count=minutes // _DAY_MINUTES)]
        else:
            notes = [self._text("valid_minutes", count=minutes)]
        notes += [self._text("ends_access")] if ends_access else []
        notes += [] if is_invitation else [self._text("not_requested")]
        text = self._body(
            # No request contains what follows "#", so a mail scanner that opens the link does not use it up.
            f"{self._text(kind)}\n{self.web_url}#start={code}",
            f"{self._text('in_chat')}\n/start {code}",
            " ".join(notes),
        )
        return Letter(self._text(f"{kind}_subject"), text)

    def notifications(self, happenings: Sequence[Happening], unsubscribe_code: str) -> Letter:
        counts = Counter(map(self._line, happenings))
        lines = [
            line if count == 1 else self._text("repeated", line=line, count=count)
            for line, count in counts.items()
        ]
        shown = lines if len(lines) <= LINES_MAX else [*lines[:LINES_MAX], self._text("more")]
        unsubscribe_url = f"{self.web_url}unsubscribe/{unsubscribe_code}"
        text = self._body(
            self._text("news"),
            "\n".join(f"- {line}" for line in shown),
            f"{self._text('open')}\n{self.web_url}",
            f"{self._text('unsubscribe')}\n{unsubscribe_url}",
        )
        subject = self._text("one_subject" if len(happenings) == 1 else "many_subject", count=len(happenings))
        return Letter(subject, text, unsubscribe_url)

    def _line(self, happening: Happening) -> str:
        name = EventKind.Name(happening.kind).removeprefix("EVENT_KIND_")
        event = texts()[self.language]["events"].get(name) or self._text("other_event")
        return (
            self._text("titled", event=event, title=one_line(happening.title)) if happening.title else event
        )

    def _body(self, *paragraphs: str) -> str:
        return "\n\n".join((self._text("greeting"), *paragraphs)) + "\n"

    def _text(self, key: str, **values: object) -> str:
        names = {"course": one_line(self.course), "name": one_line(self.name), "username": self.username}
        return str(texts()[self.language][key]).format(**names, **values)
