"""Mails the leader's problems to the administrators, who cannot read the chat while the web chat is down.

These mails are not in the log, so that a full disk cannot stop them. A new leader sends them once more.
"""

import asyncio
import secrets
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from typing import Final

from lms_cluster.classroom.course.details import course_title
from lms_cluster.classroom.mail.notifications import recipient_of
from lms_cluster.config import MailConfig
from lms_cluster.mail.composing import ComposedMail
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.letters import Letters, known_language
from lms_cluster.mail.mailer import in_thread
from lms_cluster.mail.message import Party, as_bytes
from lms_cluster.mail.problems import ServerProblem
from lms_cluster.mail.smtp import Connection, MailRefused
from lms_cluster.node.replication import Reader
from protos.lms_pb2 import ROLE_ADMINISTRATOR, Problem
from protos.problems import DAY_SECONDS, MAIL, in_english, kind_of
from protos.rules.mail_addresses import is_mailable
from protos.shared.logs import Logger
from storage.state.models.people import User

POLL_SECONDS: Final = 30.0
WAIT_SECONDS_MIN: Final = 300
RETRY_SECONDS: Final = 900

_Key = tuple[str, str, bool]
_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class AlertMailer:
    """`problems` returns None unless this node leads."""

    reader: Reader
    config: MailConfig
    problems: Callable[[], Sequence[Problem] | None]

    def __post_init__(self) -> None:
        self._lasted: dict[_Key, float] = {}
        """For how many seconds this node has seen each problem as the leader. An overloaded server can change
        its leader every minute, so an election does not reset them."""
        self._polled = 0.0
        self._quiet_until: dict[_Key, float] = {}
        """Outlasts its problem, so that one that comes and goes is mailed no more often."""

    async def run(self) -> None:
        while True:
            await asyncio.sleep(POLL_SECONDS)
            await self.send_due(time.monotonic())

    async def send_due(self, now: float) -> None:
        seconds, self._polled = now - self._polled, now
        if (problems := self.problems()) is None:
            return
        current = {(each.kind, each.subject, each.critical): each for each in problems}
        self._lasted = {key: self._lasted[key] + seconds if key in self._lasted else 0 for key in current}
        self._quiet_until = {key: until for key, until in self._quiet_until.items() if until > now}
        due = {
            key: problem
            for key, problem in current.items()
            if problem.subject != MAIL
            and key not in self._quiet_until
            and self._lasted[key] >= max(WAIT_SECONDS_MIN, kind_of(problem.kind).alert_seconds)
        }
        if not due:
            return
        mails = await self.reader.read(partial(_mails, self.config, in_english(due.values())))
        accepted = [await in_thread(partial(_send, self.config, composed)) for composed in mails]
        for key, problem in due.items():
            reminder_seconds = DAY_SECONDS if problem.critical else 7 * DAY_SECONDS
            self._quiet_until[key] = now + (reminder_seconds if any(accepted) else RETRY_SECONDS)


def _mails(config: MailConfig, sentences: Sequence[str]) -> list[ComposedMail]:
    administers = (User.role == ROLE_ADMINISTRATOR) | (User.teaching_since > 0)
    course, mails = course_title(config.course), []
    for user in User.select().where(administers, ~User.disabled):
        if is_mailable(user.email):
            language = known_language(recipient_of(user.username).settings.language)
            letters = Letters(course, config.web_url, user.display_name, user.username, language)
            parties = Party(course, config.sender), Party(user.display_name, user.email)
            message = as_bytes(letters.alert(sentences), *parties, secrets.token_hex(16), datetime.now(UTC))
            mails.append(ComposedMail(user.email, message, has_link=False))
    return mails


def _send(config: MailConfig, composed: ComposedMail) -> bool:
    try:
        with closing(Connection(config, Credentials())) as connection:
            connection.open()
            connection.begin()
            connection.send(composed.recipient, composed.message)
    except ServerProblem, MailRefused:
        _log.warning("an alert cannot be mailed")
        return False
    return True
