"""Values with rows that several commands have: a rubric, and the columns of a file."""

from collections.abc import Iterable

from bot.core.turn import form_rows
from bot.understanding.tags import EXCEPT, OLD
from bot.understanding.values.items import assignments_in
from bot.understanding.values.names import names_like
from bot.understanding.values.number_words import plain_number
from bot.understanding.values.slot import Slot, records


def row_named(typed: str, names: Iterable[str]) -> str:
    """The row that a name means, or the name for a new one. "B" is not "B+"."""
    rows = {name: name for name in names}
    found = [name for name in rows if name.casefold() == typed.casefold()]
    found = found or (names_like(typed, rows) if len(typed.rstrip("+-")) > 1 else [])
    return found[0] if len(found) == 1 else typed


async def read_named_numbers(slot: Slot) -> list[str]:
    """The other rows stay, unless the sentence has several rows and all are new."""
    rows, start = slot.arg.declared_input.rows, slot.one() or await slot.current()
    if rows is None:
        return slot.give_up()
    table = {name: number for name, number in form_rows.cells_in(rows, start)}  # noqa: C416
    said, before = {}, dict(table)
    for record in records(slot.take("name", "number")):
        if len(record) < 2:
            return slot.give_up()
        said[row_named(slot.typed(record["name"][0]), table)] = plain_number(slot.word(record["number"][0]))
    if len(said) > 1 and not slot.earlier and said.keys().isdisjoint(table):
        table = {}
    for span in (*slot.job.tagged(EXCEPT), *slot.job.tagged(OLD)):
        if table.pop(row_named(slot.typed(span), table), None):
            slot.job.taken.add(span)
    if not slot.spans and table == before:
        return [slot.earlier]
    for number in said.values():
        rows.columns[1].parse(number)
    return [rows.write(list((table | said).items()))]


async def read_columns(slot: Slot) -> list[str]:
    """A part says what a column has. With an assignment, `name` is the heading of its column."""
    columns = dict(slot.arg.parse(slot.earlier)) if slot.earlier else {}
    paired = slot.take("name", "assignment") if slot.has("assignment") else []
    for record in records(paired):
        ids = await assignments_in(slot, record["assignment"][0]) if len(record) == 2 else []
        if len(ids) != 1:
            return slot.give_up()
        columns[ids[0]] = slot.typed(record["name"][0])
    spans = slot.take("student", "username", "name", "section")
    last = {span.part: span for span in spans if span not in paired}
    slot.give_up(span for span in spans if span not in (*paired, *last.values()))
    columns |= {part: slot.typed(span) for part, span in last.items()}
    return [", ".join(f"{content}: {heading}" for content, heading in columns.items())]
