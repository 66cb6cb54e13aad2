"""The files of a course, from a directory or a zip archive."""

import os
import re
import unicodedata
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property, partial
from pathlib import Path, PurePosixPath

from bot.arguments.weeks import week_in
from bot.content.files.archives import ReceivedArchive, portable_name
from bot.core.bad_values import BadFiles, BadValue
from bot.core.files.file_content import content_at, digest_of, for_screening, part_of
from bot.core.i18n import _
from bot.core.phrases import shorten, too_long
from documents.archives import MEMBERS_MAX
from documents.large_files import Content
from protos.limits import FILE_BYTES_MAX, PATH_CHARACTERS_MAX

COURSE_FILE = "course.toml"
MOODLE_INDEX = "moodle_backup.xml"
_COURSE_FILES = (COURSE_FILE, f"{COURSE_FILE}.txt")
"""Notepad adds the second ending."""
_AUXILIARY_FOLDER = re.compile(r"\..*|__MACOSX|__pycache__|node_modules|venv", re.IGNORECASE)
_AUXILIARY_FILE = re.compile(
    r"\..*|~\$.*|.*~|#.*#|Thumbs\.db|desktop\.ini|.*\.(?:aux|toc|nav|snm|fls|fdb_latexmk|synctex\.gz|pyc)",
    re.IGNORECASE,
)
_PLAIN_NAME = re.compile(r"[^\x00-\x1f\x7f\u2028\u2029\\]{1,255}")
"""The nodes refuse other names."""
COMPARISONS_MAX = 2_000_000
"""The most comparisons between the patterns of a course file and the paths in its folder."""


@dataclass(frozen=True)
class FolderFile:
    path: PurePosixPath
    """The path within the course's folder."""
    size: int
    content: Callable[[], Content]
    platform: str = ""
    """Canvas or Moodle, if the file comes from an export. The next fields say how it appears there."""
    title: str = ""
    is_hidden: bool = False

    @cached_property
    def sha256(self) -> str:
        return digest_of(self.content())

    def read(self) -> bytes:
        """Only the beginning of a file that is too large for the memory."""
        return part_of(self.content(), 0, FILE_BYTES_MAX)


class Folder:
    def __init__(
        self,
        files: Iterable[FolderFile],
        omitted: Iterable[tuple[str, str]] = (),
        secret: Iterable[FolderFile] = (),
        code_page: str = "",
    ) -> None:
        self.code_page = code_page
        """That of the names in an archive, if it was guessed."""
        self.secret = list(secret)
        """The tests of assignments. They are not among `files`."""
        self.omitted = list(omitted)
        """The paths that cannot be used, each with the reason."""
        self.files: dict[PurePosixPath, FolderFile] = {}
        for file in sorted(files, key=lambda file: natural_order(str(file.path))):
            path = str(file.path)
            if len(path) > PATH_CHARACTERS_MAX or not all(map(_PLAIN_NAME.fullmatch, file.path.parts)):
                self.omitted.append((shorten(path, 100), _("Please give it a shorter, plain name.")))
            else:
                self.files[file.path] = file
        found = self.files.values()
        self.course_file = next((file for file in found if str(file.path).lower() in _COURSE_FILES), None)
        self._names = [(str(file.path).casefold().split("/"), file) for file in found]
        self._matches: dict[PurePosixPath, list[FolderFile]] = {}
        self._comparisons = 0

    def is_auxiliary(self, path: PurePosixPath) -> bool:
        """Whether the file is hidden, or an editor or LaTeX has added it."""
        is_of_latex = path.suffix in {".log", ".out"} and path.with_suffix(".tex") in self.files
        return is_of_latex or _AUXILIARY_FILE.fullmatch(path.name) is not None

    def matching(self, pattern: str, within: PurePosixPath | None = None) -> list[FolderFile]:
        """The file with this path, or else those that match it or are in a folder that does. `*` stands for
        any part of one name. Case is ignored, as on Windows and macOS. Raises BadValue."""
        if len(pattern) > PATH_CHARACTERS_MAX:
            raise BadValue(too_long(len(pattern), PATH_CHARACTERS_MAX))
        typed = unicodedata.normalize("NFC", pattern.replace("\\", "/"))
        path = PurePosixPath(os.path.normpath(within / typed if within else typed.lstrip("/")))
        if path in self.files:
            return [self.files[path]]
        self._comparisons += len(self._matches.get(path, self.files))
        if self._comparisons > COMPARISONS_MAX:
            raise BadValue(_("There are too many patterns for so many files. Please use fewer."))
        if path not in self._matches:
            parts = [part.casefold().replace("[", "[[]") for part in path.parts]
            self._matches[path] = [
                file
                for names, file in self._names
                if len(names) >= len(parts) and all(map(fnmatchcase, names, parts, strict=False))
            ]
        return self._matches[path]


