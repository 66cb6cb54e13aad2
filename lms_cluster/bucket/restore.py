"""Restores the files of a backup into the bucket, so that they need no room on a node."""

import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from hashlib import sha256

from peewee import chunked

from lms_cluster.bucket.client import CONNECTIONS, BucketClient, BucketFailed
from lms_cluster.config import BucketConfig
from raft import Membership, StorageFailed
from storage.backups.reading import Backup
from storage.state import blobs
from storage.state.bucket_chunks import IN_USE, ROOT, Use, all_sizes, save_use, set_moved
from storage.state.history import state_hash


def restore_into(config: BucketConfig, members: Membership, backup: Backup) -> list[bytes]:
    """Works on the new state, and returns the chunks that are missing. Raises ConfigError, StorageFailed.

    The old course may still run, so the new one gets a prefix of its own. All its nodes compute the same, and
    each stores only what is not there yet.
    """
    digest = sha256(state_hash().encode() + members.encode()).hexdigest()
    use = Use(f"{ROOT}{digest[:16]}/", round=1, is_target=True)
    save_use(use)
    try:
        with closing(BucketClient(config)) as client:
            stored, token = client.page(use.prefix)
            while token:
                page, token = client.page(use.prefix, token)
                stored |= page
            if marks := ", ".join(name for name in stored if name.startswith(use.prefix + IN_USE)):
                raise StorageFailed(
                    "a course with these addresses has already run from this backup. To add this node to it, "
                    f"start it with an empty folder. If that course is gone, delete {marks} in "
                    "the bucket. For a second course, use other ports"
                )
            return _store(client, use, backup, stored)
    except BucketFailed as failure:
        raise StorageFailed(
            f"cannot use the bucket ({failure}). Check [bucket] in cluster.toml, or remove it to restore the "
            "files to this disk. Then run the command again"
        ) from None


def _store(client: BucketClient, use: Use, backup: Backup, stored: dict[str, int]) -> list[bytes]:
    sizes = backup.external_chunks() | all_sizes()  # in the backup's order
    left = sum(sizes.values())
    missing: list[bytes] = []
    with ThreadPoolExecutor(CONNECTIONS) as threads:
        for keys in chunked(sizes, 4 * CONNECTIONS):
            if sys.stderr.isatty():
                print(f"{left >> 20} MiB left ", end="\r", file=sys.stderr, flush=True)
            lacking = [key for key in keys if stored.get(use.name_of(key)) != sizes[key]]
            inline = blobs.own_copies(lacking)
            chunks = {key: data for key in lacking if (data := inline[key] or backup.read(key))}
            list(threads.map(client.put, map(use.name_of, chunks), chunks.values()))
            set_moved(keys, use.round)
            missing += (key for key in lacking if key not in chunks)
            left -= sum(sizes[key] for key in keys)
    return missing
