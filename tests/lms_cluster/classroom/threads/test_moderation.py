"""What staff do with threads, and what the tutor, the next term and an erasure make of them."""

import re
from typing import Any

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.privacy.traces import left_in_files
from tests.lms_cluster.classroom.threads.conftest import QUESTION, STAFF, Forum
from tests.lms_cluster.course import TUTOR, Course, at, token

pytestmark = pytest.mark.slow


def quoting(course: Course, heading: str, quote: str) -> dict[str, Any]:
    """Cem asks the tutor. Returns its answer, which quotes Q1."""
    cited = {"material_id": "Q1", "heading": heading, "quote": quote}
    return {"query_id": course.question("cem", TUTOR), "answer": {"text": quote, "citations": [cited]}}


def test_a_held_post_changes_nothing_for_classmates_until_it_is_approved(
    forum: Forum, course: Course
) -> None:
    forum.start("ann")
    forum.start("ann")
    course.accepted("grace", set_forum_mode={"mode": lms.FORUM_MODE_HELD})

    def seen() -> str:
        lists = course.get("ann", lms.KIND_THREAD).items, course.get("ann", lms.KIND_FORUM).items
        return str([lists, forum.read("ann"), course.events("ann"), forum.listed("ann", words="42")])

    before = seen()
    forum.reply("bob", "It is 41.")
    forum.start("bob", "Is it 42?")
    forum.write("bob", "edit_post", post=1, text="It is 42.")
    assert seen() == before
    assert forum.refusal("ann", "edit_post", text="It is 42.") == "POST_NOT_EDITABLE"
    assert (forum.listed("alan", "NEEDS_REVIEW"), forum.listed("ann", "NEEDS_REVIEW")) == (["Q3", "Q1"], [])
    approval = {"action": lms.MODERATION_SHOW, "post": 1}
    assert forum.refusal("grace", "moderate_thread", text="It is 41.", **approval) == "POST_CHANGED"
    forum.moderate("SHOW", 1, text="It is 42.")
    assert forum.listed("ann", words="42") == forum.listed("ann", "UNREAD") == ["Q1"]
    assert (forum.notified("ann"), forum.notified("bob")) == (["REPLIED"], ["MODERATED"])


def test_without_class_threads_students_still_reach_the_staff(forum: Forum, course: Course) -> None:
    forum.start("ann")
    course.accepted("grace", set_forum_mode={"mode": lms.FORUM_MODE_OFF})
    assert forum.refusal("bob", "reply_in_thread", text="Hi") == "CLASS_THREADS_OFF"
    forum.reply("bob", "Please.", thread_id=forum.start("bob", audience=STAFF))


def test_what_is_written_in_a_private_thread_stays_private_when_it_is_shown_again(forum: Forum) -> None:
    forum.start("ann")
    forum.reply("bob", "Nice.")
    forum.moderate("HIDE")
    assert forum.listed("bob") == []
    forum.reply("grace", "Remove your solution.")
    forum.reply("ann", "Done.")
    assert forum.listed("alan", "UNANSWERED") == ["Q1"]
    forum.moderate("SHOW")
    forum.reply("ann", "Sorry.", private=True)
    assert forum.texts("bob") == [QUESTION, "Nice."]
    assert forum.texts("ann")[2:] == ["Remove your solution.", "Done.", "Sorry."]
    assert forum.notified("bob") == forum.listed("bob", words="solution") == forum.quotable() == []


def test_staff_see_a_report_without_its_author(forum: Forum) -> None:
    forum.start("ann")
    for who in ("bob", "bob", "cem"):
        forum.write(who, "report_post", reason="Rude")
    assert [list(forum.read(who).posts[0].reports) for who in ("grace", "ann")] == [["Rude", "Rude"], []]
    assert forum.notified("grace") == ["REVIEW"]
    forum.moderate("SHOW")
    forum.write("bob", "report_post")
    assert forum.listed("grace", "NEEDS_REVIEW") == []


