"""/submit: shows what will be handed in, asks for confirmation, and returns a receipt."""

import asyncio
import re
from collections import Counter
from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from operator import eq
from typing import NotRequired

from bot import arguments
from bot.arguments import assignment_rules, late_penalties
from bot.arguments.titles import id_or_title_start
from bot.chat import Chat
from bot.client import Assignment, LateDays, Receipt, Submission, Team
from bot.commands.assignments import late_work, sent_earlier
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.assignments.submission_drafts import first_sent
from bot.commands.routing import menu_button
from bot.commands.submissions import arranging, last_attempt, router
from bot.commands.submissions.submissions import grade_of, receipt_fact, when_handed_in
from bot.commands.submissions.work_upload import hand_in_work
from bot.commands.teams.teams import member_names
from bot.content.autograder.exercises import hand_in_lines
from bot.content.autograder.runs import receipt_lines
from bot.content.files.photos import describe_files, handed_in_names, too_many
from bot.content.files.unreadable_pictures import naming_unreadable, unreadable_pictures, unreadable_warning
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import FactPair, facts
from bot.core.chat_state import Dialog
from bot.core.dates import Calendar, elapsed
from bot.core.declarations.arg_kinds import OptionalFiles, TextArg
from bot.core.declarations.args import Arg, Choice, Words
from bot.core.declarations.collecting import SENT_AT, DraftCollector
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.listeners import Listener, with_item
from bot.core.declarations.roles import STUDENTS
from bot.core.files.file_content import digest_of
from bot.core.i18n import N_, _, percentage
from bot.core.messages import FileRef, FileUnavailable, Reply
from bot.core.previews.effect_values import ForTeam, HandsInAfterCutoff, HandsInLate
from bot.core.previews.effects import Preview
from bot.core.richtext import Content, bold, lines, quote
from bot.replies import card, saved_card
from bot.replies.code_check import syntax_warnings
from bot.replies.grade_lines import grade_points
from bot.replies.late_day_lines import late_days_spent, left_line
from bot.replies.review_lines import hand_in_notes, metadata_warnings
from documents.language.name_search import Fit, fit
from documents.language.names import Item, Spelling, ids_meant, is_of_kind, name_assignments
from documents.language.names_nouns import GENERAL, KINDS, NOUNS
from documents.language.words import NEGATIONS, split
from protos.limits import FILES_MAX, PHOTOS_MAX, TEXT_CHARACTERS_MAX, TITLE_CHARACTERS_MAX

_SOON = timedelta(days=1)
_DOUBTS = (NEGATIONS - {"without", "ohne"}) | {"other", "andere", "anderen"}
"""With these words, a caption may reject the assignment that it names."""
SHOWN_CHARACTERS = 2_000
_AS_TYPED = Spelling(is_common=lambda word: False, resembles=eq)


async def same_file_warnings(
    chat: Chat,
    references: Sequence[FileRef],
    earlier: Sequence[Submission],
    assignment_id: str,
) -> list[str]:
    """A warning for each file that was handed in before. Only files with the size of an earlier one are
    fetched."""
    holders: dict[str, Submission] = {}
    for submission in earlier:
        for file in submission.files:
            holders.setdefault(file.sha256, submission)
    sizes = {file.size for submission in earlier for file in submission.files}
    warnings = []
    for reference in references:
        if (
            not holders
            or last_attempt.has_given(reference)
            or (reference.size and reference.size not in sizes)
        ):
            continue
        try:
            digest = reference.final_sha256 or await asyncio.to_thread(
                digest_of, await chat.content_of(reference)
            )
        except FileUnavailable:
            continue  # reported when the work is handed in
        holder = holders.get(digest)
        if holder is not None:
            warnings.append(_same_file_warning(reference.name, holder, assignment_id))
    return warnings


def _same_name_warnings(files: Sequence[FileRef]) -> list[str]:
    """A corrected file does not replace the earlier one, because files in two folders can share a name."""
    counts = Counter(file.name for file in files if not file.photo)
    return [
        _("Note: {count} files are named {name}, and all are handed in.", count=count, name=name)
        for name, count in counts.items()
        if count > 1
    ]


def _left_out_warnings(files: Sequence[FileRef], replaced: Submission | None) -> list[str]:
    """A student who corrects or adds one file may expect the others to stay."""
    if replaced is None:
        return []
    sent = handed_in_names(files)
    names = ", ".join(file.name for file in replaced.files if file.name not in sent)
    warning = _("Not in this attempt: {names}. Send again what should still be graded.", names=names)
    return [warning] if names and not any(map(last_attempt.has_given, files)) else []


