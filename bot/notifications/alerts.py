"""Notifies administrators when a problem of the cluster begins, and when it ends.

The bot asks the nodes instead of waiting for events, which need a majority. It stores what each chat was
told, and sends the difference.
"""

import asyncio
import time
from collections.abc import Callable, Container, Sequence
from dataclasses import dataclass
from typing import NoReturn

from bot.client import LmsClient, LmsError
from bot.client.cluster import problem_lines
from bot.client.types import text_from
from bot.commands.routing import menu_button
from bot.core.chat_state import Session, using_locale
from bot.core.dates import Calendar
from bot.core.i18n import N_, _
from bot.core.messages import ChatGone, Notifications, Reply, Role
from bot.core.richtext import lines
from bot.replies.notices import notification_card
from bot.state.store import BotStore
from protos import problems
from protos.lms_pb2 import Problem
from protos.problems import Survey, kind_of, sentences
from protos.shared.logs import Logger
from protos.shared.tls import CLIENT, TUTOR

log = Logger(__name__)

CHECK_SECONDS = 5.0
ENDED_SECONDS = 20.0
"""How long a problem must be absent to count as ended: a restarted node has to find it again."""
_ENDINGS = {
    problems.NO_MAJORITY: N_("the classroom has a majority again, and works"),
    problems.NODE_DOWN: N_("answers again"),
    problems.TUTOR_DOWN: N_("answers again"),
    problems.NO_BACKUP: N_("a backup has reached another machine"),
    problems.CERTIFICATE: N_("the certificate was renewed"),
    problems.WEB_CERTIFICATE: N_("the certificate was renewed"),
    problems.WEB_DOWN: N_("students can open the course again"),
    problems.DISK_LOW: N_("the disk has room again"),
    problems.MAIL: N_("the server accepts mail again"),
    "bucket_down": N_("the bucket works again"),
    "objects_lost": N_("no object in the bucket is known to be lost"),
    "clock_wrong": N_("the clock is right again"),
}
_NO_NODES = ("", TUTOR, CLIENT, problems.MAIL, problems.WEB)
"""The subjects of problems that are not the id of a node. That of PUSH is the host of a service."""

Key = tuple[str, str]
"""The kind and the subject of a problem."""


@dataclass(eq=False, repr=False)
class Alerts:
    """With `chats`, only these are notified. `steady` is a monotonic clock."""

    client: LmsClient
    notifications: Notifications
    store: BotStore
    calendar: Calendar
    chats: Container[str] | None = None
    steady: Callable[[], float] = time.monotonic

    def __post_init__(self) -> None:
        self._present_since: dict[Key, float] = {}
        self._absent_since: dict[Key, float] = {}
        self._ended_tokens: set[str] = set()

    async def run(self) -> NoReturn:
        while True:
            await asyncio.sleep(CHECK_SECONDS)
            try:
                await self.check()
            except Exception:
                log.exception("the check of the cluster failed")

    async def check(self) -> None:
        sessions = {chat: each for chat, each in self.store.sessions() if self._is_notified(chat, each)}
        survey = await self.client.survey() if sessions else Survey((), frozenset())
        reported = {chat: {_key(each): each for each in self.store.alerts(chat)} for chat in sessions}
        now = self.steady()
        present = self._present_since = {
            key: self._present_since.get(key, now) for key in map(_key, survey.problems)
        }
        ruled_out = {key for each in reported.values() for key in each if survey.rules_out(*key)}
        absent = self._absent_since = {key: self._absent_since.get(key, now) for key in ruled_out}
        lasting = [
            each for each in survey.problems if now - present[_key(each)] >= kind_of(each.kind).alert_seconds
        ]
        for chat, session in sessions.items():
            known = reported[chat]
            begun = [each for each in lasting if _is_news(each, known.get(_key(each)))]
            ended = [each for key, each in known.items() if now - absent.get(key, now) >= ENDED_SECONDS]
            if self.store.load(chat).local_settings.are_quiet_hours(
                self.calendar.now(), self.calendar.course_zone
            ):
                begun, ended = ([each for each in both if each.critical] for both in (begun, ended))
            try:
                if (begun or ended) and await self._administers(session, survey):
                    await self._notify(chat, session, begun, ended, survey)
            except Exception:  # the next check tries again, and the other chats must not wait
                log.exception("an alert for a chat failed", chat=chat)

    def _is_notified(self, chat: str, session: Session) -> bool:
        is_wanted = self.chats is None or chat in self.chats
        return is_wanted and Role.ADMINISTRATOR in session.roles and session.token not in self._ended_tokens

    async def _administers(self, session: Session, survey: Survey) -> bool:
        """If the classroom cannot tell whether the session has ended, the stored one counts."""
        try:
            if not survey.has(problems.NO_MAJORITY):
                await self.client.as_user(session.token).account()
        except LmsError as error:
            if error.code == "UNAUTHENTICATED":
                self._ended_tokens.add(session.token)
                return False
        return True

    async def _notify(
        self, chat: str, session: Session, begun: Sequence[Problem], ended: Sequence[Problem], survey: Survey
    ) -> None:
        with using_locale(self.store.load(chat)):
            try:
                await self.notifications.send(chat, alert(begun, ended, survey).for_reader(session.username))
            except ChatGone:
                log.info("a chat no longer receives messages", chat=chat)
        changed = {_key(each) for each in (*begun, *ended)}
        kept = [each for each in self.store.alerts(chat) if _key(each) not in changed]
        self.store.save_alerts(chat, [*kept, *begun])


def _key(problem: Problem) -> Key:
    return problem.kind, problem.subject


def _is_news(problem: Problem, reported: Problem | None) -> bool:
    """Whether the problem is new, has become critical, or is a certificate that has expired since."""
    if reported is None or (problem.critical and not reported.critical):
        return True
    return problem.kind == problems.CERTIFICATE and problem.text.reason != reported.text.reason


def alert(begun: Sequence[Problem], ended: Sequence[Problem], survey: Survey) -> Reply:
    sections = []
    if begun:
        is_critical = any(each.critical for each in begun)
        title = (
            _("The course servers have a critical problem")
            if is_critical
            else _("The course servers have a problem")
        )
        sections.append((title, problem_lines(begun)))
    if ended:
        endings = sentences((each.subject, _ending(each, survey)) for each in ended)
        sections.append((_("Resolved on the course servers"), endings))
    shown = (notification_card(title, *body).text for title, body in sections)
    return Reply(lines(*shown), ((menu_button("status"),),), is_notification=True)


def _ending(problem: Problem, survey: Survey) -> str:
    is_of_node = problem.kind != problems.PUSH and problem.subject.partition(" ")[0] not in _NO_NODES
    if is_of_node and problem.subject not in survey.members:
        return _("is no longer a member of the cluster")
    if problem.kind in _ENDINGS:
        return str(_ENDINGS[problem.kind])
    return _("no longer applies: {problem}", problem=text_from(problem.text))
