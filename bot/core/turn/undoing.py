"""Remembers the changes that staff make in a chat, and gives each result its Undo button."""

from collections.abc import Sequence
from dataclasses import replace

from bot.core.chat_state import Change
from bot.core.declarations.running_chat import AnyChat
from bot.core.i18n import _
from bot.core.messages import UNDO, Button, Reply
from bot.core.previews.write_reports import WriteReport
from bot.core.richtext import Block, bold, lines

CHANGES_MAX = 10
UNDO_IDS_MAX = 100
"""The nodes undo so many writes at once."""


def note_change(chat: AnyChat, command: str, writes: Sequence[WriteReport]) -> Button | None:
    """Remembers the writes of a command or an action as one change. Returns the button that undoes it, if
    all of them can be undone."""
    made = [each for each in writes if not each.unchanged]
    if not made or command == UNDO or not chat.incoming.private:
        return None
    # A correction and the change that it has overwritten are one change.
    replaced = [chat.running.replaces.change] if chat.running and chat.running.replaces else []
    overwritten = (id_ for each in replaced for id_ in each.undo_ids)
    ids = tuple(dict.fromkeys((*(each.undo_id for each in made), *overwritten)))
    change = Change(
        command,
        ids if all(ids) and len(ids) <= UNDO_IDS_MAX else (),
        next((str(each.final) for each in made if each.final), ""),
    )
    # A retry reports the same writes again.
    earlier = [each for each in chat.state.changes if each not in {change, *replaced}]
    chat.state = replace(chat.state, changes=(*earlier, change)[-CHANGES_MAX:])
    return Button(_("Undo"), f"{UNDO}:change={change.key}") if change.undo_ids else None


def as_result(chat: AnyChat, reply: Reply, writes: Sequence[WriteReport]) -> Reply:
    """Completes the reply that reports these writes as saved."""
    if undo := note_change(chat, chat.running.command if chat.running else "", writes):
        return replace(reply, buttons=(*reply.buttons, (undo,)))
    if not (writes and reply.is_receipt and all(each.unchanged for each in writes)) or reply.next_message:
        return reply
    # Its sentences would say what has happened. Its blocks show the stored values, or their form.
    blocks = [part for part in reply.text.parts if isinstance(part, Block)]
    text = lines(bold(_("Nothing has changed.")), *blocks)
    return replace(reply, text=text, brief=None, saved=False)