def _same_file_warning(name: str, holder: Submission, assignment_id: str) -> str:
    if holder.assignment_id == assignment_id:
        return _(
            "Note: {name} is the same file as in your attempt {attempt}.",
            name=name,
            attempt=holder.attempt,
        )
    return _(
        "Note: {name} is the same file as in your work for {assignment}.",
        name=name,
        assignment=phrases.item_label(holder.assignment_id),
    )


async def replaced_attempt(chat: Chat, replaced: Submission | None, assignment: Assignment) -> list[str]:
    """What new work does to the previous attempt and its grade."""
    if replaced is None:
        return []
    content = [file.name for file in replaced.files] + ([_("text")] if replaced.text else [])
    named = {"attempt": replaced.attempt, "content": ", ".join(content)}
    replaces = (
        _(
            "This replaces your team's attempt {attempt} ({content}): only the newest attempt is graded.",
            **named,
        )
        if replaced.team
        else _(
            "This replaces your attempt {attempt} ({content}): only the newest attempt is graded.", **named
        )
    )
    grade = await grade_of(chat, replaced.id)
    if grade and grade.excused:
        excused = _("You are excused from this assignment. Points for this work replace the excuse.")
        return [excused] if assignment.rules.best_attempt else [replaces, excused]
    if assignment.rules.best_attempt:
        return [_("The best attempt counts, so this one cannot lower your grade.")]
    if grade is None:
        return [replaces]
    graded = _(
        "Attempt {attempt} was graded {points}. That grade counts until the new attempt is graded.",
        attempt=replaced.attempt,
        points=grade_points(grade),
    )
    return [replaces, graded]


class SubmitArgs(Prepared):
    assignment: str
    text: str | None
    files: tuple[FileRef, ...]
    sent_at: NotRequired[float]


@dataclass(frozen=True, slots=True)
class NextAttempt:
    """What a hand-in would be now, apart from its content."""

    assignment: Assignment
    preview: Preview
    earlier: Sequence[Submission]
    """The student's submissions, for all assignments."""
    replaced: Submission | None
    headline: str
    warning: Sequence[Content]
    facts: Sequence[FactPair]
    notes: Sequence[Content]

    def details(self, *more: FactPair) -> list[Content]:
        return [*self.warning, facts(*self.facts, *more), *self.notes]


async def next_attempt(
    chat: Chat, assignment_id: str, sent_at: datetime | None, *, has_files: bool
) -> NextAttempt:
    """It previews the write itself, because a rehearsal would have to fetch the files. Raises BadValue."""
    preview = await chat.lms.effects_of_submission(assignment_id, sent_at)
    now = preview.pressed_at or chat.calendar.now()
    calendar = replace(chat.calendar, now=lambda: now)
    assignment = await open_assignment(chat, assignment_id, calendar)
    earlier = await chat.lms.get_all(Submission) if has_files or assignment.submissions else []
    replaced = _newest(earlier, assignment)
    for_team, lateness = preview.effect(ForTeam), preview.effect(HandsInLate)
    recipients = {student.username for student in for_team.students} if for_team else set()
    may_have_team = for_team or assignment.team_max > 1
    teams = await chat.lms.get_all(Team, assignment_id=assignment.id) if may_have_team else []
    team = next((each for each in teams if not each.invited), None) if for_team else None
    advice = ""
    if lateness:
        advice = sent_earlier.advice(
            assignment, calendar, first_sent(chat, assignment.id) or sent_at, sent_at
        )
    elif preview.pressed_at and assignment.is_late_at(now + _SOON):
        advice = _("You pressed in time. If you confirm this same work within a day, it is not late.")
    elif assignment.past_due and chat.options.times.work and not preview.effect(HandsInAfterCutoff):
        advice = _("Your work arrived in time. Hand it in within a minute, and it is not late.")
    due = chat.calendar.due(assignment.due)
    warning = [bold(_("LATE: it was due {due}", due=due))] if lateness else []
    if held_after := late_work.held_after(preview):
        warning.append(bold(late_work.notice_for_student(held_after)))
        advice, replaces = "", await _until_accepted(chat, assignment, replaced)
    else:
        replaces = await replaced_attempt(chat, replaced, assignment)
    return NextAttempt(
        assignment,
        preview,
        earlier,
        replaced,
        _hand_in_question(assignment, replaced),
        warning=warning,
        facts=[
            (_("For"), _recipient_names(team, recipients) if team else None),
            (_("Due"), None if lateness else due),
            (_("Late penalty"), _penalty(assignment, lateness, now)),
        ],
        notes=[
            *(_team_notes(team, recipients) if team else _invitations(teams)),
            *await _late_days(chat, assignment.id, lateness.late_days if lateness else 0),
            *_late_for_teammates(assignment, recipients, lateness),
            *([advice] if advice else []),
            *replaces,
        ],
    )


