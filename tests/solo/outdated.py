"""Lets the only node behave as if another one were too old."""

import pytest

from lms_cluster.errors import lms_error
from lms_cluster.node.replication import Proposer


def refuse_writes_as_outdated(monkeypatch: pytest.MonkeyPatch) -> None:
    async def refuse(*_: object) -> None:
        raise lms_error("NODES_OUTDATED", nodes="n2")

    monkeypatch.setattr(Proposer, "require_nodes_for", refuse)
