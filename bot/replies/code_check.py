"""Checks the Python code of a question or a submission, unless the instructors have turned that off."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta

from bot.chat import Chat
from bot.client import Assignment, Tutoring
from bot.core.i18n import _
from bot.core.messages import FileRef
from bot.core.richtext import Text, code, lines, without_control_characters
from bot.replies.python_check.causes import cause_of
from bot.replies.python_check.faults import FAULTS_MAX, NAME_ERROR, Fault
from bot.replies.python_check.pasted import find_python
from bot.replies.python_check.process import BYTES_MAX, check
from protos.shared.logs import Logger

log = Logger(__name__)

SECONDS_MAX = 8.0
CHECKS_MAX = 4
"""The checks that run at a time, with their downloads. Further ones are left out, so that nobody waits in a
queue."""
NEAR_DEADLINE = timedelta(minutes=5)

_running = asyncio.Semaphore(CHECKS_MAX)


@dataclass(frozen=True, slots=True)
class Finding:
    file: str
    """Empty for pasted code."""
    fault: Fault
    text: Text


def _finding(file: str, fault: Fault) -> Finding:
    if file:
        sentence = _("{file}, line {line}: {cause}", file=file, line=fault.line, cause=cause_of(fault))
    else:
        sentence = _("Line {line} of your code: {cause}", line=fault.line, cause=cause_of(fault))
        if fault.error == NAME_ERROR:
            sentence += " " + _("Ignore this if another part of your program defines it.")
    return Finding(file, fault, lines(sentence, code(without_control_characters(fault.source))))


def is_python(file: FileRef) -> bool:
    return file.name.lower().endswith(".py")


async def check_code(chat: Chat, message: str, files: Sequence[FileRef]) -> list[Finding]:
    """Returns no findings after any failure: the question or the submission matters more."""
    sources: list[tuple[str, str | bytes]] = [("", message)] if find_python(message) else []
    programs = [file for file in files if is_python(file) and file.size <= BYTES_MAX]
    if not (sources or programs) or _running.locked():
        return []
    try:
        async with _running, asyncio.timeout(SECONDS_MAX):
            if (await chat.lms.get_only(Tutoring)).code_check_off:
                return []
            for file in programs:
                if len(content := await chat.fetch(file)) <= BYTES_MAX:
                    sources.append((file.name, content))
            found = await check([content for _name, content in sources])
        by_source = zip(sources, found, strict=False)
        return [_finding(name, fault) for (name, _code), faults in by_source for fault in faults]
    except Exception as error:
        # Not even a bug here may prevent a hand-in. The error's text could quote the code.
        log.warning("cannot check code", error=type(error).__name__)
        return []


def is_near_deadline(chat: Chat, assignment: Assignment) -> bool:
    """Whether the wait for a check could make the work late."""
    deadlines = filter(None, (assignment.due, assignment.everybodys_due, assignment.closes))
    return any(abs(deadline - chat.calendar.now()) <= NEAR_DEADLINE for deadline in deadlines)


async def syntax_warnings(chat: Chat, assignment: Assignment, files: Sequence[FileRef]) -> list[Text | str]:
    """The lines for the card of a submission. An undefined name is left out: the course's tests may define
    it."""
    if is_near_deadline(chat, assignment):
        return []
    found = [each.text for each in await check_code(chat, "", files) if each.fault.error != NAME_ERROR]
    if not found:
        return []
    return [_("Warning: Python cannot run this code."), *found[:FAULTS_MAX]]
