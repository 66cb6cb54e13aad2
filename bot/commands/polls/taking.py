"""/takeattendance begins the list of a meeting, and sets statuses by name or by a button for each student."""

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, time
from typing import Final, TypedDict

from bot import arguments
from bot.arguments import people
from bot.arguments.days import TODAY, day_of
from bot.arguments.registers import ASKED_REGISTER, FIRST_ID, find_register, register_name
from bot.arguments.sections import ALL, SECTION, chosen_sections, handle, listed
from bot.chat import Chat
from bot.client import AttendanceStatus, Attendee, Lecture, NewAttendanceList, Presence, Register, Section
from bot.commands.polls import router
from bot.commands.polls.advance_excuses import save_excuses
from bot.commands.polls.attendance import PRESENCE_WORDS, meeting_name, turnout
from bot.commands.polls.attendance_sentences import read_day, with_untagged_day
from bot.commands.polls.checklist import LECTURE_ID, Tick, conflict_note, save_ticks, status_of
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import ButtonOption, DateArg, InPlaceOption, PeopleArg, SkippableChoice
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import STAFF
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.core.richtext import Content
from bot.replies import PAGE, as_saved, button, card, in_rows, paginate
from bot.replies.people_lists import in_name_order

PAGE_STUDENTS = 30
_COMMAND = "takeattendance"
_STUDENTS = People("students", several=True)
_GROUPS: Final = ("present", "absent", "excused")
_LETTERS = {None: "n", Presence.PRESENT: "p", Presence.ABSENT: "a", Presence.EXCUSED: "e"}
"""The statuses in the value of `tick`. Buttons that were sent earlier rely on them."""
_BUTTONS = ("list", "tick", "unexcuse")
"""Each of these options names its meeting."""
_EXCUSE = re.compile(r"(K\d{1,9}) (\d{4}-\d\d-\d\d) (\S+)")
_TICK = re.compile(r"(D\d{1,9}) ([npae])([pa]) (\S+)")


def _usernames(words: str) -> Sequence[str]:
    return [people.person_name(name) for name in re.findall(r"[^\s,;+]+", words)]


async def _require_students(chat: Chat, usernames: Sequence[str]) -> None:
    names = await people.student_names(chat.lms, usernames)
    for username in usernames:
        people.require_student(names, username)


def _read_tick(words: str) -> tuple[str, Tick]:
    """Reads the meeting, the seen and the new status, and the student: "D3 np ada"."""
    if not (found := _TICK.fullmatch(words)):
        raise BadValue(phrases.not_a_choice(words))
    statuses = {letter: presence for presence, letter in _LETTERS.items()}
    return found[1], Tick(arguments.username(found[4]), statuses[found[3]], statuses[found[2]])


def _read_excuse(words: str) -> tuple[str, str, str]:
    """Reads the register, the day and the student: "K1 2026-11-12 ada"."""
    if not (found := _EXCUSE.fullmatch(words)):
        raise BadValue(phrases.not_a_choice(words))
    return found[1], found[2], arguments.username(found[3])


def _tick_button(lecture: Lecture, seat: Attendee) -> Button:
    label, wanted = seat.student_name, Presence.PRESENT
    if seat.presence is Presence.PRESENT:
        label, wanted = f"✅ {label}", Presence.ABSENT
    elif seat.corrected:
        label = f"{label} ({PRESENCE_WORDS[seat.presence]})"
    return button(
        label, _COMMAND, f"tick={lecture.id} {_LETTERS[status_of(seat)]}{_LETTERS[wanted]} {seat.student}"
    ).as_choice


class Meeting(TypedDict):
    register: str | None
    ask: bool | None
    day: datetime | None


def _is_ahead(chat: Chat, values: Meeting) -> bool:
    return values["day"] is not None and values["day"] > chat.calendar.now()


async def _today(chat: Chat, values: Meeting) -> str | None:
    return None if values["ask"] else TODAY


class _Day(DateArg):
    preset = TODAY

    def canonical(self, value: datetime | str) -> str:
        return value.date().isoformat() if isinstance(value, datetime) else value


def _day(calendar: Calendar) -> Arg:
    def beginning(words: str) -> datetime:
        day = day_of(calendar.parse_nearby(words), calendar)
        return datetime.combine(day, time(), calendar.zone)

    prompt = N_("On which day? For example today, yesterday, mon or 30 nov.")
    return _Day(
        "day",
        prompt,
        beginning,
        calendar=calendar,
        named=True,
        label=N_("Day"),
        input=Input(Kind.DAY),
        known=_today,
        meaning=Meaning(Sort.DATE, reader=Reader(read_day)),
        replaced_by=_BUTTONS,
    )


