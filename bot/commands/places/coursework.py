"""The assignments and the materials."""

from dataclasses import replace

from bot.arguments import spelling
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Material, SearchHit
from bot.commands.materials.materials import material_content
from bot.commands.materials.outline import read_outline
from bot.commands.materials.overview import material_groups
from bot.commands.materials.search import hit_rows
from bot.commands.places import router
from bot.commands.places.assignment_list import assignment_list
from bot.commands.places.assignment_page import assignment_page
from bot.commands.places.offline import can_be_kept
from bot.commands.places.views import Empty, PlaceRequest, PlaceView, details, has_more, name_term
from bot.commands.questions.thread_lists import threads_about
from bot.commands.routing import menu_button
from bot.core.blocks import Listing
from bot.core.declarations.roles import MAY_PUBLISH, SIGNED_IN
from bot.core.i18n import _
from bot.core.messages import Role
from bot.core.richtext import lines
from bot.replies import button

PART_HITS = 16


@router.query("assignments", SIGNED_IN, adapt=name_term)
async def assignments(chat: Chat, request: PlaceRequest) -> PlaceView:
    return await (assignment_page if request.item else assignment_list)(chat, request)


@router.query("materials", SIGNED_IN, adapt=name_term)
async def materials(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        return await _material(chat, await chat.lms.get(Material, request.item))
    upload, sync = menu_button("upload"), button(_("Sync a folder"), "sync")
    is_staff = chat.role is Role.INSTRUCTOR
    view = PlaceView(
        _("Materials"),
        buttons=[upload, sync] if is_staff else [],
        search=_("Search the course"),
        notes_look=chat.role is Role.STUDENT,
    )
    if request.words:
        return await _with_hits(chat, view, request)
    found = await chat.lms.get_all(Material)
    groups = await material_groups(chat, found, await chat.lms.get_all(Assignment))
    empty = Empty(_("No materials yet"), _("Slides, readings and recordings will appear here."))
    view = replace(view, groups=groups, empty=empty)
    if found and is_staff:  # An empty page has its own first step.
        view = replace(view, buttons=[upload.primary, sync])
    if chat.options.past_term or not chat.roles & MAY_PUBLISH:
        return view
    return replace(view, outline=(await read_outline(chat)).as_table())


async def _material(chat: Chat, material: Material) -> PlaceView:
    content = await material_content(chat, material)
    shown = [*content.details, *content.removed]
    if content.document is None:
        shown.append(material.text)
    threads, thread_buttons = await threads_about(chat, material.id)
    return PlaceView(
        content.title,
        details(*shown),
        [*content.captions_actions, *content.actions, *thread_buttons],
        menu_button("materials"),
        groups=threads,
        document=content.document,
        can_be_kept=can_be_kept(material),
        notes_look=chat.role is Role.STUDENT,
    )


async def _with_hits(chat: Chat, view: PlaceView, request: PlaceRequest) -> PlaceView:
    part, heading = ListSlice(request.part * PART_HITS, PART_HITS), ""
    found = await chat.lms.get_part(SearchHit, part, words=request.words)
    if not found.total and (corrected := await spelling.corrected(chat.lms, request.words)).words:
        found, heading = (
            await chat.lms.get_part(SearchHit, part, words=corrected.text),
            lines(*spelling.read_as(corrected)).plain,
        )
    rows = hit_rows(chat, found.items, in_page=True)
    return replace(view, groups=[Listing(rows, heading)], has_more=has_more(part, found.total))
