"""`python -m tests.upgrade COMMIT`: upgrades three nodes from an earlier release while a course runs,
and again while cards are open. Nodes that are too old for that are stopped first."""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from bot.client.node_versions import RELEASE_MIN
from lms_cluster.classroom.rules_versions import PREVIOUS_RELEASE

HERE = Path(__file__).resolve().parent


def _numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")[:2]]


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.upgrade", description=__doc__)
    parser.add_argument("commit", help="of release 0.3.0 or a later one")
    parser.add_argument("--students", type=int, default=20, metavar="N", help="9 or more (20)")
    parser.add_argument("--seed", type=int, default=2026, metavar="N", help="of the events (2026)")
    parser.add_argument("--python", default=sys.executable, help="the interpreter of the first upgraded node")
    parser.add_argument("--only", choices=("course", "cards"), help="run one of the rolling upgrades")
    arguments = parser.parse_args()
    folder = Path(tempfile.mkdtemp(prefix="homeroom-upgrade-"))
    archive, release = folder / "release.tar", folder / "release"
    export = ["git", "archive", "--output", str(archive), arguments.commit]
    subprocess.run(export, cwd=HERE.parents[1], check=True)
    shutil.unpack_archive(archive, release)
    archive.unlink()
    environment = {
        **os.environ,
        "PYTHONPATH": str(release),
        "PYTHONUNBUFFERED": "1",
        "GRPC_VERBOSITY": "NONE",
        "HOMEROOM_QUOTES_ONLY": "1",
    }
    scripts = {"course": [arguments.seed, arguments.students, arguments.python], "cards": []}
    version = tomllib.loads((release / "pyproject.toml").read_text())["project"]["version"]
    if _numbers(version) < _numbers(PREVIOUS_RELEASE):
        if arguments.only:
            raise SystemExit(f"A rolling upgrade needs {PREVIOUS_RELEASE} or later. Leave out --only.")
        scripts = {"stopped": []}
    elif _numbers(version) < _numbers(RELEASE_MIN):
        del scripts["cards"]
        if arguments.only in {None, "cards"}:
            print(f"The cards are left out: the new bot needs nodes of {RELEASE_MIN} or later.")
    for name, options in scripts.items():
        play = [sys.executable, str(HERE / f"{name}.py"), str(folder / name), *map(str, options)]
        if (
            arguments.only in {None, name}
            and subprocess.run(play, cwd=folder, env=environment, check=False).returncode
        ):
            raise SystemExit(f"The upgrade failed. Data and logs: {folder / name}")
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
