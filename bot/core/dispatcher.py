"""Decides what a message in a private chat means: a command, an answer to the open dialog, a button press, or
nothing."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core import command as commands
from bot.core import dialog as steps
from bot.core import parser
from bot.core.answers import OLD_BUTTON, UNREADABLE, YOU_ARE_WELCOME, AnswerHandler
from bot.core.chat_state import Dialog
from bot.core.command import BadValue, Command, Registry
from bot.core.conversation import ChatConversation
from bot.core.dialog_runner import SESSION_ENDED, DialogRunner, buttons_for
from bot.core.drafts import Drafts, draft_with, with_edited_text
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import AMBIGUOUS, NOTIFICATION_MARK, Button, Role
from bot.core.parser import BadLine, Call
from bot.core.suggestions import suggest
from bot.core.vocabulary import HELP_WORDS, is_thanks

_CANCEL = "cancel"
_HELP = "help"
_LOGIN = "login"
_START = "start"
_TRANSLATED_COMMANDS = {
    **dict.fromkeys(words_in_all_languages(N_("cancel")), _CANCEL),
    **dict.fromkeys(words_in_all_languages(N_("help")), _HELP),
}
"""Users type these commands in their language, as in `/hilfe`."""
ID_CHARACTERS_MAX = 16

_DIALOG_BUTTONS = frozenset({"pick", "done", "remove", "confirm", "cancel"})

_EXPIRED = N_("Your last command expired after ten minutes. Please start again.")
_EDITED = N_(
    "You edited a message after I saved it. The saved text is still the old one: to change it, send the new "
    "text again."
)
_EDITED_DRAFT = N_(
    "I could not take over your change. Please check the text: you can remove it with a button, and send it "
    "again."
)
HELP_OR_QUESTION = N_('I did not understand that. Type /help, or ask a question that ends in "?".')


class Dispatcher:
    """Handles one message. Afterwards `conversation.state` is the new state of the chat.

    `secrets` are the passwords of the open dialog, which are kept in memory only. `on_reply` is that of the
    message that the user replied to, `expected` the latest Reply.next_message. All errors are reported in the
    chat.
    """

    def __init__(
        self,
        registry: Registry,
        conversation: ChatConversation,
        secrets: dict[str, str],
        now: float,
        on_reply: str = "",
        expected: str = "",
    ) -> None:
        self._registry = registry
        self._commands = registry.commands
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._secrets = secrets
        self._now = now
        self._sent_at = min(now, self._incoming.sent_at or now)
        """A message that has waited for the bot answers what was open when it was sent."""
        self._on_reply = on_reply
        self._expected = expected
        self._runner = DialogRunner(registry, conversation, secrets, now)
        self._answers = AnswerHandler(registry, conversation, self._runner, secrets)

    async def dispatch(self) -> None:
        asked_secret = self._asks_secret()
        expired = self._drop_expired()
        try:
            if self._incoming.edited:
                await self._edited(parser.clean_line(self._incoming.text))
            elif self._incoming.press:
                await self._press(parser.clean_line(self._incoming.press), expired)
            elif linked := parse_linked_command(self._incoming.text, self._registry):
                await self._start_linked(linked, expired)
            else:
                await self._line(asked_secret, expired)
        except BadLine as bad:
            await self._runner.refuse(str(bad))

    async def _edited(self, line: str) -> None:
        """The user edited a message whose text is in a draft, or was saved."""
        message = self._incoming.message
        draft = draft_with(self._conversation.state, message)
        if draft is None:
            await self._runner.refuse(_EDITED)
            return
        dialog = self._dialog
        try:
            edited = with_edited_text(self._commands[draft.command], draft, message, line)
            error = "" if edited else str(_EDITED_DRAFT)
        except BadValue as bad:
            edited, error = None, f"{bad} {_EDITED_DRAFT}"
        await self._runner.advance(edited or draft, error)
        if dialog is not None and dialog.origin != draft.origin:
            # An edit does not end what the user is doing now.
            self._conversation.state = replace(self._conversation.state, dialog=dialog)
            await self._ask_secret_again()

    async def _line(self, asked_secret: bool, expired: Dialog | None) -> None:
        """`expired` is the dialog that has just expired; `asked_secret`: it asked for a password, or the open
        one does."""
        call = parse_command(self._incoming.text.strip())
        known = call is not None and call.name in self._commands
        late = (asked_secret and expired is not None) or self._may_be_secret()
        if (asked_secret or late) and not known and not (late and self._on_reply):
            await self._conversation.delete_incoming()
            if late:  # It can still be a password, so no part of it may be repeated.
                not_asked = _(
                    "I was no longer waiting for a password, so I ignored that. "
                    "Please enter the command again."
                )
                await self._runner.refuse(_EXPIRED if expired else not_asked)
                return
        line = parser.clean_line(self._incoming.text)
        dialog = self._dialog
        cancellable = dialog or self._conversation.state.waiting
        is_command = line.startswith("/")
        is_answer = is_command or self._asks_secret()
        if call is not None and call.name == _CANCEL and cancellable is not None:
            await self._runner.cancel(cancellable)
        elif call is not None and known:
            if call.name == _CANCEL:
                self._runner.expect_secrets(0.0)
            await self._start(call, expired)
        elif not is_answer and self._has_no_reader(line):
            await self._answer_reply_without_reader(line)
        elif self._on_reply and line and not is_answer:
            call = parser.parse_reply(self._on_reply, line, self._arg_names(self._on_reply))
            await self._start(call, expired)
        elif dialog is not None and (not is_command or self._asks_secret()):
            await self._answers.handle(dialog, line)
        elif is_command:
            name, *words = line.split()
            if words and commands.may_hold_secret(self._registry, line):
                await self._conversation.delete_incoming()
                words = []
            await self._unknown_command(name[1:], words)
        else:
            await self._other(line, expired)

    async def _other(self, line: str, expired: Dialog | None) -> None:
        """Neither a command nor an answer: files for the one command that takes them, or a question."""
        if self._incoming.unreadable:
            await self._runner.refuse(UNREADABLE)
            return
        roles, files = self._conversation.roles, self._incoming.files
        file_commands = self._file_commands() if files else []
        if len(file_commands) == 1:
            await self._start(_call_with_caption(file_commands[0], line), expired)
        elif expired:
            await self._runner.refuse(_EXPIRED)
        elif not files and line.lower().rstrip("!.?") in HELP_WORDS:
            await self._start(Call(_HELP, ""))
        elif not files and is_thanks(line):
            await self._runner.send(YOU_ARE_WELCOME)
        elif not files and (call := self._question(line)):
            await self._start(call, expired)
        elif self._expected and line and not files:
            await self._start(parser.parse_reply(self._expected, line, self._arg_names(self._expected)))
        else:
            buttons = buttons_for(self._registry, [command.name for command in file_commands], roles)
            if files:
                hint = _(
                    "I do not know what this file is for. Please start with a command; /help lists them."
                )
            else:
                hint = _("I did not understand that. Type /help for a list of commands.")
                if self._question_command():
                    hint = str(HELP_OR_QUESTION)
            await self._runner.refuse(hint, *(buttons or self._first_steps()))

    def _file_commands(self) -> list[Command]:
        """The commands that ask the user for files."""
        usable = self._registry.for_roles(self._conversation.roles)
        return [each for each in usable if any(arg.files and not arg.unasked for arg in each.args)]

    def _first_steps(self) -> list[Button]:
        roles = self._conversation.roles
        return buttons_for(self._registry, self._registry.first_steps.get(roles, ()), roles)

    def _question(self, line: str) -> Call | None:
        """The call for a question in plain words."""
        if " " not in line or not (self._incoming.unformatted or line).endswith("?"):
            return None
        answered = self._registry.answers(line)
        if answered and self._conversation.state.session is not None:
            return parser.parse_button(answered, self._arg_names(answered))
        name = self._question_command()
        return Call(name, parser.quote(line)) if name else None

    def _question_command(self) -> str:
        usable = self._registry.for_roles(self._conversation.roles)
        return next((command.name for command in usable if command.begun_by_question), "")

    async def _press(self, data: str, expired: Dialog | None) -> None:
        """A button contains a command line, or one of the words that belong to a dialog."""
        kind, _colon, rest = data.partition(":")
        tag, _colon, rest = rest.partition(":")
        state = self._conversation.state
        candidates = [each for each in (state.dialog, state.waiting) if each is not None]
        dialog = next((each for each in candidates if steps.tag(each) == tag), None)
        if dialog is None and kind in _DIALOG_BUTTONS and (draft := Drafts(self._conversation).find(tag)):
            await self._press_draft(draft, kind, rest)
            return
        if kind == "repeat":
            await self._repeat(tag)
        elif kind not in _DIALOG_BUTTONS:
            call = parser.parse_button(data, self._arg_names(data))
            if call.name in self._commands:
                await self._start(call, expired)
            else:
                await self._runner.refuse_press(OLD_BUTTON)
        elif dialog is None:
            await self._runner.refuse_press(_EXPIRED if expired else OLD_BUTTON)
        elif kind == "cancel":
            await self._runner.cancel(dialog)
        elif dialog is state.waiting:
            await self._runner.refuse_press(SESSION_ENDED if self._now < dialog.expires_at else _EXPIRED)
        else:
            await self._answers.press(dialog, kind, rest)

    async def _press_draft(self, draft: Dialog, kind: str, rest: str) -> None:
        """A button of a draft that is not the open dialog."""
        if self._dialog is not None:
            self._runner.suspended.suspend()
        if kind == "cancel":
            await self._runner.cancel(draft)
        else:
            await self._answers.press(draft, kind, rest)
        await self._resume_dialog()

    async def _start(self, call: Call, expired: Dialog | None = None) -> None:
        command = self._commands[call.name]
        given = parser.parse_arguments(call.body, command.args)
        takes_secret = commands.asks_secret(command)
        code = any(arg.inline and arg.name in given.words for arg in command.args)
        if code or (takes_secret and given.surplus):
            await self._conversation.delete_incoming()
        if expired is not None and expired.username:
            await self._runner.send(
                _("{command} expired after ten minutes; nothing was saved.", command=f"/{expired.command}")
            )
        error = commands.permission_error(command, self._conversation.state, self._incoming, self._now)
        if not error and given.surplus and not takes_secret:
            error = commands.too_many_words(given.surplus, command.example)
        if error:
            await self._runner.refuse(error)
            await self._ask_secret_again()
            return
        await self._suspend_dialog(command, given.words, code=code)
        if given.surplus:
            await self._runner.send(_("I ignored the password in that line. I will ask for it."))
        session = self._conversation.state.session
        dialog = Dialog(
            command=command.name,
            request_id=steps.request_id_of(self._incoming),
            username=session.username if session else "",
            expires_at=self._now + steps.LIFETIME_SECONDS,
            message="" if code or takes_secret else self._incoming.message,
        )
        if command.collects:
            dialog = replace(dialog, origin=dialog.request_id)
        if any(arg.replaces_message and arg.name in given.words for arg in command.args):
            self._conversation.replaces = self._incoming.pressed_on
        await self._answers.fill(command, dialog, given.words)
        await self._resume_dialog()

    async def _start_linked(self, call: Call, expired: Dialog | None) -> None:
        """The command of a link, such as those that lead here from groups. It waits until the user has signed
        in."""
        command = self._commands[call.name]
        state = self._conversation.state
        if state.session is not None or Role.ANYONE in command.roles:
            await self._start(call, expired)
            return
        incoming = replace(self._incoming, request_id=f"{self._incoming.request_id}/waiting")
        waiting = Dialog(
            command=command.name,
            request_id=steps.request_id_of(incoming),
            username="",
            expires_at=self._now + steps.LIFETIME_SECONDS,
            words=parser.parse_arguments(call.body, command.args).words,
        )
        self._conversation.state = replace(state, waiting=waiting)
        await self._start(Call(_LOGIN, ""), expired)

    async def _unknown_command(self, name: str, words: Sequence[str]) -> None:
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
        # With an id, as in `/aufgaben A1`. A text has no room in a button.
        given = [
            word for word in words if len(words) == 1 and word.isalnum() and len(word) <= ID_CHARACTERS_MAX
        ]
        calls = [[each.name, *given] for each in found]
        buttons = [Button(f"/{' '.join(call)}", ":".join(call)) for call in calls]
        await self._runner.refuse(text, *buttons)

    async def _repeat(self, request_id: str) -> None:
        state = self._conversation.state
        dialog = next((each for each in state.repeatable if each.request_id == request_id), None)
        if dialog is None or dialog.command not in self._commands:
            await self._runner.refuse_press(_("This is already done."))
            return
        command = self._commands[dialog.command]
        error = commands.permission_error(command, state, self._incoming, self._now)
        if not error and dialog.username != (state.session.username if state.session else ""):
            error = str(OLD_BUTTON)
        if error:
            await self._runner.refuse(error)
            return
        others = tuple(other for other in state.repeatable if other is not dialog)
        self._conversation.state = replace(state, repeatable=others)
        await self._suspend_dialog(command, dialog.words)
        await self._runner.advance(dialog)
        await self._resume_dialog()

    # --- the open dialog ---

    async def _suspend_dialog(
        self, command: Command, words: Mapping[str, str], *, code: bool = False
    ) -> None:
        """Make room for another command. The same command, or a sign-in with a `code`, replaces the open
        dialog.

        The user is notified only if input is lost, which the `words` of the new command do not contain.
        """
        dialog = self._dialog
        if dialog is None:
            return
        self._runner.suspended.suspend()
        if dialog.command == command.name and not _loses_input(command, dialog, words):
            self._runner.suspended.dialog = None
        elif dialog.command == command.name or code:
            await self._runner.suspended.drop()

    async def _resume_dialog(self) -> None:
        if self._runner.suspended.dialog is not None:
            await self._runner.suspended.resume()
            await self._ask_secret_again()

    async def _ask_secret_again(self) -> None:
        """The adapter has to know that the next message is a password."""
        if self._dialog is not None and self._asks_secret():
            await self._runner.advance(self._dialog)

    @property
    def _dialog(self) -> Dialog | None:
        return self._conversation.state.dialog

    def _arg_names(self, data: str) -> list[str]:
        """The names of the arguments of a button's command."""
        command = self._commands.get(parser.parse_button(data).name)
        return [arg.name for arg in command.args] if command is not None else []

    def _asks_secret(self) -> bool:
        dialog = self._dialog
        command = self._commands.get(dialog.command) if dialog is not None else None
        if dialog is None or command is None:
            return False
        return any(arg.secret and arg.name == dialog.asking for arg in command.args)

    def _replies_to_unknown_notification(self) -> bool:
        """A reply to one without Reply.on_reply must not be taken for an answer to the open dialog."""
        return not self._on_reply and self._incoming.replied.startswith(NOTIFICATION_MARK)

    def _has_no_reader(self, line: str) -> bool:
        """Whether this replies to a notification without a question, to several at once, or only thanks the
        tutor."""
        if self._replies_to_unknown_notification():
            # For example a question about an announcement.
            return self._dialog is not None or self._question(line) is None
        if self._on_reply == AMBIGUOUS:
            return True
        return bool(self._on_reply) and self._on_reply == self._question_command() and is_thanks(line)

    async def _answer_reply_without_reader(self, line: str) -> None:
        if is_thanks(line):
            await self._runner.send(YOU_ARE_WELCOME)
        elif self._on_reply == AMBIGUOUS:
            await self._runner.refuse(
                _(
                    "That message contains several notifications. Open one with its button, "
                    "or a question with /questions, and reply to that."
                )
            )
        else:
            await self._runner.refuse(_("You cannot reply to this notification. Please use its buttons."))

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
            dialog = None
        self._conversation.state = replace(state, dialog=dialog, waiting=waiting)
        is_lost = state.dialog is not None and state.dialog not in Drafts(self._conversation)
        return state.dialog if dialog is None and is_lost else None


def parse_command(line: str) -> Call | None:
    """As `parser.parse_call`, also for commands in the user's language."""
    call = parser.parse_call(line)
    return call and replace(call, name=_TRANSLATED_COMMANDS.get(call.name, call.name))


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


def _loses_input(command: Command, dialog: Dialog, words: Mapping[str, str]) -> bool:
    """Whether `dialog` has input that is not in the `words` of the same command, entered again."""
    if command.aside or any(arg.secret for arg in command.args):
        return False
    return bool(dialog.files) or any(words.get(name) != word for name, word in dialog.words.items())


def _call_with_caption(command: Command, caption: str) -> Call:
    """The caption of files is the command's first argument if that accepts it, or else its text."""
    text = steps.text_arg(command)
    if text is None or not caption:
        return Call(command.name, "")
    first = command.args[0]
    return Call(command.name, f"{(first if first.takes(caption) else text).name}={parser.quote(caption)}")
