"""/attendance shows and corrects who was present, and /gradeattendance puts that into the gradebook."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules, people
from bot.arguments.registers import translated_name
from bot.chat import Chat
from bot.client import AttendanceColumn, Attendee, Lecture, Presence
from bot.commands.polls import router
from bot.commands.routing import menu_button
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.command import MAY_ASSIGN, STAFF, STUDENTS, Arg, BadValue, ButtonOption, Option
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _, percentage
from bot.core.messages import Button, Reply, Role
from bot.core.naming import People
from bot.core.phrases import item_label
from bot.replies import PAGE, button, card, paginate, saved_card
from bot.replies.people_lists import in_name_order
from protos.limits import FREE_ABSENCES_MAX, POINTS_MAX

_WORDS = {Presence.PRESENT: N_("present"), Presence.ABSENT: N_("absent"), Presence.EXCUSED: N_("excused")}
_TONES = {Presence.PRESENT: Tone.GOOD, Presence.ABSENT: Tone.WARNING, Presence.EXCUSED: Tone.NEUTRAL}
_CORRECTIONS = {
    Presence.PRESENT: N_("Mark present"),
    Presence.ABSENT: N_("Mark absent"),
    Presence.EXCUSED: N_("Mark excused"),
}


@dataclass(frozen=True, slots=True)
class AttendanceList:
    """The content of a card, and of the place."""

    title: str
    summary: str
    rows: Sequence[Row]
    buttons: Sequence[Button] = ()


def _name(chat: Chat, lecture: Lecture) -> str:
    return ", ".join(filter(None, (chat.calendar.day(lecture.started_at).words, lecture.section)))


def _turnout(lecture: Lecture) -> str:
    present = _("{present} of {expected} present", present=lecture.present, expected=lecture.expected)
    return present if lecture.counts else f"{present} · {_('does not count')}"


def _row(chat: Chat, title: str, lecture: Lecture, attendee: Attendee) -> Row:
    is_partial = (
        attendee.presence is Presence.PRESENT
        and not attendee.corrected
        and attendee.answered < attendee.polls
    )
    others = [each for each in Presence if is_partial or each is not attendee.presence]
    answered = _("Polls answered: {answered} of {polls}", answered=attendee.answered, polls=attendee.polls)
    return Row(
        title,
        [_("entered by staff") if attendee.corrected else "", answered if is_partial else ""],
        badge=Badge(str(_WORDS[attendee.presence]), _TONES[attendee.presence]),
        actions=[
            button(
                _CORRECTIONS[each] if chat.incoming.draws_blocks else f"{title}: {_WORDS[each]}",
                *("attendance", f"day={lecture.id}", attendee.student, each.value),
            )
            for each in others
            if chat.role is not Role.STUDENT
        ],
    )


async def of_term(chat: Chat) -> AttendanceList:
    lectures = (await chat.lms.lectures())[::-1]
    rows = [
        Row(
            _name(chat, each),
            [_turnout(each)],
            button=button(_name(chat, each), "attendance", f"day={each.id}"),
        )
        for each in lectures
    ]
    summary = _("Students are present if they take part in one poll of a lecture.")
    if lectures and (column := lectures[0].column) and column.graded_at:
        summary = _(
            "The gradebook has the attendance as of {when}.", when=chat.calendar.absolute(column.graded_at)
        )
    return AttendanceList(
        _("Attendance"), summary, rows, [menu_button("gradeattendance" if rows else "poll")]
    )


async def of_lecture(chat: Chat, lecture_id: str, words: str = "") -> AttendanceList:
    lecture = await chat.lms.lecture(lecture_id)
    attendees = in_name_order(lecture.attendees, lambda each: (each.student_name, each.student), words)
    label, value = (
        (_("Do not count this lecture"), "no") if lecture.counts else (_("Count this lecture"), "yes")
    )
    return AttendanceList(
        f"{_('Attendance')}: {_name(chat, lecture)}",
        _turnout(lecture),
        [_row(chat, each.student_name, lecture, each) for each in attendees],
        [button(label, "attendance", f"day={lecture.id}", f"counts={value}")] if lecture.present else [],
    )


def _by_register(lectures: Sequence[Lecture]) -> dict[str, list[Lecture]]:
    """Groups meetings by the name of their register, which is empty if the course has only one."""
    groups: dict[str, list[Lecture]] = {}
    for lecture in sorted(lectures, key=lambda lecture: arguments.number_of(lecture.register_id)):
        groups.setdefault(translated_name(lecture.register_name), []).append(lecture)
    return groups


def _tally(lectures: Sequence[Lecture]) -> str:
    """Counts the meetings of one student."""
    seats = [lecture.attendees[0] for lecture in lectures]
    states = [Presence.PRESENT if seat.made_up else seat.presence for seat in seats if not seat.guest]
    return " · ".join(f"{word}: {states.count(presence)}" for presence, word in _WORDS.items())


async def student_rows(chat: Chat, student: str) -> list[Row]:
    """Returns a row for each register in which the student had a meeting. It leads to their record."""
    lectures = [lecture for lecture in await chat.lms.lectures(student) if lecture.counts]
    record = menu_button("attendance", f"student={student}")
    return [
        Row(name or record.label, [_tally(group)], button=record)
        for name, group in _by_register(lectures).items()
    ]


async def of_student(chat: Chat, student: str = "") -> AttendanceList:
    """Without `student`, it is the user's own."""
    title = f"{_('Attendance')}: {await people.student_name(chat, student)}" if student else _("Attendance")
    lectures = [each for each in reversed(await chat.lms.lectures(student)) if each.counts]
    states = [each.attendees[0].presence for each in lectures]
    summary = " · ".join(f"{word}: {states.count(each)}" for each, word in _WORDS.items())
    return AttendanceList(
        title,
        summary,
        [_row(chat, _name(chat, each), each, each.attendees[0]) for each in lectures],
        [] if student else [button(_("Grades"), "grades")],
    )


