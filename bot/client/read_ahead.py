"""Reads that travel with a post, so that each needs no call and no round of Raft of its own."""

from collections.abc import Sequence
from contextvars import ContextVar
from dataclasses import dataclass

from protos.lms_pb2 import GetRequest, GetResponse


@dataclass(slots=True)
class ReadAhead:
    token: str
    requests: Sequence[GetRequest]
    responses: Sequence[GetResponse] = ()
    """Those that came with the last post. It may have brought none."""

    def response_to(self, request: GetRequest) -> GetResponse | None:
        answered = zip(self.requests, self.responses, strict=False)
        return next((response for asked, response in answered if asked == request), None)


READ_AHEAD: ContextVar[ReadAhead | None] = ContextVar("read_ahead", default=None)
