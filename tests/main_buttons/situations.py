"""The situations that each term must have, so that no check passes for want of a case."""

from collections.abc import Callable
from enum import Enum, auto

from tests.main_buttons.model import EXCUSE, ZERO, Model, Undecided, View, Work, best_share, score_with_resit

STAFF, STUDENT = View.STAFF, View.STUDENT


class Change(Enum):
    """A step of a story. It is met only if it changes a grade or a total."""

    REVIEW_AFTER_THE_GRADES = auto()
    REVIEW_HIDDEN_BEFORE_THE_RELEASE = auto()
    REVIEW_HIDDEN_AFTER_THE_RELEASE = auto()
    ONLY_REVIEW_HIDDEN_AFTER_THE_RELEASE = auto()
    RATING_AFTER_THE_GRADES = auto()
    ATTENDANCE_CORRECTED = auto()
    ZERO_ENDED_BY_EXTENSION = auto()
    ZERO_ENDED_BY_EXCUSE = auto()
    HELD_WORK_ACCEPTED = auto()
    LAB_RESTORED = auto()
    REGRADE_AFTER_THE_EXPORT = auto()
    OLD_EXPORT_IMPORTED = auto()


type State = Callable[[Model, Work, str], object]


def _is_undecided(reason: Undecided) -> State:
    return lambda model, work, student: model.undecided(student, STAFF).get(work) is reason


def _has_zero_in(group: str) -> State:
    return lambda model, work, student: work.group == group and work.grade(student, STUDENT) == ZERO


def _is_dropping(model: Model, work: Work, student: str) -> bool:
    scores = list(model.scores("Labs", student, STAFF))
    return bool(scores) and best_share(scores, model.groups["Labs"].drop) > best_share(scores, 0)


def _has_adjustment(model: Model, work: Work, student: str) -> bool:
    grade = work.grade(student, STUDENT)
    return bool(grade and grade.criteria and grade.points != sum(points for _, points in grade.criteria))


def _is_resit_better(group: str) -> State:
    return lambda model, work, student: (
        work.group == group and score_with_resit(work, student, STAFF) != work.score(student, STAFF)
    )


STATES: dict[str, State] = {
    "missing work without a zero": _is_undecided(Undecided.MISSING),
    "held work without a grade": _is_undecided(Undecided.HELD),
    "work that is not graded yet": _is_undecided(Undecided.UNGRADED),
    "a letter": lambda model, work, student: model.result(student, STAFF).letter,
    "a zero for a lab": _has_zero_in("Labs"),
    "a zero for a quiz": _has_zero_in("Quizzes"),
    "a zero for an exam on paper": _has_zero_in("Exams"),
    "a zero for the project": _has_zero_in("Projects"),
    "a dropped grade": _is_dropping,
    "an excuse": lambda model, work, student: work.grade(student, STUDENT) == EXCUSE,
    "a late penalty": lambda model, work, student: work.score(student, STUDENT) and work.penalty(student),
    "a draft grade": lambda model, work, student: work.grade(student, STAFF) != work.grade(student, STUDENT),
    "work held after a solution": lambda model, work, student: (
        work.has_solution and work.records[student].held
    ),
    "work held after the own grade": lambda model, work, student: (
        work.records[student].held and work.records[student].handed_in
    ),
    "work due before the student joined": lambda model, work, student: model.joined[student] > work.due,
    "a grade that does not count": lambda model, work, student: (
        not (work.group or work.is_resit) and work.score(student, STUDENT)
    ),
    "criteria with an adjustment": _has_adjustment,
    "a grade changed by ratings": lambda model, work, student: (
        work.group == "Projects" and work.grade(student, STUDENT) not in {None, work.records[student].entered}
    ),
    "a better resit of a lab": _is_resit_better("Labs"),
    "a better resit of an exam": _is_resit_better("Exams"),
    "a withdrawn grade": lambda model, work, student: work.is_withdrawn and work.score(student, STUDENT),
}
"""Each must hold for some work and student on an evening when everything is checked."""

ALL = {*STATES, *(change.name for change in Change)}


def present_in(model: Model) -> set[str]:
    pairs = [(work, student) for work in model.works for student in model.students]
    return {name for name, holds in STATES.items() if any(holds(model, *pair) for pair in pairs)}
