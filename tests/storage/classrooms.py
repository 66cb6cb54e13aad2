"""Small classrooms to snapshot, install and damage."""

import hashlib
from pathlib import Path

from protos.command_pb2 import Command, Outcome, Section
from protos.lms_pb2 import NewAnnouncement, PostResponse
from raft import Entry, EntryKind, Membership
from storage.state import blobs
from storage.state.classroom import Classroom
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.models.threads import Post, PostKind, Thread
from storage.state.search import add_passages, store_known_answer
from tests.storage.copies import with_tables

MEMBERS = Membership(voters=("n1", "n2", "n3"))


def add_user_with_file(command: Command, index: int, term: int) -> Outcome:
    """A user of the announced name, who publishes 3 KB of course text out of one file of 40 KB, and whose
    question has a known answer."""
    name = command.announce.text
    User.create(username=name, display_name=name, role=1, password_hash="", created_ms=command.time_ms)
    parts = [hashlib.sha512(b"%s %d" % (name.encode(), part)).digest() * 156 for part in range(4)]
    sha256 = hashlib.sha256(b"".join(parts)).hexdigest()
    blobs.put_file(sha256, 4 * 64 * 156, [blobs.put_chunk(part) for part in parts], name)
    material = Material.create(
        title=name,
        topic="t",
        file=sha256,
        file_name=f"{name}.txt",
        media_type="text/plain",
        author=name,
        passages=0,
        published_ms=command.time_ms,
    )
    text = " ".join(f"{name} says sentence {number}, which is about {number * 7}." for number in range(60))
    add_passages(material.number, [Section(place="page 1", heading="On numbers", text=text)])
    asked = Thread.create(asker=name, audience=2, answered=True)
    question = f"What says {name}?"
    for number, (kind, words) in enumerate({PostKind.FIRST: question, PostKind.STAFF: text[:200]}.items()):
        Post.create(thread=asked, number=number, kind=kind, author=name, shown_as=1, posted_ms=1, text=words)
    store_known_answer(asked.number, question, text[:200], post=1, published=True, known_ms=command.time_ms)
    return Outcome(accepted=PostResponse(index=index, term=term))


def joins(index: int, name: str, term: int = 2) -> Entry:
    command = Command(time_ms=1_000, announce=NewAnnouncement(text=name))
    return Entry(term, index, EntryKind.COMMAND, command.SerializeToString())


def opened(path: Path) -> Classroom:
    return Classroom(with_tables(path), add_user_with_file)


def filled(path: Path, *names: str) -> Classroom:
    """The names are what entries 2 and on are about; entry 1 says who the members are."""
    classroom = opened(path)
    entries = [joins(index, name) for index, name in enumerate(names, start=2)]
    classroom.apply([Entry(1, 1, EntryKind.MEMBERSHIP, MEMBERS.encode()), *entries])
    return classroom


def names(classroom: Classroom) -> list[str]:
    with classroom.reading():
        return [user.username for user in User.select().order_by(User.username)]
