"""Converts an office file to a PDF with LibreOffice, if this machine has it."""

import asyncio
import os
import shutil
import stat
import sys
from contextlib import suppress
from functools import cache
from pathlib import Path

from documents.confinement import NEEDS, can_confine
from documents.errors import CRASHED, TOO_SLOW, ExtractionError
from documents.libreoffice import confined
from documents.worker import ROOT
from documents.worker.limits import Limits
from protos.shared.logs import Logger

log = Logger(__name__)

VARIABLE = "HOMEROOM_LIBREOFFICE"
"""It has the path of `soffice`, or "off"."""
LIMITS = Limits(wall_seconds=120, cpu_seconds=60, memory_bytes=2 * 1024 * 1024 * 1024)

_LIBRARIES = ("libmergedlo.so", "libsofficeapp.so")
_WRITER, _MATH = "libswlo.so", "libsmlo.so"


def library() -> Path | None:
    """Returns None if files cannot be converted here."""
    program = os.environ.get(VARIABLE) or "soffice"
    return None if program == "off" else _library_of(program)


def lacks_math() -> bool:
    """Without this part, LibreOffice silently drops formulas."""
    found = library()
    return found is not None and not found.with_name(_MATH).exists()


@cache
def _library_of(program: str) -> Path | None:
    folder = Path(shutil.which(program) or "/").resolve().parent
    found = next((folder / name for name in _LIBRARIES if (folder / name).exists()), None)
    if found is None:
        reason = "LibreOffice for Linux is not installed"
    elif not (folder / _WRITER).exists():
        reason = "LibreOffice Writer is not installed"
    elif not can_confine():
        reason = f"the sandbox for LibreOffice needs {NEEDS}"
    else:
        return found
    log.info("office files are shown without their pages", reason=reason)
    return None


async def convert(source: Path, limits: Limits = LIMITS) -> Path:
    """Returns the PDF. `source` must be alone in its folder, which LibreOffice can read and write. Raises
    ExtractionError and OSError."""
    folder, nothing = source.parent, asyncio.subprocess.DEVNULL
    arguments = map(str, (library(), source, limits.cpu_seconds, limits.memory_bytes))
    # Each thread and each arena of malloc would count against the limit of memory.
    variables = {"LANG": "C.UTF-8", "MALLOC_ARENA_MAX": "1", "MAX_CONCURRENCY": "1"}
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-B", "-P", "-S", confined.__file__, *arguments),
        stdin=nothing,
        stdout=nothing,
        stderr=nothing,
        cwd=folder,
        env={"HOME": str(folder), "TMPDIR": str(folder), "PYTHONPATH": str(ROOT), **variables},
        start_new_session=True,
    )
    try:
        status = await asyncio.wait_for(process.wait(), limits.wall_seconds)
    except TimeoutError:
        raise ExtractionError(TOO_SLOW) from None
    finally:
        with suppress(ProcessLookupError):
            process.kill()
        await process.wait()
    result = folder / confined.RESULT
    if status or not stat.S_ISREG(result.lstat().st_mode):
        raise ExtractionError(CRASHED)
    return result
