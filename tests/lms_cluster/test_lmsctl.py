"""The command line, against a running cluster."""

import asyncio
import getpass
import io
from pathlib import Path

import pytest

from lms_cluster.dev_cluster import cluster as local
from lms_cluster.dev_cluster.commands import show
from lms_cluster.lmsctl import main
from lms_cluster.lmsctl.classroom import PASSWORD_VARIABLE
from tests.lms_cluster.cluster import NODES, RunningCluster
from tests.lms_cluster.operating import run
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


@pytest.fixture
def config(cluster: RunningCluster, tmp_path: Path) -> Path:
    lines = ['title = "T"', 'time_zone = "UTC"', f'tutor = "{cluster.config.tutors[0]}"']
    lines.append(f'secret_file = "{cluster.config.secret_file}"')
    for node in cluster.config.nodes:
        lines += ["[[nodes]]", f'id = "{node.id}"', f'address = "{node.address}"', f'data = "{node.data}"']
    path = tmp_path / "cluster.toml"
    path.write_text("\n".join(lines))
    return path


async def test_the_first_administrator_is_made_once(
    cluster: RunningCluster,
    config: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setenv(PASSWORD_VARIABLE, "short")
    with pytest.raises(SystemExit, match="password: must be 8"):
        await run(monkeypatch, config, "bootstrap", "root")
    monkeypatch.setenv(PASSWORD_VARIABLE, "password of root")
    await run(monkeypatch, config, "bootstrap", "root", "--name", "The Administrator")
    assert "root is the administrator" in capsys.readouterr().out
    assert (await cluster.login("root", "n2")).token
    with pytest.raises(SystemExit, match="already has users"):
        await run(monkeypatch, config, "bootstrap", "second")


@pytest.mark.filterwarnings("error::getpass.GetPassWarning")
async def test_a_password_that_nobody_types_is_asked_for_in_a_sentence(
    config: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv(PASSWORD_VARIABLE, raising=False)
    monkeypatch.setattr("getpass.getpass", getpass.fallback_getpass)  # as without a terminal
    monkeypatch.setattr("sys.stdin", io.StringIO())
    with pytest.raises(SystemExit, match=f"a password is required; you can also set {PASSWORD_VARIABLE}"):
        await run(monkeypatch, config, "bootstrap", "root")


async def test_a_runners_token_goes_into_a_private_file_and_can_be_revoked(
    config: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    file = config.with_name("lab.token")
    await run(monkeypatch, config, "runners", "add", "lab", "--out", str(file))
    await run(monkeypatch, config, "runners", "list")
    printed = capsys.readouterr().out
    assert printed.endswith("lab: has not connected yet\n") and file.read_text().strip() not in printed
    assert file.stat().st_mode & 0o777 == 0o600
    with pytest.raises(SystemExit, match="must be a new file"):
        await run(monkeypatch, config, "runners", "add", "other", "--out", str(file))
    await run(monkeypatch, config, "runners", "remove", "lab")
    with pytest.raises(SystemExit, match="There is no runner lab"):
        await run(monkeypatch, config, "runners", "remove", "lab")


async def test_status_shows_every_node_and_who_leads(
    cluster: RunningCluster,
    config: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    await eventually(cluster.leader)
    await run(monkeypatch, config, "cluster", "status")
    lines = capsys.readouterr().out.splitlines()
    nodes = [line for line in lines if line.startswith(NODES)]
    assert len(nodes) == 3
    assert sum("leader" in line for line in nodes) == 1
    assert "tutor: unreachable" in lines[-2]
    assert lines[-1] == "! tutor: does not answer"
    assert (await cluster.leader()) in NODES


@pytest.mark.parametrize(
    ("words", "error"),
    [
        ("cluster remove N2", "N2 is no member; the members are n1 n2 n3"),
        ("cluster add n4 --address 127.0.0.1:99999", "expected --address"),
        ("cluster add n4 --address {n2}", "an id and an address that no member has"),
        ("cluster add n1 --address {n2}", "an id and an address that no member has"),
        ("receipt verify S1-99999999999999999999-1-3fa94c07d2e1b0aa", "copy the whole receipt"),
        ("backup cluster.toml/one.db", "the folder cluster.toml cannot be created"),
    ],
)
async def test_a_mistyped_argument_is_no_success(
    cluster: RunningCluster, config: Path, monkeypatch: pytest.MonkeyPatch, words: str, error: str
) -> None:
    await eventually(cluster.leader)
    monkeypatch.chdir(config.parent)
    with pytest.raises(SystemExit, match=error):
        await run(monkeypatch, config, *words.format_map(cluster.config.addresses).split())


@pytest.mark.parametrize("target", ["daily/new/", "weekly/one.db"])
async def test_a_backup_creates_its_folder(
    config: Path, monkeypatch: pytest.MonkeyPatch, target: str
) -> None:
    await run(monkeypatch, config, "backup", f"{config.parent}/{target}")
    (backup,) = (config.parent / target.rpartition("/")[0]).glob("*.db")
    assert backup.parent.stat().st_mode & 0o777 == 0o700


async def test_a_backup_does_not_replace_a_link_to_a_missing_disk(
    config: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    link = config.parent / "backups"
    link.symlink_to(config.parent / "unmounted")
    with pytest.raises(SystemExit, match="backups already exists"):
        await run(monkeypatch, config, "backup", str(link))
    assert link.is_symlink()


async def test_the_new_backup_is_kept_although_others_are_dated_later(
    config: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for year in (2998, 2999):
        (config.parent / f"classroom-{year}0101-000000.db").touch()
    await run(monkeypatch, config, "backup", str(config.parent), "--keep", "2")
    new, other = sorted(config.parent.glob("classroom-*"))
    assert new.read_bytes().startswith(b"SQLite")
    assert other.name == "classroom-29990101-000000.db"


async def test_the_launcher_shows_no_alarm_for_nodes_that_have_just_started(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(local, "CONTACT_SECONDS", 60.0)
    starting = RunningCluster(tmp_path)
    launcher = local.LocalCluster(tmp_path, starting.config)
    try:
        for node_id in NODES:
            await starting.start_node(node_id)
        await asyncio.to_thread(launcher.wait_in_contact)
        await asyncio.to_thread(show, launcher)
    finally:
        await starting.stop()
    shown = capsys.readouterr().out
    assert "no node leads" not in shown
    assert "does not answer the leader" not in shown


async def test_a_missing_configuration_names_the_next_step(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("sys.argv", ["lmsctl", "backup", "copy.db"])
    with pytest.raises(SystemExit, match=r"No such file.*lmsctl --config FILE COMMAND"):
        main()
    (tmp_path / ".homeroom/course").mkdir(parents=True)
    (tmp_path / ".homeroom/course/cluster.toml").touch()
    (tmp_path / ".homeroom/current").write_text("course")
    with pytest.raises(SystemExit, match=r"lmsctl --config \.homeroom/course/cluster\.toml COMMAND"):
        main()
    (tmp_path / "cluster.toml").write_text("[")
    with pytest.raises(SystemExit) as ended:
        main()
    assert "--config" not in str(ended.value)
