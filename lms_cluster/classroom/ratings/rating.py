"""A student rates their team, and the cluster asks those who have not."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms, has_passed_ms
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER, STUDENT
from lms_cluster.classroom.ratings.rated_teams import RatedTeam, rated_assignment, rated_teams
from lms_cluster.classroom.ratings.released_factors import with_released_factor
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION, RULES_VERSION
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.times import REMIND_AHEAD_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RequestRatings
from protos.rules.team_ratings import COMMENT_CHARACTERS_MAX, SCORE_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.team_ratings import RatingRequest, TeamComment, TeammateScore
from storage.state.sets import among, delete_rows, insert_rows, tuples

declare_event(
    lms.EVENT_KIND_RATINGS_REQUESTED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="Please rate your teammates", de="Die Einschätzung des Teams steht an"),
)


def accepts_ratings(assignment: Assignment, now_ms: int) -> bool:
    has_ended = assignment.past_term or assignment.withdrawn_ms is not None
    return has_opened(assignment, now_ms) and not (
        has_ended or has_passed_ms(assignment.ratings_due_ms or 0, now_ms)
    )


def last_request_ms(assignment: Assignment, now_ms: int) -> int:
    """Students are asked when the work is due, and a day before the ratings are. Returns the latest of these
    times that has come, or 0."""
    times = assignment.due_ms, (assignment.ratings_due_ms or 0) - REMIND_AHEAD_MS
    return max((each for each in times if has_passed_ms(each, now_ms)), default=0)


@command(
    "rate_team",
    posted="team_rating",
    roles=STUDENT,
    action="rate their teammates",
    label="a student rates their team",
    has_effects=False,
)
def rate_team(data: lms.NewTeamRating, context: ApplyContext) -> lms.PostResponse:
    """A released factor closes its team's ratings: a second grade would reveal the one that has changed."""
    assignment, rater = rated_assignment(data.assignment_id), context.author.username
    context.object = ids.ASSIGNMENT.id(assignment.number)
    team = next(iter(rated_teams(assignment, [rater], context.version)), None)
    if team is None or rater not in team.members:
        raise lms_error("NO_TEAMMATES", assignment=context.object)
    if not accepts_ratings(assignment, context.now_ms) or with_released_factor(assignment, [team]):
        raise lms_error("RATINGS_CLOSED", assignment=context.object)
    fields = Fields()
    fields.text("comment", data.comment, COMMENT_CHARACTERS_MAX, optional=True)
    for given in data.scores:
        if given.student not in team.members:
            raise lms_error("NOT_A_TEAMMATE", assignment=context.object)
        fields.between("criterion", given.criterion, 0, team.criteria - 1)
        fields.between("score", given.score, 0, SCORE_MAX)
    fields.done()
    _store_scores(data, assignment, team, rater)
    if data.HasField("comment"):
        delete_rows((TeamComment.assignment, TeamComment.rater), [(assignment.number, rater)])
        if data.comment:
            TeamComment.create(assignment=assignment, rater=rater, text=data.comment)
    return context.accepted()


def _store_scores(data: lms.NewTeamRating, assignment: Assignment, team: RatedTeam, rater: str) -> None:
    for given in data.scores:
        team.scores[rater, given.student][given.criterion] = given.score
    is_complete = team.has_rated(rater)
    own = (TeammateScore.assignment == assignment.number) & (TeammateScore.rater == rater)
    TeammateScore.delete().where(own, among(TeammateScore.teammate, team.members)).execute()
    rows = [
        (assignment.number, rater, member, criterion, score, is_complete or (rater, member) in team.finished)
        for member in team.members
        for criterion, score in sorted(team.scores[rater, member].items())
    ]
    insert_rows(TeammateScore._meta.sorted_fields, rows)


def ratings_to_request(now_ms: int, version: int = RULES_VERSION) -> list[str]:
    """The ids of the assignments whose students are to be asked now. One without teams waits for them."""
    rows = Assignment.select().where(Assignment.ratings_due_ms >= first_ms(now_ms), IS_PUBLISHED)
    asked = dict(tuples(RatingRequest.select()))
    return [
        ids.ASSIGNMENT.id(row.number)
        for row in rows.order_by(Assignment.number)
        if accepts_ratings(row, now_ms) and asked.get(row.number, 0) < last_request_ms(row, now_ms)
        if rated_teams(row, version=version)
    ]


@when_due("request_ratings", Stage.NOTIFY)
def _due_requests(now_ms: int) -> list[RequestRatings]:
    return [RequestRatings(assignment_id=id_) for id_ in ratings_to_request(now_ms)]


@command(
    "request_ratings",
    roles=CLUSTER,
    action="ask students to rate their teammates",
    label="the teams of {assignment_id} are asked for ratings",
    once=False,
)
def request_ratings(data: RequestRatings, context: ApplyContext) -> lms.PostResponse:
    if data.assignment_id not in ratings_to_request(context.now_ms, context.version):
        raise lms_error("NO_REMINDER", assignment=data.assignment_id)
    assignment = rated_assignment(data.assignment_id)
    RatingRequest.insert(assignment=assignment, asked_ms=context.now_ms).on_conflict_replace().execute()
    teams = rated_teams(assignment, version=context.version)
    closed = with_released_factor(assignment, teams)
    owing = [each for team in teams for each in team.members if not (each in closed or team.has_rated(each))]
    if context.version >= EXPECTATIONS_VERSION:
        owing = list(set(owing) - exempt_from(assignment))
    context.notify_privately(lms.EVENT_KIND_RATINGS_REQUESTED, data.assignment_id, sorted(owing))
    return context.accepted()
