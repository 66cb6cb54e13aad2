"""Opens the web chat's public address as a student's browser does. The nodes and `lmsctl check` do that."""

import asyncio
import time
from collections.abc import Sequence
from http import HTTPStatus
from typing import Final, NamedTuple

from lms_cluster.errors import translatable
from lms_cluster.outside_http import NoResponse, OutsideClient, RefusedCertificate
from protos.lms_pb2 import Problem
from protos.problems import DAY_SECONDS, WEB, WEB_CERTIFICATE, WEB_DOWN, day_of, problem

REQUEST_SECONDS: Final = 6.0
VISIT_SECONDS = 60.0
WARNING_DAYS: Final = 14
"""certbot renews earlier, so the warning means that the renewal has failed."""
CRITICAL_DAYS: Final = 3


class Visit(NamedTuple):
    problems: Sequence[Problem] = ()
    certificate_days: int | None = None


async def visit(url: str) -> Visit:
    # A new connection each time, because an open one would show an earlier certificate.
    client = OutsideClient(url, REQUEST_SECONDS)
    try:
        response = await client.json("GET", f"{url}healthz")
    except RefusedCertificate as error:
        return Visit([problem(WEB_DOWN, WEB, translatable("WEB_CERTIFICATE_REFUSED", cause=str(error)))])
    except NoResponse as error:
        return Visit([problem(WEB_DOWN, WEB, translatable("WEB_UNREACHABLE", cause=str(error)))])
    finally:
        await client.close()
    problems = []
    if response.status == HTTPStatus.INSUFFICIENT_STORAGE:
        problems.append(problem(WEB_DOWN, WEB, translatable("WEB_DISK_FULL", url=url)))
    elif response.status != HTTPStatus.OK:
        problems.append(problem(WEB_DOWN, WEB, translatable("WEB_FAILS", url=url, status=response.status)))
    if client.certificate_expires is None:
        return Visit(problems)
    days = int((client.certificate_expires - time.time()) // DAY_SECONDS)
    if days < WARNING_DAYS:
        text = translatable("WEB_CERTIFICATE_EXPIRES", url=url, date=day_of(client.certificate_expires))
        problems.append(problem(WEB_CERTIFICATE, WEB, text, is_critical=days < CRITICAL_DAYS))
    return Visit(problems, days)


class AddressWatch:
    """Only the leader reports the result. Every node visits, so that an election seems to end no problem."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._problems: list[Problem] = []

    def problems(self) -> list[Problem]:
        return list(self._problems)

    async def run(self) -> None:
        while True:
            await asyncio.sleep(VISIT_SECONDS)
            await self.look()

    async def look(self) -> None:
        latest = await visit(self._url)
        # A visit that has not seen the certificate does not show that it was renewed.
        unseen = self._problems if latest.certificate_days is None else []
        self._problems = [*latest.problems, *(each for each in unseen if each.kind == WEB_CERTIFICATE)]
