"""What a notice says of each kind of event, and what a reply to it begins."""

from dataclasses import replace
from datetime import datetime, timedelta

import pytest

from bot.client import (
    Announcement,
    Assignment,
    AssignmentChange,
    AssignmentContent,
    CorrectedTotal,
    CorrectedTotals,
    EssayAttempt,
    Event,
    Grade,
    Material,
    Placement,
    Recipient,
    Regrade,
    RegradeMessage,
    Submission,
    TextEdit,
    User,
)
from bot.client.coursework import NO_RULES
from bot.client.values.questions import FollowUp, QueryState
from bot.core.messages import Opens
from bot.core.previews.score_changes import ScoreChange, ScoreChanges
from bot.core.references import resolved, with_titles
from bot.notifications.event_messages import notification
from bot.notifications.group_notices import group_notice
from protos import lms_pb2
from tests.bot.events import ANSWER, ASSIGNMENT, CALENDAR, NOW, OF_TUTOR, QUESTION, question_with
from tests.bot.place import as_shown

CONTENT = AssignmentContent("", "", 0, NOW, NO_RULES)
LATER = replace(CONTENT, due=NOW + timedelta(days=7))
RENAMED = AssignmentChange(
    changed_at=NOW - timedelta(days=1),
    author="Grace",
    fields=("title",),
    before=CONTENT,
    after=replace(CONTENT, title="X"),
)
MOVED = AssignmentChange(
    changed_at=NOW, author="Grace", fields=("due", "instructions"), before=CONTENT, after=LATER
)
ANSWER_LATER = replace(ANSWER, text="And then.")