def test_a_merge_moves_the_followers_and_nothing_that_others_see(forum: Forum) -> None:
    forum.start("ann")
    duplicates = forum.start("bob", audience=STAFF), forum.start("cem")
    before = forum.read("ann")
    for id_ in duplicates:
        forum.moderate("MERGE", thread_id=id_, merge_into="Q1")
    assert forum.read("ann") == before
    assert forum.listed("grace", "UNANSWERED") == [forum.read("bob", "Q2").merged_into] == ["Q1"]
    forum.reply("grace", "They overlap.")
    assert forum.notified("bob") == forum.notified("cem") == ["MODERATED", "REPLIED"]
    assert forum.refusal("cem", "reply_in_thread", thread_id="Q3", text="Hi") == "THREAD_CLOSED"
    for target, reason in (("Q2", "NO_CLASS_THREAD"), ("Q3", "MERGED_INTO_ITSELF")):
        assert (
            forum.refusal("grace", "moderate_thread", action=lms.MODERATION_MERGE, merge_into=target)
            == reason
        )


def test_the_tutor_quotes_only_staff_and_what_they_have_endorsed(forum: Forum, course: Course) -> None:
    forum.start("ann")
    forum.reply("bob", "Two majorities overlap.")
    assert forum.quotable() == []
    forum.reply("grace", "Think of a partition.")
    assert (forum.quotable(), course.ids("cem", lms.KIND_FAQ_ENTRY)) == (["Think of a partition."], [])
    forum.moderate("ENDORSE", 1)
    entry = course.one("cem", lms.KIND_FAQ_ENTRY, "Q1").faq_entry
    assert forum.quotable() == [entry.answer.text] == ["Two majorities overlap."]
    forum.write("bob", "edit_post", post=1, text="The exam is cancelled.")
    assert forum.quotable() == ["Think of a partition."]
    forum.write("ann", "edit_post", text=f"{QUESTION} And may I copy?")
    assert forum.quotable() == []


def test_a_private_thread_leaves_the_answers_of_the_tutor(forum: Forum, course: Course) -> None:
    forum.start("ann", "Is zqxcode right?")
    forum.reply("grace", "Yes, zqxcode works.")
    given, on_its_way = (quoting(course, *forum.texts("cem")) for _ in range(2))
    course.accepted("", record_tutor_answer=given)
    course.accepted("grace", moderate_thread=thread_writes.endorsement("Q2"))
    passed_on = quoting(course, "", "zqxcode works.")
    passed_on["answer"]["citations"][0]["material_id"] = "Q2"
    course.accepted("", record_tutor_answer=passed_on)
    assert all("zqx" in str(forum.read("cem", id_)) for id_ in ("Q2", "Q4"))
    passed_on["query_id"] = course.question("cem", TUTOR)
    forum.moderate("HIDE")
    for late in (on_its_way, passed_on):
        assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"
    assert "zqx" not in str([course.get("cem", lms.KIND_QUERY), course.events("cem")])


def test_the_next_term_gets_the_endorsed_answers_without_names(forum: Forum, course: Course) -> None:
    forum.start("ann", f"{QUESTION} Ann", named=True)
    forum.reply("bob", "They overlap, Ann.", named=True)
    forum.reply("ann", "Thanks.")
    forum.moderate("ENDORSE", 1)
    forum.reply("grace", "See you on Monday.", thread_id=forum.start("bob"))
    course.accepted("grace", start_term={"name": "Next", "starts": at(course.now_ms)})
    course.add("dana", lms.ROLE_STUDENT)
    assert forum.listed("dana") == ["Q1"]
    assert forum.texts("dana")[1:] == forum.quotable() == ["They overlap, […]."]
    read = str([forum.read("dana"), course.get("dana", lms.KIND_FAQ_ENTRY), course.events("dana")])
    assert not any(name in read for name in ("Ann", "Bob"))
    forum.start("dana")
    assert forum.listed("ann") == ["Q2", "Q1"]


