"""/changeassignment and /withdrawassignment."""

from __future__ import annotations

import re
import secrets
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentEffects,
    AssignmentRules,
    ChangedAssignment,
    File,
    LatePolicy,
    LmsClient,
    LmsError,
    Receipt,
    assignment_change,
)
from bot.commands.assignments import assignment_rules
from bot.commands.assignments.differences import describe_change
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    assignment_choices,
    find_assignment,
    open_button,
    require_not_withdrawn,
)
from bot.commands.common import arguments
from bot.core.dates import Calendar
from bot.commands.common.replies import card, menu_button, saved_card, upload_files
from bot.commands.common.upgrades import require_upgraded
from bot.commands.assignments.new_assignment import ATTEMPTS_MAX
from bot.core import phrases
from bot.core.command import (
    BASIS,
    INSTRUCTORS,
    Arg,
    BadFiles,
    BadValue,
    Card,
    Choice,
    Command,
    Conversation,
    Part,
    Values,
)
from bot.core.i18n import N_, LazyText, LazyTimeZone, _, ngettext, words_in_all_languages
from bot.core.messages import Reply

NONE = "none"
NEW = "new"
_NONE_WORDS = words_in_all_languages(N_("none")) | {NONE, "-"}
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
FIELDS = (*_BUTTONS, "opens", "attempts")


