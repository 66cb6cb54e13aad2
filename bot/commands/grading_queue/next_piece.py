"""/gradenext: its options, the piece and the step that they mean, and the refusals of the nodes."""

from __future__ import annotations

from dataclasses import replace

from bot import arguments
from bot.arguments.piece_scope import Scope, part_number, submission_in
from bot.chat import Chat
from bot.client import LmsError
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.grading.graded_work import GRADED_WORK
from bot.commands.grading_queue import (
    desk,
    line_handling,
    marking,
    opening,
    regrading,
    router,
    saving,
    screens,
)
from bot.commands.grading_queue.hidden_names import without_names
from bot.commands.grading_queue.new_comments import AS_SAVED, FOR_ALL, ONLY_HERE
from bot.commands.grading_queue.parts import part_called
from bot.commands.grading_queue.work import COMMAND, Work, current_piece, pile_button
from bot.commands.submissions.submissions import SUBMISSION_ID
from bot.core import phrases
from bot.core.command import PREPARED, STAFF, BadValue, ButtonOption, Option, Values
from bot.core.effects import EffectsChanged, digest_in
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.prompts import SHOWN
from bot.core.richtext import plain
from bot.replies import FILE_NUMBER, PAGE
from protos.limits import COMMENT_CHARACTERS_MAX, CRITERION_CHARACTERS_MAX, FEEDBACK_CHARACTERS_MAX

SKIP, STOP = "skip", "stop"
_OUTAGES = frozenset({"UNAVAILABLE", "UNKNOWN"})
_STEPS = (*marking.CHANGES, "text", "save", "then", "answer", "close", "meaning")
"""The options that do something with the open piece."""


def _large_number(word: str) -> int:
    if not (word.isdecimal() and len(word) <= 20 and int(word) < 2**64):
        raise BadValue(phrases.not_a_choice(word))
    return int(word)


def _mark_id(word: str) -> str:
    return arguments.plain_id(arguments.bounded(20)(word))


@router.command(
    COMMAND,
    N_("grade your share of the submissions, one after the other"),
    "/gradenext A1",
    STAFF,
    replace(ASSIGNMENT, required=False),
    Option(
        "part", N_("Which criterion or question do you grade?"), arguments.bounded(CRITERION_CHARACTERS_MAX)
    ),
    Option("names", N_("Are the students' names hidden or shown?"), arguments.one_of("hidden", "shown")),
    Option("others", N_("After your share, also those of other graders: yes or no?"), arguments.yes_or_no),
    Option("submission", N_("Which submission?"), SUBMISSION_ID),
    Option("request", N_("Which regrade request?"), arguments.item_id("R")),
    Option("add", N_("Which comment does it get?"), _mark_id),
    Option("remove", N_("Which comment do you take back?"), _mark_id),
    Option("forget", N_("Which comment should no longer be offered?"), arguments.bounded(100)),
    ButtonOption("comment", arguments.bounded(COMMENT_CHARACTERS_MAX)),
    ButtonOption("points", marking.signed_points),
    Option("criterion", N_("Which criterion?"), arguments.bounded(CRITERION_CHARACTERS_MAX)),
    ButtonOption("only_here", arguments.yes_or_no),
    ButtonOption("same", arguments.one_of(FOR_ALL, ONLY_HERE, AS_SAVED)),
    ButtonOption("at", arguments.bounded(5_000)),
    ButtonOption("not_at", arguments.bounded(5_000)),
    Option("adjust", N_("What is the adjustment? For example -2, +1 or 0."), marking.signed_points),
    Option("feedback", N_("What is your feedback?"), arguments.bounded(FEEDBACK_CHARACTERS_MAX)),
    ButtonOption("clear", arguments.one_of("feedback", "changes")),
    Option("save", N_("How many points do its comments give?"), arguments.points),
    Option(
        "answer",
        N_("What is your answer to its regrade request?"),
        arguments.bounded(FEEDBACK_CHARACTERS_MAX),
    ),
    ButtonOption("close", arguments.yes_or_no),
    Option("then", N_("Leave it without a grade: skip or stop?"), arguments.one_of(SKIP, STOP)),
    replace(FILE_NUMBER, named=True),
    PAGE,
    ButtonOption("of", Scope.parse),
    ButtonOption(SHOWN, _large_number),
    ButtonOption("read", _large_number),
    ButtonOption("once", _large_number),
    ButtonOption("unapplied", str),
    ButtonOption("meaning", arguments.bounded(8)),
    arguments.text_arg(
        "text", N_("A comment, or the points with your feedback."), FEEDBACK_CHARACTERS_MAX, required=False
    ),
    subject=replace(GRADED_WORK, args=("submission", "of"), name=opening.name_of_work),
    lists=("pending",),
    label=N_("Start grading"),
)
async def grade_next(chat: Chat, values: Values) -> Reply:
    if values["names"]:
        chat.hides_names = values["names"] == "hidden"
    try:
        reply = await _run(chat, values)
    except BadValue as bad:
        if not desk.is_from_desk(chat):
            raise
        reply = desk.refusal(str(bad))
    except LmsError as error:
        is_outage = error.code in _OUTAGES
        if error.code == "UNAUTHENTICATED" or not (is_outage or str(error)):
            raise
        if desk.is_from_desk(chat):
            why = _("The course servers do not answer.") if is_outage else error.message
            reply = desk.refusal(why, repeats=is_outage)
        elif chat.hides_names and not is_outage:
            reply = Reply(plain(error.message), refused=True)
        else:
            raise
    return without_names(chat, reply)


