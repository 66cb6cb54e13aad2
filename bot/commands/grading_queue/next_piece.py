"""/gradenext: shows a piece that nobody else gets, takes its comments and points, and shows the next one."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, GivenGrade, LmsError, Piece, Submission
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.grading.graded_work import GRADED_WORK
from bot.commands.grading.grading import grade_saved, ungraded_submissions
from bot.commands.grading.team_grades import team_grades
from bot.commands.grading_queue import router, unapplied_lines
from bot.commands.grading_queue.piece_cards import (
    CHOSEN_CHARACTERS,
    COMMAND,
    COMMENTS_SHOWN,
    chosen_lines,
    describe,
    end_card,
    how_to_grade,
    piece_label,
    points_card,
    typed_call,
    way_back,
    work_card,
)
from bot.commands.grading_queue.typed_lines import Doubt, Meaning, criterion_called, read_line
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import SUBMISSION_ID
from bot.core import phrases
from bot.core.answers import OLD_BUTTON
from bot.core.blocks import facts
from bot.core.command import STAFF, BadValue, MayBeAnswer, Option, Values
from bot.core.context import using
from bot.core.effects import CONSENT, EffectsChanged, digest_in
from bot.core.grader_words import asks_to_go_back, is_for_bot
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import Reply
from bot.core.prompts import SHOWN, may_be_unseen
from bot.core.richtext import lines, plain
from bot.replies import PAGE, button, card, saved_card
from bot.replies.grade_lines import grade_points
from protos.limits import CRITERION_CHARACTERS_MAX, FEEDBACK_CHARACTERS_MAX

SKIP, STOP = "skip", "stop"
_SKIP_WORDS = words_in_all_languages(N_("skip"))
_STOP_WORDS = words_in_all_languages(N_("stop quit")) | words_in_all_languages(
    N_("cancel nevermind forgetit stopgrading")
)
"""Phrases are written without their spaces."""
_GONE = frozenset({"PIECE_CLAIMED", "PIECE_GRADED", "EARLIER_ATTEMPT", "WITHDRAWN"})
"""Reasons why the user can no longer grade the piece."""


def _digest(word: str) -> int:
    if not (word.isdecimal() and len(word) <= 20 and int(word) < 2**64):
        raise BadValue(phrases.not_a_choice(word))
    return int(word)


@router.command(
    COMMAND,
    N_("grade your share of the submissions, one after the other"),
    "/gradenext A1",
    STAFF,
    replace(ASSIGNMENT, required=False),
    Option("others", N_("After your share, also those of other graders: yes or no?"), arguments.yes_or_no),
    Option("submission", N_("Which submission?"), SUBMISSION_ID),
    Option("add", N_("Which comment does it get?"), arguments.item_id("C")),
    Option("remove", N_("Which comment do you take back?"), arguments.item_id("C")),
    Option("forget", N_("Which comment should no longer be offered?"), arguments.bounded(100)),
    Option("save", N_("How many points do its comments give?"), arguments.points),
    Option("then", N_("Leave it without a grade: skip or stop?"), arguments.one_of(SKIP, STOP)),
    Option("criterion", N_("Which criterion?"), arguments.bounded(CRITERION_CHARACTERS_MAX)),
    PAGE,
    Option(SHOWN, N_("Which comments did its card show? The bot fills this in."), _digest),
    Option("unapplied", N_("Which line was not applied? The bot fills this in."), str),
    Option("meaning", N_("Which meaning of that line? Its buttons name it."), arguments.bounded(8)),
    arguments.text_arg(
        "text", N_("A comment, or the points with your feedback."), FEEDBACK_CHARACTERS_MAX, required=False
    ),
    subject=GRADED_WORK,
    lists=("pending",),
    label=N_("Start grading"),
)
async def grade_next(chat: Chat, values: Values) -> Reply:
    if not values["submission"]:
        return await _begin(chat, values)
    submission = await chat.lms.submission(values["submission"])
    assignment = await chat.lms.assignment(submission.assignment_id)
    try:
        if values["text"]:
            return await _handle_line(chat, values, submission, assignment)
        reply = await _handle_unapplied_line(chat, values, submission, assignment)
        return reply or await _handle_button(chat, values, assignment)
    except LmsError as error:
        if error.reason in _GONE:
            go_on = button(_("Continue"), COMMAND, assignment.id).primary
            reply = card(error.message, _("Nothing was saved."), buttons=[go_on])
            return replace(reply, refused=True, next_message="")
        if error.reason != "COMMENTS_CHANGED":
            raise
        return await _changed_piece(chat, submission, assignment)
    except EffectsChanged as changed:
        saved = changed.preview.effect("SAVES_COMMENTS")
        if saved is None or digest_in(chat.incoming.press) in {0, saved.digest}:
            raise  # The core lists what the piece's card does not show.
        return await _changed_piece(chat, submission, assignment)


async def _current_piece(chat: Chat, submission: Submission) -> Piece:
    with using(CONSENT, None):
        return await chat.lms.claim(f"{chat.request_id}-again", submission.id)


async def _changed_piece(chat: Chat, submission: Submission, assignment: Assignment) -> Reply:
    reply = await points_card(chat, await _current_piece(chat, submission), submission, assignment, 1)
    why = _(
        "Nothing was saved, because the comments or points have changed. Please check them, and save again."
    )
    if graded := [each.member for each in await team_grades(chat, submission.id) if each.grade]:
        why = _(
            "Nothing was saved. Already graded: {names}. Please check this card, and save again.",
            names=phrases.names_together([each.display_name for each in graded]),
        )
    return replace(reply, text=lines(why, reply.text), refused=True)


async def _begin(chat: Chat, values: Values) -> Reply:
    """Claims a piece. By default, it is from the assignment whose work has waited longest."""
    if any(values[name] is not None for name in ("text", "add", "remove", "save", "then")):
        raise BadValue(_("Type /gradenext and an assignment, such as /gradenext “Clocks”."))
    wanted = [values["assignment"]]
    if not values["assignment"]:
        wanted = list(dict.fromkeys(each.assignment_id for each in await ungraded_submissions(chat)))
    if not wanted:
        return card(_("Nothing to grade."), buttons=[menu_button("pending")])
    for id_ in wanted:
        piece = await chat.lms.claim_next(f"{chat.request_id}-{id_}", id_, others=bool(values["others"]))
        if piece.submission_id:
            break
    assignment = await chat.lms.assignment(piece.assignment_id)
    if values["forget"] and piece.submission_id:
        return await _handle_button(chat, {**values, "submission": piece.submission_id}, assignment)
    return await _show(chat, piece, assignment, explain=True)


async def _show(chat: Chat, piece: Piece, assignment: Assignment, *, explain: bool = False) -> Reply:
    if not piece.submission_id:
        return await end_card(chat, piece, assignment)
    submission = await chat.lms.submission(piece.submission_id)
    await chat.send(await work_card(chat, submission, assignment))
    hint = how_to_grade(assignment, submission) if explain else ""
    return await points_card(chat, piece, submission, assignment, 1, hint)


async def _handle_button(chat: Chat, values: Values, assignment: Assignment) -> Reply:
    id_ = values["submission"]
    if values["save"] is not None:
        return await _save(chat, id_, values["save"], assignment)
    if values["then"]:
        return await _leave(chat, id_, assignment, skip=values["then"] == SKIP)
    if values["add"]:
        piece = await chat.lms.change_comment(chat.request_id, id_, "add", values["add"])
    elif values["remove"]:
        piece = await chat.lms.change_comment(chat.request_id, id_, "remove", values["remove"])
    elif values["forget"]:
        comment_id = await _comment_with(chat, values["forget"], assignment)
        piece = await chat.lms.change_comment(chat.request_id, id_, "forget", comment_id)
    else:
        piece = await chat.lms.claim(chat.request_id, id_)
        if not values["page"]:
            return await _show(chat, piece, assignment, explain=True)
    return await points_card(chat, piece, await chat.lms.submission(id_), assignment, values["page"] or 1)


async def _comment_with(chat: Chat, words: str, assignment: Assignment) -> str:
    """The id of the comment with these words. Raises BadValue."""
    known = await chat.lms.comments(assignment.id)
    matches = [each for each in known if each.id == words.upper()] or [
        each for each in known if words.casefold() in each.text.casefold()
    ]
    if not matches:
        raise BadValue(_("No comment contains “{words}”.", words=phrases.shorten(words)))
    if len(matches) > 1:
        shown = [f"forget={each.id}: {phrases.shorten(describe(each))}" for each in matches[:COMMENTS_SHOWN]]
        raise BadValue("\n".join([_("Which comment should no longer be offered?"), *shown]))
    return matches[0].id


async def _handle_line(chat: Chat, values: Values, submission: Submission, assignment: Assignment) -> Reply:
    """Applies a typed line. It returns refusals as replies: after a BadValue, the core would look for another
    meaning of the line."""
    line, shown = values["text"], values[SHOWN] or 0
    if reply := await _handle_order(chat, line, submission, assignment):
        return reply
    earlier = _doubt_about(unapplied_lines.unapplied_line(chat, submission), assignment)
    try:
        typed = _for_criterion(earlier, line, assignment) or read_line(line, assignment)
    except BadValue as bad:
        return unapplied_lines.refusal(str(bad), submission, shown)
    is_plain = not (chat.incoming.press or _was_command(chat) or _agreed_digest() is not None)
    if is_plain and may_be_unseen(chat.prompts, chat.incoming):
        doubt = _doubt_about(line, assignment)
        meanings = typed.meanings if isinstance(typed, Doubt) else (typed,)
        if doubt and any(isinstance(each, GivenGrade) for each in meanings):
            return await _ask_with_piece(chat, doubt, line, submission, assignment)
    if isinstance(typed, Doubt):
        if chosen := _for_criterion(typed, values["criterion"] or "", assignment):
            return await _apply(chat, chosen, line, submission, assignment, shown)
        return unapplied_lines.question(typed, line, submission, assignment, shown)
    is_meant = (
        submission.own_claim or chat.incoming.reply_to or chat.incoming.press or chat.incoming.chosen_prompt
    )
    if not (isinstance(typed, GivenGrade) or typed.deductions or is_meant or _was_command(chat)):
        # After a break, words may be about something else.
        raise MayBeAnswer(
            _("Is that a comment on the work that you were grading? If you have finished, type stop."),
            _("Comment without a deduction"),
            typed_call(submission, shown),
        )
    return await _apply(chat, typed, line, submission, assignment, shown)


async def _ask_with_piece(
    chat: Chat, doubt: Doubt, line: str, submission: Submission, assignment: Assignment
) -> Reply:
    """Asks about a typed grade, below the student's name and the comments that it would include."""
    piece = await _current_piece(chat, submission)
    typed = _("“{text}”", text=phrases.excerpt(line, CHOSEN_CHARACTERS))
    about = card(await piece_label(chat, submission), *chosen_lines(piece), typed, doubt.question)
    reply = unapplied_lines.question(doubt, line, submission, assignment, piece.effects_digest)
    return replace(reply, text=about.text)