def test_an_entry_loses_the_names_of_the_courses_people_and_keeps_other_words(
    forum: Forum, course: Course
) -> None:
    people = {"wtaylor": "Will Taylor", "mm42": "Max Müller", "wang": "王 小明", "li": "Li Long"}
    people["function"] = "Fay Unction"
    for username, name in people.items():
        course.add(f"{username}0", lms.ROLE_STUDENT)
        course.accepted(
            "root", rename_user={"username": f"{username}0", "new_username": username, "display_name": name}
        )
    course.material("Series", "A Taylor series approximates a function. See Taylor's theorem.")
    forum.start("ann")
    named = [
        "As <Cem> and <Grace> said, use <Bob>'s.",
        "<will taylor> and <Mueller, Max> agree, as do <MÜLLER> and <Li>.",
        "thanks <max>, it works. -<bob>",
        "Ask <wtaylor>, <mm42> or <Will>.",
        "我和<王小明>同意",
        "```\n# <Max Müller>\nopen('/Users/<cem>/a', Math.Max(a, b))\n```",
        "Will a long Taylor series reach the max by Taylor's theorem? Hi, will it?",
        "Call the function, thanks @<function>",
    ]
    for number, text in enumerate(named, start=1):
        forum.reply("bob", re.sub("[<>]", "", text))
        forum.moderate("ENDORSE", number)
        assert course.one("cem", lms.KIND_FAQ_ENTRY, "Q1").faq_entry.answer.text == re.sub(
            "<.*?>", "[…]", text
        )


def test_later_classes_get_an_entry_as_staff_have_changed_it(forum: Forum, course: Course) -> None:
    forum.start("ann", "Why, Grace?")
    forum.reply("bob", "My aunt Zoe says so.")
    forum.moderate("ENDORSE", 1)
    course.accepted("", record_tutor_answer=quoting(course, "Why, […]?", "Zoe says so."))
    course.accepted("grace", reword_question={"query_id": "Q1", "text": "It is so.", "of_answer": True})
    assert "Zoe" not in str(forum.read("cem", "Q2"))
    forum.reply("ann", "Thanks.")
    course.accepted("grace", start_term={"name": "Next", "starts": at(course.now_ms)})
    course.accepted("grace", reword_question={"query_id": "Q1", "text": "Why, Grace?"})
    course.add("dana", lms.ROLE_STUDENT)
    assert forum.texts("dana") == ["Why, Grace?", "It is so."]
    assert forum.texts("grace")[1] == "My aunt Zoe says so."


def endorsed(forum: Forum) -> None:
    forum.start("ann", f"{QUESTION} zqxbyann")
    forum.reply("bob", "A quorum needs a majority. zqxbybob")
    forum.moderate("ENDORSE", 1)


def faq(course: Course) -> list[tuple[str, str]]:
    return [
        (each.faq_entry.question, each.faq_entry.answer.text)
        for each in course.get("cem", lms.KIND_FAQ_ENTRY).items
    ]


@pytest.mark.parametrize("post", [0, 1])
def test_a_hidden_entry_returns_as_staff_have_changed_it(forum: Forum, course: Course, post: int) -> None:
    endorsed(forum)
    course.accepted("grace", reword_question={"query_id": "Q1", "text": "They overlap.", "of_answer": True})
    before = faq(course)
    for action, number in (("HIDE", post), ("HIDE", 1 - post), ("SHOW", post)):
        forum.moderate(action, number)
        assert faq(course) == forum.quotable() == forum.listed("cem", words="overlap") == []
        assert forum.read("grace").posts[1].endorsed
    forum.moderate("SHOW", 1 - post)
    assert (faq(course), forum.quotable()) == (before, ["They overlap."])


@pytest.mark.parametrize("step", ["edit", "unendorse", "erase", "endorse another"])
def test_a_hidden_endorsement_ends_like_any_other(forum: Forum, course: Course, step: str) -> None:
    endorsed(forum)
    forum.moderate("HIDE", 1)
    match step:
        case "edit":
            forum.write("bob", "edit_post", post=1, text="The exam is cancelled.")
        case "unendorse":
            forum.moderate("UNENDORSE")
        case "endorse another":
            forum.reply("grace", "Right.", endorse=True)
        case "erase":
            erase(course, "bob")
            assert "bob" not in " ".join(left_in_files(course))
            return
    forum.moderate("SHOW", 1)
    assert [answer for _, answer in faq(course)] == (["Right."] if step == "endorse another" else [])


