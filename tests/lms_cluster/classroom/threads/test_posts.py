"""Writing, reading and finding threads."""

import pytest

from lms_cluster.classroom.chats.recipients import Recipient
from lms_cluster.classroom.mail.notifications import unseen_events
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.threads.items import title_of
from lms_cluster.classroom.threads.writing import POSTS_AN_HOUR, THREAD_CHARACTERS_MAX
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from protos.rules.chat_settings import Settings
from tests import thread_writes
from tests.lms_cluster.classroom.threads.conftest import CLASS, INSTRUCTORS, QUESTION, STAFF, Forum
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, Course, token


def test_each_student_keeps_one_name_or_pseudonym_within_a_thread(forum: Forum) -> None:
    forum.start("ann")
    forum.reply("bob", "Two majorities overlap.")
    forum.reply("grace", "Right.")
    forum.reply("cem", "In one node.", named=True)
    for who in ("ann", "bob", "cem"):
        forum.reply(who, "Thanks.")
    for reader in ("alan", "cem"):
        posts = forum.read(reader).posts
        asker, helper = posts[0].author, posts[1].author
        assert [post.author for post in posts] == [asker, helper, "Grace", "Cem", asker, helper, "Cem"]
        assert len({asker, helper, "Ann", "Bob"}) == 4
    assert forum.refusal("cem", "reply_in_thread", text="Secret", named=False) == "NAME_CHOSEN"
    assert forum.read("cem", forum.start("ann")).posts[0].author != asker
    reveal = {"query_id": "Q1", "post": 1, "reason": "Abuse"}
    assert forum.course.accepted("root", reveal=reveal).item.id == "bob"


def test_a_thread_reaches_the_audience_that_its_writer_chose(forum: Forum, course: Course) -> None:
    course.add("tina", lms.ROLE_ASSISTANT)
    for audience in (CLASS, STAFF, INSTRUCTORS):
        forum.start("ann", audience=audience)
    course.question("ann", TUTOR)
    for reader, count in {"bob": 1, "tina": 2, "grace": 3, "ann": 3}.items():
        assert forum.listed(reader) == forum.listed(reader, words="quorums") == ["Q3", "Q2", "Q1"][-count:]
    for reader, id_ in (("bob", "Q2"), ("tina", "Q3"), ("grace", "Q4")):
        assert course.refusal(reader, lms.KIND_THREAD, id=id_).reason == "NO_SUCH_ITEM"
        assert forum.refusal(reader, "reply_in_thread", thread_id=id_, text="Hi") == "NO_SUCH_ITEM"
    assert [forum.read("grace", id_).posts[0].author == "Ann" for id_ in ("Q2", "Q3")] == [False, True]


def test_the_calls_for_questions_never_write_to_the_class(forum: Forum, course: Course) -> None:
    forum.start("ann")
    data = {"query_id": "Q1", "text": "Between us."}
    assert (
        course.refused("ann", reply_in_thread=thread_writes.follow_up("Q1", "Between us.")).reason
        == "CLASS_THREAD"
    )
    assert course.refused("grace", answer=data).reason == "CLASS_THREAD"
    assert course.ids("ann", lms.KIND_QUERY) == course.ids("grace", lms.KIND_QUERY) == []


def test_a_question_of_earlier_rules_is_a_thread_of_which_classmates_read_only_the_entry(
    forum: Forum, course: Course
) -> None:
    course.accepted("ann", ask={"text": QUESTION, "recipient": INSTRUCTOR}, version=12)
    course.accepted("ann", follow_up={"query_id": "Q1", "text": "I was ill."}, version=12)
    course.accepted("grace", answer={"query_id": "Q1", "text": "They overlap.", "publish": True}, version=12)
    forum.start("cem", "When is the exam?")
    forum.reply("ann", "Thanks.")
    assert forum.texts("grace") == [QUESTION, "I was ill.", "They overlap.", "Thanks."]
    assert course.one("grace", lms.KIND_QUERY, "Q1").query.follow_ups[1].text == "Thanks."
    assert forum.texts("bob") == [QUESTION, "They overlap."]
    assert (forum.listed("grace"), forum.listed("bob")) == (["Q1", "Q2"], ["Q2", "Q1"])
    assert forum.listed("bob", words="overlap") == forum.listed("bob", "ENDORSED") == ["Q1"]
    assert (forum.listed("bob", words="ill"), forum.listed("grace", words="ill")) == ([], ["Q1"])


