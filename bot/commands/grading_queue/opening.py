"""Opens a piece: the next one of an assignment, a certain one, or that of a regrade request."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.arguments.piece_scope import part_name
from bot.chat import Chat
from bot.client import Assignment, LmsError, Piece, PieceKey, Regrade, Submission
from bot.commands.grading.graded_work import GRADED_WORK
from bot.commands.grading.grades import regrade_thread
from bot.commands.grading.grading import ungraded_submissions
from bot.commands.grading_queue.hidden_names import anonymous_label, as_shown, with_cover
from bot.commands.grading_queue.outcomes import GONE, Outcome, lost_work, other_work, part_buttons
from bot.commands.grading_queue.parts import part_called, parts_of
from bot.commands.grading_queue.piece_cards import request_lines
from bot.commands.grading_queue.work import Work, pile_button
from bot.commands.routing import menu_button
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import button, card, file_card


async def begin(
    chat: Chat,
    assignment_id: str | None,
    named_part: str | int | None,
    *,
    others: bool,
    sections: Sequence[str] | None,
    hides_names: bool | None,
) -> Outcome | Reply:
    """Claims a piece. By default, the grader continues where they were, or else with the assignment whose
    work has waited longest. The part is as typed, or a button's number."""
    if named_part is None and chat.incoming.cannot_be_asked:
        named_part = 0  # whole submissions
    if assignment_id:
        wanted = [assignment_id]
    else:
        ungraded = await ungraded_submissions(chat.in_sections(sections or ()))
        wanted = list(dict.fromkeys(submission.assignment_id for submission in ungraded))
    if not wanted:
        return card(_("Nothing to grade."), buttons=[menu_button("pending")])
    if len(wanted) > 1 and named_part is None:
        latest = (await chat.lms.grader_position(chat.request_id, wanted[0])).latest_assignment_id
        wanted.sort(key=lambda id_: id_ != latest)
    for id_ in wanted:
        assignment, chosen = await chat.lms.get(Assignment, id_), sections or ()
        if named_part is None:
            part, chosen = await where_to_resume(chat, id_, others=others, sections=sections)
        elif isinstance(named_part, int):
            part = part_name(named_part, assignment)
        elif (part := part_called(named_part, assignment)) not in await parts_of(chat, assignment):
            return await _ask_for_part(chat, assignment, shows_names=hides_names is False)
        piece = await claim_next(chat, id_, part, chosen, others=others, hides_names=hides_names)
        if piece.submission_id or part:
            break
    return await other_work(chat, piece, assignment)


async def claim_next(
    chat: Chat,
    assignment_id: str,
    part: str,
    sections: Sequence[str],
    *,
    others: bool = False,
    hides_names: bool | None = None,
) -> Piece:
    """Unless the grader has just chosen otherwise, names that they have hidden on any device stay hidden."""
    piece = await chat.lms.claim_next(
        f"{chat.request_id}-{assignment_id}",
        assignment_id,
        part,
        others=others,
        sections=sections,
        hides_names=chat.hides_names or hides_names,
    )
    if piece.hides_names:
        chat.state = replace(chat.state, hides_names=True)
    return piece


async def where_to_resume(
    chat: Chat, assignment_id: str, *, others: bool = False, sections: Sequence[str] | None = None
) -> tuple[str, Sequence[str]]:
    """Returns the part and the sections. By default, these are the sections from before the break."""
    position = await chat.lms.grader_position(
        chat.request_id, assignment_id, others=others, sections=sections or ()
    )
    if sections is None and position.sections:
        return await where_to_resume(chat, assignment_id, others=others, sections=position.sections)
    return position.part, sections or ()


async def _ask_for_part(chat: Chat, assignment: Assignment, *, shows_names: bool) -> Reply:
    """The nodes store the choice to show names only when work is opened, so the buttons repeat it."""
    words = ["names=shown"] if shows_names else []
    parts = await part_buttons(chat, assignment, words=words)
    whole = pile_button(_("Grade whole submissions"), assignment, "", "of=0", *words)
    if parts:
        headline = _("Which part of {assignment} do you grade?", assignment=assignment.label)
    else:
        headline = _(
            "{assignment} has no criteria or essays to grade one by one.", assignment=assignment.label
        )
    return card(headline, buttons=[*parts, whole])


async def open_work(chat: Chat, work: Work, *, hides_names: bool | None) -> Outcome:
    """Opens it also if it is graded."""
    key = replace(work.key, version=0) if work.submission.graded or work.part else work.key
    piece = await chat.lms.claim(chat.request_id, key, hides_names=hides_names)
    return await other_work(chat, piece, work.assignment)


async def open_in_chat(
    chat: Chat, work: Work, file_number: int | None, *, hides_names: bool | None
) -> Outcome | Reply:
    """Where the nodes refuse to open the work, /grade may still work."""
    submission = work.submission
    if file_number:
        files = as_shown(chat, submission).files
        reply = await file_card(chat, submission.id, files, file_number, work.button(_("Continue")))
        return replace(reply, files=tuple(await with_cover(chat, submission, reply.files)))
    try:
        return await open_work(chat, work, hides_names=hides_names)
    except LmsError as error:
        if error.reason not in GONE:
            raise
        lost = lost_work(work, error)
        buttons = [*lost.buttons, button(_("Enter the points"), "grade", submission.id)]
        return replace(lost, notes=(), buttons=buttons)


async def open_request(chat: Chat, regrade_id: str) -> Outcome | Reply:
    """Shows only the messages if the request is closed, or its work cannot be opened."""
    regrade = await chat.lms.get(Regrade, regrade_id)
    thread = regrade_thread(chat, regrade)
    if chat.hides_names:
        label = anonymous_label(await chat.lms.get(Submission, regrade.submission_id))
        thread = card(
            label, request_lines(chat, regrade), buttons=[button(_("Show names"), "regrades", regrade.id)]
        )
    if regrade.resolved:
        return thread
    try:
        piece = await chat.lms.claim(chat.request_id, PieceKey(regrade.submission_id, version=0))
    except LmsError as error:
        if error.reason not in GONE:
            raise
        return thread.with_line(str(error.message))
    return await other_work(chat, piece, await chat.lms.get(Assignment, regrade.assignment_id))


async def name_of_work(chat: Chat, words: Mapping[str, str]) -> str:
    """Returns the label for the question which piece a line is for."""
    if chat.hides_names and "submission" in words:
        return anonymous_label(await chat.lms.get(Submission, words["submission"]))
    return await GRADED_WORK.name(chat, words)
