"""Corrections of announcements, instructors' answers and questions in the FAQ."""

import pytest

from lms_cluster.api.spelling import Vocabulary
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.classroom.text_versions import EDITS_MAX, changed_words
from protos.command_pb2 import RecordTutorAnswer
from protos.lms_pb2 import (
    EVENT_KIND_ANNOUNCEMENT_EDITED,
    EVENT_KIND_ANSWER_EDITED,
    EVENT_KIND_TAKEN_BACK,
    KIND_ANNOUNCEMENT,
    KIND_AUDIT,
    KIND_FAQ_ENTRY,
    KIND_QUERY,
    OUTDATED_REPLACED,
    Answer,
    Citation,
    NewAnnouncementEdit,
    NewAnswer,
    NewPostEdit,
    NewWording,
    Query,
)
from tests import thread_writes
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, Course

pytestmark = pytest.mark.slow

TEXT = "The exam is in room 204. Bring a pen."
NEW = "The exam is in room 302. Bring a pen."
QUESTION = "Which room is the exam in?"
ABOUT_BOB = "What if Bob sends nothing for the exam?"
REWORDED = "What if a partner sends nothing for the exam?"


def edit_announcement(course: Course, text: str = NEW, author: str = "alan", **more: int) -> None:
    new = NewAnnouncementEdit(announcement_id="N1", text=text, **more)
    course.accepted(author, edit_announcement=new)


def edit_answer(course: Course, text: str = NEW, post: int = 1, **more: int) -> Query:
    course.accepted("alan", edit_post=NewPostEdit(thread_id="Q1", post=post, text=text, **more))
    return course.one("alan", KIND_QUERY, "Q1").query


def answered(course: Course, text: str = TEXT, *, publish: bool = True) -> str:
    question = course.question("ann", INSTRUCTOR, QUESTION)
    course.accepted("grace", answer=NewAnswer(query_id=question, text=text, publish=publish))
    return question


def quoted(course: Course, source: str, quote: str = "The exam is in room 204.") -> str:
    """A question that the tutor answers with a quote of the source."""
    question = course.question("ann", TUTOR, "Where do we write?")
    citation = Citation(material_id=source, quote=quote, heading=QUESTION, end=len(quote))
    answer = Answer(text=quote, citations=[citation])
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=question, answer=answer))
    return question


def given_to_tutor(course: Course, question: str = QUESTION) -> list[str]:
    with course.classroom.reading():
        return [f"{passage.heading}{passage.text}" for passage in passages_for(question, course.now_ms)]


def test_an_announcement_is_corrected_in_place(course: Course) -> None:
    course.announcement(TEXT)
    course.now_ms += 60_000
    edit_announcement(course)
    for username, before in (("ann", ""), ("grace", TEXT)):
        announcement = course.one(username, KIND_ANNOUNCEMENT, "N1").announcement
        assert (announcement.text, announcement.author) == (NEW, "Grace")
        (edit,) = announcement.edits
        assert (edit.author, edit.added, edit.before) == ("Alan", ["The exam is in room 302."], before)
        assert edit.edited_at.ToMilliseconds() == course.now_ms
    (listed,) = course.get("grace", KIND_ANNOUNCEMENT).items
    assert listed.announcement.edits[0].edited_at.seconds
    assert not listed.announcement.edits[0].before
    assert given_to_tutor(course) == [NEW]
    record = course.get("root", KIND_AUDIT).items[0].audit
    assert (record.username, record.object, record.detail) == ("alan", "N1", "204. → 302.")


def test_everybody_who_got_the_announcement_gets_the_correction(course: Course) -> None:
    course.announcement(TEXT)
    edit_announcement(course)
    edit_announcement(course, NEW + " And paper.", edits=1)
    edit_announcement(course, TEXT, edits=2, silent=True)
    for username, notices in (("ann", 2), ("grace", 2), ("alan", 0)):
        found = [event for event in course.events(username) if event.kind == EVENT_KIND_ANNOUNCEMENT_EDITED]
        assert len(found) == notices
        assert all(event.item.announcement.text == TEXT for event in found)


def test_an_instructors_answer_is_corrected_in_place(course: Course) -> None:
    question = answered(course)
    assert edit_answer(course).answers[0].text == NEW
    answers = {name: course.one(name, KIND_QUERY, question).query.answers for name in ("ann", "grace")}
    answers["bob"] = [course.one("bob", KIND_FAQ_ENTRY, question).faq_entry.answer]
    for username, (answer,) in answers.items():
        assert (answer.text, answer.author, len(answer.edits)) == (NEW, "Grace", 1)
        assert answer.edits[0].before == (TEXT if username == "grace" else "")
    assert given_to_tutor(course) == [QUESTION + NEW]
    assert [each.item.id for each in course.events("ann") if each.kind == EVENT_KIND_ANSWER_EDITED] == [
        question
    ]
    assert {each.kind for each in course.events("bob")} <= {EVENT_KIND_TAKEN_BACK}


def test_corrections_of_the_tutor_can_be_corrected(course: Course) -> None:
    question = quoted(course, "M1")
    course.accepted("grace", reply_in_thread=thread_writes.correction(question, text=TEXT))
    course.into_faq(question)
    wrong = NewPostEdit(thread_id=question, post=1, text=NEW)
    assert course.refused("grace", edit_post=wrong).reason == "POST_NOT_EDITABLE"
    edit_answer(course, post=2)
    assert course.one("bob", KIND_FAQ_ENTRY, question).faq_entry.answer.text == NEW


