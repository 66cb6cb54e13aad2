"""What a replicated write and a linearizable read cost in Python without Raft, SQLite and the classroom.

Three servers. The leader appends each value to a file with an fsync, sends it to both followers, which do the
same, and answers when one of them has confirmed. Values that arrive meanwhile form the next batch. A read
is the same without the files: the leader only asks whether a follower still answers.
"""

import argparse
import asyncio
import os
import subprocess
import sys
import tempfile
from asyncio import Future
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import BinaryIO

import grpc

SERVICE = "bench.Floor"
WRITE_METHOD, READ_METHOD = f"/{SERVICE}/Write", f"/{SERVICE}/Read"
Method = grpc.aio.UnaryUnaryMultiCallable[bytes, bytes]


class Replica:
    """Leads if it has followers. Without a file, it serves reads."""

    def __init__(self, path: Path | None, followers: list[Method]) -> None:
        self._file = path.open("ab", buffering=0) if path else None
        self._followers = followers
        self._waiting: list[tuple[bytes, Future[None]]] = []
        self._writing: asyncio.Task[None] | None = None

    async def write(self, value: bytes, _: grpc.aio.ServicerContext[bytes, bytes]) -> bytes:
        done: Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append((value, done))
        if self._writing is None:
            self._writing = asyncio.create_task(self._write_batches())
        await done
        return b""

    async def _write_batches(self) -> None:
        while self._waiting:
            batch, self._waiting = self._waiting, []
            data = b"".join(value for value, _ in batch)
            copies = [asyncio.ensure_future(follower(data)) for follower in self._followers]
            if self._file is not None:
                await asyncio.to_thread(_append, self._file, data)
            if copies:
                await asyncio.wait(copies, return_when=asyncio.FIRST_COMPLETED)
            for _, done in batch:
                if not done.done():
                    done.set_result(None)
        self._writing = None


def _append(file: BinaryIO, data: bytes) -> None:
    file.write(data)
    os.fsync(file.fileno())


async def serve(path: Path, followers: list[str]) -> None:
    """Print the port, then serve until the process is killed."""
    channels = [grpc.aio.insecure_channel(each) for each in followers]
    handlers: dict[str, grpc.RpcMethodHandler[bytes, bytes]] = {}
    for method, file in ((WRITE_METHOD, path), (READ_METHOD, None)):
        replica = Replica(file, [channel.unary_unary(method) for channel in channels])
        handlers[method.rpartition("/")[2]] = grpc.unary_unary_rpc_method_handler(replica.write)
    server = grpc.aio.server()
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler(SERVICE, handlers)])
    print(server.add_insecure_port("127.0.0.1:0"), flush=True)
    await server.start()
    await server.wait_for_termination()


@contextmanager
def floor_servers() -> Iterator[tuple[str, list[int]]]:
    """The address of the leader, and the pids of all three."""
    addresses: list[str] = []
    pids: list[int] = []
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        for name in ("follower-1", "follower-2", "leader"):
            followers = addresses if name == "leader" else []
            command = [sys.executable, "-m", "bench.floor", str(folder / name), *followers]
            process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
            stack.callback(process.kill)
            assert process.stdout is not None
            addresses.append(f"127.0.0.1:{process.stdout.readline().strip()}")
            pids.append(process.pid)
        yield addresses[-1], pids


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("path", type=Path)
    parser.add_argument("followers", nargs="*")
    arguments = parser.parse_args()
    asyncio.run(serve(arguments.path, arguments.followers))
