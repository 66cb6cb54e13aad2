"""/extend and /allowattempt: a later due date, or another attempt, for one student and their team."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from bot.client import Assignment, Extension, Grade, LmsClient, LmsError, Submission
from bot.client import Part as ListPart
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    active_extensions,
    assignment_choices,
    find_assignment,
    open_button,
    require_not_withdrawn,
)
from bot.commands.common import arguments, people
from bot.core.dates import Calendar, continues_date
from bot.commands.common.replies import button, card, saved_card
from bot.commands.common.upgrades import require_upgraded
from bot.commands.grading.grades import grade_points
from bot.commands.submissions.submissions import grade_of
from bot.commands.teams.teams import names_together
from bot.core import phrases
from bot.core.command import INSTRUCTORS, Arg, BadValue, Choice, Command, Conversation, Part, Values
from bot.core.i18n import N_, LazyTimeZone, _, ngettext
from bot.core.messages import Reply, Role


@dataclass(frozen=True, slots=True)
class _Standing:
    """Whether a student can hand in."""

    due: datetime
    """For this student."""
    closes: datetime | None
    used: int
    attempts_max: int
    """0 means unlimited."""

    def is_closed(self, now: datetime) -> bool:
        return self.closes is not None and self.closes < now

    def can_submit(self, now: datetime) -> bool:
        return not self.is_closed(now) and not (self.attempts_max and self.used >= self.attempts_max)


class Extensions:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "extend",
                N_("extend a due date for one student"),
                '/extend A1 ada "fri 18:00"',
                self.extend,
                INSTRUCTORS,
                (
                    *self._of_one_student(),
                    Arg(
                        "due",
                        N_(
                            "When is it due ({zone})? For example 30 nov 18:00, fri 18:00 or +7d.",
                            zone=LazyTimeZone(self._calendar.course_zone),
                        ),
                        parse=self._calendar.parse_any,
                        canonical=self._calendar.canonical,
                        goes_on=continues_date,
                    ),
                ),
                confirm=self.preview,
            ),
            Command(
                "allowattempt",
                N_("allow one student another attempt"),
                "/allowattempt A1 ada",
                self.allow_attempt,
                INSTRUCTORS,
                (
                    *self._of_one_student(),
                    Arg(
                        "due",
                        N_("A new due date for the student? Give one if the old one has passed."),
                        parse=arguments.or_no(self._calendar.parse),
                        required=False,
                        canonical=lambda due: self._calendar.canonical(due) if due else "no",
                        goes_on=continues_date,
                        choices=self._keep_due_date,
                        parts=self._new_due_date,
                        after_files=True,
                    ),
                ),
                confirm=self.preview_attempt,
                confirm_label=N_("Allow"),
            ),
        )

    def _of_one_student(self) -> tuple[Arg, Arg]:
        assignment = replace(
            ASSIGNMENT, choices=assignment_choices(self._client), check=self._require_assignment
        )
        student = Arg(
            "student",
            N_("Which student? Their user name."),
            parse=people.person_name,
            choices=self._students_as_choices,
            count_choices=self._count_students,
            check=self._require_student,
        )
        return assignment, student

    async def preview(self, conversation: Conversation, values: Values) -> Reply:
        assignment = await self._assignment(conversation, values["assignment"])
        student = await self._student(conversation, values["student"])
        everybodys = self._calendar.absolute(assignment.everybodys_due)
        if values["due"] < assignment.everybodys_due:
            raise self._before_everybodys(assignment, values["due"])
        active = await active_extensions(self._client, conversation, assignment)
        earlier = active.get(values["student"])
        team = await self._with_team(conversation, assignment.id, values["student"], student)
        later = [
            each
            for each in active.values()
            if each.student in team and each.due > values["due"] and (not earlier or each.due != earlier.due)
        ]
        names = [name for username, name in team.items() if all(each.student != username for each in later)]
        return card(
            _(
                "Extend {assignment} for {student}? It will be due {when}",
                student=names_together(names),
                when=self._calendar.due(values["due"]),
                assignment=phrases.item_label(assignment.id, assignment.title),
            ),
            _("Due date for everyone else: {when}", when=everybodys),
            *(
                [_("Current due date for this student: {when}", when=self._calendar.absolute(earlier.due))]
                if earlier
                else []
            ),
            *([_("They are a team, so the extension applies to all of them.")] if len(names) > 1 else []),
            *(
                _(
                    "{student} keeps a later date: {when}",
                    student=each.student_name,
                    when=self._calendar.absolute(each.due),
                )
                for each in later
            ),
        )

    def _before_everybodys(self, assignment: Assignment, given: datetime) -> LmsError:
        return _wrong_due(
            _(
                "{given} is too early: {assignment} is due {due} for everyone. Give a later date, for "
                "example {later}; +3d means three days from today.",
                given=self._calendar.absolute(given),
                assignment=assignment.id,
                due=self._calendar.absolute(assignment.everybodys_due),
                later=self._calendar.canonical(assignment.everybodys_due + timedelta(days=3)),
            )
        )

    async def extend(self, conversation: Conversation, values: Values) -> Reply:
        receipt = await self._client.extend(
            conversation.token,
            conversation.request_id,
            values["assignment"],
            values["student"],
            values["due"],
        )
        extension = receipt.item
        assignment = await self._read_assignment(conversation, extension.assignment_id)
        reduced = await self._reduced_grade(conversation, extension)
        partners = await self._partners_with(conversation, assignment, extension) if assignment else []
        return saved_card(
            receipt,
            _(
                "{extension}: {student} has until {when} for {assignment}",
                extension=extension.id,
                student=extension.student_name,
                when=self._calendar.absolute(extension.due),
                assignment=extension.assignment_id,
            ),
            _("So do the others in the team: {names}. The team is notified.", names=names_together(partners))
            if partners
            else _("{student} is notified.", student=extension.student_name),
            *(
                [
                    _(
                        "The late penalty on {submission} stays until you grade it again: {points}",
                        submission=reduced.id,
                        points=grade_points(reduced),
                    )
                ]
                if reduced
                else []
            ),
            buttons=[
                *(
                    [button(_("Grade {submission}", submission=reduced.id), "grade", reduced.id)]
                    if reduced
                    else []
                ),
                *([open_button(assignment)] if assignment else []),
            ],
        )

    async def preview_attempt(self, conversation: Conversation, values: Values) -> Reply:
        assignment = await self._assignment(conversation, values["assignment"])
        student = await self._student(conversation, values["student"])
        standing = await self._standing(conversation, assignment, values["student"])
        now, due = self._calendar.now(), values["due"]
        if standing.can_submit(now):
            raise BadValue(
                _(
                    "{student} can still hand in {assignment}. For more time, use /extend.",
                    student=student,
                    assignment=assignment.id,
                )
            )
        if standing.is_closed(now) and not due:
            raise _closed(assignment, self._calendar.absolute(standing.closes or now))
        if due and due < assignment.everybodys_due:
            raise self._before_everybodys(assignment, values["due"])
        names = [*(await self._with_team(conversation, assignment.id, values["student"], student)).values()]
        is_late = not due and standing.due < now
        when = self._calendar.due(due or standing.due)
        return card(
            _(
                "Allow {student} another attempt at {assignment}?",
                student=names_together(names),
                assignment=phrases.item_label(assignment.id, assignment.title),
            ),
            ngettext("Handed in {count} time so far", "Handed in {count} times so far", standing.used),
            _("Due {when}: it will be late", when=when) if is_late else _("Due {when}", when=when),
        )

    async def allow_attempt(self, conversation: Conversation, values: Values) -> Reply:
        student = await self._student(conversation, values["student"])
        team = await self._with_team(conversation, values["assignment"], values["student"], student)
        names = list(team.values())
        try:
            receipt = await self._client.allow_attempt(
                conversation.token,
                conversation.request_id,
                values["assignment"],
                values["student"],
                values["due"] or None,
            )
        except LmsError as error:
            require_upgraded(error, "allowattempt")
            raise
        assignment = receipt.item
        return saved_card(
            receipt,
            _(
                "Another attempt at {assignment} for {student}",
                student=names_together(names),
                assignment=assignment.id,
            ),
            _("The team is notified.") if len(names) > 1 else _("{student} is notified.", student=student),
            buttons=[open_button(assignment)],
        )

    async def _with_team(
        self, conversation: Conversation, assignment_id: str, username: str, name: str
    ) -> dict[str, str]:
        """The names of the student's team, or that of the student, by user name."""
        try:
            teams = await self._client.teams_of(conversation.token, assignment_id, [username])
        except LmsError as error:
            # A node of 0.1.0 knows no teams. It also refuses the attempt, with a better explanation.
            if error.reason != "UNKNOWN_KIND":
                raise
            teams = []
        found = [team.joined for team in teams if any(each.username == username for each in team.joined)]
        return {member.username: member.display_name for member in found[0]} if found else {username: name}

    async def _partners_with(
        self, conversation: Conversation, assignment: Assignment, extension: Extension
    ) -> list[str]:
        """The names of the other members who have the same due date. Empty if that cannot be read now."""
        try:
            team = await self._with_team(conversation, assignment.id, extension.student, "")
            del team[extension.student]
            active = await active_extensions(self._client, conversation, assignment) if team else {}
        except LmsError:
            return []
        due = {username: active[username].due for username in active}
        return [
            name for who, name in team.items() if due.get(who, assignment.everybodys_due) == extension.due
        ]

    async def _new_due_date(self, conversation: Conversation, values: Values) -> Part | None:
        """Asks for a date if the work would be late or refused."""
        if values["due"] is not None:
            return None
        assignment = await self._assignment(conversation, values["assignment"])
        standing = await self._standing(conversation, assignment, values["student"])
        now = self._calendar.now()
        if standing.can_submit(now) or now <= standing.due:
            return None
        student = await self._student(conversation, values["student"])
        return Part(
            _(
                "{assignment} was due {when}. Until when can {student} hand in? For example +2d.",
                assignment=assignment.id,
                when=self._calendar.absolute(standing.due),
                student=student,
            ),
            keep=str,
        )

    async def _keep_due_date(self, conversation: Conversation, values: Values) -> list[Choice]:
        assignment = await self._assignment(conversation, values["assignment"])
        standing = await self._standing(conversation, assignment, values["student"])
        if standing.is_closed(self._calendar.now()):
            return []
        return [Choice("no", _("No new date: it will be late"))]

    async def _standing(self, conversation: Conversation, assignment: Assignment, student: str) -> _Standing:
        extensions = await active_extensions(self._client, conversation, assignment)
        due = extensions[student].due if student in extensions else assignment.everybodys_due
        cutoff = assignment.rules.cutoff
        newest = await self._newest_attempt(conversation, assignment.id, student)
        extra = {each.student: each.attempts_max for each in assignment.extra_attempts}
        return _Standing(
            due,
            None if cutoff is None else max(cutoff, due),
            newest.attempt if newest else 0,
            extra.get(student, assignment.rules.attempts_max),
        )

    async def _newest_attempt(
        self, conversation: Conversation, assignment_id: str, student: str
    ) -> Submission | None:
        last = ListPart(0, 1, newest_first=True)
        found = await self._client.submissions_part(conversation.token, last, assignment_id, student)
        return next(iter(found.items), None)

    async def _assignment(self, conversation: Conversation, assignment_id: str) -> Assignment:
        return await find_assignment(self._client, self._calendar, conversation, assignment_id)

    async def _read_assignment(self, conversation: Conversation, assignment_id: str) -> Assignment | None:
        """None if it cannot be read now. The extension is granted anyway."""
        try:
            return await self._client.assignment(conversation.token, assignment_id)
        except LmsError:
            return None

    async def _reduced_grade(self, conversation: Conversation, extension: Extension) -> Grade | None:
        """The grade of the newest attempt, if its late penalty is higher than it would be now. None if that
        is unknown."""
        try:
            newest = await self._newest_attempt(conversation, extension.assignment_id, extension.student)
            grade = newest and await grade_of(self._client, conversation, newest.id)
        except LmsError:
            return None
        if not (newest and grade and grade.deducted_hundredths):
            return None
        return grade if newest.late_percent < grade.late_percent else None

    async def _require_assignment(self, conversation: Conversation, assignment_id: str) -> None:
        require_not_withdrawn(await self._assignment(conversation, assignment_id))

    async def _require_student(self, conversation: Conversation, username: str) -> None:
        await self._student(conversation, username)

    async def _student(self, conversation: Conversation, username: str) -> str:
        """The student's name. Raises BadValue with suggestions if there is no such student."""
        students = await people.student_names(self._client, conversation.token, [username])
        if username not in students:
            raise people.unknown_student(students, username)
        return students[username]

    async def _count_students(self, conversation: Conversation, values: Values) -> int:
        return (
            await self._client.enabled_users(conversation.token, Role.STUDENT.value, ListPart(0, 1))
        ).total

    async def _students_as_choices(self, conversation: Conversation, values: Values) -> list[Choice]:
        students = await people.student_names(self._client, conversation.token)
        if not students:
            raise BadValue(_("There are no students yet."))
        return [Choice(username, phrases.shorten(name)) for username, name in students.items()]


def _closed(assignment: Assignment, when: str) -> LmsError:
    return _wrong_due(_("{assignment} closed on {when}.", assignment=assignment.id, when=when))


def _wrong_due(why: str) -> LmsError:
    """An error after which the bot asks for another date."""
    return LmsError("INVALID_ARGUMENT", "INVALID_FIELD", why, {"due": why})
