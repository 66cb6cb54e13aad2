"""Files that become the unpublished materials of a week."""

import json
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import dataclass, replace
from pathlib import PurePosixPath
from typing import Any

from bot.arguments.weeks import week_in
from bot.chat import Chat
from bot.client import File, NewMaterial, Receipt, Scheduled
from bot.client.weeks import week_id
from bot.commands.materials.captions import (
    Stored,
    Upload,
    captions_among,
    current_materials,
    joined_with,
    main_files,
    unused_lines,
)
from bot.commands.materials.materials import guessed_encodings, preview_of, save_one_of_several
from bot.commands.materials.outline import Outline, read_outline, set_week_title
from bot.commands.materials.replacement import content_with
from bot.core.blocks import Listing, Row
from bot.core.call_options import long_work
from bot.core.declarations.confirmation import NoCard
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, FileRef, Reply
from bot.core.previews.effects import Preview, report, several_writes
from bot.core.previews.findings import DoubtfulFile
from bot.core.previews.write_reports import outside_undo
from bot.core.richtext import Content, bold, lines
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card, upload_files


@dataclass(frozen=True, slots=True)
class Addition:
    """The prepared input of a command that adds files. It names them by their positions."""

    week: int
    added: Sequence[int] = ()
    approved: Sequence[str] = ()
    """The SHA-256 of the files that students may get despite their findings."""

    @property
    def prepared(self) -> str:
        return json.dumps([self.week, list(self.added), list(self.approved)])

    @staticmethod
    def is_in(prepared: str) -> bool:
        return prepared.startswith("[")

    @classmethod
    def read(cls, prepared: str) -> Addition:
        week, added, approved = json.loads(prepared)
        return cls(week, added, list(map(str, approved)))


async def prepare_files(chat: Chat, word: str | None, files: Sequence[FileRef]) -> NoCard:
    outline = await read_outline(chat)
    week = outline.number_of(word) if word else _week_for(files, outline)
    return NoCard(Addition(week, range(len(files))).prepared)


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
    """A file replaces the material with its name. Only items of this week are replaced, or get captions,
    because other weeks may use the same names."""
    own = {item.id for item in (await read_outline(chat)).week(week).items}
    stored = [each for each in await current_materials(chat) if _ids_of(each) & own]
    by_name = {each.content.file.name.casefold(): each for each in stored}
    replacing, adding = [], []
    for file in main_files(files):
        old = by_name.pop(file.name.casefold(), None)
        content = content_with(file, captions_among(files, file), old)
        if old:
            replacing.append(Upload(content, replaced=old))
        else:
            adding.append(Upload(content, week=week))
    others = [each for each in stored if all(each is not upload.replaced for upload in replacing)]
    return [*replacing, *joined_with(others, adding)]


def _ids_of(stored: Stored) -> set[str]:
    """An unpublished material that students have had is listed under its own id."""
    return {stored.item.id, stored.item.material_id if isinstance(stored.item, Scheduled) else ""}


async def add_files(
    chat: Chat, addition: Addition, all_files: Sequence[FileRef], week_title: str | None = None
) -> Reply:
    """All files are stored first, so that a refused one changes nothing. Those that need a yes are left out,
    and the others do not wait for it."""
    week, sent_files = addition.week, [all_files[position] for position in addition.added]
    with long_work(chat) as patient:
        files = [file for sent in sent_files for file in await upload_files(patient, [sent])]
        planned = await _planned(patient, week, files)
        together = patient.sent_together(files).approving(addition.approved)
        uploads, held = await _checked(together, planned, addition.approved)
        if week_title:
            await set_week_title(patient, week, week_title)
        present = [
            _("{file} is already in this week.", file=each.content.file.name)
            for each in planned
            if each.changes_nothing
        ]
        if not uploads:
            why = [*present, *(each.line for each in held)]
            buttons = _answers(chat, addition, files, held) if held else [_week_button(week)]
            return card(_("Not added"), *why, buttons=buttons)
        receipt, rows = await _save(together, uploads)
        guesses = await guessed_encodings(patient, sent_files)
    unused = unused_lines(files, [each.content for each in planned])
    shown = (await read_outline(chat)).week(week)
    headline = _headline(uploads, shown.name)
    details: list[Content] = [Listing(rows), *guesses, *unused, *present]
    if held:
        left_out = lines(bold(_("Not added")), *(each.line for each in held))
        buttons = _answers(chat, addition, files, held)
        return saved_card(receipt, headline, *details, left_out, buttons=buttons)
    buttons = [*shown.publishing, files_button(week), *shown.adding]
    return saved_card(receipt, headline, *details, shown.note, buttons=buttons)


async def _checked(
    chat: Chat, planned: Sequence[Upload], approved: Sequence[str]
) -> tuple[list[Upload], list[DoubtfulFile]]:
    """Returns the writes to make, and the files that need a yes. Raises EffectsChanged, because students get
    the new file of a published material at once."""
    previews = [(each, await preview_of(chat, each)) for each in planned if not each.changes_nothing]
    found = Preview.sum_of(preview for _upload, preview in previews).doubtful_files
    held = [each for each in found if each.sha256 not in approved]
    kept = [(upload, preview) for upload, preview in previews if not _is_among(upload.content.file, held)]
    with several_writes(chat.options.consent):
        for _upload, preview in kept:
            report(replace(preview, doubtful_files=()))
    return [upload for upload, _preview in kept], held


async def _save(chat: Chat, uploads: Sequence[Upload]) -> tuple[Receipt[Any], list[Row]]:
    """Returns the last receipt, and a row for each material. *Undo* is for the replaced files: a new one is
    unpublished already."""
    rows, replaces_any = [], any(each.replaced for each in uploads)
    for upload in uploads:
        with outside_undo() if replaces_any and not upload.replaced else nullcontext():
            receipt, row = await save_one_of_several(chat, upload)
        if upload.replaced:
            row = replace(row, details=[_replacement_line(upload.replaced), *row.details])
        rows.append(row)
    return receipt, rows


def _replacement_line(old: Stored) -> str:
    if isinstance(old.item, Scheduled):
        return _("Replaces the file of the same name.")
    return _("Replaces the file of the same name. Students get it now, and are notified.")


def _headline(uploads: Sequence[Upload], week: str) -> str:
    new = [each for each in uploads if not each.replaced]
    if not new:
        return ngettext(
            "Replaced {count} file in “{week}”", "Replaced {count} files in “{week}”", len(uploads), week=week
        )
    stored = {file for each in new if each.joined for file in _files_of(each.joined.content)}
    count = len({file for each in new for file in _files_of(each.content)} - stored) or len(new)
    return ngettext("Added {count} file to “{week}”", "Added {count} files to “{week}”", count, week=week)


def _files_of(content: NewMaterial) -> list[File]:
    return [file for file in (content.file, content.captions) if file]


def _week_button(week: int) -> Button:
    return button(_("Open the week"), "week", week_id(week)).primary


def _is_among(file: File, doubtful: Sequence[DoubtfulFile]) -> bool:
    return any((each.name, each.sha256) == (file.name, file.sha256) for each in doubtful)


def _answers(
    chat: Chat, addition: Addition, files: Sequence[File], held: Sequence[DoubtfulFile]
) -> list[Button]:
    """The main button leaves these files out."""
    positions = [at for at, file in zip(addition.added, files, strict=True) if _is_among(file, held)]
    approval = Addition(addition.week, positions, [each.sha256 for each in held])
    return [
        _week_button(addition.week),
        repeatable.again(chat, _("Add anyway"), approval.prepared).dangerous,
    ]
