"""The processes of a local cluster, and their ports."""

import platform
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from lms_cluster.dev_cluster import process
from lms_cluster.dev_cluster.process import RANGE, Process, free_ports
from tests.waiting import wait_until

SYS_EXIT = {"x86_64": 60, "aarch64": 93}
"""The number of the system call that ends one thread."""


def test_the_ports_are_different_and_free_and_of_the_range() -> None:
    found = free_ports(20)
    assert len(set(found)) == 20
    assert set(found) <= set(RANGE)
    for port in found:
        with socket.socket() as listening:
            listening.bind(("127.0.0.1", port))


def test_a_port_that_somebody_has_is_not_given_out(monkeypatch: pytest.MonkeyPatch) -> None:
    first, second = sorted(free_ports(2))
    monkeypatch.setattr(process, "RANGE", range(first, second + 1, second - first))
    with socket.create_server(("127.0.0.1", first)):
        assert free_ports(1) == [second]
        with pytest.raises(OSError, match="free"):
            free_ports(2)


def test_a_port_that_was_given_out_comes_last(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(process, "RANGE", free_ports(8))
    monkeypatch.setattr(process, "_given", set())
    assert len({port for _ in range(8) for port in free_ports(1)}) == 8
    assert len(set(free_ports(8))) == 8


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_a_process_runs_until_its_last_thread_has_ended(tmp_path: Path) -> None:
    """A killed node locks its data folder until then."""
    program = (
        "import ctypes, threading\n"
        "threading.Thread(target=threading.Event().wait, args=(600,)).start()\n"
        "print('started', flush=True)\n"
        f"ctypes.CDLL(None).syscall({SYS_EXIT[platform.machine()]}, 0)"  # ends only the first thread
    )
    with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE) as child:
        assert child.stdout is not None
        assert child.stdout.readline() == b"started\n"
        stat = Path(f"/proc/{child.pid}/stat")
        wait_until(lambda: stat.read_text().rpartition(")")[2].split()[0] == "Z")
        node = Process("n1", "module", (), tmp_path)
        (tmp_path / "n1.pid").write_text(f"{child.pid}\n")
        assert node.pid() == child.pid
        node.kill()
        assert node.pid() is None
