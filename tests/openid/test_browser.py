"""Signing in with Chromium at npm's oidc-provider, which is another site than the web chat."""

import asyncio
import shutil
from contextlib import AsyncExitStack
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

import pytest
import pytest_asyncio
from playwright.async_api import Browser, expect

from bot.client import JoinRequest, LmsClient
from bot.core.declarations.sign_in_ways import SignInWays
from lms_cluster.config import SignInConfig
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.openid.check import provider_problems
from protos.lms_pb2 import HoldLeaseRequest
from tests.bot.web.browser.tabs import PHONE, Held, Tab, chromium, opened, require
from tests.bot.web.client import Page, Refused
from tests.bot.web.serving import serving
from tests.openid.scripted import CLIENT_ID, CLIENT_SECRET, parameters_of, sign_in_config
from tests.solo.classroom import seated
from tests.world import sign_in

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

TOOLS = Path(__file__).parents[2]
SIGN_IN = "Sign in with Example University"


@dataclass
class Campus:
    browser: Browser
    config: SignInConfig
    client: LmsClient

    async def authenticate(self, tab: Tab, label: str, username: str) -> None:
        tab.failures_allowed = "400|401|404"
        await tab.button(label).click()
        await tab.page.locator("[name=login]").fill(username)
        await tab.page.locator("[name=password]").fill("any")
        await tab.page.get_by_role("button", name="Sign-in").click()

    async def sign_out_there(self, tab: Tab) -> None:
        await tab.button("Sign out of Example University").click()
        await tab.page.get_by_role("button", name="Yes, sign me out").click()
        await expect(tab.page.get_by_role("heading", name="Sign-out Success")).to_be_visible()

    async def at_provider(self, tab: Tab, label: str, username: str) -> None:
        """Presses the button, and fills in the provider's forms."""
        await self.authenticate(tab, label, username)
        await tab.page.get_by_role("button", name="Continue").click()
        await expect(tab.box).to_be_visible()
        tab.problems[:] = [each for each in tab.problems if f"a request to {self.config.issuer}/" not in each]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def campus(tmp_path_factory: pytest.TempPathFactory):
    is_there = shutil.which("node") and (TOOLS / "node_modules/oidc-provider").exists()
    require(is_there, "oidc-provider is not installed. Run `npm ci`.")
    folder, (web_port, port) = tmp_path_factory.mktemp("campus"), free_ports(2)
    url = f"http://127.0.0.1:{web_port}/class/"
    config = sign_in_config(folder, f"http://localhost:{port}", redirect_uri=url, passwords=False)
    ways = SignInWays("Example University", passwords=False, telegram_bot="class_bot")
    async with AsyncExitStack() as stack:
        words = (Path(__file__).with_name("provider.mjs"), str(port), CLIENT_ID, CLIENT_SECRET, url)
        pipes = dict.fromkeys(("stdin", "stdout"), asyncio.subprocess.PIPE)
        process = await asyncio.create_subprocess_exec("node", *words, **pipes)
        stack.push_async_callback(process.communicate)
        stack.callback(process.stdin.close)
        assert await process.stdout.readline() == b"listening\n"
        classroom = await stack.enter_async_context(seated(sign_in=config))
        await stack.enter_async_context(
            serving(classroom.client, folder, port=web_port, prefix="/class", ways=ways)
        )
        yield Campus(await stack.enter_async_context(chromium()), config, classroom.client)


async def test_a_student_signs_in_and_links_telegram_and_the_next_person_is_asked_again(
    campus: Campus,
) -> None:
    url = campus.config.redirect_uri
    key = bytes(32)
    await campus.client.hold_lease(HoldLeaseRequest(key=key, holder=key, place=key, name="class_bot"))
    async with opened(campus.browser, url) as tab:
        await campus.at_provider(tab, SIGN_IN, "ada")
        await expect(tab.overview).to_be_visible()
        assert tab.page.url == url
        await tab.shows("Signed in as ada, student")
        await expect(tab.replies("No password")).to_have_count(0)

        # The test follows the redirect itself, so that nothing goes to Telegram.
        held = Held()
        await tab.page.context.route(url + "api/telegram", held.put)
        await tab.button("Link Telegram").click()
        route = await held.get()
        link = (await route.fetch(max_redirects=0)).headers["location"]
        await route.fulfill(body="")
        assert link.startswith("https://t.me/class_bot?start=")
        assert (await campus.client.login_by_link(parameters_of(link)["start"])).user.username == "ada"
        await tab.say("/password", "only administrators have passwords")

        await tab.from_account("Sign out")
        await tab.shows("still open")
        await campus.sign_out_there(tab)
        await tab.page.goto(url)
        await campus.at_provider(tab, SIGN_IN, "barbara")
        await tab.shows("Your request has the number J1")
        root = campus.client.as_user(await sign_in(campus.client, "root"))
        assert (await root.get(JoinRequest, "J1")).introduction == "barbara Example (barbara)"


