"""Reads ratings. Staff get the factors, and a student only what they have given."""

from collections.abc import Sequence

from documents.language.name_order import by_family_name
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import readable_assignments
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.ratings.rated_grades import (
    column_of,
    is_multiplied,
    with_unused_ratings,
)
from lms_cluster.classroom.ratings.rated_teams import RatedTeam, rated_teams
from lms_cluster.classroom.ratings.rating import accepts_ratings, last_request_ms
from lms_cluster.classroom.ratings.released_factors import with_released_factor
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.submissions.submissions import newest_submission
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.rules.team_ratings import criteria_in
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.team_ratings import TeamComment
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, tuples, values


@collection(
    lms.KIND_TEAM_RATINGS,
    ids=ids.ASSIGNMENT,
    noun="assignment",
    see_all=STAFF,
    see_own=STUDENT,
    action="see ratings of teammates",
    filters=["assignment_id", "student"],
)
def find_ratings(search: Search) -> list[lms.Item]:
    if search.own and search.filter.assignment_id:
        # An id selects its term, which need not be the reader's.
        raise invalid_field("filter.assignment_id", "UNKNOWN_FILTER")
    rated = readable_assignments(search).where(Assignment.ratings_due_ms.is_null(False))
    if search.own:
        rated = rated.where(IS_PUBLISHED)
    items = []
    for row in search.page(rated, Assignment.number):
        data = lms.TeamRatings(
            assignment_title=row.title,
            due=timestamp(row.ratings_due_ms or 0),
            late_from=timestamp(last_ms(row.ratings_due_ms or 0) + 1),
            criteria=criteria_in(row.rating_criteria),
            is_open=accepts_ratings(row, search.now_ms),
        )
        (_add_for_student if search.own else _add_for_staff)(data, row, search)
        items.append(lms.Item(id=ids.ASSIGNMENT.id(row.number), team_ratings=data))
    return items


def _add_for_student(data: lms.TeamRatings, assignment: Assignment, search: Search) -> None:
    student = search.principal.username
    teams = [team for team in rated_teams(assignment, [student]) if student in team.members]
    for team, shown in zip(teams, _add_teams(data, assignment, teams), strict=True):
        own = next(member for member in shown.members if member.username == student)
        own.has_rated, own.comment = (
            team.has_rated(student),
            _comments(assignment, [student]).get(student, ""),
        )
        _add_scores(own, team)
        data.is_open &= not shown.is_final
        is_time = last_request_ms(assignment, search.now_ms) or newest_submission(assignment, student)
        data.is_owed = data.is_open and bool(is_time) and not own.has_rated


def _add_for_staff(data: lms.TeamRatings, assignment: Assignment, search: Search) -> None:
    teams = rated_teams(assignment, [search.filter.student] if search.filter.student else None)
    students = [member for team in teams for member in team.members]
    comments = _comments(assignment, students)
    data.is_multiplied = is_multiplied(assignment)
    outdated = with_unused_ratings(assignment, students)
    if column := column_of(assignment):
        data.column_id, data.column_points = ids.ASSIGNMENT.id(column.number), column.points
    if not search.filter.student:
        others = set(values(class_list(assignment.past_term))).difference(students)
        data.without_team = len(others - exempt_from(assignment))
    team_names = _team_names(assignment)
    for team, shown in zip(teams, _add_teams(data, assignment, teams), strict=True):
        first, *further = {team_names.get(member, "") for member in team.members}
        shown.name = "" if further else first
        for member in shown.members:
            name = member.username
            member.has_rated, member.has_comment = team.has_rated(name), name in comments
            member.is_outdated = name in outdated
            if name in team.factors:
                member.factor_percent, member.factor_counts, member.is_disputed = team.factors[name]
            if search.filter.student:
                member.comment = comments.get(name, "")
                _add_scores(member, team)


def _team_names(assignment: Assignment) -> dict[str, str]:
    """By the usernames of the members."""
    rows = TeamMember.select(TeamMember.student, Team.name).join(Team)
    return dict(tuples(rows.where(Team.assignment == assignment.number, TeamMember.joined)))


def _add_teams(
    data: lms.TeamRatings, assignment: Assignment, teams: Sequence[RatedTeam]
) -> Sequence[lms.RatedTeam]:
    """Adds what the members of a team may know about it."""
    names = shown_names(member for team in teams for member in team.members)
    final = with_released_factor(assignment, teams)
    for team in teams:
        shown = data.teams.add(is_final=team.members[0] in final)
        for member in sorted(team.members, key=lambda each: by_family_name(names[each], each)):
            shown.members.add(username=member, display_name=names[member])
    return data.teams


def _add_scores(rater: lms.RatedMember, team: RatedTeam) -> None:
    for member in team.members:
        for criterion, score in team.scores[rater.username, member].items():
            rater.given.add(student=member, criterion=criterion, score=score)


def _comments(assignment: Assignment, raters: Sequence[str]) -> dict[str, str]:
    rows = TeamComment.select(TeamComment.rater, TeamComment.text)
    return dict(
        tuples(rows.where(TeamComment.assignment == assignment.number, among(TeamComment.rater, raters)))
    )
