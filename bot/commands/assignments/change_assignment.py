"""/changeassignment and /withdrawassignment."""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import rubric_text, with_moved_ratings
from bot.arguments.timely_work import on_open_work
from bot.arguments.total_groups import find_group
from bot.chat import Chat
from bot.client import (
    Assignment,
    AssignmentContent,
    ChangedAssignment,
    LmsClient,
    LmsError,
    NewAssignmentWithdrawal,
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
from bot.commands.assignments.group_move import move_lines
from bot.commands.assignments.rating_links import missing_teams
from bot.commands.assignments.rescoring import (
    WithRescoring,
    choose_rescoring,
    chosen_rescoring,
    rescoring_buttons,
)
from bot.commands.assignments.section_dates import reopening_warnings
from bot.commands.assignments.sheet_sentences import replaced_sheet
from bot.commands.routing import menu_button
from bot.content.files.hidden_parts import removed_from_assignment
from bot.core.bad_values import BadFiles, BadValue
from bot.core.command import Present
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import OptionalFiles, TextArg
from bot.core.declarations.args import Arg, Choice, PartQuestion, Words
from bot.core.declarations.confirmation import PREPARED, AmendableConfirmation, Card, Confirmation, Prepared
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument, BadArguments
from bot.core.i18n import N_, AnyText, LazyText, _, unless_zero
from bot.core.messages import FileRef, Reply
from bot.core.phrases import plain_points
from bot.core.richtext import bold
from bot.replies import card, saved_card, total_group, upload_files
from bot.replies.assignment_changes import describe_change, describe_effects, early_marks
from bot.replies.early_reading import readable_exam, solutions_before_new_end
from bot.replies.review_dates import review_lines, with_time_for_reviews
from bot.replies.review_lines import unwarned_authors
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.kinds import DateKind
from bot.settings.setting import NONE, means_none
from protos.limits import TEXT_CHARACTERS_MAX

NEW, ADD = "new", "add"
_SEND_FILES = N_("Send the new files, then choose Done.")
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
FIELDS = tuple(dict.fromkeys((*_BUTTONS, *ASSIGNMENT_SETTINGS.without_parts().names)))
_OPTIONS = (*ASSIGNMENT_SETTINGS.names, "nofiles", "files")
"""They change several things at once."""
_OPTION_OF = {setting.contract_name: setting.name for setting in ASSIGNMENT_SETTINGS}
_FOR_HANDING_IN = ("cutoff", "attempts", "late", "best", "final", "latedays", "reviews")
"""An exam on paper loses these settings."""


_ASSIGNMENT = replace(CHOSEN_ASSIGNMENT, parse=arguments.never_text(ASSIGNMENT.parse), check=find_changeable)


class ChangeAssignmentArgs(Prepared, WithRescoring):
    assignment: str
    field: str | None
    value: str | None
    files: tuple[FileRef, ...]
    nofiles: bool | None


async def preview_change(chat: Chat, values: ChangeAssignmentArgs) -> Card:
    assignment = await find_assignment(chat, values["assignment"])
    files = await upload_files(chat, values["files"])
    field, changes = values["field"], _changes(values)
    is_attached = chat.began_plainly and not (field or values["nofiles"] or chat.incoming.form)
    names = {file.name for file in files}
    is_correction = names <= {file.name for file in assignment.rules.files} and not values["nofiles"]
    if files and (is_attached or changes.get("files", ADD if is_correction else NEW) == ADD):
        files = (*(file for file in assignment.rules.files if file.name not in names), *files)
    if files and field not in {None, "files", "instructions"}:
        raise BadFiles(_("Only files and instructions can be changed with a file."))
    content = replace(
        assignment.content, rules=replace(assignment.rules, files=files or assignment.rules.files)
    )
    for name, words in changes.items():
        with arguments.blaming("value" if name == field else name):
            content = _changed(chat, assignment, content, name, words, has_files=bool(files))
    if "due" in changes and "ratings" not in changes:
        content = replace(
            content,
            rules=with_moved_ratings(chat.calendar, content.rules, assignment.everybodys_due, content.due),
        )
    if "due" in changes and "reviewsuntil" not in changes:
        content = with_time_for_reviews(chat.calendar, assignment.content, content)
    group = None
    if "group" in changes:
        weights = await chat.lms.grade_weights()
        group = find_group(content.rules.group, weights, "value" if field == "group" else "group")
    moves = "due" in changes and "cutoff" not in changes and assignment.rules.cutoff is not None
    prepared = assignment_change(assignment.id, assignment.version, content, move_cutoff=moves, group=group)
    prepared, changed = await try_change(chat, prepared, chosen_rescoring(values), "value" if field else "")
    instructions = content.instructions if "instructions" in changes else ""
    reply = card(
        _("Change {assignment}?", assignment=assignment.label),
        *_described(chat, changed, assignment),
        *await move_lines(chat, assignment, changed.assignment.rules.group),
        *map(
            bold,
            early_marks(content.rules.attempts_max) if assignment.questions and "attempts" in changes else [],
        ),
        *map(bold, await reopening_warnings(chat, assignment, changed.assignment.rules.cutoff)),
        *map(bold, unwarned_authors(assignment, changed.assignment)),
        *map(bold, await solutions_before_new_end(chat.lms, assignment, changed.assignment)),
        *map(bold, readable_exam(content) if instructions or files or "opens" in changes else []),
        buttons=rescoring_buttons(changed.effects),
    )
    return Card(reply, prepared)


def _changes(values: ChangeAssignmentArgs) -> dict[str, str]:
    """The words for each thing that is changed, in the order in which they apply."""
    changes: dict[str, str] = ASSIGNMENT_SETTINGS.given(values)
    if "points" in changes:
        changes["points"] = changes.pop("points")  # they depend on the rubric
    if values["nofiles"] and not values["files"]:
        changes["files"] = NONE
    return changes | ({values["field"]: values["value"]} if values["field"] and values["value"] else {})


def _removes_files(word: str) -> bool:
    return not means_none(word) and arguments.yes_or_no(word)


class _NewValue(TextArg):
    def is_date(self, words: Words) -> bool:
        name = words.get("field", "").lower()
        return name in ASSIGNMENT_SETTINGS.names and isinstance(ASSIGNMENT_SETTINGS[name].kind, DateKind)


def _with_minimum_apart(changes: Mapping[str, str]) -> dict[str, str]:
    """The value for "late" can be `10%/day min=40%`, or only `min=40%`."""
    both = _MINIMUM.fullmatch(" ".join(changes.get("late", "").split()))
    if both is None:
        return dict(changes)
    apart = {**changes, "late": both["late"], "min": both["minimum"]}
    return {name: words for name, words in apart.items() if words}


async def _present(chat: Chat, values: ChangeAssignmentArgs) -> Present:
    assignment = await find_assignment(chat, values["assignment"])
    rules = assignment.rules
    words = ASSIGNMENT_SETTINGS.words(assignment.content, chat.calendar) | {
        "points": plain_points(assignment.maximum),
        "files": ", ".join(file.name for file in rules.files),
        "group": NONE if rules.uncounted else rules.group,
    }
    given = _with_minimum_apart(_changes(values))
    if not ("group" in given or await total_group.group_choices(chat)):
        del words["group"]
    elif values["field"] == "group" and not (given or values["files"]):
        likely = words["group"] or await total_group.by_title(
            chat, assignment.title, is_quiz=bool(assignment.questions)
        )
        return Present({"group": words["group"]}, {"group": likely or ""})
    if means_none(given.pop("files", NEW)):
        given["nofiles"] = "yes"
    if values["field"] == "rubric" and not (given or values["files"]):
        # In the whole form, it would be out of sight.
        return Present({"rubric": words["rubric"]}, {"rubric": words["rubric"]})
    if values["field"] == "files" and rules.files and not given:
        return Present({"files": words["files"], "nofiles": ""})
    if values["field"] == "ratings" and not (given or values["files"]):
        own = {name: words[name] for name in ("ratings", "ratingcriteria")}
        return Present(own, own)
    return Present(words | ({"nofiles": ""} if rules.files else {}), given)


async def _ask_for_value(chat: Chat, values: ChangeAssignmentArgs) -> PartQuestion | None:
    field = values["field"]
    if field is None or values["value"] is not None:
        return None
    if field == "files":
        return PartQuestion(_("What do you want to do with its files?"), str, whole=True)
    return PartQuestion(ASSIGNMENT_SETTINGS[field].change_option(chat.calendar).prompt, str, whole=True)


async def _field_of_files(chat: Chat, values: ChangeAssignmentArgs) -> str | None:
    return "files" if values["files"] else None


async def _first_files(chat: Chat, values: ChangeAssignmentArgs) -> str | None:
    """An assignment without files has none to keep or remove."""
    if values["field"] != "files":
        return None
    return None if (await find_assignment(chat, values["assignment"])).rules.files else NEW


def _files_question(words: Mapping[str, str]) -> AnyText:
    is_wanted = words.get("field", "").lower() == "files" and not means_none(words.get("value", NONE))
    return _SEND_FILES if is_wanted else ""


def _file_choices(values: ChangeAssignmentArgs) -> list[Choice]:
    removal = [] if values["files"] else [Choice(NONE, _("Remove them"))]
    return [Choice(NEW, _("Replace them")), *removal, Choice(ADD, _("Add to them"))]


async def _values_as_choices(chat: Chat, values: ChangeAssignmentArgs) -> list[Choice]:
    match values["field"]:
        case "files":
            return _file_choices(values)
        case "cutoff" | "attempts":
            return [Choice(NONE, _("No limit"))]
        case "late" | "rubric" | "instructions":
            return [Choice(NONE, _("None"))]
        case "group":
            return await total_group.choices_with_none(chat)
        case "opens":
            return [Choice(NONE, _("Immediately"))]
    return []


def _group_option(calendar: Calendar) -> Arg:
    option = total_group.GROUP.change_option(calendar)
    return replace(option, choices=total_group.choices_with_none, none_word="")


@router.command(
    "changeassignment",
    N_("change a published assignment"),
    "/changeassignment A1 due fri 18:00",
    MAY_ASSIGN,
    _ASSIGNMENT,
    Arg(
        "field",
        N_("What do you want to change? Type one of these: {names}.", names=", ".join(FIELDS)),
        parse=arguments.one_of(*FIELDS),
        choices=arguments.fixed_choices(_BUTTONS),
        known=_field_of_files,
        replaced_by=_OPTIONS,
    ),
    _NewValue(
        "value",
        N_("What is the new value? Type none to remove a rule."),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        choices=_values_as_choices,
        known=_first_files,
        parts=_ask_for_value,
        replaced_by=_OPTIONS,
    ),
    OptionalFiles(
        "files",
        _SEND_FILES,
        unasked=True,
        asked_for=_files_question,
        label=N_("Files"),
        hint=N_("A file with the name of one of them replaces only that one."),
    ),
    *ASSIGNMENT_SETTINGS.change_options(group=_group_option),
    replace(
        arguments.switch("nofiles", N_("Remove its files? Type yes."), N_("Remove its files")),
        parse=_removes_files,
    ),
    present=_present,
    confirm=AmendableConfirmation(preview_change, amend=choose_rescoring, by_buttons=True),
    title=N_("Assignment settings"),
    sentence_fit=on_open_work,
    sentence_claim=replaced_sheet,
)
async def change_assignment(chat: Chat, values: ChangeAssignmentArgs) -> Reply:
    receipt = await send_change(chat, chat.lms, values[PREPARED], "value" if values["field"] else "")
    assignment = receipt.item.assignment
    return saved_card(
        receipt,
        _("Changed {assignment}", assignment=assignment.label),
        *_described(chat, receipt.item),
        *await removed_from_assignment(chat, assignment),
        *await missing_teams(chat, assignment),
        buttons=[open_button(assignment), menu_button("assignments")],
    )


class WithdrawAssignmentArgs(TypedDict):
    assignment: str


async def preview_withdrawal(chat: Chat, values: WithdrawAssignmentArgs) -> Reply:
    assignment = await find_assignment(chat, values["assignment"])
    return card(
        _("Withdraw {assignment}?", assignment=assignment.label),
        _("Students no longer see it in their list and cannot hand in work."),
        *([_("The students are notified.")] if assignment.has_opened else []),
        _("You can restore it later."),
        *_kept(assignment),
    )


@router.command(
    "withdrawassignment",
    N_("withdraw an assignment"),
    "/withdrawassignment A1",
    MAY_ASSIGN,
    _ASSIGNMENT,
    confirm=Confirmation(preview_withdrawal, label=N_("Withdraw"), is_dangerous=True),
    title=N_("Withdraw an assignment"),
)
async def withdraw_assignment(chat: Chat, values: WithdrawAssignmentArgs) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id, NewAssignmentWithdrawal(assignment_id=values["assignment"])
    )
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
        return await _try_with_method(chat, change, method, argument)
    except BadArgument, BadArguments:
        # If the points that were given exceed the new maximum, the card offers to scale them.
        return await _try_with_method(chat, change, Rescoring.SCALE, argument)


