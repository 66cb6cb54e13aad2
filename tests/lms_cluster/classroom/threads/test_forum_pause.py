"""While a student's time limit runs, they neither write to the class nor read its new posts."""

import pytest

from lms_cluster.classroom.mail.notifications import with_current_items
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import SharedItems, events_after, events_for_reader
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.classroom.retractions import recheck
from protos import lms_pb2 as lms
from storage.state.events import Cursor
from tests.lms_cluster.classroom.quizzes.quizzing import quiz
from tests.lms_cluster.classroom.quizzes.timed import begin
from tests.lms_cluster.classroom.threads.conftest import QUESTION, STAFF, Forum
from tests.lms_cluster.course import MINUTE_MS, Course, token

pytestmark = pytest.mark.slow

LEAK = "heron"


def start_quiz(course: Course, *, tutor_allowed: bool = True) -> str:
    """Ann starts. Returns the cursor of her events at that moment."""
    course.now_ms += 1_000
    begin(course, limit_minutes=20, tutor_allowed=tutor_allowed)
    return f"{len(course.log) + 1}.0"


def finish(course: Course) -> None:
    course.accepted("ann", answer_quiz={"assignment_id": "A1", "attempt": 1, "choices": [0]})


def reads_leak(course: Course, who: str) -> bool:
    searches = [{}, {"words": LEAK}, {"words": QUESTION}]
    read: list[object] = [*course.events(who)]
    for kind in (lms.KIND_THREAD, lms.KIND_FAQ_ENTRY):
        read += [course.get(who, kind, filter=each) for each in searches]
    read += [course.one(who, lms.KIND_THREAD, each) for each in course.ids(who, lms.KIND_THREAD)]
    read += [course.get(who, lms.KIND_THREAD, filter={"words": QUESTION, "similar": True})]
    with course.classroom.reading():
        read += passages_for(QUESTION, course.now_ms, asker=who)
    is_found = any(
        course.ids(who, kind, filter={"words": LEAK}) for kind in (lms.KIND_THREAD, lms.KIND_SEARCH_HIT)
    )
    return is_found or LEAK in str(read)


def new_thread(forum: Forum) -> None:
    forum.start("bob", f"{QUESTION} {LEAK}")


def reply(forum: Forum) -> None:
    forum.reply("bob", LEAK)


def edit(forum: Forum) -> None:
    forum.write("cem", "edit_post", post=1, text=LEAK)


def reply_of_staff(forum: Forum) -> None:
    forum.reply("grace", LEAK)


def entry_of_class_thread(forum: Forum) -> None:
    forum.reply("bob", LEAK)
    forum.moderate("ENDORSE", 2)


def entry_of_private_question(forum: Forum) -> None:
    thread = forum.start("bob", f"{QUESTION} {LEAK}", STAFF, publishable=True)
    forum.reply("grace", LEAK, thread_id=thread, endorse=True)


@pytest.mark.parametrize(
    "write", [new_thread, reply, edit, reply_of_staff, entry_of_class_thread, entry_of_private_question]
)
@pytest.mark.parametrize("asker", ["ann", "bob"])
def test_a_new_text_waits_until_the_student_has_finished(forum: Forum, write, asker: str) -> None:
    course = forum.course
    forum.start(asker)
    forum.reply("cem", "Two majorities overlap.")
    start_quiz(course)
    write(forum)
    assert (reads_leak(course, "ann"), reads_leak(course, "cem")) == (False, True)
    finish(course)
    assert reads_leak(course, "ann")


def test_older_threads_announcements_and_the_staff_stay(forum: Forum) -> None:
    course = forum.course
    forum.start("bob")
    start_quiz(course, tutor_allowed=False)
    own = forum.start("ann", "Is question 1 a typo?", STAFF)
    forum.reply("grace", "No.", thread_id=own)
    announcement = course.announcement()
    assert forum.texts("ann") == [QUESTION]
    assert forum.texts("ann", own) == ["Is question 1 a typo?", "No."]
    assert course.ids("ann", lms.KIND_ANNOUNCEMENT) == [announcement]


