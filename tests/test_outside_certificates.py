"""Which certificates of a mail server, an identity provider or a model server are accepted."""

import asyncio
import shutil
import ssl
import subprocess
from contextlib import nullcontext

import pytest

from protos.shared.tls_certificate import client_context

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
