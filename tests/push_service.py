"""A push service on loopback, with the browsers behind it. It checks VAPID by RFC 8292, and decrypts by
RFC 8291, without the libraries that sign and encrypt."""

import asyncio
import json
import re
import secrets
import time
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from aiohttp import web
from aiohttp.test_utils import RawTestServer
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import encode_dss_signature
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from bot.client import BrowserSubscription
from lms_cluster.push import due, pusher, sender

SECONDS = 60
WEB_HOST = "class.example.org"


def decoded(text: str) -> bytes:
    return urlsafe_b64decode(text + "==")


def encoded(data: bytes) -> str:
    return urlsafe_b64encode(data).decode().rstrip("=")


def _point_of(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)


def _key_at(point: bytes) -> ec.EllipticCurvePublicKey:
    return ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), point)


def decrypted(body: bytes, key: ec.EllipticCurvePrivateKey, auth_secret: bytes) -> bytes:
    salt, record_size, senders_point, record = body[:16], int.from_bytes(body[16:20]), body[21:86], body[86:]
    assert body[20] == len(senders_point) and len(record) <= record_size and len(body) <= 4096
    context = b"WebPush: info\0" + _point_of(key) + senders_point
    material = HKDF(SHA256(), 32, auth_secret, context).derive(
        key.exchange(ec.ECDH(), _key_at(senders_point))
    )
    content_key = HKDF(SHA256(), 16, salt, b"Content-Encoding: aes128gcm\0").derive(material)
    nonce = HKDF(SHA256(), 12, salt, b"Content-Encoding: nonce\0").derive(material)
    delimited = AESGCM(content_key).decrypt(nonce, record, None).rstrip(b"\0")
    assert delimited.endswith(b"\2")
    return delimited[:-1]


def verified_contact(authorization: str, server_key: str, origin: str) -> str:
    parts = re.fullmatch(r"vapid t=([\w-]+)\.([\w-]+)\.([\w-]{86}), ?k=([\w-]+)", authorization)
    header, payload, signature, key = parts.groups()
    assert key == server_key and json.loads(decoded(header))["alg"] == "ES256"
    halves = int.from_bytes(decoded(signature)[:32]), int.from_bytes(decoded(signature)[32:])
    signed = f"{header}.{payload}".encode()
    _key_at(decoded(key)).verify(encode_dss_signature(*halves), signed, ec.ECDSA(SHA256()))
    claims = json.loads(decoded(payload))
    assert claims["aud"] == origin and 0 < claims["exp"] - time.time() <= 86_400
    assert claims["sub"].startswith(("https://", "mailto:"))
    return claims["sub"]


class Device:
    def __init__(self, origin: str, server_key: str) -> None:
        self.key, self.auth_secret = ec.generate_private_key(ec.SECP256R1()), secrets.token_bytes(16)
        keys = encoded(_point_of(self.key)), encoded(self.auth_secret), server_key
        self.subscription = BrowserSubscription(f"{origin}/send/{secrets.token_hex(8)}", *keys, WEB_HOST)
        self.status = 201
        self.urgencies: list[str] = []
        self.messages = asyncio.Queue[bytes]()

    async def next_message(self) -> dict[str, str]:
        return json.loads(await asyncio.wait_for(self.messages.get(), SECONDS))


class PushService:
    origin: str

    def __init__(self) -> None:
        self.devices: list[Device] = []
        self.contacts: dict[str, str] = {}
        """By the VAPID token."""
        self.faults: list[Exception] = []
        self.answers = asyncio.Event()
        """While it is cleared, messages are delivered and not confirmed."""
        self.answers.set()

    def subscribe(self, server_key: str) -> Device:
        self.devices.append(Device(self.origin, server_key))
        return self.devices[-1]

    async def handle(self, request: web.BaseRequest) -> web.Response:
        body, headers = await request.read(), request.headers
        try:
            (device,) = (each for each in self.devices if each.subscription.endpoint == str(request.url))
            assert (request.method, headers["Content-Encoding"]) == ("POST", "aes128gcm")
            assert headers["TTL"].isdigit()
            token = headers["Authorization"]
            self.contacts[token] = verified_contact(token, device.subscription.server_key, self.origin)
            message = decrypted(body, device.key, device.auth_secret)
        except Exception as fault:
            self.faults.append(fault)
            return web.Response(status=403)
        if (status := device.status) == 201:
            device.urgencies.append(headers["Urgency"])
            device.messages.put_nowait(message)
        await self.answers.wait()
        return web.Response(status=status, headers={"Location": f"{self.origin}/elsewhere"})


@asynccontextmanager
async def push_service(monkeypatch) -> AsyncIterator[PushService]:
    """Leaders send at once. A request that breaks the protocol fails the test."""
    for name in ("POLL_SECONDS", "RETRY_SECONDS_MIN", "RETRY_SECONDS_MAX"):
        monkeypatch.setattr(pusher, name, 0.1)
    monkeypatch.setattr(due, "UNSEEN_MS", 0)
    monkeypatch.setattr(due, "PAUSE_MS", 0)
    monkeypatch.setattr(sender, "REQUEST_SECONDS", SECONDS)
    service = PushService()
    async with RawTestServer(service.handle, host="127.0.0.1") as server:
        service.origin = f"http://127.0.0.1:{server.port}"
        try:
            yield service
        finally:
            service.answers.set()
            assert service.faults == []
