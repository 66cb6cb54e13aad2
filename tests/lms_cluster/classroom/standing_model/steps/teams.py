"""Steps that form and end teams. The model takes the members of each team from the classroom."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import Task
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step
from tests.lms_cluster.classroom.standing_model.steps.choices import a_student, a_task, is_written, one_of


def _teams(run: Run, reader: str, task: Task) -> list[lms.Item]:
    return list(run.course.get(reader, lms.KIND_TEAM, filter={"assignment_id": task.id}).items)


def _learn_teams(run: Run, task: Task) -> None:
    task.teams = [
        {
            name
            for each in item.team.members
            if not each.invited and (name := run.facts.student(each.username))
        }
        for item in _teams(run, "grace", task)
    ]
    run.learn_work(task)


def _a_pair(random: Random, run: Run) -> tuple[str, str]:
    first = a_student(random, run)
    return first, one_of(random, (each for each in run.facts.students(run.term) if each != first))


@dataclass(repr=False)
class SetTeam(Step):
    title: str
    members: tuple[str, ...] = ()
    size: int | None = None
    """Up to which students can form teams. 1 ends all teams."""
    commands = ("set_teams",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        task = a_task(random, run, is_written)
        ends = task.teams and random.random() < 0.3
        yield cls(task.title, size=1) if ends else cls(task.title, _a_pair(random, run))

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        teams = [{"members": [run.username(each) for each in self.members]}] if self.members else []
        run.post("grace", set_teams={"assignment_id": task.id, "teams": teams, "team_max": self.size})
        _learn_teams(run, task)


@dataclass(repr=False)
class Invite(Step):
    student: str
    title: str
    invited: str
    commands = ("change_team_membership",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        task, (student, invited) = a_task(random, run, is_written), _a_pair(random, run)
        if any(team & {student, invited} for team in task.teams):
            yield SetTeam(task.title, size=1)
        yield SetTeam(task.title, size=3)
        yield cls(student, task.title, invited)
        if random.random() < 0.7:
            yield AnswerTeam(invited, task.title)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        new = {"assignment_id": task.id, "invited": [run.username(self.invited)]}
        run.post(self.student, change_team_membership=new)
        _learn_teams(run, task)


@dataclass(repr=False)
class AnswerTeam(Step):
    """Accepts an invitation, or leaves the team."""

    student: str
    title: str
    leave: bool = False
    commands = ("change_team_membership",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        teams = [item.team for item in run.course.get("grace", lms.KIND_TEAM).items if not item.team.fixed]
        team = one_of(random, teams)
        member = one_of(random, team.members)
        yield cls(run.facts.student(member.username) or "", team.assignment_title, leave=not member.invited)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.username(self.student)
        ids = [item.id for item in _teams(run, self.student, task) if item.team.invited != self.leave]
        if not ids:
            raise Skipped
        run.post(self.student, change_team_membership={"team_id": ids[0], "leave": self.leave})
        _learn_teams(run, task)
