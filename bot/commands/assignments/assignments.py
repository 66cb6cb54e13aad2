"""/assignments: the list with due dates and the student's own state, and single assignments."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.days import Days, read_days
from bot.chat import Chat
from bot.client import Assignment, AssignmentChange, Extension, Quiz, Team
from bot.commands.assignments import agenda, first_lines, router
from bot.commands.assignments.assignment_lines import assignment_row, open_button, own_work, state_fact
from bot.commands.assignments.list_sentences import read_assignment, read_due_days
from bot.commands.assignments.rating_links import missing_teams, rating_buttons
from bot.commands.assignments.record_sentences import record_or_syllabus
from bot.commands.assignments.student_view import PREVIEW, preview_assignment, preview_button
from bot.commands.assignments.subscription import set_subscription, subscribe_buttons
from bot.commands.routing import menu_button
from bot.content.files.hidden_parts import removed_from_assignment
from bot.content.reading.display import ShownPage, assignment_document, shown_instructions
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Attached, Listing, Row, Search, facts, in_panel
from bot.core.dates import Calendar
from bot.core.declarations.args import Arg, Choice, Option
from bot.core.declarations.meanings import Meaning, Reader, Sort
from bot.core.declarations.roles import GROUP, MAY_EXTEND, SIGNED_IN
from bot.core.errors import ignoring
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Content, lines, link, quote
from bot.replies import (
    FILE_NUMBER,
    PAGE,
    PAGE_ITEMS,
    button,
    card,
    file_card,
    files_or_buttons,
    paginate,
)
from bot.replies.admissions import own_admission
from bot.replies.assignment_changes import describe_change
from bot.replies.due_date_calendar import calendar_file, google_link, outlook_link
from bot.replies.earlier_files import EARLIER, earlier_button, show_earlier
from bot.replies.item_content import ItemContent, item_card
from bot.replies.late_day_lines import late_days_available
from bot.replies.publication import hidden_until, publication_buttons
from bot.replies.review_lines import hand_in_notes, review_buttons
from bot.replies.scheduled import waits_for_week
from bot.replies.spots import AT, Spot, with_spot
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from documents.language.name_order import by_family_name
from documents.language.name_search import fit
from documents.student_copy import student_text
from protos.limits import TITLE_CHARACTERS_MAX

CHANGES_SHOWN = 5

ASSIGNMENT = Arg("assignment", N_("Which assignment?"), parse=arguments.item_id("A"), label=N_("Assignment"))


_LEFT, _OVERDUE = "left", "overdue"
_ABOUT = Option(
    "about",
    N_("What do you want to know? due, left or overdue; of one assignment also open, attempts or points."),
    parse=arguments.one_of(
        first_lines.DUE, _LEFT, _OVERDUE, first_lines.OPEN, first_lines.ATTEMPTS, first_lines.POINTS
    ),
)


class _DueWithin(Option):
    def canonical(self, value: Days) -> str:
        return value.words


def _when(calendar: Calendar) -> Arg:
    return _DueWithin(
        "when",
        N_("Due when? For example today, “this week”, “next week” or “by fri”."),
        parse=partial(read_days, calendar),
        meaning=Meaning(Sort.DAYS, reader=Reader(read_due_days)),
    )


class AssignmentsArgs(TypedDict):
    page: int | None
    earlier: int | None
    preview: bool | None
    calendar: bool | None
    subscribe: bool | None
    about: str | None
    when: Days | None
    at: Spot | None
    assignment: str | None
    file: int | None
    title: str | None


@router.command(
    "assignments",
    N_("list assignments and due dates"),
    "/assignments A1",
    SIGNED_IN | GROUP,
    PAGE,
    EARLIER,
    PREVIEW,
    arguments.yes_no_option("calendar", N_("The due dates for your own calendar? Type yes.")),
    arguments.yes_no_option(
        "subscribe", N_("A private address for your calendar app? Type yes, or no to revoke it.")
    ),
    _ABOUT,
    _when,
    AT,
    replace(
        ASSIGNMENT, required=False, meaning=Meaning(Sort.ITEM, letters="A", reader=Reader(read_assignment))
    ),
    FILE_NUMBER,
    arguments.text_arg(
        "title", N_("Which assignment? Words from its title."), TITLE_CHARACTERS_MAX, required=False
    ),
    aside=True,
    label=N_("Assignments"),
    only_shows=lambda chat, values: values["subscribe"] is None,
    sentence_claim=record_or_syllabus,
    shows_own_record=True,
)
async def list_assignments(chat: Chat, values: AssignmentsArgs) -> Reply:
    if values["subscribe"] is not None:
        return await set_subscription(chat, on=values["subscribe"])
    if values["assignment"]:
        return await _open(chat, values["assignment"], values)
    return await _find(chat, values)


async def _find(chat: Chat, values: AssignmentsArgs) -> Reply:
    found = await chat.lms.get_all(Assignment)
    about, days = values["about"], values["when"]
    if not found and not (about == _LEFT and chat.role is Role.INSTRUCTOR):
        command = "newassignment" if chat.role is Role.INSTRUCTOR else "materials"
        subscribes = subscribe_buttons(chat) if values["calendar"] else []
        return card(_("There are no assignments yet."), buttons=[menu_button(command), *subscribes])
    words = values["title"]
    if words:
        found = [each for each in found if fit(words, each.title)]
        if not found:
            return card(
                _("No assignment has “{words}” in its title.", words=phrases.shorten(words)),
                Search(f"assignments:{PAGE.name}=1", _("Search by title"), words),
                buttons=[menu_button("assignments")],
            )
        if len(found) == 1:
            return await _open(chat, found[0].id, values)
    if about in {_LEFT, _OVERDUE, first_lines.DUE} or days:
        return await _agenda(chat, found, about, days)
    return await _list(chat, found, values)


async def _agenda(chat: Chat, found: Sequence[Assignment], about: str | None, days: Days | None) -> Reply:
    if about == _OVERDUE and chat.role is Role.STUDENT:
        return await agenda.what_is_overdue(chat, found)
    if about in {_LEFT, _OVERDUE}:
        return await agenda.what_is_left(chat, found, days)
    return await agenda.what_is_due(chat, found, days)


async def _list(chat: Chat, found: Sequence[Assignment], values: AssignmentsArgs) -> Reply:
    words = values["title"]
    soonest_first = sorted(found, key=by_urgency)
    if values["calendar"]:
        return _all_for_calendar(chat, soonest_first)
    own = await own_work(chat)
    shown = paginate(soonest_first, values["page"], "assignments", *([words] if words else []))
    to_calendar = button(_("Add to my calendar"), "assignments", "calendar=yes")
    return shown.card(
        ngettext("{count} assignment", "{count} assignments", len(found)),
        *shown.search(_("Search by title"), words),
        Listing([assignment_row(chat, each, own) for each in shown.items]),
        buttons=[to_calendar] if _upcoming(found) else [],
    ).at("assignments", words=words)


def _upcoming(assignments: Sequence[Assignment]) -> list[Assignment]:
    needed = (each for each in assignments if each.resit_needed is not False)
    return [
        each
        for each in needed
        if each.is_published and not (each.past_due or each.withdrawn or each.past_term)
    ]


def _all_for_calendar(chat: Chat, assignments: Sequence[Assignment]) -> Reply:
    upcoming = _upcoming(assignments)
    if not upcoming:
        return card(_("Nothing is due."), buttons=[menu_button("assignments"), *subscribe_buttons(chat)])
    return card(
        ngettext("{count} due date for your calendar", "{count} due dates for your calendar", len(upcoming)),
        _("Open the file to add them. If a date changes, open a new file: it moves the event."),
        _("For a link to Google Calendar or Outlook, choose an assignment."),
        Listing([_calendar_row(chat, each) for each in upcoming[:PAGE_ITEMS]]),
        buttons=subscribe_buttons(chat),
        files=[calendar_file(upcoming, chat.calendar.now())],
    )


def _calendar_row(chat: Chat, assignment: Assignment) -> Row:
    opens = button(assignment.label, "assignments", "calendar=yes", assignment.id)
    return Row(assignment.label, when=chat.calendar.when_due(assignment.due), button=opens)


def _one_for_calendar(chat: Chat, assignment: Assignment) -> Reply:
    return card(
        assignment.label,
        facts(
            assignment_rules.due_fact(assignment.due, assignment.rules, chat.calendar),
            ("Google", link(_("Add it"), google_link(assignment))),
            ("Outlook", link(_("Add it"), outlook_link(assignment))),
        ),
        buttons=[open_button(assignment)],
    )


async def _open(chat: Chat, assignment_id: str, values: AssignmentsArgs) -> Reply:
    """The assignment, or one of its files."""
    assignment = await find_assignment(chat, assignment_id)
    if values["calendar"]:
        return _one_for_calendar(chat, assignment)
    if values["preview"] and chat.role is Role.INSTRUCTOR:
        return await preview_assignment(chat, assignment, values["page"])
    if values["file"]:
        return await file_card(
            chat, assignment.id, assignment.rules.files, values["file"], open_button(assignment)
        )
    if (spot := values["at"]) and spot.file:
        files = assignment.rules.files
        reply = await file_card(chat, assignment.id, files, spot.file, open_button(assignment))
        reply = await with_spot(chat, reply, spot, assignment.id, files[spot.file - 1])
        return reply.at("assignments", f"{assignment.id}/{spot.in_address}")
    if values["earlier"] is not None:
        return await show_earlier(chat, "assignments", assignment, values["earlier"])
    about = first_lines.OPEN if values["about"] == _OVERDUE else values["about"]
    reply = await assignment_card(chat, assignment, about)
    return reply if about else reply.at("assignments", assignment.id)


async def assignment_card(chat: Chat, assignment: Assignment, about: str | None = None) -> Reply:
    return item_card(await assignment_content(chat, assignment, about))


@dataclass(frozen=True, slots=True)
class AssignmentContent(ItemContent):
    frequent_actions: Sequence[Button] = ()
    """Those of the actions that the staff's place keeps in sight."""


