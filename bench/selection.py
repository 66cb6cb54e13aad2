"""What a selection of students costs a node: `python -m bench.selection CHECKOUT`.

CHECKOUT has 0.8.0 or later. It writes a class with a course total, of which this checkout opens a copy. The
two take turns to read selections with all their rows.
"""

import argparse
import gc
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median
from typing import Any

from bench.apply.course import LocalCourse
from bench.large_class import Size, write_class
from lms_cluster.__main__ import GARBAGE_OBJECTS
from lms_cluster.api.auth import digest
from lms_cluster.classroom import queries
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.times import HOUR_MS
from protos import lms_pb2 as lms
from protos.limits import PAGE_SIZE_MAX

SIZE = Size(500, 40, 0)
TURNS, REPEATS = 5, 3
SELECTIONS: dict[str, dict[str, Any]] = {
    "falling behind": {"behind": {}},
    "everybody, by total": {"sort_by": "total"},
    "any late or missing work": {"states": [lms.CELL_STATE_LATE, lms.CELL_STATE_MISSING]},
    "any draft": {"states": [lms.CELL_STATE_DRAFT]},
    "a score and a total": {"assignment_id": "A15", "score": {"below": 600}, "total": {"below": 7_000}},
}


def prepare(path: Path) -> None:
    write_class(path, SIZE)
    with closing(LocalCourse(path)) as course:
        everything = [f"A{number + 1}" for number in range(SIZE.assignments)]
        group = lms.GradeGroup(name="All", weight=100, assignment_ids=everything)
        course.send("grace", None, set_grade_weights={"groups": [group]})


def cpu_ms(course: LocalCourse, **fields: Any) -> float:
    """Reads all pages of the GetRequest with these fields."""
    request, start = lms.GetRequest(page_size=PAGE_SIZE_MAX, **fields), time.thread_time()
    while True:
        with course.classroom.reading():
            response = queries.get(request, principal_of(digest("grace")), int(1000 * time.time()) + HOUR_MS)
        response.SerializeToString()
        request.page_token = response.next_page_token
        if not request.page_token:
            return 1000 * (time.thread_time() - start)


def measure(path: Path) -> dict[str, list[float]]:
    if not path.exists():
        prepare(path)
    # A node collects garbage in this way.
    gc.set_threshold(GARBAGE_OBJECTS)
    gc.freeze()
    with closing(LocalCourse(path)) as course:
        return {
            name: [
                cpu_ms(course, kind=lms.KIND_STUDENT_LIST, filter={"selection": selection})
                for _ in range(REPEATS)
            ]
            for name, selection in SELECTIONS.items()
        }


def compare(released: Path, folder: Path) -> None:
    figures: dict[tuple[Path, str], list[float]] = {}
    original, copy = folder / "released.db", folder / "upgraded.db"
    for checkout, path in TURNS * [(released, original), (Path(__file__).parents[1], copy)]:
        command = [sys.executable, "-P", __file__, str(checkout), "--measure", str(path)]
        output = subprocess.check_output(command, env={**os.environ, "PYTHONPATH": str(checkout)})
        for name, times in json.loads(output).items():
            figures.setdefault((path, name), []).extend(times)
        if not copy.exists():
            shutil.copy(original, copy)
    for name in SELECTIONS:
        before, now = median(figures[original, name]), median(figures[copy, name])
        print(f"{name:28}{now:6.0f} ms of CPU time, {now / before:.2f} times that of {released}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keeps the class for the next run")
    parser.add_argument("--measure", type=Path, help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.measure:
        print(json.dumps(measure(given.measure)))
        return
    with tempfile.TemporaryDirectory() as folder:
        compare(given.checkout.resolve(), given.keep or Path(folder))


if __name__ == "__main__":
    main()
