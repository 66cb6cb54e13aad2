"""Finds the backups that still have the data of people who were erased later."""

import sqlite3
from collections.abc import Iterable
from pathlib import Path

from peewee import PeeweeException

from lms_cluster.classroom.people.erased_users import LastErasure
from storage.files import STATE_FILE
from storage.inspection import opened_unchanged

_NEWEST = "SELECT log_index, erased_ms FROM erased_user ORDER BY number DESC"


def last_erasure_in(backup: Path) -> LastErasure:
    """Returns zeros if the backup has no erasure, is from a release without erasures, or cannot be read."""
    try:
        with opened_unchanged(backup / STATE_FILE if backup.is_dir() else backup) as database:
            return LastErasure(*database.execute_sql(_NEWEST).fetchone() or ())
    except OSError, PeeweeException, sqlite3.Error:
        return LastErasure()


def precedes(of_backup: LastErasure, erasure: LastErasure) -> bool:
    """Whether a backup with this last erasure lacks `erasure`. Both values are compared, because log indexes
    go back with a restore, and times with a reset of the clock."""
    return of_backup.log_index < erasure.log_index or of_backup.time_ms < erasure.time_ms


def made_before(erasure: LastErasure, backups: Iterable[Path]) -> list[Path]:
    """Those of the backups that lack the erasure, in the order of their names."""
    return sorted(backup for backup in backups if precedes(last_erasure_in(backup), erasure))
