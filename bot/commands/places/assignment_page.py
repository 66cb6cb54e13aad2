"""The page of an assignment: what all roles get."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.assignments.assignments import assignment_content, find_assignment
from bot.commands.assignments.resits import resit_button
from bot.commands.places.staff_assignment import for_staff
from bot.commands.places.student_assignment import for_student
from bot.commands.places.views import PlaceRequest, PlaceView, item_view
from bot.commands.questions.thread_lists import threads_about
from bot.commands.routing import menu_button
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.core.richtext import Text, plain
from bot.replies import button


async def assignment_page(chat: Chat, request: PlaceRequest) -> PlaceView:
    assignment = await find_assignment(chat, request.item)
    content = await assignment_content(chat, assignment, for_card=False)
    threads, thread_buttons = await threads_about(chat, assignment.id)
    actions = [*content.more_actions, *thread_buttons]
    if chat.roles & MAY_ASSIGN:
        actions.append(button(_("Make a copy"), "copyassignment", assignment.id))
    actions += await resit_button(chat, assignment)
    view = item_view(replace(content, more_actions=actions), menu_button("assignments"))
    view = replace(view, facts=_facts(chat, assignment), groups=threads)
    if chat.role is Role.STUDENT:
        return await for_student(chat, view, assignment)
    if chat.role is Role.INSTRUCTOR:
        return await for_staff(chat, request, view, content, assignment)
    return view


def _facts(chat: Chat, assignment: Assignment) -> list[str | Text]:
    """The page shows all times in one zone, so they do not name it."""
    word = _("Takes place") if assignment.rules.on_paper else _("Due")
    due = replace(chat.calendar.when_due(assignment.due, word), zone="")
    has_ended = assignment.past_due or assignment.withdrawn or assignment.past_term
    left = "" if has_ended else plain(chat.calendar.time_left(assignment.due))
    return [str(due), left, ngettext("{count} point", "{count} points", assignment.maximum / 100)]
