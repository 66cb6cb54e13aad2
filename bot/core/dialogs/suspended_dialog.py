"""The open dialog while another command runs."""

from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.core.dialogs.recipient_names import name_of
from bot.core.drafts.drafts import Drafts
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.richtext import plain
from bot.core.sentences import CommandName
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.dialog_steps import FOLLOW_UP, awaited_text, without_card


class SuspendedDialog:
    """It ends if it waits for a free text, or if the other command asks for input. A button reopens it."""

    def __init__(self, conversation: ChatConversation, secrets: dict[str, str]) -> None:
        self._conversation = conversation
        self._secrets = secrets
        self._suspended_secrets: dict[str, str] = {}
        self.dialog: Dialog | None = None

    def suspend(self) -> None:
        state = self._conversation.state
        if state.dialog is None:
            return
        self.dialog, self._suspended_secrets = state.dialog, dict(self._secrets)
        self._conversation.state = replace(state, dialog=None)
        self._secrets.clear()

    async def drop(self) -> None:
        if self.dialog is not None:
            dropped, self.dialog = self.dialog, None
            await self._report_dropped(dropped)

    async def end_free_text(self) -> None:
        """A later question for the tutor must not become that text. A page names the recipient instead."""
        chat, dialog = self._conversation, self.dialog
        if dialog is None or not chat.signed_in or chat.incoming.draws_blocks:
            return
        command = chat.registry.commands[dialog.command]
        if awaited_text(command, dialog):
            self.dialog = None
            text = _(
                "Stopped: {recipient}. Nothing was saved.",
                recipient=await name_of(chat, command, dialog.words),
            )
            await chat.send(Reply(plain(text), ((repeatable.button(chat, _("Continue"), dialog),),)))

    async def resume(self) -> None:
        """The other command may have ended the session."""
        if self.dialog is None:
            return
        state = self._conversation.state
        if state.session is not None or not self.dialog.username:
            self._conversation.state = replace(state, dialog=self.dialog)
            self._secrets.update(self._suspended_secrets)
        elif state.waiting is None:
            await self.drop()
        else:
            # Only one dialog can wait for its user. This one may contain files.
            self._conversation.state = replace(state, waiting=self.dialog)
            if not self._conversation.registry.commands[state.waiting.command].aside:
                await self._report_dropped(state.waiting)
        self.dialog = None

    async def _report_dropped(self, dialog: Dialog) -> None:
        chat = self._conversation
        if dialog in Drafts(chat):
            return
        text = _("Cancelled {command}. Nothing was saved.", command=CommandName(f"/{dialog.command}"))
        reply = Reply(plain(text), is_about_earlier=True)
        has_input = dialog.words or dialog.files or dialog.unclear or dialog.rejected or dialog.periods
        if has_input and chat.signed_in and dialog.username == chat.username:
            # With an intent it saves nothing without a card, and is deleted after a day.
            kept = replace(without_card(dialog), intent=dialog.intent or FOLLOW_UP, confirmed=False)
            way_back = repeatable.button(chat, _("Go back to it"), kept)
            reply = replace(reply, buttons=((way_back,),))
        await chat.send(reply)
