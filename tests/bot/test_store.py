"""What the bot remembers, and who may read it."""

import sqlite3
import stat
from dataclasses import is_dataclass
from pathlib import Path
from typing import get_args, get_type_hints

import pytest

from bot.core.chat_state import ChatState, Dialog, Session, Shown
from bot.core.messages import FileRef, Role
from bot.state import store as store_module
from bot.state.chat_documents import NESTED
from bot.state.history import IDS_PER_SECOND, Message
from bot.state.store import FILES_KEPT_MAX, REPLIES_KEPT_MAX, BotStore, Notified, StoreUnreadable
from protos.receipts import short_receipt

DIALOG = Dialog(
    command="submit",
    request_id="0123abcd",
    username="ada",
    expires_at=12.5,
    words={"assignment": "A1", "text": "Ünïcode 😀"},
    files=(FileRef("a.md", "text/markdown", 12, "handle"),),
    files_done=True,
    asking="text",
    confirmed=True,
    shown=Shown(refusals=2),
)
CHAT = ChatState(
    session=Session("token", "ada", Role.STUDENT),
    dialog=DIALOG,
    waiting=DIALOG,
    repeatable=(DIALOG, DIALOG),
    wrong_passwords=3,
    locked_until=99.5,
    handled=("1", "2"),
)


def test_a_chat_comes_back_as_it_was(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "console")
    store.save("ada", CHAT)
    store.close()
    assert BotStore(tmp_path / "bot.db", "console").load("ada") == CHAT


def test_a_session_keeps_both_roles(tmp_path: Path) -> None:
    session = Session("token", "root", Role.INSTRUCTOR, administers=True)
    BotStore(tmp_path / "bot.db", "console").save("root", ChatState(session=session))
    store = BotStore(tmp_path / "bot.db", "console")
    assert store.load("root").session == session
    assert list(store.sessions()) == [("root", session)]


def test_an_unknown_chat_is_empty(tmp_path: Path) -> None:
    assert BotStore(tmp_path / "bot.db", "console").load("ada") == ChatState()


def test_adapters_share_the_file_and_nothing_else(tmp_path: Path) -> None:
    console, telegram = (BotStore(tmp_path / "bot.db", name) for name in ("console", "telegram"))
    console.save("1", CHAT)
    console.save_notified("1", "ada", Notified("7"))
    assert telegram.load("1") == ChatState()
    assert telegram.notified("1", "ada") == Notified()
    assert list(telegram.sessions()) == []


def test_what_replies_begin_is_known_over_a_restart_and_of_the_last_messages_alone(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "console")
    store.keep_on_reply("grace", "1", "answer:Q0")
    for number in range(1, REPLIES_KEPT_MAX + 2):
        store.keep_on_reply("ada", str(number), f"answer:Q{number}")
    store.keep_on_reply("ada", "2", "answer:Q2 anew")
    store.close()
    store = BotStore(tmp_path / "bot.db", "console")
    assert store.on_reply("ada", "1") == ""
    assert store.on_reply("ada", "2") == "answer:Q2 anew"
    assert store.on_reply("ada", str(REPLIES_KEPT_MAX + 1)) == f"answer:Q{REPLIES_KEPT_MAX + 1}"
    assert store.on_reply("grace", "1") == "answer:Q0"
    assert BotStore(tmp_path / "bot.db", "telegram").on_reply("grace", "1") == ""


@pytest.mark.slow
def test_files_that_a_place_has_are_known_by_their_key_and_bounded(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "telegram")
    for number in range(FILES_KEPT_MAX + 1):
        store.keep_sent_file(str(number), f"file {number}")
    store.keep_sent_file("5", "file 5 anew")
    store.forget_sent_file("6")
    assert [store.sent_file(key) for key in ("0", "5", "6", "7")] == ["", "file 5 anew", "", "file 7"]
    assert BotStore(tmp_path / "bot.db", "console").sent_file("7") == ""


