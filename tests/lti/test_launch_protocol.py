"""Registration and launches through the web chat and a node, with a scripted platform."""

import json
import re
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import lxml.html
import pytest
from joserfc.jwk import RSAKey

from lms_cluster.lti import platform as platform_requests
from lms_cluster.lti.claims import member_in
from protos import lms_pb2 as lms
from tests.bot.web.client import Page, text_of
from tests.bot.web.serving import serving
from tests.lti.scripted import CLAIM, ROLE, ScriptedPlatform, rsa_key, scripted_platform
from tests.openid.scripted import parameters_of
from tests.solo.classroom import SoloClassroom, seated

FAILED, USED, ELSEWHERE = "from your LMS failed", "already used", "belongs to another course"


@dataclass
class Campus:
    platform: ScriptedPlatform
    classroom: SoloClassroom
    root: Page
    registration_path: str

    async def register(self, path: str = "") -> str:
        query = self.platform.registration_query()
        return (await self.root.send("GET", path or self.registration_path, params=query))[1].decode()

    async def login(self, page: Page) -> dict[str, str]:
        """Returns the tool's authentication request."""
        form = {"iss": self.platform.issuer, "login_hint": "7", "lti_message_hint": "m"}
        response, _body = await page.send("POST", "lti/login", data=form, allow_redirects=False)
        return parameters_of(response.headers["Location"])

    async def form(self, page: Page, changes: dict[str, Any], key: RSAKey | None = None) -> dict[str, str]:
        request = await self.login(page)
        return {"state": request["state"], "id_token": self.platform.id_token(request, changes, key)}


async def arrive(page: Page, form: dict[str, str]) -> str:
    """Posts the platform's form, and then does what the page does. Returns the reply."""
    _response, html = await page.send("POST", "", data=form)
    await page.post(provider=lxml.html.fromstring(html).get("data-launch"))
    await page.load()
    return text_of(page.last)


@pytest.fixture
async def campus(tmp_path: Path):
    async with (
        scripted_platform() as platform,
        seated() as classroom,
        serving(classroom.client, tmp_path) as served,
        Page(served.url) as root,
    ):
        await root.sign_in("root")
        reply = text_of(await root.say("/course lms=register"))
        yield Campus(platform, classroom, root, re.search(r"lti/register-[\w-]+", reply)[0])


@pytest.fixture
async def connected(campus: Campus) -> Campus:
    assert "org.imsglobal.lti.close" in await campus.register()
    assert "Connect “Raft”?" in await arrive(campus.root, await campus.form(campus.root, {"sub": "1"}))
    assert "“Raft” is connected" in text_of(await campus.root.press("Connect this course"))
    return campus


async def test_a_platform_registers_once_and_only_with_the_code(campus: Campus) -> None:
    assert "already used" in await campus.register("lti/register-guessed")
    assert campus.platform.paths == []
    assert "Homeroom is registered" in await campus.register()
    assert "already used" in await campus.register()
    assert campus.platform.paths == ["/configuration", "/register"]
    registration, url = campus.platform.registration, campus.root.url
    assert (registration["initiate_login_uri"], registration["redirect_uris"]) == (f"{url}lti/login", [url])

    request = await campus.login(campus.root)
    assert request.keys() >= {"state", "nonce"}
    expected = {
        "scope": "openid",
        "response_type": "id_token",
        "response_mode": "form_post",
        "prompt": "none",
    }
    expected |= {"client_id": "tool", "redirect_uri": url, "login_hint": "7", "lti_message_hint": "m"}
    assert request.items() >= expected.items()


@pytest.mark.parametrize("name", ["issuer", "jwks_uri"])
async def test_a_failed_registration_says_why_and_keeps_the_code(campus: Campus, name: str) -> None:
    campus.platform.configuration = {name: "https://lms.example" if name == "issuer" else "keys"}
    assert re.search(f"The registration failed: .*{name}", await campus.register())
    assert campus.platform.registration == {}
    campus.platform.configuration = {}
    assert "Homeroom is registered" in await campus.register()


