"""Runs one command for several rows, such as three grades, with one card.

Each row is an ordinary dialog up to its card, and has its own request id and its own digest of effects.

The rows are separate writes, so some can fail while others are saved. The reply names those that have failed.
"""

from collections.abc import Awaitable, Sequence
from dataclasses import replace
from hashlib import sha256

from bot.core.bad_values import BadValue
from bot.core.call_options import PressTimes
from bot.core.chat_state import Batch, Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg
from bot.core.declarations.args import Arg
from bot.core.declarations.naming import UnclearName
from bot.core.dialogs.cards import Cards, Drawn
from bot.core.dialogs.dialog_replies import Advance, DialogReplies
from bot.core.dialogs.failures import Failures
from bot.core.dialogs.row_names import row_name
from bot.core.errors import LmsError
from bot.core.i18n import AnyText, _
from bot.core.messages import FileUnavailable, Reply
from bot.core.previews.effects import EffectsChanged
from bot.core.previews.score_changes import collecting_scores, with_score_changes
from bot.core.references import plain_titles
from bot.core.richtext import Content, Text, bold, join, lines
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation

ROWS_MAX = 50


class Batches:
    def __init__(
        self, conversation: ChatConversation, replies: DialogReplies, advance: Advance, failures: Failures
    ) -> None:
        self._chat = conversation
        self._replies = replies
        self._advance = advance
        self._failures = failures
        self.is_checking = False
        self.at_card: Dialog | None = None
        """The runner sets it instead of showing the card of a row."""

    async def check(self, command: Command, batch: Batch, step: Awaitable[None]) -> None:
        """Awaits a step of the open row, and goes through the others until one has a question. A row that
        needs no card runs at once."""
        self.is_checking = True
        try:
            while True:
                self.at_card, self._chat.outcome.is_last_refused = None, False
                await step
                row = self._chat.running
                if row is None or self._waits(row):
                    return
                batch = self._after(command, batch, row)
                if not batch.open_rows:
                    break
                step = self._begin(command, row, batch)
        finally:
            self.is_checking = False
        if batch.checked:
            last = steps.new_request(batch.checked[-1])
            await self._advance(replace(last, batch=batch, unused=row.unused))

    def _waits(self, row: Dialog) -> bool:
        """Whether the row waits for an answer, a sign-in or "Try again"."""
        state = self._chat.state
        is_repeatable = any(each.request_id == row.request_id for each in state.repeatable)
        return state.dialog is not None or state.session is None or is_repeatable

    def _after(self, command: Command, batch: Batch, row: Dialog) -> Batch:
        """Closes the open row. The later ones get its answers for the values in which no row differs."""
        said, *later = batch.open_rows
        words = steps.repeatable_words(command, row)
        shared = {name: word for name, word in words.items() if name not in batch.differing}
        batch = replace(batch, open_rows=tuple(each | shared for each in later))
        if self.at_card:
            return replace(batch, checked=(*batch.checked, replace(self.at_card, batch=None)))
        if self._chat.outcome.is_last_refused:
            return replace(batch, left_out=(*batch.left_out, batch.target(said)))
        return batch

    async def _begin(self, command: Command, before: Dialog, batch: Batch) -> None:
        row, words = steps.next_row(before, batch), batch.open_rows[0]
        error, again = "", None
        for arg in (arg for arg in command.args if arg.name in words):
            try:
                row = steps.fill(row, arg, await self._chat.with_ids(command, arg, words[arg.name]), {})
            except UnclearName as unclear:
                row = steps.with_name_question(row, arg, unclear.question)
            except BadValue as bad:
                row = replace(row, rejected={**row.rejected, arg.name: [words[arg.name], str(bad)]})
                error, again = error or str(bad), again or arg
        await self._advance(row, error, again, [arg for arg in command.args if arg.name in row.words])

    async def with_only_choice(self, command: Command, row: Dialog, arg: Arg, why: str) -> Dialog | None:
        """Moves a question such as "Overwrite it?" onto the common card. None if it has to be asked."""
        if not (row.batch and isinstance(arg, DecidingArg) and arg.choices) or arg.name in row.words:
            return None
        choices = await arg.choices(self._chat, steps.values(command, row, {}))
        if len(choices) != 1:
            return None
        remark = plain_titles(f"{why}\n{choices[0].label}")
        return replace(steps.fill(row, arg, choices[0].value, {}), remark=remark)

    async def finish(self, command: Command, dialog: Dialog, batch: Batch, error: AnyText) -> None:
        """Shows the card, or does what its press has confirmed."""
        if dialog.confirmed and dialog.effects == _digest(batch.checked):
            await self._run(command, dialog, batch)
            return
        # A paragraph or a file that was sent below the card is for all rows.
        added = dict(dialog.words.items() - batch.checked[-1].words.items())
        rows, is_dangerous = [], False
        texts: list[Content] = []
        for row in batch.checked:
            self._chat.running = replace(row, words=row.words | added, files=dialog.files)
            drawn = await Cards(self._chat, {}).draw(command, self._chat.running)
            rows.append(drawn.dialog)
            text = drawn.card.text if drawn.card else row_name(batch.target(row.words))
            texts.append(lines(text, row.remark) if row.remark else text)
            is_dangerous |= bool(drawn.card and drawn.card.is_dangerous)
        if batch.left_out:
            texts.append(_("Left out: {names}", names="; ".join(map(row_name, batch.left_out))))
        if dialog.confirmed:
            error = _("Something has changed meanwhile, so nothing was saved.")
        dialog = self._chat.running = replace(_with_rows(dialog, batch, rows), confirmed=False)
        card = Reply(join(texts, "\n\n"), is_dangerous=is_dangerous)
        await self._replies.show_card(command, card, Drawn(dialog, card), error)

    async def _run(self, command: Command, dialog: Dialog, batch: Batch) -> None:
        self._chat.options.shared_reads.stop()
        done: list[Reply] = []
        failed: list[tuple[Dialog, Content]] = []
        for index, row in enumerate(batch.checked):
            try:
                reply = await self._run_row(command, replace(row, timing=dialog.timing))
            except EffectsChanged:
                failed.append((row, _("It has changed since you saw the card.")))
            except (BadValue, FileUnavailable) as bad:
                failed.append((row, str(bad)))
            except LmsError as error:
                if error.code in steps.MAY_BE_SAVED:
                    rest = batch.checked[index:]
                    await self._report(command, dialog, batch, done, failed)
                    names = "; ".join(row_name(batch.target(each.words)) for each in rest)
                    self._chat.line_below = _("This concerns: {names}", names=names)
                    await self._failures.report(command, _with_rows(dialog, batch, rest), error)
                    return
                failed.append((row, lines(*error.violations.values() or [error.message])))
            else:
                if reply.refused:
                    failed.append((row, reply.text))
                else:
                    done.append(reply)
        await self._report(command, dialog, batch, done, failed)

    async def _run_row(self, command: Command, row: Dialog) -> Reply:
        self._chat.running = row
        made_at = self._replies.with_send_times(row).timing.made_at
        chat = self._chat.with_times(PressTimes(made_at, row.timing.first_sent))
        with collecting_scores() as changes:
            reply = await command.run(chat.agreed_to(row.effects or 0), steps.values(command, row, {}))
        if isinstance(reply, Reply):
            return with_score_changes(reply, changes)
        await self._chat.send(reply)
        return Reply(Text())

    async def _report(
        self,
        command: Command,
        dialog: Dialog,
        batch: Batch,
        done: Sequence[Reply],
        failed: Sequence[tuple[Dialog, Content]],
    ) -> None:
        self._chat.running = dialog
        if done:
            await self._chat.send(_joined(done))
        if not failed:
            return
        texts = [
            lines(bold(_("Not saved: {work}", work=row_name(batch.target(row.words)))), why)
            for row, why in failed
        ]
        rows = tuple(steps.repeatable_words(command, row) for row, _why in failed)
        retry = replace(steps.next_row(dialog, Batch(rows, batch.differing)), words=rows[0])
        button = repeatable.button(self._chat, _("Try again"), retry)
        await self._chat.send(Reply(join(texts, "\n\n"), ((button,),), refused=True))


def _with_rows(dialog: Dialog, batch: Batch, rows: Sequence[Dialog]) -> Dialog:
    batch = replace(batch, checked=tuple(rows))
    return replace(dialog, words=rows[-1].words, batch=batch, effects=_digest(rows))


def _digest(rows: Sequence[Dialog]) -> int:
    """The card's button carries it, so that an earlier version of the card confirms nothing."""
    shown = [(row.request_id, sorted(row.words.items()), row.effects, len(row.files)) for row in rows]
    return int.from_bytes(sha256(ascii(shown).encode()).digest()[:8])


def _joined(replies: Sequence[Reply]) -> Reply:
    """Keeps only the buttons that all replies have, because a label does not name its row."""
    calls = [{button.data for row in reply.buttons for button in row} for reply in replies]
    common = set.intersection(*calls)
    return Reply(
        join((reply.text for reply in replies), "\n\n"),
        replies[-1].buttons,
        tuple(file for reply in replies for file in reply.files),
        saved=any(reply.saved for reply in replies),
        entry=max(reply.entry for reply in replies),
        proofs=tuple(proof for reply in replies for proof in reply.proofs),
        transient=any(reply.transient for reply in replies),
    ).keeping_buttons(lambda button: button.data in common)
