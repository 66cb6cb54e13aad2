"""The copy of a user's drafts that the cluster keeps: its format, and how it is merged with a chat's drafts.

A draft is a set of parts: texts and files. A merge keeps each part that either side has, unless either side
has dropped it. So no order of merges loses work, or brings back what was handed in or deleted.

The document has a section for each chat service, because only that knows its ids of messages and files.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Container, Mapping
from dataclasses import asdict, dataclass, field, replace
from functools import reduce
from typing import Any

from bot.core import dialog as steps
from bot.core.chat_state import ChatState, Dialog, Timing, fingerprint
from bot.core.command import BadValue, Command
from bot.core.drafts import DRAFTS_MAX, part_key, part_keys, texts_of, with_texts
from bot.core.messages import FileRef
from bot.core.parser import safe_file
from protos import lms_pb2
from protos.limits import DRAFTS_BYTES_MAX

DROPPED_MAX = 500

Commands = Mapping[str, Command]

_KEY = re.compile(r"[0-9a-f]{32}")
_HANDLES = {"web": _KEY, "telegram": re.compile(r"[!-~]{1,500}")}
"""By service. In the web chat, a handle becomes the name of a file on the bot's disk."""
SERVICES = tuple(_HANDLES)
_REFUSED = re.compile(r"([0-9a-f]{32}( [0-9a-f]{12})+)?")
_MESSAGE = re.compile(r"[0-9]{0,18}")
_COPIED_FIELDS = ("command", "origin", "request_id", "effects", "last_input", "expires_at")


@dataclass(frozen=True, slots=True)
class Opened:
    """The draft that gets the next message of a chat."""

    chat: str = ""
    """A fingerprint."""
    origin: str = ""
    at: float = 0.0


@dataclass(frozen=True, slots=True)
class DraftCopy:
    service: str
    version: int = 0
    drafts: tuple[Dialog, ...] = ()
    """The newest last."""
    dropped: tuple[str, ...] = ()
    """As ChatState.dropped_parts."""
    digests: Mapping[str, str] = field(default_factory=dict)
    """Of the files that the cluster has, by their handle."""
    opened: Opened = field(default_factory=Opened)
    other_sections: Mapping[str, object] = field(default_factory=dict)
    other_files: frozenset[str] = frozenset()
    """The digests of the files that the other sections need."""

    @property
    def files(self) -> list[FileRef]:
        return [file for draft in self.drafts for file in draft.files]


def merged(commands: Commands, copy: DraftCopy, state: ChatState) -> DraftCopy:
    newly_dropped = [key for key in part_keys(*copy.drafts) if key in state.dropped_parts]
    dropped = {*copy.dropped, *newly_dropped}
    versions: dict[str, list[Dialog]] = {}
    for each in sorted((*copy.drafts, *state.own_drafts), key=lambda each: each.expires_at):
        versions[each.origin] = [*versions.pop(each.origin, ()), each]
    united = (_united(commands[each[-1].command], each, dropped) for each in versions.values())
    return replace(
        copy,
        drafts=tuple(each for each in united if each.files or each.texts),
        dropped=(*copy.dropped, *newly_dropped)[-DROPPED_MAX:],
    )


def with_open_draft(copy: DraftCopy, chat: str, state: ChatState) -> DraftCopy:
    """Notes which draft the chat has open, unless the copy knows something later."""
    opened = Opened(fingerprint(chat)[:16], state.dialog.origin if state.dialog else "", state.active_at)
    has_changed = opened.origin != copy.opened.origin if opened.chat == copy.opened.chat else opened.origin
    return replace(copy, opened=opened) if has_changed and opened.at > copy.opened.at else copy


def was_open(copy: DraftCopy, chat: str, draft: Dialog) -> bool:
    return (copy.opened.chat, copy.opened.origin) == (fingerprint(chat)[:16], draft.origin)


def _united(command: Command, versions: list[Dialog], dropped: Container[str]) -> Dialog:
    """The newest version, which is the last, with the parts and the press of all."""
    pressed = next(
        (each for each in reversed(versions) if each.timing.pressed_at or each.timing.refused), versions[-1]
    )
    newest = versions[-1].with_timing(pressed_at=pressed.timing.pressed_at, refused=pressed.timing.refused)
    if {key for key in part_keys(*versions) if key not in dropped} == set(part_keys(newest)):
        return newest
    texts = {part_key(each, part[0]): part for each in versions for part in texts_of(command, each)}
    files = {part_key(each, file.message, file): file for each in versions for file in each.files}
    kept = sorted(
        (file for key, file in files.items() if key not in dropped), key=lambda file: _order(file.message)
    )
    timing = reduce(Timing.with_messages_of, (each.timing for each in versions), newest.timing)
    united = steps.new_request(replace(newest, files=tuple(kept), timing=timing)).with_shown(card="")
    kept_texts = (part for key, part in texts.items() if key not in dropped)
    return with_texts(command, united, sorted(kept_texts, key=lambda part: _order(part[0])))


