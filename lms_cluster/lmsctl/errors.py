"""The error with which a command of `lmsctl` ends."""


class CommandFailed(Exception):
    """The message says why and what to do."""
