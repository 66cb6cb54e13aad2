"""Names what the totals leave out, wherever staff read or export them."""

from dataclasses import replace

from bot.arguments.all_assignments import release_all_button
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.staff_tasks import group_tasks, release_assignment_button
from bot.commands.routing import menu_button
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.i18n import ngettext
from bot.core.messages import Button, Reply
from bot.core.richtext import lines


async def with_open_work(chat: Chat, reply: Reply, assignments_with_drafts: int = 0) -> Reply:
    notes, buttons = await open_work(chat)
    buttons += [each for each in release_all_button(assignments_with_drafts) if each not in buttons]
    rows = (*reply.buttons, *((each,) for each in buttons))
    return replace(reply, text=lines(reply.text, *notes), buttons=rows)


async def open_work(chat: Chat) -> tuple[list[str], list[Button]]:
    """Returns the work that still needs a grade or a decision, and the buttons that lead to it."""
    notes, buttons = await sent_earlier.waiting(chat)
    for task in group_tasks(chat, await chat.lms.get_all(Assignment, without_counts=True)):
        notes.append(task.line)
        buttons.append(task.button)
    if ungraded := (
        await chat.lms.get_part(Submission, ListSlice(0, 1, one_per_team=True), pending=True)
    ).total:
        notes.append(
            ngettext(
                "{count} submission is not graded yet, so scores and totals can still change.",
                "{count} submissions are not graded yet, so scores and totals can still change.",
                ungraded,
            )
        )
        buttons.append(menu_button("pending"))
    if chat.roles & MAY_RELEASE:
        with_zeros = [each for each in await chat.lms.assignments_lacking_zeros() if each.due_zeros]
        buttons += release_all_button(len(with_zeros)) or map(release_assignment_button, with_zeros)
    return notes, buttons
