"""mypy checks a handler against its TypedDict. These tests check the TypedDict against the arguments."""

from typing import TypedDict

import pytest

from bot import arguments
from bot.core.command import Command
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_
from bot.tools.generate import full_registry
from tests.bot.commands.argument_types import mistakes

pytestmark = pytest.mark.slow

QUESTION = N_("How many?")
NUMBER = arguments.whole_number(1, 9)


def test_handlers_and_hooks_declare_what_the_parsers_return() -> None:
    registry = full_registry()
    found = [each for command in registry.commands.values() for each in mistakes(command)]
    assert not found, "\n".join(found)


class Counted(TypedDict):
    count: int


async def typed(chat: object, values: Counted) -> list[Choice]:
    return []


async def untyped(chat: object, values: dict) -> list[Choice]:
    return []


@pytest.mark.parametrize(
    ("arg", "expected"),
    [
        (Arg("number", QUESTION, NUMBER), "typed declares count, which is no argument"),
        (Arg("count", QUESTION), "typed gets count: str"),
        (Arg("count", QUESTION, arguments.yes_or_no), "typed gets count: bool"),
        (Arg("count", QUESTION, arguments.or_no(NUMBER)), "typed gets count: Literal[''] | int"),
        (Option("count", QUESTION, NUMBER), "typed gets count: NoneType | int"),
        (Arg("count", QUESTION, lambda word: 1), "typed declares count, whose parser has no return type"),
        (Arg("count", QUESTION, NUMBER, choices=typed), "typed gets count: NoneType | int"),
        (Arg("count", QUESTION, NUMBER, choices=untyped), "untyped needs a TypedDict"),
        (Arg("count", QUESTION, NUMBER, check=typed), "the check of count gets int"),
    ],
)
def test_a_declaration_that_does_not_fit_is_found(arg: Arg, expected: str) -> None:
    (found,) = mistakes(Command("count", QUESTION, "/count", typed, STAFF, (arg,)))
    assert found.startswith(f"/count: {expected}")