async def _run(chat: Chat, values: Values) -> Reply:
    steps = {name for name in _STEPS if values[name] is not None}
    _check_options(values, steps)
    names_work = any(values[name] for name in ("assignment", "submission", "request", "part"))
    if values["names"] and not (names_work or steps):
        values = {**values, "submission": submission_in(chat.expected)}
    if not values["submission"]:
        if steps - {"forget"}:
            raise BadValue(_("Type /gradenext and an assignment, such as /gradenext “Clocks”."))
        return await (opening.open_request if values["request"] else opening.begin)(chat, values)
    work = await _work(chat, values)
    try:
        if not (steps or values["page"]):
            return await opening.open_work(chat, work, values["file"])
        return await _step_as_shown(chat, values, work)
    except LmsError as error:
        if error.reason not in opening.GONE:
            raise
        go_on = [pile_button(_("Continue"), work.assignment, work.part).primary]
        why, outcome = str(error.message), _("Nothing was saved.")
        screen = screens.show_no_piece(chat, work.assignment, work.part, why, outcome, buttons=go_on)
        return screens.refused(why, screen) if screen.result else replace(screen, refused=True)


def _check_options(values: Values, steps: set[str]) -> None:
    """Refuses a line of which some options would be ignored. The buttons of a question repeat its line."""
    if values.get(PREPARED):
        return
    together = ({"add", "comment"}, {"save", "meaning"}, {"save", "answer", "close"})
    if len(steps) > 1 and not any(steps <= each for each in together):
        raise BadValue(_("Send these one after the other: {options}.", options=", ".join(sorted(steps))))
    needs = {"points": "comment", "only_here": "comment", "same": "comment", "not_at": "add"}
    for name, needed in (needs | {"at": "add" if "add" in steps else "comment"}).items():
        if values[name] is not None and needed not in steps:
            raise BadValue(_("{option}= needs {other}= too.", option=name, other=needed))


async def _work(chat: Chat, values: Values) -> Work:
    submission = await chat.lms.submission(values["submission"])
    assignment = await chat.lms.assignment(submission.assignment_id)
    scope = values["of"] or Scope()
    if values["part"]:
        if not (name := part_called(values["part"], assignment)):
            raise BadValue(phrases.not_a_choice(values["part"]))
        scope = replace(scope, part=part_number(name, assignment))
    work = Work(submission, assignment, scope)
    if values["of"] or values["part"] or chat.incoming.press or not chat.incoming.text.startswith("/"):
        return work
    # A typed command is about the part and the version that the chat has open.
    is_open = chat.expected.startswith(f"{work.call()}:")
    return replace(work, scope=Scope.in_call(chat.expected)) if is_open else work


async def _step_as_shown(chat: Chat, values: Values, work: Work) -> Reply:
    """Shows the piece again if it is no longer what its card has shown."""
    try:
        return await _step(chat, values, work)
    except LmsError as error:
        if error.code != "ABORTED":
            if not values["once"] or error.reason in opening.GONE or error.code in _OUTAGES:
                raise
            # The nodes store a refusal, so the desk needs a new `once` for its next attempt.
            screen = await screens.show_change(chat, await current_piece(chat, work), work)
            return screens.refused(error.message, screen)
    except EffectsChanged as changed:
        saved = changed.preview.effect("SAVES_COMMENTS")
        if saved is None or (digest_in(chat.incoming.press) or values[SHOWN] or 0) in {0, saved.digest}:
            raise  # The core lists what the piece's card does not show.
    return await saving.changed_piece(chat, work)


async def _step(chat: Chat, values: Values, work: Work) -> Reply:
    if any(values[name] is not None for name in marking.CHANGES):
        return await marking.change(chat, values, work)
    if values["answer"] or values["close"]:
        return await regrading.handle_answer(chat, values, work)
    if values["save"] is not None:
        return await saving.save_as_shown(chat, values, work)
    if values["text"] or values["meaning"]:
        return await line_handling.handle_line(chat, values, work)
    if values["then"]:
        return await saving.leave(chat, work, skip=values["then"] == SKIP)
    return await screens.show_change(chat, await current_piece(chat, work), work, values["page"] or 1)