def _order(message: str) -> int:
    """The ids of messages grow with the time."""
    return int(message or 0)


def written(commands: Commands, copy: DraftCopy) -> lms_pb2.SavedDrafts:
    """Leaves out the oldest drafts if there is no room for all. Their chats keep them."""
    digests = {file.handle: copy.digests[file.handle] for file in copy.files if file.handle in copy.digests}
    content = {
        "drafts": [_written_draft(commands[each.command], each) for each in copy.drafts],
        "dropped": copy.dropped,
        "digests": digests,
        "opened": asdict(copy.opened if copy.drafts else Opened()),
    }
    sections = {**copy.other_sections, copy.service: content}
    document = json.dumps(sections, ensure_ascii=False, sort_keys=True).encode(errors="replace")
    if copy.drafts and (len(document) > DRAFTS_BYTES_MAX or len(copy.drafts) > DRAFTS_MAX):
        return written(commands, replace(copy, drafts=copy.drafts[1:]))
    return lms_pb2.SavedDrafts(
        version=copy.version, document=document.decode(), files=sorted({*digests.values(), *copy.other_files})
    )


def _written_draft(command: Command, draft: Dialog) -> dict[str, object]:
    return {
        **{name: getattr(draft, name) for name in _COPIED_FIELDS},
        **asdict(draft.timing),
        "item": draft.words.get(command.args[0].name, ""),
        "texts": texts_of(command, draft),
        "files": [asdict(file) for file in draft.files],
    }


def read(commands: Commands, saved: lms_pb2.SavedDrafts, username: str, service: str) -> DraftCopy:
    """The user can store any document with a client of their own. An invalid one counts as empty."""
    empty = DraftCopy(service, saved.version)
    try:
        sections = json.loads(saved.document)
        others = {name: sections[name] for name in _HANDLES if name != service and name in sections}
        needed = frozenset(digest for each in others.values() for digest in each["digests"].values())
        empty = replace(empty, other_sections=others, other_files=needed.intersection(saved.files))
        content = sections[service]
        opened, drafts = content["opened"], content["drafts"][-DRAFTS_MAX:]
        return replace(
            empty,
            drafts=tuple(_read_draft(commands, each, username, service) for each in drafts),
            dropped=tuple(map(str, content["dropped"][-DROPPED_MAX:])),
            digests={handle: each for handle, each in content["digests"].items() if each in saved.files},
            opened=Opened(str(opened["chat"]), str(opened["origin"]), _seconds(opened["at"])),
        )
    except (ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError, BadValue):
        return empty


def _read_draft(commands: Commands, content: dict[str, Any], username: str, service: str) -> Dialog:
    command, item = commands[content["command"]], str(content["item"])
    if not command.collects or (item and not command.args[0].takes(item)):
        raise ValueError("not a draft")
    draft = Dialog(
        command.name,
        _matching(_KEY, content["request_id"]),
        username,
        _seconds(content["expires_at"]),
        {command.args[0].name: item} if item else {},
        tuple(_read_file(each, service) for each in content["files"]),
        effects=int(content["effects"] or 0) % 2**64,
        last_input=str(content["last_input"]),
        origin=_matching(_KEY, content["origin"]),
        timing=Timing(
            refused=_matching(_REFUSED, content["refused"]),
            first_sent=_seconds(content["first_sent"]),
            made_at=_seconds(content["made_at"]),
            pressed_at=_seconds(content["pressed_at"]),
            sent={message: _seconds(at) for message, at in content["sent"].items()},
            typed={message: _seconds(at) for message, at in content.get("typed", {}).items()},
        ),
    )
    return with_texts(command, draft, [(_matching(_MESSAGE, at), str(text)) for at, text in content["texts"]])


def _read_file(content: dict[str, Any], service: str) -> FileRef:
    handle, message = _matching(_HANDLES[service], content["handle"]), _matching(_MESSAGE, content["message"])
    described = str(content["name"]), str(content["media_type"]), max(0, int(content["size"]))
    return safe_file(FileRef(*described, handle, message, bool(content["photo"])))


def _matching(pattern: re.Pattern[str], text: str) -> str:
    if not pattern.fullmatch(text):
        raise ValueError("not an id")
    return text


def _seconds(value: float) -> float:
    if not math.isfinite(value):
        raise ValueError("not a time")
    return float(value)
