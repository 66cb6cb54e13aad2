"""What holds for every declared command and collection. A new one is tested here without an entry.

The expected permissions are those of docs/permissions.md, whose changes are reviewed.
"""

import hashlib
from collections.abc import Iterator
from string import Formatter
from types import SimpleNamespace
from typing import Any

import pytest
from google.protobuf.descriptor import Descriptor, FieldDescriptor

from lms_cluster.api.entry_labels import label_of
from lms_cluster.classroom.events import EVENTS
from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS, POSTS
from lms_cluster.classroom.people.accounts import ACCOUNT_EVENTS
from lms_cluster.classroom.permissions import CLUSTER, EVERYONE, principal_of
from lms_cluster.classroom.rules_versions import (
    NINTH_RULES_VERSION,
    RULES_VERSION,
)
from lms_cluster.classroom.scheduled_work import SCHEDULED
from lms_cluster.errors import LmsError
from lms_cluster.generate import ROOT, generated_files
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from protos.rules.topics import TOPIC_OF_EVENT
from raft import Entry, EntryKind
from tests.lms_cluster.course import Course, token

COMMAND_FIELDS = {field.name: field for field in Command.DESCRIPTOR.oneofs_by_name["data"].fields}
PERSON_OF = {"student": "ann", "instructor": "grace", "administrator": "root", "assistant": "tom"}


def documented(heading: str) -> list[dict[str, str]]:
    """The rows of the table below this heading, one for each kind or command."""
    page = (ROOT / "docs" / "permissions.md").read_text("utf-8")
    lines = page.split(f"## {heading}\n")[1].split("\n## ")[0].splitlines()
    heads, _, *rows = (
        [cell.strip(" `") for cell in line.split("|")] for line in lines if line.startswith("|")
    )
    return [
        dict(zip(heads, row, strict=True), kind=name.strip("`"), action=name, command=command.strip("`)"))
        for row in rows
        for name, _, command in (each.partition(" (`") for each in row[1].split(" <br>"))
    ]


def test_the_generated_files_are_current() -> None:
    for path, text in generated_files().items():
        assert path.read_text("utf-8") == text, "run `python -m lms_cluster.generate`, and review the changes"


def test_everything_in_the_contract_is_declared() -> None:
    assert COMMANDS.keys() == COMMAND_FIELDS.keys()
    assert POSTS.keys() == {field.name for field in lms.PostRequest.DESCRIPTOR.oneofs_by_name["data"].fields}
    assert COLLECTIONS.keys() == set(lms.Kind.values()) - {0}


def test_every_kind_of_event_is_declared_and_only_notifications_are_mailed() -> None:
    missing = [name for name, kind in lms.EventKind.items() if kind and kind not in EVENTS]
    assert not missing, f"Call declare_event for {missing} in the module that sends it."
    for kind, declared in EVENTS.items():
        assert declared.collection in COLLECTIONS
        if declared.mail is not None:
            assert kind in TOPIC_OF_EVENT, f"Give {lms.EventKind.Name(kind)} a topic in events.proto."


def test_a_change_of_username_knows_every_event_about_an_account() -> None:
    about_accounts = {kind for kind, declared in EVENTS.items() if declared.collection == lms.KIND_ACCOUNT}
    assert about_accounts == set(ACCOUNT_EVENTS), "Add the event to ACCOUNT_EVENTS."


def test_scheduled_work_is_a_command_of_the_cluster_and_keeps_its_order() -> None:
    assert all(COMMANDS[name].roles is CLUSTER for name in SCHEDULED)
    order = [work.command for work in sorted(SCHEDULED.values())]
    for earlier, later in (("mark_uptime", "close_quiz"), ("publish_scheduled_week", "announce_opening")):
        assert order.index(earlier) < order.index(later)


@pytest.mark.slow
def test_only_the_documented_roles_may_write(course: Course) -> None:
    # Some commands end the session or change the role, so each attempt has its own author.
    for row in documented("Writing"):
        for role, username in PERSON_OF.items():
            author = f"{username}{len(course.log)}"
            course.add(author, lms.Role.Value(f"ROLE_{role.upper()}"))
            refused = course.outcome(author, **{row["command"]: {}}).refused
            assert (refused.reason == "WRONG_ROLE") == (not row[role]), (row, role)
            assert (refused.reason == "NOT_ALLOWED") == (row[role] not in {"", "yes"}), (row, role)
            assert row[role] or refused.message.endswith(f" can {row['action']}."), refused.message


