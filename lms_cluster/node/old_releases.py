"""Finds running nodes that are too old for a rolling upgrade."""

from lms_cluster.classroom.rules_versions import PREVIOUS_RELEASE, PREVIOUS_RULES_VERSION
from lms_cluster.config import ClusterConfig
from lms_cluster.node.data_dir import DataDirError
from lms_cluster.operator_client import OperatorClient
from protos.problems import Views
from storage.files import STATE_FILE
from storage.inspection import stored_rules_version

NO_ROLLING_UPGRADE = f"a rolling upgrade needs {PREVIOUS_RELEASE} or later"


def obstacle_to_rolling(views: Views) -> str:
    """A sentence that names the nodes that are too old; empty if none of them answers."""
    old = sorted(node for node, view in views.items() if view and view.rules_version < PREVIOUS_RULES_VERSION)
    return f"{NO_ROLLING_UPGRADE}, and an earlier release runs on {', '.join(old)}" if old else ""


def require_no_old_peer(config: ClusterConfig, node_id: str) -> None:
    """Call it before the databases are opened, so that the earlier release can still use them. A cluster that
    already has newer rules keeps such a peer out, and needs this node. Raises ConfigError, DataDirError."""
    folder = config.node(node_id).data
    if stored_rules_version(folder / STATE_FILE) >= PREVIOUS_RULES_VERSION:
        return
    peers = OperatorClient(config.peers_of(node_id), None, config.certificate(node_id))
    if obstacle := obstacle_to_rolling(peers.statuses()):
        raise DataDirError(
            f"{obstacle}. Stop all nodes, and then start them with this release. {folder} was not changed"
        )
