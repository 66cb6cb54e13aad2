"""The work that a grader has open, and how buttons and typed lines name it."""

from dataclasses import dataclass, replace

from bot.arguments import EXCUSED, item_id
from bot.arguments.pass_or_fail import score_or_result
from bot.arguments.piece_scope import Scope, part_name, part_number
from bot.chat import Chat
from bot.client import Assignment, Piece, PieceKey, PiecePart, Submission
from bot.core.dispatch.prompts import SHOWN
from bot.core.i18n import AnyText
from bot.core.messages import Button
from bot.replies import button
from bot.replies.grade_lines import out_of

COMMAND = "gradenext"
TRAIL_MAX = 30
"""A grader can go back through so many pieces."""


@dataclass(frozen=True, slots=True)
class Work:
    submission: Submission
    assignment: Assignment
    scope: Scope

    @classmethod
    def of(cls, piece: Piece, submission: Submission, assignment: Assignment) -> Work:
        part = open_part(piece)
        version = piece.version if piece.version or (part and part.graded) else None
        scope = Scope(part_number(piece.part, assignment), version, bool(piece.regrade_id and not part))
        return cls(submission, assignment, scope)

    @property
    def part(self) -> str:
        return part_name(self.scope.part, self.assignment)

    @property
    def key(self) -> PieceKey:
        return self.scope.key(self.submission.id, self.assignment)

    def button(self, label: AnyText, *words: str) -> Button:
        return button(label, COMMAND, f"submission={self.submission.id}", *self.scope.words, *words)

    def call(self, shown: int = 0) -> str:
        """Returns the command that gets the lines for this work. `shown` is its Piece.effects_digest."""
        words = COMMAND, self.assignment.id, f"submission={self.submission.id}", *self.scope.words
        return ":".join((*words, f"{SHOWN}={shown}") if shown else words)

    @property
    def opening_call(self) -> str:
        """The command that opens this work, whether it is graded by then or not."""
        return replace(self, scope=Scope(self.scope.part)).call()


async def work_at(chat: Chat, key: PieceKey) -> Work:
    submission = await chat.lms.get(Submission, item_id("S")(key.submission_id))
    assignment = await chat.lms.get(Assignment, submission.assignment_id)
    return Work(submission, assignment, Scope(part_number(key.part, assignment), key.version))


def pile_button(label: AnyText, assignment: Assignment, part: str, *words: str) -> Button:
    """Returns a button that opens the grader's next piece. Without a part, they continue where they were."""
    return button(label, COMMAND, assignment.id, *Scope(part_number(part, assignment)).words, *words)


def open_part(piece: Piece) -> PiecePart | None:
    return next((each for each in piece.parts if each.name == piece.part), None)


def is_graded_team(piece: Piece) -> bool:
    return bool(piece.version) and len(piece.submission_ids) > 1


def points_of(piece: Piece, assignment: Assignment) -> str:
    """Returns the points of the part that the grader has, or else of the whole piece."""
    if piece.excused:
        return str(EXCUSED)
    if part := open_part(piece):
        return out_of(piece.earned, part.maximum)
    return score_or_result(piece.earned, assignment.maximum, assignment.rules.pass_percent)


async def current_piece(chat: Chat, work: Work, suffix: str = "again") -> Piece:
    """Claims the piece to read it. That does not use up what the user has agreed to."""
    return await chat.lms.unconfirmed().claim(f"{chat.request_id}-{suffix}", work.key)


def note_left(chat: Chat, work: Work) -> None:
    others = (each for each in chat.state.left_pieces if each != work.opening_call)
    chat.state = replace(chat.state, left_pieces=(*others, work.opening_call)[-TRAIL_MAX:])


def previous_call(chat: Chat, assignment: Assignment, work: Work | None) -> str:
    """Returns the command that opens the piece which the grader had before, or nothing."""
    trail = [each for each in chat.state.left_pieces if each.split(":")[1] == assignment.id]
    if work and work.opening_call in trail:
        trail = trail[: trail.index(work.opening_call)]
    return trail[-1] if trail else ""
