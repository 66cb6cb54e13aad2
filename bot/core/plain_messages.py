"""Handles a message that is no command: does what it means, or passes it to the open dialog or quiz."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from bot.core import dialog as steps
from bot.core import parser
from bot.core.answers import UNREADABLE, AnswerHandler
from bot.core.chat_state import Dialog
from bot.core.command import Arg, BadValue, Command, MayBeAnswer
from bot.core.conversation import ChatConversation
from bot.core.dialog_runner import DialogRunner, buttons_for
from bot.core.i18n import N_, _
from bot.core.messages import PERMISSIONS, Button, Reply
from bot.core.parser import Call
from bot.core.starter import CommandStarter
from bot.core.understanding import Reading, Sense
from bot.core.vocabulary import is_button_word

EXPIRED = N_("Your last command expired after ten minutes. Please start again.")
NOT_UNDERSTOOD = N_("I did not understand that. Type /help for a list of commands.")
LOOKS_LIKE_PASSWORD = N_(
    "That looks like a password, so I did not keep it. If it was a question, send it again with a question "
    "mark."
)

CLOSE = 0.8
"""The user chooses between two readings if the second has this share of the first one's probability."""
POSSIBLE = 0.1
"""From this probability on, the reply to a command also offers to take the message as a question."""
SURE = 0.7
"""A reading needs this probability to interrupt a dialog or a quiz."""
VERY_SURE = 0.9
"""And this one if the message may be a part of the user's work."""
ASIDE_WORDS_MAX = 12
LATE_ANSWER_SECONDS = 3600.0
"""For so long after a dialog expired, a text without a question mark may be meant for it."""


