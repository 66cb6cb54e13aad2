"""The state of the desk, at which a page shows a piece beside its card. `page/desk/block.d.ts` has the same
types. Points are in hundredths, and a call has the form of a button's data."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client.values import MarkPlace
from bot.core.blocks import When
from bot.core.messages import Button
from bot.core.richtext import Block, Text, bold, lines


@dataclass(frozen=True, slots=True)
class DeskPlace:
    place: MarkPlace
    label: str
    at: str
    """The place as the options `at` and `not_at` take it."""


@dataclass(frozen=True, slots=True)
class DeskComment:
    id: str
    words: str
    content: Text
    """The words with their formulas."""
    points: int
    """A deduction is negative."""
    criterion: str
    """It is empty if the points are from the total, or from several criteria."""
    price: str
    """The points as people read them, with their criteria."""
    uses: int
    is_chosen: bool
    only_here: bool
    places: Sequence[DeskPlace]


@dataclass(frozen=True, slots=True)
class DeskPart:
    name: str
    maximum: int
    earned: int
    graded: bool
    grader: str
    question: Text
    answer: Text
    call: str
    """Begins to grade this part for the whole class. It is empty if the tests fill the part."""


@dataclass(frozen=True, slots=True)
class DeskMessage:
    author: str
    when: When
    content: Text
    mark_id: str
    mark: str
    """The mark that the student has pointed at, as it was then."""


@dataclass(frozen=True, slots=True)
class DeskRegrade:
    messages: Sequence[DeskMessage]
    may_release: bool
    outcome: str
    """It names the scores that the answer releases."""


@dataclass(frozen=True, slots=True)
class DeskWork:
    submission: str
    call: str
    """Each line about this piece begins with it. Alone, it reads the piece again."""
    has_content: bool
    earned: int
    maximum: int
    adjustment: int
    own_feedback: str
    is_graded: bool
    is_changed: bool
    """It has changes that are not saved yet."""
    is_excused: bool
    shown: str
    """The value of the option `shown` with which a text replaces this feedback."""
    save: str
    """The options that save exactly this state."""
    comments: Sequence[DeskComment]
    parts: Sequence[DeskPart]
    regrade: DeskRegrade | None
    next_submission: str


@dataclass(frozen=True, slots=True)
class Desk(Block):
    assignment: str
    title: str
    notes: Text
    progress: str
    part: str
    hides_names: bool
    call: str
    """Continues with the piece that the grader has, or with the next one."""
    previous: str
    """The call that opens the piece before this one, if there is one."""
    buttons: Sequence[Button]
    """Their replies are messages of the chat."""
    work: DeskWork | None
    """None after Stop, and when nothing is left."""

    @property
    def text(self) -> Text:
        return lines(bold(self.title), *filter(None, [self.progress]))


@dataclass(frozen=True, slots=True)
class DeskChoice:
    label: str
    line: str


@dataclass(frozen=True, slots=True)
class DeskResult:
    """The Reply.result of a line that the desk has sent."""

    desk: Desk | None = None
    """None if the desk stays as it is."""
    note: str = ""
    question: str = ""
    choices: Sequence[DeskChoice] = ()
    repeats: bool = False
    """The nodes did not answer, and the page sends the line again."""
