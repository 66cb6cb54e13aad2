"""Searches files for the marker strings with which tests of erasures fill a person's data: "zqx" and at
least four more letters. Shorter words are not found, because random bytes contain them too often."""

import re
from pathlib import Path

_MARKED = re.compile(rb"[Zz]qx[a-z]{4,}|ZQX[A-Z]{4,}")


def markers_in(data: bytes) -> set[str]:
    if b"zqx" not in data.lower():  # much faster than the pattern
        return set()
    return {word.decode().lower() for word in _MARKED.findall(data)}


def markers_below(folder: Path) -> dict[str, set[str]]:
    """The markers in the name and content of each file. Files without markers are left out."""
    found = {}
    for path in list(folder.rglob("*")):
        name = str(path.relative_to(folder))
        try:
            found[name] = markers_in(name.encode() + b" " + (path.read_bytes() if path.is_file() else b""))
        except FileNotFoundError:  # a running node has deleted or renamed it
            return markers_below(folder)
    return {name: markers for name, markers in found.items() if markers}
