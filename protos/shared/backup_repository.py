"""The address of the repository for remote backups, in restic's notation. `install` reads it before any
package is installed, so this module needs only the standard library."""

import re
from dataclasses import dataclass
from typing import Final

EXAMPLES: Final = "sftp:USER@HOST:FOLDER or s3:https://HOST/BUCKET/FOLDER"
_HOST: Final = r"(?P<host>[A-Za-z0-9][A-Za-z0-9.-]*)"
_PORT: Final = r"(:(?P<port>[0-9]{1,5}))?"
_USER: Final = r"(?P<user>\w[\w.-]*)"
_FORMS: Final = (
    rf"sftp:{_USER}@{_HOST}:[\w./-]+",
    rf"sftp://{_USER}@{_HOST}{_PORT}/[\w./-]+",
    rf"s3:https?://{_HOST}{_PORT}/\w[\w./-]+",
)


@dataclass(frozen=True, slots=True)
class Repository:
    address: str
    host: str
    port: str | None = None
    user: str = ""
    """The account for SSH; empty for a bucket."""

    @property
    def is_bucket(self) -> bool:
        return not self.user


def parse_repository(address: str) -> Repository:
    """Raises ValueError, whose message does not repeat the address, because that could contain a key."""
    for form in _FORMS:
        if found := re.fullmatch(form, address, re.ASCII):
            return Repository(address, **found.groupdict())
    raise ValueError(f"expected {EXAMPLES}")
