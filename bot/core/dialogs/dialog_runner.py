"""Decides the next step of a dialog, which is a question, the card or the command itself, and takes it."""

from collections.abc import Sequence
from dataclasses import replace

from bot.core.bad_values import BadFiles, BadValue
from bot.core.call_options import PressTimes
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg, PasswordArg, SecretArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import PREPARED
from bot.core.declarations.naming import UnclearName
from bot.core.declarations.roles import STAFF
from bot.core.dialogs import unknown_options
from bot.core.dialogs.access import signs_in, wrong_role
from bot.core.dialogs.asking import Asking, got_text
from bot.core.dialogs.batches import ROWS_MAX, Batches
from bot.core.dialogs.cards import Cards, Drawn, Refusal
from bot.core.dialogs.dialog_replies import DialogReplies
from bot.core.dialogs.failures import Failures, log_reference
from bot.core.dialogs.questions import Questions, keep_part
from bot.core.dialogs.replacements import Replacements
from bot.core.dialogs.unfinished_rows import gap_in
from bot.core.dialogs.unused_words import not_acted_on
from bot.core.dialogs.value_checks import ValueChecks
from bot.core.drafts import draft_questions
from bot.core.drafts.drafts import item_of
from bot.core.errors import LmsError
from bot.core.i18n import N_, AnyText, _
from bot.core.messages import FileUnavailable, Reply
from bot.core.parsing.vocabulary import confirms
from bot.core.previews.effects import Consent, EffectsChanged, digest_in
from bot.core.previews.score_changes import collecting_scores, with_score_changes
from bot.core.richtext import lines, plain
from bot.core.sentences import CommandName, joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn import form_rows, repeatable
from bot.core.turn.conversation import ChatConversation, with_term
from bot.core.turn.dialog_dates import in_chat_zone
from protos.shared.logs import Logger

log = Logger(__name__)

_FORMATTED_PASSWORD = N_(
    "That password has formatting, so I read it with the characters that Telegram hides: ** around bold, __ "
    "around italics, || around a spoiler, ~~ around strikethrough and ` around code."
)


