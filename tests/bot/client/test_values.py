"""The values of the client follow from the contract, and are fit to be shown."""

from dataclasses import fields, is_dataclass
from random import Random

import pytest

from bot.client import AssignmentRules, JoinMatch, JoinRequest
from bot.client.contract import POST_FIELDS
from bot.client.types import VALUES, file_from, from_message, to_message
from bot.client.values.questions import Query, QueryState
from bot.tools import generate_values
from protos import lms_pb2

SENT = [
    *(
        "Comment",
        "EmbeddedFile",
        "File",
        "FileDecision",
        "GradeGroup",
        "LateDayBudget",
    ),
    *("Lateness", "LetterScale", "Origin", "QuizQuestion", "RosterRow"),
    *POST_FIELDS,
]


def filled(message, random):
    """Gives every field a value that is not its default."""
    for field in message.DESCRIPTOR.fields:
        if field.message_type:
            inner = getattr(message, field.name)
            filled(inner.add() if field.is_repeated else inner, random)
        elif field.name != "nanos":
            value = {field.TYPE_BOOL: True, field.TYPE_STRING: f"text {random.random()}"}.get(field.type)
            value = value or (field.type == field.TYPE_BYTES and random.randbytes(4))
            value = value or random.randrange(1, len(field.enum_type.values) if field.enum_type else 1000)
            if field.is_repeated:
                getattr(message, field.name).append(value)
            else:
                setattr(message, field.name, value)
    return message


def test_the_generated_values_are_current() -> None:
    stored = {each.name: each.read_text("utf-8") for each in generate_values.FOLDER.glob("*.py")}
    assert stored == generate_values.value_modules(), "run `./cluster.sh generate`"
    assert generate_values.EFFECT_VALUES.read_text("utf-8") == generate_values.effect_values_module()


@pytest.mark.parametrize("name", SENT)
def test_a_value_that_is_sent_back_loses_no_field(name: str) -> None:
    kind = getattr(lms_pb2, name)
    message = filled(kind(), Random(name))
    if hasattr(message, "dry_run"):
        message.dry_run = False  # only `LmsClient.previewing` sets it
    assert to_message(kind, from_message(VALUES[name], message)) == message


@pytest.mark.parametrize("unused", [["steps"], ["percent", "interval_seconds"]], ids=["rate", "steps"])
def test_a_late_policy_that_is_sent_back_loses_no_field(unused: list[str]) -> None:
    """It has either a rate or steps."""
    message = filled(lms_pb2.LatePolicy(), Random("LatePolicy"))
    for name in unused:
        message.ClearField(name)
    assert to_message(lms_pb2.LatePolicy, from_message(VALUES["LatePolicy"], message)) == message


def test_the_rules_of_an_assignment_are_read_as_they_were_sent() -> None:
    rules = from_message(AssignmentRules, filled(lms_pb2.NewAssignment(), Random(1)))
    assert all(getattr(rules, each.name) for each in fields(rules))
    assert from_message(AssignmentRules, to_message(lms_pb2.Assignment, rules)) == rules


@pytest.mark.parametrize(
    "name", [each.message_type.name for each in lms_pb2.Item.DESCRIPTOR.oneofs[0].fields]
)
def test_every_item_can_be_read_when_it_is_empty(name: str) -> None:
    assert is_dataclass(from_message(VALUES[name], getattr(lms_pb2, name)(), id="", request=""))


def test_a_value_of_an_enum_from_a_later_release_gets_a_harmless_meaning() -> None:
    assert from_message(JoinRequest, lms_pb2.JoinRequest(match=99)).match is JoinMatch.UNKNOWN
    query = from_message(Query, lms_pb2.Query(state=99, rating=99))
    assert (query.state, query.rating) == (QueryState.PENDING, None)


@pytest.mark.parametrize(
    ("sent", "shown"),
    [
        ("essay\u202efdp.exe", "essay_fdp.exe"),
        ("\u2066essay.pdf\u2069", "_essay.pdf_"),
        ("מאמר.pdf", "מאמר.pdf"),
    ],
)
def test_the_name_of_a_file_is_read_as_it_is(sent: str, shown: str) -> None:
    assert file_from(lms_pb2.File(name=sent)).name == shown
