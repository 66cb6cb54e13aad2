"""The files of earlier releases open, and their log still gives the same state and the same responses."""

import gzip
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.permissions import STAFF, STUDENT, current_rights
from lms_cluster.classroom.questions.faq import find_faq
from lms_cluster.classroom.questions.questions import find_questions
from lms_cluster.classroom.questions.turns import turn_of
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.classroom.threads.lists import find_threads
from protos.command_pb2 import Command, Outcome
from protos.lms_pb2 import RECIPIENT_INSTRUCTOR, ROLE_ADMINISTRATOR
from raft import Entry, EntryKind, HardState, Snapshot
from storage.log.store import SqliteLogStore
from storage.migrations.classroom_db.audit_commands import RELEASED_DEEDS
from storage.sqlite import schema_version
from storage.state.classroom import Classroom
from storage.state.columns import version_of
from storage.state.connection import open_database
from storage.state.models import MODELS
from storage.state.models.course import OPERATOR, Audit
from storage.state.models.files import StoredFile
from storage.state.models.forum import ListedThread
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.support import SupportContact
from storage.state.models.threads import Thread
from storage.state.models.tutor import DismissedGap
from storage.state.search import search_passages
from tests.storage.copies import with_tables
from tests.storage.released_files import (
    FIFTH_STATE_HASH,
    FIXTURES,
    FOUNDERS,
    FOURTH_STATE_HASH,
    SECOND_STATE_HASH,
    SIXTH_STATE_HASH,
    STATE_HASH,
    THIRD_STATE_HASH,
)

pytestmark = pytest.mark.slow

LAST = 332
SEVENTH_STATE_HASH = "30ffa476da283499ce659bdeab3f50a5df5a80803aba9f345ead10af1e985878"
"""The same for the seventh release."""
EIGHTH_STATE_HASH = "4489cd4b1427f3d93ddffaac167316789478257be88466eb53af3b32bf23aede"
"""From the eighth release on, as the release itself computes it."""
NINTH_STATE_HASH = "dfd61ceeb9dfd32e2a5eeb8952bdc63702c89c64d2882fe2554e73ac40f69c41"
"""The ninth release must get the same hash during a rolling upgrade."""


def _unpack(release: str, folder: Path) -> None:
    for name in ("raft.db", "classroom.db"):
        (folder / name).write_bytes(gzip.decompress((FIXTURES / release / f"{name}.gz").read_bytes()))


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    _unpack("rules_5", tmp_path)
    return tmp_path


def test_new_tables_and_columns_belong_to_the_version_after_the_last_release(tmp_path: Path) -> None:
    newest = max(int(each.name.removeprefix("rules_")) for each in FIXTURES.glob("rules_*"))
    _unpack(f"rules_{newest}", tmp_path)
    with closing(open_database(tmp_path / "classroom.db", read_only=True)) as released:
        following = schema_version(released) + 1
        for model in MODELS:
            stored = {column.name for column in released.get_columns(model._meta.table_name)}
            added = {version_of(field) for name, field in model._meta.columns.items() if name not in stored}
            assert added <= {following}, f"the `since` of what is new in {model.__name__} must be {following}"


def test_a_released_node_keeps_its_vote_its_log_and_its_classroom(folder: Path) -> None:
    with (
        closing(SqliteLogStore(folder / "raft.db")) as log,
        closing(Classroom(folder / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(folder / "replayed.db"), apply_command)) as replayed,
    ):
        assert (log.hard_state(), log.base()) == (HardState(3, "n2"), Snapshot(0, 0, FOUNDERS))
        assert classroom.applied() == Snapshot(LAST - 1, 3, FOUNDERS)
        entries = log.entries(1, LAST + 1, 1 << 30)
        replayed.apply(entries[:-1])
        # The hash covers every response: a node that answered differently would not agree with the others.
        assert replayed.state_hash() == classroom.state_hash()
        assert classroom.apply(entries[-1:]) == replayed.apply(entries[-1:])
        with classroom.reading():
            assert {"root", "grace", "alan", "ann", "bob"} <= {user.username for user in User.select()}
            assert search_passages("Who elects a leader?", 1)[0].material_title == "Raft 0"


def test_the_first_release_keeps_its_state(folder: Path) -> None:
    with closing(Classroom(folder / "classroom.db", apply_command)) as classroom:
        assert classroom.state_hash() == STATE_HASH


@pytest.mark.parametrize(("release", "version"), [("rules_5", 0), ("rules_8", 0), ("rules_9", 9)])
def test_a_classroom_that_used_the_third_rules_keeps_them(tmp_path: Path, release: str, version: int) -> None:
    _unpack(release, tmp_path)
    with closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom:
        assert classroom.rules_version() == version


def test_the_upgrade_changes_no_role(folder: Path) -> None:
    with (
        closing(Classroom(folder / "classroom.db", apply_command)) as classroom,
        classroom.reading(),
    ):
        assert {user.teaching_since for user in User.select()} == {0}
        assert User.get_by_id("root").role == ROLE_ADMINISTRATOR


def test_a_request_that_the_release_answered_is_not_repeated(folder: Path) -> None:
    with (
        closing(SqliteLogStore(folder / "raft.db")) as log,
        closing(Classroom(folder / "classroom.db", apply_command)) as classroom,
    ):
        entries = log.entries(1, LAST + 1, 1 << 30)
        submitted = next(
            entry for entry in entries if Command.FromString(entry.data).WhichOneof("data") == "submit"
        )
        _, response = classroom.apply([entries[-1], Entry(3, LAST + 1, EntryKind.COMMAND, submitted.data)])
        assert Outcome.FromString(response).accepted.index == submitted.index


