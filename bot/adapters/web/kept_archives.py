"""What the history keeps of a streamed archive: its list of members. Each download packs it again."""

import json
from base64 import b64decode, b64encode
from collections.abc import Sequence
from dataclasses import asdict
from datetime import datetime

from bot.core.messages import ArchiveMember, StoredFile


def encoded_members(members: Sequence[ArchiveMember]) -> bytes:
    rows = [
        (
            each.path,
            each.changed_at.isoformat(),
            b64encode(each.content).decode() if isinstance(each.content, bytes) else asdict(each.content),
            each.stored_bytes,
        )
        for each in members
    ]
    return json.dumps(rows).encode()


def decoded_members(encoded: bytes) -> list[ArchiveMember]:
    return [
        ArchiveMember(
            path,
            datetime.fromisoformat(changed_at),
            b64decode(content) if isinstance(content, str) else StoredFile(**content),
            stored_bytes,
        )
        for path, changed_at, content, stored_bytes in json.loads(encoded)
    ]
