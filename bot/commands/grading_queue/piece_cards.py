"""The messages about a piece: the work, and below it the card with the points and the comments."""

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.arguments.assignment_rules import typed_criterion
from bot.arguments.pass_or_fail import FAIL, PASS
from bot.arguments.piece_scope import submission_in
from bot.chat import Chat
from bot.client import Comment, Mark, Piece, PiecePart, Regrade, RegradeMessage, Submission, TestRun
from bot.commands.grading.grading import FEEDBACK_SHOWN
from bot.commands.grading_queue.hidden_names import (
    as_shown,
    masked,
    piece_label,
    place_label,
    with_cover,
)
from bot.commands.grading_queue.work import Work, is_graded_team, open_part, points_of, previous_call
from bot.commands.submissions.submissions import circumstances, essays_wait, grade_of, same_files
from bot.content.autograder import runs
from bot.content.files.previews import preview_of, work_document
from bot.core import phrases
from bot.core.blocks import Listing, Row, in_panel
from bot.core.i18n import _, ngettext
from bot.core.messages import Awaited, Button, Document, Reply, Subject
from bot.core.previews.effects import with_digest
from bot.core.richtext import Content, Text, italic, lines, quote, rewritten, with_formulas
from bot.replies import button, card, file_buttons
from bot.replies.commented_work import DRAFT
from bot.replies.grade_lines import out_of, rubric_table
from bot.replies.mark_lines import amounts, comment_line, signed
from protos.rules.pass_marks import passes

COMMENTS_SHOWN = 8
NEWEST_SHOWN = 2
"""So many of the comments shown are the newest, so that a new one has a chance to be used again."""
CHOSEN_CHARACTERS = 200
_FOLDERS_OF_LINE = re.compile(r"(?<!\S)[\w./-]{1,200}/(?=[\w.-]{1,100}:\d)")
"""Those of "src/sort.py:12" would fill a button."""


async def work_card(chat: Chat, piece: Piece, work: Work) -> Reply:
    submission, part = work.submission, open_part(piece)
    label = await piece_label(chat, submission, piece.submission_ids)
    if part and part.question:
        return card(with_part(label, part.name), with_formulas(part.question), quote(part.answer))
    shown = as_shown(chat, submission)
    preview = await preview_of(chat, shown, partial(masked, chat, submission))
    run = await runs.run_of(chat, submission, work.assignment)
    files, buttons = preview.files, file_buttons(chat, "submissions", submission.id, shown.files)
    if chat.hides_names:  # The replies of /submissions name the student.
        files = await with_cover(chat, submission, [*files, *preview.shown])
        buttons = [work.button(each.label, f"file={number}") for number, each in enumerate(buttons, start=1)]
    else:
        buttons += [button(_("Download the files"), "submissions", submission.id)] if preview.shown else []
        buttons += runs.card_buttons(run)
    return card(
        label,
        *await about_work(chat, work),
        in_panel(*preview.lines),
        *findings(chat, work, run),
        buttons=buttons,
        files=files,
        document=_document(chat, submission),
    )


def _document(chat: Chat, submission: Submission) -> Document | None:
    return None if chat.hides_names else work_document(submission)


async def about_work(chat: Chat, work: Work) -> list[Content]:
    """Returns when the work was handed in, and what follows from that."""
    submission = replace(work.submission, essay_attempt=None) if work.part else work.submission
    return _masked(chat, work, await circumstances(chat, submission, work.assignment))


def findings(chat: Chat, work: Work, run: TestRun | None) -> list[Content]:
    """Returns who has the same file, and the result of the tests."""
    return [*same_files(work.submission), *_masked(chat, work, runs.card_lines(chat, run, work.assignment))]


def _masked(chat: Chat, work: Work, content: Sequence[Content]) -> list[Content]:
    return list(rewritten(content, {str: partial(masked, chat, work.submission)}))


async def offered_comments(chat: Chat, work: Work) -> list[Comment]:
    """For one part, these are the comments that give no other part points."""
    known, part = await chat.lms.get_all(Comment, assignment_id=work.assignment.id), work.part
    return [each for each in known if not part or all(name == part for name, _amount in amounts(each))]


