"""Drafts: what a command has collected (Command.collector) and the user has not confirmed yet.

A chat's state contains each draft, also that of the open dialog. So it outlives the dialog, another
command and a restart, and the buttons of its card keep working.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from hashlib import sha256

from bot.core.chat_state import OUT_OF_SIGHT, ChatState, Dialog, TextPart
from bot.core.command import Command
from bot.core.i18n import _
from bot.core.messages import ELSEWHERE, Button, FileRef, Incoming, Reply
from bot.core.parsing import parser
from bot.core.phrases import shorten
from bot.core.richtext import label, units
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_message

LIFETIME_SECONDS = 3600.0
"""For so long new files and texts are added without a command."""
DRAFTS_MAX = 8
"""A chat has at most so many drafts. A new one replaces the oldest, and the user gets a message."""
DELETABLE_SECONDS = 47 * 3600.0
"""For so long after its last change, a draft's card can be deleted. Telegram's limit is 48 hours."""
BUTTON_CHARACTERS_MAX = 24
EDITABLE_UNITS_MAX = 4_000
"""A longer text may have come in several messages, of which one was edited."""

LAST_FILE = "file"
OLDER_FILE = "older"
LAST_TEXT = "text"


class Drafts:
    """The drafts of the user who is signed in to a chat."""

    def __init__(self, conversation: ChatConversation) -> None:
        self._conversation = conversation

    def __contains__(self, dialog: Dialog) -> bool:
        return any(dialog.origin == each.origin for each in self._state.drafts)

    def find(self, tag: str) -> Dialog | None:
        return next((each for each in self._conversation.drafts if steps.tag(each) == tag), None)

    def keep(self, dialog: Dialog) -> None:
        """Store the latest version. Nothing is stored of a dialog without files and text."""
        if dialog.origin and (dialog.files or dialog.texts):
            self._set((*self._others(dialog), replace(dialog, confirmed=False))[-DRAFTS_MAX:])
        else:
            self.discard(dialog)

    def replaced_by(self, dialog: Dialog) -> Dialog | None:
        """The oldest draft, if there is no room for a new one."""
        is_new = bool(dialog.files or dialog.texts) and dialog not in self
        return self._state.drafts[0] if is_new and len(self._state.drafts) >= DRAFTS_MAX else None

    def update(self, dialog: Dialog) -> None:
        """Store the latest version of a draft. A new one is stored when the user gets an answer to it."""
        if dialog in self:
            self.keep(dialog)

    def discard(self, dialog: Dialog) -> None:
        self._set(self._others(dialog))

    def finish(self, dialog: Dialog) -> None:
        """The nodes have ended the draft together with its hand-in."""
        stored = tuple(each for each in self._state.stored_drafts if each.origin != dialog.origin)
        self._conversation.state = replace(self._state, drafts=self._others(dialog), stored_drafts=stored)

    def _others(self, dialog: Dialog) -> tuple[Dialog, ...]:
        return tuple(each for each in self._state.drafts if each.origin != dialog.origin)

    def _set(self, drafts: tuple[Dialog, ...]) -> None:
        self._conversation.state = replace(self._state, drafts=drafts)

    def to_ask_about(self, command: Command, dialog: Dialog) -> Dialog | None:
        """Another draft for the same item, which only the user may join with this one."""
        if not (dialog.files or dialog.texts) or (dialog.confirmed and dialog.timing.first_sent):
            return None
        item = item_of(command, dialog)
        return next((each for each in self._like(dialog) if item and item_of(command, each) == item), None)

    def _like(self, dialog: Dialog) -> list[Dialog]:
        """The user's other drafts of the same command, the newest first."""
        drafts = reversed(self._conversation.drafts) if dialog.origin else ()
        return [each for each in drafts if each.command == dialog.command and each.origin != dialog.origin]

    def _is_in_progress(self, draft: Dialog, now: float) -> bool:
        opened = self._conversation.before.dialog
        is_open = opened is not None and opened.origin == draft.origin
        sent_at = min(now, self._conversation.incoming.sent_at or now)
        return is_open and not draft.resumed and sent_at < draft.expires_at

    def _is_from_card(self, draft: Dialog) -> bool:
        """Whether the message has files from the sheet on this draft's card."""
        incoming = self._conversation.incoming
        return bool(incoming.files and incoming.pressed_on) and incoming.pressed_on == draft.shown.card

    def _goes_on(self, command: Command, earlier: Dialog, dialog: Dialog, now: float) -> bool:
        """Whether `dialog` continues the earlier draft without a question."""
        if item_of(command, earlier) not in ({}, item_of(command, dialog)):
            return False
        if (
            self._is_from_card(earlier)
            or dialog.joins == earlier.origin
            or not (dialog.files or dialog.texts)
        ):
            return True
        is_repeated = _content(command, dialog) == _content(command, earlier)
        return is_repeated or (dialog not in self and self._is_in_progress(earlier, now))

    async def continue_earlier(self, command: Command, dialog: Dialog, now: float) -> tuple[Dialog, str]:
        """Adds what `dialog` contains to the draft that it continues, if there is one. Returns also what was
        left out, and why."""
        if dialog.origin and not dialog.timing.first_sent:
            await self._conversation.read_drafts()
        earlier = next(
            (each for each in self._like(dialog) if self._goes_on(command, each, dialog, now)), None
        )
        if earlier is None:
            opened = self._conversation.before.dialog
            replaces_question = dialog.origin and opened and opened not in self and self._is_from_card(opened)
            return dialog.with_shown(
                card=self._conversation.incoming.pressed_on
            ) if replaces_question else dialog, ""
        joined, error = _joined(command, earlier, dialog)
        self.discard(dialog)
        joined = replace(
            joined,
            words={**joined.words, **item_of(command, dialog)},
            resumed=not (dialog.files or dialog.texts or self._is_in_progress(earlier, now)),
        ).out_of_sight()
        is_old = now > earlier.expires_at - LIFETIME_SECONDS + DELETABLE_SECONDS
        return joined.with_shown(card=dialog.shown.card or ("" if is_old else earlier.shown.card)), error

    async def with_controls(self, command: Command, dialog: Dialog, reply: Reply) -> Reply:
        collector = command.collector
        return await collector.with_controls(self._conversation, dialog, reply) if collector else reply

    async def hide(self, dialog: Dialog) -> Dialog:
        """Deletes the card, so that the next one is a new message."""
        if dialog.shown.card and self._conversation.adapter.capabilities.edits:
            await delete_message(self._conversation, dialog.shown.card)
        return dialog.with_shown(card="")

    async def show(self, dialog: Dialog, reply: Reply) -> Dialog:
        """Show the reply as the card of the draft: in place of the earlier one, or below the user's latest
        messages if that is out of sight."""
        conversation = self._conversation
        is_pressed = bool(dialog.shown.card) and conversation.incoming.pressed_on == dialog.shown.card
        # A chat without edits shows each card at its end.
        is_in_sight = is_pressed or not conversation.adapter.capabilities.edits
        below = 0 if is_in_sight else dialog.shown.below + 1
        if (conversation.incoming.press or dialog.shown.pushed_at) and not is_in_sight:
            # The user looks at another message.
            below = OUT_OF_SIGHT
        # In Telegram, a reaction shows that the message below the card has arrived.
        moves = not is_in_sight and (reply.refused or below >= OUT_OF_SIGHT or conversation.has_history)
        messages = await conversation.send_in_place(reply, "" if moves else dialog.shown.card)
        if messages and messages[-1] != dialog.shown.card:
            if moves and dialog.shown.card:
                await delete_message(conversation, dialog.shown.card)
            dialog, below = dialog.with_shown(card=messages[-1]), 0
        shown = tuple(
            each.with_shown(card=dialog.shown.card, below=below) if each.origin == dialog.origin else each
            for each in self._state.drafts
        )
        conversation.state = replace(self._state, drafts=shown)
        return dialog.with_shown(
            below=below, resumed_card=dialog.shown.card if dialog.resumed else dialog.shown.resumed_card
        )

    @property
    def _state(self) -> ChatState:
        return self._conversation.state


