"""Errors about polls and attendance."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "POLL_CLOSED": (Code.FAILED_PRECONDITION, "This poll has closed."),
    "NOT_OWN_POLL": (
        Code.PERMISSION_DENIED,
        "Somebody else has prepared this poll. Ask an instructor to change it.",
    ),
    "NOT_FOR_POLL": (
        Code.INVALID_ARGUMENT,
        "An essay or a matching question cannot be a poll. Choose another question.",
    ),
    "POLL_SHOWS_QUIZ": (
        Code.FAILED_PRECONDITION,
        "{assignment} is graded, has a time limit or draws this question. You can ask it after its close.",
    ),
    "TOO_MANY_ROOM_CODES": (
        Code.FAILED_PRECONDITION,
        "You have entered too many wrong codes. Ask your instructor to mark you as present.",
    ),
    "NO_ATTENDANCE": (Code.FAILED_PRECONDITION, "No lecture counts for attendance yet. Open a poll first."),
    "ATTENDANCE_POINTS": (
        Code.FAILED_PRECONDITION,
        "{assignment} has {points} points. Use these, or change the assignment first.",
    ),
}
