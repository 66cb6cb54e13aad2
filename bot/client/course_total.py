"""The course total of each student, and its definition."""

import base64
from collections.abc import Sequence

from bot.client.derived import Progress
from bot.client.types import Receipt, to_message, to_text
from bot.client.values import GradeGroup, GradeWeights, LetterScale, TotalRule
from bot.client.writing import Calls
from protos import lms_pb2


def weights_change(
    groups: Sequence[GradeGroup], rules: Sequence[TotalRule] | None = None, uncounted: Sequence[str] = ()
) -> str:
    """A request for `set_grade_weights`, as a text that a dialog can store. Without `rules`, they stay.
    `uncounted` has the ids of further assignments that do not count, unless a group or a rule has them."""
    new = lms_pb2.NewGradeWeights(groups=[to_message(lms_pb2.GradeGroup, each) for each in groups])
    if uncounted:
        new.uncounted.assignment_ids.extend(uncounted)
    if rules is not None:
        new.rules.CopyFrom(lms_pb2.TotalRules(rules=[to_message(lms_pb2.TotalRule, each) for each in rules]))
    return to_text(new)


class CourseTotalCalls(Calls):
    async def grade_weights(self) -> GradeWeights | None:
        """None if there is no course total."""
        found = await self.get_all(GradeWeights)
        return next((weights for weights in found if weights.groups), None)

    async def set_grade_weights(self, request_id: str, change: str) -> Receipt[GradeWeights]:
        """`change` comes from `weights_change`."""
        new = lms_pb2.NewGradeWeights.FromString(base64.b64decode(change))
        return await self._write(GradeWeights, request_id, new)

    async def proposed_totals(self, change: str | LetterScale) -> list[Progress]:
        """The class with `proposed_total`, for other letters or the result of `weights_change`."""
        if isinstance(change, str):
            proposal = lms_pb2.TotalProposal(
                weights=lms_pb2.NewGradeWeights.FromString(base64.b64decode(change))
            )
        elif change.numbers:
            proposal = lms_pb2.TotalProposal(numbers=to_message(lms_pb2.NumberScale, change.numbers))
        else:
            proposal = lms_pb2.TotalProposal(letters=to_message(lms_pb2.LetterScale, change))
        return await self._list(Progress, lms_pb2.KIND_PROGRESS, lms_pb2.Filter(proposal=proposal))
