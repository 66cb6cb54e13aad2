"""Names what the totals leave out, wherever staff read or export them."""

from __future__ import annotations

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, GradeWeights, Part
from bot.commands.assignments import sent_earlier
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.errors import unless_outdated
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import lines
from bot.replies import button

BUTTONS_MAX = 3


def not_counted(weights: GradeWeights | None) -> list[str]:
    if weights is None or not weights.ungrouped or not weights.groups:
        return []
    titles = phrases.item_labels(weights.ungrouped)
    return [_("Not in a group, so does not count: {assignments}", assignments=titles)]


async def with_open_work(chat: Chat, reply: Reply) -> Reply:
    """Adds the work that still needs a zero, a grade or a decision, and the buttons that lead to it."""
    notes, buttons = await sent_earlier.waiting(chat)
    if ungraded := (await chat.lms.submissions_part(Part(0, 1, one_per_team=True), pending=True)).total:
        notes.append(
            ngettext(
                "{count} submission is not graded yet, so scores and totals can still change.",
                "{count} submissions are not graded yet, so scores and totals can still change.",
                ungraded,
            )
        )
        buttons.append(menu_button("pending"))
    assignments = await chat.lms.assignments(counts=False)
    if missed := [each for each in assignments if await unless_outdated(_lacks_zeros(chat, each), False)]:
        notes.append(
            _(
                "Totals may be too high, because missing work counts only after you give 0 points for it: "
                "{assignments}",
                assignments=phrases.item_labels([each.id for each in missed]),
            )
        )
        buttons += [
            button(_("Missing work: {assignment}", assignment=each.label), "missing", each.id)
            for each in missed[:BUTTONS_MAX]
        ]
    rows = (*reply.buttons, *((each,) for each in buttons))
    return replace(reply, text=lines(reply.text, *notes), buttons=rows)


async def _lacks_zeros(chat: Chat, assignment: Assignment) -> bool:
    """Whether a student whose time is over has neither work nor a grade, as after a missed exam."""
    if assignment.withdrawn or assignment.extra_credit or not assignment.past_due:
        return False
    first = await chat.lms.students_without_work_part(assignment.id, Part(0, 1), with_zeros=False)
    if not first.items or (assignment.questions and (await chat.lms.quiz(assignment.id)).practice):
        return False
    if not first.items[0].has_more_time:
        return True
    return not all(each.has_more_time for each in await chat.lms.students_without_work(assignment.id))
