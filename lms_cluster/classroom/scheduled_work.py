"""Declares the commands that the leader proposes when their time has come. `node/scheduler.py` runs them."""

from collections.abc import Callable, Iterable
from enum import IntEnum, auto
from typing import NamedTuple

from google.protobuf.message import Message

from lms_cluster.classroom.operations import register
from protos.command_pb2 import Command

FindDue = Callable[[int], Iterable[Message]]


class Stage(IntEnum):
    """The order of the commands that are due together. Within a stage, their names decide."""

    RECORD_OUTAGES = auto()
    PUBLISH = auto()
    NOTIFY = auto()
    GRADE = auto()
    CLEAN_UP = auto()


class ScheduledWork(NamedTuple):
    stage: Stage
    command: str
    find_due: FindDue


SCHEDULED: dict[str, ScheduledWork] = {}
"""By the field of Command."""


def when_due[FindDueT: FindDue](command: str, stage: Stage) -> Callable[[FindDueT], FindDueT]:
    """Declares the function that gets the time in milliseconds, and returns a message for each such command
    that is due. The leader calls it every few seconds, so it must be cheap, and only read.

    Two leaders can propose the same work, so the command must check again whether it is due."""

    def declare(find_due: FindDueT) -> FindDueT:
        register(SCHEDULED, command, ScheduledWork(stage, command, find_due))
        return find_due

    return declare


def scheduled_commands(now_ms: int) -> list[Command]:
    """What is due, as commands without request id and time."""
    commands = []
    for work in sorted(SCHEDULED.values()):
        for data in work.find_due(now_ms):
            command = Command()
            getattr(command, work.command).MergeFrom(data)
            commands.append(command)
    return commands
