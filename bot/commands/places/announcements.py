"""The announcements, the newest first."""

from bot import arguments
from bot.chat import Chat
from bot.client import Announcement
from bot.commands.announcements.announcements import announcement_content, whole_row
from bot.commands.places import router
from bot.commands.places.views import Empty, PlaceRequest, PlaceView, has_more, item_view, name_term
from bot.commands.routing import menu_button
from bot.core.blocks import Listing
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import _
from bot.core.messages import Role
from bot.replies import PAGE_ITEMS, button


@router.query("announcements", STUDENTS | STAFF, adapt=name_term)
async def announcements(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        return item_view(await announcement_content(chat, request.item), menu_button("announcements"))
    everything, part = (await chat.lms.get_all(Announcement))[::-1], request.rows()
    found = [each for each in everything if arguments.has_words(request.words, each.text, each.author)]
    write = button(_("Write an announcement"), "announce").primary if chat.role is Role.INSTRUCTOR else None
    empty = Empty(_("No announcements yet"), _("News for the whole class will appear here."), write)
    return PlaceView(
        _("Announcements"),
        buttons=[write] if write else [],
        empty=None if everything else empty,
        search=_("Search the announcements") if request.words or len(everything) > PAGE_ITEMS else "",
        groups=[Listing([whole_row(chat, each) for each in found[part.skip : part.skip + part.size]])],
        has_more=has_more(part, len(found)),
    )
