"""Which e-mail addresses can get mail. A roster stores them unchecked."""

import re

_ATOM = r"[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+"
_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_ADDRESS = re.compile(rf"{_ATOM}(?:\.{_ATOM})*@{_LABEL}(?:\.{_LABEL})*")


def is_mailable(address: str) -> bool:
    """Whether it is one plain ASCII address, which means the same in a header and in SMTP. Apply uses this,
    so a change needs a new version of the rules."""
    # Mail programs decode "=?" as the start of an encoded word.
    return _ADDRESS.fullmatch(address) is not None and "=?" not in address
