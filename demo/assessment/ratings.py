"""A graded team project whose members rate each other. Amara has not rated yet, and one team disagrees."""

from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from typing import Final

from bot.client import Assignment, AssignmentRules, LmsClient, NewTeamRating, TeammateScore, team_change

TITLE: Final = "Team project"
_TASK: Final = "As a team, design a lock service that survives the crash of one server. Then rate your team."
_TEAMS: Final = (
    (("bilal", "amara", "carmen", "dmitri"), "Three Raft nodes grant leases with fencing tokens.", 17),
    (("emeka", "freya", "mei", "tavita"), "A primary grants locks, and a witness chooses its successor.", 15),
)
"""The members, their work and its points."""
_SCORES: Final = {
    "bilal": ((4, 4), (4, 5), (4, 4), (3, 4)),
    "carmen": ((4, 3), (5, 4), (4, 4), (4, 4)),
    "dmitri": ((4, 4), (4, 4), (4, 4), (4, 3)),
    "emeka": ((4, 4), (5, 5), (4, 4), (2, 1)),
    "freya": ((4, 4), (5, 4), (4, 5), (1, 1)),
    "mei": ((4, 3), (5, 5), (4, 4), (2, 2)),
    "tavita": ((4, 4), (4, 4), (4, 4), (4, 4)),
}
"""What each rater gives the members of their team, for both criteria."""
_COMMENTS: Final = {
    "freya": "Tavita came to one of our four meetings.",
    "tavita": "The meetings were during my shifts, so I wrote the part on the witness alone.",
}


async def add(sign_in: Callable[[str], Awaitable[LmsClient]], now: Callable[[], datetime]) -> None:
    staff = await sign_in("okonkwo")
    project = next(
        (each for each in await staff.get_all(Assignment, without_counts=True) if each.title == TITLE), None
    )
    if project is None:
        due = (now() + timedelta(days=2)).replace(hour=23, minute=59, second=0, microsecond=0)
        rules = AssignmentRules(
            ratings_due=due + timedelta(days=7), rating_criteria="Effort, Reliability", uncounted=True
        )
        project = (await staff.add_assignment("demo-ratings-add", TITLE, _TASK, 20, due, rules)).item
    teams = team_change(project.id, [team for team, *_ in _TEAMS], None, ("Quorum", "Heartbeat"))
    await staff.set_teams("demo-ratings-teams", teams)
    for members, text, points in _TEAMS:
        raters = {name: await sign_in(name) for name in members if name in _SCORES}
        work = (await raters[members[0]].submit("demo-ratings-submit", project.id, text, ())).item
        ungraded = {member.submission_id: 0 for member in work.team}
        await staff.put_grade(f"demo-ratings-grade-{members[0]}", work.id, points, "", 0, replaced=ungraded)
        for name, rater in raters.items():
            scores = [
                TeammateScore(student=member, criterion=criterion, score=score)
                for member, given in zip(members, _SCORES[name], strict=True)
                for criterion, score in enumerate(given)
            ]
            await rater.post(
                "demo-ratings-rate",
                NewTeamRating(assignment_id=project.id, scores=scores, comment=_COMMENTS.get(name)),
            )
