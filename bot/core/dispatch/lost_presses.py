"""Asks again after the bot was away: the chat service keeps messages for it, but not presses of buttons."""

from dataclasses import replace

from bot.core.chat_state import ChatState, Dialog
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.drafts import drafts
from bot.core.i18n import _
from bot.core.messages import Absence
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

DRAFT_SECONDS = 24 * 3600.0
"""A draft that got nothing for so long before the absence is not shown again."""
QUESTION_SECONDS = 3600.0
"""A user who was idle in a quiz for so long before the absence is not asked again."""


def may_have_lost_press(state: ChatState, absence: Absence) -> bool:
    in_quiz = state.open_question and absence.since - QUESTION_SECONDS < state.active_at < absence.until
    return bool(in_quiz or _waiting(state, absence))


def was_open(state: ChatState, absence: Absence) -> bool:
    """Whether the user was in a dialog when the absence began."""
    return state.dialog is not None and state.dialog.expires_at > absence.since


async def ask_again(conversation: ChatConversation, absence: Absence, now: float) -> None:
    """Show the questions and cards that still wait for a press again, the open one last."""
    before = conversation.state
    if not may_have_lost_press(before, absence):
        return
    runner = DialogRunner(conversation, {}, now)
    await runner.send(
        _("I was offline for a while. If you pressed a button in that time, please press it again.")
    )
    dialog = before.dialog
    for each in _waiting(before, absence):
        if each.command in conversation.registry.commands:
            await runner.advance(each.out_of_sight())
            if was_open(before, absence) and dialog is not None and steps.tag(each) == steps.tag(dialog):
                return
    # What the user writes next must not be added to a draft that they had left.
    conversation.state = replace(conversation.state, dialog=dialog)


def _waiting(state: ChatState, absence: Absence) -> list[Dialog]:
    """The dialogs and drafts whose buttons were shown before the bot was back."""
    opened = [state.dialog] if state.dialog is not None and was_open(state, absence) else []
    recent = [
        draft
        for draft in state.drafts
        if steps.sent_at(draft) > absence.since - DRAFT_SECONDS
        and all(draft.origin != each.origin for each in opened)
    ]
    return [
        each
        for each in (*recent, *opened)
        if each.shown.card and each.username == state.username and _shown_at(each) < absence.until
    ]


def _shown_at(dialog: Dialog) -> float:
    return dialog.expires_at - (drafts.LIFETIME_SECONDS if dialog.origin else steps.LIFETIME_SECONDS)
