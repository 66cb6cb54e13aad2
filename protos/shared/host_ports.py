"""The ids of nodes, and network addresses in the form "host:port"."""

import re

NODE_ID = re.compile(r"[a-z][a-z0-9-]{0,31}")
ID_IN_WORDS = 'up to 32 lower-case letters, digits and "-", a letter first'
HOST_PORT = re.compile(r"([A-Za-z0-9.-]+|\[[0-9a-fA-F:]+\]):([0-9]{1,5})")


def is_address(text: str) -> bool:
    """Whether the text is "host:port", with a port that can exist."""
    return HOST_PORT.fullmatch(text) is not None and 0 < port_of(text) < 65536


def host_of(address: str) -> str:
    """Without the brackets of an IPv6 address."""
    return address.rpartition(":")[0].strip("[]")


def port_of(address: str) -> int:
    return int(address.rpartition(":")[2])
