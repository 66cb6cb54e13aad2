"""The declaration of a command. `declarations/` has its parts: arguments, roles and confirmation."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from bot.core.declarations.arg_kinds import ButtonOption, SecretArg, TextArg
from bot.core.declarations.args import Arg, Declared, Words
from bot.core.declarations.collecting import DraftCollector
from bot.core.declarations.confirmation import ALWAYS, AmendableConfirmation, Confirmation
from bot.core.declarations.inputs import Rows
from bot.core.declarations.listeners import AnswerListener, Listener, RecipientName, Subject
from bot.core.declarations.running_chat import AnyChat
from bot.core.declarations.understanding import Addressee, Reading, Suitability
from bot.core.i18n import LazyText
from bot.core.messages import Reply, Role, StreamedReply


@dataclass(frozen=True, slots=True)
class Present:
    """The stored values that a command would change. Its form begins with them."""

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
Run = Callable[[AnyChat, Declared], Awaitable[Reply | StreamedReply]]


@dataclass(frozen=True, slots=True)
class Command:
    name: str
    summary: LazyText
    example: str
    run: Run
    roles: frozenset[Role]
    args: tuple[Arg, ...] = ()
    label: LazyText | None = None
    """The label of a button that starts it."""
    title: LazyText | None = None
    """The heading of its form and its steps, such as "Letter grades". Default: the label."""
    topic: str = ""
    """Where the help lists it."""
    lists: tuple[str, ...] = ()
    """The commands that list the ids which this one takes. They are offered after an unknown id."""
    for_instructors: LazyText | None = None
    """If instructors may not use it: a sentence that tells them what to do instead."""
    aside: bool = False
    """It never asks for input, so another command's open dialog continues after it."""
    for_sender: bool = False
    """It also works in a group chat, if the sender has one of the roles."""

    # Optional parts
    confirm: Confirmation | None = None
    collector: DraftCollector | None = None
    listener: Listener | None = None

    # Its form
    present: Callable[[AnyChat, Declared], Awaitable[Present | None]] | None = None
    """For a command that changes only the values that it is given. Gets the required values, and returns the
    stored ones, or None if the user gets no form."""
    submit_label: SubmitLabel | None = None
    """The label of the form's button. Default: "Continue" before a card, and otherwise "Save". A function
    gets the names of the given arguments. With a label, a command has a form even for few fields."""

    # The name of its prompt, which the web chat shows at the message box
    subject: Subject | None = None
    recipient: RecipientName | None = None
    """Returns a name such as "Regrade request for Lab 2". Default: the subject, or the title and the item."""

    # If a plain message has started it
    sentence_tags: Callable[[Any, Any], Awaitable[Any]] | None = None
    """Gets a `Probe` and the tagged spans, and returns the spans to read."""
    sentence_row: Callable[[Any, dict[str, str]], Awaitable[None]] | None = None
    """Gets the `Job` and each row of words that was read. It can change the row, or refuse the job."""
    sentence_fit: Callable[[Any, Words, Any], Awaitable[Suitability]] | None = None
    """Gets the chat, the words, and the assignments among them."""
    sentence_claim: Callable[[Any, Any], Awaitable[Reading | None]] | None = None
    """Gets the `Message` and the `Guess` of every request. Returns a reading if the tagger must be wrong."""
    shows_own_record: bool = False
    """It shows students their own work, grades or news. A question about these is seldom for the tutor."""
    writes_to: Addressee = Addressee.NOBODY
    """Words about these people are only suggested as its text: "tell Ada that she has to come"."""
    only_shows: Callable[[Any, Declared], bool] | None = None
    """Whether it changes nothing with these values. It then runs without a card."""
    sentence_card: Callable[[Any, Declared], Awaitable[Reply | None]] | None = None
    """Returns a card to show instead of the one that lists the values, or None. Raises BadValue."""
    begun_by_question: bool = False
    """A plain question starts it. So a reply to its result is read like any plain message."""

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
        """Whether a line that is typed below its card can change the card."""
        return isinstance(self.confirm, AmendableConfirmation) and not self.confirm.by_buttons

    @property
    def has_form(self) -> bool:
        needed = (
            arg for arg in self.args if arg.required and not (isinstance(arg, SecretArg) or arg.replaced_by)
        )
        has_rows = any(arg.declared_input.rows for arg in self.fields)
        is_worth_it = len(self.fields) >= FIELDS_MIN or has_rows or bool(self.present or self.submit_label)
        return is_worth_it and all(arg.label for arg in needed) and not self.collects

    def arg(self, name: str) -> Arg | None:
        return next((arg for arg in self.args if arg.name == name), None)

    @property
    def collects(self) -> bool:
        return self.collector is not None

    @property
    def takes_any_text(self) -> bool:
        """Whether its text is an answer or a personal message. That is not held if it shows distress."""
        is_personal = any(isinstance(arg, TextArg) and arg.is_personal for arg in self.args)
        return is_personal or isinstance(self.listener, AnswerListener)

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
        return self.confirm is not None and self.confirm.when is ALWAYS

    @property
    def works_in_groups(self) -> bool:
        """Other commands are for private chats only."""
        return self.for_sender or Role.GROUP in self.roles
