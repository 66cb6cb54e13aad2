"""/materials and /upload."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Sequence
from dataclasses import replace

from bot.client import LmsClient, LmsError, Material, Receipt
from bot.commands.common import arguments, spelling
from bot.core.dates import Calendar
from bot.commands.common.replies import (
    PAGE,
    PAGES_MAX,
    all_pages,
    button,
    card,
    menu_button,
    pager_buttons,
    paginate,
    saved_card,
    upload_files,
)
from bot.commands.materials.documents import PAGES_MAX as PDF_PAGES_MAX
from bot.commands.materials.documents import can_be_typeset, pdf
from bot.commands.common.earlier_files import EARLIER, EarlierFiles
from bot.commands.materials.replacement import Replacement, title_of
from bot.commands.materials.reading import Block, is_markdown, pages, read_blocks
from bot.core import phrases
from bot.core.command import (
    GROUP,
    INSTRUCTORS,
    SIGNED_IN,
    Arg,
    BadValue,
    Choice,
    Command,
    Conversation,
    Values,
)
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, OutgoingFile, Reply, Role
from bot.core.richtext import Text, italic, quote

log = logging.getLogger(__name__)

BEGINNING_CHARACTERS = 600
SKIPPED_SHOWN_MAX = 20


class Materials:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar
        self._replacement = Replacement(client)
        self._earlier = EarlierFiles(client, calendar, "materials")

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "materials",
                N_("list, search and open the course materials"),
                "/materials leader election",
                self.read,
                SIGNED_IN | GROUP,
                (
                    PAGE,
                    EARLIER,
                    Arg(
                        "read",
                        N_("Which page of the material?"),
                        parse=arguments.whole_number(1, PAGES_MAX),
                        required=False,
                        named=True,
                        replaces_message=True,
                    ),
                    Arg(
                        "pdf",
                        N_("As a PDF? Type yes."),
                        parse=arguments.yes_or_no,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "file",
                        N_("The original file? Type yes."),
                        parse=arguments.yes_or_no,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "which",
                        N_("Which material? Its id, or words to search for."),
                        parse=arguments.bounded(arguments.TITLE_CHARACTERS_MAX),
                        required=False,
                        rest=True,
                    ),
                ),
                aside=True,
                lists=("materials",),
            ),
            Command(
                "upload",
                N_("publish a material"),
                '/upload "Leader election" topic=Raft notify=yes',
                self.upload,
                INSTRUCTORS,
                (
                    Arg(
                        "title",
                        N_("What is the title? The default is the file name."),
                        parse=arguments.bounded(arguments.TITLE_CHARACTERS_MAX),
                        goes_on=lambda _title, _word: True,
                        required=False,
                    ),
                    Arg(
                        "topic",
                        N_("What is its topic?"),
                        parse=arguments.bounded(arguments.TITLE_CHARACTERS_MAX),
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "notify",
                        N_("Notify the students?"),
                        parse=arguments.yes_or_no,
                        named=True,
                        choices=_notify_choices,
                    ),
                    Arg(
                        "tutor",
                        N_("May the tutor quote it? Choose no for solutions."),
                        parse=arguments.yes_or_no,
                        required=False,
                        named=True,
                    ),
                    self._replacement.arg(),
                    Arg(
                        "file",
                        N_("Please send the file, such as a PDF, Word or text file (at most 20 MB)."),
                        files=True,
                        files_max=1,
                    ),
                ),
            ),
        )

    async def read(self, conversation: Conversation, values: Values) -> Reply:
        which = values["which"] or ""
        if arguments.is_item_id(material_id := arguments.plain_id(which), "M"):
            if values["read"] or values["pdf"] or values["file"]:
                return await self._read_on(conversation, material_id, values)
            return await self._open(conversation, material_id, values["earlier"])

        async def find(words: str) -> list[Material]:
            return await all_pages(lambda page: self._client.materials(conversation.token, words, page=page))

        found = await spelling.search(self._client, conversation, values, which, find)
        if not found.items:
            return card(_nothing_found(which), buttons=_empty_list_buttons(conversation.role, which))
        shown = paginate(found.items, values["page"], "materials", *([found.words] if which else []))
        return card(
            _materials_found(len(found.items), found.words),
            *found.read_as,
            *(_line(material) for material in shown.items),
            *shown.place,
            buttons=[
                *(
                    button(phrases.item_label(each.id, each.title), "materials", each.id)
                    for each in shown.items
                ),
                *found.as_typed,
            ],
            pager=shown.pager,
        )

    async def _open(self, conversation: Conversation, material_id: str, earlier: int | None) -> Reply:
        material = await self._client.material(conversation.token, material_id)
        if earlier is not None:
            return await self._earlier.show(conversation, material.id, material.earlier_files, earlier)
        if conversation.role is Role.STUDENT:
            await self._mark_read(conversation, material)
        text = pages(await self._blocks(conversation, material))
        if len(text) > 1:
            return self._page(conversation, material, text, conversation.page_read(material.id))
        beginning = phrases.excerpt(material.text, BEGINNING_CHARACTERS)
        return card(
            phrases.item_label(material.id, material.title),
            *self._details(material),
            *([quote(beginning)] if beginning else []),
            buttons=[
                *self._earlier.list_button(material.id, material.earlier_files),
                *_withdraw_button(conversation.role, material),
                menu_button("materials"),
            ],
            files=await self._original(conversation, material),
        )

    async def _original(self, conversation: Conversation, material: Material) -> list[OutgoingFile]:
        if material.file is None:
            return []
        file, content = await self._client.download(conversation.token, material.id)
        return [OutgoingFile(file.name, file.media_type, content)]

    async def _blocks(self, conversation: Conversation, material: Material) -> list[Block]:
        """Without the title, which the card shows above."""
        name, content = "", b""
        if material.file is not None and is_markdown(material.file.name):
            name = material.file.name
            _file, content = await self._client.download(conversation.token, material.id)
        blocks = await asyncio.to_thread(read_blocks, name, content, material.text)
        return blocks[1:] if blocks and blocks[0].text.plain == material.title else blocks

    async def _read_on(self, conversation: Conversation, material_id: str, values: Values) -> Reply:
        """Another page, all of them as a PDF, or the original file."""
        material = await self._client.material(conversation.token, material_id)
        label = phrases.item_label(material.id, material.title)
        if values["file"]:
            return card(label, files=await self._original(conversation, material))
        blocks = await self._blocks(conversation, material)
        text = pages(blocks)
        if not text:
            raise BadValue(_("{material} has no text that I can show.", material=material.id))
        if not values["pdf"]:
            return self._page(conversation, material, text, values["read"])
        if not await can_be_typeset(label, blocks):
            note = _("My PDF cannot show all characters of this text, so here is the original file.")
            return card(label, note, files=await self._original(conversation, material))
        document = await pdf(f"{material.id}.pdf", label, blocks)
        if document is None:
            raise BadValue(_("The PDF could not be made. Please try again later."))
        if document.is_complete:
            return card(label, files=[document.file])
        note = _("These are the first {pages} pages. The original file has everything.", pages=PDF_PAGES_MAX)
        return card(label, note, buttons=_original_button(material), files=[document.file])

    def _page(self, conversation: Conversation, material: Material, text: Sequence[Text], page: int) -> Reply:
        number = min(page, len(text))
        conversation.keep_page_read(material.id, number)
        shown = card(
            phrases.item_label(material.id, material.title),
            *(self._details(material) if number == 1 else []),
            "",
            text[number - 1],
            "",
            italic(_("Page {page} of {pages}", page=number, pages=len(text))),
            buttons=[
                *_withdraw_button(conversation.role, material),
                *self._earlier.list_button(material.id, material.earlier_files),
            ],
        )
        pager = pager_buttons(number, number < len(text), "materials", material.id, arg="read")
        is_pdf = material.file is not None and material.file.name.lower().endswith(".pdf")
        as_pdf = [] if is_pdf else [button(_("PDF"), "materials", "pdf=yes", material.id)]
        others = *as_pdf, *_original_button(material), menu_button("materials")
        return replace(shown, buttons=(pager, *shown.buttons, others), has_pages=True)

    def _details(self, material: Material) -> list[str]:
        details = [_("Topic: {topic}", topic=material.topic)] if material.topic else []
        if material.file is not None:
            details.append(phrases.file_line(material.file.name, material.file.size))
        details += [_("Withdrawn: only instructors still see it.")] if material.withdrawn else []
        details += [_("The tutor does not use it.")] if material.unquotable else []
        return [*details, _("Published {when}", when=self._calendar.absolute(material.published_at))]

    async def _mark_read(self, conversation: Conversation, material: Material) -> None:
        try:
            await self._client.mark_read(conversation.token, conversation.request_id, material.id)
        except LmsError as error:
            # Not important enough to fail the command.
            log.info("%s was not marked read: %s %s", material.id, error.code, error.reason)

    async def upload(self, conversation: Conversation, values: Values) -> Reply:
        (file,) = await upload_files(self._client, conversation, values["file"])
        headline: Callable[[str, str], str]
        if values["replaces"]:
            receipt = await self._replacement.replace(conversation, values["replaces"], file, values)
            headline = _updated if values["notify"] else _updated_silently
        else:
            receipt = await self._client.add_material(
                conversation.token,
                conversation.request_id,
                values["title"] or title_of(file.name),
                values["topic"] or "",
                file,
                silent=not values["notify"],
                unquotable=values["tutor"] is False,
            )
            headline = phrases.published if values["notify"] else _published_silently
        material = receipt.item
        return saved_card(
            receipt,
            headline(material.id, material.title),
            *self._details(material),
            *_skipped_files(receipt),
            buttons=[button(_("Open"), "materials", material.id), button(_("Upload another"), "upload")],
        )


def _skipped_files(receipt: Receipt[Material]) -> list[str]:
    shown = receipt.skipped_files[:SKIPPED_SHOWN_MAX]
    if not shown:
        return []
    headline = ngettext(
        "I did not read this file. It is in the archive, but the search and the tutor do not use it:",
        "I did not read these files. They are in the archive, but the search and the tutor do not use them:",
        receipt.skipped_count,
    )
    return [headline, *shown, *phrases.and_more(receipt.skipped_count - len(shown))]


def _original_button(material: Material) -> list[Button]:
    return [button(_("Original file"), "materials", "file=yes", material.id)] if material.file else []


def _empty_list_buttons(role: Role, which: str) -> list[Button]:
    """The buttons below an empty list."""
    if which:
        return [menu_button("materials")]
    return [menu_button("upload" if role is Role.INSTRUCTOR else "assignments")]


def _withdraw_button(role: Role, material: Material) -> list[Button]:
    if role is not Role.INSTRUCTOR or material.withdrawn:
        return []
    return [button(_("Withdraw {material}", material=material.id), "withdrawmaterial", material.id)]


def _line(material: Material) -> str:
    details = [_("withdrawn")] if material.withdrawn else []
    details += [material.topic] if material.topic else []
    if material.file is not None:
        details.append(phrases.format_size(material.file.size))
    return f"{material.id}: {material.title}" + (f" ({', '.join(details)})" if details else "")


async def _notify_choices(conversation: Conversation, values: Values) -> list[Choice]:
    return [Choice("yes", _("Publish and notify")), Choice("no", _("Publish silently"))]


def _nothing_found(words: str) -> str:
    if not words:
        return _("There are no materials yet.")
    return _("No material matches “{words}”.", words=phrases.shorten(words))


def _materials_found(count: int, words: str) -> str:
    if not words:
        return ngettext("{count} material", "{count} materials", count)
    return ngettext(
        "{count} material matches “{words}”",
        "{count} materials match “{words}”",
        count,
        words=phrases.shorten(words),
    )


def _published_silently(material_id: str, title: str) -> str:
    return _("Published {item}: {title}; nobody was notified", item=material_id, title=title)


def _updated(material_id: str, title: str) -> str:
    return _("Updated {item}: {title}", item=material_id, title=title)


def _updated_silently(material_id: str, title: str) -> str:
    return _("Updated {item}: {title}; nobody was notified", item=material_id, title=title)
