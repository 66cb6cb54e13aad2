"""Takes a request to study out of the model's hands: it reads "I got 8, right?" as a question on grades."""

from __future__ import annotations

import re

from bot.chat import Chat
from bot.client import Study
from bot.content.study import kinds
from bot.content.study.items import assignments_to_help_with, materials_named, materials_to_outline
from bot.content.study.tasks import TASK_NUMBER
from bot.understanding.course import Course
from bot.understanding.guess import FOR_INSTRUCTORS, Guess
from bot.understanding.intents import family

PRACTICE = "practice"
PERSONAL_MIN = 0.5
"""A message that is for the instructors with this probability is left to the model."""

_TOPIC = re.compile(
    r"\b(?:on|about|like|with) (.+?)(?: (?:to|i can|so|before|please|pls)\b|[,.?!]|$)", re.IGNORECASE
)
_ABOUT_GRADES = re.compile(r"\b(?:points?|scored?|quiz|exam|out of)\b|\d/\d", re.IGNORECASE)


def is_for_tutor(chat: Chat, course: Course, whole: Guess) -> bool:
    """Whether /ask has a reply of its own for the message. A sure request for a command stands, unless the
    model is known to confuse the two."""
    text, meant = whole.sentence.text, family(whole.intent) if whole.is_request else ""
    request = kinds.request_in(text)
    if kinds.has_trouble_handing_in(text) or (request and request.subject == kinds.NOT_UNDERSTOOD):
        return not meant
    if not kinds.is_short_prose(text):
        return False
    if materials_to_outline(text, course.materials, chat.calendar.now(), chat.opened_id):
        return meant in {"", "materials", "news"}
    if whole.probability_of(FOR_INSTRUCTORS) >= PERSONAL_MIN:
        return False
    if request and request.study is Study.OWN_RESULT:
        return meant in {"", "grades"} and not _ABOUT_GRADES.search(text)
    asks_for_help = (
        meant in {"", "help"} or (meant == "assignments" and TASK_NUMBER.search(text))
    ) and kinds.HELP.search(text)
    return bool(asks_for_help and assignments_to_help_with(text, course.assignments, chat.opened_id))


def practice_topic(chat: Chat, course: Course, whole: Guess) -> str | None:
    """Returns the topic of a request to practise. None if it is none, or the model's own topic is as good."""
    text = whole.sentence.text
    if not (
        whole.intent == PRACTICE
        if whole.is_request
        else kinds.is_short_prose(text) and kinds.PRACTICE.search(text)
    ):
        return None
    if materials_named(text, course.materials, chat.calendar.now()) is not None:
        return text
    found = _TOPIC.search(text)
    return found[1] if found else None if whole.is_request else ""
