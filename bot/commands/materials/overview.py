"""The lists of materials, by week or topic."""

from collections.abc import Iterable, Sequence

from bot.arguments.weeks import WEEK, week_meant, week_of
from bot.chat import Chat
from bot.client import Assignment, Material
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, own_work
from bot.commands.materials.item_kinds import item_columns, kind_of, with_cells
from bot.commands.routing import menu_button
from bot.content.week_groups import (
    Group,
    current_groups,
    group_key,
    groups_of,
    in_order,
    main_topic,
    week_start,
)
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Search, Tone
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.replies import PAGE, PAGE_ITEMS, button, paginate
from bot.replies.publication import state_badge

LONG_PAGE_ITEMS = 20
"""The weeks of a term fit on one page, and so does a week."""


def course_list(chat: Chat, materials: Sequence[Material], page: int | None) -> Reply:
    """The weeks and topics, or the materials themselves if that saves a step."""
    groups = groups_of(materials, chat.calendar.now())
    if len(materials) <= PAGE_ITEMS or sum(len(group.materials) > 1 for group in groups) <= 1:
        rows = [material_row(each) for group in groups for each in group.materials]
        return _list(_counted(materials), rows, page)
    current = current_groups(groups, chat.calendar.now())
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
    current = current_groups(groups, chat.calendar.now())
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
        None, in_order([each for each in found if group_key(each) == group_key(member)]) or [member]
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
    group = Group(week, in_order([each for each in materials if week_of(each) == week]))
    tasks = [each for each in assignments if week_of(each) == week]
    if start := group.start or week_start(tasks):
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
    if topic := material.topic.partition(" / ")[2] if main_topic(material) == heading else material.topic:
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
