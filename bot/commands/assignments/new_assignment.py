"""/newassignment and /copyassignment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot.client import Assignment, AssignmentContent, AssignmentRules, File, LmsClient, LmsError, Receipt
from bot.commands.assignments import assignment_rules
from bot.commands.assignments.assignments import ASSIGNMENT, assignment_choices, find_assignment, open_button
from bot.commands.common import arguments
from bot.core.dates import Calendar, date_arg
from bot.commands.common.replies import card, menu_button, saved_card, upload_files
from bot.commands.gradebook.course_total import new_in_no_group
from bot.core import phrases
from bot.core.command import INSTRUCTORS, Arg, Command, Conversation, Values
from bot.core.i18n import N_, AnyText, LazyTimeZone, _, ngettext
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Text, quote

ATTEMPTS_MAX = 1_000


class NewAssignment:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar

    def commands(self) -> tuple[Command, ...]:
        title = arguments.bounded(arguments.TITLE_CHARACTERS_MAX)
        points = arguments.whole_number(0, arguments.POINTS_MAX)
        attempts = arguments.whole_number(1, ATTEMPTS_MAX)
        instructions = arguments.bounded(arguments.TEXT_CHARACTERS_MAX)
        due = date_arg(
            self._calendar,
            "due",
            N_(
                "When is it due ({zone})? For example 30 nov 18:00, fri 18:00 or +7d.",
                zone=LazyTimeZone(self._calendar.course_zone),
            ),
        )
        opens = date_arg(
            self._calendar,
            "opens",
            N_("When does it open? Until then, students see only its dates."),
            named=True,
        )
        return (
            Command(
                "newassignment",
                N_("create an assignment"),
                '/newassignment "Elections" 20 "fri 18:00" cutoff=+10d late=10%/day Explain PreVote.',
                self.create,
                INSTRUCTORS,
                (
                    Arg("title", N_("What is the title?"), parse=title),
                    Arg("points", N_("How many points is it worth?"), parse=points),
                    due,
                    opens,
                    date_arg(self._calendar, "cutoff", N_("Until when is late work accepted?"), named=True),
                    Arg(
                        "attempts",
                        N_("How many attempts does a student have?"),
                        parse=attempts,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "late",
                        N_("What is the late penalty? For example 10%/day, 5%/hour, 20%/week or 10%/12h."),
                        parse=assignment_rules.late,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "min",
                        N_("What is the minimum score after late penalties? For example 40%."),
                        parse=assignment_rules.percent,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "rubric",
                        N_("What is the rubric? For example clarity:8,proof:12."),
                        parse=assignment_rules.rubric,
                        required=False,
                        named=True,
                    ),
                    Arg(
                        "instructions",
                        N_("What are the instructions?"),
                        parse=instructions,
                        required=False,
                        rest=True,
                    ),
                    Arg(
                        "files",
                        N_("What are the instructions? Send text, files or both, then choose Done."),
                        required=False,
                        files=True,
                    ),
                ),
                confirm=self.preview,
            ),
            Command(
                "copyassignment",
                N_("create an assignment like another one"),
                '/copyassignment A1 "Elections, part 2" fri 18:00',
                self.copy,
                INSTRUCTORS,
                (
                    replace(
                        ASSIGNMENT,
                        prompt=N_("Which assignment do you want to copy?"),
                        parse=arguments.never_text(ASSIGNMENT.parse),
                        choices=assignment_choices(self._client),
                    ),
                    Arg("title", N_("What is the title of the new assignment?"), parse=title),
                    due,
                    opens,
                ),
                confirm=self.preview_copy,
            ),
        )

    async def preview(self, conversation: Conversation, values: Values) -> Reply:
        self._require_consistent(values)
        return self._preview(_content(values), values["files"])

    async def create(self, conversation: Conversation, values: Values) -> Reply:
        files = await upload_files(self._client, conversation, values["files"])
        return await self._publish(conversation, _content(values), files)

    async def preview_copy(self, conversation: Conversation, values: Values) -> Reply:
        template = await self._template(conversation, values)
        content = self._copied(template, values)
        return self._preview(content, template.rules.files)

    async def copy(self, conversation: Conversation, values: Values) -> Reply:
        template = await self._template(conversation, values)
        # The files belong to whoever uploaded them, perhaps another instructor.
        files = []
        for file in template.rules.files:
            _file, data = await self._client.download(conversation.token, template.id, file.sha256)
            files.append(await self._client.upload(conversation.token, file.name, file.media_type, data))
        content = self._copied(template, values)
        if not template.questions:
            return await self._publish(conversation, content, files)
        quiz = await self._client.quiz(conversation.token, template.id)
        receipt = await self._client.add_quiz(
            conversation.token,
            conversation.request_id,
            content.title,
            content.instructions,
            content.due,
            replace(content.rules, files=tuple(files)),
            quiz.questions,
            practice=quiz.practice,
        )
        return await self._published(conversation, receipt)

    async def _template(self, conversation: Conversation, values: Values) -> Assignment:
        return await find_assignment(self._client, self._calendar, conversation, values["assignment"])

    def _copied(self, template: Assignment, values: Values) -> AssignmentContent:
        """Without the files. Raises LmsError if it opens too late."""
        due = values["due"]
        self._require_opens_before(values["opens"], due)
        cutoff = assignment_rules.moved_cutoff(
            template.rules.cutoff, template.everybodys_due, due, self._calendar.zone
        )
        rules = replace(template.rules, opens=values["opens"], cutoff=cutoff, files=())
        return AssignmentContent(
            values["title"], template.instructions, template.points, due, rules, template.hundredths
        )

    def _preview(self, content: AssignmentContent, files: Sequence[File | FileRef]) -> Reply:
        if content.instructions:
            task: list[Text | AnyText] = [quote(content.instructions)]
        else:
            task = [] if files else [_("No instructions.")]
        return card(
            _("Publish the assignment “{title}”?", title=content.title),
            ngettext(
                "{count} point, due {due}",
                "{count} points, due {due}",
                content.maximum / 100,
                due=self._calendar.due(content.due),
            ),
            *self._described(content.rules, content.due),
            *(phrases.file_line(file.name, file.size) for file in files),
            *task,
        )

    async def _publish(
        self, conversation: Conversation, content: AssignmentContent, files: Sequence[File]
    ) -> Reply:
        receipt = await self._client.add_assignment(
            conversation.token,
            conversation.request_id,
            content.title,
            content.instructions,
            content.points,
            content.due,
            replace(content.rules, files=tuple(files)),
        )
        return await self._published(conversation, receipt)

    async def _published(self, conversation: Conversation, receipt: Receipt[Assignment]) -> Reply:
        assignment = receipt.item
        return saved_card(
            receipt,
            phrases.published(assignment.id, assignment.title),
            ngettext(
                "{count} point, due {due}",
                "{count} points, due {due}",
                assignment.maximum / 100,
                due=self._calendar.due(assignment.due),
            ),
            *self._described(assignment.rules, assignment.due),
            *(phrases.file_line(file.name, file.size) for file in assignment.rules.files),
            *await new_in_no_group(self._client, conversation),
            buttons=[open_button(assignment), menu_button("assignments")],
        )

    def _described(self, rules: AssignmentRules, due: datetime) -> list[AnyText]:
        lines: list[AnyText] = list(assignment_rules.describe_rules(rules, due, self._calendar))
        if assignment_rules.opens_later(rules, self._calendar.now()) is not None:
            lines.append(_("Students are notified when it opens."))
        return lines

    def _require_opens_before(self, opens: datetime | None, due: datetime) -> None:
        """Raises LmsError."""
        if opens is not None and opens >= due:
            when = self._calendar.absolute(due)
            raise _wrong("opens", _("must be before the due date ({due})", due=when))

    def _require_consistent(self, values: Values) -> None:
        """Raises LmsError for arguments that contradict each other."""
        due = values["due"]
        self._require_opens_before(values["opens"], due)
        when = self._calendar.absolute(due)
        if values["cutoff"] is not None and values["cutoff"] < due:
            raise _wrong("cutoff", _("must not be before the due date ({due})", due=when))
        if values["min"] is not None and values["late"] is None:
            raise _wrong("late", _("min= requires a late policy"))
        if values["rubric"] is not None:
            total = sum(line.points for line in values["rubric"])
            if total != values["points"]:
                raise _wrong(
                    "rubric",
                    _(
                        "must add up to {points} points, you sent {total}",
                        points=values["points"],
                        total=total,
                    ),
                )


def _content(values: Values) -> AssignmentContent:
    """What the arguments of /newassignment say, without the files."""
    return AssignmentContent(
        values["title"], values["instructions"] or "", values["points"], values["due"], _rules(values)
    )


def _rules(values: Values) -> AssignmentRules:
    """The rules without the files."""
    late = values["late"]
    return AssignmentRules(
        opens=values["opens"],
        cutoff=values["cutoff"],
        attempts_max=values["attempts"] or 0,
        late=None if late is None else replace(late, minimum_percent=values["min"] or 0),
        rubric=values["rubric"] or (),
    )


def _wrong(argument: str, why: AnyText) -> LmsError:
    return LmsError("INVALID_ARGUMENT", "INVALID_FIELD", "", {argument: str(why)})
