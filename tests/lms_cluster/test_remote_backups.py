"""Encrypted backups on another machine and in a bucket, with the real restic, sshd and SeaweedFS."""

import asyncio
import io
import json
import os
import shutil
import subprocess
import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from lms_cluster.config import ConfigError, load_config, set_backup, write_config
from lms_cluster.lmsctl import commands, remote_backups
from lms_cluster.lmsctl.deploy import upgrade
from lms_cluster.lmsctl.deploy.installation import Installation
from lms_cluster.lmsctl.deploy.machines import plan
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.lmsctl.one_server import backup_setup, command, requirements
from lms_cluster.lmsctl.restic import Restic
from lms_cluster.node.data_dir import restore_node
from lms_cluster.operator_client import operator_client
from protos import lms_pb2 as lms
from protos.shared.backup_repository import parse_repository
from tests.lms_cluster.backup_site import SCAN, SLIDES, Site, new_site, running_course
from tests.lms_cluster.cluster import RunningCluster
from tests.s3_server import S3Server
from tests.ssh_server import SshServer, require_program
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow
PASSPHRASE = "heron otter willow lantern"
DAILY = ("--incremental", "--keep", "14")


@pytest.fixture(autouse=True)
def restic() -> None:
    require_program("restic")


@pytest.fixture
def ssh() -> Iterator[SshServer]:
    with closing(SshServer()) as server:
        yield server


@pytest.fixture
async def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Site]:
    async with running_course(tmp_path) as (cluster, people):
        yield new_site(cluster, people, tmp_path, monkeypatch)


def set_up(folder: Path, address: str, *answers: str, has_course: bool = True) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "stdin", io.StringIO("\n".join(answers)))
        backup_setup.set_up(folder, parse_repository(address), has_course=has_course)


def authorize(ssh: SshServer, folder: Path) -> None:
    """The first attempt prints the line for authorized_keys."""
    with pytest.raises(CommandFailed, match="Add this line") as refused:
        set_up(folder, ssh.repository)
    ssh.authorize(str(refused.value).splitlines()[-1])


def last_backup_ms(site: Site) -> int:
    return max(each.backups.remote_ms for each in operator_client(site.cluster.config).statuses().values())


def contents_of_repository(restic: Restic) -> int:
    """The bytes of all data in the repository, also of those that no snapshot needs."""
    indexes = [json.loads(restic.run("cat", "index", each)) for each in restic.run("list", "index").split()]
    return sum(blob["length"] for index in indexes for pack in index["packs"] for blob in pack["blobs"])


async def test_a_course_returns_from_the_bucket_with_only_its_address_and_secrets(site: Site, capsys) -> None:
    (site.folder / "s3").mkdir()
    with closing(S3Server(site.folder / "s3")) as server:
        bucket = await asyncio.to_thread(server.new_bucket)
        address, secret = f"s3:{bucket.endpoint}/{bucket.name}/herons", bucket.read_secret()
        await asyncio.to_thread(set_up, site.folder, address, bucket.access_key, secret, PASSPHRASE)
        await site.back_up("--incremental")
        assert not await asyncio.to_thread(last_backup_ms, site)  # it has stayed on this machine
        await site.back_up(*DAILY)
        assert await asyncio.to_thread(last_backup_ms, site)
        said = "".join(capsys.readouterr()) + (site.folder / "cluster.toml").read_text()
        assert PASSPHRASE not in said and secret not in said
        await site.cluster.stop()

        # The steps of docs/operators/backups.md
        empty = site.folder / "empty"
        keys = {"AWS_ACCESS_KEY_ID": bucket.access_key, "AWS_SECRET_ACCESS_KEY": secret}
        words = ["restic", "--no-cache", "-r", address, "restore", "latest", "--target", empty]
        options = {"input": PASSPHRASE, "text": True, "env": {"PATH": os.environ["PATH"], **keys}}
        await asyncio.to_thread(subprocess.run, words, check=True, **options)
    (backup,) = empty.glob("classroom-*")
    assert "[backup]" in next(empty.rglob("cluster.toml")).read_text()
    assert await site.files_in(backup) == {SCAN, SLIDES}
    (empty / "new").mkdir()
    restored = RunningCluster(empty / "new")
    for node in restored.config.nodes:
        shutil.rmtree(node.data)
        await asyncio.to_thread(restore_node, restored.config, node.id, backup)
    try:
        await restored.start()
        ada = await restored.login("ada")
        (material,) = (await ada.get(kind=lms.KIND_MATERIAL)).items
        assert (await ada.download(material.id))[1] == SLIDES
    finally:
        await restored.stop()


