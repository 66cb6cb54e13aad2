"""The errors of a node by their ErrorInfo.reason (domain "homeroom"), with their English messages.

Each module of this package has those of one domain, as ERRORS, FIELD_ERRORS or both.

The names in braces are the keys of ErrorInfo.metadata. Its values are plain text: numbers in digits, times in
ISO 8601, and identifiers whose English words are in protos/texts.py. A client translates by reason and
metadata. It shows the English message if it does not know the reason, or if a value is missing: a request
that is repeated after a refusal gets the stored message alone.

INVALID_FIELD comes with a BadRequest, whose field violations have the reasons of FIELD_ERRORS. In the
metadata, the values of the first violation have the suffix "-0", as in "max-0" and "sent-0".

The tutor answers only to nodes. Its reasons are in tutor/service/server.py, and have no metadata.
"""

from collections.abc import Mapping

from protos.shared.discovery import merged_table

DOMAIN = "homeroom"

ERRORS: Mapping[str, tuple[int, str]] = merged_table(__name__, "ERRORS")
FIELD_ERRORS: Mapping[str, str] = merged_table(__name__, "FIELD_ERRORS")
