"""/extend and /allowattempt: a later due date, or another attempt, for one student and their team."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict

from bot import arguments
from bot.arguments import people, student_lists
from bot.arguments.assignment_rules import refusal
from bot.arguments.people import student_name
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import (
    Access,
    Assignment,
    Extension,
    ListSlice,
    LmsError,
    NewExtension,
    NewExtraAttempt,
    Receipt,
    User,
)
from bot.commands.assignments import router
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import (
    CHOSEN_ASSIGNMENT,
    active_extensions,
    find_assignment,
    find_changeable,
)
from bot.commands.assignments.extension_sentences import waiting_request
from bot.commands.assignments.extension_words import (
    HAND_IN,
    USUAL,
    ExtendArgs,
    due_arg,
    extension_question,
    new_due,
    not_late,
    only_extended,
)
from bot.commands.assignments.list_extensions import extend_for_list, preview_for_list
from bot.commands.assignments.section_dates import (
    answers_warning,
    extend_for,
    new_date_line,
    preview_for,
    section_called,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import DateArg, PeopleArg
from bot.core.declarations.args import Choice, CountedChoices, PartQuestion
from bot.core.declarations.confirmation import Card, Confirmation
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.naming import People
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.errors import BadArgument, ignoring, unless_failed
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.phrases import names_together
from bot.core.previews.effect_values import ClassDue, ForTeam, KeepsLaterDate, UsedAttempts
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.richtext import bold
from bot.replies import button, card, saved_card
from bot.replies.early_reading import published_solutions
from bot.replies.notified import who_is_notified


def _section_or_students(words: str) -> str:
    return ",".join(student_lists.usernames(words))


async def _require_student_or_section(chat: Chat, words: str) -> None:
    names = words.split(",")
    if len(names) > 1 or await section_called(chat, names[0]) is None:
        await student_lists.names_of(chat, names)


async def _count_students(chat: Chat, values: object) -> int:
    return (await chat.lms.get_part(User, ListSlice(0, 1), enabled_role=Role.STUDENT.value)).total


async def _students_as_choices(chat: Chat, values: object) -> list[Choice]:
    students = await people.student_names(chat.lms)
    if not students:
        raise BadValue(_("There are no students yet."))
    return [Choice(username, phrases.shorten(name)) for username, name in students.items()]


_ASSIGNMENT = replace(CHOSEN_ASSIGNMENT, check=find_changeable)
STUDENT = PeopleArg(
    "student",
    N_("Which student?"),
    parse=people.person_name,
    choices=CountedChoices(_students_as_choices, _count_students),
    check=student_name,
    people=People("students"),
    label=N_("Student"),
)


async def extension_warnings(chat: Chat, assignment: Assignment, student: str, due: datetime) -> list[str]:
    """Why an extension until `due` may not do what staff expect."""
    if chat.calendar.is_past(due):
        return [_("It only excuses work that was handed in until then.")]
    warnings = await answers_warning(chat, assignment, due)
    warnings += await published_solutions(chat.lms, assignment)
    if assignment.rules.attempts_max or assignment.rules.final_grade or assignment.rules.reviews:
        assignment = await chat.lms.assignment_for(assignment.id, student)
    if assignment.attempts_left == 0:
        name = await student_name(chat, student)
        warnings.append(
            _("{student} has no attempts left. You can allow another one in the next step.", student=name)
        )
    return warnings


async def preview_extension(chat: Chat, values: ExtendArgs) -> Reply | Card:
    assignment = await find_assignment(chat, values["assignment"])
    due = await new_due(chat, values)
    with _explaining_refused_date(chat, assignment, due):
        return await _preview_new_date(chat, values, assignment, due)


async def _preview_new_date(
    chat: Chat, values: ExtendArgs, assignment: Assignment, due: datetime
) -> Reply | Card:
    """Builds the card for a list of students, a section, or one student."""
    chosen, *others = values["student"].split(",")
    takes_back = values["due"] == USUAL
    if others:
        return await preview_for_list(chat, assignment, [chosen, *others], due, takes_back=takes_back)
    if section := await section_called(chat, chosen):
        return await preview_for(chat, assignment, section, due)
    student = await student_name(chat, chosen)
    if takes_back and chosen not in await active_extensions(chat, assignment):
        raise BadValue(
            _("{student} has no extension for {assignment}.", student=student, assignment=assignment.label)
        )
    if values["due"] == HAND_IN and due <= (await chat.lms.assignment_for(assignment.id, chosen)).due:
        raise await not_late(chat, chosen, assignment.label)
    preview = await _preview(chat, NewExtension(assignment_id=assignment.id, student=chosen, due=due))
    warnings = await extension_warnings(chat, assignment, chosen, due)
    shown = extension_card(chat, assignment, student, due, preview, warnings, takes_back=takes_back)
    is_plain = isinstance(values["due"], datetime) and not concerns_teammates(preview) and not warnings
    return Card(shown, "", only_repeats_input=True) if is_plain and chat.incoming.form else shown


async def _preview(chat: Chat, request: NewExtension | NewExtraAttempt) -> Preview:
    """Asks the nodes what the write would do. The card's button agrees to that."""
    with collecting_previews() as previews:
        await chat.lms.previewing.post(chat.request_id, request)
    report(preview := Preview.sum_of(previews))
    return preview


