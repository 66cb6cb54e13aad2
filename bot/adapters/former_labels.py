"""The labels of released buttons that have been reworded. Scripts can still press them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from bot.core.i18n import LANGUAGES, translation, using_language

REWORDED: tuple[tuple[str, str, str], ...] = (
    ("Send under my name", "Unter meinem Namen senden", "Add my name"),
    ("Send without my name", "Ohne meinen Namen senden", "Remove my name"),
)
"""The former label in English and in German, and the present one as it is written in the code. The present
label can use the placeholders of the former. If it is as common as "Edit", so that it could mean another
button, name the button's data in `former_buttons` instead."""

_PLACEHOLDER = re.compile(r"\\\{(\w+)\\\}")
"""In an escaped label."""


def present_labels(label: str) -> Iterator[str]:
    for *former, present in REWORDED:
        for language, text in zip(LANGUAGES, former, strict=True):
            if found := re.fullmatch(_PLACEHOLDER.sub(r"(?P<\1>.+)", re.escape(text)), label):
                with using_language(language):
                    translated = translation(present)
                yield translated.format_map(found.groupdict())
