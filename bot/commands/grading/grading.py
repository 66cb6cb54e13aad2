"""/pending, /grade and /feedback: from the queue of ungraded work to a draft grade."""

from __future__ import annotations

import logging
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from bot.client import File, Grade, LmsClient, LmsError, Part, Receipt, Submission
from bot.commands.submissions import sent_earlier
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.common import arguments
from bot.core.dates import Calendar
from bot.commands.common.replies import (
    PAGE,
    all_pages,
    button,
    card,
    menu_button,
    read_page,
    saved_card,
    upload_files,
)
from bot.commands.grading.graded_work import WorkArgument
from bot.commands.grading.grades import grade_details, grade_points
from bot.commands.grading.rubric_input import RubricInput
from bot.commands.submissions.submissions import (
    SUBMISSION_ID,
    grade_of,
    newest_attempts,
    one_for_each_team,
    submission_headline,
    submission_line,
)
from bot.commands.grading.team_grades import (
    MemberGrade,
    describe_grades,
    parse_versions,
    recipients,
    replaced_grades,
    team_grades,
    whose_grades,
)
from bot.core import phrases
from bot.core.command import INSTRUCTORS, Arg, BadFiles, BadValue, Choice, Command, Conversation, Values
from bot.core.i18n import N_, LazyText, _, ngettext
from bot.core.messages import Button, Reply

log = logging.getLogger(__name__)

CONTINUE_ANYWAY_PROMPT = N_("Continue anyway? (/cancel keeps the current grade.)")

FEEDBACK_SHOWN = 1_000
"""Characters of the current feedback, which is overwritten."""
FEEDBACK_OR_FILES_PROMPT = N_("Send your feedback: a text, or files. Choose Done after the last file.")

NOT_YET_RELEASED = N_("This is a draft: the student sees it after you release it.")


async def ungraded_submissions(
    client: LmsClient, conversation: Conversation, assignment_id: str = ""
) -> list[Submission]:
    """The newest attempts without a grade, oldest first. One for each team."""
    waiting = await all_pages(
        lambda page: client.submissions(conversation.token, assignment_id, pending=True, page=page)
    )
    return sorted(one_for_each_team(waiting), key=lambda each: each.submitted_at)


async def next_ungraded(
    client: LmsClient, conversation: Conversation, assignment_id: str = ""
) -> tuple[Submission | None, int]:
    """The first of `ungraded_submissions`, and their number."""
    first = Part(0, 1, one_per_team=True)
    found = await client.submissions_part(conversation.token, first, assignment_id, pending=True)
    return next(iter(found.items), None), found.total


async def count_drafts(
    client: LmsClient, conversation: Conversation, assignment_id: str = ""
) -> dict[str, int]:
    """The number of draft grades by assignment. Withdrawn ones are only counted if `assignment_id` names
    them."""
    if assignment_id:
        assignments = [await client.assignment(conversation.token, assignment_id)]
    else:
        found = await all_pages(lambda page: client.assignments(conversation.token, page=page))
        assignments = [each for each in found if not each.withdrawn]
    return {each.id: each.drafts for each in assignments if each.drafts}


async def after_grading(
    client: LmsClient, conversation: Conversation, grade: Grade, everybody: str
) -> list[Button]:
    """The buttons after a grade was saved. They carry its version, so that they never apply to a later grade.
    Buttons whose data cannot be read now are left out. `everybody`: the names of those who have handed in."""
    steps = []
    if not grade.released:
        steps.append(
            button(
                phrases.shorten(_("Release it to {student}", student=everybody)),
                "release",
                grade.id,
                f"version={version_word(grade)}",
            )
        )
    if not (grade.feedback or grade.files):
        steps.append(button(_("Add feedback"), "feedback", grade.id, f"replaces={version_word(grade)}"))
    try:
        waiting, count = await next_ungraded(client, conversation, grade.assignment_id)
        if not count:
            waiting, _count = await next_ungraded(client, conversation)
        unreleased = (await count_drafts(client, conversation, grade.assignment_id)).get(
            grade.assignment_id, 0
        )
    except LmsError as error:
        log.info("cannot read the queue: %s %s", error.code, error.reason)
    else:
        if waiting is not None:
            steps.append(button(_("Next: {submission}", submission=waiting.id), "submissions", waiting.id))
        if unreleased > 1:
            steps.append(release_button(grade.assignment_id, unreleased))
    return [*steps, menu_button("pending")]


