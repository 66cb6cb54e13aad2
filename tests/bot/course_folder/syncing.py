"""Syncs folders that are kept in memory, as `homeroom sync --yes` does, or with `asks` as the chat does."""

import io
import secrets
import zipfile
from collections.abc import Mapping, Sequence

from bot.content.course_folder.answers import Answer, with_answer
from bot.content.course_folder.export import exported_files
from bot.content.course_folder.folder import read_archive
from bot.content.course_folder.plan import carry_out, plan_for
from bot.content.course_folder.report import describe, targets_of
from bot.content.course_folder.steps import Plan
from bot.content.files.sent_archives import pieces_of
from tests.bot.commands.chatting import Chat

Files = Mapping[str, str | bytes]


def request_id() -> str:
    return secrets.token_hex(16)


async def planned(
    chat: Chat, files: Files, *answers: str, asks: bool = False, given: Sequence[Answer] = ()
) -> Plan:
    folder = read_archive("course.zip", zipped({f"course/{path}": text for path, text in files.items()}))
    plan = await plan_for(folder, chat.lms, chat.calendar, given, asks=asks)
    for line in answers:
        plan = await plan_for(
            folder, chat.lms, chat.calendar, with_answer(plan.answers, line, targets_of(plan)), asks=asks
        )
    return plan


async def synced(chat: Chat, files: Files, *answers: str, withdraw: bool = False, asks: bool = False) -> str:
    """Returns the list. Checks that every listed step is accepted, and that a second run has none."""
    plan = await planned(chat, files, *answers, asks=asks)
    refusals = await carry_out(plan, [*plan.changes, *(plan.withdrawals if withdraw else [])], request_id())
    assert not refusals, refusals
    again = await planned(chat, files, *(each for each in answers if each.startswith("skip")))
    further = describe([*again.changes, *(again.withdrawals if withdraw else [])])
    assert not further, (further, describe(plan.lines()))
    return "\n".join(describe(plan.lines()))


async def check_export(chat: Chat) -> None:
    """The export would change nothing, ask nothing, and leave nothing out."""
    files = await exported_contents(chat)
    lines = describe((await planned(chat, files)).lines())
    assert not lines, lines


async def exported_contents(chat: Chat) -> dict[str, bytes]:
    members = await exported_files(chat.lms, chat.calendar)
    return {each.path: b"".join([piece async for piece in pieces_of(chat.lms, each)]) for each in members}


def zipped(files: Mapping[str, str | bytes]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return content.getvalue()