async def _try_with_method(
    chat: Chat, change: str, method: Rescoring | None, argument: str
) -> tuple[str, ChangedAssignment]:
    changed = (await send_change(chat, chat.lms.previewing, with_rescoring(change, method), argument)).item
    return with_rescoring(change, changed.effects.rescoring), changed


async def send_change(chat: Chat, lms: LmsClient, change: str, argument: str) -> Receipt[ChangedAssignment]:
    """`argument` is asked for again if the nodes find the change invalid. Default: the option concerned."""
    try:
        return await lms.change_assignment(chat.request_id, change)
    except LmsError as error:
        if error.code != "INVALID_ARGUMENT" or not error.violations:
            raise
        reasons = {
            name: why.with_times(chat.calendar.absolute) if isinstance(why, LazyText) else why
            for name, why in error.violations.items()
        }
        refused = BadArguments({_OPTION_OF.get(name, name): why for name, why in reasons.items()})
        refused.labels = {setting.name: setting.label for setting in ASSIGNMENT_SETTINGS}
        raise (BadArgument(argument, refused.explanation()) if argument else refused) from error


def _changed(
    chat: Chat, assignment: Assignment, current: AssignmentContent, field: str, words: str, *, has_files: bool
) -> AssignmentContent:
    """Returns `current` with the new value for `field`, and what follows from that. Raises BadValue."""
    if field == "files":
        if means_none(words):
            return replace(current, rules=replace(current.rules, files=()))
        if not has_files:
            raise BadFiles(_("There is no new file yet."))
        return current
    values = {
        name: ASSIGNMENT_SETTINGS[name].parse(typed, chat.calendar)
        for name, typed in _with_minimum_apart({field: words}).items()
    }
    if current.rules.rubric and values.get("points", current.points) != current.points:
        raise BadValue(_points_follow_rubric(chat, assignment, current))
    if values.get("rubric"):
        values["points"] = sum(line.points for line in values["rubric"])
    if values.get("paper"):
        values |= {name: ASSIGNMENT_SETTINGS[name].default for name in _FOR_HANDING_IN}
    changed = ASSIGNMENT_SETTINGS.replaced(current, values)
    if values.get("min") and changed.rules.late is None:
        raise BadValue(_("a minimum score needs a late penalty"))
    return changed


