"""Draws the card of a dialog, together with the effects that a press of its button agrees to."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from secrets import token_hex
from typing import Any

from bot.core import phrases
from bot.core.blocks import Table, rearranged
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg
from bot.core.declarations.confirmation import PREPARED, Card, NoCard
from bot.core.errors import BadArgument, LmsError
from bot.core.i18n import AnyText, LazyText, _
from bot.core.messages import Button, FileUnavailable, Reply
from bot.core.previews.effect_values import ReleasesGrade, TextForClass
from bot.core.previews.effects import (
    Consent,
    Effect,
    EffectsChanged,
    Preview,
    collecting_previews,
    remember,
    shown_effects,
    with_digest,
)
from bot.core.previews.findings import DoubtfulFile
from bot.core.previews.rehearsal import rehearse
from bot.core.previews.score_changes import describe_score_changes
from bot.core.richtext import Content, Span, Style, Text, bold, lines, plain, quote
from bot.core.sentences import CommandName
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.read_only_chat import ReadOnlyChat
from documents.language.name_order import as_spoken

EFFECTS_SHOWN = 10


@dataclass(frozen=True, slots=True)
class Refusal:
    """The nodes have refused a write, because it would not do what the user has seen."""

    preview: Preview | None
    """What it would do; None if the request itself is outdated."""
    why: AnyText = ""
    prepared: str | None = None
    """The input that the card had prepared for the write."""


@dataclass(frozen=True, slots=True)
class Drawn:
    dialog: Dialog
    card: Reply | None
    """None if there is nothing to confirm."""
    label: LazyText | None = None
    """Of the button that confirms."""
    previews: tuple[Preview, ...] = ()
    rejected: BadArgument | None = None
    """The argument that the command would ask for after the press."""
    repeats_form: bool = False
    with_secret: Preview | None = None
    """What the card shows, if that gives away a secret. Its main button then cancels."""

    @property
    def only_repeats_form(self) -> bool:
        """Whether the card says nothing that the form has not shown, so that its button has confirmed."""
        preview = Preview.sum_of(self.previews)
        is_plain = not preview.scores and all(each.kind.is_starting_point for each in preview.effects)
        return self.repeats_form and is_plain

    @property
    def is_harmless(self) -> bool:
        """Whether the write can be undone and notifies nobody, and the card has no effect, no choice and no
        warning. Warnings are bold, as the headline is."""
        card, preview = self.card, Preview.sum_of(self.previews)
        if card is None or card.buttons or card.is_dangerous or self.dialog.files or not preview.reports:
            return False
        return (
            all(each.unchanged or (each.can_undo and not each.notifies) for each in preview.reports)
            and all(each.kind.is_stored_value for each in preview.effects)
            and not preview.scores
            and not any(isinstance(part, Span) and part.style is Style.BOLD for part in card.text.parts[1:])
        )


class Cards:
    def __init__(self, conversation: ChatConversation, secrets: Mapping[str, str]) -> None:
        self._conversation = conversation
        self._secrets = secrets

    async def draw(self, command: Command, dialog: Dialog, refusal: Refusal | None = None) -> Drawn:
        drawn = await self._draw_unsaved(command, dialog)
        preview = explained = Preview.sum_of(drawn.previews)
        if refusal and refusal.preview and refusal.preview.unapproved_files:
            preview = explained = refusal.preview  # a rehearsal uploads no files
        elif (
            refusal
            and refusal.preview
            and not (drawn.card and drawn.previews and preview.digest != dialog.effects)
        ):
            explained = refusal.preview
            is_same_request = refusal.prepared in {None, drawn.dialog.words.get(PREPARED)}
            if is_same_request or dialog.origin or not (drawn.card and drawn.previews):
                # The card lacks what the write itself has shown, and would be refused again.
                preview = refusal.preview
        elif drawn.card and not drawn.previews and drawn.dialog.words == dialog.words:
            return replace(drawn, dialog=replace(drawn.dialog, effects=dialog.effects or 0))
        if drawn.card is None and not (
            preview.digests or preview.scores or preview.unapproved_files
            if refusal
            else dialog.asks_about_effects
        ):
            return replace(drawn, dialog=replace(drawn.dialog, effects=0)) if refusal else drawn
        card = self._with_effects(command, drawn.card, preview)
        if preview.digest != dialog.effects:
            card = replace(card, brief=None)
        # A button without a digest has shown nothing that could have changed.
        was_shown = dialog.effects or (drawn.card and dialog.effects is not None)
        only_lacks_yes = preview.reveals_secret and dialog.effects == preview.safe_digest
        if refusal and was_shown and not only_lacks_yes:
            why = self._difference(dialog.effects or 0, explained, refusal.why)
            card = replace(card, text=lines(why, card.text), refused=True, brief=None)
        remember(preview)
        shown = replace(drawn.dialog, effects=preview.safe_digest, asks_about_effects=drawn.card is None)
        if preview.reveals_secret:
            return Drawn(shown, replace(card, brief=None), previews=drawn.previews, with_secret=preview)
        return replace(drawn, dialog=shown, card=card)

    async def around(
        self, question: Reply, command: Command, answered: Dialog, arg: DecidingArg, reason: AnyText
    ) -> tuple[Reply, int] | None:
        """Puts the card and the effects into a question whose choices confirm (DecidingArg). `answered` has
        the first choice. Returns also the digest of the effects, or None if the card has to come later."""
        drawn = await self._draw_unsaved(command, replace(answered, asks_about_effects=True, effects=0))
        if drawn.rejected:
            return None
        preview, card = Preview.sum_of(drawn.previews), drawn.card
        if preview.reveals_secret:
            return None
        digest = remember(preview)
        question = question.changing_buttons(
            lambda each: with_digest(each.dangerous if card and card.is_dangerous else each, digest)
        )
        effects = self._effect_lines(preview, are_described=True)
        if card is None:
            return replace(question, text=lines(question.text, *effects)), digest
        if answered.on_yes and reason and (label := arg.label_on_card(answered.words)):
            # The card asks already, so only the reason for the question is added.
            question = question.changing_buttons(lambda each: replace(each, label=label).primary)
            question = replace(question, text=plain(reason))
        buttons = (*question.buttons, (Button(_("Cancel"), f"cancel:{steps.tag(answered)}"),))
        return replace(question, text=lines(card.text, *effects, question.text), buttons=buttons), digest

    async def keep_time(self, command: Command, drawn: Drawn, *, is_pressed: bool) -> Drawn:
        """For a draft that has changed since its press. The nodes believe the bot's time only for minutes,
        so they get the work now, without handing it in. A late part does not replace what they have seen in
        time, because the user may remove it."""
        draft, running = drawn.dialog, self._conversation.running
        is_late = any(preview.is_late for preview in drawn.previews)
        is_known = draft == steps.with_refusal(draft, steps.refused_request(draft))
        if not drawn.previews or (is_late and draft.timing.refused) or (is_known and not is_pressed):
            return drawn
        request = self._conversation.running = replace(draft, request_id=token_hex(16))
        consent = Consent(refused_request=steps.refused_request(draft), only_time=True)
        try:
            await command.run(
                self._conversation.with_consent(consent), steps.values(command, draft, self._secrets)
            )
        except EffectsChanged:
            draft = steps.with_refusal(draft, request.request_id)
        except LmsError, FileUnavailable:
            if consent.refused_request == steps.refused_request(draft):
                return drawn  # the next press reports it
            draft = steps.with_refusal(draft, consent.refused_request)
        finally:
            self._conversation.running = running
        # Without `effects`, the whole card is shown.
        return await self.draw(command, replace(draft, effects=None))

    async def _draw_unsaved(self, command: Command, dialog: Dialog) -> Drawn:
        chat = self._conversation.with_consent(Consent(refused_request=steps.refused_request(dialog)))
        self._conversation.draws_card = True
        try:
            return await self._with_previews(chat, command, dialog)
        finally:
            self._conversation.draws_card = False

    async def _with_previews(self, chat: ChatConversation, command: Command, dialog: Dialog) -> Drawn:
        drawn = await self._own_card(chat, command, dialog)
        has_classroom = chat.registry.services is not None
        if drawn.previews or not has_classroom or not (drawn.card or dialog.asks_about_effects):
            return drawn
        reading: Any = ReadOnlyChat(chat.with_consent(Consent()))
        values = steps.values(command, drawn.dialog, self._secrets)
        rejected: list[BadArgument] = []
        previews = await rehearse(lambda: command.run(reading, values), rejected)
        if any(not each.listed for preview in previews for each in preview.effects):
            # The card describes these effects itself, so what it has read must not be older than they are.
            drawn = await self._own_card(chat, command, dialog)
        return replace(drawn, previews=tuple(previews), rejected=next(iter(rejected), None))

    async def _own_card(self, chat: ChatConversation, command: Command, dialog: Dialog) -> Drawn:
        values = steps.values(command, dialog, self._secrets)
        with collecting_previews() as previews:
            own = await command.confirm.card(chat, values) if command.confirm else None
        if isinstance(own, Card | NoCard):
            # The button of an earlier card must not send other input. A draft has only one card.
            is_other = values.get(PREPARED, own.prepared) != own.prepared and not dialog.origin
            dialog = steps.new_request(dialog) if is_other else dialog
            dialog = replace(dialog, words={**dialog.words, PREPARED: own.prepared})
        card = own.reply if isinstance(own, Card) else own
        only_repeats_input = isinstance(own, Card) and own.only_repeats_input
        # A plain message saves nothing without a card.
        reader = chat.registry.understanding if dialog.intent else None
        if isinstance(card, Reply):
            # The card of a grade is only about its files.
            if reader and command.grades and (understood := await reader.card(chat, dialog)):
                card = replace(understood, text=lines(understood.text, card.text), brief=None)
            repeats = only_repeats_input and chat.incoming.form is not None
            return Drawn(
                dialog,
                card,
                command.confirm.label if command.confirm else None,
                tuple(previews),
                repeats_form=repeats,
            )
        if own is None and command.only_shows and command.only_shows(chat, values):
            return Drawn(dialog, None)
        return Drawn(dialog, await reader.card(chat, dialog) if reader else None, None, tuple(previews))

    def _with_effects(self, command: Command, card: Reply | None, preview: Preview) -> Reply:
        """Without a card of the command, all effects are listed."""
        if card is None and preview.reveals_secret:
            card = Reply(bold(_("Should students get this?")))
        added = self._effect_lines(preview, are_described=card is not None)
        if card is None and preview.scores:
            card = Reply(plain(_("{command} also changes scores. Continue?", command=f"/{command.name}")))
        elif card is None:
            card = Reply(bold(_("Continue with {command}?", command=CommandName(f"/{command.name}"))))
        return replace(card, text=lines(card.text, *added)) if added else card

    def question_about(self, preview: Preview) -> Text:
        """Lists all effects of an action, which has no card of its own."""
        effects = self._effect_lines(preview, are_described=False)
        return lines(*effects or [_("Nothing was saved, because a part of what you saw no longer applies.")])

    def about_undo(self, preview: Preview) -> str:
        """Says what the undo before a correction restores."""
        restored = [each for report in preview.reports for each in report.restores]
        return lines(
            _("This replaces your last change, which is undone:"),
            *(each.with_times(self._conversation.calendar.absolute) for each in restored),
            *phrases.and_more(sum(each.restores_count for each in preview.reports) - len(restored)),
            *self._effect_lines(preview, are_described=False),
        ).plain

    def _effect_lines(self, preview: Preview, *, are_described: bool) -> list[Content]:
        quotes, listed = [], []
        for effect in preview.effects:
            if isinstance(effect.value, TextForClass):
                quotes.append(lines(LazyText(effect.kind.quoted_below), quote(effect.value.text)))
            elif effect.listed or not (are_described or effect.kind.is_score_change):
                listed.append(effect)
        return [
            *quotes,
            *_about_files(preview.doubtful_files),
            *self._listed(listed[:EFFECTS_SHOWN]),
            *phrases.and_more(len(listed) - EFFECTS_SHOWN),
            *describe_score_changes(preview.scores),
            *dict.fromkeys(str(each.final) for each in preview.reports if each.final),
        ]

    def _listed(self, effects: Sequence[Effect]) -> Sequence[Content]:
        """A page shows the grades that students get as a table."""
        rows, others = [], []
        for effect in effects:
            if isinstance(grade := effect.value, ReleasesGrade):
                score = f"{phrases.format_points(grade.score)} / {phrases.format_points(grade.maximum)}"
                rows.append((as_spoken(grade.student.name), score))
            else:
                others.append(effect)
        if not rows:
            return self._sentences(effects)
        table = Table((_("Student"), _("Score")), rows)
        return [rearranged(*self._sentences(effects), in_page=[table, *self._sentences(others)])]

    def _sentences(self, effects: Iterable[Effect]) -> list[str]:
        return [self._text(each).with_times(self._conversation.calendar.absolute) for each in effects]

    def _text(self, effect: Effect) -> LazyText:
        return effect.shown(effect.kind.hides_names and self._conversation.hides_names)

    def _difference(self, shown: int, now: Preview, otherwise: AnyText) -> str:
        """One line on how the effects differ from those with the digest `shown`."""
        before = shown_effects(shown)
        new = [each for each in now.effects if each.digest not in (before or ())]
        if new and (before is not None or len(new) == 1):
            change = " ".join([*self._sentences(new[:1]), *phrases.and_more(len(new) - 1)])
            return _("Nothing was saved, because this has changed: {change}", change=change)
        if before is not None and now.digests < before and not otherwise:
            return _("Nothing was saved, because a part of what you saw no longer applies.")
        return str(otherwise) or _("Something has changed meanwhile, so nothing was saved.")


def _about_files(files: Sequence[DoubtfulFile]) -> list[Content]:
    found = [
        _("{why} It will be put on hold.", why=each.line) if each.on_hold else each.line for each in files
    ]
    return [*found[:EFFECTS_SHOWN], *phrases.and_more(len(found) - EFFECTS_SHOWN)]
