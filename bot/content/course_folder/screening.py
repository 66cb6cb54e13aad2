"""Decides which files of a folder students get. Every file passes here, and so does every file left out."""

from collections.abc import Iterable
from dataclasses import replace
from enum import StrEnum
from pathlib import PurePosixPath

from bot.client import FileDecision
from bot.client.doubtful_parts import explained, hidden_by_other_files
from bot.content.course_folder.answers import ABOUT_FILES, CHOOSE, Answer, Verb
from bot.content.course_folder.file_checks import MARKUP_BYTES_MAX, doubts_inside
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.lines import Line, Section
from bot.content.course_folder.staff_files import marked_for_staff
from bot.content.course_folder.upgrade import Upgrade
from bot.content.files.doubtful_names import reasons_in_names
from bot.core.i18n import _
from documents.doubts import Cause, doubts_in
from documents.doubts import Doubt as InnerDoubt
from documents.file_names import is_private, is_solution
from documents.formats import format_of


class Doubt(StrEnum):
    """Files with different doubts never share a question. The values are the keys of these questions."""

    FOR_STAFF = "/doubtful"
    FINISHED_WORK = "/unproven"
    INSIDE = "/unclear"
    UPGRADE = "/earlier"


class Screening:
    def __init__(
        self,
        folder: Folder,
        stored: Iterable[FileDecision],
        answers: Iterable[Answer],
        upgrade: Upgrade,
        bytes_max: int,
    ) -> None:
        self.bytes_max = bytes_max
        """The nodes store no larger file."""
        self.upgrade = upgrade
        self.lines: dict[str, Line] = {}
        """What students do not get, by its path or place."""
        self.held_back: dict[str, str] = {}
        """The SHA-256 of each file that waits for an answer, by its path."""
        self.approved: set[str] = set()
        """The SHA-256 of the files that have the instructor's yes, which the nodes ask for."""
        self.screened: list[str] = []
        """The paths that an answer can name."""
        self.suspicions: dict[PurePosixPath, str] = {}
        """Doubts that come from other files."""
        self.brought_along: dict[PurePosixPath, str] = {}
        """Doubts about files in chosen folders. They remain if a text includes the file."""
        self.finished_work: dict[PurePosixPath, str] = {}
        """The reason for each file that looks solved when it is compared with its task."""
        self.in_course: set[str] = set()
        """The SHA-256 of the files that the course has already. Their inside is not asked about again."""
        self.copies: set[PurePosixPath] = set()
        """New materials that equal another file. They are screened even if the course has that one."""
        self.scheduled: set[tuple[str, str]] = set()
        """The SHA-256 and the name of each scheduled file. A copy with another name could appear earlier."""
        self.parts: set[PurePosixPath] = set()
        """The figures and the files of a layout, which are no materials."""
        self.tasks: list[FolderFile] = []
        """The files that an answer has made assignments."""
        self.paths = folder.files.keys()
        self._by_name = reasons_in_names(self.paths)
        self.ticked: set[str] = set()
        """The files that are chosen one by one. They are screened like those of a chosen folder."""
        self._inside: dict[PurePosixPath, list[InnerDoubt]] = {}
        texts = {str(path): file.read for path, file in folder.files.items() if file.size <= MARKUP_BYTES_MAX}
        self._doubts = {PurePosixPath(path): why for path, why in hidden_by_other_files(texts).items()}
        self._stored = {each.path: each for each in stored}
        files = {str(path): file for path, file in folder.files.items() if 0 < file.size <= self.bytes_max}
        self._decisions = _after_moves(self._stored, files) if self._stored else {}
        self._answered: set[str] = set()
        for verb, path, _item_id in answers:
            if verb in ABOUT_FILES and path in files:
                self._answered.add(path)
                self._decisions[path] = FileDecision(
                    path=path, content=files[path].sha256, publish=verb == Verb.PUBLISH
                )
                self.ticked.discard(path)
            elif verb in {CHOOSE, Verb.ASSIGN} and path in files:
                self.ticked.add(path)
                if path in self._decisions and not self._decisions[path].publish:
                    del self._decisions[path]
        self._new_doubts = self._check_edits(files)
        self._private = {each.content: each.path for each in self._decisions.values() if not each.publish}

    def _check_edits(self, files: dict[str, FolderFile]) -> dict[PurePosixPath, str]:
        """A decision passes to the edited file, unless it would publish doubtful content. Returns those
        doubts."""
        decisions = self._decisions
        edited = {
            files[path]: each
            for path, each in decisions.items()
            if path in files and files[path].sha256 != each.content
        }
        published = [file for file, each in edited.items() if each.publish]
        doubts = {
            file.path: why
            for file in published
            if (why := self._doubt_inside(file) or marked_for_staff(file))
        }
        for file, each in edited.items():
            if file.path not in doubts:
                decisions[each.path] = replace(each, content=file.sha256)
        return doubts

    def keep_secret(self, tests: Iterable[FolderFile]) -> None:
        """A copy of a test in another place waits for an answer."""
        self._private |= {each.sha256: str(each.path) for each in tests if each.size <= self.bytes_max}

    def examine(self, files: Iterable[FolderFile]) -> None:
        """Reads many files together, which is faster than one by one in `admits`."""
        new = {file.path: file for file in files if file.path not in self._doubts}
        if new:
            self._doubts |= {
                path: _hidden_there(file) or self._by_name.get(path) or marked_for_staff(file)
                for path, file in new.items()
            }
            undecided = [file for path, file in new.items() if str(path) not in self._decisions]
            self._inside |= doubts_inside(list(filter(self._is_new, undecided)))

    def admits(
        self, file: FolderFile, *, is_meant: bool, unusual: str = "", may_be_old: bool = False
    ) -> bool:
        """Whether students get the file; if not, it gets a line with the reason. `is_meant`: course.toml asks
        for this very file. `unusual`: why such a file is not published by default. `may_be_old`: an earlier
        release may have held it back."""
        path = str(file.path)
        self.screened.append(path)
        if file.path in self._new_doubts and (not is_meant or self._doubt_inside(file, is_meant=True)):
            section, reason = Section.HELD_BACK, self._new_doubts[file.path]
        elif decision := self._decisions.get(path):
            section, reason = Section.LEFT_OUT, "" if decision.publish else _("You keep it private.")
        elif unusual and path not in self.ticked:
            section, reason = Section.LEFT_OUT, unusual
        elif is_meant:
            # To name a file is no yes to what is hidden in it.
            section, reason = Section.HELD_BACK, self._doubt_inside(file, is_meant=True)
        else:
            section, reason = Section.HELD_BACK, self.doubt_about(file)
            if not reason and may_be_old and self._is_new(file) and self.upgrade.holds(file):
                reason = _("It may have been held back before Homeroom was upgraded. Check it once.")
        if reason:
            self.lines[path] = Line(section, path, [reason], path, ABOUT_FILES)
        if reason and section is Section.HELD_BACK:
            self.held_back[path] = file.sha256 if file.size <= self.bytes_max else ""
        if not reason and self._has_yes(file, is_meant=is_meant):
            self.approved.add(file.sha256)
        if not reason and path in self.ticked:
            self._decisions[path] = FileDecision(path=path, content=file.sha256, publish=True)
        return not reason

    def _has_yes(self, file: FolderFile, *, is_meant: bool) -> bool:
        """A file that was only ticked has a stored decision too. If the sync has no doubt about it, nobody
        was asked, so the nodes' own findings still need an answer."""
        path = str(file.path)
        is_named_as_solution = is_solution(path) or (file.path in self._by_name and not is_private(path))
        if path in self._answered or (is_meant and is_named_as_solution):
            return True
        if path in self.ticked or path not in self._decisions:
            return False
        return not self._is_new(file) or bool(self.doubt_about(file))

    def is_decided(self, path: str) -> bool:
        return path in self._decisions

    def doubt_about(self, file: FolderFile) -> str:
        """Why students should perhaps not get it; empty if nothing suggests that."""
        if self._private and file.size <= self.bytes_max and file.sha256 in self._private:
            return _("It is a copy of {path}, which you keep private.", path=self._private[file.sha256])
        self.examine([file])
        # A yes to its name must not publish its notes unmentioned.
        path = file.path
        outside = self._doubts[path] or self.brought_along.get(path) or self.suspicions.get(path)
        outside = outside or self.finished_work.get(path)
        return " ".join(filter(None, [outside, self._doubt_inside(file)]))

    def shows_solutions(self, path: PurePosixPath) -> bool:
        return any(each.cause is Cause.SOLUTIONS for each in self._inside.get(path, ()))

    def _doubt_inside(self, file: FolderFile, *, is_meant: bool = False) -> str:
        """Whoever asks for a file that is named as a solution has said yes to its visible solutions."""
        if not self._is_new(file):
            return ""
        if file.path not in self._inside:
            self._inside[file.path] = doubts_in(str(file.path), file.content())
        known = Cause.SOLUTIONS if is_meant and is_solution(str(file.path)) else None
        return explained([each for each in self._inside[file.path] if each.cause is not known])

    def _is_new(self, file: FolderFile) -> bool:
        if file.path in self.copies:
            return True
        if file.size > self.bytes_max or file.sha256 in self.in_course:
            return False
        return (file.sha256, file.path.name) not in self.scheduled

    def doubt_of(self, line: Line) -> Doubt:
        """The kind of the first reason for which the line's file is held back."""
        path = PurePosixPath(line.key)
        if path in self.upgrade.held:
            return Doubt.UPGRADE
        inside = "" if self.shows_solutions(path) else explained(self._inside.get(path, ()))
        for doubt, why in ((Doubt.FINISHED_WORK, self.finished_work.get(path)), (Doubt.INSIDE, inside)):
            if why and line.details[0].startswith(why):
                return doubt
        return Doubt.FOR_STAFF

    def add_to_doubt(self, path: str, sentence: str) -> None:
        line = self.lines[path]
        self.lines[path] = replace(line, details=[" ".join([*line.details, sentence])])

    def leave_out(self, name: object, reason: str, *, decides_points: bool = False) -> None:
        """Lists a file or an entry as left out, for a reason that no answer can change."""
        self.lines[f"{name}: {reason}"] = Line(
            Section.LEFT_OUT, str(name), [reason], decides_points=decides_points
        )

    def records(self) -> list[FileDecision]:
        """The changes of the stored decisions. One without content removes a decision."""
        removed = [
            FileDecision(path=path, content="", publish=False)
            for path in self._stored
            if path not in self._decisions
        ]
        return [*removed, *(each for each in self._decisions.values() if each != self._stored.get(each.path))]