async def test_another_machine_gets_only_ciphertext_and_loses_an_erased_person(site: Site, ssh) -> None:
    await asyncio.to_thread(authorize, ssh, site.folder)
    await asyncio.to_thread(set_up, site.folder, ssh.repository, PASSPHRASE)
    await site.back_up(*DAILY)
    stored = b"".join(each.read_bytes() for each in ssh.folder.rglob("*") if each.is_file())
    assert len(stored) > len(SCAN + SLIDES)
    assert not any(each in stored for each in (SCAN[:100], b"SQLite format", PASSPHRASE.encode()))

    await site.erase_ada()
    client = operator_client(site.cluster.config)
    await eventually_in_thread(lambda: all(each.last_erasure_ms for each in client.statuses().values()))
    newest = await site.back_up(*DAILY)
    restic = Restic(load_config(site.folder / "cluster.toml").backup)
    assert len(await asyncio.to_thread(restic.open)) == 1 and site.backups == [newest]
    assert await asyncio.to_thread(contents_of_repository, restic) < len(SCAN + SLIDES)
    await asyncio.to_thread(restic.run, "restore", "latest", f"--target={site.folder}/empty")
    assert await site.files_in(site.folder / "empty" / newest.name) == {SLIDES}

    ssh.stop()
    before = await asyncio.to_thread(last_backup_ms, site)
    with pytest.raises(SystemExit, match="neither opened nor created"):
        await site.back_up(*DAILY)
    assert await asyncio.to_thread(last_backup_ms, site) == before and len(site.backups) == 2


