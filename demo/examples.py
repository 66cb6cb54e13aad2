"""The three things that the demo's first screen offers each role, in the browser and in the terminal."""

from collections.abc import Mapping, Sequence
from typing import Final

EXAMPLES: Final[Mapping[str, Sequence[str]]] = {
    "student": (
        "What's due?",
        "What is my total if I get 45 on Five logs?",
        "How does Raft make split votes rare?",
    ),
    "instructor": (
        "Who scored under 70% on Lost replies?",
        "Give Tavita two more days for Five logs",
        "Late work on Five logs loses 10% a day",
    ),
    "administrator": ("Are the servers running?", "Who changed what today?", "Make a backup"),
}
"""Each works alone, in any order and for every account of its role. None saves anything without a card."""