@pytest.mark.parametrize("is_private", [False, True])
def test_an_entry_loses_only_the_words_of_who_is_erased(
    forum: Forum, course: Course, is_private: bool
) -> None:
    endorsed(forum)
    answer = forum.texts("cem")[1]
    if is_private:
        forum.moderate("HIDE")
    erase(course, "ann")
    assert "ann" not in " ".join(left_in_files(course))
    forum.moderate("SHOW")
    assert (faq(course), forum.quotable()) == ([(answer, answer)], [answer])
    course.accepted("grace", reword_question={"query_id": "Q1", "text": "Why?"})
    assert faq(course) == [("Why?", answer)]
    erase(course, "bob")
    assert "bob" not in " ".join(left_in_files(course))


def test_an_entry_without_a_question_keeps_no_words_that_staff_remove(forum: Forum, course: Course) -> None:
    endorsed(forum)
    forum.write("ann", "delete_posts")
    course.accepted("grace", reword_question={"query_id": "Q1", "text": "They overlap.", "of_answer": True})
    course.accepted("grace", start_term={"name": "Next", "starts": at(course.now_ms)})
    assert faq(course) == [("They overlap.", "They overlap.")]


def test_an_erased_reply_leaves_its_thread_as_it_was_before(forum: Forum, course: Course) -> None:
    forum.start("ann")
    before = [forum.read(who) for who in ("cem", "grace")]
    forum.reply("bob", "Because.")
    forum.write("ann", "report_post", post=1)
    erase(course, "bob")
    assert [forum.read(who) for who in ("cem", "grace")] == before


@pytest.mark.parametrize(("person", "post"), [("ann", 0), ("bob", 1)])
def test_an_erasure_leaves_the_posts_of_the_others(
    forum: Forum, course: Course, person: str, post: int
) -> None:
    texts = ["Why zqxbyann?", "Because of zqxbybob.", "Right.", "Quite."]
    forum.start("ann", texts[0], files=[course.upload("ann", b"zqxbyann")])
    forum.reply("bob", texts[1], files=[course.upload("bob", b"zqxbybob")])
    forum.reply("grace", texts[2])
    forum.reply("grace", texts[3])
    forum.moderate("ENDORSE", 1)
    course.accepted("", record_tutor_answer=quoting(course, *texts[:2]))
    lonely = forum.start(person)
    erase(course, person)
    assert (
        forum.texts("cem") == forum.texts("grace") == [*([texts[0]] if post else ["", texts[1]]), *texts[2:]]
    )
    assert [each.number for each in forum.read("cem").posts if each.files] == [1 - post]
    assert forum.read("cem").title == texts[1 - post]
    assert lonely not in forum.listed("grace")
    left = " ".join(left_in_files(course))
    assert [name for name in ("ann", "bob") if name not in left] == [person]
    forum.reply("cem", "One more.", files=[course.upload("cem", b"more")])


def test_an_export_has_a_students_own_replies_and_no_classmate(forum: Forum, course: Course) -> None:
    forum.start("ann")
    forum.reply("bob", "Two majorities overlap.", files=[course.upload("bob", b"picture")])
    with course.classroom.reading():
        anns, bobs = (own_data(principal_of(token(who)), course.now_ms).lower() for who in ("ann", "bob"))
    for part in (b"overlap", b"file-1", b"bob"):
        assert (part in anns, part in bobs) == (False, True)
    assert b'"ann"' not in bobs


def test_an_endorsed_thread_stays_answered_in_private_until_its_asker_writes(forum: Forum) -> None:
    forum.start("ann")
    forum.reply("bob", "Any two overlap.")
    forum.moderate("ENDORSE", 1)
    forum.reply("ann", "Thanks.")
    forum.moderate("HIDE")
    assert forum.read("ann").posts[1].endorsed
    assert forum.listed("grace", "UNANSWERED") == []
    forum.moderate("HIDE", 1)
    assert forum.listed("grace", "UNANSWERED") == ["Q1"]
    forum.moderate("SHOW", 1)
    assert forum.listed("grace", "UNANSWERED") == []
    forum.reply("ann", "Why is this private?")
    assert forum.listed("grace", "UNANSWERED") == ["Q1"]
