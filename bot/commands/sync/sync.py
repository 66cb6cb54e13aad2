"""/sync: makes the course match a zip archive, or exports it as one."""

import asyncio
import hashlib
import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import filterfalse
from pathlib import PurePosixPath
from typing import NotRequired

from bot import arguments
from bot.chat import Chat
from bot.client import LmsError
from bot.commands.materials.materials import UPLOADS_MAX
from bot.commands.materials.week_files import Addition, add_files, prepare_files
from bot.commands.routing import menu_button
from bot.commands.sync import router
from bot.commands.sync.cards import Viewed, file_card, list_card, summary_card
from bot.commands.sync.review import Review, decoded, review_of
from bot.content.course_folder.answers import (
    LIST,
    SHOW,
    SUMMARY,
    Answer,
    Target,
    file_named,
    is_answer,
    with_answer,
)
from bot.content.course_folder.export import exported_files
from bot.content.course_folder.folder import Folder, read_archive
from bot.content.course_folder.lines import Section, Step, WorkSoFar
from bot.content.course_folder.plan import carry_out, plan_for
from bot.content.course_folder.progress import SILENT, Progress
from bot.content.course_folder.report import describe, describe_outcome, targets_of
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.student_view import student_view
from bot.content.course_folder.tree import is_tick, with_ticks
from bot.content.files.sent_archives import divided, packed
from bot.core.bad_values import BadFiles
from bot.core.call_options import long_work
from bot.core.declarations.arg_kinds import OptionalFiles, TextArg
from bot.core.declarations.confirmation import (
    AMENDMENTS,
    PREPARED,
    AmendableConfirmation,
    Card,
    NoCard,
    Prepared,
)
from bot.core.declarations.roles import INSTRUCTORS
from bot.core.i18n import N_, _, ngettext, words_in_all_languages
from bot.core.messages import FileRef, OutgoingFile, Reply
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.previews.score_changes import describe_score_changes
from bot.core.references import plain_titles
from bot.core.turn import repeatable
from bot.replies import card
from bot.replies.several_messages import send_once

LINES_SHOWN = 6
"""The most lines of one section in a reply. An attached file has all of them."""
_EXPORT_WORDS = words_in_all_languages(N_("export"))
_SEND = N_(
    "Please send the files of one week, such as PDFs, or the course's folder as a zip archive, with all "
    "weeks so far. For example, week01/ has notes.md, slides.pdf, homework.md, test_homework.py and "
    "quiz.txt. Type export to get the current course."
)
_ARCHIVE_ENDINGS = frozenset({"", ".zip", ".imscc", ".mbz", ".tar", ".gz", ".tgz", ".rar", ".7z"})


class SyncArgs(Prepared):
    export: str | None
    file: tuple[FileRef, ...]
    amendments: NotRequired[str]


async def preview_sync(chat: Chat, values: SyncArgs) -> Card | NoCard | None:
    """The card comes also without changes if there is a question, or the user has asked for the list."""
    if values["export"]:
        return None
    if _are_loose(values["file"]):
        return await prepare_files(chat, None, values["file"])
    targets, review = _targets(values), _review(values)
    # A new card begins with the summary. The other views confirm what that has shown.
    views = {verb: key for verb, key, _item_id in _amendments(values) if verb in {LIST, SHOW}}
    if review and views:
        report(Preview.sum_of(()))  # otherwise the core would plan again, to find the effects
        return Card(await _view(chat, values, review, views), values[PREPARED])
    # In a page, the card of an answer takes the place of the earlier one, above any further message.
    progress = SILENT if chat.has_history and review else _progress(chat)
    with collecting_previews() as previews:
        plan = await _plan(chat, await _folder(chat, values), values, progress)
    for preview in previews:
        report(preview)
    asks = plan.lines(Section.QUESTION) or plan.choices.open
    if not (plan.changes or asks or plan.answers or PREPARED in values):
        return NoCard(_name_of(plan.changes))
    targets = targets_of(plan, targets)
    review = review_of(plan, targets, describe_score_changes(Preview.sum_of(previews).scores))
    prepared = f"{_name_of(plan.changes)} {json.dumps(targets)}\n{review.encoded()}"
    return Card(summary_card(review, targets, chat.calendar.zone.key), prepared)


