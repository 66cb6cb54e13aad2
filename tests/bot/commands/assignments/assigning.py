"""Creates assignments and groups in the chat, and reads the totals."""

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta
from typing import Any

from bot.client import Assignment, NewScores, Progress, ScoreEdit
from bot.core.declarations.confirmation import PREPARED, Card
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat
from tests.bot.course_folder.syncing import request_id

Chats = Callable[[str], Awaitable[Chat]]
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
DUE = datetime(2026, 11, 6, 17, 0, tzinfo=UTC)
NO_GRADE, EXCUSED = -1, -2
"""The values of cells in the gradebook."""


async def assign(chat: Chats, due: datetime, **values: Any) -> str:
    reply = await (await chat("grace")).run("newassignment", title="Clocks", points=10, due=due, **values)
    return reply.buttons[0][0].data.split(":")[1]


async def confirmed(chat: Chat, command: str, **values: Any) -> tuple[str, Reply]:
    """Returns the text of the card, and the reply to its confirmation."""
    shown = await chat.preview(command)(values)
    assert isinstance(shown, Card)
    return shown.reply.text.plain, await chat.run(command, **values, **{PREPARED: shown.prepared})


async def create(chat: Chat, title: str, **values: Any) -> str:
    return (await confirmed(chat, "newassignment", **{"title": title, "points": 10, "due": DUE} | values))[0]


async def weighted(chat: Chats, groups: str = "Labs 40:; Exams 60:", rules: str | None = None) -> Chat:
    grace = await chat("grace")
    await confirmed(grace, "weights", groups=groups, rules=rules)
    return grace


async def groups_of(chat: Chat) -> dict[str, str]:
    """By title. The assignments and the weights must agree."""
    assignments, weights = await chat.lms.get_all(Assignment), await chat.lms.grade_weights()
    stored = {id_: group.name for group in weights.groups for id_ in group.assignment_ids}
    assert stored == {each.id: each.rules.group for each in assignments if each.rules.group}
    return {each.title: each.rules.group for each in assignments}


async def score(chat: Chat, assignment: str, points: int | str) -> None:
    value = EXCUSED if isinstance(points, str) else 100 * points
    edit = ScoreEdit(
        assignment_id=assignment, student="ada", value=value, seen_value=NO_GRADE, seen_maximum=1000
    )
    await chat.lms.post(request_id(), NewScores(edits=[edit]))
    await chat.lms.release(request_id(), assignment)


async def total(chat: Chat) -> int | None:
    return (await chat.lms.get_all(Progress, student="ada"))[0].total.percent_hundredths
