"""Finds the materials and the assignments that a student wants to study."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime

from bot.arguments.titles import id_of
from bot.arguments.weeks import WEEK, week_of
from bot.client import Assignment, Material
from bot.content.study.kinds import ARRANGEMENTS, HELP, OUTLINE, RULES, subject_words
from bot.content.study.tasks import TASK_NUMBER
from protos.shared.names import Form, Item, Spelling, find_numbered, name_assignments
from protos.shared.names_nouns import READINGS
from protos.shared.words import number, split, stem, words_of

_WEEK = re.compile(r"\b(?:week|wk|woche) ?(\w+)", re.IGNORECASE)
_RECENT = re.compile(
    r"\b(?:(?P<before>last week|letzten? woche)|this week|dieser? woche|today"
    r"|(?:last|latest) (?:lecture|class))",
    re.IGNORECASE,
)
_ANY_HOMEWORK = re.compile(
    r"\b(?:the|my|this|our|with|der|die|den|meinen?) (?:homework|hw|assignment(?! (?:op|st|of))|lab"
    r"|problem set"
    r"|pset|hausaufgaben?)\b",
    re.IGNORECASE,
)
_AROUND_TITLES = READINGS | words_of("notes slides page give quick short brief need want cover skript folien")
_SPELLING = Spelling(lambda word: not subject_words(word), lambda one, other: stem(one) == stem(other))


def taught(materials: Sequence[Material], now: datetime) -> list[Material]:
    """Leaves out those that were published ahead of their week."""
    return [each for each in materials if (each.placement.week_start or now) <= now]


def materials_named(text: str, materials: Sequence[Material], now: datetime) -> list[Material] | None:
    """Reads "week 3", "last week" and "lecture 2". Returns None if the text has no such name."""
    if (found := _WEEK.search(text)) and (week := number(found[1].lower())) is not None:
        if any(week_of(each) is not None for each in materials):
            return [each for each in materials if week_of(each) == week]
    elif recent := _RECENT.search(text):
        return _latest(taught(materials, now), now, is_week_before=bool(recent["before"]))
    items = [Item(each.id, each.title) for each in materials]
    names = [
        each for each in find_numbered(text, split(text), (), items, _SPELLING) if each.sort == "material"
    ]
    return [each for each in materials if each.id in names[0].ids] if names else None


def _latest(materials: Sequence[Material], now: datetime, *, is_week_before: bool) -> list[Material]:
    """The current week may have no materials. Then the latest are those of last week."""
    starts = {week: each.placement.week_start for each in materials if (week := week_of(each)) is not None}
    weeks = sorted(starts)
    if not weeks:
        return list(materials[-1:])
    if is_week_before and now < (starts[weeks[-1]] or now) + WEEK:
        weeks.pop()
    return [each for each in materials if week_of(each) in weeks[-1:]]


def materials_to_outline(
    message: str, materials: Sequence[Material], now: datetime, opened_id: str
) -> list[Material] | None:
    """Returns None unless the message asks for the outline of a week or a material."""
    cue = OUTLINE.search(message)
    if not cue or ARRANGEMENTS.search(message) or re.search(r"\b(?:to|[Ii]) do\b", message):
        return None
    if (named := materials_named(message, materials, now)) is not None:
        # Without materials, the syllabus may still say what a week is about.
        return None if not named and cue[0].lower().startswith("what") else named
    rest = message if cue[0].endswith(("about", "cover")) else OUTLINE.sub("", message)
    words = {stem(word) for word in subject_words(rest) if word not in _AROUND_TITLES}
    if not words:
        return [each for each in materials if each.id == opened_id] or None
    if words <= {stem("course"), stem("class")}:
        return None
    titles = [(each, set(map(stem, subject_words(each.title)))) for each in materials]
    exact = [each for each, title in titles if words == title]
    return exact or [each for each, title in titles if words <= title] or None


def assignments_to_help_with(
    message: str, assignments: Sequence[Assignment], current_id: str
) -> list[Assignment]:
    """Returns those that the message may ask for help with. The chat is about `current_id`."""
    work = [each for each in assignments if has_tasks(each)]
    if only_title := id_of(message, work):
        return [each for each in work if each.id == only_title]
    names_task = TASK_NUMBER.search(message)
    if RULES.search(message) or ARRANGEMENTS.search(message) or not (names_task or HELP.search(message)):
        return []
    items = [Item(each.id, each.title, bool(each.questions)) for each in assignments]
    rest, is_homework = TASK_NUMBER.sub("", message), _ANY_HOMEWORK.search(message)
    names = [
        each
        for each in name_assignments(rest, split(rest), items, _SPELLING)
        # A part of a title is also the name of a subject.
        if each.form is Form.NUMBER or (each.ids and (is_homework or names_task))
    ]
    named = {id_ for each in names for id_ in each.ids}
    named |= {each.id for each in work if _has_title(message, each.title)}
    if is_feedback(current_id):
        return [each for each in work if each.id in named and not each.past_due]
    if names or named:
        return [each for each in work if each.id in named]
    if not (is_homework or names_task):
        return []
    # An opened material or quiz has its own "question 2".
    is_asked = is_homework or (HELP.search(message) and not current_id)
    return [each for each in work if each.id == current_id] or [
        each for each in work if each.is_open and is_asked
    ]


def is_feedback(opened_id: str) -> bool:
    return opened_id.startswith("S")


def has_tasks(assignment: Assignment) -> bool:
    """The tutor does not help with quizzes and exams."""
    return not (
        assignment.questions or assignment.rules.on_paper or assignment.withdrawn or assignment.opens_later
    )


def _has_title(message: str, title: str) -> bool:
    """ "Explain linked lists" asks about the subject, even if an assignment has that title."""
    before = (
        r"(?:help (?:me )?(?:with|on)|stuck (?:on|with|at)|(?:part|task) (?:of|in)|hint for|start|i do|bei)"
    )
    return re.search(rf"\b{before} (?:the )?\W?{re.escape(title)}(?!\w)", message, re.IGNORECASE) is not None
