"""The headers and the words of a mail."""

from datetime import UTC, datetime
from email import message_from_bytes, policy
from email.header import decode_header, make_header
from email.utils import getaddresses
from string import Formatter

import pytest

from bot.core.i18n import LANGUAGES
from lms_cluster.classroom.events import MailText
from lms_cluster.classroom.mail.notifications import Happening
from lms_cluster.mail.letters import LINES_MAX, Letters, texts
from lms_cluster.mail.message import Party, as_bytes
from protos import lms_pb2 as lms
from protos.rules.mail_addresses import is_mailable

URL = "https://class.example.org/a-long-path-of-the-course-of-distributed-systems/"
NEWS = [Happening(lms.EVENT_KIND_ANNOUNCEMENT)]
HEADERS = [
    *("From", "To", "Subject", "Date", "Message-ID", "Auto-Submitted", "List-Unsubscribe"),
    *("List-Unsubscribe-Post", "Content-Type", "Content-Transfer-Encoding", "MIME-Version"),
]


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        ("Lee, Ann (TA): x", None),
        ("Raft\r\nBcc: eve@example.org\r\n\r\nbody", "Raft Bcc: eve@example.org body"),
        ("a\u2028b\x85c\x00d\u202ee", "a b c d e"),
        ("=?utf-8?q?x=0D=0ABcc:_eve@example.org?=", None),
        ('" <eve@example.org>, "\\', None),
        ("{name} {0} Jürgen 山田 " * 12 + "x", None),
    ],
)
def test_titles_and_names_stay_text_in_headers(typed: str, shown: str | None) -> None:
    letter = Letters(typed, URL, typed, "ann", "en").notifications(NEWS, "0" * 32)
    parties = Party(typed, "class@example.org"), Party(typed, "ann@example.org")
    raw = as_bytes(letter, *parties, "key", datetime(2027, 1, 1, tzinfo=UTC))
    assert raw.isascii()
    assert b"\n" not in raw.replace(b"\r\n", b"")
    assert all(len(line) <= 78 for line in raw.splitlines() if not line.startswith(b"List-"))
    message = message_from_bytes(raw)
    assert message.keys() == HEADERS

    def decoded(value: str) -> str:
        return str(make_header(decode_header(value)))

    assert decoded(message["Subject"]) == f"{shown or typed}: a new notification"
    for header, party in zip(("From", "To"), parties, strict=True):
        ((name, address),) = getaddresses([message[header].replace("\r\n", "")])
        assert (decoded(name), address) == (shown or typed, party.address)
    assert message["List-Unsubscribe"] == f"<{URL}unsubscribe/{'0' * 32}>"
    assert message["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"
    assert f"Hello {shown or typed}," in message_from_bytes(raw, policy=policy.default).get_content()


@pytest.mark.parametrize(
    "address",
    ["", "ann", "a b@x.org", "a@x.org, b@x.org", "a@x.org>", "a@x.org\n", "ä@x.org", "=?utf-8?q?a?=@x.org"],
)
def test_only_one_plain_address_is_mailable(address: str) -> None:
    assert not is_mailable(address)
    assert is_mailable("Ann.O'Lee+raft@mail.example.org")


def test_every_language_of_the_chat_has_all_texts() -> None:
    def shape(language: str) -> object:
        own = texts()[language]
        return {key: {part[1] for part in Formatter().parse(own[key])} - {None} for key in own}

    assert all(shape(language) == shape("en") for language in LANGUAGES)
    assert set(MailText._fields) == set(LANGUAGES)


def test_equal_lines_are_counted_and_a_long_list_is_cut() -> None:
    materials = [Happening(lms.EVENT_KIND_MATERIAL_PUBLISHED, f"Week {n}") for n in range(LINES_MAX)]
    general = Happening(lms.EVENT_KIND_TOTALS_CORRECTED)
    letter = Letters("Raft", URL, "Ann", "ann", "en").notifications([*NEWS, general, *NEWS, *materials], "")
    assert letter.subject == f"Raft: {LINES_MAX + 3} new notifications"
    lines = [line for line in letter.text.splitlines() if line.startswith("- ")]
    assert lines[:3] == ["- An announcement (2 times)", "- A notification", "- New material: “Week 0”"]
    assert lines[LINES_MAX:] == ["- and more"]
