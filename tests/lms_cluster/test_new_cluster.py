"""`lmsctl prepare`: the files of a new cluster."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from cryptography import x509

from lms_cluster.config import ConfigError, load_config, read_secret
from tests.lms_cluster.operating import NODES, output_of, prepare

PROGRAMS = ("homeroom-node", "homeroom-runner", "homeroom-tutor", "homeroom-bot", "lmsctl")


def test_the_files_fit_the_machines(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    folder = tmp_path / "cluster"
    prepare(monkeypatch, folder, *NODES, "--time-zone", "Asia/Kolkata")
    config = load_config(folder / "cluster.toml")
    assert config.addresses == {"n1": "10.0.0.1:50051", "n2": "10.0.0.2:6000", "n3": "[fd00::3]:50051"}
    assert (config.title, config.tutors[0], config.time_zone.key) == (
        "Soils",
        "10.0.0.9:50060",
        "Asia/Kolkata",
    )
    assert read_secret(config.secret_file)
    assert {config.certificate(name) for name in ("n1", "n2", "n3", "tutor", "client")}
    assert "--tls /etc/homeroom/tls --config " in (folder / "homeroom-tutor.service").read_text()
    assert not (folder / "cluster-ca.key").exists()
    assert f"lmsctl deploy {folder} --init" in capsys.readouterr().out


def test_each_tutor_gets_a_service_and_is_named_in_the_certificate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = tmp_path / "cluster"
    prepare(monkeypatch, folder, *NODES, "--tutor", "10.0.0.8:7000")
    assert load_config(folder / "cluster.toml").tutors == ("10.0.0.9:50060", "10.0.0.8:7000")
    for name in ("homeroom-tutor2.service", "compose.yaml"):
        assert "serve --host 10.0.0.8 --port 7000 --tls" in (folder / name).read_text()
    certificate = x509.load_pem_x509_certificate((folder / "tls" / "tutor.crt").read_bytes())
    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    assert {str(name.value) for name in names} >= {"10.0.0.8", "10.0.0.9"}


@pytest.mark.parametrize("tutors", ["[]", '["a:1", "a:1"]', '["a:1", "b"]', '["a:1", 2]', '"a:1, b:2"'])
def test_a_wrong_list_of_tutors_is_rejected(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, tutors: str
) -> None:
    file = tmp_path / "cluster" / "cluster.toml"
    prepare(monkeypatch, file.parent, *NODES, "--no-tls")
    file.write_text(file.read_text().replace('"10.0.0.9:50060"', tutors))
    with pytest.raises(ConfigError, match=r": tutor.*: expected"):
        load_config(file)


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd")
@pytest.mark.parametrize("course", ["", "fifteen0letters"])
def test_systemd_accepts_the_services(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, course: str) -> None:
    folder, programs = tmp_path / "cluster", tmp_path / "bin"
    programs.mkdir()
    for name in PROGRAMS:
        (programs / name).touch(mode=0o755)
    prepare(monkeypatch, folder, *NODES, "--bin", str(programs), "--name", course)
    (node,) = folder.glob("*-node@.service")
    node.rename(node.with_stem(f"{node.stem}n1"))
    units = sorted(map(str, folder.glob("homeroom*")))
    assert len(units) == 7
    done = subprocess.run(["systemd-analyze", "verify", *units], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.skipif(not shutil.which("docker-compose"), reason="needs docker-compose")
def test_docker_compose_accepts_the_containers(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    folder = tmp_path / "cluster"
    prepare(monkeypatch, folder, *NODES)
    monkeypatch.delenv("NODE", raising=False)
    command = ["docker-compose", "--file", str(folder / "compose.yaml"), "config", "--format", "json"]
    without_a_node = json.loads(output_of(*command))["services"]
    assert without_a_node["tutor"]["command"][-2:] == ["--tls", "/etc/homeroom/tls"]
    assert {service["restart"] for service in without_a_node.values()} == {"unless-stopped"}
    assert {service["logging"]["options"]["max-size"] for service in without_a_node.values()} == {"20m"}
    (folder / ".env").write_text("NODE=n2\n")
    (folder / "web.env").write_text("HOMEROOM_WEB_URL=https://example.org/soils/\n")
    services = json.loads(output_of(*command))["services"]
    assert services["node"]["command"][-2:] == ["--node", "n2"]
    # Compose prints a dollar sign that it leaves to the shell as two.
    assert services["web"]["command"][-1].endswith("--state /var/lib/homeroom-bot $$WEB_OPTIONS")
    for bot in ("web", "telegram"):
        assert services[bot]["environment"] == {"HOMEROOM_WEB_URL": "https://example.org/soils/"}
    (folder / "proxy.env").write_text("https_proxy=http://proxy.example:3128\n")
    services = json.loads(output_of(*command))["services"]
    assert all("https_proxy" in service["environment"] for service in services.values())


def test_the_image_has_the_pinned_versions(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    prepare(monkeypatch, tmp_path / "cluster", *NODES)
    lines = (tmp_path / "cluster/Dockerfile").read_text().splitlines()
    assert ["--constraint /tmp/constraints.txt" in line for line in lines if "pip install" in line] == [True]


def test_nginx_serves_the_address_and_prefers_the_first_web_chat(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder, url = tmp_path / "cluster", "https://Example.org:8443/soils"
    prepare(monkeypatch, folder, *NODES, "--web", "10.0.0.1", "--web", "[fd00::3]:81", "--url", url)
    assert {line.strip() for line in (folder / "nginx.conf").read_text().splitlines()} >= {
        "server 10.0.0.1:8081 max_fails=2 fail_timeout=60s;",
        "server [fd00::3]:82 backup max_fails=0;",
        "listen [::]:8443 ssl;",
        "server_name example.org;",
        "location /soils/ {",
        "proxy_pass https://homeroom;",
        "proxy_ssl_verify on;",
        "ssl_verify_client on;",
    }
    assert (folder / "web-fd00::3.env").read_text() == "WEB_OPTIONS=--listen 127.0.0.1:81\n"


def test_a_single_web_chat_is_reached_on_loopback(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    prepare(monkeypatch, tmp_path / "cluster", *NODES, "--web", "10.0.0.1", "--url", "https://a.example")
    assert "{\n    server 127.0.0.1:8080;\n}" in (tmp_path / "cluster/nginx.conf").read_text()


@pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool")
def test_prometheus_alerts_when_a_problem_lasts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    folder = tmp_path / "cluster"
    prepare(monkeypatch, folder, *NODES, "--metrics", "9101")
    output_of("promtool", "check", "config", str(folder / "prometheus.yaml"))
    down = 'homeroom_problem{{job="homeroom",instance="{}",kind="node_down",subject="n3",severity="warning"}}'
    series = {
        # Another node leads from the second minute on, and none from the fourth.
        down.format("a"): "1 1 stale",
        down.format("b"): "_ _ 1 1 stale",
        'raft_role{job="homeroom",role="leader"}': "1 1 1 1 0 0",
    }
    alerts = 'count by (alertname, severity) (ALERTS{alertstate="firing"})'
    expected = {
        "1m": [],
        "2m": ['{alertname="HomeroomNodeDown",severity="warning"}'],
        "5m": ['{alertname="HomeroomNoMajority",severity="critical"}'],
    }
    test = {
        "interval": "1m",
        "input_series": [{"series": name, "values": values} for name, values in series.items()],
        "promql_expr_test": [
            {
                "expr": alerts,
                "eval_time": at,
                "exp_samples": [{"labels": each, "value": 1} for each in firing],
            }
            for at, firing in expected.items()
        ],
    }
    (folder / "test.yaml").write_text(json.dumps({"rule_files": ["prometheus-alerts.yaml"], "tests": [test]}))
    output_of("promtool", "test", "rules", str(folder / "test.yaml"))


def test_a_trial_on_this_machine_gets_no_services_that_would_fail(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    folder = tmp_path / "drill"
    nodes = ("--node", "n1=127.0.0.1:6001", "--node", "n2=127.0.0.1:6002")
    prepare(monkeypatch, folder, *nodes, "--data", ".", "--metrics", "9101")
    assert "without services, because they need an absolute path" in capsys.readouterr().out
    assert not list(folder.glob("homeroom-*"))
    second = load_config(folder / "cluster.toml").node("n2")
    assert (second.data, second.metrics) == (folder / "n2", "127.0.0.1:9102")


@pytest.mark.parametrize(
    ("words", "why"),
    [
        ((*NODES, "--web", "10.0.0.1"), "--web needs the address"),
        ((*NODES, "--web", "10.0.0.1", "--url", "https://a.example/;}"), "must be an address"),
        ((*NODES, "--web", "10.0.0.1:50051", "--url", "https://a.example"), "another port"),
        ((*NODES, "--web", "10.0.0.1", "--web", "10.0.0.1:81", "--url", "https://a.example"), "different"),
        ((*NODES, "--name", "soils-bot"), "lower-case letters and digits"),
        ((*NODES, "--port-offset", "20000"), "host:port"),
        (("--node", "10.0.0.1"), "expected ID=IP"),
        (("--node", "n1=10.0.0.1", "--node", "n1=10.0.0.2"), "given twice"),
        (("--node", "n1=10.0.0.1", "--node", "n2=10.0.0.1"), "have the same address"),
        (("--node", "n1=lms-1.example"), "expected an IP address"),
        (("--node", "client=10.0.0.1"), "cannot have the id client"),
        (("--node", "n1=10.0.0.1", "--bin", "/home/ada/.venv/bin"), "outside of /home"),
        (("--node", "n1=10.0.0.1", "--data", "/home/ada/data"), "cannot keep data in /home"),
        (("--node", "n1=10.0.0.1", "--data", "//srv/../var/tmp/"), "cannot keep data in /var/tmp"),
        (("--node", "n1=10.0.0.1", "--data", "data"), "need an absolute path"),
        (("--node", "n1=10.0.0.1", "--data", "/srv/my data"), "of letters, digits"),
        (("--node", "n1=10.0.0.1", "--data", "/var/lib/"), "a folder of their own"),
        (("--node", "n1=10.0.0.1", "--metrics", "99999"), "metrics"),
        (("--node", "n1=10.0.0.1", "--metrics", "50051"), "n1 listens on 10.0.0.1:50051; use another"),
        (("--node", "n1=10.0.0.1", "--time-zone", "Mars"), "not a known time zone"),
    ],
)
def test_a_mistake_leaves_nothing_behind(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, words: tuple[str, ...], why: str
) -> None:
    with pytest.raises(SystemExit, match=why):
        prepare(monkeypatch, tmp_path / "cluster", *words)
    assert not (tmp_path / "cluster").exists()


def test_an_existing_folder_is_not_changed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(SystemExit, match="exists already; nothing was changed"):
        prepare(monkeypatch, tmp_path, *NODES)
    assert not list(tmp_path.iterdir())
