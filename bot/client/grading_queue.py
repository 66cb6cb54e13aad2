"""Grading in a row: the division among graders, claimed pieces, and comments."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from bot.client.derived import Grade, RubricScore
from bot.client.grading import to_scores
from bot.client.reading import item_of
from bot.client.types import Receipt, from_message, to_message
from bot.client.values import Comment, GraderPosition, MarkPlace, Piece
from bot.client.writing import Calls, post_request, receipt
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class GradedPiece:
    grades: tuple[Grade, ...]
    """One grade for each member of a team. There is none while other parts are not saved."""
    next: Piece


@dataclass(frozen=True, slots=True)
class GivenGrade:
    """A grade as typed, after the rubric was applied."""

    earned: int
    """In hundredths of a point."""
    scores: tuple[RubricScore, ...]
    feedback: str
    bonus: bool = False
    excused: bool = False


@dataclass(frozen=True, slots=True)
class PieceKey:
    submission_id: str
    part: str = ""
    version: int | None = None
    """With a version, the piece is opened also if it is graded, and saving replaces that version."""


@dataclass(frozen=True, slots=True)
class RegradeAnswer:
    regrade_id: str
    text: str


class GradingQueueCalls(Calls):
    async def claim_next(
        self,
        request_id: str,
        assignment_id: str,
        part: str = "",
        *,
        others: bool = False,
        sections: Sequence[str] = (),
        hides_names: bool | None = None,
    ) -> Piece:
        """`others`: after the user's share, also those of others. `sections` replace that share."""
        new = lms_pb2.NewClaim(
            assignment_id=assignment_id, part=part, others=others, sections=sections, hides_names=hides_names
        )
        return await self._claim(request_id, new)

    async def grader_position(
        self, request_id: str, assignment_id: str, *, others: bool = False, sections: Sequence[str] = ()
    ) -> GraderPosition:
        """Returns where the user continues after a break. It claims nothing."""
        new = lms_pb2.NewClaim(assignment_id=assignment_id, others=others, sections=sections)
        response = await self.previewing._post(post_request(request_id, new))
        return from_message(GraderPosition, response.resume)

    async def claim(
        self, request_id: str, key: PieceKey, *, hides_names: bool | None = None, **change: Any
    ) -> Piece:
        """`change` is at most one field of NewClaim.change, and with feedback its `shown_digest`."""
        reopen = key.version is not None
        new = lms_pb2.NewClaim(
            submission_id=key.submission_id, part=key.part, reopen=reopen, hides_names=hides_names, **change
        )
        return await self._claim(request_id, new)

    async def put_mark(
        self,
        request_id: str,
        key: PieceKey,
        mark_id: str,
        comment: Comment | None,
        places: Sequence[MarkPlace] = (),
        *,
        without: MarkPlace | None = None,
        only_here: bool = False,
    ) -> Piece:
        """Makes a write for each place."""
        written = to_message(lms_pb2.Comment, comment) if comment else None
        if not (places or without or only_here or (mark_id and comment)):
            if comment:
                return await self.claim(request_id, key, new_comment=written)
            return await self.claim(request_id, key, add=mark_id)
        mark = lms_pb2.NewMark(id=mark_id, comment=written, only_here=only_here)
        if without:
            mark.remove_place.CopyFrom(to_message(lms_pb2.MarkPlace, without))
        if not places:
            return await self.claim(request_id, key, mark=mark)
        for number, place in enumerate(places):
            mark.add_place.CopyFrom(to_message(lms_pb2.MarkPlace, place))
            piece = await self.claim(f"{request_id}-{number}", key, mark=mark)
        return piece

    async def take_back(self, request_id: str, key: PieceKey, mark_id: str) -> Piece:
        """The comment is still offered."""
        return await self.claim(request_id, key, mark=lms_pb2.NewMark(id=mark_id, take_back=True))

    async def _claim(self, request_id: str, new: lms_pb2.NewClaim) -> Piece:
        return from_message(Piece, (await self._post(post_request(request_id, new))).piece)

    async def grade_piece(
        self,
        request_id: str,
        key: PieceKey,
        given: GivenGrade | int,
        answer: RegradeAnswer | None = None,
        *,
        stop: bool = False,
        check_parts: bool = False,
        alone: bool | None = None,
    ) -> Receipt[GradedPiece]:
        """`given`: typed points, or Piece.earned as the user has seen it. `stop` claims no next piece.
        `alone` leaves the grades of teammates as they are; the default is Piece.alone."""
        new = lms_pb2.NewPieceGrade(
            submission_id=key.submission_id, part=key.part, version=key.version or 0, stop=stop, alone=alone
        )
        if answer:
            new.regrade_reply.CopyFrom(to_message(lms_pb2.NewRegradeReply, answer, resolve=True))
        if isinstance(given, int):
            new.earned, new.check_parts = given, check_parts
        else:
            new.grade.points, new.grade.hundredths = divmod(given.earned, 100)
            new.grade.rubric.extend(to_scores(given.scores))
            new.grade.feedback = given.feedback
            new.grade.bonus, new.grade.excused = given.bonus, given.excused
        response = await self._post(post_request(request_id, new))
        grades = tuple(item_of(Grade, item) for item in response.items)
        return receipt(response, GradedPiece(grades, from_message(Piece, response.piece)))
