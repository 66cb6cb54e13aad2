"""Files that become the unpublished materials of a week."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import PurePosixPath

from bot.arguments.titles import title_of
from bot.arguments.weeks import week_in
from bot.chat import Chat
from bot.client import File, NewMaterial
from bot.client.long_work import long_work
from bot.client.weeks import week_id
from bot.commands.materials.captions import (
    Upload,
    captions_among,
    joined_with,
    main_files,
    stored_materials,
    unused_lines,
)
from bot.commands.materials.materials import save_all
from bot.commands.materials.outline import Outline, read_outline, set_week_title
from bot.content.course_folder.sent_files import (
    doubts_about_material,
    doubts_between_materials,
)
from bot.core.blocks import Listing
from bot.core.declarations.confirmation import Card, NoCard
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, FileRef, Reply
from bot.core.richtext import Text, bold, lines
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card, upload_files
from documents.file_names import is_named_as_solution


@dataclass(frozen=True, slots=True)
class Addition:
    """The prepared input of a command that adds files. It names them by their positions."""

    week: int
    added: Sequence[int] = ()
    held: Sequence[int] = ()
    """These need a yes, for which the others do not wait."""

    @property
    def prepared(self) -> str:
        return json.dumps([self.week, list(self.added), list(self.held)])

    @staticmethod
    def is_in(prepared: str) -> bool:
        return prepared.startswith("[")

    @classmethod
    def read(cls, prepared: str) -> Addition:
        return cls(*json.loads(prepared))


async def preview_files(chat: Chat, word: str | None, files: Sequence[FileRef]) -> Card | NoCard:
    """Prepares an Addition. Asks now about hidden text, since the publication does not."""
    outline = await read_outline(chat)
    week = outline.number_of(word) if word else _week_for(files, outline)
    positions = range(len(files))
    doubts = await _doubts(chat, files, positions)
    if harmless := [position for position in positions if position not in doubts]:
        return NoCard(Addition(week, harmless, held=list(doubts)).prepared)
    question = card(_("Add this to “{week}”?", week=outline.week(week).name), *doubts.values())
    return Card(question.dangerous, Addition(week, positions).prepared)


async def _doubts(chat: Chat, files: Sequence[FileRef], positions: Sequence[int]) -> dict[int, Text]:
    """The reasons why files at these positions need a yes."""
    between, doubts = await doubts_between_materials(chat, files), {}
    for position in positions:
        file = files[position]
        reasons = [line for line in between if line.startswith(f"{file.name}: ")]
        reasons += await doubts_about_material(chat, title_of(file.name), file, is_chosen=False)
        if reasons:
            doubts[position] = lines(*reasons)
    return doubts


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


async def _planned(chat: Chat, week: int, files: Sequence[File]) -> list[Upload]:
    """Captions and recordings join only items of this week, because other weeks may use the same names."""
    uploads = []
    for file in main_files(files):
        title = title_of(file.name)
        is_solution = is_named_as_solution(title, file.name)
        new = NewMaterial(
            title=title, file=file, captions=captions_among(files, file), unquotable=is_solution
        )
        uploads.append(Upload(new, week=week))
    if not (stored := await stored_materials(chat, files)):
        return uploads
    own = {item.id for each in (await read_outline(chat)).weeks if each.week == week for item in each.items}
    return joined_with([each for each in stored if each.item.id in own], uploads)


async def add_files(
    chat: Chat, addition: Addition, all_files: Sequence[FileRef], week_title: str | None = None
) -> Reply:
    """All files are stored first, so that a refused one changes nothing."""
    week, sent_files = addition.week, [all_files[position] for position in addition.added]
    doubts = await _doubts(chat, all_files, addition.held) if addition.held else {}
    with long_work():
        files = [file for sent in sent_files for file in await upload_files(chat, [sent])]
        if week_title:
            await set_week_title(chat, week, week_title)
        uploads = await _planned(chat, week, files)
        receipt, rows = await save_all(chat, uploads, sent_files)
    unused = unused_lines(files, [each.content for each in uploads])
    shown = (await read_outline(chat)).week(week)
    headline = ngettext(
        "Added {count} file to “{week}”",
        "Added {count} files to “{week}”",
        len(files) - len(unused),
        week=shown.name,
    )
    if addition.held:
        anyway = repeatable.again(chat, _("Add anyway"), Addition(week, addition.held).prepared).dangerous
        left_out = lines(bold(_("Not added")), *doubts.values())
        opening = button(_("Open the week"), "week", week_id(week)).outside_page
        return saved_card(receipt, headline, Listing(rows), *unused, left_out, buttons=[anyway, opening])
    return saved_card(
        receipt,
        headline,
        Listing(rows),
        *unused,
        shown.note,
        buttons=[*shown.publishing, files_button(week), *shown.adding],
    )
