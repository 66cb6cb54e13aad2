"""Decides what kind of message has come in a private chat: a command, a button press, a reply, or a plain
message."""

import re
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog, Prompt
from bot.core.declarations.arg_kinds import LinkCodeArg
from bot.core.declarations.listeners import KEEPS_TEXT
from bot.core.declarations.understanding import Sense
from bot.core.dialogs import access
from bot.core.dialogs.answers import OLD_BUTTON, AnswerHandler
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.failures import SESSION_ENDED
from bot.core.dispatch import distress, held_lines, moves
from bot.core.dispatch.dialog_lines import DialogLines
from bot.core.dispatch.guesses import Guesses
from bot.core.dispatch.plain_messages import PlainMessages
from bot.core.dispatch.prompts import call_as_shown
from bot.core.dispatch.readings import read
from bot.core.dispatch.sent_files import EXPIRED
from bot.core.dispatch.starter import CommandStarter
from bot.core.dispatch.suggestions import suggest
from bot.core.drafts.drafts import Drafts, draft_with, with_edited_files, with_edited_text
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.memory.known_passwords import MASK
from bot.core.messages import AMBIGUOUS, NOTIFICATION_MARK, Button, Role
from bot.core.parsing import parser
from bot.core.parsing.parser import BadLine, Call
from bot.core.parsing.vocabulary import cancels, confirms
from bot.core.registry import Registry
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_incoming

_CANCEL = "cancel"
_LOGIN = "login"
_START = "start"
_TRANSLATED_COMMANDS = {
    **dict.fromkeys(words_in_all_languages(N_("cancel")), _CANCEL),
    **dict.fromkeys(words_in_all_languages(N_("help")), "help"),
}
"""Users type these commands in their language, as in `/hilfe`."""
ID_CHARACTERS_MAX = 16
OFFER_SECONDS = 24 * 3600.0
"""For so long a button offers another meaning of a message."""

_DIALOG_BUTTONS = frozenset({"pick", "done", "remove", "amend", "confirm", "anyway", "cancel"})

_PATH_OR_CODE = re.compile(r"(?!//\w+$)/\S*[/*]")
"""The start of a line that is no mistyped command: "/etc/hosts", "// a comment"."""

FORWARDED_COMMAND = N_(
    "I ignored that message, because it is a forwarded command. To run it, send it yourself."
)
_EDITED_DRAFT = N_(
    "I could not apply your edit. Please check your work: remove what is wrong with a button, and send the "
    "new version as a message."
)


