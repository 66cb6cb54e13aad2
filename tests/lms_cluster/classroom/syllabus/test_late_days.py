"""Free late days: random terms are compared with a model that shares no code with the classroom."""

from __future__ import annotations

from dataclasses import dataclass, field
from random import Random
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.times import DAY_MS, HOUR_MS, changes_in
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.assignments.test_summer_time import SUMMER_ENDS_MS
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

STUDENTS = ("ann", "bob")
POINTS = 100


def homework(due_ms: int, percent: int = 10, **more: Any) -> lms.NewAssignment:
    late = lms.LatePolicy(percent=percent, interval_seconds=86_400) if percent else None
    return lms.NewAssignment(title="Homework", points=POINTS, due=at(due_ms), late=late, **more)


def publish(course: Course, percent: int = 10, **more: Any) -> str:
    """Due in an hour."""
    return course.accepted(
        "grace", create_assignment=homework(course.now_ms + HOUR_MS, percent, **more)
    ).item.id


def set_budget(course: Course, days: int, per_assignment: int = 0, **more: Any) -> lms.PostResponse:
    budget = lms.LateDayBudget(days=days, per_assignment=per_assignment)
    return course.accepted("grace", set_course_rules=lms.NewCourseRules(late_days=budget, **more))


def days_of(course: Course, student: str = "ann") -> lms.LateDays:
    return course.one(student, lms.KIND_LATE_DAYS, student).late_days


@dataclass
class Task:
    due_ms: int
    percent: int
    limit: int | None
    best: bool
    version: int = 0
    withdrawn: bool = False

    def message(self) -> lms.NewAssignment:
        return homework(self.due_ms, self.percent, late_days_max=self.limit, best_attempt=self.best)


@dataclass
class Attempt:
    id: str
    task: str
    student: str
    time_ms: int
    points: int | None = None
    excused: bool = False


