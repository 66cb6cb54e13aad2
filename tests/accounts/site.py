"""A classroom that an operator can back up, restore and recover, without a running node."""

import shutil
from contextlib import suppress
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import get
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.config import ClusterConfig, NodeConfig
from lms_cluster.errors import LmsError
from lms_cluster.node.data_dir import init_node, open_databases, recover_alone, restore_node
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome
from raft import Entry, EntryKind, HardState
from storage.files import STATE_FILE
from tests.lms_cluster.course import START_MS
from tests.storage.copies import with_tables


class Site:
    def __init__(self, folder: Path) -> None:
        self.now_ms = START_MS
        self._folder = folder
        self._node = NodeConfig("n1", "127.0.0.1:1", folder / "n1")
        self._config = ClusterConfig("Herons", ZoneInfo("UTC"), (), folder / "secret", (self._node,))
        init_node(self._config, "n1")
        with_tables(self._node.data / STATE_FILE)
        self.store, self.classroom = open_databases(self._node)

    def send(self, token: bytes = b"", /, **data: Any) -> lms.PostResponse | None:
        """None for a refusal."""
        self.now_ms += 1
        command = Command(
            request_id=f"request-{self.now_ms}",
            token_sha256=token,
            time_ms=self.now_ms,
            **{"version": RULES_VERSION, **data},
        )
        term = self.store.hard_state().term or 1
        entry = Entry(term, self.store.last_index() + 1, EntryKind.COMMAND, command.SerializeToString())
        self.store.append(HardState(term), [entry])
        outcome = Outcome.FromString(self.classroom.apply([entry])[0])
        assert outcome.refused.reason != "INTERNAL"
        return outcome.accepted if outcome.HasField("accepted") else None

    def items(self, token: bytes, **request: Any) -> list[lms.Item]:
        with self.classroom.reading():
            return list(get(lms.GetRequest(**request), principal_of(token), self.now_ms).items)

    def users_of(self, tokens: list[bytes]) -> dict[bytes, str]:
        """Leaves out the tokens that open no account."""
        users = {}
        with self.classroom.reading():
            for token in tokens:
                with suppress(LmsError):
                    users[token] = principal_of(token).username
        return users

    def back_up(self) -> Path:
        """A folder with a backup, and with the data of a node that gets no later entry."""
        self.now_ms += 1
        copy = self._folder / str(self.now_ms)
        shutil.copytree(self._node.data, copy / "node", ignore=shutil.ignore_patterns("*-shm"))
        self.classroom.write_snapshot(copy / "backup")
        return copy

    def go_back(self, copy: Path, *, recovers: bool, resets_passwords: bool = False) -> None:
        self.close()
        shutil.rmtree(self._node.data)
        if recovers:
            shutil.copytree(copy / "node", self._node.data)
            recover_alone(self._config, "n1", resets_passwords=resets_passwords)
        else:
            restore_node(self._config, "n1", copy / "backup", resets_passwords=resets_passwords)
        self.store, self.classroom = open_databases(self._node)

    def close(self) -> None:
        self.classroom.close()
        self.store.close()
