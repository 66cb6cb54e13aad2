"""Finds the pictures, includes and links of a stored text.

It reads as the user, so the nodes decide what they get.
"""

import asyncio
import base64
import mimetypes
import posixpath
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import PurePosixPath

from bot.arguments.weeks import week_in
from bot.chat import Chat
from bot.client import Assignment, File, Material, Placement, Scheduled
from bot.content.reading.blocks import Block, Kind, pages, text_of
from bot.content.reading.reading import (
    INCLUDE_DEPTH_MAX,
    INCLUDED_BYTES_MAX,
    included_addresses,
    instruction_blocks,
    is_read_from_file,
    picture_addresses,
    read_blocks,
    shown_text,
)
from bot.core import phrases
from bot.core.errors import ignoring
from bot.core.i18n import _
from bot.core.messages import Button, Document, OutgoingFile
from bot.core.richtext import Text, italic
from bot.replies import ONLY_ABOUT_FILE, button, doubtful_notes, download_file
from documents.addresses import FIGURES, PAGES, PHOTOS, find_by_path, path_key, written_paths
from protos.limits import EMBEDDED_FILES_MAX, FILE_BYTES_MAX

# The limits of one reply.
LINKS_MAX = 40
PICTURES_MAX = 30
PICTURES_BYTES_MAX = 60 * 1024 * 1024

INLINE_PICTURE = re.compile(r"data:image/(png|jpe?g|gif|webp|svg)(?:\+xml)?;base64,")


@dataclass(slots=True)
class ShownPage:
    lines: list[Text | str] = field(default_factory=list)
    pictures: list[OutgoingFile] = field(default_factory=list)
    links: list[Button] = field(default_factory=list)


