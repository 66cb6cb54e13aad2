"""Lets a correction take the place of a saved change: "wrong Chen, I meant Wei".

One card shows the undo and the new write. They are two writes, and the undo comes first, because they may
concern the same values. If either fails, a button offers what is missing.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import Batch, Dialog, Replaced
from bot.core.command import Command
from bot.core.declarations.arg_kinds import VersionOption
from bot.core.declarations.confirmation import PREPARED
from bot.core.dialogs.cards import Cards
from bot.core.dialogs.dialog_replies import Advance, DialogReplies
from bot.core.errors import LmsError
from bot.core.i18n import N_, _
from bot.core.messages import UNDO
from bot.core.previews.effects import Preview
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation

IS_NEW = N_("Your last request is saved already. This is a new one.")


class Replacements:
    def __init__(self, conversation: ChatConversation, replies: DialogReplies, advance: Advance) -> None:
        self._chat = conversation
        self._replies = replies
        self._advance = advance

    async def with_undoing(self, command: Command, dialog: Dialog, replaced: Replaced) -> Dialog:
        """Notes what the card has to say. Raises LmsError if the nodes do not answer."""
        if steps.overwrites(command, replaced.rows, steps.rows_of(command, dialog)):
            return replace(dialog, replaces=replace(replaced, undoing=""))
        undo = self._chat.running = _undo(dialog, replaced)
        cards = Cards(self._chat, {})
        try:
            preview = Preview.sum_of((await cards.draw(self._chat.registry.commands[UNDO], undo)).previews)
        except LmsError as error:
            if error.code in steps.MAY_BE_SAVED:
                raise
            self._chat.line_below = self._chat.line_below or f"{error.message} {IS_NEW}"
            return replace(dialog, replaces=None)
        finally:
            self._chat.running = dialog
        shown = replace(replaced, undoing=cards.about_undo(preview), effects=preview.safe_digest)
        return replace(dialog, replaces=shown)

    async def run(self, command: Command, dialog: Dialog, replaced: Replaced) -> None:
        """Raises BadValue and LmsError before the undo, if the new write would be refused."""
        chat, new = self._chat, replace(dialog, replaces=None)
        current = await self._redrawn(command, dialog)
        if replaced.change in chat.state.changes:
            await self._advance(replace(_undo(dialog, replaced), confirmed=True, effects=replaced.effects))
        if replaced.change in chat.state.changes:
            again = replace(steps.new_request(new), confirmed=False)
            await self._offer(_("Your correction is not saved yet."), _("Continue"), again)
            return
        if (current.words, current.effects) == (new.words, new.effects) and not new.batch:
            # The user has agreed to the undo, so what that alters in the new write needs no further card.
            new = await self._after_undo(command, new)
        elif new.batch and await self._has_outdated_row(command, new.batch):
            new = _anew(command, new, steps.rows_of(command, new))
        await self._advance(new)
        if chat.outcome.is_last_refused:
            first = _anew(command, new, replaced.rows)
            await self._offer(_("Your earlier change is undone."), _("Make it again"), first)

    async def _redrawn(self, command: Command, dialog: Dialog) -> Dialog:
        """Returns the dialog with the input and the effects that its card would have now."""
        self._chat.running = dialog
        return (await Cards(self._chat, {}).draw(command, dialog)).dialog

    async def _after_undo(self, command: Command, dialog: Dialog) -> Dialog:
        """The undo may have removed what the user has agreed to overwrite."""
        versions = {arg.name for arg in command.args if isinstance(arg, VersionOption)}
        unseen = {name: word for name, word in dialog.words.items() if name not in versions}
        for each in replace(dialog, words=unseen), dialog:
            self._chat.running = each
            with suppress(BadValue, LmsError):
                drawn = await Cards(self._chat, {}).draw(command, each)
                if not drawn.rejected:
                    return drawn.dialog
        return dialog

    async def _has_outdated_row(self, command: Command, batch: Batch) -> bool:
        """The undo has also taken back the rows that stay. They would be refused, so they need a new card."""
        for row in batch.checked:
            self._chat.running = row
            drawn = await Cards(self._chat, {}).draw(command, row)
            if drawn.rejected or drawn.dialog.effects != row.effects:
                return True
        return False

    async def _offer(self, text: str, label: str, dialog: Dialog) -> None:
        self._chat.running = None
        await self._replies.refuse(text, repeatable.button(self._chat, label, dialog))


def _anew(command: Command, dialog: Dialog, rows: Sequence[Mapping[str, str]]) -> Dialog:
    first = replace(steps.next_row(dialog, None), words=dict(rows[0]), unused=())
    return steps.with_rows(command, first, rows)


def _undo(dialog: Dialog, replaced: Replaced) -> Dialog:
    words = {"change": replaced.change.key, PREPARED: " ".join(replaced.change.undo_ids)}
    return replace(steps.instead_of(dialog, UNDO, words), intent="", files=())
