"""Typed numbers and short texts, by the version of the rules."""

import re
from decimal import Decimal

from lms_cluster.classroom.rules_versions import (
    EXACT_LETTERS_VERSION,
    SCORED_AS_ANSWERED_VERSION,
    TYPED_ANSWERS_VERSION,
)
from protos import lms_pb2 as lms
from protos.limits import QUIZ_NUMBER
from protos.rules import answer_keys

_DECIMAL = re.compile(r"-?\d{1,12}(\.\d{1,9})?", re.ASCII)
"""Few enough digits for exact calculations with Decimal."""


def is_number(number: str, version: int) -> bool:
    return (QUIZ_NUMBER if version >= TYPED_ANSWERS_VERSION else _DECIMAL).fullmatch(number) is not None


def is_tolerance(tolerance: str, version: int) -> bool:
    return is_number(tolerance.removesuffix("%") if version >= TYPED_ANSWERS_VERSION else tolerance, version)


def stored_number(number: str) -> str:
    # Adding 0 removes the sign of a negative zero.
    return f"{(Decimal(number) + 0).normalize():f}" if _DECIMAL.fullmatch(number) else number


def is_right_number(question: lms.QuizQuestion, answer: str, version: int) -> bool:
    return answer_keys.is_right_number(question, answer, may_be_rounded=version >= SCORED_AS_ANSWERED_VERSION)


def is_right_text(question: lms.QuizQuestion, answer: str, version: int) -> bool:
    return answer_keys.is_right_text(question, answer, is_exact=version >= EXACT_LETTERS_VERSION)


def comparable(question: lms.QuizQuestion, text: str, version: int) -> str:
    return answer_keys.comparable(question, text, is_exact=version >= EXACT_LETTERS_VERSION)