async def _until_accepted(chat: Chat, assignment: Assignment, replaced: Submission | None) -> list[str]:
    """What becomes of the student's earlier work while the new work is held."""
    notes = [_("Until then, attempt {attempt} counts.", attempt=replaced.attempt)] if replaced else []
    waiting = await chat.lms.get_all(Submission, assignment_id=assignment.id, sent_earlier=True)
    if any(each.held_after and each.if_accepted and each.if_accepted.late for each in waiting):
        notes.append(_("This replaces your work that is already waiting."))
    return notes


def _newest(earlier: Sequence[Submission], assignment: Assignment) -> Submission | None:
    return next((each for each in reversed(earlier) if each.assignment_id == assignment.id), None)


async def content_warnings(
    chat: Chat, assignment: Assignment, earlier: Sequence[Submission], files: Sequence[FileRef], text: str
) -> list[Content]:
    """What may be wrong with these files and this text."""
    return [
        *metadata_warnings(assignment, files),
        *await hand_in_lines(chat, assignment, files, text),
        *filter(None, [too_many(files)]),
        *_same_name_warnings(files),
        *_left_out_warnings(files, _newest(earlier, assignment)),
        *await syntax_warnings(chat, assignment, files),
        *await same_file_warnings(chat, files, earlier, assignment.id),
    ]


async def preview_submission(chat: Chat, values: SubmitArgs) -> Card:
    """The receipt gets the title from the card."""
    words, files = values["text"], values["files"]
    if not words and not files:
        raise BadFiles(_("Please send your work as text or files."))
    attempt = await next_attempt(chat, values["assignment"], _sent_at(chat, values), has_files=bool(files))
    assignment, attached = attempt.assignment, (_("Files"), lines(*describe_files(files)))
    unreadable = unreadable_warning(await unreadable_pictures(chat, files))
    content: list[Content] = [
        *([bold(unreadable)] if unreadable else []),
        *hand_in_notes(assignment),
        *await content_warnings(chat, assignment, attempt.earlier, files, words or ""),
        *([quote(_indentation(words) + phrases.excerpt(words, SHOWN_CHARACTERS))] if words else []),
    ]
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
    """Unlike other texts, it keeps the indentation of its first line."""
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
    """The assignments that accept work from this student, by due date."""
    accepting = [
        each for each in await chat.lms.get_all(Assignment) if not (each.questions or _refusal(chat, each))
    ]
    accepting.sort(key=lambda each: each.due)
    return arguments.item_choices(accepting, _("You have no open assignments."))


def _named_in(text: str, items: Sequence[Item]) -> set[str]:
    """The ids that its names fit, and "" unless one is a whole title or a phrase of it, such as "A2" or
    "lab 2". "Report" may be any report, and "hw2" may count in another way than the course."""
    spaced = re.sub(r"_|(?<=[a-z])(?=[A-Z])", " ", text[:TITLE_CHARACTERS_MAX])
    words, ids, doubt = split(spaced), set[str](), {""}
    for name in name_assignments(spaced, words, items, _AS_TYPED):
        said = spaced[words[name.start].start : words[name.end - 1].end]
        least = Fit.PHRASE if name.end - name.start > 1 else Fit.ALL_WORDS
        if any(each.id in name.ids and fit(said, each.title) >= least for each in items):
            doubt = set()
        ids.update(name.ids)
    return ids and ids | doubt


async def _named_assignment(chat: Chat, caption: str, file_names: Sequence[str]) -> str:
    """A sure name in the caption decides, unless a file surely names another assignment. Otherwise all names
    have to mean the same open assignment. A negation, as in "this is not lab 2", leaves it to the
    student. A caption that is only a label, such as "A3", always decides."""
    found = [each for each in await chat.lms.get_all(Assignment) if not each.withdrawn]
    items = [Item(each.id, each.title, bool(each.questions)) for each in found]
    if arguments.is_item_id(label := arguments.plain_id(caption), "A"):
        return id_or_title_start(label, ids_meant(label, items))
    caption_words = {word.text for word in split(caption[:TITLE_CHARACTERS_MAX])}
    if caption_words & _DOUBTS:
        return ""
    said = _named_in(caption, items)
    in_files = [_named_in(name.rpartition(".")[0] or name, items) for name in file_names]
    if len(said) == 1:
        return said.pop() if all(ids == said for ids in in_files if len(ids) == 1) else ""
    ids = said.union(*in_files) - {""}
    kinds = {KINDS[noun] for noun in caption_words & NOUNS if noun != "tests"}  # a program has tests
    is_same_kind = any(is_of_kind(item, kind) for item in items if item.id in ids for kind in kinds)
    if kinds - GENERAL and not (said or is_same_kind):
        return ""  # "for the essay" means other work than lab2.pdf, even if no title has that word
    accepting = {each.id for each in found if not (each.questions or _refusal(chat, each))}
    return ids.pop() if len(ids) == 1 and ids in in_files and ids <= accepting else ""


