"""Seeds as parameters of a test."""

from typing import Any

import pytest


def seeds(count: int, in_every_run: int = 1) -> list[Any]:
    """The later ones are marked `long`."""
    return [
        pytest.param(seed, marks=pytest.mark.long) if seed >= in_every_run else seed for seed in range(count)
    ]
