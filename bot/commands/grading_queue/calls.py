"""Translates the options of /gradenext that nobody types into requests. They come from buttons."""

from typing import get_args

from bot import arguments
from bot.arguments.piece_scope import Scope
from bot.arguments.places import place_word
from bot.chat import Chat
from bot.client import Comment
from bot.commands.grading_queue import marking, regrading, saving, unapplied_lines
from bot.commands.grading_queue.line_handling import TypedLine, handle_line
from bot.commands.grading_queue.outcomes import Outcome, same_work
from bot.commands.grading_queue.parts import part_called
from bot.commands.grading_queue.piece_cards import refused
from bot.commands.grading_queue.requests import (
    AnswerRegrade,
    Decision,
    GiveComment,
    LeavePiece,
    PieceRequest,
    SavePiece,
    SetFeedback,
    TakeBackComment,
    Wording,
    WriteComment,
    large_number,
    mark_id,
)
from bot.commands.grading_queue.work import Work, current_piece, open_part
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.confirmation import PREPARED, Prepared
from bot.core.dispatch.prompts import SHOWN
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.previews.effects import digest_in
from bot.replies import FILE_NUMBER, PAGE
from protos.limits import COMMENT_CHARACTERS_MAX, CRITERION_CHARACTERS_MAX, FEEDBACK_CHARACTERS_MAX

OPTIONS = (
    ButtonOption("of", Scope.parse),
    ButtonOption(SHOWN, large_number),
    ButtonOption("add", mark_id),
    ButtonOption("remove", mark_id),
    ButtonOption("comment", arguments.bounded(COMMENT_CHARACTERS_MAX)),
    ButtonOption("points", marking.signed_points),
    ButtonOption("criterion", arguments.bounded(CRITERION_CHARACTERS_MAX)),
    ButtonOption("at", arguments.bounded(5_000)),
    ButtonOption("clear", arguments.one_of("feedback", "changes")),
    ButtonOption("take", arguments.one_of("earlier")),
    ButtonOption("save", arguments.points),
    ButtonOption("answer", arguments.bounded(FEEDBACK_CHARACTERS_MAX)),
    ButtonOption("close", arguments.yes_or_no),
    ButtonOption("read", large_number),
    ButtonOption("then", arguments.one_of("skip", "stop")),
    ButtonOption("unapplied", str),
    ButtonOption("meaning", arguments.bounded(8)),
    ButtonOption("file", FILE_NUMBER.parse),
    PAGE,
)
_CHANGES = frozenset({"comment", "add", "remove", "forget", "clear", "take"})
_STEPS = _CHANGES | {"text", "save", "then", "answer", "close", "meaning"}


class CallArgs(Prepared):
    text: str | None
    forget: str | None
    of: Scope | None
    shown: str | None
    add: str | None
    remove: str | None
    comment: str | None
    points: int | None
    criterion: str | None
    at: str | None
    clear: str | None
    take: str | None
    save: int | None
    answer: str | None
    close: bool | None
    read: str | None
    then: str | None
    unapplied: str | None
    meaning: str | None
    file: int | None
    page: int | None


def steps_in(values: CallArgs) -> set[str]:
    """Returns the given options that do something with the open piece."""
    return {name for name in _STEPS if values.get(name) is not None}


def check_options(values: CallArgs) -> None:
    """Refuses a line of which some options would be ignored. The buttons of a question repeat its line."""
    if values.get(PREPARED):
        return
    steps, together = steps_in(values), ({"save", "meaning"}, {"save", "answer", "close"})
    if len(steps) > 1 and not any(steps <= each for each in together):
        raise BadValue(_("Send these one after the other: {options}.", options=", ".join(sorted(steps))))
    for name in ("points", "at"):
        if values.get(name) is not None and "comment" not in steps:
            raise BadValue(_("{option}= needs {other}= too.", option=name, other="comment"))


