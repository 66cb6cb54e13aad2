"""Runs the tools of package.json."""

import shutil
import subprocess
from pathlib import Path

from tests.bot.web.browser.tabs import require

ROOT = Path(__file__).parents[4]
PACKAGES = ROOT / "node_modules"


def run_tool(name: str, *arguments: str | Path, folder: Path = ROOT) -> subprocess.CompletedProcess[str]:
    program = PACKAGES / ".bin" / name
    require(shutil.which("node") and program.exists(), f"{name} is not installed. Run `npm ci`.")
    command = [program, *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=300, check=False)


def build_page(folder: Path, *arguments: str) -> Path:
    built = run_tool("vite", "build", "--outDir", folder, *arguments)
    assert built.returncode == 0, built.stdout + built.stderr
    return folder
