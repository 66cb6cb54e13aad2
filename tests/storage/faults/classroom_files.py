"""Opens a classroom's files."""

from contextlib import closing
from pathlib import Path

from lms_cluster.classroom.state_machine import apply_command
from storage.state.classroom import Classroom


def opened(folder: Path) -> closing[Classroom]:
    return closing(Classroom(folder / "classroom.db", apply_command))
