"""Draws a run from a seed, and shortens one that fails."""

from collections.abc import Sequence
from random import Random

from tests.lms_cluster.classroom.standing_model.facts import Penalty
from tests.lms_cluster.classroom.standing_model.run import STUDENTS, Fault, Run, Step, new_run, play_drawn
from tests.lms_cluster.classroom.standing_model.steps import KINDS
from tests.lms_cluster.classroom.standing_model.steps.course import (
    Clock,
    LateDays,
    Publish,
    StartTerm,
)
from tests.lms_cluster.classroom.standing_model.steps.dates import SectionDate
from tests.lms_cluster.classroom.standing_model.steps.grading import Give, Release
from tests.lms_cluster.classroom.standing_model.steps.people import Move, Roster
from tests.lms_cluster.classroom.standing_model.steps.teams import SetTeam
from tests.lms_cluster.classroom.standing_model.steps.work import HandIn

TRIES = 20
"""How often a kind of step is drawn again if the classroom has refused it."""
REPLAYS_MAX = 250
NEXT_TERM = (StartTerm, Roster, Clock, Give, LateDays, Give, Release)


def _opening(random: Random) -> list[Step]:
    """Graded late work gets the date of a section, by a move and by a team. That takes too many steps to come
    about by chance."""
    mover, partner, member = random.sample(STUDENTS, 3)
    steps: list[Step] = [Publish("essay", 12, penalty=Penalty(10), late_days=1), Clock(72)]
    for student in (mover, partner):
        steps += [HandIn(student, "essay"), Give(student, "essay", 8, release=random.random() < 0.7)]
    steps += [Move(member, ("Red",)), SectionDate("Red", "essay", random.choice((36, 96)))]
    return steps + random.sample([Move(mover, ("Red",)), SetTeam("essay", (partner, member))], 2)


def play_seed(seed: int, run: Run) -> None:
    """Plays every kind of step by its weight, in a random order, and then a short second term. Raises
    Fault."""
    random = Random(seed)
    play_drawn(LateDays, random, run)
    for step in _opening(random):
        run.play(step)
    run.play(Publish.of_kind("lab", random, run))
    play_drawn(Clock, random, run)
    deck = [kind for kind in KINDS for _ in range(kind.weight)]
    random.shuffle(deck)
    for kind in deck:
        play_drawn(kind, random, run)
    for kind in sorted(KINDS, key=lambda kind: not kind.weight):
        for tries in range(TRIES):
            if kind is StartTerm or run.succeeded.issuperset(kind.commands):
                break
            if tries % 4 == 3:  # All assignments may have closed.
                run.play(Publish.of_kind("essay", random, run))
            play_drawn(kind, random, run)
    run.check(thorough=True)
    for kind in NEXT_TERM:
        play_drawn(kind, random, run)
    run.check(thorough=True)


def fault_of(steps: Sequence[Step], unchecked: int = 0) -> Fault | None:
    """Plays the steps in a new classroom. It is faster to leave the first ones `unchecked`."""
    with new_run() as run:
        try:
            for step in steps[:unchecked]:
                run.play(step, check=False)
            run.catch_up()
            for step in steps[unchecked:]:
                run.play(step)
            run.check(thorough=True)
        except Fault as fault:
            return fault
    return None


def shorten(steps: Sequence[Step], fault: Fault) -> tuple[list[Step], Fault]:
    """Leaves out ever smaller parts, as long as the rest still fails."""
    kept, size, replays = list(steps), max(1, len(steps) // 2), 0
    while size and replays < REPLAYS_MAX:
        before = len(kept)
        for end in range(len(kept), 0, -size):
            fewer = kept[: max(0, end - size)] + kept[end:]
            replays += 1
            if fewer and replays <= REPLAYS_MAX and (found := fault_of(fewer, unchecked=len(fewer) - 1)):
                kept, fault = fewer, found
        if size > 1 or len(kept) == before:
            size //= 2
    return kept, fault


def report(seed: int, steps: Sequence[Step], fault: Fault) -> str:
    steps, fault = shorten(steps, fault)
    listed = "".join(f"    {step},\n" for step in steps)
    return f"Seed {seed} fails. To repeat it:\nfault_of([\n{listed}])\n{fault}"