def concerns_teammates(preview: Preview) -> bool:
    return bool(preview.effects_of(ForTeam, KeepsLaterDate))


def extension_card(
    chat: Chat,
    assignment: Assignment,
    student: str,
    due: datetime,
    preview: Preview,
    warnings: Sequence[str],
    *,
    takes_back: bool = False,
) -> Reply:
    """Describes the preview of an extension for one student and their team."""
    question = extension_question(assignment, _recipients(preview, student), takes_back=takes_back)
    class_due = preview.effect(ClassDue)
    everybodys = chat.calendar.deadline(class_due.when if class_due else assignment.everybodys_due)
    details = [_("Due date for everyone else: {when}", when=everybodys)]
    if preview.effect(ForTeam):
        details.append(_("They are a team, so the extension applies to all of them."))
    details += _later_dates(chat, preview)
    return card(f"{question} {new_date_line(chat, due)}", *details, *map(bold, warnings))


def _later_dates(chat: Chat, preview: Preview) -> list[str]:
    """Returns a line for each student for whom a later date counts instead of the new one."""
    lines = []
    for kept in preview.values_of(KeepsLaterDate):
        when = chat.calendar.deadline(kept.when)
        lines.append(_("{student} keeps a later date: {when}", student=kept.student.name, when=when))
    return lines


def _recipients(preview: Preview, student: str) -> str:
    """Names those who get the extension or the attempt: members of the team, or else only the student."""
    team = preview.effect(ForTeam)
    return names_together([member.name for member in team.students] if team else [student])


@contextmanager
def _explaining_refused_date(chat: Chat, assignment: Assignment, given: datetime | None) -> Iterator[None]:
    """Explains in the user's time zone why the nodes refuse the new due date, and asks for it again."""
    try:
        yield
    except LmsError as error:
        refused = error.field_errors.get("due")
        if refused and refused.reason == "NEEDED_AFTER_CUTOFF":
            when = chat.calendar.deadline(datetime.fromisoformat(refused.values["cutoff"]))
            why = _("{assignment} closed on {when}.", assignment=assignment.label, when=when)
        elif given and refused and refused.reason in {"EXTENSION_BEFORE_DUE", "SECTION_DUE_EARLIER"}:
            why = _too_early(chat, assignment, given, datetime.fromisoformat(refused.values["due"]))
        else:
            raise
        raise BadArgument("due", why) from error


