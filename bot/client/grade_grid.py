"""The gradebook's grid, and the scores that are typed into it."""

from __future__ import annotations

from collections.abc import Sequence

from bot.client.connection import Calls
from bot.client.types import to_message
from bot.client.values import CellVersion, GradeGrid, Selection
from protos import lms_pb2


class GradeGridCalls(Calls):
    async def grade_grid(self, row_count: int, selection: Selection, assignment_id: str = "") -> GradeGrid:
        """Returns all selected students, and the rows of the first ones. `assignment_id`: the only column."""
        wanted = lms_pb2.Filter(
            assignment_id=assignment_id,
            selection=to_message(lms_pb2.Selection, selection),
            grid=lms_pb2.GridFilter(row_count=row_count),
        )
        return await self._grid(wanted)

    async def cell_history(self, assignment_id: str, student: str) -> Sequence[CellVersion]:
        return (await self._grid(lms_pb2.Filter(assignment_id=assignment_id, student=student))).history

    async def _grid(self, wanted: lms_pb2.Filter) -> GradeGrid:
        return (await self._list(GradeGrid, lms_pb2.KIND_GRADE_GRID, wanted, limit=1))[0]
