"""Every student's standing follows from the facts, whichever commands have led to them."""

from random import Random

import pytest

from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model import bystanders
from tests.lms_cluster.classroom.standing_model.checks import differences
from tests.lms_cluster.classroom.standing_model.facts import HOUR, Penalty, Task
from tests.lms_cluster.classroom.standing_model.orders import Plan
from tests.lms_cluster.classroom.standing_model.run import Fault, new_run
from tests.lms_cluster.classroom.standing_model.search import fault_of, play_seed, report
from tests.lms_cluster.classroom.standing_model.steps import TOUCHING
from tests.lms_cluster.classroom.standing_model.steps.course import Clock, ExtraDays, LateDays, Publish
from tests.lms_cluster.classroom.standing_model.steps.dates import Extend, SectionDate
from tests.lms_cluster.classroom.standing_model.steps.grading import Give
from tests.lms_cluster.classroom.standing_model.steps.people import Move
from tests.lms_cluster.classroom.standing_model.steps.work import HandIn
from tests.lms_cluster.course import at
from tests.seeds import seeds

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(30))
def test_standings_previews_and_notifications_are_right_after_every_step(seed: int) -> None:
    with new_run() as run:
        try:
            play_seed(seed, run)
        except Fault as fault:
            pytest.fail(report(seed, run.played, fault), pytrace=False)
    assert TOUCHING - run.succeeded == set(), "These commands never succeeded."


def test_a_released_score_follows_late_days_extensions_and_the_dates_of_sections() -> None:
    """One seed does not always draw these for the same work."""
    start = Publish("essay", 12, penalty=Penalty(10)), Move("ann", ("Red",)), Clock(156)
    graded = HandIn("ann", "essay"), Give("ann", "essay", 8, release=True)
    causes = LateDays(1), ExtraDays("ann", 1), SectionDate("Red", "essay", 36), Extend("ann", "essay", 60)
    assert fault_of([*start, *graded, *causes], unchecked=len(start)) is None


@pytest.mark.parametrize("seed", seeds(20))
def test_the_same_facts_give_the_same_standing_in_any_order(seed: int) -> None:
    plan = Plan(Random(seed))
    orders, standings = (plan.order(), plan.order()), []
    for steps in orders:
        with new_run() as run:
            for step in steps:
                run.play(step, check=False)
            assert run.played == steps
            run.look(thorough=True)
            standings.append(run.shown.lines)
    found = list(differences(standings[0], standings[1], ("in the first order", "in the second")))
    assert not found, "\n".join([*found, *map(str, orders)])


def test_every_other_command_is_known_and_changes_no_standing() -> None:
    """A new command needs a step in `steps/` if it can touch a standing, or else an example in
    `bystanders`."""
    with new_run() as run:
        late_work = Clock(60), HandIn("ann", "essay"), HandIn("bob", "essay")
        for step in (LateDays(1), Publish("essay", 12, penalty=Penalty(10)), *late_work):
            run.play(step, check=False)
        now = run.facts.now
        lab = {"title": "lab", "points": 10, "opens": at(now + HOUR), "due": at(now + 12 * HOUR)}
        run.term.tasks["lab"] = Task(
            "lab", now + 12 * HOUR, id=run.post("grace", create_assignment=lab).item.id
        )
        run.play(Give("ann", "essay", 8, release=True))
        grades, classified = run.course.get("grace", lms.KIND_GRADE).items, set(bystanders.WITHOUT_EXAMPLE)
        for author, name, fields in bystanders.examples(run):
            assert not run.course.accepted(author, None, **{name: fields}).score_changes.ByteSize()
            classified.add(name)
        run.check(thorough=True)
        assert run.course.get("grace", lms.KIND_GRADE).items == grades
    assert classified & TOUCHING == set()
    assert classified | TOUCHING == COMMANDS.keys()
