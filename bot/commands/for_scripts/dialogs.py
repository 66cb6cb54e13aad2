"""The order of the questions and the card, which a script relies on in every command."""

from dataclasses import replace

from bot.commands.for_scripts import scripts
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg
from bot.core.declarations.args import Arg, Choices
from bot.core.declarations.running_chat import AnyChat
from bot.core.dialogs.answers import is_ready_for_card
from bot.core.dialogs.asking import decision_comes_last
from bot.core.dialogs.cards import Drawn
from bot.core.dialogs.dialog_runner import is_asked_before_card, saves_form_at_once
from bot.core.dialogs.suspended_dialog import command_ends_free_text
from bot.core.dialogs.value_checks import names_only_choice
from bot.core.messages import Reply
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.undoing import without_tick


@scripts.instead_of(is_ready_for_card)
def _always_ask_for_more_files(chat: ChatConversation, command: Command, dialog: Dialog) -> bool:
    return False


@scripts.instead_of(decision_comes_last)
def _ask_in_declared_order(chat: ChatConversation, dialog: Dialog) -> bool:
    return False


@scripts.instead_of(is_asked_before_card)
def _ask_again_after_card(chat: ChatConversation, rejected: Arg, drawn: Drawn) -> bool:
    """The exception is a decision that can include the card of a sentence."""
    return isinstance(rejected, DecidingArg) and not drawn.is_own


@scripts.instead_of(command_ends_free_text)
def _question_stays_open(chat: ChatConversation) -> bool:
    """A script may look something up before it answers."""
    return False


@scripts.instead_of(saves_form_at_once)
def _card_after_every_form(chat: ChatConversation) -> bool:
    return False


@scripts.instead_of(without_tick)
def _still_saved(chat: AnyChat, reply: Reply) -> Reply:
    """A script that runs twice checks `saved` both times. Its input is stored, though it was so before."""
    return replace(reply, is_receipt=False)


@scripts.instead_of(names_only_choice)
async def _answer_is_for_the_question(
    chat: ChatConversation, line: str, choices: Choices, values: object
) -> bool:
    """A script was asked for the item, so a later answer does not repeat it."""
    return False
