"""Upgrades three nodes with threads of every kind. Every person must read from an upgraded node exactly what
they read from an old one. Like `course`, this script runs with the code of the earlier release."""

import asyncio
import logging
import runpy
import shutil
import sys
import uuid
from collections.abc import Sequence
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Any

import grpc
from mixed_cluster import CHECKOUT, WAIT_SECONDS, MixedCluster, faults_in, wait_until

from bot.client import LmsClient
from bot.client.types import to_file
from demo.classroom import Account, add_first_administrator
from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from protos.shared.tls import open_blocking_channel

STORY = runpy.run_path(str(CHECKOUT / "tests/released_threads/story.py"))
PASSWORD = "correct horse battery"
STEP = timedelta(minutes=2)
"""Between two writes, so that no student reaches an hourly limit."""
REFUSALS = grpc.StatusCode.NOT_FOUND, grpc.StatusCode.PERMISSION_DENIED


class Site:
    """Writes as the release's bot does, and reads from a chosen node."""

    def __init__(self, cluster: MixedCluster, client: LmsClient, runner: asyncio.Runner) -> None:
        self._cluster, self._client, self._run = cluster, client, runner.run
        self._tokens: dict[str, str] = {}
        self._stubs = {
            node_id: LmsServiceStub(open_blocking_channel(address, None))
            for node_id, address in cluster.config.addresses.items()
        }

    def _as(self, username: str) -> LmsClient:
        return self._client.as_user(self._token(username))

    def _token(self, username: str) -> str:
        if username not in self._tokens:
            self._tokens[username] = self._run(self._client.login(username, PASSWORD)).token
        return self._tokens[username]

    def now_seconds(self) -> int:
        return int(self._cluster.clock().timestamp())

    def add(self, username: str, role: int) -> None:
        user = {"username": username, "display_name": username.title(), "role": role, "password": PASSWORD}
        self.write("root", "add_user", user)
        self._token(username)

    def upload(self, author: str, content: bytes, name: str) -> lms.File:
        return to_file(self._run(self._as(author).upload(name, "text/plain", content)))

    def write(self, author: str, command: str, fields: Any) -> lms.PostResponse:
        self._cluster.clock.advance_to(self._cluster.clock() + STEP)
        request = lms.PostRequest(request_id=uuid.uuid4().hex, **{COMMANDS[command].posted[0]: fields})
        return self._run(self._as(author)._post(request))

    def get(self, reader: str, node_id: str = "n3", **request: Any) -> Sequence[lms.Item]:
        bearer = (("authorization", f"Bearer {self._token(reader)}"),)
        stub, wanted = self._stubs[node_id], lms.GetRequest(**request)
        try:
            return stub.Get(wanted, WAIT_SECONDS, bearer, wait_for_ready=True).items
        except grpc.RpcError as error:
            if error.code() not in REFUSALS:
                raise
            return []

    def let_tutor_answer(self, story: Any, thread_id: str, **options: bool) -> None:
        read = partial(self.get, story.asker, kind=lms.KIND_QUERY, id=thread_id)
        wait_until(lambda: read()[0].query.answers, WAIT_SECONDS)


class Upgrade:
    def __init__(self, cluster: MixedCluster, site: Site) -> None:
        self._cluster, self._site, self._story = cluster, site, STORY["Story"](site)
        self.wrong: list[str] = []

    def run(self) -> None:
        cluster, story = self._cluster, self._story
        add_first_administrator(cluster, Account("root", "Root", "administrator", PASSWORD))
        for instructor, student in (("grace", "ann"), ("alan", "bob")):
            self._site.add(instructor, lms.ROLE_INSTRUCTOR)
            self._site.add(student, lms.ROLE_STUDENT)
        story.begin()
        self._write_threads()
        before = self._views("n1")
        cluster.upgrade("n1")
        self._compare(before, "n1", "has converted its data")

        cluster.operator().transfer_leadership("n1")
        self._write_threads()
        story.with_erased_author()
        before = self._views("n3")
        self._compare(before, "n1", "has led two old nodes")

        for leader in ("n1", "n3"):  # the erasure empties their logs, so an empty node needs a snapshot
            self._wait_for_line(leader, "erased data is purged")
        cluster.node("n2").stop()
        shutil.rmtree(cluster.config.node("n2").data)
        cluster.operator().transfer_leadership("n1")
        cluster.node("n2").start()
        self._wait_for_line("n2", "snapshot refused")
        story.write("grace", "announce", text="An old node cannot use a new snapshot.")

        cluster.node("n2").stop()
        cluster.operator().transfer_leadership("n3")
        cluster.upgrade("n2")
        self._wait_for_line("n2", "snapshot installed")
        assert cluster.leader() == "n3", "the leader has changed; run the upgrade again"
        self._compare(before, "n2", "has got a snapshot from an old leader")

        cluster.upgrade("n3")
        announce = partial(story.write, "grace", "announce", text="Upgraded.")

        def uses_new_rules_after_write() -> bool:
            announce()
            return cluster.uses_new_rules()

        wait_until(uses_new_rules_after_write, WAIT_SECONDS)
        announce()
        self._compare(before, "n3", "uses the new rules")

    def _wait_for_line(self, node_id: str, words: str) -> None:
        node = self._cluster.node(node_id)
        failure = f"{node_id} has not logged {words!r}"
        self._cluster.wait_for(lambda: words in node.log.read_text(), failure, WAIT_SECONDS, node)

    def _write_threads(self) -> None:
        self._story.with_staff()
        self._story.with_tutor()
        self._story.with_class()

    def _views(self, node_id: str) -> Any:
        get = partial(self._site.get, node_id=node_id)
        return STORY["read_everything"](get, self._story.readers, self._story.kinds)

    def _compare(self, before: dict[str, object], node_id: str, what: str) -> None:
        self._cluster.wait_equal_state(WAIT_SECONDS)
        now = self._views(node_id)
        changed = [name for name in before | now if before.get(name) != now.get(name)]
        self.wrong += [
            f"{node_id} {what}: {name} was {before.get(name)}, and is {now.get(name)}" for name in changed[:5]
        ]
        print(f"{node_id} {what}: {len(changed)} of {len(before)} views differ")


def main(folder: Path) -> None:
    logging.disable(logging.WARNING)
    cluster = MixedCluster.create(folder, 3)
    with asyncio.Runner() as runner:
        client = LmsClient(cluster.config.addresses)
        try:
            cluster.start(with_tutor=False)
            upgrade = Upgrade(cluster, Site(cluster, client, runner))
            upgrade.run()
        finally:
            cluster.stop()
            runner.run(client.close())
    if wrong := upgrade.wrong + faults_in(folder):
        raise SystemExit("\n".join(f"WRONG {sentence}" for sentence in wrong))
    print("Every thread has kept its text, its id and its readers.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
