"""The hall in Telegram: the bot's process, and the tests' stand-in with its rate limits."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager

from bench.lecture.hall import SIGN_INS_AT_ONCE, Course, request_id
from bench.lecture.students import Student
from bot.adapters.telegram import TelegramAdapter
from bot.app import STORE_FILE
from bot.client import NewLinkCodes
from bot.client import Session as Granted
from bot.config import BASE_URL_VARIABLE, TOKEN_VARIABLE
from bot.core.chat_state import ChatState, Session
from bot.core.messages import Role
from bot.state.store import BotStore, Notified
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import RUN_FOLDER
from lms_cluster.dev_cluster.process import Process
from lms_cluster.dev_cluster.web_chat import BOT_FOLDER
from tests.bot.telegram.flood import EVERYWHERE_MAX, FloodControl
from tests.bot.telegram.people import Person
from tests.bot.telegram.server import TOKEN, BotApiServer


class Telegram:
    name = "Telegram"
    is_rate_limited = True
    shows_quiz_as_page = False
    reduces_photos = True
    has_sheet = False
    messages_per_second: float = EVERYWHERE_MAX
    typed_share = 0.35

    def __init__(self, round_trip_seconds: float) -> None:
        self._server, self._flood = BotApiServer(), FloodControl()
        self._round_trip_seconds = round_trip_seconds

    def student(self, number: int, username: str, name: str) -> Student:
        return Student(Person(self._server, number), number, username, name)

    def calls(self) -> Counter[str]:
        return Counter(call.method for call in self._server.calls)

    def activity(self) -> int:
        return sum(call.method != "getUpdates" for call in self._server.calls)

    def too_fast(self) -> int:
        return self._flood.violations

    @asynccontextmanager
    async def running(
        self, course: Course, instructor: Student, students: Sequence[Student], *, signed_in: bool
    ) -> AsyncIterator[Process]:
        folder = course.cluster.folder
        arguments = ("telegram", "--config", str(folder / CLUSTER_FILE), "--state", str(folder / BOT_FOLDER))
        bot = Process("bot", "bot", arguments, folder / RUN_FOLDER)
        sessions = await _sign_in(course, students if signed_in else ())
        _store(course, {instructor: course.teacher, **sessions})
        by_chat = {each.number: each for each in (instructor, *students)}
        async with self._server as server:
            server.on_said = server.on_edited = lambda message: by_chat[message.chat].show(message)
            server.flood, server.round_trip_seconds = self._flood, self._round_trip_seconds
            try:
                bot.start({TOKEN_VARIABLE: TOKEN, BASE_URL_VARIABLE: server.url})
                await server.until(lambda: server.delivery.polls or bot.pid() is None)
                course.cluster.check_alive([bot])
                yield bot
            finally:
                await asyncio.to_thread(bot.stop)


async def _sign_in(course: Course, students: Sequence[Student]) -> dict[Student, Granted]:
    sessions: dict[Student, Granted] = {}
    lms = course.administrator
    for first in range(0, len(students), SIGN_INS_AT_ONCE):
        some = {each.username: each for each in students[first : first + SIGN_INS_AT_ONCE]}
        links = (await lms.post(request_id(), NewLinkCodes(usernames=list(some)))).item
        for session in await asyncio.gather(*(lms.login_by_link(link.code) for link in links)):
            sessions[some[session.user.username]] = session
    return sessions


def _store(course: Course, sessions: dict[Student, Granted]) -> None:
    """Stores the sessions as if the students had signed in before the bot was restarted."""
    store = BotStore(course.cluster.folder / BOT_FOLDER / STORE_FILE, TelegramAdapter.name)
    for person, granted in sessions.items():
        chat, session = str(person.number), Session(granted.token, person.username, Role(granted.user.role))
        store.save(chat, ChatState(session=session))
        store.save_notified(chat, person.username, Notified(granted.cursor))
    store.close()
