"""Why a test run gave no score. Students get only these words, which cannot quote a hidden test."""

from enum import StrEnum


class FailureReason(StrEnum):
    INCOMPLETE_REPORT = "incomplete_report"
    MISSING_LIBRARY = "missing_library"
    MISSING_NOTEBOOK = "missing_notebook"
    DAMAGED_NOTEBOOK = "damaged_notebook"
    UNFINISHED_NOTEBOOK = "unfinished_notebook"
