"""Builds the bundle of the web chat's page. Only somebody who changes the page needs Node.js."""

import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).parents[2]
SECONDS_MAX = 600


def main() -> None:
    npm = shutil.which("npm")
    if npm is None:
        print("The page's bundle stays as it is. To change the page, install Node.js 26.")
        return
    installed, locked = ROOT / "node_modules/.package-lock.json", ROOT / "package-lock.json"
    steps = [["run", "--silent", "build"]]
    if not installed.exists() or installed.stat().st_mtime < locked.stat().st_mtime:
        steps.insert(0, ["ci", "--ignore-scripts", "--no-audit", "--no-fund"])
    for words in steps:
        if status := subprocess.run([npm, *words], cwd=ROOT, timeout=SECONDS_MAX, check=False).returncode:  # noqa: S603
            raise SystemExit(status)


if __name__ == "__main__":
    main()
