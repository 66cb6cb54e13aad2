"""The weekly overview: on Mondays, what is due within a week. Each chat can switch it on with /settings."""

import asyncio
from collections.abc import Sequence
from datetime import datetime, time, timedelta
from typing import NoReturn
from zoneinfo import ZoneInfo

from bot.client import Assignment, LmsClient, LmsError
from bot.client.reads import READS, Reads
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.routing import menu_button
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.chat_state import Session, Settings, using_locale
from bot.core.context import using
from bot.core.dates import Calendar, elapsed
from bot.core.i18n import _, ngettext
from bot.core.messages import ChatGone, Notifications, Reply, Role
from bot.core.phrases import and_more
from bot.core.references import resolved
from bot.replies import in_rows
from bot.replies.notices import notification_card
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

SENT_AT = time(8)
"""The time on Monday, in the chat's time zone. Quiet hours delay the overview."""
LATE_MAX = timedelta(hours=24)
"""After a longer downtime there is no overview for this week."""
CHECK_SECONDS = 300.0
WEEK = timedelta(days=7)
ASSIGNMENTS_MAX = 8


class WeeklyOverview:
    def __init__(
        self, client: LmsClient, notifications: Notifications, store: BotStore, calendar: Calendar
    ) -> None:
        self._client = client
        self._notifications = notifications
        self._store = store
        self._calendar = calendar

    async def run(self) -> NoReturn:
        while True:
            for chat, session in self._store.sessions():
                try:
                    await self.send_if_due(chat, session)
                except LmsError as error:
                    # The next check tries again.
                    log.info(
                        "no weekly overview for a chat yet", chat=chat, code=error.code, reason=error.reason
                    )
                except Exception:
                    log.exception("the weekly overview of a chat failed", chat=chat)
            await asyncio.sleep(CHECK_SECONDS)

    async def send_if_due(self, chat: str, session: Session) -> None:
        """Sends it once a week. Raises LmsError."""
        state, now = self._store.load(chat), self._calendar.now()
        if not state.settings.weekly or session.role is Role.GROUP:
            return
        monday = latest_monday(state.local_settings, now, self._calendar.course_zone)
        week = monday.date().isoformat()
        if not monday <= now < monday + LATE_MAX or self._store.overview_sent(chat) == week:
            return
        reads: Reads = {}
        with using(READS, reads):
            assignments = await self._client.as_user(session.token).get_all(Assignment)
        with using_locale(state):
            reply = overview(assignments, session.role, self._calendar)
        try:
            with using(READS, reads):
                await self._notifications.send(chat, reply.for_reader(session.username))
        except ChatGone:
            log.info("a chat no longer receives messages", chat=chat)
        self._store.keep_overview_sent(chat, week)


def latest_monday(settings: Settings, now: datetime, course_zone: ZoneInfo) -> datetime:
    """When the overview of the current week is due."""
    local = now.astimezone(ZoneInfo(settings.time_zone) if settings.time_zone else course_zone)
    monday = datetime.combine(local.date() - timedelta(days=local.weekday()), SENT_AT, local.tzinfo)
    return settings.notify_at(monday, course_zone, waits_for_digest=False, happened_at=monday)


def overview(assignments: Sequence[Assignment], role: Role, calendar: Calendar) -> Reply:
    now = calendar.now()
    needed = (each for each in assignments if each.resit_needed is not False)
    coming = [each for each in needed if not (each.past_due or each.withdrawn)]
    due = sorted((each for each in coming if elapsed(now, each.due) <= WEEK), key=lambda each: each.due)
    headline = ngettext(
        "{count} assignment is due this week", "{count} assignments are due this week", len(due)
    )
    title = headline if due else _("Nothing is due this week")
    shown = [_row(each, role, calendar) for each in due[:ASSIGNMENTS_MAX]]
    buttons = [*(open_button(each) for each in due[:ASSIGNMENTS_MAX]), menu_button("assignments")]
    more = and_more(len(due) - len(shown))
    return resolved(notification_card(title, Listing(shown), *more, buttons=in_rows(buttons)))


def _row(assignment: Assignment, role: Role, calendar: Calendar) -> Row:
    on_paper = assignment.rules.on_paper
    is_handed_in = role is Role.STUDENT and assignment.submissions and not on_paper
    return Row(
        assignment.label,
        when=calendar.when_due(assignment.due, _("on paper,") if on_paper else _("due")),
        badge=Badge(_("Handed in"), Tone.GOOD) if is_handed_in else None,
        button=open_button(assignment),
    )
