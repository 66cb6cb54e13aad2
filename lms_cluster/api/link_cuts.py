"""CutLinks: cuts connections between nodes, to show in the live view what Raft does then."""

import asyncio
import time
from collections.abc import AsyncGenerator, Callable, Collection
from contextlib import AbstractContextManager

from lms_cluster.config import ClusterConfig
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from raft import NodeId

CUTS_ALLOWED_FILE = "connections-may-be-cut"
PERMIT_SECONDS = 10.0
"""For how long after its last change the file allows new cuts."""


class LinkCuts:
    """Never in production: all nodes must be on this machine, and the operator must allow it with a file in
    the node's data folder. Only a new file counts, because the live view cannot delete it if it is killed."""

    def __init__(
        self,
        config: ClusterConfig,
        node_id: NodeId,
        cut_links: Callable[[Collection[NodeId]], AbstractContextManager[None]],
    ) -> None:
        self._permit = config.node(node_id).data / CUTS_ALLOWED_FILE
        self._is_on_one_machine = all(node.is_local for node in config.nodes)
        self._cut_links = cut_links

    async def cut(self, request: lms.CutLinksRequest) -> AsyncGenerator[lms.CutLinksResponse]:
        """The links are cut until the generator is closed. Raises LmsError CUTS_NOT_ALLOWED."""
        if not (self._is_on_one_machine and self._is_allowed()):
            raise lms_error("CUTS_NOT_ALLOWED")
        with self._cut_links(request.node_ids):
            yield lms.CutLinksResponse()
            await asyncio.get_running_loop().create_future()

    def _is_allowed(self) -> bool:
        try:
            changed_at = self._permit.stat().st_mtime
        except OSError:
            return False
        return abs(time.time() - changed_at) < PERMIT_SECONDS
