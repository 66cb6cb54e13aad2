"""The messages about a piece: the work, and below it the card with the points and the comments."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.titles import submission_label
from bot.autograder import runs
from bot.chat import Chat
from bot.client import Assignment, Comment, Piece, Submission
from bot.commands.grading.grading import release_buttons
from bot.commands.grading.team_grades import team_grades
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import circumstances, essays_wait, same_files
from bot.core import phrases
from bot.core.blocks import in_panel
from bot.core.effects import with_digest
from bot.core.i18n import AnyText, _, ngettext, unless_zero
from bot.core.messages import Button, Reply
from bot.core.prompts import SHOWN
from bot.core.richtext import Text, italic, with_formulas
from bot.files.previews import preview_of, work_document
from bot.replies import button, card, file_buttons
from bot.replies.grade_lines import rubric_table

COMMAND = "gradenext"
COMMENTS_SHOWN = 8
NEWEST_SHOWN = 2
"""So many of the comments shown are the newest, so that a new one has a chance to be used again."""
CHOSEN_CHARACTERS = 200
_FOLDERS_OF_LINE = re.compile(r"(?<!\S)[\w./-]{1,200}/(?=[\w.-]{1,100}:\d)")
"""Those of "src/sort.py:12" would fill a button."""


async def piece_label(chat: Chat, submission: Submission) -> str:
    """The label of a team's submission names only the members who will get the grade."""
    team = await team_grades(chat, submission.id) if submission.team else []
    ungraded = tuple(each.member for each in team if each.is_newest and each.grade is None)
    return submission_label(replace(submission, team=ungraded), for_staff=True)


async def work_card(chat: Chat, submission: Submission, assignment: Assignment) -> Reply:
    preview = await preview_of(chat, submission)
    run = await runs.run_of(chat, submission, assignment)
    return card(
        await piece_label(chat, submission),
        *await circumstances(chat, submission, assignment),
        in_panel(*preview.lines),
        *same_files(submission),
        *runs.card_lines(chat, run, assignment),
        buttons=[
            *file_buttons("submissions", submission.id, submission.files),
            *([button(_("Get the files"), "submissions", submission.id)] if preview.shown else []),
            *runs.card_buttons(run),
        ],
        files=preview.files,
        document=work_document(submission, grading=True),
    )


async def points_card(
    chat: Chat, piece: Piece, submission: Submission, assignment: Assignment, page: int, hint: AnyText = ""
) -> Reply:
    """The card with the points and one page of comments. What the user types next is for this piece."""
    known = await chat.lms.comments(assignment.id)
    pages = _comment_pages(known, piece.comments)
    page = min(page, len(pages))
    chosen = {each.id for each in piece.comments}
    points = f"{phrases.format_points(piece.earned)} / {phrases.format_points(assignment.maximum)}"

    def action(label: str, *words: str) -> Button:
        return button(label, COMMAND, f"submission={submission.id}", *words)

    def toggle(comment: Comment) -> Button:
        mark, change = ("✓ ", "remove") if comment.id in chosen else ("", "add")
        label = phrases.shorten(mark + _FOLDERS_OF_LINE.sub("", describe(comment)))
        return action(label, f"{change}={comment.id}", f"page={page}")

    save = action(_("Save {points}", points=points), f"save={phrases.plain_points(piece.earned)}")
    reply = card(
        f"{await piece_label(chat, submission)}: {points}",
        *rubric_table(piece.rubric, assignment.rules.rubric),
        *chosen_lines(piece),
        *essays_wait(submission, for_staff=True),
        ngettext("{count} left for you.", "{count} left for you.", piece.left)
        if piece.left
        else _left_of_others(piece),
        *([italic(hint)] if hint else []),
        buttons=[
            *map(toggle, pages[page - 1]),
            *([action(_("Other comments"), f"page={page % len(pages) + 1}")] if len(pages) > 1 else []),
            with_digest(save, piece.effects_digest).primary,
        ],
        pager=[action(_("Skip"), "then=skip"), action(_("Stop"), "then=stop")],
        document=work_document(submission, grading=True),
    )
    typed = typed_call(submission, piece.effects_digest)
    return replace(reply, next_message=typed, on_reply=typed, free_text=True)


def chosen_lines(piece: Piece) -> list[Text]:
    return [
        with_formulas(f"✓ {phrases.excerpt(describe(each), CHOSEN_CHARACTERS)}") for each in piece.comments
    ]


