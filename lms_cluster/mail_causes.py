"""Why a mail was refused. Outside `classroom`, which `lmsctl check` would take long to load."""

from enum import StrEnum
from typing import Final


class Cause(StrEnum):
    """What the server has refused."""

    LOGIN = "login"
    SENDER = "sender"
    RATE = "rate"
    CONTENT = "content"
    RECIPIENT = "recipient"
    UNKNOWN = ""

    @property
    def is_shared(self) -> bool:
        """Whether it is the same for all mails."""
        return self in SHARED_CAUSES


SHARED_CAUSES: Final = (Cause.LOGIN, Cause.SENDER, Cause.RATE)
