"""Answers to "did my homework arrive". A draft, held work and an unfinished quiz have not arrived."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta

from bot.arguments import assignment_rules, number_of
from bot.arguments.days import on_day
from bot.chat import Chat
from bot.client import Assignment, Grade, Quiz, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import find_assignment
from bot.commands.assignments.first_lines import due_line
from bot.commands.assignments.submission_drafts import describe_drafts
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.dates import elapsed
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Reply
from bot.replies import PAGE_ITEMS, button, card
from bot.replies.drafts import assignment_of, contents
from bot.replies.grade_lines import grade_badge, grade_points, open_work_button

ARRIVED, TIME = "arrived", "time"
"""Only answers about ARRIVED begin with "Yes" or "No", which would be wrong after "was it late"."""
ANY, HOMEWORK, QUIZ = "any", "homework", "quiz"
RECENT = timedelta(days=3)
"""Older work is probably not meant if other work is due within SOON."""
SOON = timedelta(days=7)
QUIZZES_READ = 5


@dataclass(frozen=True, slots=True)
class _Work:
    """What a student has done for an assignment."""

    assignment: Assignment
    arrived: Submission | None
    """The newest attempt."""
    held: Submission | None
    draft: str
    """What it contains; empty if there is none."""
    answered: int
    """The number of answers in an unfinished attempt at a quiz."""
    settled_by: Grade | None
    """Points or an excuse instead of a submission, as for work that was shown in class."""

    @property
    def is_begun(self) -> bool:
        return bool(self.draft or self.answered)


async def own_arrival(chat: Chat, about: str, assignment_id: str, latest: str | None) -> Reply:
    """Answers a student about one assignment, or else their `latest` work of that kind, or else all work."""
    await chat.read_drafts()
    if assignment_id:
        (work,) = await _works(chat, [await find_assignment(chat, assignment_id)], assignment_id)
        return _answer(chat, about, work, [])
    assignments = [
        each
        for each in await chat.lms.get_all(Assignment)
        if not (each.withdrawn or each.rules.on_paper or each.opens_later)
        if latest in {None, ANY} or bool(each.questions) == (latest == QUIZ)
    ]
    works = await _works(chat, sorted(assignments, key=lambda each: each.due))
    has_loose_draft = any(each.command == "submit" and not assignment_of(each) for each in chat.drafts)
    if has_loose_draft and latest in {ANY, HOMEWORK}:
        drafts, buttons = await describe_drafts(chat)
        headline = _yes_or_no(about, False, _("What you sent is not handed in yet."))
        return card(headline, *drafts, buttons=[*buttons, menu_button("submissions")])
    meant = _latest(chat, works) if latest else None
    if meant is None:
        return _overview(chat, works)
    return _answer(chat, about, meant, _others(chat, works, meant))


async def arrival_of(chat: Chat, about: str, assignment: Assignment, student: str, name: str) -> Reply:
    """Answers staff about one student's work. They see no drafts."""
    found = await chat.lms.get_for(Submission, [student], assignment_id=assignment.id)
    arrived = [each for each in found if not (each.recorded or each.held)]
    waiting = (await _held(chat, assignment.id, student))[-1:]
    held = [line for each in waiting for line in sent_earlier.details(each, chat.calendar, for_staff=True)]
    held_buttons = [open_work_button(each, for_staff=True) for each in waiting]
    if not arrived:
        grade = (await _settling_grades(chat, assignment.id, student)).get(assignment.id)
        headline = _("{student} has not handed in {assignment}.", student=name, assignment=assignment.label)
        return card(
            _yes_or_no(about, False, headline),
            facts((_("Current grade"), grade_points(grade) if grade else None)),
            *held,
            buttons=[*held_buttons, menu_button("submissions", assignment.id)],
        )
    newest = arrived[-1]
    headline = _(
        "{student} handed in {assignment} {when}.",
        student=name,
        assignment=assignment.label,
        when=_when(chat, about, newest),
    )
    return card(
        _yes_or_no(about, True, headline),
        *held,
        buttons=[open_work_button(newest, for_staff=True), *held_buttons],
    )


async def _held(chat: Chat, assignment_id: str, student: str = "") -> list[Submission]:
    found = await sent_earlier.read_waiting(chat, assignment_id, student, count=PAGE_ITEMS)
    return [each for each in found.items if each.held]


