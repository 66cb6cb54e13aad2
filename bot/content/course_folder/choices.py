"""Which folders, and which kinds of files in them, the instructor has chosen for students.

A choice is about a `Group`: the files with one ending in one folder. So a folder or a kind of file that
appears later has no choice, and is private. The folders of all weeks count as one, except those with
a name such as `week3-old`.
"""

import hashlib
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from functools import cached_property
from pathlib import PurePosixPath

from bot.arguments.weeks import week_in
from bot.client import FileDecision, Origin
from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.kinds import SIDE_KINDS, Kind, is_common, is_for_figures, kind_of
from bot.content.course_folder.suggestions import is_about_the_course, is_for_staff, suggested_kinds
from bot.content.course_folder.upgrade import is_about_upgrade
from documents.file_names import is_syllabus
from protos.limits import PATH_CHARACTERS_MAX

MATERIALS = "materials"
"""The folder for materials that belong to no week."""
TOP = PurePosixPath()

_COMPRESSED = frozenset({".gz", ".bz2", ".xz", ".zst"})
_START = "/start"
"""The records of choices are file decisions whose paths begin with a slash, as no file's path does."""


class Choice(StrEnum):
    """The values are stored."""

    PUBLISH = "publish"
    """A file opens with the week in its path, or else at once."""
    NOW = "now"
    WEEKLY = "weekly"
    """A number in the path counts as a week too."""
    UNASKED = "unasked"
    """As PUBLISH, but stored without a question by an earlier release."""
    UNCHOSEN = "unchosen"
    """Private, except for the files that the course has already."""
    PRIVATE = "private"

    @property
    def publishes(self) -> bool:
        return self not in {Choice.UNCHOSEN, Choice.PRIVATE}


@dataclass(frozen=True, slots=True)
class Group:
    folder: PurePosixPath
    """With `week*` in the place of a week's name."""
    ending: str
    kind: Kind
    has_weeks: bool
    is_usual: bool
    """Whether it is suggested beside a course file. Earlier releases published it without a choice."""
    is_about_course: bool
    """A syllabus, and similar files at the top, do not share a choice with the files beside them."""

    @property
    def key(self) -> str:
        source = " source" if self.kind is Kind.SOURCE else ""
        name = "week" if self.has_weeks else "course" if self.is_about_course else ""
        key = f"/{self.folder}/{name}*{self.ending}{source}"
        return key if len(key) <= PATH_CHARACTERS_MAX else f"/{hashlib.sha256(key.encode()).hexdigest()}"


def _with_any_week(folder: PurePosixPath) -> PurePosixPath:
    names = map(PurePosixPath, folder.parts)
    return PurePosixPath(
        *(each if week_in(each) is None or is_for_staff(each) else "week*" for each in names)
    )


def _group_of(path: PurePosixPath, folder: Folder) -> Group:
    kind, has_weeks = kind_of(path, folder.files), week_in(path) is not None
    # A table beside the weeks is often a list of students, and another folder that of an assignment.
    is_in_place = kind is not Kind.DATA and (path.parent == TOP or not folder.course_file)
    is_in_place = is_in_place or has_weeks or path.parts[0].lower() == MATERIALS
    is_usual = is_in_place and is_common(path) and kind is not Kind.SOURCE
    suffixes = path.suffixes[-2:] if path.suffix.lower() in _COMPRESSED else [path.suffix]
    ending = "".join(suffixes).lower() or f"/{path.name}"
    is_readme = str(path).lower() == "readme.md"
    is_about_course = is_readme or (
        (path.parent == TOP or is_syllabus(path)) and is_about_the_course(path, kind)
    )
    is_about_course = is_about_course and not folder.course_file and (path.parent == TOP or not has_weeks)
    ending = f"/{path.name}" if is_readme else ending
    return Group(_with_any_week(path.parent), ending, kind, has_weeks, is_usual, is_about_course)


