"""Tells by its names which assignments a material may solve."""

import re
from collections.abc import Sequence
from pathlib import PurePosixPath
from typing import Final

from documents.file_names import SOLUTION_WORD, Meant, meant_by, names_solution
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.deadlines.opening import has_opened
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion, is_published

_FILLERS: Final = frozenset({"the", "to", "of", "for", "with", "zu", "zum", "zur", "mit", "sample", "model"})
_SHORT_FORMS: Final = {"hw": "homework", "ps": "problem set", "pset": "problem set", "ex": "exercise"}
_NUMBER_OF_TASK: Final = re.compile(r"(?<!week )(?<!woche )\b\d{1,2}\b")


def solved_assignments(material: lms.NewMaterial, time_ms: int) -> list[Assignment]:
    """Neither an exam that the tutor must not quote solves any, nor a lecture on numerical solutions."""
    written = [material.title, PurePosixPath(material.file.name).stem]
    names = list(map(_words, written))
    if not (any(map(SOLUTION_WORD.search, names)) or any(map(names_solution, written))):
        return []
    current = Assignment.select().where(Assignment.withdrawn_ms.is_null(), Assignment.past_term == 0)
    assignments = list(current.order_by(Assignment.due_ms, Assignment.number))
    named = [each for each in assignments if any(_refers_to(name, _words(each.title)) for name in names)]
    if len(named) > 1 and not re.search(r"\d", names[0]):
        # "Homework solutions" does not mean every homework of the term.
        named = _guessed(names[1], named, time_ms) or named
    telling = filter(names_solution, written)
    if any(material.unquotable or meant_by(name) is Meant.SOLUTIONS for name in telling):
        return named or _guessed(names[0], assignments, time_ms)
    # "Buffer solutions" is the subject of "Lab 3: Buffer solutions".
    return [each for each in named if not SOLUTION_WORD.search(_words(each.title))]


def _words(name: str) -> str:
    """Turns "HW01_Solutions" into "homework 1 solutions"."""
    words = re.findall(r"[^\W\d_]+|\d+", re.sub(r"(?<=[a-z])(?=[A-Z][a-z])", " ", name[:300]).lower())
    return " ".join(_SHORT_FORMS.get(word, word.lstrip("0") or "0") for word in words)


def _refers_to(name: str, title: str) -> bool:
    """Whether one contains the other, or the name has the title's beginning up to its number."""
    subject, task = (
        " ".join(word for word in SOLUTION_WORD.sub("", each).split() if word not in _FILLERS)
        for each in (name, title)
    )
    numbered = re.match(r"(\D+)(\d+)", task)
    # One file can solve "homework 1 and 2".
    label = rf"{numbered[1]}(?:\d+ (?:[au]nd )?)*{numbered[2]}" if numbered else task
    return bool(subject and task) and (
        f" {subject} " in f" {task} " or bool(re.search(f" {label} ", f" {subject} "))
    )


def _guessed(name: str, assignments: Sequence[Assignment], time_ms: int) -> list[Assignment]:
    """A solution that names no assignment may belong to one with its number, to the one with the nearest due
    date, or to any that was to be due by now. It does not belong to one with another number."""
    opened = [each for each in assignments if not is_published(each) or has_opened(each, time_ms)]
    nearest = min((abs(each.due_ms - first_ms(time_ms)) for each in opened), default=0)
    own = _NUMBER_OF_TASK.search(name)

    def may_be_solved(assignment: Assignment) -> bool:
        if own and (other := _NUMBER_OF_TASK.search(_words(assignment.title))):
            return own[0] == other[0]
        was_due = first_ms(_earliest_due_ms(assignment)) <= time_ms
        return was_due or abs(assignment.due_ms - first_ms(time_ms)) == nearest

    return list(filter(may_be_solved, opened))


def _earliest_due_ms(assignment: Assignment) -> int:
    versions = AssignmentVersion.select().where(AssignmentVersion.assignment == assignment.number)
    earlier = [lms.NewAssignment.FromString(bytes(each.content)).due.ToMilliseconds() for each in versions]
    return min([int(assignment.due_ms), *earlier])
