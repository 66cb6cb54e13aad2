"""Errors about sections and assistants."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "NOT_AN_ASSISTANT": (Code.FAILED_PRECONDITION, "{username} is not an assistant."),
    "ROLE_NOT_CHANGEABLE": (
        Code.FAILED_PRECONDITION,
        "The role of {username} cannot change: it is that of a student or an administrator.",
    ),
    "NOBODY_WITHOUT_WORK": (Code.FAILED_PRECONDITION, "Everybody has handed in {assignment}."),
    "WITHOUT_WORK_NOW": (
        Code.INVALID_ARGUMENT,
        "A message to those who have not handed in cannot be scheduled.",
    ),
    "NOT_OWN_SECTIONS": (
        Code.PERMISSION_DENIED,
        "Assistants can write to their own sections. For others and the whole class, they need the "
        "permission “announcements” from an instructor.",
    ),
}

FIELD_ERRORS = {
    "NO_SUCH_SECTION": "there is no section {section}",
    "SECTION_WITH_SEPARATOR": "must not contain a comma or a semicolon",
    "UNKNOWN_PERMISSION": "must be a permission that assistants can have",
    "NOT_A_STAFF_ROLE": "must be instructor or assistant",
    "SECTION_DUE_EARLIER": (
        "must not be before the due date of the assignment, {due}: give the assignment the earliest date, "
        "and the other sections later ones"
    ),
}
