"""Connections with mutual TLS: every process of a cluster has a certificate of the cluster's own authority,
and accepts only others that have one."""

import os
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, cast

import grpc

from protos.shared.host_ports import host_of, port_of
from protos.shared.tls_certificate import AUTHORITY as AUTHORITY  # noqa: PLC0414
from protos.shared.tls_certificate import Certificate as Certificate  # noqa: PLC0414
from protos.shared.tls_certificate import Issued
from protos.shared.tls_channel import RenewingChannel
from protos.shared.tls_switch import LOOPBACK, Forwarder

CLIENT = "client"
"""The name of the certificate for bots and operators."""
TUTOR = "tutor"
RUNNER = "runner"
"""The name of the certificate for runners, with which they can call nothing but RunnerService."""
RESERVED_NAMES = frozenset({AUTHORITY, CLIENT, RUNNER, TUTOR})
"""These certificates have files of their own, so no node can have such an id."""

Options = Sequence[tuple[str, Any]]


def open_channel(address: str, own: Certificate | None, options: Options = ()) -> grpc.aio.Channel:
    """Without a certificate, the connection is not encrypted."""
    options = _with_common_options(options)
    if own is None:
        return grpc.aio.insecure_channel(address, options=options)
    renewing = RenewingChannel(
        own, lambda issued: grpc.aio.secure_channel(address, _channel_credentials(issued), options=options)
    )
    return cast("grpc.aio.Channel", renewing)


def open_blocking_channel(address: str, own: Certificate | None, options: Options = ()) -> grpc.Channel:
    """A channel for code without an event loop. It keeps the certificate that is current now."""
    options = _with_common_options(options)
    if own is None:
        return grpc.insecure_channel(address, options=options)
    return grpc.secure_channel(address, _channel_credentials(own.current()), options=options)


def _with_common_options(options: Options) -> Options:
    return [
        *options,
        # gRPC would follow https_proxy and http_proxy, which are meant for the web. An operator who wants a
        # proxy within the cluster sets grpc_proxy, which gRPC prefers to them.
        ("grpc.enable_http_proxy", int(bool(os.environ.get("grpc_proxy")))),  # noqa: SIM112
        # If a server stops just as a channel connects, gRPC's own retry can leave the channel READY without a
        # connection, and all its calls hang (1.85 and 1.86). So callers do the retrying.
        ("grpc.enable_retries", 0),
    ]


@dataclass(frozen=True, slots=True)
class Listening:
    """An address at which a started server answers."""

    port: int
    _forwarder: Forwarder | None = None

    async def close(self) -> None:
        """Call it after the server has stopped."""
        if self._forwarder is not None:
            await self._forwarder.close()


async def start_server(
    server: grpc.aio.Server, address: str, own: Certificate | None, *, accepts_plaintext: bool = False
) -> Listening:
    """`address`: "host:port"; port 0 lets the system choose. Without a certificate, connections are not
    encrypted. With `accepts_plaintext`, both kinds are accepted, while a cluster changes to TLS. Raises
    OSError."""
    if own is None or not accepts_plaintext:
        port = _bind(server, address, own)
        await server.start()
        return Listening(port)
    local = f"{LOOPBACK}:0"
    forwarder = Forwarder(_bind(server, local, own), _bind(server, local, None))
    await server.start()
    return Listening(await forwarder.listen(host_of(address), port_of(address)), forwarder)


def _bind(server: grpc.aio.Server, address: str, own: Certificate | None) -> int:
    """Returns the port. Raises OSError."""
    try:
        if own is None:
            return server.add_insecure_port(address)
        return server.add_secure_port(address, _server_credentials(own))
    except RuntimeError as error:
        raise OSError(f"cannot listen on {address}: {error}") from error


def _server_credentials(own: Certificate) -> grpc.ServerCredentials:
    in_use = own.current()

    def renewed() -> grpc.ServerCertificateConfiguration | None:
        """gRPC calls this for each new connection, one at a time. An unchanged certificate must not be
        returned: gRPC would free the old one while another connection uses it, and crash
        (https://github.com/grpc/grpc/issues/36693)."""
        nonlocal in_use
        previous, in_use = in_use, own.current()
        return None if in_use == previous else _server_configuration(in_use)

    return grpc.dynamic_ssl_server_credentials(
        _server_configuration(in_use),
        renewed,  # type: ignore[arg-type]  # the stubs leave out None, which gRPC documents
        require_client_authentication=True,
    )


def _server_configuration(own: Issued) -> grpc.ServerCertificateConfiguration:
    return grpc.ssl_server_certificate_configuration([(own.key, own.certificate)], own.authority)


def _channel_credentials(own: Issued) -> grpc.ChannelCredentials:
    return grpc.ssl_channel_credentials(own.authority, own.key, own.certificate)
