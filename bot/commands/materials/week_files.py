"""Files that become the unpublished materials of a week."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import PurePosixPath

from bot.arguments.titles import title_of
from bot.arguments.weeks import week_in
from bot.chat import Chat
from bot.client import NewMaterial
from bot.client.long_work import long_work
from bot.client.weeks import week_id
from bot.commands.materials.materials import unread_file_lines
from bot.commands.materials.outline import Outline, read_outline
from bot.content.course_folder.names import is_named_as_solution
from bot.content.course_folder.sent_files import (
    doubts_about_material,
    doubts_between_materials,
    notes_about_material,
)
from bot.content.files.hidden_parts import removed_from_stored
from bot.core.blocks import Listing, Row
from bot.core.command import Card, NoCard
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, FileRef, Reply
from bot.replies import button, card, saved_card, upload_files


async def preview_files(chat: Chat, word: str | None, files: Sequence[FileRef]) -> Card | NoCard:
    """Prepares the number of the week. Asks now about hidden text, since the publication does not."""
    outline = await read_outline(chat)
    week = outline.number_of(word) if word else _week_for(files, outline)
    doubts = await doubts_between_materials(chat, files)
    for file in files:
        doubts += await doubts_about_material(chat, title_of(file.name), file, is_chosen=False)
    if not doubts:
        return NoCard(str(week))
    return Card(card(_("Add this to “{week}”?", week=outline.week(week).name), *doubts).dangerous, str(week))


def _week_for(files: Sequence[FileRef], outline: Outline) -> int:
    """The week in the files' names, else the last week if students have nothing of it, else a new one."""
    named = {week_in(PurePosixPath(file.name)) for file in files} - {None}
    if len(named) == 1:
        return outline.number_of(str(named.pop()))
    for last in outline.weeks[-1:]:
        if last.week is not None and all(item.is_unpublished for item in last.items):
            return last.week
    return outline.next_number()


def files_button(week: int) -> Button:
    return button(_("Add files"), "week", "add=yes", week_id(week))


async def add_files(chat: Chat, week: int, sent_files: Sequence[FileRef]) -> Reply:
    """All files are stored first, so that a refused one adds none."""
    rows = []
    with long_work():
        files = [file for sent in sent_files for file in await upload_files(chat, [sent])]
        for number, (sent, file) in enumerate(zip(sent_files, files, strict=True)):
            title = title_of(file.name)
            new = NewMaterial(title=title, file=file, unquotable=is_named_as_solution(title, file.name))
            receipt = await chat.lms.add_to_week(f"{chat.request_id}-{number}", week, new)
            notes = await notes_about_material(chat, title, sent)
            removed = await removed_from_stored(chat, receipt.item.id, file)
            rows.append(Row(title, [*removed, *notes, *unread_file_lines(receipt)]))
    shown = (await read_outline(chat)).week(week)
    headline = ngettext(
        "Added {count} file to “{week}”", "Added {count} files to “{week}”", len(rows), week=shown.name
    )
    return saved_card(
        receipt,
        headline,
        Listing(rows),
        shown.note,
        buttons=[*shown.publishing, files_button(week), *shown.adding],
    )
