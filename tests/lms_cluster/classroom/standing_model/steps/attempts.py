"""The step by which an earlier attempt counts."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step
from tests.lms_cluster.classroom.standing_model.shown import Place
from tests.lms_cluster.classroom.standing_model.steps.choices import a_student, a_task, is_written
from tests.lms_cluster.classroom.standing_model.steps.grading import Give
from tests.lms_cluster.classroom.standing_model.steps.work import HandInFor


@dataclass(repr=False)
class CountAttempt(Step):
    """Staff let the student's attempt before the newest one count."""

    student: str
    title: str
    commands = ("count_attempt",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = (
            a_student(random, run),
            a_task(random, run, lambda each: is_written(each) and not each.best),
        )
        for hours_ago in (100, 0):
            yield HandInFor(student, task.title, hours_ago)
            if random.random() < 0.5:
                yield Give(student, task.title, random.choice((5, 8)), release=random.random() < 0.7)
        yield cls(student, task.title)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        attempts = [work for work in run.term.attempts(self.student, self.title) if work.attempt]
        if len(attempts) < 2 or task.best:
            raise Skipped
        run.post("grace", count_attempt={"submission_id": attempts[-2].id})
        # As with new work, the model takes from the classroom which teammates follow.
        wanted = {"assignment_id": task.id, "not_counting": True}
        aside = run.course.ids("grace", lms.KIND_SUBMISSION, filter=wanted, page_size=100)
        assert attempts[-1].id in aside
        for work in [work for work in run.term.works if work.id in aside]:
            run.term.works.remove(work)
            run.graded.add(Place(task.id, work.student))
