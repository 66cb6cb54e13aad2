"""Shows in the chat what has become of the user's input: marks their files, and removes the buttons of
answered questions."""

from collections.abc import Iterable, Sequence

from bot.core.chat_state import ChatState, Dialog
from bot.core.messages import ELSEWHERE, Adapter, Incoming, Mark

DIALOG_BUTTONS = ("pick:", "done:", "remove:", "amend:", "confirm:", "anyway:", "cancel:", "instead:")
"""The starts of the data of buttons that belong to a dialog."""
ONCE_BUTTONS = (*DIALOG_BUTTONS, "repeat:", "useline:")
"""After a press of one of these, its message loses all of them."""


def works_once(data: str) -> bool:
    return data.startswith(ONCE_BUTTONS)


def own_messages(messages: Iterable[str]) -> list[str]:
    """Leaves out those of a draft that came through another chat service."""
    return [each for each in messages if each and ELSEWHERE not in each]


def show_progress(
    adapter: Adapter, incoming: Incoming, before: ChatState, after: ChatState, saved: Sequence[str]
) -> None:
    """`before` and `after` are the states of the chat around the message `incoming`. `saved` are the user's
    messages whose content was saved."""
    chat = incoming.chat
    earlier, waiting = _with_files(before), _with_files(after)
    for messages, mark in (
        (saved, Mark.SAVED),
        (_without(waiting, [*earlier, *saved]), Mark.RECEIVED),
        (_without(earlier, [*waiting, *saved]), Mark.NONE),
    ):
        if own := own_messages(messages):
            adapter.mark(chat, own, mark)
    for message in _without(_cards(before), _cards(after)):
        adapter.remove_buttons(chat, message, DIALOG_BUTTONS)
    question = before.open_question
    # A vote, which is no message, ends its poll for the user.
    is_vote = not incoming.message and incoming.reply_to in question
    if question and question != after.open_question and not is_vote:
        adapter.close_question(chat, question)


def _dialogs(state: ChatState) -> list[Dialog]:
    return [each for each in (state.dialog, state.waiting, *state.drafts) if each is not None]


def _with_files(state: ChatState) -> list[str]:
    """The user's messages with files that are not saved yet."""
    return [file.message for dialog in _dialogs(state) for file in dialog.files if file.message]


def _cards(state: ChatState) -> list[str]:
    return [dialog.shown.card for dialog in _dialogs(state) if dialog.shown.card]


def _without(messages: Iterable[str], others: Iterable[str]) -> list[str]:
    left_out = set(others)
    return [each for each in dict.fromkeys(messages) if each not in left_out]
