"""What the nodes accept from a browser and from the provider."""

import asyncio
import secrets
import time
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
import pytest_asyncio
from joserfc import jwt
from joserfc.jwk import OctKey

from bot.client import JoinRequest, LmsClient, LmsError, NewInvitation, NewPassword, NewTeaching, NewUser
from lms_cluster.api.provider_sign_in import SIGN_INS_PER_HOUR
from lms_cluster.config import RosterField
from lms_cluster.openid.check import provider_problems
from lms_cluster.openid.claims import authentication_ms, identity_in, introduction_in
from lms_cluster.openid.id_tokens import verified_claims
from lms_cluster.openid.provider import Provider
from tests.lms_cluster.cluster import RunningCluster
from tests.logged import logged_lines
from tests.openid.scripted import (
    CLIENT_ID,
    CLIENT_SECRET,
    WEB_URL,
    Return,
    ScriptedProvider,
    new_key,
    parameters_of,
    person,
    sign_in_config,
    signed_by,
    unsigned,
)
from tests.solo.classroom import SoloClassroom, seated
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

ADA = person("ada")


@pytest_asyncio.fixture
async def classroom(provider: ScriptedProvider, tmp_path: Path):
    async with seated(sign_in=sign_in_config(tmp_path, provider.issuer)) as classroom:
        yield classroom


async def refusal(classroom: SoloClassroom, returned: Return) -> tuple[str, str]:
    """The reason, and what the node has logged. Nothing may have entered the replicated log."""
    entries = classroom.kinds.total()
    with logged_lines() as logged, pytest.raises(LmsError) as refused:
        await returned.finish(classroom.client)
    assert classroom.kinds.total() == entries
    assert not any(secret in str(logged) for secret in (CLIENT_SECRET, returned.secret, "subject of"))
    return refused.value.reason, " ".join(each.fields.get("why", "") for each in logged).strip()


async def test_an_invalid_id_token_is_refused(provider: ScriptedProvider, classroom: SoloClassroom) -> None:
    now, public = int(time.time()), OctKey.import_key(provider.key.as_dict()["x"])
    cases = [
        ({"iss": "https://other.example.org"}, None, "claim iss"),
        ({"iss": provider.issuer + "/"}, None, "claim iss"),
        ({"aud": "another client"}, None, "claim aud"),
        ({"aud": [CLIENT_ID, "another client"]}, None, "claim aud"),
        ({"azp": "another client"}, None, "claim azp"),
        ({"nonce": "of another sign-in"}, None, "claim nonce"),
        ({"sub": ""}, None, "claim sub"),
        *(({name: None}, None, f"claim {name}") for name in ("iss", "aud", "nonce", "sub", "exp", "iat")),
        ({"exp": now - 300}, None, "has expired"),
        ({"iat": now - 900}, None, "claim iat"),
        ({"iat": now + 9000}, None, "claim iat"),
        *(({"auth_time": each}, None, "claim auth_time") for each in (now + 9000, -1, "now", True)),
        ({"nbf": now + 9000}, None, "claim nbf"),
        ({}, signed_by(new_key(), provider.key.kid), "no valid signature"),
        ({}, unsigned, "not signed with a public key"),
        ({}, lambda claims: jwt.encode({"alg": "HS256"}, claims, public), "not signed with a public key"),
        *(({}, lambda claims, text=text: text, "no valid signature") for text in ("", "a.b.c", "W10.e30.")),
    ]
    for claims, sign, why in cases:
        reason, logged = await refusal(classroom, await provider.visit(classroom.client, ADA | claims, sign))
        assert (reason, why in logged) == ("PROVIDER_FAILED", True), (claims, why, logged)
    assert (await provider.sign_in(classroom.client, ADA)).status.session.user.username == "ada"