class WorkCollector(DraftCollector):
    async def item_of(self, chat: Chat, caption: str, file_names: Sequence[str]) -> str:
        return await _named_assignment(chat, caption, file_names)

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
    return saved_card(
        receipt,
        _receipt_headline(submission, label),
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


def _sent_at(chat: Chat, values: SubmitArgs) -> datetime | None:
    return sent_earlier.sent_time(values.get(SENT_AT), chat.calendar)


def _refusal(chat: Chat, assignment: Assignment) -> str:
    sent = first_sent(chat, assignment.id)
    return assignment_rules.refusal(assignment, chat.calendar, sent)


def _penalty(assignment: Assignment, lateness: HandsInLate | None, now: datetime) -> str:
    policy = assignment.rules.late
    if not (lateness and lateness.percent and policy):
        return ""
    return _(
        "{how_late}: up to {points} of {points_max} points off ({percent})",
        how_late=late_penalties.explain(policy, elapsed(assignment.due, now), lateness.late_days),
        points=phrases.format_points(lateness.percent * assignment.points),
        points_max=assignment.points,
        percent=percentage(lateness.percent),
    )


async def _late_days(chat: Chat, assignment_id: str, needed: int) -> list[str]:
    """The days that the work takes, and those that remain. Earlier attempts may have taken some of them."""
    own = next(iter(await chat.lms.get_all(LateDays)), None) if needed else None
    if own is None:
        return []
    before = sum(each.days for each in own.spent if each.assignment_id == assignment_id)
    after = replace(own, left=own.left - max(0, needed - before))
    return [*late_days_spent(needed), _("Afterwards: {days}", days=left_line(after))]


async def open_assignment(chat: Chat, assignment_id: str, calendar: Calendar) -> Assignment:
    """Raises BadValue if this student cannot hand in work."""
    assignment = await find_assignment(chat, assignment_id)
    if assignment.questions:
        raise BadValue(
            _(
                "{assignment} is a quiz. Answer it with /quiz {assignment}.",
                assignment=phrases.quoted(assignment.title),
            )
        )
    if assignment.closed_since is not None:
        await chat.read_drafts()  # another device may have sent the work in time
    pressed = calendar.now()
    sent = min(first_sent(chat, assignment.id) or pressed, pressed)
    if why_not := assignment_rules.refusal(assignment, calendar, sent):
        raise BadValue(why_not)
    return assignment


def _receipt_headline(submission: Submission, assignment: str) -> str:
    if submission.held:
        return _("Stored your work for {assignment}", assignment=assignment)
    return _(
        "Handed in {assignment}, attempt {attempt}",
        attempt=submission.attempt,
        assignment=assignment,
    )


def _invitations(teams: Sequence[Team]) -> list[str]:
    """A student who has joined no team hands in alone."""
    return [
        _("For you alone. To hand in with {names}, first join the team in /teams.", names=names)
        for names in (member_names(team.joined) for team in teams if team.invited)
    ]


def _recipient_names(team: Team, recipients: Set[str]) -> str:
    """Names the members who get the work. Empty if nobody else is in the team."""
    if len(team.members) < 2:
        return ""
    return member_names([member for member in team.joined if member.username in recipients])


def _team_notes(team: Team, recipients: Set[str]) -> list[str]:
    """Who gets the work later, and who does not."""
    if len(team.members) < 2:
        return []
    invited = [member for member in team.members if member.invited]
    closed = [member for member in team.joined if member.username not in recipients]
    notes = []
    if invited:
        notes.append(_("{names} will get it as well after joining your team.", names=member_names(invited)))
    if closed:
        notes.append(
            _(
                "Not for {names}, who cannot hand in any more: earlier work stays.",
                names=member_names(closed),
            )
        )
    return notes


def _late_for_teammates(assignment: Assignment, members: Set[str], lateness: HandsInLate | None) -> list[str]:
    """A warning, because the card shows only the sender's penalty. `members` includes the sender."""
    may_be_late = lateness or (assignment.extended_due and assignment.past_due_for_class)
    if len(members) < 2 or not assignment.rules.late or not may_be_late:
        return []
    return [_("Each member's own due date and late days apply, so a teammate may lose points.")]


def _hand_in_question(assignment: Assignment, replaced: Submission | None) -> str:
    """The number follows the replaced attempt, so both agree even if a teammate has just handed in. Attempts
    that staff have set aside stay used."""
    title = assignment.label
    attempt = max(replaced.attempt, assignment.submissions) + 1 if replaced else 1
    if attempts_max := assignment.rules.attempts_max:
        return _(
            "Hand in {assignment}, attempt {attempt} of {attempts_max}?",
            assignment=title,
            attempt=attempt,
            attempts_max=attempts_max,
        )
    return _("Hand in {assignment}, attempt {attempt}?", assignment=title, attempt=attempt)
