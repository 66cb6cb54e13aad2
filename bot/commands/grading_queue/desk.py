"""Makes the state of the desk from the outcome of a step."""

import asyncio
from contextlib import suppress

from bot import arguments
from bot.arguments.piece_scope import Scope, submission_in
from bot.chat import Chat
from bot.client import Assignment, LmsError, Mark, Piece, PieceKey, PiecePart, Regions, Regrade, Submission
from bot.commands.grading_queue import piece_cards
from bot.commands.grading_queue.desk_block import (
    Desk,
    DeskAnswer,
    DeskComment,
    DeskMessage,
    DeskPart,
    DeskPlace,
    DeskRegrade,
    DeskTeam,
    DeskWork,
)
from bot.commands.grading_queue.hidden_names import piece_label, place_label, shown_place
from bot.commands.grading_queue.outcomes import NoPiece, ShownPiece
from bot.commands.grading_queue.regions import Region
from bot.commands.grading_queue.regrade_previews import released_scores
from bot.commands.grading_queue.requests import Wording
from bot.commands.grading_queue.work import Work, is_graded_team, open_part, previous_call
from bot.content.autograder import runs
from bot.content.files.covered_names import paper_of
from bot.content.quiz_formats.pictures import for_page
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.richtext import lines, quote, with_formulas
from bot.replies.disabled_students import REPLY_NOT_READ
from bot.replies.mark_lines import amounts, comment_line, price, signed


async def desk_of(chat: Chat, outcome: ShownPiece | NoPiece) -> Desk:
    if isinstance(outcome, ShownPiece):
        return await _with_piece(chat, outcome)
    return Desk(
        assignment=outcome.assignment.id,
        title=outcome.title,
        notes=lines(*outcome.notes),
        progress="",
        part=outcome.part,
        hides_names=chat.hides_names,
        previous_piece=_previous_piece(chat, outcome.assignment, None),
        buttons=outcome.buttons,
        work=None,
        begins_check=False,
    )


async def _with_piece(chat: Chat, outcome: ShownPiece) -> Desk:
    piece, work = outcome.piece, outcome.work
    submission, assignment = work.submission, work.assignment
    title, known, notes, run, regrade, regions = await asyncio.gather(
        piece_label(chat, submission, piece.submission_ids),
        piece_cards.offered_comments(chat, work),
        piece_cards.about_work(chat, work),
        runs.run_of(chat, submission, assignment),
        _regrade(chat, piece, work),
        _regions(chat, submission),
    )
    chosen = {each.id: each for each in piece.marks}
    marks = {each.id: Mark(id=each.id, comment=each) for each in known} | chosen
    shown = DeskWork(
        submission=submission.id,
        members=piece.submission_ids,
        piece=work.key,
        has_content=bool(submission.text or submission.files),
        earned=piece.earned,
        maximum=(open_part(piece) or assignment).maximum,
        pass_percent=0 if piece.part else assignment.rules.pass_percent,
        adjustment=piece.adjustment,
        in_parts=piece.in_parts,
        own_feedback=piece.own_feedback,
        is_graded=work.scope.version is not None,
        is_changed=piece.unsaved,
        is_excused=piece.excused,
        shown=str(piece.effects_digest),
        comments=[
            _comment(chat, work, each, each.id in chosen) for each in sorted(marks.values(), key=_order)
        ],
        answers=_answers(submission, assignment, regions),
        parts=[_part(each, assignment) for each in piece.parts],
        undecided_parts=piece.undecided_parts,
        regrade=regrade,
        team=DeskTeam(*piece_cards.choices_in_team(chat, work), piece.alone)
        if is_graded_team(piece)
        else None,
        next_submission=piece.next_submission_id,
        earlier=lines(*piece_cards.earlier_grading(piece, work)),
        can_take_over=bool(piece.earlier and piece.earlier.can_take_over),
        paper=paper_of(submission),
        name_field=Region.of(regions.name_field),
        name_on_every_page=regions.name_on_every_page,
    )
    notes += [*piece_cards.findings(chat, work, run), *await piece_cards.warnings(chat, piece, work)]
    return Desk(
        assignment=assignment.id,
        title=title,
        notes=lines(*notes),
        progress="" if regrade else piece_cards.progress(piece),
        part=piece.part,
        hides_names=chat.hides_names,
        previous_piece=_previous_piece(chat, assignment, work),
        buttons=[],
        work=shown,
        begins_check=outcome.begins_check,
    )


