"""Reads a typed answer to "Which assignment?" or "Which task?", by the buttons of the last reply."""

import re
from collections.abc import Sequence

from bot.client import Assignment
from bot.content.study.items import assignments_named
from bot.content.study.tasks import place_in, task_named
from bot.core.declarations.understanding import Recent


def open_choices(recent: Recent) -> list[tuple[str, str]]:
    """The id of the assignment and the task, if any, of each button. Empty unless the reply is a choice."""
    choices = [(subject.items[0], subject.task) for subject in recent.subjects if subject.task is not None]
    return choices if len(choices) > 1 else []


def choice_in(message: str, recent: Recent, assignments: Sequence[Assignment]) -> tuple[str, str] | None:
    """Returns the assignment and task that the message names or numbers, whatever else it says."""
    if not (choices := open_choices(recent)):
        return None
    offered, named = dict(choices), assignments_named(message, assignments)
    number = found[1] if (found := re.match(r"(\d\d?)(?:[.)]?$|, )", message)) else ""
    if len(offered) == 1:
        task = number or task_named(message)
        return (choices[0][0], task) if task and named is None else None
    if named is None and number:
        named = [each for each in assignments if each.id in offered and number in each.title.split()]
    if named:
        return (named[0].id, offered.get(named[0].id, "")) if len(named) == 1 else None
    place = int(number or place_in(message) or 0)
    return choices[place - 1] if 0 < place <= len(choices) else None