async def test_a_response_for_another_browser_or_issuer_is_refused_before_the_exchange(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    own, other = [await provider.visit(classroom.client, ADA) for _ in range(2)]
    without_issuer = {name: own.response[name] for name in ("code", "state")}
    for response, reason in [
        (other.response, "SIGN_IN_OUTDATED"),
        (own.response | {"state": ""}, "SIGN_IN_OUTDATED"),
        (own.response | {"state": "ü"}, "SIGN_IN_OUTDATED"),
        (own.response | {"iss": "https://other.example.org"}, "PROVIDER_FAILED"),
        (without_issuer, "PROVIDER_FAILED"),
        ({"state": own.response["state"], "error": "access_denied"}, "PROVIDER_DENIED"),
    ]:
        assert (await refusal(classroom, replace(own, response=response)))[0] == reason
    assert provider.requests["/token"] == 0
    stolen = replace(own, response=own.response | {"code": other.response["code"]})
    assert "invalid_grant" in (await refusal(classroom, stolen))[1]


async def test_a_retry_gets_its_session_and_a_replay_none(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    returned = await provider.visit(classroom.client, ADA)
    for _attempt in range(2):
        assert (await returned.finish(classroom.client)).status.session.token == returned.token
    assert (await refusal(classroom, replace(returned, token=secrets.token_urlsafe())))[
        0
    ] == "SIGN_IN_OUTDATED"
    await classroom.client.as_user(returned.token).logout()
    assert (await refusal(classroom, returned))[0] == "SIGN_IN_OUTDATED"
    assert provider.requests["/token"] == 1


async def test_a_token_that_two_nodes_verify_at_once_opens_one_session(
    provider: ScriptedProvider, tmp_path: Path
) -> None:
    cluster = RunningCluster(tmp_path)
    cluster.config = replace(
        cluster.config, sign_in=sign_in_config(tmp_path, provider.issuer, passwords=False)
    )
    first, *others = clients = [LmsClient({node.id: node.address}) for node in cluster.config.nodes]
    try:
        await cluster.start()
        await cluster.bootstrap()
        root = first.as_user((await cluster.login("root")).token)
        with pytest.raises(LmsError, match="only administrators have passwords"):
            await root.post(
                "with a password",
                NewUser(username="ada", display_name="Ada", role="student", password="correct horse ada"),
            )
        await root.post(
            "without one", NewUser(username="ada", display_name="Ada", role="student", password="")
        )
        returned = await provider.visit(first, ADA)
        provider.before_token = asyncio.Barrier(2).wait
        copies = (replace(returned, token=secrets.token_urlsafe()).finish(client) for client in others)
        outcomes = await asyncio.gather(*copies, return_exceptions=True)
        assert sorted(getattr(each, "reason", "") for each in outcomes) == ["", "SIGN_IN_OUTDATED"]
    finally:
        await asyncio.gather(*(client.close() for client in clients))
        await cluster.stop()


async def test_the_code_goes_only_to_the_web_chat_and_the_token_endpoint(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    provider.discovery["token_endpoint"] = f"{provider.issuer}/moved"
    secret = secrets.token_hex(32)
    url = await classroom.client.begin_provider_sign_in(secret)
    assert parameters_of(url)["redirect_uri"] == WEB_URL
    assert secret not in url
    assert "status 307" in (await refusal(classroom, Return(secret, provider.authorize(url, ADA))))[1]
    assert provider.requests["/token"] == 0


async def test_visitors_cause_one_discovery_and_a_new_key_another(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    provider.discovery["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
    old = await asyncio.gather(*(provider.visit(classroom.client, ADA) for _ in range(10)))
    assert provider.requests["/jwks"] == 1
    provider.key = new_key()
    assert (await provider.sign_in(classroom.client, ADA)).status.session
    assert provider.requests["/jwks"] == 2
    assert "no valid signature" in (await refusal(classroom, old[0]))[1]


async def test_one_account_at_the_provider_cannot_fill_the_log(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    for _ in range(SIGN_INS_PER_HOUR):
        await provider.sign_in(classroom.client, person("stranger"))
    assert (await refusal(classroom, await provider.visit(classroom.client, person("stranger"))))[
        0
    ] == "TOO_MANY_SIGN_INS"
    grace = classroom.client.as_user(await sign_in(classroom.client, "grace"))
    assert len(await grace.get_all(JoinRequest)) == 1


async def test_user_info_completes_the_claims_of_the_same_subject(
    provider: ScriptedProvider, tmp_path: Path
) -> None:
    config = sign_in_config(tmp_path, provider.issuer, claim="email", pattern="{}@example.edu")
    async with seated(sign_in=config) as classroom:
        verified = {"email": "ada@example.edu", "email_verified": True}
        for token, info, reason in [
            ({}, verified | {"sub": "2"}, "PROVIDER_FAILED"),
            ({}, {"email": "ada@example.edu"}, "EMAIL_NOT_VERIFIED"),
            ({"email": "ada@example.edu"}, verified | {"email": "own@example.edu"}, "EMAIL_NOT_VERIFIED"),
            ({"email_verified": True}, {"email": "ada@example.edu"}, "EMAIL_NOT_VERIFIED"),
        ]:
            provider.user_info = {"sub": "1", **info}
            returned = await provider.visit(classroom.client, {"sub": "1", **token})
            assert (await refusal(classroom, returned))[0] == reason
        provider.user_info = {"sub": "1", **verified}
        assert (await provider.sign_in(classroom.client, {"sub": "1"})).status.session.user.username == "ada"


async def test_without_passwords_only_administrators_have_or_use_one(
    provider: ScriptedProvider, tmp_path: Path
) -> None:
    async with seated(sign_in=sign_in_config(tmp_path, provider.issuer, passwords=False)) as classroom:
        client = classroom.client
        root = client.as_user(await sign_in(client, "root"))
        for username in ("ada", "grace"):
            with pytest.raises(LmsError, match="Wrong username or password"):
                await sign_in(client, username)
        code = (await root.post("an invitation", NewInvitation())).item.code
        request = await client.ask_to_join(code, "Barbara Liskov", invited := secrets.token_urlsafe(), "")
        await root.approve("an approval", [(request.id, "")])
        reset = await client.login_by_link((await root.reset_password("a reset!", "grace")).item.code)
        connected = (await provider.sign_in(client, ADA)).status.session
        for token in (invited, reset.token, connected.token):
            with pytest.raises(LmsError, match="only administrators have passwords"):
                await client.as_user(token).post(
                    "a password", NewPassword(old_password="", new_password="a new long password")
                )
        for token in (invited, classroom.open_session("linus")):
            assert await client.login_by_link((await client.as_user(token).own_link("a device")).item.code)
        await root.post(
            "a colleague",
            NewUser(
                username="root2", display_name="Second", role="administrator", password="a new long password"
            ),
        )
        await root.post("teaching", NewTeaching())
        await root.post(
            "a password",
            NewPassword(old_password=PEOPLE["root"].password, new_password="a new long password"),
        )
        assert await client.login("root", "a new long password")


EMAIL = {"match": RosterField.EMAIL, "claim": "email"}
GOOGLE = EMAIL | {"issuer": "https://accounts.google.com"}
UPN = {"claim": "upn", "pattern": "{}@example.edu"}
CODE = "urn:schac:personalUniqueCode:int:esi:example.edu:"
NUMBER = {"match": RosterField.STUDENT_NUMBER, "claim": "code", "pattern": CODE + "{}"}


@pytest.mark.parametrize(
    ("config", "claims", "expected"),
    [
        ({}, {"preferred_username": "Ada"}, "ada"),
        ({}, {"preferred_username": "\N{KELVIN SIGN}im"}, "\N{KELVIN SIGN}im"),
        ({}, {"preferred_username": "ada\ud800", "name": "\ud800"}, None),
        ({}, {"preferred_username": {"ada": True}}, None),
        (EMAIL, {"email": "a@example.edu", "email_verified": "true"}, "a@example.edu"),
        (EMAIL, {"email": "a@example.edu", "xms_edov": True}, "a@example.edu"),
        (EMAIL, {"email": "a@example.edu", "email_verified": "false"}, True),
        (EMAIL, {"email": "a@example.edu", "email_verified": False}, True),
        (EMAIL, {"email": "a@example.edu"}, True),
        (GOOGLE, {"email": "a@example.edu", "email_verified": True, "hd": "example.edu"}, "a@example.edu"),
        (GOOGLE, {"email": "a@gmail.com", "email_verified": True}, "a@gmail.com"),
        (GOOGLE, {"email": "a@example.edu", "email_verified": True}, True),
        (UPN, {"upn": "Ada@Example.edu"}, "ada"),
        (UPN, {"upn": "ada@example.edu.example.org"}, None),
        (UPN, {"upn": "ada"}, None),
        (NUMBER, {"code": ["urn:another:1", CODE + "4711"]}, "4711"),
        (NUMBER, {"code": [CODE + "4711", CODE + "4712"]}, None),
        (NUMBER | {"pattern": "{}"}, {"code": 4711}, "4711"),
    ],
)
def test_the_value_for_the_roster_is_read_from_the_claims(tmp_path: Path, config, claims, expected) -> None:
    """True stands for an address that is not verified."""
    config = sign_in_config(tmp_path, **{"issuer": "https://login.example.edu"} | config)
    identity = identity_in({"sub": "1", **claims}, config)
    field = identity.WhichOneof("claim")
    assert (field and getattr(identity, field)) == expected
    assert introduction_in(claims, config).isprintable()


def test_the_tokens_of_google_may_name_it_without_the_scheme(tmp_path: Path) -> None:
    key, config = new_key(), sign_in_config(tmp_path, "https://accounts.google.com")
    claims = {"iss": "accounts.google.com", "aud": CLIENT_ID, "sub": "1", "iat": 1, "exp": 9, "nonce": "n"}
    assert verified_claims(
        signed_by(key)(claims), [key], config.issuer, config.client_id, "n", 5
    ) == claims | {"auth_time": 0}


async def test_the_check_says_what_is_wrong_with_the_provider(
    provider: ScriptedProvider, tmp_path: Path
) -> None:
    config = sign_in_config(tmp_path, provider.issuer)
    assert await provider_problems(config) == []
    for changes, words in [
        ({"issuer": provider.issuer + "/"}, "issuer must be exactly the same"),
        ({"authorization_endpoint": "javascript:alert(1)"}, "authorization_endpoint is not an https address"),
        ({"authorization_endpoint": "http://login.example.edu/"}, "is not an https address"),
        ({"jwks_uri": f"{provider.issuer}/none"}, "answers with status 404"),
        ({"jwks_uri": f"{provider.issuer}/huge"}, "is too large"),
        ({"jwks_uri": f"{provider.issuer}/userinfo"}, "no public key"),
        ({"id_token_signing_alg_values_supported": ["HS256"]}, "no public key"),
        ({"code_challenge_methods_supported": ["plain"]}, "PKCE"),
        ({"token_endpoint": f"{provider.issuer}/none"}, "answers with status 404"),
    ]:
        provider.discovery = changes
        (problem,) = await provider_problems(config)
        assert words in problem
    provider.discovery = {}
    config.secret_file.write_text("an old secret")
    assert await provider_problems(config) == ["the provider refuses client_id or the client secret"]
    config.secret_file.chmod(0o644)
    assert "chmod 600" in (await provider_problems(config))[0]
    config.secret_file.unlink()
    assert await provider_problems(config, tests_secret=False) == []


async def test_a_token_with_the_claim_needs_no_user_info(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    provider.discovery = {"userinfo_endpoint": f"{provider.issuer}/gone"}
    done = await provider.sign_in(classroom.client, person("ada", name=None))
    assert done.status.session.user.username == "ada"


async def test_a_missing_claim_is_named_and_stops_nobody_who_is_connected(
    provider: ScriptedProvider, classroom: SoloClassroom
) -> None:
    provider.user_info = {"sub": ADA["sub"]}
    for nothing in (None, "", []):
        with pytest.raises(LmsError, match="the claim “preferred_username”"):
            await provider.sign_in(classroom.client, ADA | {"preferred_username": nothing})
    await provider.sign_in(classroom.client, ADA)
    assert (await provider.sign_in(classroom.client, ADA | {"preferred_username": None})).status.session


async def test_a_refused_client_secret_is_a_problem_until_a_sign_in_works(
    provider: ScriptedProvider, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    root = classroom.client.as_user(classroom.open_session("root"))

    async def is_reported() -> bool:
        return any(each.kind == "sign_in" and each.critical for each in (await root.survey()).problems)

    returned = await provider.visit(classroom.client, ADA)
    await refusal(classroom, replace(returned, response=returned.response | {"code": "invented"}))
    assert not await is_reported()
    with monkeypatch.context() as patch:
        patch.setattr("tests.openid.scripted.CLIENT_SECRET", "the next secret")
        await refusal(classroom, returned)
    assert await is_reported()
    await returned.finish(classroom.client)
    assert not await is_reported()


async def test_the_page_for_signing_out_is_the_operators_or_a_valid_one_of_the_provider(
    provider: ScriptedProvider, tmp_path: Path
) -> None:
    for announced, configured, expected in [
        (f"{provider.issuer}/end", "", f"{provider.issuer}/end?client_id={CLIENT_ID}"),
        (f"{provider.issuer}/end", f"{provider.issuer}/bye", f"{provider.issuer}/bye"),
        ("javascript:alert(1)", "", ""),
    ]:
        provider.discovery = {"end_session_endpoint": announced}
        client = Provider(sign_in_config(tmp_path, provider.issuer, sign_out_url=configured), "")
        assert await client.sign_out_url() == expected
        await client.close()


def test_google_is_not_expected_to_authenticate_anew(tmp_path: Path) -> None:
    assert authentication_ms({"auth_time": 5}, sign_in_config(tmp_path, **GOOGLE)) == 0


@pytest.mark.parametrize("is_entra", [False, True])
@pytest.mark.parametrize(("seconds_ahead", "date"), [(-90, None), (0, None), (90, None), (0, "no date")])
async def test_only_an_authentication_after_the_press_opens_an_account(
    provider: ScriptedProvider, classroom: SoloClassroom, is_entra: bool, seconds_ahead: int, date: str | None
) -> None:
    provider.is_entra, provider.seconds_ahead, provider.date = is_entra, seconds_ahead, date

    async def visit(age: int, client: LmsClient = classroom.client, name: str = "ada") -> Return:
        secret = secrets.token_hex(32)
        url = await client.begin_provider_sign_in(secret)
        return Return(secret, provider.authorize(url, person(name, auth_time=provider.now() - age)))

    for age in 30, 240, 3600:
        assert (await refusal(classroom, await visit(age)))[0] == "NOT_AUTHENTICATED_ANEW"
    assert (await (await visit(0)).finish(classroom.client)).status.session.user.username == "ada"

    linus = classroom.client.as_user(classroom.open_session("linus"))
    with pytest.raises(LmsError, match="has not asked who you are"):
        await (await visit(30, linus, "linus")).finish(linus)
    assert (await (await visit(0, linus, "linus")).finish(linus)).connected


@pytest.mark.parametrize("is_entra", [False, True])
@pytest.mark.parametrize("signs_out", [False, True])
async def test_a_session_that_another_site_left_at_the_provider_opens_no_connected_account(
    provider: ScriptedProvider, tmp_path: Path, is_entra: bool, signs_out: bool
) -> None:
    provider.is_entra = is_entra
    config = sign_in_config(tmp_path, provider.issuer)
    async with seated(lambda: datetime.fromtimestamp(provider.now(), UTC), sign_in=config) as classroom:
        client = classroom.client
        first = await provider.sign_in(client, ADA | {"auth_time": provider.now()})
        provider.seconds_ahead = 60
        if signs_out:
            await client.as_user(first.status.session.token).logout()
        provider.seconds_ahead = 70
        old = await provider.visit(client, ADA | {"auth_time": provider.now() - 40})
        assert (await refusal(classroom, old))[0] == "NOT_AUTHENTICATED_ANEW"
        assert (await provider.sign_in(client, ADA | {"auth_time": provider.now()})).status.session
