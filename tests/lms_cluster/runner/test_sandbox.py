"""Programs that misbehave. Each also ends by itself and takes little, in case a guard is broken."""

import os
import pickle
import socket
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from threading import Event

import pytest

from lms_cluster.runner import sandbox as sandbox_module
from lms_cluster.runner.environments import Environment
from lms_cluster.runner.limits import Limit, Limits
from lms_cluster.runner.sandbox import OUTPUT_BYTES_KEPT, Outcome, Sandbox, SandboxError, Task
from tests.lms_cluster.runner import as_user
from tests.sandboxes import own_sleep, processes_of, require_sandbox
from tests.waiting import wait_until

pytestmark = pytest.mark.slow

LIMITS = Limits(seconds=100, memory_mb=48, processes=16, disk_mb=4, output_mb=1)
SANDBOX = Sandbox(Environment())
HELPER = [sys.executable, "-m", as_user.__name__]

Run = Callable[..., Outcome]


@pytest.fixture(autouse=True)
def sandbox_works() -> None:
    require_sandbox()


def shell(script: str, **more: object) -> Task:
    return Task(["bash", "-c", script], **more)


OTHER_USERS = ["ordinary"] if os.geteuid() == 0 else []
"""A runner that is root starts its sandbox in another way."""


@pytest.fixture(params=["own", *(pytest.param(each, marks=pytest.mark.long) for each in OTHER_USERS)])
def user(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture
def run(user: str) -> Run:
    def run(task: Task, limits: Limits = LIMITS) -> Outcome:
        if user == "own":
            return SANDBOX.run(task, limits)
        return pickle.loads(subprocess.check_output([*HELPER, user], input=pickle.dumps((task, limits))))

    return run


@pytest.mark.parametrize("user", ["own", *OTHER_USERS])
def test_a_run_gets_its_files_and_returns_its_output_and_results(run: Run) -> None:
    script = b"#!/bin/sh\ncat ../in/*; echo err >/dev/stderr; id -un >b.txt; echo 1 >a.txt; exit 3"
    files = {"/work/go": script, "/in/größe.txt": b"out\n"}
    outcome = run(Task(["./go"], "/work", {**files, "/work/unread": b"1"}, results=["/work/*.txt"]))
    results = {"/work/a.txt": b"1\n", "/work/b.txt": b"student\n"}
    assert outcome == Outcome(None, 3, b"out\nerr\n", results, frozenset(files))


HOLD_20_MB = "dd if=/dev/zero bs=20M count=1 | sleep 60"


@pytest.mark.parametrize(
    ("script", "limit"),
    [
        ("while ((SECONDS < 60)); do :; done", Limit.TIME),
        ("trap '' TERM INT; exec >&- 2>&-; sleep 60", Limit.TIME),
        ("kill -STOP $$ & (sleep 60; kill -CONT $$)", Limit.TIME),
        ("for i in {1..40}; do setsid sleep 60 & done; wait", Limit.PROCESSES),
        ("dd if=/dev/zero bs=64M count=1 | sleep 60", Limit.MEMORY),
        (f"for i in 1 2 3; do {HOLD_20_MB} & done; wait", Limit.MEMORY),
        ("for at in /tmp /dev/shm ~ /var/tmp; do head -c 1500K /dev/zero >$at/a; done", Limit.DISK),
        ("exec 5>a; rm a; head -c 8M /dev/zero >&5; sleep 60", Limit.DISK),
        ("seq 21000 | xargs touch", Limit.DISK),
        ("yes | head -c 20M", Limit.OUTPUT),
    ],
)
def test_a_limit_holds_for_the_whole_run_and_the_next_is_unharmed(
    run: Run, script: str, limit: Limit
) -> None:
    sleep = own_sleep(100)
    limits = replace(LIMITS, seconds=0.2) if limit is Limit.TIME else LIMITS
    outcome = run(shell(f"setsid {sleep} & {script}"), limits)
    assert outcome.exceeded is limit
    assert len(outcome.output) < 2 * OUTPUT_BYTES_KEPT + 10
    assert not processes_of(sleep)
    assert SANDBOX.run(shell("ls -A /tmp /dev/shm | grep -c '^a'"), LIMITS) == Outcome(None, 1, b"0\n", {})


def test_the_kernel_refuses_processes_beyond_the_limit_also_for_root(run: Run) -> None:
    outcome = run(shell("ulimit -u 1000; ulimit -Hu"))
    assert b"\n24\n" in outcome.output
    outcome = run(Task(["prlimit", "--nproc=2", "timeout", "60", "true"]))
    assert outcome.exit_status == 125  # timeout could not fork


def test_memory_that_processes_share_counts_once() -> None:
    program = (
        "import os, time\nheld = b'x' * 20_000_000\nfor _ in range(4):\n"
        "    if not os.fork(): time.sleep(0.3); os._exit(0)\nfor _ in range(4): os.wait()"
    )
    outcome = Sandbox(Environment.own()).run(Task(["python3", "-S", "-c", program]), LIMITS)
    assert outcome == Outcome(None, 0, b"", {})


def test_a_run_sees_no_file_variable_or_process_of_the_runner(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "token").write_text("zqxsecret")
    monkeypatch.setenv("HOMEROOM_TOKEN", "zqxsecret")
    script = f"cat {tmp_path}/token /proc/*/root{tmp_path}/token /etc/shadow /proc/*/environ"
    output = run(shell(f"{script}; env; echo /proc/[0-9]*")).output
    assert b"zqxsecret" not in output
    assert output.endswith(b"\n/proc/1 /proc/%s\n" % output.split(b"/")[-1].strip())
    assert output.count(b"No such file") == 3


@pytest.mark.parametrize("user", ["own", *OTHER_USERS])
def test_a_run_has_no_privileges_and_can_write_only_to_its_own_disk(run: Run) -> None:
    script = (
        "grep -E 'CapEff|NoNewPrivs' /proc/self/status; unshare -U true || echo refused; cat /proc/mounts"
    )
    output = run(shell(script)).output.decode()
    assert output.startswith("CapEff:\t0000000000000000\nNoNewPrivs:\t1\n")
    mounts = [line.split() for line in output.partition("refused\n")[2].splitlines()]
    writable = [mount[1] for mount in mounts if mount[3].startswith("rw") and "/.dev/" not in mount[1]]
    assert writable == ["/", "/proc"]


def test_a_run_cannot_connect_to_the_machine(run: Run) -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        outcome = run(shell(f"echo hello >/dev/tcp/127.0.0.1/{listener.getsockname()[1]}"))
        assert b"Connection refused" in outcome.output
        listener.setblocking(False)
        with pytest.raises(BlockingIOError):
            listener.accept()


def test_memory_outside_processes_and_files_is_refused_but_pools_and_terminals_work() -> None:
    program = """
import ctypes, multiprocessing, os, socket
libc = ctypes.CDLL(None)
print(libc.memfd_create(b"a", 0), libc.shmget(0, 4096, 0o600), libc.msgget(0, 0o600))
multiprocessing.Lock(), os.openpty(), socket.create_server(("localhost", 0))
"""
    outcome = Sandbox(Environment.own()).run(Task(["python3", "-S", "-c", program]), LIMITS)
    assert outcome == Outcome(None, 0, b"-1 -1 -1\n", {})


def test_results_are_only_regular_files_of_the_run(run: Run, tmp_path: Path) -> None:
    (tmp_path / "r").write_text("zqxsecret")
    script = f"mkdir a b c d d/r; ln -s {tmp_path}/r a/r; ln -s {tmp_path} e; mkfifo b/r; echo own >c/r"
    assert run(shell(script, results=["/tmp/*/r"])).results == {"/tmp/c/r": b"own\n"}


def test_a_huge_result_is_too_much_output() -> None:
    outcome = SANDBOX.run(shell("truncate -s 64M r", results=["/tmp/r"]), LIMITS)
    assert (outcome.exceeded, outcome.results) == (Limit.OUTPUT, {})


def test_a_run_that_kills_all_it_can_still_has_an_outcome() -> None:
    # The first condition holds only in a namespace of its own.
    assert SANDBOX.run(shell("(($$ < 10)) && kill -9 1 $$"), LIMITS).exit_status == 137


def test_a_run_ends_with_its_runner(user: str) -> None:
    sleep = own_sleep(120)
    with subprocess.Popen([*HELPER, user], stdin=subprocess.PIPE) as runner:
        pickle.dump((shell(f"exec {sleep}"), LIMITS), runner.stdin)
        runner.stdin.close()
        wait_until(lambda: processes_of(sleep))
        runner.kill()
    wait_until(lambda: not processes_of(sleep))


@pytest.mark.parametrize("how", ["cancelled", "killed"])
def test_an_interrupted_run_has_no_outcome(how: str) -> None:
    sleep, cancelled = own_sleep(90), Event()
    with ThreadPoolExecutor() as threads:
        outcome = threads.submit(SANDBOX.run, shell(f"exec {sleep}"), LIMITS, cancelled)
        wait_until(lambda: processes_of(sleep))
        if how == "cancelled":
            cancelled.set()
        else:
            status = Path(f"/proc/{processes_of(sleep)[0]}/stat").read_text()
            os.kill(int(status.split()[3]), 9)  # process 1 of the sandbox
        with pytest.raises(SandboxError, match=how):
            outcome.result()
    assert not processes_of(sleep)


def test_the_check_says_how_to_get_a_sandbox(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    Sandbox(Environment.own()).check()
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(SandboxError, match="apt install bubblewrap"):
        SANDBOX.check()
    (tmp_path / "bwrap").write_text("#!/bin/sh\necho No permissions; exit 1")
    (tmp_path / "bwrap").chmod(0o755)
    with pytest.raises(SandboxError, match=r"(?s)user namespaces"):
        SANDBOX.check()
    monkeypatch.setattr(sandbox_module.platform, "machine", lambda: "arm64")
    with pytest.raises(SandboxError, match="needs Linux"):
        SANDBOX.check()
