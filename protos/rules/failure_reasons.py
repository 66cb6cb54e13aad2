"""Why a test run gave no score. Students get only these words, which cannot quote a hidden test."""

from enum import StrEnum


class FailureReason(StrEnum):
    NO_REPORT = "no_report"
    """The exit status is 0, which the instructor can choose to count."""
    INCOMPLETE_REPORT = "incomplete_report"
    MISSING_LIBRARY = "missing_library"
    MISSING_NOTEBOOK = "missing_notebook"
    DAMAGED_NOTEBOOK = "damaged_notebook"
    UNFINISHED_NOTEBOOK = "unfinished_notebook"
