"""Certificates expire and are renewed while their processes run."""

import asyncio
import logging
import shutil
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from unittest.mock import patch

import grpc
import pytest
from grpc_health.v1 import health, health_pb2, health_pb2_grpc

from lms_cluster.config import CLUSTER_FILE, write_config
from lms_cluster.lmsctl import main
from lms_cluster.operator_client import OperationRefused, OperatorClient
from protos.shared import tls_certificate
from protos.shared.tls import CLIENT, RUNNER, Certificate, open_channel, start_server
from protos.shared.tls_roles import runner_fence
from raft.runtime.grpc_transport import CHANNEL_OPTIONS
from tests.certificates import issue
from tests.waiting import eventually

pytestmark = pytest.mark.slow

QUESTION = health_pb2.HealthCheckRequest()


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    return configured(tmp_path / "cluster")


def configured(folder: Path) -> Path:
    folder.mkdir()
    write_config(folder / CLUSTER_FILE, "Soils", ["127.0.0.1:2"], "secret", {"n1": "127.0.0.1:1"}, tls="tls")
    return folder


@asynccontextmanager
async def serving(own: Certificate) -> AsyncIterator[tuple[str, health.aio.HealthServicer]]:
    server, servicer = grpc.aio.server(), health.aio.HealthServicer()
    health_pb2_grpc.add_HealthServicer_to_server(servicer, server)
    listening = await start_server(server, "127.0.0.1:0", own)
    try:
        yield f"127.0.0.1:{listening.port}", servicer
    finally:
        await server.stop(None)


@pytest.mark.parametrize("lifetimes", [{"days": -1}, {"authority_days": -1}])
async def test_a_server_and_a_channel_recover_when_expired_files_are_renewed(
    folder: Path, lifetimes: dict[str, float]
) -> None:
    tls = issue(folder, **lifetimes)
    async with (
        serving(Certificate(tls, "n1")) as (address, _),
        open_channel(address, Certificate(tls, CLIENT), CHANNEL_OPTIONS) as channel,
    ):
        stub = health_pb2_grpc.HealthStub(channel)
        with pytest.raises(grpc.RpcError, match="certificate has expired"):
            await stub.Check(QUESTION, timeout=30)
        issue(folder)
        assert await stub.Check(QUESTION, timeout=30, wait_for_ready=True)


async def test_a_runners_certificate_reaches_only_the_service_for_runners(folder: Path) -> None:
    async def answer(request: object, context: object) -> bytes:
        return b"yes"

    async def stream(request: object, context: object) -> AsyncIterator[bytes]:
        yield b"yes"

    async def calls(name: str, service: str) -> list[object]:
        async with open_channel(f"127.0.0.1:{listening.port}", Certificate(tls, name)) as channel:
            single = channel.unary_unary(f"/{service}/One")(b"", timeout=30)
            streamed = channel.unary_stream(f"/{service}/Many")(b"", timeout=30)
            results = await asyncio.gather(single, streamed.read(), return_exceptions=True)
        return [each.code() if isinstance(each, grpc.RpcError) else each for each in results]

    tls = issue(folder)
    own, others = (
        "lms.runner.v1.RunnerService",
        ("lms.v1.LmsService", "lms.v1.AdminService", "tutor.v1.TutorService"),
    )
    methods = {
        "One": grpc.unary_unary_rpc_method_handler(answer),
        "Many": grpc.unary_stream_rpc_method_handler(stream),
    }
    handlers = [grpc.method_handlers_generic_handler(service, methods) for service in (own, *others)]
    server = grpc.aio.server(handlers=handlers, interceptors=runner_fence(Certificate(tls, "n1")))
    listening = await start_server(server, "127.0.0.1:0", Certificate(tls, "n1"))
    try:
        assert await calls(RUNNER, own) == [b"yes"] * 2
        for service in others:
            assert await calls(RUNNER, service) == [grpc.StatusCode.PERMISSION_DENIED] * 2
            assert await calls(CLIENT, service) == [b"yes"] * 2
    finally:
        await server.stop(None)


async def test_grpc_gets_each_certificate_of_a_server_only_once(folder: Path) -> None:
    """gRPC can crash if it replaces the certificate while several connections arrive."""
    tls = issue(folder)
    configure = grpc.ssl_server_certificate_configuration
    with patch.object(grpc, configure.__name__, wraps=configure) as configured_with:
        async with serving(Certificate(tls, "n1")) as (address, _):
            for certificate_count in (1, 2):
                for _ in range(3):
                    async with open_channel(address, Certificate(tls, CLIENT)) as channel:
                        await health_pb2_grpc.HealthStub(channel).Check(QUESTION, timeout=30)
                assert configured_with.call_count == certificate_count
                issue(folder)


async def test_the_authority_is_found_after_that_of_another_cluster(folder: Path, tmp_path: Path) -> None:
    tls, other = issue(folder), issue(configured(tmp_path / "other"))
    (tls / "ca.crt").write_bytes((other / "ca.crt").read_bytes() + (tls / "ca.crt").read_bytes())
    async with (
        serving(Certificate(tls, "n1")) as (address, _),
        open_channel(address, Certificate(tls, CLIENT)) as channel,
    ):
        assert await health_pb2_grpc.HealthStub(channel).Check(QUESTION, timeout=30)