async def assignment_content(
    chat: Chat, assignment: Assignment, about: str | None = None, *, for_card: bool = True
) -> AssignmentContent:
    """Describes an assignment. A place gets less than the card: its document has the files and the students'
    instructions, its header has the due date, the points and the state, and a tab has the submissions."""
    chat.opened_id = assignment.id
    is_hidden = chat.role in {Role.STUDENT, Role.GROUP} and not assignment.has_opened
    files, document = assignment.rules.files if for_card else (), assignment_document(assignment)
    told: set[str | None] = {about} if for_card else {first_lines.DUE, first_lines.POINTS}
    details: list[Content] = [
        *(
            [_("Withdrawn: it accepts no submissions and does not count toward the total.")]
            if assignment.withdrawn
            else []
        ),
        *_hidden_line(chat, assignment),
        *([_("From a past term: it accepts no work.")] if assignment.past_term else []),
        await _facts(chat, assignment, told, with_state=for_card and not is_hidden),
        *_extended(chat, assignment),
        *late_days_available(assignment),
        *(hand_in_notes(assignment) if chat.role is Role.STUDENT and not assignment.submissions else []),
        *await own_admission(chat, assignment.id),
    ]
    if is_hidden and assignment.is_published and (assignment.withdrawn or assignment.past_term):
        details.append(_("It will not open."))
    elif is_hidden and assignment.is_published:
        details.append(_("You can read the instructions when it opens."))
    previews = []
    if chat.role is Role.INSTRUCTOR:
        removed = await removed_from_assignment(chat, assignment)
        if removed or not assignment.has_opened:
            previews.append(preview_button("assignments", assignment.id))
        details += removed
        details += await missing_teams(chat, assignment)
        details.append(await _extensions(chat, assignment))
        changes = [_change_row(chat, change) for change in assignment.changes[-CHANGES_SHOWN:]]
        details.append(Listing(changes, _("Changes")))
    sent, file_buttons = await files_or_buttons(chat, "assignments", assignment.id, assignment.id, files)
    # A student's copy can be smaller than the stored file.
    details.append(Attached([phrases.file_line(each.name, each.size) for each in sent]))
    instructions = await _instructions(chat, assignment, for_card=for_card)
    if instructions.lines and for_card:
        details.append(in_panel(*instructions.lines))
    elif instructions.lines:
        details.append(Listing([Row(_("Instructions as written"), body=lines(*instructions.lines))]))
    elif not (
        is_hidden or files or (document and not for_card) or assignment.questions or assignment.rules.on_paper
    ):
        details.append(_("No instructions."))
    steps = _next_steps(chat, assignment, with_submissions=for_card)
    more_actions = []
    if chat.role in {Role.STUDENT, Role.INSTRUCTOR}:
        more_actions += review_buttons(assignment)
    more_actions += await _poll_button(chat, assignment)
    more_actions += rating_buttons(chat, assignment)
    if not assignment.past_term:
        more_actions += publication_buttons(chat, assignment.id, assignment.state)
    return AssignmentContent(
        first_lines.first_line(chat, assignment, about),
        details,
        actions=[
            *instructions.links,
            *file_buttons,
            *earlier_button("assignments", assignment),
            *previews,
            *steps.actions,
        ],
        back=steps.back,
        more_actions=more_actions,
        files=[*instructions.pictures, *sent],
        document=document,
        frequent_actions=steps.frequent,
    )


