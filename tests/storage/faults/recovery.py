"""What may stand on the disk after a power loss, as folders that storage opens with its own driver."""

import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from itertools import islice
from pathlib import Path
from tempfile import TemporaryDirectory

from lms_cluster.classroom.state_machine import apply_command
from storage.state.classroom import Classroom
from tests.storage.faults.disk import Disk, Loss, NoLoss, RandomLoss, write_files


@dataclass(frozen=True, slots=True)
class Left:
    """What a power loss left."""

    promises: int
    """Made before."""
    all_kept: bool
    """No pending call was lost, as when only the process ended."""
    folder: Path


def after_any_power_loss(
    disk: Disk, folder: Path, losses: int, every: int = 1, *, promises_min: int = 0
) -> Iterator[Left]:
    """After each storage call, or `every` so many, with `losses` different losses: all that was pending is
    kept, nothing of it, and more at random; fewer than three take turns. The files are written into
    `folder`, anew each time; those that were given before are left out, and those with too few promises."""
    seen: set[tuple[int, int]] = set()
    for call, power_loss in enumerate(islice(disk.power_losses(), 0, None, every)):
        if power_loss.promises < promises_min:
            continue
        for number in range(losses):
            kind = number if losses > 2 else (call + number) % 3
            loss = NoLoss() if kind == 0 else Loss() if kind == 1 else RandomLoss(call * losses + number)
            files = power_loss.files(loss)
            key = (power_loss.promises, hash(frozenset(files.items())))
            if key not in seen:
                seen.add(key)
                yield Left(power_loss.promises, kind == 0, written(files, folder / "after"))


@cache
def empty_state() -> dict[str, bytes]:
    """The files of a new classroom. Copying them is faster than running the migrations."""
    with TemporaryDirectory() as folder:
        path = Path(folder) / "classroom.db"
        Classroom(path, apply_command).close()
        return {path.name: path.read_bytes()}


def written(files: dict[str, bytes], folder: Path) -> Path:
    """A folder that holds these files and nothing else."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    write_files(files, folder)
    return folder
