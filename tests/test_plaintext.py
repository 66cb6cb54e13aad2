"""No program uses an unencrypted connection beyond loopback, unless the operator has turned encryption off.
The addresses are only read; nothing connects to them."""

import sys
from pathlib import Path

import pytest

from bot import config as bot_config
from lms_cluster.config import ConfigError, load_config
from lms_cluster.lmsctl import commands
from lms_cluster.lmsctl.new_cluster import write_folder
from lms_cluster.runner import __main__ as runner
from tutor import __main__ as tutor

CLUSTER = """\
title = "Herons"
time_zone = "UTC"
secret_file = "cluster.secret"
tutor = "{tutor}:50060"
{tls}
[[nodes]]
id = "n1"
data = "n1"
address = "{address}:50051"
listen = "{listen}:50051"
"""
BEYOND = ["192.0.2.1", "0.0.0.0", "[::]", "class.example.org", "127.example.org"]


def written(folder: Path, tls: str = "", **hosts: str) -> Path:
    values = dict.fromkeys(("tutor", "address", "listen"), "127.0.0.1") | hosts
    (folder / "cluster.toml").write_text(CLUSTER.format(tls=tls, **values))
    return folder / "cluster.toml"


@pytest.mark.parametrize("host", BEYOND)
@pytest.mark.parametrize("key", ["address", "listen", "tutor"])
def test_nodes_and_lmsctl_need_the_setting_beyond_loopback(tmp_path: Path, key: str, host: str) -> None:
    with pytest.raises(ConfigError, match=r"not a loopback address.*lmsctl certificates.*tls = false"):
        load_config(written(tmp_path, **{key: host}))
    assert load_config(written(tmp_path, "tls = false", **{key: host})).tls is None
    assert load_config(written(tmp_path, 'tls = "tls"', **{key: host})).tls


@pytest.mark.parametrize("host", ["127.0.1.1", "[::1]", "localhost"])
def test_loopback_needs_no_setting(tmp_path: Path, host: str) -> None:
    file = written(tmp_path, address=host, listen=host, tutor=host)
    assert load_config(file).tls is None and bot_config.from_file(file).certificate is None


@pytest.mark.parametrize("tls", ["", 'tls = ""', "tls = 0"])
def test_the_bot_needs_the_setting_too(tmp_path: Path, tls: str) -> None:
    with pytest.raises(bot_config.ConfigError, match="tls = false"):
        bot_config.from_file(written(tmp_path, tls, address="192.0.2.1"))
    assert bot_config.from_file(written(tmp_path, "tls = false", address="192.0.2.1")).nodes
    with pytest.raises(bot_config.ConfigError, match=r"192\.0\.2\.1:2 is not .* Use --config"):
        bot_config.from_addresses("127.0.0.1:1,192.0.2.1:2")


@pytest.mark.parametrize(("tls", "starts"), [(None, False), ("", False), ("tls = false", True)])
def test_the_tutor_reads_the_setting(tmp_path, monkeypatch, capsys, tls: str | None, starts: bool) -> None:
    monkeypatch.setattr(tutor, "_serve", lambda _options: None)
    words = ["serve", "--port=0", "--host=0.0.0.0"]
    words += [] if tls is None else [f"--config={written(tmp_path, tls)}"]
    if starts:
        assert tutor.main(words) == 0
        return
    with pytest.raises(SystemExit):
        tutor.main(words)
    assert "Add --tls DIR, or --config" in capsys.readouterr().err


def test_a_runner_sends_its_token_only_encrypted(tmp_path, monkeypatch, capsys) -> None:
    words = ["homeroom-runner", "--nodes=192.0.2.1:1", f"--token-file={tmp_path}/none"]
    monkeypatch.setattr(sys, "argv", words)
    with pytest.raises(SystemExit):
        runner.main()
    assert "Add --tls DIR, or --no-tls" in capsys.readouterr().err


def test_no_node_beyond_loopback_joins_an_unencrypted_cluster(tmp_path, monkeypatch) -> None:
    words = f"lmsctl --config {written(tmp_path)} cluster add n2 --address 192.0.2.1:1"
    monkeypatch.setattr(sys, "argv", words.split())
    with pytest.raises(SystemExit, match="the cluster has no encryption"):
        commands.run()


def test_prepare_turns_encryption_off_for_all_programs_and_install_for_none(tmp_path: Path) -> None:
    vpn, server = tmp_path / "vpn", tmp_path / "server"
    write_folder(vpn, ["--title=T", "--no-tls", "--node=n1=192.0.2.1", "--tutor=192.0.2.1"])
    assert "tls = false" in (vpn / "cluster.toml").read_text()
    assert " --no-tls" in (vpn / "homeroom-runner.service").read_text()
    assert " --config " in (vpn / "homeroom-tutor.service").read_text()
    write_folder(server, ["--title=T", "--no-tls", "--node=n1=127.0.0.1", "--tutor=127.0.0.1", "--local"])
    assert "tls" not in (server / "cluster.toml").read_text()
