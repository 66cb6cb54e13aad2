"""Reads a tutor server's caches, and the details of its errors."""

import gc
import sys
from functools import cache

import grpc
from google.protobuf.message import Message
from google.rpc import status_pb2


def detail[Kind: Message](error: grpc.aio.AioRpcError, into: Kind) -> Kind:
    """The first detail of the error that has the type of `into`."""
    for key, value in error.trailing_metadata():
        if key == "grpc-status-details-bin":
            assert isinstance(value, bytes)
            if any(packed.Unpack(into) for packed in status_pb2.Status.FromString(value).details):
                return into
    raise AssertionError(f"no {type(into).__name__} in {error!r}")


def caches_with(word: str) -> set[str]:
    """The names of the functions of the tutor whose cached arguments contain the word."""
    cache_type = type(cache(len))
    modules = [module for name, module in sys.modules.items() if name.startswith(("tutor.", "protos."))]
    caches = [each for module in modules for each in vars(module).values() if type(each) is cache_type]
    return {
        each.__wrapped__.__name__
        for each in caches
        if any(word in str(held) for held in gc.get_referents(each) if isinstance(held, str | tuple))
    }
