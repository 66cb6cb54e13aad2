"""Which piece a grader gets, and which one after it."""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import require_not_withdrawn
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.division import ungraded_pieces
from lms_cluster.classroom.grading.grades import require_newest_attempt
from lms_cluster.classroom.grading.parts import GradablePart, named_part, parts_of, settled
from lms_cluster.classroom.rules_versions import MARKS_VERSION
from lms_cluster.classroom.section_members import SectionNames, members
from lms_cluster.classroom.submissions import claims
from lms_cluster.classroom.submissions.shares import Shares
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import ChosenComment, Claim
from storage.state.models.submissions import Submission
from storage.state.sets import delete_rows, values


class Queue:
    """The work of an assignment that waits for a grade, or for one part, as a command's author sees it."""

    def __init__(self, assignment: Assignment, context: ApplyContext, part: str = "") -> None:
        """Raises LmsError WITHDRAWN, INVALID_FIELD."""
        require_not_withdrawn(assignment)
        self.assignment, self.context, self._grader = assignment, context, context.author.username
        self._shares = Shares(assignment)
        self.ungraded = ungraded_pieces(assignment)
        self.parts, self.part, self._waiting = parts_of(assignment), part, set(self.ungraded)
        if part:
            named = named_part(part, self.parts)
            self.part, self._waiting = named.name, self.waiting_for(named)
        rows = claims.claims_for(assignment.number)
        self._own = [each for each in rows if each.grader_id == self._grader]
        others = [each for each in rows if each.grader_id != self._grader and not each.skipped]
        self._rivals = [each for each in others if not part or each.part in ("", self.part)]
        self.live = [each for each in others if claims.is_live(each, context.now_ms)]
        """The claims of other graders, for any part."""
        rivals = [each for each in self._rivals if claims.is_live(each, context.now_ms)]
        self._of_others = {each.submission_id for each in rivals}
        self._next_of_others = {each.next_piece for each in rivals}
        self._next: int | None = None
        chosen = next((each.sections for each in self._own if not each.skipped), "")
        self._choose(chosen.split(",") if chosen else [])

    def waiting_for(self, part: GradablePart) -> set[int]:
        """Returns the pieces in which this part needs a grader."""
        done = settled(part, [number for members in self.ungraded.values() for number in members])
        return {piece for piece, members in self.ungraded.items() if done.isdisjoint(members)}

    def begin(self, sections: Sequence[str]) -> None:
        """A grader who only turns to another part keeps their sections. Raises LmsError INVALID_FIELD."""
        if sections:
            fields = Fields()
            self._choose(SectionNames().existing(fields, "sections", sections))
            fields.done()
        elif any(each.part == self.part for each in self._own if not each.skipped):
            self._choose([])

    def _choose(self, sections: Sequence[str]) -> None:
        self.sections, self._in_sections = sections, self.pieces_in(sections) if sections else set()

    def pieces_in(self, sections: Sequence[str]) -> set[int]:
        theirs = (Submission.assignment == self.assignment) & Submission.student.in_(members(sections))
        return set(values(Submission.select(claims.PIECE).where(theirs)))

    def is_own(self, piece: int) -> bool:
        return piece in self._in_sections if self.sections else self._shares.is_for(self._grader, piece)

    def take(self, submission: Submission, *, graded: bool = False) -> int:
        """Returns the piece. Raises LmsError PIECE_CLAIMED, PIECE_GRADED, and as `require_newest_attempt`."""
        piece, id_ = claims.piece_of(submission), ids.SUBMISSION.id(submission.number)
        if piece not in self.ungraded and not graded:
            require_newest_attempt(submission)
            raise lms_error("PIECE_GRADED", submission=id_)
        if piece in self._of_others:
            raise lms_error("PIECE_CLAIMED", submission=id_)
        self._claim(piece)
        return piece

    def take_next(self, *, others: bool) -> int | None:
        """Claims and returns the piece that the grader already has, or else the next one."""
        held = [each.submission_id for each in self._own if not each.skipped and each.part == self.part]
        held = [each for each in held if not self.sections or self.is_own(each)]
        piece = min(self._free() & set(held), default=None) or self._first(others, None)
        if piece is not None:
            self._claim(piece)
        return piece

    def _first(self, others: bool, without: int | None) -> int | None:
        """The order is: the piece that the grader has left for another, the one that was announced to them,
        the oldest of their share, one in nobody's share, one that was announced to somebody else, with
        `others` the newest of another share, and one that they have skipped."""
        earlier = [each for each in self._own if each.part == self.part]
        held = {each.submission_id for each in earlier if not each.skipped}
        announced = {each.next_piece for each in earlier if not each.skipped}
        skipped = {each.submission_id: turn for turn, each in enumerate(earlier, start=1) if each.skipped}

        def order(piece: int) -> tuple[int, ...]:
            own, unassigned = self.is_own(piece), not self._shares.owners(piece)
            expected = piece not in held, piece not in announced, skipped.get(piece, 0)
            return *expected, not own, piece in self._next_of_others, unassigned, piece if own else -piece

        free = (piece for piece in self._free() if piece != without and (others or self.is_own(piece)))
        return min(free, key=order, default=None)

    def _claim(self, piece: int) -> None:
        """Ends the grader's other claim, and the lapsed ones that this claim excludes."""
        ended = [each for each in self._own if not each.skipped and each.submission_id != piece]
        ended += [each for each in self._rivals if each.submission_id == piece]
        delete_rows([Claim.submission, Claim.grader], [(row.submission_id, row.grader_id) for row in ended])
        if self.context.version < MARKS_VERSION:
            delete_rows([ChosenComment.submission], [(each.submission_id,) for each in ended])
        else:
            following = self._first(not self.is_own(piece), piece)
            self._next = None if following in self._next_of_others else following
        row = Claim(submission=piece, grader=self._grader, renewed_ms=self.context.now_ms, part=self.part)
        row.next_piece, row.sections = self._next or 0, ",".join(self.sections)
        Claim.insert(**row.__data__).on_conflict_replace().execute()
        self._own = [*(each for each in self._own if each.skipped and each.submission_id != piece), row]

    def leave(self, piece: int, *, skip: bool) -> int | None:
        """Gives up the piece that `take` has returned. With `skip`, claims and returns the next one."""
        if not skip:
            delete_rows([Claim.submission, Claim.grader], [(piece, self._grader)])
            return None
        following = self._first(not self.is_own(piece), piece)
        Claim.update(skipped=True).where(Claim.submission == piece, Claim.grader == self._grader).execute()
        self._own[-1].skipped = True
        if following is not None:
            self._claim(following)
        return following

    def finish(self, piece: int, saved: list[int]) -> None:
        """Ends the claims for what the grader has saved of these submissions, including skipped ones."""
        Claim.delete().where(Claim.submission == piece, (Claim.part == self.part) | (not self.part)).execute()
        if self.ungraded.get(piece) == saved:
            self._waiting.discard(piece)

    def _free(self) -> set[int]:
        return self._waiting - self._of_others

    def counts(self) -> lms.Piece:
        free = self._free()
        own = sum(map(self.is_own, free))
        return lms.Piece(
            assignment_id=ids.ASSIGNMENT.id(self.assignment.number),
            left=own,
            left_of_others=len(free) - own,
            claimed=len(self._of_others & self._waiting),
            sections=self.sections,
        )

    def next_id(self) -> str:
        return "" if self._next is None else ids.SUBMISSION.id(self.ungraded[self._next][0])
