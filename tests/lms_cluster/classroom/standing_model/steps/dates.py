"""Steps that give students or sections more time, or accept an earlier time of sending."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.classroom.standing_model.facts import Task
from tests.lms_cluster.classroom.standing_model.model import due_date
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step, time_of
from tests.lms_cluster.classroom.standing_model.steps.choices import (
    SECTIONS,
    a_later_hour,
    a_place,
    a_student,
    a_task,
    hour_of,
    is_written,
    one_of,
)
from tests.lms_cluster.classroom.standing_model.steps.course import Change, Clock
from tests.lms_cluster.classroom.standing_model.steps.grading import Give
from tests.lms_cluster.classroom.standing_model.steps.people import Move
from tests.lms_cluster.classroom.standing_model.steps.teams import SetTeam
from tests.lms_cluster.classroom.standing_model.steps.work import HandIn
from tests.lms_cluster.course import at


def _team_dates(run: Run, task: Task, student: str) -> dict[str, int]:
    """The due dates of the other members of the student's team."""
    others = {each for team in task.teams if student in team for each in team} - {
        student,
        *run.facts.disabled,
    }
    return {each: due_date(run.term, task, each) for each in others}


def _extend(run: Run, task: Task, student: str, hour: int) -> None:
    """The team gets the date too, except members who have it already, or a later one of their own."""
    due, shared = time_of(hour), due_date(run.term, task, student)
    for member, own in _team_dates(run, task, student).items():
        if own < due or due != own == shared:
            task.extensions[member] = due
    task.extensions[student] = due


@dataclass(repr=False)
class Extend(Step):
    student: str
    title: str
    due: int
    commands = ("grant_extension",)
    weight = 3

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_place(random, run)
        yield cls(student, task.title, a_later_hour(random, task))

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        new = {"assignment_id": task.id, "student": run.username(self.student), "due": at(time_of(self.due))}
        run.post("grace", grant_extension=new)
        _extend(run, task, self.student, self.due)


@dataclass(repr=False)
class ExtendSeveral(Step):
    students: tuple[str, ...]
    title: str
    due: int
    commands = ("grant_extensions",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_place(random, run)
        yield cls((student, a_student(random, run)), task.title, a_later_hour(random, task))

    def play(self, run: Run) -> None:
        task, due = run.task(self.title), time_of(self.due)
        usernames = [run.username(student) for student in self.students]
        run.post("grace", grant_extensions={"assignment_id": task.id, "usernames": usernames, "due": at(due)})
        partners = [member for student in self.students for member in _team_dates(run, task, student)]
        for student in (*self.students, *partners):
            is_revoked = task.extensions.get(student, 0) > due == task.due
            if is_revoked or due_date(run.term, task, student) < due:
                task.extensions[student] = due


@dataclass(repr=False)
class CorrectAfterOldExtension(Step):
    """Release 0.3.0 grants an extension and leaves the penalty. An instructor then corrects the grades."""

    student: str
    title: str
    due: int
    commands = ("correct_grades",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        graded = [work for work in run.term.works if work.attempt and work.grade(drafts=True)]
        work = one_of(random, graded)
        yield cls(work.student, work.title, hour_of(max(work.time, run.task(work.title).due)) + 12)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        new = {"assignment_id": task.id, "student": run.username(self.student), "due": at(time_of(self.due))}
        old = run.course.command("grace", grant_extension=new, version=THIRD_RULES_VERSION)
        if run.course.apply(old)[0].HasField("accepted"):
            _extend(run, task, self.student, self.due)
            _forget_reasons(run)
        run.look()
        run.post("grace", correct_grades={})


def _forget_reasons(run: Run) -> None:
    """That release stored no reason for a zero, so the upgrade takes each as one for missing work."""
    for work in run.term.works:
        is_zero = all(grade.points == 0 for grade in (work.released, work.draft) if grade)
        if is_zero and not (work.attempt or run.task(work.title).paper):
            work.missed_due = 0


@dataclass(repr=False)
class AllowAttempt(Step):
    student: str
    title: str
    due: int
    commands = ("allow_attempt",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_student(random, run), a_task(random, run, is_written)
        if not run.term.attempts(student, task.title):
            yield HandIn(student, task.title)
        if not task.attempts:
            yield Change(task.title, "attempts", max(1, len(run.term.attempts(student, task.title))))
        yield cls(student, task.title, max(run.hour + 12, a_later_hour(random, task)))
        yield Change(task.title, "attempts", 0)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        new = {"assignment_id": task.id, "student": run.username(self.student), "due": at(time_of(self.due))}
        run.post("grace", allow_attempt=new)
        task.extensions[self.student] = time_of(self.due)
        due = due_date(run.term, task, self.student)
        task.extensions |= {
            each: due for each, own in _team_dates(run, task, self.student).items() if own < due
        }


@dataclass(repr=False)
class RequestTime(Step):
    """The student asks, and an instructor decides."""

    student: str
    title: str
    due: int
    grant: bool = True
    commands = ("decide_time_request",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_place(random, run)
        hour = max(run.hour, hour_of(due_date(run.term, task, student))) + random.choice((12, 48))
        yield cls(student, task.title, hour, grant=random.random() < 0.8)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        request = {"assignment_id": task.id, "due": at(time_of(self.due))}
        id_ = run.post(self.student, start_thread=thread_writes.personal_message(**request)).item.id
        run.post("grace", decide_time_request={"query_id": id_, "grant": self.grant})
        if self.grant:
            _extend(run, task, self.student, self.due)


@dataclass(repr=False)
class SectionDate(Step):
    section: str
    title: str
    due: int
    commands = ("set_section_due",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        section, (student, task) = random.choice(SECTIONS), a_place(random, run)
        members = [each for each in run.facts.students(run.term) if section in run.term.sections[each]]
        member = one_of(random, members or run.facts.students(run.term))
        if not members:
            yield Move(member, (section,))
        yield cls(section, task.title, a_later_hour(random, task))
        if student not in (member, *members):
            yield random.choice((Move(student, (section,)), SetTeam(task.title, (student, member))))

    def play(self, run: Run) -> None:
        task, due = run.task(self.title), time_of(self.due)
        new = {"assignment_id": task.id, "sections": [self.section], "due": at(due)}
        if task.grace_hours is not None:
            new["cutoff"] = at(time_of(self.due + task.grace_hours))
        run.post("grace", set_section_due=new)
        task.section_dates[self.section] = 0 if due == task.due else due


@dataclass(repr=False)
class AcceptTime(Step):
    student: str
    title: str
    commands = ("accept_sent_time",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_student(random, run), a_task(random, run, is_written)
        due = hour_of(due_date(run.term, task, student))
        if run.hour <= due:
            yield Clock(due + 12)
        yield HandIn(student, task.title, sent=max(run.hour - 96, random.choice((due, run.hour - 24))))
        if random.random() < 0.5:
            yield Give(student, task.title, 8, release=True)
        yield cls(student, task.title)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        wanted = {"assignment_id": task.id, "student": run.username(self.student), "sent_earlier": True}
        waiting = run.course.get("grace", lms.KIND_SUBMISSION, filter=wanted).items
        if not waiting:
            raise Skipped
        item = waiting[-1]
        run.post("grace", accept_sent_time={"submission_id": item.id})
        sent = item.submission.sent_at.ToMilliseconds()
        for work in run.term.works:
            if work.origin == item.submission.text:
                work.time = min(work.time, sent)
        run.learn_work(task, sent)
