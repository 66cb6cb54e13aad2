"""The audit log in the chat: filters and pages."""

import asyncio
import re
from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import LmsClient, NewReveal, NewUser
from bot.commands.grading.rubric_input import Marks
from bot.core.chat_state import Session
from bot.core.i18n import using_language
from bot.core.messages import Reply, Role
from bot.core.parsing import parser
from lms_cluster.api.auth import digest, new_token
from lms_cluster.operator_client import OperatorClient
from raft.runtime.secret import ClusterSecret
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom
from tests.solo.raft_node import NODE_ID

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


def told_by(reply: Reply) -> list[str]:
    """The headline and the acts with their details, without their times and places in the log."""
    return re.sub(
        r"^• | · [^·\n]+ CET| · (entry|Eintrag) .*", "", reply.text.plain, flags=re.MULTILINE
    ).splitlines()


async def let_an_operator_reset(root: Chat, classroom: SoloClassroom, client: LmsClient) -> None:
    """The administrator, who comes in again with the operator's code."""
    code = new_token()
    operator = OperatorClient({NODE_ID: classroom.address}, ClusterSecret(classroom.secret))
    await asyncio.to_thread(operator.reset_administrator, "root", digest(code))
    session = await client.login_by_link(code)
    root.sign_in(Session(session.token, "root", Role.ADMINISTRATOR))


async def test_the_audit_of_a_person_joins_what_they_did_and_what_was_done_to_them(chat: Chats) -> None:
    root, grace = await chat("root"), await chat("grace")
    await grace.run("announce", text="One.")
    await root.run("disable", username="grace")
    assert told_by(await root.run("audit", of="grace")) == [
        "Audit log of grace",
        "root: disable and enable users, grace · disabled",
        "grace: announce, N1",
        "root: add users, grace",
    ]


async def test_what_an_operator_did_is_told_as_an_operators(
    chat: Chats, classroom: SoloClassroom, client: LmsClient
) -> None:
    root = await chat("root")
    await let_an_operator_reset(root, classroom, client)
    told = told_by(await root.run("audit", of="root"))
    assert told[:2] == ["Audit log of root", "an operator: reset passwords, root"]
    with using_language("de"):
        german = (await root.run("audit", of="root")).text.plain
    assert "wer die Kursserver betreibt: " in german


async def test_an_operators_acts_are_found_as_a_persons_are(
    chat: Chats, classroom: SoloClassroom, client: LmsClient
) -> None:
    """Beside those of somebody whose user name that is."""
    root = await chat("root")
    await client.as_user(root.token).post(
        "r" * 32, NewUser(username="operator", display_name="Olga Perator", role="student", password="")
    )
    await let_an_operator_reset(root, classroom, client)
    assert told_by(await root.run("audit", of="operator")) == [
        "Audit log of operator",
        "an operator: reset passwords, root",
        "root: add users, operator",
    ]


async def test_the_audit_goes_back_page_by_page(chat: Chats) -> None:
    root, grace = await chat("root"), await chat("grace")
    for number in range(9):
        await grace.run("announce", text=f"Number {number}.")
    first = await root.run("audit", of="grace")
    assert [button.data for row in first.buttons for button in row] == ["audit", "audit:page=2:grace"]
    assert "N9" in first.text.plain
    second = await root.run("audit", of="grace", page=2)
    assert "root: add users, grace" in second.text.plain
    assert [button.data for row in second.buttons for button in row] == ["audit", "audit:page=1:grace"]


async def test_the_audit_since_a_moment_goes_back_no_further_and_its_taps_keep_to_it(
    chat: Chats, clock: Clock
) -> None:
    root, grace = await chat("root"), await chat("grace")
    clock.pass_by(timedelta(days=8))
    for number in range(9):
        await grace.run("announce", text=f"Number {number}.")
    since = root.command("audit").args[1].parse("-7d 18:00")
    first = await root.run("audit", of="grace", since=since)
    assert first.text.plain.startswith("Audit log of grace since Wed 4 Nov 2026 18:00 CET\n")
    _, (onward,) = first.buttons
    assert onward.data == "audit:page=2:since=2026-11-04 18.00:grace"
    command = root.command("audit")
    given = parser.parse_arguments(
        parser.parse_button(onward.data, [arg.name for arg in command.args]).body, command.args
    )
    words = {arg.name: arg.parse(given.words[arg.name]) for arg in command.args}
    assert words == {"page": 2, "since": since, "of": "grace"}
    second = await root.run("audit", **words)
    assert "grace: announce, N1" in second.text.plain
    assert "add users" not in second.text.plain
    nothing = await root.run("audit", of="nobody", since=since)
    assert nothing.text.plain == "No entries for nobody since Wed 4 Nov 2026 18:00 CET."


async def test_the_button_for_the_next_page_keeps_a_long_name_and_the_time(
    chat: Chats, client: LmsClient, clock: Clock
) -> None:
    root, long_name = await chat("root"), "n" * 32
    await client.as_user(root.token).post(
        "r" * 32, NewUser(username=long_name, display_name="Long", role="student", password="")
    )
    for number in range(9):
        await root.run("disable" if number % 2 else "enable", username=long_name)
    since = clock() - timedelta(days=1)
    shown = await root.run("audit", of=long_name, since=since)
    next_page = shown.buttons[-1][-1].data
    assert next_page.startswith("audit:page=2:since=")
    assert next_page.endswith(f":{long_name}")


async def test_an_id_may_be_written_small(chat: Chats) -> None:
    root, grace = await chat("root"), await chat("grace")
    await grace.run("announce", text="One.")
    assert "grace: announce, N1" in (await root.run("audit", of="n1")).text.plain


async def test_actions_are_translated_and_what_somebody_wrote_is_not(chat: Chats, client: LmsClient) -> None:
    root, ada = await chat("root"), await chat("ada")
    await Queries(client.as_user(ada.token)).ask_staff("request-1", "Why is a quorum odd?")
    await root.run("disable", username="ada")
    await client.as_user(root.token).post("request-2", NewReveal(query_id="Q1", reason="disabled"))
    with using_language("de"):
        lines = told_by(await root.run("audit", of="root"))
    assert lines[1:3] == [
        "root: erfahren, wer eine Frage gestellt hat, Q1 · disabled",
        "root: Personen ausschließen und wieder zulassen, ada · ausgeschlossen",
    ]


async def test_the_audit_tells_an_administrator_no_points_and_nobodys_extension(
    chat: Chats, clock: Clock
) -> None:
    root, grace, ada = await chat("root"), await chat("grace"), await chat("ada")
    due = clock() + timedelta(days=1)
    await grace.run("newassignment", title="Clocks", points=10, due=due)
    await ada.run("submit", assignment="A1", text="Ticks.")
    await grace.run("grade", submission="S1", points=Marks(700))
    await grace.run("extend", assignment="A1", student="ada", due=due + timedelta(days=1))
    assert told_by(await root.run("audit", of="grace"))[1:4] == [
        "grace: grant extensions, E1 · A1",
        "grace: grade, S1",
        "grace: set assignments, A1",
    ]
