"""The results of a scene, and the targets for them."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from statistics import median

from bench.cluster import percentile
from bench.lecture.hall import Work
from bench.lecture.least import least_waits
from bench.lecture.students import Scripts, Waits

TIMES_LEAST = 1.5
TIMES_ALONE = 10.0


@dataclass(frozen=True, slots=True)
class Row:
    """The waits for one step, in seconds."""

    step: str
    count: int
    median: float
    p95: float
    longest: float
    least_median: float
    least_p95: float
    alone: float
    """The median."""

    @property
    def is_forced(self) -> bool:
        """Whether Telegram's limits force so much that they decide the target."""
        return TIMES_LEAST * self.least_p95 > TIMES_ALONE * self.alone

    @property
    def ratio(self) -> float:
        return self.p95 / (self.least_p95 if self.is_forced else self.alone)

    @property
    def holds(self) -> bool:
        return self.ratio <= (TIMES_LEAST if self.is_forced else TIMES_ALONE)


@dataclass(slots=True)
class Result:
    students: int
    needed: int
    """The number of messages without which the scene cannot happen."""
    work: Work
    rows: list[Row]
    notes: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)

    @property
    def cpu_ms(self) -> float:
        """Of the bot and the nodes, for each student."""
        return 1000 * (self.work.cpu_seconds["bot"] + self.work.cpu_seconds["nodes"]) / self.students

    def check(self, what: str, found: int, expected: int) -> None:
        (self.notes if found == expected else self.faults).append(f"{what}: {found} of {expected}")

    def aim(self, what: str, found: float, limit: float) -> None:
        self.notes.append(target(what, found, limit))


def target(what: str, found: float, limit: float) -> str:
    return f"{what}: {found:.2f} (at most {limit:g}): {'holds' if found <= limit else 'MISSED'}"


def rows_of(scripts: Scripts, waits: Waits, alone: Waits) -> list[Row]:
    least = least_waits(scripts)
    return [
        Row(
            step,
            len(waits[step]),
            *_summary(waits[step]),
            max(waits[step]),
            *_summary(least[step]),
            median(lone),
        )
        for step, lone in alone.items()
        if step in least
    ]


def steps_in(*parts: Scripts) -> int:
    return sum(len(steps) for scripts in parts for steps in scripts.values())


def _summary(waits: Sequence[float]) -> tuple[float, float]:
    return median(waits), percentile(waits, 95)


def _show_waits(result: Result) -> None:
    print(f"  {'seconds':<28}{'count':>6}{'median':>8}{'95 %':>8}{'longest':>8}{'alone':>8}")
    for row in result.rows:
        figures = "".join(f"{each:>8.2f}" for each in (row.median, row.p95, row.longest))
        print(f"  {row.step:<28}{row.count:>6}{figures}{row.alone:>8.3f}")


def _show_waits_and_least(result: Result) -> None:
    print(f"  {'seconds':<28}{'count':>6}{'median':>8}{'95 %':>8}{'least':>8}{'95 %':>8}{'alone':>8}  target")
    for row in result.rows:
        figures = (row.median, row.p95, row.least_median, row.least_p95)
        limit = f"least (at most {TIMES_LEAST:g})" if row.is_forced else f"alone (at most {TIMES_ALONE:g})"
        print(
            f"  {row.step:<28}{row.count:>6}{''.join(f'{each:>8.2f}' for each in figures)}{row.alone:>8.3f}"
            f"  {row.ratio:.2f} times {limit}: {'holds' if row.holds else 'MISSED'}"
        )


def show(result: Result, *, is_rate_limited: bool) -> None:
    (_show_waits_and_least if is_rate_limited else _show_waits)(result)
    work, students = result.work, result.students
    calls = ", ".join(f"{method} {count / students:.2f}" for method, count in work.calls.most_common())
    cpu = ", ".join(f"{name} {1000 * seconds / students:.0f}" for name, seconds in work.cpu_seconds.items())
    print(
        f"  messages for each student: {work.messages / students:.2f}, needed {result.needed / students:.2f}"
    )
    print(f"  calls for each student: {calls}; refused as too fast: {work.too_fast} in all")
    print(f"  reads of the nodes for each student: {work.reads / students:.2f}")
    print(f"  CPU ms for each student: {cpu}")
    for line in (*result.notes, *(f"FAULT: {fault}" for fault in result.faults)):
        print(f"  {line}", flush=True)
