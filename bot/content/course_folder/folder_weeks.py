"""The entries [[week]] of course.toml: the titles and the order of weeks and their items."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from functools import partial

from bot import arguments
from bot.arguments.weeks import Weeks
from bot.content.course_folder.course_file import CourseFile, Table
from bot.content.course_folder.entries import existing
from bot.content.course_folder.folder import Folder
from bot.core.i18n import _
from protos.limits import TITLE_CHARACTERS_MAX, WEEKS_MAX


@dataclass(frozen=True, slots=True)
class FolderWeek:
    number: int
    title: str
    items: tuple[str, ...]
    """The paths of its materials and tasks, in their order."""
    unpublished: Collection[str]
    """The paths of those that wait for the week's publication."""
    publish_at: datetime | None


def read_weeks(folder: Folder, file: CourseFile, dates: Weeks) -> list[FolderWeek]:
    weeks: dict[int, FolderWeek] = {}
    for table in file.entries("week"):
        table.allow(("number", "title", "items", "unpublished", "publish"))
        table.require("number")
        number = table.get("number", arguments.whole_number(0, WEEKS_MAX))
        if number in weeks:
            table.wrong("number", _("Another entry has this number."))
        elif number is not None:
            unpublished = _paths(folder, table, "unpublished")
            items = tuple(dict.fromkeys([*_paths(folder, table, "items"), *unpublished]))
            publish_at = table.get("publish", partial(dates.opening, week=number))
            weeks[number] = FolderWeek(
                number,
                table.get("title", arguments.bounded(TITLE_CHARACTERS_MAX)) or "",
                items,
                unpublished,
                publish_at,
            )
    return list(weeks.values())


def _paths(folder: Folder, table: Table, key: str) -> list[str]:
    return [str(file.path) for files in table.all(key, partial(existing, folder)) for file in files]
