"""/attendance shows and corrects who was present."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TypedDict

from bot import arguments
from bot.arguments import people
from bot.arguments.registers import register_name, translated_name
from bot.chat import Chat
from bot.client import Attendee, Lecture, NewAttendance, Presence, Register
from bot.commands.polls import router
from bot.commands.polls.advance_excuses import coming_excuses
from bot.commands.polls.excuse_sentences import coming_excuse
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.blocks import SEPARATOR, Badge, Cell, Column, Listing, Narrow, Row, Tone
from bot.core.declarations.arg_kinds import ButtonOption, PeopleArg
from bot.core.declarations.args import Arg
from bot.core.declarations.naming import People
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _
from bot.core.memory.listed_people import note_list
from bot.core.messages import Button, Reply, Role
from bot.replies import PAGE, button, card, paginate, saved_card
from bot.replies.people_lists import in_name_order

PRESENCE_WORDS = {
    Presence.PRESENT: N_("present"),
    Presence.ABSENT: N_("absent"),
    Presence.EXCUSED: N_("excused"),
}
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
    summary: Sequence[str]
    rows: Sequence[Row]
    buttons: Sequence[Button] = ()
    singled_out: Sequence[Attendee] = ()
    """Whom "them" means below a meeting: those who were asked for, or else the absent."""
    columns: Sequence[Column] = ()
    side_lists: Sequence[Listing] = ()
    """The registers and the excuses in advance. They stand between the summary and the rows."""


def meeting_name(chat: Chat, lecture: Lecture) -> str:
    day = chat.calendar.day(lecture.started_at).words
    return ", ".join(filter(None, (translated_name(lecture.register_name), day, lecture.section)))


def turnout(lecture: Lecture) -> str:
    present = _("{present} of {expected} present", present=lecture.present, expected=lecture.expected)
    return present if lecture.counts else f"{present} · {_('does not count')}"


def _row(chat: Chat, title: str, lecture: Lecture, attendee: Attendee) -> Row:
    is_partial = (
        attendee.presence is Presence.PRESENT
        and not attendee.corrected
        and attendee.answered < attendee.polls
    )
    others = [each for each in Presence if is_partial or each is not attendee.presence]
    if attendee.guest:
        others = []
    badge = Badge(str(PRESENCE_WORDS[attendee.presence]), _TONES[attendee.presence])
    if attendee.counts_elsewhere and attendee.presence is not Presence.PRESENT:
        badge = Badge(_("not expected"))
    answered = _("Polls answered: {answered} of {polls}", answered=attendee.answered, polls=attendee.polls)
    notes = [
        _("entered by staff") if attendee.corrected else "",
        answered if is_partial else "",
        _("guest") if attendee.guest else "",
        _("changed section, counts once this week") if attendee.counts_elsewhere else "",
    ]
    badge = Badge(_("made up"), Tone.GOOD) if attendee.made_up else badge
    return Row(
        title,
        notes,
        badge=badge,
        cells=[Cell(badge=badge), Cell(SEPARATOR.join(filter(None, notes)))],
        actions=[
            button(
                _CORRECTIONS[each] if chat.incoming.draws_blocks else f"{title}: {PRESENCE_WORDS[each]}",
                *("attendance", f"day={lecture.id}", attendee.student, each.value),
            ).about(attendee.student)
            for each in others
            if chat.role is not Role.STUDENT
        ],
    )


def _register_row(chat: Chat, register: Register, has_meetings: bool) -> Row:
    name, option = register_name(register), f"register={register.id}"
    actions = [menu_button("takeattendance", option)]
    if has_meetings:
        actions.append(menu_button("gradeattendance", option))
    return Row(
        name,
        [_("by section") if register.by_section else ""],
        button=button(name, "changeregister", register.id),
        actions=actions
        if chat.incoming.draws_blocks
        else [replace(action, label=f"{name}: {action.label}") for action in actions],
    )


async def of_term(chat: Chat) -> AttendanceList:
    lectures, registers = (await chat.lms.lectures())[::-1], await chat.lms.get_all(Register)
    rows = [
        Row(
            meeting_name(chat, lecture),
            [turnout(lecture)],
            button=button(meeting_name(chat, lecture), "attendance", f"day={lecture.id}"),
            cells=[
                Cell(
                    f"{lecture.present} / {lecture.expected}",
                    share=lecture.present / max(1, lecture.expected),
                ),
                Cell(badge=None if lecture.counts else Badge(_("does not count"))),
            ],
        )
        for lecture in lectures
    ]
    columns = [Column(_("Meeting")), Column(_("Present"), narrow=Narrow.BESIDE), Column(_("Notes"))]
    summary = _("Students are present if you tick them, or if they take part in a poll.")
    excuses = await coming_excuses(chat)
    other_day = button(_("Another day or section"), "takeattendance", "ask=yes")
    settings = [menu_button("newregister"), menu_button("changeregister")]
    if len(registers) > 1:
        in_use = {lecture.register_id for lecture in lectures if lecture.counts}
        listed = Listing([_register_row(chat, register, register.id in in_use) for register in registers])
        return AttendanceList(
            _("Attendance"),
            [summary],
            rows,
            [other_day, *settings],
            columns=columns,
            side_lists=[listed, *excuses],
        )
    buttons = [
        menu_button("gradeattendance" if rows else "poll"),
        menu_button("takeattendance").primary,
        other_day,
    ]
    return AttendanceList(
        _("Attendance"), [summary], rows, [*buttons, *settings], columns=columns, side_lists=excuses
    )


def _counts_as(seat: Attendee, presence: Presence) -> bool:
    return seat.presence is presence and (presence is Presence.PRESENT or not seat.counts_elsewhere)


async def of_lecture(
    chat: Chat, lecture_id: str, words: str = "", only: Presence | None = None
) -> AttendanceList:
    lecture = await chat.lms.get(Lecture, lecture_id)
    attendees = in_name_order(lecture.attendees, lambda each: (each.student_name, each.student), words)
    attendees = [seat for seat in attendees if only is None or _counts_as(seat, only)]
    conditions = [_("Conditions: {conditions}", conditions=PRESENCE_WORDS[only])] if only else []
    day = f"day={lecture.id}"
    # An empty list has this button too. Otherwise the first tick would move the rows.
    if lecture.present and not lecture.counts:
        buttons = [button(_("Count this meeting"), "attendance", day, "counts=yes").quiet]
    else:
        buttons = [button(_("Do not count this meeting"), "attendance", day, "counts=no").quiet]
    if not chat.incoming.draws_blocks:
        buttons.append(menu_button("takeattendance", f"list={lecture.id}"))
    for register in await chat.lms.get_all(Register):
        if register.id != lecture.register_id and (lecture.section or not register.by_section):
            move = _("Move to {register}", register=register_name(register))
            buttons.append(button(move, "attendance", day, f"move={register.id}").quiet)
    return AttendanceList(
        f"{_('Attendance')}: {meeting_name(chat, lecture)}",
        [turnout(lecture), *conditions],
        [_row(chat, each.student_name, lecture, each) for each in attendees],
        buttons,
        [seat for seat in attendees if _counts_as(seat, only or Presence.ABSENT)],
    )


def _by_register(lectures: Sequence[Lecture]) -> dict[str, list[Lecture]]:
    """Groups meetings by the name of their register, which is empty if the course has only one."""
    groups: dict[str, list[Lecture]] = {}
    for lecture in sorted(lectures, key=lambda lecture: lecture.register_id):
        groups.setdefault(translated_name(lecture.register_name), []).append(lecture)
    return groups


def _tally(lectures: Sequence[Lecture]) -> str:
    """Counts the meetings of one student."""
    seats = [lecture.attendees[0] for lecture in lectures if not lecture.attendees[0].counts_elsewhere]
    states = [Presence.PRESENT if seat.made_up else seat.presence for seat in seats if not seat.guest]
    return " · ".join(f"{word}: {states.count(presence)}" for presence, word in PRESENCE_WORDS.items())


async def student_rows(chat: Chat, student: str) -> list[Row]:
    """Returns a row for each register in which the student had a meeting. It leads to their record."""
    lectures = [lecture for lecture in await chat.lms.lectures(student) if lecture.counts]
    record = menu_button("attendance", f"student={student}").about(student)
    return [
        Row(name or record.label, [_tally(group)], button=record)
        for name, group in _by_register(lectures).items()
    ]


async def of_student(chat: Chat, student: str = "") -> AttendanceList:
    """Without `student`, it is the user's own."""
    title = f"{_('Attendance')}: {await people.student_name(chat, student)}" if student else _("Attendance")
    lectures = [each for each in reversed(await chat.lms.lectures(student)) if each.counts]
    summary = [
        f"{name} · {_tally(group)}" if name else _tally(group)
        for name, group in _by_register(lectures).items()
    ]
    return AttendanceList(
        title,
        summary or [_tally(())],
        [_row(chat, meeting_name(chat, each), each, each.attendees[0]) for each in lectures],
        [] if student else [button(_("Grades"), "grades")],
        columns=[Column(_("Meeting")), Column(_("Status")), Column(_("Notes"))],
        side_lists=await coming_excuses(chat, student),
    )


