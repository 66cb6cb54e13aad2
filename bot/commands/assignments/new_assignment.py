"""/newassignment and /copyassignment."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime

from bot import arguments
from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import (
    Assignment,
    AssignmentContent,
    Autograder,
    AutograderSettings,
    File,
    ListSlice,
    NewAutograder,
    Quiz,
    Receipt,
    RubricLine,
    Team,
)
from bot.client.derived import LatePolicy
from bot.client.quizzes import encoded_assignment
from bot.client.teams import team_change
from bot.commands.assignments import router
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import ASSIGNMENT, assignment_choices, find_assignment, team_size
from bot.commands.assignments.copied_dates import (
    copy_section_dates,
    encoded_section_dates,
    moved_rules,
    section_lines,
)
from bot.commands.assignments.first_state import (
    IN_WEEK,
    PUBLISHED,
    FirstState,
    choose_state,
    created_lines,
    first_rules,
    label_in_week,
    next_button,
    saving_question,
    state_buttons,
)
from bot.commands.assignments.new_sentences import complete_work, described_work, with_plain_days
from bot.commands.assignments.rating_links import missing_teams
from bot.commands.assignments.resits import RESIT, resit_cap, resit_line
from bot.commands.routing import menu_button
from bot.content.files.hidden_parts import removed_from_assignment
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts, rearranged
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg, NameArg, OptionalFiles, TextArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import PREPARED, AmendableConfirmation, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument, BadArguments
from bot.core.i18n import N_, _
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Content, bold, lines, quote
from bot.replies import button, card, in_rows, saved_card, total_group, upload_files
from bot.replies.assignment_changes import early_marks
from bot.replies.early_reading import readable_exam
from bot.settings import default_penalty
from bot.settings.assignments import ASSIGNMENT_SETTINGS


class NewAssignmentArgs(Prepared, FirstState):
    title: str
    points: int
    due: datetime
    group: str | None
    opens: datetime | None
    cutoff: datetime | None
    attempts: int | None
    late: LatePolicy | None
    min: int | None
    rubric: tuple[RubricLine, ...] | None
    best: bool | None
    latedays: int | None
    paper: bool | None
    ratings: datetime | None
    ratingcriteria: str | None
    instructions: str | None
    files: tuple[FileRef, ...]


class _DueOrExam(DateArg):
    """Only an exam on paper can be in the past: it is often entered when its grades are there."""

    async def validate(self, chat: Chat, values: Callable[[], NewAssignmentArgs]) -> None:
        given = values()
        if not given["paper"] and given["due"] <= self.calendar.now():
            when = self.calendar.deadline(given["due"])
            raise BadValue(_("{when} is in the past. That needs the option “Exam on paper”.", when=when))


def _due_or_exam_arg(calendar: Calendar) -> Arg:
    return ASSIGNMENT_SETTINGS["due"].arg(_DueOrExam, parse=calendar.parse_any)(calendar)


async def _likely_group(chat: Chat, values: NewAssignmentArgs) -> str | None:
    group = await total_group.by_title(chat, values["title"])
    return group or ("" if values["points"] == 0 else group)


async def preview_assignment(chat: Chat, values: NewAssignmentArgs) -> Card:
    default = await default_penalty.read(chat.lms)
    group = await total_group.choose(chat, values["group"], await _likely_group(chat, values))
    content = _content(values, default, group.name)
    _require_consistent(chat, values, has_penalty=bool(content.rules.late))
    shown, has_remarks = _publication_card(chat, content, values["files"], group.notes)
    shown = replace(shown, buttons=(*shown.buttons, *in_rows(state_buttons(content.rules))))
    if values["group"] is None and group.name and not content.rules.unpublished:
        has_remarks = True
    if chat.began_plainly and not (values["instructions"] or values["files"] or values["paper"]):
        shown = shown.with_line(_("To add instructions, send text or files now."))
    prepared = default_penalty.encoded(default) + (group.name and f"\n{group.name}")
    return Card(shown, prepared, only_repeats_input=not has_remarks)


@router.command(
    "newassignment",
    N_("create an assignment"),
    '/newassignment "Elections" 20 "fri 18:00" cutoff=+10d late=10%/day Explain PreVote.',
    MAY_ASSIGN,
    *ASSIGNMENT_SETTINGS.without("instructions").args(
        due=_due_or_exam_arg, group=total_group.arg(_likely_group), **default_penalty.args()
    ),
    PUBLISHED,
    IN_WEEK,
    ASSIGNMENT_SETTINGS["instructions"].arg(TextArg, named=False, rest=True, grows_on_card=True),
    OptionalFiles(
        "files",
        N_("What are the instructions? Send text, files or both, then choose Done."),
        label=N_("Files"),
    ),
    confirm=AmendableConfirmation(preview_assignment, amend=choose_state, by_buttons=True),
    submit_label=lambda given: label_in_week(given) or N_("Publish"),
    label=N_("New assignment"),
    sentence_tags=with_plain_days,
    sentence_row=complete_work,
    sentence_claim=described_work,
)
async def create_assignment(chat: Chat, values: NewAssignmentArgs) -> Reply:
    files = await upload_files(chat, values["files"])
    penalty, _break, group = (values.get(PREPARED) or "").partition("\n")
    default = default_penalty.decoded(penalty)
    content = default_penalty.for_request(_content(values, default, group), default)
    task = content.title, content.instructions, content.points, content.due
    return await _published(
        chat, await chat.lms.add_assignment(chat.request_id, *task, replace(content.rules, files=files))
    )


class CopyAssignmentArgs(Prepared):
    assignment: str
    title: str
    due: datetime
    opens: datetime | None
    group: str | None
    resit: int | None


async def _group_of_original(chat: Chat, values: CopyAssignmentArgs) -> str | None:
    if not values["assignment"] or values["resit"] is not None:
        return ""
    return await total_group.of_original(
        chat, await chat.lms.get(Assignment, values["assignment"]), values["title"]
    )


def _opening_of_copy(calendar: Calendar) -> Arg:
    hint = N_("Empty: it moves with the due date. A past date opens it at once.")
    return ASSIGNMENT_SETTINGS["opens"].arg(parse=calendar.parse_any_opening, hint=hint)(calendar)


async def _groups_for_copy(chat: Chat, values: CopyAssignmentArgs) -> list[Choice]:
    """A resit has only the last choice, which is no group."""
    found = await total_group.choices_with_none(chat)
    return found if values["resit"] is None else found[-1:]


async def preview_copy(chat: Chat, values: CopyAssignmentArgs) -> Card:
    template = await find_assignment(chat, values["assignment"])
    group = await total_group.choose(chat, values["group"], await _group_of_original(chat, values))
    if group.name and values["resit"] is not None:
        raise BadArgument("group", _("A resit has no group, because it counts in place of the first try."))
    content = total_group.put(
        _copied(chat, template, values), group.name, uncounted=group.uncounted and values["resit"] is None
    )
    notes = [*section_lines(chat, template, content.due), *(group.notes if values["resit"] is None else [])]
    quiz = await chat.lms.get(Quiz, template.id) if template.questions else None
    shown, _has_warning = _publication_card(chat, content, template.rules.files, notes, template.questions)
    for line in early_marks(content.rules.attempts_max) if quiz and not quiz.practice else ():
        shown = shown.with_line(line)
    for line in await _teams_of_copy(chat, template):
        shown = shown.with_line(line)
    if values["resit"] is not None:
        shown = shown.with_line(await resit_line(chat, template, values["resit"]))
    content = default_penalty.for_request(content, await default_penalty.read(chat.lms))
    section_dates = encoded_section_dates(chat, template, content.due)
    return Card(shown, f"{encoded_assignment(content, quiz)}\n{section_dates}")


@router.command(
    "copyassignment",
    N_("create an assignment like another one"),
    '/copyassignment A1 "Elections, part 2" fri 18:00',
    MAY_ASSIGN,
    replace(
        ASSIGNMENT,
        prompt=N_("Which assignment do you want to copy?"),
        parse=arguments.never_text(ASSIGNMENT.parse),
        choices=assignment_choices,
    ),
    ASSIGNMENT_SETTINGS["title"].arg(NameArg, prompt=N_("What is the title of the new assignment?")),
    ASSIGNMENT_SETTINGS["due"].arg(),
    _opening_of_copy,
    total_group.arg(_group_of_original, _groups_for_copy),
    RESIT,
    confirm=Confirmation(preview_copy),
    title=N_("Copy an assignment"),
)
async def copy_assignment(chat: Chat, values: CopyAssignmentArgs) -> Reply:
    template = await find_assignment(chat, values["assignment"])
    tests = await _copied_tests(chat, template)
    copy, _break, section_dates = values[PREPARED].partition("\n")
    most = values["resit"]
    in_total = None if most is None else await resit_line(chat, template, most)
    cap = None if most is None else resit_cap(template, most)
    receipt = await chat.lms.add_copy(chat.request_id, template.id, copy, resit_cap=cap)
    if tests is not None:
        await chat.lms.post(
            f"{chat.request_id}-tests", NewAutograder(assignment_id=receipt.item.id, settings=tests)
        )
    if template.team_max > 1:
        change = team_change(receipt.item.id, (), template.team_max)
        await chat.lms.set_teams(f"{chat.request_id}-teams", change)
        receipt = replace(receipt, item=replace(receipt.item, team_max=template.team_max))
    await copy_section_dates(chat, section_dates, receipt.item)
    reply = await _published(chat, receipt, in_total)
    return reply if tests is None else reply.with_line(_("It has the same tests."))


async def _teams_of_copy(chat: Chat, template: Assignment) -> list[str]:
    has_teams = (await chat.lms.get_part(Team, ListSlice(0, 1), assignment_id=template.id)).total
    left_out = [_("The teams are not copied. You can set them afterwards.")] if has_teams else []
    return [*team_size(template), *left_out]


async def _copied_tests(chat: Chat, template: Assignment) -> AutograderSettings | None:
    if not template.autograded:
        return None
    settings = (await chat.lms.get(Autograder, template.id)).settings
    file, data = await chat.lms.download(template.id, settings.tests.sha256)
    await chat.lms.upload(file.name, file.media_type, data)
    return settings


def _copied(chat: Chat, template: Assignment, values: CopyAssignmentArgs) -> AssignmentContent:
    """Raises LmsError if the copy would open after its due date."""
    due = values["due"]
    rules = moved_rules(chat.calendar, template, due)
    rules = replace(rules, opens=values["opens"] or rules.opens)
    if wrong := _late_opening(chat, rules.opens, due):
        raise BadArguments(wrong)
    return AssignmentContent(
        values["title"], template.instructions, template.points, due, rules, template.hundredths
    )


def _publication_card(
    chat: Chat,
    content: AssignmentContent,
    files: Sequence[File | FileRef],
    notes: Sequence[str],
    questions: int = 0,
) -> tuple[Reply, bool]:
    """Also returns whether the card has a warning."""
    has_task = content.instructions or files or questions or content.rules.on_paper
    warnings = readable_exam(content, has_files=bool(files))
    shown = card(
        saving_question(content.title, content.rules)
        or _("Publish the assignment “{title}”?", title=content.title),
        _described(chat, content, files, questions),
        *notes,
        *([] if has_task else [_("No instructions.")]),
        *([quote(content.instructions)] if content.instructions else []),
        *map(bold, warnings),
    )
    return shown, bool(warnings)


async def _published(chat: Chat, receipt: Receipt[Assignment], in_total: str | None = None) -> Reply:
    """`in_total` says how it counts in the course total."""
    assignment = receipt.item
    scans = [button(_("Upload scans"), "scans", assignment.id).in_page] if assignment.rules.on_paper else []
    return saved_card(
        receipt,
        *created_lines(assignment),
        _described(chat, assignment.content, assignment.rules.files),
        *await removed_from_assignment(chat, assignment),
        *([in_total] if in_total else []),
        *await missing_teams(chat, assignment),
        buttons=[open_button(assignment), *scans, next_button(assignment) or menu_button("assignments")],
    )


def _described(
    chat: Chat, content: AssignmentContent, files: Sequence[File | FileRef], questions: int = 0
) -> Content:
    opens = assignment_rules.opens_later(content.rules, chat.calendar.now())
    pairs = [
        *assignment_rules.main_facts(content.maximum, content.due, content.rules, chat.calendar),
        assignment_rules.quiz_fact(questions),
        *ASSIGNMENT_SETTINGS.facts(content, chat.calendar),
    ]
    notes = [_("Students are notified when it opens.")] if opens and not content.rules.unpublished else []
    names = [phrases.file_line(file.name, file.size) for file in files]
    with_files = facts(*pairs, (_("Files"), lines(*names)))
    return rearranged(facts(*pairs), *notes, *names, in_page=[with_files, *notes])


def _late_opening(chat: Chat, opens: datetime | None, due: datetime) -> dict[str, str]:
    if opens is None or opens < due:
        return {}
    return {"opens": _("must be before the due date ({due})", due=chat.calendar.deadline(due))}


def _require_consistent(chat: Chat, values: NewAssignmentArgs, *, has_penalty: bool) -> None:
    """Raises LmsError for arguments that contradict each other."""
    due = values["due"]
    wrong = _late_opening(chat, values["opens"], due)
    if values["cutoff"] is not None and values["cutoff"] < due:
        wrong["cutoff"] = _("must not be before the due date ({due})", due=chat.calendar.deadline(due))
    if values["ratings"] is not None and values["ratings"] < due:
        wrong["ratings"] = _("must not be before the due date ({due})", due=chat.calendar.deadline(due))
    elif values["ratingcriteria"] and values["ratings"] is None:
        wrong["ratings"] = _("the criteria need a date until which teammates rate each other")
    if values["min"] and not has_penalty:
        wrong["late"] = _("a minimum score needs a late penalty")
    elif values["latedays"] and not has_penalty:
        wrong["late"] = _("late days are spent only where late work has a penalty")
    for_handing_in = [name for name in ("cutoff", "attempts", "late", "best") if values[name]]
    if values["paper"] and (for_handing_in or values["latedays"] is not None) and not wrong:
        why = _("is not possible for an exam on paper, because nothing is handed in")
        name = next(iter(for_handing_in), "latedays")
        label = next(setting.label for setting in ASSIGNMENT_SETTINGS if setting.name == name)
        raise BadValue(f"{label}: {why}")
    if values["rubric"] and (total := sum(line.points for line in values["rubric"])) != values["points"]:
        wrong["rubric"] = _(
            "must add up to {points} points, you sent {total}", points=values["points"], total=total
        )
    if wrong:
        raise BadArguments(wrong)


def _content(values: NewAssignmentArgs, default: LatePolicy | None, group: str) -> AssignmentContent:
    """What the arguments of /newassignment say, without the files."""
    empty = AssignmentContent("", "", 0, values["due"], first_rules(values))
    minimum = default.minimum_percent if default and values["min"] is None else values["min"]
    content = ASSIGNMENT_SETTINGS.with_values(empty, values)
    content = total_group.put(content, group, uncounted=bool(values["group"]))
    content = default_penalty.applied(content, default, minimum)
    return ASSIGNMENT_SETTINGS["final"].put(content, False) if values["paper"] else content