async def test_only_a_valid_launch_from_the_connected_course_signs_in(connected: Campus) -> None:
    now = int(time.time())
    refused = [
        ({"exp": now - 600}, FAILED),
        ({"iat": now - 3_600}, FAILED),
        ({"iss": "https://lms.example"}, FAILED),
        ({"aud": "another"}, FAILED),
        ({"aud": ["tool", "another"]}, FAILED),
        ({"nonce": "another"}, FAILED),
        ({"sub": None}, FAILED),
        ({f"{CLAIM}version": "1.1"}, FAILED),
        ({f"{CLAIM}message_type": "LtiDeepLinkingRequest"}, FAILED),
        ({f"{CLAIM}context": None}, FAILED),
        ({f"{CLAIM}context": {"id": "c2"}}, ELSEWHERE),
        ({f"{CLAIM}deployment_id": "2"}, ELSEWHERE),
        ({f"{CLAIM}roles": [f"{ROLE}institution/person#Instructor"]}, "neither as a student nor as staff"),
    ]
    async with Page(connected.root.url) as page:
        for changes, words in refused:
            assert words in await arrive(page, await connected.form(page, changes)), changes
        assert FAILED in await arrive(page, await connected.form(page, {}, rsa_key("second")))
        assert FAILED in await arrive(page, await connected.form(page, {}) | {"id_token": ""})
        assert not page.chat["user"]
        assert "Signed in as leslie.lamport, instructor" in await arrive(page, await connected.form(page, {}))


async def test_a_launch_works_once_and_only_in_the_browser_that_began_it(connected: Campus) -> None:
    async with Page(connected.root.url) as page, Page(connected.root.url) as other:
        form = await connected.form(page, {})
        await connected.login(other)
        assert USED in await arrive(other, form)
        assert "Signed in as" in await arrive(page, form)
        await page.say("/logout")
        await page.load()
        assert USED in await arrive(page, form)
        assert not (page.chat["user"] or other.chat["user"])


async def test_a_new_key_of_the_platform_is_fetched(
    connected: Campus, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(platform_requests, "FAILURE_SECONDS", 0)
    connected.platform.key = rsa_key("second")
    async with Page(connected.root.url) as page:
        assert "Signed in as" in await arrive(page, await connected.form(page, {}))


async def test_a_login_request_of_another_platform_is_not_sent_on(connected: Campus) -> None:
    for query in {"iss": "https://lms.example"}, {"iss": connected.platform.issuer, "client_id": "another"}:
        response, body = await connected.root.send("GET", "lti/login", params=query, allow_redirects=False)
        assert (response.status, b"not connected to this LMS" in body) == (400, True)


async def test_only_an_administrator_disconnects_and_only_after_a_card(connected: Campus) -> None:
    async with Page(connected.root.url) as page:
        await page.sign_in("grace")
        assert "Only administrators" in text_of(await page.say("/course lms=disconnect"))
        assert "Nobody can sign in from “Raft”" in text_of(await connected.root.press("Disconnect"))
        assert "Disconnected" in text_of(await connected.root.press("Confirm"))
        assert "not connected yet" in await arrive(page, await connected.form(page, {}))


async def test_the_private_key_is_neither_published_nor_stored_in_the_clear(campus: Campus) -> None:
    commands = []
    campus.classroom.after_each(commands.append)
    first, second = [json.loads((await campus.root.send("GET", "lti/keys"))[1]) for _ in range(2)]
    assert first == second
    assert [set(key) for key in first["keys"]] == [{"kty", "alg", "use", "kid", "n", "e"}]
    (stored,) = [each.store_lti_key.encrypted for each in commands if each.HasField("store_lti_key")]
    assert stored.startswith(b"-----BEGIN ENCRYPTED PRIVATE KEY-----")


@pytest.mark.parametrize(
    ("roles", "expected"),
    [
        ([f"{ROLE}membership#Learner", f"{ROLE}institution/person#Instructor"], lms.ROLE_STUDENT),
        (
            [f"{ROLE}membership#Instructor", f"{ROLE}membership/Instructor#TeachingAssistant"],
            lms.ROLE_ASSISTANT,
        ),
        ([f"{ROLE}membership#Learner", f"{ROLE}membership/Instructor#TeachingAssistant"], lms.ROLE_STUDENT),
        (["Instructor"], lms.ROLE_INSTRUCTOR),
        ([f"{ROLE}membership#Mentor", f"{ROLE}system/person#Administrator"], lms.ROLE_UNSPECIFIED),
        (["Learner", "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"], lms.ROLE_UNSPECIFIED),
        ("Instructor", lms.ROLE_UNSPECIFIED),
    ],
)
def test_only_a_role_in_the_course_counts(roles: object, expected: int) -> None:
    assert member_in({}, "7", roles, None).role == expected
