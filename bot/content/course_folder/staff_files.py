"""Finds what a folder for students brings along by accident: class lists, passwords, drafts and quizzes."""

import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import PurePosixPath

from bot.content.course_folder.file_checks import texts_of
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.kinds import Kind, is_for_data, kind_of
from bot.core.files.file_content import part_of
from bot.core.i18n import _
from bot.core.phrases import shorten
from documents.archives import Archive, ArchiveError
from documents.file_names import any_of, is_private, words_of
from documents.formats import Format, format_of
from documents.quiz_keys import QUIZ_ANSWER, QUIZ_FILE_BYTES_MAX, is_quiz_file
from documents.screening import paths_in
from documents.student_copy import UNPACKED_BYTES_MAX
from documents.tables.workbook import first_texts
from documents.text_files import readable_start

BYTES_READ = 100_000
COLUMN_WORDS_MAX = 4
CHARACTERS_PER_ADDRESS_MAX = 1000
"""A list has its addresses closer together than a collection of texts."""
DOMAINS_MAX = 20
"""A class has few providers of mail. Invented data has a new one in most rows."""

_ADDRESSES_MIN = {Kind.DATA: 1, Kind.OTHER: 1, Kind.CODE: 4, Kind.DOCUMENT: 10}
"""Code names its authors, and a page the staff."""
_ABOUT_STAFF = any_of(r"\w*syllabus\w*|course outline|staff|team|contacts?|about|authors|contributors")
_ADDRESS = re.compile(r"(?<![\w.+-])[\w.+-]{1,64}+@[a-z][\w-]{0,63}+(?:\.[a-z]{2,24}+){1,4}")
_LIST_NAME = any_of(r"(?:class|student|participant) ?lists?|attendance|enroll?ment list|teilnehme\w+")
_TABLE_NAME = any_of(r"students|participants|enroll?ment|marks|grade|teams|groups|studierende|punkte")
_ID_COLUMN = any_of(r"(?:student|sis|net) ?(?:id|number|no|name|login)|matrikel\w*|github|\w+ members")
_NAME_COLUMN = any_of(r"(?:first|last|sur|user|vor|nach)? ?name|student")
_GRADE_COLUMN = any_of(r"grade|marks?|hw|homework|quiz|exam|midterm|section|note|punkte")
_SECRET_NAME = any_of(r"secrets?|credentials?|passwords?")
_SECRET = re.compile(
    r"(?:token|password|secret|api_?key)[\"']?\s{0,9}[:=]\s{0,9}[\"'](?=[^\"'\s]{0,99}\d)[\w./+-]{16,200}[\"']"
    r"|BEGIN [A-Z ]{0,20}PRIVATE KEY",
    re.IGNORECASE,
)
_LESSONS = frozenset({Format.MARKDOWN, Format.NOTEBOOK, Format.LATEX})
_WORD = re.compile(r"\w++(?:[.-]\w++)*+")
_FRONT_MATTER = re.compile(rb"(?:\xef\xbb\xbf)?(---|\+\+\+)\r?\n(.*?)\n\1", re.DOTALL)
_DRAFT = re.compile(rb"(?im)^(?:published *+[:=] *+false|draft *+[:=] *+true)")


def marked_for_staff(file: FolderFile) -> str:
    """Returns a sentence for a quiz file, a draft page, and an archive with a doubtful name in it."""
    format_ = format_of(file.path.name)
    names = paths_in(file.content()) if format_ is Format.ZIP else []
    text = texts_of([file]).get(file.path, "") if format_ is Format.WORD else ""
    if (
        has_quiz_answers(file)
        or QUIZ_ANSWER.search(text.encode(errors="replace"))
        or "imsmanifest.xml" in names
    ):
        return _("It looks like a quiz with its answers.")
    mark = next(filter(is_private, names), "")
    if format_ in {Format.MARKDOWN, Format.HTML} and (front := _FRONT_MATTER.match(file.read())):
        mark = b"".join(_DRAFT.findall(front[2])[:1]).decode()
    return _("It contains “{words}”.", words=shorten(mark, 60)) if mark else ""


