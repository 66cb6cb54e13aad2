"""/materials and /upload."""

import asyncio
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import dataclass, replace
from functools import partial
from hashlib import sha256
from typing import Any

from bot import arguments
from bot.arguments.weeks import week_named
from bot.chat import Chat
from bot.client import (
    File,
    ListSlice,
    LmsError,
    Material,
    NewReading,
    PublicationState,
    Receipt,
    Scheduled,
    User,
)
from bot.commands.assignments.student_view import PREVIEW, preview_button, preview_material
from bot.commands.materials import router
from bot.commands.materials.captions import (
    Upload,
    captions_lines,
    doubts_about_captions,
    main_files,
    unused_lines,
)
from bot.commands.materials.overview import course_list, topic_list, week_list
from bot.commands.materials.replacement import (
    REPLACES,
    UploadArgs,
    doubts_about_replacement,
    named_alike,
    only_adds_captions,
    planned_uploads,
    replace_button,
    replaced_hidden,
)
from bot.commands.materials.scheduled_cards import scheduled_card
from bot.commands.materials.search import material_titled, result_card, search
from bot.commands.materials.title_sentences import typed_title
from bot.commands.materials.upload_sentences import without_false_title
from bot.commands.routing import menu_button
from bot.content.files.caption_names import is_captions
from bot.content.files.code_pages import encoding_remarks, is_text_format
from bot.content.files.hidden_parts import removed_from_stored
from bot.content.reading.blocks import Block, missing_files, text_of
from bot.content.reading.display import Display, material_document, published_materials
from bot.content.reading.reading import WITH_PICTURES
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Attached, Listing, Row, facts, in_panel
from bot.core.call_options import long_work
from bot.core.declarations.arg_kinds import ButtonOption, DecidingArg, FilesArg, InPlaceOption
from bot.core.declarations.confirmation import Confirmation, Prepared
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import GROUP, MAY_PUBLISH, SIGNED_IN
from bot.core.errors import unless_failed
from bot.core.files.file_content import for_screening
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Document, FileRef, OutgoingFile, Reply, Role
from bot.core.previews.effects import Consent, Preview, report, several_writes
from bot.core.previews.rehearsal import rehearse
from bot.core.richtext import Content, italic
from bot.replies import (
    PAGE,
    PAGES_MAX,
    button,
    card,
    download_file,
    pager_buttons,
    saved_card,
    upload_files,
)
from bot.replies.earlier_files import EARLIER, earlier_button, show_earlier
from bot.replies.publication import hidden_until, may_publish, publication_buttons
from bot.replies.spots import AT, Spot, page_at, with_spot
from bot.settings.materials import MATERIAL_SETTINGS, Publication, content_of
from documents.addresses import PHOTOS, recording_type
from documents.formats import Format, format_of
from protos.limits import TITLE_CHARACTERS_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

PAGES_READ_MAX = 50
SKIPPED_SHOWN_MAX = 20
UPLOADS_MAX = 50
_OPEN_AS_TEXT = frozenset(
    {
        Format.MARKDOWN,
        Format.NOTEBOOK,
        Format.CODE,
        Format.TEXT,
        Format.RST,
        Format.LATEX,
        Format.SRT,
        Format.VTT,
    }
)
"""Phones show the original of these badly, or not at all."""
_PAGE_NUMBER = arguments.whole_number(1, PAGES_MAX)


class MaterialsArgs(Prepared):
    page: int | None
    earlier: int | None
    preview: bool | None
    read: int | None
    text: int | None
    beside: str | None
    file: bool | None
    at: Spot | None
    which: str | None


