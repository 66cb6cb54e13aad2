"""Scanned exams."""

from collections.abc import Sequence

from bot.client.values import Paper, Stack
from bot.client.writing import Calls, post_request
from protos import lms_pb2
from protos.lms_pb2 import NewPaper


class PaperCalls(Calls):
    async def papers(self, assignment_id: str) -> list[Paper]:
        """In the order of the scans."""
        found = await self.get_all(Paper, assignment_id=assignment_id)
        return sorted(found, key=lambda each: (int(each.stack_id), each.position))

    async def paper(self, paper_id: str) -> Paper:
        return await self.get(Paper, paper_id or "X0")  # no id would mean all

    async def add_papers(
        self, request_id: str, assignment_id: str, stack: Stack, papers: Sequence[NewPaper]
    ) -> Stack:
        sent = lms_pb2.NewStack(
            **{each.name: getattr(stack, each.name) for each in lms_pb2.NewStack.DESCRIPTOR.fields}
        )
        new = lms_pb2.NewPapers(assignment_id=assignment_id, stack=sent, papers=papers)
        return (await self._write(Stack, request_id, new)).item

    async def change_papers(self, request_id: str, papers: Sequence[NewPaper]) -> None:
        await self._post(post_request(request_id, lms_pb2.NewPaperChange(papers=papers)))

    async def remove_stack(self, request_id: str, stack_id: str) -> None:
        await self._post(post_request(request_id, lms_pb2.NewPaperChange(stack_id=stack_id)))
