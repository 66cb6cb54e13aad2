"""Tutors with fixed answers, and students who ask them in the chat."""

from collections.abc import Awaitable, Callable, Sequence
from datetime import timedelta

from bot.client import Answer, Citation, LmsClient, NewMaterial
from bot.core.messages import NOTIFICATION_MARK, Reply
from bot.core.richtext import Style
from protos.tutor_pb2 import Passage
from tests.bot.commands.chatting import Chat
from tests.bot.everybody import NOW, Conversations
from tests.solo.real_tutor import PAGE
from tests.world import PEOPLE

Chats = Callable[[str], Awaitable[Chat]]
QUOTATION = Answer(
    text="Clocks drift. They are set anew.",
    author="",
    by_tutor=True,
    citations=(
        Citation(material_id="M1", material_title="Clocks", place="page 1", quote="Clocks drift."),
        Citation(material_id="M2", material_title="Time", place="section 3", quote="They are set anew."),
    ),
    model="small",
    abstained=False,
    generated=False,
)
OF_TUTOR = Answer(
    text="Clocks drift by heat.",
    author="",
    by_tutor=True,
    citations=(Citation(material_id="Q7", material_title="FAQ", place="", quote="Clocks drift by heat."),),
    model="small",
    abstained=False,
    generated=False,
)
INSTRUCTIONS = "Describe your loaf. The report should be two pages long.\n\n<!-- SECRET: rye -->"
FEEDBACK = "The oven was too cold, so the crumb is gummy."
DUE = NOW + timedelta(days=3)


def marked(reply: Reply) -> list[str]:
    return [span.text for span in reply.text.spans if span.style is Style.BOLD][1:]


def quoting_tutor(question: str, materials: Sequence[Passage]) -> Answer:
    return QUOTATION


def fixed_tutor(question: str, passages: Sequence[Passage]) -> Answer:
    return OF_TUTOR


async def instructor(everybody: Conversations) -> LmsClient:
    client = everybody.classroom.client
    return client.as_user((await client.login("alan", PEOPLE["alan"].password)).token)


async def ask_about_sourdough(everybody: Conversations) -> None:
    await everybody.sign_in("ada", "grace")
    alan = await instructor(everybody)
    await alan.post(
        "bread-page",
        NewMaterial(title="Bread", file=await alan.upload("bread.md", "text/markdown", PAGE.encode())),
    )
    await everybody.say("ada", "/ask tutor what is sourdough")


def last_reply(everybody: Conversations, speaker: str) -> str:
    """Skips notifications, which can arrive at any time."""
    texts = (each.text.plain for each in reversed(everybody.told(speaker)))
    return next(text for text in texts if not text.startswith(NOTIFICATION_MARK))


async def client_of(everybody: Conversations, name: str) -> LmsClient:
    client = everybody.classroom.client
    return client.as_user((await client.login(name, PEOPLE[name].password)).token)


async def reply_after(everybody: Conversations, *messages: str) -> str:
    for message in messages:
        await everybody.say("ada", message)
    return last_reply(everybody, "ada")


async def reply(room: Conversations, line: str) -> str:
    await (room.press("ada", line[1:-1]) if line.startswith("[") else room.say("ada", line))
    return last_reply(room, "ada")
