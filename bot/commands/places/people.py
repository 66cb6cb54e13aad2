"""The students with their progress, and for administrators all accounts."""

from __future__ import annotations

from dataclasses import replace

from bot.arguments.people import require_instructor
from bot.chat import Chat
from bot.client import Grade, Progress
from bot.commands.gradebook.statistics import own_progress, progress_of, student_card, student_row
from bot.commands.grading.grades import counting_grades, grade_row
from bot.commands.people.users import user_card, user_row
from bot.commands.places import router
from bot.commands.places.views import (
    PlaceRequest,
    PlaceView,
    card_view,
    details,
    has_more,
    in_sections,
    name_term,
)
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.command import ADMINISTRATORS, MAY_EXTEND, STAFF, STUDENTS
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.replies import button


@router.query("progress", STUDENTS | STAFF, adapt=name_term)
async def progress(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        require_instructor(chat, request.item, "/progress")
        return await _student(chat, await progress_of(chat, request.item))
    if chat.role is not Role.STUDENT:
        return await in_sections(chat, request, _students)
    if own := await chat.lms.progress():
        return card_view(await own_progress(chat, own[0]), button(_("Grades"), "grades"))
    return PlaceView(_("Progress"), details(_("You have no grades yet.")))


async def _student(chat: Chat, progress: Progress) -> PlaceView:
    view = card_view(await student_card(chat, progress, None), button(_("Students"), "progress"))
    grades = counting_grades(await chat.lms.grades(student=progress.student)).values()
    rows = [
        _graded_work(chat, each) for each in sorted(grades, key=lambda each: each.graded_at, reverse=True)
    ]
    extra_time = [button(_("Extra time"), "extratime", progress.student)] if chat.roles & MAY_EXTEND else []
    return replace(
        view, buttons=[*view.buttons, *extra_time], groups=[Listing(rows, _("Grades"))] if rows else []
    )


def _graded_work(chat: Chat, grade: Grade) -> Row:
    row = grade_row(chat, grade)
    return replace(
        row,
        details=[*row.details, *([] if grade.released else [_("draft")])],
        button=button(grade.assignment_label, "submissions", grade.submission_id),
    )


async def _students(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.progress_part(request.rows(), request.words)
    roster = [menu_button("importusers")] if chat.roles & ADMINISTRATORS else []
    has_late_days = not request.part and (await chat.lms.course_rules()).late_days.days
    late_days = [menu_button("latedays")] if has_late_days else []
    return PlaceView(
        _("Students"),
        details(ngettext("{count} student", "{count} students", found.total)),
        [menu_button("invite"), *roster, menu_button("teams"), *late_days],
        search=_("Search by name"),
        groups=[Listing([*map(student_row, found.items)])],
        has_more=has_more(request.rows(), found.total),
    )


@router.query("users", ADMINISTRATORS, adapt=name_term)
async def users(chat: Chat, request: PlaceRequest) -> PlaceView:
    if not request.item:
        return await in_sections(chat, request, _users)
    if user := await chat.lms.user_once_named(request.item):
        return card_view(user_card(chat, user), menu_button("users"))
    # As for /users, the item can be a role.
    view = await in_sections(chat, replace(request, words=request.words or request.item), _users)
    return replace(view, parent=menu_button("users"))


async def _users(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.users_part(request.rows(), request.words)
    return PlaceView(
        _("Users"),
        details(ngettext("{count} user", "{count} users", found.total)),
        [menu_button("adduser"), menu_button("importusers"), menu_button("invite")],
        search=_("Search by name"),
        groups=[Listing([*map(user_row, found.items)])],
        has_more=has_more(request.rows(), found.total),
    )
