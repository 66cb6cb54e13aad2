"""How often an earlier thread is among the three suggestions: `python -m bench.duplicates FILE...`.

Each line of a file is a thread, {"id": 7, "text": "..."}, or a new question that repeats some of them,
{"text": "...", "duplicate_of": [7]}. The node's search and the tutor's model run in this process.
"""

import argparse
import json
from collections import Counter
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import tutor
from bench.apply.course import LocalCourse
from bench.apply.history import sign_in
from bench.threads import add_people, add_thread
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.meaning import Meaning
from lms_cluster.classroom.questions.visibility import CLASSMATE
from lms_cluster.classroom.threads.suggestions import SUGGESTIONS, compared_questions, similar_threads
from protos import lms_pb2 as lms
from tutor.cancellation import Stop
from tutor.index import Index
from tutor.service.loading import load_index
from tutor.similar_questions import find_related


def measure(path: Path, index: Index) -> str:
    rows = [json.loads(line) for line in path.read_text("utf-8").splitlines()]
    threads = dict(enumerate((row for row in rows if "id" in row), start=1))
    asked, hits = [row for row in rows if "duplicate_of" in row], Counter[str]()
    with TemporaryDirectory() as folder, closing(LocalCourse(Path(folder) / "classroom.db")) as course:
        add_people(course)
        with course.writing():
            for number, row in threads.items():
                add_thread(number, row["text"])
        sign_in(course, "staff")
        with course.classroom.reading():
            for row in asked:
                search = Search(CLASSMATE, True, 0, filter=lms.Filter(words=row["text"]))
                compared = compared_questions(search)
                known = list(compared.values())
                related = tuple(known[at] for at in find_related(index, row["text"], known, Stop()))
                suggested = similar_threads(replace(search, meaning=Meaning(questions=related)))
                for name, numbers in (("suggestions", suggested), ("BM25", list(compared)[:SUGGESTIONS])):
                    hits[name] += any(threads[number]["id"] in row["duplicate_of"] for number in numbers)
    shares = ", ".join(f"{name} {count / len(asked):.2f}" for name, count in hits.items())
    return f"{path.stem}: {len(asked)} questions, {len(threads)} threads: {shares}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", type=Path, nargs="+")
    files = parser.parse_args().files
    index = load_index(Path(tutor.__file__).with_name("weights"))
    for path in files:
        print(measure(path, index), flush=True)


if __name__ == "__main__":
    main()