def test_followers_are_notified_and_the_others_get_a_count(forum: Forum, course: Course) -> None:
    forum.start("ann")
    assert forum.listed("grace", "UNANSWERED") == forum.listed("bob", "UNREAD") == ["Q1"]
    forum.write("bob", "mark_thread", follow=True)
    seen = forum.read("bob").active_at
    forum.reply("grace", "They overlap.")
    forum.write("bob", "mark_thread", read=True, read_until=seen)
    people = "ann", "bob", "cem", "grace"
    assert [forum.notified(who) for who in people] == [["REPLIED"], ["REPLIED"], [], []]
    assert [forum.read(who).unread for who in people] == [1, 1, 2, 0]
    assert (forum.read("cem").me_too, forum.listed("bob", "FOLLOWED")) == (1, ["Q1"])
    forum.write("cem", "mark_thread", thread_id="", read=True)
    counts = [course.one(who, lms.KIND_FORUM, "forum").forum for who in people]
    assert [(each.unread, each.unanswered) for each in counts] == [(1, 0), (1, 0), (0, 0), (0, 0)]


@pytest.mark.parametrize(("words", "order"), [("", "21543"), ("quorum", "54321"), ("majority quo", "54321")])
def test_pages_have_each_thread_once(forum: Forum, course: Course, words: str, order: str) -> None:
    for _ in range(5):
        forum.start("ann")
    forum.moderate("PIN", thread_id="Q2")
    forum.reply("bob", "They overlap.")
    page, found = lms.GetResponse(), ""
    for _ in range(3):
        page = course.get(
            "cem", lms.KIND_THREAD, page_size=2, page_token=page.next_page_token, filter={"words": words}
        )
        found += "".join(item.id[1] for item in page.items)
    assert (found, page.next_page_token) == (order, "")


def test_a_search_takes_any_text_and_any_script(forum: Forum) -> None:
    forum.start("ann", "为什么需要多数节点 for np.dot? बहुमत क्यों")
    for words in ("多数", "np.dot", "for", "बहुमत", 'the "dot', "dot _"):
        assert forum.listed("bob", words=words) == ["Q1"], words
    for words in ('"', "*", "NEAR(", "dot quorum"):
        assert forum.listed("bob", words=words) == [], words


def test_the_threads_of_an_assignment_are_listed_beside_it(forum: Forum, course: Course) -> None:
    forum.start("ann", subject_id=course.assignment())
    forum.start("ann")
    assert forum.listed("bob", subject_id="A1") == ["Q1"]
    new = {"text": "Why?", "audience": CLASS, "subject_id": "A2"}
    assert course.refused("ann", start_thread=new).reason == "NO_SUCH_ITEM"


def test_a_file_has_a_neutral_name_and_the_audience_of_its_post(forum: Forum, course: Course) -> None:
    forum.start("ann", named=True)
    file = course.upload("bob", b"picture", "bob.png")
    forum.reply("bob", "Look.", files=[file])

    def download(who: str) -> str:
        with course.classroom.reading():
            return file_of(principal_of(token(who)), "Q1", file.sha256, course.now_ms).name

    assert download("cem") == "file-1.png"
    forum.moderate("HIDE", 1)
    with pytest.raises(LmsError):
        download("ann")
    forum.write("bob", "edit_post", post=1, text="Look.", remove_files=True)
    assert not forum.read("grace").posts[1].files


@pytest.mark.parametrize("audience", [CLASS, STAFF])
def test_only_its_author_edits_a_post(forum: Forum, audience: int) -> None:
    forum.start("ann", audience=audience)
    forum.write("ann", "edit_post", text="Why leaders?")
    forum.reply("grace", "Yes.")
    assert forum.refusal("ann", "edit_post", post=1, text="No.") == "POST_NOT_EDITABLE"
    forum.write("grace", "edit_post", post=1, text="No.")
    assert [post.text for post in forum.read("alan").posts if post.edited] == ["Why leaders?", "No."]
    assert (forum.listed("alan", words="quorum"), forum.listed("alan", words="leader")) == ([], ["Q1"])


@pytest.mark.parametrize("audience", [STAFF, INSTRUCTORS])
def test_a_student_cannot_change_what_the_staff_have_answered_in_private(forum: Forum, audience: int) -> None:
    forum.start("ann", "May I use notes?", audience)
    forum.reply("ann", "And a ruler?")
    forum.reply("grace", "Yes.")
    forum.reply("ann", "And a pen?")
    refusals = [forum.refusal("ann", "edit_post", post=post, text="May I copy?") for post in (0, 1, 3)]
    assert refusals == ["POST_NOT_EDITABLE", "POST_NOT_EDITABLE", ""]