def _hidden_line(chat: Chat, assignment: Assignment) -> list[str]:
    if assignment.is_published or assignment.withdrawn:
        return []
    if chat.role is not Role.INSTRUCTOR:
        return [assignment_rules.refusal(assignment, chat.calendar)]
    if assignment.rules.awaited_week_id and not assignment.publish_at:
        return [waits_for_week()]
    return [hidden_until(chat, assignment.publish_at)]


async def _facts(chat: Chat, assignment: Assignment, told: set[str | None], *, with_state: bool) -> Content:
    """Without what the first line or the header has `told`."""
    calendar, due, rules = chat.calendar, assignment.due, assignment.rules
    has_ended = assignment.withdrawn or assignment.past_term
    pairs = [] if has_ended else [assignment_rules.opening_fact(rules, calendar)]
    if first_lines.DUE not in told:
        label, when = assignment_rules.due_fact(due, rules, calendar)
        if assignment.past_term and not assignment.past_due:  # No time is left, whatever the date.
            when = calendar.deadline(due)
        pairs.append((label, when))
    pairs += [
        (_("Due for {section}", section=each.section), calendar.deadline(each.due))
        for each in assignment.section_dues
        if assignment.extended_due is None
    ]
    if first_lines.POINTS not in told:
        pairs.append(assignment_rules.points_fact(assignment.maximum))
    if with_state:
        pairs.append(state_fact(chat, assignment, await own_work(chat, assignment.id)))
    teams = _("up to {count} students", count=assignment.team_max) if assignment.team_max > 1 else None
    minutes = assignment.limit_minutes
    limit = ngettext("{count} minute, plus any extra time", "{count} minutes, plus any extra time", minutes)
    return facts(
        *pairs,
        assignment_rules.quiz_fact(assignment.questions),
        *ASSIGNMENT_SETTINGS.facts(replace(assignment.content, due=due), calendar),
        (_("Time limit"), limit if minutes else None),
        (_("Teams"), teams),
        (_("Your team"), await _own_team(chat, assignment)),
        (_("Tests"), _testing(assignment)),
    )


