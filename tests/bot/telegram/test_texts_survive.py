"""Any text is stored as it was typed: in a quiz, a submission, a question and feedback, through the console
and through each of Telegram's apps."""

import asyncio
import io
import json
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from textwrap import indent
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.console.adapter import ConsoleAdapter
from bot.adapters.console.input import Complete
from bot.adapters.console.output import JsonPrinter, Output
from bot.app import Classroom, run_adapter
from bot.client import Grade, LmsClient, Quiz, Submission
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.memory.shown_answers import ShownAnswers
from bot.state.store import BotStore
from tests.bot.telegram.apps import APPS, App
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer
from tests.query_client import Queries
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

ROUNDS = 3
WORDS = (
    *("x**2", "**kwargs", "2 ** 8", "__init__", "a || b", "~~x", "`ls -l`", "`a**b`", "**so**", "||hint||"),
    *("**a __b__ c**", "O(n)", "log(a) + log(b)", "*p = 5;", "--n;", "a*b", "snake_case", "x=5", "a==b"),
    *("<b>", "</code>", "&amp;", "a < b", "\\n", "C:\\dir\\", '"quoted"', "„so“", "it's", "[x]", "a[i]"),
    *("$x^2$", "{0}", "%s", "/help", ":quit", "@ada", "https://example.org/a_b?c=1", "1)", "-", ">", "="),
    *("#1", "…", "größer", "中文", "שלום", "🙂", "👩‍🔬", "𝒳", "e\u0301", "a\u00a0b", "two  spaces"),
)

Say = Callable[[str, str], Awaitable[str]]
"""Gets a user name, and a message or ":press LABEL". Returns the text of the replies."""


def line(random: Random) -> str:
    """It begins and ends with a word: white space around a message is removed, and so are quotes."""
    return " ".join(["See", *random.choices(WORDS, k=random.randint(3, 10)), f"end{random.randrange(10**6)}"])


def code(random: Random) -> str:
    body = [" " * random.choice((0, 2, 4, 8)) + random.choice(WORDS) for _ in range(random.randint(1, 4))]
    return "\n".join([f"```{random.choice(('', 'python', 'c'))}", "f:", *body, "```"])


def text(random: Random) -> str:
    parts = [random.choice((line, line, code))(random) for _ in range(random.randint(1, 3))]
    return line(random) + "".join(random.choice(("\n", "\n\n")) + part for part in parts)


async def check(say: Say, client: LmsClient, random: Random) -> None:
    async def give(username: str, command: str, typed: str) -> str:
        """In the line of the command, or as the answer to the bot's question."""
        if random.random() < 0.5:
            return await say(username, f"{command} {typed}")
        await say(username, command)
        return await say(username, typed)

    for username in ("grace", "ada"):
        await say(username, f"/login {username}")
        await say(username, PEOPLE[username].password)
    token = await sign_in(client, "grace")
    await say("grace", "/newassignment Essay 20 +7d Why?")
    await say("grace", ":press Confirm")
    for number in range(1, ROUNDS + 1):
        work, question, feedback = text(random), text(random), text(random)
        assert work in await give("ada", "/submit A1", work)
        await say("ada", ":press Hand in")
        assert (await client.as_user(token).get(Submission, f"S{number}")).text == work
        assert work in await say("grace", f"/submissions S{number}")

        await give("ada", "/ask instructor", question)
        assert (await Queries(client.as_user(token)).query(f"Q{number}")).text == question

        await say("grace", f"/grade S{number} 18 {feedback}")
        assert (await client.as_user(token).get(Grade, f"S{number}")).feedback == feedback

        asked, explanation = f"{line(random)}?\n{code(random)}", line(random)
        choices = (line(random), line(random), f"{line(random)}\n{code(random)}")
        listed = [indent(choice, "  ").lstrip() for choice in choices]
        written = f"{asked}\n* {listed[0]}\n- {listed[1]}\n- {listed[2]}\n> {explanation}"
        card = await say("grace", f"/newquiz Quiz{number} +2d\n{written}")
        assert "Publish the quiz" in card, written
        await say("grace", ":press Confirm")
        (stored,) = (await client.as_user(token).get(Quiz, f"A{number + 1}")).questions
        assert [stored.text, *stored.choices, stored.explanation] == [asked, *choices, explanation]
        assert stored.right == (0,)


class Prompt:
    """A line can have line breaks, as one that is pasted."""

    interactive = False
    typed_ahead = False

    def __init__(self) -> None:
        self.lines: asyncio.Queue[str] = asyncio.Queue()
        self._has_read = False

    async def read(self, chat: str, secret: bool, complete: Complete, draft: str = "") -> str:
        if self._has_read:
            self.lines.task_done()
        self._has_read = True
        return await self.lines.get()


@asynccontextmanager
async def console(client: LmsClient, folder: Path) -> AsyncIterator[Say]:
    prompt, printed, shown_answers = Prompt(), io.StringIO(), ShownAnswers()
    calendar = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC"))
    room = Classroom(client, build_registry(client, calendar, shown_answers), shown_answers, calendar)
    adapter = ConsoleAdapter("grace", prompt, JsonPrinter(Output(printed)), folder)
    store = BotStore(folder / "bot.db", adapter.name)
    speaker = "grace"

    async def say(username: str, typed: str) -> str:
        nonlocal speaker
        start = printed.tell()
        if username != speaker:
            speaker = username
            prompt.lines.put_nowait(f":as {username}")
        prompt.lines.put_nowait(typed)
        await asyncio.wait_for(prompt.lines.join(), 120)
        return "\n".join(json.loads(each)["text"] for each in printed.getvalue()[start:].splitlines())

    task = asyncio.create_task(run_adapter(adapter, room, store, active_only=True))
    try:
        yield say
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task
        store.close()


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 8))])
class TestAnyTextSurvives:
    async def test_the_console(self, client: LmsClient, tmp_path: Path, seed: int) -> None:
        async with console(client, tmp_path) as say:
            await check(say, client, Random(seed))

    @pytest.mark.parametrize("app", APPS)
    async def test_telegram(
        self, chatting: Chatting, server: BotApiServer, client: LmsClient, app: App, seed: int
    ) -> None:
        people = {"grace": Person(server, 1001), "ada": Person(server, 1002)}

        async def say(username: str, typed: str) -> str:
            person = people[username]
            person.app = app
            before = [len(message.versions) for message in person.messages()]
            label = typed.removeprefix(":press ")
            if label == typed:
                await chatting.handled(person.say(typed))
            else:
                card = next(each for each in reversed(person.messages()) if label in each.labels)
                await chatting.handled(person.tap(card, label))
            return "\n".join(
                message.text
                for at, message in enumerate(person.messages())
                if at >= len(before) or len(message.versions) > before[at]
            )

        await check(say, client, Random(f"{app.__name__} {seed}"))
