"""Peer review."""

from collections.abc import Sequence

from bot.client.types import Receipt
from bot.client.writing import Calls, post_request, receipt
from bot.core.previews.effects import Preview
from protos import lms_pb2


class PeerReviewCalls(Calls):
    async def effects_of_review_claim(self, assignment_id: str) -> Preview:
        new = lms_pb2.NewReviewClaim(assignment_id=assignment_id)
        return await self._effects(lms_pb2.PostRequest(review_claim=new))

    async def write_review(
        self, request_id: str, review_id: str, scores: Sequence[tuple[str, int]], feedback: str
    ) -> Receipt[None]:
        """`scores` has each criterion with its hundredths. Without a rubric, the only criterion is empty."""
        new = lms_pb2.NewPeerReview(id=review_id, feedback=feedback)
        for criterion, earned in scores:
            new.earned += earned
            if criterion:
                new.rubric.add(criterion=criterion, points=earned // 100, hundredths=earned % 100)
        return receipt(await self._post(post_request(request_id, new)), None)
