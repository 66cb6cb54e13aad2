"""Lists and searches among few and many threads: `python -m bench.threads [--threads 500 5000]`.

It measures a node's CPU time for one read, without the network. Each thread has three replies, except the
newest twenty. One in five is for the staff, and one in ten has an endorsed answer.
"""

import argparse
import time
from collections import Counter
from contextlib import closing
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from bench.apply.course import LocalCourse
from bench.apply.history import prose, sign_in
from lms_cluster.api.auth import digest
from lms_cluster.classroom import queries
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.questions.posts import create_thread
from protos import lms_pb2 as lms
from storage.state.models.people import User
from storage.state.models.threads import Post, PostKind, ShownAs
from storage.state.search import keywords, store_known_answer

STUDENTS = 200
PAGE = 20
READERS = ("student0", "staff")


def add_people(course: LocalCourse) -> None:
    roles = {"staff": lms.ROLE_INSTRUCTOR} | {f"student{each}": lms.ROLE_STUDENT for each in range(STUDENTS)}
    with course.writing():
        for name, role in roles.items():
            User.create(username=name, display_name=name, role=role, password_hash="", created_ms=0)


def add_thread(number: int, text: str, *, for_class: bool = True, answered: bool = False) -> None:
    """The next command adds it to the index."""
    audience = lms.THREAD_AUDIENCE_CLASS if for_class else lms.THREAD_AUDIENCE_STAFF
    create_thread(
        f"student{number % STUDENTS}", text, number, number=number, audience=audience, answered=answered
    )


def fill(course: LocalCourse, count: int) -> None:
    add_people(course)
    with course.writing():
        for number in range(1, count + 1):
            question, answer, *replies = (prose(200, 4 * number + each) for each in range(4))
            for_class, answered = number % 5 > 0, number <= count - PAGE
            add_thread(number, question, for_class=for_class, answered=answered)
            if not answered:
                continue
            reply = partial(Post.create, thread=number, posted_ms=number)
            for place, text in enumerate(replies):
                author = f"student{(7 * number + place if for_class else number) % STUDENTS}"
                reply(
                    number=1 + place,
                    kind=PostKind.STUDENT,
                    author=author,
                    shown_as=ShownAs.PSEUDONYM,
                    text=text,
                )
            reply(number=3, kind=PostKind.STAFF, author="staff", shown_as=ShownAs.NAME, text=answer)
            if number % 10 == 1:
                store_known_answer(number, question, answer, 3, True, number)
    for reader in READERS:
        sign_in(course, reader)


def requests() -> dict[str, lms.GetRequest]:
    words = [word for word, _ in Counter(keywords(prose(100_000, 0))).most_common()]
    filters: dict[str, Any] = {
        "list": {},
        "unanswered": {"threads": lms.THREAD_SELECTION_UNANSWERED},
        "unread": {"threads": lms.THREAD_SELECTION_UNREAD},
        "search, frequent word": {"words": words[0]},
        "search, two words": {"words": f"{words[20]} {words[40]}"},
        "search, rare word": {"words": words[-1]},
        "search, no match": {"words": "quorum"},
        "similar, by words": {"words": prose(100, 1), "similar": True},
    }
    lists = {
        name: lms.GetRequest(kind=lms.KIND_THREAD, page_size=PAGE, filter=each)
        for name, each in filters.items()
    }
    return lists | {"counts": lms.GetRequest(kind=lms.KIND_FORUM)}


def measure(count: int, repeats: int) -> dict[str, tuple[float, int]]:
    """The median in milliseconds and the number of items, for each read."""
    results = {}
    with TemporaryDirectory() as folder, closing(LocalCourse(Path(folder) / "classroom.db")) as course:
        fill(course, count)
        for name, request in requests().items():
            for reader in READERS:
                times = []
                for _ in range(repeats):
                    start = time.thread_time()
                    with course.classroom.reading():
                        response = queries.get(request, principal_of(digest(reader)), course.now_ms)
                    times.append(1000 * (time.thread_time() - start))
                results[f"{name} ({reader.rstrip('0')})"] = median(times), len(response.items)
    return results


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--threads", type=int, nargs=2, default=(500, 5_000))
    parser.add_argument("--repeats", type=int, default=31)
    options = parser.parse_args()
    few, many = (measure(count, options.repeats) for count in options.threads)
    for name in few:
        columns = "".join(f"{ms:7.1f} ms,{items:3} items" for ms, items in (few[name], many[name]))
        print(f"{name:32}{columns}{many[name][0] / few[name][0]:6.1f} times")


if __name__ == "__main__":
    main()
