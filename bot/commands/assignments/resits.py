"""A copy of an assignment as its resit: the button, the field, and what the resit counts as."""

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, GradeWeights
from bot.core import phrases
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.replies import button

RESIT = ButtonOption(
    "resit",
    arguments.points,
    prompt=N_("How many points does the resit count as at most?"),
    label=N_("As a resit, it counts as at most"),
    hint=N_("In points. It replaces the first try if it is better."),
)


def _is_in_a_group(assignment: Assignment, weights: GradeWeights | None) -> bool:
    return weights is not None and any(assignment.id in group.assignment_ids for group in weights.groups)


async def resit_button(chat: Chat, assignment: Assignment) -> list[Button]:
    is_current = not (assignment.withdrawn or assignment.past_term)
    if not (chat.roles & MAY_ASSIGN and is_current and assignment.graded and assignment.maximum):
        return []
    if not _is_in_a_group(assignment, await chat.lms.grade_weights()):
        return []
    most = f"resit={assignment.maximum / 100:.2f}".removesuffix(".00")
    return [button(_("Add a resit"), "copyassignment", assignment.id, most)]


async def resit_line(chat: Chat, first_try: Assignment, most: int) -> str:
    """Raises BadArgument if there can be no such resit."""
    if not _is_in_a_group(first_try, await chat.lms.grade_weights()):
        raise BadArgument("resit", _("Only an assignment in a group of the course total can have a resit."))
    if not 0 < most <= first_try.maximum:
        points = phrases.format_points(first_try.maximum)
        raise BadArgument("resit", _("Give more than 0 and at most {points} points.", points=points))
    return _(
        "As a resit, it replaces a lower score or an excuse in {assignment}, with at most {points} points.",
        assignment=first_try.label,
        points=phrases.format_points(most),
    )


def resit_cap(first_try: Assignment, most: int) -> int:
    """In hundredths of a percent. It is rounded up, so that it does not fall short of these points."""
    return -(-100 * 100 * most // first_try.maximum)