class AttendanceArgs(TypedDict):
    day: str | None
    student: str | None
    state: Presence | None
    counts: bool | None
    move: str | None
    page: int | None
    only: Presence | None


def _presence(word: str) -> Presence:
    return arguments.translated(PRESENCE_WORDS, N_("Type present, absent or excused."))(word)


@router.command(
    "attendance",
    N_("show the attendance"),
    "/attendance",
    STAFF | STUDENTS,
    ButtonOption("day", arguments.item_id("D")),
    PeopleArg("student", N_("Which student?"), people.person_name, required=False, people=People("students")),
    Arg("state", N_("Was the student present, absent or excused?"), _presence, required=False),
    ButtonOption("counts", arguments.yes_or_no),
    ButtonOption("move", arguments.item_id("K")),
    PAGE,
    ButtonOption("only", _presence),
    aside=True,
    label=N_("Attendance"),
    sentence_claim=coming_excuse,
)
async def attendance(chat: Chat, values: AttendanceArgs) -> Reply:
    lecture, student = values["day"] or "", values["student"] or ""
    if chat.role is Role.STUDENT and values["counts"] is None and not values["move"]:
        lecture = ""  # their own record has every day
    if item := student or lecture:
        people.require_instructor(chat, item, "/attendance")
    if student and values["state"]:
        return await _correct(chat, lecture, student, values["state"])
    if lecture and values["counts"] is not None:
        receipt = await chat.lms.post(
            chat.request_id, NewAttendance(lecture_id=lecture, counts=values["counts"])
        )
        changed = await chat.lms.get(Lecture, lecture)
        return saved_card(
            receipt, f"{meeting_name(chat, changed)}: {turnout(changed)}", buttons=_update(changed)
        )
    if lecture and values["move"]:
        receipt = await chat.lms.post(
            chat.request_id, NewAttendance(lecture_id=lecture, register_id=values["move"])
        )
        moved = await chat.lms.get(Lecture, lecture)
        return saved_card(receipt, f"{meeting_name(chat, moved)}: {turnout(moved)}", buttons=_update(moved))
    only = values["only"] if lecture and not student else None
    if student or chat.role is Role.STUDENT:
        found = await of_student(chat, student)
    else:
        found = await (of_lecture(chat, lecture, only=only) if lecture else of_term(chat))
    note_list(found.singled_out)
    page = paginate(
        found.rows,
        values["page"],
        "attendance",
        *filter(None, [f"student={student}" if student else lecture and f"day={lecture}"]),
        *([f"only={only.value}"] if only else []),
    )
    shown = card(
        found.title,
        *found.summary,
        *found.side_lists,
        Listing(page.items, columns=found.columns),
        *page.place,
        buttons=found.buttons,
        pager=page.pager,
    )
    return shown if only else shown.at("attendance", item)


async def _correct(chat: Chat, lecture_id: str, student: str, presence: Presence) -> Reply:
    """Without a lecture, it is for the student's latest one that counts, but never for a visit."""
    name = await people.student_name(chat, student)
    if lecture_id:
        lectures = [await chat.lms.get(Lecture, lecture_id)]
    else:
        lectures = [lecture for lecture in await chat.lms.lectures(student) if not lecture.attendees[0].guest]
    if not lectures:
        raise BadValue(_("{student} has had no meeting yet. Begin one with /takeattendance.", student=name))
    lecture = ([each for each in lectures if each.counts] or lectures)[-1]
    receipt = await chat.lms.post(
        chat.request_id, NewAttendance(lecture_id=lecture.id, student=student, presence=presence)
    )
    return saved_card(
        receipt,
        f"{name}, {meeting_name(chat, lecture)}: {PRESENCE_WORDS[presence]}",
        buttons=_update(lecture),
    )


def _update(lecture: Lecture) -> list[Button]:
    return [menu_button("gradeattendance", f"register={lecture.register_id}")] if lecture.column else []
