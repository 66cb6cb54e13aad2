"""The process that converts one file. It confines itself, and then loads LibreOffice as a library.

It runs as a script in the folder of the file, and imports nothing of Homeroom. Landlock and seccomp need no
privileges, so unlike bubblewrap they also work in a container.
"""

from __future__ import annotations

import ctypes
import errno
import os
import resource
import signal
import struct
import sys
from ctypes import CFUNCTYPE, POINTER, c_char_p, c_int, c_long, c_void_p
from pathlib import Path

RESULT = "pages.pdf"
FILE_BYTES_MAX = 256 * 1024 * 1024
READABLE = (
    *("/usr/lib", "/usr/lib64", "/lib", "/lib64", "/usr/share", "/etc/ld.so.cache", "/dev/urandom"),
    *("/etc/fonts", "/usr/local/share/fonts", "/var/cache/fontconfig"),
    *("/etc/libreoffice", "/var/lib/libreoffice", "/var/spool/libreoffice"),
)
SYSTEM_CALLS = """
    access brk chdir clock_getres clock_gettime clock_nanosleep close copy_file_range dup dup2 dup3 eventfd2
    exit exit_group faccessat faccessat2 fadvise64 fallocate fcntl fdatasync flock fstat fstatfs fsync
    ftruncate futex getcwd getdents64 getegid geteuid getgid getpid getppid getrandom getresgid getresuid
    getrusage gettid gettimeofday getuid link linkat lseek lstat madvise mkdir mkdirat mmap mprotect mremap
    munmap nanosleep newfstatat open openat pipe pipe2 poll ppoll pread64 pselect6 pwrite64 read readlink
    readlinkat readv rename renameat renameat2 restart_syscall rmdir rseq rt_sigaction rt_sigprocmask
    rt_sigreturn sched_getaffinity sched_yield select sendfile set_robust_list sigaltstack stat statfs statx
    sysinfo time times umask uname unlink unlinkat write writev
"""
"""None of these opens a socket, starts a program or reaches into another process."""

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_VERSION_FLAG = _PATH_BENEATH = 1
_READ_FILE, _READ_FOLDER = 0b100, 0b1000
_RIGHTS_BY_VERSION, _RIGHTS = {1: 13, 2: 14}, 15
_SET_DEATH_SIGNAL, _SET_NO_NEW_PRIVILEGES = 1, 38
_ALLOW, _ERROR, _EQUAL, _MASKED_EQUAL, _CLONE_THREAD = 0x7FFF0000, 0x00050000, 4, 7, 0x10000
_SECCOMP = "libseccomp.so.2"


def can_confine() -> bool:
    try:
        ctypes.CDLL(_SECCOMP)
        return _landlock_version() > 0
    except OSError:
        return False


def confine(installation: Path, cpu_seconds: int, memory_bytes: int) -> None:
    """Leaves this process its working directory, and the system's libraries and fonts. Raises OSError."""
    for limit, value in (
        (resource.RLIMIT_CPU, cpu_seconds),
        (resource.RLIMIT_AS, memory_bytes),
        (resource.RLIMIT_FSIZE, FILE_BYTES_MAX),
        (resource.RLIMIT_CORE, 0),
    ):
        lowest = min(each for each in (value, *resource.getrlimit(limit)) if each != resource.RLIM_INFINITY)
        resource.setrlimit(limit, (lowest, lowest))
    seccomp = ctypes.CDLL(_SECCOMP)
    _call("prctl", _SET_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)
    _call("prctl", _SET_NO_NEW_PRIVILEGES, 1, 0, 0, 0)
    _limit_files([installation, *map(Path, READABLE)])
    _limit_system_calls(seccomp)


def _call(name: str, *arguments: int | bytes | None) -> int:
    function = ctypes.CDLL(None, use_errno=True)[name]
    result: int = function(*(c_long(each) if isinstance(each, int) else each for each in arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def _landlock_version() -> int:
    return _call("syscall", _CREATE_RULESET, None, 0, _VERSION_FLAG)


def _limit_files(readable: list[Path]) -> None:
    everything = (1 << _RIGHTS_BY_VERSION.get(_landlock_version(), _RIGHTS)) - 1
    rules = _call("syscall", _CREATE_RULESET, struct.pack("=Q", everything), 8, 0)
    allowed = {path: _READ_FILE | _READ_FOLDER * path.is_dir() for path in readable if path.exists()}
    for path, rights in {**allowed, Path.cwd(): everything}.items():
        rule = struct.pack("=Qi", rights, os.open(path, os.O_PATH))
        _call("syscall", _ADD_RULE, rules, _PATH_BENEATH, rule, 0)
    _call("syscall", _RESTRICT_SELF, rules, 0)


def _limit_system_calls(seccomp: ctypes.CDLL) -> None:
    """All others fail as on a kernel without them, so libraries fall back."""
    seccomp.seccomp_init.restype = c_void_p
    rules = c_void_p(seccomp.seccomp_init(_ERROR | errno.ENOSYS))
    only_threads = struct.pack("=IIQQ", 0, _MASKED_EQUAL, _CLONE_THREAD, _CLONE_THREAD)
    only_own_limits = struct.pack("=IIQQ", 0, _EQUAL, 0, 0)
    conditions = dict.fromkeys(SYSTEM_CALLS.split(), b"") | {
        "clone": only_threads,
        "prlimit64": only_own_limits,
    }
    for name, condition in conditions.items():
        # It fails for a call that this processor lacks.
        number = seccomp.seccomp_syscall_resolve_name(name.encode())
        seccomp.seccomp_rule_add_array(rules, _ALLOW, number, bool(condition), condition)
    if seccomp.seccomp_load(rules):
        raise OSError("the kernel refuses the seccomp filter")


def _convert(library: Path, source: Path) -> bool:
    """Uses the stable part of LibreOfficeKit.h, which loads a document with its macros turned off."""
    start = ctypes.CDLL(str(library)).libreofficekit_hook_2
    start.restype = c_void_p
    if not (office := start(bytes(library.parent), source.with_name("profile").as_uri().encode())):
        return False
    load = CFUNCTYPE(c_void_p, c_void_p, c_char_p)(_first_method(office))
    if not (document := load(office, source.as_uri().encode())):
        return False
    save_as = CFUNCTYPE(c_int, c_void_p, c_char_p, c_char_p, c_char_p)(_first_method(document))
    return bool(save_as(document, source.with_name(RESULT).as_uri().encode(), b"pdf", None))


def _first_method(instance: int) -> int:
    """An instance points to its class, which has its size, its destructor, and then its methods."""
    return int(ctypes.cast(instance, POINTER(POINTER(c_void_p)))[0][2])


if __name__ == "__main__":
    _library, _source, _cpu_seconds, _memory_bytes = sys.argv[1:]
    confine(Path(_library).parents[1], int(_cpu_seconds), int(_memory_bytes))
    os._exit(0 if _convert(Path(_library), Path(_source)) else 1)
