"""A small class goes through a week with every kind of change."""

from pathlib import Path

import pytest

from tests.classday.plan import STUDENTS_MIN, TASK_DAYS
from tests.classday.run import Simulation


@pytest.mark.long
async def test_a_course_that_changes_has_right_grades_notifications_and_secrecy(tmp_path: Path) -> None:
    result = await Simulation(tmp_path, seed=7, students=STUDENTS_MIN, days=TASK_DAYS).run(print)
    assert result.wrong == []
    assert result.grades > 0
    assert sum(result.kills.values()) == TASK_DAYS
