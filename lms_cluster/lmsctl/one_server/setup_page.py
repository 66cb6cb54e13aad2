"""The page at which the lecturer creates the course. Its code then becomes their sign-in link."""

import asyncio
import hmac
import json
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Final
from zoneinfo import available_timezones

from aiohttp import web

from lms_cluster.api.auth import digest, new_token
from lms_cluster.config import load_config
from lms_cluster.lmsctl.deploy.installation import WEB_PORT
from lms_cluster.operator_client import OperationRefused, OperatorClient, operator_client
from protos.limits import COURSE_TITLE_CHARACTERS_MAX
from protos.lms_pb2 import BootstrapRequest

_FIELDS: Final = ("code", "title", "time_zone", "display_name", "username")
_HEADERS: Final = {"Cache-Control": "no-store", "X-Frame-Options": "DENY"}


class SetupPage:
    def __init__(self, nodes: OperatorClient, code_sha256: bytes) -> None:
        self._nodes = nodes
        self._code_sha256 = code_sha256
        self._one_at_a_time = asyncio.Lock()
        self._settings: asyncio.Future[dict[str, str]] = asyncio.get_running_loop().create_future()

    async def serve(self, port: int) -> dict[str, str]:
        """Returns the settings for cluster.toml when the administrator exists."""
        app = web.Application(client_max_size=8192)
        app.add_routes([web.get("/", _page), web.get("/healthz", _waiting), web.post("/setup", self._create)])
        runner = web.AppRunner(app, access_log=None, shutdown_timeout=5)
        await runner.setup()
        try:
            await web.TCPSite(runner, "127.0.0.1", port).start()
            return await self._settings
        finally:
            await runner.cleanup()

    async def _create(self, request: web.Request) -> web.Response:
        sent = await request.post()
        form = {name: str(sent.get(name, "")).strip() for name in _FIELDS}
        if not hmac.compare_digest(digest(form["code"]), self._code_sha256):
            raise web.HTTPForbidden(
                text="This link is incomplete or was replaced. Run the installation again for a new one."
            )
        if not 0 < len(form["title"]) <= COURSE_TITLE_CHARACTERS_MAX:
            raise web.HTTPBadRequest(text=f"The title needs 1 to {COURSE_TITLE_CHARACTERS_MAX} characters.")
        if form["time_zone"] not in available_timezones():
            raise web.HTTPBadRequest(text="Choose a time zone from the list, such as Europe/Berlin.")
        async with self._one_at_a_time:
            if not self._settings.done():
                try:
                    await asyncio.to_thread(self._add_administrator, form)
                except OperationRefused as refused:
                    raise web.HTTPBadRequest(text=str(refused)) from None
                self._settings.set_result({key: form[key] for key in ("title", "time_zone")})
        return web.Response()

    def _add_administrator(self, form: Mapping[str, str]) -> None:
        username = form["username"].lower()
        first = BootstrapRequest(
            username=username, display_name=form["display_name"], password=new_token(), teaches=True
        )
        try:
            self._nodes.bootstrap(first)
        except OperationRefused as refused:
            if refused.reason != "CLASSROOM_HAS_USERS":  # an earlier attempt got this far
                raise
        self._nodes.reset_administrator(username, self._code_sha256)


async def _page(request: web.Request) -> web.FileResponse:
    return web.FileResponse(Path(__file__).with_suffix(".html"), headers=_HEADERS)


async def _waiting(request: web.Request) -> web.Response:
    """The page tells from this text that the web chat has not taken over yet."""
    return web.Response(text="setup", headers=_HEADERS)


async def _main(config_file: str, code_sha256: str) -> None:
    page = SetupPage(operator_client(load_config(Path(config_file))), bytes.fromhex(code_sha256))
    print(json.dumps(await page.serve(WEB_PORT)))


if __name__ == "__main__":
    asyncio.run(_main(*sys.argv[1:]))
