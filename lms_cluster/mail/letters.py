"""The words of each kind of mail. This module gets no item of the classroom, so it cannot quote one."""

import tomllib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Final

from documents.language.name_order import as_spoken
from lms_cluster.classroom.events import EVENTS
from lms_cluster.classroom.mail.notifications import Happening
from lms_cluster.mail.message import Letter, one_line

ENGLISH: Final = "en"
LINES_MAX: Final = 20
_DAY_MINUTES: Final = 24 * 60


@cache
def texts() -> dict[str, dict[str, str]]:
    return tomllib.loads(Path(__file__).with_name("texts.toml").read_text("utf-8"))


def known_language(*tags: str) -> str:
    """The first of these languages in which mails can be written, or English."""
    return next((tag for tag in tags if tag in texts()), ENGLISH)


def happening_lines(happenings: Sequence[Happening], language: str, lines_max: int) -> list[str]:
    """Equal happenings share a line. A further line says if some are left out."""
    words = texts()[language]
    counts = Counter(_line(happening, language) for happening in happenings)
    lines = [
        line if count == 1 else words["repeated"].format(line=line, count=count)
        for line, count in counts.items()
    ]
    return lines if len(lines) <= lines_max else [*lines[:lines_max], words["more"]]


def _line(happening: Happening, language: str) -> str:
    event: str = getattr(EVENTS[happening.kind].mail, language)
    if not happening.title:
        return event
    return texts()[language]["titled"].format(event=event, title=one_line(happening.title))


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
        shown = happening_lines(happenings, self.language, LINES_MAX)
        unsubscribe_url = f"{self.web_url}unsubscribe/{unsubscribe_code}"
        text = self._body(
            self._text("news"),
            "\n".join(f"- {line}" for line in shown),
            f"{self._text('open')}\n{self.web_url}",
            f"{self._text('unsubscribe')}\n{unsubscribe_url}",
        )
        subject = self._text("one_subject" if len(happenings) == 1 else "many_subject", count=len(happenings))
        return Letter(subject, text, unsubscribe_url)

    def alert(self, problems: Sequence[str]) -> Letter:
        lines = "\n".join(f"- {one_line(problem)}" for problem in problems)
        return Letter(
            self._text("alert_subject"), self._body(self._text("alert"), lines, self._text("alert_next"))
        )

    def _body(self, *paragraphs: str) -> str:
        return "\n\n".join((self._text("greeting"), *paragraphs)) + "\n"

    def _text(self, key: str, **values: object) -> str:
        names = {
            "course": one_line(self.course),
            "name": as_spoken(one_line(self.name)),
            "username": self.username,
        }
        return texts()[self.language][key].format(**names, **values)
