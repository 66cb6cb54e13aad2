"""The generated settings in a real nginx, which stands for both machines."""

import asyncio
import re
import shutil
import socket
import ssl
from contextlib import AsyncExitStack, ExitStack
from pathlib import Path

import httpx
import pytest
from aiohttp import test_utils, web

from lms_cluster.lmsctl.new_cluster import write_folder
from tests.lms_cluster.operating import NODES, prepare
from tests.waiting import eventually_in_thread

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("nginx"), reason="needs nginx")]


def chat(name: str) -> test_utils.RawTestServer:
    async def answer(request: web.BaseRequest) -> web.Response:
        size = len(await request.content.read())
        return web.Response(text=f"{name} {request.headers['X-Forwarded-For']} {size}")

    return test_utils.RawTestServer(answer)


def localized(folder: Path, ports: dict[str, int | None]) -> str:
    """The path of a whole configuration, with this folder and these ports on loopback."""
    text = re.sub("/etc/(ssl/)?homeroom", str(folder), (folder / "nginx.conf").read_text())
    text = re.sub(r"listen \[::\].*", "", text)
    text = re.sub(
        r"(listen |[0-9.]+:)([0-9]+)", lambda m: f"{m[1].strip('0123456789.:')}127.0.0.1:{ports[m[2]]}", text
    )
    paths = "".join(
        f"{each}_temp_path {each};" for each in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    whole = folder / "whole.conf"
    whole.write_text(
        f"daemon off; master_process off; pid pid; error_log errors.log info; events {{}} "
        f"http {{ access_log access.log; {paths} {text} }}"
    )
    shutil.copy(folder / "tls/n1.crt", folder / "fullchain.pem")
    shutil.copy(folder / "tls/n1.key", folder / "privkey.pem")
    return str(whole)


@pytest.mark.parametrize("body", [b"", b"work", bytes(100_000)], ids=["reads", "messages", "uploads"])
async def test_only_the_clusters_nginx_reaches_a_web_chat_and_the_standby_takes_over(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, body: bytes
) -> None:
    folder = tmp_path / "cluster"
    prepare(
        monkeypatch, folder, *NODES, "--web", "10.0.0.1", "--web", "10.0.0.2:90", "--url", "https://a.example"
    )

    async def call(url: str, certificate: str = "", body: bytes = b"") -> httpx.Response:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.load_verify_locations(folder / "tls/ca.crt")
        if certificate:
            context.load_cert_chain(folder / f"tls/{certificate}.crt", folder / f"tls/{certificate}.key")
        async with httpx.AsyncClient(verify=context, trust_env=False, timeout=60) as client:
            return await client.request(
                "POST" if body else "GET", url, content=body, headers={"X-Forwarded-For": "given"}
            )

    async with chat("first") as first, chat("standby") as standby, AsyncExitStack() as stack:
        ports = {"8080": first.port, "90": standby.port}
        with ExitStack() as held:
            for port in ("443", "80", "8081", "91"):
                ports[port] = held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        nginx = await asyncio.create_subprocess_exec("nginx", "-p", folder, "-c", localized(folder, ports))
        stack.push_async_callback(nginx.wait)
        stack.callback(nginx.kill)
        await eventually_in_thread((folder / "pid").exists)
        public, relay = (f"https://127.0.0.1:{ports[each]}/" for each in ("443", "8081"))

        assert (await call(public, body=bytes(3_000_000))).text == "first 127.0.0.1 3000000"
        redirect = await call(f"http://127.0.0.1:{ports['80']}/manual/?q=1")
        assert redirect.headers["Location"] == "https://a.example/manual/?q=1"
        assert (await call(relay, "client")).text == "first given 0"
        assert (await call(relay, "runner")).status_code == 403
        assert (await call(relay)).status_code == 400
        assert (await call(relay.replace("https", "http"))).status_code == 400
        calendar = f"{public}calendar/private-code.ics"
        assert (await call(calendar)).text == "first 127.0.0.1 0"
        assert (await call(f"{public}download/private-code")).text == "first 127.0.0.1 0"
        await first.close()
        for _ in range(2):  # nginx repeats only reads; the page repeats the rest
            assert (await call(public, body=body)).status_code in ({200, 502} if body else {200})
        assert (await call(public, body=b"work")).text == "standby 127.0.0.1 4"
        assert (await call(calendar)).text == "standby 127.0.0.1 0"
        await standby.close()
        assert (await call(calendar)).status_code == 502
        assert (await call(f"{public}ordinary")).status_code == 502
        await eventually_in_thread(lambda: "ordinary" in (folder / "access.log").read_text())
        for log in ((folder / name).read_text() for name in ("access.log", "errors.log")):
            assert ("ordinary" in log, "private-code" in log) == (True, False)


@pytest.mark.parametrize("length", [17, 46, 47, 253])
async def test_a_host_name_of_any_length_gets_its_requests(tmp_path: Path, length: int) -> None:
    name, folder = ("a" * 49 + ".") * 5, tmp_path / "cluster"
    name = ("b" + name[-(length - 4) :]).replace("b.", "bb", 1) + "org"
    options = ["--title=T", "--node=n1=127.0.0.1", "--tutor=127.0.0.1", "--web=127.0.0.1"]
    write_folder(folder, [*options, f"--url=https://{name}/"])
    settings = (folder / "nginx.conf").read_text()
    assert (len(name), re.findall(r"listen \[::\]:(\d+)", settings)) == (length, ["443", "80"])
    (folder / "nginx.conf").write_text(settings + "\nserver { listen 80 default_server; return 404; }")
    with ExitStack() as held:
        servers = {
            port: held.enter_context(socket.create_server(("127.0.0.1", 0))) for port in ("443", "80", "8080")
        }
        ports = {port: server.getsockname()[1] for port, server in servers.items()}
    nginx = await asyncio.create_subprocess_exec("nginx", "-p", folder, "-c", localized(folder, ports))
    try:
        await eventually_in_thread((folder / "pid").exists)
        async with httpx.AsyncClient(trust_env=False, timeout=60) as client:
            for host, status in ((name, 301), (f"x{name}", 404), (name.replace(".", "x"), 404)):
                response = await client.get(f"http://127.0.0.1:{ports['80']}/", headers={"Host": host})
                assert response.status_code == status
    finally:
        nginx.kill()
        await nginx.wait()
