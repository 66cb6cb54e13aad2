"""The teams of an assignment as the rows of a form."""

from collections.abc import Sequence

from bot import arguments
from bot.arguments.people import people_column
from bot.chat import Chat
from bot.client import Team, User
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.inputs import Input, Kind, Rows
from bot.core.i18n import N_
from protos.limits import TEAMS_MAX

_NO_TEAMS = "-"


def _teams(words: str) -> list[list[str]]:
    """Reads a line of usernames for each team."""
    lines = [] if words == _NO_TEAMS else filter(str.strip, words.splitlines())
    return [sorted(map(arguments.username, line.split())) for line in lines]


def teams_text(teams: Sequence[Sequence[str]]) -> str:
    return "\n".join(map(" ".join, teams))


_ROWS = Rows(
    (people_column(N_("Members"), "students"),),
    lambda words: [[" ".join(team)] for team in _teams(words)],
    teams_text,
    N_("Add a team"),
    TEAMS_MAX,
    N_("Students who are in no team hand in alone."),
)
ALL_TEAMS = ButtonOption(
    "all",
    _teams,
    prompt=N_("Who are the teams?"),
    label=N_("Teams"),
    hint=N_("A line of user names for each team."),
    input=Input(Kind.TEXT, rows=_ROWS),
    none_word=_NO_TEAMS,
)


async def stored_teams(chat: Chat, assignment_id: str) -> list[list[str]]:
    teams = await chat.lms.get_all(Team, assignment_id=assignment_id)
    return [sorted(each.username for each in team.joined) for team in teams if len(team.joined) > 1]


async def changed_teams(chat: Chat, assignment_id: str, wanted: list[list[str]]) -> list[list[str]]:
    """The teams to set, so that only the wanted ones remain. Setting an unchanged team would keep the
    students who have formed it from leaving it."""
    stored = await stored_teams(chat, assignment_id)
    placed = {each for team in wanted for each in team}
    rests = [set(team) - placed for team in stored]
    # The last member of a team is alone anyway.
    to_part = {each for rest in rests if len(rest) > 1 for each in rest}
    users = await chat.lms.get_for(User, to_part) if to_part else []
    alone = [[each.username] for each in users if each.username in to_part and not each.disabled]
    return [*(team for team in wanted if team not in stored), *alone]
