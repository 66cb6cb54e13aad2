"""Teams that are drawn at random."""

from random import Random

import pytest

from bot.client import User
from bot.commands.teams.random_teams import describe_draw, draw_teams


def section(name: str, count: int) -> list[User]:
    return [User(username=f"{name}{number}", sections=(name,)) for number in range(count)]


@pytest.mark.parametrize("size", [2, 3, 4, 5])
def test_everybody_gets_one_team_in_their_section_and_no_pair_is_left_over(size: int) -> None:
    for count in range(3, 30):
        students = section("a", count) + section("b", 8)
        teams = draw_teams(students, size, Random(count))
        assert sorted(name for team in teams for name in team) == sorted(each.username for each in students)
        assert all(len({name[0] for name in team}) == 1 for team in teams)
        assert all(min(size, 3) <= len(team) <= size + 2 for team in teams)


def test_draws_differ_and_their_card_names_the_sizes() -> None:
    first, second = (draw_teams(section("a", 8) + section("b", 2), 3, Random(seed)) for seed in (1, 2))
    assert first != second
    assert describe_draw(first).endswith("1 team of 2, 2 teams of 4.")
