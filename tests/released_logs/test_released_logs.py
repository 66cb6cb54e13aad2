"""A log that a release has written gives the same responses, rows and grades today."""

import json
import lzma
import re
import sqlite3
from contextlib import closing
from itertools import pairwise
from pathlib import Path

import pytest
from google.protobuf import text_format

from lms_cluster.classroom.rules_versions import (
    PREVIOUS_RELEASE,
    PREVIOUS_RULES_VERSION,
    RULES_VERSION,
    SEVENTH_RULES_VERSION,
)
from lms_cluster.classroom.state_machine import apply_command
from protos.command_pb2 import Command, Outcome
from raft import Entry, EntryKind
from storage.state.classroom import Classroom
from tests.lms_cluster.course import START_MS, token
from tests.released_logs.record import grade_lines, history_hash
from tests.storage.copies import with_tables

LOGS = sorted(Path(__file__).parent.glob("*.log.txt"))
STATE_HASHES = json.loads(Path(__file__).with_name("state_hashes.json").read_text(encoding="utf-8"))
"""Releases up to 0.7.0 hashed other tables. These are today's hashes of the states that they recorded."""
_VERSION = re.compile(r" version \d+")


def _apply(classroom: Classroom, version: int, line: str) -> str:
    """Returns "ok", or the reason of the refusal."""
    _, time, author, _, text = line.split(" ", 4)
    index = classroom.applied().index + 1
    command = text_format.Parse(text, Command())
    command.request_id, command.version = f"request-{index - 1:08}", version
    command.time_ms, command.token_sha256 = START_MS + int(time), b"" if author == "-" else token(author)
    (response,) = classroom.apply([Entry(1, index, EntryKind.COMMAND, command.SerializeToString())])
    return Outcome.FromString(response).refused.reason or "ok"


@pytest.mark.slow
@pytest.mark.parametrize("log", LOGS, ids=lambda log: log.name.removesuffix(".log.txt"))
def test_the_log_of_a_release_gives_its_hashes_and_grades_and_the_upgrade_changes_no_grade(log, tmp_path):
    (head,), entries, grades = (part.splitlines() for part in log.read_text(encoding="utf-8").split("\n\n"))
    version, path = int(head.split()[1].rstrip(",")), with_tables(tmp_path / "classroom.db")
    with closing(Classroom(path, apply_command)) as classroom, closing(sqlite3.connect(path)) as reader:
        for line in entries:
            result = _apply(classroom, version, line)
            recorded_hash, time, _, recorded_result, _ = line.split(" ", 4)
            assert (result, history_hash(reader)) == (recorded_result, recorded_hash), line
        assert grade_lines(path) == grades
        assert classroom.state_hash() == STATE_HASHES.get(log.name.removesuffix(".log.txt"), head.split()[-1])

        # Rules for letters make the state machine look at the grades of every student.
        letters = 'letters { letters { name: "pass" } }'
        assert _apply(classroom, RULES_VERSION, f"- {time} grace - set_course_rules {{ {letters} }}") == "ok"
        upgraded = grade_lines(path)
        assert set(grades) <= set(upgraded)
        for before, line in pairwise(upgraded):
            if line not in grades:
                # 0.3.0 stored a late percentage with an excuse. A new version removes it, and says the same.
                assert "excused" in line
                assert _VERSION.sub("", line) == _VERSION.sub("", before)


@pytest.mark.slow
def test_threads_get_the_same_rows_whether_a_node_migrates_before_an_entry_or_after_it(tmp_path):
    folder = Path(__file__).parent
    _, log, _ = (folder / "0.7.0-threads.log.txt").read_text(encoding="utf-8").split("\n\n")
    entries, version = log.splitlines(), SEVENTH_RULES_VERSION
    (tmp_path / "late.db").write_bytes(lzma.decompress((folder / "0.7.0-threads.db.xz").read_bytes()))
    hashes = set()
    for name in ("early.db", "late.db"):
        with closing(Classroom(tmp_path / name, apply_command)) as classroom:
            for line in entries[classroom.applied().index :]:
                _apply(classroom, version, line)
            assert classroom.state_hash() == STATE_HASHES["0.7.0-threads"]
            assert _apply(classroom, RULES_VERSION, '- 0 grace - announce { text: "Upgraded" }') == "ok"
            hashes.add(classroom.state_hash())
    assert len(hashes) == 1


def test_every_release_has_a_log():
    changelog = (Path(__file__).parents[2] / "CHANGELOG.md").read_text(encoding="utf-8").splitlines()
    releases = {line.split()[1] for line in changelog if line.startswith("## ")} - {"Unreleased"}
    assert {log.name.removesuffix(".log.txt") for log in LOGS if "-" not in log.name} == releases


def test_messages_name_the_release_from_which_a_rolling_upgrade_starts():
    log = Path(__file__).with_name(f"{PREVIOUS_RELEASE}.log.txt")
    assert log.read_text(encoding="utf-8").startswith(f"rules {PREVIOUS_RULES_VERSION},")
