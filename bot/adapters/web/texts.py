"""The texts of the page. Its modules mark them with `_("…")`, and share the bot's catalog."""

import json
import re
from functools import cache
from pathlib import Path

from bot.core.i18n import translation, using_language

PAGE = Path(__file__).parent / "page"

_MARKED = re.compile(r'(?<![\w.$])_\(\s*("(?:[^"\\\n]|\\.)*")')


@cache
def page_texts() -> list[str]:
    modules = PAGE.rglob("*.ts*")
    return sorted({json.loads(text) for path in modules for text in _MARKED.findall(path.read_text("utf-8"))})


@cache
def translations(language: str) -> dict[str, str]:
    """The texts that differ from their English, with their placeholders."""
    with using_language(language):
        return {text: translated for text in page_texts() if (translated := translation(text)) != text}
