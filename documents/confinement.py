"""Confines a process that decodes an untrusted file: a worker's job, or LibreOffice.

Landlock and seccomp need no privileges, so unlike bubblewrap they also work in a container. They add about
5 ms of CPU time to a job.
"""

import ctypes
import errno
import os
import signal
import stat
import struct
from collections.abc import Collection, Iterable
from ctypes import c_long, c_void_p
from functools import cache
from pathlib import Path

NEEDS = "Linux with Landlock and libseccomp"
SYSTEM_FILES = (
    *("/usr/lib", "/usr/lib64", "/usr/local/lib", "/lib", "/lib64", "/etc/ld.so.cache", "/dev/urandom"),
    *("/usr/share", "/etc/fonts", "/usr/local/share/fonts", "/var/cache/fontconfig"),
)
SYSTEM_CALLS = """
    access brk chdir clock_getres clock_gettime clock_nanosleep close copy_file_range dup dup2 dup3 eventfd2
    exit exit_group faccessat faccessat2 fadvise64 fallocate fdatasync flock fstat fstatfs fsync
    ftruncate futex getcwd getdents64 getegid geteuid getgid getpid getppid getrandom getresgid getresuid
    getrusage gettid gettimeofday getuid link linkat lseek lstat madvise mkdir mkdirat mmap mprotect mremap
    munmap nanosleep newfstatat open openat pipe pipe2 poll ppoll pread64 pselect6 pwrite64 read readlink
    readlinkat readv rename renameat renameat2 restart_syscall rmdir rseq rt_sigaction rt_sigprocmask
    rt_sigreturn sched_getaffinity sched_yield select sendfile set_robust_list setitimer sigaltstack stat
    statfs statx sysinfo time times umask uname unlink unlinkat write writev
"""
"""None of these opens a socket, starts a program or reaches into another process."""

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_VERSION_FLAG = _PATH_BENEATH = 1
_READ_FILE, _READ_FOLDER = 0b100, 0b1000
_RIGHTS_BY_VERSION, _RIGHTS = {1: 13, 2: 14}, 15
_SET_DEATH_SIGNAL, _SET_NO_NEW_PRIVILEGES = 1, 38
_ALLOW, _ERROR, _EQUAL, _MASKED_EQUAL, _CLONE_THREAD = 0x7FFF0000, 0x00050000, 4, 7, 0x10000
_FCNTL_BITS = 0x407
"""Commands of `fcntl` with only these bits include copies, flags and locks, but not the target of signals."""
_SECCOMP = "libseccomp.so.2"


@cache
def can_confine() -> bool:
    try:
        # libseccomp reports the level 1 if the kernel takes no filters from this process.
        return _library(_SECCOMP).seccomp_api_get() > 1 and _landlock_version() > 0
    except OSError:
        return False


def confine(readable: Iterable[str | Path], writable: Collection[Path] = ()) -> None:
    """Leaves this process these paths, its open files, and the system's libraries and fonts. Call it before
    any other thread starts. Raises OSError."""
    _call("prctl", _SET_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)
    _call("prctl", _SET_NO_NEW_PRIVILEGES, 1, 0, 0, 0)
    seccomp = _library(_SECCOMP)
    _limit_files([*readable, *SYSTEM_FILES], writable)
    _limit_system_calls(seccomp, may_write=bool(writable))


@cache
def _library(name: str | None) -> ctypes.CDLL:
    return ctypes.CDLL(name, use_errno=True)


def _call(name: str, *arguments: int | bytes | None) -> int:
    function = getattr(_library(None), name)
    result: int = function(*(c_long(each) if isinstance(each, int) else each for each in arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def _landlock_version() -> int:
    return _call("syscall", _CREATE_RULESET, None, 0, _VERSION_FLAG)


def _limit_files(readable: Iterable[str | Path], writable: Iterable[Path]) -> None:
    everything = (1 << _RIGHTS_BY_VERSION.get(_landlock_version(), _RIGHTS)) - 1
    rules = _call("syscall", _CREATE_RULESET, struct.pack("=Q", everything), 8, 0)
    allowed = dict.fromkeys(readable, _READ_FILE | _READ_FOLDER) | dict.fromkeys(writable, everything)
    for path, rights in allowed.items():
        try:
            opened = os.open(path, os.O_PATH)
        except FileNotFoundError, NotADirectoryError, PermissionError:
            continue
        is_folder = stat.S_ISDIR(os.fstat(opened).st_mode)
        rule = struct.pack("=Qi", rights if is_folder else _READ_FILE, opened)
        _call("syscall", _ADD_RULE, rules, _PATH_BENEATH, rule, 0)
        os.close(opened)
    _call("syscall", _RESTRICT_SELF, rules, 0)
    os.close(rules)


def _without_bits(argument: int, bits: int) -> bytes:
    """Returns the condition that this argument of a system call has none of the bits."""
    return struct.pack("=IIQQ", argument, _MASKED_EQUAL, bits, 0)


def _limit_system_calls(seccomp: ctypes.CDLL, *, may_write: bool) -> None:
    """All others fail as on a kernel without them, so libraries fall back."""
    seccomp.seccomp_init.restype = c_void_p
    rules = c_void_p(seccomp.seccomp_init(_ERROR | errno.ENOSYS))
    only_threads = struct.pack("=IIQQ", 0, _MASKED_EQUAL, _CLONE_THREAD, _CLONE_THREAD)
    only_own_limits = struct.pack("=IIQQ", 0, _EQUAL, 0, 0)
    only_own_process = struct.pack("=IIQQ", 0, _EQUAL, os.getpid(), 0)
    conditions = dict.fromkeys(SYSTEM_CALLS.split(), b"") | {
        "clone": only_threads,
        "fcntl": _without_bits(1, 0xFFFFFFFF & ~_FCNTL_BITS),
        "prlimit64": only_own_limits,
        "tgkill": only_own_process,  # for abort()
    }
    if not may_write:  # before Linux 6.2, Landlock lets a process empty a file by opening it
        conditions |= {"open": _without_bits(1, os.O_TRUNC), "openat": _without_bits(2, os.O_TRUNC)}
    for name, condition in conditions.items():
        # It fails for a call that this processor lacks.
        number = seccomp.seccomp_syscall_resolve_name(name.encode())
        seccomp.seccomp_rule_add_array(rules, _ALLOW, number, bool(condition), condition)
    if seccomp.seccomp_load(rules):
        raise OSError("the kernel refuses the seccomp filter")
