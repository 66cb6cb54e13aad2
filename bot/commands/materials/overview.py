"""The lists of materials: by week or topic, in the order that staff or the course's folder give them."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import PurePosixPath

from bot.arguments.weeks import WEEK, week_in, week_meant, week_of
from bot.chat import Chat
from bot.client import Assignment, Material
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, own_work
from bot.commands.materials.item_kinds import item_columns, kind_of, with_cells
from bot.commands.routing import menu_button
from bot.content.course_folder.folder import natural_order
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Search, Tone
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.replies import PAGE, PAGE_ITEMS, button, paginate
from bot.replies.publication import state_badge

LONG_PAGE_ITEMS = 20
"""The weeks of a term fit on one page, and so does a week."""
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
        return _week_start(self.materials)

    @property
    def name(self) -> str:
        topics = list(dict.fromkeys(map(_main_topic, self.materials)))
        if self.week is None:
            return topics[0] or _("General")
        named = (topic for topic in topics if week_in(PurePosixPath(topic)) == self.week)
        return self.title or next(named, _("Week {number}", number=self.week))


def course_list(chat: Chat, materials: Sequence[Material], page: int | None) -> Reply:
    """The weeks and topics, or the materials themselves if that saves a step."""
    groups = groups_of(materials, chat.calendar.now())
    if len(materials) <= PAGE_ITEMS or sum(len(group.materials) > 1 for group in groups) <= 1:
        rows = [material_row(each) for group in groups for each in group.materials]
        return _list(_counted(materials), rows, page)
    current = _current(groups, chat.calendar.now())
    shown = paginate(
        [_group_row(each, is_current=each in current) for each in groups],
        page,
        "materials",
        size=LONG_PAGE_ITEMS,
    )
    return shown.card(_counted(materials), search_field(), Listing(shown.items))


async def material_groups(
    chat: Chat, materials: Sequence[Material], assignments: Iterable[Assignment]
) -> list[Listing]:
    """Every material under its week or topic, with the assignments that staff have put into a week."""
    tasks = [each for each in assignments if each.placement.position and not each.withdrawn]
    groups = groups_of(materials, chat.calendar.now(), tasks)
    current = _current(groups, chat.calendar.now())
    own = await own_work(chat) if tasks else OwnWork({}, {}, frozenset())
    return [
        Listing(
            [*map(with_cells, _rows(chat, group, own), map(kind_of, group.items), strict=False)],
            group.name,
            item_columns(),
            _("This week") if group in current else "",
        )
        for group in groups
    ]


def _rows(chat: Chat, group: Group, own: OwnWork) -> list[Row]:
    heading = group.name
    return [
        material_row(each, heading) if isinstance(each, Material) else assignment_row(chat, each, own)
        for each in group.items
    ]


def search_field(words: str = "") -> Search:
    return Search(f"materials:{PAGE.name}=1", _("Search the course"), words)


async def topic_list(chat: Chat, material_id: str, page: int | None) -> Reply:
    """The materials with the same topic as this one."""
    member = await chat.lms.get(Material, material_id)
    found = await chat.lms.get_all(Material)
    week = week_of(member)
    if week is not None and (
        listed := await _week_list(chat, found, f"W{week}", page, f"beside={material_id}")
    ):
        return listed
    group = Group(
        None, _ordered([each for each in found if _group_key(each) == _group_key(member)]) or [member]
    )
    rows = [material_row(each, group.name) for each in group.materials]
    return _list(group.name, rows, page, f"beside={material_id}")


async def week_list(chat: Chat, week: int, page: int | None) -> Reply | None:
    """Lists the week's materials, assignments and quizzes, or returns None if it has none. An assignment
    without a week counts for the week in which it is due."""
    return await _week_list(chat, await chat.lms.get_all(Material), str(week), page, f"week{week}")


async def _week_list(
    chat: Chat, materials: Sequence[Material], word: str, page: int | None, call: str
) -> Reply | None:
    """`word` names the week, and `call` is the argument for the other pages."""
    assignments = await chat.lms.get_all(Assignment)
    placements = [each.placement for items in (materials, assignments) for each in items]
    week = week_meant(word, {each.week: each.week_title for each in placements if each.week is not None})
    group = Group(week, _ordered([each for each in materials if week_of(each) == week]))
    tasks = [each for each in assignments if week_of(each) == week]
    if start := group.start or _week_start(tasks):
        tasks += [
            each
            for each in assignments
            if week_of(each) is None and start <= each.everybodys_due < start + WEEK
        ]
    group.tasks.extend(each for each in tasks if not each.withdrawn)
    rows = _rows(chat, group, await own_work(chat))
    return _list(group.name, rows, page, call, size=LONG_PAGE_ITEMS) if rows else None


def material_row(material: Material, heading: str = "") -> Row:
    """The row does not repeat the topic in the `heading` of its list."""
    details = []
    if topic := material.topic.partition(" / ")[2] if _main_topic(material) == heading else material.topic:
        details.append(topic)
    if material.file is not None and material.file.size:
        details.append(phrases.format_size(material.file.size))
    label = phrases.item_label(material.id, material.title)
    return Row(
        label, details, badge=state_badge(material.state), button=button(label, "materials", material.id)
    )


def _list(headline: str, rows: Sequence[Row], page: int | None, *words: str, size: int = PAGE_ITEMS) -> Reply:
    shown = paginate(rows, page, "materials", *words, size=size)
    return shown.card(
        headline,
        *([search_field()] if shown.total > PAGE_ITEMS else []),
        Listing(shown.items),
        buttons=[menu_button("materials")] if words else [],
    )


def _group_row(group: Group, *, is_current: bool) -> Row:
    if group.week is None and len(group.materials) == 1:
        return material_row(group.materials[0])
    word = f"beside={group.materials[0].id}" if group.week is None or group.title else f"week{group.week}"
    opens = button(phrases.shorten(group.name), "materials", word)
    badge = Badge(_("This week"), Tone.NEW) if is_current else None
    return Row(group.name, [_counted(group.materials)], badge=badge, button=opens)


def _counted(materials: Sequence[Material]) -> str:
    return ngettext("{count} material", "{count} materials", len(materials))


def groups_of(materials: Sequence[Material], now: datetime, tasks: Iterable[Assignment] = ()) -> list[Group]:
    """The current week, the materials without a topic, the other weeks, and the topics."""
    by_key: dict[int | str, Group] = {}
    for material in _ordered(materials):
        key = _group_key(material)
        by_key.setdefault(key, Group(key if isinstance(key, int) else None, [])).materials.append(material)
    for task in tasks:
        if (week := week_of(task)) is not None:
            by_key.setdefault(week, Group(week, [])).tasks.append(task)
    weeks = sorted((each for each in by_key.values() if each.week is not None), key=lambda each: each.rank)
    current = _current(weeks, now)
    general = [by_key.pop("")] if weeks and "" in by_key else []
    topics = [each for each in by_key.values() if each.week is None]
    return [*current, *general, *(each for each in weeks if each not in current), *topics]


def _current(groups: Sequence[Group], now: datetime) -> list[Group]:
    weeks = sorted((each for each in groups if each.week is not None), key=lambda each: each.rank)
    if any(each.start for each in weeks):
        return [each for each in weeks if each.start and each.start <= now][-1:]
    return [each for each in weeks if not all(item.withdrawn for item in each.items)][-1:]


def current_week(materials: Sequence[Material], now: datetime) -> tuple[str, list[Material]]:
    """Its name and its materials. Both are empty if the course has no weeks, or none has begun."""
    return next(((each.name, each.materials) for each in _current(groups_of(materials, now), now)), ("", []))


def _ordered(materials: Sequence[Material]) -> list[Material]:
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


def _group_key(material: Material) -> int | str:
    week = week_of(material)
    return _main_topic(material).casefold() if week is None else week


def _main_topic(material: Material) -> str:
    return material.topic.partition(" / ")[0]


def _week_start(items: Sequence[Material | Assignment]) -> datetime | None:
    starts = (each.placement.week_start for each in items if not each.withdrawn)
    return next(filter(None, starts), None)
