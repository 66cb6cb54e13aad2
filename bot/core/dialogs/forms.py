"""Makes the form of a command from its arguments. A page draws it, and sends the values of its fields.

A form sends only the fields that differ from Command.present, and Arg.none_word for one that was emptied.
Commands get every value as one would type it, also one that was edited as rows. So the typed syntax of such a
value must be able to hold any name. tests/bot/web/test_forms.py demands a form, or a reason, of every command
with three arguments.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import Enum

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command, Present
from bot.core.declarations.arg_kinds import (
    FilesArg,
    InPlaceOption,
    ItemArg,
    SecretArg,
    SkippableChoice,
    SubmitOption,
    TextArg,
)
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.inputs import Kind
from bot.core.dialogs.access import asks_secret
from bot.core.dialogs.unused_words import unused_line
from bot.core.errors import ListReason, LmsError
from bot.core.i18n import AnyText, _
from bot.core.messages import Button, Reply
from bot.core.phrases import capitalize, shorten
from bot.core.references import reference
from bot.core.richtext import Block, Text, lines
from bot.core.turn import dialog_steps as steps
from bot.core.turn import form_rows
from bot.core.turn.conversation import ChatConversation

_AFTER_QUESTION = re.compile(r"\? (.+)")
_FIRST_SENTENCE = re.compile(r"(?<=[?.]) |\n")
_TYPED = frozenset({Kind.LINE, Kind.TEXT, Kind.NUMBER, Kind.DECIMAL, Kind.PERSON})
_PICKED = frozenset({Kind.DATE, Kind.DAY, Kind.SWITCH})
_PICKABLE = re.compile(r"|yes|\d{4}-\d\d-\d\d( \d\d:\d\d)?")
_ANSWER_BUTTONS = ("pick:", "done:")
_CHANGE_CHARACTERS_MAX = 300


class Stage(Enum):
    ASKING = "asking"
    """The form is shown instead of the dialog's question."""
    CHECKING = "checking"
    """Below a card, or a question that the form cannot ask. A button leads back to the form."""
    SHOWING = "showing"
    """Below the present values. A button opens the form."""
    ENDED = "ended"
    """The dialog has ended without saving. A button opens the form again."""


@dataclass(frozen=True, slots=True)
class Attached:
    id: str
    """FileRef.handle."""
    name: str
    size: int


@dataclass(frozen=True, slots=True)
class Field:
    name: str
    label: str
    kind: Kind
    hint: str
    required: bool
    is_rare: bool
    """It can stay folded. A section with any other field is open."""
    section: str
    """The heading of its section. Without one, a rare field is under "More options"."""
    value: str
    """As one would type it. A date is in the chat's time zone."""
    present: str
    """The stored value. A field that has this value is not sent."""
    none: str
    """What is sent if the field is emptied."""
    error: str
    choices: Sequence[Choice]
    """Of a CHOICE and a FIXED. Of other kinds: suggestions, such as what an unclear name may mean."""
    files: Sequence[Attached]
    files_max: int
    time: str
    """The page fills in this time when the user picks a day."""
    autocomplete: str
    grid: form_rows.Grid | None
    """The value as rows, which a page shows instead."""


@dataclass(frozen=True, slots=True)
class Form(Block):
    command: str
    tag: str
    """The same in all forms of a dialog. A page keeps the user's edits under it."""
    cancel: str
    """The data of the button that cancels the dialog."""
    stage: Stage
    title: str
    fields: Sequence[Field]
    kept: Sequence[tuple[str, str]]
    """The names and words of the given arguments that have no field."""
    zone: str
    submit: str
    is_change: bool
    error: str
    """What is wrong, if no field says it."""
    question: Text
    """What the form is shown instead of."""
    prompt: str
    """What a typed line answers."""
    note: str
    """The words of a sentence that are in no field."""
    buttons: Sequence[Button]
    """Those of the question that the fields replace."""
    opens: bool = False
    """It is SHOWING, and open until the user closes it."""
    other_submit: Sequence[str] = ()
    """The label of a second button that sends the form, and the name and the word that it adds."""

    @property
    def text(self) -> Text:
        return self.question


@dataclass(frozen=True, slots=True)
class _Rejected:
    word: str | None
    why: str
    rows: Mapping[int, str] = field(default_factory=dict)


