"""Why a write cannot be taken back, and what the undoing of settings, dates and memberships restores."""

FINAL = {
    "FINAL_ERASURE": "An erasure cannot be undone.",
    "FINAL_MESSAGE": "A message that was sent cannot be taken back.",
    "FINAL_MAIL": "E-mail that was sent cannot be taken back.",
    "FINAL_TERM": "A term that has ended cannot be reopened.",
    "FINAL_REVEAL": "This cannot be undone, and the audit log records it.",
    "FINAL_PASSWORD": "The old password cannot be restored.",
    "FINAL_ANSWER": "An answer that students have seen cannot be hidden again.",
    "FINAL_WORK": "Work that is handed in cannot be taken back.",
    "FINAL_TIME": "Added time cannot be taken back.",
    "FINAL_DELETION": "What is deleted cannot be restored.",
    "FINAL_CHANGE": "This cannot be undone.",
}

LISTED = {"UNDO_MAKES_LATE": "The work that {student} has handed in becomes late."}
RESTORED = {
    "RESTORES_EXTENSION": "{student} has until {when} for {assignment} again.",
    "REMOVES_EXTENSION": "{student} no longer has an extension for {assignment}.",
    "REOPENS_TIME_REQUEST": "The request of {student} for more time waits for a decision again.",
    "RESTORES_ENDED_ZERO": "{student} has a zero for {assignment} again.",
}
VALUES = {
    "extension": "the extension",
    "time_request": "the request for more time",
    "ended_zero": "the zero for missing work",
}
