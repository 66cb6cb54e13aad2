"""Shows indented code and tracebacks as code, although their author typed no fences."""

import re
from collections.abc import Iterator
from itertools import groupby

from bot.core.richtext import Text, code, quote
from bot.replies.python_check.pasted import is_statement
from documents.language.typed_text import has_code, has_traceback

_INDENTED = re.compile(r"^[^\S\n]++\S", re.MULTILINE)
_ERROR_LINE = re.compile(r"Traceback \(|[\w.]*(?:Error|Exception)(?::|$)")


def prose_and_code(text: str) -> Iterator[Text]:
    runs = ("\n".join(run) for _key, run in groupby(text.split("\n"), _fits_in_code))
    for is_code, neighbours in groupby(runs, _is_code):
        part = "\n".join(neighbours).strip("\n")
        if part.strip():
            yield code(part) if is_code else quote(part)


def _fits_in_code(line: str) -> bool:
    if not line.strip() or line.rstrip().endswith(("{", ";")):
        return True
    return bool(_INDENTED.match(line) or _ERROR_LINE.match(line)) or is_statement(line)


def _is_code(run: str) -> bool:
    """Lines with a dollar sign may be formulas, which code would not draw."""
    if not _INDENTED.search(run):
        return False
    return has_traceback(run) or (has_code(run) and "$" not in run)
