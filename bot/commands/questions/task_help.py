"""Decides whether a message is about a task of an assignment, and makes the request to the tutor."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.titles import id_of
from bot.chat import Chat
from bot.client import Assignment, Sheet, Study, Thread
from bot.commands.questions.homework import (
    recent_turns,
    search_sheet,
    search_sheets,
    soonest,
    task_button,
    which_assignment,
    which_task,
)
from bot.content.study.items import assignments_named, has_tasks, is_feedback, mentions_work
from bot.content.study.open_choice import choice_in, open_choices
from bot.content.study.requests import Request, StudyQuestion, request_for
from bot.content.study.tasks import TASK_NUMBER, own_words, place_in, task_named
from bot.core.declarations.understanding import StudyKind, StudyReading
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.richtext import bold, quote

TITLE_WORDS_MAX = 6
SEARCHED_CHARACTERS_MAX = 1_200

_OWN_WORK = (StudyKind.TASK, StudyKind.OWN_RESULT)
_ON_SUBJECT = (StudyKind.QUESTION, StudyKind.UNCLEAR, StudyKind.BELIEF)
_ASKS_HOW_TO = re.compile(r"\b(?:how|where) (?:to|\w+ (?:i|we))\b", re.IGNORECASE)


def current_id(chat: Chat, turns: Sequence[Thread]) -> str:
    """The item that the student works on. An opened material or quiz has its own "question 2"."""
    asked = (id_ for each in turns for id_ in each.tutor.study_ids if id_.startswith("A"))
    return chat.opened_id or next(asked, "")


async def chosen_task(chat: Chat, message: str) -> StudyQuestion | Reply | None:
    """Returns None unless the message answers "Which assignment?" or "Which task?"."""
    if not (offered := dict(open_choices(chat.recent))):
        return None
    choice = choice_in(message, chat.recent, await _assignments(chat))
    if choice is None:
        sheets = [] if _is_question(message) else await search_sheets(chat, list(offered), message)
        clear = [each for each in sheets if each.clear and 2 * each.shared_words >= len(own_words(message))]
        return help_with(chat, clear[0], message) if len(clear) == 1 else None
    id_, task = choice
    if len(offered) > 1 and (TASK_NUMBER.search(message) or mentions_work(message)):
        task = task_named(message) or task
    return help_with(chat, await search_sheet(chat, id_, message, task), message)


async def about_task(chat: Chat, message: str, reading: StudyReading) -> StudyQuestion | Reply | None:
    """Returns None unless the message is about an assignment that it names, or that the student works on."""
    is_short = len(message.split()) <= TITLE_WORDS_MAX
    if chat.opened_id.startswith("A") and is_short and (place := place_in(message)):
        return help_with(chat, await search_sheet(chat, chat.opened_id, "", str(place)))
    may_be_title = is_short and not _is_question(message)
    is_own_work = reading.kind in _OWN_WORK
    is_plain = reading.kind in (*_ON_SUBJECT, StudyKind.OTHER)
    asks_how_to = is_plain and not chat.opened_id and bool(_ASKS_HOW_TO.search(message))
    may_name = is_own_work or (reading.kind in _ON_SUBJECT and mentions_work(message))
    every = await _assignments(chat) if may_be_title or may_name or asks_how_to else ()
    if titled := id_of(message, [each for each in every if has_tasks(each)]):
        return help_with(chat, await search_sheet(chat, titled, "", ""))
    named = assignments_named(message, every) if may_name else None
    if is_feedback(chat.opened_id):
        named = [each for each in named or () if not each.past_due and reading.kind is StudyKind.TASK]
    if named == [] or not (is_own_work or asks_how_to or reading.kind in _ON_SUBJECT):
        return None
    turns = await recent_turns(chat)
    id_ = named[0].id if named and len(named) == 1 else current_id(chat, turns)
    if id_.startswith("A") and (named is None or len(named) == 1):
        return await unless_failed(_in_sheet(chat, id_, message, reading, turns, is_named=bool(named)))
    if not (is_own_work or asks_how_to) or (id_ and not mentions_work(TASK_NUMBER.sub("", message))):
        return None
    return await _in_any_sheet(chat, named or soonest(every), message, reading)


async def _assignments(chat: Chat) -> Sequence[Assignment]:
    return await unless_failed(chat.lms.get_all(Assignment, without_counts=True)) or ()


def _is_question(message: str) -> bool:
    return re.match(r"(?i)wh|how|.*\?", message) is not None


async def _in_any_sheet(
    chat: Chat, assignments: Sequence[Assignment], message: str, reading: StudyReading
) -> StudyQuestion | Reply | None:
    """The student is asked which assignment they mean, unless the words of one sheet show it."""
    asks = reading.kind is StudyKind.TASK and mentions_work(message)
    task = task_named(message) if asks else ""
    sheets = await search_sheets(chat, [each.id for each in assignments], message, task)
    fitting = [
        each
        for each in sheets
        if (asks and each.shared_words) or (each.fits if reading.kind in _OWN_WORK else each.only_here)
    ]
    best = [each for each in fitting if each.shared_words == max(one.shared_words for one in fitting)]
    if len(best) != 1 and not (asks and len(sheets) == 1):
        return which_assignment(assignments, task) if asks and assignments else None
    sheet = (best or sheets)[0]
    if reading.kind is StudyKind.OWN_RESULT:
        return _with_quote(sheet, message, reading)
    return help_with(chat, sheet, message) if asks or sheet.meant else None


async def _in_sheet(
    chat: Chat, id_: str, message: str, reading: StudyReading, turns: Sequence[Thread], *, is_named: bool
) -> StudyQuestion | Reply | None:
    """A message that clearly means no other task stays with the last one. Raises LmsError."""
    is_numbered = bool(TASK_NUMBER.search(message))
    is_on_work = reading.kind in _OWN_WORK or is_named or is_numbered
    if not is_on_work and (chat.opened_id or reading.kind is StudyKind.BELIEF):
        return None
    sheet = await search_sheet(chat, id_, message, task_named(message) if is_on_work else "")
    if not (is_on_work or sheet.by_name or sheet.fits):
        return None
    names_only_assignment = is_named and not own_words(message, sheet.title)
    if not (sheet.clear or is_numbered or names_only_assignment):
        sheet = await _with_earlier_task(chat, sheet, message, turns)
    only_names_task = is_numbered and not TASK_NUMBER.sub("", reading.subject).strip()
    describes_task = is_named and sheet.meant and sheet.fits and not _is_question(message)
    if (
        reading.kind is StudyKind.TASK
        or only_names_task
        or (sheet.meant and sheet.only_here and _ASKS_HOW_TO.search(message))
        or (is_numbered and reading.kind is StudyKind.UNCLEAR)
        or (describes_task and reading.kind in (StudyKind.QUESTION, StudyKind.UNCLEAR))
    ):
        return help_with(chat, sheet, message) if sheet.tasks or is_named else None
    return _with_quote(sheet, message, reading)


async def _with_earlier_task(chat: Chat, sheet: Sheet, message: str, turns: Sequence[Thread]) -> Sheet:
    """Searches for the latest task of this assignment, or else for the one that the last message fits."""
    asked = [each for each in turns if sheet.id in each.tutor.study_ids]
    for turn in (asked or turns)[:1]:
        text = turn.question.text.removeprefix(sheet.title)
        earlier = await search_sheet(chat, sheet.id, f"{message} {text}", task_named(text) if asked else "")
        if earlier.meant and (asked or earlier.shared_words > sheet.shared_words + 1):
            return replace(sheet, meant=earlier.meant)
    return sheet


def _with_quote(sheet: Sheet, message: str, reading: StudyReading) -> StudyQuestion | None:
    """The tutor answers the message itself, below the part of the sheet that it is about."""
    request = request_for(message, reading) or Request(None, "")
    is_own_work, is_numbered = reading.kind in _OWN_WORK, bool(TASK_NUMBER.search(message))
    if sheet.meant and (is_numbered or sheet.by_name or (is_own_work and not sheet.closest)):
        quoted = bold(_task_name(sheet.title, sheet.meant.number)), quote(sheet.meant.text)
    elif sheet.closest:
        quoted = bold(sheet.title), quote(sheet.closest)
    else:
        return None
    if is_own_work or is_numbered:
        return StudyQuestion(request, remarks=quoted)
    return StudyQuestion(request, if_unsure=quoted)


def help_with(chat: Chat, sheet: Sheet, message: str = "") -> StudyQuestion | Reply:
    """The tutor searches by the student's own words, on the first line, and by the task's text."""
    if (task := sheet.meant) is None:
        chat.opened_id = sheet.id
        return which_task(sheet)
    name, words = _task_name(sheet.title, task.number), " ".join(own_words(message, sheet.title))
    searched = f"{words}\n{task.wording}"[:SEARCHED_CHARACTERS_MAX].strip()
    is_guess = words and len(sheet.tasks) > 1 and not TASK_NUMBER.search(message)
    return StudyQuestion(
        Request(Study.TASK, searched, (sheet.id,)),
        f"{name}: {message}" if message else name,
        (bold(name), quote(task.text)),
        offers=[task_button(_("Another task"), sheet.id)] if is_guess else (),
    )


def _task_name(title: str, number: int) -> str:
    return _("{assignment}, task {number}", assignment=title, number=number)