class ChangeAssignment:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar
        self._questions = {
            "due": N_(
                "When is it due ({zone})? For example 30 nov 18:00, fri 18:00 or +7d.",
                zone=LazyTimeZone(calendar.course_zone),
            ),
            "title": N_("What is the title?"),
            "instructions": N_("What are the instructions?"),
            "files": N_("Replace the files with new ones, or remove them?"),
            "points": N_("How many points is it worth?"),
            "cutoff": N_("Until when is late work accepted?"),
            "late": N_("What is the late penalty? For example 10%/day, 5%/hour, 20%/week or 10%/12h."),
            "rubric": N_("What is the rubric? For example clarity:8,proof:12."),
            "opens": N_("When does it open? Until then, students see only its dates."),
            "attempts": N_("How many attempts does a student have?"),
        }

    def commands(self) -> tuple[Command, ...]:
        assignment = replace(
            ASSIGNMENT,
            parse=arguments.never_text(ASSIGNMENT.parse),
            choices=assignment_choices(self._client),
            check=self._require_assignment,
        )
        return (
            Command(
                "changeassignment",
                N_("change a published assignment"),
                "/changeassignment A1 due fri 18:00",
                self.change,
                INSTRUCTORS,
                (
                    assignment,
                    Arg(
                        "field",
                        N_(
                            "What do you want to change? Type due, title, instructions, files, points, "
                            "cutoff, late, rubric, opens or attempts."
                        ),
                        parse=_field,
                        choices=_fields_as_choices,
                    ),
                    Arg(
                        "value",
                        N_("What is the new value? Type none to remove a rule."),
                        parse=arguments.bounded(arguments.TEXT_CHARACTERS_MAX),
                        rest=True,
                        choices=_values_as_choices,
                        parts=self._question,
                    ),
                    Arg(
                        "files",
                        N_("Send the new files, then choose Done."),
                        required=False,
                        files=True,
                        unasked=True,
                    ),
                ),
                confirm=self.preview,
            ),
            Command(
                "withdrawassignment",
                N_("withdraw an assignment"),
                "/withdrawassignment A1",
                self.withdraw,
                INSTRUCTORS,
                (assignment,),
                confirm=self.preview_withdrawal,
                confirm_label=N_("Withdraw"),
            ),
        )

    async def preview(self, conversation: Conversation, values: Values) -> Card:
        assignment = await self._assignment(conversation, values["assignment"])
        files = await upload_files(self._client, conversation, values["files"])
        content = self._changed(assignment, values["field"], values["value"], files)
        basis = assignment_change(assignment.id, assignment.version, content)
        # A new request id each time, so that the dry run is not answered from the first one.
        changed = (await self._change(conversation, secrets.token_hex(16), basis, dry_run=True)).item
        reply = card(
            _("Change {assignment}?", assignment=phrases.item_label(assignment.id, assignment.title)),
            *self._described(changed),
        )
        return Card(reply, basis)

    async def change(self, conversation: Conversation, values: Values) -> Reply:
        receipt = await self._change(conversation, conversation.request_id, values[BASIS])
        assignment = receipt.item.assignment
        return saved_card(
            receipt,
            _("Changed {assignment}", assignment=phrases.item_label(assignment.id, assignment.title)),
            *self._described(receipt.item),
            buttons=[open_button(assignment), menu_button("assignments")],
        )

    async def preview_withdrawal(self, conversation: Conversation, values: Values) -> Reply:
        assignment = await self._assignment(conversation, values["assignment"])
        opens = assignment_rules.opens_later(assignment.rules, self._calendar.now())
        return card(
            _("Withdraw {assignment}?", assignment=phrases.item_label(assignment.id, assignment.title)),
            _("Students no longer see it in their list and cannot hand in work."),
            *([_("The students are notified.")] if opens is None else []),
            _("It cannot be published again."),
            *_kept(assignment),
        )

    async def withdraw(self, conversation: Conversation, values: Values) -> Reply:
        try:
            receipt = await self._client.withdraw_assignment(
                conversation.token, conversation.request_id, values["assignment"]
            )
        except LmsError as error:
            require_upgraded(error, "withdrawassignment")
            raise
        assignment = receipt.item
        return saved_card(
            receipt,
            _("Withdrew {assignment}", assignment=phrases.item_label(assignment.id, assignment.title)),
            *_kept(assignment),
            buttons=[open_button(assignment), menu_button("assignments")],
        )

    async def _change(
        self, conversation: Conversation, request_id: str, change: str, *, dry_run: bool = False
    ) -> Receipt[ChangedAssignment]:
        try:
            return await self._client.change_assignment(
                conversation.token, request_id, change, dry_run=dry_run
            )
        except LmsError as error:
            require_upgraded(error, "changeassignment")
            if error.code != "INVALID_ARGUMENT" or not error.violations:
                raise
            reasons = {
                name: why.with_times(self._calendar.absolute) if isinstance(why, LazyText) else why
                for name, why in error.violations.items()
            }
            raise _wrong("\n".join(f"{name}: {why}" for name, why in reasons.items())) from error

    def _changed(
        self, assignment: Assignment, field: str, words: str, files: Sequence[File]
    ) -> AssignmentContent:
        """Raises LmsError, so that the bot asks for the value again, and BadFiles."""
        try:
            return self._content(assignment, field, words, files)
        except BadFiles:
            raise
        except BadValue as bad:
            raise _wrong(str(bad)) from bad

    def _content(
        self, assignment: Assignment, field: str, words: str, files: Sequence[File]
    ) -> AssignmentContent:
        """Raises BadValue."""
        if files and field not in {"files", "instructions"}:
            raise BadFiles(_("Only files and instructions can be changed with a file."))
        rules, none = assignment.rules, words.strip().lower() in _NONE_WORDS
        now = AssignmentContent(
            assignment.title,
            assignment.instructions,
            assignment.points,
            assignment.everybodys_due,
            rules,
            assignment.hundredths,
        )
        match field:
            case "title":
                return replace(now, title=arguments.bounded(arguments.TITLE_CHARACTERS_MAX)(words))
            case "instructions":
                rules = replace(rules, files=tuple(files) or rules.files)
                return replace(now, instructions="" if none else words, rules=rules)
            case "points":
                return replace(now, points=_points(assignment, words))
            case "due":
                return self._with_due(now, self._calendar.parse_any(words))
            case "rubric":
                rubric = () if none else assignment_rules.rubric(words)
                points = sum(line.points for line in rubric) or now.points
                return replace(now, points=points, rules=replace(rules, rubric=rubric))
            case _:
                return replace(now, rules=self._changed_rule(rules, field, None if none else words, files))

    def _changed_rule(
        self, rules: AssignmentRules, field: str, words: str | None, files: Sequence[File]
    ) -> AssignmentRules:
        """`words` is None to remove the rule."""
        match field:
            case "files":
                if words is not None and not files:
                    raise BadFiles(_("There is no new file yet."))
                return replace(rules, files=() if words is None else tuple(files))
            case "opens":
                return replace(rules, opens=None if words is None else self._calendar.parse_any(words))
            case "cutoff":
                return replace(rules, cutoff=None if words is None else self._calendar.parse_any(words))
            case "attempts":
                read = arguments.whole_number(1, ATTEMPTS_MAX)
                return replace(rules, attempts_max=0 if words is None else read(words))
            case _:
                return replace(rules, late=None if words is None else _late(rules, words))

    def _with_due(self, content: AssignmentContent, due: datetime) -> AssignmentContent:
        cutoff = assignment_rules.moved_cutoff(content.rules.cutoff, content.due, due, self._calendar.zone)
        return replace(content, due=due, rules=replace(content.rules, cutoff=cutoff))

    def _described(self, changed: ChangedAssignment) -> list[str]:
        change = changed.assignment.changes[-1]
        is_past = "due" in change.fields and change.after.due <= self._calendar.now()
        return [
            *describe_change(change, self._calendar),
            *([_("The due date is in the past.")] if is_past else []),
            *_describe_effects(changed.effects),
            _("The students are notified.")
            if changed.effects.notified
            else _("Students are notified when it opens."),
        ]

    async def _question(self, conversation: Conversation, values: Values) -> Part | None:
        field = values["field"]
        if field is None or values["value"] is not None:
            return None
        return Part(self._questions[field], str, whole=True)

    async def _assignment(self, conversation: Conversation, assignment_id: str) -> Assignment:
        return await find_assignment(self._client, self._calendar, conversation, assignment_id)

    async def _require_assignment(self, conversation: Conversation, assignment_id: str) -> None:
        require_not_withdrawn(await self._assignment(conversation, assignment_id))


