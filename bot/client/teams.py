"""Teams: students who hand in an assignment together."""

import base64
from collections.abc import Sequence
from dataclasses import replace

from bot.client.derived import Team
from bot.client.reading import item_of
from bot.client.types import Receipt, from_message, to_text
from bot.client.values import WithoutTeam
from bot.client.writing import Calls, post_request, receipt
from protos import lms_pb2


def team_change(
    assignment_id: str, teams: Sequence[Sequence[str]], team_max: int | None, names: Sequence[str] = ()
) -> str:
    """A request for `set_teams`, as a text that a dialog can store. `teams` have usernames. `team_max`: the
    size up to which students can form teams, or None to keep it. `names`: one for each team, or none."""
    new = lms_pb2.NewTeams(
        assignment_id=assignment_id,
        teams=[
            lms_pb2.NewTeam(members=members, name=name)
            for members, name in zip(teams, names or [""] * len(teams), strict=True)
        ],
        team_max=team_max,
    )
    return to_text(new)


class TeamCalls(Calls):
    async def set_teams(self, request_id: str, change: str) -> Receipt[tuple[Team, ...]]:
        """`change` comes from `team_change`."""
        new = lms_pb2.NewTeams.FromString(base64.b64decode(change))
        response = await self._post(post_request(request_id, new))
        teams = tuple(item_of(Team, item) for item in response.items)
        without_team = from_message(WithoutTeam, response.without_team)
        return replace(receipt(response, teams), without_team=without_team)
