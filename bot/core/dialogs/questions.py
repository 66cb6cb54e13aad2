"""The question for an argument, its buttons, and the meaning of the answer."""

from collections.abc import Mapping, Sequence
from contextlib import suppress

from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg, FilesArg, SecretArg
from bot.core.declarations.args import Arg, Choice, CountedChoices, PartQuestion
from bot.core.declarations.naming import UnclearName
from bot.core.dialogs.unfinished_rows import gap_in
from bot.core.i18n import AnyText, _
from bot.core.messages import Button
from bot.core.parsing.parser import split_answer
from bot.core.parsing.vocabulary import confirms, is_short
from bot.core.references import plain_titles
from bot.core.richtext import label
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from documents.language.name_search import Fit, called

CHOICES_MAX = 8


class Questions:
    """The methods raise BadValue and LmsError if they need the classroom."""

    def __init__(self, conversation: ChatConversation, secrets: Mapping[str, str]) -> None:
        self._conversation = conversation
        self._secrets = secrets

    async def prompt(self, command: Command, dialog: Dialog, arg: Arg, given: Sequence[Arg]) -> AnyText:
        if unclear := steps.name_question(dialog, arg):
            return unclear.text
        part = await self.part(command, dialog, arg)
        if part is not None:
            return part.prompt

        if not (isinstance(arg, FilesArg) and dialog.files):
            return await arg.question(self._conversation, dialog.words)
        received = [label(file.name) for file in dialog.files]
        received += [_("text")] if steps.has_text(command, dialog) else []
        if any(filled.rest for filled in given):
            return _(
                "Got your text ({count} so far: {names}). Send more files, or choose Done.",
                count=len(received),
                names=", ".join(received),
            )
        name = dialog.files[-1].name
        return _("Got {name} ({count} so far). Send more, or choose Done.", name=name, count=len(received))

    async def part(self, command: Command, dialog: Dialog, arg: Arg) -> PartQuestion | None:
        """The next part to ask for, if the argument has any."""
        if arg.parts is None:
            return None
        return await arg.parts(self._conversation, steps.values(command, dialog, self._secrets))

    async def incomplete(self, command: Command, dialog: Dialog, missing: Arg | None) -> Arg | None:
        """An argument that still needs a part, before the next `missing` one."""
        for arg in command.args:
            if arg is missing and not isinstance(arg, FilesArg):
                return None
            is_due = arg.name in dialog.words or (arg.is_asked_last and missing is None)
            if is_due and await self.part(command, dialog, arg) is not None:
                return arg
        return None

    async def buttons(
        self, command: Command, dialog: Dialog, arg: Arg, now: float
    ) -> tuple[tuple[tuple[Button, ...], ...], list[str]]:
        """Returns the question's buttons, and a hint if they have only some of the choices."""
        found = await self._choices(command, dialog, arg)
        choices = [each for each in found or () if not each.is_extra]
        shown = choices if len(choices) <= CHOICES_MAX else _nearest(choices, now)
        rows = (
            _done_button(command, dialog, arg)
            if isinstance(arg, FilesArg)
            else _choice_buttons(command, dialog, arg, shown)
        )
        rows += _choice_buttons(command, dialog, arg, [each for each in found or () if each.is_extra])
        if steps.suggestion_for(dialog, arg):
            rows += _choice_buttons(command, dialog, arg, [Choice(steps.AS_SUGGESTED, _("Use these words"))])
        if found is None and isinstance(arg.choices, CountedChoices) and arg.choices.list_button:
            rows += ((arg.choices.list_button(),),)
        if arg.other_ways is not None:
            others = arg.other_ways(self._conversation, steps.values(command, dialog, self._secrets))
            rows += tuple((button,) for button in others)
        return rows, [_("For another one, type its title.")] if 0 < len(shown) < len(choices) else []

    async def _choices(self, command: Command, dialog: Dialog, arg: Arg) -> Sequence[Choice] | None:
        """Returns None if there are too many to read."""
        if unclear := steps.name_question(dialog, arg):
            return [Choice(*each) for each in unclear.labels.items()]
        if gap := await gap_in(self._conversation, command, dialog, arg):
            return gap.choices
        if arg.choices is None:
            return ()
        given = steps.values(command, dialog, self._secrets)
        if (
            isinstance(arg.choices, CountedChoices)
            and await arg.choices.count(self._conversation, given) > CHOICES_MAX
        ):
            return None
        return await arg.choices(self._conversation, given)

    async def resolve(self, command: Command, dialog: Dialog, arg: Arg, line: str) -> tuple[Arg, str]:
        """The argument that `line` answers, and its value.

        If `arg` does not accept the line, it can be the label of a choice, a title, or the text that the
        command asks for later. That needs several words: one is more likely a mistyped choice.
        Raises UnclearName.
        """
        if isinstance(arg, SecretArg):
            return arg, line
        line = steps.without_formatting(arg, line, self._conversation.incoming)
        if unclear := steps.name_question(dialog, arg):
            if len(unclear.labels) == 1 and confirms(line, command):
                line = min(unclear.labels)
            value = await self._conversation.with_ids(command, arg, unclear.before + line + unclear.after)
            if arg.check is not None:  # After a mistyped answer, the question stays open.
                await arg.check(self._conversation, arg.parse(value))
            return arg, value
        if isinstance(arg, DecidingArg) and confirms(line, command) and not arg.takes(line):
            if not dialog.on_yes:
                raise BadValue(_("Please choose one of the options first."))
            return arg, dialog.on_yes
        # The choices are not everybody: the only Lee among them may not be the one who is meant.
        if arg.people and await self.part(command, dialog, arg):
            return arg, line
        if arg.people and (arg.takes(line) or not arg.people.after_item):
            return arg, await self._conversation.with_ids(command, arg, line)
        return await self._choice_or_text(command, dialog, arg, line)

    async def _choice_or_text(self, command: Command, dialog: Dialog, arg: Arg, line: str) -> tuple[Arg, str]:
        try:
            arg.parse(line)
        except BadValue as bad:
            may_be_text = not is_short(line) or (isinstance(bad, NotThisArgument) and len(line.split()) > 1)
        else:
            return arg, line
        named: list[Choice] = []
        if arg.choices is not None:
            given = steps.values(command, dialog, self._secrets)
            named = _named(await arg.choices(self._conversation, given), line)
        if len(named) == 1:
            return arg, dialog.on_yes if isinstance(arg, DecidingArg) and dialog.on_yes else named[0].value
        text = steps.missing_text(command, dialog) if may_be_text and not named else None
        try:
            with_id = await self._conversation.with_ids(command, arg, line)
        except UnclearName:
            if text is None:
                raise
            return text, line
        return (arg, with_id) if with_id != line else (text or arg, line)


