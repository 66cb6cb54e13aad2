"""The declaration of a command."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from bot.core.chat_state import Dialog
from bot.core.declarations.arg_kinds import ButtonOption, SecretArg, TextArg
from bot.core.declarations.args import Arg, Declared
from bot.core.declarations.confirmation import (
    Amend,
    Confirm,
)
from bot.core.declarations.inputs import Rows
from bot.core.declarations.listeners import (
    RecipientName,
    Subject,
)
from bot.core.declarations.running_chat import Conversation
from bot.core.declarations.understanding import Reading
from bot.core.i18n import N_, LazyText
from bot.core.messages import (
    Reply,
    Role,
    StreamedReply,
)


@dataclass(frozen=True, slots=True)
class Present:
    """What a command would change, for its form."""

    words: Mapping[str, str]
    """The stored values as one would type them, by argument. The form has only these optional fields."""
    given: Mapping[str, str] = field(default_factory=dict)
    """The new values that arguments without a field have given."""
    implied: tuple[str, ...] = ()
    """The arguments without a field that the form does not send, because its fields say the same."""
    rows: Mapping[str, Rows] = field(default_factory=dict)
    """Those that depend on the course, by argument."""
    opens: bool = False
    """There is nothing to show but the form, so it is open from the start."""


SubmitLabel = LazyText | Callable[[Collection[str]], LazyText | None]
FIELDS_MIN = 3
"""Fewer arguments are faster to answer one by one."""
_ALWAYS_CONFIRMS = N_("Asks for confirmation.")
Run = Callable[[Conversation[Any], Declared], Awaitable[Reply | StreamedReply]]


@dataclass(frozen=True, slots=True)
class Command:
    name: str
    summary: LazyText
    example: str
    run: Run
    roles: frozenset[Role]
    args: tuple[Arg, ...] = ()
    confirm: Confirm | None = None
    """Returns a card, which the user confirms or cancels before `run`; None if there is nothing to
    confirm. The core adds the effects of the previews that it makes, or else of a rehearsal of `run`."""
    amend: Amend | None = None
    """Reads a line that is typed below the card, which is then shown again. Returns the new AMENDMENTS, or
    None if the line means something else. Raises BadValue."""
    amends_by_buttons: bool = False
    """Only the card's buttons amend it. They follow Confirm and Cancel, which scripts press by number."""
    confirms: LazyText = _ALWAYS_CONFIRMS
    """A sentence for the help that says when the command asks for confirmation."""
    confirm_label: LazyText | None = None
    """The label of the button that confirms. Default: "Confirm"."""
    submit_label: SubmitLabel | None = None
    """The label of its form's button. Default: "Continue" before a card, and otherwise "Save". A function
    gets the names of the given arguments."""
    is_dangerous: bool = False
    """It deletes or withdraws something, which that button shows."""
    for_sender: bool = False
    """Usable in a group too, only by a person with one of the roles: Conversation.sender."""
    collects: bool = False
    """Files and texts are collected in the card until the user confirms it. The questions, the card and the
    result are one message, which is edited. What is not confirmed stays as a draft."""
    arrange: Callable[[Any, Dialog, str], Awaitable[Dialog | None]] | None = None
    """Returns the draft as a typed line or an AMEND button changes it; None if the line means something
    else. Raises BadValue."""
    with_controls: Callable[[Any, Dialog, Reply], Awaitable[Reply]] | None = None
    """Adds the means for `arrange` to the draft's card, and to the question for its first part."""
    item_of_files: Callable[[Any, str, Sequence[str]], Awaitable[str]] | None = None
    takes_any_text: bool = False
    """Its text is an answer in a quiz, or goes to a person by name. Like collected work, it is not held if it
    shows distress."""
    subject: Subject | None = None
    sentence_card: Callable[[Any, Any], Awaitable[Reply | None]] | None = None
    """For a command without `confirm` that a plain message began. None gives the card that lists the values.
    Raises BadValue."""
    only_shows: Callable[[Any, Any], bool] | None = None
    """Whether it changes nothing with these values, so that a plain message needs no card."""
    recipient: RecipientName | None = None
    """Says who gets its text (bot.core.dispatch.recipients).
    Default: the subject, or the title and the item."""
    awaits_text: Callable[[Any, Reading], Awaitable[str]] | None = None
    """Called before a plain message is followed. If it may be for this command, returns the call that gets
    it, in the form of Reply.on_reply."""
    why_ended: Callable[[Any, Mapping[str, str]], Awaitable[str]] | None = None
    """Called with the words of a prompt, a draft or an invited reply, before that gets a plain message. If
    its item has ended, returns a sentence that says so, and the message is handled as a new one."""
    on_leave: Callable[[Any, Mapping[str, str]], Awaitable[None]] | None = None
    """Called with the words of its prompt when the user cancels that."""
    claims_line: Callable[[Any, str], Awaitable[str]] | None = None
    """Like `awaits_text`, for a line without a meaning of its own, such as a number."""
    notes_held_text: Callable[[Any, str], Awaitable[None]] | None = None
    """Called with a plain message that the core holds, for whatever reason. It must not store the words."""
    aside: bool = False
    """Never asks for input, like a command that shows something: an open dialog continues after it."""
    begun_by_question: bool = False
    """It takes questions. A reply to its result is read as any plain message."""
    lists: tuple[str, ...] = ()
    """Commands that list the ids which this one takes. They are offered after an unknown id."""
    label: LazyText | None = None
    """The label of a button that starts it."""
    title: LazyText | None = None
    """The heading of its form and its steps, such as "Letter grades". Default: the label."""
    topic: str = ""
    """Where the help lists it."""
    present: Callable[[Conversation[Any], Declared], Awaitable[Present | None]] | None = None
    """For a command that changes only what it is given. It gets the required values, and returns None if
    the user gets no form."""

    @property
    def page_title(self) -> str:
        return str(self.title or self.label or self.name.capitalize())

    @property
    def args_for_people(self) -> list[Arg]:
        return [arg for arg in self.args if not isinstance(arg, ButtonOption)]

    @property
    def fields(self) -> list[Arg]:
        return [arg for arg in self.args if arg.label and not isinstance(arg, SecretArg)]

    @property
    def takes_amendments(self) -> bool:
        """Whether messages below its card can change that."""
        return self.amend is not None and not self.amends_by_buttons

    @property
    def has_form(self) -> bool:
        needed = (
            arg for arg in self.args if arg.required and not (isinstance(arg, SecretArg) or arg.replaced_by)
        )
        has_rows = any(arg.declared_input.rows for arg in self.fields)
        is_worth_it = len(self.fields) >= FIELDS_MIN or has_rows or self.present is not None
        return is_worth_it and all(arg.label for arg in needed) and not self.collects

    def arg(self, name: str) -> Arg | None:
        return next((arg for arg in self.args if arg.name == name), None)

    @property
    def takes_secret(self) -> bool:
        return any(isinstance(arg, SecretArg) for arg in self.args)

    @property
    def text_on_card(self) -> TextArg | None:
        """The text to which a sentence below the card is added."""
        return next((arg for arg in self.args if isinstance(arg, TextArg) and arg.grows_on_card), None)

    def has_given(self, kind: type[Arg], names: Collection[str]) -> bool:
        """Whether an argument of this kind is among the names."""
        return any(isinstance(arg, kind) and arg.name in names for arg in self.args)

    @property
    def grades(self) -> bool:
        return self.subject is not None and self.subject.is_graded

    @property
    def always_confirms(self) -> bool:
        return self.confirm is not None and self.confirms is _ALWAYS_CONFIRMS

    @property
    def works_in_groups(self) -> bool:
        """Other commands are for private chats only."""
        return self.for_sender or Role.GROUP in self.roles