def test_she_writes_nothing_to_the_class_until_her_time_is_up(forum: Forum) -> None:
    course = forum.course
    forum.start("ann")
    start_quiz(course)
    posted = course.refused("ann", start_thread={"text": LEAK, "audience": lms.THREAD_AUDIENCE_CLASS})
    refusals = [forum.refusal("ann", command, text=LEAK) for command in ("reply_in_thread", "edit_post")]
    assert {posted.reason, *refusals} == {"FORUM_PAUSED"}
    (state,) = course.get("ann", lms.KIND_FORUM).items
    assert (state.forum.mode, state.forum.paused_by) == (lms.FORUM_MODE_OFF, "A1")
    assert not (forum.read("ann").may_reply or forum.read("ann").posts[0].may_edit)
    course.now_ms += 21 * MINUTE_MS
    forum.reply("ann", LEAK)


def test_a_thread_that_waits_stays_unread(forum: Forum) -> None:
    start_quiz(forum.course)
    forum.start("bob")
    forum.write("ann", "mark_thread", thread_id="", read=True)
    finish(forum.course)
    assert forum.listed("ann", "UNREAD") == ["Q1"]


@pytest.mark.parametrize("order", [("ann", "cem"), ("cem", "ann")])
def test_streams_share_no_item_with_her(forum: Forum, order: tuple[str, str]) -> None:
    course = forum.course
    cursor = start_quiz(course)
    new_thread(forum)
    shared: SharedItems = {}
    with course.classroom.reading():
        read = {
            who: events_after(principal_of(token(who)), cursor, 9, course.now_ms, shared) for who in order
        }
    assert (LEAK in str(read["ann"]), LEAK in str(read["cem"])) == (False, True)


def test_no_mail_or_push_tells_her_of_a_reply(forum: Forum) -> None:
    course = forum.course
    forum.start("ann")
    cursor = start_quiz(course)
    reply(forum)
    with course.classroom.reading():
        ann = principal_of(token("ann"))
        events = events_for_reader(ann, Cursor.parse(cursor), 9)
        assert events
        assert list(with_current_items(events, ann, course.now_ms)) == []


def test_her_earlier_copies_of_a_thread_stay_unless_it_is_taken_back(forum: Forum) -> None:
    course = forum.course
    forum.start("bob")
    copies = [{"item_id": "Q1"}, {"cursor": course.events("ann")[0].cursor}]
    request = lms.RecheckRequest(sources=[{**each, "read_index": len(course.log)} for each in copies])

    def gone() -> list[int]:
        with course.classroom.reading():
            return list(recheck(request, principal_of(token("ann")), course.now_ms).gone)

    start_quiz(course)
    reply(forum)
    assert gone() == []
    forum.moderate("HIDE")
    assert gone() == [0, 1]


def test_typed_answers_to_a_poll_neither_come_from_her_nor_reach_her(forum: Forum) -> None:
    course = forum.course
    start_quiz(course)
    practice = quiz(lms.QuizQuestion(text="A bird?", short_text=True, texts=["owl"], points=1))
    practice.quiz.practice = True
    course.accepted("grace", create_assignment=practice)
    poll = course.accepted("grace", open_poll={"assignment_id": "A2", "question_number": 1}).item.id
    assert course.refused("ann", vote={"poll_id": poll, "text": LEAK}).reason == "FORUM_PAUSED"
    course.accepted("bob", vote={"poll_id": poll, "text": LEAK})
    course.accepted("grace", change_poll={"poll_id": poll, "close": True})
    read = {who: [course.get(who, lms.KIND_LIVE_POLL), course.events(who)] for who in ("ann", "cem")}
    assert (LEAK in str(read["ann"]), LEAK in str(read["cem"])) == (False, True)
