"""Searches files for the marker strings with which tests of erasures fill a person's data: words that
begin with "zqx"."""

from __future__ import annotations

import re
from pathlib import Path

_MARKED = re.compile(rb"[Zz]qx[a-z]{4,}|ZQX[A-Z]{4,}")


def markers_in(data: bytes) -> set[str]:
    return {word.decode().lower() for word in _MARKED.findall(data)}


def markers_below(folder: Path) -> dict[str, set[str]]:
    """By file, for those whose name or content has any."""
    found = {}
    for path in list(folder.rglob("*")):
        name = str(path.relative_to(folder))
        try:
            found[name] = markers_in(name.encode() + b" " + (path.read_bytes() if path.is_file() else b""))
        except FileNotFoundError:
            found[name] = {"(deleted meanwhile)"}
    return {name: markers for name, markers in found.items() if markers}
