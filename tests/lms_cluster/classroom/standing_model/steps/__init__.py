"""The commands that can touch a standing, as steps that a run draws."""

from tests.lms_cluster.classroom.standing_model.run import Step
from tests.lms_cluster.classroom.standing_model.steps import (
    attempts,
    course,
    dates,
    grading,
    people,
    teams,
    work,
)

KINDS: list[type[Step]] = [
    kind
    for module in (attempts, course, dates, grading, people, teams, work)
    for kind in vars(module).values()
    if isinstance(kind, type) and issubclass(kind, Step) and kind.__module__ == module.__name__
]
TOUCHING = {command for kind in KINDS for command in kind.commands}
