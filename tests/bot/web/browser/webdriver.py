"""Firefox and WebKitGTK over the W3C's WebDriver protocol. Playwright drives only its own builds of them."""

import asyncio
import os
import shutil
import signal
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any

import aiohttp

from lms_cluster.dev_cluster.process import free_ports
from tests.bot.web.browser.tabs import SECONDS_MAX, require
from tests.waiting import eventually

_ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
_NOT_YET = {"stale element reference", "element not interactable", "element click intercepted"}
"""The errors of a press that had no effect, because the page was still changing."""
_LAST_VISIBLE = """const [selector, words] = arguments;
    const isShown = (each) => each.checkVisibility({visibilityProperty: true}) && !each.closest("[inert]");
    const name = (each) => `${each.innerText} ${each.getAttribute("aria-label")}`;
    const matches = (each) => isShown(each) && !each.disabled && name(each).includes(words);
    return [...document.querySelectorAll(selector)].findLast(matches);"""
_COLLECT_PROBLEMS = """window.problems = [];
    const notes = {error: "message", unhandledrejection: "reason", securitypolicyviolation: "blockedURI"};
    for (const [type, field] of Object.entries(notes))
        addEventListener(type, (event) => problems.push(`${type}: ${event[field]}`));"""


class DriverError(Exception):
    """Its arguments are WebDriver's error code and message."""


class Window:
    def __init__(self, http: aiohttp.ClientSession) -> None:
        self._http, self._session = http, "/session"

    async def begin(self, capabilities: dict[str, Any]) -> None:
        session = await self._post("", capabilities={"alwaysMatch": capabilities})
        self._session += f"/{session['sessionId']}"

    async def _post(self, path: str, **body: object) -> Any:
        async with self._http.post(self._session + path, json=body) as response:
            value = (await response.json(content_type=None))["value"]
        if not response.ok:
            raise DriverError(value["error"], value["message"])
        return value

    async def run(self, script: str, *arguments: object) -> Any:
        return await self._post("/execute/sync", script=script, args=arguments)

    async def open(self, url: str, width: int, height: int) -> None:
        await self._post("/window/rect", width=width, height=height)
        await self._post("/url", url=url)
        await self.run(_COLLECT_PROBLEMS)

    async def problems(self) -> list[str]:
        """Uncaught errors, and violations of the content security policy."""
        return await self.run("return problems")

    async def find(self, selector: str, words: str = "") -> str:
        """Waits for a visible element with the words, and returns the id of the last one."""
        try:
            found = await eventually(lambda: self.run(_LAST_VISIBLE, selector, words), SECONDS_MAX)
        except TimeoutError:
            shown = await self.run("return document.body.innerText")
            raise AssertionError(f"No {selector} has {words!r}. The page shows:\n{shown}") from None
        return found[_ELEMENT]

    async def press(self, selector: str, words: str = "") -> None:
        async def is_pressed() -> bool:
            try:
                await self._post(f"/element/{await self.find(selector, words)}/click")
            except DriverError as error:
                if error.args[0] in _NOT_YET:
                    return False
                raise
            return True

        await eventually(is_pressed, 2 * SECONDS_MAX)

    async def type(self, selector: str, text: str) -> None:
        await self._post(f"/element/{await self.find(selector)}/value", text=text)

    async def choose_file(self, label: str, path: Path) -> None:
        """WebDriver cannot answer the system's dialog, so the page must not open it."""
        await self.run("HTMLInputElement.prototype.click = function () { window.picker = this; }")
        await self.press("button", label)
        picker = await eventually(lambda: self.run("return window.picker"))
        await self._post(f"/element/{picker[_ELEMENT]}/value", text=str(path))


def _firefox(port: int, closed_port: int) -> tuple[list[str], dict[str, Any]]:
    binary = shutil.which("firefox-esr") or shutil.which("firefox")
    require(binary and shutil.which("geckodriver"), "Firefox and geckodriver are not installed.")
    # Firefox calls its own services at each start. With this proxy, nothing leaves the machine.
    nowhere = f"127.0.0.1:{closed_port}"
    return ["geckodriver", f"--port={port}", "--websocket-port=0"], {
        "moz:firefoxOptions": {"binary": binary, "args": ["-headless"]},
        "proxy": {"proxyType": "manual", "httpProxy": nowhere, "sslProxy": nowhere},
    }


def _webkit(port: int, _closed_port: int) -> tuple[list[str], dict[str, Any]]:
    binary = next(Path("/usr/lib").glob("*/webkit2gtk-4.1/MiniBrowser"), None)
    require(binary and shutil.which("xvfb-run"), "Debian's webkit2gtk-driver and xvfb are not installed.")
    options = {"binary": str(binary), "args": ["--automation"]}
    driver = ["xvfb-run", "--auto-servernum", "WebKitWebDriver", f"--port={port}"]
    return driver, {"webkitgtk:browserOptions": options}


ENGINES = {"firefox": _firefox, "webkit": _webkit}


@asynccontextmanager
async def window(engine: str, home: Path) -> AsyncIterator[Window]:
    port, closed_port = free_ports(2)
    command, capabilities = ENGINES[engine](port, closed_port)
    without_desktop = {"WEBKIT_DISABLE_COMPOSITING_MODE": "1", "GIO_USE_NETWORK_MONITOR": "base"}
    environment = os.environ | without_desktop | {"HOME": str(home), "TMPDIR": str(home)}
    driver = await asyncio.create_subprocess_exec(*command, env=environment, start_new_session=True)
    try:
        timeout = aiohttp.ClientTimeout(2 * SECONDS_MAX)
        async with aiohttp.ClientSession(f"http://127.0.0.1:{port}", timeout=timeout) as http:
            await eventually(lambda: _answers(http), SECONDS_MAX)
            opened = Window(http)
            await opened.begin(capabilities)
            yield opened
    finally:
        with suppress(ProcessLookupError):
            os.killpg(driver.pid, signal.SIGTERM)
        await driver.wait()


async def _answers(http: aiohttp.ClientSession) -> bool:
    try:
        async with http.get("/status") as response:
            return response.ok
    except aiohttp.ClientConnectionError:
        return False
