"""Takes the copier's files, and reads them in the background, so that the page may be closed."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import Annotated

from cachetools import TTLCache

from bot.arguments import item_id
from bot.chat import Chat
from bot.client import Assignment, LmsClient, LmsError
from bot.commands.scans import router
from bot.commands.scans.paper_files import in_worker
from bot.commands.scans.reading import read_stack
from bot.core.bad_values import BadValue
from bot.core.call_options import PressTimes, long_work
from bot.core.context import PROGRESS_LINE, using
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from documents.errors import TOO_BIG, TOO_SLOW, ExtractionError
from documents.large_files import Content
from documents.scans.drawing import page_count
from protos.limits import EXAM_PAGES_MAX
from protos.shared.logs import Logger
from protos.shared.text_caches import clear_after_erasures

WAITING_MAX = 500
KEPT_SECONDS = 24 * 3600.0

log = Logger(__name__)


@dataclass(slots=True)
class StackReading:
    assignment: str
    name: str
    failure: str = ""
    is_done: bool = False


type _Read = Callable[[LmsClient], Awaitable[None]]


class _Readings:
    """One file is read at a time, in the order of their arrival."""

    def __init__(self) -> None:
        self._tasks: list[asyncio.Task[None]] = []
        self._known = TTLCache[tuple[str, str], StackReading](2 * WAITING_MAX, KEPT_SECONDS)
        """By the session and the upload."""
        clear_after_erasures(self)

    def cache_clear(self) -> None:
        for key in [key for key, each in self._known.items() if each.is_done]:
            del self._known[key]

    def of(self, token: str, assignment_id: str) -> list[StackReading]:
        """Everybody's files that wait, and the session's own failures unless that name was sent again."""
        latest = {
            each.name: each
            for (owner, _upload), each in self._known.items()
            if each.assignment == assignment_id and (owner == token or not each.is_done)
        }
        return [each for each in latest.values() if each.failure or not each.is_done]

    def start(self, key: tuple[str, str], reading: StackReading, lms: LmsClient, read: _Read) -> None:
        """Raises BadValue."""
        if key in self._known:
            return
        if len(self._tasks) >= WAITING_MAX:
            raise BadValue(_("Too many requests at once. Please try again in a moment."))
        self._known[key] = reading
        with using(PROGRESS_LINE, None):
            self._tasks.append(task := asyncio.create_task(_run(self._tasks[-1:], reading, lms, read)))
        task.add_done_callback(self._tasks.remove)


READINGS = _Readings()


async def _run(before: list[asyncio.Task[None]], reading: StackReading, lms: LmsClient, read: _Read) -> None:
    stopped = _("{name} was not read to its end. Upload it again to continue.", name=reading.name)
    try:
        if before:
            await asyncio.wait(before)
        with long_work(lms) as patient:
            await read(patient)
    except ExtractionError as error:
        reading.failure = _unreadable(reading.name, error)
    except BadValue as error:
        reading.failure = str(error)
    except LmsError as error:
        reading.failure = f"{error.message} {stopped}"
    except Exception as error:
        log.warning("a stack was not read", error=type(error).__name__)
        reading.failure = stopped
    finally:
        reading.is_done = True


def _unreadable(name: str, error: ExtractionError) -> str:
    if error.reason == "ENCRYPTED":
        return _("{name} is protected by a password. Save it without one, and upload it again.", name=name)
    if error.reason in {"TOO_MANY_PAGES", TOO_BIG, TOO_SLOW}:
        return _("{name} is too large to read. Scan it in smaller parts.", name=name)
    return _("{name} is damaged, or is no PDF. Scan these pages again.", name=name)


@dataclass(frozen=True, slots=True)
class StackUpload:
    assignment: Annotated[str, item_id("A")]
    upload: str
    exam_pages: int = 0
    blank: str = ""
    """The upload of the blank exam, instead of `exam_pages`."""

    @property
    def uploads(self) -> set[str]:
        return {self.upload, self.blank}


@router.action("add_stack", STAFF)
async def add_stack(chat: Chat, request: StackUpload) -> Nothing:
    name, content = await _uploaded(chat, request.upload)
    pages, blank = request.exam_pages, None
    if request.blank:
        blank_name, blank = await _uploaded(chat, request.blank)
        try:
            pages = await in_worker(partial(page_count, blank))
        except ExtractionError as error:
            raise BadValue(_unreadable(blank_name, error)) from error
    if not 0 < pages <= EXAM_PAGES_MAX:
        raise BadValue(_("An exam can have 1 to {max} pages, not {count}.", max=EXAM_PAGES_MAX, count=pages))
    assignment = await chat.lms.get(Assignment, request.assignment)
    lms = chat.lms.with_times(PressTimes())  # the writes of the reading are no repetitions

    async def read(lms: LmsClient) -> None:
        await read_stack(lms, assignment.id, name, content, pages, blank)

    READINGS.start((chat.token, request.upload), StackReading(assignment.id, name), lms, read)
    return Nothing()


async def _uploaded(chat: Chat, key: str) -> tuple[str, Content]:
    for file in chat.incoming.files:
        if file.handle == key:
            return file.name, await chat.content_of(file)
    raise BadValue(_("The upload was interrupted. Attach the file again."))