async def _view(chat: Chat, values: SyncArgs, review: Review, views: Mapping[str, str]) -> Reply:
    targets, page = _targets(values), int(views.get(LIST, 1))
    if SHOW not in views:
        return list_card(review, targets, page)
    folder = await _folder(chat, values)
    viewed = Viewed(views[SHOW], *await asyncio.to_thread(student_view, folder, views[SHOW]))
    if chat.has_history and LIST not in views:
        return summary_card(review, targets, chat.calendar.zone.key, viewed)
    return file_card(viewed, targets, page)


def amend_sync(values: SyncArgs, message: str) -> str | None:
    """The amendments are the answers, and after them the view, unless that is the summary. A message can have
    an answer in each line."""
    if _are_loose(values["file"]):
        return None
    word, _space, rest = message.strip().partition(" ")
    word, answers, targets = word.lower(), _answers(values), _targets(values)
    if word == SHOW and rest:
        page = [each for each in _amendments(values) if each.verb == LIST]
        return json.dumps([*answers, *page, Answer(SHOW, file_named(rest, targets))])
    if word == LIST and re.fullmatch(r"[0-9]{0,5}", rest):
        return json.dumps([*answers, Answer(LIST, rest or "1")])
    if word == SUMMARY and not rest:
        return json.dumps(answers)
    if not (is_answer(message) or is_tick(message)):
        return None
    lines, review = [line for line in message.split("\n") if line.strip()], _review(values)
    for line in filterfalse(is_tick, lines):
        answers = with_answer(answers, line, targets)
    return json.dumps(with_ticks(answers, filter(is_tick, lines), review.files if review else (), targets))


class _CourseFiles(OptionalFiles):
    def claims(self, file_name: str) -> bool:
        """A course that was exported from another platform is of no use to other commands."""
        return file_name.endswith((".imscc", ".mbz"))


@router.command(
    "sync",
    N_("make the course match a folder, or export it as one"),
    "/sync export",
    INSTRUCTORS,
    TextArg(
        "export",
        N_("Type export to get the course as a folder."),
        parse=arguments.one_of(*_EXPORT_WORDS),
        required=False,
    ),
    _CourseFiles(
        "file",
        _SEND,
        files_max=UPLOADS_MAX,
        unpacked=True,
        sent_together=True,
    ),
    confirm=AmendableConfirmation(
        preview_sync,
        when=N_("Shows the changes first, and withdraws nothing without asking."),
        amend=amend_sync,
    ),
    label=N_("Publish a week"),
    title=N_("Course folder"),
)
async def sync(chat: Chat, values: SyncArgs) -> Reply:
    """The prepared input tells whether the changes were confirmed, or the withdrawals."""
    if values["export"]:
        with long_work(chat) as patient:
            return await _export(patient)
    if _are_loose(values["file"]):
        return await add_files(chat, Addition.read(values[PREPARED]), values["file"])
    plan = await _plan(chat, await _folder(chat, values), values, _progress(chat))
    confirmed = values[PREPARED].partition(" ")[0]
    missing, unsynced = plan.withdrawals_in(Section.WITHDRAW), plan.withdrawals_in(Section.UNSYNCED)
    steps = next((each for each in (plan.changes, missing, unsynced) if _name_of(each) == confirmed), None)
    if steps is None:
        raise LmsError("ABORTED", "COURSE_CHANGED", _("The course has changed meanwhile."))
    refusals = await carry_out(plan, steps, chat.request_id, _progress(chat))
    missing, unsynced = ([] if each is steps else each for each in (missing, unsynced))
    remaining = (
        [*plan.lines(Section.QUESTION, Section.REFUSED), *missing, *unsynced] if steps else plan.lines()
    )

    def described(lines_max: int | None) -> list[str]:
        return [*describe_outcome(plan, steps, refusals, lines_max), *describe(remaining, (), lines_max)]

    is_decidable = any(each.key for each in remaining) or (plan.choices.groups and not steps)
    buttons = [repeatable.again(chat, _("Decide line by line"), "")] if is_decidable else []
    buttons.append(menu_button("scheduled"))
    if missing:
        label = ngettext("Withdraw {count} item", "Withdraw {count} items", len(missing))
        buttons.append(repeatable.again(chat, label, _name_of(missing)).dangerous)
    if unsynced:
        label = ngettext(
            "Withdraw {count} item made in the chat", "Withdraw {count} items made in the chat", len(unsynced)
        )
        buttons.append(repeatable.again(chat, label, _name_of(unsynced)).dangerous)
    shown = described(LINES_SHOWN)
    reply = card(*shown, buttons=buttons, files=_in_full(described(None), shown))
    return replace(reply, saved=bool(steps or plan.answers or plan.choices.open))


