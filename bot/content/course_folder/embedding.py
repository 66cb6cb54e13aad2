"""Which files of a folder go with a text, as its pictures and includes.

Only the students' version of the text counts. A file that is a material, or belongs to an assignment, is
never embedded: readers get it from that item, once it has opened.
"""

import hashlib
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from pathlib import PurePosixPath

from bot.arguments.weeks import Weeks, week_in
from bot.client import Placement
from bot.content.course_folder.choices import Choices
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.screening import Screening
from bot.content.reading.blocks import Block, Kind, missing_files
from bot.content.reading.reading import (
    INCLUDE_DEPTH_MAX,
    INCLUDED_BYTES_MAX,
    WITH_PICTURES,
    included_addresses,
    instruction_blocks,
    picture_addresses,
    read_blocks,
    shown_text,
)
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from documents.addresses import FIGURES, find_by_path, is_picture, path_key
from documents.file_names import Meant, is_private, meant_by
from documents.formats import Format, format_of
from documents.text_files import readable
from protos.limits import EMBEDDED_FILES_MAX, FILE_BYTES_MAX

_NAME = re.compile(r"[\w.+-]+")
_INCLUDING = re.compile(
    r"""include(?:_relative)?\}? ++(?:\\?["']|\S{0,200}\.\w)"""  # before a file's name, unlike the verb
    r"|:load:|\bchild ?[=:]|include_?graphics|!\[|\{(?:figure|image)\}"
)
_LINK = re.compile(r"(?<!!)\[([^\[\]]*+)\]\(([^()\s#]++)\)")
_INPUT = re.compile(r"\\(?:input|include|subfile)\{([^{}]*+)\}")
_OTHER_TEXTS = frozenset({".txt", ".rst", ".gift", ".xml", ".lyx", ".typ", ".org", ".adoc", ".toml"})

_Read = Callable[[Mapping[str, str]], list[Block]]


@dataclass(slots=True)
class Embedded:
    text_sha256: str
    files: list[FolderFile] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)

    def changes(self, before: Placement) -> list[str]:
        new = {str(each.path): each.sha256 for each in self.files}
        old = {each.path: each.file.sha256 for each in before.embedded}
        added = ", ".join(PurePosixPath(path).name for path in new if new[path] != old.get(path))
        removed = ", ".join(path for path in old if path not in new)
        details = [_("with {files}", files=added)] if added else []
        return details + ([_("no longer with {files}", files=removed)] if removed else [])

    def details(self, before: Placement | None = None) -> list[str]:
        return [*self.changes(before or Placement()), *missing_files(self.missing)]