class DialogRunner(DialogReplies):
    def __init__(self, conversation: ChatConversation, secrets: dict[str, str], now: float) -> None:
        super().__init__(conversation, secrets, now)
        self._secrets = secrets
        self._questions = Questions(conversation, secrets)
        self.asking = Asking(conversation, self, self.advance, secrets, now)
        self.checks = ValueChecks(conversation, self.forms, secrets)
        self.failures = Failures(conversation, self, self.advance, self.asking, secrets, now)
        self._batches = Batches(conversation, self, self.advance, self.failures)
        self._replacements = Replacements(conversation, self, self.advance)
        self.reports_bad_values = True
        """Whether a BadValue that ends the command is shown to the user. Otherwise it is raised."""
        self._without_card = ""
        """The request id of the dialog that counts as confirmed because it has no card."""

    async def cancel(self, dialog: Dialog) -> None:
        """Ends the dialog. A saved draft stays."""
        if self._is_saved_draft(dialog):
            await self.show_kept_draft(self._registry.commands[dialog.command], dialog, *self._close(dialog))
        else:
            await self.discard(dialog)

    def _is_saved_draft(self, dialog: Dialog) -> bool:
        """New files whose assignment is still being asked for may be no work at all."""
        command = self._registry.commands[dialog.command]
        return dialog in self._drafts and bool(item_of(command, dialog) or dialog.resumed)

    async def discard(self, dialog: Dialog) -> None:
        """Ends the dialog, and deletes its draft."""
        command = self._registry.commands[dialog.command]
        is_saved, has_other = self._is_saved_draft(dialog), self._drafts.to_ask_about(command, dialog)
        self._drafts.discard(dialog)
        texts = [dialog.words[arg.name] for arg in command.args if arg.rest and dialog.words.get(arg.name)]
        self._conversation.state = self._conversation.state.without_offers(
            lambda offer: any(text in word for text in texts for word in offer.words.values())
        )
        state = self._conversation.state
        retries = [each for each in state.repeatable if each.origin and each.origin == dialog.origin]
        others = tuple(each for each in state.repeatable if each not in retries)
        self._conversation.state = replace(state, repeatable=others)
        if any(each.confirmed for each in retries):
            result = _("Deleted the draft. To see whether it was handed in before, open /submissions.")
        elif has_other:
            result = _("Discarded the new part.")
        elif is_saved:
            result = _("Deleted the draft.")
        else:
            result = _("Cancelled {command}. Nothing was saved.", command=CommandName(f"/{dialog.command}"))
        await self._show(dialog, Reply(lines(result, *self._close(dialog))))

    def _close(self, dialog: Dialog) -> list[str]:
        """Closes only this dialog: another one can wait behind a /login. Returns the line about the further
        requests that end with it."""
        self.expect_secrets(0.0)
        state = self._conversation.state
        is_first = state.dialog == dialog if state.waiting is None else state.waiting == dialog
        if state.dialog == dialog:
            self._conversation.state = replace(state, dialog=None)
        elif state.waiting == dialog:
            self._conversation.state = replace(state, waiting=None)
        return self.drop_later() if is_first else []

    async def advance(
        self,
        dialog: Dialog,
        error: AnyText = "",
        arg: Arg | None = None,
        given: Sequence[Arg] = (),
        *,
        refusal: Refusal | None = None,
    ) -> None:
        """Continue until the next question, the card, or the end of the command.

        `error` is shown first, and `arg` is asked for again. `given` are the arguments that were just filled.
        """
        command, batch = self._registry.commands[dialog.command], dialog.batch
        if batch and len(batch.open_rows) > ROWS_MAX:
            await self.refuse(
                _("I can do at most {count} of these at once. Please name fewer.", count=ROWS_MAX)
            )
        elif batch and batch.open_rows and not self._batches.is_checking:
            await self._batches.check(command, batch, self._advance(dialog, error, arg, given, refusal))
        else:
            await self._advance(dialog, error, arg, given, refusal)

    async def _advance(
        self, dialog: Dialog, error: AnyText, arg: Arg | None, given: Sequence[Arg], refusal: Refusal | None
    ) -> None:
        command = self._registry.commands[dialog.command]
        dialog = steps.with_time(in_chat_zone(self._registry, dialog), self._conversation.incoming)
        self._conversation.running = dialog
        self.set_open(None)
        self._drafts.update(dialog)
        self.forms.reject(arg, None, error)
        try:
            dialog, error, arg = await self.checks.without_rejected(command, dialog, given, error, arg)
            incoming, roles = self._conversation.incoming, self._conversation.roles
            typed = () if incoming.text and incoming.pressed_on else given  # a field has no room for options
            doubtful = (*dialog.doubtful, *unknown_options.find(command, dialog, typed, incoming.text, roles))
            if doubtful:
                dialog = replace(dialog, doubtful=doubtful)
                await self.asking.ask_first(dialog, unknown_options.question(command, dialog), error)
                return
            dialog, left_out = await self._drafts.continue_earlier(command, dialog, self._now)
            error = error or left_out
            self._conversation.running = dialog
            self._drafts.update(dialog)
            if other := self._drafts.to_ask_about(command, dialog):
                question = draft_questions.whether_to_join(command, dialog, other)
                await self.asking.ask_first(replace(dialog, confirmed=False), question, error)
                return
            await self._next_step(dialog, error, arg, given, refusal)
        except BadFiles as bad:
            await self.asking.ask_for_files(command, steps.without_files(dialog), str(bad))
        except FileUnavailable as lost:
            # The other files are kept.
            repeatable.forget_kept_file(self._conversation, lost.file)
            await self.asking.ask_for_files(command, steps.without_file(dialog, lost.file), str(lost))
        except BadValue as bad:
            if not self.reports_bad_values:
                raise
            await self.refuse_input(command, dialog, joined((error, bad), "\n"))
        except LmsError as failure:
            await self.failures.report(command, dialog, failure)
        except Exception:
            # A bug in a command must not end the bot.
            log.exception(f"/{command.name} failed (ref {log_reference(dialog)})")
            await self.failures.report_bug(dialog)

    async def _next_step(
        self, dialog: Dialog, error: AnyText, arg: Arg | None, given: Sequence[Arg], refusal: Refusal | None
    ) -> None:
        command = self._registry.commands[dialog.command]
        if dialog.replaces and not dialog.confirmed:
            dialog = await self._replacements.with_undoing(command, dialog, dialog.replaces)
        elif dialog.replaces and dialog.replaces.undoing:
            await self._replacements.run(command, dialog, dialog.replaces)
            return
        if dialog.batch and not dialog.batch.open_rows:
            await self._batches.finish(command, dialog, dialog.batch, error)
            return
        arg = await self.asking.next_question(command, dialog, arg)
        arg, error = (arg, error) if arg or error else self.forms.next_rejected(command, dialog)
        if arg is not None:
            await self.asking.ask(command, dialog, arg, error, given)
        elif refusal or (_has_card(command, dialog) and not dialog.confirmed):
            await self._confirm(command, dialog, error, refusal)
        elif error:
            await self.asking.ask_for_files(command, dialog, error)
        else:
            await self._run(command, dialog)

    async def show_again(self, dialog: Dialog, why: str) -> None:
        """Shows the open card below the reason. The command does not run, but a hand-in keeps its time."""
        command = self._registry.commands[dialog.command]
        if dialog.asking and dialog.on_yes:
            await self.advance(dialog.with_shown(refusals=0), why, command.arg(dialog.asking))
            return
        dialog = self._with_press(dialog) if self._is_confirmation(command) else dialog
        # An earlier release has listed the scores, and had no other card for grades.
        is_listed = not _has_card(command, dialog) or (command.grades and not dialog.intent)
        await self.advance(replace(dialog, asks_about_effects=True) if is_listed else dialog, why)

    def _is_confirmation(self, command: Command) -> bool:
        incoming = self._conversation.incoming
        return incoming.press.startswith("confirm:") or confirms(incoming.text.strip(), command)

    def _with_press(self, dialog: Dialog) -> Dialog:
        is_first = dialog.origin and not dialog.timing.pressed_at
        return (
            dialog.with_timing(pressed_at=self.with_send_times(dialog).timing.made_at) if is_first else dialog
        )

    async def show_other_version(self, draft: Dialog) -> None:
        """For a decision about a version of the draft that is not the current one."""
        why = _("Not handed in yet: your draft may differ from what you saw. Check it, and press again now.")
        await self.show_again(replace(draft, confirmed=False), why)

    async def answer(self, dialog: Dialog, arg: Arg, word: str) -> None:
        """Fill `arg` and continue, or ask for it again."""
        command = self._registry.commands[dialog.command]
        if isinstance(arg, SecretArg):
            # If it is rejected, the user may type another one at any time.
            self.expect_secrets(steps.LIFETIME_SECONDS)
            self._note_sign_in(command)
            steps.keep_unformatted(arg, self._conversation.incoming, self._secrets)
            if self._conversation.incoming.unformatted and not signs_in(command):
                await self.send(_FORMATTED_PASSWORD)
        try:
            gap = await gap_in(self._conversation, command, dialog, arg)
            word = gap.filled_with(word) if gap else word
            meant, word = await self._questions.resolve(command, dialog, arg, form_rows.as_typed(arg, word))
            part = await self._questions.part(command, dialog, meant)
            value, text = (word, "") if part is None else keep_part(part, meant, word)
            if part is not None:
                value = await self._conversation.with_ids(command, meant, value)
            value = steps.with_indentation(command, meant, value, self._conversation.incoming)
            message = self._conversation.incoming.message
            if command.collects and meant is not arg:
                filled = steps.append_paragraph(dialog, meant, value, message)
            else:
                filled = steps.fill(dialog, meant, value, self._secrets, message)
            if text and (text_arg := steps.text_arg(command)) is not None:
                filled = steps.append_paragraph(filled, text_arg, text, message)
        except UnclearName as unclear:
            self.forms.reject(arg, word, unclear.question.text)
            await self.advance(steps.with_name_question(dialog, arg, unclear.question))
        except BadValue as bad:
            self.forms.reject(arg, word, str(bad))
            await self.advance(dialog, str(bad), arg)
        except LmsError as failure:
            self.set_open(None)
            await self.failures.report(command, dialog, failure)
        else:
            if meant is not arg and not command.collects:
                await self.send(got_text(word))
            if dialog.asks_on_card:
                filled = self._decided(filled, is_answer=meant is arg)
            await self.advance(filled, given=(meant,))

    def _decided(self, dialog: Dialog, *, is_answer: bool) -> Dialog:
        """Several choices need a press, because a typed "no" could also be meant for the card."""
        incoming = self._conversation.incoming
        dialog = replace(dialog, asks_about_effects=False)
        if not is_answer or incoming.files or not (incoming.press or dialog.on_yes):
            return replace(dialog, effects=None)
        effects = digest_in(incoming.press) if incoming.press else dialog.effects
        return replace(dialog, confirmed=True, effects=effects)

    def _question_before(self, command: Command, drawn: Drawn) -> Arg | None:
        """Returns the argument that the command would ask for after its card."""
        arg = command.arg(min(drawn.rejected.violations)) if drawn.rejected else None
        # A rehearsal reads no files, so with files it may reject an argument that the command would accept.
        is_certain = isinstance(arg, DecidingArg) or not drawn.dialog.files
        return arg if arg and arg.is_word and is_certain else None

    async def _confirm(
        self, command: Command, dialog: Dialog, error: AnyText, refusal: Refusal | None
    ) -> None:
        saved = [each for each in self._conversation.state.repeatable if each.request_id == dialog.request_id]
        if saved and not dialog.origin:
            # The bot stopped while it ran the command, and the message was delivered again.
            await self.advance(saved[0], error)
            return
        dialog = steps.with_card_time(dialog, self._now) if dialog.origin else dialog
        made_at = dialog.timing.made_at or steps.first_confirmed_at(dialog)
        times = PressTimes(made_at, work=steps.work_times(dialog))
        cards = Cards(self._conversation.with_times(times), self._secrets)
        drawn = await cards.draw(command, dialog, refusal)
        if dialog.timing.pressed_at and not refusal:
            drawn = await cards.keep_time(command, drawn, is_pressed=self._is_confirmation(command))
        elif dialog.timing.pressed_at and sum(file.photo for file in dialog.files) > 1:
            # The refusal has noted only the PDF with all photos.
            kept = await cards.keep_time(command, drawn, is_pressed=True)
            drawn = replace(drawn, dialog=drawn.dialog.with_timing(refused=kept.dialog.timing.refused))
        if drawn.rejected and (arg := self._question_before(command, drawn)):
            await self._ask_before_card(command, dialog, arg, error, drawn.rejected.message)
        elif dialog.batch and drawn.card is not None:
            self._batches.at_card = drawn.dialog
        elif not (error or refusal) and await self._has_form_confirmed(command, drawn):
            await self.advance(replace(drawn.dialog, confirmed=True))
        elif drawn.card is not None:
            await self.show_card(command, drawn.card, drawn, error)
        elif self._conversation.incoming.absence:
            # Nobody has confirmed the earlier card. Its buttons work again.
            self.set_open(dialog)
        else:
            dialog = replace(drawn.dialog, confirmed=True, replaces=None)
            if PREPARED in dialog.words:
                repeatable.save(self._conversation, self.with_send_times(dialog))
            self._without_card = dialog.request_id
            await self.advance(dialog, error or (refusal.why if refusal else ""))

    async def _has_form_confirmed(self, command: Command, drawn: Drawn) -> bool:
        if self._conversation.incoming.form is None or drawn.dialog.replaces:
            return False
        return drawn.only_repeats_form or (
            drawn.is_harmless and await self.forms.shows_stored_values(command, drawn.dialog)
        )

    async def _ask_before_card(
        self, command: Command, dialog: Dialog, arg: Arg, error: AnyText, rejection: AnyText
    ) -> None:
        why = joined((error, rejection), "\n")
        if decided := await self._batches.with_only_choice(command, dialog, arg, why):
            await self.advance(decided)
            return
        self.forms.reject(arg, dialog.words.get(arg.name), why)
        is_error = bool(error) or not isinstance(arg, DecidingArg)
        await self.asking.ask(
            command, steps.ask_again(dialog.with_shown(refusals=0), arg), arg, why, refused=is_error
        )

    async def _run(self, command: Command, dialog: Dialog) -> None:
        values = steps.values(command, dialog, self._secrets)
        was_signed_in = self._conversation.state.session is not None
        self._drafts.keep(self.with_send_times(dialog))
        self._conversation.options.shared_reads.stop()
        is_staff = bool(self._conversation.roles & STAFF)
        consent = Consent(
            dialog.effects, keeps_scores=is_staff, refused_request=steps.refused_request(dialog)
        )
        made_at = self.with_send_times(dialog).timing.made_at
        chat = self._conversation.with_times(
            PressTimes(made_at, dialog.timing.first_sent, steps.work_times(dialog))
        )
        try:
            with collecting_scores() as changes:
                reply = await command.run(chat.with_consent(consent), values)
        except EffectsChanged as changed:
            await self.advance(
                steps.after_refusal(self._with_press(dialog)),
                refusal=Refusal(changed.preview, prepared=dialog.words.get(PREPARED)),
            )
            return
        except LmsError as failure:
            await self.failures.report(command, self._with_noted_time(dialog, consent), failure)
            return
        # Without the user's name: the log must not reveal who asked a question.
        log.info(f"/{command.name} done (ref {log_reference(dialog)})")
        if self._secrets:
            self.expect_secrets(0.0)
        for arg in command.args:
            if isinstance(arg, PasswordArg) and (password := self._secrets.get(arg.name)):
                self._conversation.host.passwords.add(self._conversation.incoming.chat, password)
        if isinstance(reply, Reply) and reply.next_message:
            await self.suspended.drop()
        reply = with_term(reply, self._conversation.state)
        self._drafts.finish(dialog)
        had_card = dialog.confirmed and dialog.request_id != self._without_card
        for line in () if had_card and self._conversation.incoming.private else not_acted_on(dialog.unused):
            if isinstance(reply, Reply) and not reply.poll:
                reply = reply.with_line(line)
            else:
                await self._conversation.send(Reply(plain(line)))
        if isinstance(reply, Reply):
            reply = with_score_changes(reply, changes, for_staff=is_staff)
            await self._show(dialog, await self.forms.for_result(command, dialog, reply))
        else:
            await self._conversation.send(self._stream_with_offers(reply) if self.offers else reply)
        if not was_signed_in:
            await self._continue_waiting()

    def _with_noted_time(self, dialog: Dialog, consent: Consent) -> Dialog:
        """The nodes may have noted the time of a hand-in before its upload has failed."""
        if not dialog.origin or consent.refused_request in {steps.refused_request(dialog), dialog.request_id}:
            return dialog
        dialog = steps.with_refusal(self._with_press(dialog), consent.refused_request)
        self._drafts.keep(self.with_send_times(dialog))
        return dialog

    async def _continue_waiting(self) -> None:
        """Continue the dialog that was open when the session ended, if the same user is back."""
        state = self._conversation.state
        waiting = state.waiting
        if state.session is None or waiting is None:
            return
        self._conversation.state = replace(state, waiting=None)
        if waiting.username not in {"", state.session.username}:
            return
        command = self._registry.commands[waiting.command]
        if not state.session.roles & command.roles:
            await self.refuse(wrong_role(command, state.session.roles))
        elif self._now < waiting.expires_at:
            self._secrets.clear()
            await self.advance(replace(waiting, username=state.session.username))
        elif waiting in self._drafts:
            await self.advance(replace(waiting, confirmed=False))
        else:
            await self.send(
                _(
                    "{command} expired before you signed in again. Nothing was saved. Please start again.",
                    command=f"/{waiting.command}",
                )
            )


def _has_card(command: Command, dialog: Dialog) -> bool:
    return bool(command.confirm or dialog.intent or dialog.asks_about_effects)