def read_directory(root: Path) -> Folder:
    """Raises OSError, and BadFiles if it has too many files."""

    def fail(error: OSError) -> None:
        raise error

    files, omitted, real_root = [], [], root.resolve()
    for directory, folders, names in os.walk(root, onerror=fail):
        folders[:] = [name for name in folders if not _AUXILIARY_FOLDER.fullmatch(name)]
        links = [name for name in folders if Path(directory, name).is_symlink()]
        for file in (Path(directory, name) for name in (*names, *links)):
            name = os.fsencode(file.relative_to(root).as_posix()).decode(errors="replace")
            path = PurePosixPath(unicodedata.normalize("NFC", name))
            if file.is_file() and file.resolve().is_relative_to(real_root):
                files.append(FolderFile(path, file.stat().st_size, partial(_content_at, file)))
            elif not _AUXILIARY_FILE.fullmatch(path.name):
                omitted.append((name, _("Only links to files within the folder are followed.")))
        if len(files) + len(omitted) > MEMBERS_MAX:
            raise BadFiles(
                _("{name} contains more than {count} files. Please split it.", name=root, count=MEMBERS_MAX)
            )
    return Folder(files, omitted)


def _content_at(path: Path) -> Content:
    return for_screening(content_at(path))


def read_archive(name: str, content: Content) -> Folder:
    """Raises BadFiles."""
    archive = ReceivedArchive(name, content, tar_with=MOODLE_INDEX, guesses_names=True)
    archive.check_inner_archives()
    packed = {
        PurePosixPath(*file.folders, file.name): file
        for file in archive.files
        if not any(map(_AUXILIARY_FOLDER.fullmatch, file.folders))
    }
    visible = [path for path in packed if not _AUXILIARY_FILE.fullmatch(path.name)]
    root = _root(visible)
    files = [
        FolderFile(path.relative_to(root), file.size, partial(archive.content, file))
        for path, file in packed.items()
        if path.is_relative_to(root)
    ]
    outside = _("It is outside the folder that has course.toml.")
    omitted = [(str(path), outside) for path in visible if not path.is_relative_to(root)]
    return Folder(files, omitted, code_page=archive.code_page)


def folder_name(title: str) -> str:
    """A name for a folder that is not skipped when it is read."""
    name = portable_name(title)
    return f"_{name}" if _AUXILIARY_FOLDER.fullmatch(name) else name


def _root(paths: list[PurePosixPath]) -> PurePosixPath:
    """The course's folder in the archive. People pack either the folder or its content."""
    if course_files := [path for path in paths if path.name.lower() in _COURSE_FILES]:
        return min(course_files, key=lambda path: len(path.parts)).parent
    tops = {path.parts[0] if len(path.parts) > 1 else "" for path in paths}
    top = PurePosixPath(tops.pop() if len(tops) == 1 else "")
    return top if week_in(top) is None else PurePosixPath()


def natural_order(path: str) -> list[str]:
    """A sort key by which week2 comes before week10, and "Lecture-3" before "Lecture 10"."""
    parts = re.split(r"(\d+)", path.casefold())
    return [*(part.zfill(12) if part.isdigit() else part.rstrip(" _-") for part in parts), "", path]
