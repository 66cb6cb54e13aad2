"""An assignment in a list: its date, and the state of the student's own work."""

import asyncio
import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import timedelta

from bot.chat import Chat
from bot.client import Assignment, Grade, Submission
from bot.core.blocks import Badge, FactPair, Row, Tone
from bot.core.dates import elapsed
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Role
from bot.core.richtext import bold, join
from bot.replies import button
from bot.replies.drafts import assignment_of
from bot.replies.grade_lines import grade_badge, grade_points
from bot.replies.publication import state_badge
from bot.replies.review_lines import reviews_left

DUE_SOON = timedelta(days=3)
URGENT_HOURS = 12


@dataclass(frozen=True, slots=True)
class OwnWork:
    """A student's own grades and submissions, by assignment id."""

    grades: Mapping[str, Grade] = field(default_factory=dict)
    newest: Mapping[str, Submission] = field(default_factory=dict)
    drafts: frozenset[str] = frozenset()
    """The assignments for which something was collected and not handed in yet."""
    held: frozenset[str] = frozenset()
    """The assignments with work that counts only if an instructor accepts it."""

    def waits(self, assignment: Assignment) -> bool:
        """Whether all that the student has handed in is held."""
        return assignment.id in self.held and assignment.past_due and not assignment.submissions

    def is_done(self, assignment: Assignment) -> bool:
        """Whether the student has handed it in, was graded or excused, or need not do it."""
        is_settled = assignment.id in self.newest or assignment.id in self.grades
        return (
            (is_settled and not assignment.is_owed)
            or self.waits(assignment)
            or assignment.resit_needed is False
            or assignment.joined_later
        )


async def own_work(chat: Chat, assignment_id: str = "") -> OwnWork:
    """A student's released grades, newest attempts and held work."""
    if chat.role is not Role.STUDENT:
        return OwnWork()
    grades, attempts, held = await asyncio.gather(
        chat.lms.get_all(Grade, assignment_id=assignment_id),
        chat.lms.get_all(Submission, assignment_id=assignment_id),
        with_held_work(chat, assignment_id),
    )
    return OwnWork(
        # Lists are sorted by id: the newest attempt is last.
        {grade.assignment_id: grade for grade in grades if not grade.outdone},
        {attempt.assignment_id: attempt for attempt in attempts},
        frozenset(map(assignment_of, chat.drafts)),
        held,
    )


async def with_held_work(chat: Chat, assignment_id: str = "") -> frozenset[str]:
    """The ids of the assignments for which the student has held work."""
    waiting = await chat.lms.get_all(Submission, assignment_id=assignment_id, sent_earlier=True)
    return frozenset(each.assignment_id for each in waiting if each.held)


def assignment_row(chat: Chat, assignment: Assignment, own: OwnWork) -> Row:
    row, opens = Row(assignment.label, button=open_button(assignment)), assignment.opens_later
    if assignment.withdrawn:
        return replace(row, badge=Badge(_("Withdrawn")))
    if not assignment.is_published:
        due = chat.calendar.when_due(assignment.due, _("due"))
        return replace(row, when=due, badge=state_badge(assignment.state))
    if opens is not None and assignment.past_term:
        return replace(row, badge=Badge(_("Never opened")))
    if opens is not None:
        return replace(row, when=chat.calendar.when(opens, _("opens")))
    is_soon = elapsed(chat.calendar.now(), assignment.due) <= DUE_SOON
    to_do = Badge(_("Due soon"), Tone.WARNING) if is_soon else Badge(_("To do"))
    badge, details = _state(chat, assignment, own, to_do)
    word = _("on paper,") if assignment.rules.on_paper else _("due")
    return replace(row, when=chat.calendar.when_due(assignment.due, word), badge=badge, details=details)


def urgent_badge(chat: Chat, assignment: Assignment) -> Badge | None:
    """For a student's open work in its last hours. The words stay true until the deadline, but not in a
    history."""
    if chat.role is not Role.STUDENT or not assignment.is_owed or assignment.past_due:
        return None
    hours = max(1, math.ceil(elapsed(chat.calendar.now(), assignment.due) / timedelta(hours=1)))
    words = ngettext("Due within {count} hour", "Due within {count} hours", hours)
    return Badge(words, Tone.BAD) if hours <= URGENT_HOURS else None


def overdue_row(chat: Chat, assignment: Assignment, own: OwnWork) -> Row:
    """For a list whose heading says "Overdue"."""
    row = assignment_row(chat, assignment, own)
    is_only_overdue = assignment.is_open and assignment.id not in own.grades and not own.waits(assignment)
    return replace(row, badge=None) if is_only_overdue else row


def state_of(chat: Chat, assignment: Assignment, own: OwnWork) -> tuple[Badge | None, list[str]]:
    """The state of the reader's own work, or of the class, and what else applies to them."""
    return _state(chat, assignment, own, Badge(_("To do")))


