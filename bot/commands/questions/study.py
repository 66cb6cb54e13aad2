"""Turns a message or a button into what the tutor is asked: an outline, a task, a next step, or a belief."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import Assignment, Material, Part, Study
from bot.commands.questions.homework import read_tasks, trouble_card, which_assignment, which_task
from bot.commands.questions.study_replies import step_label
from bot.commands.routing import menu_button
from bot.content.study import kinds
from bot.content.study.items import assignments_to_help_with, has_tasks, is_feedback, materials_to_outline
from bot.content.study.kinds import Request
from bot.content.study.tasks import TASK_NUMBER, Task, own_words, place_in, task_meant
from bot.core import phrases
from bot.core.command import BadValue, ButtonOption
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.core.questions import CHOICES_MAX
from bot.core.richtext import Text, bold, quote
from bot.replies import button, card

OUTLINED_MAX = 3
"""With more materials, the student chooses one."""
TITLE_WORDS_MAX = 6
TASK_CHARACTERS_MAX = 1_200
"""So much of a task is shown and searched for."""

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


async def pressed_step(chat: Chat, step: str) -> StudyQuestion | Reply:
    """Raises BadValue and LmsError."""
    item_id, _slash, which = step.partition("/")
    if item_id.startswith("M"):
        return _outline([await chat.lms.material(item_id)])
    if item_id.startswith("A"):
        return await _task(chat, item_id, f"task {which}" if which else "")
    answer = (await chat.lms.query(item_id)).tutor_answer
    for study in answer.next_steps if answer else ():
        if answer and study.value == which and study is not Study.PRACTICE:
            return StudyQuestion(Request(study, kinds.NOT_UNDERSTOOD, (item_id,)), step_label(study, answer))
    raise BadValue(_("The material has changed since this answer. Please ask again."))


async def typed_study(chat: Chat, message: str) -> StudyQuestion | Reply | None:
    """Returns None for a plain question, and a reply if the tutor is not needed yet. The course is read only
    for a message that may name its items."""
    is_student = chat.role is Role.STUDENT
    if is_student and kinds.has_trouble_handing_in(message):
        return trouble_card(chat, message)
    # The tutor needs the whole message to see that it is about feedback, which the staff must not read.
    request = None if is_feedback(chat.opened_id) else kinds.request_in(message)
    if not kinds.is_short_prose(message) or (request and request.study in (Study.EXAM, Study.OWN_RESULT)):
        return StudyQuestion(request) if request else None
    if kinds.OUTLINE.search(message):
        materials = materials_to_outline(
            message, await chat.lms.materials(), chat.calendar.now(), chat.opened_id
        )
        if materials is not None:
            return _outline(materials)
    if is_student and (assignments := await _assignments(chat, message)):
        if len(assignments) > 1:
            return which_assignment(assignments)
        return await _task(chat, assignments[0].id, message)
    return StudyQuestion(request) if request else None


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


async def _assignments(chat: Chat, message: str) -> list[Assignment]:
    current_id, words = chat.opened_id, message.split()
    is_short = len(words) <= TITLE_WORDS_MAX
    if current_id.startswith("A") and is_short and (place := place_in(message)):
        message = f"task {place}"
    names_task = TASK_NUMBER.search(message)
    may_be_title = is_short and not re.match(r"(?i)wh|how|.*\?", message)
    if not (names_task or may_be_title or kinds.HELP.search(message)):
        return []
    if names_task and not current_id:
        latest = await chat.lms.queries_part(Part(0, CHOICES_MAX, newest_first=True))
        current_id = next((id_ for each in latest.items for id_ in each.study_ids if id_.startswith("A")), "")
    assignments = await unless_failed(chat.lms.assignments(counts=False))
    return assignments_to_help_with(message, assignments or (), current_id)


async def _task(chat: Chat, assignment_id: str, message: str) -> StudyQuestion | Reply:
    assignment = await chat.lms.assignment(assignment_id)
    tasks: list[Task] = await read_tasks(chat, assignment) if has_tasks(assignment) else []
    if (task := task_meant(message, tasks, assignment.title)) is None:
        chat.opened_id = assignment.id
        return which_task(assignment, tasks)
    name = _("{assignment}, task {number}", assignment=assignment.title, number=task.number)
    subject = f"{own_words(message, assignment.title)} {task.wording}"[:TASK_CHARACTERS_MAX].strip()
    return StudyQuestion(
        Request(Study.TASK, subject, (assignment.id,)),
        f"{name}: {message}" if own_words(message, assignment.title) else name,
        (bold(name), quote(phrases.excerpt(task.text, TASK_CHARACTERS_MAX))),
    )
