"""Errors about the ratings of teammates."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "NO_RATINGS": (Code.FAILED_PRECONDITION, "Teammates do not rate each other in {assignment}."),
    "NO_TEAMMATES": (Code.FAILED_PRECONDITION, "You have no teammates to rate in {assignment}."),
    "NOT_A_TEAMMATE": (
        Code.FAILED_PRECONDITION,
        "That person is not in your team for {assignment}. Your teammates are in /rateteam.",
    ),
    "RATINGS_CLOSED": (
        Code.FAILED_PRECONDITION,
        "The ratings for {assignment} are closed. To tell the instructors about your team, use /personal.",
    ),
    "RATING_COLUMN_POINTS": (
        Code.FAILED_PRECONDITION,
        "{assignment} has {points} points. Use these, or change the assignment first.",
    ),
}
FIELD_ERRORS = {
    "RATINGS_OF_QUIZ": "a quiz has no teams whose members could rate each other",
    "RATING_CRITERIA_IN_USE": "students have rated already, so the number of criteria must stay {count}",
}