async def _own_team(chat: Chat, assignment: Assignment) -> str | None:
    """The members who have joined. Staff can also set teams where students cannot form any."""
    if chat.role is not Role.STUDENT or not chat.incoming.private:
        return None
    for team in await chat.lms.get_all(Team, assignment_id=assignment.id):
        names = [member.display_name for member in team.members if not member.invited]
        if len(names) > 1 and not team.invited:
            return phrases.names_together(names)
    return None


async def _instructions(chat: Chat, assignment: Assignment, *, for_card: bool) -> ShownPage:
    """Staff see a text with hidden parts as it was written, because the markup says which parts those are."""
    text = assignment.instructions
    if chat.role is Role.INSTRUCTOR and student_text(text) != text:
        return ShownPage([quote(text)])
    return await shown_instructions(chat, assignment) if for_card else ShownPage([])


def _extended(chat: Chat, assignment: Assignment) -> list[str]:
    if assignment.extended_due is None:
        return []
    if assignment.due_section:
        return [_("This is the due date of {section}.", section=assignment.due_section)]
    when = chat.calendar.deadline(assignment.everybodys_due)
    return [_("You have an extension. For everyone else it is due {when}", when=when)]


async def _extensions(chat: Chat, assignment: Assignment) -> Listing:
    """Later due dates and extra attempts of single students."""
    active = await active_extensions(chat, assignment)
    rows = [
        Row(each.student_name, [ngettext("{count} attempt", "{count} attempts", each.attempts_max)])
        for each in assignment.extra_attempts
    ]
    rows += [
        Row(each.student_name, when=chat.calendar.when_due(each.effective_due, _("due")))
        for each in active.values()
    ]
    return Listing(sorted(rows, key=lambda row: by_family_name(row.title)), _("Exceptions"))


