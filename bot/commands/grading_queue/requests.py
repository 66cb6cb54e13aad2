"""The steps of grading, as data. The desk sends them, and `calls` makes them from buttons and commands.

Points are in hundredths, and a deduction is negative.
"""

from dataclasses import dataclass
from typing import Annotated, Literal

from bot import arguments
from bot.client import Comment, Deduction, MarkPlace, PieceKey
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.replies.mark_lines import amounts

PLACES_MAX = 10
"""Each place of a request is a write."""


def large_number(word: str) -> str:
    if not (word.isascii() and word.isdecimal() and len(word) <= 20 and int(word) < 2**64):
        raise BadValue(phrases.not_a_choice(word))
    return word


def mark_id(word: str) -> str:
    return arguments.plain_id(arguments.bounded(20)(word))


Digest = Annotated[str, large_number]
"""It is a text, because JavaScript would round the number."""
Points = Annotated[int, range(-(10**8), 10**8)]
MarkId = Annotated[str, mark_id]
Decision = Literal["all", "here", "saved"]
"""A comment's points are for all work, or only for this work; or it keeps the points that are saved."""


@dataclass(frozen=True, slots=True)
class Pile:
    assignment: Annotated[str, arguments.item_id("A")]
    part: str = ""
    resumes: bool = False
    """Instead of `part`, the grader continues where they were."""


@dataclass(frozen=True, slots=True)
class Wording:
    words: str
    points: Points = 0
    criterion: str = ""
    """It is empty if the points are from the total, or from several criteria."""

    @classmethod
    def of(cls, comment: Comment) -> Wording:
        points = amounts(comment)
        criterion = points[0][0] if len(points) == 1 else ""
        return cls(comment.text, sum(amount for _criterion, amount in points), criterion)

    @property
    def comment(self) -> Comment:
        amount = (Deduction(criterion=self.criterion, amount=abs(self.points)),)
        deductions, bonuses = amount if self.points < 0 else (), amount if self.points > 0 else ()
        return Comment(text=self.words, deductions=deductions, bonuses=bonuses)


@dataclass(frozen=True, slots=True)
class PieceRequest:
    piece: PieceKey


@dataclass(frozen=True, slots=True)
class OpenPiece(PieceRequest):
    hides_names: bool | None = None


@dataclass(frozen=True, slots=True)
class PieceAhead(PieceRequest):
    follows_ungraded: bool
    """One piece less will be left by then."""


@dataclass(frozen=True, slots=True)
class GiveComment(PieceRequest):
    id: MarkId
    places: tuple[MarkPlace, ...] = ()
    removed_place: MarkPlace | None = None
    wording: Wording | None = None
    """Replaces that of a comment which is only for this work."""


@dataclass(frozen=True, slots=True)
class TakeBackComment(PieceRequest):
    id: MarkId
    stays_offered: bool = True
    """Otherwise a comment that nobody has used is deleted."""


@dataclass(frozen=True, slots=True)
class WriteComment(PieceRequest):
    wording: Wording
    places: tuple[MarkPlace, ...] = ()
    decision: Decision | None = None
    """Without it, the bot asks if the words are saved with other points."""
    shown: Digest = "0"
    """With "all": the digest of the changes of grades that the grader has seen."""


@dataclass(frozen=True, slots=True)
class RewordComment(PieceRequest):
    """Changes a comment in all grades."""

    id: MarkId
    wording: Wording


@dataclass(frozen=True, slots=True)
class DeleteComment(PieceRequest):
    """Removes a comment from all grades."""

    id: MarkId
    merge_into: MarkId | None = None


@dataclass(frozen=True, slots=True)
class AdjustPoints(PieceRequest):
    points: Points
    is_total: bool = False
    """The points are those of the piece, and the difference becomes the adjustment."""
    part: str = ""
    """Instead of `is_total`: the points are those of this part of the piece."""
    is_beside_parts: bool = False
    """The adjustment is added to the points of the parts, and not to those of the marks."""


@dataclass(frozen=True, slots=True)
class SetFeedback(PieceRequest):
    """Feedback that the grader has not seen stays, and the words are appended."""

    words: str
    shown: Digest | None = None
    """The digest of the piece as the grader has seen it."""
    replaces: tuple[str, ...] = ()
    """Instead of `shown`: the feedback texts that the grader has seen."""


@dataclass(frozen=True, slots=True)
class LeavePiece(PieceRequest):
    skips: bool
    """Otherwise the grader stops."""


@dataclass(frozen=True, slots=True)
class SeenMarks:
    maximum: int
    adjustment: Points
    feedback: str
    comments: tuple[Wording, ...]
    members: tuple[str, ...]
    """As in `DeskWork`."""


@dataclass(frozen=True, slots=True)
class SavePiece(PieceRequest):
    earned: int
    shown: Digest | None
    """The digest of the piece as the grader has seen it. A typed command has none."""
    expected: SeenMarks | None = None
    """Replaces both if the card showed changes that the nodes did not have yet."""
    stops: bool = False
    """The page chooses what comes next, so no piece of the pile is claimed."""
    alone: bool | None = None
    """The grader has chosen between this member and the team. Otherwise `DeskTeam.is_alone` applies."""


@dataclass(frozen=True, slots=True)
class ReplyToRegrade(PieceRequest):
    """The request stays open, and the grade as it is."""

    answer: str


@dataclass(frozen=True, slots=True, kw_only=True)
class AnswerRegrade(SavePiece):
    answer: str
    messages_read: int
