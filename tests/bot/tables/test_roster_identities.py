"""Which account a row of a roster belongs to."""

import json
from collections.abc import Awaitable, Callable
from datetime import UTC, datetime

import pytest

from bot.client import LmsClient, LmsError, User, new_term
from bot.commands.people.same_person import Plan, decide
from bot.content.tables.csv_files import BadSheet
from bot.content.tables.roster_files import Roster, read_roster
from bot.content.tables.roster_namesakes import find_namesakes, without_rows
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from protos.limits import RENAMES_MAX
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow


async def import_(root: Chat, *rows: str) -> str:
    """Returns the card."""
    values = {"file": (root.attach("class.csv", "\n".join(["Login,Name,Student ID,Email", *rows]).encode()),)}
    confirm = root.preview("importusers")
    shown = await confirm({**values, "columns": None})
    assert isinstance(shown, Card)
    first = await root.run("importusers", **values, **{PREPARED: shown.prepared})
    assert await root.run_again("importusers", **values, **{PREPARED: shown.prepared}) == first
    return shown.reply.text.plain


@pytest.fixture
async def root(chat: Callable[[str], Awaitable[Chat]]) -> Chat:
    root = await chat("root")
    await import_(root, "noor,Noor Ali,4711,NA@uni.example", "grace,Grace,12")
    return root


async def test_the_user_is_renamed_with_the_import(root: Chat, client: LmsClient) -> None:
    shown = await import_(root, "nlee,Noor Lee,4711", "ghopper,Grace,12", "dora,Dora Dahl,4712")
    assert shown.startswith("Import the roster: 1 new, 2 changed?")
    assert "the same “Student ID”, and are renamed:\n• 4711: Noor Ali (noor) → Noor Lee (nlee)" in shown
    users = await client.as_user(root.token).get_for(User, ["noor", "grace"])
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


@pytest.mark.parametrize(
    ("row", "problem"),
    [
        ("noor,Noor Khan,999", "noor belongs to Noor Ali; .*/rename noor noor Noor Khan"),
        ("noor@other.example,Noor Khan", "noor belongs to Noor Ali"),
        ("na@uni.example,Noor Ali", "line 2: email: belongs to Noor Ali"),
    ],
)
async def test_nobody_gets_a_second_account_or_that_of_somebody_else(
    root: Chat, row: str, problem: str
) -> None:
    with pytest.raises(BadSheet, match=problem):
        await import_(root, row)


@pytest.mark.parametrize(
    ("row", "line"),
    [
        ("nali,Noor Ali,004711", "• 004711: Noor Ali (noor) → Noor Ali (nali)"),
        ("noor,Noor Khan", "• noor: Noor Ali → Noor Khan"),
        ("noor,Noor Ali,4712", "• noor: 4711 → 4712"),
        ("sami,Sami Ali,,na@uni.example", "Import 1 new user?"),
    ],
)
async def test_the_card_shows_what_happens_to_an_account(root: Chat, row: str, line: str) -> None:
    assert line in (await import_(root, row)).splitlines()


async def test_the_account_of_a_past_term_goes_only_to_the_same_person(root: Chat) -> None:
    await root.lms.start_term("next-term", new_term("Next", datetime(2040, 1, 2, tzinfo=UTC), "", "First", 1))
    with pytest.raises(BadSheet, match="noor belongs to Noor Ali"):
        await import_(root, "noor,Noor Khan")
    with pytest.raises(LmsError, match="noor belongs to Noor Ali"):
        await root.run("adduser", username="noor", role="student", display_name="Noor Khan", password="")
    assert "Noor Ali (noor) → Noor Khan (nkhan)" in await import_(root, "nkhan,Noor Khan,4711")


async def test_the_card_shows_a_name_that_loses_a_word_and_a_number_that_gains_one(root: Chat) -> None:
    assert "noor: Noor Ali → Ali\n• noor: 4711 → 4711.1" in await import_(root, "noor,Ali,4711.1")


async def test_a_disabled_student_in_the_roster_is_named(root: Chat) -> None:
    await root.run("disable", username="noor")
    with pytest.raises(BadValue, match="stay disabled until you /enable them: noor"):
        await import_(root, "noor,Noor Ali,4711")


async def test_an_address_that_an_empty_cell_does_not_remove_is_named(root: Chat) -> None:
    with pytest.raises(BadValue, match="keep their e-mail address until you import another: noor"):
        await import_(root, "noor,Noor Ali,4711,")