class Display:
    """Shows the text of one item in one reply."""

    def __init__(self, chat: Chat, item: Material | Scheduled | Assignment) -> None:
        self._chat = chat
        self._item = item
        self._embedded: dict[str, tuple[str, File]] = {}
        """By path: the item that has the file, and the file."""
        self._add_embedded(item.id, item.placement)
        self._materials: dict[str, Material] | None = None
        """The other published materials by their path."""
        self._named: dict[str, list[Material]] = {}
        """The same by the name of their file."""
        self._assignments: dict[str, Assignment] | None = None

    async def pages(self) -> list[list[Block]]:
        """The pages of the text, without the title, which the card shows. Instructions are one page."""
        item = self._item
        if isinstance(item, Assignment):
            return [await self._blocks(partial(instruction_blocks, item.instructions))]
        material = item if isinstance(item, Material) else item.material
        if material is None:
            return []
        name, content = "", b""
        if material.file is not None and is_read_from_file(material.file.name):
            with ignoring("TOO_LARGE", "BUCKET_DOWN"):  # the stored text is shown instead
                _header, content = await self._chat.lms.download(item.id, bytes_max=FILE_BYTES_MAX)
                name = material.file.name
        blocks = await self._blocks(partial(read_blocks, name, content, item.text, headings=item.headings))
        has_title = len(blocks) > 1 and blocks[0].text.plain == material.title
        return await asyncio.to_thread(pages, blocks[1:] if has_title else blocks)

    async def show(self, page: Sequence[Block]) -> ShownPage:
        text = text_of(page)
        shown = ShownPage([text, *map(italic, doubtful_notes(text.plain))] if page else [])
        for address in dict.fromkeys(block.address for block in page if block.kind is Kind.PICTURE):
            size = sum(each.size for each in shown.pictures)
            is_full = len(shown.pictures) == PICTURES_MAX or size > PICTURES_BYTES_MAX
            if not is_full and (picture := await self._picture(address, len(shown.pictures) + 1)):
                shown.pictures.append(picture)
            else:
                name = phrases.shorten(address, 100)
                shown.lines.append(italic(_("The picture {name} is missing.", name=name)))
        for address in list(dict.fromkeys(link for block in page for link in block.links))[:LINKS_MAX]:
            if (link := await self.link(address)) and link not in shown.links:
                shown.links.append(link)
        return shown

    async def missing(self) -> list[str]:
        """The addresses of the pictures and includes that the course lacks."""
        blocks = [block for page in await self.pages() for block in page]
        found = [block.links[0] for block in blocks if block.kind is Kind.INCLUDE]
        pictures = picture_addresses(blocks)[:EMBEDDED_FILES_MAX]
        return found + [each for each in pictures if not await self.file(each)]

    def _add_embedded(self, item_id: str, placement: Placement) -> None:
        for each in placement.embedded:
            self._embedded.setdefault(path_key(each.path), (item_id, each.file))

    async def _blocks(self, read: Callable[[Mapping[str, str]], list[Block]]) -> list[Block]:
        return await self.with_includes(
            lambda included: asyncio.to_thread(read, included), included_addresses
        )

    async def with_includes[T](
        self, read: Callable[[Mapping[str, str]], Awaitable[T]], lacking: Callable[[T], Sequence[str]]
    ) -> T:
        """Reads the text again with the included files that it is `lacking`, which can include others."""
        included: dict[str, str] = {}
        whole = await read(included)
        for _depth in range(INCLUDE_DEPTH_MAX):
            addresses = [each for each in lacking(whole) if each not in included]
            new = {each: text for each in addresses if (text := await self._included_text(each)) is not None}
            if not new:
                break
            included |= new
            whole = await read(included)
        return whole

    async def _included_text(self, address: str) -> str | None:
        found = await self.file(address, ())
        if found is None or found[1].size > INCLUDED_BYTES_MAX:
            return None
        item_id, file = found
        if item_id != self._item.id:
            self._add_embedded(item_id, (await self._chat.lms.get(Material, item_id)).placement)
        _header, content = await self._chat.lms.download(item_id, file.sha256)
        return await asyncio.to_thread(shown_text, file.name, content)

    async def _picture(self, address: str, number: int) -> OutgoingFile | None:
        if inline := INLINE_PICTURE.match(address):
            try:
                content = base64.b64decode(address[inline.end() :])
            except ValueError:
                return None
            return _as_picture(f"picture-{number}.{inline[1]}", content) if content else None
        if (found := await self.file(address)) is None:
            return None
        with ignoring(*ONLY_ABOUT_FILE):
            file = await download_file(self._chat, *found, as_student=True)
            return replace(_as_picture(file.name, file.content), stored=file.stored, stream=file.stream)
        return None

    async def file(self, address: str, endings: tuple[str, ...] = FIGURES) -> tuple[str, File] | None:
        """An embedded file, an attached one, or that of another material."""
        item = self._item
        if found := find_by_path(address, endings, item.placement.path, self._embedded):
            return found
        for file in item.rules.files if isinstance(item, Assignment) else ():
            if path_key(file.name) in map(posixpath.basename, written_paths(address, endings)):
                return item.id, file
        material = await self._material(address, endings)
        return (material.id, material.file) if material and material.file else None

    async def link(self, address: str) -> Button | None:
        if material := await self._material(address, PAGES):
            return button(phrases.item_label(material.id, material.title), "materials", material.id)
        if self._assignments is None:
            found = await self._chat.lms.get_all(Assignment, without_counts=True)
            self._assignments = {path_key(each.placement.path): each for each in found if not each.withdrawn}
        if assignment := find_by_path(address, PAGES, self._item.placement.path, self._assignments):
            return button(phrases.item_label(assignment.id, assignment.title), "assignments", assignment.id)
        return None

    async def _material(self, address: str, endings: tuple[str, ...]) -> Material | None:
        """The material that the address names. Without paths, as after /upload, the name must be unique."""
        if self._materials is None:
            others = [each for each in await published_materials(self._chat) if each.id != self._item.id]
            self._materials = {path_key(each.placement.path): each for each in others}
            for each in others:
                if each.file:
                    self._named.setdefault(path_key(each.file.name), []).append(each)
        page = self._item.placement.path
        names = {posixpath.basename(path) for path in written_paths(address, endings)}
        named = [each for name in names for each in self._named.get(name, ())]
        if page and (exact := find_by_path(address, endings, page, self._materials)):
            return exact
        named = [each for each in named if not (page and each.placement.path)]
        if (week := week_in(PurePosixPath(address).parent)) is not None:
            named = [each for each in named if week_in(PurePosixPath(each.topic)) in {None, week}]
        elif len(named) > 1 and isinstance(self._item, Material):
            named = [each for each in named if each.topic.split(" / ")[0] == self._item.topic.split(" / ")[0]]
        return named[0] if len(named) == 1 else None


async def published_materials(chat: Chat) -> list[Material]:
    return [each for each in await chat.lms.get_all(Material) if not each.withdrawn]


async def shown_instructions(chat: Chat, assignment: Assignment) -> ShownPage:
    display = Display(chat, assignment)
    (page,) = await display.pages()
    return await display.show(page)


def assignment_document(assignment: Assignment, *, student_view: bool = False) -> Document | None:
    """None if there is nothing to read, as for students before it opens."""
    has_content = assignment.instructions.strip() or assignment.rules.files
    return Document(assignment.id, str(assignment.version), student_view) if has_content else None


def material_document(item: Material | Scheduled, *, student_view: bool = False) -> Document | None:
    """None for a scheduled announcement."""
    material = item if isinstance(item, Material) else item.material
    if material is None or material.file is None:
        return None
    version = material.file.sha256 + (material.captions.sha256 if material.captions else "")
    return Document(item.id, version, student_view)


def _as_picture(name: str, content: bytes) -> OutgoingFile:
    media_type = mimetypes.guess_type(name)[0] or "application/octet-stream"
    return OutgoingFile(name, media_type, content, picture=name.lower().endswith(PHOTOS))
