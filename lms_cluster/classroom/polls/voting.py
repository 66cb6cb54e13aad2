"""A student's vote, and the code of the room."""

from __future__ import annotations

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.polls.lectures import Seat, expect, seat_of
from lms_cluster.classroom.polls.poll_items import POLL, lecture_of, poll_item, vote_of
from lms_cluster.classroom.quiz_content.quiz_questions import checked_answer, chosen, stored_choices
from lms_cluster.classroom.section_members import sections_of
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import POLL_SHOWN_MS
from storage.state.models.polls import Attendance, Lecture, Poll, Vote
from storage.state.sets import delete_rows, insert_rows, update_rows

WRONG_CODES_MAX = 10
"""In one lecture."""


@command(
    "vote",
    posted="vote",
    roles=STUDENT,
    action="vote",
    label="a student votes",
    audit=AuditPolicy.NOT,
    since=13,
)
def vote(data: lms.NewVote, context: ApplyContext) -> lms.PostResponse:
    poll, student = POLL.existing(Poll, data.poll_id), context.author.username
    lecture = lecture_of(poll)
    if poll.past_term or (lecture and lecture.section and lecture.section not in sections_of(student)):
        raise POLL.unknown(data.poll_id)
    has_answer = bool(data.choices or data.number or data.text or not data.code)
    if not (poll.is_open(context.now_ms) if has_answer else context.now_ms < poll.closes_ms + POLL_SHOWN_MS):
        raise lms_error("POLL_CLOSED")
    if has_answer:
        _store(poll, data, context)
    if lecture:
        _take_part(lecture, student, data.code, has_answer)
    return context.accepted(poll_item(poll, context.author, context.now_ms))


def _store(poll: Poll, data: lms.NewVote, context: ApplyContext) -> None:
    question, student, fields = poll.question, context.author.username, Fields()
    answer = lms.NewQuizAnswer(choices=data.choices, number=data.number, text=data.text)
    given = checked_answer(lms.NewQuiz(questions=[question]), 0, answer, fields, context.version)
    fields.done()
    if data.toggle and question.choices and question.choose_all and (earlier := vote_of(poll, student)):
        given = stored_choices(sorted(set(chosen(earlier)) ^ set(chosen(given))))
    delete_rows((Vote.poll, Vote.student), [(poll.number, student)])
    if given:
        stored = ("", given) if question.short_text else (given, "")
        insert_rows((Vote.poll, Vote.student, Vote.answer, Vote.text), [(poll.number, student, *stored)])


def _take_part(lecture: Lecture, student: str, code: str, has_answer: bool) -> None:
    """A wrong code is no refusal, because that would store neither the try nor the vote."""
    if (seat := seat_of(lecture, student)) is None:
        expect(lecture, [student])
        seat = Seat()
    knows_code, wrong_codes = seat.knows_code, seat.wrong_codes
    if code and lecture.has_code and not knows_code:
        if wrong_codes < WRONG_CODES_MAX:
            knows_code = code == lecture.code
            wrong_codes += not knows_code
        elif not has_answer:
            raise lms_error("TOO_MANY_ROOM_CODES")
    update_rows(
        (Attendance.has_voted, Attendance.knows_code, Attendance.wrong_codes),
        (Attendance.lecture, Attendance.student),
        [(seat.has_voted or has_answer, knows_code, wrong_codes, lecture.number, student)],
    )
