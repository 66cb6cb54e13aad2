"""Screens the files and instructions that a command publishes, by the rules for the files of a folder."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from itertools import chain, zip_longest
from pathlib import PurePosixPath

from bot.chat import Chat
from bot.client import Assignment
from bot.core.messages import FileRef
from bot.course_folder.coursework import TEXTS, is_coursework, solved_tasks, solves_one_of
from bot.course_folder.folder import FolderFile
from bot.course_folder.held_back import (
    Meant,
    is_solution,
    meant_by,
    reason_in_path,
    reasons_in_content,
    words_of,
)
from bot.course_folder.kinds import Kind, kind_of
from bot.files.doubtful_parts import doubt_inside, explained, hidden_by_other_files
from documents.doubts import Cause, Doubt, doubts_in
from documents.errors import CannotCheck
from documents.formats import Format, format_of
from documents.student_copy import student_file

TASKS_MAX = 10
"""An upload is compared with so many files of assignments."""
MATERIALS_MAX = 5
SHEET_BYTES_MAX = 2 * 1024 * 1024


async def doubts_about_material(
    chat: Chat, title: str, file: FileRef, *, is_chosen: bool = True
) -> list[str]:
    """Returns why the file needs a yes, if students get it under this title. Only a title that somebody
    has chosen announces solutions, because the file may be the wrong one. Raises FileUnavailable."""
    files, meant = [(file.name, await chat.fetch(file))], meant_by(title)
    meant = meant if is_chosen else min(meant, Meant.EXAM)
    is_work = any(is_coursework(PurePosixPath(each)) for each in (title, file.name))
    lines = await asyncio.to_thread(_about_files, files, meant, are_tasks=is_work and meant < Meant.SOLUTIONS)
    sent = _in_memory(*files[0])
    if meant is Meant.SOLUTIONS or (kind := kind_of(sent.path, ())) not in TEXTS:
        return lines
    tasks = await _open_tasks(chat, kind)
    materials = await _similar_materials(chat, kind, f"{title} {file.name}")
    if (tasks or materials) and (why := await asyncio.to_thread(solves_one_of, sent, tasks, materials)):
        lines.append(f"{file.name}: {why}")
    return lines


async def _open_tasks(chat: Chat, kind: Kind) -> list[FolderFile]:
    """Returns the files of this kind that open assignments hand out, from the nearest due dates outwards.
    Answers without a label show only beside the blank sheet."""
    assignments = await chat.lms.assignments(counts=False)
    by_date = sorted(assignments, key=lambda each: each.due)
    coming = [each for each in by_date if not each.past_due]
    past = [each for each in reversed(by_date) if each.past_due]
    found = [
        (assignment, file)
        for assignment in filter(None, chain.from_iterable(zip_longest(coming, past)))
        for file in assignment.rules.files
        if assignment.closed_since is None and kind_of(PurePosixPath(file.name), ()) is kind
    ]
    return [
        _in_memory(f"{each.id}/{file.name}", (await chat.lms.download(each.id, file.sha256))[1])
        for each, file in found[:TASKS_MAX]
    ]


async def _similar_materials(chat: Chat, kind: Kind, name: str) -> list[FolderFile]:
    """Returns the materials of this kind that share most words with the name, and else the newest."""
    words = set(words_of(name).split())
    found = [
        (each, each.file)
        for each in reversed(await chat.lms.materials())
        if each.file and not each.withdrawn and each.file.size <= SHEET_BYTES_MAX
        if kind_of(PurePosixPath(each.file.name), ()) is kind
    ]
    found.sort(key=lambda pair: -len(words.intersection(words_of(f"{pair[0].title} {pair[1].name}").split())))
    return [
        _in_memory(f"{each.id}/{file.name}", (await chat.lms.download(each.id, file.sha256))[1])
        for each, file in found[:MATERIALS_MAX]
    ]


def _in_memory(name: str, content: bytes) -> FolderFile:
    return FolderFile(PurePosixPath(name), len(content), partial(bytes, content))


async def doubts_about_new(
    chat: Chat, title: str, references: Iterable[FileRef], instructions: str = ""
) -> list[str]:
    """Returns a line for the instructions and each file that need a yes, if students get them as an
    assignment with this title. Raises FileUnavailable."""
    files = [(reference.name, await chat.fetch(reference)) for reference in references]
    return await _doubts(title, files, instructions)


async def doubts_about_copy(chat: Chat, title: str, template: Assignment) -> list[str]:
    """The template may have been withdrawn for its solutions, or never been screened. Raises LmsError."""
    files = [
        (each.name, (await chat.lms.download(template.id, each.sha256))[1]) for each in template.rules.files
    ]
    return await _doubts(title, files, template.instructions)


async def _doubts(title: str, files: Sequence[tuple[str, bytes]], instructions: str) -> list[str]:
    """In the title of an assignment, solutions are its subject, as in "Lab 3: Solutions"."""
    meant = Meant.EXAM if meant_by(title) is Meant.EXAM else Meant.NOTHING
    lines = await asyncio.to_thread(_about_files, files, meant, are_tasks=True)
    return list(filter(None, [await doubt_about_instructions(instructions), *lines]))


async def doubt_about_instructions(instructions: str) -> str:
    """Returns why the text needs a yes, if it does. Its first lines are no title, unlike those of a file."""
    return await asyncio.to_thread(doubt_inside, "instructions.md", instructions.encode())


def _about_files(files: Sequence[tuple[str, bytes]], meant: Meant, *, are_tasks: bool) -> list[str]:
    together = hidden_by_other_files({name: partial(bytes, content) for name, content in files})
    sent = [_in_memory(name, content) for name, content in files]
    solved = solved_tasks(sent) if are_tasks else {}
    lines = []
    for (name, content), file in zip(files, sent, strict=True):
        doubts = _unknown(doubts_in(name, content), meant)
        # The quote of a section says more than a sign of it.
        is_quoted = any(each.cause is Cause.SOLUTIONS and not each.members for each in doubts)
        sign = "" if is_quoted else _sign_in(file, meant, solved.get(file.path, ""))
        lines += [f"{name}: {why}" for why in (sign, explained(doubts), together.get(name)) if why]
    return lines


def _unknown(doubts: Sequence[Doubt], meant: Meant) -> list[Doubt]:
    return [each for each in doubts if not (meant is Meant.SOLUTIONS and each.cause is Cause.SOLUTIONS)]


def _sign_in(file: FolderFile, meant: Meant, why_solved: str) -> str:
    """The instructor has picked this very file, so its name counts only if it suggests a solution."""
    name, content = str(file.path), file.read()
    by_name = reason_in_path(file.path, meant) if is_solution(name) else ""
    sign = by_name or reasons_in_content([file], meant).get(file.path, why_solved)
    with suppress(CannotCheck):
        format_ = format_of(name)
        if sign and format_ is not Format.ZIP and student_file(format_, content).findings.shows_all:
            return ""
    return sign
