"""Errors of the cluster."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "NO_QUORUM": (Code.UNAVAILABLE, "The course servers are electing a leader; nothing was saved."),
    "OUTCOME_UNKNOWN": (
        Code.UNKNOWN,
        "I could not confirm that it was saved. Repeating the same request is safe.",
    ),
    "OVERLOADED": (Code.RESOURCE_EXHAUSTED, "The course servers are busy; nothing was saved."),
    "NODE_BUSY": (Code.RESOURCE_EXHAUSTED, "This node is busy."),
    "TOO_MANY_WATCHERS": (Code.RESOURCE_EXHAUSTED, "Too many people watch this node."),
    "TOO_MANY_HASHES": (Code.RESOURCE_EXHAUSTED, "Other callers wait for the state's hash already."),
    "DISK_ALMOST_FULL": (
        Code.RESOURCE_EXHAUSTED,
        "The course servers' disk is almost full; nothing was saved.",
    ),
    "CLOCK_WRONG": (Code.UNAVAILABLE, "The clock of the course server {node} is wrong; nothing was saved."),
    "BUCKET_DOWN": (Code.UNAVAILABLE, "The storage for the course's files is not available at the moment."),
    "NODES_OUTDATED": (
        Code.FAILED_PRECONDITION,
        "First start {nodes} with the current release, or remove them from the cluster; nothing was changed.",
    ),
    "CUTS_NOT_ALLOWED": (
        Code.FAILED_PRECONDITION,
        "Connections can only be cut in a cluster on one machine, while its operator allows it.",
    ),
    "BACKUP_RUNNING": (Code.RESOURCE_EXHAUSTED, "Another backup of this node is under way."),
    "BACKUP_DAMAGED": (
        Code.FAILED_PRECONDITION,
        "The backup of {node} failed its verification and was deleted. Make one on another node, and check "
        "the disk of {node}.",
    ),
    "BACKUP_INCOMPLETE": (
        Code.DATA_LOSS,
        "No running node can read one of the files, so no backup was saved. Start all nodes, or save "
        "everything else with lmsctl backup --incremental.",
    ),
    "BACKUP_OVERTAKEN": (
        Code.FAILED_PRECONDITION,
        "Files were being deleted during the backup, so it was not saved. Try again later.",
    ),
    "BACKUP_TOO_SLOW": (
        Code.FAILED_PRECONDITION,
        "The backup took too long and was not saved. On the server, run ./cluster.sh lmsctl backup FILE.",
    ),
    "NO_ROOM": (
        Code.FAILED_PRECONDITION,
        "The disk of {node} has no room for a backup; nothing was saved.",
    ),
    # Where no node leads, `leader` and `address` are empty.
    "NOT_LEADER": (Code.FAILED_PRECONDITION, "This node does not lead; {leader} at {address} does."),
    "NOT_TRANSFERRED": (Code.FAILED_PRECONDITION, "Leadership stays here: {cause}."),
    "TRANSFERRING": (Code.ABORTED, "Leadership is being handed over; try again in a moment."),
    "CHANGE_PENDING": (
        Code.ABORTED,
        "Another change is under way, or the leader is new; try again soon.",
    ),
    "NOT_CAUGHT_UP": (
        Code.FAILED_PRECONDITION,
        "It has not caught up yet; it gets a vote when it has.",
    ),
    "NO_AVAILABLE_QUORUM": (
        Code.FAILED_PRECONDITION,
        "Nothing could be saved after this change, because these nodes are down or lack data: {nodes}. "
        "Start them first, and wait until they have copied the data.",
    ),
    "IMPOSSIBLE": (
        Code.FAILED_PRECONDITION,
        "The members cannot change like that: a new node needs an id and an address that no member has, "
        "only a learner can be promoted, and one voter must stay.",
    ),
}

FIELD_ERRORS = {
    "NOT_A_VOTER": "must be a voter of the cluster",
    "NOT_AN_ADDRESS": "must map node ids to host:port, not {node!r} to {address!r}",
    "OLDER_RELEASE": "names {node}, which runs an older release than the cluster: upgrade it first",
    "OLD_RUNNER": "is not set, so this runner is too old: upgrade it",
    "NO_NODE": "or promote or remove must name a node",
}
