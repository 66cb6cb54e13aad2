"""Errors of the classroom, which the core explains to the user."""

import re
from collections.abc import Awaitable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass

from bot.core.i18n import AnyText, LazyText
from bot.core.phrases import capitalize
from bot.core.references import plain_titles
from bot.core.sentences import joined
from protos.shared.logs import Logger

log = Logger(__name__)

_INDEX = re.compile(r"\[(\d+)\]")


@dataclass(frozen=True, slots=True)
class FieldError:
    """Why the classroom has refused a field, for a command that explains it in its own words."""

    reason: str
    """A key of FIELD_ERRORS in protos/errors/."""
    values: Mapping[str, str]
    """The values of its sentence. Times are in ISO 8601."""


class LmsError(Exception):
    """The classroom refused a request or could not process it."""

    def __init__(
        self,
        code: str,
        reason: str,
        message: AnyText,
        violations: Mapping[str, AnyText] | None = None,
        retry_after: float = 0.0,
        field_errors: Mapping[str, FieldError] | None = None,
    ) -> None:
        """`code` is the gRPC status, for example "NOT_FOUND", and `reason` a key of protos/errors/.

        `violations` describe invalid fields, for example "must not be empty". A description that equals
        `message` is a complete sentence. `retry_after` is in seconds; 0 if unknown.
        """
        super().__init__(message)
        self.code = code
        self.reason = reason
        self.message = message
        self.violations = violations or {}
        self.retry_after = retry_after
        self.field_errors = field_errors or {}
        self.labels: dict[str, AnyText] = {}
        """The names by which the user knows the invalid fields. `labelled` sets them."""

    def explanation(self) -> str:
        """The message for the user, with a line for each invalid field."""
        found = [
            why if self.is_sentence(why) else joined((self._label(field), why), ": ")
            for field, why in self.violations.items()
        ]
        return joined(found or [self.message], "\n")

    def is_sentence(self, why: AnyText) -> bool:
        """Whether a violation needs no label. Errors in the content of a file begin with its name."""
        return why == self.message or (isinstance(why, LazyText) and why.message.startswith("{file}"))

    def _label(self, field: str) -> AnyText:
        """Without a label, the end of the field's path stands in, such as the criterion in "rubric.Proof"."""
        name = _INDEX.sub("", field.rpartition(".")[2])
        return self.labels.get(field) or self.labels.get(name) or capitalize(name.replace("_", " "))

    def __str__(self) -> str:
        """The text for logs and the command line. A reply shows `message`, whose references become titles."""
        return plain_titles(str(self.message))


async def unless_failed[T](call: Awaitable[T]) -> T | None:
    """The result of a call that the command can do without. None if it fails, which is only logged."""
    try:
        return await call
    except LmsError as error:
        log.info(
            "going on without a call",
            call=getattr(call, "__qualname__", "a call"),
            code=error.code,
            reason=error.reason,
        )
        return None


@contextmanager
def ignoring(*codes_or_reasons: str) -> Iterator[None]:
    """Continues after the block if the classroom returns one of these errors."""
    try:
        yield
    except LmsError as error:
        if {error.code, error.reason}.isdisjoint(codes_or_reasons):
            raise


@contextmanager
def labelled(**labels: AnyText) -> Iterator[None]:
    """Names the fields that the classroom may refuse in the block, as the user knows them. An inner block's
    label comes first."""
    try:
        yield
    except LmsError as error:
        error.labels = labels | error.labels
        raise


class BadArgument(LmsError):
    """A command rejects one of its arguments, as the classroom can. The bot says why and asks for it again,
    and keeps the others."""

    def __init__(self, name: str, why: AnyText) -> None:
        super().__init__("INVALID_ARGUMENT", "INVALID_FIELD", why, {name: why})


class BadArguments(LmsError):
    """As BadArgument, for several at once. Each reason follows the argument's name: "must not be empty"."""

    def __init__(self, reasons: Mapping[str, AnyText]) -> None:
        message = "\n".join(f"{name}: {why}" for name, why in reasons.items())
        super().__init__("INVALID_ARGUMENT", "INVALID_FIELD", message, reasons)


class NotSignedIn(LmsError):
    """The command needs a session."""

    def __init__(self) -> None:
        super().__init__("UNAUTHENTICATED", "NOT_SIGNED_IN", "nobody is signed in")


class ListReason(str):
    """Why a list was rejected. A form shows the sentences of `rows` at their rows."""

    rows: Mapping[int, str]


@contextmanager
def asking_again(argument: str, *, by_row: bool = False) -> Iterator[None]:
    """Turns the fields that the classroom refuses into a BadArgument, with a sentence for each. `by_row`: the
    list in the request has the order of the argument's rows."""
    try:
        yield
    except LmsError as error:
        if not error.violations:
            raise
        sentences = dict.fromkeys(
            f"{capitalize(why).removesuffix('.')}." for why in error.violations.values()
        )
        rows: dict[int, str] = {}
        for field, why in error.violations.items():
            if by_row and (place := _INDEX.search(field)):
                rows.setdefault(int(place[1]), f"{capitalize(why)}.")
        reason = ListReason("\n".join(sentences))
        reason.rows = rows
        raise BadArgument(argument, reason) from error
