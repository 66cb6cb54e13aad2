"""The files that an instructor has made assignments by an answer, without course.toml.

Such an assignment is known by the id in its origin. The course has its points, dates and rules, so the folder
only supplies the task.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import PurePosixPath

from bot.client import Assignment, FileDecision, Origin
from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.origins import CHOSEN_PREFIX, digest
from bot.core.dates import Calendar


@dataclass(frozen=True, slots=True)
class ChosenTask:
    source: FolderFile
    entry_id: str
    points: int
    due: datetime
    existing: Assignment | None = None


def is_chosen_task(origin: Origin) -> bool:
    return origin.entry_id.startswith(CHOSEN_PREFIX)


def chosen_tasks(
    folder: Folder,
    existing: Iterable[tuple[Origin, Assignment]],
    decisions: Iterable[FileDecision],
    answers: Sequence[Answer],
    calendar: Calendar,
) -> list[ChosenTask]:
    contents = {each.path: each.content for each in decisions}
    tasks: dict[PurePosixPath, ChosenTask] = {}
    found = [(_file_of(PurePosixPath(each[0].path), contents, folder), *each) for each in existing]
    # A file that has moved takes the place from the task whose path it now has.
    for file, origin, old in sorted(found, key=lambda each: not each[0] or str(each[0].path) != each[1].path):
        if file:
            tasks[file.path] = ChosenTask(file, origin.entry_id, old.points, old.everybodys_due, old)
    lost = {old.id: (origin, old) for file, origin, old in found if file is None}
    same = {path: item_id for verb, path, item_id in answers if verb == Verb.SAME}
    for verb, path, settings in answers:
        if verb == Verb.ASSIGN and (file := folder.files.get(PurePosixPath(path))):
            points, _space, when = settings.partition(" ")
            due = calendar.parse_any(when)
            new = ChosenTask(file, CHOSEN_PREFIX + digest((path, file.sha256)), int(points), due)
            if same.get(path) in lost:
                origin, old = lost.pop(same[path])
                new = replace(new, entry_id=origin.entry_id, existing=old)
            tasks[file.path] = replace(tasks.get(file.path, new), points=new.points, due=due)
    return list(tasks.values())


def _file_of(path: PurePosixPath, contents: dict[str, str], folder: Folder) -> FolderFile | None:
    """Follows an unchanged file that was moved. If another file has its path, that is the edited task, and
    the unchanged one its backup, unless the tasks were renumbered."""
    in_place, content = folder.files.get(path), contents.get(str(path))
    if content is None or (in_place and in_place.sha256 == content):
        return in_place
    moved = (
        file
        for file in folder.files.values()
        if in_place is None or _is_renumbered(path, file.path)
        if file.sha256 == content
    )
    return next(moved, in_place)


def _is_renumbered(old: PurePosixPath, new: PurePosixPath) -> bool:
    return re.sub(r"\d+", "0", str(old)) == re.sub(r"\d+", "0", str(new))