class Forms:
    """Adds forms to the replies to one message, if the chat service draws them."""

    def __init__(self, conversation: ChatConversation) -> None:
        self._conversation = conversation
        self._rejected: dict[str, _Rejected] = {}

    def reject(self, arg: Arg | None, word: str | None, why: AnyText) -> None:
        """The dialog does not keep an invalid word, but its field does. The first reason counts."""
        if arg and why and not isinstance(arg, SecretArg):
            rows = why.rows if isinstance(why, ListReason) else {}
            self._rejected.setdefault(arg.name, _Rejected(word, str(why), rows))

    def check_zone(self, dialog: Dialog, arg: Arg) -> None:
        """Raises BadValue for a date of a form that was shown before the chat got another time zone."""
        form = self._conversation.incoming.form
        if not (form and (named := form.zone)):
            return
        zone = self._conversation.calendar.zone.key
        if named != zone and arg.kind is Kind.DATE and dialog.words.get(arg.name) != arg.none_word:
            raise BadValue(_("Your time zone is now {name}. Please check this time.", name=zone))

    async def reject_outdated(
        self, command: Command, dialog: Dialog, words: Mapping[str, str]
    ) -> list[tuple[str, Arg]]:
        """A text or list is sent whole, so it would undo a change made while the form was open. Returns such
        fields with the reasons. The next form knows the change, so the user can send them again."""
        form = self._conversation.incoming.form
        shown = form.present if form else {}
        texts = [arg for arg in command.args if _is_sent_whole(arg) and arg.name in words.keys() & shown]
        if not texts or (present := await self._present(command, dialog)) is None:
            return []
        outdated = []
        for arg in texts:
            if (stored := present.words.get(arg.name, "")) not in {shown[arg.name], words[arg.name]}:
                why = _changed_meanwhile(shown[arg.name], stored)
                self._rejected[arg.name] = _Rejected(words[arg.name], why)
                outdated.append((why, arg))
        return outdated

    async def shows_stored_values(self, command: Command, dialog: Dialog) -> bool:
        """Whether the submitted form is a change, and has shown the values that it would replace now."""
        form, present = self._conversation.incoming.form, await self._present(command, dialog)
        if form is None or present is None:
            return False
        return all(present.words.get(name, "") == word for name, word in form.present.items())

    def noted_in(self, dialog: Dialog, reply: Reply) -> Dialog:
        """The chat does not show what a form has sent, so the dialog keeps the invalid words of that."""
        if not has_form(reply):
            return dialog
        return self.with_rejected(dialog, every=bool(self._conversation.incoming.form)).with_shown(
            form=_tag(dialog)
        )

    def with_rejected(self, dialog: Dialog, *, every: bool = False) -> Dialog:
        """Keeps the invalid rows that a sentence has given, so that the next one can complete them."""
        args = self._conversation.registry.commands[dialog.command].args
        kept = {*dialog.rejected, *(arg.name for arg in args if dialog.intent and arg.declared_input.rows)}
        rejected = {
            name: [each.word, each.why]
            for name, each in self._rejections(dialog).items()
            if each.word and name not in dialog.words and (every or name in kept)
        }
        return replace(dialog, rejected=rejected)

    def next_rejected(self, command: Command, dialog: Dialog) -> tuple[Arg | None, str]:
        """A field whose word is still invalid, with the reason. The command must not go on without it."""
        for arg in command.args:
            if rejected := _still_rejected(dialog).get(arg.name):
                self.reject(arg, rejected.word, rejected.why)
                return arg, rejected.why
        return None, ""

    def _rejections(self, dialog: Dialog) -> dict[str, _Rejected]:
        earlier = _still_rejected(dialog)
        new = {name: each for name, each in self._rejected.items() if each.word or name not in earlier}
        return earlier | new

    async def for_question(
        self, command: Command, dialog: Dialog, reply: Reply, prompt: AnyText, error: AnyText
    ) -> Reply:
        asked = command.arg(dialog.asking)
        if asked is None or isinstance(asked, SecretArg):
            return reply
        is_needed = (
            asked.required or isinstance(asked, FilesArg) or error or steps.name_question(dialog, asked)
        )
        is_wanted = is_needed or asked is steps.field_to_change(command, dialog)
        if not (is_wanted and (asked.label or asked.replaced_by)):
            return await self.for_card(command, dialog, reply)
        if (form := await self._form(command, dialog, Stage.ASKING, error)) is None:
            return reply
        answers = [each for row in reply.buttons for each in row if each.data.startswith(_ANSWER_BUTTONS)]
        if asked.kind is Kind.DATE and not asked.none_word:
            answers = []  # a date picker does not show the offered dates
        short = _FIRST_SENTENCE.split(str(prompt))[0]
        form = replace(
            form, question=reply.text, prompt=short, note=unused_line(dialog.unused), buttons=answers
        )
        return replace(reply, text=lines(form))

    async def for_card(self, command: Command, dialog: Dialog, reply: Reply) -> Reply:
        return _above(reply, await self._form(command, dialog, Stage.CHECKING))

    async def for_result(self, command: Command, dialog: Dialog, reply: Reply) -> Reply:
        """A command that needs no argument never asks, so its reply offers the form. So does one that has
        only shown its item."""
        names = [arg.name for arg in command.args if arg.required or isinstance(arg, ItemArg)]
        item = {name: dialog.words[name] for name in names if name in dialog.words}
        if (names and (dialog.files or item != dialog.words)) or not (
            present := await self._present(command, dialog)
        ):
            return reply
        form = await self._form(command, replace(dialog, words=item, files=()), Stage.SHOWING)
        if form and present.opens and item == dialog.words:
            return replace(reply, text=lines(replace(form, question=reply.text, opens=True)))
        return _above(reply, form)

    async def for_refusal(self, command: Command, dialog: Dialog, reply: Reply) -> Reply:
        """What a form has sent comes back in it."""
        if not self._conversation.incoming.form:
            return reply
        form = await self._form(command, dialog, Stage.ENDED, reply.text.plain)
        return replace(reply, text=lines(replace(form, question=reply.text))) if form else reply

    async def _present(self, command: Command, dialog: Dialog) -> Present | None:
        if command.present and self._conversation.adapter.capabilities.draws_forms:
            with suppress(BadValue, LmsError):
                return await command.present(self._conversation, steps.values(command, dialog, {}))
        return None

    async def _form(self, command: Command, dialog: Dialog, stage: Stage, error: AnyText = "") -> Form | None:
        if not (command.has_form and self._conversation.adapter.capabilities.draws_forms):
            return None
        if dialog.batch:  # a form sends only one row
            return None
        args = sorted(
            command.fields, key=lambda arg: (not arg.required, isinstance(arg, FilesArg) != arg.required)
        )
        required = list(filter(_names_item, args))
        present = None
        if command.present and not all(arg.name in dialog.words for arg in required):
            # The others depend on the item. Sent files and the values of a sentence stay in the form.
            said = dialog.words if dialog.intent else {}
            args = [
                arg
                for arg in args
                if arg in required or arg.name in said or (isinstance(arg, FilesArg) and dialog.files)
            ]
        elif command.present:
            if (present := await self._present(command, dialog)) is None:
                return None
            args = [arg for arg in args if arg.required or arg.name in present.words]
        args.sort(key=lambda arg: (not _is_basic(arg, present), arg.named and _is_list(arg)))
        values = steps.values(command, dialog, {})
        args = [arg for arg in args if await self._needs_field(command, arg, values)]
        fields = [await self._field(command, dialog, arg, values, present) for arg in args]
        is_explained = self._rejected and self._rejected.keys() <= {arg.name for arg in args}
        others = (
            arg
            for arg in command.args
            if not (arg in args or arg.replaced_by or isinstance(arg, InPlaceOption))
        )
        sent = dialog.words.keys() - (present.implied if present else ())
        has_card = present is None and (command.always_confirms or (command.confirm and command.present))
        submit = _("Continue") if has_card or asks_secret(command) else _("Save")
        own_label = command.submit_label(sent) if callable(command.submit_label) else command.submit_label
        form = Form(
            command=command.name,
            tag=_tag(dialog),
            cancel=f"cancel:{steps.tag(dialog)}",
            stage=stage,
            title=command.page_title,
            fields=fields,
            kept=[(arg.name, dialog.words[arg.name]) for arg in others if arg.name in sent],
            zone=self._conversation.calendar.zone.key,
            submit=str(own_label or submit),
            is_change=present is not None,
            error="" if is_explained else str(error),
            question=Text(),
            prompt="",
            note="",
            buttons=(),
        )
        for arg in command.args:
            if isinstance(arg, SubmitOption) and (labels := arg.submit_labels(dialog.words)):
                form = _with_two_buttons(form, arg.name, *labels)
        return form

    async def _needs_field(self, command: Command, arg: Arg, values: Mapping[str, object]) -> bool:
        return not isinstance(arg, SkippableChoice) or arg.needs_field(
            await self._choices(command, arg, values)
        )

    async def _field(
        self,
        command: Command,
        dialog: Dialog,
        arg: Arg,
        values: Mapping[str, object],
        present: Present | None,
    ) -> Field:
        stored = present.words.get(arg.name, "") if present else await self._inherited(arg)
        given = {**(present.given if present else {}), **dialog.words}
        rejected, unclear = self._rejections(dialog).get(arg.name), steps.name_question(dialog, arg)
        value = given.get(arg.name, stored) if rejected is None or rejected.word is None else rejected.word
        if arg.known and not value:
            with suppress(LmsError):
                value = await arg.known(self._conversation, values) or ""
        if not (value or self._conversation.incoming.form):
            value = steps.suggestion_for(dialog, arg) or arg.preset
        error = _at_field(arg, rejected.why) if rejected else unclear.text if unclear else ""
        if self._conversation.incoming.form and arg.required and not error:
            is_missing = not (value if arg.is_word else dialog.files)
            error = _("This is required.") if is_missing else ""
        is_pressed = self._conversation.incoming.press and arg.name in dialog.words and not error
        is_fixed = _names_item(arg) and (present or (isinstance(arg, ItemArg) and is_pressed))
        kind = Kind.FIXED if is_fixed else arg.kind
        has_choices = kind in {Kind.CHOICE, Kind.FIXED} or (arg.kind is Kind.LINE and arg.choices)
        choices = await self._choices(command, arg, values) if has_choices else []
        if unclear and not choices:
            choices = [
                Choice(unclear.before + word + unclear.after, label) for word, label in unclear.labels.items()
            ]
        value = "" if value == arg.none_word else _as_shown(arg, value, choices)
        if kind in _PICKED and not _PICKABLE.fullmatch(value):
            value = stored  # the user could neither see nor remove it
        elif kind is Kind.CHOICE and not choices:
            kind = Kind.LINE
        elif kind in {Kind.CHOICE, Kind.FIXED} and value and all(value != each.value for each in choices):
            choices = [*choices, Choice(value, value if error else reference(value))]
        rows = (present.rows if present else {}).get(arg.name, arg.declared_input.rows)
        by_row = rejected.rows if rejected else {}
        is_rare = not (_is_basic(arg, present) or value or stored or error or arg.name in given)
        if not (is_rare or error):
            with suppress(LmsError):
                is_rare = await arg.is_unused(self._conversation, value)
        return Field(
            name=arg.name,
            label=str(arg.label),
            kind=kind,
            hint=_hint(arg, kind, stored),
            required=arg.required,
            is_rare=is_rare,
            section=str(arg.section or ""),
            value=value if arg.is_word else "",
            present=stored if arg.is_word else "",
            none=arg.none_word,
            error=error,
            choices=[each for each in choices if kind is not Kind.FIXED or each.value == value],
            files=[
                Attached(each.handle, each.name, each.size)
                for each in dialog.files
                if isinstance(arg, FilesArg)
            ],
            files_max=arg.files_max if isinstance(arg, FilesArg) else FilesArg.files_max,
            time=arg.declared_input.time,
            autocomplete=arg.declared_input.autocomplete,
            grid=form_rows.grid(rows, value, stored, by_row) if rows and not unclear else None,
        )

    async def _inherited(self, arg: Arg) -> str:
        with suppress(LmsError):
            return await arg.inherited(self._conversation)
        return ""

    async def _choices(self, command: Command, arg: Arg, values: Mapping[str, object]) -> list[Choice]:
        """Without them, the value is typed."""
        titles = self._conversation.registry.titles
        with suppress(BadValue, LmsError):
            # The choices of a part belong to its question.
            if arg.choices and (isinstance(arg, SkippableChoice) or not arg.parts):
                return await arg.choices(self._conversation, values)
            if fixed := arg.declared_input.choices:
                return [Choice(word, capitalize(label)) for word, label in fixed]
            items = await titles.choices(self._conversation, command, arg, "") if titles else None
            return [Choice(each.value, reference(each.value, each.label)) for each in items or ()]
        return []