def _too_early(chat: Chat, assignment: Assignment, given: datetime, class_due: datetime) -> str:
    return _(
        "{given} is too early: {assignment} is due {due} for everyone. Give a later date, for "
        "example {later}; +3d means three days from today.",
        given=chat.calendar.deadline(given),
        assignment=assignment.label,
        due=chat.calendar.deadline(class_due),
        later=chat.calendar.canonical(class_due + timedelta(days=3)),
    )


@router.command(
    "extend",
    N_("extend a due date for a student or a section"),
    '/extend A1 ada "fri 18:00"',
    MAY_EXTEND,
    replace(_ASSIGNMENT, known=only_extended),
    replace(
        STUDENT,
        prompt=N_("For whom? A student or a section."),
        check=_require_student_or_section,
        people=People("students", or_section=True, with_commas=True),
        parse=_section_or_students,
        input=Input(Kind.PERSON, rows=replace(student_lists.PICKER, is_for=lambda word: "," in word)),
        label=N_("Student or section"),
        hint=N_("One name, or several with commas."),
    ),
    due_arg,
    confirm=Confirmation(preview_extension),
    title=N_("Extension"),
    submit_label=N_("Grant"),
    sentence_fit=on_open_work,
    sentence_claim=waiting_request,
)
async def extend(chat: Chat, values: ExtendArgs) -> Reply:
    due = await new_due(chat, values)
    chosen, *others = values["student"].split(",")
    if others:
        return await extend_for_list(chat, values["assignment"], [chosen, *others], due)
    if section := await section_called(chat, chosen):
        return await extend_for(chat, values["assignment"], section, due)
    receipt = await chat.lms.post(
        chat.request_id, NewExtension(assignment_id=values["assignment"], student=chosen, due=due)
    )
    extension = receipt.item
    details, buttons = await extension_result(chat, extension, receipt)
    return saved_card(
        receipt,
        _(
            "{student} has until {when} for {assignment}",
            student=extension.student_name,
            when=chat.calendar.deadline(extension.effective_due),
            assignment=phrases.item_label(extension.assignment_id),
        ),
        *details,
        buttons=buttons,
    )


async def extension_result(
    chat: Chat, extension: Extension, receipt: Receipt[Any]
) -> tuple[list[str], list[Button]]:
    """Returns the lines and buttons after an extension: who is notified, and the assignment."""
    # The extension is granted anyway.
    assignment = await unless_failed(chat.lms.assignment_for(extension.assignment_id, extension.student))
    buttons = [open_button(assignment)] if assignment else []
    if assignment and assignment.attempts_left == 0:
        buttons.insert(0, another_attempt_button(assignment.id, extension.student))
    partners = [teammate.name for teammate in receipt.teammates]
    notified = (
        _("So do the others in the team: {names}. The team is notified.", names=names_together(partners))
        if partners
        else _("{student} is notified.", student=extension.student_name)
    )
    return [who_is_notified(receipt, notified)], buttons


def another_attempt_button(assignment_id: str, student: str) -> Button:
    return button(_("Allow another attempt"), "allowattempt", assignment_id, student).about(student)


class AllowAttemptArgs(TypedDict):
    assignment: str
    student: str
    due: datetime | Literal[""] | None


def _extra_attempt(values: AllowAttemptArgs) -> NewExtraAttempt:
    return NewExtraAttempt(
        assignment_id=values["assignment"], student=values["student"], due=values["due"] or None
    )


async def _require_no_attempt_left(chat: Chat, request: NewExtraAttempt) -> None:
    """Raises LmsError ATTEMPTS_LEFT if the student only needs more time. The nodes say so only for a request
    without a date: with one, they would grant an extension that cannot be undone."""
    with collecting_previews(), ignoring("INVALID_FIELD"):
        await chat.lms.previewing.post(chat.request_id, replace(request, due=None))


