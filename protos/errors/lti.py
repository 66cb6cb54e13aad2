"""Errors of the connection to the university's LMS."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "LTI_CONNECTED": (Code.FAILED_PRECONDITION, "{issuer} is already connected. Disconnect it first."),
    "LTI_CODE_USED": (
        Code.PERMISSION_DENIED,
        "This address was already used, or has expired. Ask the course's administrator for a new one.",
    ),
    "LTI_REGISTRATION_FAILED": (Code.FAILED_PRECONDITION, "The registration failed: {cause}."),
    "LTI_NOT_CONNECTED": (
        Code.FAILED_PRECONDITION,
        "Homeroom is not connected to this LMS. Tell your instructor.",
    ),
    "LTI_FAILED": (
        Code.FAILED_PRECONDITION,
        "The sign-in from your LMS failed. Open the link there again. If that fails, tell your instructor.",
    ),
    "LTI_OUTDATED": (
        Code.FAILED_PRECONDITION,
        "This sign-in was already used, or began in another browser. Open the link in your LMS again.",
    ),
    "LTI_NO_COURSE": (
        Code.PERMISSION_DENIED,
        "This course of your LMS is not connected yet. To connect it, an administrator signs in here, and "
        "then opens the link again.",
    ),
    "LTI_OTHER_COURSE": (
        Code.PERMISSION_DENIED,
        "This link belongs to another course. Tell your instructor.",
    ),
    "LTI_NOT_INSTRUCTOR": (
        Code.PERMISSION_DENIED,
        "To connect a course, you must be one of its instructors in the LMS.",
    ),
    "LTI_OFFER_REPLACED": (
        Code.FAILED_PRECONDITION,
        "Open the link again, in the course of your LMS that you want to connect.",
    ),
    "LTI_NO_ROLE": (
        Code.PERMISSION_DENIED,
        "Your LMS lists you neither as a student nor as staff of this course.",
    ),
    "LTI_NOT_STAFF": (
        Code.PERMISSION_DENIED,
        "Your account here is a staff account, but your LMS lists you as a student.",
    ),
    "LTI_ACCOUNT_UNPROVED": (
        Code.PERMISSION_DENIED,
        "You may already have an account here. Sign in as before, or with a link from your instructor. Then "
        "open the link in your LMS again.",
    ),
}
FIELD_ERRORS = {"NOT_HTTPS": "must be an address that begins with https://"}