@router.command(
    "materials",
    N_("open the materials, or search the course"),
    "/materials leader election",
    SIGNED_IN | GROUP,
    PAGE,
    EARLIER,
    PREVIEW,
    InPlaceOption("read", _PAGE_NUMBER),
    ButtonOption("text", _PAGE_NUMBER),
    ButtonOption("beside", arguments.item_id("M")),
    ButtonOption("file", arguments.yes_or_no),
    AT,
    arguments.text_arg(
        "which",
        N_("Which material? Words to search for."),
        TITLE_CHARACTERS_MAX,
        required=False,
        meaning=Meaning(Sort.ITEM, letters="M"),
    ),
    aside=True,
    lists=("materials",),
    label=N_("Materials"),
    sentence_claim=typed_title,
)
async def list_materials(chat: Chat, values: MaterialsArgs) -> Reply:
    which = values["which"] or ""
    material_id = arguments.plain_id(which)
    if arguments.is_item_id(material_id, "M"):
        return await _show(chat, material_id, values)
    if values["beside"]:
        return await topic_list(chat, values["beside"], values["page"])
    if (week := week_named(which)) is not None and (listed := await week_list(chat, week, values["page"])):
        return listed
    if which:
        return await _search(chat, which, values)
    if found := await chat.lms.get_all(Material):
        return course_list(chat, found, values["page"]).at("materials")
    next_step = "sync" if chat.role is Role.INSTRUCTOR else "assignments"
    return card(_("There are no materials yet."), buttons=[menu_button(next_step)])


async def _search(chat: Chat, words: str, values: MaterialsArgs) -> Reply:
    """The whole title of a material opens it, unless a page of the results is wanted."""
    page = None if values["preview"] else values["page"]
    result = await search(chat, values, words, page)
    material_id = "" if page or week_named(words) is not None else material_titled(words, result)
    if not material_id:
        return result_card(chat, words, result)
    reply = await _show(chat, material_id, values)
    if any(hit.item_id != material_id for hit in result.items[0].items) and ":" not in words:
        others = button(_("Other results"), "materials", f"{PAGE.name}=1", words)
        reply = replace(reply, buttons=(*reply.buttons, (others,)))
    return reply


async def _show(chat: Chat, material_id: str, values: MaterialsArgs) -> Reply:
    if values["preview"] and chat.role is Role.INSTRUCTOR:
        return await preview_material(chat, await chat.lms.get(Material, material_id), values["page"])
    if values["read"] or values["text"] or values["file"]:
        return await _page_or_file(chat, material_id, values)
    return await _open(chat, material_id, values["earlier"], values["at"])


async def _open(chat: Chat, material_id: str, earlier: int | None, spot: Spot | None) -> Reply:
    material = await chat.lms.get(Material, material_id)
    if earlier is not None:
        return await show_earlier(chat, "materials", material, earlier)
    if chat.role is Role.STUDENT:
        await unless_failed(chat.lms.post(chat.request_id, NewReading(material_id=material.id)))
    chat.opened_id = material.id
    display, content = Display(chat, material), await material_content(chat, material)
    opens_as_text = material.file is None or format_of(material.file.name) in _OPEN_AS_TEXT
    pages = await display.pages() if opens_as_text else []
    address = f"{material.id}/{spot.in_address}" if spot else material.id
    if len(pages) > 1:
        number = _page_read(chat, material.id)
        if spot:
            number = page_at(spot, material.text, [text_of(page).plain for page in pages])
        return (await _page(chat, material, display, pages, number, content.removed)).at("materials", address)
    shown = await display.show(pages[0] if pages else [])
    read = button(_("Read the text"), "materials", f"text={_page_read(chat, material.id)}", material.id)
    is_withdrawn = material.state is PublicationState.WITHDRAWN
    reply = card(
        content.title,
        *content.details,
        *content.removed,
        in_panel(*shown.lines),
        buttons=[
            *([read if is_withdrawn else read.primary] if material.text and not opens_as_text else []),
            *shown.links,
            *content.actions,
            menu_button("materials"),
            *content.captions_actions,
        ],
        files=[*shown.pictures, *await _original(chat, material)],
        document=content.document,
    )
    if spot and material.file and not opens_as_text:
        reply = await with_spot(chat, reply, spot, material.id, material.file, material.text)
    return reply.at("materials", address)


