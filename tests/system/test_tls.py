"""A cluster with certificates: everything works, and nobody else gets in or reads along."""

import asyncio
import shutil
from collections.abc import AsyncIterator, Iterator
from contextlib import suppress
from pathlib import Path

import grpc
import pytest
from grpc_health.v1 import health_pb2, health_pb2_grpc

from bot.app import open_classroom
from bot.client import Announcement, LmsClient, NewAnnouncement
from bot.config import from_file
from lms_cluster.config import CLUSTER_FILE, load_config
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.lmsctl.certificates import authority_key_file, write_certificates
from lms_cluster.lmsctl.check import State, check
from protos.lms_pb2 import GetClusterStatusRequest
from protos.lms_pb2_grpc import AdminServiceStub
from protos.shared.tls import CLIENT, TUTOR, Certificate, open_blocking_channel, open_channel
from tests.certificates import issue
from tests.query_client import Queries
from tests.system.forked import ForkedCluster
from tests.system.handing_in import PAUSE_SECONDS
from tests.waiting import DEADLINE_SECONDS, wait_until
from tests.world import PEOPLE, sign_in
from tutor.service.server import listen

ESSAY = "Nobody on the way may read this essay."


def encrypt(folder: Path) -> None:
    """Let the cluster in the folder use certificates."""
    path = folder / CLUSTER_FILE
    write_certificates(folder, load_config(path))
    path.write_text(path.read_text().replace("[[nodes]]", 'tls = "tls"\n\n[[nodes]]', 1))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LocalCluster]:
    folder = tmp_path_factory.mktemp("tls") / "classroom"
    ForkedCluster.with_people(folder)
    encrypt(folder)
    cluster = ForkedCluster.open(folder)
    cluster.start(with_tutor=False)
    yield cluster
    cluster.kill()


@pytest.fixture
async def client(cluster: LocalCluster) -> AsyncIterator[LmsClient]:
    async with open_classroom(from_file(cluster.folder / CLUSTER_FILE)) as classroom:
        yield classroom.client


async def test_a_class_works_over_encrypted_connections(cluster: LocalCluster, client: LmsClient) -> None:
    grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
    await client.as_user(grace).post("announcement", NewAnnouncement(text=ESSAY))
    leader = cluster.wait_for_leader()
    cluster.node(leader).kill()
    assert [item.text for item in await client.as_user(ada).get_all(Announcement)] == [ESSAY]
    cluster.node(leader).start()
    cluster.wait_caught_up(leader)
    cluster.wait_equal_state()


