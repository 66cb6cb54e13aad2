"""The reply to a write ends with its log entry, and is marked as saved."""

from __future__ import annotations

import pytest

from bot.client import Grade, LmsClient, Receipt
from bot.replies import button, card, saved_card
from protos import lms_pb2


def test_the_log_entry_of_a_write_is_for_programs_and_not_in_the_text() -> None:
    reply = saved_card(Receipt("S1", index=123, term=4), "Handed in S1", "On time.")
    assert (reply.text.plain, reply.entry) == ("Handed in S1\nOn time.", 123)


def test_a_receipt_is_marked_as_saved_and_another_reply_is_not() -> None:
    assert saved_card(Receipt("S1", index=123, term=4), "Handed in S1").saved
    assert not card("Handed in S1").saved


def test_a_receipt_has_its_next_steps_below_it() -> None:
    reply = saved_card(Receipt("S1", index=1, term=1), "Handed in", buttons=[button("Mine", "submissions")])
    assert [[each.data for each in row] for row in reply.buttons] == [["submissions"]]


@pytest.mark.slow
async def test_a_list_of_twenty_thousand_is_read_to_its_end(monkeypatch: pytest.MonkeyPatch) -> None:
    """The grades of five hundred students for twenty assignments, twice attempted: the newest come last."""

    async def get(_client: LmsClient, request: lms_pb2.GetRequest) -> lms_pb2.GetResponse:
        first = int(request.page_token or 0)
        items = [lms_pb2.Item(id=str(id_), grade=lms_pb2.Grade()) for id_ in range(first, first + 100)]
        return lms_pb2.GetResponse(items=items, next_page_token=str(first + 100) if first < 19_900 else "")

    monkeypatch.setattr(LmsClient, "_get", get)
    assert [int(each.id) for each in await LmsClient({"n1": ""}).get_all(Grade)] == list(range(20_000))
