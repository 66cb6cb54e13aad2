"""Settings for all tests: quiet libraries, one thread for each model, separate ports for each worker, fewer
garbage collections, the tiers, and the order of a parallel run."""

import gc
import os
from collections import Counter
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from xdist.remote import Producer

from documents import worker as documents_worker
from lms_cluster.dev_cluster import process
from tests import tiers
from tests.scheduling import Scheduling, position, worker_count

# gRPC would log an error for every node that a test kills.
os.environ.setdefault("GRPC_VERBOSITY", "ERROR")
# Tests run in parallel, so a model's second thread would spin while it waits for a CPU.
os.environ.setdefault("OMP_NUM_THREADS", "1")
os.environ.setdefault("OMP_WAIT_POLICY", "PASSIVE")

# Otherwise every tutor that a test starts would download GPT-2 and load it.
os.environ.setdefault("HOMEROOM_QUOTES_ONLY", "1")
# Only the tests that ask for LibreOffice depend on it.
os.environ["HOMEROOM_LIBREOFFICE"] = "off"

# Each HTTP client would parse a file with all public certificate authorities, which takes longer than most
# tests. Those in a folder are read only for a connection that needs them.
os.environ.pop("SSL_CERT_FILE", None)
os.environ.setdefault("SSL_CERT_DIR", "/etc/ssl/certs")

# Tests that read a file are often minutes apart, and each new worker would import its libraries again.
documents_worker.IDLE_SECONDS = 3600.0

# No test depends on the speed of the machine.
settings.register_profile("untimed", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("untimed")

if worker := os.environ.get("PYTEST_XDIST_WORKER"):
    count = int(os.environ["PYTEST_XDIST_WORKER_COUNT"])
    process.RANGE = process.RANGE[int(worker.removeprefix("gw")) :: count]

# With Python's default of 700 new objects, collections take a quarter of the time of importing the tests.
gc.set_threshold(50_000)
# The same for the processes that tests start.
startup = str(Path(__file__).with_name("startup"))
os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, (os.environ.get("PYTHONPATH"), startup)))


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """A quick run does not import the files of slow tests. None leaves the decision to pytest."""
    if tiers.is_quick_run(config) and tiers.has_only_slow_tests(collection_path, config.rootpath):
        return True
    return None


def pytest_collection_finish() -> None:
    """The modules and tests live until the end, so no collection needs to visit them."""
    gc.freeze()


@pytest.hookimpl(tryfirst=True)  # before `-m` selects
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    tiers.add_marks(items)
    tiers.sample_costly_files(config, items)
    selected = tiers.selected(config, items)
    config.hook.pytest_deselected(items=list(set(items) - set(selected)))
    items[:] = selected
    if worker:
        items.sort(key=lambda item: position(item.nodeid))


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    skipped = terminalreporter.stats.get("skipped", ())
    for reason, count in Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped).items():
        terminalreporter.write_line(f"{count} skipped: {reason}", yellow=True)
    if tiers.is_quick_run(terminalreporter.config):
        passed = terminalreporter.stats.get("passed", ())
        seconds = {report.nodeid: report.duration for report in passed if "quick" not in report.keywords}
        for test in tiers.too_slow(seconds):
            terminalreporter.write_line(f"{seconds[test]:.0f} s, consider @pytest.mark.slow: {test}")
        terminalreporter.write_line("This was the quick tier. `./cluster.sh test -m slow` runs the slow one.")
    elif "long" not in terminalreporter.config.getoption("markexpr"):
        terminalreporter.write_line("Long tests were left out. `-m long` runs them.")


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int:
    return worker_count(config, is_quick=tiers.is_quick_run(config))


def pytest_xdist_make_scheduler(config: pytest.Config, log: Producer) -> Scheduling | None:
    return Scheduling(config, log) if config.getvalue("dist") == "loadfile" else None


@pytest.fixture
def time_to_correct(monkeypatch: pytest.MonkeyPatch) -> None:
    """A busy machine may not correct a question in time; tests of the correction itself give it a minute."""
    from bot.arguments import spelling  # noqa: PLC0415 -- few tests need them
    from lms_cluster.api import lms_service  # noqa: PLC0415

    monkeypatch.setattr(spelling, "SECONDS_MAX", 60.0)
    monkeypatch.setattr(lms_service, "SPELLING_SECONDS", 60.0)
