"""Changes the marks, the adjustment and the feedback of the open piece."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from bot import arguments
from bot.arguments.places import IN_A_LINE, is_archive, parse_place
from bot.chat import Chat
from bot.client import Comment, Deduction, MarkPlace
from bot.commands.grading_queue import desk
from bot.commands.grading_queue.hidden_names import as_shown
from bot.commands.grading_queue.new_comments import ONLY_HERE, NewComment, write
from bot.commands.grading_queue.parts import part_called
from bot.commands.grading_queue.piece_cards import COMMENTS_SHOWN, describe
from bot.commands.grading_queue.screens import show_change
from bot.commands.grading_queue.work import Work
from bot.content.files.previews import by_path, own_work_in
from bot.content.files.stored_content import stored_content
from bot.core import phrases
from bot.core.command import PREPARED, BadFiles, BadValue, Values
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.parser import quote
from bot.core.prompts import SHOWN
from bot.replies.mark_lines import amounts

CHANGES = ("comment", "add", "remove", "forget", "adjust", "feedback", "clear")
"""The options that `change` handles."""
PLACES_MAX = 10
_FIRST_PLACE = re.compile(rf"({IN_A_LINE})[\s:,;]*")


def signed_points(word: str) -> int:
    """Reads "-2", "+0.5" and "0", in hundredths of a point. Raises BadValue."""
    word = word.strip()
    if word.startswith(("+", "-", "−", "–")):
        return arguments.points(word[1:]) * (1 if word[0] == "+" else -1)
    if arguments.points(word):
        raise BadValue(_("Type the points with their sign: -{points} or +{points}.", points=word))
    return 0


async def change(chat: Chat, values: Values, work: Work) -> Reply:
    lms, request_id, key = chat.lms, chat.request_id, work.key
    if len(typed := (values["at"] or "").splitlines()) > PLACES_MAX:
        raise BadValue(_("Send at most {count} places at once.", count=PLACES_MAX))
    places = [await _place(chat, work, each) for each in typed]
    if values["comment"] and not values["add"]:
        return await _write_from_options(chat, values, work, places)
    if values["add"]:
        edited = _comment_in(values, work) if values["comment"] else None
        left = await _place(chat, work, values["not_at"]) if values["not_at"] else None
        piece = await lms.put_mark(request_id, key, values["add"], edited, places, without=left)
    elif values["remove"] and desk.is_from_desk(chat):
        # No message has the words of a comment from the desk, so a slip would lose them.
        piece = await lms.take_back(request_id, key, values["remove"])
    elif values["remove"]:
        piece = await lms.claim(request_id, key, remove=values["remove"])
    elif values["forget"]:
        piece = await lms.claim(request_id, key, forget=await _comment_with(chat, values["forget"], work))
    elif values["adjust"] is not None:
        piece = await lms.claim(request_id, key, adjustment=values["adjust"])
    elif values["clear"] == "changes":
        piece = await lms.claim(request_id, key, discard=True)
    else:
        piece = await lms.claim(
            request_id, key, own_feedback=values["feedback"] or "", shown_digest=values[SHOWN]
        )
    return await show_change(chat, piece, work, values["page"] or 1)


def _comment_in(values: Values, work: Work) -> Comment:
    criterion, points = work.part, values["points"] or 0
    if values["criterion"] and not (criterion := part_called(values["criterion"], work.assignment)):
        raise BadValue(phrases.not_a_choice(values["criterion"]))
    amount = (Deduction(criterion=criterion, amount=abs(points)),)
    return Comment(
        text=values["comment"], deductions=amount if points < 0 else (), bonuses=amount if points > 0 else ()
    )


async def _write_from_options(chat: Chat, values: Values, work: Work, places: Sequence[MarkPlace]) -> Reply:
    comment, decision = _comment_in(values, work), values.get(PREPARED) or values["same"] or ""
    if comment.deductions and not comment.deductions[0].criterion:
        rubric, amount = work.assignment.rules.rubric, comment.deductions[0].amount
        if names := [line.criterion for line in rubric if amount <= 100 * line.points]:
            if len(rubric) > 1 and desk.is_from_desk(chat):
                return desk.question(
                    chat, _("Which criterion?"), {f"criterion={quote(each)}": each for each in names}
                )
            if len(rubric) > 1:
                raise BadValue(_("A deduction is from one of these: {criteria}.", criteria=", ".join(names)))
            comment = _comment_in({**values, "criterion": names[0]}, work)
    decision = ONLY_HERE if values["only_here"] else decision
    return await write(chat, work, NewComment(comment, places, decision, values[SHOWN] or 0))


async def write_typed(chat: Chat, work: Work, comment: Comment, *, only_here: bool = False) -> Reply:
    """The places at the start of the words become those of the mark. If the work has no such place, they
    stay in the words."""
    # Without points, words below a regrade request are about that student.
    only_here = only_here or (work.scope.is_regrade and not amounts(comment))
    text, places, decision = comment.text, list[MarkPlace](), ONLY_HERE if only_here else ""
    with suppress(BadValue):
        while len(places) < PLACES_MAX and (found := _FIRST_PLACE.match(text)) and text[found.end() :]:
            places.append(await _place(chat, work, found[1]))
            text = text[found.end() :]
    return await write(chat, work, NewComment(replace(comment, text=text), places, decision))


async def _place(chat: Chat, work: Work, words: str) -> MarkPlace:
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
    known = await chat.lms.comments(work.assignment.id)
    matches = [each for each in known if each.id == words.upper()] or [
        each for each in known if words.casefold() in each.text.casefold()
    ]
    if not matches:
        raise BadValue(_("No comment contains “{words}”.", words=phrases.shorten(words)))
    if len(matches) > 1:
        shown = [f"forget={each.id}: {phrases.shorten(describe(each))}" for each in matches[:COMMENTS_SHOWN]]
        raise BadValue("\n".join([_("Which comment should no longer be offered?"), *shown]))
    return matches[0].id