async def _settling_grades(chat: Chat, assignment_id: str, student: str = "") -> dict[str, Grade]:
    """Those without a submission, by assignment. With 0 points the work is still missing."""
    grades = await chat.lms.get_all(Grade, assignment_id=assignment_id, student=student)
    return {each.assignment_id: each for each in grades if each.recorded and (each.earned or each.excused)}


async def _works(chat: Chat, assignments: Sequence[Assignment], assignment_id: str = "") -> list[_Work]:
    attempts = await chat.lms.get_all(Submission, assignment_id=assignment_id)
    # Sorted by time: the newest attempt overwrites the others.
    arrived = {each.assignment_id: each for each in attempts if not (each.recorded or each.held)}
    held = {each.assignment_id: each for each in await _held(chat, assignment_id)}
    drafts = {assignment_of(each): contents(each) for each in chat.drafts}
    settled = await _settling_grades(chat, assignment_id)
    answered = {}
    quizzes = [each for each in assignments if each.questions]
    open_quizzes = [each for each in quizzes if each.can_hand_in]
    for each in open_quizzes[:QUIZZES_READ]:
        quiz = await chat.lms.get(Quiz, each.id)
        answered[each.id] = 0 if quiz.finished else len(quiz.answers)
    return [
        _Work(
            each,
            arrived.get(each.id),
            held.get(each.id),
            drafts.get(each.id, ""),
            answered.get(each.id, 0),
            None if each.id in arrived else settled.get(each.id),
        )
        for each in assignments
    ]


def _latest(chat: Chat, works: Sequence[_Work]) -> _Work | None:
    """What the student has begun and not handed in, or else has sent last, or else has to hand in next."""
    now = chat.calendar.now()
    if begun := [each for each in works if each.is_begun and each.assignment.is_open]:
        return begun[0]
    sent = [(last, each) for each in works if (last := each.held or each.arrived)]
    last, newest = max(sent, key=lambda pair: number_of(pair[0].id), default=(None, None))
    missing = _missing(chat, works)
    if last and (
        now - last.submitted_at <= RECENT
        or not missing
        or abs(elapsed(missing[0].assignment.due, now)) > SOON
    ):
        return newest
    return next(iter([*missing, *reversed(works)]), None)


def _missing(chat: Chat, works: Sequence[_Work]) -> list[_Work]:
    """What can be handed in and is not, the nearest due date first."""
    now = chat.calendar.now()
    missing = (
        each
        for each in works
        if not (each.arrived or each.settled_by or each.assignment.submissions) and each.assignment.is_open
    )
    return sorted(missing, key=lambda each: abs(elapsed(each.assignment.due, now)))


def _others(chat: Chat, works: Sequence[_Work], meant: _Work) -> list[_Work]:
    """The student may have meant these instead: the last one that arrived, and the next that has not."""
    arrived = [(number_of(each.arrived.id), each) for each in works if each.arrived]
    last = [max(arrived, key=lambda pair: pair[0])[1]] if arrived else []
    waiting = [each for each in works if each.is_begun or each.held]
    others = {each.assignment.id: each for each in (*last, *waiting, *_missing(chat, works)[:1])}
    return [each for each in others.values() if each is not meant]


def _answer(chat: Chat, about: str, work: _Work, others: Sequence[_Work]) -> Reply:
    arrived = work.arrived
    details: list[str] = []
    if arrived and arrived.team and arrived.team[0].username != chat.username:
        details.append(_("{student} handed it in for your team.", student=arrived.team[0].display_name))
    if arrived and (work.is_begun or work.held):
        details.append(_("An earlier attempt arrived {when}.", when=_when(chat, about, arrived)))
    elif arrived:
        details += [phrases.file_line(file.name, file.size) for file in arrived.files]
        details += sent_earlier.details(arrived, chat.calendar)
    if work.draft:
        details.append(_("Your draft has: {content}", content=work.draft))
    if work.held:
        details += sent_earlier.details(work.held, chat.calendar)
    elif work.is_begun or not (arrived or work.settled_by):
        refusal = assignment_rules.refusal(work.assignment, chat.calendar)
        details.append(refusal or due_line(work.assignment, chat.calendar))
    headline, is_unfinished = _sentence(chat, about, work), bool(work.is_begun or work.held)
    if is_unfinished or not work.settled_by:
        headline = _yes_or_no(about, bool(arrived) and not is_unfinished, headline)
    return card(
        headline,
        *details,
        *(_sentence(chat, about, each) for each in others),
        buttons=[*_next_steps(work), menu_button("submissions")],
    )


