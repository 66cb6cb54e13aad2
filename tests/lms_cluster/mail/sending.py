"""Configures a mail server, and sends messages and invitations to it."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from dataclasses import dataclass, replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

from bot.client import RosterRow
from lms_cluster.config import ClusterConfig, MailConfig, write_config
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.mail import check
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.smtp import Connection, MailRefused
from protos.problems import MAIL
from tests.mail_server import HOST, WEB_URL, MailServer
from tests.solo.classroom import SoloClassroom, seated
from tests.waiting import eventually

ANN = "ann@example.org"
CLASS = ("ann", "bob", "cleo", "dan", "eve", "finn")
MESSAGE = b"Subject: one\r\n\r\n.a line with a dot\r\n"


@dataclass
class Office:
    classroom: SoloClassroom
    root: Any

    async def invite(self, *names: str) -> None:
        await self.root.mail_invitations(f"invitation of {' '.join(names)}", names, "en")

    async def reports(self, kind: str, words: str) -> None:
        """Waits until this is the only problem of mail."""

        async def is_reported() -> bool:
            found = [each for each in (await self.classroom.client.survey()).problems if each.subject == MAIL]
            assert ANN not in str(found)
            return [each.kind for each in found] == [kind] and words in found[0].text.english

        await eventually(is_reported)


@asynccontextmanager
async def inviting(server: MailServer) -> AsyncIterator[Office]:
    async with seated(mail=server.config) as classroom:
        await eventually(lambda: classroom.kinds["switch_mail"])
        root = classroom.client.as_user(classroom.open_session("root"))
        rows = [
            RosterRow(username=name, display_name=name.title(), role="student", email=f"{name}@example.org")
            for name in CLASS
        ]
        await root.import_roster("import of the class", rows)
        yield Office(classroom, root)


async def problems(config: MailConfig, secret_file: str = "", **changes: Any) -> str:
    cluster = cast("ClusterConfig", SimpleNamespace(mail=replace(config, **changes), secret_file=secret_file))
    return "; ".join(await asyncio.to_thread(check.check_mail, cluster))


async def send(config: MailConfig, *recipients: str, credentials: Credentials | None = None) -> list[str]:
    """Over one connection. Returns the code of each refusal, or "sent"."""

    def run() -> list[str]:
        results = []
        with closing(Connection(config, credentials or Credentials())) as connection:
            connection.open()
            for recipient in recipients:
                try:
                    connection.begin()
                    connection.send(recipient, MESSAGE)
                    results.append("sent")
                except MailRefused as refusal:
                    results.append(refusal.code)
        return results

    return await asyncio.to_thread(run)


def cluster_file(folder: Path, table: str, web_url: str = f'web_url = "{WEB_URL}"') -> Path:
    path, (tutor, node) = folder / "cluster.toml", (f"{HOST}:{port}" for port in free_ports(2))
    write_config(path, "Raft", [tutor], "cluster.secret", {"n1": node})
    path.write_text(f"{web_url}\ncheck_web_url = false\n{path.read_text()}\n[mail]\n{table}\n")
    return path