@pytest.mark.parametrize("of_announcement", [True, False])
def test_answers_that_quote_the_earlier_text_are_outdated(course: Course, of_announcement: bool) -> None:
    source = answered(course)
    if of_announcement:
        source = course.announcement(TEXT)
    wrong, right = quoted(course, source), quoted(course, source, "Bring a pen.")
    if of_announcement:
        edit_announcement(course)
    else:
        edit_answer(course)
    marks = [course.one("ann", KIND_QUERY, each).query.answers[0].outdated for each in (wrong, right)]
    assert marks == [OUTDATED_REPLACED, 0]
    # The tutor was asked before the correction.
    late = Answer(text=TEXT, citations=[Citation(material_id=source, quote=TEXT)])
    record = RecordTutorAnswer(query_id=course.question("ann", TUTOR), answer=late)
    assert course.refused("", record_tutor_answer=record).reason == "ANSWER_OUTDATED"


def test_an_outdated_answer_is_current_again_without_its_quote(course: Course) -> None:
    course.announcement(TEXT)
    question = quoted(course, "N1")
    course.accepted("grace", answer=NewAnswer(query_id=question, text=f"Yes. {TEXT}"))
    edit_announcement(course)
    for text, outdated in ((f"Yes, yes. {TEXT}", OUTDATED_REPLACED), ("In room 302.", 0)):
        edits = len(course.one("grace", KIND_QUERY, question).query.answers[1].edits)
        assert edit_answer(course, text, post=2, edits=edits).answers[1].outdated == outdated


def test_the_faq_shows_the_question_as_an_instructor_reworded_it(course: Course) -> None:
    question = course.question("ann", INSTRUCTOR, ABOUT_BOB)
    course.accepted("grace", answer=NewAnswer(query_id=question, text=TEXT))
    new = NewWording(query_id=question, text=REWORDED, publish=True)
    assert course.accepted("grace", reword_question=new).item.query.published
    assert course.one("bob", KIND_FAQ_ENTRY, question).faq_entry.question == REWORDED
    assert course.ids("bob", KIND_FAQ_ENTRY, filter={"words": "Bob"}) == []
    assert given_to_tutor(course, REWORDED) == [REWORDED + TEXT]
    thread = course.one("grace", KIND_QUERY, question).query
    assert (thread.text, thread.wording) == (ABOUT_BOB, REWORDED)
    course.accepted("grace", answer=NewAnswer(query_id=question, text=NEW, publish=True))
    assert course.one("bob", KIND_FAQ_ENTRY, question).faq_entry.question == REWORDED


def test_a_question_can_be_reworded_after_it_was_published(course: Course) -> None:
    question = answered(course)
    quoting = quoted(course, question)
    course.accepted("grace", reword_question=NewWording(query_id=question, text="Where is the exam?"))
    assert course.one("bob", KIND_FAQ_ENTRY, question).faq_entry.question == "Where is the exam?"
    (citation,) = course.one("ann", KIND_QUERY, quoting).query.answers[0].citations
    assert citation.heading == "Where is the exam?"
    private = course.question("ann", INSTRUCTOR, ABOUT_BOB, private=True)
    new = NewWording(query_id=private, text=REWORDED)
    assert course.refused("grace", reword_question=new).reason == "QUESTION_PRIVATE"


def test_a_correction_is_refused_if_it_would_be_lost_or_change_nothing(course: Course) -> None:
    course.announcement(TEXT)
    for text, edits, reason in (
        (TEXT, 0, "TEXT_UNCHANGED"),
        (" ", 0, "INVALID_FIELD"),
        (NEW, 1, "TEXT_CHANGED"),
    ):
        new = NewAnnouncementEdit(announcement_id="N1", text=text, edits=edits)
        assert course.refused("grace", edit_announcement=new).reason == reason
    missing = NewAnnouncementEdit(announcement_id="N2", text=NEW)
    assert course.refused("grace", edit_announcement=missing).reason == "NO_SUCH_ITEM"
    for edits in range(EDITS_MAX):
        edit_announcement(course, f"{NEW} {edits}", edits=edits)
    new = NewAnnouncementEdit(announcement_id="N1", text=TEXT, edits=EDITS_MAX)
    assert course.refused("grace", edit_announcement=new).reason == "TOO_MANY_EDITS"


def test_corrected_words_are_no_longer_known_to_the_spelling_correction(course: Course) -> None:
    course.announcement("Ask Qwertzuela.")
    vocabulary = Vocabulary()
    with course.classroom.reading():
        while vocabulary.catch_up():
            pass
        assert vocabulary.doubts("Who is Qwertzuelo?")
    edit_announcement(course, "Ask an instructor.")
    with course.classroom.reading():
        while vocabulary.catch_up():
            pass
        assert not vocabulary.doubts("Who is Qwertzuelo?")


@pytest.mark.parametrize(
    ("before", "after", "change"),
    [
        ("At 10:15 on Friday.", "At 11:15 on Friday.", "10:15 → 11:15"),
        ("On Friday.", "On Friday. In room 7.", "– → In room 7."),
        ("No, no class.", "No class.", "No, no → No"),
    ],
)
def test_the_audit_log_names_the_changed_words(before: str, after: str, change: str) -> None:
    assert changed_words(before, after) == change
