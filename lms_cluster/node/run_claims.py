"""Which runner has which test run, and whose turn it is. Only the leader has this, in its memory.

Losing it is harmless: the runs are handed out again, and apply accepts one result for each.
"""

import secrets
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from lms_cluster.classroom.autograding.queue import Waiting
from lms_cluster.classroom.autograding.results import TRIES
from lms_cluster.errors import lms_error
from protos.runner_pb2 import Run

LEASE_SECONDS = 15
EXTRA_SECONDS = 120
"""A claim ends so long after the run's time limit, even if it is renewed."""
CLAIMS_PER_RUNNER_MAX = 256
SILENCE_SECONDS = 30.0
"""An environment has no runner if none has called for this long."""
EXERCISE_PASSES = 5
"""An exercise runs once for each visibility, and can repeat its build."""


@dataclass(slots=True)
class Claim:
    waiting: Waiting
    runner: bytes
    """The digest of the runner's token."""
    run: Run
    lapses_at: float
    ends_at: float
    environments: Collection[str]
    """A runner whose slots are busy only renews claims, which shows that it is there for all of these."""


class RunClaims:
    def __init__(self, clock: Callable[[], float]) -> None:
        """`clock` is monotonic, in seconds."""
        self._clock = clock
        self._started_at = clock()
        self._claims: dict[str, Claim] = {}
        self._turns: dict[str, None] = {}
        """The owners of runs, the next one first."""
        self._lapses: Counter[tuple[str, int]] = Counter()
        """By id and ticket."""
        self._heard_at: dict[str, float] = {}
        """When a runner with each environment has last called."""

    def claim(
        self,
        waiting: Sequence[Waiting],
        runner: bytes,
        environments: Collection[str],
        describe: Callable[[Waiting], Run],
    ) -> Run | None:
        """Claims the next run. Owners take turns. A person has one run at a time, so that their slow programs
        leave the other slots free, and their newest first, because it is the one that counts."""
        now = self._clock()
        self._update(waiting)
        self._heard_at |= dict.fromkeys(environments, now)
        if sum(claim.runner == runner for claim in self._claims.values()) >= CLAIMS_PER_RUNNER_MAX:
            return None
        taken = {_key(claim.waiting) for claim in self._claims.values()}
        busy = {claim.waiting.owner for claim in self._claims.values() if not claim.waiting.in_rerun}
        ready = (each for each in waiting if not each.awaits_check)
        offered = (each for each in ready if each.environment in environments and _key(each) not in taken)
        free = {each.owner: each for each in offered if self._lapses[_key(each)] < TRIES}
        owner = next((owner for owner in self._turns if owner in free and owner not in busy), None)
        if owner is None:
            return None
        run = describe(free[owner])
        run.claim, run.lease_seconds = secrets.token_hex(16), LEASE_SECONDS
        # A runner may repeat a command with the files that it has left out.
        passes = EXERCISE_PASSES if free[owner].is_exercise else 2 if run.settings.command else 1
        ends_at = now + passes * (run.settings.limits.seconds + EXTRA_SECONDS)
        self._claims[run.claim] = Claim(free[owner], runner, run, now + LEASE_SECONDS, ends_at, environments)
        self._turns[owner] = self._turns.pop(owner)
        return run

    def renew(self, claim_id: str, runner: bytes) -> Claim:
        """Raises LmsError CLAIM_LOST."""
        claim, now = self._claims.get(claim_id), self._clock()
        if claim is None or claim.runner != runner or claim.lapses_at <= now:
            raise lms_error("CLAIM_LOST")
        claim.lapses_at = min(now + LEASE_SECONDS, claim.ends_at)
        self._heard_at |= dict.fromkeys(claim.environments, now)
        return claim

    def end(self, claim_id: str) -> None:
        self._claims.pop(claim_id, None)

    def given_up(self, waiting: Sequence[Waiting]) -> list[Waiting]:
        """The runs that were interrupted too often. They may be what ends their runners."""
        self._update(waiting)
        return [each for each in waiting if self._lapses[_key(each)] >= TRIES]

    def without_runner(self, waiting: Sequence[Waiting]) -> list[str]:
        """The environments that have no runner, and runs of which that was not reported yet."""
        silent_since = self._clock() - SILENCE_SECONDS
        self._heard_at = {name: time for name, time in self._heard_at.items() if time > silent_since}
        unmet = {each.environment for each in waiting if not each.delayed} - self._heard_at.keys()
        return sorted(unmet) if self._started_at <= silent_since else []

    def _update(self, waiting: Sequence[Waiting]) -> None:
        """Ends lapsed claims, and forgets what no longer waits."""
        now = self._clock()
        for claim_id, claim in list(self._claims.items()):
            if claim.lapses_at <= now:
                self._lapses[_key(claim.waiting)] += 1
                del self._claims[claim_id]
        if self._lapses:
            self._lapses &= Counter(dict.fromkeys(map(_key, waiting), TRIES))
        owners = dict.fromkeys(each.owner for each in waiting)
        self._turns = {owner: None for owner in self._turns if owner in owners} | owners


def _key(waiting: Waiting) -> tuple[str, int]:
    return waiting.id, waiting.ticket