def _agreed_digest() -> int | None:
    consent = CONSENT.get()
    return consent.digest if consent else None


async def _handle_order(
    chat: Chat, line: str, submission: Submission, assignment: Assignment
) -> Reply | None:
    """Handles words that are meant for the bot. Returns None for any other line."""
    word = "".join(line.lower().strip(" .!").split())
    if word in _SKIP_WORDS | _STOP_WORDS:
        return await _leave(chat, submission.id, assignment, skip=word in _SKIP_WORDS)
    if asks_to_go_back(line):
        return await way_back(chat, submission)
    if is_for_bot(line):
        hint = _("Please choose Save, Skip or Stop. {hint}", hint=how_to_grade(assignment, submission))
        return Reply(plain(hint), refused=True, free_text=True)
    return None


def _was_command(chat: Chat) -> bool:
    return chat.incoming.text.lstrip().lower().startswith(f"/{COMMAND}")


def _doubt_about(line: str, assignment: Assignment) -> Doubt | None:
    with suppress(BadValue):
        typed = read_line(line, assignment) if line else None
        if isinstance(typed, GivenGrade):
            return unapplied_lines.grade_to_check(typed)
        if isinstance(typed, Doubt):
            return typed
    return None


def _for_criterion(doubt: Doubt | None, answer: str, assignment: Assignment) -> Meaning | None:
    """The meaning with the criterion that `answer` gives by its name or its place in the rubric."""
    if doubt is None or not doubt.about_criterion:
        return None
    rubric = assignment.rules.rubric
    by_place = {str(place): line.criterion for place, line in enumerate(rubric, start=1)}
    criterion = by_place.get(answer) or criterion_called(answer, rubric)
    comments = (each for each in doubt.meanings if not isinstance(each, GivenGrade))
    return next((each for each in comments if each.deductions[0].criterion == criterion), None)


