"""Records the story with the code of a release. See README.md beside this file."""

import json
import lzma
import sqlite3
import sys
import tempfile
from contextlib import closing
from pathlib import Path

from story import Story

from tests.lms_cluster.course import Course

STEP_MS = 61_000


class Site:
    def __init__(self, course):
        self.course, self.add, self.upload = course, course.add, course.upload

    def now_seconds(self):
        return self.course.now_ms // 1000

    def write(self, author, command, fields):
        self.course.now_ms += STEP_MS
        return self.course.accepted(author, **{command: fields})

    def get(self, reader, **request):
        return self.course.get(reader, **request).items

    def let_tutor_answer(self, story, thread, **options):
        quote = "The essay is due in a week."
        citation = {"material_id": self.course.material(thread, quote), "place": "page 1", "quote": quote}
        answer = {"text": quote, "by_tutor": True, "model": "quotes", "citations": [citation]}
        story.write("", "record_tutor_answer", query_id=thread, answer=answer, **options)


def main(folder: Path) -> None:
    folder.mkdir()
    with tempfile.TemporaryDirectory() as scratch:
        course = Course(Path(scratch) / "classroom.db")
        story = Story(Site(course))
        for part in (
            story.begin,
            story.with_staff,
            story.with_tutor,
            story.with_class,
            story.with_erased_author,
        ):
            part()
        facts = {"now_ms": course.now_ms, "state_hash": course.classroom.state_hash()}
        course.classroom.close()
        with closing(sqlite3.connect(course.path)) as connection:
            (folder / "classroom.db.xz").write_bytes(lzma.compress(connection.serialize()))
    log = "\n".join(entry.data.hex() for entry in course.log)
    (folder / "log.hex.xz").write_bytes(lzma.compress(log.encode()))
    facts |= {"readers": story.readers, "threads": story.kinds}
    (folder / "story.json").write_text(json.dumps(facts, indent=1) + "\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
