"""Shows a dialog's questions, cards and refusals, and keeps the dialog that waits for an answer."""

import time
from collections.abc import AsyncIterator, Sequence
from dataclasses import replace
from typing import Protocol

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import AMEND, AmendableConfirmation
from bot.core.dialogs.access import asks_secret
from bot.core.dialogs.cards import Drawn, Refusal
from bot.core.dialogs.forms import Forms, has_form
from bot.core.dialogs.suspended_dialog import SuspendedDialog
from bot.core.dialogs.unused_words import not_acted_on, unused_line
from bot.core.drafts.draft_versions import delete_button, with_version
from bot.core.drafts.drafts import DRAFTS_MAX, Drafts, item_of, removal_buttons
from bot.core.drafts.drafts import LIFETIME_SECONDS as DRAFT_SECONDS
from bot.core.i18n import N_, AnyText, _
from bot.core.memory.known_passwords import COMPARE_SECONDS
from bot.core.messages import Button, Reply, StreamedReply, Subject
from bot.core.phrases import shorten
from bot.core.previews.effects import Preview, with_digest
from bot.core.richtext import Text, lines, plain
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

_STORED = N_("Saved as a draft. It counts only when you hand it in.")
_NOT_STORED = N_(
    "The course servers could not store all of your drafts yet. Keep your own copy until you have a receipt."
)


class Advance(Protocol):
    """Takes a dialog to its next question, its card or its end. See DialogRunner.advance."""

    async def __call__(
        self,
        dialog: Dialog,
        error: AnyText = "",
        arg: Arg | None = None,
        given: Sequence[Arg] = (),
        *,
        refusal: Refusal | None = None,
    ) -> None: ...


