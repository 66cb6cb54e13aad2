"""The hall in browsers: the process of the web chat, and an open page for each student.

All pages come from one IP address, as they do behind a university's router.
"""

import asyncio
import gzip
import re
import resource
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial
from pathlib import Path
from random import Random
from urllib.parse import urljoin

import aiohttp

from bench.lecture.hall import SIGN_INS_AT_ONCE, Course, request_id
from bench.lecture.page import Page, Traffic
from bench.lecture.report import target
from bench.lecture.students import Step, Student, together
from bot.client import NewLinkCodes
from lms_cluster.dev_cluster.process import Process

MEMORY_MB_MAX = 500
FIRST_LOAD_KB_MAX = 200
FILES_OPEN_EACH = 8

_REFERENCE = re.compile(r"""<(?:script|link)\b[^>]*\b(?:src|href)="(?!data:)([^"]+)\"""")
"""Matches the files that a browser loads at once. The page names all of them."""


class Web:
    name = "pages"
    is_rate_limited = False
    shows_quiz_as_page = True
    reduces_photos = False
    messages_per_second = 250.0
    typed_share = 0.0

    def __init__(self, uplink_bytes_per_second: float = 0.0) -> None:
        self.has_sheet = False
        self._uplink = uplink_bytes_per_second
        self._traffic = Traffic()
        self._pages: dict[Student, Page] = {}
        self._first_load: dict[str, int] = {}

    def student(self, number: int, username: str, name: str) -> Student:
        page = Page(self._traffic, Random(number), self._uplink)
        student = Student(page, number, username, name)
        page.on_shown, self._pages[student] = student.show, page
        return student

    def calls(self) -> Counter[str]:
        return self._traffic.requests.copy()

    def activity(self) -> int:
        return self._traffic.changes

    def too_fast(self) -> int:
        return self._traffic.too_fast

    @asynccontextmanager
    async def running(
        self, course: Course, instructor: Student, students: Sequence[Student], *, signed_in: bool
    ) -> AsyncIterator[Process]:
        url = (await asyncio.to_thread(course.cluster.start_web)).url
        _allow_open_files(FILES_OPEN_EACH * len(self._pages))  # after the server has raised its own
        self._first_load = await _first_load(url)
        async with AsyncExitStack() as pages:
            for page in self._pages.values():
                await pages.enter_async_context(page.opened(url, self._first_load))
            page = self._pages[instructor]
            await instructor.take(Step("", 0, partial(page.say, f"/login {instructor.username}"), "password"))
            await instructor.take(
                Step("", 0, partial(page.say, course.teacher_password, secret=True), "Signed in as")
            )
            self.has_sheet = await page.has_action("hand_in")  # 0.8.0 has neither action
            starts_by_action = await page.has_action("start_quiz")
            for each in self._pages.values():
                each.starts_by_action = starts_by_action
            if signed_in:
                await _open_links(course, students)
            yield course.cluster.web.process

    def sizes(self, server: Process) -> list[str]:
        status = Path(f"/proc/{server.pid()}/status").read_text()
        peak_bytes = 1024 * int(status.partition("VmHWM:")[2].split()[0])
        files = f"compressed KB of the first load, in {len(self._first_load)} files"
        return [
            target("peak memory of the web chat in MB", peak_bytes / 1e6, MEMORY_MB_MAX),
            target(files, sum(self._first_load.values()) / 1e3, FIRST_LOAD_KB_MAX),
        ]


async def _open_links(course: Course, students: Sequence[Student]) -> None:
    for first in range(0, len(students), SIGN_INS_AT_ONCE):
        some = {each.username: each for each in students[first : first + SIGN_INS_AT_ONCE]}
        scripts = {}
        for link in (await course.administrator.post(request_id(), NewLinkCodes(usernames=list(some)))).item:
            student = some[link.username]
            scripts[student] = [Step("", 0, partial(student.app.say, f"/start {link.code}"), "Signed in as")]
        await together(scripts)


async def _first_load(url: str) -> dict[str, int]:
    """The size of each body as it is sent, by the file's path. Raises aiohttp.ClientError."""
    sizes: dict[str, int] = {}
    unread = [""]
    async with aiohttp.ClientSession(url, auto_decompress=False, raise_for_status=True) as http:
        while unread:
            if (path := unread.pop()) in sizes:
                continue
            async with http.get(path, headers={"Accept-Encoding": "gzip"}) as response:
                body = await response.read()
            sizes[path] = len(body)
            if response.headers.get("Content-Encoding") == "gzip":
                body = gzip.decompress(body)
            for found in _REFERENCE.finditer(body.decode(errors="replace")):
                unread.append(urljoin(url + path, found[1]).removeprefix(url))
    return sizes


def _allow_open_files(count: int) -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, max(soft, count)), hard))