class Embedder:
    """Finds the pictures and includes of each text. It parses files, so call it in a thread."""

    def __init__(
        self, whole: Folder, folder: Folder, weeks: Weeks, screening: Screening, choices: Choices
    ) -> None:
        """`whole` also has the files that course.toml ignores."""
        self.material_paths: set[PurePosixPath] = set()
        self.assignment_paths: set[PurePosixPath] = set()
        self.named_in: dict[PurePosixPath, PurePosixPath] = {}
        """For a picture or an include: a text that has its name anywhere."""
        self.shown_in: dict[PurePosixPath, PurePosixPath] = {}
        """For a picture or an include: a text that shows it to students."""
        self._weeks = weeks
        self._screening = screening
        self._choices = choices
        self._files = {
            path_key(path): file
            for path, file in folder.files.items()
            if 0 < file.size <= screening.bytes_max
            and file is not folder.course_file
            and not folder.is_auxiliary(path)
        }
        self._references: dict[tuple[str, bytes, bytes], list[Block]] = {}
        for file in self._files.values():
            if format_of(file.path.name) in WITH_PICTURES and file.size <= FILE_BYTES_MAX:
                read = partial(self._read_file, file.path.name, file.read())
                for each in self._collect(Embedded(""), str(file.path), read, lambda _file: True).files:
                    self.shown_in.setdefault(each.path, file.path)
        self._find_names(whole)
        self._called_solutions = dict(self._linked_as_solutions())
        screening.suspicions |= self._called_solutions

    def for_file(self, path: str, name: str, content: bytes, week: int | None, opens: datetime) -> Embedded:
        embedded = Embedded(hashlib.sha256(content).hexdigest())
        read = partial(self._read_file, name, content)
        return self._collect(embedded, path, read, partial(self._admits, path, week, opens))

    def for_instructions(
        self, path: str, text: str, week: int | None, opens: datetime, attached: set[str]
    ) -> Embedded:
        """`attached`: the names of the assignment's own files."""
        embedded = Embedded(hashlib.sha256(text.strip().encode()).hexdigest())
        self._collect(
            embedded, path, partial(instruction_blocks, text), partial(self._admits, path, week, opens)
        )
        embedded.missing = [each for each in embedded.missing if PurePosixPath(each).name not in attached]
        return embedded

    def list_unused(self) -> None:
        """Lists as left out each picture or include whose text is not published."""
        listed = {*self._screening.screened, *(line.name for line in self._screening.lines.values())}
        for path, page in self.shown_in.items():
            if str(path) not in listed and path not in self.assignment_paths:
                self._screening.leave_out(
                    path, _("It is published only as a part of {page}.", page=str(page))
                )

    def _read_file(self, name: str, content: bytes, included: Mapping[str, str]) -> list[Block]:
        """The file's pictures and includes, cached by its name, content and included texts."""
        key = name, hashlib.sha256(content).digest(), hashlib.sha256(repr(included).encode()).digest()
        if key not in self._references:
            self._references[key] = [
                each
                for each in read_blocks(name, content, "", included)
                if each.kind in {Kind.PICTURE, Kind.INCLUDE} and not each.address.startswith("data:")
            ]
        return self._references[key]

    def _collect(
        self, embedded: Embedded, page: str, read: _Read, admits: Callable[[FolderFile], bool]
    ) -> Embedded:
        def add(address: str, *, is_figure: bool) -> FolderFile | None:
            file = find_by_path(address, FIGURES if is_figure else (), page, self._files)
            if file and file.path in self.material_paths:
                return None
            fits = file and (
                file.path.suffix.lower() in FIGURES and file.size <= FILE_BYTES_MAX
                if is_figure
                else file.size <= INCLUDED_BYTES_MAX
            )
            if not (file and fits and len(embedded.files) < EMBEDDED_FILES_MAX and admits(file)):
                embedded.missing.append(address)
                return None
            if file not in embedded.files:
                embedded.files.append(file)
            return file

        included: dict[str, str] = {}
        blocks = read(included)
        for _depth in range(INCLUDE_DEPTH_MAX):
            addresses = [each for each in included_addresses(blocks) if each not in included]
            files = {address: add(address, is_figure=False) for address in addresses}
            new = {each: shown_text(file.path.name, file.read()) for each, file in files.items() if file}
            if not new:
                break
            included |= new
            blocks = read(included)
        for address in picture_addresses(blocks):
            add(address, is_figure=True)
        embedded.missing += [
            each.links[0] for each in blocks if each.kind is Kind.INCLUDE and not each.address
        ]
        return embedded

    def _admits(self, page: str, week: int | None, opens: datetime, file: FolderFile) -> bool:
        """Whether the file may go with a text that has this week and opening time."""
        if file.path in self.assignment_paths:
            return False
        own_week = week_in(file.path)
        if own_week is not None and (week is None or own_week > week):
            with suppress(BadValue):  # a course without dates
                if self._weeks.opening("", own_week) > opens:
                    return False
        # Students get this text, so what other texts suggest about the file no longer counts.
        if file.path not in self._called_solutions:
            self._screening.suspicions.pop(file.path, None)
        self._screening.lines.pop(str(file.path), None)
        is_hidden = self._choices.hides(file.path, PurePosixPath(page))
        unusual = _("It is not chosen for students.") if is_hidden else ""
        return self._screening.admits(file, is_meant=False, unusual=unusual)

    def _linked_as_solutions(self) -> Iterator[tuple[PurePosixPath, str]]:
        """The label of a link is another name of its file."""
        for page in (each for each in self._files.values() if format_of(each.path.name) is Format.MARKDOWN):
            for label, address in _LINK.findall(readable(page.read())):
                file = find_by_path(address, (), str(page.path), self._files)
                if file and meant_by(label) is Meant.SOLUTIONS:
                    yield file.path, _("{page} links to it as a solution.", page=str(page.path))

    def _find_names(self, whole: Folder) -> None:
        """Holds back the files that only hidden parts and private texts use. It compares only file names, so
        that it works for every markup."""
        by_name: dict[str, list[PurePosixPath]] = {}
        for file in self._files.values():
            for name in _NAME.findall(path_key(file.path.name))[-1:]:
                by_name.setdefault(name, []).append(file.path)

        def named(text: str, page: PurePosixPath) -> set[PurePosixPath]:
            lines = path_key(text.replace("%20", " ")).replace("\\n", "\n").splitlines()
            names = {name for line in lines for name in _NAME.findall(line) if is_picture(name)}
            for line in filter(_INCLUDING.search, lines):
                endings = ("", *FIGURES) if "includegraphics" in line else ("",)
                names |= {name + ending for name in _NAME.findall(line) for ending in endings}
            names |= {f"{PurePosixPath(path_key(each)).stem}.tex" for each in _INPUT.findall(text)}
            found: set[PurePosixPath] = set()
            for paths in (by_name[name] for name in names & by_name.keys()):
                found.update([path for path in paths if path.is_relative_to(page.parent)] or paths)
            return found - {page}

        public: set[PurePosixPath] = set()
        for page, file in whole.files.items():
            is_text = format_of(page.name) in WITH_PICTURES or page.suffix in _OTHER_TEXTS
            if is_text and file.size <= FILE_BYTES_MAX:
                content = file.read()
                paths = named(readable(content), page)
                self.named_in |= dict.fromkeys(paths, page)
                is_used = path_key(page) in self._files or file is whole.course_file
                if paths and is_used and not is_private(str(page)):
                    public |= named(shown_text(page.name, content), page)
        for path in self.named_in.keys() - public:
            why = _("It is named in {page}, but in no part that students get.", page=str(self.named_in[path]))
            self._screening.suspicions[path] = why