@pytest.mark.parametrize(
    ("kind", "item", "shown"),
    [
        (
            lms_pb2.EVENT_KIND_ATTEMPT_ALLOWED,
            ASSIGNMENT,
            "🔔 You can hand in “Elections” again Due: in 7 days (Sun 8 Nov 2026 00:00 UTC) [Hand in]",
        ),
        (
            lms_pb2.EVENT_KIND_ATTEMPT_ALLOWED,
            replace(ASSIGNMENT, questions=2),
            "🔔 You can take quiz “Elections” again "
            "Closes: in 7 days (Sun 8 Nov 2026 00:00 UTC) Points: 20 [Start]",
        ),
        (
            lms_pb2.EVENT_KIND_MATERIAL_PUBLISHED,
            Material(
                id="M1",
                title="Raft",
                topic="consensus",
                file=None,
                text="",
                published_at=NOW,
                placement=Placement(),
            ),
            "🔔 New material “Raft” [Open Raft]",
        ),
        (
            lms_pb2.EVENT_KIND_MATERIAL_WITHDRAWN,
            Material(
                id="M1",
                title="Raft",
                topic="",
                file=None,
                text="",
                published_at=NOW,
                withdrawn=True,
                placement=Placement(),
            ),
            "🔔 “Raft” was withdrawn",
        ),
        (
            lms_pb2.EVENT_KIND_MATERIAL_UPDATED,
            Material(
                id="M1",
                title="Raft",
                topic="consensus",
                file=None,
                text="",
                published_at=NOW,
                placement=Placement(),
            ),
            "🔔 “Raft” was updated [Open Raft]",
        ),
        (
            lms_pb2.EVENT_KIND_ASSIGNMENT_PUBLISHED,
            ASSIGNMENT,
            "🔔 New assignment “Elections” Due: in 7 days (Sun 8 Nov 2026 00:00 UTC) Points: 20 "
            "[Open Elections]",
        ),
        (
            lms_pb2.EVENT_KIND_ASSIGNMENT_OPENED,
            ASSIGNMENT,
            "🔔 Assignment “Elections” is open Due: in 7 days (Sun 8 Nov 2026 00:00 UTC) Points: 20 "
            "[Open Elections]",
        ),
        (
            lms_pb2.EVENT_KIND_ASSIGNMENT_CHANGED,
            replace(ASSIGNMENT, changes=(RENAMED, MOVED), extended_due=NOW + timedelta(days=20)),
            "🔔 “Elections” has changed Due: Sun 8 Nov 2026 00:00 UTC, instead of Sun 1 Nov 2026 00:00 UTC "
            "Instructions: changed Your own due date stays the same: Sat 21 Nov 2026 00:00 UTC "
            "[Open Elections]",
        ),
        (
            lms_pb2.EVENT_KIND_ASSIGNMENT_WITHDRAWN,
            replace(ASSIGNMENT, withdrawn=True),
            "🔔 “Elections” was withdrawn It no longer accepts submissions. You can still see your work and "
            "your grade, but they do not count toward your total. [Assignments]",
        ),
        (
            lms_pb2.EVENT_KIND_TOTALS_CORRECTED,
            CorrectedTotals(
                past_term=0,
                term_name="",
                count=1,
                totals=(CorrectedTotal(student_name="Ada", before=6_375, after=7_600),),
            ),
            "🔔 The course total of 1 student is higher now Earlier releases dropped the grades with the "
            "lowest percentage. Now the grades are dropped without which the total is highest. The students "
            "are not notified. • Ada · 63.75% → 76% [Gradebook]",
        ),
        (
            lms_pb2.EVENT_KIND_GRADES_OUTDATED,
            ScoreChanges((ScoreChange("Ada", "A1", "Elections", True, 1_600, 2_000, 1_800, 2_000),), 1, 0),
            "🔔 1 score differs from the rules Earlier releases treated late and missing work differently. "
            "Nothing was changed. By the rules: Ada, Elections: 16 / 20 → 18 / 20 [Correct all]",
        ),
        (
            lms_pb2.EVENT_KIND_GRADE_RECALCULATED,
            Grade(
                id="S1",
                assignment_id="A1",
                assignment_title="Elections",
                student="ada",
                student_name="Ada",
                points=18,
                points_max=20,
                feedback="Good.",
                version=2,
                released=True,
                grader="grace",
                graded_at=NOW,
                deducted_hundredths=150,
            ),
            "🔔 Your score for Elections is now 16.5 of 20 "
            "It was recalculated because a date or a rule has changed. [Grades]",
        ),
        (
            lms_pb2.EVENT_KIND_GRADE_RELEASED,
            Grade(
                id="S1",
                assignment_id="A1",
                assignment_title="Elections",
                student="ada",
                student_name="Ada",
                points=18,
                points_max=20,
                feedback="Good.",
                version=1,
                released=True,
                grader="grace",
                graded_at=NOW,
            ),
            "🔔 Elections was graded: 18 of 20 Good. [Grades]",
        ),
        (
            lms_pb2.EVENT_KIND_GRADE_RELEASED,
            Grade(
                id="S1",
                assignment_id="A1",
                assignment_title="Raft",
                student="ada",
                student_name="Ada",
                points=0,
                points_max=2,
                feedback="",
                version=1,
                released=True,
                grader="grace",
                graded_at=NOW,
                outdone=True,
            ),
            "🔔 Raft was graded: 0 of 2. This attempt does not count, because your best one does. [Grades]",
        ),
        (lms_pb2.EVENT_KIND_QUERY_ASKED, QUESTION, "🔔 Blue Heron asks a question Why? [Answer “Why?”]"),
        (
            lms_pb2.EVENT_KIND_QUERY_ANSWERED,
            question_with(
                recipient=Recipient.TUTOR,
                answers=(replace(OF_TUTOR, abstained=True),),
            ),
            "🔔 The tutor has no answer to “Why?” From the tutor, a program: "
            "I found nothing about this in the materials. You can ask an instructor. Nobody sees "
            "who asked. [Ask the instructor]",
        ),
        (
            lms_pb2.EVENT_KIND_QUERY_ANSWERED,
            question_with(recipient=Recipient.TUTOR, answers=(OF_TUTOR,)),
            "🔔 Your question “Why?” was answered From the tutor, a program: "
            "Of old. [Helpful] [Wrong] [Ask the instructor]",
        ),
        (
            lms_pb2.EVENT_KIND_TUTOR_OFF,
            QUESTION,
            "🔔 The tutor was turned off before it answered “Why?” Your question is saved, in case the "
            "tutor is turned on again. You can also ask an instructor. [Ask the instructor]",
        ),
        (
            lms_pb2.EVENT_KIND_QUERY_ANSWERED,
            question_with(state=QueryState.ANSWERED, answers=(ANSWER,)),
            "🔔 Your question “Why?” was answered Because. [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP,
            question_with(follow_ups=(FollowUp(text="And why not?", after_answers=0, asked_at=NOW),)),
            "🔔 Blue Heron has a follow-up to “Why?” And why not? [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP,
            question_with(follow_ups=(FollowUp(text="", after_answers=0, asked_at=NOW),)),
            "🔔 Blue Heron asks for an instructor Why? [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_ANSWER_DOUBTED,
            QUESTION,
            "🔔 A student rated the tutor's answer to “Why?” as wrong Why? [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_ANSWER_REVIEWED,
            question_with(answers=(OF_TUTOR, replace(ANSWER, correction=True), ANSWER_LATER)),
            "🔔 Your question “Why?” was reviewed by an instructor Because. [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_ANSWER_REVIEWED,
            question_with(answers=(OF_TUTOR, ANSWER_LATER)),
            "🔔 Your question “Why?” was reviewed by an instructor Of old. [Open “Why?”]",
        ),
        (
            lms_pb2.EVENT_KIND_ANNOUNCEMENT,
            Announcement(id="N1", text="No lecture.", author="grace", announced_at=NOW),
            "🔔 Announcement by grace No lecture.",
        ),
        (
            lms_pb2.EVENT_KIND_ANNOUNCEMENT_EDITED,
            Announcement(
                id="N1",
                text="No lecture. Ask Ann.",
                author="grace",
                announced_at=NOW,
                edits=(TextEdit(edited_at=NOW, author="alan", added=("Ask Ann.",)),),
            ),
            "🔔 “No lecture. Ask Ann.” by grace was corrected Ask Ann. [Open “No lecture. Ask Ann.”]",
        ),
        (
            lms_pb2.EVENT_KIND_ANNOUNCEMENT_EDITED,
            Announcement(
                id="N1",
                text="No lecture.",
                author="grace",
                announced_at=NOW,
                edits=(TextEdit(edited_at=NOW, author="alan"),),
            ),
            "🔔 “No lecture.” by grace was corrected No lecture. [Open “No lecture.”]",
        ),
        (
            lms_pb2.EVENT_KIND_USER_RENAMED,
            User(username="lovelace", display_name="Ada", role="student"),
            "🔔 Your account has been renamed You are Ada, and your user name is lovelace. "
            "Use it when you sign in.",
        ),
        (
            lms_pb2.EVENT_KIND_SUBMISSION_RECEIVED,
            Submission(
                id="S1",
                assignment_id="A1",
                student="ada",
                student_name="Ada",
                text="",
                files=(),
                attempt=2,
                late=True,
                submitted_at=NOW,
                graded=False,
                sha256="",
                index=0,
                term=0,
                same_files_as=(),
                late_percent=0,
            ),
            "🔔 Ada handed in Elections Attempt 2, late [Grade]",
        ),
        (
            lms_pb2.EVENT_KIND_QUIZ_HANDED_IN,
            replace(
                Submission(
                    id="S1",
                    assignment_id="A1",
                    student="ada",
                    student_name="Ada",
                    text="",
                    files=(),
                    attempt=1,
                    late=False,
                    submitted_at=NOW,
                    graded=False,
                    sha256="",
                    index=0,
                    term=0,
                    same_files_as=(),
                    late_percent=0,
                ),
                essay_attempt=EssayAttempt(automatic=100, automatic_max=200, essays_max=500),
            ),
            "🔔 Your time for Elections is up, and the answers that you gave count "
            "Handed in. You get your grade when "
            "an instructor has graded what you wrote. The other questions have earned 1 / 2. "
            "[Open Elections (attempt 1)]",
        ),
        (
            lms_pb2.EVENT_KIND_TUTOR_DELAYED,
            QUESTION,
            "🔔 The tutor is offline and has not answered “Why?” Your question is saved and "
            "will be answered. "
            "You can also ask an instructor. [Ask the instructor]",
        ),
    ],
)
def test_each_kind_of_event_has_its_words(kind: int, item: object, shown: str) -> None:
    told = notification(Event("1", kind, item), CALENDAR)
    assert told is not None
    assert as_shown([resolved(with_titles(told, {"A1": "Elections"}))]) == [shown]