@dataclass
class Term:
    course: Course
    random: Random
    days: int = 0
    per_assignment: int = 0
    extra: dict[str, int] = field(default_factory=dict)
    tasks: dict[str, Task] = field(default_factory=dict)
    extensions: dict[tuple[str, str], int] = field(default_factory=dict)
    attempts: list[Attempt] = field(default_factory=list)

    # --- what follows ---

    def graded(self, task: str, student: str) -> list[Attempt]:
        return [
            each
            for each in self.attempts
            if (each.task, each.student) == (task, student) and each.points is not None
        ]

    def is_excused(self, task: str, student: str) -> bool:
        return any(each.excused for each in self.graded(task, student)[-1:])

    def outcome(self, student: str) -> tuple[dict[str, int], dict[str, int]]:
        """The days by task, and the penalty by attempt. Days are handed out one by one."""
        left = self.days and self.days + self.extra.get(student, 0)
        spent: dict[str, int] = {}
        penalties = {}
        for attempt in (each for each in self.attempts if each.student == student):
            task, has = self.tasks[attempt.task], spent.get(attempt.task, 0)
            due_ms = max(task.due_ms, self.extensions.get((attempt.task, student), 0))
            late = max(0, -((due_ms - attempt.time_ms) // DAY_MS))
            limit = task.limit if task.limit is not None else self.per_assignment or 1_000
            if task.withdrawn or not task.percent or self.is_excused(attempt.task, student):
                limit = 0
            takes = max(0, min(late, limit, has + left) - has)
            if takes and (late - has - takes) * task.percent < 100:
                spent[attempt.task], left = has + takes, left - takes
            penalties[attempt.id] = min(100, max(0, late - spent.get(attempt.task, 0)) * task.percent)
        return spent, penalties

    # --- what people do ---

    def set_budget(self) -> None:
        self.days, self.per_assignment = self.random.choice((0, 2, 3, 5)), self.random.choice((0, 0, 2))
        set_budget(self.course, self.days, self.per_assignment)

    def publish(self) -> None:
        choice = self.random.choice
        due_ms = self.course.now_ms + choice((1, 5, 20)) * HOUR_MS
        task = Task(
            due_ms, choice((10, 10, 25, 100, 0)), choice((None, None, None, 0, 1)), choice((True, False))
        )
        self.tasks[self.course.accepted("grace", create_assignment=task.message()).item.id] = task

    def hand_in(self) -> None:
        """The student is shown what it costs, and earlier work costs what it did."""
        self.course.now_ms += self.random.choice((1, 4, 12, 24)) * HOUR_MS + self.random.choice((0, 1))
        task, student = self._task(), self.random.choice(STUDENTS)
        before = self.outcome(student)[1]
        shown = self.course.one(student, lms.KIND_ASSIGNMENT, task).assignment.lateness
        new = lms.NewSubmission(assignment_id=task, text="Mine.", shown=shown)
        item = self.course.accepted(student, submit=new).item
        self.attempts.append(Attempt(item.id, task, student, self.course.now_ms))
        assert (item.submission.late_percent, item.submission.late_days) == (shown.percent, shown.late_days)
        assert self.outcome(student)[1] == {**before, item.id: shown.percent}
        if self.random.random() < 0.8:
            self._grade(self.attempts[-1])

    def _grade(self, attempt: Attempt) -> None:
        attempt.excused = self.random.random() < 0.1
        attempt.points = 0 if attempt.excused else self.random.randint(40, POINTS)
        new = lms.NewGrade(
            submission_id=attempt.id, points=attempt.points, excused=attempt.excused, release=True
        )
        self.course.accepted("grace", grade=new)

    def change(self) -> None:
        id_ = self._task()
        task = self.tasks[id_]
        task.due_ms += self.random.choice((-30, 7, 24, 50)) * HOUR_MS
        task.limit = self.random.choice((task.limit, None, 1))
        change = lms.NewAssignmentChange(assignment_id=id_, version=task.version, assignment=task.message())
        self.course.accepted("grace", change_assignment=change)
        task.version += 1

    def extend(self) -> None:
        """Not for graded work, which keeps its penalty until somebody grades it again."""
        task, student = self._task(), self.random.choice(STUDENTS)
        if not self.graded(task, student):
            due_ms = self.extensions[task, student] = (
                self.tasks[task].due_ms + self.random.choice((1, 2)) * DAY_MS
            )
            extension = lms.NewExtension(assignment_id=task, student=student, due=at(due_ms))
            self.course.accepted("grace", grant_extension=extension)

    def grant(self) -> None:
        if self.days:
            student = self.random.choice(STUDENTS)
            self.extra[student] = self.random.randint(0, 2)
            self.course.accepted("grace", grant_late_days={"student": student, "days": self.extra[student]})

    def withdraw(self) -> None:
        task = self._task()
        self.course.accepted("grace", withdraw_assignment={"assignment_id": task})
        self.tasks[task].withdrawn = True
        self.publish()

    def _task(self) -> str:
        return self.random.choice([id_ for id_, task in self.tasks.items() if not task.withdrawn][-3:])

    def check(self, student: str) -> None:
        spent, penalties = self.outcome(student)
        found = self.course.get(student, lms.KIND_LATE_DAYS).items
        assert {each.assignment_id: each.days for item in found for each in item.late_days.spent} == spent
        assert all(item.late_days.left == item.late_days.days - sum(spent.values()) for item in found)
        grades = {item.id: item.grade for item in self.course.get(student, lms.KIND_GRADE).items}
        total = 0
        for id_, task in self.tasks.items():
            graded = [] if task.withdrawn else self.graded(id_, student)
            scores = [max(0, (each.points or 0) - penalties[each.id]) for each in graded if not each.excused]
            shown = [grades[each.id] for each in graded if not each.excused]
            assert [each.points - each.deducted_hundredths // 100 for each in shown] == scores
            if scores and not self.is_excused(id_, student):
                counts = max(scores) if task.best else scores[-1]
                assert [score for score, each in zip(scores, shown, strict=True) if not each.outdone][
                    -1
                ] == counts
                total += counts
        assert self.course.one(student, lms.KIND_PROGRESS, student).progress.score_hundredths == 100 * total


@pytest.mark.parametrize("seed", seeds(30, in_every_run=2))
def test_days_and_scores_equal_the_model_after_every_change(course: Course, seed: int) -> None:
    term = Term(course, Random(seed))
    term.set_budget()
    term.publish()
    others = [term.publish, term.publish, term.change, term.change, term.extend, term.grant, term.withdraw]
    for act in term.random.choices([*[term.hand_in] * 8, term.set_budget, *others], k=40):
        act()
        for student in STUDENTS:
            term.check(student)


def test_an_extension_gives_days_back_to_later_work_whose_student_is_told(course: Course) -> None:
    set_budget(course, 1)
    first, second = publish(course), publish(course)
    course.now_ms += 2 * HOUR_MS
    course.submission("ann", first)
    graded = course.grade(course.submission("ann", second), 90).item
    course.release(second)
    assert graded.grade.deducted_hundredths == 1_000
    extension = lms.NewExtension(assignment_id=first, student="ann", due=at(course.now_ms))
    assert course.accepted("grace", grant_extension=extension).effects.released_grades == 1
    event = course.events("ann")[-1]
    assert event.kind == lms.EVENT_KIND_GRADE_RECALCULATED
    assert (event.item.grade.deducted_hundredths, event.item.grade.late_days) == (0, 1)


def test_a_draft_excuse_does_not_show_in_the_days_left(course: Course) -> None:
    set_budget(course, 2)
    task = publish(course)
    course.now_ms += 2 * HOUR_MS
    course.accepted("grace", grade=lms.NewGrade(submission_id=course.submission("ann", task), excused=True))
    assert days_of(course).left == 1
    course.release(task)
    assert days_of(course).left == 2


def test_accepting_the_time_of_sending_gives_the_day_back(course: Course) -> None:
    set_budget(course, 2)
    task, sent_ms = publish(course), course.now_ms + 1
    course.now_ms += 2 * HOUR_MS
    item = course.accepted(
        "ann", submit=lms.NewSubmission(assignment_id=task, text="A", sent_at=at(sent_ms))
    ).item
    assert (item.submission.HasField("if_accepted"), days_of(course).left) == (True, 1)
    course.accepted("grace", accept_sent_time={"submission_id": item.id})
    assert days_of(course).left == 2


def test_members_of_a_team_get_the_same_work_and_spend_their_own_days(course: Course) -> None:
    set_budget(course, 1)
    alone, together = publish(course), publish(course)
    course.accepted("grace", set_teams={"assignment_id": together, "teams": [{"members": STUDENTS}]})
    course.submission("ann", together)
    course.now_ms += 2 * HOUR_MS
    course.submission("bob", alone)
    work = course.submission("ann", together)
    grades = course.accepted("grace", grade_team={"grade": {"submission_id": work, "points": 90}}).items
    assert [(each.grade.student, each.grade.late_days, each.grade.late_percent) for each in grades] == [
        ("ann", 1, 0),
        ("bob", 0, 10),
    ]


def test_the_day_on_which_summer_time_ends_is_one_day(course: Course) -> None:
    set_budget(course, 3)
    course.now_ms = SUMMER_ENDS_MS - 2 * HOUR_MS
    new = lms.NewSubmission(assignment_id=publish(course), text="Mine.")
    course.now_ms += 26 * HOUR_MS
    changes = changes_in(ZoneInfo("Europe/Berlin"), course.now_ms)
    assert course.accepted("ann", submit=new, utc_offset_changes=changes).item.submission.late_days == 1


def test_work_is_refused_if_it_takes_more_days_than_were_shown(course: Course) -> None:
    set_budget(course, 3)
    new = lms.NewSubmission(
        assignment_id=publish(course), text="A", shown=lms.Lateness(late=True, late_days=1)
    )
    course.now_ms += 2 * DAY_MS
    assert course.refused("ann", submit=new).reason == "LATER_THAN_SHOWN"


def test_an_import_and_a_dry_run_know_the_days(course: Course) -> None:
    set_budget(course, 1)
    task = publish(course)
    course.now_ms += 2 * DAY_MS
    work = course.submission("ann", task)
    row = lms.ImportedGrade(assignment_id=task, student="ann", score_hundredths=7_000)
    course.accepted("grace", import_grades=lms.NewGradeImport(grades=[row]))
    assert set_budget(course, 0, dry_run=True).effects.draft_grades == 1
    grade = course.one("grace", lms.KIND_GRADE, work).grade
    assert (grade.points, grade.late_percent, grade.late_days) == (80, 10, 1)


def test_a_new_term_keeps_the_rules_but_not_extra_days(course: Course) -> None:
    set_budget(course, 2)
    task = publish(course, late_days_max=1, best_attempt=True)
    course.accepted("grace", grant_late_days={"student": "ann", "days": 3})
    assert "ann" not in str(course.get("root", lms.KIND_AUDIT).items[-1])
    copy = lms.CopiedAssignment(assignment_id=task, due=at(course.now_ms + 100 * DAY_MS))
    course.accepted(
        "grace", start_term=lms.NewTerm(name="Next", starts=at(course.now_ms), assignments=[copy])
    )
    course.add("cleo", lms.ROLE_STUDENT)
    copied = course.one("cleo", lms.KIND_ASSIGNMENT, "A2").assignment
    assert (copied.late_days_usable, copied.best_attempt) == (1, True)
    set_budget(course, 4)
    assert (days_of(course, "ann").days, days_of(course, "cleo").days) == (5, 4)
