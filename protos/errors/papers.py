"""Errors about scanned exams."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "NOT_AN_EXAM": (Code.FAILED_PRECONDITION, "{assignment} is not on paper, so it takes no scans."),
    "UNCHECKED_PAPERS": (
        Code.FAILED_PRECONDITION,
        "Papers of {assignment} that may have a page of another student: {count}. Check their pages under "
        "Scans, and then release the grades.",
    ),
    "STACK_CHANGED": (Code.ABORTED, "Somebody else is reading {file}, or has removed it."),
    "PAPER_CHANGED": (Code.ABORTED, "This paper has just changed. Please look at it again."),
    "PAPER_HAS_STUDENT": (Code.FAILED_PRECONDITION, "This paper has a student. Remove the name first."),
}