async def points_card(chat: Chat, piece: Piece, work: Work, page: int = 1, *, explain: bool = False) -> Reply:
    """The card with the points and one page of comments. What the user types next is for this piece."""
    submission, assignment = work.submission, work.assignment
    chosen = {each.id: replace(each.comment, id=each.id) for each in piece.marks}
    pages = _comment_pages(await offered_comments(chat, work), list(chosen.values()))
    page = min(page, len(pages))
    points = points_of(piece, assignment)

    def toggle(comment: Comment) -> Button:
        mark, change = ("✓ ", "remove") if comment.id in chosen else ("", "add")
        label = phrases.shorten(mark + _FOLDERS_OF_LINE.sub("", describe(comment)))
        return work.button(label, f"{change}={comment.id}", f"page={page}")

    save = work.button(_("Save {points}", points=points), f"save={phrases.plain_points(piece.earned)}")
    # Without a digest, the button leads to a card with all effects, which names the ungraded parts.
    asks = piece.undecided_parts and not chat.incoming.cannot_be_asked
    actions = [with_digest(save, 0 if asks else piece.effects_digest).primary]
    if assignment.rules.pass_percent and not piece.part:
        actions.append(_other_result(piece, work))
    leaving = [work.button(_("Skip"), "then=skip"), work.button(_("Stop"), "then=stop")]
    if work.scope.is_regrade:
        actions, leaving = [work.button(_("Close without an answer"), "close=yes")], leaving[1:]
    if piece.unsaved and work.scope.version is not None:
        actions.append(work.button(_("Discard the changes"), "clear=changes"))
    if piece.earlier and piece.earlier.can_take_over:
        leaving.append(work.button(_("Take it over"), "take=earlier"))
    reply = card(
        f"{with_part(await piece_label(chat, submission, piece.submission_ids), piece.part)}: {points}",
        *([] if piece.part else rubric_table(piece.rubric, assignment.rules.rubric)),
        *chosen_lines(chat, piece, work),
        *who_is_changed(chat, piece, work),
        *await warnings(chat, piece, work),
        *earlier_grading(piece, work),
        *([] if piece.part else essays_wait(submission, for_staff=True)),
        request_lines(chat, await chat.lms.get(Regrade, piece.regrade_id))
        if work.scope.is_regrade
        else progress(piece),
        *([italic(how_to_grade(work, open_part(piece)))] if explain or work.scope.is_regrade else []),
        *(
            [italic(_("Names are hidden until you type /gradenext names=shown."))]
            if explain and chat.hides_names
            else []
        ),
        buttons=[
            *map(toggle, pages[page - 1]),
            *([work.button(_("Other comments"), f"page={page % len(pages) + 1}")] if len(pages) > 1 else []),
            *actions,
            *further_buttons(chat, piece, work),
        ],
        pager=leaving,
        document=_document(chat, submission),
    )
    return reply.on_items(work.assignment.id, work.submission.id).answered_by(work.call(piece.effects_digest))


def _other_result(piece: Piece, work: Work) -> Button:
    """Saves a fail where the points would pass, and the other way round."""
    has_passed = passes(piece.earned, work.assignment.maximum, work.assignment.rules.pass_percent)
    label, word = (_("not passed"), FAIL) if has_passed else (_("passed"), PASS)
    return with_digest(work.button(_("Save {points}", points=label), f"text={word}"), piece.effects_digest)


def refused(why: str, reply: Reply) -> Reply:
    return replace(reply, text=lines(why, reply.text), refused=True)


async def warnings(chat: Chat, piece: Piece, work: Work) -> list[Content]:
    found = await _since_the_request(chat, piece) if work.scope.is_regrade else []
    if piece.undecided_parts:
        found.append(_("Not graded yet: {parts}.", parts=", ".join(piece.undecided_parts)))
    if piece.outdated:
        found.append(_("Somebody has set the points since these comments were chosen. Check the adjustment."))
    return found


def earlier_grading(piece: Piece, work: Work) -> list[Content]:
    if (earlier := piece.earlier) is None:
        return []
    if earlier.earned is None:
        headline = _("Written for attempt {number}, which got no grade:", number=earlier.attempt)
    else:
        points = out_of(earlier.earned, work.assignment.maximum)
        headline = _("Attempt {number} got {points}.", number=earlier.attempt, points=points)
    if earlier.can_take_over:
        return [headline, quote(phrases.excerpt(earlier.feedback, FEEDBACK_SHOWN))]
    return [] if earlier.earned is None else [headline]


async def _since_the_request(chat: Chat, piece: Piece) -> list[Content]:
    """Returns how the saved grade differs from the one that the student contests."""
    found: list[Content] = []
    if (grade := await grade_of(chat, piece.submission_id)) is None:
        return found
    if not grade.released and grade.previous_score is not None:
        seen = out_of(grade.previous_score, grade.maximum)
        found.append(_("This grade is a draft. The student still sees {points}.", points=seen))
    elif not grade.released:
        found.append(str(DRAFT))
    messages = (await chat.lms.get(Regrade, piece.regrade_id)).messages
    contested = {each.mark.id: each.mark.comment for each in messages if each.mark}
    for id_ in sorted(contested.keys() - {each.id for each in grade.marks}):
        found.append(_("“{comment}” has since been removed or merged.", comment=comment_line(contested[id_])))
    return found


def choices_in_team(chat: Chat, work: Work) -> tuple[str, str]:
    """Returns the labels for a change of one member's grade, and for that of the team."""
    name = _("this student") if chat.hides_names else work.submission.student_name
    return _("Only for {student}", student=name), _("For the whole team")


def who_is_changed(chat: Chat, piece: Piece, work: Work) -> list[str]:
    if not is_graded_team(piece):
        return []
    if piece.alone:
        return [f"{choices_in_team(chat, work)[0]}."]
    return [_("Each member of the team gets the same change.")]