def keys_of(parts: Iterable[tuple[str, str]]) -> list[str]:
    """Identifies parts on every device. Each is a message with a text, or with the handle of a file."""
    keys, seen = [], Counter[str]()
    for message, content in parts:
        seen[part := ascii((message.rpartition(ELSEWHERE)[2], content))] += 1
        keys.append(sha256(f"{part} {seen[part]}".encode()).hexdigest()[:12])
    return keys


def file_keys(draft: Dialog) -> list[str]:
    return keys_of((file.message, f"\0{file.handle}") for file in draft.files)


def with_files(draft: Dialog, files: Iterable[FileRef]) -> Dialog:
    return _with_request_id(replace(draft, files=tuple(files), confirmed=False, resumed=False), draft)


def recent_draft(state: ChatState, now: float) -> Dialog | None:
    """The draft on which the user was working a short while ago."""
    recent = (each for each in state.own_drafts if now < each.expires_at)
    return max(recent, key=lambda each: each.expires_at, default=None)


def _with_request_id(dialog: Dialog, before: Dialog) -> Dialog:
    """If the classroom may have got the earlier content, the new one needs another request id."""
    is_new = before.timing.first_sent and (dialog.files, dialog.words) != (before.files, before.words)
    return steps.new_request(dialog) if is_new else dialog


