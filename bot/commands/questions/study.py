"""Turns a message or a button into what the tutor is asked: an outline, a task, a next step, or a belief."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, ListSlice, Material, SearchHit, Study, Thread
from bot.commands.questions.homework import (
    policy_ids,
    recent_turns,
    rule_lines,
    search_sheet,
    soonest,
    trouble_card,
)
from bot.commands.questions.study_replies import handing_in_buttons, step_label
from bot.commands.questions.task_help import about_task, chosen_task, current_id, help_with
from bot.commands.routing import menu_button
from bot.content.study.items import (
    assignments_named,
    headed_with,
    is_feedback,
    materials_to_outline,
    mentions_work,
    title_words,
)
from bot.content.study.requests import NOT_UNDERSTOOD, Request, StudyQuestion, request_for, subject_words
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.understanding import StudyKind, StudyReading
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.replies import button, card
from documents.language.names_nouns import READINGS
from documents.language.typed_text import HANDS_IN

OUTLINED_MAX = 3
"""With more materials, the student chooses one."""
RULES_ONLY_MIN = 0.8
"""A question that is less likely to be on handing in is searched for in all materials."""

ONESELF = re.compile(r"\b(?:i|im|my|me|ich|mein\w*|mir|mich)\b", re.IGNORECASE)
WHICH_STEP = N_("Which next step? The buttons below an answer of the tutor name it.")
_STEP = re.compile(r"M\d{1,9}|A\d{1,9}(?:/\d\d?[a-h]?)?|Q\d{1,9}/[a-z_]{1,20}", re.ASCII)


def _step(word: str) -> str:
    if not _STEP.fullmatch(word):
        raise BadValue(WHICH_STEP)
    return word


STEP = ButtonOption("step", _step)


async def pressed_step(chat: Chat, step: str) -> StudyQuestion | Reply:
    """Raises BadValue and LmsError."""
    item_id, _slash, which = step.partition("/")
    if item_id.startswith("M"):
        return _outline([await chat.lms.get(Material, item_id)])
    if item_id.startswith("A"):
        return help_with(chat, await search_sheet(chat, item_id, "", which))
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
    is_trouble = reading.kind in (StudyKind.TROUBLE, StudyKind.HANDING_IN) and HANDS_IN.search(message)
    if not is_trouble and (chosen := await chosen_task(chat, message)):
        return chosen
    if reading.kind is StudyKind.HANDING_IN and reading.probability < RULES_ONLY_MIN:
        reading = replace(reading, kind=StudyKind.QUESTION)
    if reading.kind in (StudyKind.TROUBLE, StudyKind.HANDING_IN):
        return await _handing_in(chat, message, reading.kind)
    materials = await _to_outline(chat, message, reading)
    if materials or reading.kind is StudyKind.OUTLINE:
        return _outline(materials) if materials else None
    if chat.role is Role.STUDENT and (task := await about_task(chat, message, reading)):
        return task
    # The tutor needs the whole message to see that it is about feedback, which the staff must not read.
    request = None if is_feedback(chat.opened_id) else request_for(message, reading)
    return StudyQuestion(request) if request else None


async def _to_outline(chat: Chat, message: str, reading: StudyReading) -> Sequence[Material]:
    """A doubtful request needs the words of a title. For a sure one, those of a heading are enough."""
    is_sure = reading.kind is StudyKind.OUTLINE
    words = title_words(reading.subject if is_sure else reading.outlined)
    if not (is_sure or words):
        return ()
    every, now = await chat.lms.get_all(Material), chat.calendar.now()
    named = materials_to_outline(message if is_sure else "", " ".join(words), every, now, chat.opened_id)
    if named or not (is_sure and set(subject_words(message)) & READINGS and "".join(words).isalpha()):
        return named or ()
    return headed_with(
        words,
        (await chat.lms.get_part(SearchHit, ListSlice(0, CHOICES_MAX), words=" ".join(words))).items,
        every,
    )


async def _handing_in(chat: Chat, message: str, kind: StudyKind) -> StudyQuestion | Reply | None:
    """Trouble needs a person, so it is not stored as a question without a name."""
    request = Request(Study.HANDING_IN, message)
    if chat.role is not Role.STUDENT:
        return StudyQuestion(request)
    every = await unless_failed(chat.lms.get_all(Assignment, without_counts=True)) or ()
    if (meant := assignments_named(message, every)) is None:
        current = current_id(chat, await recent_turns(chat))
        meant = [each for each in every if each.id == current] or soonest(every)
    rules = await rule_lines(chat, [each.id for each in meant], message)
    if kind is StudyKind.TROUBLE:
        rules = rules or await rule_lines(chat, await policy_ids(chat), message)
        return await trouble_card(chat, message, rules)
    return None if is_feedback(chat.opened_id) else StudyQuestion(request, remarks=rules)


async def both_ways(chat: Chat, thread: Thread) -> Reply | None:
    """Replaces unsure lecture notes if the message may be about handing in. Rules have no next steps."""
    answer, models = thread.tutor_answer, chat.registry.understanding
    if not (models and answer and answer.abstained and answer.citations and answer.next_steps):
        return None
    text = thread.question.text
    is_on_own_work = ONESELF.search(text) or HANDS_IN.search(text) or mentions_work(text)
    if not is_on_own_work or not (await models.study_in(text)).may_be_on_handing_in:
        return None
    passages = button(_("No, show the closest notes"), "questions", thread.id)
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
        buttons = [
            button(phrases.shorten(each.title), "ask", "tutor", f"step={each.id}").as_choice
            for each in longest
        ]
        return card(_("Which material?"), buttons=buttons)
    titles = "; ".join(each.title for each in readable)
    request = Request(Study.OUTLINE, titles, tuple(each.id for each in readable))
    return StudyQuestion(request, _("Outline of {titles}", titles=titles))
