"""Staff open a poll, close it and show its answer.

Whether a poll is graded is fixed when it opens: a grade can reveal a vote, and other polls promise secrecy.
"""

import hashlib

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF, require_allowed
from lms_cluster.classroom.polls.lectures import may_begin, running_lecture, students_of
from lms_cluster.classroom.polls.poll_items import POLL, lecture_of, poll_item
from lms_cluster.classroom.polls.preparing import existing_prepared_poll
from lms_cluster.classroom.polls.registers import (
    current_registers,
    existing_register,
    require_fitting_section,
)
from lms_cluster.classroom.quiz_content.quiz_questions import check_question, has_right_answer, quiz_of
from lms_cluster.classroom.quizzes.answer_times import has_closed
from lms_cluster.classroom.rules_versions import SCORED_AS_ANSWERED_VERSION
from lms_cluster.classroom.section_members import SectionNames
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.attempts import Attempt, Entry
from storage.state.models.polls import Attendance, Lecture, Poll, Register

OPEN_MS = HOUR_MS
"""A forgotten poll closes by itself."""
OPEN_IN_GROUP_MS = 365 * DAY_MS


@command(
    "open_poll",
    posted="poll",
    roles=STAFF,
    action="open polls",
    label="{author} opens a poll",
    correctable=True,
    has_effects=False,
)
def open_poll(data: lms.NewPoll, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.at_most("sections", len(data.sections), 0 if data.in_group else 1)
    section = "".join(SectionNames().existing(fields, "sections", data.sections)) if data.sections else ""
    if data.poll_id:
        earlier, before = _asked_in_lecture(data.poll_id, context)
        section = before.section
        poll = Poll(
            content=earlier.content,
            quiz=earlier.quiz_id,
            next_question=earlier.next_question,
            repeats=earlier.number,
        )
    elif data.prepared_poll_id:
        prepared = existing_prepared_poll(data.prepared_poll_id)
        poll = Poll(content=prepared.content, prepared=prepared.number)
    elif data.assignment_id:
        poll = _from_quiz(data, context)
    else:
        question = lms.QuizQuestion(text=data.text, choices=data.choices, opinion=True)
        check_question("poll", question, fields, context.version)
        poll = Poll(content=question.SerializeToString(deterministic=True))
    fields.done()
    poll.revision = context.index
    if context.version >= SCORED_AS_ANSWERED_VERSION:
        poll.marking_rules = context.version
    if data.in_group:
        poll.closes_ms, poll.shows_answer = context.now_ms + OPEN_IN_GROUP_MS, True
        poll.save()
    else:
        _require_audience(section, context)
        if running := _already_open(poll, section, context.now_ms):
            return context.accepted(poll_item(running, context.author, context.now_ms))
        register = _register_for(data, section, context.now_ms)
        lecture = running_lecture(register.number, section, context)
        poll.is_graded = register.right_percent > 0 and _has_hidden_answer(poll, lecture)
        same = Lecture.select(Lecture.number).where(Lecture.section == section)
        closing = Poll.update(is_closed=True, closes_ms=context.now_ms)
        closing.where(Poll.lecture.in_(same), Poll.closes_ms > context.now_ms).execute()
        poll.lecture_id, poll.closes_ms = lecture.number, context.now_ms + OPEN_MS
        poll.save()
        _switch_code(lecture, poll, data)
        _notify(lms.EVENT_KIND_POLL_OPENED, poll, section, context)
    return context.accepted(poll_item(poll, context.author, context.now_ms))


def _register_for(data: lms.NewPoll, section: str, now_ms: int) -> Register:
    """Chooses as NewPoll.register_id describes, so that nobody is asked in front of the class."""
    if data.register_id:
        register = existing_register(data.register_id)
        require_fitting_section(register, section)
        return register
    registers = current_registers()
    asked = Poll.select(Lecture.register).join(Lecture).where(Poll.past_term == 0, Lecture.section == section)
    latest = asked.where(Poll.closes_ms > now_ms - HOUR_MS).order_by(Poll.number.desc()).scalar()
    if latest is None:
        begun = Lecture.select(Lecture.register).where(
            Lecture.past_term == 0, Lecture.section == section, Lecture.started_ms > now_ms - HOUR_MS
        )
        latest = begun.order_by(Lecture.number.desc()).scalar()
    continued = [row for row in registers if row.number == latest]
    fitting = [row for row in registers if row.by_section == bool(section)]
    return (continued or fitting or registers)[0]


def _has_hidden_answer(poll: Poll, lecture: Lecture) -> bool:
    shown = Poll.select().where(
        Poll.lecture == lecture.number, Poll.content == poll.content, Poll.shows_answer
    )
    return has_right_answer(poll.question) and not shown.exists()


def _already_open(new: Poll, section: str, now_ms: int) -> Poll | None:
    """A second press on a prepared poll must not close it and split its votes."""
    if not new.prepared:
        return None
    asked = Poll.select().join(Lecture).where(Poll.prepared == new.prepared, Lecture.section == section)
    last: Poll | None = asked.order_by(Poll.number.desc()).first()
    return last if last and last.is_open(now_ms) and last.question == new.question else None


def _from_quiz(data: lms.NewPoll, context: ApplyContext) -> Poll:
    """Copies the question, so that a later change of the quiz leaves the votes as they were meant."""
    assignment = changeable_assignment(data.assignment_id)
    quiz, number = quiz_of(assignment), data.question_number
    if not 1 <= number <= len(quiz.questions):
        raise invalid_field("question_number", "UNKNOWN_QUESTION", count=len(quiz.questions))
    if (assignment.opens_ms or 0) > context.now_ms:
        require_allowed(context.author, lms.PERMISSION_ASSIGNMENTS, "open_poll")
    is_over = has_closed(assignment, Extensions([assignment.number]).of_class(assignment), context.now_ms)

    def obstacle(question: lms.QuizQuestion) -> str:
        if not is_over and (not quiz.practice or assignment.limit_minutes or question.group):
            return "POLL_SHOWS_QUIZ"
        return "NOT_FOR_POLL" if question.essay or question.items else ""

    question = quiz.questions[number - 1]
    if obstacle(question) == "POLL_SHOWS_QUIZ":
        raise lms_error("POLL_SHOWS_QUIZ", assignment=ids.ASSIGNMENT.id(assignment.number))
    if obstacle(question):
        raise lms_error("NOT_FOR_POLL")
    question.ClearField("group")
    if quiz.settings.shuffle_choices and not (question.fixed_choices or question.opinion):
        _shuffle(question)
    later = (at for at, each in enumerate(quiz.questions, start=1) if at > number and not obstacle(each))
    content = question.SerializeToString(deterministic=True)
    return Poll(content=content, quiz=assignment.number, next_question=next(later, 0))


def _shuffle(question: lms.QuizQuestion) -> None:
    """An author who relies on shuffling may have written every right choice first."""
    choices = sorted(
        question.choices, key=lambda each: hashlib.sha256((question.text + each).encode()).digest()
    )
    question.right[:] = sorted(choices.index(question.choices[at]) for at in question.right)
    question.choices[:] = choices


@command(
    "change_poll",
    posted="poll_change",
    roles=STAFF,
    action="close polls",
    label="{author} closes or changes a poll",
    final=lambda data: "FINAL_ANSWER" if data.show_answer else "",
    has_effects=False,
)
def change_poll(data: lms.NewPollChange, context: ApplyContext) -> lms.PostResponse:
    poll, lecture = _asked_in_lecture(data.poll_id, context)
    if data.close or data.show_answer:
        poll.is_closed, poll.closes_ms = True, min(poll.closes_ms, context.now_ms)
    poll.shows_answer = poll.shows_answer or data.show_answer
    poll.revision = context.index
    poll.save()
    if data.has_code and not poll.is_open(context.now_ms):
        raise lms_error("POLL_CLOSED")  # those who have voted may have left
    _switch_code(lecture, poll, data)
    _notify(lms.EVENT_KIND_POLL_CHANGED, poll, lecture.section, context)
    return context.accepted(poll_item(poll, context.author, context.now_ms))


def _asked_in_lecture(poll_id: str, context: ApplyContext) -> tuple[Poll, Lecture]:
    """Returns a poll of this term that the author may change. Raises LmsError."""
    poll = POLL.existing(Poll, poll_id)
    if poll.past_term or (lecture := lecture_of(poll)) is None:
        raise POLL.unknown(poll_id)
    _require_audience(lecture.section, context)
    return poll, lecture


def _require_audience(section: str, context: ApplyContext) -> None:
    if not may_begin(context.author, section):
        raise lms_error("NOT_OWN_SECTIONS")


def _switch_code(lecture: Lecture, poll: Poll, data: lms.NewPoll | lms.NewPollChange) -> None:
    """Students who are present by an earlier poll need no code, because they may have left."""
    if data.has_code and not lecture.has_code:
        earlier = Poll.select(Poll.number).where(Poll.lecture == lecture.number, Poll.number < poll.number)
        voters = Entry.select(Attempt.student).join(Attempt).where(Entry.poll.in_(earlier))
        exempting = Attendance.update(knows_code=True)
        exempting.where(Attendance.lecture == lecture.number, Attendance.student.in_(voters)).execute()
    if data.HasField("has_code"):
        lecture.has_code = data.has_code
        lecture.save()


def _notify(kind: lms.EventKind.ValueType, poll: Poll, section: str, context: ApplyContext) -> None:
    if section:
        context.notify_each(kind, [(POLL.id(poll.number), each) for each in students_of(section)])
    else:
        context.notify(kind, POLL.id(poll.number), Audience.STUDENTS, context.author.username)
