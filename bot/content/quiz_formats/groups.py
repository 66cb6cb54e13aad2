"""Groups of questions, from which each student gets some."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.client import QuestionGroup, QuizQuestion
from bot.core.i18n import _
from bot.core.phrases import quoted
from bot.core.richtext import without_control_characters
from protos.limits import TITLE_CHARACTERS_MAX


def group_name(words: str) -> str:
    return " ".join(without_control_characters(words).split())[:TITLE_CHARACTERS_MAX].strip()


def unused_name(title: str, used: Sequence[str]) -> str:
    """Other programs let groups share a title."""
    name = group_name(title) or "Group"
    return f"{name[: TITLE_CHARACTERS_MAX - 8].strip()} ({len(used) + 1})" if name in used else name


def problem_of(group: QuestionGroup, questions: Sequence[QuizQuestion]) -> str:
    """Why the nodes would refuse the group; empty if they would not."""
    points = [each.maximum for each in questions if each.group == group.name]
    if not 1 <= group.draw <= len(points):
        return _("The group “{name}” can draw 1 to {count} questions.", name=group.name, count=len(points))
    if len(set(points)) > 1:
        return _("All questions of the group “{name}” need the same points.", name=group.name)
    return ""


def fitted(
    questions: Sequence[QuizQuestion], draws: Mapping[str, int]
) -> tuple[tuple[QuizQuestion, ...], tuple[QuestionGroup, ...], list[str]]:
    """Dissolves the groups that are not valid, for example because questions were left out, and says so."""
    groups, remarks = {}, []
    for name, draw in draws.items():
        group = QuestionGroup(name=name, draw=draw)
        if why := problem_of(group, questions):
            remarks.append(_("{why} So students get all its questions, not {count}.", why=why, count=draw))
        else:
            groups[name] = group
    kept = tuple(each if each.group in groups else replace(each, group="") for each in questions)
    return kept, tuple(groups.values()), remarks


def describe_groups(groups: Sequence[QuestionGroup], questions: Sequence[QuizQuestion]) -> list[str]:
    return [
        _(
            "Each student gets {draw} of the {count} questions in {group}.",
            group=quoted(group.name),
            draw=group.draw,
            count=sum(each.group == group.name for each in questions),
        )
        for group in groups
    ]
