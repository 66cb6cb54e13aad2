"""The web chat of a classroom on this machine: its process and its address."""

import json
from contextlib import closing
from dataclasses import asdict, dataclass, replace
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Final

from lms_cluster.config import CLUSTER_FILE, ConfigError
from lms_cluster.dev_cluster.process import Process, free_ports, is_listening
from storage.files import write_atomically

WEB: Final = "web"
URL_VARIABLE: Final = "HOMEROOM_WEB_URL"
BOT_FOLDER: Final = "bot"
"""The state of the console, the web chat and the Telegram bot."""
_ADDRESS_FILE: Final = "web.json"
_REQUEST_SECONDS: Final = 5.0


@dataclass(frozen=True, slots=True)
class WebAddress:
    port: int
    public_url: str = ""
    """The address of a reverse proxy that forwards to the port."""

    @property
    def listen(self) -> str:
        return f"127.0.0.1:{self.port}"

    @property
    def url(self) -> str:
        return self.public_url or f"http://{self.listen}/"

    def __str__(self) -> str:
        return f"{self.url}, through your proxy to {self.listen}" if self.public_url else self.url

    def get(self, path: str) -> bytes | None:
        """The body of the response. None after any error."""
        try:
            with closing(HTTPConnection(self.listen, timeout=_REQUEST_SECONDS)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                return response.read() if response.status == HTTPStatus.OK else None
        except OSError, HTTPException:
            return None


class WebChat:
    """It keeps its address between runs, because links and bookmarks contain it."""

    def __init__(self, folder: Path, run_folder: Path) -> None:
        self._address_file = folder / _ADDRESS_FILE
        self.demo_accounts = folder / "web-accounts.json"
        """Only the demo has this file. The page signs its accounts in without a password."""
        files = ("--config", str(folder / CLUSTER_FILE), "--state", str(folder / BOT_FOLDER))
        self.process = Process(WEB, "bot", ("web", *files), run_folder)

    def address(self) -> WebAddress | None:
        """None if it has never run. Raises ConfigError."""
        try:
            return WebAddress(**json.loads(self._address_file.read_text(encoding="utf-8")))
        except FileNotFoundError:
            return None
        except ValueError, TypeError:
            raise ConfigError(f"{self._address_file} is damaged. Delete it to get a new address.") from None

    def start(self, public_url: str | None) -> WebAddress:
        """Idempotent. Returns before it is ready. Without `public_url`, the last one stays. Raises
        ConfigError, OSError."""
        last, is_demo = self.address(), self.demo_accounts.exists()
        address = last or WebAddress(free_ports(1)[0])
        if public_url is not None and not is_demo:
            address = replace(address, public_url=public_url)
        if address == last and self.process.pid():
            return address
        self.process.stop()
        if is_listening(address.listen):
            if last is not None and address.public_url:
                raise OSError(f"another program listens at {address.listen}, to which your proxy forwards.")
            address = replace(address, port=free_ports(1)[0])
        options = ["--listen", address.listen, "--url", address.url]
        options += ["--demo-accounts", str(self.demo_accounts)] if is_demo else []
        replace(self.process, arguments=(*self.process.arguments, *options)).start(
            {URL_VARIABLE: address.url}
        )
        return address

    def remember(self, address: WebAddress) -> None:
        write_atomically(self._address_file, json.dumps(asdict(address)).encode(), mode=0o600)
