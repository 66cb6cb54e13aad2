"""/upload, /materials, /scheduled and /publish for scripts."""

from collections.abc import Sequence
from dataclasses import replace
from functools import wraps

from bot.arguments import number_of
from bot.chat import Chat
from bot.client import NewScheduleChange, Scheduled, SearchHit
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.commands.materials.replacement import REPLACES, UploadArgs, doubts_about_replacement
from bot.commands.materials.scheduled_cards import LONG_AGO
from bot.commands.materials.search import Result, is_in_material, result_card
from bot.commands.publishing.scheduled import (
    NOW,
    ScheduledArgs,
    preview_scheduled,
    publish_now_button,
)
from bot.commands.questions.questions import WHICH_QUESTION, latest_questions
from bot.commands.routing import menu_button
from bot.content.reading.display import published_materials
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Card
from bot.core.dialogs.questions import choice_data
from bot.core.i18n import _
from bot.core.messages import Button, FileRef, ForScripts, Reply, StreamedReply
from bot.core.turn.dialog_steps import values
from bot.replies import card, saved_card
from bot.replies.publication import restore_buttons, unpublish_buttons, withdraw_button
from bot.replies.scheduled import scheduled_label

scripts.always_ask("upload", "notify")


@scripts.reply
async def _new_material_by_default(chat: Chat, dialog: Dialog, reply: Reply) -> Reply:
    """Earlier releases did not ask whether an upload replaces a material, and published a new one. A script
    that ends at the question means that only if it has given an unused title."""
    if dialog.command != "upload" or reply.refused:
        return reply
    command = chat.registry.commands[dialog.command]
    as_new = choice_data(command, dialog, REPLACES, "no")
    if all(button.data != as_new for row in reply.buttons for button in row):
        return reply
    title = values(command, dialog, {})["title"]
    titles = {each.title.casefold() for each in await published_materials(chat)}
    is_unused = title is not None and title.casefold() not in titles
    return replace(reply, for_scripts=ForScripts(if_unanswered=as_new, is_answer_clear=is_unused))


@scripts.instead_of(doubts_about_replacement)
async def _replace_recording_without_card(chat: Chat, file: FileRef, values: UploadArgs) -> list[str]:
    return []


@scripts.instead_of(unpublish_buttons)
def _only_a_material_offers_its_withdrawal(chat: Chat, item_id: str) -> list[Button]:
    return [withdraw_button(item_id)] if item_id.startswith("M") else []


@scripts.instead_of(restore_buttons)
def _later_buttons_keep_their_numbers(chat: Chat, item_id: str) -> list[Button]:
    return []


@scripts.instead_of(publish_now_button)
def _first_button_of_its_card_confirms(chat: Chat, item: Scheduled) -> Button:
    """On the card of /publish, the first one publishes silently."""
    return replace(publish_now_button.for_people(chat, item), data=f"scheduled:{item.id}:{NOW}")


@scripts.command("scheduled")
def _now_moves_the_time(command: Command) -> Command:
    """For people, "now" is the same as /publish."""

    async def confirm(chat: Chat, values: ScheduledArgs) -> Card | Reply | None:
        if values["item"] is None or values["change"] != NOW:
            return await preview_scheduled(chat, values)
        item = await chat.lms.get(Scheduled, values["item"])
        return card(_("Publish {item} now?", item=scheduled_label(item)))

    @wraps(command.run)
    async def run(chat: Chat, values: ScheduledArgs) -> Reply | StreamedReply:
        if values["item"] is None or values["change"] != NOW:
            return await command.run(chat, values)
        change = NewScheduleChange(scheduled_id=values["item"], at=LONG_AGO)
        receipt = await chat.lms.post(chat.request_id, change)
        headline = _("{item} is published in a few seconds", item=scheduled_label(receipt.item))
        return saved_card(receipt, headline, buttons=[menu_button("scheduled")])

    return replace(with_card(command, confirm), run=run)


@scripts.argument("publish", "item")
def _publish_offers_questions(arg: Arg) -> Arg:
    return replace(arg, prompt=WHICH_QUESTION, choices=latest_questions)


@scripts.instead_of(result_card)
def _materials_first(chat: Chat, typed: str, result: Result) -> Reply:
    pages = [replace(page, items=_in_released_order(page.items)) for page in result.items]
    return result_card.for_people(chat, typed, replace(result, items=pages))


def _in_released_order(hits: Sequence[SearchHit]) -> list[SearchHit]:
    """Up to 0.7.0, the list had each material once, the oldest first."""
    best = {hit.item_id: hit for hit in reversed(hits) if is_in_material(hit)}
    first = [best[item_id] for item_id in sorted(best, key=number_of)]
    return [*first, *(hit for hit in hits if hit not in first)]
