"""The reply to a write ends with its log entry, and is marked as saved."""

from bot.client import Receipt
from bot.replies import button, card, saved_card


def test_the_log_entry_of_a_write_is_for_programs_and_not_in_the_text() -> None:
    reply = saved_card(Receipt("S1", index=123, term=4), "Handed in S1", "On time.")
    assert (reply.text.plain, reply.entry) == ("Handed in S1\nOn time.", 123)


def test_a_receipt_is_marked_as_saved_and_another_reply_is_not() -> None:
    assert saved_card(Receipt("S1", index=123, term=4), "Handed in S1").saved
    assert not card("Handed in S1").saved


def test_a_receipt_has_its_next_steps_below_it() -> None:
    reply = saved_card(Receipt("S1", index=1, term=1), "Handed in", buttons=[button("Mine", "submissions")])
    assert [[each.data for each in row] for row in reply.buttons] == [["submissions"]]
