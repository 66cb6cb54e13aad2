"""The search among few and many materials: `python -m bench.search [--materials 30 300] [--alone]`.

It measures the CPU time of a student's search in a node, without the network. Each material has 40 pages of
about 100 words. Unless it has materials `--alone`, the course also has 12 assignments with a sheet,
30 announcements and 100 threads. It fails if many materials cost more than twice as much as few.
"""

import argparse
import sys
import time
from collections import Counter
from contextlib import ExitStack, closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from bench import threads
from bench.apply.course import LocalCourse
from bench.apply.history import prose
from lms_cluster.api.auth import digest
from lms_cluster.classroom import queries
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.times import timestamp
from protos import command_pb2 as log
from protos import lms_pb2 as lms
from storage.state.search import keywords

PAGES = 40
PAGE_CHARACTERS = 700
HITS = 16
RATIO_MAX = 2


def pages(count: int, seed: int) -> list[log.Section]:
    texts = (prose(PAGE_CHARACTERS, 1_000 * seed + page) for page in range(count))
    return [
        log.Section(place=f"page {page}", heading=" ".join(text.split()[:3]), text=text)
        for page, text in enumerate(texts, 1)
    ]


def fill(course: LocalCourse, materials: int, *, is_alone: bool) -> None:
    threads.fill(course, 0 if is_alone else 100)
    file = course.upload("staff", "slides.pdf", b"Slides")
    for number in range(1, materials + 1):
        new = lms.NewMaterial(title=f"Lecture {number}: {prose(20, number).strip()}", file=file)
        material = log.PublishMaterial(material=new, sections=pages(PAGES, number))
        course.send("staff", None, publish_material=material)
    if is_alone:
        return
    for number in range(12):
        sheet = course.upload("staff", f"sheet{number}.pdf", b"Sheet")
        task = lms.NewAssignment(title=f"Sheet {number}", instructions=prose(1_000, number), files=[sheet])
        task.due.CopyFrom(timestamp(course.now_ms + 3_600_000))
        course.send("staff", None, create_assignment=task)
        read = log.IndexSheet(sha256=sheet.sha256, name=sheet.name, extraction=1, sections=pages(4, number))
        course.send("", None, index_sheet=read)
    for number in range(30):
        course.send("staff", None, announce=lms.NewAnnouncement(text=prose(300, number)))


def searches() -> dict[str, str]:
    words = [word for word, _ in Counter(keywords(prose(100_000, 0))).most_common()]
    return {
        "commonest word": words[0],
        "frequent word": words[30],
        "two words": f"{words[20]} {words[40]}",
        "rare word": words[-1],
        "unfinished word": max(words[100:200], key=len)[:-2],
        "title": "Lecture 12",
        "no match": "quorum",
    }


def measure(course: LocalCourse, words: str) -> tuple[float, int]:
    """The milliseconds for the first page, and the number of all hits."""
    request = lms.GetRequest(
        kind=lms.KIND_SEARCH_HIT, page_size=HITS, filter=lms.Filter(words=words), window=lms.Window()
    )
    start = time.thread_time()
    with course.classroom.reading():
        response = queries.get(request, principal_of(digest("student0")), course.now_ms)
    return 1000 * (time.thread_time() - start), response.total


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--materials", type=int, nargs=2, default=(30, 300))
    parser.add_argument("--alone", action="store_true")
    parser.add_argument("--repeats", type=int, default=15)
    options = parser.parse_args()
    with ExitStack() as stack:
        courses, ratios = [], []
        for count in options.materials:
            folder = Path(stack.enter_context(TemporaryDirectory()))
            courses.append(stack.enter_context(closing(LocalCourse(folder / "classroom.db"))))
            fill(courses[-1], count, is_alone=options.alone)
        for name, words in searches().items():
            # In turns, so that the load of the machine affects both alike.
            rounds = [[measure(course, words) for course in courses] for _ in range(options.repeats)]
            few, many = ((median(ms for ms, _ in runs), runs[0][1]) for runs in zip(*rounds, strict=True))
            ratios.append(many[0] / few[0])
            columns = "".join(f"{ms:7.1f} ms,{hits:6} hits" for ms, hits in (few, many))
            print(f"{name:20}{columns}{ratios[-1]:6.1f} times")
    if max(ratios) > RATIO_MAX:
        sys.exit(f"Many materials cost more than {RATIO_MAX} times as much as few.")


if __name__ == "__main__":
    main()
