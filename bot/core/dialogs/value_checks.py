"""Checks whether a line can be the value of an argument. It sends nothing."""

from collections.abc import Sequence
from contextlib import suppress

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Arg
from bot.core.declarations.naming import UnclearName
from bot.core.dialogs.forms import Forms
from bot.core.dialogs.questions import Questions, keep_part
from bot.core.dialogs.unfinished_rows import gap_in
from bot.core.errors import LmsError
from bot.core.i18n import AnyText
from bot.core.references import plain_titles
from bot.core.sentences import joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation


class ValueChecks:
    def __init__(self, conversation: ChatConversation, forms: Forms, secrets: dict[str, str]) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._forms = forms
        self._secrets = secrets
        self._questions = Questions(conversation, secrets)

    async def accepts(self, dialog: Dialog, arg: Arg, line: str) -> bool:
        """Whether the line can be the answer to the question for `arg`. True if that is unknown."""
        command = self._registry.commands[dialog.command]
        gap = await gap_in(self._conversation, command, dialog, arg)
        if gap and gap.filled_with(line) != line:
            return True
        try:
            meant, word = await self._questions.resolve(command, dialog, arg, line)
            part = await self._questions.part(command, dialog, arg)
            if part is not None:
                keep_part(part, arg, word)
        except BadValue:
            return False
        except LmsError, UnclearName:
            return True
        return meant is arg and (part is not None or arg.takes(word))

    async def repeats_item(self, dialog: Dialog, line: str) -> bool:
        """Whether the answer only names the item, for which the bot did not have to ask."""
        command = self._registry.commands[dialog.command]
        arg = next((each for each in command.args if each.known and each.name in dialog.words), None)
        asked = command.arg(dialog.asking)
        may_repeat = len(dialog.words) == 1 or (
            asked and not isinstance(asked, FilesArg) and not asked.takes(line)
        )
        if not (arg and arg.choices and may_repeat):
            return False
        with suppress(BadValue, LmsError):
            values = steps.values(command, dialog, self._secrets)
            match await arg.choices(self._conversation, values):
                case [only]:
                    return line.casefold() in {only.value.casefold(), plain_titles(only.label).casefold()}
        return False

    async def rules_out(self, dialog: Dialog, arg: Arg, line: str) -> bool:
        """Whether a line of the right form names nothing in the classroom, such as "help" as a student."""
        with suppress(BadValue, LmsError):
            filled = steps.fill(dialog, arg, line, {}, self._conversation.incoming.message)
            return bool(await self._check(self._registry.commands[dialog.command], filled, arg))
        return False

    async def without_rejected(
        self, command: Command, dialog: Dialog, given: Sequence[Arg], error: AnyText, arg: Arg | None
    ) -> tuple[Dialog, AnyText, Arg | None]:
        """Returns also the error, and the first faulty argument. With targets, periods become dates."""
        for filled in given:
            if filled.name in dialog.periods and filled.name not in dialog.words:
                continue
            if rejection := await self._check(command, dialog, filled):
                self._forms.reject(filled, dialog.words.get(filled.name), rejection)
                dialog = steps.without_rejected(dialog, filled)
                if arg is None:
                    error, arg = rejection, filled
                elif dialog.intent and rejection not in str(error):
                    error = joined((error, rejection), "\n")  # no word of a sentence may vanish
        if dialog.periods and self._registry.understanding and steps.has_targets(command, dialog):
            dated = await self._registry.understanding.with_dates(self._conversation, dialog)
            dates = [each for each in command.args if each.name in dated.words.keys() - dialog.words.keys()]
            return await self.without_rejected(command, dated, dates, error, arg)
        return dialog, error, arg

    async def _check(self, command: Command, dialog: Dialog, arg: Arg) -> str:
        """Why the classroom or another argument rules out the value of `arg`; empty if it is valid."""
        try:
            self._forms.check_zone(dialog, arg)
            await arg.validate(self._conversation, lambda: steps.values(command, dialog, self._secrets))
        except BadValue as bad:
            return str(bad)
        return ""
