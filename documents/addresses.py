"""Which file of a course the address in a link, a picture or an include means."""

import posixpath
import re
import unicodedata
from collections.abc import Mapping
from pathlib import PurePosixPath
from urllib.parse import unquote

from protos.limits import PATH_CHARACTERS_MAX

PHOTOS = (".png", ".jpg", ".jpeg", ".webp")
"""Chat services show these. Other pictures are sent as files."""
PICTURES = (*PHOTOS, ".gif", ".svg", ".bmp", ".tif", ".tiff", ".heic", ".heif", ".eps")
FIGURES = (*PICTURES, ".pdf")
PAGES = (".md", ".qmd", ".rmd", ".ipynb", ".rst", ".tex", "/index.md", "/readme.md")
ALTERNATIVES = " | "
"""Separates the paths of a figure that can be in several folders. The first that exists counts."""

_EXTERNAL = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*+:|//")
_RECORDINGS = {
    "video/mp4": (".mp4", ".m4v"),
    "video/quicktime": (".mov",),
    "video/webm": (".webm",),
    "video/x-matroska": (".mkv",),
    "video/ogg": (".ogv",),
    "audio/mpeg": (".mp3",),
    "audio/mp4": (".m4a",),
    "audio/aac": (".aac",),
    "audio/ogg": (".ogg", ".oga", ".opus"),
    "audio/wav": (".wav",),
    "audio/flac": (".flac",),
}


def recording_type(name: str) -> str:
    """The media type of a video or a sound that browsers may play; otherwise empty."""
    return next((kind for kind, endings in _RECORDINGS.items() if name.lower().endswith(endings)), "")


def is_external(address: str) -> bool:
    return _EXTERNAL.match(address) is not None


def is_web_address(address: str) -> bool:
    """Whether a page may show it as a link."""
    return address.lower().startswith(("http://", "https://", "mailto:"))


def is_picture(name: str) -> bool:
    return name.lower().endswith(PICTURES)


def path_key(path: object) -> str:
    """The form in which paths are compared. Case is ignored, as on Windows and macOS."""
    return unicodedata.normalize("NFC", str(path)).casefold()


def written_paths(address: str, endings: tuple[str, ...]) -> list[str]:
    """The path in the address, also with each of the endings: tools let authors leave the ending out, or name
    the HTML page that they generate."""
    paths = []
    for each in [] if is_external(address) else address[:PATH_CHARACTERS_MAX].split(ALTERNATIVES):
        if path := path_key(unquote(re.split("[?#]", each)[0])).replace("\\", "/").rstrip("/"):
            stem = path.removesuffix(".html").removesuffix(".*")
            paths += [path, *(stem + ending for ending in endings)]
    return paths


def find_by_path[T](address: str, endings: tuple[str, ...], page: str, files: Mapping[str, T]) -> T | None:
    """The file that an address in the text at `page` names. The keys of `files` come from `path_key`."""
    page_path = PurePosixPath(path_key(page))
    for path in written_paths(address, endings):
        if path.startswith("/"):
            # Any folder above can be the root of the site. Jekyll serves `_notes` as `/notes`.
            tried = [f"{root}/{mark}{path[1:]}" for root in reversed(page_path.parents) for mark in ("", "_")]
        else:
            tried = [
                f"{page_path.parent}/{path}",
                *(f"{root}/_includes/{path}" for root in page_path.parents if ".." not in path),
            ]
        for key in map(posixpath.normpath, tried):
            if key in files:
                return files[key]
    return None
