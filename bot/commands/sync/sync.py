"""/sync: makes the course match a zip archive, or exports it as one."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import replace

from bot.client import LmsError
from bot.commands.common.archives import ARCHIVE_BYTES_MAX, UNPACKED_BYTES_MAX, ArchiveWriter, packed_size
from bot.commands.common.replies import card, menu_button
from bot.commands.routing import Chat
from bot.commands.sync import router
from bot.commands.sync.export import exported_files
from bot.commands.sync.folder import read_archive
from bot.commands.sync.plan import carry_out, plan_for
from bot.commands.sync.report import describe_left_out, describe_outcome, describe_steps
from bot.commands.sync.steps import Plan, Step
from bot.core import phrases
from bot.core.command import BASIS, INSTRUCTORS, Arg, BadFiles, BadValue, Card, NoCard, Values
from bot.core.i18n import N_, _, ngettext, words_in_all_languages
from bot.core.messages import OutgoingFile, Reply
from bot.core.references import plain_titles

LINES_SHOWN = 8
"""Of each kind. A file has all of them."""
_EXPORT_WORDS = words_in_all_languages(N_("export"))
_SEND = N_("Please send the course's folder as a zip archive, or type export to get one.")


def _export_word(word: str) -> bool:
    if word.strip().lower() not in _EXPORT_WORDS:
        raise BadValue(phrases.not_a_choice(word))
    return True


async def preview_sync(chat: Chat, values: Values) -> Card | NoCard | None:
    if values["export"]:
        return None
    plan = await _plan(chat, values)
    if not plan.changes:
        return NoCard(_digest(plan.changes))
    shown = [*describe_steps(plan.changes, LINES_SHOWN), *describe_left_out(plan, LINES_SHOWN)]
    everything = [*describe_steps(plan.changes), *describe_left_out(plan)]
    question = ngettext("Make {count} change?", "Make {count} changes?", len(plan.changes))
    return Card(card(question, *shown, files=_in_full(everything, shown)), _digest(plan.changes))


@router.command(
    "sync",
    N_("make the course match a folder, or export it as one"),
    "/sync export",
    INSTRUCTORS,
    Arg(
        "export",
        N_("Type export to get the course as a folder."),
        parse=_export_word,
        required=False,
        rest=True,
    ),
    Arg(
        "file",
        _SEND,
        required=False,
        files=True,
        files_max=1,
        file_bytes_max=UNPACKED_BYTES_MAX,
        sent_together=True,
    ),
    confirm=preview_sync,
    confirms=N_("Shows the changes first, and withdraws nothing without asking."),
    label=N_("Course from a folder"),
)
async def sync(chat: Chat, values: Values) -> Reply:
    """The basis tells whether the changes were confirmed, or the withdrawals."""
    if values["export"]:
        return await _export(chat)
    plan = await _plan(chat, values)
    steps = next((each for each in (plan.changes, plan.withdrawals) if _digest(each) == values[BASIS]), None)
    if steps is None:
        raise LmsError("ABORTED", "COURSE_CHANGED", _("The course has changed meanwhile."))
    refusals = await carry_out(steps, chat.request_id, chat.calendar)
    others = [] if steps is plan.withdrawals else plan.withdrawals

    def described(lines_max: int | None) -> list[str]:
        left_out = [] if steps else describe_left_out(plan, lines_max)
        return [*describe_outcome(steps, refusals, lines_max), *left_out, *describe_steps(others, lines_max)]

    label = ngettext("Withdraw {count} item", "Withdraw {count} items", len(others))
    buttons = [*([chat.again(label, _digest(others))] if others else []), menu_button("scheduled")]
    shown = described(LINES_SHOWN)
    return replace(card(*shown, buttons=buttons, files=_in_full(described(None), shown)), saved=bool(steps))


async def _plan(chat: Chat, values: Values) -> Plan:
    if not values["file"]:
        raise BadFiles(str(_SEND))
    (file,) = values["file"]
    return await plan_for(read_archive(file.name, await chat.fetch(file)), chat.lms, chat.calendar)


def _digest(steps: Sequence[Step]) -> str:
    return hashlib.sha256("\n".join(describe_steps(steps)).encode()).hexdigest()


def _in_full(everything: Sequence[str], shown: Sequence[str]) -> list[OutgoingFile]:
    content = "".join(f"{plain_titles(line)}\n" for line in everything).encode()
    return [] if everything == shown else [OutgoingFile("changes.txt", "text/plain", content)]


async def _export(chat: Chat) -> Reply:
    """A large course comes in several archives."""
    now = chat.calendar.now().astimezone(chat.calendar.zone)
    writer, size, number = ArchiveWriter(), 0, 1
    async for path, content in exported_files(chat.lms, chat.calendar):
        if size and size + packed_size(path, len(content)) > ARCHIVE_BYTES_MAX:
            part = OutgoingFile(f"course-{number}.zip", "application/zip", writer.finish())
            await chat.send_once(card(_("Unpack all parts into one folder."), files=[part]))
            writer, size, number = ArchiveWriter(), 0, number + 1
        writer.add(path, content, now)
        size += packed_size(path, len(content))
    name = "course.zip" if number == 1 else f"course-{number}.zip"
    return card(
        _("The course as a folder"),
        _("It has the answers to quizzes, and nothing of the students. Edit it, and send it with /sync."),
        files=[OutgoingFile(name, "application/zip", writer.finish())],
    )
