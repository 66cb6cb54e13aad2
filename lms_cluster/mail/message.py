"""Turns a letter into the bytes of a mail."""

import re
import unicodedata
from dataclasses import dataclass
from datetime import datetime
from email import policy
from email.header import Header
from email.message import EmailMessage
from email.utils import format_datetime

_POLICY = policy.SMTP.clone(refold_source="none", cte_type="7bit")
_PLAIN = re.compile(r"[A-Za-z0-9 .,:'()-]{0,200}")
_DIRECTION_MARKS = frozenset("\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069")


@dataclass(frozen=True, slots=True)
class Letter:
    subject: str
    text: str
    unsubscribe_url: str = ""


@dataclass(frozen=True, slots=True)
class Party:
    name: str
    address: str
    """It must be `is_mailable`."""


def one_line(text: str) -> str:
    """A title or a name without line breaks, control characters, and marks that reverse the text after it."""
    kept = (" " if unicodedata.category(each) == "Cc" or each in _DIRECTION_MARKS else each for each in text)
    return " ".join("".join(kept).split())


def as_bytes(letter: Letter, sender: Party, recipient: Party, key: str, date: datetime) -> bytes:
    """`key` makes the Message-ID unique."""
    headers = {
        "From": _party(sender),
        "To": _party(recipient),
        "Subject": _text(letter.subject, "{}"),
        "Date": format_datetime(date),
        "Message-ID": f"<{key}@{sender.address.rpartition('@')[2]}>",
        "Auto-Submitted": "auto-generated",
    }
    if letter.unsubscribe_url:
        headers["List-Unsubscribe"] = f"<{letter.unsubscribe_url}>"
        headers["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    message = EmailMessage(_POLICY)
    for name, value in headers.items():
        # An assignment would decode encoded words in a title, and encode a long address.
        message.set_raw(name, value)
    message.set_content(letter.text, cte="quoted-printable")
    return message.as_bytes()


def _party(party: Party) -> str:
    name = _text(party.name, '"{}"')
    return f"{name}\n <{party.address}>" if name.startswith("=?") else f"{name} <{party.address}>"


def _text(text: str, plain_form: str) -> str:
    """Encodes all but the plainest text, so that no character of it has a meaning in the header."""
    line = one_line(text)
    return plain_form.format(line) if _PLAIN.fullmatch(line) else Header(line, "utf-8", 66).encode()
