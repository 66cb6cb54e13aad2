"""An effect of a write: something that a person decides about, and that the request alone does not say."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from google.protobuf.message import Message

from lms_cluster.classroom.names import shown_names
from lms_cluster.errors import shortened, translatable
from protos import lms_pb2 as lms
from protos.effects import LISTED, digest_of
from protos.limits import EFFECTS_DESCRIBED_MAX
from protos.shared.name_order import name_list

TEXT_BYTES_MAX = 300


class Effect:
    """Its digest is part of the rules of apply: other values or details need a new version of the rules."""

    def __init__(self, reason: str, *details: object, **values: int | str | datetime | Sequence[str]) -> None:
        """`reason` is a key in protos/effects.py, whose sentence names the `values`. "student" and "author"
        are usernames, "students" several. `details` count for the digest, but are not in the sentence.

        A digest can be guessed, so the author of the write must be allowed to read all of this."""
        self.reason = reason
        self.values: dict[str, Any] = values
        encoded = _encoded([reason, details, sorted(values.items())])
        self.digest = int.from_bytes(hashlib.sha256(encoded.encode()).digest()[:8])

    @property
    def usernames(self) -> Sequence[str]:
        one = self.values.get("student") or self.values.get("author")
        return [one] if one else list(self.values.get("students", ()))


def _encoded(value: Any) -> str:
    """An unambiguous encoding, which depends on no library's serialisation."""
    if value is None or isinstance(value, int):
        return "none" if value is None else str(int(value))
    if isinstance(value, str):
        return f"{len(value)}:{value}"
    if isinstance(value, datetime):
        return value.isoformat()
    if isinstance(value, Message):
        return _encoded(sorted((field.number, _encoded(part)) for field, part in value.ListFields()))
    return f"[{' '.join(map(_encoded, value))}]"


def preview_message(effects: Sequence[Effect]) -> lms.Preview:
    digests = [each.digest for each in effects]
    described = effects[:EFFECTS_DESCRIBED_MAX]
    names = shown_names(username for each in described for username in each.usernames) if effects else {}
    preview = lms.Preview(digest=digest_of(digests), further_digests=digests[EFFECTS_DESCRIBED_MAX:])
    for effect in described:
        values = dict(effect.values)
        for key, value in values.items():
            if key in {"student", "students", "author"}:
                values[key] = name_list(names.get(each, each) for each in effect.usernames)
            elif isinstance(value, str):
                values[key] = shortened(value, TEXT_BYTES_MAX)
        text = translatable(effect.reason, **values)
        preview.effects.add(text=text, digest=effect.digest, listed=effect.reason in LISTED)
    return preview
