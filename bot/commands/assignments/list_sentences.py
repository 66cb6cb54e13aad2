"""Reads which assignments a question is about. The tutor also says when work is due, and must agree."""

import re

from bot.core.messages import Role
lazy from bot.understanding.values.dates import read_days
lazy from bot.understanding.values.items import (
    assignment_items,
    has_title_word,
    kinds_in,
    narrowed,
    read_items,
    titled,
)
lazy from bot.understanding.values.names import named_as_by_tutor, nearest_at_end
lazy from bot.understanding.values.slot import Slot, Source


async def read_assignment(slot: Slot) -> list[str]:
    is_plain = all(not span.part and span.fixed in {"", "latest", "next"} for span in slot.spans)
    if not (slot.spans and is_plain) or (ids := _as_by_tutor(slot)) is None:
        return await read_items(slot)
    if not ids:
        slot.give_up()
    slot.take("")
    return ids if len(ids := await narrowed(slot, ids)) == 1 else slot.unclear()


def _as_by_tutor(slot: Slot) -> list[str] | None:
    source = slot.job.source
    items, may_name_several = assignment_items(source), re.search(r"[,&]| (?:and|or|und|oder) ", source.text)
    if slot.chat.role is Role.STUDENT and not (slot.earlier or may_name_several):
        ids = named_as_by_tutor(source.text, items)
        if ids or (
            ids == [] and not all(_is_named_by_group(source, slot.typed(span)) for span in slot.spans)
        ):
            return ids
    nearest = nearest_at_end(source.text[: slot.spans[0].end], items)
    return list(nearest) if len(nearest) == len(slot.spans) == 1 else None


def _is_named_by_group(source: Source, typed: str) -> bool:
    """ "The counter project" is in the group Projects, although its title has no such noun."""
    groups = (each.rules.group for each in source.course.assignments if [each.id] == titled(source, typed))
    return has_title_word(source, typed) and bool(kinds_in(typed) & kinds_in(" ".join(groups)))


async def read_due_days(slot: Slot) -> list[str]:
    """Days only choose among several assignments."""
    return slot.give_up() if "assignment" in slot.row else await read_days(slot)
