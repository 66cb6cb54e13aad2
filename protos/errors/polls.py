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
    "NOT_OWN_MEETING": (
        Code.PERMISSION_DENIED,
        "Assistants can begin a list only for their own sections. Ask an instructor to begin this one.",
    ),
    "MEETS_BY_SECTION": (Code.INVALID_ARGUMENT, "In {register}, each section meets on its own. Choose one."),
    "MEETING_IN_FUTURE": (Code.INVALID_ARGUMENT, "That day has not begun. Choose today or an earlier day."),
    "OTHER_SECTIONS_MEETING": (
        Code.FAILED_PRECONDITION,
        "{student} is not in {section}, and cannot miss its meeting. Choose the student's own section.",
    ),
    "REGISTER_EXISTS": (Code.ALREADY_EXISTS, "The register {register} exists already. Choose another name."),
    "TOO_MANY_REGISTERS": (Code.FAILED_PRECONDITION, "A course can have {max} registers. Remove one first."),
    "FIRST_REGISTER_STAYS": (
        Code.FAILED_PRECONDITION,
        "The first register cannot be removed. You can rename it.",
    ),
    "REGISTER_IN_USE": (
        Code.FAILED_PRECONDITION,
        "{register} has meetings that count. Move them to another register first, or stop counting them.",
    ),
    "ATTENDANCE_POINTS": (
        Code.FAILED_PRECONDITION,
        "{assignment} has {points} points. Use these, or change the assignment first.",
    ),
}
