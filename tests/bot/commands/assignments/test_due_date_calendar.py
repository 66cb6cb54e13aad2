"""Due dates for other calendars."""

import re
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qs, urlsplit

from bot.client import Assignment, AssignmentRules, Placement
from bot.replies.due_date_calendar import calendar_file, google_link, outlook_link

DUE = datetime(2026, 12, 31, 17, 0, tzinfo=UTC)
HOSTILE = Assignment(
    id="A1",
    title="Clocks; a, b\\\r\nEND:VEVENT\u2028&text=x " + "\u00fc" * 60,
    instructions="",
    points=20,
    everybodys_due=DUE,
    submissions=0,
    rules=AssignmentRules(),
    extended_due=None,
    created_at=datetime(2026, 12, 1, tzinfo=UTC),
    placement=Placement(),
)


def test_a_calendar_file_has_each_due_date_once_and_titles_stay_text() -> None:
    other = replace(HOSTILE, id="A2", title="Logs", extended_due=datetime(2027, 1, 2, 8, 30, tzinfo=UTC))
    lines = calendar_file([HOSTILE, other], DUE).content.decode().split("\r\n")
    assert all(len(line.encode()) <= 75 for line in lines)
    assert lines.count("BEGIN:VEVENT") == lines.count("END:VEVENT") == 2
    whole = "\n".join(lines).replace("\n ", "")
    assert "SUMMARY:Due: Clocks\\; a\\, b\\\\ END:VEVENT" in whole
    assert "DTEND:20261231T170000Z" in whole
    assert "SUMMARY:Due: Logs\nDTSTART:20270102T080000Z\nDTEND:20270102T083000Z" in whole
    assert "UID:A1-20261201T000000Z@homeroom" in whole


def test_a_later_file_moves_the_event_also_after_an_extension() -> None:
    def field(assignment: Assignment, now: datetime, name: str) -> str:
        return str(re.findall(rf"\n{name}:(.*)\r", calendar_file([assignment], now).content.decode())[0])

    for first in (HOSTILE, replace(HOSTILE, created_at=None)):
        moved, later = replace(first, extended_due=DUE + timedelta(days=1)), DUE + timedelta(seconds=1)
        assert field(first, DUE, "UID") == field(moved, later, "UID")
        assert 0 <= int(field(first, DUE, "SEQUENCE")) < int(field(moved, later, "SEQUENCE")) < 2**31


def test_titles_stay_one_value_of_a_link() -> None:
    google, outlook = (parse_qs(urlsplit(link(HOSTILE)).query) for link in (google_link, outlook_link))
    assert google["text"] == outlook["subject"]
    assert google["text"][0].startswith("Due: Clocks; a, b\\ END:VEVENT")
    assert google["dates"] == ["20261231T163000Z/20261231T170000Z"]
    assert outlook["enddt"] == ["2026-12-31T17:00:00Z"]
