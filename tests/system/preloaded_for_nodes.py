"""The fork servers of nodes import this module. It prepares what every node would prepare on first use: SQL
statements, the expected tables, and a hash for unknown users."""

from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from lms_cluster.api.auth import Passwords
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.classroom.state_machine import apply_command
from storage.files import STATE_FILE
from storage.state.classroom import Classroom
from storage.state.history import state_hash

Passwords().close()
with TemporaryDirectory() as folder, closing(Classroom(Path(folder, STATE_FILE), apply_command)) as classroom:
    list(classroom.verification())
    with classroom.reading():
        scheduled_commands(0)
        state_hash()