class Choices:
    def __init__(
        self,
        folder: Folder,
        records: Iterable[FileDecision],
        origins: Iterable[Origin],
        answers: Sequence[Answer],
        *,
        asks: bool,
    ) -> None:
        """`asks`: somebody sees the questions, and takes the suggested answers by confirming."""
        self._asks = asks
        self.groups: dict[Group, list[FolderFile]] = {}
        self.open: dict[Group, bool] = {}
        """The groups to ask about, and whether students get them if nothing is typed."""
        self.start: date | None = None
        """The first day of week 1, if the course needs one that course.toml does not give."""
        self._folder = folder
        self._answers = answers
        self._records = {each.path: each.content for each in records if not is_about_upgrade(each.path)}
        self.origins = [each for each in origins if each.path]
        self._paths_by_content: dict[str, list[PurePosixPath]] = {}
        for each in self.origins:
            self._paths_by_content.setdefault(each.content, []).append(PurePosixPath(each.path))
        self._chosen: dict[Group, Choice] = {}
        self._groups: dict[PurePosixPath, Group] = {}
        self._synced: set[PurePosixPath] = set()
        self._private_folders: dict[PurePosixPath, bool] = {}

    def known_start(self) -> date | None:
        typed = [each.key for each in self._answers if each.verb == Verb.START]
        day = typed[-1] if typed else self._records.get(_START)
        return date.fromisoformat(day) if day else None

    def decide(self, files: Iterable[FolderFile], embedded: Collection[PurePosixPath]) -> None:
        """Finds the choice for each of the files. The `embedded` ones are shown by a text."""
        for file in files:
            group = _group_of(file.path, self._folder)
            if group.is_usual or file.path not in embedded:
                self._groups[file.path] = group
                self.groups.setdefault(group, []).append(file)
        # A file with an entry or an answer of its own says nothing about the files beside it.
        materials = {each.path for each in self.origins if each.item_id.startswith(("M", "P"))}
        self._synced = {
            path
            for path, group in self._groups.items()
            if group.is_usual and str(path) in materials and str(path) not in self._records
        }
        stored = {group: self._stored(group) for group in self.groups}
        is_from_earlier_release = not any(path.startswith("/") for path in self._records)
        is_known = any(PurePosixPath(each.path) in self._folder.files for each in self.origins)
        is_known = is_known or any(stored.values()) or bool(self._moved_in)
        # Nobody checks what a script takes, so it has only one first sync.
        is_first = not is_known and (self._asks or is_from_earlier_release)
        suggested = self._suggested() | self._exported() if is_first else set()
        for group, members in self.groups.items():
            synced = [file.path in self._synced for file in members]
            if stored[group] in list(Choice):
                self._chosen[group] = Choice(stored[group] or "")
            elif is_from_earlier_release and any(synced):
                self._chosen[group] = Choice.UNASKED
            elif not all(
                each or str(file.path) in self._records for each, file in zip(synced, members, strict=True)
            ):
                self.open[group] = group in suggested
                if self._asks or group in suggested:
                    self._chosen[group] = Choice.PUBLISH if group in suggested else Choice.UNCHOSEN
        self._apply_answers()
        self._settle_folders()

    def _stored(self, group: Group) -> str | None:
        """A syllabus in a folder follows that folder until it has a choice of its own."""
        beside = group if group.folder == TOP else replace(group, is_about_course=False)
        return self._records.get(group.key) or self._records.get(beside.key)

    def _suggested(self) -> set[Group]:
        folders: dict[PurePosixPath, dict[PurePosixPath, Kind]] = {}
        for path, group in self._groups.items():
            folders.setdefault(group.folder, {})[path] = group.kind
        if self._folder.course_file:
            usual = {group.folder for group in self.groups if group.is_usual and group.folder != TOP}
            return {
                group
                for group in self.groups
                if (group.is_usual or (group.kind is Kind.DATA and group.folder in usual))
                and not is_for_staff(group.folder)
            }
        kinds = suggested_kinds(folders)
        # Code and tables at the top belong to the course only if its lessons are there.
        if len(folders) == 1:
            kinds[TOP] = set(Kind) - SIDE_KINDS
        elif any(
            group.folder == TOP and group.is_about_course and group.kind is Kind.NOTEBOOK
            for group in self.groups
        ):
            kinds[TOP] |= {Kind.NOTEBOOK, Kind.CODE, Kind.DATA}
        kinds.setdefault(TOP, set()).add(Kind.PDF)
        return {group for group in self.groups if group.is_about_course or group.kind in kinds[group.folder]}

    def _exported(self) -> set[Group]:
        """An export inside a folder is often that of an earlier term, so it must come alone."""
        is_export = all(file.platform for files in self.groups.values() for file in files)
        return set(self.groups) if is_export else set()

    def _apply_answers(self) -> None:
        by_key = {group.key: group for group in self.groups}
        for verb, key, _item_id in self._answers:
            if key in by_key:
                self._chosen[by_key[key]] = Choice(verb)
            elif key.endswith("/") and verb in list(Choice):
                self._chosen |= dict.fromkeys(self._in_folder(PurePosixPath(key), Choice(verb)), Choice(verb))

    def _in_folder(self, folder: PurePosixPath, choice: Choice) -> list[Group]:
        """An answer for a folder reaches the folders in it, but publishes none that looks private."""
        return [
            group
            for group in self.groups
            if (group.folder == TOP if folder == TOP else group.folder.is_relative_to(folder))
            if not choice.publishes
            or not (group.kind in SIDE_KINDS or is_for_staff(group.folder.relative_to(folder)))
        ]

    def _settle_folders(self) -> None:
        """Drops the questions about side kinds in private folders, and notes which folders are private."""
        main = [group for group in self.groups if group.kind not in SIDE_KINDS]
        published = {group.folder for group in main if self.choice(group).publishes}
        private = {group.folder for group in main} - published
        for group in list(self.open):
            if group.kind in SIDE_KINDS and group.folder in private and not self.choice(group).publishes:
                del self.open[group]
                self._chosen.pop(group, None)
        # Nobody needs to choose a folder of figures for the texts that show them.
        hiding = [
            group
            for group in main
            if self.choice(group) is Choice.PRIVATE
            or (group.is_usual and group.kind is not Kind.PICTURE and not is_for_figures(group.folder))
        ]
        self._private_folders = {group.folder: True for group in hiding}
        self._private_folders |= {
            each.folder: False for path, each in self._groups.items() if self.of(path).publishes
        }

    def choice(self, group: Group) -> Choice:
        return self._chosen.get(group, Choice.UNCHOSEN)

    def of(self, path: PurePosixPath) -> Choice:
        """The choice for a file that `decide` has got."""
        choice = self.choice(self._groups[path]) if path in self._groups else Choice.UNCHOSEN
        return Choice.UNASKED if choice is Choice.UNCHOSEN and path in self._synced else choice

    def hides(self, path: PurePosixPath, page: PurePosixPath) -> bool:
        """Whether a picture or an include of the page lies in another folder, which is private."""
        for folder in path.parents[:-1]:
            if page.is_relative_to(folder):
                break
            if (is_private := self._private_folders.get(_with_any_week(folder))) is not None:
                return is_private
        return False

    def has_published(self, file: FolderFile) -> bool:
        """Whether an item comes from this very file, which may have moved. A copy is another file."""
        files = self._folder.files
        return any(
            path == file.path
            or path not in files
            or files[path].size != file.size
            or files[path].sha256 != file.sha256
            for path in self._paths_by_content.get(file.sha256, ())
        )

    def is_newly_chosen(self, path: PurePosixPath) -> bool:
        """For a file that students get: whether its group was not published before this sync."""
        group = self._groups.get(path)
        return group is not None and (
            group in self.open or self._stored(group) in {Choice.UNCHOSEN, Choice.PRIVATE}
        )

    def moved_to(self, origin: Origin) -> str:
        """The new path of an item's file, if that has moved to a folder which is not chosen yet. An edited
        file is found by its name, beside one that has moved unchanged."""
        old = PurePosixPath(origin.path)
        if not origin.path or old in self._folder.files:
            return ""
        waiting = [
            file
            for group in self._moved_in
            # To move a file out of the usual folders has always withdrawn it.
            if self.choice(group) is Choice.UNCHOSEN
            and (group.is_usual or not _group_of(old, self._folder).is_usual)
            for file in self.groups[group]
        ]
        found = [file for file in waiting if file.sha256 == origin.content]
        found += [file for file in waiting if file.path.name == old.name]
        return str(found[0].path) if found else ""

    @cached_property
    def _moved_in(self) -> list[Group]:
        """The groups in the folders that have a synced file under a new path."""
        gone = {each.content for each in self.origins if PurePosixPath(each.path) not in self._folder.files}
        files = self._folder.files
        folders = {
            group.folder for path, group in self._groups.items() if gone and files[path].sha256 in gone
        }
        return [group for group in self.groups if group.folder in folders]

    def records(self) -> list[FileDecision]:
        """The changes of the stored choices. A new term deletes the records with `publish`, so it keeps the
        choices, and loses the start."""
        records = [
            FileDecision(path=group.key, content=choice.value, publish=False)
            for group, choice in self._chosen.items()
        ]
        if self.start:
            records.append(FileDecision(path=_START, content=self.start.isoformat(), publish=True))
        return [each for each in records if each.content != self._records.get(each.path)]


def about_files(records: Iterable[FileDecision]) -> list[FileDecision]:
    return [each for each in records if not each.path.startswith("/")]