@pytest.mark.slow
def test_rates_and_sizes_are_bounded(forum: Forum, course: Course) -> None:
    for _ in range(POSTS_AN_HOUR):
        forum.start("ann")
    assert forum.refusal("ann", "reply_in_thread", text="More") == "TOO_MANY_POSTS"
    forum.start("ann", audience=STAFF)
    course.now_ms += 3_600_000
    forum.reply("ann", "More")
    long = "x" * TEXT_CHARACTERS_MAX
    assert forum.refusal("ann", "reply_in_thread", text=long) == "INVALID_FIELD"
    for _ in range(THREAD_CHARACTERS_MAX // len(long) - 1):
        forum.reply("grace", long)
    assert forum.refusal("grace", "reply_in_thread", text=long) == "THREAD_FULL"


@pytest.mark.parametrize(
    ("who", "digest_at", "count"),
    [("bob", "", 0), ("bob", "18:00", 1), ("grace", "", 0), ("grace", "18:00", 1)],
)
def test_a_new_thread_is_mailed_only_in_a_digest(forum: Forum, who: str, digest_at: str, count: int) -> None:
    forum.start("ann")
    recipient = Recipient(settings=Settings(digest_at=digest_at))
    with forum.course.classroom.reading():
        assert len(list(unseen_events(principal_of(token(who)), recipient, 0))) == count


@pytest.mark.parametrize(
    ("question", "title"),
    [
        ("Is $\\alpha \\le 1$ in `f()`?\n```python\nf()\n```\nWhy?", "Is α ≤ 1 in f()? Why?"),
        ("Is it $5 or $10, or `$a$`?", "Is it $5 or $10, or $a$?"),
        ("```python\nf()\n```", "f()"),
    ],
)
def test_a_title_is_plain_text(question: str, title: str) -> None:
    assert title_of(question) == title


def test_a_reply_answers_a_thread_only_until_its_asker_writes_again(forum: Forum) -> None:
    forum.start("ann")
    for who in ("bob", "ann", "grace", "cem", "ann", "grace"):
        forum.reply(who, "Well.")
        assert forum.listed("alan", "UNANSWERED") == (["Q1"] if who == "ann" else [])


def test_an_endorsement_answers_only_what_was_asked_before_it(forum: Forum, course: Course) -> None:
    forum.start("ann")
    forum.reply("bob", "They overlap.")
    forum.reply("ann", "Do they?")
    forum.moderate("ENDORSE", post=1)
    assert forum.listed("alan", "UNANSWERED") == []
    course.now_ms += 1
    forum.reply("ann", "And with four nodes?")
    assert forum.listed("alan", "UNANSWERED") == ["Q1"]
    forum.moderate("CLOSE")
    assert forum.listed("alan", "UNANSWERED") == []


def test_a_student_deletes_only_their_own_posts_and_keeps_their_pseudonym(
    forum: Forum, course: Course
) -> None:
    forum.start("ann")
    other = forum.start("bob")
    forum.reply("bob", "Because.")
    assert forum.refusal("cem", "delete_posts") == "NO_SUCH_POST"
    name = forum.read("bob").own_name
    forum.write("bob", "delete_posts")
    assert forum.texts("cem") == forum.texts("cem", other) != [""]
    assert forum.read("bob").own_name == name
    forum.write("ann", "delete_posts")
    assert forum.listed("ann") == forum.listed("grace") == [other]
    assert (
        course.accepted("root", reveal={"query_id": "Q1", "reason": "A threat."}).item.user.username == "ann"
    )


@pytest.mark.parametrize("decision", ["SHOW", "HIDE"])
def test_a_reported_post_stays_as_it_is_until_the_staff_decide(forum: Forum, decision: str) -> None:
    forum.start("ann")
    forum.reply("ann", "You fools.")
    forum.write("bob", "report_post", post=1)
    for edit in ({"text": "Thanks."}, {"text": "You fools.", "remove_files": True}):
        assert forum.refusal("ann", "edit_post", post=1, **edit) == "POST_NOT_EDITABLE"
    assert [(post.may_edit, post.reports) for post in forum.read("ann").posts] == [(True, []), (False, [])]
    forum.write("ann", "edit_post", text="How?")
    assert forum.texts("grace") == ["How?", "You fools."]
    forum.moderate(decision, 1)
    assert forum.read("ann").posts[1].may_edit
    forum.write("ann", "edit_post", post=1, text="Thanks.")


def test_a_student_deletes_nothing_that_the_staff_are_dealing_with(forum: Forum) -> None:
    forum.start("ann")
    forum.write("bob", "report_post")
    assert forum.refusal("ann", "delete_posts") == "POSTS_WITH_STAFF"
    forum.moderate("HIDE")
    assert forum.refusal("ann", "delete_posts") == "POSTS_WITH_STAFF"
    forum.reply("grace", "Did you copy it?")
    forum.moderate("SHOW")
    assert forum.refusal("ann", "delete_posts") == "POSTS_WITH_STAFF"
