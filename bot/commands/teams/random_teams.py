"""Draws teams at random, within sections."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from random import Random

from bot.client import User
from bot.core.i18n import _, ngettext
from protos.limits import TEAM_SIZE_MAX
from protos.rules.team_ratings import OTHER_RATERS_MIN


def draw_teams(students: Iterable[User], size: int, random: Random) -> list[list[str]]:
    """The members of a team have the same sections, and the teams of a section differ by one member at most.
    Students who are left over join other teams, instead of forming a pair that nobody has asked for."""
    by_sections = defaultdict(list)
    for student in students:
        by_sections[student.sections].append(student.username)
    teams = []
    for _sections, usernames in sorted(by_sections.items()):
        random.shuffle(usernames)
        nearest = (len(usernames) + size // 2) // size
        most = len(usernames) // min(size, OTHER_RATERS_MIN + 1)
        count = max(min(nearest, most), -(-len(usernames) // TEAM_SIZE_MAX))
        teams += [usernames[first::count] for first in range(count)]
    return teams


def describe_draw(teams: Sequence[Sequence[str]]) -> str:
    sizes = (
        ngettext("{count} team of {size}", "{count} teams of {size}", count, size=size)
        for size, count in sorted(Counter(map(len, teams)).items())
    )
    return _("Drawn at random, without mixing sections: {sizes}.", sizes=", ".join(sizes))