async def test_a_second_person_whom_the_provider_refuses_finds_its_sign_out(campus: Campus) -> None:
    url = campus.config.redirect_uri
    async with opened(campus.browser, url) as tab:
        await campus.at_provider(tab, SIGN_IN, "ada")
        await tab.shows("Signed in as ada")
        of_provider = await tab.page.context.cookies(campus.config.issuer)
    async with opened(campus.browser, url, storage_state={"cookies": of_provider}, **PHONE) as tab:
        await campus.authenticate(tab, SIGN_IN, "edsger")
        await expect(tab.page.get_by_text("different user ada")).to_be_visible()
        await tab.page.goto(url)
        await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")
        await tab.screenshot("provider-welcome")
        await campus.sign_out_there(tab)
        await tab.page.goto(url)
        await campus.at_provider(tab, SIGN_IN, "edsger")
        await expect(tab.page.locator(".titles")).to_contain_text("Signed in as edsger")


@pytest.mark.long
async def test_the_next_person_does_not_get_in_after_the_browser_was_closed(campus: Campus) -> None:
    url = campus.config.redirect_uri
    async with opened(campus.browser, url, **PHONE) as tab:
        await campus.at_provider(tab, SIGN_IN, "linus")
        await tab.place("Chat").click()
        await tab.shows("Signed in as linus")
        await tab.say("/logout", "still open")
        await tab.screenshot("provider-signed-out")
        of_provider = await tab.page.context.cookies(campus.config.issuer)
    async with opened(campus.browser, url, storage_state={"cookies": of_provider}, **PHONE) as tab:
        tab.failures_allowed = "401|404"
        async with tab.page.expect_request(f"{campus.config.issuer}/auth?*") as asked:
            await tab.button(SIGN_IN).click()
        await expect(tab.page.locator("[name=password]")).to_be_visible()
        # As with a provider that ignores the prompt.
        await tab.page.goto((await asked.value).url.replace("prompt=login&max_age=0", "max_age=3600"))
        await tab.shows("has not asked who you are")
        await tab.screenshot("provider-not-asked")
        await campus.sign_out_there(tab)
        await tab.page.goto(f"{url}#grades")
        await campus.at_provider(tab, SIGN_IN, "edsger")
        await expect(tab.view).to_contain_text("No grades yet")
        await tab.place("Chat").click()
        await tab.shows("Signed in as edsger")


async def test_a_response_works_only_in_its_browser_and_leads_to_no_other_site(campus: Campus) -> None:
    url = campus.config.redirect_uri
    async with Page(url, Host="localhost") as own, Page(url) as other:
        body = {"redirect_uri": "https://other.example.org/"}
        address = (await own.request("POST", "api/provider", json=body))["url"]
        assert parameters_of(address)["redirect_uri"] == url
        changed = address.replace(quote(url, safe=""), quote(body["redirect_uri"], safe=""))
        async with own.http.get(changed, allow_redirects=False) as response:
            assert response.status == 400
        query = f"code=any&state={parameters_of(address)['state']}"
        with pytest.raises(Refused, match="another browser"):
            await other.post(provider=query)
        await other.request("POST", "api/provider", json={})
        await other.post(provider=query)
        await other.shows("another browser")
        for method, path, headers in [
            ("POST", "api/provider", {"Origin": "https://other.example.org"}),
            ("GET", "api/telegram", {}),
        ]:
            with pytest.raises(Refused, match="403"):
                await other.request(method, path, headers=headers, allow_redirects=False)


async def test_the_check_accepts_the_provider(campus: Campus) -> None:
    assert await provider_problems(campus.config) == []