@dataclass(frozen=True, slots=True)
class MaterialContent:
    """What the card and the place of a material have beside its text and its file."""

    title: str
    details: Sequence[Content]
    removed: Sequence[str]
    """For staff: what the students' copy lacks."""
    actions: Sequence[Button]
    captions_actions: Sequence[Button]
    document: Document | None


async def material_content(chat: Chat, material: Material) -> MaterialContent:
    removed = await _hidden_part_lines(chat, material)
    return MaterialContent(
        phrases.item_label(material.id, material.title),
        _details(chat, material, is_attached=True),
        removed,
        actions=[
            *_preview_button(material, removed),
            *_changing_buttons(chat, material),
            *earlier_button("materials", material),
        ],
        captions_actions=_captions_buttons(chat.role, material),
        document=material_document(material),
    )


def _changing_buttons(chat: Chat, material: Material) -> list[Button]:
    can_replace = may_publish(chat, material.id) and material.state is not PublicationState.WITHDRAWN
    replacing = [replace_button(material.id)] if can_replace else []
    return [*replacing, *publication_buttons(chat, material.id, material.state)]


def _captions_buttons(role: Role, material: Material) -> list[Button]:
    is_recording = material.file and recording_type(material.file.name)
    if role is not Role.INSTRUCTOR or material.state is PublicationState.WITHDRAWN or not is_recording:
        return []
    label = _("Replace the captions") if material.captions else _("Add captions")
    buttons = [button(label, "upload", f"replaces={material.id}", "notify=no")]
    if material.captions:
        buttons.append(button(_("Withdraw the captions"), "withdrawmaterial", "captions=yes", material.id))
    return buttons


async def _hidden_part_lines(chat: Chat, material: Material) -> list[str]:
    if chat.role is not Role.INSTRUCTOR or material.file is None:
        return []
    return await removed_from_stored(chat, material.id, material.file)


def _without_text(file: File | None) -> str:
    if file and recording_type(file.name):
        return _("The search and the tutor cannot use a recording without captions.")
    return _("Only for download: the search and the tutor cannot read it.")


def _preview_button(material: Material, removed: Sequence[str]) -> list[Button]:
    return [preview_button("materials", material.id)] if removed else []


async def _original(chat: Chat, material: Material) -> list[OutgoingFile]:
    if material.file is None:
        return []
    file = await download_file(chat, material.id, material.file)
    return [replace(file, picture=file.name.lower().endswith(PHOTOS))]


async def _page_or_file(chat: Chat, material_id: str, values: MaterialsArgs) -> Reply:
    """A page of the text, or the original file."""
    material = await chat.lms.get(Material, material_id)
    label = phrases.item_label(material.id, material.title)
    if values["file"]:
        return card(label, files=await _original(chat, material))
    display = Display(chat, material)
    if not (pages := await display.pages()):
        raise BadValue(_("{material} has no text that I can show.", material=label))
    return await _page(chat, material, display, pages, values["read"] or values["text"] or 1)


async def _page(
    chat: Chat,
    material: Material,
    display: Display,
    pages: Sequence[list[Block]],
    page: int,
    removed: Sequence[str] = (),
) -> Reply:
    number = min(page, len(pages))
    chat.opened_id = material.id
    _keep_page_read(chat, material.id, number)
    shown = await display.show(pages[number - 1])
    reply = card(
        phrases.item_label(material.id, material.title),
        *(_details(chat, material) if number == 1 else []),
        *removed,
        in_panel("", *shown.lines, "", italic(_("Page {page} of {pages}", page=number, pages=len(pages)))),
        buttons=[
            *shown.links,
            *_preview_button(material, removed),
            *_changing_buttons(chat, material),
            *earlier_button("materials", material),
        ],
        files=[replace(each, takes_caption=False) for each in shown.pictures],
        document=material_document(material),
    )
    # A page with pictures is not replaced by the next one, so that they stay below their text.
    arg = "text" if shown.pictures else "read"
    pager = pager_buttons(number, number < len(pages), "materials", material.id, arg=arg)
    original = [button(_("Original file"), "materials", "file=yes", material.id)] if material.file else []
    rows = pager, *reply.buttons, (*original, menu_button("materials"))
    return replace(reply, buttons=tuple(filter(None, rows)))


