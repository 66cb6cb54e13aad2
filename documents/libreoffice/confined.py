"""The process that converts one file. It confines itself, and then loads LibreOffice as a library.

It runs as a script in the folder of the file.
"""

import ctypes
import os
import resource
import sys
from ctypes import CFUNCTYPE, POINTER, c_char_p, c_int, c_void_p
from pathlib import Path

from documents.confinement import confine

RESULT = "pages.pdf"
FILE_BYTES_MAX = 256 * 1024 * 1024
SETTINGS = ("/etc/libreoffice", "/var/lib/libreoffice", "/var/spool/libreoffice")


def _limit_resources(cpu_seconds: int, memory_bytes: int) -> None:
    for limit, value in (
        (resource.RLIMIT_CPU, cpu_seconds),
        (resource.RLIMIT_AS, memory_bytes),
        (resource.RLIMIT_FSIZE, FILE_BYTES_MAX),
        (resource.RLIMIT_CORE, 0),
    ):
        lowest = min(each for each in (value, *resource.getrlimit(limit)) if each != resource.RLIM_INFINITY)
        resource.setrlimit(limit, (lowest, lowest))


def _confine_and_convert(library: Path, source: Path) -> bool:
    """Uses the stable part of LibreOfficeKit.h, which loads a document with its macros turned off."""
    # as_uri imports modules, which the confined process could not read.
    profile, original, result = (
        source.with_name(name).as_uri().encode() for name in ("profile", source.name, RESULT)
    )
    confine([library.parents[1], *SETTINGS], writable=[Path.cwd()])
    start = ctypes.CDLL(str(library)).libreofficekit_hook_2
    start.restype = c_void_p
    if not (office := start(bytes(library.parent), profile)):
        return False
    load = CFUNCTYPE(c_void_p, c_void_p, c_char_p)(_first_method(office))
    if not (document := load(office, original)):
        return False
    save_as = CFUNCTYPE(c_int, c_void_p, c_char_p, c_char_p, c_char_p)(_first_method(document))
    return bool(save_as(document, result, b"pdf", None))


def _first_method(instance: int) -> int:
    """An instance points to its class, which has its size, its destructor, and then its methods."""
    return int(ctypes.cast(instance, POINTER(POINTER(c_void_p)))[0][2])


if __name__ == "__main__":
    _library, _source, _cpu_seconds, _memory_bytes = sys.argv[1:]
    _limit_resources(int(_cpu_seconds), int(_memory_bytes))
    os._exit(0 if _confine_and_convert(Path(_library), Path(_source)) else 1)
