"""/gradenext: the arguments that people type, and the piece that they mean."""

from dataclasses import replace

from bot import arguments
from bot.arguments.piece_scope import Scope, part_number, submission_in
from bot.arguments.sections import SECTION, chosen_sections, keep_section_in_buttons
from bot.arguments.timely_work import on_grades
from bot.chat import Chat
from bot.client import Assignment, LmsError, Submission
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.grading.graded_work import GRADED_WORK
from bot.commands.grading_queue import (
    calls,
    checking,
    marking,
    opening,
    router,
    saving,
    screens,
)
from bot.commands.grading_queue.hidden_names import without_names
from bot.commands.grading_queue.outcomes import OUTAGES, Outcome, ShownPiece
from bot.commands.grading_queue.parts import part_called
from bot.commands.grading_queue.work import COMMAND, Work
from bot.commands.submissions.submissions import SUBMISSION_ID
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Option
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import plain
from protos.limits import CRITERION_CHARACTERS_MAX, FEEDBACK_CHARACTERS_MAX


class GradeNextArgs(calls.CallArgs):
    assignment: str | None
    part: str | None
    names: str | None
    others: bool | None
    submission: str | None
    request: str | None
    section: str | None
    check: bool | None


keep_section_in_buttons(COMMAND, unless=("submission=", "request=", "others=", "check="))


@router.command(
    COMMAND,
    N_("grade your share of the submissions, one after the other"),
    "/gradenext A1",
    STAFF,
    replace(ASSIGNMENT, required=False),
    Option(
        "part", N_("Which criterion or question do you grade?"), arguments.bounded(CRITERION_CHARACTERS_MAX)
    ),
    Option("names", N_("Are the students' names hidden or shown?"), arguments.one_of("hidden", "shown")),
    Option("others", N_("After your share, also those of other graders: yes or no?"), arguments.yes_or_no),
    Option("submission", N_("Which submission?"), SUBMISSION_ID),
    Option("request", N_("Which regrade request?"), arguments.item_id("R")),
    Option("forget", N_("Which comment should no longer be offered?"), arguments.bounded(100)),
    SECTION,
    ButtonOption("check", arguments.yes_or_no),
    *calls.OPTIONS,
    arguments.text_arg(
        "text", N_("A comment, or the points with your feedback."), FEEDBACK_CHARACTERS_MAX, required=False
    ),
    subject=replace(GRADED_WORK, args=("submission", "of"), name=opening.name_of_work),
    lists=("pending",),
    label=N_("Start grading"),
    sentence_fit=on_grades,
)
async def grade_next(chat: Chat, values: GradeNextArgs) -> Reply:
    if values["names"]:
        chat.state = replace(chat.state, hides_names=values["names"] == "hidden")
    try:
        reply = await _run(chat, values)
        if not isinstance(reply, Reply):
            explain = not (calls.steps_in(values) or values["page"])
            reply = await screens.as_reply(chat, reply, values["page"] or 1, explain=explain)
    except LmsError as error:
        if not chat.hides_names or error.code in {"UNAUTHENTICATED", *OUTAGES} or not str(error):
            raise
        reply = Reply(plain(error.message), refused=True)
    return without_names(chat, reply)


async def _run(chat: Chat, values: GradeNextArgs) -> Outcome | Reply:
    calls.check_options(values)
    steps, submission_id = calls.steps_in(values), values["submission"]
    hides_names = chat.hides_names if values["names"] else None
    names_work = submission_id or values["assignment"] or values["request"] or values["part"]
    if values["names"] and not (names_work or steps):
        submission_id = submission_in(chat.expected)
    if submission_id:
        work = await _work(chat, values, submission_id)
        if steps or values["page"]:
            return await saving.attempt(chat, work, calls.take_step(chat, work, values))
        return await opening.open_in_chat(chat, work, values["file"], hides_names=hides_names)
    if steps - {"forget"}:
        raise BadValue(_("Type /gradenext and an assignment, such as /gradenext “Clocks”."))
    if values["check"] and values["assignment"]:
        return await checking.begin_check(chat, values["assignment"])
    if values["request"]:
        return await opening.open_request(chat, values["request"])
    part = values["part"] or (values["of"].part if values["of"] else None)
    sections = await chosen_sections(chat, values["section"]) if values["section"] else None
    opened = await opening.begin(
        chat,
        values["assignment"],
        part,
        others=bool(values["others"]),
        sections=sections,
        hides_names=hides_names,
    )
    if values["forget"] and isinstance(opened, ShownPiece):
        return await marking.forget_comment(chat, opened.work, values["forget"])
    return opened


async def _work(chat: Chat, values: GradeNextArgs, submission_id: str) -> Work:
    submission = await chat.lms.get(Submission, submission_id)
    assignment = await chat.lms.get(Assignment, submission.assignment_id)
    scope = values["of"] or Scope()
    if values["part"]:
        if not (name := part_called(values["part"], assignment)):
            raise BadValue(phrases.not_a_choice(values["part"]))
        scope = replace(scope, part=part_number(name, assignment))
    work = Work(submission, assignment, scope)
    if values["of"] or values["part"] or chat.incoming.press or not chat.incoming.text.startswith("/"):
        return work
    # A typed command is about the part and the version that the chat has open.
    is_open = chat.expected.startswith(f"{work.call()}:")
    return replace(work, scope=Scope.in_call(chat.expected)) if is_open else work