class DialogReplies:
    """The part of DialogRunner that writes to the chat. It does not decide which step comes next."""

    def __init__(self, conversation: ChatConversation, secrets: dict[str, str], now: float) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._now = now
        self._started = time.monotonic()
        self._waiting_since = time.monotonic() - conversation.incoming.delay.upload_seconds
        self._drafts = Drafts(conversation)
        self.forms = Forms(conversation)
        self.suspended = SuspendedDialog(conversation, secrets)
        self.offers: Sequence[Button] = ()
        """The other meanings of a plain message. They are shown below whatever its command replies."""

    async def send(self, text: AnyText, *buttons: Button, refused: bool = False) -> None:
        rows = tuple((button.as_choice,) for button in buttons)
        reply = Reply(plain(text), rows, refused=refused)
        if self._conversation.running is None:
            await self._conversation.send(self._with_offers(reply) if refused else reply)
        else:
            await self._show(self._conversation.running, reply)

    async def refuse(self, text: AnyText, *buttons: Button) -> None:
        await self.send(text, *buttons, refused=True)

    async def refuse_input(self, command: Command, dialog: Dialog, text: AnyText, *buttons: Button) -> None:
        """For a refusal that other values may avoid."""
        reply = Reply(plain(text), tuple((button,) for button in buttons), refused=True)
        await self._show(dialog, await self.forms.for_refusal(command, dialog, reply))

    async def refuse_press(self, text: AnyText) -> None:
        """The pressed button no longer works."""
        await self._conversation.send(Reply(plain(text), refused=True, notice=True))

    async def show_card(self, command: Command, card: Reply, drawn: Drawn, error: AnyText) -> None:
        dialog, state = drawn.dialog, self._conversation.state
        if any(report.notifies for preview in drawn.previews for report in preview.reports):
            later = state.later[1:] if state.later and state.later[0].only_notifies else state.later
            self._conversation.state = replace(state, later=later)
        confirm = Button(str(drawn.label or _("Confirm")), f"confirm:{steps.tag(dialog)}")
        is_dangerous = card.is_dangerous or (command.confirm and command.confirm.is_dangerous)
        confirm = confirm.dangerous if is_dangerous else confirm.primary
        answers = (
            with_digest(with_version(confirm, dialog), dialog.effects or 0),
            with_version(Button(_("Cancel"), f"cancel:{steps.tag(dialog)}"), dialog),
        )
        if drawn.with_secret:
            answers = _answers_about_secret(dialog, drawn.with_secret)
        removals = removal_buttons(command, dialog) if command.collects else ()
        removals = tuple(with_version(each, dialog) for each in removals)
        card = card.changing_buttons(lambda button: _with_tag(button, dialog))
        amends_by_buttons = isinstance(command.confirm, AmendableConfirmation) and command.confirm.by_buttons
        comes_first = amends_by_buttons or card.has_other_ways_to_confirm or drawn.with_secret
        rows = (answers, *card.buttons) if comes_first else (*card.buttons, answers)
        rows += (removals,) if removals else ()
        await self.suspended.drop()
        card = with_notes(card, replace(dialog, asking=""))
        if dialog.resumed:
            card = card.with_line(_("This is your earlier draft. What you send now is added to it."))
        if error:
            card = replace(card, text=lines(error, card.text), refused=True)
        if error or dialog.asking:
            # The user has not seen this card yet.
            card = replace(card, brief=None)
        card = await self.forms.for_card(command, dialog, card)
        card = await self._drafts.with_controls(command, dialog, replace(card, buttons=rows))
        await self.show_and_open(replace(dialog, asking="").with_shown(refusals=0), card)

    def drop_later(self) -> list[str]:
        """Further requests of a message fall with the one before. Returns the line that says so."""
        state = self._conversation.state
        self._conversation.state = replace(state, later=())
        return not_acted_on([each.part for each in state.later])

    async def show_and_open(self, dialog: Dialog, reply: Reply) -> None:
        """Shows a question or a card. That acknowledges the parts of a draft, so they are stored first."""
        for later in self._conversation.state.later:
            reply = reply.with_line(_("After this comes: “{words}”", words=shorten(later.part)))
        if dialog.origin and (sources := steps.source_messages(dialog)):
            incoming = self._conversation.incoming
            if incoming.message and incoming.message in sources:
                dialog = replace(dialog, last_input=steps.input_id(incoming))
            await self._report_deleted_draft(dialog)
            self.set_open(dialog)
            if not await self._conversation.store_drafts():
                reply = replace(reply, brief=None).with_line(str(_NOT_STORED))
            elif self._conversation.has_history and not dialog.asking and dialog in self._drafts:
                reply = replace(reply, brief=None).with_line(str(_STORED))
            dialog = self._conversation.state.dialog or dialog
        reply = replace(reply, is_step=not dialog.origin)  # Drafts.show places the card of a draft
        self.set_open(await self._show(self.forms.noted_in(dialog, reply), reply))

    async def show_kept_draft(self, command: Command, draft: Dialog, *notes: str) -> None:
        """Says that the draft of a cancelled dialog stays, and offers to continue or delete it."""
        is_stored = await self._conversation.store_drafts()
        items = tuple(item_of(command, draft).values())
        resume = Button(_("Continue"), ":".join([command.name, *items]), subject=Subject(items))
        buttons = (resume.primary, delete_button(_("Delete the draft"), draft))
        await self._show(draft, Reply(lines(str(_STORED if is_stored else _NOT_STORED), *notes), (buttons,)))

    async def _show(self, dialog: Dialog, reply: Reply) -> Dialog:
        """A draft has one message. Returns the dialog with the id of its card."""
        reply, earlier_card = self._with_offers(reply), dialog.shown.card
        if dialog.origin:
            dialog = await self._drafts.show(dialog, reply)
        else:
            chat, incoming = self._conversation, self._conversation.incoming
            # In a page, the fields of an amended card keep their content.
            stays = chat.has_history and incoming.press.startswith(f"{AMEND}:")
            messages = await (chat.send_in_place(reply, incoming.pressed_on) if stays else chat.send(reply))
            is_card = messages and (reply.buttons or has_form(reply))
            dialog = dialog.with_shown(card=messages[-1] if is_card else "", below=0)
        is_edited = dialog.shown.card and dialog.shown.card == earlier_card
        if not (is_edited and self._conversation.adapter.capabilities.edits):  # else it has not moved down
            dialog = dialog.with_shown(pushed_at=0.0)
        since, self._waiting_since = self._waiting_since, time.monotonic()
        return dialog.with_shown(waited=dialog.shown.waited + int(self._waiting_since - since))

    def _with_offers(self, reply: Reply) -> Reply:
        labels = {button.label for row in reply.buttons for button in row}
        rows = ((offer.as_choice,) for offer in self.offers if offer.label not in labels)
        return replace(reply, buttons=(*reply.buttons, *rows))

    def _stream_with_offers(self, reply: StreamedReply) -> StreamedReply:
        async def pieces() -> AsyncIterator[Text]:
            async for piece in reply.pieces:
                yield piece
            offering.final = self._with_offers(reply.final)

        offering = StreamedReply(pieces())
        return offering

    async def _report_deleted_draft(self, new: Dialog) -> None:
        if (draft := self._drafts.replaced_by(new)) is None:
            return
        item = item_of(self._registry.commands[draft.command], draft)
        deleted = _(
            "I keep {count} drafts. Your oldest one was deleted: {draft}",
            count=DRAFTS_MAX,
            draft=" ".join([f"/{draft.command}", *item.values()]),
        )
        await self._conversation.send_in_place(Reply(plain(deleted)), "")

    def with_send_times(self, dialog: Dialog) -> Dialog:
        if dialog.timing.first_sent:
            return dialog
        pressed_at = min(self._now, self._conversation.incoming.sent_at or self._now)
        made_at = max(pressed_at - dialog.shown.waited, min(pressed_at, steps.sent_at(dialog)))
        made_at = min(made_at, steps.first_confirmed_at(dialog) or made_at)
        return dialog.with_timing(first_sent=self._now, made_at=dialog.timing.made_at or made_at)

    def expect_secrets(self, seconds: float) -> None:
        """Sets how long a plain line may be a late answer to a question for a password."""
        until = self._now + seconds if seconds else 0.0
        self._conversation.state = replace(self._conversation.state, secrets_until=until)

    def _note_sign_in(self, command: Command) -> None:
        if asks_secret(command):
            until = self._now + COMPARE_SECONDS
            self._conversation.state = replace(self._conversation.state, sign_in_until=until)

    def set_open(self, dialog: Dialog | None) -> None:
        """Make `dialog` the open one."""
        if dialog is not None:
            seconds = DRAFT_SECONDS if dialog.origin else steps.LIFETIME_SECONDS
            # Preparing a card can take minutes, in which nobody could read it.
            worked = 0 if dialog.origin else int(time.monotonic() - self._started) // 60 * 60
            dialog = replace(dialog, expires_at=self._now + worked + seconds)
            self._drafts.keep(dialog)
            self._conversation.notified_at = 0.0
            self._note_sign_in(self._registry.commands[dialog.command])
        self._conversation.state = replace(self._conversation.state, dialog=dialog)


