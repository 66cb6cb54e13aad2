"""The messages that the model for distress is trained on, from the files in `examples/`."""

import hashlib
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(__file__).with_name("examples")
CONFUSION = FOLDER / "confusion"
"""The examples for the second stage. They have alternatives such as "(lost|stuck)"."""
_TARGETS = {"distress": 1.0, "harmless": 0.0, "doubtful": 0.25}
"""By the first word of a file's name. Doubtful messages count only after a message of distress."""


@dataclass(frozen=True, slots=True)
class Example:
    text: str
    target: float
    """The probability of distress."""
    language: str = ""
    """Empty if unknown."""


def examples(folder: Path = FOLDER) -> list[Example]:
    """A file has a name such as "distress.de.txt", and one message a line."""
    return [
        Example(line, _TARGETS[path.name.split(".")[0]], path.name.split(".")[1])
        for path in sorted(folder.glob("*.txt"))
        for line in path.read_text(encoding="utf-8").splitlines()
        if line and not line.startswith("# ")
    ]


def digest() -> str:
    return hashlib.sha256(ascii(examples()).encode()).hexdigest()


def confusion_digest() -> str:
    return hashlib.sha256(ascii((digest(), examples(CONFUSION))).encode()).hexdigest()
