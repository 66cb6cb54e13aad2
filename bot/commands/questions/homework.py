"""Help with an assignment: finds it, reads its text, asks which task, or says how to hand in.

The text is read with the student's own rights, so it has no hidden parts.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from hashlib import sha256

from cachetools import LRUCache

from bot.arguments.assignment_rules import corrections_to_offer
from bot.chat import Chat
from bot.client import Assignment, Part, Query
from bot.commands.quizzes.practice_questions import is_about_course
from bot.commands.routing import menu_button
from bot.content.study.items import assignments_named, has_tasks, mentions_work
from bot.content.study.sheets import on_handing_in, stems_in
from bot.content.study.tasks import Task, tasks_in, text_of
from bot.core import phrases
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.questions import CHOICES_MAX
from bot.core.richtext import Text, bold, quote
from bot.replies import button, card
from documents import worker
from documents.errors import ExtractionError
from documents.extraction import extracted, format_named
from documents.formats import reader_of
from documents.model import Section

SHEET_ENDINGS = (".pdf", ".docx", ".odt", ".tex", ".md", ".rmd", ".qmd", ".ipynb", ".html")
SHEET_BYTES_MAX = 5 * 1024 * 1024
SHEET_CHARACTERS_MAX = 60_000
SHEETS_MAX = 3
RECENT, RECENT_QUESTIONS = timedelta(hours=2), 6
"""For so long, a message may be about the last task."""
INTRODUCTION_WORDS_MAX = 60
"""Shorter instructions only introduce an attached sheet."""

_extracted = LRUCache[tuple[str, bytes], list[Section]](16)
"""By the name and the hash of a file."""


@dataclass(frozen=True, slots=True)
class Sheet:
    assignment: Assignment
    text: str
    tasks: list[Task]


async def last_task(chat: Chat) -> Query | None:
    """Returns the student's latest request for help with a task, if it is recent."""
    latest = await unless_failed(chat.lms.tutor_turns_part(Part(0, RECENT_QUESTIONS, newest_first=True)))
    recent = (
        each for each in (latest.items if latest else ()) if each.asked_at > chat.calendar.now() - RECENT
    )
    return next((each for each in recent if any(id_.startswith("A") for id_ in each.study_ids)), None)


def soonest(assignments: Sequence[Assignment]) -> list[Assignment]:
    """Returns those that a student may be working on."""
    work = (each for each in assignments if each.is_open and has_tasks(each))
    return sorted(work, key=lambda each: (each.past_due, each.due.timestamp() * (-1 if each.past_due else 1)))


async def has_words_of_sheet(chat: Chat, typed: str, corrected: str) -> bool:
    """Whether the correction changes a word of an assignment that the student names or works on."""
    if chat.role is not Role.STUDENT or not ((last := await last_task(chat)) or mentions_work(typed)):
        return False
    every = await unless_failed(chat.lms.assignments(counts=False)) or ()
    meant = assignments_named(typed, every) or [each for each in every if last and each.id in last.study_ids]
    changed = stems_in(typed) - stems_in(corrected)
    return any(changed & stems_in(each.text) for each in await read_sheets(chat, meant))


async def read_sheets(chat: Chat, assignments: Sequence[Assignment]) -> list[Sheet]:
    """Reads the first few, and leaves out those that cannot be read now."""
    read = [await unless_failed(read_sheet(chat, each.id)) for each in assignments[:SHEETS_MAX]]
    return [each for each in read if each]


async def read_sheet(chat: Chat, assignment_id: str) -> Sheet:
    """Reads the instructions or the first attached sheet. Raises LmsError."""
    assignment = await chat.lms.assignment(assignment_id)
    if not has_tasks(assignment):
        return Sheet(assignment, "", [])
    sheets = [
        each
        for each in assignment.rules.files
        if each.name.lower().endswith(SHEET_ENDINGS) and each.size <= SHEET_BYTES_MAX
    ]
    sections: list[Section] = []
    if sheets and len(assignment.instructions.split()) <= INTRODUCTION_WORDS_MAX:
        file, content = await chat.lms.download(assignment.id, sheets[0].sha256)
        sections = await _sections(file.name, content)
    sections = sections or await _sections("instructions.md", assignment.instructions.encode())
    text = text_of(sections)[:SHEET_CHARACTERS_MAX]
    return Sheet(assignment, text, await asyncio.to_thread(tasks_in, text))


async def _sections(name: str, content: bytes) -> list[Section]:
    """The threads of the event loop limit the number of workers."""
    key = name, sha256(content).digest()
    if content and key not in _extracted:
        with suppress(ExtractionError):
            format_ = format_named(name)
            job = partial(extracted, format_, content)
            _extracted[key] = (
                await asyncio.to_thread(worker.run, job, imports=reader_of(format_).imports)
            ).sections
    return _extracted.get(key, [])


def which_assignment(assignments: Sequence[Assignment]) -> Reply:
    buttons = [
        button(phrases.shorten(each.title), "ask", "tutor", f"step={each.id}")
        for each in assignments[:CHOICES_MAX]
    ]
    return card(_("Which assignment do you need help with?"), buttons=buttons)


def which_task(assignment: Assignment, tasks: Sequence[Task]) -> Reply:
    whole = button(_("Open the assignment"), "assignments", assignment.id)
    if not tasks:
        return card(
            _("I cannot read the tasks of {assignment}", assignment=assignment.label),
            _("Ask me about the subject of your task, in your own words."),
            buttons=[whole],
        )
    buttons = [
        button(
            phrases.shorten(f"{each.number}. " + each.wording.partition("\n")[0]),
            "ask",
            "tutor",
            f"step={assignment.id}/{each.number}",
        )
        for each in tasks
    ]
    return card(
        _("Which task of {assignment}?", assignment=assignment.label),
        _("I will show the sections and examples that it builds on."),
        buttons=[*buttons, whole],
    )


def rule_lines(message: str, texts: Mapping[str, str]) -> list[Text]:
    """Quotes what the closest of the texts says about handing in. `texts` are by their titles."""
    found = {title: rules for title, text in texts.items() if (rules := on_handing_in(message, text))}
    if not found:
        return []
    title = max(found, key=lambda each: found[each][0].score)
    return [
        bold(_("{title} says:", title=phrases.quoted(title))),
        *(quote(each.text) for each in found[title]),
    ]


async def policies(chat: Chat) -> dict[str, str]:
    """Returns the texts of the materials on how the course is run, by their titles."""
    listed = await unless_failed(chat.lms.materials()) or ()
    ids = [each.id for each in listed if is_about_course(each) and not (each.unquotable or each.withdrawn)]
    read = [await unless_failed(chat.lms.material(each)) for each in ids[:SHEETS_MAX]]
    return {each.title: each.text[:SHEET_CHARACTERS_MAX] for each in read if each}


async def trouble_card(chat: Chat, message: str, rules: Sequence[Text]) -> Reply:
    corrections = [button(label, "submit", id_) for id_, label in await corrections_to_offer(chat)]
    to_instructor = chat.instead(_("Write to an instructor"), "personal", {"text": message})
    return card(
        _("Trouble with handing in"),
        _(
            "Press “Hand in”, send your files in this chat, and confirm. To replace a wrong file, hand in "
            "again if you have an attempt left. “Submissions” shows what has arrived."
        ),
        _("If that fails, write to an instructor now, with the error message and your work."),
        *([Text(), *rules] if rules else []),
        buttons=[
            button(_("Hand in"), "submit").primary,
            *corrections,
            menu_button("submissions"),
            to_instructor,
        ],
    )
