"""/pending, /grade and /feedback: from the queue of ungraded work to a draft grade."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades
from bot.arguments.titles import numbered_label, original_id, submission_label, work_label
from bot.chat import Chat
from bot.client import Assignment, Autograder, File, Grade, ListSlice, LmsError, Receipt, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.assignments.staff_tasks import drafts_of
from bot.commands.grading import router
from bot.commands.grading.grade_sentences import FEEDBACK
from bot.commands.grading.graded_work import (
    GRADED_WORK,
    WorkSoFar,
    check_work,
    grade_of_work,
    needs_student,
    next_ungraded,
    students_without_work,
    work_arg,
)
from bot.commands.grading.point_sentences import with_differences
from bot.commands.grading.rubric_input import Marks, points_arg, put_grade, scored
from bot.commands.grading.shares import DIVIDE, divide, shares_of
from bot.commands.grading.team_grades import (
    MemberGrade,
    Recipients,
    Versions,
    describe_grades,
    parse_version,
    parse_versions,
    recipients,
    replaced_grades,
    team_grades,
    whose_grades,
)
from bot.commands.routing import menu_button
from bot.commands.submissions.counted_attempt import count_button
from bot.commands.submissions.submissions import (
    SUBMISSION_ID,
    grade_of,
    newest_attempts,
    one_for_each_team,
)
from bot.content.autograder.overview import release_warnings
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.declarations.arg_kinds import OptionalFiles, VersionOption, WithFiles
from bot.core.declarations.args import Arg, Choice, Choices, Words
from bot.core.declarations.roles import MAY_EXTEND, MAY_RELEASE, STAFF
from bot.core.declarations.understanding import Addressee
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import BadArgument, unless_failed
from bot.core.i18n import N_, LazyText, _, ngettext, unless_zero
from bot.core.messages import Button, FileRef, Reply, Weight
from bot.core.previews.effects import remember, with_digest
from bot.core.previews.rehearsal import REHEARSING
from bot.core.richtext import Content, lines
from bot.replies import NAME_SEARCH, PAGE, button, card, read_page, saved_card, searched, upload_files
from bot.replies.grade_lines import (
    grade_details,
    grade_points,
    grading_buttons,
    is_from_tests,
    open_work_button,
    release_one_button,
    version_word,
    whole_feedback,
)
from bot.replies.people_lists import nobody_matches
from protos.limits import FEEDBACK_CHARACTERS_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

CONTINUE_ANYWAY_PROMPT = N_("Continue anyway? To keep the current grade, cancel.")

FEEDBACK_SHOWN = 1_000
"""Characters of the current feedback, which is overwritten."""
FEEDBACK_OR_FILES_PROMPT = N_("Send your feedback: a text, or files. Choose Done after the last file.")

NOT_YET_RELEASED = N_("This is a draft grade: the student sees it once you release it.")


async def ungraded_submissions(chat: Chat) -> list[Submission]:
    """The newest attempts without a grade, oldest first. One for each team."""
    waiting = await chat.lms.get_all(Submission, pending=True)
    return sorted(one_for_each_team(waiting), key=lambda each: each.submitted_at)


async def _listed_assignments(chat: Chat, assignment_id: str = "") -> list[Assignment]:
    """A withdrawn one is only returned if `assignment_id` names it."""
    if assignment_id:
        return [await chat.lms.get(Assignment, assignment_id)]
    return [each for each in await chat.lms.get_all(Assignment) if not each.withdrawn]


def partly_graded(count: int) -> Sequence[str]:
    return unless_zero(
        "{count} submission of the class is partly graded, and has no grade to release yet.",
        "{count} submissions of the class are partly graded, and have no grade to release yet.",
        count,
    )


async def after_grading(chat: Chat, grade: Grade, graded: Recipients) -> list[Button]:
    """The buttons after a grade was saved. They carry its version, so that they never apply to a later grade.
    Buttons whose data cannot be read now are left out."""
    buttons = []
    if not grade.released:
        buttons.append(release_one_button(grade, graded.with_drafts or graded.names))
    if not (grade.written_feedback or grade.files):
        buttons.append(button(_("Add feedback"), "feedback", grade.id, f"replaces={version_word(grade)}"))
    try:
        assignment = await chat.lms.get(Assignment, grade.assignment_id)
        onward = await _next_to_grade(chat, assignment)
        releases = (
            [await release_button(chat, assignment, assignment.drafts)] if assignment.drafts > 1 else []
        )
    except LmsError as error:
        log.info("cannot read the queue", code=error.code, reason=error.reason)
    else:
        buttons += [*onward, *releases]
    if buttons and not grade.released and all(each.weight is Weight.PLAIN for each in buttons):
        buttons[0] = buttons[0].primary
    return [*buttons, menu_button("pending"), *graded.for_ungraded]


async def _next_to_grade(chat: Chat, assignment: Assignment) -> list[Button]:
    """Without scans, an exam on paper has no queue. Its next one is a student without a grade."""
    label = _("Grade the next one")
    waiting, count = await next_ungraded(chat, assignment.id)
    if not count and assignment.rules.on_paper:
        stats = await chat.lms.statistics(assignment.id)
        is_open = stats.graded + stats.excused < stats.students
        return [button(label, "grade", assignment.id).primary] if is_open else []
    if not count:
        waiting, _count = await next_ungraded(chat)
    return [] if waiting is None else [button(label, "gradenext", waiting.assignment_id).primary]


async def release_buttons(chat: Chat, assignment_ids: Sequence[str]) -> list[Button]:
    """A button for each of the assignments that has drafts."""
    assignments = [await chat.lms.get(Assignment, each) for each in assignment_ids]
    buttons = [
        await release_button(chat, each, count)
        for each in assignments
        if (count := await drafts_of(chat, each))
    ]
    return [buttons[0].primary] if len(buttons) == 1 else buttons


async def missing_test_runs(chat: Chat, assignment: Assignment) -> list[str]:
    return release_warnings(await chat.lms.get(Autograder, assignment.id)) if assignment.autograded else []


async def release_button(chat: Chat, assignment: Assignment, count: int) -> Button:
    """It leads to the card with the scores, because students read a released grade at once. For a script,
    it releases the draft grades as they are now, unless the card would have a warning."""
    label = ngettext(
        "Release {count} grade of {assignment}",
        "Release {count} grades of {assignment}",
        count,
        assignment=phrases.item_label(assignment.id),
    )
    release = button(label, "release", assignment.id)
    if not (chat.incoming.cannot_be_asked and chat.roles & MAY_RELEASE):
        return release
    if (
        await missing_test_runs(chat, assignment)
        or (await sent_earlier.read_waiting(chat, assignment.id)).total
    ):
        return release
    preview = await chat.lms.effects_of_release(assignment.id)
    is_plain = sum(each.listed for each in preview.effects) == count
    return with_digest(release, remember(preview)) if is_plain else release


async def _redirect_to_newest(error: LmsError, chat: Chat, submission_id: str) -> Reply | None:
    """The error with buttons for the newest attempt, or for held work; None if the error has another cause.

    The typed grade is not reused, because it is about the older attempt.
    """
    if error.code != "FAILED_PRECONDITION" or not submission_id.startswith("S"):
        return None
    refused = await chat.lms.get(Submission, submission_id)
    if refused.held and not refused.sent_accepted:
        return replace(
            card(error.message, buttons=[open_work_button(refused, for_staff=True).primary]), refused=True
        )
    attempts = await newest_attempts(chat.lms, refused.assignment_id, [refused.student])
    newest = attempts.get(refused.student, refused)
    if newest.id == refused.id:
        return None
    buttons = [
        button(_("Open the newest attempt"), "submissions", newest.id),
        *(each.primary for each in grading_buttons(_("Grade the newest attempt"), newest.id, None)),
        *([count_button(refused)] if refused.replaced_by and chat.roles & MAY_EXTEND else []),
    ]
    accepted = _("This work was accepted, and has become a new attempt. Grade the newest attempt.")
    is_accepted = error.reason == "SUBMISSION_HELD"
    return replace(card(accepted if is_accepted else error.message, buttons=buttons), refused=True)


@dataclass(frozen=True, slots=True)
class VersionArgument:
    """An argument for the version of a grade that the user has seen. Buttons contain it. After a conflict the
    bot asks for it."""

    name: str
    grade: Callable[[Chat, str], Awaitable[Grade | None]]
    """The current grade of the work."""
    prompt: LazyText
    for_teams: bool = False
    """Asks whose grade to replace, if the submission is that of a team."""

    def arg(self, choices: Choices) -> Arg:
        parse = parse_versions if self.for_teams else parse_version
        return VersionOption(self.name, parse, prompt=self.prompt, choices=choices)

    async def conflict(self, error: LmsError, chat: Chat, work: str) -> LmsError:
        """Turns an edit conflict into an invalid value of this argument: the bot asks for it again and keeps
        the others."""
        if error.code != "ABORTED":
            return error
        if team := await self.team(chat, work):
            return BadArgument(self.name, describe_grades(team))
        current = await self.grade(chat, work)
        if current is None:
            return error
        # The grader gave the points. Somebody else may have written the feedback.
        points, when = grade_points(current), chat.calendar.absolute(current.graded_at)
        if is_from_tests(current):
            message = _("This grade is now {points}, from the tests, {when}.", points=points, when=when)
        else:
            message = _(
                "This grade is now {points}, by {grader}, {when}.",
                points=points,
                grader=current.grader,
                when=when,
            )
        if feedback := phrases.excerpt(whole_feedback(current), FEEDBACK_SHOWN):
            message += " " + _("Its feedback: “{feedback}”", feedback=feedback)
        return BadArgument(self.name, message)

    async def team(self, chat: Chat, work: str) -> Sequence[MemberGrade]:
        return await team_grades(chat, work) if self.for_teams and work.startswith("S") else ()

    async def choices(self, chat: Chat, work: str, label: Callable[[Grade], str]) -> list[Choice]:
        """`label` is for the button that confirms the overwriting."""
        if team := await self.team(chat, work):
            return whose_grades(team)
        current = await self.grade(chat, work)
        return [] if current is None else [Choice(version_word(current), label(current))]


def _overwrite_label(current: Grade) -> str:
    if is_from_tests(current):
        return _("Overwrite {points} from the tests", points=grade_points(current))
    return _("Overwrite {points} by {grader}", points=grade_points(current), grader=current.grader)


class FeedbackArgs(TypedDict):
    submission: str
    replaces: Versions | None
    points: Marks | None
    text: str | None
    files: tuple[FileRef, ...]


def _feedback_label(current: Grade, values: FeedbackArgs) -> str:
    if values["points"] is not None:
        return _overwrite_label(current)
    if values["text"] and not values["text"].startswith(current.written_feedback):
        return _("Replace the feedback")
    return _("Add the feedback to {points}", points=grade_points(current))


async def _versions_for_feedback(chat: Chat, values: FeedbackArgs) -> list[Choice]:
    return await VERSION_FOR_FEEDBACK.choices(
        chat, values["submission"] or "", lambda current: _feedback_label(current, values)
    )


async def _latest_graded(chat: Chat, values: object) -> list[Choice]:
    latest = await chat.lms.get_part(
        Submission, ListSlice(0, CHOICES_MAX, newest_first=True, one_per_team=True)
    )
    return [Choice(each.id, submission_label(each, for_staff=True)) for each in latest.items if each.graded]


VERSION_FOR_FEEDBACK = VersionArgument("replaces", grade_of, CONTINUE_ANYWAY_PROMPT, for_teams=True)


async def _attachments(chat: Chat, values: WithFiles) -> Sequence[File]:
    """A rehearsal has none, because the nodes would miss the files before they report a conflict."""
    return () if REHEARSING.get() else await upload_files(chat, values["files"])


def _feedback_arg(name: str) -> Arg:
    text = arguments.text_arg(name, N_("What is your feedback?"), FEEDBACK_CHARACTERS_MAX, required=False)
    return replace(text, meaning=FEEDBACK)


@router.command(
    "feedback",
    N_("add feedback to a grade, as text or files"),
    "/feedback S1 See my remarks on page 2.",
    STAFF,
    Arg(
        "submission",
        N_("Which submission? Open it with /submissions, and choose “Add feedback”."),
        parse=SUBMISSION_ID,
        choices=_latest_graded,
    ),
    VERSION_FOR_FEEDBACK.arg(_versions_for_feedback),
    points_arg(required=False),
    _feedback_arg("text"),
    OptionalFiles("files", FEEDBACK_OR_FILES_PROMPT),
    subject=GRADED_WORK,
    lists=("submissions",),
    label=N_("Add feedback"),
    sentence_tags=with_differences,
    writes_to=Addressee.STUDENT,
)
async def give_feedback(chat: Chat, values: FeedbackArgs) -> Reply:
    if not values["text"] and not values["files"]:
        raise BadFiles(_("Please send your feedback as text or files."))
    files = await _attachments(chat, values)
    try:
        receipt = await _save_feedback(chat, values, files)
    except LmsError as error:
        if redirect := await _redirect_to_newest(error, chat, values["submission"]):
            return redirect
        if error.code == "FAILED_PRECONDITION":
            # There is no grade yet: ask for the points, and save the feedback with them.
            raise BadArgument("points", error.message) from error
        raise await VERSION_FOR_FEEDBACK.conflict(error, chat, values["submission"]) from error
    return await _feedback_card(chat, receipt, with_points=values["points"] is not None)


async def _feedback_card(chat: Chat, receipt: Receipt[Grade], *, with_points: bool) -> Reply:
    grade = receipt.item
    graded = await recipients(chat, grade)
    return saved_card(
        receipt,
        grade_saved(grade, graded.names)
        if with_points
        else _("Saved feedback on {work}", work=graded_label(grade, graded.names)),
        *grade_details(grade),
        *graded.others,
        NOT_YET_RELEASED,
        buttons=await after_grading(chat, grade, graded),
    )


async def _save_feedback(chat: Chat, values: FeedbackArgs, files: Sequence[File]) -> Receipt[Grade]:
    submission_id, words = values["submission"], values["text"] or ""
    version, replaced = await replaced_grades(chat, submission_id, values["replaces"])
    if values["points"] is None:
        return await chat.lms.put_feedback(chat.request_id, submission_id, words, files, version, replaced)
    given = await scored(chat, submission_id, values["points"], words)
    return await put_grade(chat, submission_id, given, version, files, replaced)


def graded_label(grade: Grade, students: str) -> str:
    return work_label(grade.id, students, grade.assignment_label)


def grade_saved(grade: Grade, students: str) -> str:
    return _("Graded {work}: {points}", work=graded_label(grade, students), points=grade_points(grade))


VERSION_TO_OVERWRITE = VersionArgument(
    "replaces", grade_of_work, N_("Overwrite it? To keep the current grade, cancel."), for_teams=True
)


class PendingArgs(TypedDict):
    assignment: str | None
    page: int | None
    section: str | None
    divide: str | None
    search: str | None


@router.command(
    "pending",
    N_("list submissions to grade"),
    "/pending A1",
    STAFF,
    replace(ASSIGNMENT, required=False),
    PAGE,
    SECTION,
    DIVIDE,
    NAME_SEARCH,
    aside=True,
    label=N_("To grade"),
    only_shows=lambda chat, values: not values["divide"],
    sentence_fit=on_grades,
)
@by_section("pending", unless=("divide",))
async def pending(chat: Chat, values: PendingArgs) -> Reply:
    wanted = values["assignment"] or ""
    if wanted:
        await find_assignment(chat, wanted)
    if values["divide"]:
        return await divide(chat, wanted, values["divide"])
    words, of = values["search"] or "", [wanted] if wanted else []
    shown = await read_page(
        lambda part: chat.lms.get_part(Submission, part, assignment_id=wanted, pending=True, words=words),
        values["page"],
        "pending",
        *of,
        *searched(words),
        one_per_team=True,
    )
    state = await grading_state(chat, wanted, shown.total)
    buttons = list(state.buttons)
    if not (shown.total or state.has_drafts):
        buttons.append(menu_button("submissions"))
    to_grade = ngettext("{count} submission to grade", "{count} submissions to grade", shown.total)
    reply = shown.card(
        to_grade if shown.total else nobody_matches(words) if words else _("Nothing to grade."),
        *shown.name_search(words, *of),
        *waiting_by_assignment(chat, shown.items, words),
        buttons=buttons,
    )
    # Added afterwards, so that the buttons for a release stay last.
    return replace(reply, text=lines(reply.text, *state.notes)).at("pending", wanted, words)


@dataclass(frozen=True, slots=True)
class GradingState:
    """What the card and the place have beside the list of work to grade."""

    notes: Sequence[Content]
    buttons: Sequence[Button]
    has_drafts: bool


async def grading_state(chat: Chat, wanted: str, ungraded: int) -> GradingState:
    """Reads the shares, the draft grades and the next steps, of the assignment `wanted` or of all."""
    shares = await shares_of(chat, wanted) if wanted else []
    assignments = await _listed_assignments(chat, wanted)
    unreleased = [(each, count) for each in assignments if (count := await drafts_of(chat, each))]
    partly = partly_graded(sum(each.partly_graded for each in assignments))
    releases = [await release_button(chat, each, count) for each, count in unreleased]
    if len(releases) == 1 and not (ungraded or shares):
        releases = [releases[0].primary]
    sent, sent_buttons = await sent_earlier.waiting(chat, wanted)
    drafts = [_drafts_row(*each, release) for each, release in zip(unreleased, releases, strict=True)]
    notes: list[Content] = [*partly, *shares, *sent, Listing(drafts, _("Not released yet"))]
    buttons = []
    if ungraded or shares:
        buttons.append(menu_button("gradenext", *filter(None, [wanted])).primary)
    return GradingState(notes, [*buttons, *sent_buttons, *releases], has_drafts=bool(releases))


def waiting_by_assignment(chat: Chat, waiting: Sequence[Submission], words: str) -> list[Listing]:
    """The assignment with the oldest work comes first. The desk has the same order, so a grader who hides
    names there gets them here only by searching for `words`."""
    rows: dict[str, list[Row]] = {}
    for each in waiting:
        row = _waiting_row(chat, each)
        if chat.hides_names and not words:
            label = numbered_label(original_id(each))
            row = replace(row, title=label, button=button(label, "gradenext", f"submission={each.id}"))
        rows.setdefault(each.assignment_id, []).append(row)
    return [Listing(each, phrases.item_label(assignment_id)) for assignment_id, each in rows.items()]


def _waiting_row(chat: Chat, work: Submission) -> Row:
    names = [member.display_name for member in work.team] or [work.student_name]
    details = [_("attempt {number}", number=work.attempt)] if work.attempt > 1 else []
    details += sent_earlier.mark(work)
    if work.claimed_by and not work.own_claim:
        details.append(_("{grader} is grading it", grader=work.claimed_by))
    return Row(
        phrases.names_together(names) if names[1:] else names[0],
        details,
        chat.calendar.day(work.submitted_at),
        Badge(_("Late"), Tone.WARNING) if work.late else None,
        button=button(submission_label(work, for_staff=True), "submissions", work.id),
    )


def _drafts_row(assignment: Assignment, count: int, release: Button) -> Row:
    drafts = ngettext("{count} draft grade", "{count} draft grades", count)
    return Row(assignment.label, [drafts], actions=[release], action_label=_("Release"))


class GradeSoFar(WorkSoFar):
    points: Marks | None
    feedback: str | None
    files: tuple[FileRef, ...]


async def _ungraded(chat: Chat, values: GradeSoFar) -> list[Choice]:
    if assignment_id := needs_student(values["submission"]):
        return await students_without_work(chat, assignment_id)
    waiting = await ungraded_submissions(chat)
    if not (waiting or values["points"] or values["feedback"] or values["files"]):
        raise BadValue(
            _("Nothing to grade. For work that was not handed in here, type /grade “Title” name points.")
        )
    return [Choice(each.id, submission_label(each, for_staff=True)) for each in waiting]


class GradeArgs(TypedDict):
    submission: str
    points: Marks
    replaces: Versions | None
    feedback: str | None
    files: tuple[FileRef, ...]


async def _versions_to_overwrite(chat: Chat, values: GradeArgs) -> list[Choice]:
    return await VERSION_TO_OVERWRITE.choices(chat, values["submission"], _overwrite_label)


class _OverwrittenGrade(VersionOption):
    def label_on_card(self, words: Words) -> str:
        return _("Save {points}", points=words["points"])


@router.command(
    "grade",
    N_("grade a submission; the grade is a draft until released"),
    "/grade S1 18 Clear and complete.",
    STAFF,
    work_arg(_ungraded),
    points_arg(required=True),
    _OverwrittenGrade.like(VERSION_TO_OVERWRITE.arg(_versions_to_overwrite)),
    _feedback_arg("feedback"),
    OptionalFiles("files", FEEDBACK_OR_FILES_PROMPT, unasked=True),
    subject=GRADED_WORK,
    lists=("pending",),
    title=N_("Grade"),
    sentence_tags=with_differences,
)
async def give_grade(chat: Chat, values: GradeArgs) -> Reply:
    work = values["submission"]
    await check_work(chat, work)
    given = await scored(chat, work, values["points"], values["feedback"] or "")
    files = await _attachments(chat, values)
    try:
        # The typed versions, not the current ones: a retry must send the same request.
        version, replaced = await replaced_grades(chat, work, values["replaces"])
        receipt = await put_grade(chat, work, given, version, files, replaced)
    except LmsError as error:
        if redirect := await _redirect_to_newest(error, chat, work):
            return redirect
        raise await VERSION_TO_OVERWRITE.conflict(error, chat, values["submission"]) from error
    grade = receipt.item
    graded = await recipients(chat, grade)
    better = await _better_attempt(chat, grade)
    offers = grading_buttons(_("Grade the attempt that counts"), better.id, better) if better else []
    return saved_card(
        receipt,
        grade_saved(grade, graded.names),
        *grade_details(grade),
        *graded.others,
        *([_another_counts(better)] if grade.outdone else []),
        *([_("It was not handed in here.")] if grade.recorded else []),
        NOT_YET_RELEASED,
        buttons=[*offers, *await after_grading(chat, grade, graded)],
    )


async def _better_attempt(chat: Chat, grade: Grade) -> Grade | None:
    """The grade that counts instead of this one. None if this one counts, or the other cannot be read now."""
    if not grade.outdone:
        return None
    grades = (
        await unless_failed(chat.lms.get_for(Grade, [grade.student], assignment_id=grade.assignment_id)) or []
    )
    return next((each for each in grades if not each.outdone and each.id != grade.id), None)


def _another_counts(better: Grade | None) -> str:
    if better is None:
        return _("Another attempt is better, and that one counts.")
    return _("Another attempt is better, and that one counts: {points}", points=grade_points(better))