class AttendanceArgs(TypedDict):
    day: str | None
    student: str | None
    state: Presence | None
    counts: bool | None
    page: int | None


def _presence(word: str) -> Presence:
    return arguments.translated(_WORDS, N_("Type present, absent or excused."))(word)


@router.command(
    "attendance",
    N_("show the attendance of lectures"),
    "/attendance",
    STAFF | STUDENTS,
    ButtonOption("day", arguments.item_id("D")),
    Arg("student", N_("Which student?"), people.person_name, required=False, people=People("students")),
    Arg("state", N_("Was the student present, absent or excused?"), _presence, required=False),
    ButtonOption("counts", arguments.yes_or_no),
    PAGE,
    aside=True,
    label=N_("Attendance"),
)
async def attendance(chat: Chat, values: AttendanceArgs) -> Reply:
    lecture, student = values["day"] or "", values["student"] or ""
    if item := student or lecture:
        people.require_instructor(chat, item, "/attendance")
    if student and values["state"]:
        return await _correct(chat, lecture, student, values["state"])
    if lecture and values["counts"] is not None:
        receipt = await chat.lms.count_lecture(chat.request_id, lecture, counts=values["counts"])
        changed = await chat.lms.lecture(lecture)
        return saved_card(receipt, f"{_name(chat, changed)}: {_turnout(changed)}", buttons=_update(changed))
    if student or chat.role is Role.STUDENT:
        found = await of_student(chat, student)
    else:
        found = await (of_lecture(chat, lecture) if lecture else of_term(chat))
    page = paginate(
        found.rows,
        values["page"],
        "attendance",
        *filter(None, [f"student={student}" if student else lecture and f"day={lecture}"]),
    )
    shown = card(
        found.title, found.summary, Listing(page.items), *page.place, buttons=found.buttons, pager=page.pager
    )
    return shown.at("attendance", item)


