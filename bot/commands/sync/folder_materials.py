"""Which files of a folder are materials, and when they open."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from pathlib import PurePosixPath

from bot.client import NewMaterial
from bot.commands.common import arguments
from bot.commands.sync.course_file import CourseFile, Table
from bot.commands.sync.entries import (
    by_file,
    default_title,
    described,
    is_private,
    is_solution,
    opening_of,
    week_of,
)
from bot.commands.sync.folder import Folder, FolderFile
from bot.commands.sync.weeks import Weeks, readable, week_in
from bot.core.i18n import _
from bot.core.messages import file_too_large
from protos.limits import FILE_BYTES_MAX, TITLE_CHARACTERS_MAX
from protos.material_formats import Format, format_of

MATERIALS = "materials"
"""The folder for those of no week."""

_KEYS = ("file", "title", "topic", "week", "opens", "tutor", "notify")
_TITLE = arguments.bounded(TITLE_CHARACTERS_MAX)
_ABOUT_THE_FOLDER = re.compile(r"(?:readme|licen[sc]e|copying|contributing|changelog)(?:\..*)?|makefile")
_SOURCES_OF_PDFS = frozenset({Format.LATEX, Format.WORD, Format.SLIDES, Format.DOCUMENT, Format.PRESENTATION})


@dataclass(frozen=True, slots=True)
class FolderMaterial:
    source: FolderFile
    content: NewMaterial
    opens: datetime | None
    """None: at once."""


def read_materials(
    folder: Folder, file: CourseFile, weeks: Weeks, used: Collection[PurePosixPath], left_out: list[str]
) -> list[FolderMaterial]:
    """`used`: the files of assignments. Adds the other files that are no materials to `left_out`."""
    tables = file.entries("material")
    for table in tables:
        table.allow(_KEYS)
        table.require("file")
    entries = by_file(folder, tables)
    named_private = by_file(folder, (each for each in tables if is_private(each.get("file", str) or "")))
    materials = []
    for source in folder.files.values():
        path = source.path
        entry = entries.get(path, Table({}, {"": 1}, file.top.problems))
        is_other = path in used or _ABOUT_THE_FOLDER.fullmatch(str(path).lower())
        is_named = entry.get("file", PurePosixPath) == path
        if source is folder.course_file or (is_other and not is_named):
            continue
        why = _unreadable(source)
        if not why and is_private(str(path)) and path not in named_private:
            why = _("It may be private. To publish it, name it under [[material]].")
        elif not why and path not in entries:
            why = _not_by_default(path, folder)
        if why:
            left_out.append(f"{path}: {why}")
        else:
            materials.append(_material(source, entry, weeks))
    return materials


def _unreadable(source: FolderFile) -> str:
    """Why; empty if it can be a material."""
    if format_of(source.path.name) is None:
        return _("Materials cannot be of this kind.")
    if source.size > FILE_BYTES_MAX:
        return file_too_large(source.path.name, FILE_BYTES_MAX)
    return "" if source.size else _("It is empty.")


def _not_by_default(path: PurePosixPath, folder: Folder) -> str:
    """Why a file that no entry names is left out; empty if it is published."""
    format_ = format_of(path.name)
    if format_ in _SOURCES_OF_PDFS and path.with_suffix(".pdf") in folder.files:
        return _("Its PDF is published instead.")
    if week_in(path) is not None or path.parts[0].lower() == MATERIALS:
        return ""
    # A table beside the weeks is often a list of students, and another folder that of an assignment.
    if format_ in {Format.CSV, Format.WORKBOOK} or (len(path.parts) > 1 and folder.course_file):
        return _("It is in no week. To publish it, name it under [[material]].")
    return ""


def _material(source: FolderFile, entry: Table, weeks: Weeks) -> FolderMaterial:
    solves = is_solution(str(source.path))
    if solves:
        # Otherwise it would open together with its task.
        entry.require("opens")
    folders = [part for part in source.path.parent.parts if part.lower() != MATERIALS]
    topic = entry.get("topic", lambda words: words and _TITLE(words))
    quotable = entry.get("tutor", arguments.yes_or_no)
    content = NewMaterial(
        title=entry.get("title", _TITLE) or default_title(source),
        topic=" / ".join(map(readable, folders))[:TITLE_CHARACTERS_MAX] if topic is None else topic,
        file=described(source),
        silent=entry.get("notify", arguments.yes_or_no) is False,
        unquotable=solves if quotable is None else not quotable,
    )
    return FolderMaterial(source, content, opening_of(entry, week_of(entry, source.path), weeks))
