"""Turns a message or a button into what the tutor is asked: an outline, a task, a next step, or a belief."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.arguments.titles import id_of
from bot.chat import Chat
from bot.client import Assignment, Material, Query, Study
from bot.commands.questions.homework import (
    Sheet,
    last_task,
    policies,
    read_sheet,
    read_sheets,
    rule_lines,
    soonest,
    trouble_card,
    which_assignment,
    which_task,
)
from bot.commands.questions.study_replies import handing_in_buttons, step_label
from bot.commands.routing import menu_button
from bot.content.study.items import (
    assignments_named,
    has_tasks,
    is_feedback,
    materials_to_outline,
    mentions_work,
)
from bot.content.study.requests import NOT_UNDERSTOOD, Request, request_for
from bot.content.study.sheets import EXCERPT_CHARACTERS, blocks_in, closest_block, excerpt, matches, stems_in
from bot.content.study.tasks import TASK_NUMBER, Task, own_stems, place_in, task_meant
from bot.core import phrases
from bot.core.command import BadValue, ButtonOption
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.questions import CHOICES_MAX
from bot.core.richtext import Text, bold, quote
from bot.core.understanding import StudyKind, StudyReading
from bot.replies import button, card

OUTLINED_MAX = 3
"""With more materials, the student chooses one."""
RULES_ONLY_MIN = 0.8
"""A question that is less likely to be on handing in is searched for in all materials."""
TITLE_WORDS_MAX = 6
SHARED_WORDS_MIN, SHARE_MIN = 2, 0.6
"""A message that names no task is about a paragraph of a sheet that has so many of its words."""

_ON_SUBJECT = (StudyKind.QUESTION, StudyKind.UNCLEAR, StudyKind.BELIEF)
WHICH_STEP = N_("Which next step? The buttons below an answer of the tutor name it.")
_STEP = re.compile(r"M\d{1,9}|A\d{1,9}(?:/\d\d?)?|Q\d{1,9}/[a-z_]{1,20}", re.ASCII)


def _step(word: str) -> str:
    if not _STEP.fullmatch(word):
        raise BadValue(WHICH_STEP)
    return word


STEP = ButtonOption("step", _step)


@dataclass(frozen=True, slots=True)
class StudyQuestion:
    request: Request
    text: str = ""
    """It is stored instead of the typed message."""
    remarks: Sequence[Text] = ()
    if_unsure: Sequence[Text] = ()
    """Further remarks, in case the materials have no sure answer."""


async def pressed_step(chat: Chat, step: str) -> StudyQuestion | Reply:
    """Raises BadValue and LmsError."""
    item_id, _slash, which = step.partition("/")
    if item_id.startswith("M"):
        return _outline([await chat.lms.material(item_id)])
    if item_id.startswith("A"):
        return _task(chat, await read_sheet(chat, item_id), f"task {which}" if which else "")
    answer = (await chat.lms.tutor_turn(item_id)).tutor_answer
    for study in answer.next_steps if answer else ():
        if answer and study.value == which and study is not Study.PRACTICE:
            return StudyQuestion(Request(study, NOT_UNDERSTOOD, (item_id,)), step_label(study, answer))
    raise BadValue(_("The material has changed since this answer. Please ask again."))


async def typed_study(chat: Chat, message: str) -> StudyQuestion | Reply | None:
    """Returns None for a plain question, and a reply if the tutor is not needed yet."""
    if (models := chat.registry.understanding) is None:
        return None
    reading = await models.study_in(message)
    if reading.kind is StudyKind.HANDING_IN and reading.probability < RULES_ONLY_MIN:
        reading = replace(reading, kind=StudyKind.QUESTION)
    if reading.kind in (StudyKind.TROUBLE, StudyKind.HANDING_IN):
        return await _handing_in(chat, message, reading.kind)
    if reading.kind is StudyKind.OUTLINE:
        every, now = await chat.lms.materials(), chat.calendar.now()
        materials = materials_to_outline(message, reading.subject, every, now, chat.opened_id)
        return _outline(materials) if materials else None
    if chat.role is Role.STUDENT and (about_task := await _about_task(chat, message, reading)):
        return about_task
    # The tutor needs the whole message to see that it is about feedback, which the staff must not read.
    request = None if is_feedback(chat.opened_id) else request_for(message, reading)
    return StudyQuestion(request) if request else None


async def _handing_in(chat: Chat, message: str, kind: StudyKind) -> StudyQuestion | Reply | None:
    """Trouble needs a person, so it is not stored as a question without a name."""
    request = Request(Study.HANDING_IN, message)
    if chat.role is not Role.STUDENT:
        return StudyQuestion(request)
    every = await unless_failed(chat.lms.assignments(counts=False)) or ()
    if (meant := assignments_named(message, every)) is None:
        current_id = _current_id(chat, await last_task(chat))
        meant = [each for each in every if each.id == current_id] or soonest(every)
    rules = rule_lines(message, {each.assignment.title: each.text for each in await read_sheets(chat, meant)})
    if kind is StudyKind.TROUBLE:
        return await trouble_card(chat, message, rules or rule_lines(message, await policies(chat)))
    return None if is_feedback(chat.opened_id) else StudyQuestion(request, remarks=rules)


async def both_ways(chat: Chat, query: Query) -> Reply | None:
    """Replaces unsure lecture notes if the message may be about handing in. Rules have no next steps."""
    answer, models = query.tutor_answer, chat.registry.understanding
    if not (models and answer and answer.abstained and answer.citations and answer.next_steps):
        return None
    if not (await models.study_in(query.text)).may_be_on_handing_in:
        return None
    passages = button(_("No, show the closest notes"), "questions", query.id)
    return card(_("Is this about handing in?"), buttons=[*handing_in_buttons(), passages])


def _outline(materials: Sequence[Material]) -> StudyQuestion | Reply:
    """The typed message is not stored: it often says why the student has missed the week."""
    readable = [each for each in materials if each.passages and not each.unquotable]
    if not readable:
        return card(
            _("I found no published material that I can outline for that."),
            buttons=[menu_button("materials")],
        )
    if len(readable) > OUTLINED_MAX:
        longest = sorted(readable, key=lambda each: -each.passages)[:CHOICES_MAX]
        buttons = [button(phrases.shorten(each.title), "ask", "tutor", f"step={each.id}") for each in longest]
        return card(_("Which material?"), buttons=buttons)
    titles = "; ".join(each.title for each in readable)
    request = Request(Study.OUTLINE, titles, tuple(each.id for each in readable))
    return StudyQuestion(request, _("Outline of {titles}", titles=titles))


def _current_id(chat: Chat, last: Query | None) -> str:
    """An opened material or quiz has its own "question 2"."""
    return chat.opened_id or (last.study_ids[0] if last else "")


async def _about_task(chat: Chat, message: str, reading: StudyReading) -> StudyQuestion | Reply | None:
    """Returns None unless the message is about an assignment that it names, or that the student works on."""
    is_short = len(message.split()) <= TITLE_WORDS_MAX
    if chat.opened_id.startswith("A") and is_short and (place := place_in(message)):
        return _task(chat, await read_sheet(chat, chat.opened_id), f"task {place}")
    may_be_title = is_short and not re.match(r"(?i)wh|how|.*\?", message)
    is_own_work = reading.kind in (StudyKind.TASK, StudyKind.OWN_RESULT)
    may_name = is_own_work or (reading.kind in _ON_SUBJECT and mentions_work(message))
    every = await unless_failed(chat.lms.assignments(counts=False)) or () if may_be_title or may_name else ()
    if titled := id_of(message, [each for each in every if has_tasks(each)]):
        return _task(chat, await read_sheet(chat, titled), "")
    named = assignments_named(message, every) if may_name else None
    if is_feedback(chat.opened_id):
        named = [each for each in named or () if not each.past_due and reading.kind is StudyKind.TASK]
    if named == [] or not (is_own_work or reading.kind in _ON_SUBJECT):
        return None
    last = await last_task(chat)
    current_id = named[0].id if named and len(named) == 1 else _current_id(chat, last)
    if current_id.startswith("A") and (named is None or len(named) == 1):
        sheet = await unless_failed(read_sheet(chat, current_id))
        return _in_sheet(chat, sheet, message, reading, last, is_named=bool(named)) if sheet else None
    if not is_own_work or (current_id and not mentions_work(TASK_NUMBER.sub("", message))):
        return None
    return await _in_any_sheet(chat, named or soonest(every), message, reading)


async def _in_any_sheet(
    chat: Chat, assignments: Sequence[Assignment], message: str, reading: StudyReading
) -> StudyQuestion | Reply | None:
    """The student is asked which assignment they mean, unless the words of one sheet show it."""
    sheets = await read_sheets(chat, assignments)
    asks = reading.kind is StudyKind.TASK and mentions_work(message)
    fitting = [each for each in sheets if _has_words(each, message, 1 if asks else SHARED_WORDS_MIN)]
    if not (asks or reading.subject):
        return None
    if len(fitting) == 1 or (asks and len(sheets) == 1):
        if asks or reading.kind is StudyKind.OWN_RESULT:
            return _in_sheet(chat, (fitting or sheets)[0], message, reading, None, is_named=False)
        title = fitting[0].assignment.title
        task = task_meant(message, fitting[0].tasks, title)
        return _task(chat, fitting[0], message, task, reading.subject) if task else None
    return which_assignment(assignments) if asks and assignments else None


def _has_words(sheet: Sheet, message: str, words_min: int = SHARED_WORDS_MIN) -> bool:
    asked = {each for each in own_stems(message, sheet.assignment.title) if len(each) > 1 and each.isalpha()}
    shared = max(each.words for each in matches(asked, blocks_in(sheet.text)))
    return shared >= max(words_min, SHARE_MIN * len(asked))


def _in_sheet(
    chat: Chat, sheet: Sheet, message: str, reading: StudyReading, last: Query | None, *, is_named: bool
) -> StudyQuestion | Reply | None:
    """A message that names no other task stays with the last one."""
    title, is_numbered = sheet.assignment.title, bool(TASK_NUMBER.search(message))
    is_own_work = reading.kind in (StudyKind.TASK, StudyKind.OWN_RESULT)
    task, asked = task_meant(message, sheet.tasks, title), own_stems(message, title)
    has_title = task is not None and set() < stems_in(task.wording.partition("\n")[0]) <= asked
    is_about_sheet = (
        not chat.opened_id
        and reading.kind is not StudyKind.BELIEF
        and (has_title or _has_words(sheet, message))
    )
    if not (is_own_work or is_named or is_numbered or is_about_sheet):
        return None
    if last and sheet.assignment.id in last.study_ids and not (task or is_named or is_numbered):
        task = task_meant(last.text.removeprefix(title), sheet.tasks, title)
    only_names_task = is_numbered and not TASK_NUMBER.sub("", reading.subject).strip()
    if (
        reading.kind is StudyKind.TASK
        or only_names_task
        or (is_numbered and reading.kind is StudyKind.UNCLEAR)
    ):
        return _task(chat, sheet, message, task, reading.subject) if sheet.tasks or is_named else None
    request = request_for(message, reading) or Request(None, "")
    if task and (is_numbered or has_title or (is_own_work and not asked)):
        name, shown = _shown(sheet, task, message)
    else:
        name, shown = title, closest_block(asked, sheet.text)
    if not shown:
        return None
    quoted = bold(name), quote(shown)
    if is_own_work or is_numbered:
        return StudyQuestion(request, remarks=quoted)
    return StudyQuestion(request, if_unsure=quoted)


def _task(
    chat: Chat, sheet: Sheet, message: str, task: Task | None = None, subject: str = ""
) -> StudyQuestion | Reply:
    assignment = sheet.assignment
    if (task := task or task_meant(message, sheet.tasks, assignment.title)) is None:
        chat.opened_id = assignment.id
        return which_task(assignment, sheet.tasks)
    name, shown = _shown(sheet, task, message)
    searched = f"{subject} {Task(task.number, shown).wording}"[:EXCERPT_CHARACTERS].strip()
    return StudyQuestion(
        Request(Study.TASK, searched, (assignment.id,)),
        f"{name}: {message}" if own_stems(message, assignment.title) else name,
        (bold(name), quote(shown)),
    )


def _shown(sheet: Sheet, task: Task, message: str) -> tuple[str, str]:
    """Returns the task's name, and the part of its text that the message is about."""
    title = sheet.assignment.title
    name = _("{assignment}, task {number}", assignment=title, number=task.number)
    return name, excerpt(own_stems(message, title), task.text)
