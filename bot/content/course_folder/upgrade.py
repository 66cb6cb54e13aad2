"""Holds back the files that would be new in the first sync after an upgrade, until somebody answers.

Releases up to 0.6.0 held files back for more reasons, and did not store which. So a file that the course
lacks may be an exam as well as next week's notes.
"""

from collections.abc import Collection, Sequence
from pathlib import PurePosixPath

from bot.client import FileDecision, Origin
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.kinds import SOLVED_IN_PLACE
from bot.content.course_folder.origins import digest

UPGRADED = "/upgraded"
"""The record of a course that needs no such sync. The path of each hold's record begins with it."""


class Upgrade:
    def __init__(self, folder: Folder, records: Sequence[FileDecision], origins: Collection[Origin]) -> None:
        self._stored = {each.path: each.content for each in records if is_about_upgrade(each.path)}
        self._synced = {PurePosixPath(each.path) for each in origins if each.path}
        self._tasks = {PurePosixPath(each.path) for each in origins if each.item_id.startswith("A")}
        self._moved = {path.name for path in self._synced if path not in folder.files}
        self.is_due = bool(records or self._synced) and UPGRADED not in self._stored
        self.held: dict[PurePosixPath, str] = {}
        """The SHA-256 of each file that waits for this reason alone."""

    def holds(self, file: FolderFile) -> bool:
        """Decides for a file whose content the course lacks. A hold outlasts an edit or a move."""
        if not self.is_due:
            is_held = _key(file.path) in self._stored or file.sha256 in self._stored.values()
        else:
            is_edit = file.path in self._synced or file.path.name in self._moved
            # The course keeps only the text of a task, so an unchanged one would look edited.
            may_be_solved = file.path.suffix.lower() in SOLVED_IN_PLACE and file.path not in self._tasks
            is_held = not is_edit or may_be_solved
        if is_held:
            self.held[file.path] = file.sha256
        return is_held

    def records(self) -> list[FileDecision]:
        """The changes. UPGRADED comes last, so that an interrupted run loses no hold."""
        records = {_key(path): content for path, content in self.held.items()} | {UPGRADED: "yes"}
        return [
            FileDecision(path=path, content=content, publish=False)
            for path, content in records.items()
            if content != self._stored.get(path)
        ]


def is_about_upgrade(path: str) -> bool:
    return path.partition(":")[0] == UPGRADED


def _key(path: PurePosixPath) -> str:
    return f"{UPGRADED}:{digest(str(path))}"