def has_form(reply: Reply) -> bool:
    return any(isinstance(part, Form) for part in reply.text.parts)


def _with_two_buttons(form: Form, name: str, first: tuple[str, str], second: tuple[str, str]) -> Form:
    """Each button is a label and the word that it sends for this argument."""
    if first[0]:
        form = replace(form, submit=first[0], kept=[*(dict(form.kept) | {name: first[1]}).items()])
    return replace(form, other_submit=(second[0], name, second[1]))


def _names_item(arg: Arg) -> bool:
    """Whether it says what a command with `present` changes. A required text is the new value."""
    return arg.required and not isinstance(arg, TextArg)


def _is_sent_whole(arg: Arg) -> bool:
    return arg.kind is Kind.TEXT or _is_list(arg)


def _is_list(arg: Arg) -> bool:
    rows = arg.declared_input.rows
    return bool(rows and rows.most > 1)


def _changed_meanwhile(before: str, after: str) -> str:
    old, new = (Counter(text.splitlines()) for text in (before, after))
    removed, added = (old - new, new - old) if old != new else (old, new)
    return _(
        "Somebody has changed this since you opened the form: “{before}” → “{after}”. "
        "Make that change here too, or send the form as it is to undo it.",
        before=shorten(" ".join(removed), _CHANGE_CHARACTERS_MAX),
        after=shorten(" ".join(added), _CHANGE_CHARACTERS_MAX),
    )


