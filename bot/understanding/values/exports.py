"""The form of an exported gradebook."""

from __future__ import annotations

import re

from bot.commands.gradebook.gradebook import CANVAS, CSV, LONG, MOODLE, XLSX
from bot.understanding.values.source import Source, value

FORMS = {CANVAS: CANVAS, MOODLE: MOODLE, XLSX: XLSX, "excel": XLSX, CSV: CSV}
"""By word. The first that a sentence has counts: "a csv for Canvas"."""
_ROW_PER_GRADE = re.compile(
    r"\b(?:(?:row|line) (?:per|for each) grade|zeile (?:pro|je) note|long form(?:at)?)\b", re.I
)


@value
def find_file_form(source: Source) -> str:
    said = {each.text: range(each.start, each.end) for each in source.sentence.tokens}
    form = next((form for word, form in FORMS.items() if word in said), "")
    if form in {"", CSV} and (found := _ROW_PER_GRADE.search(source.sentence.text)):
        source.taken.append(range(*found.span()))
        form = LONG
    fulfilled = {form} if form == XLSX else {form, CSV}
    source.taken += (place for word, place in said.items() if FORMS.get(word) in fulfilled)
    return form or XLSX