def _wrong(why: str) -> LmsError:
    return LmsError("INVALID_ARGUMENT", "INVALID_FIELD", why, {"value": why})


def _field(word: str) -> str:
    found = word.strip().lower()
    name, sign, _value = found.partition("=")
    if sign and name in FIELDS:
        raise BadValue(_("Type a space instead of “=”, for example: due fri 18:00."))
    if found not in FIELDS:
        raise BadValue(phrases.not_a_choice(word))
    return found


async def _fields_as_choices(conversation: Conversation, values: Values) -> list[Choice]:
    return [Choice(name, str(label)) for name, label in _BUTTONS.items()]


async def _values_as_choices(conversation: Conversation, values: Values) -> list[Choice]:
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


def _points(assignment: Assignment, words: str) -> int:
    points = arguments.whole_number(0, arguments.POINTS_MAX)(words)
    if assignment.rules.rubric and points != assignment.points:
        rubric = ",".join(f"{line.criterion}:{line.points}" for line in assignment.rules.rubric)
        raise BadValue(
            _(
                "The points of {assignment} come from its rubric. Change that instead: {command}",
                assignment=assignment.id,
                command=f"/changeassignment {assignment.id} rubric {rubric}",
            )
        )
    return points


def _late(rules: AssignmentRules, words: str) -> LatePolicy:
    """Reads `10%/day` and `10%/day min=40%`. The minimum stays if it is not named."""
    match = _MINIMUM.fullmatch(words.strip())
    if match is None:
        minimum = rules.late.minimum_percent if rules.late else 0
        return replace(assignment_rules.late(words), minimum_percent=minimum)
    minimum = assignment_rules.percent(match["minimum"])
    if match["late"]:
        return replace(assignment_rules.late(match["late"]), minimum_percent=minimum)
    if rules.late is None:
        raise BadValue(_("min= requires a late policy"))
    return replace(rules.late, minimum_percent=minimum)


def _describe_effects(effects: AssignmentEffects) -> list[str]:
    lines = []
    if effects.no_longer_late:
        lines.append(
            ngettext(
                "{count} submission is no longer late.",
                "{count} submissions are no longer late.",
                effects.no_longer_late,
            )
        )
    if effects.newly_late:
        lines.append(
            ngettext(
                "{count} submission is now late.", "{count} submissions are now late.", effects.newly_late
            )
        )
    if effects.released_grades:
        lines.append(
            ngettext(
                "The late penalty of {count} released grade changes.",
                "The late penalty of {count} released grades changes.",
                effects.released_grades,
            )
        )
    if effects.draft_grades:
        lines.append(
            ngettext(
                "The late penalty of {count} draft grade changes.",
                "The late penalty of {count} draft grades changes.",
                effects.draft_grades,
            )
        )
    return lines


def _kept(assignment: Assignment) -> list[str]:
    if not assignment.submissions:
        return []
    return [
        ngettext(
            "{count} student has handed in work. It stays readable, with its grade, but counts in no total.",
            "{count} students have handed in work. It stays readable, with its grades, but counts in no "
            "total.",
            assignment.submissions,
        )
    ]