async def preview_attempt(chat: Chat, values: AllowAttemptArgs) -> Reply:
    assignment = await chat.lms.assignment_for(values["assignment"], values["student"])
    student, due = await student_name(chat, values["student"]), values["due"]
    title = assignment.label
    if assignment.access in {Access.ON_PAPER, Access.NOT_OPEN}:
        raise BadValue(refusal(assignment, chat.calendar))
    request = _extra_attempt(values)
    if request.due:
        await _require_no_attempt_left(chat, request)
    with _explaining_refused_date(chat, assignment, request.due):
        preview = await _preview(chat, request)
    used = preview.effect(UsedAttempts)
    if due:
        dates = [_("Due {when}", when=chat.calendar.due(due)), *_later_dates(chat, preview)]
    else:
        dates = _unchanged_dates(chat, assignment, student, preview)
    return card(
        _(
            "Allow {student} another attempt at {assignment}?",
            student=_recipients(preview, student),
            assignment=title,
        ),
        ngettext(
            "Handed in {count} time so far", "Handed in {count} times so far", used.count if used else 0
        ),
        *dates,
        *(await answers_warning(chat, assignment, due) if due else []),
        *map(bold, await published_solutions(chat.lms, assignment)),
    )


def _unchanged_dates(chat: Chat, assignment: Assignment, student: str, preview: Preview) -> list[str]:
    """Says when another attempt is due without a new date. `assignment` has only the student's date."""
    when = chat.calendar.due(assignment.due)
    if not preview.effect(ForTeam):
        if assignment.past_due:
            return [_("Due {when}: it will be late", when=when)]
        return [_("Due {when}", when=when)]
    if assignment.past_due:
        own = _("Due {when} for {student}, for whom it will be late", when=when, student=student)
    else:
        own = _("Due {when} for {student}", when=when, student=student)
    return [own, _("Each member's own due date applies.")]


async def _new_due_date(chat: Chat, values: AllowAttemptArgs) -> PartQuestion | None:
    """Asks for a date if the work would be late or refused."""
    if values["due"] is not None:
        return None
    assignment = await chat.lms.assignment_for(values["assignment"], values["student"])
    if assignment.can_hand_in or assignment.rules.on_paper or not assignment.past_due:
        return None
    student = await student_name(chat, values["student"])
    return PartQuestion(
        _(
            "{assignment} was due {when}. Until when can {student} hand in? For example +2d.",
            assignment=assignment.label,
            when=chat.calendar.deadline(assignment.due),
            student=student,
        ),
        keep=str,
    )


async def _keep_due_date(chat: Chat, values: AllowAttemptArgs) -> list[Choice]:
    assignment = await chat.lms.assignment_for(values["assignment"], values["student"])
    if assignment.closed_since:
        return []
    return [Choice("no", _("No new date: it will be late"))]


class _DueOrNo(DateArg):
    def canonical(self, value: datetime | str) -> str:
        return super().canonical(value or "no")


@router.command(
    "allowattempt",
    N_("allow one student another attempt"),
    "/allowattempt A1 ada",
    MAY_EXTEND,
    _ASSIGNMENT,
    STUDENT,
    lambda calendar: _DueOrNo(
        "due",
        N_("A new due date for the student? Give one if the old one has passed."),
        parse=arguments.or_no(calendar.parse),
        required=False,
        choices=_keep_due_date,
        parts=_new_due_date,
        label=N_("New due date"),
        hint=N_("Give one if the old one has passed."),
        calendar=calendar,
    ),
    confirm=Confirmation(preview_attempt, label=N_("Allow")),
    title=N_("Another attempt"),
)
async def allow_attempt(chat: Chat, values: AllowAttemptArgs) -> Reply:
    student = await student_name(chat, values["student"])
    receipt = await chat.lms.post(chat.request_id, _extra_attempt(values))
    names = [student, *(teammate.name for teammate in receipt.teammates)]
    assignment = receipt.item
    return saved_card(
        receipt,
        _(
            "Another attempt at {assignment} for {student}",
            student=names_together(names),
            assignment=assignment.label,
        ),
        who_is_notified(
            receipt,
            _("The team is notified.") if len(names) > 1 else _("{student} is notified.", student=student),
        ),
        buttons=[open_button(assignment)],
    )
