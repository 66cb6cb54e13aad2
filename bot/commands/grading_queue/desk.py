"""Fills the block of the desk, and answers the lines that a desk sends."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from bot import arguments
from bot.arguments.places import place_word
from bot.chat import Chat
from bot.client import Assignment, LmsError, Mark, Piece, PiecePart
from bot.commands.grading_queue import piece_cards
from bot.commands.grading_queue.desk_block import (
    Desk,
    DeskChoice,
    DeskComment,
    DeskMessage,
    DeskPart,
    DeskPlace,
    DeskRegrade,
    DeskResult,
    DeskWork,
)
from bot.commands.grading_queue.hidden_names import piece_label, place_label, shown_place
from bot.commands.grading_queue.regrade_previews import released_scores
from bot.commands.grading_queue.work import Work, marks_of, open_part, pile_button, previous_call
from bot.content.autograder import runs
from bot.core import phrases
from bot.core.command import MAY_RELEASE
from bot.core.context import using
from bot.core.effects import CONSENT
from bot.core.i18n import AnyText
from bot.core.messages import Button, Reply
from bot.core.prompts import SHOWN
from bot.core.richtext import Content, lines, plain, quote, with_formulas
from bot.replies.mark_lines import amounts, comment_line, price, signed


def is_from_desk(chat: Chat) -> bool:
    return bool(chat.incoming.draws_blocks and chat.incoming.text and chat.incoming.pressed_on)


async def with_piece(chat: Chat, piece: Piece, work: Work) -> Reply:
    submission, assignment = work.submission, work.assignment
    title, known, notes, run, regrade = await asyncio.gather(
        piece_label(chat, submission, piece.submission_ids),
        piece_cards.offered_comments(chat, work),
        piece_cards.about_work(chat, work),
        runs.run_of(chat, submission, assignment),
        _regrade(chat, piece, work),
    )
    chosen = {each.id: each for each in marks_of(piece)}
    marks = {each.id: Mark(id=each.id, comment=each) for each in known} | chosen
    guard = f"read={len(regrade.messages)}" if regrade else f"once={secrets.randbits(64)}"
    shown = DeskWork(
        submission=submission.id,
        call=work.call(),
        has_content=bool(submission.text or submission.files),
        earned=piece.earned,
        maximum=(open_part(piece) or assignment).maximum,
        adjustment=piece.adjustment,
        own_feedback=piece.own_feedback,
        is_graded=work.scope.version is not None,
        is_changed=piece.unsaved,
        is_excused=piece.excused,
        shown=str(piece.effects_digest),
        save=f"save={phrases.plain_points(piece.earned)}:{SHOWN}={piece.effects_digest}:{guard}",
        comments=[
            _comment(chat, work, each, each.id in chosen) for each in sorted(marks.values(), key=_order)
        ],
        parts=[_part(each, assignment) for each in piece.parts],
        regrade=regrade,
        next_submission=piece.next_submission_id,
    )
    notes += [*piece_cards.findings(chat, work, run), *await piece_cards.warnings(chat, piece, work)]
    desk = replace(
        _empty(chat, assignment, piece.part, title, notes, piece_cards.further_buttons(chat, piece, work)),
        progress="" if regrade else piece_cards.progress(piece),
        previous=previous_call(chat, assignment, work),
        work=shown,
    )
    return _reply(chat, desk, assignment)


def without_piece(
    chat: Chat,
    assignment: Assignment,
    part: str,
    title: str,
    notes: Sequence[Content],
    buttons: Sequence[Button],
) -> Reply:
    return _reply(chat, _empty(chat, assignment, part, title, notes, buttons), assignment)


def _empty(
    chat: Chat,
    assignment: Assignment,
    part: str,
    title: str,
    notes: Sequence[Content],
    buttons: Sequence[Button],
) -> Desk:
    return Desk(
        assignment=assignment.id,
        title=title,
        notes=lines(*notes),
        progress="",
        part=part,
        hides_names=chat.hides_names,
        call=pile_button("", assignment, part).data,
        previous=previous_call(chat, assignment, None),
        buttons=buttons,
        work=None,
    )


def _reply(chat: Chat, desk: Desk, assignment: Assignment) -> Reply:
    if is_from_desk(chat):
        # Nobody reads this text. With it, the core need not ask the nodes for the assignment's title.
        return Reply(plain(assignment.label), result=DeskResult(desk))
    # The desk moves on without a message, so a line in the chat must not reach its first piece.
    return Reply(lines(desk), next_message="")


def refusal(why: AnyText, *, repeats: bool = False) -> Reply:
    return Reply(plain(why), refused=True, result=DeskResult(repeats=repeats))


def question(chat: Chat, text: str, labels: Mapping[str, str]) -> Reply:
    """Each choice is the desk's line again, with the options that are the key of its label."""
    choices = [DeskChoice(label, f"{chat.incoming.text} {options}") for options, label in labels.items()]
    return Reply(plain(text), result=DeskResult(question=text, choices=choices))


def _order(mark: Mark) -> tuple[bool, int]:
    """A comment keeps its position, because that is its key."""
    return not mark.comment.id, arguments.number_of(mark.comment.id) if mark.comment.id else 0


def _comment(chat: Chat, work: Work, mark: Mark, is_chosen: bool) -> DeskComment:
    comment, points, submission = mark.comment, amounts(mark.comment), work.submission
    return DeskComment(
        id=mark.id,
        words=comment.text,
        content=quote(comment.text),
        points=sum(amount for _criterion, amount in points),
        criterion=points[0][0] if len(points) == 1 else "",
        price=signed(points[0][1]) if work.part and [*dict(points)] == [work.part] else price(comment),
        uses=comment.uses,
        is_chosen=is_chosen,
        only_here=not comment.id,
        places=[
            DeskPlace(
                shown_place(chat, submission, each), place_label(chat, submission, each), place_word(each)
            )
            for each in mark.places
        ],
    )


def _part(part: PiecePart, assignment: Assignment) -> DeskPart:
    return DeskPart(
        name=part.name,
        maximum=part.maximum,
        earned=part.earned,
        graded=part.graded,
        grader=part.grader,
        question=with_formulas(part.question) if part.question else lines(),
        answer=quote(part.answer) if part.answer else lines(),
        call="" if part.name == assignment.test_criterion else pile_button("", assignment, part.name).data,
    )


async def _regrade(chat: Chat, piece: Piece, work: Work) -> DeskRegrade | None:
    if not work.scope.is_regrade:
        return None
    messages = [
        DeskMessage(
            author=piece_cards.author_of(chat, each),
            when=chat.calendar.when(each.written_at),
            content=quote(each.text),
            mark_id=each.mark.id if each.mark else "",
            mark=comment_line(each.mark.comment) if each.mark else "",
        )
        for each in (await chat.lms.regrade(piece.regrade_id)).messages
    ]
    may_release, outcome = bool(chat.roles & MAY_RELEASE), ""
    if may_release:
        # The desk must also show a piece that cannot be saved as it is.
        with using(CONSENT, None), suppress(LmsError):
            outcome = await released_scores(chat, piece, work)
    return DeskRegrade(messages, may_release, outcome)
