"""/changeassignment and /withdrawassignment."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Final, TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.assignment_rules import due_question, rubric_text
from bot.chat import Chat
from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    ChangedAssignment,
    File,
    LatePolicy,
    LmsError,
    Receipt,
    Rescoring,
    assignment_change,
)
from bot.client.coursework import with_rescoring
from bot.commands.assignments import router
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    CHOSEN_ASSIGNMENT,
    find_assignment,
    find_changeable,
)
from bot.commands.assignments.new_assignment import (
    CUTOFF_QUESTION,
    INSTRUCTIONS,
    OPENS_QUESTION,
    POINTS,
    RULES,
    TITLE,
    cutoff_arg,
    due_arg,
    opens_arg,
    opens_at_night,
)
from bot.commands.assignments.rescoring import (
    WithRescoring,
    choose_rescoring,
    chosen_rescoring,
    rescoring_buttons,
)
from bot.commands.assignments.section_dates import reopening_warnings
from bot.commands.routing import menu_button
from bot.content.course_folder.sent_files import doubts_about_new
from bot.content.files.hidden_parts import removed_from_assignment
from bot.core.command import (
    MAY_ASSIGN,
    PREPARED,
    Arg,
    BadFiles,
    BadValue,
    Card,
    Choice,
    OptionalFiles,
    Part,
    Prepared,
    Present,
)
from bot.core.dates import Calendar
from bot.core.errors import BadArgument, BadArguments
from bot.core.i18n import N_, LazyText, _, unless_zero
from bot.core.inputs import Kind
from bot.core.messages import FileRef, Reply
from bot.core.phrases import plain_points
from bot.core.richtext import bold
from bot.replies import card, saved_card, upload_files
from bot.replies.assignment_changes import describe_change, describe_effects, early_marks, late_words
from bot.replies.early_reading import readable_exam, solutions_before_new_end
from protos.limits import ATTEMPTS_MAX, POINTS_MAX, TEXT_CHARACTERS_MAX

NONE = "none"
NEW = "new"
_NONE_WORDS = arguments.NONE_WORDS | {"-"}
_MINIMUM = re.compile(r"(?P<late>.*?),?\s*\bmin(?:=|\s+)(?P<minimum>\S.*)", re.IGNORECASE)

_BUTTONS = {
    "due": N_("Due date"),
    "title": N_("Title"),
    "instructions": N_("Instructions"),
    "files": N_("Files"),
    "points": N_("Points"),
    "cutoff": N_("Cut-off for late work"),
    "late": N_("Late penalty"),
    "rubric": N_("Rubric"),
}
"""More buttons than these are not shown."""
FIELDS = (*_BUTTONS, "opens", "attempts", "best", "final", "latedays", "paper")
_OPTIONS: Final = (
    *("title", "instructions", "due", "opens", "cutoff", "rubric", "points"),
    *("attempts", "late", "min", "best", "final", "latedays", "paper", "nofiles"),
)
"""They change several things at once. The points depend on the rubric, and the minimum on the penalty."""
_OPTION_OF = {
    "attempts_max": "attempts",
    "best_attempt": "best",
    "final_grade": "final",
    "late_days_max": "latedays",
    "on_paper": "paper",
}
"""By the name in the API, where that differs."""


_ASSIGNMENT = replace(CHOSEN_ASSIGNMENT, parse=arguments.never_text(ASSIGNMENT.parse), check=find_changeable)
_QUESTIONS = {
    "files": N_("Replace the files with new ones, or remove them?"),
    "cutoff": CUTOFF_QUESTION,
    "opens": OPENS_QUESTION,
    **{arg.name: arg.prompt for arg in (TITLE, POINTS, *RULES, INSTRUCTIONS)},
}


class ChangeAssignmentArgs(Prepared, WithRescoring):
    assignment: str
    field: str | None
    value: str | None
    files: tuple[FileRef, ...]
    title: str | None
    points: str | None
    due: str | None
    opens: str | None
    cutoff: str | None
    attempts: str | None
    late: str | None
    min: str | None
    rubric: str | None
    best: str | None
    final: str | None
    latedays: str | None
    paper: str | None
    instructions: str | None
    nofiles: str | None


async def preview_change(chat: Chat, values: ChangeAssignmentArgs) -> Card:
    assignment = await find_assignment(chat, values["assignment"])
    files = await upload_files(chat, values["files"])
    field, changes = values["field"], _changes(values)
    if files and field not in {None, "files", "instructions"}:
        raise BadFiles(_("Only files and instructions can be changed with a file."))
    content = _stored(assignment, files)
    for name, words in changes.items():
        with arguments.blaming("value" if name == field else name):
            content = _changed(chat, assignment, content, name, words, has_files=bool(files))
    moves = "due" in changes and "cutoff" not in changes and assignment.rules.cutoff is not None
    prepared = assignment_change(assignment.id, assignment.version, content, move_cutoff=moves)
    prepared, changed = await try_change(chat, prepared, chosen_rescoring(values), "value" if field else "")
    instructions = content.instructions if "instructions" in changes else ""
    now = chat.calendar.now()
    reply = card(
        _("Change {assignment}?", assignment=assignment.label),
        *_described(chat, changed),
        *opens_at_night(content.rules.opens if "opens" in changes else None, chat.calendar),
        *(early_marks(content.rules.attempts_max) if assignment.questions and "attempts" in changes else []),
        *await reopening_warnings(chat, assignment, changed.assignment.rules.cutoff),
        *map(bold, await solutions_before_new_end(chat.lms, assignment, changed.assignment)),
        *map(bold, readable_exam(content, now) if instructions or files or "opens" in changes else []),
        *map(bold, await doubts_about_new(chat, content.title, values["files"], instructions)),
        buttons=rescoring_buttons(changed.effects),
    )
    return Card(reply, prepared)


def _changes(values: ChangeAssignmentArgs) -> dict[str, str]:
    """The words for each thing that is changed, in the order in which they apply."""
    changes = {name: words for name in _OPTIONS if (words := values[name]) is not None}
    if arguments.yes_or_no(changes.pop("nofiles", "no")) and not values["files"]:
        changes["files"] = NONE
    return changes | ({values["field"]: values["value"]} if values["field"] and values["value"] else {})


def _option(arg: Arg, *, removable: bool = True) -> Arg:
    """An argument of /newassignment as an option, whose value is its words."""

    def is_none(words: str) -> bool:
        return removable and words.strip().lower() in _NONE_WORDS

    def parse(words: str) -> str:
        if arg.kind is Kind.SWITCH:
            return "yes" if not is_none(words) and arg.parse(words) else "no"
        if is_none(words):
            return NONE
        value = arg.parse(words)
        return arg.canonical(value) if arg.canonical else words.strip()

    none_word = arg.none_word or (NONE if removable else "")
    optional = replace(arg, required=False, named=True, rest=False, input=arg.declared_input)
    return replace(optional, parse=parse, canonical=str, none_word=none_word)


def _date_option(arg: Callable[[Calendar], Arg], *, removable: bool = True) -> Callable[[Calendar], Arg]:
    return lambda calendar: _option(replace(arg(calendar), parse=calendar.parse_any), removable=removable)


async def _present(chat: Chat, values: ChangeAssignmentArgs) -> Present:
    assignment = await find_assignment(chat, values["assignment"])
    rules, late, dated = assignment.rules, assignment.rules.late, chat.calendar.canonical
    words = {
        "title": assignment.title,
        "points": plain_points(assignment.maximum),
        "due": dated(assignment.everybodys_due),
        "instructions": assignment.instructions,
        "files": ", ".join(file.name for file in rules.files),
        "opens": dated(rules.opens) if rules.opens else "",
        "cutoff": dated(rules.cutoff) if rules.cutoff else "",
        "attempts": str(rules.attempts_max or ""),
        "late": late_words(replace(late, minimum_percent=0)) if late else "",
        "min": f"{late.minimum_percent}%" if late and late.minimum_percent else "",
        "rubric": rubric_text(rules.rubric),
        "best": "yes" if rules.best_attempt else "",
        "final": "yes" if rules.final_grade else "",
        "latedays": "" if rules.late_days_max is None else str(rules.late_days_max),
        "paper": "yes" if rules.on_paper else "",
    }
    given = _changes(values)
    if given.pop("files", NEW).strip().lower() in _NONE_WORDS:
        given["nofiles"] = "yes"
    if both := _MINIMUM.fullmatch(given.get("late", "")):
        given |= {"late": both["late"] or words["late"], "min": both["minimum"]}
    if values["field"] == "rubric" and not (given or values["files"]):
        # In the whole form, it would be out of sight.
        return Present({"rubric": words["rubric"]}, {"rubric": words["rubric"]})
    return Present(words | ({"nofiles": ""} if rules.files else {}), given)


async def _ask_for_value(chat: Chat, values: ChangeAssignmentArgs) -> Part | None:
    field = values["field"]
    if field is None or values["value"] is not None:
        return None
    return Part(due_question(chat.calendar) if field == "due" else _QUESTIONS[field], str, whole=True)


async def _values_as_choices(chat: Chat, values: ChangeAssignmentArgs) -> list[Choice]:
    match values["field"]:
        case "files":
            return [Choice(NEW, _("New files")), Choice(NONE, _("No files"))]
        case "cutoff" | "attempts":
            return [Choice(NONE, _("No limit"))]
        case "late" | "rubric" | "instructions":
            return [Choice(NONE, _("None"))]
        case "opens":
            return [Choice(NONE, _("Immediately"))]
    return []


@router.command(
    "changeassignment",
    N_("change a published assignment"),
    "/changeassignment A1 due fri 18:00",
    MAY_ASSIGN,
    _ASSIGNMENT,
    Arg(
        "field",
        N_(
            "What do you want to change? Type due, title, instructions, files, points, "
            "cutoff, late, rubric, opens, attempts, best, latedays or paper."
        ),
        parse=arguments.one_of(*FIELDS),
        choices=arguments.fixed_choices(_BUTTONS),
        replaced_by=(*_OPTIONS, "files"),
    ),
    Arg(
        "value",
        N_("What is the new value? Type none to remove a rule."),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        rest=True,
        choices=_values_as_choices,
        parts=_ask_for_value,
        is_date=lambda words: words.get("field", "").lower() in {"due", "opens", "cutoff"},
        replaced_by=(*_OPTIONS, "files"),
    ),
    OptionalFiles("files", N_("Send the new files, then choose Done."), unasked=True, label=N_("Files")),
    _option(TITLE, removable=False),
    _option(POINTS, removable=False),
    _date_option(due_arg, removable=False),
    _date_option(opens_arg),
    _date_option(cutoff_arg),
    *map(_option, (*RULES, INSTRUCTIONS)),
    _option(arguments.switch("nofiles", N_("Remove its files? Type yes."), N_("Remove its files"))),
    present=_present,
    confirm=preview_change,
    amend=choose_rescoring,
    amends_by_buttons=True,
    title=N_("Assignment settings"),
)
async def change_assignment(chat: Chat, values: ChangeAssignmentArgs) -> Reply:
    receipt = await send_change(chat, values[PREPARED], "value" if values["field"] else "")
    assignment = receipt.item.assignment
    return saved_card(
        receipt,
        _("Changed {assignment}", assignment=assignment.label),
        *_described(chat, receipt.item),
        *await removed_from_assignment(chat, assignment),
        buttons=[open_button(assignment), menu_button("assignments")],
    )


class WithdrawAssignmentArgs(TypedDict):
    assignment: str


async def preview_withdrawal(chat: Chat, values: WithdrawAssignmentArgs) -> Reply:
    assignment = await find_assignment(chat, values["assignment"])
    return card(
        _("Withdraw {assignment}?", assignment=assignment.label),
        _("Students no longer see it in their list and cannot hand in work."),
        *([_("The students are notified.")] if assignment.opens_later is None else []),
        _("It cannot be published again."),
        *_kept(assignment),
    )


@router.command(
    "withdrawassignment",
    N_("withdraw an assignment"),
    "/withdrawassignment A1",
    MAY_ASSIGN,
    _ASSIGNMENT,
    confirm=preview_withdrawal,
    confirm_label=N_("Withdraw"),
    is_dangerous=True,
    title=N_("Withdraw an assignment"),
)
async def withdraw_assignment(chat: Chat, values: WithdrawAssignmentArgs) -> Reply:
    receipt = await chat.lms.withdraw_assignment(chat.request_id, values["assignment"])
    assignment = receipt.item
    return saved_card(
        receipt,
        _("Withdrew {assignment}", assignment=assignment.label),
        *_kept(assignment),
        buttons=[open_button(assignment), menu_button("assignments")],
    )


async def try_change(
    chat: Chat, change: str, method: Rescoring | None, argument: str
) -> tuple[str, ChangedAssignment]:
    """Returns the request with the method that its card names for graded work, and what it would do."""
    try:
        changed = (await send_change(chat, with_rescoring(change, method), argument)).item
    except (BadArgument, BadArguments):
        if chat.incoming.may_be_program:
            raise
        # If the points that were given exceed the new maximum, the card offers to scale them.
        changed = (await send_change(chat, with_rescoring(change, Rescoring.SCALE), argument)).item
    return with_rescoring(change, changed.effects.rescoring), changed


async def send_change(chat: Chat, change: str, argument: str) -> Receipt[ChangedAssignment]:
    """`argument` is asked for again if the nodes find the change invalid. Default: the option concerned."""
    try:
        return await chat.lms.change_assignment(chat.request_id, change, dry_run=chat.dry_run)
    except LmsError as error:
        if error.code != "INVALID_ARGUMENT" or not error.violations:
            raise
        reasons = {
            name: why.with_times(chat.calendar.absolute) if isinstance(why, LazyText) else why
            for name, why in error.violations.items()
        }
        if not argument:
            raise BadArguments({_OPTION_OF.get(name, name): why for name, why in reasons.items()}) from error
        raise BadArgument(argument, "\n".join(f"{name}: {why}" for name, why in reasons.items())) from error


def _stored(assignment: Assignment, new_files: Sequence[File]) -> AssignmentContent:
    return AssignmentContent(
        assignment.title,
        assignment.instructions,
        assignment.points,
        assignment.everybodys_due,
        replace(assignment.rules, files=tuple(new_files) or assignment.rules.files),
        assignment.hundredths,
    )


def _changed(  # noqa: PLR0911 -- one for each field
    chat: Chat, assignment: Assignment, current: AssignmentContent, field: str, words: str, *, has_files: bool
) -> AssignmentContent:
    """Returns `current` with the new value for `field`. Raises BadValue."""
    rules, none = current.rules, words.strip().lower() in _NONE_WORDS
    match field:
        case "title":
            return replace(current, title=TITLE.parse(words))
        case "instructions":
            return replace(current, instructions="" if none else words)
        case "files":
            if not (none or has_files):
                raise BadFiles(_("There is no new file yet."))
            return replace(current, rules=replace(rules, files=() if none else rules.files))
        case "points":
            return replace(current, points=_points(chat, assignment, current, words))
        case "due":
            return replace(current, due=chat.calendar.parse_any(words))
        case "rubric":
            rubric = () if none else assignment_rules.rubric(words)
            points = sum(line.points for line in rubric) or current.points
            return replace(current, points=points, rules=replace(rules, rubric=rubric))
        case _:
            return replace(current, rules=_changed_rule(chat, rules, field, None if none else words))


def _changed_rule(  # noqa: PLR0911 -- one for each field
    chat: Chat, rules: AssignmentRules, field: str, words: str | None
) -> AssignmentRules:
    """`words` is None to remove the rule."""
    match field:
        case "opens":
            return replace(rules, opens=None if words is None else chat.calendar.parse_any(words))
        case "cutoff":
            return replace(rules, cutoff=None if words is None else chat.calendar.parse_any(words))
        case "attempts":
            read = arguments.whole_number(1, ATTEMPTS_MAX)
            return replace(rules, attempts_max=0 if words is None else read(words))
        case "late":
            return replace(rules, late=None if words is None else _late(rules, words))
        case "min":
            is_gone = words is None and rules.late is None
            return rules if is_gone else replace(rules, late=_late(rules, f"min={words or 0}"))
        case "latedays":
            days = None if words is None else assignment_rules.LATE_DAYS.parse(words)
            return replace(rules, late_days_max=days)
    wanted = words is not None and arguments.yes_or_no(words)
    if field == "best":
        return replace(rules, best_attempt=wanted)
    if field == "final":
        return replace(rules, final_grade=wanted)
    # An exam on paper loses the rules for handing in.
    if wanted:
        rules = replace(
            rules,
            cutoff=None,
            attempts_max=0,
            late=None,
            best_attempt=False,
            final_grade=False,
            late_days_max=None,
        )
    return replace(rules, on_paper=wanted)


def _described(chat: Chat, changed: ChangedAssignment) -> list[str]:
    change = changed.assignment.changes[-1]
    is_past = "due" in change.fields and chat.calendar.is_past(change.after.due)
    return [
        *describe_change(change, chat.calendar),
        *([_("The due date is in the past.")] if is_past else []),
        *describe_effects(changed.effects),
        _("The students are notified.")
        if changed.effects.notified
        else _("Students are notified when it opens."),
    ]


def _points(chat: Chat, assignment: Assignment, current: AssignmentContent, words: str) -> int:
    points = arguments.whole_number(0, POINTS_MAX)(words)
    if current.rules.rubric and points != current.points:
        if chat.incoming.from_form:
            raise BadValue(_("The rubric adds up to {points}. Change it too.", points=current.points))
        raise BadValue(
            _(
                "The points of {assignment} come from its rubric. Change that instead: {command}",
                assignment=assignment.label,
                command=f"/changeassignment {assignment.id} rubric {rubric_text(current.rules.rubric)}",
            )
        )
    return points


def _late(rules: AssignmentRules, words: str) -> LatePolicy:
    """Reads `10%/day` and `10%/day min=40%`. The minimum stays if it is not named."""
    match = _MINIMUM.fullmatch(" ".join(words.split()))
    if match is None:
        minimum = rules.late.minimum_percent if rules.late else 0
        return replace(assignment_rules.late(words), minimum_percent=minimum)
    minimum = assignment_rules.percent(match["minimum"])
    if match["late"]:
        return replace(assignment_rules.late(match["late"]), minimum_percent=minimum)
    if rules.late is None:
        raise BadValue(_("a minimum score needs a late penalty"))
    return replace(rules.late, minimum_percent=minimum)


def _kept(assignment: Assignment) -> list[str]:
    return unless_zero(
        "{count} student has handed in work. It stays readable, with its grade, but counts in no total.",
        "{count} students have handed in work. It stays readable, with its grades, but counts in no total.",
        assignment.submissions,
    )