def _details(chat: Chat, material: Material, *, is_attached: bool = False) -> list[Content]:
    """`is_attached`: the file comes with the reply."""
    file = [phrases.file_line(material.file.name, material.file.size)] if material.file else []
    details: list[Content] = [
        facts(
            *MATERIAL_SETTINGS.facts(Publication(content_of(material)), chat.calendar),
            (_("File"), None if is_attached else "".join(file)),
            (
                _("Captions"),
                material.captions.name if material.captions and chat.role is Role.INSTRUCTOR else None,
            ),
            (_("Published"), chat.calendar.absolute(material.published_at)),
        ),
        Attached(file if is_attached else []),
    ]
    if material.state is PublicationState.WITHDRAWN:
        details.append(_("Withdrawn: only instructors still see it."))
    elif material.withdrawn:
        details.append(hidden_until(chat, material.publish_at))
    if not material.passages:
        details.append(_without_text(material.file))
    elif material.unquotable:
        details.append(_("The tutor does not use it."))
    return details


_NOTIFY_CHOICES = arguments.fixed_choices({"yes": N_("Publish and notify"), "no": N_("Publish silently")})


class _Notification(DecidingArg):
    preset = "yes"


async def _known_notification(chat: Chat, values: UploadArgs) -> str | None:
    """Nobody is asked whether to notify an empty class, about captions, or about a hidden material."""
    if values["at"]:
        return None
    if hidden := await replaced_hidden(chat, values):
        return "no" if hidden.content.silent else "yes"  # for its publication
    if await only_adds_captions(chat, values):
        return "no"
    return (
        None
        if (await chat.lms.get_part(User, ListSlice(0, 1), enabled_role=Role.STUDENT.value)).total
        else "yes"
    )


async def preview_upload(chat: Chat, values: UploadArgs) -> Reply | None:
    sent, *others = main_files(values["file"])
    if others:
        return await _preview_several(chat, values)
    first, *more = await planned_uploads(chat, [File(name=file.name) for file in values["file"]], values)
    if more:
        await _report_effects(chat, [first, *more])
    doubts = await guessed_encodings(chat, values["file"])
    if not first.adds_captions:
        doubts += await doubts_about_captions(chat, sent)
        doubts += await doubts_about_replacement(chat, sent, values)
    return card(_("Publish this file?"), *doubts).dangerous if doubts else None


async def _preview_several(chat: Chat, values: UploadArgs) -> Reply | None:
    if values["title"] or values["replaces"]:
        raise BadValue(
            _("Several files become new materials under their own names. Send one alone to change that.")
        )
    published, doubts = await published_materials(chat), await guessed_encodings(chat, values["file"])
    for file in main_files(values["file"]):
        doubts += await doubts_about_captions(chat, file)
        if named_alike(published, file):
            doubts.append(_("{file} is already published. To replace it, send it alone.", file=file.name))
    named = [File(name=file.name) for file in values["file"]]
    await _report_effects(chat, await planned_uploads(chat, named, values))
    return card(_("Publish these files?"), *doubts).dangerous if doubts else None


async def _report_effects(chat: Chat, uploads: Sequence[Upload]) -> None:
    """Any of the files may be a solution, and a rehearsal ends at its first write."""
    for planned in uploads:
        report(await preview_of(chat, planned))


async def preview_of(chat: Chat, planned: Upload) -> Preview:
    return Preview.sum_of(
        await rehearse(partial(planned.save, chat.with_consent(Consent()), chat.request_id))
    )


