"""Reads messages from Telegram's editor for lists, tables and formulas (Bot API 10.1), which have no text."""

from textwrap import indent
from typing import Any

from telegram import Message

from documents.fences import BACKTICKS

EMBEDDED = "homeroom_embedded"
"""In a message's api_kwargs: one Message for each file in a rich message."""

_MEDIA = frozenset({"animation", "audio", "document", "photo", "video", "voice_note"})
_FORMS = {
    "bold": "**{}**",
    "italic": "__{}__",
    "strikethrough": "~~{}~~",
    "spoiler": "||{}||",
    "code": "`{}`",
    "superscript": "^({})",
    "subscript": "_({})",
    "mathematical_expression": "${}$",
}


def with_rich_message_read(update: dict[str, Any]) -> dict[str, Any]:
    """Gives a rich message its words as a caption, which is never taken for a piece of a longer text."""
    for kind in ("message", "edited_message"):
        if rich := update.get(kind, {}).get("rich_message"):
            message, media = update[kind], list[dict[str, Any]]()
            caption = _blocks(rich["blocks"], media)
            place = {"chat": message["chat"], "date": message["date"]}
            first = message["message_id"] * 100  # photos are named after the number
            files = [Message.de_json(place | each | {"message_id": n}) for n, each in enumerate(media, first)]
            return update | {kind: message | {"caption": caption, EMBEDDED: files}}
    return update


def _blocks(blocks: list[dict[str, Any]], media: list[dict[str, Any]], gap: str = "\n\n") -> str:
    """Returns Markdown, and adds the files to `media`."""
    return gap.join(text for block in blocks if (text := _block(block, media)))


def _block(block: dict[str, Any], media: list[dict[str, Any]]) -> str:
    kind = block["type"]
    if kind in _MEDIA:
        media.append({kind.removesuffix("_note"): block[kind]})
    match kind:
        case "pre":
            body = f"{BACKTICKS}{block.get('language', '')}\n{_words(block['text'])}\n{BACKTICKS}"
        case "mathematical_expression":
            body = f"$${block['expression']}$$"
        case "list":
            body = "\n".join(_list_item(item, media) for item in block["items"])
        case "table":
            rows = [[_words(cell).replace("\n", " ") for cell in row] for row in block["cells"]]
            rows.insert(1, ["---"] * max(map(len, rows), default=0))
            body = "\n".join(f"| {' | '.join(row)} |" for row in rows)
        case _:
            body = _blocks(block.get("blocks", []), media) or _words(block.get("text"))
    parts = [_words(block.get("summary")), body, _words(block.get("caption")), _words(block.get("credit"))]
    return "\n".join(filter(None, parts))


def _list_item(item: dict[str, Any], media: list[dict[str, Any]]) -> str:
    label = f"{item['label']} " if "value" in item else "- "
    box = ("[x] " if item.get("is_checked") else "[ ] ") if item.get("has_checkbox") else ""
    return label + box + indent(_blocks(item["blocks"], media, "\n"), " " * len(label)).lstrip()


def _words(text: str | list[Any] | dict[str, Any] | None) -> str:
    """Styles get the markers of a plain message. Those that we do not know keep their words."""
    if isinstance(text, list):
        return "".join(map(_words, text))
    if not isinstance(text, dict):
        return text or ""
    words = _words(text.get("text") or text.get("expression") or text.get("alternative_text"))
    if text.get("url", words) != words:
        return f"{words} ({text['url']})"
    return _FORMS.get(text.get("type", ""), "{}").format(words)