def test_only_the_latest_topics_and_saved_messages_of_a_chat_are_kept(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(store_module, "TOPICS_KEPT_MAX", 2)
    monkeypatch.setattr(store_module, "REPLIES_KEPT_MAX", 2)
    store = BotStore(tmp_path / "bot.db", "telegram")
    store.keep_topic("-2", "Q1", 7)
    store.keep_saved("ada", ["1"])
    for topic, thread in (("A1", 1), ("Q1", 2), ("A1", 1), ("Q2", 3)):
        store.keep_topic("-1", topic, thread)
    store.keep_saved("linus", ["1", "2", "3"])
    assert [store.topic("-1", topic) for topic in ("A1", "Q1", "Q2")] == [1, None, 3]
    assert store.topic("-2", "Q1") == 7
    assert [store.is_saved("linus", message) for message in "123"] == [False, True, True]
    assert store.is_saved("ada", "1")


def test_every_dataclass_in_a_chat_is_read_as_one() -> None:
    for kind in {ChatState, *(each for nested in NESTED.values() for each in nested.values())}:
        for name, hint in get_type_hints(kind).items():
            inner = [each for each in (hint, *get_args(hint)) if is_dataclass(each) and each is not Session]
            assert NESTED.get(kind, {}).get(name) == next(iter(inner), None), f"Add {name} to NESTED."


def test_an_erasure_keeps_the_proof_of_a_reply_and_no_text_that_only_looks_like_one(tmp_path: Path) -> None:
    history = BotStore(tmp_path / "bot.db", "web").history
    receipt = f"Receipt: {short_receipt('S1', 'a' * 64, 7, 1)}"
    spans = [{"text": f"Handed in A1\nFor: Linus\n{receipt}"}]
    proof = {"receipt": receipt, "heading": ["Handed in A1"]}
    history.put("1", Message(1, "ada", spans=spans, kind="saved", proofs=[proof]))
    history.put("1", Message(2, "ada", spans=spans, kind="saved"))
    history.forget_classmates({}, 1.0)
    assert [each.text for each in history.before("1", "ada", 9, 9)] == [f"Handed in A1\n{receipt}"]


def test_the_next_owner_of_a_user_name_keeps_no_reply_about_the_erased_one(tmp_path: Path) -> None:
    history = BotStore(tmp_path / "bot.db", "web").history
    for seconds in (1, 3):
        history.put("1", Message(seconds * IDS_PER_SECOND, "ada", classmates=["linus"]))
    history.forget_classmates({"linus": 2.0}, 9.0)
    assert [each.id for each in history.before("1", "ada", 9 * IDS_PER_SECOND, 9)] == [3 * IDS_PER_SECOND]


def test_only_chats_with_a_session_are_listed(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "console")
    store.save("ada", CHAT)
    store.save("nobody", ChatState(handled=("1",)))
    assert list(store.sessions()) == [("ada", CHAT.session)]


def test_a_cursor_belongs_to_one_person_in_one_chat(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "console")
    store.save_notified("c", "ada", Notified("7"))
    store.save_notified("c", "ada", Notified("8"))
    assert store.notified("c", "ada") == Notified("8")
    assert store.notified("c", "bo") == Notified()


def test_whoever_comes_back_to_a_chat_that_another_used_meanwhile_goes_on_where_they_were(
    tmp_path: Path,
) -> None:
    store = BotStore(tmp_path / "bot.db", "console")
    store.save_notified("c", "ada", Notified("7", frozenset({"9"})))
    store.save_notified("c", "bo", Notified("8"))
    assert store.notified("c", "ada") == Notified("7", frozenset({"9"}))
    assert store.notified("c", "bo") == Notified("8")


@pytest.mark.parametrize("existing", [False, True])
def test_only_its_owner_reads_the_file(tmp_path: Path, existing: bool) -> None:
    path = tmp_path / "state" / "bot.db"
    if existing:
        path.parent.mkdir()
        path.touch(mode=0o644)
    store = BotStore(path, "console")
    store.save("ada", CHAT)
    for file in path.parent.iterdir():
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
    store.close()


def test_a_file_of_a_later_version_is_left_alone(tmp_path: Path) -> None:
    path = tmp_path / "bot.db"
    with sqlite3.connect(path) as database:
        database.execute("PRAGMA user_version=99")
    with pytest.raises(StoreUnreadable, match="99"):
        BotStore(path, "console")


def test_a_file_that_is_no_store_is_refused(tmp_path: Path) -> None:
    (tmp_path / "bot.db").write_text("not a database, but long enough to be taken for one " * 40)
    with pytest.raises(StoreUnreadable):
        BotStore(tmp_path / "bot.db", "console")


def test_the_changes_of_a_transaction_are_stored_together_or_not_at_all(tmp_path: Path) -> None:
    store, other = (BotStore(tmp_path / "bot.db", "console") for _ in range(2))
    with pytest.raises(ValueError, match="a bug"), store.transaction():
        store.keep_on_reply("chat", "1", "quiz")
        raise ValueError("a bug")
    with store.transaction():
        store.keep_on_reply("chat", "2", "ask")
        assert other.on_reply("chat", "2") == ""
        store.save("chat", CHAT)
    assert ([other.on_reply("chat", each) for each in "12"], other.load("chat")) == (["", "ask"], CHAT)
    for each in (store, other):
        each.close()
