"""Two courses differ only in who wrote under a pseudonym, and who reported a post. Nothing that the others
read may differ: no list, order, count, search, event, cursor, mail, file name, export or audit record."""

import re
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path
from random import Random
from typing import Any

import pytest

from lms_cluster.classroom.chats.recipients import Recipient
from lms_cluster.classroom.mail.notifications import unseen_events
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.threads.conftest import Forum
from tests.lms_cluster.course import Course, token
from tests.seeds import seeds

OTHERS = ("cem", "grace", "root")
THREADS = 6
"""In those with an even number, Ann and Bob write under their names."""


def play(course: Course, random: Random, disguise: dict[str, str]) -> Iterator[object]:
    """Yields the responses to the others."""
    course.add("cem", lms.ROLE_STUDENT)
    for step in range(150):
        course.now_ms += 1_000
        number = step + 1 if step < THREADS else random.randint(1, THREADS)
        named, who = (
            number % 2 == 0,
            random.choice(["ann", "bob", "cem", "grace"][: 3 if step < THREADS else 4]),
        )
        post = {"thread_id": f"Q{number}", "post": random.randrange(3)}
        writes: dict[str, dict[str, Any]] = {
            "reply_in_thread": {"thread_id": f"Q{number}"},
            "edit_post": {**post, "text": f"quorum {step}"},
            "mark_thread": {"thread_id": f"Q{number}", "follow": random.random() < 0.8},
            "report_post": post,
            "moderate_thread": {
                **post,
                "action": random.randint(1, 9),
                "merge_into": f"Q{step % THREADS + 1}",
            },
            "start_thread": {
                "audience": lms.THREAD_AUDIENCE_STAFF if number == 1 else lms.THREAD_AUDIENCE_CLASS
            },
        }
        name = "start_thread" if step < THREADS else random.choice(["reply_in_thread", *list(writes)[:-1]])
        who = "grace" if name == "moderate_thread" else who if named else disguise.get(who, who)
        if name in ("start_thread", "reply_in_thread"):
            file = course.upload(who, bytes([step]), f"{who}.png")
            writes[name] |= {"text": f"quorum {step}, says Ann", "named": named, "files": [file]}
        outcome = course.outcome(who, None, **{name: writes[name]})
        if who in OTHERS:
            yield outcome


def read(course: Course, reader: str) -> Iterator[object]:
    requests: list[tuple[int, dict[str, Any]]] = [(kind, {}) for kind in COLLECTIONS]
    filters = [
        *({"threads": each} for each in lms.ThreadSelection.values()),
        {"words": "quorum"},
        {"words": "ann"},
    ]
    requests += [(lms.KIND_THREAD, {"filter": each}) for each in filters]
    requests += [(lms.KIND_SEARCH_HIT, {"filter": {"words": words}}) for words in ("quorum", "ann")]
    requests += [(lms.KIND_THREAD, {"id": f"Q{number + 1}"}) for number in range(THREADS)]
    requests += [(kind, {"filter": {"person": "ann"}}) for kind in (lms.KIND_AUDIT, lms.KIND_ERASURE)]
    for kind, request in requests:
        with suppress(LmsError):
            yield course.get(reader, kind, **request)
    yield course.events(reader)
    with course.classroom.reading():
        principal = principal_of(token(reader))
        yield own_data(principal, course.now_ms)
        yield [(event.kind, event.item_id) for event in unseen_events(principal, Recipient(), 0)]


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20))
def test_nothing_that_others_read_depends_on_who_is_anonymous(tmp_path: Path, seed: int) -> None:
    seen, own = [], []
    for name, disguise in (("first", {}), ("second", {"ann": "bob", "bob": "ann"})):
        (tmp_path / name).mkdir()
        course = Course(tmp_path / name / "classroom.db")
        with closing(course.classroom):
            responses = list(play(course, Random(seed), disguise))
            seen.append([*responses, *(each for reader in OTHERS for each in read(course, reader))])
            own.append(list(read(course, "ann")))
    for first, second in zip(*seen, strict=True):
        assert first == second
    assert own[0] != own[1]


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20))
def test_an_erasure_leaves_no_pseudonym_and_no_label(tmp_path: Path, seed: int) -> None:
    def own_posts(who: str) -> list[lms.ThreadPost]:
        threads = (course.one(who, lms.KIND_THREAD, id_).thread for id_ in course.ids(who, lms.KIND_THREAD))
        return [post for thread in threads for post in thread.posts if post.own]

    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        list(play(course, Random(seed), {}))
        pseudonyms = set()
        for who in ("ann", "bob"):
            posts = own_posts(who)
            pseudonyms |= {post.author for post in posts if post.anonymous}
            erase(course, who)
        assert pseudonyms
        for reader in ("cem", "grace"):
            responses = (each for each in read(course, reader) if isinstance(each, lms.GetResponse))
            seen = str([item.thread for each in responses for item in each.items])
            assert [each for each in ("erased", "Erased", *pseudonyms) if each in seen] == []
            assert course.ids(reader, lms.KIND_THREAD, filter={"words": "erased"}) == []


