"""Turns LibreOffice on for one test. All others run without it."""

from __future__ import annotations

import os

import pytest

from bot.core import converted_files
from documents import libreoffice


def use_libreoffice(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(libreoffice.VARIABLE)
    monkeypatch.setattr(converted_files, "FREE_BYTES_MIN", 0)
    monkeypatch.setattr("bot.adapters.web.viewer.routes.WAIT_SECONDS", libreoffice.LIMITS.wall_seconds)
    if not libreoffice.confined.can_confine():
        pytest.skip("needs Linux with Landlock")
    if libreoffice.library() is None:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("needs LibreOffice")