def _state(
    chat: Chat, assignment: Assignment, own: OwnWork, to_do: Badge | None
) -> tuple[Badge | None, list[str]]:
    """`to_do` is the badge for open work that the student has not begun."""
    if assignment.rules.on_paper:
        return _state_on_paper(chat, assignment, own), []
    if chat.role is Role.GROUP:
        return None if assignment.is_open else Badge(_("Closed")), []
    if chat.role is not Role.STUDENT:
        handed_in, graded = _("{count} handed in", count=assignment.submissions), _more_graded(assignment)
        return (
            (Badge(graded), [handed_in] if assignment.submissions else [])
            if graded
            else (Badge(handed_in), [])
        )
    badge, details = _own_state(assignment, own)
    if assignment.begun:
        earlier = [badge.words] if badge and assignment.submissions else []
        badge, details = Badge(_("In progress"), Tone.WARNING), [*earlier, *details]
    if assignment.is_open and assignment.attempts_left is not None:
        details.append(ngettext("{count} attempt left", "{count} attempts left", assignment.attempts_left))
    if assignment.extended_due is not None:
        section = assignment.due_section
        details.append(_("date of {section}", section=section) if section else _("extended for you"))
    if assignment.reviews_left:
        details.append(reviews_left(assignment.reviews_left))
    if assignment.extra_credit:
        details.append(_("extra credit"))
    return badge or to_do, details


def state_fact(chat: Chat, assignment: Assignment, own: OwnWork) -> FactPair:
    """The state for the assignment's card, which has other lines for an extension."""
    if chat.role is Role.INSTRUCTOR and assignment.rules.on_paper:
        return _("Graded"), str(assignment.graded)
    if chat.role not in {Role.STUDENT, Role.GROUP}:
        counts = "; ".join(filter(None, (str(assignment.submissions), _more_graded(assignment))))
        return _("Handed in"), None if assignment.rules.on_paper else counts
    # In a page the card's button says what is to do, and the card stays above the receipt.
    to_do = None if chat.incoming.draws_blocks else Badge(_("To do"))
    badge, details = _state(chat, replace(assignment, extended_due=None), own, to_do)
    label = _("Your work") if chat.role is Role.STUDENT else _("State")
    if badge is None:
        return label, ", ".join(details)
    return label, join((bold(badge.words), *details), ", ")


def _more_graded(assignment: Assignment) -> str:
    """Empty unless some have a grade without a submission, as for work that was shown in class."""
    return _("{count} graded", count=assignment.graded) if assignment.graded > assignment.submissions else ""


def _own_state(assignment: Assignment, own: OwnWork) -> tuple[Badge | None, list[str]]:
    """Returns no badge for open work that the student has not begun."""
    grade, newest = own.grades.get(assignment.id), own.newest.get(assignment.id)
    has_draft = assignment.id in own.drafts
    details = [_("you have a draft")] if has_draft else []
    if own.waits(assignment):
        so_far = [_("so far {points}", points=grade_points(grade))] if grade else []
        return Badge(_("Waits for an instructor"), Tone.WARNING), [*so_far, *details]
    if grade is not None and newest is not None and newest.graded and assignment.rules.best_attempt:
        return grade_badge(grade), [_("best attempt"), *details]
    if grade is not None and (newest is None or grade.id == newest.id):
        return grade_badge(grade), details
    if grade is not None:
        details.append(_("an earlier attempt graded {points}", points=grade_points(grade)))
    if assignment.submissions:
        is_late = newest is not None and newest.late
        badge = Badge(_("Handed in late"), Tone.WARNING) if is_late else Badge(_("Handed in"), Tone.GOOD)
        attempt = [_("attempt {number}", number=assignment.submissions)] if assignment.submissions > 1 else []
        return badge, [*attempt, *details]
    return _without_work(assignment, has_draft=has_draft), details


def _without_work(assignment: Assignment, *, has_draft: bool) -> Badge | None:
    if assignment.resit_needed is False:
        return Badge(_("You do not need this resit"))
    if assignment.joined_later:
        return Badge(_("Due before you joined"))
    if not assignment.is_open:
        return Badge(_("Closed, not handed in here"), Tone.BAD)
    if assignment.past_due:
        return Badge(_("Overdue"), Tone.BAD)
    return Badge(_("Not handed in"), Tone.WARNING) if has_draft else None


def _state_on_paper(chat: Chat, assignment: Assignment, own: OwnWork) -> Badge | None:
    if grade := own.grades.get(assignment.id):
        return grade_badge(grade)
    return Badge(_("{count} graded", count=assignment.graded)) if chat.role is Role.INSTRUCTOR else None


def open_button(assignment: Assignment) -> Button:
    return button(assignment.label, "assignments", assignment.id)
