"""Which certificates of outside servers are accepted."""

import asyncio
import shutil
import ssl
import subprocess
import threading
from contextlib import nullcontext, suppress
from http.server import BaseHTTPRequestHandler, HTTPServer

import huggingface_hub.constants
import pytest

from bot.adapters.telegram.http_client import HttpClient
from lms_cluster.bucket.client import BucketClient
from lms_cluster.config import BucketConfig
from lms_cluster.outside_http import OutsideClient
from protos.shared.tls_certificate import client_context
from tutor.backends.hub import HubModel

NEW = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"


@pytest.mark.skipif(not shutil.which("openssl"), reason="needs openssl")
@pytest.mark.parametrize(
    ("trusted", "name", "refusal"),
    [("campus", "mail.test", None), ("campus", "other.test", "mismatch"), ("other", "mail.test", "issuer")],
)
async def test_an_authority_from_plain_openssl_vouches_only_for_its_own(tmp_path, trusted, name, refusal):
    for command in (
        f"{NEW} -subj /CN=campus -keyout campus.key -out campus.pem",
        f"{NEW} -subj /CN=other -keyout other.key -out other.pem",
        f"{NEW} -subj /CN=mail -keyout mail.key -out mail.pem -CA campus.pem -CAkey campus.key"
        " -addext subjectAltName=DNS:mail.test",
    ):
        await asyncio.to_thread(
            subprocess.run, command.split(), cwd=tmp_path, capture_output=True, check=True
        )
    served = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    served.load_cert_chain(tmp_path / "mail.pem", tmp_path / "mail.key")
    context = client_context(tmp_path / f"{trusted}.pem")
    async with await asyncio.start_server(
        lambda _, writer: writer.close(), "127.0.0.1", 0, ssl=served
    ) as server:
        address = server.sockets[0].getsockname()
        with pytest.raises(ssl.SSLCertVerificationError, match=refusal) if refusal else nullcontext():
            _, writer = await asyncio.open_connection(*address, ssl=context, server_hostname=name)
            assert writer.get_extra_info("peercert")["subjectAltName"] == (("DNS", "mail.test"),)
            writer.close()


async def call_as_node(url, _folder):
    client = OutsideClient(url, 30)
    try:
        await client.json("GET", url)
    finally:
        await client.close()


async def call_as_telegram_bot(url, _folder):
    async with HttpClient() as client:
        await client.do_request(url, "GET")


async def call_as_bucket(url, folder):
    (secret := folder / "secret").touch(0o600)
    secret.write_text("secret")
    await asyncio.to_thread(BucketClient(BucketConfig(url, "course", "key", secret)).get, "file")


async def call_as_tutor(_url, folder):
    huggingface_hub.close_session()
    await asyncio.to_thread(HubModel("a/b", "a" * 40, (), 1, "b", print).download, cache=folder)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openssl"), reason="needs openssl")
@pytest.mark.parametrize("call", [call_as_node, call_as_telegram_bot, call_as_bucket, call_as_tutor])
async def test_every_client_trusts_the_authority_in_ssl_cert_file(tmp_path, monkeypatch, call):
    for command in (
        f"{NEW} -subj /CN=campus -keyout campus.key -out campus.pem",
        f"{NEW} -subj /CN=web -keyout web.key -out web.pem -CA campus.pem -CAkey campus.key"
        " -addext subjectAltName=IP:127.0.0.1",
    ):
        await asyncio.to_thread(
            subprocess.run, command.split(), cwd=tmp_path, capture_output=True, check=True
        )
    reached = threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            reached.set()
            self.send_error(404)

        do_HEAD = do_GET  # noqa: N815

    served = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    served.load_cert_chain(tmp_path / "web.pem", tmp_path / "web.key")
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = served.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        url = f"https://127.0.0.1:{server.server_port}"
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "campus.pem"))
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        monkeypatch.setattr(huggingface_hub.constants, "HUGGINGFACE_CO_URL_TEMPLATE", url + "/{filename}")
        monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_OFFLINE", False)
        monkeypatch.setattr(huggingface_hub.constants, "ENDPOINT", url)
        monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_ETAG_TIMEOUT", 30)
        monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_DISABLE_TELEMETRY", True)
        with suppress(Exception):  # the answer is 404
            await call(url, tmp_path)
        server.shutdown()
    assert reached.is_set()
