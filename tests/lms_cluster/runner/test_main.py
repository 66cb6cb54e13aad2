"""The runner refuses to start where it would not be safe."""

import sys
from pathlib import Path

import pytest

from lms_cluster.runner import __main__ as runner
from lms_cluster.runner import user_namespaces
from lms_cluster.runner.sandbox import unsupported_system


@pytest.fixture(autouse=True)
def unchanged_logging(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner, "log_to_stderr", lambda: None)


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


@pytest.mark.skipif(bool(unsupported_system()), reason="needs Linux")
@pytest.mark.parametrize(
    ("setting", "value", "advice"),
    [
        ("kernel/apparmor_restrict_unprivileged_userns", 1, "bwrap.apparmor"),
        ("kernel/apparmor_restrict_unprivileged_userns", 0, "Containers restrict them"),
        ("kernel/unprivileged_userns_clone", 0, "kernel.unprivileged_userns_clone=1"),
        ("user/max_user_namespaces", 0, "user.max_user_namespaces=10000"),
    ],
)
def test_a_refused_user_namespace_is_explained_by_its_cause(
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    tmp_path: Path,
    setting: str,
    value: int,
    advice: str,
) -> None:
    (tmp_path / setting).parent.mkdir()
    (tmp_path / setting).write_text(f"{value}\n")
    (tmp_path / "bwrap").write_text(
        "#!/bin/sh\necho 'bwrap: setting up uid map: Permission denied'\nexit 1\n"
    )
    (tmp_path / "bwrap").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setattr(user_namespaces, "SYSCTL", tmp_path)
    said = refusal(monkeypatch, capsys)
    assert "uid map: Permission denied" in said
    assert advice in said
    assert user_namespaces.PROFILE.is_file()
