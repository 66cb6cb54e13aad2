"""The short form of a submission's receipt, which fits on one line of a phone.

It contains what a node needs to verify it: the submission, its log entry, and the start of its digest.
"""

import re

DIGITS = 64
"""The hexadecimal digits of a SHA-256 digest."""
DIGITS_MIN = 16
"""The digits that a receipt keeps. With fewer, guesses could reveal which submissions exist."""

_SHORT = re.compile(rf"(S\d+)-(\d+)-(\d+)-([0-9a-f]{{{DIGITS_MIN}}})", re.ASCII | re.IGNORECASE)


def short_receipt(submission_id: str, sha256: str, index: int, term: int) -> str:
    return f"{submission_id}-{index}-{term}-{sha256[:DIGITS_MIN]}"


def read_receipt(short: str) -> tuple[str, str, int, int] | None:
    """The arguments of `short_receipt`; None if this is no receipt."""
    found = _SHORT.fullmatch(short.strip())
    return (found[1], found[4], int(found[2]), int(found[3])) if found else None
