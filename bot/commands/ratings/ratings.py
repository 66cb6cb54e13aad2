"""/ratings: staff see each member's factor, who has not rated, and the teams that disagree."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, RatedMember, RatedTeam, TeamRatings
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.assignments.rating_links import grading_buttons, no_teams_row
from bot.commands.ratings import router
from bot.commands.ratings.score_tables import score_table
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Choice
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, decimal, unless_zero
from bot.core.memory.listed_people import note_list
from bot.core.messages import Button, Reply
from bot.core.richtext import Content, bold, lines, quote
from bot.replies import PAGE, button, card, paginate
from bot.replies.student_actions import message_buttons
from documents.language.name_order import by_team_name, name_list

NAMES_SHOWN = 30
"""The button for a new column proposes so many points."""


async def _choices(chat: Chat, values: object) -> list[Choice]:
    """The assignments with ratings, or else those that could get some."""
    found = [
        each
        for each in await chat.lms.get_all(Assignment, without_counts=True)
        if not (each.withdrawn or each.questions)
    ]
    rated = [each for each in found if each.rules.ratings_due]
    return arguments.item_choices(rated or found, _("There are no assignments yet."))


async def rated_assignments(chat: Chat) -> list[Assignment]:
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    return [each for each in assignments if each.rules.ratings_due and not each.withdrawn]


async def _begun(chat: Chat, values: object) -> list[Choice]:
    """Students are asked for their ratings after the due date."""
    begun = {each.id for each in await rated_assignments(chat) if each.past_due}
    choices = await _choices(chat, values)
    return [each for each in choices if each.value in begun] or choices


def start_button(assignment_id: str) -> Button:
    return button(_("Let teammates rate each other"), "changeassignment", assignment_id, "ratings")


RATED_ASSIGNMENT = replace(ASSIGNMENT, choices=_choices, known=arguments.only_choice(_begun))


class RatingsArgs(TypedDict):
    assignment: str
    team: str | None
    page: int | None


@router.command(
    "ratings",
    N_("see how teammates have rated each other"),
    "/ratings A1",
    STAFF,
    RATED_ASSIGNMENT,
    ButtonOption("team"),
    PAGE,
    label=N_("Ratings of teammates"),
)
async def show_ratings(chat: Chat, values: RatingsArgs) -> Reply:
    ratings = await chat.lms.get_first(
        TeamRatings, assignment_id=values["assignment"], student=values["team"] or ""
    )
    if ratings is None:
        assignment = await find_assignment(chat, values["assignment"])
        headline = _("Teammates do not rate each other in {assignment}.", assignment=assignment.label)
        return card(headline, buttons=[] if assignment.questions else [start_button(assignment.id).primary])
    if values["team"]:
        return _team_card(ratings)
    headline = _(
        "Ratings of teammates in {assignment}",
        assignment=phrases.item_label(ratings.id, ratings.assignment_title),
    )
    if not ratings.teams:
        return card(headline, Listing([no_teams_row(ratings.id)]))
    members = members_of(ratings)
    owing = [member for member in members if not member.has_rated]
    note_list(owing)
    shown = paginate(disputed_first(ratings), values["page"], "ratings", ratings.id)
    return shown.card(
        headline,
        facts(
            (_("Due"), chat.calendar.deadline(ratings.due)),
            (_("Have rated"), f"{len(members) - len(owing)} / {len(members)}"),
            (_("Have not rated"), names_of(owing)),
        ),
        *without_team(ratings),
        *unused(ratings),
        _("A factor of 1 is an equal share of the work."),
        Listing([_team_row(ratings, team) for team in shown.items]),
        *withheld_among(members),
        buttons=next_steps(chat, ratings),
    ).at("ratings", ratings.id)


def disputed_first(ratings: TeamRatings) -> list[RatedTeam]:
    return sorted(ratings.teams, key=lambda team: (not _disagrees(team), by_team_name(team.name)))


def next_steps(chat: Chat, ratings: TeamRatings) -> list[Button]:
    teams = [team for team in ratings.teams if not (ratings.is_open and team.is_final)]
    remind = message_buttons(
        chat, [each.username for team in teams for each in team.members if not each.has_rated]
    )
    can_grade = any(member.factor_counts or member.is_outdated for member in members_of(ratings))
    return [
        *(grading_buttons(ratings) if can_grade else []),
        *(replace(each, label=_("Message those who have not rated")) for each in remind),
        menu_button("teams", ratings.id),
    ]


def withheld_among(members: Sequence[RatedMember]) -> list[str]:
    return withheld_factors([member for member in members if member.factor_percent is not None])


def members_of(ratings: TeamRatings) -> list[RatedMember]:
    return [member for team in ratings.teams for member in team.members]


def names_of(members: Sequence[RatedMember]) -> str:
    shown = name_list(member.display_name for member in members[:NAMES_SHOWN])
    return " ".join([shown, *phrases.and_more(len(members) - NAMES_SHOWN)])


def factor_text(percent: int) -> str:
    return decimal(f"{percent // 100}.{percent % 100:02}")


def without_team(ratings: TeamRatings) -> list[str]:
    return unless_zero(
        "{count} student has no team, and is left out.",
        "{count} students have no team, and are left out.",
        ratings.without_team,
    )


def withheld_factors(members: Sequence[RatedMember]) -> list[str]:
    if not (withheld := [member for member in members if not member.factor_counts]):
        return []
    return [
        _(
            "Fewer than two teammates have rated {names}. Their grades use the factor 1, because another "
            "would reveal a single rating. You can change these grades by hand.",
            names=names_of(withheld),
        )
    ]


def unused(ratings: TeamRatings) -> list[Content]:
    is_unused = any(member.is_outdated for member in members_of(ratings))
    return [_("No grade includes the ratings yet.")] if is_unused else []


def _disagrees(team: RatedTeam) -> bool:
    return any(member.is_disputed for member in team.members)


def _factor(member: RatedMember) -> str:
    if member.factor_percent is None:
        return _("no factor yet")
    factor = factor_text(member.factor_percent)
    return factor if member.factor_counts else _("{factor} (does not count)", factor=factor)


def _team_name(team: RatedTeam) -> str:
    return team.name or phrases.names_together([member.display_name for member in team.members])


def _team_row(ratings: TeamRatings, team: RatedTeam) -> Row:
    return Row(
        _team_name(team),
        unless_zero(
            "{count} comment", "{count} comments", sum(member.has_comment for member in team.members)
        ),
        badge=Badge(_("They disagree"), Tone.WARNING) if _disagrees(team) else None,
        body=lines(*(f"{member.display_name}: {_factor(member)}" for member in team.members)),
        button=team_button(ratings, team),
    )


def team_button(ratings: TeamRatings, team: RatedTeam) -> Button:
    return button(_team_name(team), "ratings", ratings.id, f"team={team.members[0].username}")


def _team_card(ratings: TeamRatings) -> Reply:
    if not ratings.teams:
        raise BadValue(_("That team no longer exists. The current teams are in /ratings."))
    (team,) = ratings.teams
    details: list[Content] = [facts(*((member.display_name, _factor(member)) for member in team.members))]
    if disputed := [member for member in team.members if member.is_disputed]:
        details.append(_("They disagree about {names}.", names=names_of(disputed)))
    for rater in team.members:
        name = rater.display_name
        heading = (
            _("Ratings by {name}", name=name)
            if rater.has_rated
            else _("{name} has not rated the whole team", name=name)
        )
        details += [
            bold(heading),
            score_table(ratings, rater),
            *([quote(rater.comment)] if rater.comment else []),
        ]
    return card(_team_name(team), *details, buttons=[button(_("All teams"), "ratings", ratings.id)])
