"""Tells a user that another bot continues their chat, and does not know the open question."""

from dataclasses import replace

from bot.core.chat_state import ChatState
from bot.core.i18n import N_, _
from bot.core.memory.last_message import GO_ON, Held
from bot.core.messages import Button, Incoming, Reply
from bot.core.richtext import plain
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

NOTICE_SECONDS = 3600.0
"""A later message is not about anything that was open."""
LOST_DRAFT = N_(
    "I have moved to another server, and have lost a draft. If you have not confirmed it or sent it again, "
    "and still need it, please send it now."
)


def notice() -> str:
    return " ".join(
        [_("I have moved to another server."), _("If you had not finished a command, please start it again.")]
    )


def after_move(state: ChatState, now: float) -> ChatState:
    """An open question of this state is not the one that the user has seen last."""
    return replace(state, dialog=None, waiting=None, open_question=(), moved_at=now)


def of_visitor(state: ChatState, incoming: Incoming, moved_at: float) -> ChatState:
    """A visitor's chat has no record in the cluster, so the other bot may have asked for a password."""
    is_plain = incoming.private and incoming.text and not incoming.text.startswith("/")
    if state.access or state.active_at >= moved_at or not is_plain:
        return state
    return replace(after_move(state, moved_at), secrets_until=moved_at + steps.LIFETIME_SECONDS)


async def holds(conversation: ChatConversation, now: float, *, may_be_answer: bool) -> bool:
    """For the first message after a move. Returns whether nothing else may be done with it: an answer to a
    lost question would go to the tutor."""
    moved_at = conversation.state.moved_at
    conversation.state = replace(conversation.state, moved_at=0.0) if moved_at else conversation.state
    if not moved_at or now > moved_at + NOTICE_SECONDS:
        return False
    if not conversation.has_history:  # a history has the notice already
        await conversation.send(Reply(plain(notice())))
    if not may_be_answer or conversation.was_held:
        return False
    tag = steps.message_tag(conversation.incoming)
    conversation.to_remember = Held(tag, conversation.incoming)
    text = _("Your message may answer a question that I no longer know, so I have not used it.")
    button = Button(_("Use it as a new message"), f"{GO_ON}:{tag}")
    await conversation.send(Reply(plain(text), ((button,),)))
    return True
