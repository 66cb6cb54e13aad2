"""/submit: shows what will be handed in, asks for confirmation, and returns a receipt."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import NotRequired

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import Assignment, Receipt, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.routing import menu_button
from bot.commands.submissions import arranging, router
from bot.commands.submissions.content_warnings import content_warnings
from bot.commands.submissions.named_assignment import named_assignment
from bot.commands.submissions.next_attempt import next_attempt, open_assignment, takes_work
from bot.commands.submissions.submissions import receipt_fact, time_line, when_handed_in, with_proof
from bot.commands.submissions.work_upload import hand_in_work
from bot.commands.teams.teams import member_names
from bot.content.autograder.runs import receipt_lines
from bot.content.files.photos import describe_files
from bot.content.files.unreadable_pictures import naming_unreadable, unreadable_pictures, unreadable_warning
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import facts
from bot.core.chat_state import Dialog
from bot.core.declarations.arg_kinds import OptionalFiles, TextArg
from bot.core.declarations.args import Arg, Choice, Words
from bot.core.declarations.collecting import SENT_AT, DraftCollector
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.listeners import Listener, with_item
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import N_, _, percentage
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Content, bold, lines, quote
from bot.replies import card, saved_card
from bot.replies.late_day_lines import late_days_spent
from bot.replies.review_lines import hand_in_notes
from documents.language.name_search import Fit, fit
from protos.limits import FILES_MAX, PHOTOS_MAX, TEXT_CHARACTERS_MAX, TITLE_CHARACTERS_MAX

SHOWN_CHARACTERS = 2_000


class SubmitArgs(Prepared):
    assignment: str
    text: str | None
    files: tuple[FileRef, ...]
    sent_at: NotRequired[float]


async def preview_submission(chat: Chat, values: SubmitArgs) -> Card:
    """Shows the work, and what handing it in would do. The receipt gets the title from this card."""
    words, files = values["text"], values["files"]
    if not words and not files:
        raise BadFiles(_("Please send your work as text or files."))
    attempt = await next_attempt(chat, values["assignment"], _sent_at(chat, values), has_files=bool(files))
    assignment, attached = attempt.assignment, (_("Files"), lines(*describe_files(files)))
    content: list[Content] = []
    if unreadable := unreadable_warning(await unreadable_pictures(chat, files)):
        content.append(bold(unreadable))
    content += hand_in_notes(assignment)
    content += await content_warnings(chat, assignment, attempt.earlier, files, words or "")
    if words:
        content.append(quote(_indentation(words) + phrases.excerpt(words, SHOWN_CHARACTERS)))
    shown = card(attempt.headline, *attempt.details(attached), *content)
    shown = replace(shown, brief=card(attempt.headline, facts(attached), *content).text)
    return Card(shown, assignment.title)


async def _check_open(chat: Chat, assignment_id: str) -> None:
    await open_assignment(chat, assignment_id, chat.calendar)


class _UntilClosed(Listener):
    async def why_ended(self, chat: Chat, words: Words) -> str:
        """Says why the assignment took no work when the message was sent."""
        if "assignment" not in words:
            return ""
        assignment = await chat.lms.get(Assignment, ASSIGNMENT.parse(words["assignment"]))
        sent = sent_earlier.sent_time(chat.incoming.first_sent_at, chat.calendar)
        return assignment_rules.refusal(assignment, chat.calendar, sent)


def _indentation(words: str) -> str:
    return words.removesuffix(words.lstrip())


def typed_work(words: str) -> str:
    """Parses work that is typed. Unlike other texts, it keeps the indentation of its first line."""
    indentation = _indentation(words)
    return indentation + arguments.bounded(TEXT_CHARACTERS_MAX - len(indentation))(words)


async def _check_not_title(chat: Chat, words: str) -> None:
    """Rejects the title of an assignment as the text of a submission."""
    if len(" ".join(words.split())) > TITLE_CHARACTERS_MAX:
        return
    for assignment in await chat.lms.get_all(Assignment):
        if fit(words, assignment.title) is Fit.EXACT:
            raise BadValue(
                _(
                    "“{words}” is the title of an assignment. Please send your work.",
                    words=phrases.shorten(words),
                )
            )


def _work_question(words: Mapping[str, str]) -> str:
    """Names the assignment, so that a tap on the wrong row is noticed before the work is sent."""
    if "assignment" not in words:
        return ""
    assignment = phrases.item_label(ASSIGNMENT.parse(words["assignment"]))
    return _("Send your work for {assignment}: photos, files or text.", assignment=assignment)


async def _open_choices(chat: Chat, values: object) -> list[Choice]:
    """Lists the assignments that accept work from this student, by due date."""
    assignments = await chat.lms.get_all(Assignment)
    accepting = [assignment for assignment in assignments if takes_work(chat, assignment)]
    accepting.sort(key=lambda assignment: assignment.due)
    return arguments.item_choices(accepting, _("You have no open assignments."))


class WorkCollector(DraftCollector):
    async def item_of(self, chat: Chat, caption: str, file_names: Sequence[str]) -> str:
        return await named_assignment(chat, caption, file_names)

    async def arrange(self, chat: Chat, draft: Dialog, line: str) -> Dialog | None:
        return await arranging.change(chat, draft, line)

    async def with_controls(self, chat: Chat, draft: Dialog, reply: Reply) -> Reply:
        return await arranging.with_controls(chat, draft, reply)


class _OpenAssignment(Arg):
    def canonical(self, value: str) -> str:
        """A draft is found by its assignment's id, however that was typed."""
        return value


