"""A student's page, the progress of the class, and for administrators all accounts."""

from __future__ import annotations

from dataclasses import replace

from bot.arguments.people import require_instructor
from bot.chat import Chat
from bot.client import CourseRules, Progress, User
from bot.commands.gradebook.course_total import progress_of, standing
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
from bot.commands.students.progress import own_progress, student_card, student_row
from bot.commands.students.record import record_of
from bot.core.blocks import Listing
from bot.core.declarations.roles import ADMINISTRATORS, MAY_EXTEND, STAFF, STUDENTS
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.core.richtext import bold
from bot.replies import button
from bot.replies.student_actions import message_buttons


@router.query("progress", STUDENTS | STAFF, adapt=name_term)
async def progress(chat: Chat, request: PlaceRequest) -> PlaceView:
    if request.item:
        require_instructor(chat, request.item, "/progress")
        return await _student(chat, await progress_of(chat, request.item), request)
    if chat.role is not Role.STUDENT:
        return await in_sections(chat, request, _students)
    if own := await chat.lms.get_all(Progress):
        return card_view(await own_progress(chat, own[0]), button(_("Grades"), "grades"))
    return PlaceView(_("Progress"), details(_("You have no grades yet.")))


async def _student(chat: Chat, progress: Progress, request: PlaceRequest) -> PlaceView:
    """Its later parts have older threads."""
    part = replace(request.rows(), by_family_name=False)
    record = await record_of(chat, progress.student, part)
    view = card_view(student_card(chat, progress, more=record.facts), button(_("Students"), "students"))
    message = message_buttons(chat, [progress.student])
    extra_time = [button(_("Extra time"), "extratime", progress.student)] if chat.roles & MAY_EXTEND else []
    released = [bold(standing(progress))] if progress.total or progress.maximum else []
    lists = [record.threads] if request.part else [record.work, record.attendance, record.threads]
    return replace(
        view,
        title=progress.student_name,
        details=details(*released, view.details.content),
        buttons=[offer.primary if offer in message else offer for offer in (*view.buttons, *extra_time)],
        groups=[listing for listing in lists if listing.rows],
        has_more=has_more(part, record.thread_count),
    )


async def class_buttons(chat: Chat) -> list[Button]:
    roster = [menu_button("importusers")] if chat.roles & ADMINISTRATORS else []
    late_days = [menu_button("latedays")] if (await chat.lms.get_only(CourseRules)).late_days.days else []
    return [menu_button("invite"), *roster, menu_button("teams"), *late_days]


async def _students(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.get_part(Progress, request.rows(), words=request.words)
    return PlaceView(
        _("Progress"),
        details(ngettext("{count} student", "{count} students", found.total)),
        [] if request.part else await class_buttons(chat),
        button(_("Students"), "students"),
        search=_("Search by name"),
        groups=[Listing([*map(student_row, found.items)])],
        has_more=has_more(request.rows(), found.total),
    )


@router.query("users", ADMINISTRATORS, adapt=name_term)
async def users(chat: Chat, request: PlaceRequest) -> PlaceView:
    if not request.item:
        return await in_sections(chat, request, _users)
    if user := await chat.lms.get_first(User, person=request.item):
        return card_view(user_card(chat, user), menu_button("users"))
    # As for /users, the item can be a role.
    view = await in_sections(chat, replace(request, words=request.words or request.item), _users)
    return replace(view, parent=menu_button("users"))


async def _users(chat: Chat, request: PlaceRequest) -> PlaceView:
    found = await chat.lms.get_part(User, request.rows(), words=request.words)
    return PlaceView(
        _("Users"),
        details(ngettext("{count} user", "{count} users", found.total)),
        [menu_button("adduser"), menu_button("importusers"), menu_button("invite")],
        search=_("Search by name"),
        groups=[Listing([*map(user_row, found.items)])],
        has_more=has_more(request.rows(), found.total),
    )
