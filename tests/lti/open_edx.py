"""A course in Open edX with one LTI tool, behind a proxy that can make it fail, be slow and page."""

import os
import subprocess
import sys
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path
from typing import NamedTuple
from uuid import uuid4

import httpx
import lxml.html
from aiohttp import web
from aiohttp.test_utils import RawTestServer

SECONDS = 60
COURSE = "course-v1:U+CS101+2027"
_PASSED_HEADERS = ("Content-Type", "Link", "Location")

Forward = Callable[[], Awaitable[web.Response]]


class Member(NamedTuple):
    subject: str
    name: str = ""
    email: str = ""
    role: str = "student"
    """A role of Open edX, such as "staff", "instructor" or "Community TA"."""
    status: str = "Active"


class Request(NamedTuple):
    method: str
    path: str
    body: bytes


async def _undisturbed(request: Request, forward: Forward) -> web.Response:
    return await forward()


class OpenEdx:
    deployment_id = "1"

    def __init__(self, server: httpx.AsyncClient) -> None:
        self._server = server
        self.requests: list[Request] = []
        self.tokens: set[str] = set()
        """The access tokens that the tool has used."""
        self.page_size = 0
        """The most members in a response; 0 leaves that to the tool."""
        self.intercept: Callable[[Request, Forward], Awaitable[web.Response]] = _undisturbed
        """Answers each request. It can wait, and fail before or after Open edX has got the request."""

    async def open(self, origin: str) -> None:
        self.issuer = origin
        self.resource_link_id = f"block-v1:U+CS101+2027+type@lti_consumer+block@{uuid4().hex}"
        added = await self._control("add_tool", origin=origin, place=self.resource_link_id)
        self._tool, passport, self.client_id = added
        api = f"{origin}/api/lti_consumer/v1"
        self.authorization_url = f"{api}/launch/"
        self.token_url = f"{api}/token/{passport}"
        self.keyset_url = f"{api}/public_keysets/{passport}"
        self.memberships_url = f"{api}/lti/{self._tool}/memberships"
        self.lineitems_url = f"{api}/lti/{self._tool}/lti-ags"
        await self.set_members()

    async def register(self, login_url: str, launch_url: str, keyset_url: str = "", public_key: str = ""):
        """Enters the tool's addresses, and either the address of its keys or a key in PEM."""
        urls = {"login_url": login_url, "launch_url": launch_url, "keyset_url": keyset_url}
        await self._control("register", tool=self._tool, public_key=public_key, **urls)

    async def login_url(self, member: Member, course: str = COURSE) -> str:
        """Where the link in the course leads: the tool's login address, with its parameters."""
        person = {"user_id": member.subject, "user_role": member.role, "name": member.name}
        context = {"context_id": course, "context_title": "Distributed Systems"}
        return await self._control("login_url", tool=self._tool, email=member.email, **person, **context)

    async def authorize(self, url: str) -> tuple[str, dict[str, str]]:
        """Follows the tool's redirect. Returns the address and the fields of the form that comes back."""
        async with httpx.AsyncClient(trust_env=False, timeout=SECONDS) as browser:
            page = (await browser.get(url)).raise_for_status()
        (form,) = lxml.html.fromstring(page.text).forms
        return form.action, dict(form.fields)

    async def set_members(self, *members: Member) -> None:
        rows = [
            {name: value for name, value in each._asdict().items() if value} | {"roles": [each.role]}
            for each in members
        ]
        await self._control("set_members", members=rows)

    async def columns(self) -> list[dict]:
        """Each has a label, a maximum, and scores by subject: the points, their maximum and the comment."""
        return await self._control("columns", tool=self._tool)

    async def gradebook(self) -> dict[str, dict[str, float]]:
        """The points by the label of the column and the subject, without cleared scores."""
        columns = await self.columns()
        assert len({each["label"] for each in columns}) == len(columns)
        return {
            each["label"]: {name: score[0] for name, score in each["scores"].items() if score[0] is not None}
            for each in columns
        }

    async def delete_columns(self) -> None:
        await self._control("delete_columns", tool=self._tool)

    def recover(self) -> None:
        self.intercept = _undisturbed

    async def answer(self, incoming: web.BaseRequest) -> web.Response:
        request, url = Request(incoming.method, incoming.path, await incoming.read()), incoming.rel_url
        self.requests.append(request)
        self.tokens.update(incoming.headers.get("Authorization", "").split()[1:])
        if self.page_size and "memberships" in request.path:
            url = url.update_query(limit=self.page_size)

        async def forward() -> web.Response:
            headers = list(incoming.headers.items())
            reply = await self._server.request(
                request.method, str(url), headers=headers, content=request.body
            )
            passed = {name: reply.headers[name] for name in _PASSED_HEADERS if name in reply.headers}
            return web.Response(status=reply.status_code, body=reply.content, headers=passed)

        return await self.intercept(request, forward)

    async def _control(self, action: str, /, **arguments: object):
        return (await self._server.post(f"/control/{action}", json=arguments)).raise_for_status().json()


@contextmanager
def open_edx_server() -> Iterator[int]:
    """Yields its port. It serves one test at a time."""
    command = [sys.executable, "-P", Path(__file__).with_name("open_edx_server.py")]
    environment = os.environ | {"no_proxy": "*"}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment) as server:
        yield int(server.stdout.readline())


@asynccontextmanager
async def open_edx(port: int) -> AsyncIterator[OpenEdx]:
    async with httpx.AsyncClient(
        base_url=f"http://127.0.0.1:{port}", trust_env=False, timeout=SECONDS
    ) as client:
        platform = OpenEdx(client)
        async with RawTestServer(platform.answer, host="127.0.0.1") as proxy:
            await platform.open(f"http://127.0.0.1:{proxy.port}")
            yield platform