def release_button(assignment_id: str, count: int) -> Button:
    """The button contains the number of grades. If it has changed, a card asks for confirmation."""
    return button(
        ngettext(
            "Release {count} grade of {assignment}",
            "Release {count} grades of {assignment}",
            count,
            assignment=assignment_id,
        ),
        "release",
        assignment_id,
        f"count={count}",
    )


async def redirect_to_newest(
    error: LmsError, client: LmsClient, conversation: Conversation, submission_id: str
) -> Reply | None:
    """The error with buttons for the newest attempt; None if the error has another cause.

    The typed grade is not reused, because it is about the older attempt.
    """
    if error.code != "FAILED_PRECONDITION" or not submission_id.startswith("S"):
        return None
    refused = await client.submission(conversation.token, submission_id)
    attempts = await newest_attempts(client, conversation.token, refused.assignment_id, [refused.student])
    newest = attempts.get(refused.student, refused)
    if newest.id == refused.id:
        return None
    ways = [
        button(phrases.open_item(newest.id), "submissions", newest.id),
        button(_("Grade {submission}", submission=newest.id), "grade", newest.id),
    ]
    return replace(card(error.message, buttons=ways), refused=True)


@dataclass(frozen=True, slots=True)
class VersionArgument:
    """An argument for the version of a grade that the user has seen. Buttons contain it. After a conflict the
    bot asks for it."""

    calendar: Calendar
    name: str
    grade: Callable[[Conversation, Values], Awaitable[Grade | None]]
    """The current grade of the submission that the other arguments name."""
    prompt: LazyText
    label: Callable[[Grade, Values], str]
    """The label of the button that confirms the overwriting."""
    client: LmsClient | None = None
    """To ask whose grade to replace, if the submission is that of a team."""

    def arg(self) -> Arg:
        return Arg(
            self.name, self.prompt, parse=parse_versions, required=False, named=True, choices=self._newest
        )

    async def conflict(self, error: LmsError, conversation: Conversation, values: Values) -> LmsError:
        """Turns an edit conflict into an invalid value of this argument: the bot asks for it again and keeps
        the others."""
        if error.code != "ABORTED":
            return error
        if team := await self._team(conversation, values):
            message = describe_grades(team)
            return LmsError("INVALID_ARGUMENT", error.reason, message, {self.name: message})
        current = await self.grade(conversation, values)
        if current is None:
            return error
        message = _current_grade(
            grade_points(current),
            current.grader,
            self.calendar.absolute(current.graded_at),
            phrases.excerpt(current.feedback, FEEDBACK_SHOWN),
        )
        return LmsError("INVALID_ARGUMENT", error.reason, message, {self.name: message})

    async def _team(self, conversation: Conversation, values: Values) -> Sequence[MemberGrade]:
        if self.client is None or not (values["submission"] or "").startswith("S"):
            return ()
        return await team_grades(self.client, conversation, values["submission"])

    async def _newest(self, conversation: Conversation, values: Values) -> list[Choice]:
        if team := await self._team(conversation, values):
            return whose_grades(team)
        current = await self.grade(conversation, values)
        return [] if current is None else [Choice(version_word(current), self.label(current, values))]


def version_word(grade: Grade) -> str:
    """The version as typed: `v2`."""
    return f"v{grade.version}"


def _current_grade(points: str, grader: str, when: str, feedback: str) -> str:
    """`grader` gave the points. Somebody else may have written the feedback."""
    grade = _("This grade is now {points}, by {grader}, {when}.", points=points, grader=grader, when=when)
    return grade + " " + _("Its feedback: “{feedback}”", feedback=feedback) if feedback else grade


