"""Which student numbers are secret enough to open an account. Apply uses this, so a change needs a new
version of the rules."""

import re
from collections.abc import Iterable

SECRET_DIGITS_MIN = 4
"""A shorter number is probably that of a row in the list."""
_NO_DIGIT = re.compile(r"[^0-9]")


def digits_of(text: str) -> str:
    """People leave out the leading zeros, the letters and the hyphens of a student number."""
    return _NO_DIGIT.sub("", text).lstrip("0")


def secret_digits(number: str, known_to_classmates: Iterable[str]) -> str:
    """Returns the digits of the student number, or "" if a classmate can read or easily guess them."""
    digits = digits_of(number)
    is_public = any(digits in digits_of(each) for each in known_to_classmates)
    return "" if is_public or len(digits) < SECRET_DIGITS_MIN else digits
