"""Uploads that replace a material. A transcript has the dialog."""

from collections.abc import Awaitable, Callable

import pytest

from bot.client import LmsClient, Material
from tests.bot.commands.chatting import Chat, first_id, labels

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


async def published(grace: Chat, title: str, **values: object) -> str:
    """The id of a new material."""
    file = grace.attach("solutions.md", f"# {title}\n\nThe answer is 42.".encode())
    reply = await grace.run("upload", title=title, notify=False, file=(file,), **values)
    return first_id(reply)


async def replaced(grace: Chat, client: LmsClient, material: str, **values: object) -> Material:
    file = grace.attach("corrected.md", b"The answer is 43.")
    await grace.run("upload", notify=False, file=(file,), replaces=material, **values)
    return await client.as_user(grace.token).get(Material, material)


async def test_a_corrected_solution_stays_hidden_from_the_tutor(chat: Chats, client: LmsClient) -> None:
    grace = await chat("grace")
    material = await published(grace, "Solutions", topic="Week 1", tutor=False)
    new = await replaced(grace, client, material)
    assert (new.title, new.topic, new.unquotable) == ("Solutions", "Week 1", True)
    assert new.text == "The answer is 43."
    new = await replaced(grace, client, material, title="Answers", topic="Week 2", tutor=True)
    assert (new.title, new.topic, new.unquotable) == ("Answers", "Week 2", False)


async def test_a_withdrawn_material_is_not_offered(chat: Chats) -> None:
    grace = await chat("grace")
    first, second = await published(grace, "Solutions"), await published(grace, "Model solutions")
    await grace.run("withdrawmaterial", material=first)
    (arg,) = (arg for arg in grace.command("upload").args if arg.name == "replaces")
    assert arg.choices is not None
    file = grace.attach("solutions.md", b"The answer is 43.")
    offered = await arg.choices(grace, {"title": None, "file": (file,)})
    assert [choice.value for choice in offered] == [second, "no"]


async def test_the_card_of_a_withdrawal_names_other_materials_with_the_file(chat: Chats) -> None:
    grace = await chat("grace")
    first, second = await published(grace, "Solutions"), await published(grace, "Solutions")
    card = await grace.card("withdrawmaterial", material=first)
    assert f"Solutions ({second}) has the same file" in card.text.plain
    await grace.run("withdrawmaterial", material=second)
    card = await grace.card("withdrawmaterial", material=first)
    assert "the same file" not in card.text.plain
    assert labels(await grace.run("materials", which=first))[:2] == ["Replace the file", "Unpublish"]