@router.command(
    "upload",
    N_("publish a material"),
    '/upload "Leader election" topic=Raft notify=yes',
    MAY_PUBLISH,
    *MATERIAL_SETTINGS.args(
        title=MATERIAL_SETTINGS["title"].arg(named=False, goes_on=lambda _title, _word: True),
        notify=MATERIAL_SETTINGS["notify"].arg(
            _Notification, required=True, choices=_NOTIFY_CHOICES, known=_known_notification
        ),
    ),
    REPLACES,
    FilesArg(
        "file",
        N_("Please send the file, such as a PDF, slides, a text or a video."),
        files_max=UPLOADS_MAX,
        sent_together=True,
        label=N_("File"),
        hint=N_("Such as a PDF, slides, a text, a video or its captions (VTT or SRT)."),
    ),
    confirm=Confirmation(
        preview_upload,
        when=N_(
            "Removes marked solutions from the students' copy without asking. "
            "Asks first if it finds hidden text or solutions that it cannot remove."
        ),
        label=N_("Publish anyway"),
    ),
    submit_label=N_("Publish"),
    label=N_("Upload a material"),
    sentence_tags=without_false_title,
)
async def upload(chat: Chat, values: UploadArgs) -> Reply:
    if values["at"] and values["replaces"]:
        raise BadValue(_("A new version cannot be scheduled. Leave out at= or replaces=."))
    # All files are stored first, so that a refused one publishes none.
    with long_work(chat) if len(values["file"]) > 1 else nullcontext(chat) as patient:
        files = [file for sent in values["file"] for file in await upload_files(patient, [sent])]
        uploads = await planned_uploads(patient, files, values)
        unused = unused_lines(files, [each.content for each in uploads])
        if len(uploads) > 1:
            return await _upload_several(patient.sent_together(files), uploads, values, unused)
        return await _upload_one(patient, uploads[0], unused)


async def _upload_one(chat: Chat, planned: Upload, unused: Sequence[str]) -> Reply:
    receipt: Receipt[Any] = await planned.save(chat, chat.request_id)
    notes = [*receipt.notes, *unused, *_lost_captions(planned)]
    if isinstance(receipt.item, Scheduled):
        return await _scheduled(chat, planned, receipt, notes)
    material = receipt.item
    if material.withdrawn:  # Only a read says whether it is unpublished or scheduled.
        material = await unless_failed(chat.lms.get(Material, material.id)) or material
    removed = await _hidden_part_lines(chat, material)
    return saved_card(
        receipt,
        _upload_headline(material, planned),
        *_details(chat, material),
        *removed,
        *notes,
        *await _missing_file_lines(chat, material),
        *unread_file_lines(receipt),
        buttons=[
            *_preview_button(material, removed),
            button(_("Open"), "materials", material.id),
            button(_("Upload another"), "upload"),
            *([] if material.captions else _captions_buttons(chat.role, material)),
        ],
    )


def _lost_captions(planned: Upload) -> list[str]:
    old = planned.replaced
    if not (old and old.content.captions) or planned.content.captions:
        return []
    if isinstance(old.item, Scheduled):
        return [_("The old captions are removed. Add them again if they still fit.")]
    return [_("The old captions are under “Earlier files”. Add them again if they still fit.")]


async def _upload_several(
    chat: Chat, uploads: Sequence[Upload], values: UploadArgs, unused: Sequence[str]
) -> Reply:
    with several_writes(chat.options.consent):
        await _report_effects(chat, uploads)
    saved = [await save_one_of_several(chat, planned) for planned in uploads]
    receipt, rows = saved[-1][0], [row for _receipt, row in saved]
    at = values["at"]
    if all(each.adds_captions for each in uploads):
        headline = _("Added captions to these recordings")
    elif at:
        headline = _("Scheduled these materials for {when}", when=chat.calendar.absolute(at))
    else:
        headline = _("Published these materials")
    return saved_card(
        receipt, headline, Listing(rows), *unused, buttons=[menu_button("scheduled" if at else "materials")]
    )


