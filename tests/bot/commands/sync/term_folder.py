"""A term's folder, and its sync in the chat."""

from collections.abc import Awaitable, Callable, Mapping

from bot.client import Material
from bot.core.declarations.confirmation import Card
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat
from tests.bot.course_folder.syncing import zipped

Chats = Callable[[str], Awaitable[Chat]]
Files = Mapping[str, str | bytes]
SETTINGS = """start = 2026-11-02
late_days = 5
late_days_per_assignment = 2
letters = "A 90, B 79.5, F"
round = true
[[group]]
name = "Bonus"
weight = 5
extra_credit = true
[[assignment]]
title = "Contest"
points = 4
due = "week 14 mon 10:00"
paper = true
group = "Bonus"
[[group]]
name = "Homework"
weight = 87.5
drop = 1
[[group]]
name = "Quizzes"
weight = 12.5
[[assignment]]
file = "week*/homework.md"
files = ["*.py"]
rubric = "code:8, style:2"
due = "fri 18:00"
cutoff = "+2d"
late = "10%/day"
min = "50%"
group = "Homework"
[[assignment]]
file = "week2/homework.md"
due = "fri 18:00 +1w"
best = true
final = true
late_days = 0
[[quiz]]
file = "week*/quiz.txt"
due = "sun"
group = "Quizzes"
[[announcement]]
at = "week 2 wed 9:00"
text = "Bring a laptop."
[[announcement]]
at = "week 3 wed 9:00"
text = "Bring a laptop."
"""
TERM = {
    "course.toml": SETTINGS,
    "week1/notes.md": "# Input\nPrograms read.",
    "week1/homework.md": "# Greeting\r\n\r\nPrint a name.\r\n",
    "week1/solution.py": "print(1)",
    "week1/starter.py": "print()",
    "week2/notes.md": "# Loops\nLoops repeat.",
    "week2/handout.txt": "Count to ten.",
    "week2/homework.md": "# Counting\nPrint ten numbers.",
    "week2/quiz.txt": "What repeats? (0.5 points)\n* a loop\n- a name\n",
}


async def plan(chat: Chat, files: Files | bytes) -> tuple[str, str]:
    """The card's text, empty if there is none, and its basis."""
    file = chat.attach("course.zip", files if isinstance(files, bytes) else zipped(files))
    shown = await chat.preview("sync")({"export": None, "file": (file,)})
    return shown.reply.text.plain if isinstance(shown, Card) else "", shown.prepared


async def confirm(chat: Chat, basis: str) -> Reply:
    return await chat.run("sync", file=(chat.attach("course.zip", chat.contents["course.zip"]),), basis=basis)


async def sync(chat: Chat, files: Files) -> str:
    """Returns the card's text, after checking that a second run would do nothing."""
    shown, basis = await plan(chat, files)
    assert "Refused" not in (reply := await confirm(chat, basis)).text.plain, reply.text.plain
    assert (await plan(chat, files))[0] == ""
    return shown


async def titles(chat: Chat) -> list[str]:
    return [f"{each.id} {each.title}" for each in await chat.lms.get_all(Material)]
