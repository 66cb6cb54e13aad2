"""An assignment in a list: its date, and the state of the student's own work."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.chat import Chat
from bot.client import Assignment, Grade, Submission
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.replies import button
from bot.replies.drafts import assignment_of
from bot.replies.grade_lines import grade_points


@dataclass(frozen=True, slots=True)
class OwnWork:
    """A student's own grades and submissions, by assignment id."""

    grades: Mapping[str, Grade] = field(default_factory=dict)
    newest: Mapping[str, Submission] = field(default_factory=dict)
    drafts: frozenset[str] = frozenset()
    """The assignments for which something was collected and not handed in yet."""

    def is_done(self, assignment: Assignment) -> bool:
        """Whether the student has handed it in, or was graded or excused without handing in."""
        is_settled = assignment.id in self.newest or assignment.id in self.grades
        return is_settled and not assignment.is_owed


async def own_work(chat: Chat, assignment_id: str = "") -> OwnWork:
    """A student's released grades and newest attempts."""
    if chat.role is not Role.STUDENT:
        return OwnWork()
    grades = await chat.lms.grades(assignment_id)
    attempts = await chat.lms.submissions(assignment_id)
    return OwnWork(
        # Lists are sorted by id: the newest attempt is last.
        {grade.assignment_id: grade for grade in grades if not grade.outdone},
        {attempt.assignment_id: attempt for attempt in attempts},
        frozenset(map(assignment_of, chat.drafts)),
    )


def assignment_line(chat: Chat, assignment: Assignment, own: OwnWork) -> str:
    title = assignment.label
    if assignment.withdrawn:
        return _("{title}, withdrawn", title=title)
    opens = assignment.opens_later
    if opens is not None and assignment.past_term:
        return _("{title}, never opened", title=title)
    if opens is not None:
        return _(
            "{title}, opens {opens}",
            title=title,
            opens=chat.calendar.due(opens),
        )
    due = chat.calendar.due(assignment.due)
    if assignment.rules.on_paper:
        line = _(
            "{title}, on paper, {when}",
            title=title,
            when=due,
        )
        return "; ".join([line, *state_words(chat, assignment, own)])
    return _(
        "{title}, due {due}; {state}",
        title=title,
        due=due,
        state=", ".join(state_words(chat, assignment, own)),
    )


def state_words(chat: Chat, assignment: Assignment, own: OwnWork) -> list[str]:
    if assignment.rules.on_paper:
        return _state_on_paper(chat, assignment, own)
    if chat.role is Role.GROUP:
        return [_("open") if assignment.is_open else _("closed")]
    if chat.role is not Role.STUDENT:
        return [
            ngettext("handed in by {count} student", "handed in by {count} students", assignment.submissions)
        ]
    grade, newest = own.grades.get(assignment.id), own.newest.get(assignment.id)
    state = []
    if grade is not None and newest is not None and newest.graded and assignment.rules.best_attempt:
        state.append(_("best attempt {points}", points=grade_points(grade)))
    elif grade is not None and (newest is None or grade.id == newest.id):
        state.append(_("graded {points}", points=grade_points(grade)))
    elif not assignment.submissions and not assignment.is_open:
        state.append(_("closed, not handed in"))
    else:
        state.append(_own_attempts(assignment.submissions, newest is not None and newest.late))
        if grade is not None:
            state.append(_("an earlier attempt graded {points}", points=grade_points(grade)))
    if assignment.id in own.drafts:
        state.append(_("draft"))
    if assignment.is_open and assignment.attempts_left is not None:
        state.append(ngettext("{count} attempt left", "{count} attempts left", assignment.attempts_left))
    if assignment.extended_due is not None:
        section = assignment.due_section
        state.append(_("date of {section}", section=section) if section else _("extended for you"))
    if assignment.extra_credit:
        state.append(_("extra credit"))
    return state


def _state_on_paper(chat: Chat, assignment: Assignment, own: OwnWork) -> list[str]:
    if grade := own.grades.get(assignment.id):
        return [_("graded {points}", points=grade_points(grade))]
    if chat.role is Role.INSTRUCTOR:
        return [_("{count} graded", count=assignment.graded)]
    return []


def _own_attempts(attempts: int, late: bool) -> str:
    if not attempts:
        return _("not handed in yet")
    if late:
        return _("handed in LATE, attempt {attempt}", attempt=attempts)
    return _("handed in, attempt {attempt}", attempt=attempts)


def open_button(assignment: Assignment) -> Button:
    return button(assignment.label, "assignments", assignment.id)