async def _handle_unapplied_line(
    chat: Chat, values: Values, submission: Submission, assignment: Assignment
) -> Reply | None:
    """Handles the choice of a meaning, and Save after a line that was not applied. None for other buttons."""
    line, key = unapplied_lines.unapplied_line(chat, submission), values["meaning"]
    shown = unapplied_lines.shown_digest(chat, submission)
    if values["save"] is not None and line and key != unapplied_lines.WITHOUT_LINE:
        return unapplied_lines.save_question(
            values["save"], digest_in(chat.incoming.press), line, submission, assignment, shown
        )
    if values["save"] is not None or not key:
        return None
    doubt = _doubt_about(line, assignment)
    meaning = unapplied_lines.meanings_by_key(doubt, line).get(key) if doubt else None
    if meaning is None:
        raise BadValue(str(OLD_BUTTON))
    return await _apply(chat, meaning, line, submission, assignment, shown)


async def _apply(
    chat: Chat, meaning: Meaning, line: str, submission: Submission, assignment: Assignment, shown: int
) -> Reply:
    """`shown` is the Piece.effects_digest of the card that the line was typed for."""
    try:
        if isinstance(meaning, GivenGrade):
            if (consent := CONSENT.get()) and consent.digest is None and not _was_command(chat):
                consent.digest = shown
            return await _save(chat, submission.id, meaning, assignment)
        piece = await chat.lms.write_comment(chat.request_id, submission.id, meaning)
    except EffectsChanged as changed:
        has_others = any(each.reason != "SAVES_COMMENTS" for each in changed.preview.effects)
        comments = changed.preview.effect("SAVES_COMMENTS")
        if not isinstance(meaning, GivenGrade) or (
            has_others and shown == (comments.digest if comments else 0)
        ):
            raise
        doubt = unapplied_lines.grade_to_check(meaning)
        return replace(await _ask_with_piece(chat, doubt, line, submission, assignment), refused=True)
    except LmsError as error:
        if not error.violations:
            raise
        return unapplied_lines.refusal(error.message, submission, shown)
    return await points_card(chat, piece, submission, assignment, 1)


async def _leave(chat: Chat, submission_id: str, assignment: Assignment, *, skip: bool) -> Reply:
    return await _show(chat, await chat.lms.give_up(chat.request_id, submission_id, skip=skip), assignment)


async def _save(chat: Chat, submission_id: str, given: GivenGrade | int, assignment: Assignment) -> Reply:
    receipt = await chat.lms.grade_piece(chat.request_id, submission_id, given)
    first, *partners = receipt.item.grades
    change = button(_("Change the grade of {student}", student=first.student_name), "grade", first.id)
    others = facts(*((each.student_name, grade_points(each)) for each in partners))
    await chat.send(saved_card(receipt, grade_saved(first, first.student_name), others, buttons=[change]))
    return await _show(chat, receipt.item.next, assignment)
