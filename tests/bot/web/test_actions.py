"""The route of actions and queries. The guards are tested with every one that the registry lists."""

from uuid import uuid4

import pytest
import pytest_asyncio

from bot.adapters.web.action_data import fields_of
from bot.adapters.web.responses import BODY_BYTES_MAX
from bot.client import Announcement
from bot.commands.routing import actions
from bot.core.messages import Role
from bot.tools.generate_actions import TYPES_FILE, page_types
from tests.bot.web.client import Page, Refused
from tests.bot.web.room import Room, set_assignment
from tests.bot.web.sample_actions import add_samples, example_of, extreme, is_valid, malformed
from tests.world import sign_in


@pytest_asyncio.fixture
async def grace(room: Room) -> Page:
    add_samples(room.served.adapter.registry)
    return await room.open("grace")


@pytest_asyncio.fixture
async def pages(room: Room, grace: Page) -> dict[Role, Page]:
    """The course has A1 and S1, which the examples name."""
    room.classroom.seat("tess", "Tess", "assistant", "correct horse")
    tess, ada, root = await room.open(), await room.open("ada"), await room.open("root")
    await tess.sign_in("tess", "correct horse")
    await set_assignment(grace)
    await ada.say("/submit A1 My essay.")
    await ada.press("Hand in")
    return {Role.INSTRUCTOR: grace, Role.ASSISTANT: tess, Role.STUDENT: ada, Role.ADMINISTRATOR: root}


async def status_of(page: Page, name: str, data: object, **fields: object) -> int:
    try:
        await page.act(name, data, **fields)
    except Refused as refused:
        return refused.status
    return 200


async def announced(room: Room) -> list[str]:
    client = room.classroom.client
    return [each.text for each in await client.as_user(await sign_in(client, "ada")).get_all(Announcement)]


def test_the_types_of_the_page_are_current():
    assert TYPES_FILE.read_text("utf-8") == page_types(actions().values()), "run ./cluster.sh generate"


@pytest.mark.slow
async def test_every_action_needs_its_role_a_session_and_the_own_origin(room, pages):
    visitor, stranger = await room.open(), await room.open()
    stranger.cookies.clear()
    for name, action in room.served.adapter.registry.actions.items():
        data = example_of(action.request_type)
        assert await status_of(visitor, name, data) == 403, name
        assert await status_of(stranger, name, data) == 401, name
        for role, page in pages.items():
            assert await status_of(page, name, data) == (200 if role in action.roles else 403), (name, role)
            assert await status_of(page, name, data, owner=visitor.chat["owner"]) == 409, name
            body = {"id": str(uuid4()), "owner": page.chat["owner"], "data": data}
            for header in (
                {"Origin": "https://example.org"},
                {"Origin": ""},
                {"Sec-Fetch-Site": "same-site"},
            ):
                with pytest.raises(Refused, match="403: Please open the chat at"):
                    await page.request("POST", f"api/actions/{name}", json=body, headers=header)


@pytest.mark.slow
async def test_every_action_refuses_malformed_data_and_answers_extreme_values(room, pages):
    """Many actions share a nested type, whose extreme values are sent with the first of them."""
    nested = set()
    for name, action in room.served.adapter.registry.actions.items():
        page = next(page for role, page in pages.items() if role in action.roles)
        kind, data = action.request_type, example_of(action.request_type)
        assert (
            await status_of(
                page, name, {"text": "x" * getattr(action.request_type, "BYTES_MAX", BODY_BYTES_MAX)}
            )
            == 413
        ), name
        wrongs = list(malformed(data))
        assert not [each for each in wrongs if is_valid(kind, each)], name
        for wrong in (wrongs[0], *wrongs[-3:]):
            assert await status_of(page, name, wrong) == 400, (name, ascii(wrong)[:500])
        for key, field in fields_of(kind).items():
            for odd in () if field.type in nested else extreme(data[key]):
                if is_valid(field.type, odd):
                    assert await status_of(page, name, data | {key: odd}) == 200, (
                        name,
                        key,
                        ascii(odd)[:500],
                    )
            if isinstance(data[key], dict | list):
                nested.add(field.type)


async def test_data_arrives_as_it_was_sent_and_a_refusal_names_the_wrong_field(grace):
    data = {"itemId": "A1", "words": [{"text": ' "a" b=\\\n'}], "count": 3, "points": -2, "isLate": True}
    data |= {"due": 1_800_000_000_123, "then": "stop", "weight": "primary"}
    assert await grace.act("sample_echo", data) == {"result": data}
    wrongs = [("count", True), ("count", -1), ("count", "3"), ("isLate", 1), ("then", "go"), ("words", [{}])]
    for name, wrong in (*wrongs, ("weight", None), ("item_id", "A1")):
        with pytest.raises(Refused, match=f"400: I cannot read the field data.{name}"):
            await grace.act("sample_echo", data | {name: wrong})
    for fields in ({"sentAt": 1}, {"id": "short"}, {"effects": "-1"}, {"repeatsAfterMs": "1"}):
        assert await status_of(grace, "sample_hide_names", {}, **fields) == 400
    assert await status_of(grace, "unknown", {}) == 404


async def test_a_repetition_has_one_effect_also_in_another_session_and_adds_no_message(room, grace):
    request_id, before = str(uuid4()), grace.texts
    first = await grace.act("sample_announce", {"text": "Once"}, id=request_id)
    assert first["result"]["text"] == "Once"
    for page in (grace, await room.open("grace")):
        assert await page.act("sample_announce", {"text": "Once"}, id=request_id, repeatsAfterMs=50) == first
    assert await announced(room) == ["Once"]
    assert "must not be empty" in (await grace.act("sample_announce", {"text": ""}))["refusal"]
    await grace.load()
    assert grace.texts == before


async def test_an_action_saves_the_state_of_its_chat_and_notices_the_end_of_the_session(room, grace):
    await grace.act("sample_hide_names", {})
    store = room.served.adapter.store
    (state,) = map(store.load, store.chats())
    assert state.hides_names
    await room.classroom.client.as_user(state.token).logout()
    assert await status_of(grace, "sample_announce", {"text": "Late"}) == 403
    assert await status_of(grace, "sample_hide_names", {}) == 403
    assert await announced(room) == []
