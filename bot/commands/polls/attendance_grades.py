"""/gradeattendance puts a register into the gradebook."""

from contextlib import suppress
from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.registers import (
    ASKED_REGISTER,
    FIRST_ID,
    PollShare,
    find_register,
    is_unused_poll_share,
    register_name,
)
from bot.chat import Chat
from bot.client import AttendanceColumn, NewAttendanceGrades, Register
from bot.commands.polls import router
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.declarations.arg_kinds import ItemArg, SkippableChoice
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.i18n import N_, _, percentage
from bot.core.messages import Reply
from bot.core.phrases import item_label
from bot.replies import button, card, saved_card, total_group
from protos.limits import FREE_ABSENCES_MAX, POINTS_MAX


class InRegister(TypedDict):
    register: str | None


async def _register(chat: Chat, values: InRegister) -> Register:
    """Raises BadValue if there is nothing to grade."""
    register = await find_register(chat, values["register"] or FIRST_ID)
    if not any(
        lecture.counts and lecture.register_id == register.id for lecture in await chat.lms.lectures()
    ):
        raise BadValue(_("No attendance has been taken yet. Use /takeattendance, or open a poll."))
    return register


async def _column(chat: Chat, values: InRegister) -> AttendanceColumn | None:
    """Returns the present settings for the questions and the form, once the register is known."""
    if values["register"]:
        with suppress(BadValue):
            return (await find_register(chat, values["register"])).column
    return None


class _GradedRegister(ItemArg, SkippableChoice):
    """The form is about this register, and leaves it out while there is only one."""


async def _only_graded_register(chat: Chat, values: object) -> str | None:
    if len(await chat.lms.get_all(Register)) > 1:
        return None
    return (await _register(chat, {"register": FIRST_ID})).id


async def _title(chat: Chat, register: Register) -> str:
    if len(await chat.lms.get_all(Register)) == 1:
        return _("Attendance")
    return f"{_('Attendance')}: {register_name(register)}"


async def _points_of_column(chat: Chat, values: InRegister) -> str | None:
    return str(column.points) if (column := await _column(chat, values)) else None


async def _free_of_column(chat: Chat, values: InRegister) -> str | None:
    return str(column.free_absences) if (column := await _column(chat, values)) else None


async def _percent_of_column(chat: Chat, values: InRegister) -> str | None:
    return str(column.polls_percent) if (column := await _column(chat, values)) else None


class GradeAttendanceArgs(InRegister, Prepared):
    points: int
    free: int | None
    answered: int | None


async def _preview(chat: Chat, values: GradeAttendanceArgs) -> Card:
    register = await _register(chat, values)
    column, points = register.column or AttendanceColumn(), str(values["points"])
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
    required_polls = None
    if not await is_unused_poll_share(chat, str(percent)):
        required_polls = percentage(percent) if percent else _("at least one")
    title = item_label(column.assignment_id) if column.assignment_id else await _title(chat, register)
    group = await total_group.for_column(chat, column.assignment_id, title)
    reply = card(
        _("Add the attendance to the gradebook?"),
        facts(
            (_("Column"), title),
            (_("Group"), group),
            (_("Points"), points),
            (_("Absences allowed"), str(free)),
            (_("Polls to answer in each meeting"), required_polls),
            (
                _("Credit for right answers"),
                percentage(register.right_percent) if register.right_percent else None,
            ),
        ),
        _("The grade is the share of meetings attended. Excused absences do not count."),
    )
    return Card(reply, group)


@router.command(
    "gradeattendance",
    N_("put the attendance into the gradebook"),
    "/gradeattendance 10 2",
    MAY_ASSIGN,
    _GradedRegister.like(ASKED_REGISTER, known=_only_graded_register),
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
        label=N_("Absences allowed"),
    ),
    PollShare(
        "answered",
        N_(
            "Which share of a meeting's polls must a student answer? For example 75%. With 0%, one is enough."
        ),
        assignment_rules.percent,
        label=N_("Polls to answer in each meeting (%)"),
        known=_percent_of_column,
        is_prominent=True,
    ),
    confirm=Confirmation(_preview),
    label=N_("Add to the gradebook"),
)
async def grade_attendance(chat: Chat, values: GradeAttendanceArgs) -> Reply:
    register = await find_register(chat, values["register"] or FIRST_ID)
    new = NewAttendanceGrades(
        title=await _title(chat, register),
        points=values["points"],
        free_absences=values["free"],
        polls_percent=values["answered"],
        register_id="" if register.id == FIRST_ID else register.id,
    )
    receipt = await chat.lms.post(chat.request_id, new)
    column = (await find_register(chat, register.id)).column
    column_id = column.assignment_id if column else ""
    notes, to_group = await total_group.place_column(chat, column_id, values.get(PREPARED, ""))
    return saved_card(
        receipt,
        _("The grades follow the attendance from now on."),
        _("Students see the grades when you release them."),
        *notes,
        buttons=[
            button(_("Gradebook"), "gradebook"),
            *([button(_("Release"), "release", column_id)] if column and not to_group else []),
            *to_group,
        ],
    )
