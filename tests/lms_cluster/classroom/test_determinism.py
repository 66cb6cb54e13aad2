"""The same log gives the same state and the same answers, however it is cut into batches."""

import hashlib
import tempfile
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from google.protobuf.descriptor import Descriptor, FieldDescriptor
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from protos.command_pb2 import Command
from protos.lms_pb2 import File, Kind, NewAssignment, NewQuiz, QuizQuestion
from raft import Entry, EntryKind
from tests.lms_cluster.course import HASH, PEOPLE, START_MS, TUTOR, Course, at, token
from tests.storage.copies import opened_copy

pytestmark = pytest.mark.slow

CONTENT = b"an essay"
SHA256 = hashlib.sha256(CONTENT)
FILE = File(sha256=SHA256.hexdigest(), name="essay.txt", media_type="text/plain")

words = st.sampled_from(["Raft", "Why odd?"]) | st.text(max_size=12)
small = st.integers(0, 4)
people = st.sampled_from([*sorted(PEOPLE), "carol", "dan"])
moments = small.map(lambda seconds: at(START_MS + 1_000 * seconds))


NAMED = {
    "username": people,
    "new_username": people,
    "student": people,
    "password_hash": st.sampled_from([HASH, HASH + "x"]),
    "token_sha256": people.map(token),
    "code_sha256": people.map(lambda name: token(f"link of {name}")),
    "link_code_sha256": people.map(lambda name: token(f"link of {name}")),
}
"""Values for the fields with these names."""
IDS = {
    f"{Kind.Name(kind).removeprefix('KIND_').lower()}_id": st.integers(1, 2).map(collection.ids.id)
    for kind, collection in COLLECTIONS.items()
    if collection.ids
}


def values(field: FieldDescriptor) -> st.SearchStrategy[Any]:
    """Mostly plausible ones, so that many commands are accepted."""
    if field.message_type:
        return messages(field.message_type)
    by_type = {field.TYPE_STRING: words, field.TYPE_BYTES: st.just(CONTENT), field.TYPE_BOOL: st.booleans()}
    return {**NAMED, **IDS}.get(field.name.removesuffix("s"), by_type.get(field.type, small))


@cache
def messages(message: Descriptor) -> st.SearchStrategy[Any]:
    """The arguments for the constructor of any message. Ids and texts are always set."""
    if message.name in {"File", "Timestamp"}:
        return st.just(FILE) if message.name == "File" else moments
    always, sometimes = {}, {}
    for field in message.fields:
        if field.message_type and field.message_type.GetOptions().map_entry:
            continue
        one = values(field)
        is_usual = field.name in {*IDS, "text", "title", "username", "due", "file", "material"}
        (always if is_usual else sometimes)[field.name] = (
            st.lists(one, max_size=2) if field.is_repeated else one
        )
    return st.fixed_dictionaries(always, optional=sometimes)


@st.composite
def commands(draw: st.DrawFn) -> Command:
    name = draw(st.sampled_from(sorted(COMMANDS)))
    allowed = [username for username, role in PEOPLE.items() if role in (COMMANDS[name].roles or ())]
    username = draw(st.sampled_from([*allowed * 4, "ann", ""]))
    return Command(
        # Few ids, so that some are repeated and some reused.
        request_id=f"request-{draw(st.integers(0, 30))}",
        token_sha256=token(username) if username else b"",
        time_ms=START_MS + draw(st.integers(-5_000, 5_000)),
        version=RULES_VERSION,
        **{name: draw(messages(Command.DESCRIPTOR.fields_by_name[name].message_type))},
    )


def fill(course: Course) -> None:
    """Something for the commands to refer to."""
    for username in ("grace", "ann"):
        course.upload(username, CONTENT)
    course.material("Raft", "A leader is elected by a majority.")
    course.announcement()
    assignment = course.assignment(due_ms=START_MS + 2_000)
    quiz = NewQuiz(questions=[QuizQuestion(text="1 + 1?", points=1, number="2")])
    closes = at(START_MS + 3_000)
    new = NewAssignment(title="Quiz", points=1, due=closes, cutoff=closes, quiz=quiz)
    course.accepted("grace", create_assignment=new)
    course.grade(course.submission("ann", assignment), points=1)
    course.submission("bob", assignment)
    course.release(assignment)
    course.question("ann")
    course.question("bob", TUTOR)


blobs = st.one_of(commands().map(lambda command: command.SerializeToString()), st.binary(max_size=20))


@settings(max_examples=40, deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(st.lists(blobs, min_size=1, max_size=60), st.lists(st.integers(1, 20), min_size=1))
def test_two_nodes_agree_whatever_they_are_told(datas: list[bytes], cuts: list[int]) -> None:
    with tempfile.TemporaryDirectory() as folder:
        course = Course(Path(folder) / "one.db")
        fill(course)
        other = opened_copy(Path(folder) / "other.db", apply_command)
        first = len(course.log) + 1
        course.log += [Entry(1, first + place, EntryKind.COMMAND, blob) for place, blob in enumerate(datas)]
        one_by_one = [
            response for entry in course.log[first - 1 :] for response in course.classroom.apply([entry])
        ]
        in_batches: list[bytes] = []
        low, turn = 0, 0
        while low < len(course.log):
            high = low + cuts[turn % len(cuts)]
            in_batches += other.apply(course.log[low:high])
            low, turn = high, turn + 1
        assert in_batches[first - 1 :] == one_by_one
        assert other.state_hash() == course.classroom.state_hash()
        course.classroom.close()
        other.close()