def discuss(forum: Forum, random: Random) -> None:
    """Ann asks in every other thread. Nothing is left with the staff, so she can delete all her posts."""
    course = forum.course
    course.add("cem", lms.ROLE_STUDENT)
    for who in ("ann", "bob") * (THREADS // 2):
        forum.start(who, files=[course.upload(who, random.randbytes(9))])
    for step in range(random.choice([15, 60, 120])):
        id_, who = f"Q{random.randint(1, THREADS)}", random.choice(["ann", "bob", "cem", "grace"])
        post, text = {"thread_id": id_, "post": random.randrange(3)}, f"quorum {step}"
        action = random.choice([*["ENDORSE"] * 4, "UNENDORSE", "PIN", "CLOSE", "REOPEN", "MERGE"])
        forum.refusal(
            who, "reply_in_thread", thread_id=id_, text=text, files=[course.upload(who, bytes([step]))]
        )
        match random.randrange(5):
            case 0:
                forum.refusal(who, "edit_post", **post, text=f"{text}?")
            case 1:
                course.outcome("grace", None, reword_question={"query_id": id_, "text": f"What is {text}?"})
            case 2 if forum.read(who, id_).own_name:
                forum.refusal(who, "mark_thread", thread_id=id_, follow=True)
            case _:
                forum.refusal(
                    "grace", "moderate_thread", **post, action=f"MODERATION_{action}", merge_into="Q2"
                )


def about_threads(course: Course, reader: str) -> Iterator[object]:
    for each in read(course, reader):
        if isinstance(each, lms.GetResponse):
            yield from [
                item for item in each.items if item.HasField("forum") or re.search(r'"Q\d', str(item))
            ]
    yield [event for event in course.events(reader) if "THREAD" in lms.EventKind.Name(event.kind)]


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(30))
def test_threads_look_the_same_whether_their_writer_was_erased_or_deleted_the_posts(
    tmp_path: Path, seed: int
) -> None:
    """Somebody is erased in both courses, so a reader who knows of the erasure learns nothing."""
    seen = []
    for erased in ("ann", "dora"):
        (tmp_path / erased).mkdir()
        course = Course(tmp_path / erased / "classroom.db")
        with closing(course.classroom):
            course.add("dora", lms.ROLE_STUDENT)
            discuss(Forum(course), Random(seed))
            before = list(about_threads(course, "cem"))
            for number in range(THREADS if erased != "ann" else 0):
                course.outcome("ann", None, delete_posts={"thread_id": f"Q{number + 1}"})
            after_deletion = list(about_threads(course, "cem"))
            erase(course, erased)
            assert list(about_threads(course, "cem")) != before
            assert erased == "ann" or list(about_threads(course, "cem")) == after_deletion
            seen.append([each for reader in ("bob", *OTHERS) for each in about_threads(course, reader)])
    for first, second in zip(*seen, strict=True):
        assert first == second
        assert "[erased]" not in str(first)