def has_quiz_answers(file: FolderFile) -> bool:
    return file.size <= QUIZ_FILE_BYTES_MAX and is_quiz_file(file.path.name, file.content())


def personal_files(new: Iterable[FolderFile], files: Collection[FolderFile]) -> dict[PurePosixPath, str]:
    """Returns a sentence for each new file that may list people or hold a password. A table that a lesson or
    a task names is its data set. Call it in a thread."""
    doubtful = {file: why for file in new if (why := personal_or_secret(file))}
    tables = [file for file in doubtful if not personal_or_secret(file, is_data_set=True)]
    data_sets = named_in_lessons(tables, files)
    return {file.path: why for file, why in doubtful.items() if file not in data_sets}


def named_in_lessons(wanted: Collection[FolderFile], files: Iterable[FolderFile]) -> set[FolderFile]:
    """Returns the wanted files whose name a lesson or a task has. Call it in a thread."""
    if not wanted:
        return set()
    lessons = [
        file for file in files if format_of(file.path.name) in _LESSONS and not is_private(str(file.path))
    ]
    names = {name for text in texts_of(lessons).values() for name in _WORD.findall(text)}
    return {file for file in wanted if file.path.name in names}


def personal_or_secret(file: FolderFile, *, is_data_set: bool = False) -> str:
    """Returns a sentence if the file may list people or hold a password. A data set can have names and
    scores."""
    name = words_of(file.path.stem)
    kind = Kind.DATA if file.path.suffix.lower() == ".txt" else kind_of(file.path, ())
    is_table = kind in {Kind.DATA, Kind.OTHER}
    text = _beginning(file) if kind in _ADDRESSES_MIN else ""
    if _SECRET.search(text) or (is_table and _SECRET_NAME.search(name)):
        return _("It may contain a password or a key.")
    has_its_name = _TABLE_NAME.search(name) and not is_for_data(file.path.parent)
    is_list = kind is not Kind.CODE and _LIST_NAME.search(name)
    if is_list or (is_table and not is_data_set and (has_its_name or _has_students(text))):
        return _("It may be a list of students.")
    is_about_staff = kind is Kind.DOCUMENT and _ABOUT_STAFF.search(name)
    if _lists_addresses(text, _ADDRESSES_MIN.get(kind, 1)) and not is_about_staff:
        return _("It contains email addresses.")
    return ""


def _lists_addresses(text: str, count_min: int) -> bool:
    addresses = set(_ADDRESS.findall(text))
    domains = {address.partition("@")[2] for address in addresses}
    has_column = "mail" in text[:CHARACTERS_PER_ADDRESS_MAX].partition("\n")[0].lower()
    is_dense = has_column or len(addresses) >= len(text) / CHARACTERS_PER_ADDRESS_MAX
    return len(addresses) >= count_min and is_dense and len(domains) <= max(DOMAINS_MAX, len(addresses) / 3)


def _has_students(table: str) -> bool:
    """Judges by the first line. Names alone are common in data sets, unless there is little else."""
    columns = [words_of(each) for each in re.split(r"[,;|\t]", table.partition("\n")[0], maxsplit=100)]
    short = [each for each in columns if each.count(" ") < COLUMN_WORDS_MAX]
    names = [each for each in short if _NAME_COLUMN.fullmatch(each)]
    has_little_else = len(names) > 1 and len(columns) <= 2 * len(names)
    has_grades = bool(names) and any(map(_GRADE_COLUMN.search, short))
    return has_little_else or has_grades or any(map(_ID_COLUMN.search, short))


def _beginning(file: FolderFile) -> str:
    """The start of a text, or of a workbook's texts on one line. Empty for other files."""
    content = file.content()
    if format_of(file.path.name) is Format.WORKBOOK:
        with suppress(ArchiveError):
            return ",".join(first_texts(Archive(content, UNPACKED_BYTES_MAX), BYTES_READ))
    text = readable_start(part_of(content, 0, BYTES_READ), BYTES_READ)
    return "" if "\0" in text else text
