"""Finds the files that the offline page needs, by following the names in each file."""

import json
import posixpath
import re
from functools import cache

from bot.adapters.web import static
from bot.adapters.web.static import StaticFile
from bot.adapters.web.texts import translations
from bot.core.i18n import LANGUAGES

TEXTS = "offline/texts.json"

_START = "offline/index.html"
_NAME = re.compile(
    rb'(?P<on_demand>import\(\s*)?"(?P<stored>stored/)?(?P<name>[\w./-]+\.(?:js|css|svg|woff2))"'
)


@cache
def all_texts() -> StaticFile:
    """The offline page gets no snapshot, so it has the translations of all languages."""
    return StaticFile.of(
        TEXTS, json.dumps({language: translations(language) for language in LANGUAGES}).encode()
    )


def offline_files(*, with_reader: bool) -> dict[str, str]:
    """Returns the tag of each file by its path. The reader is all that the page loads on demand."""
    tags, waiting = {TEXTS: all_texts().tag}, [_START]
    while waiting:
        path = waiting.pop()
        if path in tags or (file := static.file_at(path)) is None:
            continue
        tags[path] = file.tag
        for found in _NAME.finditer(file.content):
            if with_reader or not found["on_demand"]:
                folder = "" if found["stored"] else posixpath.dirname(path)
                waiting.append(posixpath.normpath(posixpath.join(folder, found["name"].decode())))
    return tags
