"""A local etcd cluster with three members, and a client for it. etcd must be installed."""

import json
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from http.client import HTTPConnection, HTTPException
from pathlib import Path

import grpc

from lms_cluster.dev_cluster.process import POLL_SECONDS, free_ports

READY_SECONDS = 30.0
STATUS_SECONDS = 1.0
RETRY_SECONDS = 0.1
"""How long a write waits for one member before it tries the next."""


class EtcdCluster:
    """The members by name, with their client ports and processes."""

    def __init__(self, ports: Mapping[str, int], processes: Mapping[str, subprocess.Popen[bytes]]) -> None:
        self.processes = dict(processes)
        self._ports = dict(ports)

    def addresses(self) -> dict[str, str]:
        return {name: f"127.0.0.1:{port}" for name, port in self._ports.items()}

    def pids(self) -> dict[str, int]:
        return {name: process.pid for name, process in self.processes.items()}

    def wait_for_leader(self) -> str:
        """Raises TimeoutError."""
        deadline = time.monotonic() + READY_SECONDS
        while time.monotonic() < deadline:
            for name, port in self._ports.items():
                if self.processes[name].poll() is None and _is_leader(port):
                    return name
            time.sleep(POLL_SECONDS)
        raise TimeoutError("etcd has elected no leader")


def _is_leader(port: int) -> bool:
    connection = HTTPConnection("127.0.0.1", port, timeout=STATUS_SECONDS)
    try:
        connection.request("POST", "/v3/maintenance/status", b"{}")
        status = json.load(connection.getresponse())
    except OSError, HTTPException:
        return False
    finally:
        connection.close()
    return bool(status.get("leader")) and status["leader"] == status["header"]["member_id"]


@contextmanager
def running_etcd(program: str) -> Iterator[EtcdCluster]:
    """Three members with etcd's default settings, in a temporary folder. Raises OSError if the program does
    not start."""
    names = ("e1", "e2", "e3")
    client_ports, peer_ports = (dict(zip(names, free_ports(len(names)), strict=True)) for _ in range(2))
    members = ",".join(f"{name}=http://127.0.0.1:{port}" for name, port in peer_ports.items())
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        processes: dict[str, subprocess.Popen[bytes]] = {}
        for name in names:
            client, peer = (f"http://127.0.0.1:{ports[name]}" for ports in (client_ports, peer_ports))
            options = {
                "name": name,
                "data-dir": folder / name,
                "listen-client-urls": client,
                "advertise-client-urls": client,
                "listen-peer-urls": peer,
                "initial-advertise-peer-urls": peer,
                "initial-cluster": members,
            }
            command = [program, *(f"--{option}={value}" for option, value in options.items())]
            log = stack.enter_context((folder / f"{name}.log").open("wb"))
            process = subprocess.Popen(command, stdout=log, stderr=log)
            stack.callback(process.wait)
            stack.callback(process.kill)
            processes[name] = process
        cluster = EtcdCluster(client_ports, processes)
        cluster.wait_for_leader()
        yield cluster


class EtcdClient:
    """Calls the KV service of etcd, whose requests have two fields here: 1 is the key, 2 the value."""

    def __init__(self, addresses: Sequence[str]) -> None:
        self._channels = [grpc.aio.insecure_channel(address) for address in addresses]
        self._puts = [_method(channel, "Put") for channel in self._channels]
        self._range = _method(self._channels[0], "Range")

    async def put(self, key: bytes, value: bytes) -> None:
        """On the first member."""
        await self._puts[0](_field(1, key) + _field(2, value))

    async def put_on_any(self, key: bytes, value: bytes) -> None:
        """Tries the members in turn until one has acknowledged the write."""
        while True:
            for put in self._puts:
                try:
                    await put(_field(1, key) + _field(2, value), timeout=RETRY_SECONDS)
                except grpc.aio.AioRpcError:
                    continue
                return

    async def get(self, key: bytes) -> bytes:
        """The response of a linearizable read of the first member."""
        return await self._range(_field(1, key))

    async def close(self) -> None:
        for channel in self._channels:
            await channel.close()


def _method(channel: grpc.aio.Channel, name: str) -> grpc.aio.UnaryUnaryMultiCallable[bytes, bytes]:
    return channel.unary_unary(f"/etcdserverpb.KV/{name}")


def _field(number: int, data: bytes) -> bytes:
    """A short field of a protobuf message."""
    if len(data) > 127:  # longer ones have a length of several bytes
        raise ValueError("a field has at most 127 bytes here")
    return bytes([number << 3 | 2, len(data)]) + data
