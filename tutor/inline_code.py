"""Decides what may be quoted for a message about code. The models cannot read code: they match its names, and
nearly every passage on programming has an `x` or a `print`."""

import re
from collections.abc import Set

from documents.language.code_in_prose import constructs, read_code_in_prose
from tutor.keywords import terms
from tutor.search import Found
from tutor.wording import error_terms

SIMILARITY_MIN = 0.4
"""A passage that explains none of the code in a sentence must be this close to it in meaning, and have one
of its other words."""

_OWN_NAME = re.compile(r"(?<=\bmy )[^\W_]+_\w+", re.IGNORECASE)
"""A name from the student's program, as in "my read_file"."""


def fits_code(message: str, found: Found) -> bool:
    """Whether the paragraph may be shown for the message's error or code, if it has any."""
    text = found.paragraph.with_heading
    if error := error_terms(message):
        return not error.isdisjoint(terms(text))
    code, present = read_code_in_prose(message), set(terms(text))
    is_close = (found.similarity or 0.0) >= SIMILARITY_MIN and not present.isdisjoint(
        terms(code.prose if code else message)
    )
    if code:
        return code.is_searchable and (is_close or _explains(text, code.constructs))
    names = _OWN_NAME.findall(message)
    is_named = any(each in text or present.issuperset(terms(each.replace("_", " "))) for each in names)
    return not names or is_named or is_close


def _explains(text: str, names: Set[str]) -> bool:
    """Whether the text uses one of these constructs as code, or calls it a function, a loop or the like."""
    if not names:
        return False
    listed = "|".join(map(re.escape, sorted(names)))
    named = re.search(
        rf"(?<!\w)(?:{listed})(?:\(|\W{{1,2}}(?:function|method|loop|statement|operator))", text
    )
    return named is not None or not names.isdisjoint(constructs(text))