def _answers_about_secret(dialog: Dialog, preview: Preview) -> tuple[Button, Button]:
    """Only the second button has the digest that agrees to the secret. So neither a typed "yes" nor a script
    that confirms each card gives it away."""
    is_attached = any(each.is_attachment for each in preview.doubtful_files)
    label = _("Send anyway") if is_attached else _("Publish anyway")
    anyway = Button(label, f"anyway:{steps.tag(dialog)}").dangerous
    return (
        with_version(Button(_("Keep it private"), f"cancel:{steps.tag(dialog)}").primary, dialog),
        with_digest(with_version(anyway, dialog), preview.digest_anyway),
    )


def with_notes(reply: Reply, dialog: Dialog) -> Reply:
    """Adds the change that the dialog undoes, and the words that it has not used."""
    if dialog.replaces and dialog.replaces.undoing and (dialog.asks_on_card or not dialog.asking):
        reply = replace(reply, brief=None).with_line(dialog.replaces.undoing)
    return reply.with_line(unused_line(dialog.unused)) if dialog.unused else reply


def _with_tag(button: Button, dialog: Dialog) -> Button:
    kind, _no_tag, line = button.data.partition("::")
    return replace(button, data=f"{AMEND}:{steps.tag(dialog)}:{line}") if kind == AMEND else button
