"""Chooses the argument that a dialog asks for next, and sends that question."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import ButtonOption, DecidingArg, FilesArg, SecretArg, SkippableChoice
from bot.core.declarations.args import Arg
from bot.core.dialogs.cards import Cards
from bot.core.dialogs.dialog_replies import Advance, DialogReplies, with_notes
from bot.core.dialogs.questions import Questions, choice_values
from bot.core.dialogs.row_names import row_line
from bot.core.dialogs.unfinished_rows import gap_in, so_far
from bot.core.drafts.drafts import Drafts
from bot.core.errors import LmsError
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Awaited, Reply
from bot.core.phrases import shorten
from bot.core.references import is_item_id, reference, refers_to
from bot.core.richtext import Content, Text, lines, quote
from bot.core.sentences import CommandName, joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation


class Asking:
    def __init__(
        self,
        conversation: ChatConversation,
        replies: DialogReplies,
        advance: Advance,
        secrets: dict[str, str],
        now: float,
    ) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._replies = replies
        self._advance = advance
        self._secrets = secrets
        self._now = now
        self._questions = Questions(conversation, secrets)
        self._drafts = Drafts(conversation)
        self._unasked = ""
        """The value that was filled in without a question."""

    async def next_question(self, command: Command, dialog: Dialog, again: Arg | None = None) -> Arg | None:
        missing = steps.next_missing(command, dialog, self._secrets)
        if again and missing and missing.named and missing.known:
            known = await missing.known(self._conversation, steps.values(command, dialog, self._secrets))
            if known is not None:
                missing = None  # a mistake elsewhere is no reason to ask for this option
        arg = steps.earliest(command, again, missing)
        arg = (
            await self._questions.incomplete(command, dialog, arg)
            or arg
            or self._missing_change(command, dialog)
        )
        has_form = self._conversation.adapter.capabilities.draws_forms
        if isinstance(arg, DecidingArg) and not again and (dialog.intent or (dialog.files and not has_form)):
            # This question waits for all others, so that it can include the card.
            args = tuple(replace(each, required=False) if each is arg else each for each in command.args)
            return await self.next_question(replace(command, args=args), dialog) or arg
        return arg

    def _missing_change(self, command: Command, dialog: Dialog) -> Arg | None:
        """Without a value, such a command only shows something. So its card would change nothing."""
        reader = self._registry.understanding
        if text := next((arg for arg in command.args if steps.suggestion_for(dialog, arg)), None):
            return text
        if reader and dialog.intent and (wanted := command.arg(reader.wanted_arg(dialog))):
            return wanted
        return steps.field_to_change(command, dialog)

    async def ask(
        self,
        command: Command,
        dialog: Dialog,
        arg: Arg,
        error: AnyText,
        given: Sequence[Arg] = (),
        *,
        repeats_question: bool = True,
        refused: bool = True,
    ) -> None:
        unclear = steps.name_question(dialog, arg)
        known = None
        if arg.known and not (error or unclear):
            known = await arg.known(self._conversation, steps.values(command, dialog, self._secrets))
        if known is not None:
            self._unasked = "" if isinstance(arg, SkippableChoice) else known
            await self._advance(steps.fill(dialog, arg, known, self._secrets))
            return
        if isinstance(arg, ButtonOption) and not (isinstance(arg, DecidingArg) or arg.label):
            await self._replies.refuse(joined((error, arg.prompt), "\n"))
            return
        if not self._conversation.incoming.private:
            # The next message can be from anybody.
            hint = _("Type everything in one message, for example: {example}", example=command.example)
            await self._replies.refuse(joined((error, hint), "\n"))
            return
        if command.aside and self._replies.suspended.dialog is not None and (error or unclear):
            await self._replies.refuse_input(command, dialog, unclear.as_refusal() if unclear else error)
            return
        dialog = self._replies.forms.with_rejected(dialog)
        gap = await gap_in(self._conversation, command, dialog, arg)
        invalid = (dialog.shown.refusals if dialog.asking == arg.name else 0) + 1 if error and not gap else 0
        has_feedback = command.grades and steps.has_text(command, dialog)
        if invalid >= steps.INVALID_ANSWERS_MAX and not (dialog.files or dialog.origin or has_feedback):
            cancelled = _(
                "Cancelled {command}, after three invalid answers. Nothing was saved.",
                command=CommandName(f"/{command.name}"),
            )
            await self._replies.refuse(joined((error, cancelled), "\n"))
            return
        dialog = steps.without_card(dialog).with_shown(refusals=invalid)
        dialog = replace(dialog, asking=arg.name, effects=None)
        buttons, others = await self._questions.buttons(command, dialog, arg, self._now)
        choices = choice_values(buttons) if isinstance(arg, DecidingArg) else []
        dialog = replace(dialog, on_yes=choices[0] if len(choices) == 1 else "")
        prompt = await self._questions.prompt(command, dialog, arg, given)
        question = self._question(command, dialog, arg, prompt, others)
        if gap:
            question, refused = lines(*so_far(command, dialog), gap.question, *others), False
        elif error:
            question = lines(error, *so_far(command, dialog), *([question] if repeats_question else []))
        question = await self._with_subject(command, dialog, arg, question, error)
        await self._replies.suspended.drop()
        reply = Reply(question, buttons, awaits=_awaited(arg), refused=refused and bool(error))
        if choices and isinstance(arg, DecidingArg):
            dialog, reply = await self._with_card(command, dialog, reply, arg, choices[0], error)
        # Before the card, these words matter where the user can still send them, or repeat them: "lost 3".
        has_number = any(map(str.isdigit, "".join(dialog.unused)))
        shows_unused = (
            arg.takes_content or command.grades or has_number or dialog.asks_on_card or dialog.rejected
        )
        reply = with_notes(reply, dialog) if shows_unused else reply
        if isinstance(arg, FilesArg):
            reply = await self._drafts.with_controls(command, dialog, reply)
        await self._replies.show_and_open(
            dialog, await self._replies.forms.for_question(command, dialog, reply, prompt, error)
        )

    def _question(
        self, command: Command, dialog: Dialog, arg: Arg, prompt: AnyText, others: list[str]
    ) -> Text:
        how = [arg.hint] if arg.hint and arg is steps.field_to_change(command, dialog) else []
        subject = row_line(dialog, arg) or _item_line(self._unasked, prompt)
        return lines(*subject, prompt, *how, *others, *_suggestion(dialog, arg))

    async def _with_subject(
        self, command: Command, dialog: Dialog, arg: Arg, question: Text, error: AnyText
    ) -> Text:
        if command.subject and command.grades and dialog.unused and not error:
            with suppress(BadValue, LmsError):
                if name := await command.subject.name(self._conversation, dialog.words):
                    question = lines(_("For {subject}", subject=name), question)
        if command.collects and not isinstance(arg, FilesArg):
            question = lines(question, *_collected(command, dialog))
        return question

    async def _with_card(
        self,
        command: Command,
        dialog: Dialog,
        question: Reply,
        arg: DecidingArg,
        choice: str,
        reason: AnyText,
    ) -> tuple[Dialog, Reply]:
        """Makes the last question the card too. A form would hide the card, and has its own button."""
        answered = steps.fill(dialog, arg, choice, {})
        is_field = arg.label and command.has_form and self._conversation.adapter.capabilities.draws_forms
        if is_field or dialog.batch or await self.next_question(command, answered):
            return dialog, question
        shown = await Cards(self._conversation, self._secrets).around(
            question, command, answered, arg, reason
        )
        if shown is None:
            return dialog, question
        card, digest = shown
        return replace(dialog, effects=digest, asks_about_effects=True), card

    async def ask_first(self, dialog: Dialog, question: Reply, error: AnyText) -> None:
        if error:
            question = replace(question, text=lines(error, question.text), refused=True)
        await self._replies.suspended.drop()
        await self._replies.show_and_open(replace(dialog, asking=""), question)

    async def ask_for_files(
        self, command: Command, dialog: Dialog, error: AnyText, *, repeats_question: bool = True
    ) -> None:
        """After a file was rejected the user decides whether the others are enough."""
        files = steps.files_arg(command)
        if files is None:
            await self._replies.refuse(error)
        elif command.collects:
            await self._advance(dialog, error)
        else:
            self._replies.forms.reject(files, None, error)
            dialog = replace(dialog, files_done=False)
            await self.ask(command, dialog, files, error, repeats_question=repeats_question)


def _awaited(arg: Arg) -> Awaited:
    if isinstance(arg, SecretArg):
        return Awaited.SECRET
    if isinstance(arg, FilesArg):
        return Awaited.FILES
    return Awaited.TEXT if arg.rest else Awaited.ANYTHING


def _suggestion(dialog: Dialog, arg: Arg) -> list[Content]:
    words = steps.suggestion_for(dialog, arg)
    return [_("Write it as they should read it. You wrote:"), quote(words)] if words else []


def _item_line(word: str, prompt: AnyText) -> list[str]:
    """Names the item with this id, unless the question does. Other words get no line."""
    if not is_item_id(word) or refers_to(str(prompt), word):
        return []
    return [_("For {subject}", subject=reference(word))]


def _collected(command: Command, dialog: Dialog) -> list[str]:
    """What the user sent before the command knows what it is for."""
    found, text, count = [], steps.text_arg(command), len(dialog.files)
    if count:
        found.append(ngettext("{count} file so far", "{count} files so far", count))
    if text is not None and text.name in dialog.words:
        found.append(got_text(dialog.words[text.name]))
    return found


def got_text(text: str) -> str:
    return _("I have your text: “{text}”.", text=shorten(text))
