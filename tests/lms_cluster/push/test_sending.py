"""Nodes and web chats with the stand-in for a push service, which is the only service that they know."""

import logging
from dataclasses import replace
from uuid import uuid4

import pytest
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric import ec
from py_vapid import Vapid02

from bot.client import LmsClient, LmsError, NewAnnouncement
from lms_cluster.push import sender
from protos import lms_pb2 as lms
from tests.bot.web.client import Page
from tests.bot.web.serving import serving
from tests.lms_cluster.cluster import RunningCluster
from tests.push_service import WEB_HOST, decoded, decrypted, encoded, push_service, verified_contact
from tests.solo.classroom import SoloClassroom, seated
from tests.waiting import eventually

pytestmark = pytest.mark.slow


@pytest.fixture
async def service(monkeypatch):
    async with push_service(monkeypatch) as service:
        yield service


@pytest.fixture
async def classroom(service):
    async with seated(push_services=(service.origin,)) as classroom:
        yield classroom


def session_of(classroom, username):
    return classroom.client.as_user(classroom.open_session(username))


async def subscribed(service, user):
    device = service.subscribe((await user.push_state()).server_key)
    await user.set_push_subscription(str(uuid4()), device.subscription)
    return device


async def announce(classroom):
    await session_of(classroom, "grace").post(str(uuid4()), NewAnnouncement(text="No class."))


def test_the_stand_in_decrypts_the_example_of_rfc_8291_and_refuses_a_foreign_signature():
    number = int.from_bytes(decoded("q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94"))
    key = ec.derive_private_key(number, ec.SECP256R1())
    body = decoded(
        "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6Tlz"
        "AC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
    )
    assert (
        decrypted(body, key, decoded("BTBZMqHH6r4Tts7J_aSIgg"))
        == b"When I grow up, I want to be a watermelon"
    )
    origin, other_key = "https://push.example", encoded(body[21:86])
    token = Vapid02(key).sign({"aud": origin, "sub": origin})["Authorization"].partition(",")[0]
    with pytest.raises(InvalidSignature):
        verified_contact(f"{token},k={other_key}", other_key, origin)


async def test_each_device_gets_one_message_with_two_web_chats(service, classroom, tmp_path, caplog):
    caplog.set_level(logging.INFO)
    async with (
        serving(classroom.client, tmp_path / "one") as one,
        serving(classroom.client, tmp_path / "two") as two,
        Page(one.url) as phone,
        Page(two.url) as tablet,
    ):
        for page in (phone, tablet):
            await page.sign_in("ada")
        for page in (phone, tablet):
            new = service.subscribe((await page.act("push_state", {}))["result"]["serverKey"]).subscription
            keys = {"browserKey": new.browser_key, "authSecret": new.auth_secret, "serverKey": new.server_key}
            await page.act("set_push", {"endpoint": new.endpoint, "webHost": WEB_HOST, **keys})
        for place in ("announcements/N1", "announcements/N2"):
            await announce(classroom)
            assert [(await device.next_message())["place"] for device in service.devices] == [place] * 2
        await phone.say("/logout")
        await announce(classroom)
        await eventually(lambda: classroom.kinds["record_pushes"] == 3)
    assert [device.messages.qsize() for device in service.devices] == [0, 1]
    assert list(service.contacts.values()) == [f"https://{WEB_HOST}"]
    assert not any(new.endpoint in line.getMessage() for line in caplog.records)


async def test_expired_subscriptions_are_dropped_and_refused_messages_repeated(service, classroom):
    sessions = {status: session_of(classroom, "ada") for status in (201, 404, 410, 307, 403, 429, 503)}
    devices = {status: await subscribed(service, session) for status, session in sessions.items()}
    for status, device in devices.items():
        device.status = status
    await announce(classroom)
    await eventually(lambda: classroom.kinds["record_pushes"] and "push" in classroom.problems())
    dropped = {status for status, session in sessions.items() if not (await session.push_state()).endpoint}
    assert dropped == {404, 410}
    for device in devices.values():
        device.status = 201
    await eventually(lambda: sum(device.messages.qsize() for device in devices.values()) >= 5)
    await eventually(lambda: "push" not in classroom.problems())
    assert [device.messages.qsize() for device in devices.values()] == [1, 0, 0, 1, 1, 1, 1]


async def test_a_silent_service_is_reported_without_the_endpoint(service, classroom, monkeypatch):
    monkeypatch.setattr(sender, "REQUEST_SECONDS", 0.2)
    service.answers.clear()
    await subscribed(service, session_of(classroom, "ada"))
    await announce(classroom)
    await eventually(lambda: "push" in classroom.problems())
    assert f"({service.origin} does not answer" in str((await classroom.client.survey()).problems)


async def test_an_unknown_service_and_wrong_keys_are_refused(service, classroom, monkeypatch):
    ada = session_of(classroom, "ada")
    right = service.subscribe((await ada.push_state()).server_key).subscription
    async with push_service(monkeypatch) as unknown:
        for change, reason in (
            ({"endpoint": f"{unknown.origin}/send"}, "PUSH_SERVICE_UNKNOWN"),
            ({"endpoint": "no address"}, "PUSH_SUBSCRIPTION_INVALID"),
            ({"browser_key": encoded(b"\4" * 65)}, "PUSH_SUBSCRIPTION_INVALID"),
            ({"browser_key": "ü"}, "PUSH_SUBSCRIPTION_INVALID"),
            ({"auth_secret": "AAAA"}, "PUSH_SUBSCRIPTION_INVALID"),
            ({"server_key": right.browser_key}, "PUSH_SUBSCRIPTION_INVALID"),
        ):
            with pytest.raises(LmsError) as refusal:
                await ada.set_push_subscription(str(uuid4()), replace(right, **change))
            assert refusal.value.reason == reason
    assert not classroom.kinds["set_push_subscription"]


async def test_a_new_secret_of_the_cluster_ends_subscriptions(service, classroom):
    token = classroom.open_session("ada")
    device = await subscribed(service, classroom.client.as_user(token))
    async with SoloClassroom(state=classroom.state(), push_services=(service.origin,)) as changed:
        assert not (await changed.client.as_user(token).push_state()).endpoint
        await announce(changed)
        await eventually(lambda: changed.kinds["record_pushes"])
    assert device.messages.empty()


async def test_a_new_leader_repeats_an_unconfirmed_message_with_the_same_tag(service, tmp_path):
    cluster = RunningCluster(tmp_path)
    cluster.config = replace(cluster.config, push_services=(service.origin,))
    await cluster.start()
    client = LmsClient(cluster.config.addresses)
    try:
        people = await cluster.populate()
        device = await subscribed(service, client.as_user(people["ada"].token))
        service.answers.clear()
        await people["grace"].post(announcement=lms.NewAnnouncement(text="No class."))
        first = await device.next_message()
        await cluster.stop_node(await eventually(cluster.leader))
        assert await device.next_message() == first
    finally:
        await client.close()
        await cluster.stop()
