"""Private threads that staff begin."""

import pytest

from protos import lms_pb2 as lms

pytestmark = pytest.mark.slow

TEXT = "Please come to my office."


def message(*usernames: str, text: str = TEXT) -> lms.NewStaffMessage:
    return lms.NewStaffMessage(usernames=usernames, text=text)


@pytest.fixture(autouse=True)
def assistant(forum) -> None:
    forum.course.add("tom", lms.ROLE_ASSISTANT)
    forum.course.accepted("grace", set_sections={"usernames": ["tom", "ann", "bob"], "sections": ["Lab"]})


@pytest.mark.parametrize("author", ["grace", "tom"])
def test_a_thread_reaches_the_lists_of_staff_only_with_a_reply(forum, author) -> None:
    course, earlier = forum.course, forum.notified(author)
    assert course.accepted(author, message_students=message("ann", "bob", "ann")).added == 2
    views = ("UNSPECIFIED", "UNANSWERED", "UNREAD", "WITH_TUTOR")
    assert [forum.listed(author, view) for view in views] == [[]] * 4
    assert forum.listed(author, words="office") == course.ids(author, lms.KIND_QUERY) == []
    assert forum.notified(author) == earlier
    assert sorted(forum.listed(author, "SENT")) == ["Q1", "Q2"]
    (thread_id,) = forum.listed("ann", "UNREAD")
    assert forum.listed(author, "SENT", words="ann") == [thread_id]
    assert forum.notified("ann").count("RECEIVED") == 1

    assert forum.read("ann", thread_id).own_name == forum.read(author, thread_id).query.pseudonym
    assert (
        forum.refusal("ann", "reply_in_thread", thread_id=thread_id, text="Hi", named=False) == "NAME_CHOSEN"
    )
    forum.reply("ann", "Tomorrow?", thread_id=thread_id)
    assert [forum.listed(author, view) for view in views] == [[thread_id]] * 4
    assert len(forum.notified(author)) == len(earlier) + 1
    assert not any(post.anonymous for post in forum.read(author, thread_id).posts)
    assert forum.listed(author, words=TEXT, similar=True) == []
    assert forum.refusal(author, "reply_in_thread", thread_id=thread_id, text="Yes.", endorse=True)
    assert forum.refusal("ann", "edit_post", thread_id=thread_id, text="You get an A.") == "POST_NOT_EDITABLE"


def test_nothing_tells_a_student_or_an_assistant_who_else_has_got_it(forum) -> None:
    course = forum.course
    for _ in range(12):
        course.accepted("grace", message_students=message("ann", "bob"))
    own = forum.listed("ann")
    assert {int(thread_id[1:]) % 2 for thread_id in own} == {0, 1}, "the ids follow the alphabet"
    assert "bob" not in str([course.events("ann"), forum.read("ann", own[0])]).lower()
    for outsider in ("bob", "cem", "tom"):
        assert set(own).isdisjoint(forum.listed(outsider, "SENT"))
        assert course.refusal(outsider, lms.KIND_THREAD, id=own[0]).reason == "NO_SUCH_ITEM"


def test_assistants_need_permissions_and_a_refusal_stores_nothing(forum) -> None:
    course = forum.course
    assert course.refused("tom", message_students=message("ann", "cem")).reason == "NOT_OWN_SECTIONS"
    assert course.refused("tom", grant_extensions={"usernames": ["ann"]}).reason == "NOT_ALLOWED"
    assert course.refused("ann", message_students=message("bob")).reason == "WRONG_ROLE"
    for invalid in (message(), message("ann", "tom"), message("ann", "nobody"), message("ann", text=" ")):
        assert course.refused("grace", message_students=invalid).reason == "INVALID_FIELD"
    assert forum.listed("ann") == []
    course.accepted("grace", change_staff={"username": "tom", "allow": [lms.PERMISSION_ANNOUNCEMENTS]})
    assert course.accepted("tom", message_students=message("cem")).item.id == "Q1"


@pytest.mark.parametrize("author", ["grace", "tom"])
def test_no_call_brings_the_thread_into_the_faq(forum, author) -> None:
    course, wording = forum.course, "Why does a quorum need a majority?"
    course.accepted(author, message_students=message("ann"))
    forum.reply("ann", "I was ill.")
    forum.reply(author, "Get well.")
    reply = {"thread_id": "Q1", "text": "Get well.", "endorse": True}
    answer = {"query_id": "Q1", "text": "Get well.", "publish": True}
    for staff in (author, "alan"):
        for write in (
            {"reply_in_thread": reply},
            {"reply_in_thread": {**reply, "corrects_tutor": True}},
            {"moderate_thread": {"thread_id": "Q1", "action": "MODERATION_PUBLISH"}},
            {"moderate_thread": {"thread_id": "Q1", "action": "MODERATION_ENDORSE", "post": 2}},
            {"reword_question": {"query_id": "Q1", "text": wording, "publish": True}},
            {"answer": answer},
            {"reply_in_thread": {**reply, "gap": {"wording": wording}}},
            {"answer": {**answer, "wording": wording}},
        ):
            assert course.outcome(staff, **write).HasField("refused"), write
    assert course.ids("bob", lms.KIND_FAQ_ENTRY) == forum.listed("bob") == forum.quotable() == []
    for kind in (lms.KIND_THREAD, lms.KIND_QUERY, lms.KIND_FAQ_ENTRY):
        assert course.refusal("bob", kind, id="Q1").reason == "NO_SUCH_ITEM"