class Dispatcher:
    """Handles one message. Afterwards `conversation.state` is the new state of the chat.

    `secrets` are the passwords of the open dialog, which are kept in memory only. `on_reply` is that of the
    message that the user replied to. All errors are reported in the chat.
    """

    def __init__(
        self, conversation: ChatConversation, secrets: dict[str, str], now: float, on_reply: str
    ) -> None:
        self._registry = conversation.registry
        self._commands = conversation.registry.commands
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._secrets = secrets
        self._now = now
        self._sent_at = min(now, self._incoming.sent_at or now)
        """A message that has waited for the bot answers what was open when it was sent."""
        self._on_reply = on_reply
        self._runner = DialogRunner(conversation, secrets, now)
        self._answers = AnswerHandler(conversation, self._runner, secrets)
        self._starter = CommandStarter(conversation, self._runner, self._answers, now)
        self._plain = PlainMessages(conversation, self._runner, self._starter, now)
        self._lines = DialogLines(self._plain, self._answers)

    async def dispatch(self) -> None:
        asked_secret = self._starter.asks_secret()
        expired = self._drop_expired()
        opened = self._dialog
        text = self._incoming.text.strip()
        text = text if self._conversation.state.session else parser.link_as_command(text)
        call = parse_command(text)
        if self._incoming.edited or self._incoming.press:
            await moves.holds(self._conversation, self._now, may_be_answer=False)
        try:
            if self._incoming.edited:
                await self._edited(parser.clean_line(self._incoming.text), expired)
            elif self._incoming.press:
                await self._press(parser.clean_line(self._incoming.press), expired)
                if self._conversation.to_follow is not None:
                    await self._plain.guesses.follow_after_command(self._conversation.to_follow)
            elif self._incoming.forwarded and call is not None and call.name in self._commands:
                await self._refuse_forwarded(call)
            elif linked := parse_linked_command(text, self._registry):
                await self._start_linked(linked, expired)
            else:
                await self._line(call, asked_secret, expired)
                if self._conversation.holds_message and not (call or asked_secret or self._may_be_secret()):
                    await self._plain.note_held(parser.clean_line(self._incoming.text))
        except BadLine as bad:
            await self._runner.refuse(str(bad))
        if opened is not None and self._dialog is opened:
            # The dialog did not get the message, so its card is no longer the subject of the chat.
            left = opened.out_of_sight()
            self._conversation.state = replace(self._conversation.state, dialog=left)
        await self._start_later()

    async def _start_later(self) -> None:
        """This message has ended the request before. Its press, form and files are not for the next one."""
        chat, incoming = self._conversation, self._incoming
        if self._dialog is not None or not chat.state.later:
            return
        chat.incoming = replace(incoming, text="", files=(), press="", pressed_on="", message="", form=None)
        try:
            runner = DialogRunner(chat, self._secrets, self._now)
            starter = CommandStarter(chat, runner, AnswerHandler(chat, runner, self._secrets), self._now)
            await Guesses(chat, runner, starter).start_later()
        finally:
            chat.incoming = incoming

    async def _refuse_forwarded(self, call: Call) -> None:
        if may_hold_secret(call, self._incoming.text.strip(), self._registry):
            await delete_incoming(self._conversation)
        await self._runner.refuse(FORWARDED_COMMAND)
        await self._starter.ask_secret_again()

    async def _edited(self, line: str, expired: Dialog | None) -> None:
        """The user edited a message whose text or files are in a draft or on a card, or were saved."""
        message, dialog = self._incoming.message, self._dialog
        draft = draft_with(self._conversation.state, message)
        if draft is None:
            await self._runner.refuse(self._why_not_edited(dialog or expired))
            return
        edited, error = with_edited_files(draft, self._incoming), str(_EDITED_DRAFT)
        try:
            text = await self._text_for(draft, line)
            if edited and any(part.message == message for part in draft.texts):
                edited = with_edited_text(self._commands[draft.command], edited, self._incoming, text)
            elif text and edited == draft:
                edited = None  # a new caption can be a part of the work, or name the assignment
        except BadValue as bad:
            edited, error = None, f"{bad} {error}".strip()
        if edited is None:
            await self._runner.advance(draft, error)
        elif (edited.words, edited.files) == (draft.words, draft.files):
            return  # the draft keeps the time at which it was sent
        else:
            await self._runner.advance(steps.with_time(edited, replace(self._incoming, edited=False)))
        if dialog is not None and dialog.origin != draft.origin:
            # An edit does not end what the user is doing now.
            self._conversation.state = replace(self._conversation.state, dialog=dialog)
            await self._starter.ask_secret_again()

    def _why_not_edited(self, dialog: Dialog | None) -> str:
        if steps.is_on_card(dialog, self._incoming.message):
            return _("I cannot apply your edit. To use the new version, type /cancel and start again.")
        stays = _("You edited a message after I saved it. The old version stays saved.")
        # Sent again, it would answer the next question of a quiz, or grade the next student.
        return stays if self._conversation.expected else stays + " " + _("Please send the new one again.")

    async def _text_for(self, draft: Dialog, line: str) -> str:
        """The text in an edited line. Raises BadValue if its command does not match the draft."""
        call, command = parser.parse_call(line), self._commands[draft.command]
        if call is None:
            return line
        words, item = (await self._conversation.arguments(command, call.body)).words, command.args[0].name
        if call.name != command.name or words.get(item) not in {None, draft.words.get(item)}:
            raise BadValue
        return next((words.get(arg.name, "") for arg in command.args if arg.rest), "")

    async def _line(self, call: Call | None, asked_secret: bool, expired: Dialog | None) -> None:
        """`expired` is the dialog that has just expired; `asked_secret`: it asked for a password, or the open
        one does."""
        known = call is not None and call.name in self._commands
        late = (asked_secret and expired is not None) or self._may_be_secret()
        may_be_secret = (asked_secret or late) and not known and not (late and self._on_reply)
        if may_be_secret and not self._conversation.was_held:
            await delete_incoming(self._conversation)
        if await distress.holds(self._conversation, call, self._on_reply, may_be_secret=may_be_secret):
            await self._starter.ask_secret_again()
            return
        may_be_answer = not (call or may_be_secret or self._incoming.files or self._on_reply or self._dialog)
        if await moves.holds(self._conversation, self._now, may_be_answer=may_be_answer):
            return
        if may_be_secret and late:  # It can still be a password, so no part of it may be repeated.
            not_asked = _(
                "I was no longer waiting for a password, so I ignored that. Please enter the command again."
            )
            await self._runner.refuse(EXPIRED if expired else not_asked)
            return
        line = parser.clean_line(self._incoming.text)
        if self._incoming.forwarded and line and self._would_answer():
            await self._hold_forwarded()
        else:
            await self._route(call, line, expired)

    async def _route(self, call: Call | None, line: str, expired: Dialog | None) -> None:
        known = call is not None and call.name in self._commands
        dialog = self._dialog
        cancellable = dialog or self._conversation.state.waiting
        is_command = line.startswith("/") and (
            not _PATH_OR_CODE.match(line) or access.may_hold_secret(self._registry, line)
        )
        is_answer = is_command or self._starter.asks_secret()
        has_password = not known and self._conversation.host.passwords.occurs_in(self._incoming.chat, line)
        if call is not None and call.name == _CANCEL and cancellable is not None:
            await self._runner.cancel(cancellable)
        elif call is not None and known and self._sends_only_password(call):
            await self._plain.guesses.refuse_password()
        elif call is not None and known:
            if call.name == _CANCEL:
                self._runner.expect_secrets(0.0)
            await self._starter.start(call, expired)
        elif not is_answer and has_password:
            await self._line_with_password(line)
        elif not is_answer and (self._replies_to_unknown_notification() or (self._on_reply and line)):
            await self._reply(line, expired)
        elif not is_answer and self._replies_with_attachments():
            await self._starter.start(parser.parse_button(self._on_reply), expired)
        elif dialog is not None and self._starter.asks_secret():
            await self._lines.handle(dialog, line)
        elif is_command and (has_password or not self._may_answer_with_slash(line)):
            await self._unknown_line(line)
        elif prompt := await held_lines.prompt_for(self._conversation, self._runner):
            await self._answer(prompt, line, expired, has_slash=is_command)

    def _sends_only_password(self, call: Call) -> bool:
        text = call.body.strip()
        is_password = (
            text != MASK and self._conversation.host.passwords.masked(self._incoming.chat, text) == MASK
        )
        return is_password and steps.message_arg(self._commands[call.name]) is not None

    async def _line_with_password(self, line: str) -> None:
        """Of a text for a quiz, only the password is dropped."""
        conversation = self._conversation
        answered = self._on_reply or ("" if self._dialog else conversation.expected)
        rest = conversation.host.passwords.masked(self._incoming.chat, line)
        if self._incoming.files or not answered.endswith(KEEPS_TEXT) or rest in {MASK, line}:
            await self._plain.guesses.refuse_password()
            return
        await self._route(None, rest, None)
        if not conversation.outcome.has_saved:
            await self._plain.guesses.return_other_words()
        await delete_incoming(conversation)

    async def _answer(self, prompt: Prompt, line: str, expired: Dialog | None, *, has_slash: bool) -> None:
        """Handles a message that gets its meaning from the prompt."""
        dialog = self._dialog
        if prompt.key != self._conversation.prompts[-1].key:
            await self._answer_earlier(prompt, line)
        elif dialog is not None and not line and self._sends_corrected_file(dialog):
            await self._starter.start(parser.parse_button(dialog.command), expired)
        elif dialog is not None:
            await self._lines.handle(dialog, line)
        elif not has_slash:
            await self._plain.handle(line, expired)
        elif not await self._plain.takes_with_slash(line):
            await self._unknown_line(line)

    async def _answer_earlier(self, prompt: Prompt, line: str) -> None:
        if draft := held_lines.draft_of(self._conversation, prompt):
            self._runner.suspended.suspend()
            await self._lines.handle(draft.out_of_sight(), line)
            await self._starter.resume_dialog()
        elif prompt.call and not self._incoming.files:
            await self._starter.answer(call_as_shown(prompt), line)
        else:
            self._conversation.expected = ""
            await self._plain.handle(line)

    def _sends_corrected_file(self, dialog: Dialog) -> bool:
        """A card's amendments are about its file, so another file starts the command again."""
        return bool(self._incoming.files and dialog.files and self._commands[dialog.command].takes_amendments)

    def _would_answer(self) -> bool:
        """Whether a text would be taken as an answer. Work that a draft collects is confirmed on its card."""
        if self._on_reply:
            return True
        if (dialog := self._dialog) is None:
            return bool(self._conversation.expected) and not self._incoming.files
        return bool(dialog.asking) and not self._commands[dialog.command].collects

    async def _hold_forwarded(self) -> None:
        """The reply neither quotes the text, which may be a password, nor invites a typed "yes"."""
        await self._runner.send(
            _("That text is forwarded, so I have not used it. Press the button to use it, or type your own."),
            self._conversation.hold(_("Use the forwarded text")),
        )
        await self._starter.ask_secret_again()

    def _may_answer_with_slash(self, line: str) -> bool:
        is_secret = len(line.split()) > 1 and access.may_hold_secret(self._registry, line)
        return bool(self._conversation.expected) and self._dialog is None and not is_secret

    async def _unknown_line(self, line: str) -> None:
        """The line begins with a slash, and is no known command."""
        typed, *words = line.split()
        if words and access.may_hold_secret(self._registry, line):
            await delete_incoming(self._conversation)
            words = []
        name = typed[1:]
        found = suggest(name, self._registry.for_roles(self._conversation.roles))
        shown = f"/{name if len(name) <= 32 else name[:31] + '…'}"
        if not found:
            await self._runner.refuse(_("There is no command {command}. /help lists them.", command=shown))
            return
        text = _(
            "There is no command {command}. Did you mean {closest}?",
            command=shown,
            closest=f"/{found[0].name}",
        )
        # A button keeps an id, as in `/aufgaben A1`. Other words may be private.
        given = words if len(words) == 1 and words[0].isalnum() and len(words[0]) <= ID_CHARACTERS_MAX else ()
        buttons = []
        for command in found:
            call = [command.name]
            if not parser.parse_arguments(" ".join(given), command.args).surplus:
                call.extend(given)
            buttons.append(Button(f"/{' '.join(call)}", ":".join(call)))
        await self._runner.refuse(text, *buttons)

    async def _reply(self, line: str, expired: Dialog | None) -> None:
        """Handles a reply to a message of the bot. It is never an answer to the open dialog."""
        command = self._registry.command_of(self._on_reply)
        if command is not None and not command.begun_by_question:
            await self._starter.answer(self._on_reply, line, expired)
            return
        reading = await read(self._conversation, line)
        is_remark = reading is not None and reading.sense in {Sense.REMARK, Sense.SECRET}
        if self._on_reply == AMBIGUOUS and not is_remark:
            await self._runner.refuse(
                _(
                    "That message contains several notifications. Open one with its button, "
                    "or a question with /questions, and reply to that."
                )
            )
        elif is_remark or command is not None or (reading and self._dialog is None):
            # For example a question about an announcement.
            await self._plain.guesses.follow(reading, expired)
        else:
            await self._runner.refuse(_("You cannot reply to this notification. Please use its buttons."))

    async def _press(self, data: str, expired: Dialog | None) -> None:
        """A button contains a command line, or one of the words that belong to a dialog."""
        kind, _colon, rest = data.partition(":")
        tag, _colon, rest = rest.partition(":")
        state = self._conversation.state
        candidates = [each for each in (state.dialog, state.waiting) if each is not None]
        dialog = next((each for each in candidates if steps.tag(each) == tag), None)
        if dialog is None and kind in _DIALOG_BUTTONS and (draft := Drafts(self._conversation).find(tag)):
            self._runner.suspended.suspend()  # the draft is not the open dialog
            await self._answers.press(draft, kind, rest)
            await self._starter.resume_dialog()
        elif kind == "repeat":
            await self._starter.repeat(tag, choice=rest)
        elif kind == steps.INSTEAD:
            await self._starter.repeat(rest, replaced=tag)
        elif kind == distress.WRITE and state.session is None:
            await self._start_linked(Call(distress.PERSONAL, ""), expired)
        elif kind == distress.WRITE:
            await self._starter.start_reading(
                distress.personal_message(self._conversation.last, tag), expired
            )
        elif kind not in _DIALOG_BUTTONS:
            call = parser.parse_button(data, self._registry.arg_names(data))
            if call.name in self._commands:
                await self._starter.start(call, expired)
            else:
                await self._runner.refuse_press(
                    held_lines.NO_LONGER_HELD if kind == held_lines.USE_LINE else OLD_BUTTON
                )
        elif dialog is None:
            await self._runner.refuse_press(EXPIRED if expired else OLD_BUTTON)
        elif dialog is state.waiting and kind == "cancel":
            await self._runner.cancel(dialog)
        elif dialog is state.waiting:
            await self._runner.refuse_press(SESSION_ENDED if self._now < dialog.expires_at else EXPIRED)
        else:
            await self._answers.press(dialog, kind, rest)

    async def _start_linked(self, call: Call, expired: Dialog | None) -> None:
        """The command of a link, such as those that lead here from groups. It waits until the user has signed
        in."""
        command = self._commands[call.name]
        state = self._conversation.state
        if state.session is not None or Role.ANYONE in command.roles:
            await self._starter.start(call, expired)
            return
        words = parser.parse_arguments(call.body, command.args).words
        waiting = replace(self._starter.new_dialog(command, suffix="/waiting"), words=words, origin="")
        self._conversation.state = replace(state, waiting=waiting)
        await self._starter.start(Call(_LOGIN, ""), expired)

    @property
    def _dialog(self) -> Dialog | None:
        return self._conversation.state.dialog

    def _replies_to_unknown_notification(self) -> bool:
        return not self._on_reply and self._incoming.replied.startswith(NOTIFICATION_MARK)

    def _replies_with_attachments(self) -> bool:
        command = self._registry.command_of(self._on_reply)
        return bool(self._incoming.files and command and steps.message_arg(command))

    def _may_be_secret(self) -> bool:
        """Whether this is a plain line shortly after a question for a password."""
        state, incoming = self._conversation.state, self._incoming
        is_plain = bool(incoming.text) and not incoming.files and state.dialog is None
        return is_plain and self._sent_at < state.secrets_until

    def _drop_expired(self) -> Dialog | None:
        """Returns the open dialog if it has just expired, or if its command no longer exists.

        A dialog that waits for its user is kept, so that they are notified after they sign in.
        """
        state = self._conversation.state
        dialog, waiting = (
            each if each is not None and each.command in self._commands else None
            for each in (state.dialog, state.waiting)
        )
        if dialog is not None and self._sent_at >= dialog.expires_at:
            dialog = dialog.out_of_sight() if self._leaves_card_open(dialog) else None
        later = state.later if dialog or waiting else ()
        self._conversation.state = replace(state, dialog=dialog, waiting=waiting, later=later)
        self._conversation.state = self._conversation.state.without_offers(
            lambda offer: self._now > offer.expires_at + OFFER_SECONDS
        )
        is_lost = state.dialog is not None and state.dialog not in Drafts(self._conversation)
        return state.dialog if dialog is None and is_lost else None

    def _leaves_card_open(self, dialog: Dialog) -> bool:
        """A card can take long to read. It then takes only what is clearly meant for it, and any other text
        or file ends it."""
        command, incoming = self._commands[dialog.command], self._incoming
        if self._sent_at >= steps.lasts_until(dialog) or access.asks_secret(command) or incoming.files:
            return False
        line = incoming.text.strip()
        is_decision = confirms(line, command) or cancels(line)
        return bool(incoming.press or parse_command(line)) or is_decision or command.takes_amendments


def parse_command(line: str) -> Call | None:
    """The command at the start of the line, which may be in the user's language."""
    call = parser.parse_call(line)
    return call and replace(call, name=_TRANSLATED_COMMANDS.get(call.name, call.name))


def may_hold_secret(call: Call, line: str, registry: Registry) -> bool:
    """Whether the line with this call may contain a password or a sign-in code. Raises BadLine."""
    command = registry.commands.get(call.name)
    if command is None:
        return len(line.split()) > 1 and access.may_hold_secret(registry, line)
    given = parser.parse_arguments(call.body, command.args)
    has_code = command.has_given(LinkCodeArg, given.words)
    return has_code or (access.asks_secret(command) and bool(given.surplus))


def parse_linked_command(line: str, registry: Registry) -> Call | None:
    """The command of a link: `/start grades-A1` is `/grades A1`."""
    call = parse_command(line.strip())
    if call is None or call.name != _START:
        return None
    opened = registry.items.get(call.body[:1].upper(), "")
    if opened and call.body[1:].isdecimal():
        return Call(opened, call.body)
    linked = parser.parse_start_code(call.body)
    return linked if linked is not None and linked.name in registry.commands else None
