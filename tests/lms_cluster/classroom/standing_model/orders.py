"""Draws facts, and orders in which a course can arrive at them."""

from random import Random

from tests.lms_cluster.classroom.standing_model.facts import Group, Penalty
from tests.lms_cluster.classroom.standing_model.run import STUDENTS, Step
from tests.lms_cluster.classroom.standing_model.steps.course import (
    PENALTIES,
    Change,
    Clock,
    ExtraDays,
    LateDays,
    Letters,
    Publish,
    Weights,
)
from tests.lms_cluster.classroom.standing_model.steps.dates import Extend, SectionDate
from tests.lms_cluster.classroom.standing_model.steps.grading import Give
from tests.lms_cluster.classroom.standing_model.steps.people import Move
from tests.lms_cluster.classroom.standing_model.steps.teams import SetTeam
from tests.lms_cluster.classroom.standing_model.steps.work import HandIn

TITLES = ("essay", "lab", "project")
DUE = 24


class Plan:
    """Steps of which none overwrites another, each with those that must come before it."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.steps: list[Step] = []
        self.needs: list[set[int]] = []
        self.start = [Publish(title, DUE, penalty=Penalty(10)) for title in TITLES]
        self._rules()
        self._work()

    def order(self) -> list[Step]:
        done: list[int] = []
        while len(done) < len(self.steps):
            ready = [n for n, needs in enumerate(self.needs) if n not in done and needs.issubset(done)]
            # Work and the clock are one long chain, which would otherwise always come last.
            weights = [8 if isinstance(self.steps[n], Clock | HandIn) else 1 for n in ready]
            done += self.random.choices(ready, weights)
        return [*self.start, *(self.steps[n] for n in done)]

    def _add(self, step: Step, *needs: int) -> int:
        self.steps.append(step)
        self.needs.append(set(needs))
        return len(self.steps) - 1

    def _rules(self) -> None:
        choice = self.random.choice
        self._add(ExtraDays(choice(STUDENTS), 1), self._add(LateDays(choice((1, 2, 3)), choice((0, 2)))))
        self._add(Weights((Group(60, TITLES[:2], drop=choice((0, 1))), Group(40, TITLES[2:]))))
        self._add(Letters((("A", 80), ("B", 60), ("F", 0))))
        section = self._add(Move("bob", ("Red",)))
        self._add(Move("cy", ("Red",)))
        for title in TITLES:
            self._add(SectionDate("Red", title, DUE + choice((12, 48))), section)
            self._add(Change(title, *choice((("due", DUE - 12), ("points", 20), ("late_days", 1)))))
            self._add(Change(title, "penalty", choice([p for p in PENALTIES if p != Penalty(10)])))
        for title in TITLES[:2]:
            self._add(Extend(choice(STUDENTS), title, DUE + choice((24, 72))))

    def _work(self) -> None:
        """The times of the work are facts, so it keeps its order."""
        best = self._add(Change("lab", "best", True))
        team = self._add(SetTeam("project", ("ann", "bob")))
        arrivals = [(student, title) for student in STUDENTS for title in ("essay", "lab")]
        arrivals += [("ann", "lab"), ("ann", "project")]
        self.random.shuffle(arrivals)
        last = self._add(Clock(DUE))
        for number, (student, title) in enumerate(arrivals):
            last = self._add(HandIn(student, title), self._add(Clock(DUE + 12 * number), last))
            attempt = arrivals[: number + 1].count((student, title))
            for each in ("ann", "bob") if title == "project" else (student,):
                grade = Give(each, title, self.random.choice((None, 5, 8, 8, 10)), attempt, release=True)
                self._add(grade, last, *{"lab": [best], "project": [team]}.get(title, []))
