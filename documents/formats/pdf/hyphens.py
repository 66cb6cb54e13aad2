"""Hyphens at the end of a line: "elec-ted" loses its hyphen, and "well-written" keeps it."""

import re

from documents.formats.pdf.layout import DIVIDED
from documents.model import Section

WORDS_TO_JUDGE = 200
"""A text with fewer different words does not show whether its program divides words."""

_DIVIDED_WORD = re.compile(rf"\b(\w+){DIVIDED}(\w+)")
_WORD = re.compile(r"\w+")
_COMPOUND = re.compile(r"\b(?=(\w+-\w+))")


def with_hyphens_resolved(sections: list[Section]) -> list[Section]:
    """Joins divided words. The other words of the document decide whether the hyphen stays."""
    text = "\n".join(f"{section.heading}\n{section.text}" for section in sections).lower()
    divided = _DIVIDED_WORD.findall(text)
    words, compounds = set(_WORD.findall(_DIVIDED_WORD.sub("", text))), set(_COMPOUND.findall(text))
    known = sum(start + end in words for start, end in divided)
    divides_words = len(words) < WORDS_TO_JUDGE or 5 * known > len(divided)

    def whole(parts: re.Match[str]) -> str:
        start, end = parts[1].lower(), parts[2].lower()
        are_words = min(len(start), len(end)) > 3 and start in words and end in words
        is_compound = f"{start}-{end}" in compounds or are_words or not divides_words
        return f"{parts[1]}-{parts[2]}" if is_compound and start + end not in words else parts[1] + parts[2]

    def resolved(text: str) -> str:
        return _DIVIDED_WORD.sub(whole, text).replace(DIVIDED, "-") if DIVIDED in text else text

    return [Section(section.place, resolved(section.heading), resolved(section.text)) for section in sections]
