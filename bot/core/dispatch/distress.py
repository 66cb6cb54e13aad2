"""Answers a message of distress before any command, dialog or quiz gets it.

The message is held: it is neither stored nor passed on, unless the user taps a button below the reply. Work
is never held. It gets the same reply, and is then handled as usual. A message with weak signs is answered,
and the offer of help is one line below the answer.
"""

import re
from contextlib import suppress
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, SecretArg
from bot.core.declarations.listeners import KEEPS_ESSAY
from bot.core.declarations.understanding import Reading, Sense, Signs, StudyKind
from bot.core.i18n import ENGLISH, _, current_language, using_language
from bot.core.memory.last_message import DISTRESS_INTENT, GO_ON, Distress, LastMessage
from bot.core.messages import Button, Role
from bot.core.parsing import parser
from bot.core.parsing.parser import BadLine, Call
from bot.core.parsing.vocabulary import is_short
from bot.core.registry import Understanding
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

WRITE = "confide"
"""The kind of the button that writes to the instructors."""
PERSONAL = "personal"
_STAFF = frozenset({Role.INSTRUCTOR, Role.ADMINISTRATOR})
ESSAY_CHARACTERS_MIN = 200
"""A shorter message with distress is not stored as an essay unasked, because graders would read it."""
JOINED_CHARACTERS_MAX = 1_000
SENTENCES_MAX = 20
CONFUSED_MIN = 0.7
_CONFUSED = frozenset({StudyKind.UNCLEAR, StudyKind.OTHER_WORDS, StudyKind.EXAMPLE})
_SENTENCE_END = re.compile(r"(?<=[.!?\n])\s*")
_FIRST_PERSON = re.compile(r"\b(?:i|me|my|myself|ich|mich|mir|mein\w*)\b", re.IGNORECASE)


def after_press(last: LastMessage | None) -> Distress | None:
    """What is still remembered after any other button."""
    return replace(last, held=None) if isinstance(last, Distress) else None


def personal_message(last: LastMessage | None, tag: str) -> Reading:
    """The command for the button WRITE. It asks for the text if that is no longer remembered."""
    text = last.text if isinstance(last, Distress) and tag == last.tag else ""
    return Reading(
        Sense.COMMAND, 1.0, DISTRESS_INTENT, command=PERSONAL, words={"text": text} if text else {}
    )


async def holds(
    conversation: ChatConversation, call: Call | None, on_reply: str, *, may_be_secret: bool = False
) -> bool:
    """Replies if the message shows distress. Returns whether nothing else may be done with it.

    `call` is the command in the message, `on_reply` that of the bot's message which it replies to.
    """
    registry, incoming, dialog = conversation.registry, conversation.incoming, conversation.state.dialog
    if registry.understanding is None or registry.distress_texts is None or conversation.was_held:
        return False
    is_for_students = conversation.role in _STAFF and (call or dialog or on_reply or conversation.expected)
    was_asked_for = call is None and dialog is not None and dialog.intent == DISTRESS_INTENT and dialog.asking
    command = registry.commands.get(call.name) if call else None
    if is_for_students or was_asked_for or _keeps_earlier(conversation, command):
        return False
    text = _text_of(call, command) if call else incoming.text.strip()
    if len(text.split()) < (2 if may_be_secret else 1):
        return False
    # In a group, the previous message can be from anybody.
    before = conversation.last if isinstance(conversation.last, Distress) and incoming.private else None
    signs = await registry.understanding.distress_in(text, after_distress=before is not None)
    is_essay = (on_reply or ("" if dialog else conversation.expected)).endswith(KEEPS_ESSAY)
    if signs is None and is_essay and call is None and len(text) >= ESSAY_CHARACTERS_MIN:
        signs = await _in_one_sentence(registry.understanding, text)
    if signs is None or (signs.are_faint and await _goes_on_studying(conversation, text)):
        return False
    # English is also the language of chats that have none.
    is_foreign = signs.language != ENGLISH and not conversation.settings.language
    language = signs.language if is_foreign else current_language()
    if signs.are_weak and not may_be_secret:
        if not (signs.are_faint and await _is_about_students(conversation, text)):
            with using_language(language):
                conversation.line_below = await registry.distress_texts.line(conversation)
        return False
    if command is not None:
        is_held = not (command.collects or command.takes_any_text)
    elif is_essay:
        is_held = may_be_secret or not (incoming.files or len(text) >= ESSAY_CHARACTERS_MIN)
    else:
        is_held = may_be_secret or bool(on_reply) or not await _is_work(conversation, text)
    noted = Distress(steps.message_tag(incoming))
    if is_held:
        joined = f"{before.text}\n{text}".strip() if before else text
        kept = joined if len(joined) <= JOINED_CHARACTERS_MAX else text
        noted = replace(noted, text="" if may_be_secret else kept, held=incoming)
    conversation.to_remember = noted
    with using_language(language):
        reply = await registry.distress_texts.reply(conversation, is_held)
        await conversation.send(replace(reply, buttons=_buttons(conversation, noted), transient=True))
    return is_held