def test_the_second_release_has_the_same_state_as_its_migrated_files_and_its_replayed_log(
    tmp_path: Path,
) -> None:
    _unpack("rules_8", tmp_path)
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(tmp_path / "replayed.db"), apply_command)) as replayed,
    ):
        replayed.apply(log.entries(1, log.last_index() + 1, 1 << 30))
        assert classroom.state_hash() == replayed.state_hash() == SECOND_STATE_HASH
        with classroom.reading():
            assert {material.extraction for material in Material.select()} == {1}
            assert Thread.select().exists()
            assert not DismissedGap.select().exists()


def test_the_third_release_has_the_same_state_as_its_migrated_files_and_its_replayed_log(
    tmp_path: Path,
) -> None:
    _unpack("rules_9", tmp_path)
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(tmp_path / "replayed.db"), apply_command)) as replayed,
    ):
        replayed.apply(log.entries(1, log.last_index() + 1, 1 << 30))
        assert classroom.state_hash() == replayed.state_hash() == THIRD_STATE_HASH
        with classroom.reading():
            assert {(row.is_personal, turn_of(row).corrected) for row in Thread.select()} == {(False, "")}
            assert (TimeRequest.select().count(), SupportContact.select().count()) == (0, 0)


def test_the_fourth_release_has_the_same_state_as_its_migrated_files_and_its_replayed_log(
    tmp_path: Path,
) -> None:
    _unpack("rules_10", tmp_path)
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(tmp_path / "replayed.db"), apply_command)) as replayed,
    ):
        replayed.apply(log.entries(1, log.last_index() + 1, 1 << 30))
        assert classroom.state_hash() == replayed.state_hash() == FOURTH_STATE_HASH
        with classroom.reading():
            assert [file.has_private_digest for file in StoredFile.select()] == [False]


def test_the_fifth_release_has_the_same_state_as_its_migrated_files_and_its_replayed_log(
    tmp_path: Path,
) -> None:
    _unpack("rules_11", tmp_path)
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(tmp_path / "replayed.db"), apply_command)) as replayed,
    ):
        replayed.apply(log.entries(1, log.last_index() + 1, 1 << 30))
        assert classroom.state_hash() == replayed.state_hash() == FIFTH_STATE_HASH
        with classroom.reading():
            unfinished = QuizAnswer.select().where(QuizAnswer.submission.is_null())
            assert {row.given for row in unfinished} == {"1", "They share a server."}


@pytest.mark.parametrize(
    ("release", "state_hash"),
    [
        ("rules_12", SIXTH_STATE_HASH),
        ("rules_13", SEVENTH_STATE_HASH),
        ("rules_14", EIGHTH_STATE_HASH),
        ("rules_15", NINTH_STATE_HASH),
    ],
)
def test_a_later_release_has_the_same_state_as_its_migrated_files_and_its_replayed_log(
    tmp_path: Path, release: str, state_hash: str
) -> None:
    _unpack(release, tmp_path)
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        closing(Classroom(with_tables(tmp_path / "replayed.db"), apply_command)) as replayed,
    ):
        replayed.apply(log.entries(1, log.last_index() + 1, 1 << 30))
        assert classroom.state_hash() == replayed.state_hash() == state_hash


@pytest.mark.parametrize("release", ["rules_5", "rules_8"])
def test_migrated_audit_records_name_the_commands_of_their_entries(release: str, tmp_path: Path) -> None:
    _unpack(release, tmp_path)
    with closing(sqlite3.connect(tmp_path / "classroom.db")) as database, database:
        for index, author in ((-1, OPERATOR), (-2, "root")):
            database.execute(
                "INSERT INTO audit VALUES (?, 1, ?, 'reset passwords', '', '', 0)", (index, author)
            )
    with (
        closing(SqliteLogStore(tmp_path / "raft.db")) as log,
        closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom,
        classroom.reading(),
    ):
        named = {row.log_index: row.command for row in Audit.select()}
        assert (named.pop(-1), named.pop(-2)) == ("reset_administrator", "reset_password")
        assert len(set(named.values())) > 5
        for entry in log.entries(1, log.last_index() + 1, 1 << 30):
            if entry.index in named:
                command = Command.FromString(entry.data).WhichOneof("data")
                assert named[entry.index] == ("submit" if command == "answer_quiz" else command)


def test_released_clients_still_read_their_phrases_in_the_audit_log() -> None:
    assert {name: COMMANDS[name].action for name in RELEASED_DEEDS} == RELEASED_DEEDS


@pytest.mark.parametrize("release", sorted(each.name for each in FIXTURES.glob("rules_*")))
def test_the_questions_of_a_release_are_threads_with_the_same_readers(tmp_path: Path, release: str) -> None:
    _unpack(release, tmp_path)
    with closing(Classroom(tmp_path / "classroom.db", apply_command)) as classroom, classroom.reading():
        numbers = tuple(row.number for row in Thread.select())
        for user in User.select().where(~User.disabled, User.role.in_(STAFF | STUDENT)):
            reader = current_rights(user)
            search = Search(reader, not reader.is_staff, 0, numbers, limit=len(numbers))
            before = {
                item.id: sorted(
                    [
                        item.query.text,
                        *(each.text for each in item.query.answers),
                        *(each.text for each in item.query.follow_ups),
                    ]
                )
                for item in (*find_faq(search), *find_questions(search))
            }
            threads = find_threads(search)
            assert {item.id: sorted(post.text for post in item.thread.posts) for item in threads} == before
        with_staff = Thread.select().where(Thread.recipient == RECIPIENT_INSTRUCTOR)
        assert {row.number for row in with_staff} <= {row.number for row in ListedThread.select()}
