"""Uploads that replace a material: asks, if its file name or title matches one."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import File, Material, NewMaterial, PublicationState, Scheduled
from bot.commands.materials.captions import (
    Stored,
    Upload,
    captions_among,
    joined_with,
    last_meeting,
    main_files,
    recordings_named_like,
    stored_materials,
)
from bot.content.files.caption_names import distance, is_captions
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Choice, Option, PartQuestion
from bot.core.i18n import N_, _
from bot.core.messages import Button, FileRef
from bot.replies import button
from bot.settings.materials import MATERIAL_SETTINGS, Publication, content_of
from documents.addresses import recording_type
from documents.file_names import is_named_as_solution
from documents.screening import title_of

OFFERED_MAX = 3


class UploadArgs(TypedDict):
    title: str | None
    at: datetime | None
    replaces: str | None
    file: tuple[FileRef, ...]


async def planned_uploads(chat: Chat, files: Sequence[File], values: UploadArgs) -> list[Upload]:
    """A write for each material that the files make or join. Raises BadValue."""
    old = await _replaced(chat, values)
    contents = [_content(file, captions_among(files, file), old, values) for file in main_files(files)]
    if old and is_captions(contents[0].file.name) and _is_recording(old.content):
        content = replace(contents[0], file=old.content.file, captions=contents[0].file)
        return [Upload(content, joined=old, replaced=old)]
    uploads = [Upload(content, values["at"], replaced=old) for content in contents]
    if values["replaces"] is None:
        return joined_with(await stored_materials(chat, files), uploads)
    return uploads


async def _replaced(chat: Chat, values: UploadArgs) -> Stored | None:
    """Raises BadValue."""
    if not (item_id := values["replaces"]):
        return None
    if item_id.startswith("M"):
        material = await chat.lms.get(Material, item_id)
        return Stored(material, content_of(material))
    waiting = await chat.lms.get(Scheduled, item_id)
    if waiting.material is None:
        raise BadValue(_("Only a material has a file to replace."))
    return Stored(waiting, waiting.material)


async def _replaces_recording(chat: Chat, values: UploadArgs) -> bool:
    old = await _replaced(chat, values)
    return old is not None and _is_recording(old.content)


def _is_recording(material: Material | NewMaterial) -> bool:
    return bool(material.file and recording_type(material.file.name))


async def doubts_about_replacement(chat: Chat, file: FileRef, values: UploadArgs) -> list[str]:
    """Teams also offers its transcript as a Word file, which somebody may send as captions."""
    if recording_type(file.name) or not await _replaces_recording(chat, values):
        return []
    return [_("{file} would replace the recording. Captions must be a VTT or SRT file.", file=file.name)]


async def only_adds_captions(chat: Chat, values: UploadArgs) -> bool:
    files = values["file"]
    if not files or not all(is_captions(file.name) for file in files):
        return False
    if values["replaces"] is not None:
        return await _replaces_recording(chat, values)
    stored = await stored_materials(chat, files)
    return all(recordings_named_like(file.name, stored) for file in files)


async def replaced_hidden(chat: Chat, values: UploadArgs) -> Stored | None:
    """The material that is replaced, unless students see it."""
    old = await _replaced(chat, values)
    return old if old and (isinstance(old.item, Scheduled) or old.item.withdrawn) else None


def _content(file: File, captions: File | None, old: Stored | None, values: UploadArgs) -> NewMaterial:
    content = content_with(file, captions, old, values["title"])
    return MATERIAL_SETTINGS.with_values(Publication(content), values).content


def content_with(
    file: File, captions: File | None, replaced: Stored | None, title: str | None = None
) -> NewMaterial:
    """A replacement keeps the settings of the material. Another recording does not keep the captions, which
    may have words that were cut from it. The tutor does not quote a material that becomes a solution."""
    content, was_solution = NewMaterial(title=title_of(file.name), file=file, captions=captions), False
    if replaced:
        old = replaced.content
        if old.file.sha256 == file.sha256:
            captions = captions or old.captions
        elif is_captions(old.file.name) and recording_type(file.name):
            captions = captions or old.file
        content = replace(old, file=file, captions=captions)
        was_solution = is_named_as_solution(old.title, old.file.name)
    if is_named_as_solution(title or content.title, file.name) and not was_solution:
        content = replace(content, unquotable=True)
    return content


def replace_button(item_id: str) -> Button:
    return button(_("Replace the file"), "upload", f"replaces={item_id}")


async def _question(chat: Chat, values: UploadArgs) -> PartQuestion | None:
    """Asks whether the upload replaces a material, if one has its file name or title."""
    if values["replaces"] is not None or values["at"] or len(main_files(values["file"])) > 1:
        return None
    found = await _matching(chat, values)
    if not found:
        return None
    if all(_gets_captions(each, values) for each in found):
        return PartQuestion(_("Which recording are these captions for?"), keep=str)
    if len(found) == 1:
        label = phrases.item_label(found[0].id, found[0].title)
        return PartQuestion(_("Does this replace {material}?", material=label), keep=str)
    return PartQuestion(_("Does this replace one of these materials?"), keep=str)


async def _choices(chat: Chat, values: UploadArgs) -> list[Choice]:
    choices = []
    for material in await _matching(chat, values):
        label = phrases.item_label(material.id, material.title)
        if _gets_captions(material, values):
            choices.append(Choice(material.id, _("Captions for {material}", material=label)))
        else:
            choices.append(Choice(material.id, _("Replaces {material}", material=label)))
    return [*choices, Choice("no", _("A new material"))]


def _gets_captions(material: Material, values: UploadArgs) -> bool:
    return _is_recording(material) and all(is_captions(file.name) for file in values["file"])


async def _matching(chat: Chat, values: UploadArgs) -> list[Material]:
    """The newest materials with the same file name or title; none before there is a file. For captions,
    the recordings between which their name does not decide."""
    if not values["file"]:
        return []
    file = main_files(values["file"])[0]
    if recordings := recordings_named_like(file.name, await stored_materials(chat, [file])):
        published = [each.item for each in reversed(recordings) if isinstance(each.item, Material)]
        is_unclear = len(last_meeting(recordings)) < len(recordings) == len(published)
        return published[:OFFERED_MAX] if is_unclear else []
    states = {PublicationState.PUBLISHED, PublicationState.UNPUBLISHED}
    materials = [each for each in await chat.lms.get_all(Material) if each.state in states]
    return named_alike(materials, file, values["title"])[:OFFERED_MAX]


def named_alike(materials: Sequence[Material], file: FileRef, title: str | None = None) -> list[Material]:
    """Returns the newest first, without those that the file joins."""
    title = title or title_of(file.name)
    return [
        each
        for each in reversed(materials)
        if each.title.casefold() == title.casefold()
        or (each.file and each.file.name.casefold() == file.name.casefold())
        if not (each.file and _belong_together(each.file.name, file.name))
    ]


def _belong_together(first: str, second: str) -> bool:
    return distance(first, second) is not None or distance(second, first) is not None


REPLACES = Option(
    "replaces",
    N_("Which material does it replace? Its title, or no."),
    parse=arguments.or_no(arguments.item_id("M", "P")),
    choices=_choices,
    parts=_question,
    label=N_("New version of"),
)
"""The id of the replaced material; empty for a new one."""
