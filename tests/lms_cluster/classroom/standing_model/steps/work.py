"""Steps by which work arrives: handing in, and quizzes."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import HOUR, MINUTE, Grade, Task, Work
from tests.lms_cluster.classroom.standing_model.model import due_date, minutes_after, quiz_points
from tests.lms_cluster.classroom.standing_model.run import Run, Step, time_of
from tests.lms_cluster.classroom.standing_model.shown import Place
from tests.lms_cluster.classroom.standing_model.steps.choices import (
    a_student,
    a_task,
    hour_of,
    is_written,
    one_of,
)
from tests.lms_cluster.classroom.standing_model.steps.course import Clock, Publish
from tests.lms_cluster.course import at


@dataclass(repr=False)
class HandIn(Step):
    student: str
    title: str
    sent: int | None = None
    """The hour at which the client says that it was sent."""
    waited: bool = False
    """The work arrives two minutes after the student has pressed the button."""
    commands = ("submit",)
    weight = 3

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_student(random, run), a_task(random, run, is_written).title, waited=random.random() < 0.2)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        made = run.facts.now if self.waited else 0
        if self.waited:
            run.course.now_ms = run.facts.now = made + 2 * MINUTE
        now = run.facts.now
        earlier = [work.time for work in run.term.attempts(self.student, self.title)]
        time = (
            max([made, *earlier])
            if made and minutes_after(now, due_date(run.term, task, self.student))
            else now
        )
        sent = None if self.sent is None else at(time_of(self.sent))
        new = {"assignment_id": task.id, "text": f"Work {len(run.course.log)}", "sent_at": sent}
        submission = run.post(self.student, submit=new, made_ms=made).item.submission
        if submission.held:
            task.held.add(self.student)
            members = (run.facts.student(each.username) for each in submission.team)
            task.held_teams.append({name for name in members if name})
        run.learn_work(task, time)


@dataclass(repr=False)
class HandInFor(Step):
    student: str
    title: str
    hours_ago: int
    commands = ("submit_for_student",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_student(random, run), a_task(random, run, is_written).title, random.choice((0, 30, 100)))

    def play(self, run: Run) -> None:
        task, received = run.task(self.title), at(run.facts.now - self.hours_ago * HOUR)
        new = {"assignment_id": task.id, "text": f"Work {len(run.course.log)}", "received_at": received}
        run.post("grace", submit_for_student=new | {"student": run.username(self.student)})
        run.learn_work(task)


def _grade_quiz(run: Run, task: Task, works: list[Work]) -> None:
    for work in works:
        work.origin, work.choices = "", task.unfinished.pop(work.student)
        work.released = Grade(quiz_points(task, work.choices))
        run.graded.add(Place(task.id, work.student))


def _an_open_quiz(random: Random, run: Run) -> Iterator[Step]:
    if not any(_is_open_quiz(run, task) for task in run.term.tasks.values()):
        yield Publish.of_kind("quiz", random, run)


def _is_open_quiz(run: Run, task: Task) -> bool:
    closes = task.due + (task.grace_hours or 0) * HOUR
    return bool(task.key) and not task.withdrawn and run.facts.now < closes


@dataclass(repr=False)
class Answer(Step):
    """Answers the next questions of a quiz. After the choice 1, the student hands in with the button."""

    student: str
    title: str
    choices: tuple[int, ...]
    commands = ("answer_quiz", "hand_in_quiz")
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield from _an_open_quiz(random, run)
        task = a_task(random, run, lambda task: _is_open_quiz(run, task))
        yield cls(a_student(random, run), task.title, (random.randint(0, 1), random.randint(0, 1)))

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        attempt = run.course.one(self.student, lms.KIND_QUIZ, task.id).quiz.attempt
        for choice in self.choices:
            given = task.unfinished.get(self.student, ())
            new = {"assignment_id": task.id, "attempt": attempt, "question": len(given), "choices": [choice]}
            run.post(self.student, answer_quiz={**new, "keep_open": choice == 1})
            task.unfinished[self.student] = (*given, choice)
            if len(given) + 1 == len(task.key):
                if choice == 1:
                    answers = run.course.one(self.student, lms.KIND_QUIZ, task.id).quiz.answers
                    shown = {"attempt": attempt, "revisions": [each.revision for each in answers]}
                    run.post(self.student, hand_in_quiz={"assignment_id": task.id, **shown})
                _grade_quiz(run, task, run.learn_work(task, run.facts.now))
                return


@dataclass(repr=False)
class CloseQuiz(Step):
    title: str
    commands = ("close_quiz",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield from _an_open_quiz(random, run)
        student, task = a_student(random, run), a_task(random, run, lambda task: _is_open_quiz(run, task))
        yield Answer(student, task.title, (one_of(random, (0, 1)),))
        yield Clock(hour_of(due_date(run.term, task, student)) + (task.grace_hours or 0) + 12)
        yield cls(task.title)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.post("", close_quiz={"assignment_id": task.id})
        _grade_quiz(run, task, run.learn_work(task))
        for student in run.facts.students(run.term):
            quiz = (
                run.course.one(student, lms.KIND_QUIZ, task.id).quiz if student in task.unfinished else None
            )
            if quiz and (quiz.finished or not quiz.answers):
                del task.unfinished[student]
