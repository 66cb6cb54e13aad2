"""Letter grades for the course total."""

from fractions import Fraction
from itertools import pairwise
from math import floor

from lms_cluster.classroom.gradebook.group_shares import FULL, rounded
from lms_cluster.classroom.gradebook.number_scales import as_letters, number_for
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.rules_versions import SCALES_VERSION
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import LETTER_CHARACTERS_MAX, LETTERS_MAX

BORDER_MAX = 200
"""In percent: extra credit can raise a total above 100."""
_EARLIER_LETTERS_MAX = 30
_SHORT_NAME_MAX = 20
"""The limit for a name that is not in the scale, and before SCALES_VERSION for all."""


def scale_of(rules: lms.CourseRules) -> lms.LetterScale:
    """The course's letters, or its number grades as letters."""
    return as_letters(rules.numbers) if rules.HasField("numbers") else rules.letters


def letter_for_exact(total: Fraction, scale: lms.LetterScale) -> str:
    """A `total` of 1 is 100 %."""
    if scale.HasField("numbers"):
        return number_for(total, scale.numbers)
    return letter_for(floor(FULL * total) if scale.exact else rounded(FULL * total), scale)


def letter_for(percent_hundredths: int, scale: lms.LetterScale) -> str:
    """The letter for a total. It is empty without a scale."""
    if scale.rounded:
        percent_hundredths = (percent_hundredths + 50) // 100 * 100
    return next((each.name for each in scale.letters if percent_hundredths >= each.from_hundredths), "")


def name_in(scale: lms.LetterScale, typed: str) -> str:
    """The letter as the scale spells it, or an empty text. Among numbers, "4" and "4,0" are "4.0"."""
    key = _shortest_number if scale.HasField("numbers") else str
    wanted = key(typed)
    return next((each.name for each in scale.letters if key(each.name) == wanted), "")


def _shortest_number(name: str) -> str:
    whole, _point, decimals = name.replace(",", ".").partition(".")
    return f"{whole}.{decimals.rstrip('0')}"


def failing_letters(scale: lms.LetterScale) -> list[str]:
    """The letters below the pass mark, the best first."""
    names = [each.name for each in scale.letters]
    return names[names.index(scale.pass_mark) + 1 :] if scale.pass_mark in names else []


def check_name(field: str, name: str, scale: lms.LetterScale, fields: Fields, *, optional: bool) -> None:
    """For a letter in a rule, or in a final grade by hand."""
    fields.line(
        field, name, LETTER_CHARACTERS_MAX if name_in(scale, name) else _SHORT_NAME_MAX, optional=optional
    )


def check_scale(scale: lms.LetterScale, fields: Fields, version: int) -> None:
    letters, is_earlier = scale.letters, version < SCALES_VERSION
    if len(letters) > (most := _EARLIER_LETTERS_MAX if is_earlier else LETTERS_MAX):
        fields.wrong("letters", "TOO_MANY", max=most, sent=len(letters))
        return
    for letter in letters:
        fields.line("letters", letter.name, _SHORT_NAME_MAX if is_earlier else LETTER_CHARACTERS_MAX)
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
    if letters and scale.pass_mark and not failing_letters(scale):
        fields.wrong("pass_mark", "PASS_MARK_NOT_IN_SCALE", mark=scale.pass_mark)
    if scale.HasField("numbers"):
        fields.wrong("letters", "TWO_SCALES")
