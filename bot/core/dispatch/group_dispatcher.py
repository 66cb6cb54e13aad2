"""Decides what a message in a group means.

There are no dialogs in groups, because the next message can be from anybody. Commands for a single person
continue in the private chat with them.
"""

from dataclasses import replace
from itertools import takewhile

from bot.core.bad_values import BadValue, too_many_words
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import InPlaceOption
from bot.core.declarations.naming import UnclearName
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs import access
from bot.core.dialogs.answers import OLD_BUTTON
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.failures import NOT_LINKED
from bot.core.dispatch import distress
from bot.core.dispatch.dispatcher import (
    FORWARDED_COMMAND,
    may_hold_secret,
    parse_command,
    parse_linked_command,
)
from bot.core.dispatch.guesses import NOT_UNDERSTOOD
from bot.core.i18n import _
from bot.core.memory.last_message import GO_ON
from bot.core.messages import Button, Opens, Reply, Role
from bot.core.parsing import parser
from bot.core.parsing.parser import BadLine, Call
from bot.core.references import reference
from bot.core.richtext import plain
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_incoming

_INTRODUCTIONS = frozenset({"help", "start"})


class GroupDispatcher:
    """Handles one message. `on_reply` is that of the message that the user replied to."""

    def __init__(self, conversation: ChatConversation, now: float, on_reply: str) -> None:
        self._registry = conversation.registry
        self._commands = conversation.registry.commands
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._is_addressed = bool(self._incoming.group and self._incoming.group.addressed)
        self._now = now
        self._on_reply = on_reply
        self._secrets: dict[str, str] = {}
        self._runner = DialogRunner(conversation, self._secrets, now)
        conversation.adapt = self._for_group

    async def dispatch(self) -> None:
        try:
            if self._incoming.press:
                await self._press(parser.clean_line(self._incoming.press))
            elif self._incoming.text or self._is_addressed:
                await self._line(self._incoming.text.strip())
        except BadLine as bad:
            await self._runner.refuse(str(bad))

    async def _line(self, line: str) -> None:
        call = parse_linked_command(line, self._registry) or parse_command(line)
        if call is not None and may_hold_secret(call, line, self._registry):
            await self._remove_secret(line)
            return
        is_for_bot = self._is_addressed or (call.name in self._commands if call else self._on_reply)
        if is_for_bot and await distress.holds(self._conversation, call, self._on_reply):
            return
        if call is not None and call.name in self._commands and self._incoming.forwarded:
            await self._runner.refuse(FORWARDED_COMMAND)
        elif call is not None:
            parser.clean_line(line)  # raises BadLine
            await self._start(call)
        elif self._is_addressed or (self._on_reply and self._incoming.ends_with_question_mark):
            # Other replies to the bot's messages are probably meant for classmates.
            await self._plain(parser.clean_line(line))

    async def _plain(self, line: str) -> None:
        """A command that does not work in groups offers the private chat."""
        understanding = self._registry.understanding
        reading = await understanding.read(self._conversation, line) if understanding and line else None
        if reading is None:
            await self._runner.refuse(NOT_UNDERSTOOD)
        elif reading.sense is Sense.SECRET:
            await self._remove_secret(line)
        elif reading.command:
            self._runner.offers = [self._offer(each) for each in (*reading.others, *reading.later_parts)]
            # A group gets one reply, which names the further targets.
            others = [
                reference(word)
                for row in reading.more_rows
                for _name, word in row.items() - reading.words.items()
            ]
            await self._start(
                parser.call_with(self._commands[reading.command], reading.words), (*reading.unused, *others)
            )

    def _offer(self, reading: Reading) -> Button:
        """A button for another meaning of the message."""
        command = self._commands[reading.command]
        if Role.GROUP not in command.roles:
            private = self._continue_in_private(parser.call_with(command, reading.words))
            return replace(private, label=reading.label)
        dialog = self._conversation.new_dialog(command, self._now, reading.intent, f"/{reading.intent}")
        return repeatable.button(
            self._conversation,
            reading.label,
            replace(dialog, words=dict(reading.words), unused=reading.unused),
        )

    async def _press(self, data: str) -> None:
        """A button contains a command line, or the request id of a command to run again."""
        call = parser.parse_button(data, self._registry.arg_names(data))
        if again := self._repeated_by(data):
            await self._runner.advance(again)
        elif call.name in self._commands:
            await self._start(call)
        else:
            await self._runner.refuse_press(OLD_BUTTON)

    async def _start(self, call: Call, unused: tuple[str, ...] = ()) -> None:
        command = self._commands.get(call.name)
        if command is None:
            if self._is_addressed:  # other bots of the group have commands too
                await self._runner.refuse(NOT_UNDERSTOOD)
            return
        error = access.permission_error(command, self._conversation.state, self._incoming, self._now)
        next_step = call
        if not error and command.for_sender:
            error, next_step = self._sender_error(command), Call("login", "")
        if error:
            button = self._continue_in_private(next_step)
            # The others need not read why somebody may not press a button.
            is_pressed = bool(self._incoming.press)
            await self._conversation.send(Reply(plain(error), ((button,),), refused=True, notice=is_pressed))
            return
        given = await self._conversation.arguments(command, call.body)
        if given.surplus:
            await self._runner.refuse(too_many_words(given.surplus, command.example))
            return
        dialog = steps.with_unused(self._conversation.new_dialog(command, self._now), unused)
        try:
            for arg in command.args:
                if arg.name in given.words:
                    word = await self._conversation.with_ids(command, arg, given.words[arg.name])
                    dialog = steps.fill(dialog, arg, word, self._secrets)
        except UnclearName as unclear:
            await self._runner.refuse(unclear.question.as_refusal())
            return
        except BadValue as bad:
            # An unlinked group knows no titles, so even a correct one is invalid there.
            lacks_link = self._conversation.state.session is None and Role.ANYONE not in command.roles
            await self._runner.refuse(NOT_LINKED if lacks_link else str(bad))
            return
        if command.has_given(InPlaceOption, given.words):
            self._conversation.replaces = self._incoming.pressed_on
        await self._runner.advance(dialog)

    def _sender_error(self, command: Command) -> str:
        sender = self._conversation.sender
        if not self._incoming.sender:
            return _(
                "I cannot see who you are, because you write as the group. First turn off “Remain "
                "anonymous” in your administrator rights."
            )
        if sender is None:
            return _(
                "Sign in in the private chat with me first, then type {command} here again.",
                command=f"/{command.name}",
            )
        return "" if sender.roles & command.roles else access.wrong_role(command, sender.roles)

    async def _remove_secret(self, line: str) -> None:
        """Delete the message with a password or a sign-in code. If that is not possible, make it useless."""
        if await delete_incoming(self._conversation) or self._registry.revoke_secret is None:
            text = _("I deleted that message: passwords and sign-in links do not belong in a group.")
            sign_in = self._continue_in_private(Call("login", ""))
            await self._conversation.send(Reply(plain(text), ((sign_in,),), refused=True))
        else:
            await self._conversation.send(await self._registry.revoke_secret(self._conversation, line))

    def _continue_in_private(self, call: Call) -> Button:
        """Opens the private chat with the user, where the command starts. A link has no room for texts, so
        the bot asks for them and for what follows."""
        command = self._commands[call.name]
        given = parser.parse_arguments(call.body, command.args).words
        args = takewhile(lambda arg: not arg.rest, (arg for arg in command.args if not arg.named))
        words = [given.get(arg.name, "") for arg in args]
        data = ":".join([call.name, *takewhile(str.isalnum, words)])
        return Button(_("Open the private chat"), parser.start_code(data).replace("-", ":"), Opens.PRIVATE)

    def _for_group(self, reply: Reply) -> Reply:
        """Buttons of commands for a single person open the private chat with them."""
        rows = reply.keeping_buttons(self._works_without_dialog).buttons
        buttons = tuple(tuple(map(self._button, row)) for row in rows)
        running = self._conversation.running
        if running is not None and running.command in _INTRODUCTIONS:
            reply = replace(reply, in_group=replace(reply.in_group, introduces_bot=True))
        return replace(reply, buttons=buttons, menu=None, next_message=None)

    def _works_without_dialog(self, button: Button) -> bool:
        has_command = self._registry.command_of(button.data) or self._repeated_by(button.data)
        return bool(has_command) or button.data.startswith(f"{GO_ON}:")

    def _button(self, button: Button) -> Button:
        command = self._registry.command_of(button.data)
        return button if command is None or command.works_in_groups else replace(button, opens=Opens.PRIVATE)

    def _repeated_by(self, data: str) -> Dialog | None:
        """The dialog of the repeatable.button with this data."""
        dialogs = self._conversation.state.repeatable
        return next((each for each in dialogs if data == f"repeat:{each.request_id}"), None)