def without_last(command: Command, dialog: Dialog, what: str) -> Dialog:
    """The draft without its last file, the older of two files with one name, or the last part of the text."""
    if what in {OLDER_FILE, LAST_FILE}:
        removed = _older_file(dialog) if what == OLDER_FILE else len(dialog.files) - 1
        files = tuple(file for place, file in enumerate(dialog.files) if place != removed)
        return _with_request_id(replace(dialog, files=files), dialog)
    text = steps.text_arg(command)
    if text is None or not dialog.texts:
        return dialog
    texts, shorter = dialog.texts[:-1], steps.without(dialog, text)
    if texts:
        words = {**shorter.words, text.name: dialog.words[text.name][: texts[-1].end]}
        shorter = replace(shorter, words=words, texts=texts)
    return _with_request_id(shorter, dialog)


def _content(command: Command, draft: Dialog) -> tuple[str, list[str]]:
    return text_of(command, draft), [file.handle for file in draft.files]


def text_of(command: Command, draft: Dialog) -> str:
    text = steps.text_arg(command)
    return draft.words.get(text.name, "") if text else ""


def _older_file(dialog: Dialog) -> int | None:
    """The place of the first file whose name a later one has too."""
    names = ["" if file.photo else file.name for file in dialog.files]
    return next((place for place, name in enumerate(names) if name and name in names[place + 1 :]), None)


def draft_with(state: ChatState, message: str) -> Dialog | None:
    """The draft that contains the text or a file of this message of the user."""
    return next((each for each in state.own_drafts if message in steps.source_messages(each)), None)


def with_edited_files(draft: Dialog, edit: Incoming) -> Dialog | None:
    """The draft with the files that the edited message has now. None if it is unclear which of them replaces
    which."""
    old = [file for file in draft.files if file.message == edit.message]
    new = [replace(parser.safe_file(file), message=edit.message) for file in edit.files]
    if not new or (old and {file.handle for file in old} <= {file.handle for file in new}):
        return draft
    if len(old) != len(new):
        return None
    files = tuple(new.pop(0) if file in old else file for file in draft.files)
    return _with_request_id(replace(draft, files=files), draft)


