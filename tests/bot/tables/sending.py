"""Sends a table of grades, and reads what was saved."""

import csv
import io

from bot.core.declarations.confirmation import PREPARED, Card
from tests.bot.commands.chatting import Chat


def saved(sheet: list[dict[str, str]]) -> bytes:
    """As a German Excel saves it."""
    out = io.StringIO()
    writer = csv.DictWriter(out, list(sheet[0]), delimiter=";")
    writer.writeheader()
    writer.writerows(sheet)
    return out.getvalue().encode("cp1252")


async def send(grace: Chat, command: str, **values: object) -> None:
    card = await grace.preview(command)(values)
    assert isinstance(card, Card)
    await grace.run(command, **values, **{PREPARED: card.prepared})
