"""The page of an assignment: what all roles get."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.assignments.assignments import assignment_card, find_assignment
from bot.commands.assignments.resits import resit_button
from bot.commands.places.staff_assignment import for_staff
from bot.commands.places.student_assignment import for_student
from bot.commands.places.views import PlaceRequest, PlaceView, card_view
from bot.commands.questions.thread_lists import threads_about
from bot.commands.routing import menu_button
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.replies import button


async def assignment_page(chat: Chat, request: PlaceRequest) -> PlaceView:
    assignment = await find_assignment(chat, request.item)
    card = await assignment_card(chat, assignment, None, with_content=False)
    view = await with_threads(chat, card_view(card, menu_button("assignments")), assignment.id)
    copy = [button(_("Make a copy"), "copyassignment", assignment.id)] if chat.roles & MAY_ASSIGN else []
    view = replace(
        view,
        facts=_facts(chat, assignment),
        buttons=[*view.buttons, *copy, *await resit_button(chat, assignment)],
    )
    if chat.role is Role.STUDENT:
        return await for_student(chat, view, assignment)
    return await for_staff(chat, request, view, assignment) if chat.role is Role.INSTRUCTOR else view


def _facts(chat: Chat, assignment: Assignment) -> list[str]:
    """The page shows all times in one zone, so they do not name it."""
    word = _("Takes place") if assignment.rules.on_paper else _("Due")
    due = replace(chat.calendar.when_due(assignment.due, word), zone="")
    left = "" if assignment.past_due or assignment.withdrawn else chat.calendar.time_left(assignment.due)
    return [str(due), left, ngettext("{count} point", "{count} points", assignment.maximum / 100)]


async def with_threads(chat: Chat, view: PlaceView, subject_id: str) -> PlaceView:
    groups, buttons = await threads_about(chat, subject_id)
    return replace(view, groups=groups, buttons=[*view.buttons, *buttons])
