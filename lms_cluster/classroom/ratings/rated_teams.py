"""Who rates whom, and which of their scores count."""

from collections import Counter, defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.ratings.factors import Factor, factors_of
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION, RULES_VERSION
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.submissions.claims import PIECE
from lms_cluster.errors import lms_error
from protos.rules.team_ratings import criteria_in
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import TeammateScore
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, grouped, tuples, values


@dataclass
class RatedTeam:
    everybody: Sequence[str]
    """Includes those who have left or are excused. Their ratings still count, so that no factor changes."""
    members: Sequence[str]
    """Those in the class of whom the work is expected."""
    criteria: int
    exempt: Sequence[str] = ()
    """Those in the class of whom the work is not expected."""
    scores: dict[tuple[str, str], dict[int, int]] = field(default_factory=lambda: defaultdict(dict))
    """By rater and teammate, and then by criterion."""
    finished: set[tuple[str, str]] = field(default_factory=set)
    """The keys of the scores that were part of a complete rating."""

    def has_rated(self, rater: str) -> bool:
        return all(len(self.scores[rater, member]) == self.criteria for member in self.members)

    @cached_property
    def factors(self) -> dict[str, Factor]:
        totals = {}
        for rater in self.everybody:
            # An excuse finishes no rating, because the change of a factor would reveal that one.
            is_current = self.has_rated(rater) and all(self.scores[rater, each] for each in self.exempt)
            current = self.members if is_current else ()
            rated = [each for each in self.everybody if each in current or (rater, each) in self.finished]
            # Somebody who comes from another team has only rated themselves, which compares nothing.
            if len(rated) > 1:
                totals[rater] = {each: sum(self.scores[rater, each].values()) for each in rated}
        return factors_of(totals)

    def counting_percent(self, member: str) -> int | None:
        """The member's factor, if a grade may depend on it."""
        factor = self.factors.get(member)
        return factor.percent if factor and factor.counts else None


def rated_assignment(assignment_id: str) -> Assignment:
    """Raises LmsError as `changeable_assignment`, and NO_RATINGS."""
    assignment = changeable_assignment(assignment_id)
    if assignment.ratings_due_ms is None:
        raise lms_error("NO_RATINGS", assignment=ids.ASSIGNMENT.id(assignment.number))
    return assignment


def rated_teams(
    assignment: Assignment, students: Collection[str] | None = None, version: int = RULES_VERSION
) -> list[RatedTeam]:
    """Returns all teams with their scores, or only those of the students."""
    wanted = set(students or ())
    groups = [group for group in _groups(assignment) if students is None or not wanted.isdisjoint(group)]
    people = [each for group in groups for each in group]
    in_class = set(values(class_list(assignment.past_term).where(among(User.username, people))))
    exempt: set[str] = set()
    if version >= EXPECTATIONS_VERSION:
        # Teammates see who is left out, so a draft must not count.
        exempt = {each for _, each in Expectations([assignment], in_class, with_drafts=False).exempt}
    criteria = len(criteria_in(assignment.rating_criteria))
    teams = [
        RatedTeam(
            everybody=group,
            members=[each for each in group if each in in_class and each not in exempt],
            criteria=criteria,
            exempt=[each for each in group if each in exempt],
        )
        for group in groups
    ]
    team_of = {each: team for team in teams for each in team.everybody}
    rows = TeammateScore.select().where(
        TeammateScore.assignment == assignment.number,
        among(TeammateScore.rater, people),
        TeammateScore.criterion < criteria,
    )
    for _, rater, teammate, criterion, score, was_complete in sorted(tuples(rows)):
        team_of[rater].scores[rater, teammate][criterion] = score
        if was_complete:
            team_of[rater].finished.add((rater, teammate))
    return [team for team in teams if len(team.members) > 1 or (team.members and team.finished)]


def _groups(assignment: Assignment) -> list[list[str]]:
    """Students who share their newest work belong together, so nobody escapes the ratings by leaving the team
    after its hand-in. The others belong to their team."""
    work = Submission.select(Submission.student, PIECE).order_by(Submission.number)
    newest = dict(tuples(work.where(Submission.assignment == assignment.number, Submission.attempt > 0)))
    owners = Counter(newest.values())
    keys = {student: ("work", piece) for student, piece in newest.items() if owners[piece] > 1}
    joined = TeamMember.select(TeamMember.team, TeamMember.student).join(Team)
    joined = joined.where(Team.assignment == assignment.number, TeamMember.joined)
    for team, members in grouped(sorted(tuples(joined))).items():
        shared = Counter(keys[each] for each in members if each in keys)
        # The work that a single member has brought from another team is not this team's.
        key = max((each for each, count in shared.items() if count > 1), default=("team", team))
        keys |= {each: key for each in members if each not in keys}
    groups = grouped((key, student) for student, key in sorted(keys.items()))
    return [group for group in groups.values() if len(group) > 1]
