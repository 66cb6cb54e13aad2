"""Decides which events and items a message shows. See "What is taken back" in DESIGN.md."""

import json
import re

from bot.client.events import log_index_of
from bot.client.reads import Purpose, Reads
from bot.core.messages import Reply
from bot.state.history import Json, Message

NAME_CHARACTERS = 12
"""A list can shorten a title, so only its beginning is compared."""

_ID = re.compile(r"\b[ABMNQRSW][0-9]+\b")
_NO_LETTERS = re.compile(r"[\W_]+")


def of_notification(reply: Reply) -> list[Json]:
    return [{"cursor": each, "index": log_index_of(each), "edits": True} for each in reply.delivery.events]


def of_reply(reply: Reply, message: Message, reads: Reads) -> list[Json]:
    """Returns the items that were read for the reply, without those of a list that it does not show."""
    ids = set(_ID.findall(json.dumps([message.spans, message.blocks, message.buttons, message.document])))
    letters = _letters(message.text)

    def is_shown(name: str) -> bool:
        if _ID.fullmatch(name):
            return name in ids
        beginning = _letters(name[: 10 * NAME_CHARACTERS])[:NAME_CHARACTERS]
        return bool(beginning) and beginning in letters

    return [
        {"item": item_id, "index": read.index, "edits": _ends_with_edit(reply, item_id, purpose, reads)}
        for (item_id, purpose), read in reads.items()
        if _ID.fullmatch(item_id)
        and not (purpose is Purpose.TITLE and message.kind == "saved")
        and (not read.names or any(map(is_shown, read.names)))
    ]


def _ends_with_edit(reply: Reply, item_id: str, purpose: Purpose, reads: Reads) -> bool:
    """Whether an edit of the item outdates the reply. It must not take a quiz or a form from its student."""
    if purpose is Purpose.CONTENT:
        return True
    is_view = reply.place is not None or (reply.document is not None and reply.document.item == item_id)
    return is_view and not reply.is_step and (item_id, Purpose.QUIZ) not in reads


def _letters(text: str) -> str:
    return _NO_LETTERS.sub("", text)
