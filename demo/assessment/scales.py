"""Grades from 1 to 10, an assignment that is pass or fail, an admission and a resit."""

from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from typing import NamedTuple

from bot.arguments.number_scales import parse_numbers
from bot.arguments.total_rules import Names, parse_rules
from bot.client import Assignment, AssignmentRules, LmsClient, weights_change


class _InClass(NamedTuple):
    title: str
    instructions: str
    points: int
    pass_percent: int
    grades: dict[str, int]


_WORK = (
    _InClass(
        "Cluster check",
        "Start three nodes in the lab session, stop the leader, and show that writes continue.",
        1,
        100,
        {"amara": 1, "bilal": 1, "carmen": 1, "dmitri": 0, "emeka": 1, "freya": 1, "mei": 1, "tavita": 1},
    ),
    _InClass(
        "Second test",
        "The resit of “Lost replies”. It counts as at most 7 points.",
        10,
        0,
        {"carmen": 9, "tavita": 6},
    ),
)
_RULES = """
admission Labs: 50% for Five logs
passed Cluster check: all
resit Lost replies: Second test max 70%
"""
_SCALE = "1 to 10 step 0.1 pass 5.5"


async def add(sign_in: Callable[[str], Awaitable[LmsClient]], now: Callable[[], datetime]) -> None:
    lms = await sign_in("okonkwo")
    ids = {each.title: each.id for each in await lms.get_all(Assignment, without_counts=True)}
    yesterday = (now() - timedelta(days=1)).replace(hour=10, minute=0, second=0, microsecond=0)
    for number, work in enumerate(_WORK):
        request_id = f"demo-scales-{number}"
        if work.title not in ids:
            settings = AssignmentRules(on_paper=True, pass_percent=work.pass_percent, uncounted=True)
            added = await lms.add_assignment(
                request_id, work.title, work.instructions, work.points, yesterday, settings
            )
            ids[work.title] = added.item.id
        for student, points in work.grades.items():
            await lms.put_grade(
                f"{request_id}-{student}", f"{ids[work.title]} {student}", points, "", 0, release=True
            )
    if weights := await lms.grade_weights():
        rules = parse_rules(
            _RULES, Names.of(weights.groups, await lms.get_all(Assignment, without_counts=True))
        )
        if not any(rule in weights.rules for rule in rules):
            await lms.set_grade_weights(
                "demo-scales-rules", weights_change(weights.groups, [*weights.rules, *rules])
            )
    await lms.set_course_rules("demo-scales-numbers", numbers=parse_numbers(_SCALE))
