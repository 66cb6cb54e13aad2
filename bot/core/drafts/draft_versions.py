"""Ties a decision about a draft to the work that the user has seen.

Another tab, device or bot can change a draft while its card is on the screen. So each button that hands in or
deletes work names the version of the draft: a digest of its content, which is the same on every device.

A button also covers the parts that the same tab has sent before the press. If the draft differs in any other
way, the card is shown again. The work then counts from the first press or from its last part, whichever is
later. Buttons of 0.5.0 name no version, so they always show the card again.
"""

import re
from collections.abc import Container
from dataclasses import replace
from hashlib import sha256

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.confirmation import PREPARED
from bot.core.drafts.drafts import texts_of, with_texts
from bot.core.messages import Button, Incoming
from bot.core.turn.dialog_steps import tag

DISCARD = "discard"
"""In the data of a button that cancels a dialog, it also deletes the draft."""
_VERSION = re.compile(r":#([0-9a-f]{10})")


def version_of(draft: Dialog) -> str:
    words = sorted(each for each in draft.words.items() if each[0] != PREPARED)
    files = [
        (each.handle, each.turns, each.answers) if each.turns or each.answers else each.handle
        for each in draft.files
    ]
    return sha256(ascii((words, files)).encode()).hexdigest()[:10]


def with_version(button: Button, dialog: Dialog) -> Button:
    return replace(button, data=f"{button.data}:#{version_of(dialog)}") if dialog.origin else button


def delete_button(label: str, draft: Dialog) -> Button:
    return with_version(Button(label, f"cancel:{tag(draft)}:{DISCARD}").dangerous, draft)


def is_outdated(press: str, draft: Dialog) -> bool:
    """Whether the button may have been shown for other work. Those of earlier releases name no version."""
    named = _VERSION.search(press)
    return named is None or named[1] != version_of(draft)


def precedes_reopening(line: Incoming, draft: Dialog) -> bool:
    """Whether the line was sent before the card that has opened the draft again."""
    card = draft.shown.resumed_card
    return line.view is not None and card.isdecimal() and line.view.sent.message < int(card)


def including(press: str, command: Command, draft: Dialog, messages: Container[str]) -> str:
    """The press for the current version, if only these messages have changed the draft since its card."""
    texts = [part for part in texts_of(command, draft) if part[0] not in messages]
    files = tuple(file for file in draft.files if file.message not in messages)
    if is_outdated(press, replace(with_texts(command, draft, texts), files=files)):
        return press
    return _VERSION.sub(f":#{version_of(draft)}", press)
