"""/submitfor: staff hand in for a student, for example work that came by mail."""

from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import refusal
from bot.arguments.people import student_name
from bot.chat import Chat
from bot.client import Access, NewStaffSubmission
from bot.commands.assignments.assignments import CHOSEN_ASSIGNMENT, find_changeable
from bot.commands.assignments.extensions import STUDENT
from bot.commands.submissions import router
from bot.commands.submissions.submissions import (
    receipt_fact,
    student_names_of,
    time_line,
    when_handed_in,
    with_proof,
)
from bot.content.files.office_pages import convert_if_idle
from bot.content.files.photos import describe_files, ready_work
from bot.content.files.unreadable_pictures import unreadable_pictures, unreadable_warning
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import facts
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg, OptionalFiles, TextArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import N_, _, percentage
from bot.core.messages import FileRef, Reply
from bot.core.previews.effect_values import ForTeam, HandsInLate, ReplacesAttempt, ReplacesGradedAttempt
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.richtext import bold, lines, quote
from bot.replies import card, saved_card, upload_ready
from bot.replies.grade_lines import open_work_button
from bot.replies.late_day_lines import late_days_spent
from documents.language.name_order import name_list
from protos.limits import TEXT_CHARACTERS_MAX

SHOWN_CHARACTERS = 500
_WORK = N_("Send the student's work.")


class WhoseWork(TypedDict):
    assignment: str | None
    student: str | None


class SubmitForArgs(TypedDict):
    assignment: str
    student: str
    received: datetime
    text: str | None
    files: tuple[FileRef, ...]


async def _check_takes_files(chat: Chat, assignment_id: str) -> None:
    assignment = await find_changeable(chat, assignment_id)
    if assignment.questions:
        raise BadValue(_("Only the student can answer a quiz. To give points, use /grade."))
    if assignment.access in {Access.ON_PAPER, Access.NOT_OPEN}:
        raise BadValue(refusal(assignment, chat.calendar))


async def _now_if_in_time(chat: Chat, values: WhoseWork) -> str | None:
    if not values["assignment"]:
        return None
    assignment = await chat.lms.assignment_for(values["assignment"], values["student"] or "")
    return None if assignment.past_due else chat.calendar.canonical(chat.calendar.now())


def _received(calendar: Calendar) -> Arg:
    question = N_("When did the work reach you? For example fri 17:30. This time decides whether it is late.")
    return DateArg(
        "received",
        question,
        calendar.parse_past,
        calendar=calendar,
        label=N_("Received"),
        known=_now_if_in_time,
    )


async def preview_for_student(chat: Chat, values: SubmitForArgs) -> Reply:
    if not values["text"] and not values["files"]:
        raise BadFiles(str(_WORK))
    assignment = await chat.lms.assignment_for(values["assignment"], values["student"])
    # A text stands for the files, which are not uploaded yet. No effect depends on the content.
    with collecting_previews() as previews:
        await chat.lms.previewing.post(
            chat.request_id,
            NewStaffSubmission(
                assignment_id=assignment.id,
                student=values["student"],
                received_at=values["received"],
                text="…",
                files=(),
            ),
        )
    report(preview := Preview.sum_of(previews))
    late, team = preview.effect(HandsInLate), preview.effect(ForTeam)
    percent, days = (late.percent, late.late_days) if late else (0, 0)
    earlier = [str(effect.text) for effect in preview.effects_of(ReplacesAttempt, ReplacesGradedAttempt)]
    if earlier and not assignment.rules.best_attempt:
        earlier.append(_("Only the newest attempt is graded."))
    student = await student_name(chat, values["student"])
    unreadable = unreadable_warning(await unreadable_pictures(chat, values["files"]))
    return card(
        _("Hand in {assignment} for {student}?", assignment=assignment.label, student=student),
        *([bold(_("LATE: it was due {due}", due=chat.calendar.due(assignment.due)))] if late else []),
        facts(
            (_("For"), name_list(member.name for member in team.students) if team else None),
            (_("Received"), chat.calendar.absolute(values["received"])),
            (
                _("Late penalty"),
                _("up to {percent} of the points", percent=percentage(percent)) if percent else None,
            ),
            (_("Files"), lines(*describe_files(values["files"]))),
        ),
        *([bold(unreadable)] if unreadable else []),
        *late_days_spent(days),
        *earlier,
        *([quote(phrases.excerpt(values["text"], SHOWN_CHARACTERS))] if values["text"] else []),
        _("{student} is notified.", student=student),
    )


@router.command(
    "submitfor",
    N_("hand in for a student"),
    '/submitfor A1 ada "fri 17:30"',
    MAY_EXTEND,
    replace(CHOSEN_ASSIGNMENT, check=_check_takes_files),
    STUDENT,
    _received,
    TextArg(
        "text",
        N_("The work, as text."),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        required=False,
        label=N_("Text"),
    ),
    OptionalFiles(
        "files",
        _WORK,
        unasked=True,
        asked_for=lambda words: "" if words.get("text") else _WORK,
        label=N_("Files"),
    ),
    confirm=Confirmation(preview_for_student, label=N_("Hand in")),
    title=N_("A student's work"),
)
async def submit_for(chat: Chat, values: SubmitForArgs) -> Reply:
    work = await ready_work(chat, values["files"])
    await upload_ready(chat, work.uploads)
    receipt = await chat.lms.post(
        chat.request_id,
        NewStaffSubmission(
            assignment_id=values["assignment"],
            student=values["student"],
            received_at=values["received"],
            text=values["text"] or "",
            files=work.files,
        ),
    )
    submission = receipt.item
    convert_if_idle(chat, submission)
    headline = _(
        "Handed in {assignment}, attempt {attempt}",
        assignment=phrases.item_label(submission.assignment_id),
        attempt=submission.attempt,
    )
    reply = saved_card(
        receipt,
        headline,
        facts(
            (_("For"), student_names_of(submission)),
            (_("Time"), when_handed_in(submission, chat.calendar)),
            (_("Handed in by"), submission.handed_in_by_name),
            receipt_fact(submission),
        ),
        buttons=[open_work_button(submission, for_staff=True)],
    )
    return with_proof(reply, submission, headline, time_line(submission, chat.calendar))
