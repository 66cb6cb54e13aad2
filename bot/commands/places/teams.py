"""The teams, and how their members have rated each other."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, RatedMember, RatedTeam, TeamRatings
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import find_assignment, team_size
from bot.commands.assignments.rating_links import draw_button
from bot.commands.places import router
from bot.commands.places.tabs import in_students
from bot.commands.places.views import (
    Empty,
    PlaceRequest,
    PlaceView,
    details,
    has_more,
    in_sections,
    name_term,
)
from bot.commands.ratings import ratings as rated
from bot.commands.routing import menu_button
from bot.commands.teams.teams import (
    rating_offers,
    team_listings,
    teams_part,
    without_partner,
)
from bot.core.blocks import Badge, Cell, Column, Listing, Narrow, Row, Tone
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.replies import PAGE_ITEMS, button
from documents.language.name_search import fit


@router.query("teams", STUDENTS | STAFF, adapt=name_term)
async def teams(chat: Chat, request: PlaceRequest) -> PlaceView:
    view = await in_sections(chat, request, _teams)
    return view if request.item else in_students(chat, "teams", view)


async def _teams(chat: Chat, request: PlaceRequest) -> PlaceView:
    assignment = await find_assignment(chat, request.item) if request.item else None
    found = await teams_part(chat, request.item, request.words, request.rows())
    is_staff, of = chat.role is not Role.STUDENT, [request.item] if request.item else []
    has_teams = bool(found.total or request.words)
    setting = menu_button("setteams", *of).primary if is_staff else None
    alone = await without_partner(chat, request.item) if found.total and not request.words else []
    why = _("Choose the members, draw random teams, import a list, or let students form their own.")
    return PlaceView(
        _("Teams"),
        details(*alone),
        [*([setting] if setting else []), *await rating_offers(chat, assignment, has_teams=has_teams)],
        open_button(assignment) if assignment else None,
        facts=[
            ngettext("{count} team", "{count} teams", found.total) if has_teams else "",
            *(team_size(assignment) if assignment else ()),
        ],
        empty=Empty(_("No teams yet"), why if is_staff else "", setting),
        search=_("Search by name") if is_staff and has_teams else "",
        groups=team_listings(chat, found.items, of_assignment=bool(assignment)),
        has_more=has_more(request.rows(), found.total),
    )


@router.query("ratings", STAFF, adapt=name_term)
async def ratings(chat: Chat, request: PlaceRequest) -> PlaceView:
    if not (item := request.item):
        found = await rated.rated_assignments(chat)
        if len(found) != 1:
            return _rated_assignments(chat, found)
        item = found[0].id
    assignment = await find_assignment(chat, item)
    view = PlaceView(_("Ratings of teammates"), parent=open_button(assignment))
    given = await chat.lms.get_first(TeamRatings, assignment_id=item)
    if given is None:
        start = None if assignment.questions else rated.start_button(item).primary
        off = _("Teammates do not rate each other in {assignment}.", assignment=assignment.label)
        return replace(view, empty=Empty(_("No ratings"), off, start))
    if not given.teams:
        setting = menu_button("setteams", item).primary
        empty = Empty(_("No teams yet"), _("Students can rate each other once they are in teams."), setting)
        return replace(view, buttons=[draw_button(item)], empty=empty)
    members, part = rated.members_of(given), request.rows()
    shown = [team for team in rated.disputed_first(given) if _fits(request.words, team)]
    count = _(
        "{rated} of {count} have rated", rated=sum(each.has_rated for each in members), count=len(members)
    )
    return replace(
        view,
        facts=[
            count,
            _("Due {when}", when=chat.calendar.deadline(given.due)),
            _("A factor of 1 is an equal share of the work."),
        ],
        details=details(*rated.without_team(given), *rated.unused(given), *rated.withheld_among(members)),
        buttons=rated.next_steps(chat, given),
        search=_("Search by name") if len(given.teams) > PAGE_ITEMS else "",
        groups=[_rated_team(given, team) for team in shown[part.skip : part.skip + part.size]],
        has_more=has_more(part, len(shown)),
    )


def _rated_assignments(chat: Chat, found: Sequence[Assignment]) -> PlaceView:
    rows = [
        Row(
            each.label,
            button=button(each.label, "ratings", each.id),
            cells=[Cell(when=chat.calendar.when(each.rules.ratings_due))],
        )
        for each in found
        if each.rules.ratings_due
    ]
    start = button(_("Let teammates rate each other"), "changeassignment", "field=ratings")
    return PlaceView(
        _("Ratings of teammates"),
        parent=menu_button("teams"),
        empty=Empty(_("No ratings"), _("Ratings show who has done a fair share of the work."), start.primary),
        groups=[Listing(rows, columns=[Column(_("Assignment")), Column(_("Due"))])],
    )


def _fits(words: str, team: RatedTeam) -> bool:
    names = (team.name, *(member.display_name for member in team.members))
    return not words or any(fit(words, name) for name in names)


def _rated_team(given: TeamRatings, team: RatedTeam) -> Listing:
    """Each row opens the scores and comments of the whole team."""
    opening = rated.team_button(given, team)
    return Listing(
        [
            Row(member.display_name, button=opening, cells=_member_cells(member), picture="avatar")
            for member in team.members
        ],
        team.name or _("Team of {name}", name=team.members[0].display_name),
        [
            Column(_("Student")),
            Column(_("Own ratings")),
            Column(_("Notes")),
            Column(_("Factor"), True, Narrow.BESIDE),
        ],
    )


def _member_cells(member: RatedMember) -> list[Cell]:
    sent = _("Sent, with a comment") if member.has_comment else _("Sent")
    has_factor = member.factor_percent is not None
    return [
        Cell(sent) if member.has_rated else Cell(badge=Badge(_("Not sent"), Tone.WARNING)),
        Cell(
            _("does not count") if has_factor and not member.factor_counts else "",
            badge=Badge(_("Teammates disagree"), Tone.WARNING) if member.is_disputed else None,
        ),
        Cell("–" if member.factor_percent is None else rated.factor_text(member.factor_percent)),
    ]
