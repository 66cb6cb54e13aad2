"""/faq: lists, searches and opens the published answers."""

from __future__ import annotations

from collections.abc import Iterable

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import KnownAnswer
from bot.commands.questions import router
from bot.commands.questions.answers import answer_text, source_buttons
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.command import GROUP, SIGNED_IN, Values
from bot.core.dates import Calendar
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, quote
from bot.replies import PAGE, ListPage, button, card, paginate, read_page
from protos.limits import TITLE_CHARACTERS_MAX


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
async def show_faq(chat: Chat, values: Values) -> Reply:
    which = values["which"] or ""
    if arguments.is_item_id(question_id := arguments.plain_id(which), "Q"):
        answered = await chat.lms.known_answer(question_id)
        return _faq_entry(answered, chat.calendar)

    if not which:
        return await _whole_faq(chat, values["page"])

    known = await spelling.search(chat, values, which, chat.lms.faq)
    if not known.items:
        message = _("No FAQ entry matches “{words}”.", words=phrases.shorten(which))
        return card(message, buttons=_empty_faq_buttons(chat.role, which))
    page = paginate(known.items, values["page"], "faq", known.words)
    return _faq_page(page, known.read_as, known.as_typed)


async def _whole_faq(chat: Chat, number: int | None) -> Reply:
    page = await read_page(chat.lms.faq_part, number, "faq")
    if not page.total:
        return card(_("The FAQ is empty."), buttons=_empty_faq_buttons(chat.role, ""))
    return _faq_page(page)


def _faq_page(
    page: ListPage[KnownAnswer], remarks: Iterable[Text] = (), buttons: Iterable[Button] = ()
) -> Reply:
    return page.card(
        ngettext("{count} answered question", "{count} answered questions", page.total),
        *remarks,
        *(phrases.item_label(each.id, each.question) for each in page.items),
        buttons=[
            *(button(phrases.item_label(each.id, each.question), "faq", each.id) for each in page.items),
            *buttons,
        ],
    )


def _empty_faq_buttons(role: Role, words: str) -> list[Button]:
    steps = {Role.STUDENT: "ask", Role.INSTRUCTOR: "inbox"}
    commands = ["faq"] if words else []
    commands.append(steps.get(role, "materials"))
    return [menu_button(command) for command in commands]


def _faq_entry(known: KnownAnswer, calendar: Calendar) -> Reply:
    return card(
        _("From the FAQ"),
        quote(known.question),
        answer_text(known.answer, calendar),
        buttons=[*source_buttons(known.id, [known.answer]), menu_button("faq")],
    )
