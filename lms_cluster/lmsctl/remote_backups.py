"""Sends a backup to the repository of `[backup]`, and deletes old ones there.

Each snapshot has tags for its cluster and for its last erasure, so no snapshot has to be downloaded.
"""

from pathlib import Path
from typing import Final

from lms_cluster.backup_erasures import last_erasure_in, precedes
from lms_cluster.classroom.people.erased_users import LastErasure
from lms_cluster.config import RemoteBackupConfig
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.restic import Restic, Snapshot
from protos.lms_pb2 import GetClusterStatusResponse

KEPT_MIN: Final = 14
"""A backup by hand with a smaller --keep, as for a small disk, must not delete the daily ones here."""
_OURS: Final = "homeroom"
"""Snapshots without this tag are never deleted."""
_CLUSTER: Final = "cluster"
_ERASURE: Final = "erasure"
ANOTHER_COURSE: Final = (
    "{address} has the backups of another course. To restore that course, see docs/operators/backups.md. "
    "Otherwise choose another folder"
)


def send(
    config: RemoteBackupConfig, backup: Path, cluster_file: Path, source: GetClusterStatusResponse, keep: int
) -> None:
    """Keeps the last `keep` backups, and one for each of the last `keep` days, but at least KEPT_MIN. Deletes
    those from before an erasure. `source` is the status of the node that made the backup. Raises
    CommandFailed, ConfigError."""
    keep = max(keep, KEPT_MIN)
    restic, erasure = Restic(config), last_erasure_in(backup)
    earlier = restic.open()
    own_tags = {f"{_CLUSTER}:{number}" for number in source.cluster_numbers}
    if not own_tags:
        raise CommandFailed(f"{source.node_id} has no data yet. Try again when a node leads")
    # The backups of a new, empty course must not push out those of a course whose server is lost.
    if earlier and not source.restored and own_tags.isdisjoint(earlier[-1].tags):
        raise CommandFailed(ANOTHER_COURSE.format(address=config.repository.address))
    restic.run("unlock")  # only the locks of processes that have ended
    tags = ",".join([_OURS, *sorted(own_tags), f"{_ERASURE}:{erasure.log_index}:{erasure.time_ms}"])
    restic.run("backup", f"--tag={tags}", backup.name, str(cluster_file.absolute()), cwd=backup.parent)
    if outdated := [each.id for each in earlier if _has_erased_data(each, erasure)]:
        restic.run("forget", *outdated)
    restic.run("forget", "--group-by=", f"--tag={_OURS}", f"--keep-last={keep}", f"--keep-daily={keep}")
    # By default, restic would leave some deleted data in the repository.
    restic.run("prune", "--max-unused=0")


def _has_erased_data(snapshot: Snapshot, erasure: LastErasure) -> bool:
    for tag in snapshot.tags:
        match tag.split(":"):
            case [kind, index, time_ms] if kind == _ERASURE:
                return precedes(LastErasure(int(index), int(time_ms)), erasure)
    return False
