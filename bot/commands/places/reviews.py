"""The peer reviews of an assignment, or of one work."""

from bot.chat import Chat
from bot.commands.peer_review.lists import listings, review_list
from bot.commands.places import router
from bot.commands.places.views import Empty, PlaceRequest, PlaceView, details, has_more, name_term
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import _
from bot.core.messages import Role
from bot.replies import PAGE_ITEMS
from documents.language.name_search import fit


@router.query("reviews", STUDENTS | STAFF, adapt=name_term)
async def reviews(chat: Chat, request: PlaceRequest) -> PlaceView:
    found, part = await review_list(chat, request.item), request.rows()
    rows = [
        (heading, row) for heading, row in found.rows if not request.words or fit(request.words, row.title)
    ]
    sentences = [*found.summary.state, *found.summary.notes]
    return PlaceView(
        found.short_title or found.title,
        details(*sentences) if found.rows else details(),
        found.buttons,
        found.parent,
        facts=[f"{fact.label}: {fact.value.plain}" for fact in found.summary.figures],
        empty=Empty(_("No reviews yet"), "\n".join(sentences)),
        search=_("Search by name") if chat.role is not Role.STUDENT and len(found.rows) > PAGE_ITEMS else "",
        groups=listings(rows[part.skip : part.skip + part.size], found.columns),
        has_more=has_more(part, len(rows)),
    )