async def test_no_second_account_is_made_for_somebody_without_a_number(root: Chat) -> None:
    await import_(root, "jose.ruiz,Jose Ruiz")
    shown = await import_(root, "jruiz,Ruiz José,1", "nali,Noor Ali,2", "ada,Ada", "ada2,Ada,3")
    assert "• Ruiz José (jruiz) · 1 · account: Jose Ruiz (jose.ruiz)" in shown
    assert shown.count("account: ") == 2  # with the warning
    assert await root.lms.get_for(User, ["jruiz"]) == []


async def test_the_card_says_that_a_number_has_lost_its_leading_zeros(root: Chat) -> None:
    assert "leading zeros" not in await import_(root, "noor,Noor Ali,004711")
    assert "004711 → 4711\nSpreadsheets drop the leading zeros" in await import_(root, "noor,Noor Ali,4711")


async def test_the_card_shows_a_replaced_address(root: Chat) -> None:
    assert "noor: na@uni.example → n@b.example" in await import_(root, "noor,Noor Ali,4711,n@b.example")


async def test_the_card_shows_who_leaves_a_section(root: Chat) -> None:
    first = root.attach("a.csv", b"username,name,section\nada,Ada,Lab A\nlinus,Linus,Lab A")
    await root.run("importusers", file=(first,))
    second = root.attach("b.csv", b"username,name,section\nada,Ada,Lab B\nlinus,Linus,lab a")
    shown = (await root.card("importusers", file=(second,))).text.plain
    assert "ada: Lab A → Lab B" in shown
    assert "linus:" not in shown


async def test_nobody_is_renamed_only_for_a_middle_name_or_a_comma(root: Chat) -> None:
    await import_(root, "gg,Gabriel García Márquez", "ada,Ada Lovelace")
    rows = "username,givenName,middleName,familyName\ngg,Gabriel,,García Márquez\nada,Ada,King,Lovelace\n"
    with pytest.raises(BadValue, match="all 2 users are up to date"):
        await root.card("importusers", file=(root.attach("a.csv", rows.encode()),))
    more = root.attach("b.csv", f"{rows}jg,José,,García López".encode())
    assert "2 users are unchanged" in (await root.run("importusers", file=(more,))).text.plain


def roster_of(*rows: str) -> Roster:
    return read_roster("\n".join(["Login,Name,Student ID,Status", *rows]).encode())


def joined(username: str, name: str, role: str = "student") -> User:
    return User(username=username, display_name=name, role=role, self_named=True)


def test_a_name_that_fits_several_is_decided_one_by_one() -> None:
    roster = roster_of("bl1,Ben Lee,1", "bl2,Ben Lee,2", "ada,Ada Orr,3", "tia,Tia Paz,4")
    everybody = [joined("ben", "Ben Lee"), joined("orr", "Ada Orr"), joined("paz", "Tia Paz", "instructor")]
    found = find_namesakes(roster, everybody, [], {})
    assert (found.waiting, found.same) == ({"bl1", "bl2", "ada"}, [])
    plan = Plan(undecided=[(each.row.username, each.user.username) for each in found.open])
    assert json.loads(decide({PREPARED: plan.as_text()}, "all=same")) == {"ada": "orr"}
    assert decide({PREPARED: plan.as_text()}, "ada/ben") is None
    found = find_namesakes(roster, everybody, [], {"bl2": "ben"})
    assert ([each.row.username for each in found.same], found.waiting) == (["bl2"], {"ada"})


def test_a_user_name_made_from_a_typed_name_gets_no_number_unasked() -> None:
    roster = roster_of("ben.lee,Ben Lee,4711,active", "ben.lee,Ben Lee,4711,dropped")
    waiting = find_namesakes(roster, [joined("ben.lee", "Ben Lee")], [], {}).waiting
    rest = without_rows(roster, waiting)
    assert (waiting, rest.rows, rest.dropped) == ({"ben.lee"}, (), ())


def test_renames_beyond_the_limit_wait_for_the_next_import() -> None:
    numbers = range(RENAMES_MAX + 2)
    roster = roster_of(*(f"new{at},Ben N{at},{at + 1}" for at in numbers))
    everybody = [joined(f"old{at}", f"Ben N{at}") for at in numbers]
    found = find_namesakes(roster, everybody, [], {f"new{at}": f"old{at}" for at in numbers})
    assert (len(found.same), len(found.waiting), found.open) == (RENAMES_MAX, 2, [])
