"""Draws a chat as a web page, from the messages that went through the Bot API server of the tests."""

from collections import defaultdict
from collections.abc import Sequence
from html import escape
from pathlib import Path

from tests.bot.telegram.markup import Entity
from tests.bot.telegram.protocol import BotMessage, Json
from tests.bot.telegram.server import BotApiServer

STYLE = Path(__file__).with_suffix(".css")


class RecordingServer(BotApiServer):
    """Also keeps what people send."""

    def __init__(self) -> None:
        super().__init__()
        self.sent: list[Json] = []

    def deliver(self, update: Json) -> Json:
        if "message" in update:
            self.sent.append(update["message"])
        return super().deliver(update)


def chat_page(server: RecordingServer, first: Json) -> str:
    """The chat of the message `first` as it stands, from that message on."""
    chat = first["chat"]["id"]
    reactions = {number: emoji for where, number, emoji in server.reactions if where == chat}
    bubbles = {each.id: _of_bot(each) for each in server.said if each.chat == chat}
    for each in server.sent:
        if each["chat"]["id"] == chat:
            bubbles[each["message_id"]] = _of_person(each, reactions.get(each["message_id"], ""))
    shown = (
        bubble
        for number, bubble in sorted(bubbles.items())
        if number >= first["message_id"] and (chat, number) not in server.deleted
    )
    return (
        f"<!doctype html><style>{STYLE.read_text('utf-8')}</style>"
        f"<header><i>H</i><b>Homeroom</b><small>rendered</small></header><main>{''.join(shown)}</main>"
    )


def _of_person(message: Json, reaction: str) -> str:
    file = _part("file", message.get("document", {}).get("file_name", ""))
    text = escape(message.get("text") or message.get("caption", ""))
    return f'<article class="own"><div class="text">{file}{text}{_part("reaction", reaction)}</div></article>'


def _of_bot(message: BotMessage) -> str:
    if message.poll or message.picture:
        raise ValueError("polls and pictures are not drawn; choose other messages")
    text = _part("file", message.file_name) + formatted(message.text, message.entities)
    buttons = ("".join(_part("button", label) for label, _ in row) for row in message.rows_now)
    keyboard = "".join(f'<div class="buttons">{row}</div>' for row in buttons)
    return f'<article><div class="text">{text}</div>{keyboard}</article>'


def _part(kind: str, text: str) -> str:
    return f'<span class="{kind}">{escape(text)}</span>' if text else ""


def formatted(text: str, entities: Sequence[Entity]) -> str:
    """`entities`: inner ones first."""
    tags: defaultdict[int, str] = defaultdict(str)
    for entity in reversed([each for each in entities if each.text]):
        tags[entity.start] += f'<span class="{entity.kind}">'
        end = entity.start + len(entity.text)
        tags[end] = "</span>" + tags[end]
    return "".join(tags[at] + escape(text[at : at + 1]) for at in range(len(text) + 1))
