"""When each item was last taken back."""

import json
from collections.abc import Sequence

from storage.state.connection import LIST_PARAMETER, CompiledSelect, bound_database
from storage.state.models.log import Event, Retraction
from storage.state.sets import values

_STORE = "REPLACE INTO retraction (item_id, log_index) SELECT value, ? FROM json_each(?)"
_indexes = CompiledSelect(
    Retraction.select(Retraction.item_id, Retraction.log_index).where(Retraction.item_id.in_(LIST_PARAMETER))
)


def store_retractions(item_ids: Sequence[str], log_index: int) -> None:
    bound_database().execute_sql(_STORE, (log_index, json.dumps(list(item_ids))))


def retraction_indexes(item_ids: Sequence[str]) -> dict[str, int]:
    """Returns the log index of each item's last retraction, if it has one."""
    return dict(_indexes.tuples(list(item_ids)))


def items_of_entry(log_index: int, without_kinds: Sequence[int]) -> list[str]:
    """Returns the ids of the items that the entry has retracted, or announced by other kinds of events."""
    announced = Event.select(Event.item_id).where(Event.log_index == log_index, Event.item_id != "")
    announced = announced.where(Event.kind.not_in(without_kinds))
    retracted = Retraction.select(Retraction.item_id).where(Retraction.log_index == log_index)
    return [*values(announced.distinct()), *values(retracted)]
