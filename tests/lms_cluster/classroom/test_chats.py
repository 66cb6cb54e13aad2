"""What the nodes keep for bots: the records of chats, and the lease."""

import pytest

from lms_cluster.classroom.chats.leases import STANDBY_MS, lease_state, stored_lease
from lms_cluster.classroom.chats.recipients import recipients
from lms_cluster.classroom.chats.records import chats_with_key, ended_chats
from protos import lms_pb2 as lms
from protos.command_pb2 import HoldLease
from protos.rules.chat_settings import Settings
from protos.rules.settings_messages import settings_message, settings_of
from storage.state.events import Cursor
from tests.lms_cluster.classroom.chats import KEY, save
from tests.lms_cluster.course import Course, token

pytestmark = pytest.mark.slow


def found(course: Course) -> list[lms.FoundChat]:
    with course.classroom.reading():
        return list(chats_with_key(KEY, 0).chats)


def open_session(course: Course, username: str, session: str) -> None:
    course.accepted("", create_session={"username": username, "token_sha256": token(session)})


def test_an_older_record_undoes_nothing(course: Course) -> None:
    new = {"language": "de", "changed_ms": 2}
    save(course, "ann", sealed=b"chat", settings=new, cursor="5.1", ahead=["7.1"], used_ms=9)
    save(course, "ann", settings={"weekly": True, "changed_ms": 1}, cursor="4.2", ahead=["5.1", "6.1"])
    (chat,) = found(course)
    assert (chat.user.username, chat.has_ended) == ("ann", False)
    assert chat.record == lms.ChatRecord(
        service="telegram",
        sealed=b"chat",
        settings=lms.ChatSettings(language="de", changed_ms=2),
        cursor="5.1",
        ahead=["6.1", "7.1"],
        used_ms=9,
    )


@pytest.mark.parametrize("cursor", ["999999.0", "soon", "-1.0", ""])
def test_a_cursor_that_is_not_of_this_log_is_ignored(course: Course, cursor: str) -> None:
    save(course, "ann", sealed=b"chat", cursor="5.1")
    save(course, "ann", cursor=cursor, ahead=[cursor])
    assert [(each.record.cursor, len(each.record.ahead)) for each in found(course)] == [("5.1", 0)]


def test_a_record_needs_a_session_and_stays_until_the_next_sign_in_with_its_service(course: Course) -> None:
    save(course, "nobody", sealed=b"stranger")
    save(course, "ann", sealed=b"first", cursor="3.0")
    course.accepted("ann", end_session={})
    save(course, "ann", sealed=b"too late")
    open_session(course, "ann", "in a browser")
    save(course, "in a browser", "web")
    assert [(each.record.sealed, each.has_ended) for each in found(course)] == [(b"first", True)]
    with course.classroom.reading():
        (left,) = ended_chats("ann", "telegram", 0).chats
        assert (left.record.cursor, left.record.sealed) == ("3.0", b"")
        assert not ended_chats("bob", "telegram", 0).chats
        assert not ended_chats("ann", "web", 0).chats
        assert not chats_with_key(token("another bot"), 0).chats
    open_session(course, "ann", "again")
    save(course, "again", sealed=b"second")
    assert [(each.record.sealed, each.has_ended) for each in found(course)] == [(b"second", False)]


def test_a_person_has_the_settings_that_they_changed_last_and_has_seen_what_any_chat_has_shown(
    course: Course,
) -> None:
    open_session(course, "ann", "in a browser")
    save(course, "ann", settings={"muted": ["grades"], "changed_ms": 2}, app_language="de", cursor="4.0")
    save(
        course, "in a browser", "web", settings={"weekly": True, "changed_ms": 1}, cursor="6.1", ahead=["8.1"]
    )
    with course.classroom.reading():
        (ann,) = recipients(["ann", "bob"]).values()
    assert ann.settings == Settings("de", muted=("grades",))
    assert [ann.has_seen(Cursor(index, 1)) for index in (6, 7, 8)] == [True, False, True]


def test_mail_follows_the_browsers_time_zone_unless_the_user_has_set_one(course: Course) -> None:
    for fields, zone in (
        ({"browser_zone": "Asia/Tokyo"}, "Asia/Tokyo"),
        ({"cursor": "4.0"}, "Asia/Tokyo"),
        ({"browser_zone": "America/Lima"}, "America/Lima"),
        ({"settings": {"time_zone": "Europe/Rome", "changed_ms": 1}}, "Europe/Rome"),
    ):
        save(course, "ann", **fields)
        with course.classroom.reading():
            assert recipients(["ann"])["ann"].settings.time_zone == zone


def test_invalid_settings_are_dropped() -> None:
    message = lms.ChatSettings(
        language="<script>",
        time_zone="../etc",
        muted=["", "x", "grades"],
        quiet_from="22:00",
        digest_at="24:00",
    )
    assert settings_of(message) == Settings(muted=("grades",))
    valid = Settings("de", "Europe/Berlin", ("grades", "answers"), "22:00", "07:00", True, "18:00")
    assert settings_of(settings_message(valid)) == valid


def ask(course: Course, bot: str, expired: int = 0, place: str = "") -> lms.HoldLeaseResponse:
    data = HoldLease(
        key_sha256=KEY, holder=bot.encode(), place=(place or bot).encode(), expired_challenge=expired
    )
    course.accepted("", hold_lease=data)
    with course.classroom.reading():
        lease = stored_lease(data)
    assert lease is not None
    return lease_state(lease, data, course.now_ms)


def test_the_lease_passes_only_by_a_challenge_that_the_holder_has_not_ended(course: Course) -> None:
    assert ask(course, "a") == lms.HoldLeaseResponse(is_held=True)
    first = ask(course, "b").challenge
    assert ask(course, "b") == ask(course, "c") == lms.HoldLeaseResponse(challenge=first)
    assert ask(course, "a") == lms.HoldLeaseResponse(is_held=True, has_standby=True)
    second = ask(course, "b", first).challenge
    assert second > first
    assert not ask(course, "b", first).is_held
    assert ask(course, "b", second) == lms.HoldLeaseResponse(
        is_held=True, previous_holder=b"a", has_standby=True
    )
    assert not ask(course, "c", second).is_held
    assert not ask(course, "a").is_held


def test_a_restarted_bot_takes_over_at_once_and_a_standby_is_forgotten(course: Course) -> None:
    ask(course, "a")
    ask(course, "b")
    assert ask(course, "a").has_standby
    course.now_ms += STANDBY_MS
    assert ask(course, "a again", place="a") == lms.HoldLeaseResponse(is_held=True, previous_holder=b"a")
