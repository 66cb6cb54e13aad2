"""The rows, warnings and buttons that lead from an assignment to the ratings of teammates."""

from collections.abc import Iterable

from bot.chat import Chat
from bot.client import Assignment, ListSlice, Team, TeamRatings
from bot.commands.routing import menu_button
from bot.core.blocks import Listing, Row
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Button, Role
from bot.core.phrases import item_label
from bot.replies import button

OFFERED_TEAM_SIZE = 4
COLUMN_POINTS = 10


async def owed_ratings(chat: Chat, assignments: Iterable[Assignment]) -> list[TeamRatings]:
    """For a student. A course without ratings costs no read."""
    if not any(assignment.rules.ratings_due for assignment in assignments):
        return []
    return [ratings for ratings in await chat.lms.get_all(TeamRatings) if ratings.is_owed]


def ratings_to_do(chat: Chat, owed: Iterable[TeamRatings]) -> list[Listing]:
    rows = []
    for ratings in owed:
        title = _(
            "Rate your team for {assignment}", assignment=item_label(ratings.id, ratings.assignment_title)
        )
        rows.append(
            Row(title, when=chat.calendar.when_due(ratings.due), button=button(title, "rateteam", ratings.id))
        )
    return [Listing(rows, _("Ratings of teammates"))] if rows else []


def rating_buttons(chat: Chat, assignment: Assignment) -> list[Button]:
    command = {Role.STUDENT: "rateteam", Role.INSTRUCTOR: "ratings"}.get(chat.role)
    is_rated = assignment.rules.ratings_due and not assignment.withdrawn
    return [menu_button(command, assignment.id)] if command and is_rated else []


def grading_buttons(ratings: TeamRatings) -> list[Button]:
    """The ways to turn the ratings into grades that are not in use yet."""
    multiply = button(_("Adjust the team grades"), "ratinggrades", ratings.id)
    add_column = button(_("Add as a separate grade"), "ratinggrades", ratings.id, f"column={COLUMN_POINTS}")
    return [*([] if ratings.is_multiplied else [multiply]), *([] if ratings.column_id else [add_column])]


async def unused_ratings(chat: Chat, assignment: Assignment) -> TeamRatings | None:
    """Returns the ratings if they would change a grade, and no grades follow them yet."""
    if not assignment.rules.ratings_due:
        return None
    ratings = await chat.lms.get_first(TeamRatings, assignment_id=assignment.id)
    if ratings and any(member.is_outdated for team in ratings.teams for member in team.members):
        return ratings
    return None


def draw_button(assignment_id: str, size: int = OFFERED_TEAM_SIZE) -> Button:
    return button(_("Create random teams of {size}", size=size), "setteams", assignment_id, f"random={size}")


def no_teams_row(assignment_id: str) -> Row:
    actions = [menu_button("setteams", assignment_id), draw_button(assignment_id)]
    return Row(_("There are no teams yet, so nobody can rate"), actions=actions)


async def missing_teams(chat: Chat, assignment: Assignment) -> list[Listing]:
    """Warns staff of ratings in an assignment that everybody does alone."""
    can_have_teams = not (assignment.withdrawn or assignment.past_term)
    if not (assignment.rules.ratings_due and can_have_teams) or assignment.team_max > 1:
        return []
    teams = await unless_failed(chat.lms.get_part(Team, ListSlice(0, 1), assignment_id=assignment.id))
    return [] if teams is None or teams.total else [Listing([no_teams_row(assignment.id)])]
