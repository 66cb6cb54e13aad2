"""The log of our programs."""

import io
import logging
import sys

import pytest

from protos.shared.logs import Logger, log_to_stderr


def test_a_line_that_cannot_be_written_reveals_no_exception(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    root, broken = logging.getLogger(), io.StringIO()
    for owner, name, value in (
        (root, "handlers", []),
        (root, "level", 0),
        (logging, "raiseExceptions", True),
    ):
        monkeypatch.setattr(owner, name, value)
    with monkeypatch.context() as patch:
        patch.setattr(sys, "stderr", broken)
        log_to_stderr()
    broken.close()
    try:
        int("a student's question")
    except ValueError:
        Logger(__name__).error("answer failed")
    assert capsys.readouterr().err == ""