class FeedbackCommand:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._scoring = RubricInput(client)
        self._replaces = VersionArgument(
            calendar,
            "replaces",
            lambda conversation, values: grade_of(client, conversation, values["submission"]),
            CONTINUE_ANYWAY_PROMPT,
            label=_overwrite_label,
            client=client,
        )

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "feedback",
                N_("add feedback to a grade, as text or files"),
                "/feedback S1 See my remarks on page 2.",
                self.give,
                INSTRUCTORS,
                (
                    Arg("submission", N_("Which submission?"), parse=SUBMISSION_ID),
                    self._replaces.arg(),
                    self._scoring.arg(required=False),
                    Arg(
                        "text",
                        N_("What is your feedback?"),
                        parse=arguments.bounded(arguments.FEEDBACK_CHARACTERS_MAX),
                        required=False,
                        rest=True,
                    ),
                    Arg("files", FEEDBACK_OR_FILES_PROMPT, required=False, files=True),
                ),
                lists=("submissions",),
            ),
        )

    async def give(self, conversation: Conversation, values: Values) -> Reply:
        if not values["text"] and not values["files"]:
            raise BadFiles(_("Please send your feedback as text or files."))
        files = await upload_files(self._client, conversation, values["files"])
        try:
            receipt = await self._saved(conversation, values, files)
        except LmsError as error:
            redirect = await redirect_to_newest(error, self._client, conversation, values["submission"])
            if redirect is not None:
                return redirect
            if error.code == "FAILED_PRECONDITION":
                # There is no grade yet: ask for the points, and save the feedback with them.
                missing = {"points": error.message}
                raise LmsError("INVALID_ARGUMENT", error.reason, error.message, missing) from error
            raise await self._replaces.conflict(error, conversation, values) from error
        grade = receipt.item
        to = await recipients(self._client, conversation, grade)
        return saved_card(
            receipt,
            _("Saved feedback on {submission} for {student}", submission=grade.id, student=to.names)
            if values["points"] is None
            else grade_saved(grade.id, to.names, grade_points(grade)),
            *to.others,
            *grade_details(grade),
            NOT_YET_RELEASED,
            buttons=await after_grading(self._client, conversation, grade, to.everybody),
        )

    async def _saved(
        self, conversation: Conversation, values: Values, files: Sequence[File]
    ) -> Receipt[Grade]:
        submission_id, words = values["submission"], values["text"] or ""
        version, replaced = await replaced_grades(
            self._client, conversation, submission_id, values["replaces"]
        )
        if values["points"] is None:
            return await self._client.put_feedback(
                conversation.token, conversation.request_id, submission_id, words, files, version, replaced
            )
        given = await self._scoring.scored(conversation, submission_id, values["points"], words)
        return await self._scoring.put_grade(conversation, submission_id, given, version, files, replaced)


def _overwrite_label(current: Grade, values: Values) -> str:
    if values["points"] is not None:
        return _("Overwrite {points} by {grader}", points=grade_points(current), grader=current.grader)
    replaced = current.feedback and values["text"]
    return (
        _("Replace the feedback")
        if replaced
        else _("Add the feedback to {points}", points=grade_points(current))
    )


def grade_saved(submission_id: str, student: str, points: str) -> str:
    return _(
        "Graded {submission} of {student}: {points}", submission=submission_id, student=student, points=points
    )


