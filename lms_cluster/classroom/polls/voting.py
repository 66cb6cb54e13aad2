"""A student's vote, and the code of the room."""

from lms_cluster.classroom.attempts import EntryRow, entries_of, new_attempt, save_attempt
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.polls.lectures import Seat, expect, seat_of
from lms_cluster.classroom.polls.poll_items import POLL, attempt_at, lecture_of, poll_item, vote_of
from lms_cluster.classroom.quiz_content.quiz_questions import checked_answer, chosen, stored_choices
from lms_cluster.classroom.quizzes.forum_pause import require_no_pause
from lms_cluster.classroom.section_members import sections_of
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import POLL_SHOWN_MS
from storage.state.models.attempts import Slot
from storage.state.models.polls import Attendance, Lecture, Poll
from storage.state.sets import update_rows

WRONG_CODES_MAX = 10
"""In one lecture."""


@command(
    "vote",
    posted="vote",
    roles=STUDENT,
    action="vote",
    label="a student votes",
    has_effects=False,
    audit=AuditPolicy.NOT,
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
        _take_seat(lecture, student, data.code, has_answer)
    return context.accepted(poll_item(poll, context.author, context.now_ms))


def _store(poll: Poll, data: lms.NewVote, context: ApplyContext) -> None:
    question, student, fields = poll.question, context.author.username, Fields()
    answer = lms.NewQuizAnswer(choices=data.choices, number=data.number, text=data.text)
    given = checked_answer(lms.NewQuiz(questions=[question]), 0, answer, fields, context.version)
    fields.done()
    if question.short_text:
        require_no_pause(context)  # the result shows the texts to the class
    if data.toggle and question.choices and question.choose_all and (earlier := vote_of(poll, student)):
        given = stored_choices(sorted(set(chosen(earlier)) ^ set(chosen(given))))
    key, now_ms = POLL.id(poll.number), context.now_ms
    attempt = attempt_at(poll, student) or new_attempt(student, now_ms, lecture=poll.lecture_id).number
    entry = EntryRow(key, Slot.VOTE, now_ms, poll=poll.number)
    entry = entry._replace(text=given) if question.short_text else entry._replace(answer=given)
    # A vote counts at once, so it leaves no open attempt for the leader to hand in.
    save_attempt(attempt, entries_of(attempt, key), {key: entry} if given else {}, ended_ms=now_ms)


def _take_seat(lecture: Lecture, student: str, code: str, has_answer: bool) -> None:
    """A wrong code is no refusal, because that would store neither the try nor the vote."""
    if (seat := seat_of(lecture, student)) is None:
        expect(lecture, [student])
        seat = Seat()
    if code and lecture.has_code and not seat.knows_code:
        if seat.wrong_codes < WRONG_CODES_MAX:
            update_rows(
                (Attendance.knows_code, Attendance.wrong_codes),
                (Attendance.lecture, Attendance.student),
                [(code == lecture.code, seat.wrong_codes + (code != lecture.code), lecture.number, student)],
            )
        elif not has_answer:
            raise lms_error("TOO_MANY_ROOM_CODES")
