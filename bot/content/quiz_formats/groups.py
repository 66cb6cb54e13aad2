"""Groups of questions, from which each student gets some."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.client import QuestionGroup, QuizQuestion, drawn_points
from bot.core.i18n import _
from bot.core.phrases import quoted
from bot.core.richtext import without_control_characters
from protos.limits import QUIZ_POOL_MAX, QUIZ_QUESTIONS_MAX, TITLE_CHARACTERS_MAX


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


def too_many(questions: Sequence[QuizQuestion], groups: Sequence[QuestionGroup]) -> str:
    """Why the nodes would refuse so many questions; empty if they would not."""
    if why := more_than(QUIZ_POOL_MAX if groups else QUIZ_QUESTIONS_MAX, len(questions)):
        return why
    if (count := len(drawn_points(questions, groups))) > QUIZ_QUESTIONS_MAX:
        return _(
            "A student gets at most {count_max} questions, and this quiz gives {count}.",
            count_max=QUIZ_QUESTIONS_MAX,
            count=count,
        )
    return ""


def more_than(count_max: int, count: int) -> str:
    why = _("A quiz has at most {count_max} questions; you sent {count}.", count_max=count_max, count=count)
    return why if count > count_max else ""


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
