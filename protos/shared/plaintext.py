"""Unencrypted connections stay on loopback, unless the operator has turned encryption off."""

from collections.abc import Iterable

from protos.shared.host_ports import host_of
from protos.shared.web_addresses import is_loopback


def first_beyond_loopback(addresses: Iterable[str]) -> str | None:
    """The first "host:port" that can be on a network, such as 0.0.0.0. Names are not resolved, because the
    result can change and differs between machines. So the only name on loopback is localhost."""
    return next((address for address in addresses if not is_loopback(host_of(address))), None)