def test_a_new_course_cannot_replace_the_backups_of_a_lost_one(
    tmp_path: Path, ssh: SshServer, monkeypatch
) -> None:
    write_config(file := tmp_path / "cluster.toml", "T", ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
    authorize(ssh, tmp_path)
    set_up(tmp_path, ssh.repository, PASSPHRASE, has_course=False)
    config, status = load_config(file).backup, lms.GetClusterStatusResponse
    (backup := tmp_path / "classroom.db").write_text("a course")
    remote_backups.send(config, backup, file, status(cluster_numbers=["1", "2"]), keep=1)
    with pytest.raises(CommandFailed, match="another course"):
        set_up(tmp_path, ssh.repository, PASSPHRASE, has_course=False)
    with pytest.raises(CommandFailed, match="another course"):
        remote_backups.send(config, backup, file, status(cluster_numbers=["3"]), keep=1)
    with pytest.raises(CommandFailed, match="wrong password"):
        set_up(tmp_path, ssh.repository, PASSPHRASE.upper())
    remote_backups.send(config, backup, file, status(cluster_numbers=["3"], restored=True), keep=1)
    earlier, newest = Restic(config).open()  # a small `keep` deletes no daily backup
    assert "cluster:1" in earlier.tags and "cluster:3" in newest.tags
    monkeypatch.setattr(remote_backups, "KEPT_MIN", 1)
    remote_backups.send(config, backup, file, status(cluster_numbers=["3"]), keep=1)
    assert len(Restic(config).open()) == 1
    (unknown := tmp_path / "unknown_hosts").touch()
    with pytest.raises(CommandFailed, match="Host key verification failed"):
        Restic(replace(config, access=replace(config.access, known_hosts_file=unknown))).open()


def test_install_needs_a_place_for_backups_or_a_refusal(tmp_path: Path, ssh, monkeypatch, capsys) -> None:
    """The steps that would change this machine are only noted."""
    folder, data, steps = tmp_path / "deploy", tmp_path / "data", []
    for module in (command, requirements, upgrade):
        monkeypatch.setattr(module, "OWN_SERVER_FOLDER", folder)
    monkeypatch.setattr(Installation, "default_data", "/var/lib/homeroom-of-a-test")
    monkeypatch.setattr(requirements, "has_course", data.exists)
    monkeypatch.setattr(requirements, "require", lambda _name: None)
    monkeypatch.setattr(requirements, "addresses_of", lambda name: ["127.0.0.1"] * (name == "localhost"))
    monkeypatch.setattr(
        command, "connect", lambda _: SimpleNamespace(run=lambda *each: steps.append(each[0]))
    )
    monkeypatch.setattr(command, "deploy", lambda *_, **__: data.touch() or "HOMEROOM OK")
    monkeypatch.setattr(command, "operator_client", lambda _: SimpleNamespace(statuses=dict))
    monkeypatch.setattr(command, "has_users", lambda _views: True)

    def install(*options: str, typed: str = "") -> str:
        monkeypatch.setattr(sys, "argv", ["lmsctl", "install", "class.example.org", *options])
        monkeypatch.setattr(sys, "stdin", io.StringIO(typed))
        commands.run()
        return capsys.readouterr().out

    with pytest.raises(SystemExit, match=r"(?s)--backup-to sftp:.*--no-backup"):
        install()
    with pytest.raises(SystemExit, match="localhost is this server"):
        install("--backup-to=sftp:me@localhost:backups")
    assert not folder.exists()
    assert "the course is lost with it" in install("--no-backup")
    file = folder / "cluster.toml"
    assert not load_config(file).expects_backups and not upgrade.missing_backup_step(folder)

    file.write_text(file.read_text().replace("backup = false\n", ""))  # as 0.9.0 has written it
    assert "install class.example.org --backup-to" in upgrade.missing_backup_step(folder)
    with pytest.raises(SystemExit, match="--backup-to"):
        install()
    with pytest.raises(SystemExit, match="Add this line") as refused:
        install(f"--backup-to={ssh.repository}")
    ssh.authorize(str(refused.value).splitlines()[-1])
    with pytest.raises(SystemExit, match="at least 16 characters"):
        install(f"--backup-to={ssh.repository}", typed="short")
    assert PASSPHRASE not in install(f"--backup-to={ssh.repository}", typed=PASSPHRASE)
    assert f"goes to {ssh.repository} every day" in install() and "install_restic" in steps
    (machine,) = plan(folder)
    names = ("backup.passphrase", "backup-ssh.key", "backup.known_hosts")
    given = {(file.owner, file.mode) for file in (machine.files[f"/etc/homeroom/{name}"] for name in names)}
    assert machine.sends_backups and given == {("homeroom", "600")}


def test_the_setting_changes_without_touching_other_tables(tmp_path: Path) -> None:
    write_config(file := tmp_path / "cluster.toml", "T", ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
    table = {"repository": "s3:https://s3.example.edu/course", "passphrase_file": "p"}
    table |= {"access_key": "a", "secret_file": "s"}
    set_backup(file, None)
    set_backup(file, table)
    file.write_text(f'{file.read_text()}\n[[nodes]]\nid = "n2"\naddress = "127.0.0.1:3"\ndata = "n2"')
    for wrong in ("/mnt/backups", "sftp:-oProxyCommand=x@host:a", "s3:https://key:secret@host/bucket"):
        with pytest.raises(ConfigError, match=r"repository: expected sftp:USER@HOST:FOLDER or \S+$"):
            set_backup(file, table | {"repository": wrong})
    assert load_config(file).backup.repository.is_bucket
    set_backup(file, None)
    config = load_config(file)
    assert (config.backup, config.expects_backups, len(config.nodes)) == (None, False, 2)