async def test_what_is_sent_cannot_be_read_on_the_way(cluster: LocalCluster) -> None:
    seen = bytearray()
    host, port = cluster.address("n1").split(":")

    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while data := await reader.read(65_536):
            seen.extend(data)
            writer.write(data)
        writer.close()

    async def connected(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        there, back = await asyncio.open_connection(host, port)
        await asyncio.gather(forward(reader, back), forward(there, writer))

    async with await asyncio.start_server(connected, "127.0.0.1") as proxy:
        address = f"127.0.0.1:{proxy.sockets[0].getsockname()[1]}"
        client = LmsClient({"n1": address}, cluster.config.certificate(CLIENT))
        ada = await sign_in(client, "ada")
        await Queries(client.as_user(ada)).ask_staff("question", ESSAY)
        await client.close()
    assert len(seen) > 1_000
    for secret in (PEOPLE["ada"].password, ada, ESSAY):
        assert secret.encode() not in seen


async def test_without_a_certificate_of_the_cluster_nobody_gets_an_answer(
    cluster: LocalCluster, tmp_path: Path
) -> None:
    other = LocalCluster.create(tmp_path / "other", 1).folder
    write_certificates(other, load_config(other / CLUSTER_FILE))
    trusting = tmp_path / "trusting"
    shutil.copytree(other / "tls", trusting)
    with (trusting / "ca.crt").open("ab") as authorities:
        authorities.write((cluster.folder / "tls" / "ca.crt").read_bytes())
    for certificate in (None, Certificate(other / "tls", CLIENT), Certificate(trusting, CLIENT)):
        with open_blocking_channel(cluster.address("n1"), certificate) as channel:
            with pytest.raises(grpc.RpcError) as refused:
                AdminServiceStub(channel).GetClusterStatus(GetClusterStatusRequest(), timeout=2)
            assert refused.value.code() in (
                grpc.StatusCode.UNAVAILABLE,
                grpc.StatusCode.DEADLINE_EXCEEDED,
            )


async def test_the_tutor_answers_only_nodes_of_the_cluster(cluster: LocalCluster) -> None:
    folder = cluster.folder / "tls"
    running = await listen("127.0.0.1", 0, 4, certificate=Certificate(folder, TUTOR))
    question = health_pb2.HealthCheckRequest()
    async with open_channel(f"127.0.0.1:{running.port}", Certificate(folder, "n1")) as channel:
        answer = await health_pb2_grpc.HealthStub(channel).Check(question, timeout=DEADLINE_SECONDS)
        assert answer.status == health_pb2.HealthCheckResponse.NOT_SERVING  # no model is loaded
    async with open_channel(f"127.0.0.1:{running.port}", None) as channel:
        with pytest.raises(grpc.RpcError):
            await health_pb2_grpc.HealthStub(channel).Check(question, timeout=1)
    await running.stop()


def test_problems_reach_the_check_from_the_certificates_of_running_nodes(cluster: LocalCluster) -> None:
    def line() -> str:
        return check(cluster.folder / CLUSTER_FILE)[1]

    issue(cluster.folder, days=59)
    wait_until(lambda: "client, n1, n2, n3: the certificate expires on" in line())
    assert check(cluster.folder / CLUSTER_FILE)[0] is State.WARNING
    issue(cluster.folder, days=6)
    assert check(cluster.folder / CLUSTER_FILE)[0] is State.CRITICAL
    issue(cluster.folder)
    wait_until(lambda: line() == "tutor: does not answer | nodes=3;;;0;3 problems=1;;;0")
    assert authority_key_file(cluster.folder).stat().st_mode & 0o777 == 0o600


async def test_a_cluster_changes_to_tls_while_it_is_used(tmp_path: Path) -> None:
    """In the three steps of docs/operators/encryption.md. Every write is acknowledged, none is lost."""
    folder = tmp_path / "classroom"
    ForkedCluster.with_people(folder)
    cluster = ForkedCluster.open(folder)
    cluster.start(with_tutor=False)
    file = folder / CLUSTER_FILE
    unencrypted = file.read_text()
    write_certificates(folder, cluster.config)
    posted: list[str] = []
    try:
        for step in ('plaintext = "use"', 'plaintext = "accept"', ""):
            async with open_classroom(from_file(file)) as classroom:
                writing = asyncio.create_task(announce_on_and_on(classroom.client, posted))
                file.write_text(unencrypted.replace("[[nodes]]", f'tls = "tls"\n{step}\n[[nodes]]', 1))
                cluster = ForkedCluster.open(folder)
                for node in cluster.config.nodes:
                    await asyncio.to_thread(cluster.node(node.id).stop)
                    cluster.node(node.id).start()
                    await asyncio.to_thread(cluster.wait_caught_up, node.id)
                    assert not writing.done()
                writing.cancel()
                with suppress(asyncio.CancelledError):
                    await writing
        async with open_classroom(from_file(file)) as classroom:
            ada = await sign_in(classroom.client, "ada")
            found = {item.text for item in await classroom.client.as_user(ada).get_all(Announcement)}
        assert posted
        assert found >= set(posted)
        with open_blocking_channel(cluster.address("n1"), None) as channel, pytest.raises(grpc.RpcError):
            AdminServiceStub(channel).GetClusterStatus(GetClusterStatusRequest(), timeout=2)
    finally:
        cluster.kill()


async def announce_on_and_on(client: LmsClient, posted: list[str]) -> None:
    """Until it is cancelled. Adds each text that is acknowledged."""
    grace = await sign_in(client, "grace")
    while True:
        text = f"Announcement {len(posted)}"
        await client.as_user(grace).post(text, NewAnnouncement(text=text))
        posted.append(text)
        await asyncio.sleep(PAUSE_SECONDS)


async def test_a_certificate_that_is_missing_is_named(cluster: LocalCluster, tmp_path: Path) -> None:
    shutil.copy(cluster.folder / CLUSTER_FILE, tmp_path)
    with pytest.raises(Exception, match=r"tls/ca\.crt: No such file"):
        from_file(tmp_path / CLUSTER_FILE)
