"""Draws the students, assignments and dates of steps. There are few of each, so that steps meet."""

from collections.abc import Callable, Iterable
from random import Random

from tests.lms_cluster.classroom.standing_model.facts import HOUR, Task
from tests.lms_cluster.classroom.standing_model.model import due_date
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped
from tests.lms_cluster.course import START_MS

SECTIONS = ("Red", "Blue")


def one_of[T](random: Random, options: Iterable[T]) -> T:
    """Raises Skipped if there is none."""
    listed = list(options)
    if not listed:
        raise Skipped
    return random.choice(listed)


def a_student(random: Random, run: Run) -> str:
    """The first students are drawn more often."""
    students = run.facts.students(run.term)
    return one_of(random, students + students[:2] + students[:1])


def a_task(random: Random, run: Run, suits: Callable[[Task], object] = lambda task: True) -> Task:
    return one_of(random, (task for task in run.term.tasks.values() if not task.withdrawn and suits(task)))


def a_place(
    random: Random, run: Run, suits: Callable[[Task], object] = lambda task: True
) -> tuple[str, Task]:
    """A student and an assignment, mostly with a grade for late work."""
    term = run.term
    places = [(work, term.tasks[work.title]) for work in term.works if work.grade(drafts=True)]
    late = [
        (work.student, task)
        for work, task in places
        if work.student in run.facts.students(term) and not task.withdrawn and suits(task)
        if work.time > due_date(term, task, work.student)
    ]
    if late and random.random() < 0.6:
        return random.choice(late)
    return a_student(random, run), a_task(random, run, suits)


def is_written(task: Task) -> bool:
    return not task.paper and not task.key


def hour_of(time: int) -> int:
    return (time - START_MS) // HOUR


def a_later_hour(random: Random, task: Task) -> int:
    return hour_of(task.due) + random.choice((0, 12, 24, 48, 72, 120))


def some_points(random: Random, task: Task) -> float | None:
    """Sometimes an excuse, a bonus or a fraction."""
    full = task.points
    return random.choice((None, 0, 3, 6.25, 8, 8, full - 1, full, full, full + 2))
