"""What the core needs to know about a plain message. `bot.understanding` finds it out."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, Flag, auto

from bot.core.chat_state import Replaced
from bot.core.messages import Subject

PERIOD = "period:"
"""A reading's word for a date begins so if the rest is for `Dialog.periods`."""
CREATED_BY = "created-by:"
"""Followed by a command's name, this word stands for the assignment that an earlier request of the same
message creates."""


class Sense(Enum):
    COMMAND = auto()
    QUESTION = auto()
    """A question on the course, or anything else that asks for no command. Its command asks the tutor."""
    UNCLEAR = auto()
    """The user has to choose one of the other readings."""
    ANSWER = auto()
    """Values for the open dialog."""
    WRONG_ITEM = auto()
    """The dialog is about the wrong assignment or person: "no, the other one". It asks again for the
    arguments whose words are empty."""
    WRONG_COMMAND = auto()
    """The user wanted an answer instead of the dialog: "no, I just want help with it"."""
    REMARK = auto()
    """A greeting, thanks."""
    CANCEL = auto()
    SECRET = auto()
    """Probably a password."""


class Addressee(Flag):
    """Who reads the text of a command."""

    NOBODY = 0
    STUDENT = auto()
    STUDENTS = auto()
    OTHERS = auto()
    """The staff, or a student's classmates."""


class Suitability(Enum):
    """Whether a request makes sense in the present state of the course."""

    EXPECTED = auto()
    """The state speaks for it, as a student's grade does for a complaint."""
    FITS = auto()
    UNTIMELY = auto()
    """It is possible, but unusual now, as an extension for past work is."""
    IMPOSSIBLE = auto()


@dataclass(frozen=True, slots=True)
class Reading:
    """One meaning of a plain message."""

    sense: Sense
    probability: float
    intent: str = ""
    label: str = ""
    """The label of its button. For a remark it is the reply, and for an unclear message the question."""
    command: str = ""
    words: Mapping[str, str] = field(default_factory=dict)
    """The values of the command's arguments, by name."""
    unused: tuple[str, ...] = ()
    """The parts of the message that are neither values nor the wording of the request. Empty if the command
    takes a password."""
    others: Sequence[Reading] = ()
    """Other meanings of the same words, which the reply offers as buttons."""
    rest: Reading | None = None
    """The next part of a message that asks for several things."""
    part: str = ""
    """The words of the message that a `rest` was read from."""
    is_code: bool = False
    """The message has source code, which may be work."""
    more_rows: tuple[Mapping[str, str], ...] = ()
    """All the words of each further target, if the command cannot take them together with `words`."""
    adds_rows: bool = False
    """The targets of this correction join those of the card: "Lab 2 as well"."""
    differences: Mapping[str, str] = field(default_factory=dict)
    """What was added to a stored value, by the result: "points=15" has "2". A correction that names another
    person or item adds the same there."""
    suggested: str = ""
    """Words for the command's text that do not stand on their own. The bot asks, and offers them."""
    only_notifies: bool = False
    """A later request that only tells people about the one before, which concerns them."""
    retracts: bool = False
    """This correction says that the last request was wrong: "sorry, I meant Ben", unlike "and Ben"."""
    replaces: Replaced | None = None

    def with_rows(self, rows: Sequence[Mapping[str, str]]) -> Reading:
        return replace(self, words=rows[0], more_rows=tuple(rows[1:]))

    @property
    def rows(self) -> tuple[Mapping[str, str], ...]:
        return self.words, *self.more_rows

    @property
    def later_parts(self) -> tuple[Reading, ...]:
        return (self.rest, *self.rest.later_parts) if self.rest else ()

    @property
    def question(self) -> Reading | None:
        """The reading that asks the tutor."""
        return next((each for each in (self, *self.others) if each.sense is Sense.QUESTION), None)


@dataclass(frozen=True, slots=True)
class Recent:
    """What a message can refer to: the last request, and what the user has seen last."""

    people: tuple[str, ...] = ()
    """Usernames, in the order in which they were shown."""
    items: tuple[str, ...] = ()
    """Ids of any kind, in the order in which they were shown."""
    request: Reading | None = None
    """It has no intent if it was typed, or sent by a button."""
    saved_by: str = ""
    """The command of the last reply, if it has saved something."""
    subjects: tuple[Subject, ...] = ()
    """Those of the buttons of the last reply."""

    @property
    def is_saved(self) -> bool:
        return bool(self.saved_by)


@dataclass(frozen=True, slots=True)
class Signs:
    """The signs of distress in a text."""

    language: str
    are_weak: bool
    """The message is then handled as usual."""
    are_faint: bool = False
    """They are weak, also in each clause alone."""


class StudyKind(Enum):
    """What a student's message wants from the tutor. The order is that of the model's outputs."""

    QUESTION = "question"
    """A plain question on the subject."""
    OTHER = "other"
    """A command, a personal matter, or a question on how the course is run."""
    BELIEF = "belief"
    OWN_RESULT = "own_result"
    TASK = "task"
    OUTLINE = "outline"
    PRACTICE = "practice"
    EXAM = "exam"
    UNCLEAR = "unclear"
    OTHER_WORDS = "other_words"
    EXAMPLE = "example"
    TROUBLE = "trouble"
    """Handing in has failed."""
    HANDING_IN = "handing_in"
    """A question on its rules."""


@dataclass(frozen=True, slots=True)
class StudyReading:
    kind: StudyKind
    probability: float
    subject: str
    """The words of the message that say what it is about; may be empty."""
    handing_in: float = 0.0
    """The probability that it is about handing in, whatever its kind."""
    outlined: str = ""
    """The subject of a doubtful message that may ask for an outline."""

    @property
    def may_be_on_handing_in(self) -> bool:
        """Likely enough for a button or a question."""
        return self.handing_in >= 0.1


class PracticeWish(Enum):
    """What a message below a practice question wants. The order is that of the model's outputs."""

    OTHER = "other"
    HINT = "hint"
    SOLUTION = "solution"
    STOP = "stop"
    GUESS = "guess"
    """A sentence that ends with the answer, such as "I think b"."""
