"""Answers a message of distress before any command, dialog or quiz gets it.

The message is held: it is neither stored nor passed on, unless the user taps a button below the reply. Work
is never held. It gets the same reply, and is then handled as usual.
"""

from __future__ import annotations

from dataclasses import replace

from bot.core import dialog as steps
from bot.core import parser
from bot.core.command import Command
from bot.core.conversation import ChatConversation
from bot.core.i18n import ENGLISH, _, current_language, using_language
from bot.core.last_message import HeldMessage, LastMessage
from bot.core.messages import Button, Incoming, Role
from bot.core.parser import BadLine, Call
from bot.core.understanding import Reading, Sense

WRITE = "confide"
"""The kind of the button that writes to the instructors."""
GO_ON = "goon"
"""The kind of the button that has the held message handled as usual."""
INTENT = "distress"
"""Of the dialog that the first button begins."""
PERSONAL = "personal"
_STAFF = frozenset({Role.INSTRUCTOR, Role.ADMINISTRATOR})
CRY_WORDS_MAX = 12
"""During a hand-in, a longer message counts as work."""


def released(last: LastMessage | None, press: Incoming) -> Incoming | None:
    """The held message, if its author has pressed the button to go on."""
    if not isinstance(last, HeldMessage) or press.sender != last.incoming.sender:
        return None
    return last.incoming if press.press == _data(GO_ON, last.incoming) else None


def personal_message(last: LastMessage | None, data: str) -> Reading:
    """For a press of the button to write. The command asks for the text if the message is no longer held."""
    text = last.text if isinstance(last, HeldMessage) and data == _data(WRITE, last.incoming) else ""
    return Reading(Sense.COMMAND, 1.0, INTENT, command=PERSONAL, words={"text": text} if text else {})


async def holds(
    conversation: ChatConversation, call: Call | None, *, is_answer: bool, may_be_secret: bool = False
) -> bool:
    """Replies if the message shows distress. Returns whether nothing else may be done with it.

    `call` is the command in the message. `is_answer`: it replies to a message of the bot, or one is expected.
    """
    registry, incoming, dialog = conversation.registry, conversation.incoming, conversation.state.dialog
    if registry.understanding is None or registry.reply_to_distress is None or conversation.is_released:
        return False
    if conversation.role in _STAFF and (call or dialog or is_answer):
        return False  # what they write for students
    if call is None and dialog is not None and dialog.intent == INTENT:
        return False
    command = registry.commands.get(call.name) if call else None
    text = _text_of(call, command) if call else incoming.text.strip()
    if len(text.split()) < (2 if call or may_be_secret else 1):
        return False
    # In a group, the previous message can be from anybody.
    before = conversation.last if isinstance(conversation.last, HeldMessage) and incoming.private else None
    language = await registry.understanding.distress_in(text, after_distress=before is not None)
    if language is None:
        return False
    is_held = not (command.collects or command.takes_any_text if command else _is_work(conversation, text))
    if is_held:
        texts = (before.text if before else "", "" if may_be_secret else text)
        conversation.remembered = HeldMessage(incoming, "\n".join(filter(None, texts)))
    # English is also the language of chats that have none.
    is_foreign = language != ENGLISH and not conversation.settings.language
    with using_language(language if is_foreign else current_language()):
        reply = await registry.reply_to_distress(conversation, is_held)
        await conversation.send(replace(reply, buttons=_buttons(conversation, is_held)))
    return is_held


def _text_of(call: Call, command: Command | None) -> str:
    """The command's free text, or else all words after its name."""
    args = command.args if command else ()
    if any(arg.secret for arg in args):
        return ""
    try:
        words = parser.parse_arguments(call.body, args).words
    except BadLine:
        return call.body
    return next((words[arg.name] for arg in args if arg.rest and arg.name in words), call.body)


def _is_work(conversation: ChatConversation, text: str) -> bool:
    """Whether the message has files, or is the text that the open dialog waits for."""
    incoming, dialog = conversation.incoming, conversation.state.dialog
    if not incoming.private or incoming.reply_to:
        return False
    if dialog is None:
        return bool(incoming.files) and conversation.role is Role.STUDENT
    command = conversation.registry.commands[dialog.command]
    if command.collects:
        return bool(incoming.files) or len(text.split()) > CRY_WORDS_MAX or "\n" in text
    return command.takes_any_text and any(arg.rest and arg.name == dialog.asking for arg in command.args)


def _buttons(conversation: ChatConversation, is_held: bool) -> tuple[tuple[Button, ...], ...]:
    incoming, buttons = conversation.incoming, []
    write = _("Write to an instructor, under my name")
    if conversation.role not in _STAFF:
        buttons.append(Button(write, _data(WRITE, incoming) if incoming.private else PERSONAL))
    if is_held:
        buttons.append(Button(_("I am all right, go on with my message"), _data(GO_ON, incoming)))
    return tuple((button,) for button in buttons)


def _data(kind: str, incoming: Incoming) -> str:
    return f"{kind}:{steps.request_id_of(incoming)[:8]}"
