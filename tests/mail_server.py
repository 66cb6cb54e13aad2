"""A real SMTP server on loopback, with TLS and a password, that keeps what it accepts."""

import asyncio
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from email import message_from_bytes, policy
from email.message import EmailMessage
from ipaddress import ip_address
from pathlib import Path
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from lms_cluster.config import MailConfig

HOST, USER, PASSWORD = "127.0.0.1", "class", "pässword of the server"
SENDER, WEB_URL = "class@example.org", "https://class.example.org/raft/"
SECONDS = 60.0
HANG_UP, SILENCE = "hang up", "silence"
"""Instead of a reply."""


@dataclass(frozen=True, slots=True)
class Received:
    recipients: list[str]
    raw: bytes

    @property
    def message(self) -> EmailMessage:
        return message_from_bytes(self.raw, policy=policy.default)

    @property
    def text(self) -> str:
        return str(self.message.get_content()).replace("\r\n", "\n")


class MailServer:
    config: MailConfig

    def __init__(self) -> None:
        self.mails: list[Received] = []
        self.replies: dict[str, str] = {}
        """Refusals, by "MAIL", "MAIL again" (on one connection), ADDRESS, "DATA" or "DATA ADDRESS"."""
        self.confirms = asyncio.Event()
        """While it is clear, the server keeps a mail but does not say so."""
        self.confirms.set()
        self._taken = 0
        self._arrived = asyncio.Event()

    async def next_mail(self) -> Received:
        async with asyncio.timeout(SECONDS):
            while self._taken == len(self.mails):
                self._arrived.clear()
                await self._arrived.wait()
        self._taken += 1
        return self.mails[self._taken - 1]

    async def handle_MAIL(self, smtp: _Session, _: Any, envelope: Envelope, address: str, __: Any) -> str:  # noqa: N802
        was_used, smtp.is_used = smtp.is_used, True
        if not (refusal := await self._refusal(smtp, "MAIL", "MAIL again" if was_used else "")):
            envelope.mail_from = address
        return refusal or "250 OK"

    async def handle_RCPT(self, smtp: SMTP, _: Any, envelope: Envelope, address: str, __: Any) -> str:  # noqa: N802
        if not (refusal := await self._refusal(smtp, address)):
            envelope.rcpt_tos.append(address)
        return refusal or "250 OK"

    async def handle_DATA(self, smtp: SMTP, _: Any, envelope: Envelope) -> str:  # noqa: N802
        if not (refusal := await self._refusal(smtp, "DATA", f"DATA {envelope.rcpt_tos[0]}")):
            self.mails.append(Received(envelope.rcpt_tos, envelope.original_content or b""))
            self._arrived.set()
            await self.confirms.wait()
        return refusal or "250 OK"

    async def _refusal(self, smtp: SMTP, *keys: str) -> str:
        refusal = next((self.replies[key] for key in keys if key in self.replies), "")
        if refusal == SILENCE:
            await asyncio.Event().wait()
        if refusal == HANG_UP:
            smtp.transport.abort()  # type: ignore[union-attr]
        return refusal


class _Session(SMTP):
    line_length_limit = 12_288  # RFC 4954, for the lines of AUTH
    is_used = False


@asynccontextmanager
async def mail_server(
    folder: Path,
    tls: str = "starttls",
    name: str = HOST,
    days: int = 1,
    server: MailServer | None = None,
    **options: Any,
) -> AsyncIterator[MailServer]:
    """`tls` is "starttls", "implicit" or "none". The certificate is for `name`, and ends in `days`."""
    server, context = server or MailServer(), ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    certificate, password = self_signed(folder, name, days), folder / "mail.password"
    context.load_cert_chain(certificate)
    password.write_text(PASSWORD + "\n", "utf-8")
    password.chmod(0o600)
    if tls == "starttls":
        options = {"tls_context": context, "require_starttls": True, "auth_required": True, **options}
    sessions: list[SMTP] = []

    def session() -> SMTP:
        sessions.append(
            _Session(
                server, hostname="mail", authenticator=_check, auth_require_tls=tls == "starttls", **options
            )
        )
        return sessions[-1]

    listening = await asyncio.get_running_loop().create_server(
        session, HOST, 0, ssl=context if tls == "implicit" else None
    )
    address = f"{HOST}:{listening.sockets[0].getsockname()[1]}"
    server.config = MailConfig(
        address, SENDER, "Distributed Systems", WEB_URL, tls == "implicit", USER, password, certificate
    )
    try:
        yield server
    finally:
        listening.close()
        for each in sessions:
            if each.transport:
                each.transport.abort()  # type: ignore[attr-defined]
        await asyncio.sleep(0)


def _check(server: SMTP, session: Any, envelope: Envelope, method: str, given: Any) -> AuthResult:
    return AuthResult(success=given == LoginPassword(USER.encode(), PASSWORD.encode()), handled=False)


def self_signed(folder: Path, name: str, days: int, age_days: int = 5) -> Path:
    """A file with a certificate that has signed itself, and its key."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "mail")])
    valid_for = x509.IPAddress(ip_address(name)) if name == HOST else x509.DNSName(name)
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), x509.random_serial_number())
    builder = builder.not_valid_before(now - timedelta(days=age_days)).not_valid_after(
        now + timedelta(days=days)
    )
    signed = builder.add_extension(x509.SubjectAlternativeName([valid_for]), False).sign(key, hashes.SHA256())
    pem, path = serialization.Encoding.PEM, folder / "mail.pem"
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(signed.public_bytes(pem) + private)
    return path