def further_buttons(chat: Chat, piece: Piece, work: Work) -> list[Button]:
    if not work.scope.is_regrade or chat.hides_names:
        return []
    return [button(_("Answer and keep it open"), "resolve", piece.regrade_id, "close=no")]


def request_lines(chat: Chat, regrade: Regrade) -> Listing:
    rows = [
        Row(
            author_of(chat, each),
            [_("about “{comment}”", comment=comment_line(each.mark.comment))] if each.mark else [],
            chat.calendar.when(each.written_at),
            body=quote(each.text),
        )
        for each in regrade.messages
    ]
    return Listing(rows, _("Regrade request"))


def author_of(chat: Chat, message: RegradeMessage) -> str:
    return _("Student") if chat.hides_names and message.by_student else message.author


def with_part(label: str, part: str) -> str:
    return f"{label}, {part}" if part else label


def chosen_lines(chat: Chat, piece: Piece, work: Work) -> list[Text]:
    """Returns everything that the student will read."""

    def line(mark: Mark) -> str:
        notes = [*dict.fromkeys(place_label(chat, work.submission, each) for each in mark.places)]
        notes += [] if mark.comment.id else [_("only here")]
        return " · ".join([f"✓ {phrases.excerpt(describe(mark.comment), CHOSEN_CHARACTERS)}", *notes])

    shown = [*map(line, piece.marks)]
    if piece.in_parts:
        shown.append(" · ".join(f"{each.name} {out_of(each.earned, each.maximum)}" for each in piece.parts))
    if adjustment := piece.adjustment - piece.in_parts:
        shown.append(_("Adjustment: {points}", points=signed(adjustment)))
    if piece.own_feedback:
        shown.append(f"{_('Feedback:')} {phrases.excerpt(piece.own_feedback, FEEDBACK_SHOWN)}")
    return [*map(with_formulas, shown)]


def change_label(chat: Chat, submission: Submission) -> str:
    if chat.hides_names:
        return _("Change the grade")
    return _("Change the grade of {student}", student=submission.student_name)


async def way_back(chat: Chat, work: Work) -> Reply:
    """The reply to "back" or "undo", which can mean the last comment or the last piece."""
    buttons = []
    if call := previous_call(chat, work.assignment, work):
        earlier = await chat.lms.get(Submission, submission_in(call))
        if earlier.graded:
            label = change_label(chat, earlier)
        else:
            label = _("Open {item}", item=await piece_label(chat, earlier))
        buttons.append(Button(label, call, subject=Subject((earlier.assignment_id, earlier.id))))
    reply = card(
        _("{work} is still open.", work=await piece_label(chat, work.submission)),
        _("To take back a comment, press its button again."),
        buttons=buttons,
    )
    return replace(reply, awaits=Awaited.TEXT)


def _comment_pages(known: Sequence[Comment], chosen: Sequence[Comment]) -> list[list[Comment]]:
    """The first page has the newest and the most used ones. On a page they keep their order, so that buttons
    do not move when one is used."""
    known = [*known, *(each for each in chosen if each.id not in {other.id for other in known})]
    older = sorted(known[:-NEWEST_SHOWN], key=lambda each: each.uses)[::-1]
    ranked = [*known[-NEWEST_SHOWN:], *older]
    starts = range(0, max(1, len(ranked)), COMMENTS_SHOWN)
    return [sorted(ranked[start : start + COMMENTS_SHOWN], key=known.index) for start in starts]


def describe(comment: Comment) -> str:
    """The comment in one line. The points come first, because labels are shortened."""
    if not (points := amounts(comment)):
        return comment.text
    criterion = phrases.shorten(points[0][0], 14) if len(points) == 1 and points[0][0] else ""
    return f"{signed(sum(amount for _name, amount in points))} {criterion}".strip() + f": {comment.text}"


def progress(piece: Piece) -> str:
    if piece.version:
        return _("It is graded. A change counts once it is saved and released.")
    if piece.left or not piece.left_of_others:
        return ngettext("{count} left for you.", "{count} left for you.", piece.left)
    return ngettext(
        "{count} is left in the shares of others.",
        "{count} are left in the shares of others.",
        piece.left_of_others,
    )


def how_to_grade(work: Work, part: PiecePart | None) -> str:
    if work.scope.is_regrade:
        return _("If you agree, change the comments or type the new points. Then type your answer.")
    assignment, essays = work.assignment, work.submission.essay_attempt
    rubric = () if part else assignment.rules.rubric
    most = essays.automatic + essays.essays_max if essays and not part else (part or assignment).maximum
    by_hand = [line for line in rubric if line.criterion != assignment.test_criterion]
    points = " ".join(str(line.points) for line in rubric)
    if 0 < len(by_hand) < len(rubric):
        points = ",".join(f"{typed_criterion(line.criterion)}:{line.points}" for line in by_hand)
    return _(
        "Type a comment (“-1 {criterion}Say why.”) or points (“{points} Well done.”).",
        criterion=f"{by_hand[0].criterion}: " if len(rubric) > 1 else "",
        points=points or phrases.format_points(most),
    )
