"""A list is read to its end, or the read fails."""

import pytest

from bot.client import Announcement, Grade, ListSlice, LmsClient, LmsError, NewAnnouncement
from lms_cluster.classroom import queries
from protos import lms_pb2
from tests.bot.commands.assignments.assigning import Chats
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow


def client_with_pages(monkeypatch: pytest.MonkeyPatch, next_tokens: dict[str, str]) -> LmsClient:
    """Returns a client whose node sends one grade on each page."""

    async def get(_client: LmsClient, request: lms_pb2.GetRequest) -> lms_pb2.GetResponse:
        item = lms_pb2.Item(id=request.page_token or "0", grade=lms_pb2.Grade())
        return lms_pb2.GetResponse(items=[item], next_page_token=next_tokens.get(request.page_token, ""))

    monkeypatch.setattr(LmsClient, "_get", get)
    return LmsClient({"n1": ""})


async def announce(chat: Chat, count: int) -> None:
    for number in range(count):
        await chat.lms.post(f"announcement-{number}", NewAnnouncement(text=f"Notice {number}"))


async def test_a_list_of_thousands_of_pages_is_read_to_its_end(monkeypatch: pytest.MonkeyPatch) -> None:
    client = client_with_pages(monkeypatch, {str(page or ""): str(page + 1) for page in range(2_500)})
    assert [int(each.id) for each in await client.get_all(Grade)] == list(range(2_501))


async def test_a_list_that_leads_back_to_an_earlier_page_fails(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(LmsError):
        await client_with_pages(monkeypatch, {"": "1", "1": "2", "2": "1"}).get_all(Grade)


async def test_a_part_that_is_too_large_for_one_response_is_complete(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace = await chat("grace")
    await announce(grace, 6)
    monkeypatch.setattr(queries, "PAGE_BYTES_MAX", 1)
    for part, expected in (
        (ListSlice(1, 3), ["N2", "N3", "N4"]),
        (ListSlice(4, 5, newest_first=True), ["N2", "N1"]),
        (ListSlice(9, 3), []),
    ):
        found = await grace.lms.get_part(Announcement, part)
        assert ([each.id for each in found.items], found.total) == (expected, 6)


async def test_the_news_count_every_announcement(chat: Chats) -> None:
    await announce(await chat("grace"), 60)
    assert "57 more" in (await (await chat("ada")).run("news")).text.plain
