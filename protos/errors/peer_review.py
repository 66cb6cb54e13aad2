"""Errors about peer review."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "NO_PEER_REVIEW": (Code.FAILED_PRECONDITION, "{assignment} has no peer review."),
    "REVIEW_NEEDS_WORK": (
        Code.FAILED_PRECONDITION,
        "Hand in {assignment} first. Then you can review others.",
    ),
    "REVIEWS_NOT_BEGUN": (Code.FAILED_PRECONDITION, "You can review after your due date, {due}."),
    "TEAMMATE_HAS_TIME": (
        Code.FAILED_PRECONDITION,
        "A teammate still has time for {assignment}. You can review after their due date.",
    ),
    "REVIEWS_ENDED": (Code.FAILED_PRECONDITION, "The time for reviews ended {due}."),
    "REVIEWS_DONE": (Code.FAILED_PRECONDITION, "You have written all your reviews for {assignment}."),
    "NOTHING_TO_REVIEW": (
        Code.FAILED_PRECONDITION,
        "There is nothing more to review right now. Check again when more students have handed in.",
    ),
    "REVIEW_PAUSED": (
        Code.FAILED_PRECONDITION,
        "You or a teammate can hand in {assignment} again. Do that first, or continue with /review.",
    ),
    "REVIEW_VOID": (
        Code.FAILED_PRECONDITION,
        "You can no longer review this work. For another, use /review.",
    ),
    "FILE_NOT_PREPARED": (
        Code.FAILED_PRECONDITION,
        "{file} could not be prepared. Try again in a minute, or tell the instructors.",
    ),
    "FILE_NOT_ANONYMOUS": (
        Code.FAILED_PRECONDITION,
        "{file} cannot be opened to remove its author's name. Review the rest of the work, or tell the "
        "instructors.",
    ),
    "WORK_NOT_REVIEWED": (
        Code.FAILED_PRECONDITION,
        "Only the newest work that a student of the class has handed in can get a reviewer.",
    ),
    "AUTHOR_HAS_TIME": (
        Code.FAILED_PRECONDITION,
        "Its author can still replace this work. Add a reviewer after their due date.",
    ),
    "NO_REVIEWER": (
        Code.FAILED_PRECONDITION,
        "No other student can review this work now. Grade it yourself, or try again when more have begun "
        "their reviews.",
    ),
    "REVIEW_NOT_SENT": (Code.FAILED_PRECONDITION, "This review is not written yet."),
    "NO_REVIEWS": (Code.FAILED_PRECONDITION, "Nobody has written a review for {assignment} yet."),
}
FIELD_ERRORS = {
    "REVIEWS_OF_QUIZ": "a quiz cannot have peer review",
    "REVIEWS_BEFORE_DUE": "the date for reviews must be after the due date ({due}), so move it too",
    "NAMES_WERE_HIDDEN": "names must stay hidden, because students have already handed in",
}
