"""The seccomp filter of the sandbox: it refuses system calls that the namespaces and limits do not cover."""

import errno
import struct
from typing import Final

MACHINES: Final = ("x86_64", "aarch64")
"""Each pair below has the numbers for these processors."""

_ARCHITECTURE: Final = (0xC000003E, 0xC00000B7)
_SOCKET: Final = (41, 198)
_REFUSED: Final = {
    # These hold memory that belongs to no process and to no file of the run.
    "memfd_create": (319, 279),
    "memfd_secret": (447, 447),
    "shmget": (29, 194),
    "semget": (64, 190),
    "msgget": (68, 186),
    # All runs would share the keys of the runner.
    "add_key": (248, 217),
    "request_key": (249, 218),
    "keyctl": (250, 219),
    # Parts of the kernel that tests do not need. io_uring also opens sockets.
    "io_uring_setup": (425, 425),
    "bpf": (321, 280),
    "perf_event_open": (298, 241),
    "userfaultfd": (323, 282),
}
_FAMILIES: Final = (1, 2, 10, 16)
"""Unix, IPv4, IPv6 and netlink. A network namespace does not confine all others."""
_X32_CALLS: Final = 0x40000000

_LOAD, _IF_EQUAL, _IF_AT_LEAST, _RETURN = 0x20, 0x15, 0x35, 0x06
_NUMBER_AT, _ARCHITECTURE_AT, _FIRST_ARGUMENT_AT = 0, 4, 16
_ALLOW, _ERROR = 0x7FFF0000, 0x00050000


def seccomp_filter(machine: str) -> bytes:
    """A classic BPF program. Refused calls fail as on a kernel without them, so libraries fall back."""
    column = MACHINES.index(machine)
    refuse, allow = _step(_RETURN, _ERROR | errno.ENOSYS), _step(_RETURN, _ALLOW)
    steps = [_step(_LOAD, _ARCHITECTURE_AT), _step(_IF_EQUAL, _ARCHITECTURE[column], skip_if_true=1), refuse]
    steps += [_step(_LOAD, _NUMBER_AT), _step(_IF_AT_LEAST, _X32_CALLS, skip_if_false=1), refuse]
    for numbers in _REFUSED.values():
        steps += [_step(_IF_EQUAL, numbers[column], skip_if_false=1), refuse]
    steps += [_step(_IF_EQUAL, _SOCKET[column], skip_if_true=1), allow, _step(_LOAD, _FIRST_ARGUMENT_AT)]
    for family in _FAMILIES:
        steps += [_step(_IF_EQUAL, family, skip_if_false=1), allow]
    return b"".join([*steps, _step(_RETURN, _ERROR | errno.EAFNOSUPPORT)])


def _step(code: int, value: int, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return struct.pack("=HBBI", code, skip_if_true, skip_if_false, value)