def _are_loose(files: Sequence[FileRef]) -> bool:
    """Whether these are the materials of a week. An archive beside other files is one of them."""
    return any(PurePosixPath(file.name).suffix.lower() not in _ARCHIVE_ENDINGS for file in files)


def _progress(chat: Chat) -> Progress:
    return Progress(lambda line: chat.send(card(line)))


async def _plan(chat: Chat, folder: Folder, values: SyncArgs, progress: Progress) -> Plan:
    return await plan_for(folder, chat.lms, chat.calendar, _answers(values), asks=True, progress=progress)


async def _folder(chat: Chat, values: SyncArgs) -> Folder:
    if not values["file"]:
        raise BadFiles(str(_SEND))
    if len(values["file"]) > 1:
        raise BadFiles(_("Please send the whole folder in one archive."))
    (file,) = values["file"]
    return await asyncio.to_thread(read_archive, file.name, await chat.content_of(file))


def _name_of(steps: Sequence[Step]) -> str:
    """Names the steps with their effects, since a dialog cannot store them. A card adds a space, what its
    numbers stand for, and a line with its review."""
    lasting = [
        replace(step, details=[each for each in step.details if not isinstance(each, WorkSoFar)])
        for step in steps
    ]
    named = describe(lasting), [sorted(step.effects) for step in steps]
    return hashlib.sha256(json.dumps(named).encode()).hexdigest()


def _prepared_plan(values: SyncArgs) -> str:
    """Empty if the input was prepared for loose files, which the user has replaced since."""
    prepared = values.get(PREPARED, "")
    return "" if Addition.is_in(prepared) else prepared


def _targets(values: SyncArgs) -> list[Target]:
    targets = _prepared_plan(values).partition(" ")[2].partition("\n")[0]
    return [Target(*each) for each in json.loads(targets or "[]")]


def _review(values: SyncArgs) -> Review | None:
    return decoded(_prepared_plan(values).partition("\n")[2])


def _answers(values: SyncArgs) -> list[Answer]:
    return [each for each in _amendments(values) if each.verb not in {LIST, SHOW}]


def _amendments(values: SyncArgs) -> list[Answer]:
    return [Answer(*each) for each in json.loads(values.get(AMENDMENTS, "[]"))]


def _in_full(everything: Sequence[str], shown: Sequence[str]) -> list[OutgoingFile]:
    content = "".join(f"{plain_titles(line)}\n" for line in everything).encode()
    return [] if everything == shown else [OutgoingFile("changes.txt", "text/plain", content)]


async def _export(chat: Chat) -> Reply:
    """In Telegram, a large course comes in several archives."""
    division = await divided(chat, await exported_files(chat.lms, chat.calendar))
    *earlier, last = division.parts
    for number, members in enumerate(earlier, start=1):
        part = await packed(chat, f"course-{number}.zip", members)
        await send_once(chat, number, card(_("Unpack all parts into one folder."), files=[part]))
    name = f"course-{len(division.parts)}.zip" if earlier else "course.zip"
    return card(
        _("The course as a folder"),
        _("It has the answers to quizzes, and nothing of the students. Edit it, and send it with /sync."),
        files=[await packed(chat, name, last), *division.too_large],
    )