@pytest.mark.parametrize(
    ("kind", "begun"),
    [
        (lms_pb2.EVENT_KIND_QUERY_ASKED, "answer:Q1"),
        (lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP, "answer:Q1"),
        (lms_pb2.EVENT_KIND_ANSWER_DOUBTED, "answer:Q1"),
        (lms_pb2.EVENT_KIND_QUERY_ANSWERED, "followup:Q1"),
        (lms_pb2.EVENT_KIND_ANSWER_REVIEWED, "followup:Q1"),
        (lms_pb2.EVENT_KIND_TUTOR_DELAYED, ""),
    ],
)
def test_a_notice_says_what_a_reply_to_it_begins(kind: int, begun: str) -> None:
    told = notification(Event("1", kind, QUESTION), CALENDAR)
    assert told is not None
    assert told.on_reply == begun


def told_at(kind: int, item: object, minute: int) -> str:
    told = notification(Event("1", kind, item, at(minute)), CALENDAR)
    assert told is not None
    return as_shown([resolved(with_titles(told, {"A1": "Elections"}))])[0]


def at(minute: int) -> datetime:
    return NOW + timedelta(minutes=minute)


def test_each_notice_of_a_regrade_request_quotes_its_own_message_however_late_it_is_read() -> None:
    messages = (
        RegradeMessage(text="My proof is on page 2.", author="Ada", by_student=True, written_at=at(0)),
        RegradeMessage(text="And page 3.", author="Ada", by_student=True, written_at=at(1)),
        RegradeMessage(text="Which line?", author="Grace", by_student=False, written_at=at(2)),
        RegradeMessage(text="Line 4.", author="Ada", by_student=True, written_at=at(3)),
    )
    closed = Regrade(
        id="R1",
        assignment_id="A1",
        assignment_title="Elections",
        submission_id="S1",
        student="ada",
        student_name="Ada",
        resolved=True,
        messages=messages,
        requested_at=NOW,
    )
    requested, replied = lms_pb2.EVENT_KIND_REGRADE_REQUESTED, lms_pb2.EVENT_KIND_REGRADE_REPLIED
    assert [told_at(requested, closed, minute) for minute in (0, 1)] == [
        "🔔 Ada requests a regrade of Elections My proof is on page 2. [Open the request: Ada]",
        "🔔 Ada requests a regrade of Elections And page 3. [Open the request: Ada]",
    ]
    assert (
        told_at(replied, closed, 2)
        == "🔔 Your regrade request for Elections was answered Which line? [Open the request: Elections]"
    )
    assert (
        told_at(replied, closed, 4)
        == "🔔 Your regrade request for Elections was closed [Open the request: Elections]"
    )


