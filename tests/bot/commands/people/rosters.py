"""Reads a roster, and what is wrong with it."""

import pytest

from bot.content.tables.roster_files import Roster, read_roster
from bot.core.bad_values import BadValue


def read(*lines: str) -> Roster:
    return read_roster("\n".join(lines).encode())


def complaints(*lines: str) -> list[str]:
    """What is wrong, without the headline where lines are named."""
    with pytest.raises(BadValue) as refused:
        read(*lines)
    said = str(refused.value).splitlines()
    return said[1:] or said
