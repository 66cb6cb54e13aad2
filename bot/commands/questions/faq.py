"""/faq: lists, searches and opens the published answers."""

from collections.abc import Iterable
from functools import partial

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import FaqEntry
from bot.commands.questions import router
from bot.commands.questions.personal_threads import ROW_CHARACTERS
from bot.commands.questions.questions import open_thread
from bot.commands.questions.threads import class_thread, entry_card
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Listing, Row, Search
from bot.core.declarations.confirmation import Prepared
from bot.core.declarations.roles import GROUP, SIGNED_IN
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text
from bot.replies import PAGE, ListPage, button, card, paginate, read_page
from protos.limits import TITLE_CHARACTERS_MAX


class FaqArgs(Prepared):
    page: int | None
    which: str | None


@router.command(
    "faq",
    N_("search the FAQ"),
    "/faq leader election",
    SIGNED_IN | GROUP,
    PAGE,
    arguments.text_arg("which", N_("What are you looking for?"), TITLE_CHARACTERS_MAX, required=False),
    aside=True,
    lists=("faq",),
    label=N_("FAQ"),
)
async def show_faq(chat: Chat, values: FaqArgs) -> Reply:
    which = values["which"] or ""
    if arguments.is_item_id(question_id := arguments.plain_id(which), "Q"):
        if chat.role in {Role.STUDENT, Role.INSTRUCTOR} and await class_thread(chat, question_id):
            return await open_thread(chat, question_id)
        return await entry_card(chat, question_id)
    next_step = menu_button({Role.STUDENT: "ask", Role.INSTRUCTOR: "inbox"}.get(chat.role, "materials"))
    if not which:
        page = await read_page(partial(chat.lms.get_part, FaqEntry), values["page"], "faq")
        return _faq_page(page) if page.total else card(_("The FAQ is empty."), buttons=[next_step])
    found = await spelling.search(chat, values, which, chat.lms.faq)
    if not found.items:
        message = _("No FAQ entry matches “{words}”.", words=phrases.shorten(which))
        return card(
            message,
            Search(f"faq:{PAGE.name}=1", _("Search the FAQ"), which),
            buttons=[menu_button("faq"), next_step],
        )
    page = paginate(found.items, values["page"], "faq", found.words)
    return _faq_page(page, found.words, found.read_as, found.as_typed)


def _faq_page(
    page: ListPage[FaqEntry], words: str = "", remarks: Iterable[Text] = (), buttons: Iterable[Button] = ()
) -> Reply:
    return page.card(
        ngettext("{count} answered question", "{count} answered questions", page.total),
        *page.search(_("Search the FAQ"), words),
        *remarks,
        Listing([_row(each) for each in page.items]),
        buttons=[*buttons],
    )


def _row(known: FaqEntry) -> Row:
    opens = button(phrases.item_label(known.id, known.question), "faq", known.id)
    return Row(phrases.shorten(known.question, ROW_CHARACTERS), button=opens)