def test_each_notice_of_a_question_quotes_its_own_message_however_late_it_is_read() -> None:
    thread = question_with(
        answers=(replace(ANSWER, answered_at=at(1)), replace(ANSWER_LATER, answered_at=at(4))),
        follow_ups=(
            FollowUp(text="And why not?", after_answers=1, asked_at=at(2)),
            FollowUp(text="Anybody?", after_answers=1, asked_at=at(3)),
        ),
    )
    followed_up, answered = lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP, lms_pb2.EVENT_KIND_QUERY_ANSWERED
    assert [told_at(followed_up, thread, minute) for minute in (2, 3)] == [
        "🔔 Blue Heron has a follow-up to “Why?” And why not? [Open “Why?”]",
        "🔔 Blue Heron has a follow-up to “Why?” Anybody? [Open “Why?”]",
    ]
    assert [told_at(answered, thread, minute) for minute in (1, 4)] == [
        "🔔 Your question “Why?” was answered Because. [Open “Why?”]",
        "🔔 Your question “Why?” was answered And then. [Open “Why?”]",
    ]


@pytest.mark.parametrize(
    "since",
    [replace(ASSIGNMENT, submissions=1), replace(ASSIGNMENT, late_from=NOW)],
)
def test_nobody_is_reminded_of_what_is_handed_in_or_past_by_now(since: Assignment) -> None:
    assert notification(Event("1", lms_pb2.EVENT_KIND_DUE_SOON, since), CALENDAR) is None


def test_a_bare_cursor_tells_nothing() -> None:
    assert notification(Event("1", 0, None), CALENDAR) is None


def test_a_group_reads_only_what_is_for_everybody() -> None:
    due_soon = group_notice(Event("", lms_pb2.EVENT_KIND_DUE_SOON, ASSIGNMENT), CALENDAR)
    assert due_soon is not None
    assert as_shown([due_soon]) == [
        "🔔 “Elections” is due within a day Due: in 7 days (Sun 8 Nov 2026 00:00 UTC) [Hand in]"
    ]
    assert {button.opens for row in due_soon.buttons for button in row} == {Opens.PRIVATE}
    quiz = replace(ASSIGNMENT, questions=3)
    closes_soon = group_notice(Event("", lms_pb2.EVENT_KIND_DUE_SOON, quiz), CALENDAR)
    assert closes_soon is not None
    assert as_shown([closes_soon]) == [
        "🔔 Quiz “Elections” closes within a day "
        "Closes: in 7 days (Sun 8 Nov 2026 00:00 UTC) Points: 20 [Start]"
    ]
    for_single_people = {
        lms_pb2.EVENT_KIND_ATTEMPT_ALLOWED: ASSIGNMENT,
        lms_pb2.EVENT_KIND_QUERY_ASKED: QUESTION,
        lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP: QUESTION,
        lms_pb2.EVENT_KIND_ANSWER_DOUBTED: QUESTION,
        lms_pb2.EVENT_KIND_USER_RENAMED: User(username="ada", display_name="Ada", role="student"),
    }
    for kind, item in for_single_people.items():
        assert group_notice(Event("", kind, item), CALENDAR) is None
