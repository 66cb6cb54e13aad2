"""Applies the code blocks of the tutorial to a copy of the source.

A block whose first line is a path in a comment is a new file. A diff names its file after `---`, and `@@`
separates its hunks. A hunk has no line numbers, so its unchanged and removed lines must occur exactly once.
"""

import re
import shutil
from pathlib import Path

from bot.tools.manual.pages import parse
from tests.docs.pages import ROOT

TUTORIAL = ROOT / "TUTORIAL.md"

_FOLDERS = "bench bot demo docs documents lms_cluster protos raft storage tests tutor"
_FILES = "README.md pyproject.toml"
_NEW_FILE = re.compile(r"(?:#|//|<!--) (\S+/\S+)(?: -->)?")
_BETWEEN_HUNKS = re.compile(r"^@@.*\n", re.MULTILINE)


def copy_source(copy: Path) -> None:
    """Copies the packages with their bytecode, but not the files that another process is just compiling."""
    for folder in _FOLDERS.split():
        shutil.copytree(ROOT / folder, copy / folder, ignore=shutil.ignore_patterns("*.pyc.*"))
    for file in _FILES.split():
        shutil.copy2(ROOT / file, copy)


def apply_blocks(markdown: str, root: Path) -> None:
    """Makes the change that each block prints. Raises ValueError if one names no file, or does not fit it."""
    for block in parse(markdown):
        if block.type != "fence" or block.info == "sh":
            continue
        first_line, _, content = block.content.partition("\n")
        if block.info == "diff":
            _apply_diff(root / first_line.removeprefix("--- "), content)
        elif new_file := _NEW_FILE.fullmatch(first_line):
            _create(root / new_file[1], content)
        else:
            raise ValueError(f"This block names no file: {first_line}")


def _create(path: Path, content: str) -> None:
    if path.exists():
        raise ValueError(f"{path} exists already")
    path.write_text(content, "utf-8")


def _apply_diff(path: Path, diff: str) -> None:
    text = path.read_text("utf-8")
    for hunk in _BETWEEN_HUNKS.split(diff):
        lines = hunk.splitlines(keepends=True)
        before = "\n" + "".join(line[1:] for line in lines if not line.startswith("+"))
        after = "\n" + "".join(line[1:] for line in lines if not line.startswith("-"))
        if text.count(before) != 1:
            raise ValueError(f"{path} has these lines {text.count(before)} times, not once:{before}")
        text = text.replace(before, after)
    path.write_text(text, "utf-8")
