"""Decorators for gRPC methods: they check requests and turn exceptions into google.rpc.Status."""

import asyncio
import secrets
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import aclosing, suppress
from datetime import timedelta
from functools import wraps
from typing import Any, NoReturn

import grpc
from google.protobuf.message import Message
from google.rpc.error_details_pb2 import BadRequest, ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status
from grpc_status import rpc_status

from lms_cluster.api.request_checks import check_request
from lms_cluster.errors import (
    MESSAGE_BYTES_MAX,
    VIOLATIONS_BYTES_MAX,
    LmsError,
    Violation,
    lms_error,
    shortened,
)
from protos.errors import DOMAIN
from protos.shared.logs import Logger

VALUE_BYTES_MAX = 200
DRAIN_SECONDS = 5.0
DRAIN_MESSAGES = 200
"""The most messages that are received after an error. The largest file has fewer."""

Context = grpc.aio.ServicerContext[Any, Any]

_log = Logger(__name__)


def unary[Service, Request: Message, Response](
    answer: Callable[[Service, Request, Context], Awaitable[Response]],
) -> Callable[[Service, Request, Context], Awaitable[Response]]:
    """Decorates a unary method: checks the request, and turns exceptions into a status."""

    @wraps(answer)
    async def method(service: Service, request: Request, context: Context) -> Response:
        try:
            check_request(request)
            return await answer(service, request, context)
        except Exception as error:
            await _abort(context, error)

    return method


def client_streaming[Service, Request: Message, Response](
    answer: Callable[[Service, AsyncIterator[Request], Context], Awaitable[Response]],
) -> Callable[[Service, AsyncIterator[Request], Context], Awaitable[Response]]:
    """Decorates a method with a stream of requests: checks each one, and turns exceptions into a status."""

    @wraps(answer)
    async def method(service: Service, requests: AsyncIterator[Request], context: Context) -> Response:
        try:
            return await answer(service, _checked(requests), context)
        except Exception as error:
            await _drain(requests)
            await _abort(context, error)

    return method


def server_streaming[Service, Request: Message, Response](
    answer: Callable[[Service, Request, Context], AsyncIterator[Response]],
) -> Callable[[Service, Request, Context], AsyncIterator[Response]]:
    """Decorates a method that streams responses: checks the request, and turns exceptions into a status."""

    @wraps(answer)
    async def method(service: Service, request: Request, context: Context) -> AsyncIterator[Response]:
        try:
            check_request(request)
            async with aclosing(answer(service, request, context)) as responses:  # type: ignore[type-var]
                async for response in responses:
                    yield response
        except Exception as error:
            await _abort(context, error)

    return method


async def _checked[Request: Message](requests: AsyncIterator[Request]) -> AsyncIterator[Request]:
    async for request in requests:
        check_request(request)
        yield request


async def _drain(requests: AsyncIterator[Message]) -> None:
    """Receives the rest of the stream. Otherwise the client sees a broken stream instead of the status."""
    with suppress(TimeoutError, grpc.aio.BaseError):
        async with asyncio.timeout(DRAIN_SECONDS):
            for _ in range(DRAIN_MESSAGES):
                if await anext(requests, None) is None:
                    return


async def _abort(context: Context, error: Exception) -> NoReturn:
    status = status_of(error if isinstance(error, LmsError) else _internal(error))
    await context.abort_with_status(rpc_status.to_status(status))


def status_of(error: LmsError) -> Status:
    """Long values are cut. Violations that do not fit are left out."""
    status = Status(code=int(error.code), message=shortened(error.message, MESSAGE_BYTES_MAX))
    metadata = {key: shortened(value, VALUE_BYTES_MAX) for key, value in error.metadata.items()}
    info = ErrorInfo(reason=error.reason, domain=DOMAIN, metadata=metadata)
    details: list[Message] = [info]
    if error.violations:
        details.append(_bad_request(error.violations, info))
    if error.retry_seconds:
        retry = RetryInfo()
        retry.retry_delay.FromTimedelta(timedelta(seconds=error.retry_seconds))
        details.append(retry)
    for detail in details:
        status.details.add().Pack(detail)
    return status


def _bad_request(violations: Sequence[Violation], info: ErrorInfo) -> BadRequest:
    """As many of the violations as fit, together with their values in `info`."""
    bad_request = BadRequest()
    values = dict(info.metadata)
    info.metadata.clear()
    for place, each in enumerate(violations):
        description = shortened(each.description, MESSAGE_BYTES_MAX)
        bad_request.field_violations.add(field=each.field, description=description, reason=each.reason)
        own = {key: value for key, value in values.items() if key.endswith(f"-{place}")}
        info.metadata.update(own)
        if bad_request.ByteSize() + info.ByteSize() > VIOLATIONS_BYTES_MAX:
            del bad_request.field_violations[-1]
            for key in own:
                del info.metadata[key]
            break
    info.metadata.update({key: value for key, value in values.items() if "-" not in key})
    return bad_request


def _internal(error: Exception) -> LmsError:
    """The client gets only a reference to the log line."""
    ref = secrets.token_hex(3)
    _log.error("unexpected failure of a call", ref=ref, exc_info=error)
    return lms_error("INTERNAL", ref=ref)
