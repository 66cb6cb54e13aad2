"""Changes the marks, the adjustment and the feedback of the open piece."""

import asyncio
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from bot import arguments
from bot.arguments.places import IN_A_LINE, is_archive, parse_place
from bot.chat import Chat
from bot.client import Comment, MarkPlace
from bot.commands.grading_queue.hidden_names import as_shown
from bot.commands.grading_queue.new_comments import write
from bot.commands.grading_queue.outcomes import Outcome, same_work
from bot.commands.grading_queue.piece_cards import COMMENTS_SHOWN, describe
from bot.commands.grading_queue.requests import (
    PLACES_MAX,
    AdjustPoints,
    GiveComment,
    PieceRequest,
    SetFeedback,
    TakeBackComment,
    Wording,
    WriteComment,
)
from bot.commands.grading_queue.work import Work, current_piece
from bot.content.files.previews import by_path, own_work_in
from bot.content.files.stored_content import stored_content
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.errors import LmsError, labelled
from bot.core.i18n import _
from bot.replies.mark_lines import amounts

_FIRST_PLACE = re.compile(rf"({IN_A_LINE})[\s:,;]*")


def signed_points(word: str) -> int:
    """Reads "-2", "+0.5" and "0", in hundredths of a point. Raises BadValue."""
    word = word.strip()
    if word.startswith(("+", "-", "−", "–")):
        return arguments.points(word[1:]) * (1 if word[0] == "+" else -1)
    if arguments.points(word):
        raise BadValue(_("Type the points with their sign: -{points} or +{points}.", points=word))
    return 0


def bare(text: str) -> str:
    """Returns the text for a comparison that ignores spaces and case."""
    return "".join(text.casefold().split())


def check_places(places: Sequence[object]) -> None:
    if len(places) > PLACES_MAX:
        raise BadValue(_("Send at most {count} places at once.", count=PLACES_MAX))


async def give_comment(chat: Chat, work: Work, request: GiveComment) -> Outcome:
    check_places(request.places)
    edited = request.wording.comment if request.wording else None
    piece = await chat.lms.put_mark(
        chat.request_id, work.key, request.id, edited, request.places, without=request.removed_place
    )
    return same_work(piece, work)


async def take_back_comment(chat: Chat, work: Work, request: TakeBackComment) -> Outcome:
    if request.stays_offered:
        return same_work(await chat.lms.take_back(chat.request_id, work.key, request.id), work)
    return same_work(await chat.lms.claim(chat.request_id, work.key, remove=request.id), work)


async def forget_comment(chat: Chat, work: Work, words: str) -> Outcome:
    comment_id = await _comment_with(chat, words, work)
    return same_work(await chat.lms.claim(chat.request_id, work.key, forget=comment_id), work)


async def adjust_points(chat: Chat, work: Work, request: AdjustPoints) -> Outcome:
    points = request.points
    if request.part:
        if points < 0:
            raise BadValue(_("Type the points as a number, such as 7.5."))
        score = {"criterion": request.part, "points": points // 100, "hundredths": points % 100}
        with labelled(points=request.part):
            return same_work(await chat.lms.claim(chat.request_id, work.key, score=score), work)
    offset = 0
    if request.is_total:
        piece = await current_piece(chat, work)
        offset = piece.adjustment - piece.earned
    elif request.is_beside_parts and not work.part:
        offset = (await current_piece(chat, work)).in_parts
    try:
        piece = await chat.lms.claim(
            chat.request_id, work.key, adjustment=points + offset, beside_criteria=request.is_beside_parts
        )
    except LmsError as error:
        if "adjustment" not in error.violations:
            raise
        # The nodes name the limits of their adjustment, which is not the number that was typed.
        field = _("Points") if request.is_total else _("Adjustment")
        typed = ("-" if points < 0 else "") + phrases.format_points(abs(points))
        if points + offset > 0:
            raise BadValue(_("{field}: {points} is too high.", field=field, points=typed)) from error
        raise BadValue(_("{field}: {points} is too low.", field=field, points=typed)) from error
    return same_work(piece, work)


async def set_feedback(chat: Chat, work: Work, request: SetFeedback) -> Outcome:
    shown = int(request.shown) if request.shown else None
    if request.replaces:
        piece = await current_piece(chat, work)
        is_seen = bare(piece.own_feedback) in map(bare, (request.words, *request.replaces))
        shown = piece.effects_digest if is_seen else 0
    with labelled(own_feedback=_("Feedback")):
        piece = await chat.lms.claim(
            chat.request_id, work.key, own_feedback=request.words, shown_digest=shown
        )
    return same_work(piece, work)


async def take_over(chat: Chat, work: Work, request: PieceRequest) -> Outcome:
    return same_work(await chat.lms.claim(chat.request_id, work.key, take_over=True), work)


async def discard_changes(chat: Chat, work: Work, request: PieceRequest) -> Outcome:
    return same_work(await chat.lms.claim(chat.request_id, work.key, discard=True), work)


async def write_comment(chat: Chat, work: Work, request: WriteComment) -> Outcome:
    check_places(request.places)
    wording, rubric = request.wording, work.assignment.rules.rubric
    criterion = wording.criterion or work.part
    names = [line.criterion for line in rubric if 0 < -wording.points <= 100 * line.points]
    if names and not criterion:
        if len(rubric) > 1:
            raise BadValue(_("A deduction is from one of these: {criteria}.", criteria=", ".join(names)))
        criterion = names[0]
    return await write(chat, work, replace(request, wording=replace(wording, criterion=criterion)))


async def write_typed(chat: Chat, work: Work, comment: Comment, *, only_here: bool = False) -> Outcome:
    """The places at the start of the words become those of the mark. If the work has no such place, they
    stay in the words."""
    # Without points, words below a regrade request are about that student.
    only_here = only_here or (work.scope.is_regrade and not amounts(comment))
    text, places = comment.text, list[MarkPlace]()
    with suppress(BadValue):
        while len(places) < PLACES_MAX and (found := _FIRST_PLACE.match(text)) and text[found.end() :]:
            places.append(await place_called(chat, work, found[1]))
            text = text[found.end() :]
    wording = replace(Wording.of(comment), words=text)
    return await write(
        chat, work, WriteComment(work.key, wording, tuple(places), "here" if only_here else None)
    )


async def place_called(chat: Chat, work: Work, words: str) -> MarkPlace:
    """Archives are downloaded only if no file has the name. Raises BadValue."""
    submission = as_shown(chat, work.submission)
    with suppress(BadValue):
        return parse_place(words, submission)
    packed = []
    for file in filter(is_archive, submission.files):
        content = await stored_content(chat.lms, submission.id, file.sha256)
        with suppress(BadFiles):
            archive, _notes = await asyncio.to_thread(own_work_in, file.name, content)
            packed += [MarkPlace(sha256=file.sha256, member=path) for path in by_path(archive)]
    return parse_place(words, submission, packed)


async def _comment_with(chat: Chat, words: str, work: Work) -> str:
    """Returns the id of the comment with these words. Raises BadValue."""
    known = await chat.lms.get_all(Comment, assignment_id=work.assignment.id)
    matches = [each for each in known if each.id == words.upper()] or [
        each for each in known if words.casefold() in each.text.casefold()
    ]
    if not matches:
        raise BadValue(_("No comment contains “{words}”.", words=phrases.shorten(words)))
    if len(matches) > 1:
        shown = [f"forget={each.id}: {phrases.shorten(describe(each))}" for each in matches[:COMMENTS_SHOWN]]
        raise BadValue("\n".join([_("Which comment should no longer be offered?"), *shown]))
    return matches[0].id
