"""A grade as a register with compare-and-set: its operations and their expected results.

A change of a grade contains the version that it is based on, and is refused if there is a newer one."""

from dataclasses import dataclass

Grade = tuple[int, str]
"""Version and feedback. The version is 0 before the first grade."""
CHANGED = "changed"
"""The result of a change that is based on an outdated version."""


@dataclass(frozen=True, slots=True)
class Look:
    """Returns the Grade."""

    submission: str


@dataclass(frozen=True, slots=True)
class Change:
    """Returns the new Grade, or CHANGED."""

    submission: str
    version: int
    feedback: str


class GradeModel:
    """For tests.simulation.linearizability."""

    def key(self, input: Look | Change) -> str:  # noqa: A002 - as in linearizability.Model
        return input.submission

    def initial(self, _: str) -> Grade:
        return 0, ""

    def step(self, state: Grade, input: Look | Change) -> tuple[Grade, Grade | str]:  # noqa: A002
        match input:
            case Look():
                return state, state
            case Change() if state[0] == input.version:
                after = (input.version + 1, input.feedback)
                return after, after
            case Change():
                return state, CHANGED