def _change_row(chat: Chat, change: AssignmentChange) -> Row:
    changed = lines(*describe_change(change, chat.calendar))
    return Row(change.author, when=chat.calendar.when(change.changed_at), body=changed)


async def _poll_button(chat: Chat, assignment: Assignment) -> list[Button]:
    is_quiz = assignment.questions and not (assignment.withdrawn or assignment.past_term)
    if is_quiz and chat.role is Role.INSTRUCTOR and (await chat.lms.get(Quiz, assignment.id)).practice:
        return [button(_("Ask in the lecture"), "poll", f"quiz={assignment.id}")]
    return []


def column_button(assignment: Assignment) -> Button:
    """Opens the class list in the gradebook, with a cell for each student's points."""
    return button(_("Enter grades"), "gradebook", f"column={assignment.id}").in_page


@dataclass(frozen=True, slots=True)
class _Steps:
    actions: Sequence[Button]
    frequent: Sequence[Button] = ()
    back: Button | None = None


def _next_steps(chat: Chat, assignment: Assignment, *, with_submissions: bool) -> _Steps:
    if chat.role in {Role.STUDENT, Role.GROUP}:
        return _Steps(_steps_of_student(assignment), back=menu_button("assignments"))
    if chat.role is not Role.INSTRUCTOR:
        return _Steps([], back=menu_button("assignments"))
    to_submissions = [menu_button("submissions", f"assignment={assignment.id}")] if with_submissions else []
    if assignment.rules.on_paper and not assignment.withdrawn:
        return _steps_on_paper(assignment, to_submissions)
    return _steps_of_staff(chat, assignment, to_submissions)


def _steps_of_student(assignment: Assignment) -> list[Button]:
    if assignment.questions:  # The button shows the result after the quiz has closed.
        return [button(_("Open the quiz"), "quiz", assignment.id).primary]
    if not assignment.can_hand_in:
        return []
    steps = [button(_("Hand in"), "submit", assignment.id).primary]
    if assignment.team_max > 1:
        steps.append(menu_button("team", assignment.id))
    return steps


def _steps_on_paper(assignment: Assignment, to_submissions: Sequence[Button]) -> _Steps:
    enter = [button(_("Enter grades"), "grade", assignment.id).outside_page, column_button(assignment)]
    if assignment.submissions:
        actions = [menu_button("pending", assignment.id).primary, *to_submissions, *enter]
    else:
        actions = [way.primary for way in enter]
    actions.append(button(_("Grade one student"), "grade", assignment.id).in_page)
    scans = _("Scans") if assignment.submissions else _("Upload scans")
    actions.append(button(scans, "scans", assignment.id).in_page)
    frequent = []
    if not assignment.past_term:
        actions += [change.in_page for change in change_buttons(assignment)]
        frequent.append(_edit_button(assignment))
    actions.append(button(_("Gradebook"), "gradebook"))
    frequent.append(column_button(assignment))
    return _Steps(actions, frequent, menu_button("assignments"))


def _steps_of_staff(chat: Chat, assignment: Assignment, to_submissions: Sequence[Button]) -> _Steps:
    actions = list(to_submissions)
    if assignment.submissions and not assignment.questions:
        actions.append(button(_("Download submissions"), "download", assignment.id))
    if assignment.autograded:
        actions.append(menu_button("tests", assignment.id))
    if assignment.withdrawn or assignment.past_term:
        return _Steps(actions, back=menu_button("assignments"))
    frequent = [_edit_button(assignment), extension_button(assignment)]
    if not assignment.is_published:
        return _Steps(_steps_before_publishing(assignment, to_submissions), frequent)
    if assignment.questions:
        actions.append(button(_("Results"), "quiz", assignment.id).primary)
    else:
        actions.append(menu_button("pending", assignment.id).primary)
    if assignment.limit_minutes and chat.roles & MAY_EXTEND:
        actions.append(button(_("Who is writing"), "quiz", assignment.id, "step=writers"))
    actions.append(extension_button(assignment))
    actions += change_buttons(assignment)
    if not (assignment.questions or assignment.opens_later):
        actions.append(button(_("Hand in for a student"), "submitfor", assignment.id))
    if not (assignment.autograded or assignment.questions):
        actions.append(_add_tests_button(assignment))
    return _Steps(actions, frequent)