def keep_part(part: PartQuestion, arg: Arg, line: str) -> tuple[str, str]:
    """The new value of `arg`, and the text that follows the answer. Raises BadValue."""
    try:
        return part.keep(line), ""
    except BadValue:
        answer, text = split_answer(arg, line)
        if text and part.is_text is not None and part.is_text(text):
            with suppress(BadValue):
                return part.keep(answer), text
        raise


def _nearest(choices: Sequence[Choice], now: float) -> list[Choice]:
    """Returns the choices whose dates are nearest to now, in their given order."""
    distances = {each: abs(each.date.timestamp() - now) for each in choices if each.date}
    nearest = sorted(distances, key=distances.__getitem__)[:CHOICES_MAX]
    return [each for each in choices if each in nearest]


def _done_button(command: Command, dialog: Dialog, arg: FilesArg) -> tuple[tuple[Button, ...], ...]:
    if command.collects or (not dialog.files and (arg.required or arg.asked_for)):
        return ()
    return ((Button(_("Done"), f"done:{steps.tag(dialog)}"),),)


def _choice_buttons(
    command: Command, dialog: Dialog, arg: Arg, choices: Sequence[Choice]
) -> tuple[tuple[Button, ...], ...]:
    buttons = [
        Button(label(choice.label), choice_data(command, dialog, arg, choice.value)) for choice in choices
    ]
    return tuple((button,) for button in buttons)


def choice_data(command: Command, dialog: Dialog, arg: Arg, value: str) -> str:
    return f"pick:{steps.tag(dialog)}:{command.args.index(arg)}:{value}"


def choice_values(rows: Sequence[Sequence[Button]]) -> list[str]:
    return [each.data.split(":", 3)[3] for row in rows for each in row if each.data.startswith("pick:")]


def _named(choices: Sequence[Choice], line: str) -> list[Choice]:
    """The choices with this label, or else those whose label contains the line."""
    return called(line, {choice: plain_titles(choice.label) for choice in choices}, Fit.PHRASE)
