"""The state of the desk, at which a page shows a piece beside its card. Points are in hundredths."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client import PieceKey
from bot.client.values import MarkPlace
from bot.commands.grading_queue.regions import Region
from bot.commands.grading_queue.requests import WriteComment
from bot.content.quiz_formats.pictures import QuestionPicture
from bot.core.blocks import When
from bot.core.messages import Button
from bot.core.richtext import Block, Text, bold, lines


@dataclass(frozen=True, slots=True)
class DeskPlace:
    place: MarkPlace
    label: str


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
    pictures: Sequence[QuestionPicture]
    answer: Text
    is_filled_by_tests: bool


@dataclass(frozen=True, slots=True)
class DeskAnswer:
    """A page that the student has marked for a criterion, or else the criterion's region."""

    criterion: str
    file: int
    """From 0. A typed text counts as the first file."""
    page: int
    top: int
    """In ten-thousandths of the page."""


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
    outcome_alone: str
    """The same if the grades of teammates stay as they are."""


@dataclass(frozen=True, slots=True)
class DeskTeam:
    """A change of a graded team is for one member or for all."""

    for_one: str
    for_team: str
    is_alone: bool
    """It applies unless the grader chooses."""


@dataclass(frozen=True, slots=True)
class DeskWork:
    submission: str
    members: Sequence[str]
    """The submissions that saving grades. A team has several."""
    piece: PieceKey
    has_content: bool
    earned: int
    maximum: int
    pass_percent: int
    adjustment: int
    in_parts: int
    """How much of the adjustment the points of the parts already include."""
    own_feedback: str
    is_graded: bool
    is_changed: bool
    """It has changes that are not saved yet."""
    is_excused: bool
    shown: str
    """The digest with which a request says that the grader has seen exactly this state."""
    comments: Sequence[DeskComment]
    answers: Sequence[DeskAnswer]
    parts: Sequence[DeskPart]
    undecided_parts: Sequence[str]
    """Saving asks before it gives points for these."""
    regrade: DeskRegrade | None
    team: DeskTeam | None
    next_submission: str
    earlier: Text
    """The grading of an earlier attempt."""
    can_take_over: bool
    paper: str
    """The digest of the file that regions are on. It is empty unless the first file has fixed pages."""
    name_field: Region | None
    name_on_every_page: bool


@dataclass(frozen=True, slots=True)
class Desk(Block):
    assignment: str
    title: str
    notes: Text
    progress: str
    part: str
    hides_names: bool
    previous_piece: PieceKey | None
    buttons: Sequence[Button]
    """They lead to the chat or to a place."""
    work: DeskWork | None
    """None after Stop, and when nothing is left."""
    begins_check: bool
    """The page goes through graded work from here."""

    @property
    def text(self) -> Text:
        return lines(bold(self.title), *filter(None, [self.progress]))


@dataclass(frozen=True, slots=True)
class DeskChoice:
    label: str
    request: WriteComment


@dataclass(frozen=True, slots=True)
class DeskResult:
    desk: Desk | None = None
    """None with a question."""
    note: str = ""
    question: str = ""
    choices: Sequence[DeskChoice] = ()