async def save_one_of_several(chat: Chat, planned: Upload) -> tuple[Receipt[Any], Row]:
    """The request id follows from the files, because a retry can leave out those that are saved."""
    new, notes = planned.content, [*captions_lines(planned.content), *_lost_captions(planned)]
    key = sha256(repr((new.file, new.captions, planned.joined and planned.joined.item.id)).encode())
    receipt = await planned.save(chat, f"{chat.request_id}-{key.hexdigest()[:8]}")
    removed = await removed_from_stored(chat, receipt.item.id, new.file)
    return receipt, Row(new.title, [*removed, *receipt.notes, *notes, *unread_file_lines(receipt)])


async def guessed_encodings(chat: Chat, files: Sequence[FileRef]) -> list[str]:
    """Returns a line for each file whose encoding is guessed. Raises FileUnavailable."""
    found = []
    for file in files:
        if is_text_format(file.name) or format_of(file.name) is Format.ZIP:
            content = await asyncio.to_thread(for_screening, await chat.content_of(file))
            remarks = await asyncio.to_thread(encoding_remarks, file.name, content)
            found += [f"{file.name}: {each}" for each in remarks]
    return found


async def _scheduled(chat: Chat, planned: Upload, receipt: Receipt[Scheduled], notes: Sequence[str]) -> Reply:
    new = planned.content
    lacks_text = receipt.without_text and not (new.captions or is_captions(new.file.name))
    return scheduled_card(
        chat,
        receipt,
        *([_without_text(new.file)] if lacks_text else captions_lines(new)),
        *await removed_from_stored(chat, receipt.item.id, new.file),
        *notes,
        *unread_file_lines(receipt),
        is_replaced=planned.replaced is not None,
    )


async def _missing_file_lines(chat: Chat, material: Material) -> list[str]:
    if material.file is None or format_of(material.file.name) not in WITH_PICTURES:
        return []
    try:
        lines = missing_files(await Display(chat, await chat.lms.get(Material, material.id)).missing())
    except LmsError as error:
        # The upload has succeeded.
        log.info("a material was not checked for missing files", item=material.id, reason=error.reason)
        return []
    return [*lines, _("Upload these files too, or send the whole folder with /sync.")] if lines else []


def unread_file_lines(receipt: Receipt[Any]) -> list[str]:
    if receipt.unread:
        return [f"{receipt.unread}."]
    shown = receipt.skipped_files[:SKIPPED_SHOWN_MAX]
    if not shown:
        return []
    headline = ngettext(
        "I did not read this file. It is in the archive, but the search and the tutor do not use it:",
        "I did not read these files. They are in the archive, but the search and the tutor do not use them:",
        receipt.skipped_count,
    )
    return [headline, *shown, *phrases.and_more(receipt.skipped_count - len(shown))]


def _upload_headline(material: Material, planned: Upload) -> str:
    item, silent = phrases.item_label(material.id, material.title), planned.content.silent
    replaces = planned.replaced is not None
    if planned.adds_captions:
        return _("Added captions to {item}", item=item)
    if replaces and silent:
        return _("Updated {item}; nobody was notified", item=item)
    if silent:
        return _("Published {item}; nobody was notified", item=item)
    return _("Updated {item}", item=item) if replaces else phrases.published(material.id, material.title)


def _page_read(chat: Chat, material_id: str) -> int:
    """The page that the user last saw; 1 at first."""
    return chat.state.pages_read.get(material_id, 1)


def _keep_page_read(chat: Chat, material_id: str, page: int) -> None:
    others = {known: at for known, at in chat.state.pages_read.items() if known != material_id}
    latest = dict([*others.items(), (material_id, page)][-PAGES_READ_MAX:])
    chat.state = replace(chat.state, pages_read=latest)
