"""Whether a command holds up the others: `python -m bench.apply [commands|reads]`.

`commands` applies every registered command in this process, and prints its CPU time and its SQL statements.
The classes have 50 students, 500, and the 5,000 of the largest roster. Arguments grow with the class, and
reach their limits in the largest one. `reads` sends the largest requests to three real nodes, and prints how
long a small read waits beside each.
"""

import argparse
import tempfile
from collections.abc import Iterable, Sequence
from contextlib import closing
from pathlib import Path

from bench.apply.course import CLUSTER, TODAY, Cost, LocalCourse, day_ms
from bench.apply.everyday import send_everyday
from bench.apply.history import Size, begin
from bench.apply.largest import send_largest
from bench.apply.nodes import on_three_nodes
from lms_cluster.classroom.operations import COMMANDS
from protos.command_pb2 import RevokeSecrets
from protos.limits import ROSTER_ROWS_MAX

STUDENTS = (50, 500, ROSTER_ROWS_MAX)
STUDENTS_MIN = 10


def costs_in(size: Size) -> dict[str, Cost]:
    """By the name of the case."""
    with tempfile.TemporaryDirectory() as folder, closing(LocalCourse(Path(folder, "state.db"))) as course:
        begin(course, size)
        send_everyday(course, size)
        course.now_ms = day_ms(TODAY)
        send_largest(course, size)
        course.send(CLUSTER, revoke_secrets=RevokeSecrets(resets_passwords=True))  # it ends all sessions
    return course.costs


def commands_without_case(cases: Iterable[str]) -> list[str]:
    current = {name for name, each in COMMANDS.items() if not each.only_in_old_logs}
    return sorted(current - {name.partition(":")[0] for name in cases})


def print_costs(classes: Sequence[int]) -> None:
    # This run also compiles the statements, which a node does only once.
    if missing := commands_without_case(costs_in(Size(STUDENTS_MIN))):
        raise SystemExit(f"These commands have no case in bench/apply/: {', '.join(missing)}")
    costs = [costs_in(Size(students)) for students in classes]
    print(f"{'':50}" + "".join(f"{students:>10,} students" for students in classes))
    print(f"{'':50}" + f"{'ms':>12}{'SQL':>7}" * len(classes))
    for name in sorted(costs[-1], key=lambda name: costs[-1][name].cpu_ms, reverse=True):
        print(
            f"{name:50}" + "".join(f"{each[name].cpu_ms:>12.1f}{each[name].statements:>7}" for each in costs)
        )


def print_waits(students: int) -> None:
    size = Size(students)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        with closing(LocalCourse(folder / "state.db")) as local:
            begin(local, size)
            send_everyday(local, size)
            local.classroom.write_snapshot(folder / "state.backup")
        with on_three_nodes(folder / "cluster", folder / "state.backup") as course:
            try:
                send_largest(course, size)
            finally:
                print(f"{students:,} students. A read alone waits {course.alone_ms:.1f} ms (median).")
                print(f"{'':50}{'reply, ms':>12}{'longest read':>14}{'x alone':>9}")
                for case, (reply_ms, read_ms) in sorted(course.waits.items(), key=lambda each: -each[1][1]):
                    print(f"{case:50}{reply_ms:>12.0f}{read_ms:>14.0f}{read_ms / course.alone_ms:>9.0f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("part", nargs="?", choices=("commands", "reads"), help="by default both")
    parser.add_argument("--students", type=int, nargs="+", default=STUDENTS, help="`reads` uses the last")
    arguments = parser.parse_args()
    if not all(STUDENTS_MIN <= each <= ROSTER_ROWS_MAX for each in arguments.students):
        parser.error(f"a class has {STUDENTS_MIN} to {ROSTER_ROWS_MAX} students")
    if arguments.part != "reads":
        print_costs(arguments.students)
    if arguments.part != "commands":
        print_waits(arguments.students[-1])


if __name__ == "__main__":
    main()
