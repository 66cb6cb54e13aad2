"""The secret for the SMTP server: a password, or an access token for client credentials (RFC 6749, 4.4)."""

import asyncio
import re
import time
from collections.abc import Callable
from typing import Any, Final

from lms_cluster.config import MailConfig, MailOAuth
from lms_cluster.mail.problems import ServerProblem
lazy from lms_cluster.outside_http import NoResponse, OutsideClient

MARGIN_SECONDS: Final = 300
"""A token is renewed this long before it expires, so that it lasts for a connection."""
_TOKEN = re.compile(r"[!-~]{1,16384}")
_ERROR = re.compile(r"[a-z_]{1,40}")
_ENTRA_ERROR = re.compile(r"AADSTS[0-9]{1,10}")
_SECRET_EXPIRED: Final = "AADSTS7000222"  # noqa: S105 -- the code of an error


class Credentials:
    """Keeps a token in memory only. The file is read anew each time, so a new secret needs no restart."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self.forget()

    def forget(self) -> None:
        """Call it when the login is refused: a token has only the permissions from when it was issued."""
        self._token, self._renew_at = "", 0.0

    def secret(self, config: MailConfig, seconds: float) -> str:
        """Empty without a user. Blocks for up to `seconds`. Raises ConfigError and ServerProblem."""
        if config.oauth is None:
            return config.password()
        now = self._clock()
        if not self._token or now >= self._renew_at:
            self._token, lifetime = asyncio.run(_new_token(config.oauth, config.password(), seconds))
            self._renew_at = now + lifetime - MARGIN_SECONDS
        return self._token


async def _new_token(oauth: MailOAuth, client_secret: str, seconds: float) -> tuple[str, int]:
    """The token, and for how many seconds it is valid."""
    form = {
        "grant_type": "client_credentials",
        "client_id": oauth.client_id,
        "client_secret": client_secret,
        "scope": oauth.scope,
    }
    client = OutsideClient(oauth.token_url, seconds)
    try:
        status, content, *_ = await client.json("POST", oauth.token_url, data=form)
    except NoResponse as error:
        raise ServerProblem("MAIL_NO_TOKEN", details=str(error)) from None
    finally:
        await client.close()
    response = content if isinstance(content, dict) else {}
    token, lifetime = response.get("access_token"), str(response.get("expires_in"))
    if status != 200 or not isinstance(token, str) or not _TOKEN.fullmatch(token):
        raise _refusal(status, response)
    return token, int(lifetime) if re.fullmatch(r"[0-9]{1,6}", lifetime) else 0


def _refusal(status: int, response: dict[str, Any]) -> ServerProblem:
    """Only with codes: a description could repeat the secret."""
    error = _ERROR.fullmatch(str(response.get("error", "")))
    of_entra = _ENTRA_ERROR.match(str(response.get("error_description", "")))
    codes = [f"HTTP {status}", *(each[0] for each in (error, of_entra) if each)]
    if _SECRET_EXPIRED in codes:
        return ServerProblem("MAIL_SECRET_EXPIRED")
    if error and status in (400, 401):
        return ServerProblem("MAIL_CLIENT", reply=" ".join(codes))
    return ServerProblem("MAIL_NO_TOKEN", details=" ".join(codes))
