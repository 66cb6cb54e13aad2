"""Files that become the unpublished materials of a week."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import PurePosixPath

from bot.arguments.weeks import week_in
from bot.chat import Chat
from bot.client import File, NewMaterial
from bot.client.weeks import week_id
from bot.commands.materials.captions import (
    Upload,
    captions_among,
    joined_with,
    main_files,
    stored_materials,
    unused_lines,
)
from bot.commands.materials.materials import guessed_encodings, preview_of, save_all
from bot.commands.materials.outline import Outline, read_outline, set_week_title
from bot.core.blocks import Listing
from bot.core.call_options import long_work
from bot.core.declarations.confirmation import NoCard
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, FileRef, Reply
from bot.core.previews.effects import Preview
from bot.core.previews.findings import DoubtfulFile
from bot.core.richtext import bold, lines
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card, upload_files
from documents.file_names import is_named_as_solution
from documents.screening import title_of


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
    """All files are stored first, so that a refused one changes nothing. Those that need a yes are left out,
    and the others do not wait for it."""
    week, sent_files = addition.week, [all_files[position] for position in addition.added]
    with long_work(chat) as patient:
        files = [file for sent in sent_files for file in await upload_files(patient, [sent])]
        if week_title:
            await set_week_title(patient, week, week_title)
        planned = await _planned(patient, week, files)
        together = patient.sent_together(files).approving(addition.approved)
        found = Preview.sum_of([await preview_of(together, each) for each in planned]).doubtful_files
        held = [each for each in found if each.sha256 not in addition.approved]
        uploads = [each for each in planned if not _is_among(each.content.file, held)]
        if not uploads:
            why = [each.line for each in held]
            return card(_("Not added"), *why, buttons=_answers(chat, addition, files, held))
        receipt, rows = await save_all(together, uploads)
        guesses = await guessed_encodings(patient, sent_files)
    unused = unused_lines(files, [each.content for each in planned])
    shown = (await read_outline(chat)).week(week)
    headline = ngettext(
        "Added {count} file to “{week}”",
        "Added {count} files to “{week}”",
        len(files) - len(unused) - (len(planned) - len(uploads)),
        week=shown.name,
    )
    if held:
        left_out = lines(bold(_("Not added")), *(each.line for each in held))
        buttons = _answers(chat, addition, files, held)
        return saved_card(receipt, headline, Listing(rows), *guesses, *unused, left_out, buttons=buttons)
    return saved_card(
        receipt,
        headline,
        Listing(rows),
        *guesses,
        *unused,
        shown.note,
        buttons=[*shown.publishing, files_button(week), *shown.adding],
    )


def _is_among(file: File, doubtful: Sequence[DoubtfulFile]) -> bool:
    return any((each.name, each.sha256) == (file.name, file.sha256) for each in doubtful)


def _answers(
    chat: Chat, addition: Addition, files: Sequence[File], held: Sequence[DoubtfulFile]
) -> list[Button]:
    """The main button leaves these files out."""
    positions = [at for at, file in zip(addition.added, files, strict=True) if _is_among(file, held)]
    approval = Addition(addition.week, positions, [each.sha256 for each in held])
    return [
        button(_("Open the week"), "week", week_id(addition.week)).primary,
        repeatable.again(chat, _("Add anyway"), approval.prepared).dangerous,
    ]
