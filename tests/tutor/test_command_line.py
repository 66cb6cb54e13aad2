"""The tutor's process and command line."""

import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

import grpc
import pytest

from protos.tutor_pb2_grpc import TutorServiceStub
from tests.tutor.conftest import request
from training.__main__ import main as train
from tutor.__main__ import WEIGHTS, main

SECRET = "What is a Lamport clock?"


@pytest.fixture
def tutor(tmp_path: Path) -> Iterator[subprocess.Popen[str]]:
    process = subprocess.Popen(
        [sys.executable, "-m", "tutor", "serve", "--port", "0", "--model", str(WEIGHTS / "reader")],
        stdout=subprocess.PIPE,
        stderr=(tmp_path / "log").open("w"),
        text=True,
    )
    yield process
    process.kill()
    process.wait(timeout=30)
    assert process.stdout is not None
    process.stdout.close()


def test_reports_ready_answers_and_ends_on_sigterm(tutor: subprocess.Popen[str], tmp_path: Path) -> None:
    assert tutor.stdout is not None
    line = tutor.stdout.readline()
    ready = re.fullmatch(r"tutor ready on (127\.0\.0\.1:\d+) \(model tutor-reader, quoted\)\n", line)
    assert ready is not None, line
    with grpc.insecure_channel(ready[1]) as channel:
        answer = TutorServiceStub(channel).GetLLMAnswer(request(SECRET), timeout=30)
    assert answer.sources
    tutor.send_signal(signal.SIGTERM)
    assert tutor.wait(timeout=30) == 0
    assert tutor.stdout.read() == ""
    log = (tmp_path / "log").read_text()
    assert '"outcome": "quoted"' in log
    assert "Lamport" not in log


def test_an_invalid_model_is_one_line_of_output(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["serve", "--port", "0", "--model", str(tmp_path)]) == 1
    assert "cannot load a model" in capsys.readouterr().err


def test_gpt2_is_still_downloaded_with_another_reranker(
    cross_encoder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("HF_HUB_OFFLINE", raising=False)
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = str(taken.getsockname()[1])
        assert main(["serve", "--port", port, "--model", str(cross_encoder)]) == 1
    assert "HF_HUB_OFFLINE" not in os.environ


def test_training_names_missing_data(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert train(["train", "--data", str(tmp_path / "none"), "--out", str(tmp_path / "out")]) == 1
    assert "no training data" in capsys.readouterr().err


@pytest.mark.parametrize("command", ["train", "tune", "tune-embedder"])
def test_names_a_missing_package(command: str, tmp_path: Path) -> None:
    program = (
        "import sys\n"
        "sys.modules['torch'] = None\n"
        "from training.__main__ import main\n"
        "sys.exit(main(sys.argv[1:]))"
    )
    arguments = [sys.executable, "-c", program, command, "--out", str(tmp_path)]
    refused = subprocess.run(arguments, capture_output=True, text=True, check=False)
    assert refused.returncode == 1
    project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text("utf-8"))["project"]
    advice = shlex.split(refused.stderr.removeprefix(f"tutor: {command} needs torch: "))
    assert advice == [sys.executable, "-m", "pip", "install", *project["optional-dependencies"]["torch"]]


@pytest.mark.parametrize("port", ["70000", "-1", "grpc"])
def test_a_port_out_of_range_is_a_usage_error(port: str) -> None:
    with pytest.raises(SystemExit) as wrong:
        main(["serve", f"--port={port}"])
    assert wrong.value.code == 2


@pytest.mark.parametrize("address", ["9100", ":9100", "127.0.0.1:70000", "127.0.0.1:metrics"])
def test_an_invalid_metrics_address_is_a_usage_error(address: str) -> None:
    with pytest.raises(SystemExit) as wrong:
        main(["serve", "--port=0", f"--metrics={address}"])
    assert wrong.value.code == 2
