"""Errors about e-mail."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "MAIL_OFF": (
        Code.FAILED_PRECONDITION,
        "E-mail is not set up for this course. Whoever runs the server can add [mail] to cluster.toml.",
    ),
    "MAIL_SIGN_IN_OFF": (
        Code.FAILED_PRECONDITION,
        "This course mails no sign-in links on request. Ask an administrator for a link.",
    ),
    "TOO_MANY_MAIL_REQUESTS": (Code.RESOURCE_EXHAUSTED, "Too many requests for a link."),
    "MAIL_NOT_OWED": (Code.FAILED_PRECONDITION, "This mail is no longer owed."),
    "UNSUBSCRIBE_CODE_UNKNOWN": (
        Code.NOT_FOUND,
        "This link is not valid. To turn off e-mail, send /settings mail=off in the chat.",
    ),
}