def _described(chat: Chat, changed: ChangedAssignment, before: Assignment | None = None) -> list[str]:
    """The card has the assignment as it is `before` the change."""
    change = changed.assignment.changes[-1]
    is_past = "due" in change.fields and chat.calendar.is_past(change.after.due)
    return [
        *describe_change(change, chat.calendar),
        *([_("The due date is in the past.")] if is_past else []),
        *(
            review_lines(chat.calendar, before.content, changed.assignment.content, was_due=before.past_due)
            if before
            else []
        ),
        *describe_effects(changed.effects),
        _notification_line(changed),
    ]


def _notification_line(changed: ChangedAssignment) -> str:
    if changed.effects.notified:
        return _("The students are notified.")
    if changed.assignment.is_published:
        return _("Students are notified when it opens.")
    return _("Nobody is notified.")


def _points_follow_rubric(chat: Chat, assignment: Assignment, current: AssignmentContent) -> str:
    if chat.incoming.form:
        return _("The rubric adds up to {points}. Change it too.", points=current.points)
    return _(
        "The points of {assignment} come from its rubric. Change that instead: {command}",
        assignment=assignment.label,
        command=f"/changeassignment {assignment.id} rubric {rubric_text(current.rules.rubric)}",
    )


def _kept(assignment: Assignment) -> list[str]:
    if assignment.graded > assignment.submissions:
        return unless_zero(
            "{count} student has a grade. It is kept, but does not count toward the total.",
            "{count} students have a grade. Work and grades are kept, but do not count toward the total.",
            assignment.graded,
        )
    return unless_zero(
        "{count} student has handed in. The work and its grade are kept, but do not count toward the total.",
        "{count} students have handed in. Their work and grades are kept, but do not count toward the total.",
        assignment.submissions,
    )
