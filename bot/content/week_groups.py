"""Groups materials by week or topic, in the order that staff or the course's folder give them."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import PurePosixPath

from bot.arguments.weeks import week_in, week_of
from bot.client import Assignment, Material
from bot.content.course_folder.folder import natural_order
from bot.core.i18n import _

_CHAPTER = re.compile(r"([^\W\d]*+)\.? ?([0-9]{1,2}(?:\.[0-9]{1,2})*)\b")


@dataclass(frozen=True, slots=True)
class Group:
    """A week, or a topic outside the weeks."""

    week: int | None
    materials: list[Material]
    tasks: list[Assignment] = field(default_factory=list)

    @property
    def items(self) -> list[Material | Assignment]:
        """Those that staff have not ordered come first: the materials, then the tasks by due date."""
        items: list[Material | Assignment] = [*self.materials, *sorted(self.tasks, key=lambda each: each.due)]
        return sorted(items, key=lambda each: each.placement.position)

    @property
    def title(self) -> str:
        """Empty unless staff have named the week."""
        return next(filter(None, (each.placement.week_title for each in self.items)), "")

    @property
    def rank(self) -> tuple[int, int]:
        """Sorts weeks."""
        number, positions = self.week or 0, (each.placement.week_position for each in self.items)
        return next((each for each in positions if each is not None), number), number

    @property
    def start(self) -> datetime | None:
        return week_start(self.materials)

    @property
    def name(self) -> str:
        topics = list(dict.fromkeys(map(main_topic, self.materials)))
        if self.week is None:
            return topics[0] or _("General")
        named = (topic for topic in topics if week_in(PurePosixPath(topic)) == self.week)
        return self.title or next(named, _("Week {number}", number=self.week))


def groups_of(materials: Sequence[Material], now: datetime, tasks: Iterable[Assignment] = ()) -> list[Group]:
    """The current week, the materials without a topic, the other weeks, and the topics."""
    by_key: dict[int | str, Group] = {}
    for material in in_order(materials):
        key = group_key(material)
        by_key.setdefault(key, Group(key if isinstance(key, int) else None, [])).materials.append(material)
    for task in tasks:
        if (week := week_of(task)) is not None:
            by_key.setdefault(week, Group(week, [])).tasks.append(task)
    weeks = sorted((each for each in by_key.values() if each.week is not None), key=lambda each: each.rank)
    current = current_groups(weeks, now)
    general = [by_key.pop("")] if weeks and "" in by_key else []
    topics = [each for each in by_key.values() if each.week is None]
    return [*current, *general, *(each for each in weeks if each not in current), *topics]


def current_groups(groups: Sequence[Group], now: datetime) -> list[Group]:
    weeks = sorted((each for each in groups if each.week is not None), key=lambda each: each.rank)
    if any(each.start for each in weeks):
        return [each for each in weeks if each.start and each.start <= now][-1:]
    return [each for each in weeks if not all(item.withdrawn for item in each.items)][-1:]


def current_week(materials: Sequence[Material], now: datetime) -> tuple[str, list[Material]]:
    """Its name and its materials. Both are empty if the course has no weeks, or none has begun."""
    return next(
        ((each.name, each.materials) for each in current_groups(groups_of(materials, now), now)), ("", [])
    )


def in_order(materials: Sequence[Material]) -> list[Material]:
    """Sorts by path. Materials from the chat come last, in the order in which they were published. Titles
    such as "Chapter 2" and "Chapter 10" then swap places by their numbers. The order of the staff overrides
    both."""
    ordered = sorted(
        materials, key=lambda each: (not each.placement.path, natural_order(each.placement.path))
    )
    sizes = Counter(each.topic for each in ordered)
    series: dict[tuple[str, str], list[tuple[list[int], int, Material]]] = {}
    for place, each in enumerate(ordered):
        if found := _CHAPTER.match(each.title):
            # Each chapter may have a folder of its own.
            topic = each.topic if sizes[each.topic] > 1 else each.topic.rpartition(" / ")[0]
            number = [int(part) for part in found[2].split(".")]
            series.setdefault((topic, found[1].casefold()), []).append((number, place, each))
    for chapters in series.values():
        for old, new in zip(chapters, sorted(chapters), strict=True):
            ordered[old[1]] = new[2]
    return sorted(ordered, key=lambda each: each.placement.position)


def group_key(material: Material) -> int | str:
    week = week_of(material)
    return main_topic(material).casefold() if week is None else week


def main_topic(material: Material) -> str:
    return material.topic.partition(" / ")[0]


def week_start(items: Sequence[Material | Assignment]) -> datetime | None:
    starts = (each.placement.week_start for each in items if not each.withdrawn)
    return next(filter(None, starts), None)
