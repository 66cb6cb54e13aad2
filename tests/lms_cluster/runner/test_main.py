"""The runner refuses to start where it would not be safe."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from lms_cluster.runner import __main__ as runner


@pytest.fixture(autouse=True)
def unchanged_logging(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner.structlog, "configure", lambda **_: None)


def refusal(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], *arguments: str) -> str:
    monkeypatch.setattr(sys, "argv", ["homeroom-runner", "--check", *arguments])
    with pytest.raises(SystemExit, match="2"):
        runner.main()
    return capsys.readouterr().err


@pytest.mark.parametrize("option", ["--token-file", "--tls"])
def test_credentials_inside_an_environment_are_refused(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path, option: str
) -> None:
    said = refusal(monkeypatch, capsys, "--environment", f"c={tmp_path}", option, f"{tmp_path}/secret")
    assert f"Programs in the environment c could read {tmp_path}/secret" in said


def test_without_linux_no_code_is_run(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys, "platform", "darwin")
    assert refusal(monkeypatch, capsys).startswith("No code is run. The sandbox, bubblewrap, needs Linux")