def typed_call(submission: Submission, shown: int = 0) -> str:
    """The command that gets the lines which are typed for this piece. `shown` is its Piece.effects_digest."""
    call = button("", COMMAND, submission.assignment_id, f"submission={submission.id}").data
    return f"{call}:{SHOWN}={shown}" if shown else call


async def way_back(chat: Chat, submission: Submission) -> Reply:
    """The reply to "back" or "undo", which can mean the last comment or the last piece."""
    calls = (each.call for each in reversed(chat.prompts) if each.call.startswith(f"{COMMAND}:"))
    call = next((each for each in calls if each != typed_call(submission)), "")
    buttons = []
    if call:
        earlier = await chat.lms.submission(call.rpartition("=")[2])
        if earlier.graded:
            buttons.append(
                button(_("Change the grade of {student}", student=earlier.student_name), "grade", earlier.id)
            )
        else:
            buttons.append(Button(_("Open {item}", item=await piece_label(chat, earlier)), call))
    reply = card(
        _("{work} is still open.", work=await piece_label(chat, submission)),
        _("To take back a comment, press its button again. /grade changes a grade that you have saved."),
        buttons=buttons,
    )
    return replace(reply, free_text=True)


def _comment_pages(known: Sequence[Comment], chosen: Sequence[Comment]) -> list[list[Comment]]:
    """The first page has the newest and the most used ones. On a page they keep their order, so that buttons
    do not move when one is used."""
    known = [*(each for each in chosen if each.id not in {other.id for other in known}), *known]
    older = sorted(known[:-NEWEST_SHOWN], key=lambda each: each.uses)[::-1]
    ranked = [*known[-NEWEST_SHOWN:], *older]
    starts = range(0, max(1, len(ranked)), COMMENTS_SHOWN)
    return [sorted(ranked[start : start + COMMENTS_SHOWN], key=known.index) for start in starts]


def describe(comment: Comment) -> str:
    """The comment in one line. The deduction comes first, because labels are shortened."""
    if not comment.deductions:
        return comment.text
    points = phrases.format_points(sum(each.amount for each in comment.deductions))
    criterion = phrases.shorten(comment.deductions[0].criterion, 14) if len(comment.deductions) == 1 else ""
    return f"−{points} {criterion}".strip() + f": {comment.text}"


def _left_of_others(piece: Piece) -> str:
    return ngettext(
        "{count} is left in the shares of others.",
        "{count} are left in the shares of others.",
        piece.left_of_others,
    )


def how_to_grade(assignment: Assignment, submission: Submission) -> str:
    rubric, parts = assignment.rules.rubric, submission.essay_attempt
    most = assignment.maximum if parts is None else parts.automatic + parts.essays_max
    by_hand = [line for line in rubric if line.criterion != assignment.test_criterion]
    points = " ".join(str(line.points) for line in rubric)
    if 0 < len(by_hand) < len(rubric):
        points = ",".join(f"{line.criterion}:{line.points}" for line in by_hand)
    return _(
        "Type a comment (“-1 {criterion}Say why.”) or points (“{points} Well done.”).",
        criterion=f"{by_hand[0].criterion}: " if len(rubric) > 1 else "",
        points=points or phrases.format_points(most),
    )


async def end_card(chat: Chat, piece: Piece, assignment: Assignment) -> Reply:
    """The card for a grader who has stopped, or has no work left."""
    title = phrases.quoted(assignment.title)
    lines, buttons = [], []
    if piece.left:
        headline = ngettext(
            "{count} submission for {assignment} is left for you.",
            "{count} submissions for {assignment} are left for you.",
            piece.left,
            assignment=title,
        )
        buttons.append(button(_("Continue"), COMMAND, assignment.id).primary)
    elif piece.left_of_others or piece.claimed:
        headline = _("Your share of {assignment} is graded.", assignment=title)
    else:
        headline = _("Nothing is left to grade for {assignment}.", assignment=title)
        buttons += await release_buttons(chat, [assignment.id])
    if piece.left_of_others and not piece.left:
        lines.append(_left_of_others(piece))
        buttons.append(button(_("Help the others"), COMMAND, assignment.id, "others=yes").primary)
    lines += unless_zero(
        "Somebody else is grading {count} now.", "Others are grading {count} now.", piece.claimed
    )
    return replace(card(headline, *lines, buttons=[*buttons, menu_button("pending")]), next_message="")