class PlainMessages:
    def __init__(
        self,
        conversation: ChatConversation,
        runner: DialogRunner,
        answers: AnswerHandler,
        starter: CommandStarter,
        now: float,
    ) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._runner = runner
        self._answers = answers
        self._starter = starter
        self._now = now

    async def read(self, line: str, dialog: Dialog | None = None) -> Sequence[Reading]:
        understanding = self._registry.understanding
        return await understanding.read(self._conversation, line, dialog) if understanding and line else ()

    async def handle(self, line: str, expired: Dialog | None = None, expected: str = "") -> None:
        """No dialog waits for the message. `expected` is the latest Reply.next_message."""
        if self._incoming.unreadable:
            await self._runner.refuse(UNREADABLE)
            return
        if self._incoming.files:
            await self._files(line, expired)
            return
        refusal = ""
        if expired is not None:
            refusal = str(EXPIRED)
        elif expected and line:
            bad = await self._starter.try_answer(expected, line)
            if isinstance(bad, MayBeAnswer):
                await self._ask_whether_answer(bad, line)
            if bad is None or isinstance(bad, MayBeAnswer):
                return
            refusal = str(bad)
        readings = await self.read(line)
        takes_text = expired is not None and self._now < expired.expires_at + LATE_ANSWER_SECONDS
        if refusal and not (readings and self._stands_alone(readings[0], line, takes_text)):
            await self._runner.refuse(refusal)
        else:
            await self.follow(readings, expired)

    async def _ask_whether_answer(self, doubt: MayBeAnswer, line: str) -> None:
        """With a second button if the line could be a request or a question."""
        call = parser.parse_reply(doubt.on_reply, line, self._starter.arg_names(doubt.on_reply))
        words = parser.parse_arguments(call.body, self._registry.commands[call.name].args).words
        answer = Reading(Sense.COMMAND, 1, label=doubt.label, command=call.name, words=words)
        best = (await self.read(line))[:1]
        others = [each for each in best if each.command and self._stands_alone(each, line, takes_text=False)]
        await self._runner.send(str(doubt), *map(self._button, [answer, *others]))

    async def follow(self, readings: Sequence[Reading], expired: Dialog | None = None) -> None:
        if not readings:
            await self._runner.refuse(NOT_UNDERSTOOD, *self._first_steps())
            return
        best, *others = readings
        other = next((each for each in others if each.command and each.sense is not Sense.CANCEL), None)
        if best.sense is Sense.SECRET:
            await self.refuse_password()
        elif best.sense is Sense.REMARK:
            await self._runner.send(best.label, *(self._first_steps() if best.intent == "greeting" else ()))
        elif other is not None and other.probability >= CLOSE * best.probability:
            await self._runner.send(_("What do you mean?"), self._button(best), self._button(other))
        elif best.sense is Sense.QUESTION and (error := self._error_in(best)):
            # Without a dialog, which would take the next message for the question.
            await self._runner.refuse(error)
        else:
            is_shown = self._registry.commands[best.command].aside
            if is_shown and other and other.sense is Sense.QUESTION and other.probability >= POSSIBLE:
                self._add_to_reply(self._button(other))
            await self._starter.start_reading(best, expired)

    async def refuse_password(self) -> None:
        await self._conversation.delete_incoming()
        await self._runner.refuse(LOOKS_LIKE_PASSWORD)

    async def during(self, dialog: Dialog, line: str) -> None:
        """The message answers the open dialog, unless it clearly means something else. The dialog stays open
        then, as it does after another command."""
        command = self._registry.commands[dialog.command]
        asked = next((arg for arg in command.args if arg.name == dialog.asking), None)
        is_plain = not (self._incoming.files or dialog.doubtful or is_button_word(line))
        readings = await self.read(line, dialog) if is_plain and not (asked and asked.secret) else ()
        if not readings:
            await self._answers.handle(dialog, line)
            return
        best, is_taken = readings[0], asked is not None and await self._takes(dialog, asked, line)
        # A dialog that a command began takes its answers literally.
        may_interpret = not is_taken or bool(dialog.intent)
        if best.sense is Sense.CANCEL and best.probability >= VERY_SURE and may_interpret:
            await self._runner.cancel(dialog)
        elif command.collects and (asked is None or asked.files):
            await self._while_collecting(dialog, line, best)
        elif best.sense is Sense.ANSWER and asked is None:
            await self._answers.fill(command, steps.without_basis(dialog), dict(best.words))
        elif best.sense is Sense.ANSWER and asked and asked.name in best.words and may_interpret:
            await self._runner.answer(dialog, asked, best.words[asked.name])
        elif is_taken or best.command == command.name or best.sense is Sense.REMARK:
            await self._answers.handle(dialog, line)
        elif self._stands_alone(best, line, steps.missing_text(command, dialog) is not None):
            await self.follow([best])
        else:
            await self._answers.handle(dialog, line)

    async def _takes(self, dialog: Dialog, asked: Arg, line: str) -> bool:
        if asked.files:
            return steps.text_arg(self._registry.commands[dialog.command]) is not None
        return await self._runner.accepts(dialog, asked, line)

    async def _while_collecting(self, dialog: Dialog, line: str, reading: Reading) -> None:
        """Any text can be a part of the work, so only a short and clear message counts as something else."""
        words = len(line.split())
        is_short = words <= ASIDE_WORDS_MAX and "\n" not in line
        if self._is_question(line):
            is_aside = reading.sense in {Sense.QUESTION, Sense.COMMAND}
        elif reading.sense is Sense.COMMAND:
            is_aside = reading.probability >= VERY_SURE and words > 1 and not line.endswith(".")
        else:
            is_aside = reading.sense is Sense.REMARK and reading.probability >= VERY_SURE
        if not (is_short and is_aside):
            await self._answers.handle(dialog, line)
        elif reading.command == dialog.command and reading.words.items() <= dialog.words.items():
            # "Hand it in" shows the button for that.
            await self._runner.advance(dialog)
        else:
            await self.follow([reading])

    def _stands_alone(self, reading: Reading, line: str, takes_text: bool) -> bool:
        """Whether the line is no faulty answer. `takes_text`: any sentence could be one."""
        if reading.sense is Sense.QUESTION:
            return self._is_question(line) or (len(line.split()) > 2 and not takes_text)
        if reading.sense is Sense.COMMAND:
            return bool(reading.intent) and reading.probability >= SURE and (" " in line or line.isalpha())
        return reading.sense is not Sense.ANSWER and reading.probability >= SURE

    def _is_question(self, line: str) -> bool:
        return (self._incoming.unformatted or line).endswith("?")

    def _error_in(self, reading: Reading) -> str:
        try:
            for arg in self._registry.commands[reading.command].args:
                if arg.name in reading.words:
                    arg.parse(reading.words[arg.name])
        except BadValue as bad:
            return str(bad)
        return ""

    def _button(self, reading: Reading) -> Button:
        """Starts the reading's command with the valid ones of its values."""
        command = self._registry.commands[reading.command]
        dialog = self._starter.new_dialog(command, reading.intent, suffix=f"/{reading.intent}")
        for arg in command.args:
            if arg.name in reading.words:
                with suppress(BadValue):
                    dialog = steps.fill(dialog, arg, reading.words[arg.name], {}, self._incoming.message)
        return self._conversation.repeat_button(reading.label, dialog)

    def _add_to_reply(self, button: Button) -> None:
        def adapt(reply: Reply) -> Reply:
            return replace(reply, buttons=(*reply.buttons, (button,)))

        self._conversation.adapt = adapt

    def _first_steps(self) -> list[Button]:
        roles = self._conversation.roles
        return buttons_for(self._registry, self._registry.first_steps.get(roles - PERMISSIONS, ()), roles)

    async def _files(self, caption: str, expired: Dialog | None) -> None:
        """They are for the command that the caption asks for, or else for the only one that takes files."""
        roles = self._conversation.roles
        usable = self._registry.for_roles(roles)
        takers = [each for each in usable if any(arg.files and not arg.unasked for arg in each.args)]
        best = next(iter(await self.read(caption)), None)
        if best and best.probability >= SURE and any(each.name == best.command for each in takers):
            await self._starter.start_reading(best, expired)
        elif len(takers) == 1:
            await self._starter.start(_call_with_caption(takers[0], caption), expired)
        elif expired:
            await self._runner.refuse(EXPIRED)
        else:
            hint = _("I do not know what this file is for. Please start with a command; /help lists them.")
            buttons = buttons_for(self._registry, [each.name for each in takers], roles)
            await self._runner.refuse(hint, *(buttons or self._first_steps()))


def _call_with_caption(command: Command, caption: str) -> Call:
    """The caption of files is the command's first argument if that accepts it, or else its text."""
    text = steps.text_arg(command)
    if text is None or not caption:
        return Call(command.name, "")
    first = command.args[0]
    return Call(command.name, f"{(first if first.takes(caption) else text).name}={parser.quote(caption)}")
