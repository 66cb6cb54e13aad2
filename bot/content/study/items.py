"""Finds the materials and the assignments that a student wants to study."""

import re
from collections.abc import Sequence
from datetime import datetime

from bot.arguments.weeks import WEEK, week_of
from bot.client import Assignment, Material, SearchHit
from bot.content.study.requests import subject_words
from bot.content.study.tasks import TASK_NUMBER
from documents.language.names import Form, Item, Spelling, find_numbered, name_assignments
from documents.language.names_nouns import KINDS, READINGS
from documents.language.words import number, split, stem, words_of

_WEEK = re.compile(r"\b(?:week|wk|woche) ?(\w+)", re.IGNORECASE)
_RECENT = re.compile(
    r"\b(?:(?P<before>last week|letzten? woche)|this week|dieser? woche|today"
    r"|(?:last|latest) (?:lecture|class))",
    re.IGNORECASE,
)
_WORK = KINDS.keys() - words_of("part problem question test")
_AROUND_TITLES = READINGS | words_of("notes slides page week skript folien")
_SPELLING = Spelling(lambda word: not subject_words(word), lambda one, other: stem(one) == stem(other))


def taught(materials: Sequence[Material], now: datetime) -> list[Material]:
    """Leaves out those that were published ahead of their week."""
    return [each for each in materials if (each.placement.week_start or now) <= now]


def is_about_course(material: Material) -> bool:
    """Whether it says how the course is run, so that nobody wants to study it unasked."""
    return re.search(r"(?i)\b(?:syllabus|policies|schedule|logistics)\b", material.title) is not None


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
    message: str, subject: str, materials: Sequence[Material], now: datetime, opened_id: str
) -> list[Material] | None:
    """Returns None unless the message names a week or a material. Without materials, the syllabus may still
    say what a week is about."""
    if (named := materials_named(message, materials, now)) is not None:
        return named or None
    words = set(map(stem, title_words(subject)))
    if not words:
        return [each for each in materials if each.id == opened_id] or None
    if words <= {stem("course"), stem("class")}:
        return None
    titles = [(each, set(map(stem, subject_words(each.title)))) for each in materials]
    exact = [each for each, title in titles if words == title]
    return exact or [each for each, title in titles if words <= title] or None


def title_words(subject: str) -> list[str]:
    return [word for word in subject_words(subject) if word not in _AROUND_TITLES]


def headed_with(
    words: Sequence[str], hits: Sequence[SearchHit], materials: Sequence[Material]
) -> list[Material]:
    """Returns the best material of a search that has all the words in a heading."""
    headed = (
        each.item_id for each in hits if set(map(stem, words)) <= set(map(stem, subject_words(each.heading)))
    )
    return [each for id_ in headed for each in materials if each.id == id_][:1]


def assignments_named(message: str, assignments: Sequence[Assignment]) -> list[Assignment] | None:
    """Returns those with tasks. None if the message has no name of an assignment."""
    items = [Item(each.id, each.title, bool(each.questions)) for each in assignments]
    rest = TASK_NUMBER.sub("", message)
    names = [
        each
        for each in name_assignments(rest, split(rest), items, _SPELLING)
        # A part of a title is also the name of a subject.
        if each.form is Form.NUMBER or (each.ids and each.form is not Form.KIND and mentions_work(message))
    ]
    named = {id_ for each in names for id_ in each.ids}
    named |= {each.id for each in assignments if re.search(rf"(?i)\b{re.escape(each.title)}(?!\w)", message)}
    return [each for each in assignments if each.id in named and has_tasks(each)] if names or named else None


def mentions_work(message: str) -> bool:
    """Whether it has a word such as "homework", or the number of a task."""
    return any(each.text.rstrip("0123456789") in _WORK for each in split(message)) or bool(
        TASK_NUMBER.search(message)
    )


def is_feedback(opened_id: str) -> bool:
    return opened_id.startswith("S")


def has_tasks(assignment: Assignment) -> bool:
    """The tutor does not help with quizzes and exams."""
    return not (
        assignment.questions or assignment.rules.on_paper or assignment.withdrawn or assignment.opens_later
    )
