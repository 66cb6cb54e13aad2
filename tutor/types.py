"""The values that the tutor's modules share: questions, passages, quotes and answers."""

from dataclasses import dataclass
from enum import Enum


class Mode(Enum):
    """How an answer was made."""

    QUOTED = "quoted"
    """The parts of the passages that answer, verbatim."""
    ABSTAINED = "abstained"
    """No sure answer. The quotes are passages that may help; without any, nothing is related."""
    FREE = "free"
    """Generated text, which may be wrong."""
    HINT = "hint"
    """A reference to the passages that answer, without a quote."""


class Policy(Enum):
    """What the course's instructors allow."""

    QUOTE = "quote"
    HINT = "hint"
    """References only, no quotes."""


class Study(Enum):
    """The kind of a message or a reply that is no plain question or answer. See the enum `lms.v1.Study`."""

    OUTLINE = "outline"
    TASK = "task"
    UNCLEAR = "unclear"
    BELIEF = "belief"
    OWN_RESULT = "own_result"
    EXAM = "exam"
    EXAMPLE = "example"
    OTHER_WORDS = "other_words"
    DEFINITION = "definition"
    SECTION_BEFORE = "section_before"
    PRACTICE = "practice"
    PERSON = "person"
    HANDING_IN = "handing_in"


@dataclass(frozen=True, slots=True)
class Passage:
    """A retrieved piece of course material. `score` is that of the search by words; higher is better."""

    material_id: str
    material_title: str
    place: str
    heading: str
    text: str
    score: float
    offset: int = 0
    """Position of `text` in the material's text, in characters."""
    endorsed: bool = False
    """An answer that an instructor endorsed, to the question in `heading`. It can be quoted as a whole."""


@dataclass(frozen=True, slots=True)
class Place:
    """Characters `start` to `end` of a material."""

    material_id: str
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Step:
    """What a student asks for, or can ask for next."""

    study: Study
    place: Place | None = None
    term: str = ""
    """The term that a definition explains."""


@dataclass(frozen=True, slots=True)
class Turn:
    """An earlier message of the student, and what the reply has quoted."""

    query: str
    quoted: tuple[Place, ...]
    is_sure: bool
    marked: tuple[Place, ...] = ()
    """The marks in the quotes."""
    study: Study | None = None
    """The kind of the reply."""


@dataclass(frozen=True, slots=True)
class Exchange:
    """An earlier message as typed, and its reply if a model wrote it."""

    message: str
    explanation: str
    quoted: str = ""


@dataclass(frozen=True, slots=True)
class Explaining:
    """What a model needs to answer in its own words. See `Explaining` in tutor.proto."""

    message: str
    searched_for: str
    """The query, if it differs from the message."""
    earlier: tuple[Exchange, ...]
    hints_only: bool
    with_opened: bool
    open_work: tuple[str, ...] = ()
    task: str = ""


@dataclass(frozen=True, slots=True)
class Question:
    """A query and the passages retrieved for it, in any order."""

    query: str
    passages: tuple[Passage, ...]
    policy: Policy = Policy.QUOTE
    turns: tuple[Turn, ...] = ()
    """The student's latest conversation, oldest first. The query may continue it."""
    added: int = 0
    """The number of passages, at the end, that were retrieved only for that conversation."""
    opened: tuple[Passage, ...] = ()
    """The passages of the item that the student is looking at, in reading order. They may be for this student
    alone."""
    explaining: Explaining | None = None
    step: Step | None = None

    @property
    def quotable(self) -> tuple[Passage, ...]:
        """The passages by their numbers in quotes."""
        return self.passages + self.opened

    @property
    def own_passages(self) -> tuple[Passage, ...]:
        return self.passages[: len(self.passages) - self.added]


@dataclass(frozen=True, slots=True)
class Quote:
    """Characters `start` to `end` of the material that passage number `passage` belongs to.

    `text` is that range, or empty if the quote is only a reference to the whole passage.
    """

    passage: int
    text: str
    start: int
    end: int
    marks: tuple[tuple[int, int], ...] = ()
    """The ranges of `text` that fit the question best; none if that is all of it."""

    @property
    def marked(self) -> list[str]:
        return [self.text[start:end] for start, end in self.marks] or [self.text]


@dataclass(frozen=True, slots=True)
class AnswerPart:
    """The answer to one of several questions in a message. Its quotes follow those of the part before."""

    question: str
    mode: Mode
    short_answer: str
    quotes: int


@dataclass(frozen=True, slots=True)
class Basis:
    """All that a short answer is written from. `text` is the quote that answers."""

    question: str
    heading: str
    text: str
    rule: bool
    """Whether the quote says how the course is run."""
    confidence: float


@dataclass(frozen=True, slots=True)
class Slot:
    """The place of a short answer that is not written yet: a part of the answer, an offset in its text."""

    basis: Basis
    part: int = 0
    offset: int = 0


@dataclass(frozen=True, slots=True)
class Answer:
    """An answer with its sources. `confidence` is the estimated probability that it is right."""

    mode: Mode
    text: str
    quotes: tuple[Quote, ...]
    confidence: float
    lexical_only: bool = False
    """No model was involved, for lack of time."""
    short_answer: str = ""
    """A line above the quotes: a sentence that `writer` generated from them. Often empty."""
    wrong_language: bool = False
    """`text` says, in the language of the question, that the passages are in another one."""
    writer: str = ""
    """The model that generated or checked the short answer."""
    parts: tuple[AnswerPart, ...] = ()
    """Only for a message with several questions."""
    continues: bool = False
    """The message was read as a later turn of the conversation."""
    slots: tuple[Slot, ...] = ()
    refers_to_opened: bool = False
    """The message cannot be understood without the opened item."""
    explained: bool = False
    """A model wrote `text` for this student. The quotes are not part of it."""
    study: Study | None = None
    next_steps: tuple[Step, ...] = ()
