"""Letter grades for the course total."""

from __future__ import annotations

from itertools import pairwise

from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import LETTER_CHARACTERS_MAX, LETTERS_MAX

BORDER_MAX = 200
"""In percent: extra credit can raise a total above 100."""


def letter_for(percent_hundredths: int, scale: lms.LetterScale) -> str:
    """The letter for a total. It is empty without a scale."""
    if scale.rounded:
        percent_hundredths = (percent_hundredths + 50) // 100 * 100
    return next((each.name for each in scale.letters if percent_hundredths >= each.from_hundredths), "")


def check_scale(scale: lms.LetterScale, fields: Fields) -> None:
    letters = scale.letters
    if len(letters) > LETTERS_MAX:
        fields.wrong("letters", "TOO_MANY", max=LETTERS_MAX, sent=len(letters))
        return
    for letter in letters:
        fields.line("letters", letter.name, LETTER_CHARACTERS_MAX)
        if letter.from_hundredths > 100 * BORDER_MAX:
            sent = points_text(letter.from_hundredths)
            fields.wrong("letters", "OUT_OF_RANGE", min=0, max=BORDER_MAX, sent=sent)
    for higher, lower in pairwise(letters):
        if higher.from_hundredths <= lower.from_hundredths:
            fields.wrong("letters", "LETTERS_NOT_FALLING", higher=higher.name, lower=lower.name)
    if len({letter.name for letter in letters}) < len(letters):
        fields.wrong("letters", "LETTER_REPEATED")
    if letters and letters[-1].from_hundredths:
        fields.wrong("letters", "NO_LOWEST_LETTER", percent=points_text(letters[-1].from_hundredths))
