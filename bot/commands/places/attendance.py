"""The lectures, who was at one of them, and the attendance of one student."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.places import router
from bot.commands.places.tabs import in_lectures
from bot.commands.places.views import Empty, PlaceRequest, PlaceView, details, has_more, name_term
from bot.commands.polls.attendance import of_lecture, of_student, of_term
from bot.commands.routing import menu_button
from bot.core.blocks import Listing
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import _
from bot.core.memory.listed_people import note_list
from bot.core.messages import Role


@router.query("attendance", STUDENTS | STAFF, adapt=name_term)
async def attendance(chat: Chat, request: PlaceRequest) -> PlaceView:
    item, part = "" if chat.role is Role.STUDENT else request.item, request.rows()
    if is_lecture := item.startswith("D"):  # user names have no capitals
        found = await of_lecture(chat, item, request.words)
    else:
        found = await (of_student(chat, item) if item or chat.role is Role.STUDENT else of_term(chat))
    note_list(found.singled_out)
    view = PlaceView(found.title, buttons=found.buttons, parent=menu_button("attendance") if item else None)
    if is_lecture:
        return replace(view, checklist=item, groups=[Listing(found.rows[part.skip : part.skip + part.size])])
    is_of_class = not item and chat.role is not Role.STUDENT
    view = replace(
        view,
        details=details(*found.side_lists),
        facts=found.summary if found.rows else [],
        empty=Empty(_("No meetings yet"), " ".join(found.summary) if is_of_class else ""),
        groups=[Listing(found.rows[part.skip : part.skip + part.size], columns=found.columns)],
        has_more=has_more(part, len(found.rows)),
    )
    return in_lectures("attendance", view) if is_of_class else view