async def _chosen_register(chat: Chat, values: Meeting) -> Register | None:
    if values["register"]:
        return await find_register(chat, values["register"])
    first, *others = await chat.lms.get_all(Register)
    return None if others else first


async def _audiences(chat: Chat, values: Meeting) -> list[Choice]:
    register, own = await _chosen_register(chat, values), await chosen_sections(chat, None)
    sections = own or [section.id for section in await chat.lms.get_all(Section)]
    choices = [Choice(handle(name), name) for name in sections]
    if choices and register and register.by_section:
        return choices
    return [Choice(ALL, _("The whole class")), *choices]


async def _usual_audience(chat: Chat, values: Meeting) -> str | None:
    """A wrong guess would make students absent, so the whole class is assumed only where it usually meets."""
    if _is_ahead(chat, values):
        return ALL  # An excuse holds in every section.
    if len(choices := await _audiences(chat, values)) == 1:
        return choices[0].value
    if values["ask"] or (register := await _chosen_register(chat, values)) is None or register.by_section:
        return None
    if any(other.by_section for other in await chat.lms.get_all(Register)):
        return ALL
    if own := await chosen_sections(chat, None):
        return handle(own[0]) if len(own) == 1 else None
    lectures = await chat.lms.lectures()
    met = {lecture.section for lecture in lectures if lecture.counts and lecture.register_id == register.id}
    return ALL if met == {""} else None


class TakeArgs(Meeting):
    section: str | None
    present: Sequence[str] | None
    absent: Sequence[str] | None
    excused: Sequence[str] | None
    rest: bool | None
    list: str | None
    tick: tuple[str, Tick] | None
    unexcuse: tuple[str, str, str] | None
    page: int | None


@router.command(
    _COMMAND,
    N_("tick who is present, or name them"),
    "/takeattendance ada, linus day=yesterday",
    STAFF,
    PeopleArg(
        "present",
        N_("Who was present? Separate the names with commas."),
        _usernames,
        required=False,
        rest=True,
        people=_STUDENTS,
        check=_require_students,
    ),
    replace(
        arguments.list_arg("absent", N_("Who was absent?"), _usernames, _STUDENTS), check=_require_students
    ),
    replace(
        arguments.list_arg("excused", N_("Who is excused?"), _usernames, _STUDENTS), check=_require_students
    ),
    Option(
        "rest",
        N_("Was everybody else present? Then type present."),
        arguments.translated(
            {True: PRESENCE_WORDS[Presence.PRESENT], False: PRESENCE_WORDS[Presence.ABSENT]}
        ),
    ),
    _day,
    replace(ASKED_REGISTER, replaced_by=_BUTTONS),
    SkippableChoice.like(
        SECTION,
        prompt=N_("Which section?"),
        required=True,
        choices=_audiences,
        known=_usual_audience,
        replaced_by=_BUTTONS,
    ),
    ButtonOption("ask", arguments.yes_or_no),
    ButtonOption("list", LECTURE_ID),
    InPlaceOption("tick", _read_tick),
    ButtonOption("unexcuse", _read_excuse),
    PAGE,
    label=N_("Take attendance"),
    submit_label=N_("Open the list"),
    sentence_tags=with_untagged_day,
)
async def take_attendance(chat: Chat, values: TakeArgs) -> Reply:
    if values["tick"]:
        return await _tick(chat, *values["tick"])
    if values["unexcuse"]:
        register_id, day, student = values["unexcuse"]
        register, begins = await find_register(chat, register_id), _day(chat.calendar).parse(day)
        return await save_excuses(chat, register, begins, {student: None})
    statuses = _named_statuses(values)
    if values["day"] and _is_ahead(chat, values) and not values["list"]:
        return await _excuse_ahead(chat, values, values["day"], statuses)
    if values["list"] and not (statuses or values["rest"]):
        return _list_card(chat, await chat.lms.get(Lecture, values["list"]), values["page"])
    taken = [AttendanceStatus(student=student, presence=presence) for student, presence in statuses.items()]
    new = replace(await _request(chat, values), statuses=taken)
    receipt = await chat.lms.post(chat.request_id, new)
    lecture = await chat.lms.get(Lecture, receipt.item)
    reply = _marked_card(chat, lecture, statuses) if statuses else _list_card(chat, lecture, values["page"])
    return as_saved(reply, receipt)


