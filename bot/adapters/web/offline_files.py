"""The files that a device stores for the offline page."""

import json
from functools import cache
from pathlib import PurePosixPath

from bot.adapters.web import static
from bot.adapters.web.static import StaticFile
from bot.adapters.web.texts import translations
from bot.core.i18n import LANGUAGES

PAGE_NAME = "offline.html"
TEXTS_NAME = "texts.json"


@cache
def offline_page() -> StaticFile:
    """It names its files in a folder that only the service worker has."""
    return StaticFile.of(PAGE_NAME, static.file_at(PAGE_NAME).content.replace(b'"./static/', b'"stored/'))


@cache
def all_texts() -> StaticFile:
    """The offline page gets no snapshot, so it has the translations of all languages."""
    return StaticFile.of(
        TEXTS_NAME, json.dumps({language: translations(language) for language in LANGUAGES}).encode()
    )


def offline_files(*, with_reader: bool) -> dict[str, str]:
    """Returns the tag of each file by its name. The reader is all that the page loads on demand."""
    chunks = static.manifest()
    tags = {PAGE_NAME: offline_page().tag, TEXTS_NAME: all_texts().tag}
    waiting, seen = [PAGE_NAME], set[str]()
    while waiting:
        if (key := waiting.pop()) in seen:
            continue
        seen.add(key)
        chunk = chunks[key]
        waiting += chunk.get("imports", []) + (chunk.get("dynamicImports", []) if with_reader else [])
        # Only the reader shows formulas, and their fonts are the only assets.
        for path in chunk["file"], *chunk.get("css", []), *(chunk.get("assets", []) if with_reader else []):
            tags[PurePosixPath(path).name] = static.file_at(path).tag
    return tags