def _still_rejected(dialog: Dialog) -> dict[str, _Rejected]:
    return {
        name: _Rejected(word, why)
        for name, (word, why) in dialog.rejected.items()
        if name not in dialog.words
    }


def _tag(dialog: Dialog) -> str:
    return dialog.shown.form or steps.tag(dialog)


def _above(reply: Reply, form: Form | None) -> Reply:
    return replace(reply, text=lines(reply.text, form)) if form else reply


def _is_basic(arg: Arg, present: Present | None) -> bool:
    """Whether most uses of the command have it. So has a change, if the value cannot be removed."""
    is_usual = arg.is_prominent or bool(present and not (arg.none_word or arg.section))
    return arg.required or not arg.named or arg.kind is Kind.TEXT or is_usual


def _as_shown(arg: Arg, word: str, choices: Sequence[Choice]) -> str:
    """The word in the spelling that its field knows: "yes" for "Ja", and a date in figures."""
    if not (word and arg.takes(word)):
        return word
    value = arg.parse(word)
    if (canonical := arg.canonical(value)) is not None:
        return canonical
    if arg.kind is Kind.SWITCH:
        return "yes" if value == arg.parse("yes") else ""
    same = (each.value for each in choices if arg.takes(each.value) and arg.parse(each.value) == value)
    return next(same, word)


def _hint(arg: Arg, kind: Kind, stored: str) -> str:
    """What follows the question in a prompt explains how to type the value, so only typed fields show it."""
    if isinstance(arg, FilesArg) and stored:
        return f"{_('New files replace {names}.', names=stored)} {arg.hint or ''}".strip()
    if arg.hint:
        return str(arg.hint)
    found = _AFTER_QUESTION.search(str(arg.prompt))
    return found[1] if found and kind in _TYPED else ""


def _at_field(arg: Arg, why: str) -> str:
    """Makes a sentence of "cutoff: must not be before the due date"."""
    reason = why.removeprefix(f"{arg.name}: ")
    is_clause = reason[:1].islower() and not reason.endswith(".") and "=" not in reason.partition(" ")[0]
    return f"{capitalize(reason)}." if is_clause else reason


def rejected_fields(command: Command, violations: Mapping[str, AnyText]) -> list[tuple[Arg, AnyText]]:
    """The arguments that the classroom has rejected, in their order, with the reasons."""
    reasons = {path.rpartition(".")[2]: why for path, why in violations.items()}
    return [(arg, reasons[arg.name]) for arg in command.args if arg.name in reasons]