@router.command(
    "submit",
    N_("hand in your work"),
    "/submit A1 A leader is elected by a majority.",
    STUDENTS,
    _OpenAssignment.like(
        ASSIGNMENT, choices=_open_choices, known=arguments.only_choice(_open_choices), check=_check_open
    ),
    TextArg("text", N_("Your work, as text."), parse=typed_work, required=False, check=_check_not_title),
    OptionalFiles(
        "files",
        N_("Send your work: photos, files or text."),
        asked_for=_work_question,
        files_max=PHOTOS_MAX + FILES_MAX,
    ),
    confirm=Confirmation(preview_submission, label=N_("Hand in")),
    collector=WorkCollector(),
    listener=_UntilClosed(),
    recipient=with_item(lambda item: _("Your work for {item}", item=item)),
    title=N_("Your work"),
    sentence_fit=on_open_work,
)
async def submit(chat: Chat, values: SubmitArgs) -> Reply:
    unreadable = await unreadable_pictures(chat, values["files"])
    receipt = await hand_in_work(
        chat,
        values["assignment"],
        values["text"] or "",
        values["files"],
        _sent_at(chat, values),
        draft=next((each for each in chat.drafts if each.request_id == chat.request_id), None),
    )
    shown = receipt_card(chat, receipt, values.get(PREPARED, ""))
    return naming_unreadable(shown, unreadable)


def receipt_card(chat: Chat, receipt: Receipt[Submission], title: str = "") -> Reply:
    submission = receipt.item
    label = phrases.item_label(submission.assignment_id, title)
    penalty = _("up to {percent} of the points", percent=percentage(submission.late_percent))
    parts = [phrases.file_line(file.name, file.size) for file in submission.files]
    parts += [phrases.file_line(_("text"), len(submission.text.encode()))] if submission.text else []
    headline = _receipt_headline(submission, label)
    reply = saved_card(
        receipt,
        headline,
        facts(
            (_("For"), member_names(submission.team)),
            (_("Time"), when_handed_in(submission, chat.calendar)),
            (_("Late penalty"), penalty if submission.late_percent and not submission.held else None),
            (_("Content"), lines(*parts)),
            receipt_fact(submission),
        ),
        *([] if submission.held else late_days_spent(submission.late_days)),
        *sent_earlier.details(submission, chat.calendar),
        *receipt_lines(receipt.test_run, chat.calendar),
        buttons=[menu_button("submissions"), menu_button("assignments")],
    )
    return with_proof(reply, submission, headline, time_line(submission, chat.calendar))


def _sent_at(chat: Chat, values: SubmitArgs) -> datetime | None:
    return sent_earlier.sent_time(values.get(SENT_AT), chat.calendar)


def _receipt_headline(submission: Submission, assignment: str) -> str:
    if submission.held:
        return _("Stored your work for {assignment}", assignment=assignment)
    return _(
        "Handed in {assignment}, attempt {attempt}",
        attempt=submission.attempt,
        assignment=assignment,
    )