async def _correct(chat: Chat, lecture_id: str, student: str, presence: Presence) -> Reply:
    """Without a lecture, it is for the student's latest one that counts."""
    name = await people.student_name(chat, student)
    lectures = [await chat.lms.lecture(lecture_id)] if lecture_id else await chat.lms.lectures(student)
    if not lectures:
        raise BadValue(_("{student} has had no lecture with a poll yet.", student=name))
    lecture = ([each for each in lectures if each.counts] or lectures)[-1]
    receipt = await chat.lms.set_presence(chat.request_id, lecture.id, student, presence)
    return saved_card(
        receipt, f"{name}, {_name(chat, lecture)}: {_WORDS[presence]}", buttons=_update(lecture)
    )


def _update(lecture: Lecture) -> list[Button]:
    return [menu_button("gradeattendance")] if lecture.column else []


async def _column(chat: Chat) -> AttendanceColumn | None:
    lectures = await chat.lms.lectures()
    if not any(each.counts for each in lectures):
        raise BadValue(_("No lecture counts for attendance yet. Open a poll first."))
    return lectures[0].column


async def _points_of_column(chat: Chat, values: object) -> str | None:
    return str(column.points) if (column := await _column(chat)) else None


async def _free_of_column(chat: Chat, values: object) -> str | None:
    return str(column.free_absences) if (column := await _column(chat)) else None


async def _percent_of_column(chat: Chat, values: object) -> str | None:
    return str(column.polls_percent) if (column := await _column(chat)) else None


class GradeAttendanceArgs(TypedDict):
    points: int
    free: int | None
    answered: int | None


async def _preview(chat: Chat, values: GradeAttendanceArgs) -> Reply:
    column, points = await _column(chat) or AttendanceColumn(), str(values["points"])
    if column.assignment_id and column.points != values["points"]:
        raise BadValue(
            _(
                "{assignment} has {points} points. Use these, or change the assignment first.",
                assignment=item_label(column.assignment_id),
                points=column.points,
            )
        )
    free = column.free_absences if values["free"] is None else values["free"]
    percent = column.polls_percent if values["answered"] is None else values["answered"]
    return card(
        _("Put the attendance so far into the gradebook?"),
        facts(
            (_("Points"), points),
            (_("Absences that cost nothing"), str(free)),
            (_("Polls to answer in each lecture"), percentage(percent) if percent else "1"),
        ),
        _("Students get the share of the lectures that they attended. Excused ones are left out."),
    )


@router.command(
    "gradeattendance",
    N_("put the attendance into the gradebook"),
    "/gradeattendance 10 2",
    MAY_ASSIGN,
    Arg(
        "points",
        N_("How many points is full attendance worth?"),
        arguments.whole_number(0, POINTS_MAX),
        known=_points_of_column,
        label=N_("Points"),
    ),
    Arg(
        "free",
        N_("How many absences cost nothing?"),
        arguments.whole_number(0, FREE_ABSENCES_MAX),
        required=False,
        known=_free_of_column,
        label=N_("Absences that cost nothing"),
    ),
    Option(
        "answered",
        N_(
            "Which share of a lecture's polls must a student answer? For example 75%. With 0%, one is enough."
        ),
        assignment_rules.percent,
        label=N_("Polls to answer in each lecture (%)"),
        known=_percent_of_column,
        is_prominent=True,
    ),
    confirm=_preview,
    label=N_("Put into the gradebook"),
)
async def grade_attendance(chat: Chat, values: GradeAttendanceArgs) -> Reply:
    receipt = await chat.lms.grade_attendance(
        chat.request_id, _("Attendance"), values["points"], values["free"], values["answered"]
    )
    column, weights = await _column(chat), await unless_failed(chat.lms.grade_weights())
    is_ungrouped = column and weights and column.assignment_id in weights.ungrouped
    return saved_card(
        receipt,
        _("The gradebook has the attendance so far."),
        _("Students see the grades when you release them. Repeat this after further lectures."),
        *(
            [_("It does not count in the course total yet. /weights adds it to a group.")]
            if is_ungrouped
            else []
        ),
        buttons=[
            button(_("Gradebook"), "gradebook"),
            *([button(_("Release"), "release", column.assignment_id)] if column else []),
        ],
    )
