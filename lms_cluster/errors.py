"""Errors and other texts, for programs and for people. protos/errors/ and protos/texts.py list them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from google.rpc.code_pb2 import Code

from protos.command_pb2 import ErrorDetails, FieldViolation, Outcome, Refusal
from protos.errors import ERRORS, FIELD_ERRORS
from protos.lms_pb2 import Text
from protos.texts import TEXTS, UNSENT_VALUES, WORDS

Value = int | str | datetime

MESSAGE_BYTES_MAX = 1_000
VIOLATIONS_BYTES_MAX = 2_500
"""Clients get no more of an error, because gRPC replaces a status whose trailers are larger than 8 KiB. Apply
stores no more either, so other values need a new version of the rules."""

_STORED_REASONS = {
    Code.FAILED_PRECONDITION: "RULE",
    Code.ALREADY_EXISTS: "ALREADY_EXISTS",
    Code.ABORTED: "GRADE_CHANGED",
    Code.INVALID_ARGUMENT: "TOO_LARGE",
}
_STORED_AS_THEY_ARE = frozenset(
    {
        *("NOT_OPEN", "CLOSED", "ATTEMPTS_USED", "TUTOR_OFF"),
        *("LATER_THAN_SHOWN", "INVALID_FIELD", "REQUEST_ID_REUSED", "EFFECTS_CHANGED"),
    }
)


@dataclass(frozen=True, slots=True)
class Violation:
    """An invalid field of a request. `description` continues the sentence that begins with "field: "."""

    field: str
    description: str
    reason: str
    metadata: Mapping[str, str]


class LmsError(Exception):
    """The request changed nothing. `metadata` includes the values of the violations, as in ErrorInfo."""

    def __init__(
        self,
        code: int,
        reason: str,
        message: str,
        metadata: Mapping[str, str] | None = None,
        violations: Sequence[Violation] = (),
        retry_seconds: float = 0.0,
    ) -> None:
        """`retry_seconds`: when the same request may succeed; 0 if waiting does not help."""
        super().__init__(message)
        self.code = code
        self.reason = reason
        self.message = message
        self.metadata = dict(metadata or {})
        self.violations = tuple(violations)
        self.retry_seconds = retry_seconds

    def stored(self) -> Refusal:
        """The part that is stored and covered by the history hash. It keeps the less specific reasons of
        version 0.1.0, because stored entries must give their original hash."""
        as_it_is = self.code not in _STORED_REASONS or self.reason in _STORED_AS_THEY_ARE
        return Refusal(
            code=self.code,
            reason=self.reason if as_it_is else _STORED_REASONS[self.code],
            message=self.message,
            violations=[FieldViolation(field=v.field, description=v.description) for v in self.violations],
            retry_after_ms=round(self.retry_seconds * 1000),
        )

    def stored_short(self) -> Refusal:
        """The stored form of the refusal, cut to the size that a client can receive."""
        refusal = self.stored()
        refusal.message = shortened(refusal.message, MESSAGE_BYTES_MAX)
        size = 0
        for place, each in enumerate(refusal.violations):
            each.description = shortened(each.description, MESSAGE_BYTES_MAX)
            size += each.ByteSize()
            if size > VIOLATIONS_BYTES_MAX:
                del refusal.violations[place:]
                break
        return refusal

    def outcome(self) -> Outcome:
        reasons = [violation.reason for violation in self.violations]
        details = ErrorDetails(reason=self.reason, metadata=self.metadata, violation_reasons=reasons)
        return Outcome(refused=self.stored(), details=details)

    @classmethod
    def of(cls, outcome: Outcome) -> LmsError:
        """The error of a refused command. A repeated request has no details."""
        refusal, details = outcome.refused, outcome.details
        reasons = list(details.violation_reasons) or [""] * len(refusal.violations)
        violations = [
            Violation(violation.field, violation.description, reason, {})
            for violation, reason in zip(refusal.violations, reasons, strict=True)
        ]
        return cls(
            refusal.code,
            details.reason or refusal.reason,
            refusal.message,
            details.metadata,
            violations,
            refusal.retry_after_ms / 1000,
        )


def lms_error(
    reason: str, *, violations: Sequence[Violation] = (), retry_seconds: float = 0.0, **values: Value
) -> LmsError:
    """`reason` is a key of ERRORS, whose message names the `values`."""
    code, message = ERRORS[reason]
    metadata = _metadata(values) | violation_metadata(violations)
    return LmsError(code, reason, message.format(**_in_english(values)), metadata, violations, retry_seconds)


def violation(name: str, reason: str, /, **values: Value) -> Violation:
    """`name`: the field's. `reason` is a key of FIELD_ERRORS, whose message names the `values`."""
    return Violation(name, FIELD_ERRORS[reason].format(**_in_english(values)), reason, _metadata(values))


def invalid(violations: Sequence[Violation]) -> LmsError:
    message = " ".join(f"{v.field}: {v.description}." for v in violations)
    return LmsError(
        Code.INVALID_ARGUMENT, "INVALID_FIELD", message, violation_metadata(violations), violations
    )


def invalid_field(name: str, reason: str, /, **values: Value) -> LmsError:
    return invalid([violation(name, reason, **values)])


def violation_metadata(violations: Sequence[Violation]) -> dict[str, str]:
    """The values of all violations, each key with the violation's place: max-0, sent-0, max-1."""
    return {
        f"{key}-{place}": value
        for place, violation in enumerate(violations)
        for key, value in violation.metadata.items()
    }


def not_leader(leader: str, address: str) -> LmsError:
    """`leader` and `address` are empty if this node knows no leader."""
    error = lms_error("NOT_LEADER", leader=leader, address=address)
    if leader:
        return error
    message = "This node does not lead; nobody does at the moment."
    return LmsError(error.code, error.reason, message, error.metadata)


def translatable(reason: str, **values: Value) -> Text:
    """`reason` is a key of TEXTS, whose message names the `values`."""
    english = TEXTS[reason].format(**UNSENT_VALUES, **_in_english(values))
    return Text(english=english, reason=reason, metadata=_metadata(values))


def shortened(text: str, bytes_max: int) -> str:
    """The text, or its start and "…". Shortening the result again changes nothing."""
    encoded = text.encode()
    if len(encoded) <= bytes_max:
        return text
    return encoded[: bytes_max - len("…".encode())].decode(errors="ignore") + "…"


def _in_english(values: Mapping[str, Value]) -> dict[str, int | str]:
    return {
        key: f"{value:%Y-%m-%d %H:%M UTC}"
        if isinstance(value, datetime)
        else WORDS.get(key, {}).get(str(value), value)
        for key, value in values.items()
    }


def _metadata(values: Mapping[str, Value]) -> dict[str, str]:
    return {
        key: value.isoformat() if isinstance(value, datetime) else str(value) for key, value in values.items()
    }
