"""Starts a command in a private chat, and keeps the open dialog for afterwards."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from bot.core.bad_values import BadValue, too_many_words
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import CHANGE, InPlaceOption, LinkCodeArg, SecretArg, TextArg
from bot.core.declarations.listeners import KEEPS_TEXT, AnswerListener, MayBeAnswer
from bot.core.declarations.understanding import Reading
from bot.core.dialogs import access
from bot.core.dialogs.answers import OLD_BUTTON, AnswerHandler
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.failures import buttons_for
from bot.core.dispatch.prompts import words_of_call
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import Drafts
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.parsing import parser
from bot.core.parsing.parser import Arguments, Call
from bot.core.parsing.vocabulary import cancels
from bot.core.sentences import CommandName
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_incoming
from bot.core.turn.passwords import hide_passwords


class CommandStarter:
    """In all methods, `expired` is the dialog that has just expired, if there is one."""

    def __init__(
        self, conversation: ChatConversation, runner: DialogRunner, answers: AnswerHandler, now: float
    ) -> None:
        self._commands = conversation.registry.commands
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._runner = runner
        self._answers = answers
        self._now = now

    async def start(self, call: Call, expired: Dialog | None = None, *, may_keep_text: bool = True) -> None:
        command = self._commands[call.name]
        if access.needs_teaching(command, self._conversation.roles):
            with suppress(LmsError):  # no event reports a /teach in another chat
                self._conversation.change_role(await self._conversation.lms.account())
        given = await self._conversation.arguments(command, call.body)
        is_answer = may_keep_text and isinstance(command.listener, AnswerListener)
        for arg in command.args:
            if is_answer and isinstance(arg, TextArg) and arg.name in given.words:
                given.words[arg.name] = await hide_passwords(self._conversation, given.words[arg.name])
        await self._start(command, given, expired)

    async def start_reading(self, reading: Reading, expired: Dialog | None, suffix: str = "") -> None:
        command = self._commands[reading.command]
        await self._start(
            command, Arguments(dict(reading.words), unused=reading.unused), expired, reading, suffix
        )

    async def answer(self, call: str, line: str, expired: Dialog | None = None) -> None:
        """Passes the line to a call in the form of Reply.on_reply."""
        await self.start(await self._with_line(call, line), expired)

    async def _with_line(self, call: str, line: str) -> Call:
        names = self._conversation.registry.arg_names(call)
        if cancels(line) and (doubt := await self.doubt_about_text(call)):
            return parser.parse_button(doubt.on_reply, names)
        return parser.parse_reply(call, line, names)

    async def doubt_about_text(self, call: str) -> MayBeAnswer | None:
        """Returns None unless the call waits for an optional free text."""
        command = self._conversation.registry.command_of(call)
        if command is None or command.listener is None:
            return None
        return await command.listener.doubt_about_text(self._conversation, words_of_call(command, call))

    async def try_answer(self, expected: str, line: str) -> BadValue | None:
        """Run the command of a Reply.next_message. Returns why the line is no answer to it; None if it is
        one."""
        call = await self._with_line(expected, line)
        self._runner.reports_bad_values = False
        try:
            await self.start(call, may_keep_text=expected.endswith(KEEPS_TEXT))
        except BadValue as bad:
            self._conversation.running = None
            return bad
        finally:
            self._runner.reports_bad_values = True
        return None

    def teach_buttons(self) -> list[Button]:
        names = self._commands.keys() & {"teach"}
        return buttons_for(self._conversation.registry, names, self._conversation.roles)

    def new_dialog(self, command: Command, intent: str = "", suffix: str = "") -> Dialog:
        return self._conversation.new_dialog(command, self._now, intent, suffix)

    async def _start(
        self,
        command: Command,
        given: Arguments,
        expired: Dialog | None,
        reading: Reading | None = None,
        suffix: str = "",
    ) -> None:
        takes_secret = access.asks_secret(command)
        code = command.has_given(LinkCodeArg, given.words)
        if code or (takes_secret and given.surplus):
            await delete_incoming(self._conversation)
        is_continued = (
            self._incoming.form is not None and expired is not None and expired.command == command.name
        )
        if expired is not None and expired.username and not is_continued:
            await self._runner.send(
                _(
                    "Nothing was saved, because ten minutes passed without an answer to {command}.",
                    command=CommandName(f"/{expired.command}"),
                )
            )
        error = access.permission_error(command, self._conversation.state, self._incoming, self._now)
        if not error and given.surplus and not takes_secret:
            error = too_many_words(given.surplus, command.example)
        if error:
            may_teach = self._incoming.private and access.needs_teaching(command, self._conversation.roles)
            await self._runner.refuse(error, *(self.teach_buttons() if may_teach else ()))
            await self.ask_secret_again()
            return
        replaced = self._dialog.replaces if self._dialog and self._is_form_of(self._dialog) else None
        await self._suspend_dialog(command, given.words, code=code)
        if given.surplus:
            await self._runner.send(_("I ignored the password in that line. I will ask for it."))
        message = "" if code or takes_secret else self._incoming.message
        intent = reading.intent if reading else steps.INSTEAD if replaced else ""
        dialog = self.new_dialog(command, intent, suffix)
        dialog = replace(dialog, message=message, unused=given.unused, replaces=replaced)
        if reading is not None:
            dialog = steps.with_rows(command, steps.with_notes(dialog, reading), reading.rows)
        if command.has_given(InPlaceOption, given.words):
            self._conversation.replaces = self._incoming.pressed_on
        await self._answers.fill(command, dialog, given.words)
        await self.resume_dialog()

    async def repeat(self, request_id: str, replaced: str = "", choice: str = "") -> None:
        """Runs a repeatable dialog. The one with the tag `replaced` ends; its input stays as a draft.
        `choice` is the key of a button of repeatable.choices, which names its dialog by the tag."""
        state = self._conversation.state
        choice, _colon, otherwise = choice.partition(":")
        found = (
            each
            for each in state.repeatable
            if request_id == (steps.tag(each) if choice else each.request_id)
        )
        dialog = next(found, None)
        if dialog is None and (registry := self._conversation.registry).command_of(otherwise):
            await self.start(parser.parse_button(otherwise, registry.arg_names(otherwise)))
            return
        if dialog is None or dialog.command not in self._commands:
            await self._runner.refuse_press(_("This is already done, or the button is too old."))
            return
        command = self._commands[dialog.command]
        error = access.permission_error(command, state, self._incoming, self._now)
        if not error and dialog.username != state.username:
            error = str(OLD_BUTTON)
        if error:
            await self._runner.refuse(error)
            return
        others = tuple(other for other in state.repeatable if other is not dialog)
        is_replaced = state.dialog is not None and steps.tag(state.dialog) == replaced
        self._conversation.state = replace(
            state, repeatable=others, dialog=None if is_replaced else state.dialog
        )
        await self._suspend_dialog(command, dialog.words)
        if choice:
            dialog = replace(steps.with_prepared(dialog, choice), timing=dialog.timing, intent="")
        # The values of an offer have not been checked yet.
        given = [arg for arg in command.args if arg.name in dialog.words and dialog.is_offer]
        draft = Drafts(self._conversation).find(steps.tag(dialog))
        if dialog.confirmed and draft and version_of(draft) != version_of(dialog):
            await self._runner.show_other_version(
                draft.with_timing(pressed_at=draft.timing.pressed_at or dialog.timing.made_at)
            )
        else:
            is_open = dialog.is_offer and dialog.asking not in dialog.words
            asked = command.arg(dialog.asking) if is_open else steps.awaited_text(command, dialog)
            await self._runner.advance(dialog, arg=asked, given=given)
        await self.resume_dialog()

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
        if dialog.command == command.name and (
            self._is_form_of(dialog) or not _loses_input(command, dialog, words)
        ):
            self._runner.suspended.dialog = None
        elif dialog.command == command.name or code:
            await self._runner.suspended.drop()
        elif not access.signs_in(command):  # its question for the password drops the dialog
            await self._runner.suspended.end_free_text()

    def _is_form_of(self, dialog: Dialog) -> bool:
        return self._incoming.form is not None and self._incoming.pressed_on == dialog.shown.card

    async def resume_dialog(self) -> None:
        if self._runner.suspended.dialog is not None:
            await self._runner.suspended.resume()
            await self.ask_secret_again()

    async def ask_secret_again(self) -> None:
        """The adapter has to know that the next message is a password."""
        if self._dialog is not None and self.asks_secret():
            await self._runner.advance(self._dialog)

    @property
    def _dialog(self) -> Dialog | None:
        return self._conversation.state.dialog

    def asks_secret(self) -> bool:
        dialog = self._dialog
        if dialog is None or (command := self._commands.get(dialog.command)) is None:
            return False
        return any(isinstance(arg, SecretArg) and arg.name == dialog.asking for arg in command.args)


def _loses_input(command: Command, dialog: Dialog, words: Mapping[str, str]) -> bool:
    """Whether `dialog` has input that is not in the `words` of the same command, entered again."""
    if command.aside or command.takes_secret:
        return False
    return bool(dialog.files or dialog.batch) or any(
        words.get(name) != word for name, word in dialog.words.items() if name != CHANGE.name
    )
