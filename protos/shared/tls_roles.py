"""Keeps a runner's certificate from every service but its own. Its machine runs the code of students."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import aclosing
from inspect import isasyncgenfunction
from typing import Any

import grpc

from protos.shared.tls import RUNNER, Certificate

_NOT_CHECKED = ("/lms.runner.v1.", "/raft.v1.", "/grpc.")
"""Raft's calls need the cluster's secret. Health and reflection are public."""
_HANDLERS: dict[str, Callable[..., Any]] = {
    "unary_unary": grpc.unary_unary_rpc_method_handler,
    "unary_stream": grpc.unary_stream_rpc_method_handler,
    "stream_unary": grpc.stream_unary_rpc_method_handler,
    "stream_stream": grpc.stream_stream_rpc_method_handler,
}


def runner_fence(own: Certificate | None) -> list[grpc.aio.ServerInterceptor]:
    """The interceptors for a server with this certificate."""
    return [] if own is None else [_RunnerFence()]


class _RunnerFence(grpc.aio.ServerInterceptor):
    async def intercept_service(
        self, continuation: Callable[[Any], Awaitable[Any]], handler_call_details: Any
    ) -> Any:
        handler = await continuation(handler_call_details)
        if handler is None or handler_call_details.method.startswith(_NOT_CHECKED):
            return handler
        kind = next(name for name in _HANDLERS if getattr(handler, name))
        checked = _checked(getattr(handler, kind))
        return _HANDLERS[kind](checked, handler.request_deserializer, handler.response_serializer)


def _checked(method: Callable[[Any, Any], Any]) -> Callable[[Any, Any], Any]:
    async def call(request: Any, context: Any) -> Any:
        await _refuse_runner(context)
        return await method(request, context)

    async def stream(request: Any, context: Any) -> AsyncIterator[Any]:
        await _refuse_runner(context)
        async with aclosing(method(request, context)) as responses:
            async for response in responses:
                yield response

    return stream if isasyncgenfunction(method) else call


async def _refuse_runner(context: Any) -> None:
    if RUNNER.encode() in context.auth_context().get("x509_common_name", ()):
        await context.abort(
            grpc.StatusCode.PERMISSION_DENIED, "A runner's certificate is only for test runs."
        )
