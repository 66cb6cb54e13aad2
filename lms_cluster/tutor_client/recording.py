"""Proposes the commands with which the leader records the tutor's work."""

from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Proposer
from protos.command_pb2 import Command
from protos.shared.logs import Logger

_log = Logger(__name__)


async def try_record(proposer: Proposer, kind: str, query_id: str, data: Command) -> bool:
    """Returns False if the command is refused: somebody else was faster, or there is no quorum. In the second
    case the work stays pending and is retried."""
    try:
        await proposer.propose_own(data, f"tutor-{kind}-{query_id}")
    except LmsError as refused:
        _log.info("not recorded", kind=kind, query_id=query_id, reason=refused.reason)
        return False
    return True