def with_edited_text(command: Command, draft: Dialog, edit: Incoming, text: str) -> Dialog | None:
    """The draft with `text` in the place of the part that came with the message. None if the text is empty,
    or if Telegram's app may have split that part into several messages. Raises BadValue if it is too long."""
    arg = steps.text_arg(command)
    if arg is None or not text:
        return None
    message, text = edit.message, steps.with_indentation(command, arg, text, edit)
    edited = steps.without(draft, arg)
    for source, paragraph in paragraphs(draft, arg.name):
        if source == message and units(paragraph) > EDITABLE_UNITS_MAX:
            return None
        edited = steps.append_paragraph(edited, arg, text if source == message else paragraph, source)
    return _with_request_id(edited, draft)


def paragraphs(draft: Dialog, name: str) -> Iterator[tuple[str, str]]:
    """The message and the text of each part of the draft's text."""
    begin = 0
    for part in draft.texts:
        yield part.message, draft.words[name][begin : part.end].lstrip("\n")
        begin = part.end


def texts_of(command: Command, draft: Dialog) -> list[tuple[str, str]]:
    arg = steps.text_arg(command)
    return list(paragraphs(draft, arg.name)) if arg else []


def with_texts(command: Command, draft: Dialog, texts: list[tuple[str, str]]) -> Dialog:
    whole, parts, arg = "", [], steps.text_arg(command)
    for message, text in texts:
        whole = f"{whole}\n\n{text}" if whole else text
        parts.append(TextPart(message, len(whole)))
    words = item_of(command, draft) | ({arg.name: whole} if arg and parts else {})
    return replace(draft, words=words, texts=tuple(parts))


def removal_buttons(command: Command, dialog: Dialog) -> tuple[Button, ...]:
    """Buttons that remove the last file and the last part of the text. A text alone can only be cancelled."""
    start = f"remove:{steps.tag(dialog)}"
    buttons = []
    if (older := _older_file(dialog)) is not None:
        name = _("the older {name}", name=shorten(dialog.files[older].name, BUTTON_CHARACTERS_MAX))
        buttons.append(_removal(name, f"{start}:{OLDER_FILE}"))
    if dialog.files:
        photos, last = sum(file.photo for file in dialog.files), dialog.files[-1]
        name = _("photo {number}", number=photos) if last.photo else shorten(last.name, BUTTON_CHARACTERS_MAX)
        if not last.photo and any(file.name == last.name for file in dialog.files[:-1]):
            name = _("the newer {name}", name=name)
        buttons.append(_removal(name, f"{start}:{LAST_FILE}"))
    if (texts := texts_of(command, dialog)) and len(texts) + len(dialog.files) > 1:
        _message, paragraph = texts[-1]
        name = _("“{text}”", text=shorten(paragraph, BUTTON_CHARACTERS_MAX))
        buttons.append(_removal(name, f"{start}:{LAST_TEXT}"))
    return tuple(buttons)


def _removal(name: str, data: str) -> Button:
    return Button(label(_("Remove {name}", name=name)), data).dangerous


def _joined(command: Command, earlier: Dialog, later: Dialog) -> tuple[Dialog, str]:
    """The earlier draft with the files and texts of the later one, without repeated ones. Returns also what
    was left out, and why."""
    text, files = steps.text_arg(command), steps.files_arg(command)
    dated = replace(earlier, timing=earlier.timing.with_messages_of(later.timing))
    joined, error = steps.with_unused(dated, later.unused), ""
    if text is not None:
        for message, paragraph in paragraphs(later, text.name):
            if f"\n\n{paragraph}\n\n" not in f"\n\n{earlier.words.get(text.name, '')}\n\n":
                joined = steps.append_paragraph(joined, text, paragraph, message)
    new = [file for file in later.files if file not in earlier.files]
    if files is not None and new:
        joined, error = steps.add_files(joined, files, new)
    return _with_request_id(joined, earlier), error


def item_of(command: Command, dialog: Dialog) -> dict[str, str]:
    """The first argument, for example the assignment, if it is known."""
    name = command.args[0].name
    return {name: dialog.words[name]} if name in dialog.words else {}
