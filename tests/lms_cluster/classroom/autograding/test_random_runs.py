"""Random hand-ins, changes, crashes and late reports, checked against the rules of queue and grade."""

from collections import Counter
from contextlib import suppress
from random import Random

import pytest

from lms_cluster.classroom.autograding.queue import Waiting
from lms_cluster.errors import LmsError
from lms_cluster.node.run_claims import EXTRA_SECONDS, LEASE_SECONDS, SILENCE_SECONDS, RunClaims
from protos import lms_pb2 as lms
from protos.runner_pb2 import Run
from tests.lms_cluster.classroom.autograding.lab import DAY_MS, HOUR_MS, Lab, passing
from tests.lms_cluster.course import Course
from tests.seeds import seeds

STUDENTS = ("ann", "bob", "cem", "dan")


class Leader:
    def __init__(self) -> None:
        self.seconds = 0.0
        self.claims = RunClaims(lambda: self.seconds)

    def claim(self, waiting: list[Waiting], environment: str = "default") -> tuple[str, Waiting] | None:
        run = self.claims.claim(waiting, b"runner", [environment], lambda _: Run())
        return run and (run.claim, self.claims.renew(run.claim, b"runner").waiting)


class Story:
    """Plays with the assignment of a Lab, and remembers what its grades must be."""

    def __init__(self, course: Course, seed: int) -> None:
        self.random, self.course = Random(seed), course
        self.best, self.limit = seed % 2 == 1, self.random.choice((0, 2, 2))
        self.lab = Lab(course, best_attempt=self.best)
        for student in STUDENTS[2:]:
            course.add(student, lms.ROLE_STUDENT)
        course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": STUDENTS[2:]}]})
        self.lab.set_tests(runs_per_day=self.limit)
        self.leader, self.tests = Leader(), 0
        self.running: list[tuple[str, Waiting, int]] = []
        """With the version of the tests that the runner has got."""
        self.work: dict[str, tuple[str, str]] = {}
        """The student and the id of the run, by submission."""
        self.by_person: dict[str, int] = {}
        self.released: dict[str, dict[str, int]] = {student: {} for student in STUDENTS}

    def passed(self, run_id: str, tests: int) -> int:
        return Random(f"{run_id} {tests}").randint(0, 10)

    def hand_in(self) -> None:
        student = self.random.choice(("ann", *STUDENTS))
        work = {"assignment_id": "A1", "text": f"code {len(self.work)}"}
        item = self.course.accepted(student, submit=work).item
        members = {each.submission_id: each.username for each in item.submission.team} or {item.id: student}
        self.work |= {id_: (name, item.id) for id_, name in members.items()}

    def claim(self) -> bool:
        waiting = list(self.lab.waiting().values())
        for each in self.leader.claims.given_up(waiting):
            self.lab.finish(each, lms.TestReport(failure=lms.RUN_FAILURE_RUNNER))
        if claimed := self.leader.claim(list(self.lab.waiting().values())):
            self.running.append((*claimed, self.tests))
        return bool(claimed)

    def report(self, failure: int = 0) -> None:
        """Also of a lost claim, as if an earlier leader's entry were committed late. Each arrives twice."""
        if self.running:
            claim, waiting, tests = self.running.pop(self.random.randrange(len(self.running)))
            self.lab.finish(waiting, passing(self.passed(waiting.id, tests), failure=failure))
            self.leader.claims.end(claim)
            before = self.course.get("grace", lms.KIND_TEST_RUN).items, self.lab.points()
            self.lab.finish(waiting, passing(10))
            assert (self.course.get("grace", lms.KIND_TEST_RUN).items, self.lab.points()) == before

    def fail(self) -> None:
        before = self.lab.points()
        self.report(self.random.choice((lms.RUN_FAILURE_RUNNER, lms.RUN_FAILURE_TESTS)))
        assert self.lab.points() == before

    def elect(self) -> None:
        self.leader = Leader()

    def wait(self) -> None:
        self.leader.seconds += LEASE_SECONDS
        self.course.now_ms += self.random.choice((1, 9)) * HOUR_MS

    def change_tests(self) -> None:
        self.tests += 1
        self.lab.set_tests(f"tests {self.tests}".encode())

    def rerun(self) -> None:
        self.lab.rerun()

    def grade(self) -> None:
        if counting := self.counting():
            id_, points = self.random.choice(counting), self.random.randint(0, 10)
            grades = {item.id: item.grade for item in self.course.get("grace", lms.KIND_GRADE).items}
            self.course.grade(id_, points, grades[id_].version if id_ in grades else 0)
            self.by_person[id_] = 100 * points

    def release(self) -> None:
        self.course.release("A1")
        self.released = {student: self.lab.points(student) for student in STUDENTS}

    def counting(self) -> list[str]:
        newest = {student: id_ for id_, (student, _) in self.work.items()}
        return list(self.work if self.best else newest.values())

    def check(self) -> None:
        points, student = self.lab.points(), self.random.choice(STUDENTS)
        assert self.by_person.items() <= points.items(), "a person's grade wins"
        assert self.lab.points(student) == self.released[student], "only a release changes what students see"
        shown = {id_ for seen in self.released.values() for id_ in seen}
        assert points.keys() <= {*self.counting(), *self.by_person, *shown}

    def drain(self) -> dict[str, lms.TestRun]:
        """Lets runners work, and time pass."""
        self.course.now_ms += 50 * DAY_MS
        self.elect()
        while self.running or self.claim():
            self.report()
        runs = self.course.get("grace", lms.KIND_TEST_RUN, page_size=100).items
        return {item.id: item.test_run for item in runs}


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(40, in_every_run=2))
def test_work_that_counts_is_tested_in_the_end_and_gets_the_points_of_its_tests(
    course: Course, seed: int
) -> None:
    story = Story(course, seed)
    weights = {"hand_in": 5, "claim": 7, "report": 4, "fail": 1, "elect": 1, "wait": 2}
    weights |= {"change_tests": 1, "rerun": 0.5, "grade": 1, "release": 1}
    for name in story.random.choices(list(weights), list(weights.values()), k=80):
        getattr(story, name)()
        story.check()
    runs = story.drain()
    for id_ in story.counting():
        run = runs[id_]
        assert run.state == lms.TEST_RUN_STATE_FINISHED or run.report.failure == lms.RUN_FAILURE_TESTS
        if run.state == lms.TEST_RUN_STATE_FINISHED and not run.outdated:
            assert run.earned == 100 * story.passed(story.work[id_][1], story.tests)
    story.rerun()
    story.drain()
    story.check()
    expected = {id_: 100 * story.passed(story.work[id_][1], story.tests) for id_ in story.counting()}
    graded_by_person = {story.work[id_][1] for id_ in story.by_person}
    points, held = story.lab.points(), story.lab.autograder().held_ids
    for id_ in expected.keys() - story.by_person.keys():
        given = [
            each for other, each in story.by_person.items() if story.work[other][0] == story.work[id_][0]
        ]
        replaces = bool(given) and (not story.best or expected[id_] > max(given))
        assert (id_ in held) == (replaces and points.get(id_, -1) < expected[id_])
        if replaces:
            assert id_ not in points or id_ in story.released[story.work[id_][0]]
    for id_ in held:
        del expected[id_]
    for id_ in expected.keys() - points.keys():
        assert story.work[id_][1] in graded_by_person, "only a teammate's grade leaves work to a person"
        del expected[id_]
    assert (expected or held) and (expected | story.by_person).items() <= story.lab.points().items()


