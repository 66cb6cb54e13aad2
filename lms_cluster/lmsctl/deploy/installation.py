"""The names under which a course is installed. Courses with different names share no user, folder or
service."""

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from lms_cluster.lmsctl.errors import CommandFailed

NODE_PORT: Final = 50051
TUTOR_PORT: Final = 50060
WEB_PORT: Final = 8080
LETS_ENCRYPT: Final = "https://acme-v02.api.letsencrypt.org/directory"
OWN_SERVER_FOLDER: Final = Path("/etc/homeroom-deploy")
"""The prepared folder of `lmsctl install`."""
CHALLENGES: Final = "/var/www/homeroom-challenges"
"""certbot puts files here that prove control of the host name."""
_NAME: Final = re.compile(r"[a-z0-9]{0,15}")
"""With a hyphen, the course "a-bot" would have a folder of "a". A user's name has at most 31 characters."""
_HASHED_NAME_CHARACTERS_MAX: Final = 46
"""A longer host name does not fit into a bucket of nginx's table."""


def server_name(host: str) -> str:
    """For nginx. A long name becomes a pattern, because only one site could set the size of the buckets."""
    return host if len(host) <= _HASHED_NAME_CHARACTERS_MAX else "~^" + host.replace(".", r"\.") + "$"


def host_of_server_name(name: str) -> str:
    return re.sub(r"[~^\\$]", "", name)


@dataclass(frozen=True, slots=True)
class Installation:
    name: str = ""
    """One course on a machine needs no name."""

    def __post_init__(self) -> None:
        if not _NAME.fullmatch(self.name):
            raise CommandFailed(f"the name {self.name!r} must have at most 15 lower-case letters and digits")

    @property
    def prefix(self) -> str:
        """The user, and the start of all other names. The underscore sorts its file for nginx after
        homeroom.conf, whose course thus keeps the requests without a known host name."""
        return f"homeroom_{self.name}" if self.name else "homeroom"

    @property
    def folder(self) -> str:
        return f"/etc/{self.prefix}"

    @property
    def https_folder(self) -> str:
        return f"/etc/ssl/{self.prefix}"

    @property
    def nginx_file(self) -> str:
        return f"/etc/nginx/conf.d/{self.prefix}.conf"

    @property
    def default_data(self) -> str:
        return f"/var/lib/{self.prefix}"

    @property
    def default_programs(self) -> str:
        return f"/opt/{self.prefix}/bin"