def _previous_piece(chat: Chat, assignment: Assignment, work: Work | None) -> PieceKey | None:
    if call := previous_call(chat, assignment, work):
        with suppress(BadValue):  # Its criterion can have left the rubric.
            return Scope.in_call(call).key(submission_in(call), assignment)
    return None


def _order(mark: Mark) -> tuple[bool, int]:
    """A comment keeps its position, because that is its key."""
    return not mark.comment.id, arguments.number_of(mark.comment.id) if mark.comment.id else 0


def _comment(chat: Chat, work: Work, mark: Mark, is_chosen: bool) -> DeskComment:
    comment, points, submission = mark.comment, amounts(mark.comment), work.submission
    wording = Wording.of(comment)
    return DeskComment(
        id=mark.id,
        words=comment.text,
        content=quote(comment.text),
        points=wording.points,
        criterion=wording.criterion,
        price=signed(points[0][1]) if work.part and [*dict(points)] == [work.part] else price(comment),
        uses=comment.uses,
        is_chosen=is_chosen,
        only_here=not comment.id,
        places=[
            DeskPlace(shown_place(chat, submission, each), place_label(chat, submission, each))
            for each in mark.places
        ],
    )


async def _regions(chat: Chat, submission: Submission) -> Regions:
    return await chat.lms.get(Regions, submission.assignment_id) if paper_of(submission) else Regions()


def _answers(submission: Submission, assignment: Assignment, regions: Regions) -> list[DeskAnswer]:
    files = [""] * bool(submission.text.strip()) + [each.sha256 for each in submission.files]
    own = {each.criterion for each in submission.answer_places}
    answers = [*submission.answer_places, *(each for each in regions.answers if each.criterion not in own)]
    return [
        DeskAnswer(line.criterion, files.index(file), max(1, each.place.page), each.place.y)
        for line in assignment.rules.rubric
        for each in answers
        if each.place
        and each.criterion == line.criterion
        and (file := each.place.sha256 or paper_of(submission)) in files
    ]


def _part(part: PiecePart, assignment: Assignment) -> DeskPart:
    return DeskPart(
        name=part.name,
        maximum=part.maximum,
        earned=part.earned,
        graded=part.graded,
        grader=part.grader,
        question=with_formulas(part.question) if part.question else lines(),
        pictures=for_page(part.pictures),
        answer=quote(part.answer) if part.answer else lines(),
        is_filled_by_tests=part.name == assignment.test_criterion,
    )


async def _regrade(chat: Chat, piece: Piece, work: Work) -> DeskRegrade | None:
    if not work.scope.is_regrade:
        return None
    regrade = await chat.lms.get(Regrade, piece.regrade_id)
    messages = [
        DeskMessage(
            author=piece_cards.author_of(chat, each),
            when=chat.calendar.when(each.written_at),
            content=quote(each.text),
            mark_id=each.mark.id if each.mark else "",
            mark=comment_line(each.mark.comment) if each.mark else "",
        )
        for each in regrade.messages
    ]
    may_release, outcomes = bool(chat.roles & MAY_RELEASE), ["", ""]
    if may_release:
        # The desk must also show a piece that cannot be saved as it is.
        with suppress(LmsError):
            outcomes[0] = await released_scores(chat, piece, work, alone=False)
            if is_graded_team(piece):
                outcomes[1] = await released_scores(chat, piece, work, alone=True)
    if regrade.student_disabled:
        outcomes = [f"{each} {REPLY_NOT_READ}".lstrip() for each in outcomes]
    return DeskRegrade(messages, may_release, *outcomes)
