"""What materials, assignments and quizzes in a folder share: their files, titles and opening dates."""

import mimetypes
import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from datetime import datetime
from itertools import takewhile
from pathlib import PurePosixPath

from bot import arguments
from bot.arguments.weeks import Weeks, needs_week, readable, task_number, week_in
from bot.client import File
from bot.content.course_folder.course_file import Table, text_of
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.origins import PUBLISHED
from bot.content.course_folder.screening import names_exactly
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.phrases import quoted, shorten
from bot.settings.kinds import CONTROL_CHARACTER
from documents import text_files
from documents.formats import Format, format_of
from documents.screening import title_of
from documents.student_copy import student_text
from protos.limits import TITLE_CHARACTERS_MAX, WEEKS_MAX

_HTML = re.compile(r"(`[^`]*+`)|</?(?:a|b|i|em|strong|span|font|center|div|img|code|su[bp])(?:\s[^<>]*+)?/?>")
_UNDERLINE = re.compile(r"=+[ \t]*(?:\n|$)")
_MEDIA_TYPES = mimetypes.MimeTypes()
"""Python's built-in media types, which are the same on every machine."""
_MEDIA_TYPES.add_type("text/markdown", ".md")


def by_file(folder: Folder, tables: Iterable[Table]) -> dict[PurePosixPath, Table]:
    """The settings of each file that an entry names. Later entries override earlier ones."""
    settings: dict[PurePosixPath, Table] = {}
    for table, _pattern, path in _matches(folder, tables):
        settings[path] = settings[path] | table if path in settings else table
    return {path: settings[path] for path in folder.files if path in settings}


def named_by(
    folder: Folder, tables: Iterable[Table], check: Callable[[str, PurePosixPath], bool]
) -> set[PurePosixPath]:
    """The files for which the pattern of an entry passes the check."""
    return {path for _table, pattern, path in _matches(folder, tables) if check(pattern, path)}


def _matches(folder: Folder, tables: Iterable[Table]) -> Iterator[tuple[Table, str, PurePosixPath]]:
    for table in tables:
        pattern = table.get("file", str) or ""
        for file in table.get("file", lambda words: existing(folder, words)) or []:
            if names_exactly(pattern, file.path) or not folder.is_auxiliary(file.path):
                yield table, pattern, file.path


def existing(folder: Folder, pattern: str, beside: FolderFile | None = None) -> list[FolderFile]:
    """Raises BadValue if no file matches. `beside`: a file in whose folder the pattern has found nothing."""
    if found := folder.matching(pattern):
        return found
    tests = Folder(folder.secret)
    if tests.matching(pattern) or (beside and tests.matching(pattern, beside.path.parent)):
        raise BadValue(
            _("{path} belongs to the tests, which students never get.", path=shorten(pattern, 100))
        )
    raise BadValue(_("There is no file {path}.", path=shorten(pattern, 100)))


def is_for_another_week(file: FolderFile, pattern: str, source: FolderFile | None, entry: str) -> bool:
    """Whether the `*` of an entry for all weeks has found a file that belongs to another week than `source`.
    `entry` is the pattern that has found `source`."""
    if source is None or "*" not in pattern:
        return False
    number = task_number if week_in(source.path) is None else week_in
    own, other = number(source.path), number(file.path)
    if own is None or other in {None, own}:
        return False
    return number(PurePosixPath(entry)) != own and number(PurePosixPath(pattern)) != other


def weeks_by_number(folder: Folder, tables: Iterable[Table]) -> dict[PurePosixPath, int | None]:
    """The weeks of numbered tasks: if "homework*.md" is due on "fri", homework3.md is in week 3."""
    weeks = {}
    for table, pattern, path in _matches(folder, tables):
        if "*" in pattern and table.get("due", needs_week):
            fixed = list(takewhile(lambda part: "*" not in part, PurePosixPath(pattern.lstrip("/")).parts))
            weeks[path] = task_number(PurePosixPath(*path.parts[len(fixed) :]))
    return weeks


def described(file: FolderFile) -> File:
    """The description that the file has after its upload."""
    media_type = _MEDIA_TYPES.types_map[True].get(file.path.suffix.lower(), "application/octet-stream")
    return File(sha256=file.sha256, name=file.path.name, media_type=media_type, size=file.size)


def week_of(table: Table, path: PurePosixPath | None) -> int | None:
    week = table.get("week", arguments.whole_number(0, WEEKS_MAX))
    return week_in(path) if week is None and path is not None else week


def published_of(table: Table) -> bool | None:
    return table.get(PUBLISHED, arguments.yes_or_no)


def default_opening(table: Table, week: int | None, weeks: Weeks) -> datetime | None:
    """An entry without `opens` opens with its week, if it has one."""
    if "opens" in table.values:
        return None
    with table.problems.at(table.place() if table.values else "course.toml"):
        return None if week is None else weeks.opening("", week)
    return None


def split_heading(text: str) -> tuple[str, str]:
    """The title with which a Markdown text begins, if any, and the rest."""
    title, rest = _split_heading(text)
    # Without an end tag or an attribute, a tag is the subject, as in "The <div> element".
    return (_HTML.sub(r"\1", title).strip() if "</" in title or '="' in title else title), rest


def _split_heading(text: str) -> tuple[str, str]:
    title, text = text_files.split_front_matter(text)
    if title:
        return title, text
    first, _line_feed, rest = text.lstrip().partition("\n")
    if first.startswith(("# ", "#\t")):
        return re.sub(r" #++$", "", first[2:]).strip(), rest
    underline = _UNDERLINE.match(rest)
    return (first.strip(), rest[underline.end() :]) if underline else ("", text)


def default_title(file: FolderFile) -> str:
    """The file's heading, or else its week and name: "Week 3: slides"."""
    format_, title = format_of(file.path.name), ""
    if format_ is Format.MARKDOWN:
        with suppress(BadValue):
            title = split_heading(student_text(text_of(file)))[0]
    if format_ is Format.CODE:
        title = title_of(file.path.name)
    title = file.title or title
    if not title:
        week = next((part for part in file.path.parent.parts if week_in(PurePosixPath(part)) is not None), "")
        title = f"{readable(week).partition(':')[0]}: {readable(file.path.stem)}".removeprefix(": ")
    return " ".join(CONTROL_CHARACTER.sub(" ", title).split())[:TITLE_CHARACTERS_MAX] or file.path.name


def _entry_id(words: str) -> str:
    """An id as the nodes accept it. Raises BadValue."""
    return arguments.bounded(TITLE_CHARACTERS_MAX)(CONTROL_CHARACTER.sub(" ", words))


def id_of(table: Table, place: str, places: dict[str, str]) -> str:
    """The entry's id, if any. `places` records where each id is used, because ids must be unique."""
    entry_id = table.get("id", _entry_id) or ""
    if entry_id and (first := places.setdefault(entry_id, place)) != place:
        table.wrong("id", _("{id} is already the id of {other}.", id=quoted(entry_id), other=first))
    return entry_id
