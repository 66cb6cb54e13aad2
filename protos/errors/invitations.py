"""Errors about the invitation and requests to join."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "INVITATION_UNKNOWN": (
        Code.NOT_FOUND,
        "This invitation is not valid. Check the code, or ask your instructor for the current link.",
    ),
    "INVITATION_CLOSED": (
        Code.FAILED_PRECONDITION,
        "This invitation has expired or is turned off. Ask your instructor.",
    ),
    "NAME_NEEDED": (
        Code.FAILED_PRECONDITION,
        "Please send your first and last name, and your student number if you have one.",
    ),
    "TOO_MANY_WRONG_CODES": (Code.RESOURCE_EXHAUSTED, "Too many wrong codes."),
    "TOO_MANY_JOIN_REQUESTS": (Code.RESOURCE_EXHAUSTED, "Too many requests to join."),
    "TOO_MANY_WAITING": (
        Code.FAILED_PRECONDITION,
        "Too many people are waiting for approval. Please tell your instructor, and try again later.",
    ),
    "NO_INVITATION": (Code.FAILED_PRECONDITION, "There is no invitation."),
    "ROSTER_NEEDS_APPROVAL": (
        Code.FAILED_PRECONDITION,
        "Some students on the roster have not signed in yet. To protect their accounts, requests "
        "need your approval.",
    ),
    "ACCOUNT_HAS_LINK": (
        Code.PERMISSION_DENIED,
        "{username} has a personal sign-in link. They can use it, or an administrator can approve the "
        "request.",
    ),
    "CONFIRMATION_CODE_NEEDED": (
        Code.FAILED_PRECONDITION,
        "Nothing proves that {id} is from {username}. Ask them for the confirmation code in their chat.",
    ),
    "CONFIRMATION_CODE_WRONG": (
        Code.FAILED_PRECONDITION,
        "This is not the confirmation code of {id}. Check it: {id} may be from somebody else.",
    ),
    "APPROVAL_NOT_ALLOWED": (
        Code.PERMISSION_DENIED,
        "Assistants can only approve new accounts. Ask an instructor to approve students on the roster.",
    ),
    "TAKE_OVER_NOT_ALLOWED": (
        Code.PERMISSION_DENIED,
        "Only an administrator can give somebody an account that is in use.",
    ),
}

FIELD_ERRORS = {
    "UNKNOWN_ADMISSION": "must be by roster, by approval or open",
    "NOT_IN_THE_CLASS": "{username} is not a student of the class",
    "REQUEST_WITHOUT_NAME": "{id} has no name for a new account",
}
