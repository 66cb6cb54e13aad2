"""What materials, assignments and quizzes in a folder share: their files, titles and opening dates."""

from __future__ import annotations

import hashlib
import mimetypes
import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime
from pathlib import PurePosixPath

from bot.client import File
from bot.commands.common import arguments
from bot.commands.materials.replacement import title_of
from bot.commands.sync.course_file import Table, text_of
from bot.commands.sync.folder import Folder, FolderFile
from bot.commands.sync.weeks import NOW, WEEKS_MAX, Weeks, readable, week_in
from bot.core.command import BadValue
from bot.core.i18n import _
from bot.core.phrases import shorten
from protos import text_files
from protos.limits import TITLE_CHARACTERS_MAX
from protos.material_formats import Format, format_of

_HEADING = re.compile(r"\s*(?:#[ \t]+(?P<hash>.+)|(?P<underlined>.+)\n=+[ \t]*)(?:\n|$)")
_TITLE_SETTING = re.compile(r"^title:(.+)$", re.MULTILINE)
_WORD = re.compile(r"[A-ZÄÖÜ]+(?![a-zäöü])|[A-ZÄÖÜ]?[a-zäöüß]+")
_SOLUTION = re.compile(r"\w*solutions?|solns?|sols?|answers|answerkey|\w*l(?:ö|oe|o)sung(?:en)?")
_PRIVATE = re.compile(
    r"exams?|midterms?|\w*klausur(?:en)?|quiz(?:zes)?|grades|gradebook|noten|roster|private?|drafts?"
    r"|autograder|submissions"
)
_MEDIA_TYPES = mimetypes.MimeTypes()
"""Python's own, which are the same on every machine."""
_MEDIA_TYPES.add_type("text/markdown", ".md")


def by_file(folder: Folder, tables: Iterable[Table]) -> dict[PurePosixPath, Table]:
    """The settings of each file that an entry names. Later entries override earlier ones."""
    found: dict[PurePosixPath, Table] = {}
    for table in tables:
        for file in table.get("file", lambda pattern: existing(folder, pattern)) or []:
            found[file.path] = found[file.path] | table if file.path in found else table
    return {path: found[path] for path in folder.files if path in found}


def existing(folder: Folder, pattern: str) -> list[FolderFile]:
    """Raises BadValue if no file matches."""
    if found := folder.matching(pattern):
        return found
    raise BadValue(_("There is no file {path}.", path=shorten(pattern, 100)))


def described(file: FolderFile) -> File:
    """As it is after its upload."""
    content = file.read()
    media_type = _MEDIA_TYPES.types_map[True].get(file.path.suffix.lower(), "application/octet-stream")
    return File(hashlib.sha256(content).hexdigest(), file.path.name, media_type, len(content))


def week_of(table: Table, path: PurePosixPath | None) -> int | None:
    week = table.get("week", arguments.whole_number(0, WEEKS_MAX))
    return week_in(path) if week is None and path is not None else week


def opening_of(table: Table, week: int | None, weeks: Weeks) -> datetime | None:
    """None: at once."""
    if "opens" in table.values:
        return table.get("opens", lambda words: None if words.lower() == NOW else weeks.opening(words, week))
    with table.problems.at(table.place() if table.values else "course.toml"):
        return None if week is None else weeks.opening("", week)
    return None


def split_heading(text: str) -> tuple[str, str]:
    """The title with which a Markdown text begins, if any, and the rest."""
    settings = text_files.MARKDOWN_SETTINGS.match(text)
    text = text[settings.end() if settings else 0 :]
    if named := settings and _TITLE_SETTING.search(settings[0]):
        return named[1].strip(" \"'"), text
    found = _HEADING.match(text)
    return (
        (re.sub(r" #+$", "", found["hash"] or found["underlined"]).strip(), text[found.end() :])
        if found
        else ("", text)
    )


def default_title(file: FolderFile) -> str:
    """Its heading, or else its name after its week: "Week 3: slides"."""
    format_, title = format_of(file.path.name), ""
    if format_ is Format.MARKDOWN:
        with suppress(BadValue):
            title = split_heading(text_of(file))[0]
    if format_ is Format.CODE:
        title = title_of(file.path.name)
    if not title:
        week = next((part for part in file.path.parent.parts if week_in(PurePosixPath(part)) is not None), "")
        title = f"{readable(week).partition(':')[0]}: {readable(file.path.stem)}".removeprefix(": ")
    return " ".join(title.split())[:TITLE_CHARACTERS_MAX] or file.path.name


def is_private(path: str) -> bool:
    """Whether its name suggests that students must not get it by accident."""
    return any(_SOLUTION.fullmatch(word) or _PRIVATE.fullmatch(word) for word in _words(path))


def is_solution(path: str) -> bool:
    return any(map(_SOLUTION.fullmatch, _words(path)))


def _words(path: str) -> list[str]:
    return [word.lower() for word in _WORD.findall(path)]
