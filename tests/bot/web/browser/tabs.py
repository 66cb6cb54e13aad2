"""The page of the web chat in Chromium, used as a person would use it."""

import asyncio
import os
import re
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
from playwright.async_api import Browser, Locator, Page, Route, async_playwright, expect

from bench.browser import BROWSER, MISSING, launch_options
from bot.adapters.web import static
from tests.world import PEOPLE

SECONDS_MAX = 60
AXE = Path(__file__).parents[4] / "node_modules/axe-core/axe.min.js"
DESKTOP = {"viewport": {"width": 1280, "height": 800}}
PHONE = {"viewport": {"width": 375, "height": 700}, "is_mobile": True, "has_touch": True}
SCREENSHOTS = os.environ.get("HOMEROOM_SCREENSHOTS")

_BACKGROUND_QUERIES = (
    "assignments|materials|grades|pending|gradebook_rows|current_poll|work_sheet|offline_summary|push_state"
    "|desk_list"
)
_BACKGROUND = re.compile(rf"api/(overview|actions/({_BACKGROUND_QUERIES})$)")
_DRAFT = re.compile(r'"(draftFile|upload)":|"item":"draft-')
_MESSAGES = "#task, .panes:not(.with-task) #history"
_REPORT_VIOLATIONS = """addEventListener("securitypolicyviolation",
    (event) => console.error(`CSP: ${event.violatedDirective} ${event.blockedURI}`))"""
_AXE_OPTIONS = {"dark": {"runOnly": ["color-contrast", "link-in-text-block"]}, "light": {}}
"""The schemes differ only in colours, so the other rules run once."""
_RUN_AXE = """async (options) =>
    (await axe.run({resultTypes: ["violations"], preload: false, ...options})).violations.flatMap(
    ({id, nodes}) => nodes.map((node) => `${id}: ${node.html.slice(0, 200)} ${node.failureSummary}`))"""
_TOO_WIDE = """() => [document.documentElement, document.body, ...document.querySelectorAll(
    "#place, .task-step, " +
    "#history, #overview, .bar, .header, .composer, .side, .desk, .desk-marks, .desk-grade, dialog")]
    .filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => each.cloneNode().outerHTML)"""


def script_of(module: str) -> str:
    """Returns the path from which the page loads a module that it imports on demand."""
    return static.path_of(module)


def require(is_there: object, missing: str) -> None:
    """Skips the test, but not in CI."""
    if not is_there:
        (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)(missing)


@asynccontextmanager
async def chromium() -> AsyncIterator[Browser]:
    require(BROWSER, MISSING)
    options = launch_options(Path())
    del options["user_data_dir"]
    expect.set_options(timeout=SECONDS_MAX * 1000)
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(**options)
        yield browser
        await browser.close()


@asynccontextmanager
async def opened(browser: Browser, url: str, **options) -> AsyncIterator[Tab]:
    """A new profile with the page. `options` are those of Playwright's `new_context`. A request to
    another host, a violation of the content security policy, or an error in the console fails the test."""
    defaults = {"locale": "en-GB", "timezone_id": "UTC", "reduced_motion": "reduce", **DESKTOP}
    defaults["service_workers"] = "block"  # Playwright cannot intercept the requests that pass one
    async with await browser.new_context(**defaults | options) as context:
        context.set_default_timeout(SECONDS_MAX * 1000)
        await context.add_init_script(_REPORT_VIOLATIONS)
        tab = Tab(await context.new_page(), url.partition("#")[0])
        await tab.page.goto(url)
        yield tab
        assert tab.problems == [], tab.problems
        # A handler that is still running would raise in the next test.
        for page in context.pages:
            await page.unroute_all(behavior="ignoreErrors")


async def press_enter(control: Locator) -> None:
    """A person would reach it with Tab. Without a key in between, the page ignores a quick second Enter."""
    await control.page.keyboard.press("Shift")
    await control.press("Enter")


class Held(asyncio.Queue[Route]):
    async def get(self) -> Route:
        async with asyncio.timeout(SECONDS_MAX):
            return await super().get()


