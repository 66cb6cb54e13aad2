"""Recognises exercises. One that asks the student's question matches it well, and does not answer it."""

import re
from collections.abc import Iterator, Sequence, Set
from itertools import groupby

from tutor.keywords import terms
from tutor.question_type import is_yes_no
from tutor.text import is_code
from tutor.types import Passage
from tutor.units import QUESTION_MARKS, Kind, Unit, units
from tutor.wording import Query

SHARED_TERMS_MIN = 0.5
"""Outside of exercises, a task asks the question if it has this share of the question's terms."""

_NAME = (
    r"(?:exercises?|challenge|(?:review|practice|discussion|study|critical thinking) (?:questions?|problems?)"
    r"|self[- ](?:test|check)(?: questions)?|(?:check|test) your(?:self| understanding)|try it(?: yourself)?)"
)
_LABEL = re.compile(
    rf"[\d. ]{{0,10}}(?:in[- ]class |group )?{_NAME}(?: [\d.-]{{0,8}}\d)?(?:[.:)]\s*|$)", re.IGNORECASE
)
_TASK = re.compile(
    r"(?:\(?[a-z]\) )?(?:briefly )?(?:explain|describe|discuss|prove|show that|give an example"
    r"|write an? (?:\w+ )?(?:function|program))\b",
    re.IGNORECASE,
)
_TASK_IN_EXERCISE = re.compile(
    r"(?:^|\. )"
    r"(?:calculate|compare|compute|define|derive|draw|find|fix|give|implement|list|name|show|state|write)\b",
    re.IGNORECASE,
)
_SOLUTION = re.compile(r"\b(?:answers?|solutions?)(?: [\d.]{1,8})?(?::|\.\s|$)", re.IGNORECASE)
_ABOUT_TASKS = frozenset(
    terms("assignment essay exercise homework lab learn objective outcome practice project report")
)


def is_exercise_heading(heading: str) -> bool:
    return _LABEL.match(heading) is not None


def exercise_starts(query: Query, passage: Passage) -> set[int]:
    """The offsets of the units that only ask. Empty if the student asks what the tasks are."""
    asked = set(terms(query.core))
    if query.is_about_task or passage.endorsed or asked & _ABOUT_TASKS:
        return set()
    starts = set()
    in_exercises: list[Unit] = []
    is_exercise = is_exercise_heading(passage.heading)
    every = units(passage.text)
    for unit in every:
        if _SOLUTION.search(unit.text):
            is_exercise = False
        elif is_exercise or _LABEL.match(unit.alone):
            is_exercise = True
            in_exercises.append(unit)
        # "Explain your steps." answers "Must I explain my steps?"
        elif unit.text.endswith(QUESTION_MARKS) or (_is_task(unit.alone) and not is_yes_no(query.core)):
            shared = asked.intersection(terms(unit.in_context))
            if shared and len(shared) >= SHARED_TERMS_MIN * len(asked):
                starts.add(unit.start)
    # The other questions of the same list are exercises, too.
    listed = [unit for unit in every if unit.kind is Kind.ITEM and unit.text.endswith(QUESTION_MARKS)]
    lists = {unit.block for unit in listed if unit.start in starts}
    starts.update(unit.start for unit in listed if unit.block in lists)
    # The rest of a task's paragraph sets the task up or gives a hint.
    tasks = {unit.block for unit in in_exercises if _asks_in_exercise(_without_label(unit))}
    if tasks and not _SOLUTION.search(passage.heading):
        starts.update(unit.start for unit in _code_of_tasks(in_exercises, tasks))
    return starts | {
        unit.start for unit in in_exercises if unit.block in tasks or (unit.lead and unit.lead.block in tasks)
    }


def _code_of_tasks(in_exercises: Sequence[Unit], tasks: Set[int]) -> Iterator[Unit]:
    """The code below a task or a list item, up to the next prose. It is often wrong on purpose."""
    is_below_task = True  # the task may be in the passage before
    for block, group in groupby(in_exercises, lambda unit: unit.block):
        parts = list(group)
        has_code = any(is_code(line.rstrip(":")) for unit in parts for line in unit.text.split("\n"))
        if block in tasks or not has_code or parts[-1].text.endswith((".", ":")):
            is_below_task = block in tasks or parts[0].kind is Kind.ITEM
        elif is_below_task:
            yield from parts


def _is_task(text: str) -> bool:
    return bool(_TASK.match(text)) and not text.endswith(":")


def _asks_in_exercise(text: str) -> bool:
    return text.endswith(QUESTION_MARKS) or _is_task(text) or bool(_TASK_IN_EXERCISE.search(text))


def _without_label(unit: Unit) -> str:
    label = _LABEL.match(unit.alone)
    return unit.alone[label.end() if label else 0 :]
