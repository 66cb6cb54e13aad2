"""The public address as `lmsctl check` and the leader see it, and the alert by mail."""

import asyncio
import socket
import ssl
from contextlib import asynccontextmanager
from dataclasses import replace
from itertools import cycle

import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from lms_cluster import public_address
from lms_cluster.lmsctl import check
from lms_cluster.mail.alerts import AlertMailer
from protos import lms_pb2 as lms
from protos.problems import DAY_SECONDS
from tests.lms_cluster.cluster import RunningCluster
from tests.mail_server import HOST, mail_server, self_signed
from tests.waiting import eventually

pytestmark = pytest.mark.slow


@asynccontextmanager
async def proxy(folder, monkeypatch, status, days):
    async def respond(request):
        return web.Response(status=status if request.path == "/class/healthz" else 404)

    folder.mkdir()
    certificate, tls = self_signed(folder, HOST, days), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate)
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
    server = RawTestServer(respond, host=HOST)
    await server.start_server(ssl=tls)
    try:
        yield f"https://{HOST}:{server.port}/class/"
    finally:
        await server.close()


@pytest.mark.parametrize(
    ("status", "days", "expected", "words"),
    [
        (200, 30, [], ""),
        (200, 10, [("web_certificate", False)], "expires on"),
        (200, 1, [("web_certificate", True)], "expires on"),
        (200, -1, [("web_down", True)], "has expired"),
        (502, 30, [("web_down", True)], "error 502"),
        (507, 30, [("web_down", True)], "is full"),
    ],
)
async def test_a_visit_finds_what_stops_a_browser(tmp_path, monkeypatch, status, days, expected, words):
    async with proxy(tmp_path / "proxy", monkeypatch, status, days) as url:
        visit = await public_address.visit(url)
    assert [(each.kind, each.critical) for each in visit.problems] == expected
    assert all(words in each.text.english for each in visit.problems)
    assert visit.certificate_days == (days - 1 if days > 0 else None)


async def test_a_certificate_that_is_not_trusted_gets_advice_about_certificates(tmp_path, monkeypatch):
    async with proxy(tmp_path / "proxy", monkeypatch, 200, 30) as url:
        monkeypatch.delenv("SSL_CERT_FILE")
        (found,) = (await public_address.visit(url)).problems
    assert (found.kind, found.critical) == ("web_down", True)
    assert "does not trust): give nginx a valid certificate" in found.text.english
    assert "firewall" not in found.text.english


async def test_a_certificate_does_not_count_as_renewed_while_the_proxy_is_down(tmp_path, monkeypatch):
    async with proxy(tmp_path / "proxy", monkeypatch, 200, 10) as url:
        watch = public_address.AddressWatch(url)
        await watch.look()
    await watch.look()
    assert [each.kind for each in watch.problems()] == ["web_down", "web_certificate"]


async def test_a_proxy_that_demands_a_client_certificate_is_down(tmp_path, monkeypatch):
    """TLS 1.3 refuses a client only after its part of the handshake."""
    certificate, tls = self_signed(tmp_path, HOST, 30), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate)
    tls.verify_mode = ssl.CERT_REQUIRED
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
    with socket.create_server((HOST, 0)) as listener:
        listener.settimeout(60)
        visiting = asyncio.create_task(public_address.visit(f"https://{HOST}:{listener.getsockname()[1]}/"))
        connection, _ = await asyncio.to_thread(listener.accept)
        with tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False) as refusing:
            with pytest.raises(ssl.SSLError):
                await asyncio.to_thread(refusing.do_handshake)
            assert [each.kind for each in (await visiting).problems] == ["web_down"]


async def test_a_stopped_proxy_is_critical_and_mailed_to_administrators_daily(tmp_path, monkeypatch):
    async with proxy(tmp_path / "proxy", monkeypatch, 200, 30) as url:
        pass
    cluster = RunningCluster(tmp_path)
    cluster.config = replace(cluster.config, web_url=url, checks_web_url=True)
    monkeypatch.setattr(public_address, "VISIT_SECONDS", 0.2)
    monkeypatch.setattr(check, "load_config", lambda _file: cluster.config)
    roles = {"root": lms.ROLE_ADMINISTRATOR, "grace": lms.ROLE_INSTRUCTOR}
    rows = [
        {"username": name, "display_name": name, "role": role, "email": f"{name}@example.org"}
        for name, role in roles.items()
    ]

    async def reported():
        status = await cluster.admin(await eventually(cluster.leader)).GetClusterStatus(
            lms.GetClusterStatusRequest()
        )
        return [each for each in status.problems if each.kind == "web_down"]

    await cluster.start()
    try:
        await (await cluster.populate())["root"].post(roster={"rows": rows})
        problems = await eventually(reported)
        state, line = await asyncio.to_thread(check.check, tmp_path)
        assert (state, line.count("cannot be reached")) == (check.State.CRITICAL, 1)
        async with mail_server(tmp_path) as server:
            alerts = AlertMailer(cluster.nodes["n1"]._services.reader, server.config, lambda: problems)
            for now, count in ((0, 0), (299, 0), (300, 1), (DAY_SECONDS, 1), (DAY_SECONDS + 300, 2)):
                await alerts.send_due(now)
                assert [mail.recipients for mail in server.mails] == [["root@example.org"]] * count
            assert "students cannot open the course" in server.mails[0].text

            # The node leads in every second minute.
            seen = cycle([problems, None])
            alerts = AlertMailer(alerts.reader, server.config, lambda: next(seen))
            for minute in range(11):
                assert len(server.mails) == 2
                await alerts.send_due(minute * 60)
            assert len(server.mails) == 3
    finally:
        await cluster.stop()
