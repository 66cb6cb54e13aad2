"""Files as Excel and editors save them. A card shows guessed letters before anything is saved."""

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta

import pytest

from bot.client import User
from bot.content.tables.workbooks import write_workbook
from bot.core.declarations.confirmation import PREPARED, Card
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
GUESS = "The file is not UTF-8, so I guessed "
LATER = datetime(2090, 1, 1, tzinfo=UTC)
GRADES = "username;assignment;submission;version;points;feedback\nada;A1;S1;0;8;{}\n"
POLISH = "Czapla siwa łowi ryby w płytkiej wodzie"


@pytest.mark.parametrize(
    ("encoding", "delimiter", "names"),
    [
        ("utf-8-sig", ",", "Hélène Lefèvre, 山田 太郎"),
        ("utf-16", "\t", "Hélène Lefèvre, 山田 太郎"),
        ("cp1252", ";", "Jürgen Müller, Björn Weiß"),
        ("cp1252", ";", "José Muñoz"),
        ("cp1252", ";", "Niccolò Rossi"),
        ("cp1250", ";", "Łukasz Wróbel, Małgorzata Żak"),
        ("cp1251", ";", "Иван Петров, Ольга Смирнова"),
        ("mac-roman", ",", "Hélène Lefèvre"),
        ("cp932", ",", "山田 太郎"),
        ("gbk", ",", "王伟, 李娜"),
    ],
)
async def test_a_roster_is_read_in_the_spelling_that_the_user_chooses(
    chat: Chats, encoding: str, delimiter: str, names: str
) -> None:
    root, meant = await chat("root"), {f"s{at}": name for at, name in enumerate(names.split(", "))}
    text = "".join(f"{delimiter.join(row)}\r\n" for row in [("username", "name"), *meant.items()])
    values = {"file": (root.attach("roster.csv", text.encode(encoding)),), "encoding": None}
    choices = await root.command("importusers").arg("encoding").choices(root, values)
    assert bool(choices) != encoding.startswith("utf")
    if choices:
        (values["encoding"],) = (
            x.value for x in choices if all(word in text for word in x.label.split(", "))
        )
    card = await root.preview("importusers")(values)
    assert isinstance(card, Card)
    await root.run("importusers", **values, **{PREPARED: card.prepared})
    assert {each.username: each.display_name for each in await root.lms.get_for(User, [*meant])} == meant
    assert GUESS not in card.reply.text.plain


@pytest.mark.parametrize("saved_as", ["utf-8", "utf-16", "xlsx"])
async def test_the_chosen_spelling_does_not_spoil_a_corrected_file(chat: Chats, saved_as: str) -> None:
    root, rows = await chat("root"), [["username", "name"], ["jose", "José Núñez"]]
    text = "\n".join(map(",".join, rows))
    content = write_workbook("Class", rows) if saved_as == "xlsx" else text.encode(saved_as)
    card = await root.card("importusers", file=(root.attach("roster", content),), encoding="cp1252")
    assert "José Núñez (jose)" in card.text.plain


@pytest.mark.parametrize(
    ("command", "argument", "name", "text", "values"),
    [
        ("importgrades", "file", "a.csv", GRADES, {}),
        ("setteams", "file", "a.csv", "username;team\nada;{0}\nlinus;{0}\n", {"assignment": "A1"}),
        ("newquiz", "files", "a.txt", "{}?\n* Yes\n- No\n", {"title": "Birds", "closes": LATER}),
        ("upload", "file", "a.md", "{}\n", {}),
    ],
)
async def test_each_card_shows_the_guessed_letters(
    chat: Chats, clock: Clock, command: str, argument: str, name: str, text: str, values: dict
) -> None:
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    await (await chat("ada")).run("submit", assignment="A1", text="Ticks.")
    file = grace.attach(name, text.format(POLISH).encode("cp1250"))
    card = await grace.card(command, **values, **{argument: (file,)})
    assert f"{GUESS}Windows-1250: łowi." in card.text.plain