@pytest.mark.parametrize("seed", range(20))
def test_nobody_gets_a_second_turn_while_another_waits_for_one(seed: int) -> None:
    random, leader = Random(seed), Leader()
    waiting: list[Waiting] = []
    running: dict[str, Waiting] = {}
    overtaken: dict[str, Counter[str]] = {}
    for ticket in range(300):
        if random.random() < 0.6:
            owner = random.choice(("flood",) * 6 + STUDENTS)
            waiting.append(Waiting(f"S{ticket}", ticket, owner, "default", delayed=False))
        if running and random.random() < 0.4:
            claim = random.choice(list(running))
            waiting.remove(running.pop(claim))
            leader.claims.end(claim)
        ready = {each.owner for each in waiting} - {each.owner for each in running.values()}
        if len(running) < 2 and ready:
            claim, run = leader.claim(waiting)
            assert run.owner in ready
            assert run == [each for each in waiting if each.owner == run.owner][-1]
            running[claim] = run
            overtaken.pop(run.owner, None)
            for other in ready - {run.owner}:
                overtaken.setdefault(other, Counter())[run.owner] += 1
                assert overtaken[other][run.owner] == 1


def test_a_claim_lapses_without_renewal_and_has_a_last_deadline() -> None:
    leader, waiting = Leader(), [Waiting("S1", 1, "ann", "default", delayed=False)]
    claim, _ = leader.claim(waiting)
    with suppress(LmsError):
        while leader.seconds < 2 * EXTRA_SECONDS:
            leader.seconds += LEASE_SECONDS / 3
            leader.claims.renew(claim, b"runner")
            assert leader.claim(waiting) is None
    assert leader.seconds == EXTRA_SECONDS
    for _ in range(2):
        assert (leader.claims.given_up(waiting), bool(leader.claim(waiting))) == ([], True)
        leader.seconds += LEASE_SECONDS
    assert (leader.claims.given_up(waiting), leader.claim(waiting)) == (waiting, None)


def test_the_claim_for_a_command_lasts_for_two_passes() -> None:
    claims, run = RunClaims(lambda: 0.0), Run()
    run.settings.command, run.settings.limits.seconds = "make test", 300
    claims.claim([Waiting("S1", 1, "ann", "default", delayed=False)], b"runner", ["default"], lambda _: run)
    assert claims.renew(run.claim, b"runner").ends_at == 2 * (300 + EXTRA_SECONDS)


def test_a_rerun_uses_all_slots_and_an_environment_is_missed_after_a_silence() -> None:
    leader = Leader()
    waiting = [Waiting(f"S{number}", 1, "A1", "java", delayed=False, in_rerun=True) for number in range(3)]
    assert (leader.claim(waiting), leader.claims.without_runner(waiting)) == (None, [])
    leader.seconds = SILENCE_SECONDS
    assert leader.claims.without_runner(waiting) == ["java"]
    assert len({leader.claim(waiting, "java")[1] for _ in waiting}) == len(waiting)
    assert leader.claims.without_runner(waiting) == []
