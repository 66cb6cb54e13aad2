"""Tells the instructor how far a long sync is. The size of the work decides, so a small one stays silent."""

import asyncio
from collections.abc import Awaitable, Callable

from bot.content.course_folder.folder import Folder
from bot.core.i18n import _, ngettext

MANY_FILES = 100
MANY_BYTES = 5 * 1024 * 1024
REMINDER_SECONDS = 20
STEPS_PER_REPORT = 50


class Progress:
    def __init__(self, tell: Callable[[str], Awaitable[object]] | None = None) -> None:
        self._tell = tell

    async def checking[T](self, folder: Folder, check: Callable[[], T]) -> T:
        """Runs the check of the folder's files in a thread."""
        files = folder.files.values()
        if not self._tell or (len(files) < MANY_FILES and sum(each.size for each in files) < MANY_BYTES):
            return await asyncio.to_thread(check)
        await self._tell(ngettext("Checking {count} file…", "Checking {count} files…", len(files)))
        running, seconds = asyncio.create_task(asyncio.to_thread(check)), 0
        try:
            while (await asyncio.wait([running], timeout=REMINDER_SECONDS))[1]:
                seconds += REMINDER_SECONDS
                await self._tell(_("Still checking after {count} seconds…", count=seconds))
        finally:
            running.cancel()
        return running.result()

    async def made(self, done: int, total: int) -> None:
        if self._tell and done % STEPS_PER_REPORT == 0 and done < total:
            await self._tell(changes_done(done, total))


def changes_done(done: int, total: int) -> str:
    return _("{done} of {count} changes are done…", done=done, count=total)


SILENT = Progress()