async def take_step(chat: Chat, work: Work, values: CallArgs) -> Outcome | Reply:
    if steps_in(values) & _CHANGES:
        return await _change(chat, work, values)
    if values["answer"] or values["close"]:
        return await _answer(chat, work, values)
    if values["save"] is not None:
        return await _save(chat, work, values, values["save"])
    if values["text"] or values["meaning"]:
        text, criterion, meaning = values["text"] or "", values["criterion"] or "", values["meaning"] or ""
        return await handle_line(chat, work, TypedLine(text, values["shown"], criterion, meaning))
    if values["then"]:
        request = LeavePiece(work.key, skips=values["then"] == "skip")
        return await saving.leave_piece(chat, work, request)
    return same_work(await current_piece(chat, work), work)


async def _change(chat: Chat, work: Work, values: CallArgs) -> Outcome:
    if values["comment"]:
        return await _comment(chat, work, values)
    if values["add"]:
        return await marking.give_comment(chat, work, GiveComment(work.key, values["add"]))
    if values["remove"]:
        # The words of a comment that was typed are still in the chat.
        request = TakeBackComment(work.key, values["remove"], stays_offered=False)
        return await marking.take_back_comment(chat, work, request)
    if values["forget"]:
        return await marking.forget_comment(chat, work, values["forget"])
    if values["take"] or values["clear"] == "changes":
        step = marking.take_over if values["take"] else marking.discard_changes
        return await step(chat, work, PieceRequest(work.key))
    feedback = SetFeedback(work.key, "", values["shown"])
    return await marking.set_feedback(chat, work, feedback)


async def _comment(chat: Chat, work: Work, values: CallArgs) -> Outcome:
    marking.check_places(typed := (values["at"] or "").splitlines())
    places, criterion = tuple([await marking.place_called(chat, work, each) for each in typed]), work.part
    if values["criterion"] and not (criterion := part_called(values["criterion"], work.assignment)):
        raise BadValue(phrases.not_a_choice(values["criterion"]))
    wording = Wording(values["comment"] or "", values["points"] or 0, criterion)
    decision = next((each for each in get_args(Decision) if each == values.get(PREPARED)), None)
    new = WriteComment(work.key, wording, places, decision, values["shown"] or "0")
    return await marking.write_comment(chat, work, new)


def options_of(request: WriteComment, work: Work) -> dict[str, str]:
    """Returns the options with which a button sends this request again."""
    wording = request.wording
    options = {
        "comment": wording.words,
        "points": "-+"[wording.points > 0] + phrases.plain_points(abs(wording.points)),
        "criterion": wording.criterion,
        "at": "\n".join(map(place_word, request.places)),
        "of": work.scope.word,
        SHOWN: request.shown,
    }
    return {name: word for name, word in options.items() if word}


async def _save(chat: Chat, work: Work, values: CallArgs, earned: int) -> Outcome | Reply:
    if unapplied_lines.unapplied_line(chat, work) and values["meaning"] != unapplied_lines.WITHOUT_LINE:
        part = open_part(await current_piece(chat, work)) if work.part else None
        return unapplied_lines.save_question(chat, work, earned, (part or work.assignment).maximum)
    stamp = digest_in(chat.incoming.press)
    request = SavePiece(work.key, earned, str(stamp) if stamp else values["shown"])
    return await saving.save_piece(chat, work, request)


async def _answer(chat: Chat, work: Work, values: CallArgs) -> Outcome | Reply:
    text, earned = values["answer"] or "", values["save"]
    if values.get(PREPARED) == regrading.AS_COMMENT:
        return await marking.write_typed(chat, work, Comment(text=text))
    if earned is None or values["read"] is None:
        return await regrading.confirmation(chat, work, text)
    alone = {regrading.FOR_ONE: True, regrading.FOR_TEAM: False}.get(values.get(PREPARED, ""))
    request = AnswerRegrade(
        work.key, earned, values["shown"], alone=alone, answer=text, messages_read=int(values["read"])
    )
    outcome = await regrading.answer_regrade(chat, work, request)
    if outcome.refusal:
        return refused(outcome.refusal, await regrading.confirmation(chat, work, text))
    return outcome
