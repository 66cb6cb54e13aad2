"""Where a grader continues after a break, and which parts of a piece nobody has decided."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.grading.piece_queue import Queue
from lms_cluster.classroom.rules_versions import UNREAD_PARTS_VERSION
from lms_cluster.classroom.standing.sheets import WHOLE
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading_queue import GraderPosition
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among


def store_position(queue: Queue, context: ApplyContext) -> None:
    if context.version < UNREAD_PARTS_VERSION:
        return
    grader = context.author.username
    GraderPosition.update(is_latest=False).where(GraderPosition.grader == grader).execute()
    row = GraderPosition.insert(
        grader=grader,
        assignment=queue.assignment,
        part=queue.part,
        sections=",".join(queue.sections),
        is_latest=True,
        hides_names=hides_names(context),
    )
    row.on_conflict_replace().execute()


def store_choice_of_names(data: lms.NewClaim, context: ApplyContext) -> None:
    if data.HasField("hides_names"):
        own = GraderPosition.grader == context.author.username
        GraderPosition.update(hides_names=data.hides_names).where(own).execute()


def hides_names(context: ApplyContext) -> bool:
    if context.version < UNREAD_PARTS_VERSION:
        return False
    return GraderPosition.get_or_none(grader=context.author.username, hides_names=True) is not None


def position_to_resume(queue: Queue, context: ApplyContext, *, others: bool) -> lms.GraderPosition | None:
    """Returns None if the grader has asked for a certain part."""
    if queue.part or context.version < UNREAD_PARTS_VERSION:
        return None
    latest = GraderPosition.get_or_none(grader=context.author.username, is_latest=True)
    last = _last_position(queue.assignment, context)
    return lms.GraderPosition(
        latest_assignment_id=ids.ASSIGNMENT.id(latest.assignment_id) if latest else "",
        part=_part_to_resume(queue, last.part if last else None, others=others),
        sections=_sections_with_work(queue, last.sections.split(",")) if last and last.sections else [],
    )


def _last_position(assignment: Assignment, context: ApplyContext) -> GraderPosition | None:
    return GraderPosition.get_or_none(grader=context.author.username, assignment=assignment)


def goes_by_parts(assignment: Assignment, context: ApplyContext) -> bool:
    last = _last_position(assignment, context)
    return last is not None and last.part != WHOLE


def _sections_with_work(queue: Queue, sections: list[str]) -> list[str]:
    return [section for section in sections if queue.pieces_in([section]) & queue.ungraded.keys()]


def _part_to_resume(queue: Queue, last_part: str | None, *, others: bool) -> str:
    """Returns the first part with free work, beginning at the last one. A new grader gets a part only if
    the work is on paper, or some of theirs is partly graded."""
    if last_part == WHOLE:
        return WHOLE
    share = {piece: members for piece, members in queue.ungraded.items() if others or queue.is_own(piece)}
    is_paper_exam = queue.assignment.on_paper and len(queue.parts) > 1
    if last_part is None and not is_paper_exam:
        submissions = [number for members in share.values() for number in members]
        saved = GradedPart.select().where(among(GradedPart.submission, submissions), ~GradedPart.in_grade)
        if not saved.exists():
            return WHOLE
    start = next((place for place, part in enumerate(queue.parts) if part.name == last_part), 0)
    for part in queue.parts[start:] + queue.parts[:start]:
        claimed = {claim.submission_id for claim in queue.live if claim.part in (WHOLE, part.name)}
        if (queue.waiting_for(part) - claimed) & share.keys():
            return part.name
    return WHOLE


def undecided_parts(piece: OpenPiece, context: ApplyContext) -> list[str]:
    """Returns the parts that would get their points unread if the whole were saved. Saving decides all parts
    only where neither the piece nor its grader goes by parts."""
    by_hand = [name for name in piece.start.parts if name not in piece.tested]
    if piece.part or piece.grade or len(by_hand) < 2 or context.version < UNREAD_PARTS_VERSION:
        return []
    if not (piece.graded_parts or goes_by_parts(piece.assignment, context)):
        return []
    decided = {*piece.graded_parts, *(entry.part for entry in piece.current.entries())}
    return [name for name in by_hand if name not in decided]