def test_an_assistant_needs_the_documented_permission_and_no_other(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    everything = lms.Permission.values()[1:]
    for permission in everything:
        others = [each for each in everything if each != permission]
        change = lms.NewStaffChange(username="tom", allow=[permission], forbid=others)
        course.accepted("grace", change_staff=change)
        for row in documented("Writing"):
            if row["assistant"] != "yes":
                reason = course.outcome("tom", **{row["command"]: {}}).refused.reason
                is_allowed = f"PERMISSION_{row['assistant'].upper()}" == lms.Permission.Name(permission)
                assert (reason not in {"NOT_ALLOWED", "WRONG_ROLE"}) == is_allowed, (row, permission)


def test_only_the_documented_roles_may_read(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    for row in documented("Reading"):
        kind = lms.Kind.Value(row["kind"])
        for role, username in PERSON_OF.items():
            if row[role] not in {"", "all", "own"}:
                assert course.refusal(username, kind).metadata["permission"] == row[role]
            elif row[role]:
                course.get(username, kind)
                with course.classroom.reading():
                    search = COLLECTIONS[kind].search(principal_of(token(username)), course.now_ms)
                assert search.own == (row[role] == "own"), (row, role)
            else:
                assert course.refusal(username, kind).reason == "WRONG_ROLE", (row, role)


def test_a_collection_has_what_its_errors_and_ids_need() -> None:
    for collection in COLLECTIONS.values():
        assert collection.noun
        assert collection.action or collection.readers >= EVERYONE, collection.noun
        assert collection.filters <= set(lms.Filter.DESCRIPTOR.fields_by_name), collection.noun
    kinds = {
        collection.ids for collection in COLLECTIONS.values() if collection.ids and collection.ids.letter
    }
    assert len({kind.letter for kind in kinds}) == len(kinds)


def test_no_label_shows_what_a_request_contains() -> None:
    def ended_session(view: object) -> None:
        raise LmsError(16, "SESSION_ENDED", "")

    reader: Any = SimpleNamespace(read_now=ended_session)
    for name, declared in COMMANDS.items():
        named = {field for _, field, _, _ in Formatter().parse(declared.label) if field} - {"author"}
        command = Command(**{name: dict.fromkeys(named, "secret")})
        label = label_of(Entry(1, 1, EntryKind.COMMAND, command.SerializeToString()), reader)
        assert label.count("an unknown") == len(named), label
        assert "secret" not in label


def fields_in(
    message: Descriptor, without: frozenset[str] = frozenset()
) -> Iterator[tuple[str, FieldDescriptor]]:
    """At any depth, with their names as in `new_fields`."""
    for field in message.fields:
        name = f"{message.name}.{field.name}"
        if name not in without:
            yield name, field
            if field.message_type:
                yield from fields_in(field.message_type, without | {name})


def test_every_field_of_a_command_is_known_to_the_previous_release_or_declared_as_new() -> None:
    version, known = NINTH_RULES_VERSION, (1214, "661186a3674c8a06")
    commands = frozenset(f"Command.{name}" for name in COMMANDS)
    # These are left out while a node does not know them.
    left_out = {"Command.made_ms", "Command.keep_scores", "Command.check_held_work", "Command.agreed_dates"}
    left_out.add("Command.approved_files")
    left_out |= {"Command.preview_effects", "Command.effects_digest", "Command.refused_request_id"}
    left_out |= {"Command.work_arrived_ms", "Command.work_shown_ms", "Command.follows_solution"}
    left_out.add("Command.accepted_ms")  # it never enters the log
    released = {field.full_name for _, field in fields_in(Command.DESCRIPTOR, commands | left_out)}
    for name, declared in COMMANDS.items():
        if declared.since <= version:
            new = frozenset(each for each, added in declared.new_fields.items() if added > version)
            released.add(COMMAND_FIELDS[name].full_name)
            released |= {field.full_name for _, field in fields_in(COMMAND_FIELDS[name].message_type, new)}
    digest = hashlib.sha256(" ".join(sorted(released)).encode()).hexdigest()
    advice = f"declare version {RULES_VERSION} in a new command's `since`, or for a new field in `new_fields`"
    assert (len(released), digest[:16]) == known, advice


def test_declared_versions_and_fields_exist() -> None:
    for name, declared in COMMANDS.items():
        message = COMMAND_FIELDS[name].message_type
        fields = {each for each, _ in fields_in(message)} | {
            f"PostRequest.{each}" for each in declared.posted
        }
        assert declared.new_fields.keys() <= fields, name
        assert set(declared.optional) <= set(message.fields_by_name), name
        assert {declared.since, *declared.new_fields.values()} <= {0, RULES_VERSION}, name


@pytest.mark.parametrize(
    ("request_", "needed"),
    [
        ({"assignment": {"late": {"percent": 10}}, "first_sent": {"seconds": 1}}, 0),
        ({"assignment": {"uncounted": True}}, 16),
        ({"grade_import": {"grades": [{"points": 1}]}}, 0),
        ({"grade_import": {"grades": [{"points": 1}, {"overwrites": 1}]}}, 16),
        ({"counted_attempt": {}}, 16),
    ],
)
def test_a_request_needs_the_rules_of_its_newest_part(request_: dict[str, Any], needed: int) -> None:
    request = lms.PostRequest(**request_)
    assert POSTS[request.WhichOneof("data")].rules_needed(request) == needed