def _overview(chat: Chat, works: Sequence[_Work]) -> Reply:
    if not works:
        return card(_("There is nothing to hand in yet."), buttons=[menu_button("assignments")])
    now = chat.calendar.now()
    nearest = sorted(works, key=lambda each: abs(elapsed(each.assignment.due, now)))[:PAGE_ITEMS]
    return card(
        ngettext(
            "Handed in {done} of {count} assignment",
            "Handed in {done} of {count} assignments",
            len(works),
            done=sum(bool(each.arrived or each.settled_by) for each in works),
        ),
        Listing([_row(chat, each) for each in nearest]),
        *phrases.and_more(len(works) - PAGE_ITEMS),
        buttons=[menu_button("submissions")],
    )


def _row(chat: Chat, work: _Work) -> Row:
    assignment, arrived = work.assignment, work.arrived
    when = chat.calendar.when_due(assignment.due, _("due"))
    row = Row(assignment.label, when=when, badge=Badge(_("Not handed in")), button=open_button(assignment))
    if work.is_begun:
        answered = _("{done} of {count} questions answered", done=work.answered, count=assignment.questions)
        begun = _("you have a draft") if work.draft else answered
        return replace(row, details=[begun], badge=Badge(_("Not handed in"), Tone.WARNING))
    if work.held:
        waits = _("it waits for an instructor")
        return replace(row, details=[waits], badge=Badge(_("Does not count yet"), Tone.WARNING))
    if work.settled_by:
        return replace(row, badge=grade_badge(work.settled_by))
    if arrived is None:
        return row
    badge = Badge(_("Handed in late"), Tone.WARNING) if arrived.late else Badge(_("Handed in"), Tone.GOOD)
    return replace(row, when=chat.calendar.when(arrived.submitted_at), badge=badge)


def _sentence(chat: Chat, about: str, work: _Work) -> str:
    if work.draft:
        return _("Your draft for {assignment} is not handed in yet.", assignment=work.assignment.label)
    if work.answered:
        return _(
            "{assignment} is not finished: you have answered {done} of {count} questions.",
            assignment=work.assignment.label,
            done=work.answered,
            count=work.assignment.questions,
        )
    if work.held:
        return _(
            "{assignment} does not count yet: it waits for an instructor.", assignment=work.assignment.label
        )
    if work.arrived:
        return _(
            "{assignment} arrived {when}.",
            assignment=work.assignment.label,
            when=_when(chat, about, work.arrived),
        )
    return _without_submission(work.assignment.label, work.settled_by)


def _without_submission(title: str, grade: Grade | None) -> str:
    if grade is None:
        return _("{assignment} has not arrived.", assignment=title)
    if grade.excused:
        return _("You are excused from {assignment}.", assignment=title)
    return _(
        "{assignment} was graded without a submission: {points}", assignment=title, points=grade_points(grade)
    )


def _when(chat: Chat, about: str, submission: Submission) -> str:
    when = on_day(submission.submitted_at, chat.calendar)
    if submission.late:
        return _("{when}, late", when=when)
    return _("{when}, on time", when=when) if about == TIME else when


def _yes_or_no(about: str, is_yes: bool, sentence: str) -> str:
    return phrases.yes_or_no(is_yes, sentence) if about == ARRIVED else sentence


def _next_steps(work: _Work) -> list[Button]:
    assignment = work.assignment
    steps = [open_work_button(each, for_staff=False) for each in (work.held, work.arrived) if each]
    if work.settled_by:
        steps.append(button(assignment.label, "grades", assignment.id))
    if not assignment.can_hand_in or (steps and not work.is_begun):
        return steps
    if assignment.questions:
        return [button(_("Open the quiz"), "quiz", assignment.id).primary, *steps]
    return [button(_("Hand in"), "submit", assignment.id).primary, *steps]
