"""Unencrypted connections stay on loopback, unless the operator has turned encryption off."""

from collections.abc import Iterable, Mapping
from typing import Any

from protos.shared.host_ports import host_of
from protos.shared.web_addresses import is_loopback


def first_beyond_loopback(addresses: Iterable[str]) -> str | None:
    """The first "host:port" that can be on a network, such as 0.0.0.0. Names are not resolved, because the
    result can change and differs between machines. So the only name on loopback is localhost."""
    return next((address for address in addresses if not is_loopback(host_of(address))), None)


def is_encryption_off(cluster: Mapping[str, Any]) -> bool:
    """`cluster` is the content of cluster.toml."""
    return cluster.get("tls") is False


def require_tls_setting(cluster: Mapping[str, Any], addresses: Iterable[str]) -> None:
    """Raises ValueError if an address is beyond loopback, and cluster.toml neither names certificates nor
    turns encryption off."""
    if cluster.get("tls") or is_encryption_off(cluster):
        return
    if address := first_beyond_loopback(addresses):
        raise ValueError(
            f"{address} is not a loopback address, so its connections need encryption. Add "
            'tls = "tls" above the first table and run lmsctl certificates FOLDER, or add tls = false if a '
            "VPN encrypts them. See docs/operators/encryption.md"
        )
