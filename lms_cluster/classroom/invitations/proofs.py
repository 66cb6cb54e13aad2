"""What proves that a request to join comes from the owner of an existing account. Classmates know names,
usernames and e-mail addresses, so these prove nothing."""

import hashlib
import re
from typing import NamedTuple

from protos.limits import CONFIRMATION_CODE_DIGITS
from protos.rules.student_numbers import digits_of, secret_digits
from protos.shared import fixed_unicode

_WORD = re.compile(r"[a-z0-9@._+-]+")


class Student(NamedTuple):
    username: str
    name: str
    sourced_id: str
    email: str


def secret_number(student: Student) -> str:
    return secret_digits(student.sourced_id, (student.username, student.name, student.email))


def typed_number(introduction: str, student: Student) -> str:
    """Returns all digits outside of addresses and the student's names as one number, so that a request is
    one guess."""
    names = {student.username, *_WORD.findall(fixed_unicode.lower(student.name))}
    words = _WORD.findall(fixed_unicode.lower(introduction))
    return digits_of("".join(word for word in words if "@" not in word and word not in names))


def has_number_of(introduction: str, student: Student) -> bool:
    number = secret_number(student)
    return bool(number) and typed_number(introduction, student) == number


def confirmation_code(token_sha256: bytes) -> str:
    """Returns the code that only the chat of this request shows. Staff get it from the student."""
    number = int.from_bytes(hashlib.sha256(b"confirmation code" + token_sha256).digest())
    return str(number)[-CONFIRMATION_CODE_DIGITS:]
