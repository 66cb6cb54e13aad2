"""Errors of undoing a write."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "UNDO_CHANGED": (
        Code.FAILED_PRECONDITION,
        "Nothing was undone, because somebody has changed {changed} since. Check it, and {way_on}.",
    ),
    "UNDO_CHANGED_BY": (
        Code.FAILED_PRECONDITION,
        "Nothing was undone, because {author} has changed {changed} since. Check it, and {way_on}.",
    ),
    "UNDO_LATER_FIRST": (
        Code.FAILED_PRECONDITION,
        "Nothing was undone, because you have changed {changed} again since. Undo that change first.",
    ),
    "ALREADY_UNDONE": (Code.FAILED_PRECONDITION, "This is already undone."),
    "UNDO_HAS_REGRADE": (
        Code.FAILED_PRECONDITION,
        "This grade has an open regrade request. Change the grade instead.",
    ),
    "UNDO_EXPIRED": (Code.FAILED_PRECONDITION, "This can no longer be undone. Edit it instead."),
}
