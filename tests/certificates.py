"""Certificates with other lifetimes than those of `lmsctl certificates`."""

from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

from lms_cluster.config import CLUSTER_FILE, load_config
from lms_cluster.lmsctl import certificates


def issue(folder: Path, days: float = 730, authority_days: float = 3650) -> Path:
    """For the cluster in `folder`. Returns the folder of the certificates. Negative days have passed."""
    lifetimes = {"LIFETIME": timedelta(days), "AUTHORITY_LIFETIME": timedelta(authority_days)}
    with patch.multiple(certificates, TOLERANCE=timedelta(days=5), **lifetimes):
        return certificates.write_certificates(folder, load_config(folder / CLUSTER_FILE))
