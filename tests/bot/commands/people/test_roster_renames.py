"""A roster with a known student number and a new user name renames the user, if it is the same person."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

import pytest

from bot.client import LmsClient
from bot.commands.common.csv_files import BadSheet
from bot.core.command import BASIS, Card
from tests.bot.commands.chatting import Chat


async def import_(root: Chat, *rows: str) -> str:
    """Returns the card."""
    values = {"file": (root.attach("class.csv", "\n".join(["Login,Name,Student ID", *rows]).encode()),)}
    confirm = root.preview("importusers")
    shown = await confirm({**values, "columns": None})
    assert isinstance(shown, Card)
    first = await root.run("importusers", **values, **{BASIS: shown.basis})
    assert await root.run_again("importusers", **values, **{BASIS: shown.basis}) == first
    return shown.reply.text.plain


@pytest.fixture
async def root(chat: Callable[[str], Awaitable[Chat]]) -> Chat:
    root = await chat("root")
    await import_(root, "noor,Noor Ali,4711", "grace,Grace,12")
    return root


async def test_the_user_is_renamed_with_the_import(root: Chat, client: LmsClient) -> None:
    shown = await import_(root, "nlee,Noor Lee,4711", "ghopper,Grace,12", "dora,Dora Dahl,4712")
    assert shown.startswith("Import the roster: 1 new, 2 changed?")
    assert "the same “Student ID”, and are renamed:\n4711: Noor Ali (noor) → Noor Lee (nlee)" in shown
    users = await client.as_user(root.token).users_among(["noor", "grace"])
    assert {(user.username, user.role) for user in users} == {("nlee", "student"), ("ghopper", "instructor")}


async def test_an_import_that_only_renames_says_nothing_about_new_users(root: Chat) -> None:
    shown = await import_(root, "nlee,Noor Lee,4711")
    assert shown.startswith("Change 1 user?")
    assert "New users" not in shown


@pytest.mark.parametrize(
    ("rows", "step"),
    [
        (["tom,Tom Berg,4711"], "If that is the same person, first type /rename noor tom"),
        (["ada,Noor Ali,4711"], "Correct the number."),
        (["nlee,Noor Lee,4711", "noor,Noor Ali,"], "Correct the number."),
    ],
)
async def test_nobody_is_renamed_if_it_may_be_somebody_else(root: Chat, rows: list[str], step: str) -> None:
    with pytest.raises(BadSheet) as caught:
        await import_(root, *rows)
    assert list(map(str, caught.value.problems)) == [
        f"line 2: Student ID: 4711 belongs to Noor Ali (noor). {step}"
    ]