async def _excuse_ahead(chat: Chat, values: TakeArgs, day: datetime, statuses: dict[str, Presence]) -> Reply:
    """Any other status takes an excuse back."""
    register = await find_register(chat, values["register"] or FIRST_ID)
    excused = {each.student for each in register.advance_excuses if each.day == day}
    is_refused = any(each is not Presence.EXCUSED and name not in excused for name, each in statuses.items())
    when = chat.calendar.weekday_and_day(day)
    if not statuses and values["rest"] is None:
        raise BadArgument(
            "excused", _("{day} is still to come, so you can excuse students from it.", day=when)
        )
    if values["rest"] is not None or is_refused:
        raise BadArgument(
            "day", _("Only an excuse can be entered ahead, and {day} is in the future.", day=when)
        )
    wanted = {student: each if each is Presence.EXCUSED else None for student, each in statuses.items()}
    return await save_excuses(chat, register, day, wanted)


def _named_statuses(values: TakeArgs) -> dict[str, Presence]:
    statuses: dict[str, Presence] = {}
    for group in _GROUPS:
        for student in values[group] or ():
            if statuses.setdefault(student, Presence(group)) is not Presence(group):
                raise BadValue(
                    _("You gave {student} two attendance statuses. Name each student once.", student=student)
                )
    return statuses


async def _request(chat: Chat, values: TakeArgs) -> NewAttendanceList:
    new = NewAttendanceList(lecture_id=values["list"] or "", rest_present=bool(values["rest"]))
    if values["list"] or not values["day"]:
        return new
    register = await find_register(chat, values["register"] or FIRST_ID)
    with arguments.blaming("section"):
        sections = await chosen_sections(chat, values["section"])
    if len(sections) > 1:
        raise BadArgument("section", _("Which section? {sections}", sections=listed(sections)))
    if register.by_section and not sections and await chat.lms.get_all(Section):
        raise BadArgument(
            "section",
            _("In {register}, each section meets on its own. Choose one.", register=register_name(register)),
        )
    return replace(new, register_id=register.id, sections=sections, day=values["day"])


async def _tick(chat: Chat, lecture_id: str, tick: Tick) -> Reply:
    await save_ticks(chat, lecture_id, [tick])
    lecture = await chat.lms.get(Lecture, lecture_id)
    students = [seat.student for seat in _in_order(lecture)]
    place = students.index(tick.student) if tick.student in students else 0
    return _list_card(
        chat, lecture, place // PAGE_STUDENTS + 1, *filter(None, [conflict_note(lecture, [tick])])
    )


def _in_order(lecture: Lecture) -> list[Attendee]:
    return in_name_order(lecture.attendees, lambda seat: (seat.student_name, seat.student))


def _rest_buttons(lecture: Lecture, *options: str) -> list[Button]:
    if all(seat.corrected or seat.presence is Presence.PRESENT for seat in lecture.attendees):
        return []
    return [button(_("Mark the rest present"), _COMMAND, f"list={lecture.id}", "rest=present", *options)]


def _card(chat: Chat, lecture: Lecture, *details: Content) -> Reply:
    """A reply to the card names further students who are present."""
    count = turnout(lecture) if lecture.present else _("The meeting counts once somebody is present.")
    shown = card(f"{_('Attendance')}: {meeting_name(chat, lecture)}", count, *details)
    return replace(shown, on_reply=f"{_COMMAND}:list={lecture.id}")


def _list_card(chat: Chat, lecture: Lecture, number: int | None, *notes: str) -> Reply:
    page = paginate(_in_order(lecture), number, _COMMAND, f"list={lecture.id}", size=PAGE_STUDENTS)
    how = _("Choose those who are present. Each tick is saved at once.")
    rows = (
        *in_rows([_tick_button(lecture, seat) for seat in page.items], 2),
        *in_rows(_rest_buttons(lecture, f"page={number or 1}")),
        *filter(None, [page.pager]),
    )
    return replace(_card(chat, lecture, *notes, how, *page.place), buttons=rows).at("attendance", lecture.id)


def _marked_card(chat: Chat, lecture: Lecture, statuses: dict[str, Presence]) -> Reply:
    names: dict[Presence, list[str]] = {presence: [] for presence in Presence}
    for seat in _in_order(lecture):
        if seat.student in statuses:
            names[seat.presence].append(
                f"{seat.student_name} ({_('guest')})" if seat.guest else seat.student_name
            )
    marked = facts(
        *(
            (
                phrases.capitalize(PRESENCE_WORDS[presence]),
                ", ".join(phrases.first_lines(group, PAGE_STUDENTS)),
            )
            for presence, group in names.items()
        )
    )
    buttons = [button(_("Open the list"), _COMMAND, f"list={lecture.id}"), *_rest_buttons(lecture)]
    return replace(_card(chat, lecture, marked), buttons=in_rows(buttons))