def _hidden_there(file: FolderFile) -> str:
    return _("It is unpublished or hidden in {platform}.", platform=file.platform) if file.is_hidden else ""


def _after_moves(stored: dict[str, FileDecision], files: dict[str, FolderFile]) -> dict[str, FileDecision]:
    """A decision follows the content of its file to another path, unless that needs a new yes. Otherwise it
    stays with the path. A private path that is still in use stays private, because the other file may be a
    backup. If two decisions reach one file, it is private."""
    in_place = {
        path: each for path, each in stored.items() if path in files and files[path].sha256 == each.content
    }
    if len(in_place) == len(stored):
        return in_place
    paths = {file.sha256: path for path, file in files.items() if path not in in_place}
    moved, stayed = {}, {}
    for each in sorted(stored.values(), key=lambda each: not each.publish):
        if each.path in in_place:
            continue
        new_path = paths.get(each.content)
        if new_path and not (each.publish and _needs_new_yes(each.path, new_path)):
            moved[new_path] = replace(each, path=new_path)
        if not new_path or (not each.publish and each.path in files):
            stayed[each.path] = each
    return stayed | moved | in_place


def _needs_new_yes(old_path: str, new_path: str) -> bool:
    """The file is now in a private place, or in a format from which other parts are removed."""
    return (is_private(new_path) and not is_private(old_path)) or format_of(old_path) != format_of(new_path)


def names_exactly(pattern: str, path: PurePosixPath) -> bool:
    """Whether the pattern names this one file, and not its folder or files like it."""
    return "*" not in pattern and _last_name(pattern) == path.name.casefold()


def is_meant_by(pattern: str, path: PurePosixPath) -> bool:
    """Whether the author of the pattern knows what kind of file it finds: "week*/solution*" and
    "week*/quiz.md" show that, and "exams/*" does not."""
    has_its_name = _last_name(pattern) == path.name.casefold()
    is_known = is_private(pattern) and has_its_name and not is_solution(str(path))
    return names_exactly(pattern, path) or is_solution(pattern) or is_known


def _last_name(pattern: str) -> str:
    return pattern.replace("\\", "/").rpartition("/")[2].casefold()
