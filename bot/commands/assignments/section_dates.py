"""/extend for a whole section."""

from datetime import datetime

from bot.arguments import people
from bot.arguments.sections import find_section, sections_called
from bot.chat import Chat
from bot.client import Assignment, NewSectionDue, Quiz, Section, User
from bot.core import phrases
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import bold
from bot.replies import button, card, saved_card
from bot.replies.early_reading import published_solutions


async def section_called(chat: Chat, words: str) -> Section | None:
    """Finds the section that the words name, unless they are a student's user name. Raises BadValue if
    several match."""
    if people.names_of_students(await chat.lms.get_for(User, [words])).get(words):
        return None
    sections = {each.id: each for each in await chat.lms.get_all(Section)}
    return sections[find_section(words, sections)] if sections_called(words, sections) else None


async def answers_warning(chat: Chat, assignment: Assignment, until: datetime | None) -> list[str]:
    """Warns if a new date reopens a quiz whose right answers were shown. `until` is None if it no longer
    closes."""
    if not assignment.questions or (until and chat.calendar.is_past(until)):
        return []
    quiz = await chat.lms.get(Quiz, assignment.id)
    warning = _("The quiz has closed, so the class may have seen the right answers.")
    return [warning] if quiz.answers_shown and not quiz.practice else []


async def reopening_warnings(chat: Chat, assignment: Assignment, until: datetime | None) -> list[str]:
    """The warnings for a new closing date of a section or the class. `until` is as for `answers_warning`."""
    warnings = await answers_warning(chat, assignment, until)
    reopens = assignment.closed_since and not (until and chat.calendar.is_past(until))
    if reopens and assignment.questions and assignment.rules.attempts_max and assignment.submissions:
        warnings.append(
            _(
                "Attempts that were graded when the quiz closed cannot be continued. You can allow a "
                "student another one afterwards."
            )
        )
    return warnings


def new_date_line(chat: Chat, due: datetime) -> str:
    if chat.calendar.is_past(due):
        return _("The new date has passed: {when}", when=chat.calendar.deadline(due))
    return _("New due date: {when}", when=chat.calendar.due(due))


async def preview_for(chat: Chat, assignment: Assignment, section: Section, due: datetime) -> Reply:
    await chat.lms.previewing.post(
        chat.request_id, NewSectionDue(assignment_id=assignment.id, sections=[section.id], due=due)
    )
    question = _(
        "Give {section} its own due date for {assignment}?", section=section.id, assignment=assignment.label
    )
    return card(
        f"{question} {new_date_line(chat, due)}",
        ngettext("{count} student", "{count} students", section.students),
        _("Due date for everyone else: {when}", when=chat.calendar.deadline(assignment.everybodys_due)),
        *([_("The cut-off moves with it.")] if assignment.closes else []),
        _("Later extensions stay. A team has the latest date of its members' sections."),
        *map(bold, await reopening_warnings(chat, assignment, due)),
        *map(bold, [] if chat.calendar.is_past(due) else await published_solutions(chat.lms, assignment)),
    )


async def extend_for(chat: Chat, assignment_id: str, section: Section, due: datetime) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id, NewSectionDue(assignment_id=assignment_id, sections=[section.id], due=due)
    )
    students, effects = receipt.changed, receipt.item
    notified = ngettext("{count} student is notified.", "{count} students are notified.", students)
    return saved_card(
        receipt,
        _(
            "{section} has until {when} for {assignment}",
            section=section.id,
            when=chat.calendar.deadline(due),
            assignment=phrases.item_label(assignment_id),
        ),
        *([notified] if effects.notified and receipt.report.notifies else []),
        buttons=[button(phrases.open_item(assignment_id), "assignments", assignment_id)],
    )
