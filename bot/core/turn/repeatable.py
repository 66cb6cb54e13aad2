"""Buttons that run a dialog which the chat's state keeps (ChatState.repeatable).

A dialog has what the data of a button must not or cannot have: the user's text, files, and the id and time of
the request. These buttons work for the chat's latest commands only.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.chat_state import (
    Dialog,
)
from bot.core.declarations.running_chat import AnyChat
from bot.core.i18n import AnyText
from bot.core.messages import (
    Button,
    FileRef,
)
from bot.core.turn import dialog_steps as steps

_KEPT_FOR = "kept_for"
"""The only word of an offer that holds files for `keep_files`. Its value is the item id."""
REPEATABLE_MAX = 12
"""Each answer to "What is this file for?" takes one."""


def again(chat: AnyChat, label: AnyText, prepared: str) -> Button:
    """Runs this command again with the same arguments and other `prepared` input, as a new request. If that
    is empty, it shows the command's card again."""
    dialog = steps.with_prepared(_running(chat), prepared)
    if chat.draws_card:  # the button is on a card, which it answers
        return replacing_button(chat, label, _running(chat), dialog)
    return button(chat, label, dialog)


def choices(chat: AnyChat, labels: Mapping[str, str], words: Mapping[str, str]) -> list[Button]:
    """Buttons of which one can be pressed. It runs this command again with these `words`, and the key of its
    label as `prepared` input. The request keeps the time of this message. A call that is appended to a
    button's data runs instead when the words are no longer kept."""
    offer = steps.instead_of(_running(chat), _running(chat).command, {**_running(chat).words, **words})
    _keep(chat, offer.with_timing(made_at=chat.options.times.made_at))
    return [Button(label, f"repeat:{steps.tag(offer)}:{key}") for key, label in labels.items()]


def begin(chat: AnyChat, label: AnyText, command: str, text: str) -> Button:
    """Begins a command with a `collector`, with this text."""
    return button(chat, label, steps.draft_after(_running(chat), command, text))


def instead(
    chat: AnyChat,
    label: AnyText,
    command: str,
    words: Mapping[str, str],
    *,
    with_files: bool = True,
) -> Button:
    """A button for a card or a question. It replaces the dialog by another command with these arguments,
    which saves nothing without a card."""
    dialog = steps.instead_of(_running(chat), command, words)
    dialog = dialog if with_files else replace(dialog, files=(), files_done=False)
    return replacing_button(chat, label, _running(chat), dialog)


def replacing_button(chat: AnyChat, label: AnyText, replaced: Dialog, dialog: Dialog) -> Button:
    """A button that runs `dialog`, and ends the dialog `replaced` if that is still open."""
    _keep(chat, dialog)
    return Button(str(label), f"{steps.INSTEAD}:{steps.tag(replaced)}:{dialog.request_id}")


def button(chat: AnyChat, label: AnyText, dialog: Dialog) -> Button:
    """A button that runs the dialog's command with the same request id."""
    _keep(chat, dialog)
    return Button(str(label), f"repeat:{dialog.request_id}")


def save(chat: AnyChat, dialog: Dialog) -> None:
    """Store the dialog now, so that it is found if this message is delivered again."""
    chat.host.save(replace(chat.before, repeatable=_with_repeatable(chat.before.repeatable, dialog)))


def keep_files(chat: AnyChat, item_id: str) -> None:
    """Remembers the files of this command, which the cluster has not stored, for about a day."""
    if chat.running is not None and chat.running.files:
        _keep(chat, steps.instead_of(chat.running, chat.running.command, {_KEPT_FOR: item_id}))


def kept_files(chat: AnyChat) -> Mapping[str, Sequence[FileRef]]:
    """The files of the user's latest calls of `keep_files`, by item id."""
    own = (each for each in chat.state.repeatable if chat.signed_in and each.username == chat.username)
    return {each.words[_KEPT_FOR]: each.files for each in own if _KEPT_FOR in each.words}


def forget_kept_file(chat: AnyChat, file: FileRef | None) -> None:
    kept = (
        steps.without_file(each, file) if _KEPT_FOR in each.words else each for each in chat.state.repeatable
    )
    chat.state = replace(chat.state, repeatable=tuple(kept))


def _running(chat: AnyChat) -> Dialog:
    if chat.running is None:
        raise ValueError("no command is running")
    return chat.running


def _keep(chat: AnyChat, dialog: Dialog) -> None:
    others = [other for other in chat.state.repeatable if other.request_id != dialog.request_id]
    chat.state = replace(chat.state, repeatable=_with_repeatable(others, dialog))


def _with_repeatable(kept: Sequence[Dialog], new: Dialog) -> tuple[Dialog, ...]:
    """Offers have a limit of their own. They come with every plain message, and would soon push out a request
    whose outcome is unknown, or kept files."""
    kind = new.is_offer, _KEPT_FOR in new.words
    alike = [each for each in kept if (each.is_offer, _KEPT_FOR in each.words) == kind]
    return (*(each for each in kept if each not in alike[: 1 - REPEATABLE_MAX]), new)
