"""The bot converts the files of earlier releases once, when it opens them."""

import json
from contextlib import closing
from pathlib import Path

import pytest

from bot.core.chat_state import Dialog, Session, Settings
from bot.core.declarations.confirmation import PREPARED
from bot.core.messages import FileRef, Role
from bot.state.migrations import STEPS
from bot.state.store import BotStore, StoreUnreadable
from protos.receipts import short_receipt
from tests.bot.earlier_files import add_chat, file_of, loaded

NEWEST = max(STEPS)
DIALOG = {
    "command": "submit",
    "request_id": "0123abcd",
    "username": "ada",
    "expires_at": 12.5,
    "words": {"assignment": "A1"},
    "files": [],
    "asking": "",
}


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "bot.db"


def test_a_chat_of_the_first_release_is_read_whole(path: Path) -> None:
    dialog = DIALOG | {"files_done": False, "asking": "text", "refusals": 2, "confirmed": False}
    with file_of(5, path) as database:
        add_chat(database, dialogue=dialog, repeatable=[dialog], locked_until=0.0, handled=["1"])
    chat = loaded(path)
    expected = Dialog("submit", "0123abcd", "ada", 12.5, {"assignment": "A1"}, asking="text")
    expected = expected.with_shown(refusals=2)
    assert (chat.dialog, chat.repeatable, chat.handled) == (expected, (expected,), ("1",))
    assert (chat.session, chat.settings) == (Session("token", "ada", Role.STUDENT), Settings())


def test_a_draft_of_release_0_5_is_kept_and_that_release_cannot_open_the_file_again(path: Path) -> None:
    draft = DIALOG | {"words": {"assignment": "A1", "text": "Mine"}, "texts": [{"message": "7", "end": 4}]}
    draft |= {"origin": "0123abcd", "card": "8", "sent": {"7": 2.5}, "doubtful": [], "unused": []}
    with file_of(8, path) as database:
        add_chat(database, dialogue=draft, drafts=[draft])
    with closing(BotStore(path, "web")) as store:
        (kept,) = store.load("1").drafts
        assert (kept, kept.words["text"]) == (store.load("1").dialog, "Mine")
        assert (kept.shown.card, kept.timing.sent) == ("8", {"7": 2.5})
        assert store.database.execute("PRAGMA user_version").fetchone() == (NEWEST,)


def test_a_field_that_is_gone_does_not_stop_a_chat(path: Path) -> None:
    file = {"name": "a.md", "media_type": "text/plain", "size": 1, "handle": "h", "answers": [["Proof", 2]]}
    with file_of(12, path) as database:
        add_chat(database, drafts=[DIALOG | {"files": [file | {"gone": True}]}], dropped_parts=["a"])
    assert loaded(path).drafts[0].files == (FileRef("a.md", "text/plain", 1, "h", answers=(("Proof", 2),)),)


@pytest.mark.parametrize(
    ("command", "stored", "converted"),
    [
        ("submit", "timely", ""),
        ("submit", "timely\nEssay", "Essay"),
        ("submit", "\nEssay", "Essay"),
        ("approve", '[[["J1", ""]], true]', '[[["J1", ""]], true, false]'),
        ("approve", '[[["J1", ""]], false, true]', None),
        ("importgrades", '["2026-11-01", [["Lab", 10]]]', '["2026-11-01", [["Lab", 10, ""]]]'),
        ("importgrades", '["2026-11-01", [["Lab", 10, "Labs"]]]', None),
        ("importgrades", "0a1b:1,2", None),
        ("importfeedback", '["0a1b", 0, "", [], ["A1"]]', None),
        ("copyassignment", "CgVFc3NheQ==\n", None),
        ("ask", "[" * 200_000, None),
    ],
    ids=lambda value: str(value)[:40],
)
def test_the_input_of_a_card_is_converted_once(
    path: Path, command: str, stored: str, converted: str | None
) -> None:
    card = DIALOG | {"command": command, "words": {PREPARED: stored}}
    with file_of(12, path) as database:
        add_chat(database, dialogue=card, waiting=card, repeatable=[card])
    for _opening in range(2):
        found = [each.words[PREPARED] for each in loaded(path).dialogs]
        assert found == 3 * [stored if converted is None else converted]


@pytest.mark.parametrize(
    ("command", "words"), [("copyassignment", {}), ("importfeedback", {PREPARED: '["0a1b", 0, "", []]'})]
)
def test_a_card_that_has_stored_too_little_is_closed(path: Path, command: str, words: dict[str, str]) -> None:
    card = DIALOG | {"command": command, "words": words}
    question = DIALOG | {"command": command, "asking": "title"}
    with file_of(7, path) as database:
        add_chat(database, dialogue=card, waiting=question, repeatable=[card], drafts=[DIALOG])
    assert [(each.command, each.asking) for each in loaded(path).dialogs] == [
        (command, "title"),
        ("submit", ""),
    ]