async def test_a_new_authority_shuts_out_a_stolen_key(folder: Path, tmp_path: Path) -> None:
    tls = issue(folder)
    stolen = shutil.copytree(tls, tmp_path / "stolen")
    (tls / "ca.crt").unlink()
    (tmp_path / "cluster-ca.key").unlink()
    (stolen / "ca.crt").write_bytes(
        (stolen / "ca.crt").read_bytes() + (issue(folder) / "ca.crt").read_bytes()
    )
    async with serving(Certificate(tls, "n1")) as (address, _):
        async with open_channel(address, Certificate(tls, CLIENT)) as channel:
            assert await health_pb2_grpc.HealthStub(channel).Check(QUESTION, timeout=30)
        async with open_channel(address, Certificate(stolen, CLIENT)) as channel:
            with pytest.raises(grpc.aio.AioRpcError, match="UNAVAILABLE"):
                await health_pb2_grpc.HealthStub(channel).Check(QUESTION, timeout=30)


async def test_a_renewal_interrupts_no_call_and_old_certificates_stay_accepted(
    folder: Path, tmp_path: Path
) -> None:
    tls = issue(folder)
    forgotten = Certificate(shutil.copytree(tls, tmp_path / "another machine"), CLIENT)
    async with (
        serving(Certificate(tls, "n1")) as (address, servicer),
        open_channel(address, Certificate(tls, CLIENT), CHANNEL_OPTIONS) as channel,
    ):
        stub = health_pb2_grpc.HealthStub(channel)
        stream = stub.Watch(QUESTION, wait_for_ready=True)
        await stream.read()
        issue(folder)
        await stub.Check(QUESTION, timeout=30)
        await servicer.set("", health_pb2.HealthCheckResponse.NOT_SERVING)
        assert (await stream.read()).status == health_pb2.HealthCheckResponse.NOT_SERVING
        async with open_channel(address, forgotten, CHANNEL_OPTIONS) as old:
            assert await health_pb2_grpc.HealthStub(old).Check(QUESTION, timeout=30, wait_for_ready=True)


@pytest.mark.parametrize(
    "mistake",
    [
        lambda tls, other: shutil.copy(other / "n1.key", tls),
        lambda tls, other: shutil.copy(other / "ca.crt", tls),
        lambda tls, other: (tls / "n1.crt").write_bytes((tls / "n1.crt").read_bytes()[:200]),
        lambda tls, other: (tls / "n1.key").write_bytes(b""),
        lambda tls, other: (tls / "n1.key").unlink(),
        lambda tls, other: issue(tls.parent, days=-1),
    ],
)
def test_files_that_would_not_work_do_not_replace_the_certificate(
    folder: Path, tmp_path: Path, mistake: Callable[[Path, Path], object]
) -> None:
    own = Certificate(issue(folder), "n1")
    before = own.current()
    mistake(folder / "tls", issue(configured(tmp_path / "other")))
    assert own.current() == before


@pytest.mark.parametrize(
    ("lifetimes", "reason", "is_critical"),
    [
        ({"days": 61}, "", False),
        ({"days": 60}, "CERTIFICATE_EXPIRES", False),
        ({"days": 7}, "CERTIFICATE_EXPIRES", True),
        ({"days": -1}, "CERTIFICATE_EXPIRED", True),
        ({"authority_days": 60}, "AUTHORITY_EXPIRES", False),
        ({"authority_days": -1}, "AUTHORITY_EXPIRED", True),
    ],
)
def test_the_warning_comes_sixty_days_ahead(
    folder: Path, lifetimes: dict[str, float], reason: str, is_critical: bool
) -> None:
    found = Certificate(issue(folder, **lifetimes), "n1").problems()
    assert [(each.text.reason, each.critical) for each in found] == [(reason, is_critical)] * bool(reason)


async def test_the_log_names_an_expired_certificate_once(
    folder: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tls_certificate, "WATCH_SECONDS", 0.001)
    caplog.set_level(logging.INFO, tls_certificate.__name__)
    certificate = Certificate(issue(folder, days=-1), "n1")
    with patch.object(Certificate, "problems", autospec=True, side_effect=Certificate.problems) as checks:
        watching = asyncio.create_task(certificate.watch())
        await eventually(lambda: checks.call_count >= 3)
    issue(folder)
    await eventually(lambda: "was renewed" in caplog.text)
    watching.cancel()
    assert caplog.text.count("n1: the certificate expired on") == 1


async def test_lmsctl_names_the_certificate_of_a_node_as_the_cause(folder: Path, tmp_path: Path) -> None:
    expired = Certificate(shutil.copytree(issue(folder, days=-1), tmp_path / "not renewed"), "n1")
    async with serving(expired) as (address, _):
        client = OperatorClient({"n1": address}, None, Certificate(issue(folder), CLIENT))
        with pytest.raises(OperationRefused, match="n1: cannot be reached, because its certificate has exp"):
            await asyncio.to_thread(client.transfer_leadership, "n1", 0.1)


@pytest.mark.parametrize(
    ("days", "status", "line"),
    [
        (-1, 2, "HOMEROOM CRITICAL - {tls}/client.crt: the certificate expired on "),
        (None, 3, "HOMEROOM UNKNOWN - {tls}/ca.crt: No such file"),
    ],
)
def test_the_check_prints_one_line_also_if_it_cannot_ask(
    folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    days: int | None,
    status: int,
    line: str,
) -> None:
    if days:
        issue(folder, days)
    monkeypatch.setattr(sys, "argv", ["lmsctl", "--config", str(folder / CLUSTER_FILE), "check"])
    with pytest.raises(SystemExit) as ended:
        main()
    (printed,) = capsys.readouterr().out.splitlines()
    assert ended.value.code == status
    assert printed.startswith(line.format(tls=folder / "tls"))