async def _goes_on_studying(conversation: ChatConversation, text: str) -> bool:
    """Whether the text surely asks the tutor to explain its last answer. An apology sounds like distress."""
    understanding = conversation.registry.understanding
    if understanding is None or not conversation.memory.asked.is_answer:
        return False
    study = await understanding.study_in(text)
    return study.kind in _CONFUSED and study.probability >= CONFUSED_MIN


async def _is_about_students(conversation: ChatConversation, text: str) -> bool:
    """Whether staff make a request that names people: "everybody came except Ada"."""
    registry = conversation.registry
    if registry.understanding is None or conversation.role not in _STAFF:
        return False
    reading = await registry.understanding.read(conversation, text)
    if reading is None or reading.sense is not Sense.COMMAND or _FIRST_PERSON.search(text):
        return False
    return any(arg.people and arg.name in reading.words for arg in registry.commands[reading.command].args)


def _keeps_earlier(conversation: ChatConversation, command: Command | None) -> bool:
    """A field sends its text again as it grows. It gets the reply only once."""
    is_field = bool(conversation.incoming.pressed_on and command and command.takes_any_text)
    if is_repeated := is_field and isinstance(conversation.last, Distress):
        conversation.to_remember = conversation.last
    return is_repeated


async def _in_one_sentence(understanding: Understanding, essay: str) -> Signs | None:
    """Clear signs in a sentence about the writer, which the rest of an essay hides from the model."""
    own = [each for each in _SENTENCE_END.split(essay) if _FIRST_PERSON.search(each)]
    for sentence in own[-SENTENCES_MAX:]:
        signs = await understanding.distress_in(sentence, after_distress=False)
        if signs is not None and not signs.are_weak:
            return signs
    return None


def _text_of(call: Call, command: Command | None) -> str:
    """The command's free text, or else the words after its name if there are several."""
    args = command.args if command else ()
    if any(isinstance(arg, SecretArg) for arg in args):
        return ""
    with suppress(BadLine):
        words = parser.parse_arguments(call.body, args).words
        texts = [words[arg.name] for arg in args if arg.rest and arg.name in words]
        if texts and command is not None and not command.aside:
            return texts[0]
    return call.body if len(call.body.split()) > 1 else ""


async def _is_work(conversation: ChatConversation, text: str) -> bool:
    """Whether the message has files, hands in its text, or is the text that the open dialog waits for."""
    registry, incoming, dialog = conversation.registry, conversation.incoming, conversation.state.dialog
    if conversation.role is not Role.STUDENT:
        return False
    if incoming.files:
        return dialog is None or registry.commands[dialog.command].collects
    if dialog is None:
        reader = registry.understanding if ":" in text and not conversation.expected else None
        reading = await reader.read(conversation, text) if reader else None
        return bool(reading and "text" in reading.words and registry.commands[reading.command].collects)
    command = registry.commands[dialog.command]
    asked = command.arg(dialog.asking)
    if command.collects:
        return (asked is None or isinstance(asked, FilesArg)) and not is_short(text)
    return command.takes_any_text and asked is not None and asked.rest


def _buttons(conversation: ChatConversation, noted: Distress) -> tuple[tuple[Button, ...], ...]:
    buttons = []
    if conversation.role not in _STAFF:
        data = f"{WRITE}:{noted.tag}" if conversation.incoming.private else PERSONAL
        buttons.append(Button(_("Write to an instructor, under my name"), data))
    if noted.held is not None:
        buttons.append(Button(_("I am all right, go on with my message"), f"{GO_ON}:{noted.tag}"))
    return tuple((button,) for button in buttons)
