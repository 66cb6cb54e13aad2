"""Turns LibreOffice on for one test. All others run without it."""

import os
import shutil
from pathlib import Path

import pytest

from bot.core.files import converted_files
from documents import libreoffice
from documents.confinement import can_confine


def use_libreoffice(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv(libreoffice.VARIABLE)
    monkeypatch.setattr(converted_files, "FREE_BYTES_MIN", 0)
    monkeypatch.setattr("bot.adapters.web.viewer.routes.WAIT_SECONDS", libreoffice.LIMITS.wall_seconds)
    if not can_confine():
        pytest.skip("needs Linux with Landlock")
    if libreoffice.library() is None:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("needs LibreOffice")


def use_copy_without_math(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    """Call `use_libreoffice` first."""
    installed, copy = libreoffice.library().parents[1], folder / "libreoffice"
    left_out = shutil.ignore_patterns("libsmlo.so", "libsmdlo.so", "math.xcd", "smath", "images_*.zip")
    shutil.copytree(installed, copy, ignore=left_out, ignore_dangling_symlinks=True)
    settings = copy / "program/fundamentalrc"  # Debian's have absolute paths
    moved = settings.read_text().replace(installed.as_uri(), copy.as_uri())
    settings.write_text(moved.replace("file:///etc/libreoffice", f"{copy.as_uri()}/share"))
    monkeypatch.setenv(libreoffice.VARIABLE, str(copy / "program/soffice"))
