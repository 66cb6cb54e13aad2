"""Help with an assignment: has the nodes search it, asks which task, or says how to hand in."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta

from bot.arguments.assignment_rules import corrections_to_offer
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Material, Sheet, Thread
from bot.commands.routing import menu_button
from bot.content.study.items import has_tasks, is_about_course
from bot.content.study.tasks import own_words
from bot.core import phrases
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Subject
from bot.core.richtext import Text, bold, quote
from bot.core.turn import repeatable
from bot.replies import button, card
from documents.language.typed_text import HANDS_IN
from protos.limits import QUESTION_CHARACTERS_MAX

SHEETS_MAX = 3
RECENT, RECENT_QUESTIONS = timedelta(hours=2), 6
"""For so long, a message may be about the last task."""


async def recent_turns(chat: Chat) -> list[Thread]:
    """Returns the student's recent messages to the tutor, the latest first."""
    latest = await unless_failed(chat.lms.tutor_turns_part(ListSlice(0, RECENT_QUESTIONS, newest_first=True)))
    since = chat.calendar.now() - RECENT
    return [each for each in (latest.items if latest else ()) if each.started_after(since)]


def soonest(assignments: Sequence[Assignment]) -> list[Assignment]:
    """Returns those that a student may be working on."""
    work = (each for each in assignments if each.is_open and has_tasks(each))
    return sorted(work, key=lambda each: (each.past_due, each.due.timestamp() * (-1 if each.past_due else 1)))


async def search_sheets(chat: Chat, ids: Sequence[str], message: str, task: str = "") -> list[Sheet]:
    """Searches the first few, and leaves out those that cannot be read now."""
    searches = (
        chat.lms.get_first(Sheet, subject_id=each, words=_words(message), task=task)
        for each in ids[:SHEETS_MAX]
    )
    return [each for each in await asyncio.gather(*map(unless_failed, searches)) if each]


async def search_sheet(chat: Chat, assignment_id: str, message: str, task: str) -> Sheet:
    """Raises LmsError, also if there is no such assignment."""
    found = await chat.lms.get_first(Sheet, subject_id=assignment_id, words=_words(message), task=task)
    return found or Sheet(id=assignment_id, title=(await chat.lms.get(Assignment, assignment_id)).title)


def _words(message: str) -> str:
    return " ".join(own_words(message))[:QUESTION_CHARACTERS_MAX]


def task_button(label: str, assignment_id: str, task: str = "") -> Button:
    step = f"step={assignment_id}/{task}".removesuffix("/")
    choice = button(phrases.shorten(label), "ask", "tutor", step).as_choice
    return replace(choice, subject=Subject((assignment_id,), task=task))


def which_assignment(assignments: Sequence[Assignment], task: str) -> Reply:
    buttons = [task_button(each.title, each.id, task) for each in assignments[:CHOICES_MAX]]
    return card(_("Which assignment do you need help with?"), buttons=buttons)


def which_task(sheet: Sheet) -> Reply:
    whole, label = (
        button(_("Open the assignment"), "assignments", sheet.id),
        phrases.item_label(sheet.id, sheet.title),
    )
    if not sheet.tasks:
        return card(
            _("I cannot read the tasks of {assignment}", assignment=label),
            _("Ask me about the subject of your task, in your own words."),
            buttons=[whole],
        )
    buttons = [task_button(f"{each.number}. {each.name}", sheet.id, str(each.number)) for each in sheet.tasks]
    return card(
        _("Which task of {assignment}?", assignment=label),
        _("I will show the sections and examples that it builds on."),
        buttons=[*buttons, whole],
    )


async def rule_lines(chat: Chat, ids: Sequence[str], message: str) -> list[Text]:
    """Quotes what the closest of these assignments or materials says about handing in."""
    found = [each for each in await search_sheets(chat, ids, HANDS_IN.sub("", message)) if each.handing_in]
    if not found:
        return []
    best = max(found, key=lambda each: each.handing_in_fit)
    return [bold(_("{title} says:", title=phrases.quoted(best.title))), *map(quote, best.handing_in)]


async def policy_ids(chat: Chat) -> list[str]:
    """Returns the materials on how the course is run."""
    listed = await unless_failed(chat.lms.get_all(Material)) or ()
    return [each.id for each in listed if is_about_course(each) and not (each.unquotable or each.withdrawn)]


async def trouble_card(chat: Chat, message: str, rules: Sequence[Text]) -> Reply:
    corrections = [button(label, "submit", id_) for id_, label in await corrections_to_offer(chat)]
    to_instructor = repeatable.instead(chat, _("Write to an instructor"), "personal", {"text": message})
    return card(
        _("Trouble with handing in"),
        _(
            "Press “Hand in”, send your files in this chat, and confirm. To replace a wrong file, hand in "
            "again if you have an attempt left. “Submissions” shows what has arrived."
        ),
        _("If that fails, write to an instructor now, with the error message and your work."),
        *([Text(), *rules] if rules else []),
        buttons=[
            button(_("Hand in"), "submit").primary,
            *corrections,
            menu_button("submissions"),
            to_instructor,
        ],
    )
