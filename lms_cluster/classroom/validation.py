"""Validation of request fields. All invalid fields are reported together."""

import re
from collections.abc import Sequence

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom.rules_versions import LONG_POSTS_VERSION
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.errors import Value, Violation, invalid, violation
from protos.limits import POST_CHARACTERS_MAX, QUESTION_CHARACTERS_MAX

REQUEST_ID_MIN = 8
REQUEST_ID_MAX = 64

_USERNAME = re.compile(r"[a-z0-9._-]{2,32}")
_SHA256 = re.compile(r"[0-9a-f]{64}")
_ONE_LINE_CONTROL = re.compile(r"[\x00-\x1f\x7f\u2028\u2029]")
_CONTROL = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]")


class Fields:
    """Collects the violations of a request. `done` raises LmsError INVALID_FIELD with the first
    `named_max`."""

    def __init__(self, named_max: int | None = None) -> None:
        self._violations: list[Violation] = []
        self._named_max = named_max

    @property
    def count(self) -> int:
        """The number of violations so far."""
        return len(self._violations)

    def wrong(self, field: str, reason: str, **values: Value) -> None:
        """`reason` is a key of FIELD_ERRORS."""
        self._violations.append(violation(field, reason, **values))

    def done(self) -> None:
        if self._violations:
            raise invalid(self._violations[: self._named_max])

    def line(self, field: str, value: str, characters_max: int, *, optional: bool = False) -> None:
        """A single line, not blank."""
        self._text(field, value, characters_max, optional)
        if _ONE_LINE_CONTROL.search(value):
            self.wrong(field, "NOT_ONE_LINE")

    def text(self, field: str, value: str, characters_max: int, *, optional: bool = False) -> None:
        """Text with any number of lines, not blank."""
        self._text(field, value, characters_max, optional)
        if _CONTROL.search(value):
            self.wrong(field, "CONTROL_CHARACTERS")

    def _text(self, field: str, value: str, characters_max: int, optional: bool) -> None:
        if not optional and not value.strip():
            self.wrong(field, "EMPTY")
        if len(value) > characters_max:
            self.wrong(field, "TOO_LONG", max=characters_max, sent=len(value))

    def between(self, field: str, value: int, least: int, most: int, reason: str = "OUT_OF_RANGE") -> None:
        if not least <= value <= most:
            self.wrong(field, reason, min=least, max=most, sent=value)

    def at_most(self, field: str, value: int, most: int, reason: str = "TOO_MANY") -> None:
        if value > most:
            self.wrong(field, reason, max=most, sent=value)

    def points(self, field: str, value: int, points_max: int) -> None:
        self.between(field, value, 0, points_max)

    def one_of(self, field: str, value: int, allowed: Sequence[int], reason: str) -> None:
        if value not in allowed:
            self.wrong(field, reason)

    def moment(self, field: str, value: Timestamp) -> int | None:
        """Unix milliseconds, or None if it is invalid."""
        ms = instant_ms(value)
        if ms is None:
            self.wrong(field, "NOT_A_TIME")
        return ms

    def future(self, field: str, value: Timestamp, now_ms: int) -> int | None:
        """A time in the future. A time in the past is a violation, and still returned."""
        ms = self.moment(field, value)
        if ms is not None and ms <= now_ms:
            self.wrong(field, "NOT_IN_FUTURE", sent=utc(ms))
        return ms

    def username(self, field: str, value: str) -> None:
        if not _USERNAME.fullmatch(value):
            self.wrong(field, "NOT_A_USERNAME")

    def sha256(self, field: str, value: str) -> bool:
        well_formed = _SHA256.fullmatch(value) is not None
        if not well_formed:
            self.wrong(field, "NOT_SHA256")
        return well_formed

    def request_id(self, value: str) -> None:
        self.between("request_id", len(value), REQUEST_ID_MIN, REQUEST_ID_MAX, "LENGTH_OUT_OF_RANGE")


def require_text(field: str, value: str, characters_max: int, *, optional: bool = False) -> None:
    """Checks a request that has only this field to check. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.text(field, value, characters_max, optional=optional)
    fields.done()


def post_characters_max(rules_version: int) -> int:
    """Returns the most characters of a first post, and of a student's reply."""
    return POST_CHARACTERS_MAX if rules_version >= LONG_POSTS_VERSION else QUESTION_CHARACTERS_MAX
