"""Unpacks archives into files by path, and converts files that were saved on Windows."""

import re
import unicodedata
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Iterable, Mapping
from typing import Final

from documents.archives import Archive
from documents.text_files import readable

Files = Mapping[str, bytes]
"""The keys are relative paths."""

UNPACKED_BYTES_MAX: Final = 256 * 1024 * 1024
SOURCES: Final = (".py", ".c", ".cc", ".cpp", ".cxx", ".java", ".kt", ".js", ".ts", ".go", ".rs")
HEADERS: Final = (".h", ".hpp")
CODE: Final = (*SOURCES, *HEADERS)
OF_A_TOOL: Final = re.compile(r"(?:^|/)(?:\.[^/]+|site-packages|node_modules)/")
"""These folders have an editor's copies or libraries. pytest does not look for tests in them either."""
_PATH_BYTES_MAX: Final = 1000
_NAME_BYTES_MAX: Final = 255
_LITTER: Final = frozenset({"__MACOSX", ".DS_Store", "__pycache__", ".pytest_cache", ".git"})


def unpacked(
    content: bytes, bytes_max: int = UNPACKED_BYTES_MAX, read_max: int = UNPACKED_BYTES_MAX
) -> Files:
    """Beyond `read_max` bytes, the largest files are returned empty. Raises ArchiveError."""
    archive = Archive(content, bytes_max, only=lambda path: _LITTER.isdisjoint(path.split("/")))
    members = [member for member in archive.members if not member.is_folder and not member.is_link]
    contents = {}
    for member in sorted(members, key=lambda each: (not each.path.endswith(CODE), each.size)):
        read_max -= member.size
        contents[member] = archive.read(member) if read_max >= 0 else b""
    return usable((composed(member.path.removeprefix("./")), contents[member]) for member in members)


def usable(files: Iterable[tuple[str, bytes]]) -> dict[str, bytes]:
    """Leaves out paths that lead out of their folder, cannot exist, or collide with an earlier one."""
    kept: dict[str, bytes] = {}
    folders: set[str] = set()
    for path, content in files:
        parts = path.split("/")
        if len(path.encode()) > _PATH_BYTES_MAX or not all(map(_is_name, parts)):
            continue
        parents = {"/".join(parts[:count]) for count in range(1, len(parts))}
        if path not in kept and path not in folders and not any(parent in kept for parent in parents):
            kept[path] = content
            folders |= parents
    return kept


def _is_name(part: str) -> bool:
    return part not in ("", ".", "..") and "\0" not in part and len(part.encode()) <= _NAME_BYTES_MAX


def composed(path: str) -> str:
    """macOS stores "ü" in a name as two characters, and finds the file by either spelling."""
    return unicodedata.normalize("NFC", path)


def top_folder(files: Files) -> str:
    """Returns the folder that has all files, with its slash, or nothing."""
    tops = {"".join(path.partition("/")[:2]) for path in files}
    return min(tops) if len(tops) == 1 and min(tops).endswith("/") else ""


def below(folder: str, files: Files) -> dict[str, bytes]:
    return {path.removeprefix(folder): content for path, content in files.items() if path.startswith(folder)}


def name_of(path: str) -> str:
    return path.rpartition("/")[2]


def stem_of(path: str) -> str:
    return name_of(path).rsplit(".", 1)[0]


def suffix_of(path: str) -> str:
    return name_of(path).removeprefix(stem_of(path))


def folder_of(path: str) -> str:
    """The result ends with a slash, unless it is empty."""
    return path.removesuffix(name_of(path))


def text_of(content: bytes) -> str:
    return unix_text(content).decode(errors="replace")


def unix_text(content: bytes) -> bytes:
    """Converts UTF-16, and removes a byte order mark and carriage returns. Binary data stays."""
    if content.startswith((BOM_UTF16_LE, BOM_UTF16_BE)):
        content = readable(content).encode()
    return content if b"\0" in content else content.removeprefix(BOM_UTF8).replace(b"\r\n", b"\n")


def with_unix_code(files: Files) -> dict[str, bytes]:
    """Converts sources and scripts. Data stays as it is, because its bytes can be what is tested."""
    return {path: _unix_code(path, content) for path, content in files.items()}


def _unix_code(path: str, content: bytes) -> bytes:
    is_script = content.startswith((b"#!", BOM_UTF8 + b"#!"))
    if not is_script and not path.lower().endswith((*CODE, ".sh", ".mk", "makefile", ".ipynb")):
        return content
    content = unix_text(content)
    if path.endswith(".java") or (path.endswith(".py") and not re.search(rb"coding[:=]", content[:200])):
        try:
            content.decode()
        except UnicodeError:  # no grade may depend on a guess
            return content.decode("cp1252", errors="replace").encode()
    return content
