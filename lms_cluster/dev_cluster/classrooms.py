"""The classrooms of a folder: the demo, and one's own course. The commands refer to the one that was opened
last."""

from pathlib import Path
from typing import Final

from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster

HOME: Final = Path(".homeroom")
DEMO: Final = "demo"
OWN: Final = "course"
_OWN_MARK: Final = "own"
"""An empty file in the folder of one's own course."""
_CURRENT_FILE: Final = "current"
"""Has the name of the folder; without it, the only classroom is in `home` itself."""


def exists(folder: Path) -> bool:
    """Whether the folder contains a cluster."""
    return (folder / CLUSTER_FILE).exists()


def current(home: Path) -> Path:
    """The folder of the classroom that was opened last."""
    file = home / _CURRENT_FILE
    return home / file.read_text(encoding="utf-8").strip() if file.exists() else home


def mark_as_own(folder: Path) -> None:
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    (folder / _OWN_MARK).touch()


def delete_own(folder: Path) -> None:
    """Stops and deletes a course that was just created. Other classrooms within `folder` stay."""
    if exists(folder):
        LocalCluster.open(folder).delete()
    (folder / _OWN_MARK).unlink(missing_ok=True)


def is_own(folder: Path) -> bool:
    return (folder / _OWN_MARK).exists()


def switch_to(folder: Path, home: Path) -> None:
    """Make this classroom current, and stop the others. Raises ClusterError."""
    for other in (home, home / DEMO, home / OWN):
        if other != folder and exists(other):
            cluster = LocalCluster.open(other)
            if any(process.pid() for process in cluster.nodes.values()):
                print(f"Stopping “{cluster.config.title}”, because only one classroom runs at a time …")
            cluster.stop()
    make_current(folder, home)


def make_current(folder: Path, home: Path) -> None:
    home.mkdir(mode=0o700, parents=True, exist_ok=True)
    (home / _CURRENT_FILE).write_text("" if folder == home else folder.name, encoding="utf-8")
