"""The browser for measurements and tests of the live view."""

import os
import shutil
from pathlib import Path
from typing import Any, Final

NAMES: Final = (
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
)
"""The first is Chromium without its windows and toolbars, which the others draw even when headless."""
BROWSER: Final = os.environ.get("HOMEROOM_TEST_BROWSER") or next(filter(None, map(shutil.which, NAMES)), None)
MISSING: Final = "There is no Chromium on PATH. Install it, or set HOMEROOM_TEST_BROWSER to its path."


def launch_options(profile: Path) -> dict[str, Any]:
    """For Playwright's `launch_persistent_context`. `profile` is a new folder."""
    return {
        "user_data_dir": profile,
        "executable_path": BROWSER,
        "chromium_sandbox": os.geteuid() != 0,  # it does not start for root
        "args": [
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
        ],
    }
