"""Help with an assignment: asks which task, or says what to do if handing in fails.

The text is read with the student's own rights, so it has no hidden parts.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.routing import menu_button
from bot.content.study.tasks import Task, tasks_in
from bot.core import phrases
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.questions import CHOICES_MAX
from bot.replies import button, card
from documents import worker
from documents.errors import ExtractionError
from documents.extraction import extracted, format_named
from documents.formats import reader_of
from documents.model import Section

SHEET_ENDINGS = (".pdf", ".docx", ".odt", ".tex", ".md", ".rmd", ".qmd", ".ipynb", ".html")
SHEET_BYTES_MAX = 5 * 1024 * 1024
INTRODUCTION_WORDS_MAX = 60
"""Shorter instructions only introduce an attached sheet."""


async def read_tasks(chat: Chat, assignment: Assignment) -> list[Task]:
    """Returns the tasks of the instructions or of the first attached sheet. Raises LmsError."""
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
    return await asyncio.to_thread(tasks_in, sections)


async def _sections(name: str, content: bytes) -> list[Section]:
    """The threads of the event loop limit the number of workers."""
    with suppress(ExtractionError):
        format_ = format_named(name)
        job = partial(extracted, format_, content)
        return (await asyncio.to_thread(worker.run, job, imports=reader_of(format_).imports)).sections
    return []


def which_assignment(assignments: Sequence[Assignment]) -> Reply:
    soonest = sorted(assignments, key=lambda each: (each.past_due, each.due))[:CHOICES_MAX]
    buttons = [button(phrases.shorten(each.title), "ask", "tutor", f"step={each.id}") for each in soonest]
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


def trouble_card(chat: Chat, message: str) -> Reply:
    to_instructor = chat.instead(_("Write to an instructor"), "personal", {"text": message})
    return card(
        _("Trouble with handing in"),
        _(
            "Press “Hand in”, send your files in this chat, and confirm. To replace a wrong file, hand in "
            "again if you have an attempt left. “Submissions” shows what has arrived."
        ),
        _("If that fails, write to an instructor now, with the error message and your work."),
        buttons=[button(_("Hand in"), "submit").primary, menu_button("submissions"), to_instructor],
    )