def test_a_step_that_fails_changes_nothing_and_is_taken_again(path: Path) -> None:
    with file_of(12, path) as database:
        for chat in "12":
            add_chat(database, chat, dialogue=DIALOG | {"words": {PREPARED: "\nEssay"}})
        database.execute(
            "CREATE TRIGGER crash BEFORE UPDATE ON chat WHEN new.chat = '2' "
            "BEGIN SELECT RAISE(FAIL, 'no'); END"
        )
        before = list(database.iterdump())
        with pytest.raises(StoreUnreadable):
            BotStore(path, "web")
        assert list(database.iterdump()) == before
        database.execute("DROP TRIGGER crash")
    assert [each.words[PREPARED] for chat in "12" for each in loaded(path, chat).dialogs] == 2 * ["Essay"]


def test_a_quiz_page_of_release_0_6_gets_its_version(path: Path) -> None:
    question = {"call": "quiz:A1:question=1/2/3", "kind": "line"}
    old = {"kind": "QuizPage", "quiz": "A1", "attempt": 2, "questions": [question]}
    newer = old | {"version": 5, "questions": [question | {"pictures": [{"sha256": "0a"}]}]}
    text = {"kind": "Text", "spans": [{"text": "QuizPage"}]}
    with file_of(12, path) as database:
        for number, blocks in enumerate(([text, old], [text, newer], [text]), start=1):
            row = number, json.dumps({"own": False, "blocks": blocks})
            database.execute("INSERT INTO message VALUES (?, 'web', '1', 'ada', ?)", row)
    with closing(BotStore(path, "web")) as store:
        assert [each.blocks for each in store.history.before("1", "ada", 9, 9)] == [
            [text, old | {"version": 3, "questions": [question | {"pictures": []}]}],
            [text, newer],
            [text],
        ]


def test_the_replies_of_release_0_8_stay_until_an_erasure_and_the_users_own_words_after_it(
    path: Path,
) -> None:
    with file_of(11, path) as database:
        for row in ((1, '{"own": false}'), (2, '{"own": true, "reply_to": {"id": 1, "text": "Linus"}}')):
            database.execute("INSERT INTO message VALUES (?, 'web', '1', 'ada', ?)", row)
    with closing(BotStore(path, "web")) as store:
        assert [each.id for each in store.history.before("1", "ada", 9, 9)] == [1, 2]
        store.history.forget_classmates({}, 1.0)
        assert [(each.id, each.reply_to) for each in store.history.before("1", "ada", 9, 9)] == [(2, None)]


@pytest.mark.parametrize(
    ("kind", "text", "kept"),
    [
        (
            "saved",
            "Handed in A1\nFor: Linus\nTime: 9:00\nReceipt: {}",
            "Handed in A1\nTime: 9:00\nReceipt: {}",
        ),
        ("saved", "A1 ist abgegeben\nFür: Linus\nQuittung: {}", "A1 ist abgegeben\nQuittung: {}"),
        ("notification", "Linus handed in A1\nReceipt: {}", "Receipt: {}"),
    ],
)
def test_a_receipt_of_release_0_8_outlasts_an_erasure(path: Path, kind: str, text: str, kept: str) -> None:
    receipt = short_receipt("S1", "a" * 64, 7, 1)
    document = {"own": False, "kind": kind, "spans": [{"text": text.format(receipt)}]}
    with file_of(11, path) as database:
        database.execute("INSERT INTO message VALUES (1, 'web', '1', 'ada', ?)", (json.dumps(document),))
    with closing(BotStore(path, "web")) as store:
        for _erasure in range(2):
            store.history.forget_classmates({}, 1.0)
            assert [each.text for each in store.history.before("1", "ada", 9, 9)] == [kept.format(receipt)]


def test_the_buttons_of_release_0_9_still_turn_their_pages(path: Path) -> None:
    pager = [{"label": "◀ Previous", "data": "users:page=1"}, {"label": "Weiter ▶", "data": "users:page=3"}]
    step = {"label": "Next ▶", "data": "quiz:A1:question=2/1:step=show"}
    other = {"label": "Search", "data": "users:page=1:ada"}
    with file_of(12, path) as database:
        document = json.dumps({"own": False, "buttons": [pager, [step], [other]]})
        database.execute("INSERT INTO message VALUES (1, 'web', '1', 'ada', ?)", (document,))
    with closing(BotStore(path, "web")) as store:
        (message,) = store.history.before("1", "ada", 9, 9)
    assert message.buttons == [
        [button | {"turns": "page"} for button in pager],
        [step | {"turns": "step"}],
        [other],
    ]


@pytest.mark.parametrize(("first", "is_notification"), [("🔔 ", True), ("Quotes", False)])
def test_a_notification_of_release_0_9_that_waits_for_its_short_answer_stays_one(
    path: Path, first: str, is_notification: bool
) -> None:
    document = {"text": [[first, "plain"]], "buttons": [], "item": "Q1", "part": []}
    with file_of(12, path) as database:
        row = json.dumps(["7"]), json.dumps(document)
        database.execute("INSERT INTO unfinished VALUES (1, 'web', '1', 'ada', ?, ?)", row)
    with closing(BotStore(path, "web")) as store:
        ((_messages, reply),) = store.unfinished("1")
    assert (reply.text.plain, reply.is_notification) == (first, is_notification)