def _steps_before_publishing(assignment: Assignment, to_submissions: Sequence[Button]) -> list[Button]:
    actions = change_buttons(assignment)
    if not assignment.questions:
        if assignment.autograded:
            actions.append(menu_button("tests", assignment.id))
        else:
            actions.append(_add_tests_button(assignment))
        actions.append(menu_button("setteams", assignment.id))
    actions.append(extension_button(assignment))
    if assignment.submissions:
        actions += to_submissions
    return actions


def _add_tests_button(assignment: Assignment) -> Button:
    return button(_("Add tests"), "tests", assignment.id, "set").in_page


def extension_button(assignment: Assignment) -> Button:
    return button(_("Grant an extension"), "extend", assignment.id)


def _edit_button(assignment: Assignment) -> Button:
    return button(_("Edit"), "changequiz" if assignment.questions else "changeassignment", assignment.id)


def change_buttons(assignment: Assignment) -> list[Button]:
    buttons = [_edit_button(assignment)]
    if assignment.questions:
        buttons.append(button(_("Dates and rules"), "changeassignment", assignment.id))
    return buttons


async def find_assignment(chat: Chat, assignment_id: str) -> Assignment:
    """Raises BadValue with a list of the open assignments if there is no such assignment."""
    with ignoring("NOT_FOUND"):
        return await chat.lms.get(Assignment, assignment_id)
    open_ones = ", ".join(each.label for each in await chat.lms.get_all(Assignment) if each.is_open)
    if not open_ones:
        raise BadValue(_("There is no assignment {assignment}. None is open.", assignment=assignment_id))
    raise BadValue(
        _(
            "There is no assignment {assignment}. Open assignments: {others}.",
            assignment=assignment_id,
            others=open_ones,
        )
    )


async def find_quiz(chat: Chat, assignment_id: str) -> Assignment:
    """Raises BadValue if the assignment does not exist or is no quiz."""
    quiz = await find_assignment(chat, assignment_id)
    if not quiz.questions:
        raise BadValue(_("{assignment} is not a quiz.", assignment=quiz.label))
    return quiz


async def find_changeable(chat: Chat, assignment_id: str) -> Assignment:
    assignment = await find_assignment(chat, assignment_id)
    require_not_withdrawn(assignment, assignment.label)
    return assignment


def team_size(assignment: Assignment) -> list[str]:
    """The rule for teams, if students can form them."""
    if assignment.team_max < 2:
        return []
    return [_("Students can form teams of up to {count}", count=assignment.team_max)]


def _testing(assignment: Assignment) -> str:
    if not assignment.autograded:
        return ""
    runs = unless_zero("{count} test run a day", "{count} test runs a day", assignment.runs_per_day)
    names = ", ".join(assignment.student_files)
    needed = [_("they need {files}", files=names)] if names else []
    return "; ".join([_("run when work is handed in"), *needed, *runs])


def require_not_withdrawn(assignment: Assignment, title: str) -> None:
    """Raises BadValue if the assignment was withdrawn or belongs to a past term."""
    if assignment.past_term:
        raise BadValue(_("{assignment} belongs to a past term.", assignment=title))
    if assignment.withdrawn:
        raise BadValue(_("{assignment} was withdrawn.", assignment=title))


async def active_extensions(chat: Chat, assignment: Assignment) -> dict[str, Extension]:
    """The newest extension of each student, without revoked ones."""
    granted = await chat.lms.get_all(Extension, assignment_id=assignment.id)
    newest = {extension.student: extension for extension in granted}
    return {who: each for who, each in newest.items() if each.due > assignment.everybodys_due}


async def assignment_choices(chat: Chat, values: object) -> list[Choice]:
    """All assignments as choices, without withdrawn ones. Raises BadValue if there are none."""
    found = await chat.lms.get_all(Assignment, without_counts=True)
    why_none = _("All assignments were withdrawn.") if found else _("There are no assignments yet.")
    return arguments.item_choices((each for each in found if not each.withdrawn), why_none)


CHOSEN_ASSIGNMENT = replace(
    ASSIGNMENT, choices=assignment_choices, known=arguments.only_choice(assignment_choices)
)


def by_urgency(assignment: Assignment) -> tuple[int, float]:
    """Sorts upcoming assignments by due date, then those that open later, then past ones, newest first."""
    if assignment.opens_later:
        return 1, assignment.opens_later.timestamp()
    return (2, -assignment.due.timestamp()) if assignment.past_due else (0, assignment.due.timestamp())
