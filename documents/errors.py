"""Why a file cannot be read."""

from protos.errors import FIELD_ERRORS

CRASHED, TOO_SLOW, TOO_BIG = "EXTRACTION_FAILED", "EXTRACTION_TOO_SLOW", "EXTRACTION_TOO_BIG"
DAMAGED_CAPTIONS = "DAMAGED_CAPTIONS"


class ExtractionError(Exception):
    """The file has no usable text. `reason` is a key of FIELD_ERRORS, whose message has the `values` and the
    file name."""

    def __init__(self, reason: str, **values: str | int) -> None:
        super().__init__(FIELD_ERRORS[reason].format(file="", **values).strip())
        self.reason = reason
        self.values = values

    @property
    def may_be_temporary(self) -> bool:
        """Whether a busy machine can have caused it."""
        return self.reason in {CRASHED, TOO_SLOW}


class CannotCheck(Exception):
    """The file may have hidden parts, but it is broken or too large to remove them."""
