"""Screens the files and instructions that a command publishes. Only evidence of a secret stops them."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import PurePosixPath

from bot.chat import Chat
from bot.client import Assignment, File
from bot.content.course_folder.file_checks import MARKUP_BYTES_MAX
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.staff_files import has_quiz_answers, paths_in
from bot.content.files.code_pages import encoding_remarks
from bot.content.files.doubtful_names import reason_in_path
from bot.content.files.doubtful_parts import (
    QUOTE_CHARACTERS_MAX,
    doubt_inside,
    explained,
    hidden_by_other_files,
    stops_chosen_file,
)
from bot.core.files.file_content import for_screening, part_of
from bot.core.i18n import _
from bot.core.messages import FileRef
from bot.core.phrases import shorten
from bot.core.previews.rehearsal import REHEARSING
from documents.doubts import Cause, Doubt, doubts_and_notes
from documents.errors import CannotCheck
from documents.file_names import Meant, is_solution, meant_by
from documents.formats import Format, format_of
from documents.large_files import Content
from documents.solution_sections import Genre, genre_of
from documents.student_copy import findings_in
from protos.shared.text_caches import text_cache

FILES_CACHED = 2


async def doubts_about_material(
    chat: Chat, title: str, file: FileRef, *, is_chosen: bool = True
) -> list[str]:
    """Returns why the file needs a yes, if students get it under this title. Only a title that somebody
    has chosen announces solutions, because the file may be the wrong one. Raises FileUnavailable."""
    files, meant = [(file.name, await _content(chat, file))], meant_by(title)
    meant = meant if is_chosen else min(meant, Meant.EXAM)
    return await asyncio.to_thread(_about_files, files, meant, are_tasks=genre_of(title) is Genre.SHEET)


async def doubts_between_materials(chat: Chat, files: Sequence[FileRef]) -> list[str]:
    """Returns a line for each file with a part that only another one hides. Raises FileUnavailable."""
    texts = {
        each.name: partial(part_of, await chat.content_of(each), 0, MARKUP_BYTES_MAX)
        for each in files
        if each.size <= MARKUP_BYTES_MAX
    }
    found = await asyncio.to_thread(hidden_by_other_files, texts)
    return [f"{name}: {why}" for name, why in found.items()]


async def notes_about_material(chat: Chat, title: str, file: FileRef) -> list[str]:
    """Returns a line about the parts that need no yes, if the file has any. Raises FileUnavailable."""
    if REHEARSING.get():
        return []
    content, is_task = await _content(chat, file), genre_of(title) is Genre.SHEET
    found = await asyncio.to_thread(_inspected, file.name, content, is_task)
    notes = [each for each in found if not stops_chosen_file(each)]
    return [
        *([explained(notes)] if notes else []),
        *await asyncio.to_thread(encoding_remarks, file.name, content),
    ]


async def notes_about_captions(chat: Chat, captions: File | None, sent: Sequence[FileRef]) -> list[str]:
    """Returns a line if the encoding of a recording's captions was guessed. Raises FileUnavailable."""
    file = next((each for each in sent if captions and each.name == captions.name), None)
    if file is None or REHEARSING.get():
        return []
    remarks = await asyncio.to_thread(encoding_remarks, file.name, await _content(chat, file))
    return [f"{file.name}: {each}" for each in remarks]


async def _content(chat: Chat, file: FileRef) -> Content:
    return await asyncio.to_thread(for_screening, await chat.content_of(file))


@text_cache(FILES_CACHED)
def _inspected(name: str, content: Content, is_task: bool) -> list[Doubt]:
    """The question and the reply to an upload need the same result, which can take seconds."""
    return doubts_and_notes(name, content, is_task=is_task)


async def doubts_about_new(
    chat: Chat, title: str, references: Iterable[FileRef], instructions: str = ""
) -> list[str]:
    """Returns a line for the instructions and each file that need a yes, if students get them as an
    assignment with this title. Raises FileUnavailable."""
    files = [(reference.name, await _content(chat, reference)) for reference in references]
    return await _doubts(title, files, instructions)


async def doubts_about_copy(chat: Chat, title: str, template: Assignment) -> list[str]:
    """The template may have been withdrawn for its solutions, or never been screened. Raises LmsError."""
    files = [
        (each.name, for_screening(await chat.lms.content_of(template.id, each)))
        for each in template.rules.files
    ]
    return await _doubts(title, files, template.instructions)


async def _doubts(title: str, files: Sequence[tuple[str, Content]], instructions: str) -> list[str]:
    """In the title of an assignment, solutions are its subject, as in "Lab 3: Solutions"."""
    meant = Meant.EXAM if meant_by(title) is Meant.EXAM else Meant.NOTHING
    lines = await asyncio.to_thread(_about_files, files, meant, are_tasks=True)
    return list(filter(None, [await doubt_about_instructions(instructions), *lines]))


async def doubt_about_instructions(instructions: str) -> str:
    """Returns why the text needs a yes, if it does. Its first lines are no title, unlike those of a file."""
    return await asyncio.to_thread(doubt_inside, "instructions.md", instructions.encode())


def _about_files(files: Sequence[tuple[str, Content]], meant: Meant, *, are_tasks: bool) -> list[str]:
    together = hidden_by_other_files(
        {name: partial(bytes, content) for name, content in files if isinstance(content, bytes)}
    )
    known = Cause.SOLUTIONS if meant is Meant.SOLUTIONS else None
    lines = []
    for name, content in files:
        found = filter(stops_chosen_file, _inspected(name, content, are_tasks))
        doubts = [each for each in found if each.cause is not known]
        # The quote of a section says more than a sign of it.
        is_quoted = any(each.cause is Cause.SOLUTIONS and not each.members for each in doubts)
        sign = "" if is_quoted else _sign_in(name, content, meant)
        lines += [f"{name}: {why}" for why in (sign, explained(doubts), together.get(name)) if why]
    return lines


def _sign_in(name: str, content: Content, meant: Meant) -> str:
    path, format_ = PurePosixPath(name), format_of(name)
    if format_ is Format.ZIP and (sign := _sign_among_members(content, meant)):
        return sign
    if meant is Meant.SOLUTIONS:
        return ""
    file = FolderFile(path, len(content), lambda: content)
    if is_solution(name):
        sign = _("Its name suggests a solution.")
    elif genre_of(name) is not Genre.LECTURE and has_quiz_answers(file):
        sign = _("It looks like a quiz with its answers.")
    else:
        return ""
    with suppress(CannotCheck):
        if format_ is not Format.ZIP and findings_in(format_, content).shows_all:
            return ""
    return sign


def _sign_among_members(content: Content, meant: Meant) -> str:
    """Nobody has picked the files of an archive one by one, so their names count as in a folder."""
    paths = paths_in(content)
    if meant < Meant.SOLUTIONS and "imsmanifest.xml" in paths:
        return _("It looks like a quiz with its answers.")
    private = next((each for each in paths if reason_in_path(PurePosixPath(each), meant)), "")
    return private and _("It contains “{words}”.", words=shorten(private, QUOTE_CHARACTERS_MAX))
