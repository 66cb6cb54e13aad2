"""Uploads that replace a material: asks, if its file name or title matches one."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.titles import title_of
from bot.chat import Chat
from bot.client import File, Material, NewMaterial
from bot.content.course_folder.names import is_named_as_solution
from bot.content.reading.display import published_materials
from bot.core import phrases
from bot.core.command import Choice, Option, Part
from bot.core.i18n import N_, _
from bot.core.messages import FileRef
from bot.settings.materials import MATERIAL_SETTINGS, Publication, content_of

OFFERED_MAX = 3


class UploadArgs(TypedDict):
    title: str | None
    at: datetime | None
    replaces: str | None
    file: tuple[FileRef, ...]


async def uploaded_material(chat: Chat, file: File, values: UploadArgs) -> NewMaterial:
    """A replacement keeps the settings of the material, unless they are given.
    By default, the tutor does not quote a material that becomes a solution."""
    content, was_solution = NewMaterial(title=title_of(file.name), file=file), False
    if values["replaces"]:
        old = content_of(await chat.lms.material(values["replaces"]))
        content, was_solution = replace(old, file=file), is_named_as_solution(old.title, old.file.name)
    if is_named_as_solution(values["title"] or content.title, file.name) and not was_solution:
        content = replace(content, unquotable=True)
    return MATERIAL_SETTINGS.with_values(Publication(content), values).content


async def _question(chat: Chat, values: UploadArgs) -> Part | None:
    """Asks whether the upload replaces a material, if one has its file name or title."""
    if values["replaces"] is not None or values["at"] or len(values["file"]) > 1:
        return None
    found = await _matching(chat, values)
    if not found:
        return None
    if len(found) == 1:
        label = phrases.item_label(found[0].id, found[0].title)
        return Part(_("Does this replace {material}?", material=label), keep=str)
    return Part(_("Does this replace one of these materials?"), keep=str)


async def _choices(chat: Chat, values: UploadArgs) -> list[Choice]:
    found = await _matching(chat, values)
    replaced = [
        Choice(each.id, _("Replaces {material}", material=phrases.item_label(each.id, each.title)))
        for each in found
    ]
    return [*replaced, Choice("no", _("A new material"))]


async def _matching(chat: Chat, values: UploadArgs) -> list[Material]:
    """The newest materials with the same file name or title; none before there is a file."""
    if not values["file"]:
        return []
    return named_alike(await published_materials(chat), values["file"][0], values["title"])[:OFFERED_MAX]


def named_alike(materials: Sequence[Material], file: FileRef, title: str | None = None) -> list[Material]:
    """Returns the newest first."""
    title = title or title_of(file.name)
    return [
        each
        for each in reversed(materials)
        if each.title.casefold() == title.casefold()
        or (each.file and each.file.name.casefold() == file.name.casefold())
    ]


async def _has_own_title(chat: Chat, values: UploadArgs) -> bool:
    titles = {each.title.casefold() for each in await published_materials(chat)}
    return values["title"] is not None and values["title"].casefold() not in titles


REPLACES = Option(
    "replaces",
    N_("Which material does it replace? Its title, or no."),
    parse=arguments.or_no(arguments.item_id("M")),
    choices=_choices,
    parts=_question,
    after_files=True,
    former_value="no",
    means_former=_has_own_title,
    label=N_("New version of"),
)
"""The id of the replaced material; empty for a new one."""
