"""What proves that a request to join comes from the owner of an existing account. Classmates know names,
usernames and e-mail addresses, so these prove nothing."""

from __future__ import annotations

import hashlib
import re
from typing import NamedTuple

from protos.limits import CONFIRMATION_CODE_DIGITS
from protos.shared import fixed_unicode

SECRET_DIGITS_MIN = 4
"""A shorter number is probably that of a row in the list."""
_WORD = re.compile(r"[a-z0-9@._+-]+")
_NO_DIGIT = re.compile(r"[^0-9]")


class Student(NamedTuple):
    username: str
    name: str
    sourced_id: str
    email: str


def secret_number(student: Student) -> str:
    """Returns the digits of the student number, or "" if a classmate can read or easily guess them."""
    number = _digits(student.sourced_id)
    is_public = any(number in _digits(each) for each in (student.username, student.name, student.email))
    return "" if is_public or len(number) < SECRET_DIGITS_MIN else number


def typed_number(introduction: str, student: Student) -> str:
    """Returns all digits outside of addresses and the student's names as one number, so that a request is
    one guess."""
    names = {student.username, *_WORD.findall(fixed_unicode.lower(student.name))}
    words = _WORD.findall(fixed_unicode.lower(introduction))
    return _digits("".join(word for word in words if "@" not in word and word not in names))


def has_number_of(introduction: str, student: Student) -> bool:
    number = secret_number(student)
    return bool(number) and typed_number(introduction, student) == number


def confirmation_code(token_sha256: bytes) -> str:
    """Returns the code that only the chat of this request shows. Staff get it from the student."""
    number = int.from_bytes(hashlib.sha256(b"confirmation code" + token_sha256).digest())
    return str(number)[-CONFIRMATION_CODE_DIGITS:]


def _digits(text: str) -> str:
    """People leave out the leading zeros, the letters and the hyphens of a student number."""
    return _NO_DIGIT.sub("", text).lstrip("0")
