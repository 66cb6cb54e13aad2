"""All commands wait while one is applied. So none may run a statement for each student, nor read the class
again for each. The cases are those of `bench.apply`."""

import pytest

from bench.apply.__main__ import commands_without_case, costs_in
from bench.apply.course import Cost
from bench.apply.history import Size
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

SMALL, TIMES = 25, 8
SLACK = 3_000
"""Allows for the SQLite steps of short statements, which are not counted."""


class OnlyTheClassGrows(Size):
    """Quizzes, teams and renames have low limits of their own, so they keep their size."""

    quiz_questions = team = renames = 3


@pytest.fixture(scope="module")
def costs() -> dict[str, tuple[Cost, Cost]]:
    """The cost of each command, in the small and the large class."""
    small, large = (costs_in(OnlyTheClassGrows(students)) for students in (SMALL, TIMES * SMALL))
    return {name: (cost, large[name]) for name, cost in small.items() if not name.startswith("get ")}


def test_every_command_has_a_case(costs: dict[str, tuple[Cost, Cost]]) -> None:
    assert commands_without_case(costs) == []
    assert commands_without_case({case for case in costs if not case.startswith("claim")}) == [
        "claim",
        "claim_review",
    ]


def test_no_command_runs_a_statement_for_each_student(costs: dict[str, tuple[Cost, Cost]]) -> None:
    # Many rows take a few more INSERTs.
    growing = {name for name, (small, large) in costs.items() if large.statements > small.statements + 10}
    assert growing == set()


def test_the_work_of_sqlite_grows_no_faster_than_the_class(costs: dict[str, tuple[Cost, Cost]]) -> None:
    assert max(large.steps for _, large in costs.values()) > 100_000
    growing = {
        name for name, (small, large) in costs.items() if large.steps > 1.2 * TIMES * (small.steps + SLACK)
    }
    assert growing == set()


def test_the_work_for_a_hand_in_grows_no_faster_than_the_students_attempts(course: Course) -> None:
    assignment = course.assignment()
    connection = course.classroom._writer.connection()

    def steps_after(more_attempts: int) -> int:
        for _ in range(more_attempts):
            course.submission("ann", assignment)
        steps = []
        connection.set_progress_handler(lambda: steps.append(1), 1)
        course.submission("ann", assignment)
        connection.set_progress_handler(None, 0)
        return len(steps)

    few = steps_after(SMALL)
    assert 0 < steps_after((TIMES - 1) * SMALL) < TIMES * few