class Tab:
    def __init__(self, page: Page, url: str) -> None:
        self.page, self.url = page, url
        self.problems: list[str] = []
        self.other_sites: tuple[str, ...] = ()
        """The addresses that the test may visit besides the chat."""
        self.failures_allowed = ""
        """A pattern for failed requests, such as "ERR_|409". Chromium reports each in the console."""
        self.box = page.locator("textarea#input")
        self.password = page.locator("input[type=password]")
        self.history = page.locator("#history")
        self.task = page.locator("#task")
        self.notice = page.locator(".arrived")
        self.overview = page.locator("#overview")
        self.view = page.locator("#place, #grid-place")
        self.receipt = page.locator(".work-receipt")
        self.reader = self.view.locator(".panel")
        self.panel = page.locator(".side")
        self._devtools = None
        self._views_draft = False
        page.on("pageerror", lambda error: self.problems.append(f"{error}\n{error.stack}"))
        page.on("console", self._note_console)
        page.on("request", self._note_request)

    def _note_console(self, message) -> None:
        failure = self.failures_allowed and f"Failed to load resource.*({self.failures_allowed})"
        if _BACKGROUND.search(message.location["url"]) and "status of 500" not in message.text:
            return  # the page asks for these at any time, also during a sign-out or an outage
        if re.search("api/(actions|events)", message.location["url"]) and "status of 401" in message.text:
            return  # any sign-in can renew the cookie while a read is on its way, and the page repeats that
        if self._views_draft and "api/view/" in message.location["url"] and "status of 404" in message.text:
            return  # a removal or the hand-in has overtaken the request for a picture that is no longer shown
        if message.text.startswith("Blocked attempt to show a 'beforeunload' confirmation"):
            return  # the test has left an untouched page while a request was on its way; nobody is asked then
        if message.type == "error" and not (failure and re.match(failure, message.text)):
            self.problems.append(f"{message.text} at {message.location['url']}")

    def _note_request(self, request) -> None:
        if not request.url.startswith((self.url, *self.other_sites, "blob:", "data:")):
            self.problems.append(f"a request to {request.url}")
        if "api/view/" in request.url:  # also that of the Mini App
            self._views_draft = bool(_DRAFT.search(request.post_data or ""))

    def replies(self, words: str = "") -> Locator:
        """Those of the open task, or else those of the conversation."""
        return self.page.locator(_MESSAGES).locator(".message.bot:not([data-id=writing])", has_text=words)

    def own(self, words: str = "") -> Locator:
        return self.history.locator(".message.own", has_text=words)

    def button(self, label: str) -> Locator:
        """The last one with this label."""
        return self.page.get_by_role("button", name=label, exact=True).last

    def view_button(self, label: str) -> Locator:
        """The only one in the open place. A notification in the chat can have the same label."""
        return self.view.get_by_role("button", name=label, exact=True)

    async def action(self, label: str) -> Locator:
        """The button of the open place. Opens the header's menu unless the button is in sight."""
        wanted = self.view_button(label)
        closed = self.view.locator(".page-others > .menu > [aria-expanded=false]")
        open_menu = "(openers) => openers.forEach((each) => each.click())"
        while not await wanted.count():
            await expect(wanted.or_(closed).first).to_be_visible()
            if not await wanted.count():
                await closed.evaluate_all(open_menu)
        return wanted

    async def choose(self, label: str) -> None:
        """Presses an action of the open place, wherever its header has it."""
        await (await self.action(label)).click()

    def place(self, label: str) -> Locator:
        """An entry of the bar, or on a phone a tab of the open group."""
        return self.page.locator(".bar a, .group-tabs a", has_text=label)

    async def from_account(self, label: str) -> None:
        """Presses an item of the user's menu. A phone has it only on the overview and in the chat."""
        opener = self.page.locator(".account .menu-face")
        if await self.page.locator(".header.unseen").count():
            await self.place("Overview").click()
        await opener.click()
        await self.page.locator(".account").get_by_role("button", name=label, exact=True).click()

    async def shows(self, words: str) -> Locator:
        """Returns the last reply with the words, once it is there. Opens the conversation if that has it,
        except for a refusal, which the user must see unasked."""
        reply = self.replies(words).last
        await expect(reply).to_be_attached()
        is_behind = await reply.and_(self.page.locator(".behind #history .message:not(.refusal)")).count()
        if is_behind and not await self._toast(words).count():
            await self.open_chat()
        return await self._shows_unasked(words)

    async def _shows_unasked(self, words: str) -> Locator:
        reply = self.replies(words).last
        await expect(reply.filter(visible=True).or_(self._toast(words)).first).to_be_visible()
        return reply

    def _toast(self, words: str) -> Locator:
        """The Undo of a task that has closed with a result that has these words."""
        result = self.page.locator(".message.saved", has_text=words)
        toast = self.page.locator(".panes:not(.with-task)", has=result).locator(".arrived.saved")
        return toast.get_by_role("button", name="Undo", exact=True)

    async def close_result(self) -> None:
        """Closes the task that shows it, or its toast."""
        toast = self.page.locator(".arrived.saved").get_by_role("button", name="Hide this message")
        task = self.task.filter(has=self.page.locator(".message.saved"))
        await toast.or_(task.get_by_role("button", name="Close", exact=True)).first.click()

    async def visit(self, text: str, words: str) -> Locator:
        """Sends a message that leads to a place, and waits for the words there."""
        await self.send(text)
        await expect(self.view.filter(has_text=words)).to_be_visible()
        return self.view

    async def desk_shows(self, submission: str) -> None:
        """Waits until the desk takes all keys for this work, and the save before it is confirmed."""
        work = self.page.locator(
            f"[data-ready={submission}]:not([data-saving]) .work[data-item={submission}]"
        )
        await expect(work).to_be_visible()
        await self.page.keyboard.press("Shift")  # the next Enter is not the second half of the last one

    async def type(self, keys: str) -> None:
        """Holds Alt for each letter that follows a ⌥."""
        for letter, text in re.findall("⌥(.)|([^⌥]+)", keys):
            await (self.page.keyboard.press(f"Alt+{letter}") if letter else self.page.keyboard.type(text))

    async def send(self, text: str) -> None:
        await self.box.fill(text)
        await self.page.locator(".send").click()

    async def say(self, text: str, reply: str) -> Locator:
        await self.send(text)
        return await self._shows_unasked(reply)

    async def answer(self, text: str, reply: str) -> Locator:
        """Answers the question of the open task in its field."""
        await self.task.locator("#task-answer").fill(text)
        await self.task.locator(".task-answer .primary").click()
        return await self._shows_unasked(reply)

    async def open_chat(self) -> None:
        """Leaves the focus where it is."""
        await self.page.locator(".bar a[href='#chat']").dispatch_event("click")

    async def press(self, label: str, reply: str) -> Locator:
        await self.click(label)
        return await self._shows_unasked(reply)

    async def click(self, label: str) -> None:
        """Presses the last button with this label, also if its reply has it behind the three dots."""
        escaped = re.escape(label).replace("/", r"\/")
        more = self.page.get_by_role("button", name=re.compile(rf"^More: (.*, )?{escaped}(, |$)"))
        last = self.page.get_by_role("button", name=label, exact=True).or_(more).last
        await expect(last).to_be_attached()
        if await last.and_(more).count():
            await more.last.click()
        await self.button(label).click()

    async def hand_in(self) -> Locator:
        """Presses the button of the open sheet, and returns the receipt."""
        await self.view.locator(".work-decision").get_by_role("button", name="Hand in").click()
        await expect(self.receipt).to_contain_text("Receipt")
        return self.receipt

    async def add_file(self, name: str, content: bytes) -> None:
        """On a sheet, or on the card of a draft."""
        async with self.page.expect_file_chooser() as chooser:
            await self.button("Add files").click()
        await (await chooser.value).set_files({"name": name, "mimeType": "text/plain", "buffer": content})

    async def begin_draft(self, text: str) -> None:
        """From the page of an assignment. A task shows the draft."""
        await self.view_button("Hand in").click()
        await self.view.get_by_label("Or write your answer").fill(text)
        await self.press("Save as draft", text)

    async def attach(self, name: str, content: bytes, media_type: str = "text/plain") -> None:
        picker = self.page.locator(".composer input[type=file][multiple]")
        await picker.set_input_files({"name": name, "mimeType": media_type, "buffer": content})

    async def route(self, path: str, handle: Callable[[Route], Awaitable[None]]) -> None:
        """Hands all requests for the path to `handle`. Playwright's own `route` returns before a busy page
        knows of it, so this waits until a probe has been caught."""
        probe = f"{self.url}static/icon-192.png?probe"
        await self.page.route(self.url + path, handle)
        await self.page.route(lambda url: url == probe, lambda route: route.fulfill(status=202))
        async with asyncio.timeout(SECONDS_MAX):
            while await self.page.evaluate("async (url) => (await fetch(url)).status", probe) != 202:
                pass

    async def intercept(self, path: str, handle: Callable[[Route], Awaitable[None]], times: int = 1) -> None:
        """Hands the next requests for the path to `handle`. The route stays after that, because Playwright
        lets all requests go when its last route ends, also those that a handler still has."""
        turns = iter(range(times))

        async def next_ones(route: Route) -> None:
            await (route.fallback() if next(turns, None) is None else handle(route))

        await self.route(path, next_ones)

    async def hold(self, path: str, times: int = 1) -> Held:
        """The next requests for the path, which wait until the test lets them continue."""
        held = Held()
        await self.intercept(path, held.put, times)
        return held

    async def resize(self, viewport: dict[str, int]) -> None:
        """Waits for the next frame, in which the page's scripts learn of the new size."""
        await self.page.set_viewport_size(viewport)
        async with asyncio.timeout(SECONDS_MAX):
            await self.page.evaluate("new Promise(requestAnimationFrame)")

    async def limit_uploads(self, bytes_per_second: int) -> None:
        self._devtools = self._devtools or await self.page.context.new_cdp_session(self.page)
        speeds = {"latency": 0, "downloadThroughput": -1, "uploadThroughput": bytes_per_second}
        await self._devtools.send("Network.emulateNetworkConditions", {"offline": False, **speeds})

    async def sign_in(self, username: str, password: str = "") -> None:
        await self.send(f"/login {username}")
        asked = self.page.locator("#input[type=password]")
        await asked.fill(password or PEOPLE[username].password)
        await asked.press("Enter")
        await expect(self.page.locator(".titles")).to_contain_text(username)

    async def shows_sign_in(self) -> None:
        """After the end of a session. What is typed before the form appears belongs to the earlier user, and
        is dropped."""
        await expect(self.page.locator(".titles")).to_contain_text("Not signed in")
        await expect(self.page.get_by_role("textbox", name="User name").last).to_be_visible()

    async def check_screen(self, name: str) -> None:
        """Nothing scrolls sideways, and axe-core finds nothing in light and dark. It skips the rest of the
        test without axe-core."""
        require(AXE.exists(), "axe-core is not installed. Run `npm ci`.")
        assert await self.page.evaluate(_TOO_WIDE) == [], name
        if not await self.page.evaluate("'axe' in window"):
            await self.page.evaluate(AXE.read_text("utf-8"))
        for scheme, options in _AXE_OPTIONS.items():
            await self.page.emulate_media(color_scheme=scheme)
            await self.screenshot(f"{name}-{scheme}")
            violations = await self.page.evaluate(_RUN_AXE, options)
            assert violations == [], f"{name}, {scheme}: {violations}"

    async def screenshot(self, name: str) -> None:
        if SCREENSHOTS:
            await self.page.screenshot(path=Path(SCREENSHOTS) / f"{name}.png")
