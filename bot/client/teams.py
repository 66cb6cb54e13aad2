"""Teams: students who hand in an assignment together."""

from __future__ import annotations

import base64
from collections.abc import Iterable, Sequence

from bot.client.connection import Calls, item_of, post_request, receipt
from bot.client.derived import Team
from bot.client.types import ListSlice, Receipt, Window, to_text
from protos import lms_pb2


def team_change(assignment_id: str, teams: Sequence[Sequence[str]], team_max: int | None) -> str:
    """A request for `set_teams`, as a text that a dialog can store. `teams` have usernames. `team_max`: the
    size up to which students can form teams, or None to keep it."""
    new = lms_pb2.NewTeams(
        assignment_id=assignment_id,
        teams=[lms_pb2.NewTeam(members=members) for members in teams],
        team_max=team_max,
    )
    return to_text(new)


class TeamCalls(Calls):
    async def teams(self, assignment_id: str = "") -> list[Team]:
        """A student gets their own teams, and those that they are invited to."""
        wanted = lms_pb2.Filter(assignment_id=assignment_id)
        return await self._list(Team, lms_pb2.KIND_TEAM, wanted)

    async def teams_of(self, assignment_id: str, students: Iterable[str]) -> list[Team]:
        """The teams that the students are in, or are invited to."""
        return await self._list_of(Team, lms_pb2.KIND_TEAM, students, assignment_id)

    async def teams_part(self, assignment_id: str, part: ListSlice) -> Window[Team]:
        wanted = lms_pb2.Filter(assignment_id=assignment_id)
        return await self._window(Team, lms_pb2.KIND_TEAM, wanted, part)

    async def invite(self, request_id: str, assignment_id: str, invited: Sequence[str]) -> Receipt[Team]:
        """`invited`: user names, or names that only one student has."""
        new = lms_pb2.NewTeamMembership(assignment_id=assignment_id, invited=invited)
        return await self._write(Team, request_id, new)

    async def join_team(self, request_id: str, team_id: str) -> Receipt[Team]:
        return await self._write(Team, request_id, lms_pb2.NewTeamMembership(team_id=team_id))

    async def leave_team(self, request_id: str, team_id: str) -> Receipt[Team]:
        """Leaves the team, or declines its invitation."""
        return await self._write(Team, request_id, lms_pb2.NewTeamMembership(team_id=team_id, leave=True))

    async def set_teams(self, request_id: str, change: str) -> Receipt[tuple[Team, ...]]:
        """`change` comes from `team_change`."""
        new = lms_pb2.NewTeams.FromString(base64.b64decode(change))
        response = await self._post(post_request(request_id, new))
        teams = tuple(item_of(Team, item) for item in response.items)
        return receipt(response, teams)