class Grading:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar
        self._scoring = RubricInput(client)
        self._work = WorkArgument(client)
        self._replaces = VersionArgument(
            calendar,
            "replaces",
            lambda conversation, values: self._work.grade(conversation, values["submission"]),
            N_("Overwrite it? (/cancel keeps the current grade.)"),
            label=lambda current, _values: _(
                "Overwrite {points} by {grader}", points=grade_points(current), grader=current.grader
            ),
            client=client,
        )

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "pending",
                N_("list submissions to grade"),
                "/pending A1",
                self.pending,
                INSTRUCTORS,
                (replace(ASSIGNMENT, required=False), PAGE),
                aside=True,
            ),
            Command(
                "grade",
                N_("grade a submission; the grade is a draft until released"),
                "/grade S1 18 Clear and complete.",
                self.grade,
                INSTRUCTORS,
                (
                    self._work.arg(self._ungraded),
                    self._scoring.arg(required=True),
                    self._replaces.arg(),
                    Arg(
                        "feedback",
                        N_("What is your feedback?"),
                        parse=arguments.bounded(arguments.FEEDBACK_CHARACTERS_MAX),
                        required=False,
                        rest=True,
                    ),
                    Arg("files", FEEDBACK_OR_FILES_PROMPT, required=False, files=True, unasked=True),
                ),
                lists=("pending",),
            ),
        )

    async def pending(self, conversation: Conversation, values: Values) -> Reply:
        wanted = values["assignment"] or ""
        if wanted:
            await find_assignment(self._client, self._calendar, conversation, wanted)
        shown = await read_page(
            lambda part: self._client.submissions_part(conversation.token, part, wanted, pending=True),
            values["page"],
            "pending",
            *([wanted] if wanted else []),
            one_per_team=True,
        )
        unreleased = await count_drafts(self._client, conversation, wanted)
        releases = [release_button(each, count) for each, count in unreleased.items()]
        sent, sent_buttons = await sent_earlier.waiting(self._client, conversation, wanted)
        if not shown.total:
            submissions = menu_button("submissions")
            return card(
                _("Nothing to grade."),
                *sent,
                *_drafts_waiting(unreleased),
                buttons=[*sent_buttons, *(releases or [submissions])],
            )
        return card(
            ngettext("{count} submission to grade", "{count} submissions to grade", shown.total),
            *(submission_line(each, self._calendar, instructor=True) for each in shown.items),
            *shown.place,
            *sent,
            *_drafts_waiting(unreleased),
            buttons=[
                *(button(phrases.open_item(each.id), "submissions", each.id) for each in shown.items),
                *sent_buttons,
                *releases,
            ],
            pager=shown.pager,
        )

    async def grade(self, conversation: Conversation, values: Values) -> Reply:
        work = await self._work.resolve(conversation, values["submission"])
        given = await self._scoring.scored(conversation, work, values["points"], values["feedback"] or "")
        files = await upload_files(self._client, conversation, values["files"])
        try:
            # The typed versions, not the current ones: a retry must send the same request.
            version, replaced = await replaced_grades(self._client, conversation, work, values["replaces"])
            receipt = await self._scoring.put_grade(conversation, work, given, version, files, replaced)
        except LmsError as error:
            redirect = await redirect_to_newest(error, self._client, conversation, work)
            if redirect is not None:
                return redirect
            raise await self._replaces.conflict(error, conversation, values) from error
        grade = receipt.item
        to = await recipients(self._client, conversation, grade)
        return saved_card(
            receipt,
            grade_saved(grade.id, to.names, grade_points(grade)),
            *to.others,
            *grade_details(grade),
            *([_("{submission} was not handed in here.", submission=grade.id)] if grade.recorded else []),
            NOT_YET_RELEASED,
            buttons=await after_grading(self._client, conversation, grade, to.everybody),
        )

    async def _ungraded(self, conversation: Conversation, values: Values) -> list[Choice]:
        waiting = await ungraded_submissions(self._client, conversation)
        if not waiting:
            raise BadValue(
                _("Nothing to grade. For work that was not handed in here, type for example /grade A1 ada 9.")
            )
        return [
            Choice(each.id, phrases.shorten(submission_headline(each, instructor=False))) for each in waiting
        ]


def _drafts_waiting(drafts: Mapping[str, int]) -> list[str]:
    return [
        ngettext(
            "{count} draft grade for {assignment} is not released yet.",
            "{count} draft grades for {assignment} are not released yet.",
            count,
            assignment=assignment_id,
        )
        for assignment_id, count in drafts.items()
    ]
