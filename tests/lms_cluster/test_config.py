"""cluster.toml: what it says, and how its mistakes are told."""

import traceback
from pathlib import Path

import pytest

import bot.config
from bot.config import from_file
from bot.core.declarations.sign_in_ways import SignInWays
from lms_cluster.config import (
    ClusterConfig,
    ConfigError,
    NodeConfig,
    Plaintext,
    load_config,
    set_text,
    write_config,
)
from tests.lms_cluster.operating import GOOD, SIGN_IN, written


def test_a_cluster_is_its_title_zone_tutor_and_nodes(tmp_path: Path) -> None:
    config = load_config(written(tmp_path, GOOD))
    assert (config.title, config.time_zone.key, config.tutors[0]) == (
        "Distributed Systems",
        "Asia/Kolkata",
        "127.0.0.1:50060",
    )
    assert config.node("n1") == NodeConfig("n1", "127.0.0.1:50051", tmp_path / "n1")
    assert config.node("n2").data == Path("/var/lib/homeroom/n2")


def test_nodes_and_bots_read_the_same_address_of_the_web_chat(tmp_path: Path) -> None:
    file = written(tmp_path, 'web_url = "https://Class.example.org:443/soils"' + GOOD)
    assert load_config(file).web_url == from_file(file).web_url == "https://class.example.org/soils/"


def test_nodes_and_bots_read_the_provider(tmp_path: Path) -> None:
    file = written(tmp_path, SIGN_IN)
    sign_in = load_config(file).sign_in
    assert (sign_in.redirect_uri, sign_in.claim) == ("https://class.example.org/", "email")
    assert (sign_in.scopes, sign_in.passwords) == (("openid", "profile", "email"), False)
    assert from_file(file).ways == SignInWays("Example University", passwords=False, telegram_bot="class_bot")


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ('web_url = "https://class.example.org"', "", "sign_in: needs web_url"),
        ("https://login", "http://login", "issuer: expected an address that begins with https"),
        ('"email"', '"role"', "match: expected 'username', 'email' or 'student_number'"),
        ('"email"', '"student_number"', "sign_in.claim: is missing"),
        ("passwords = false", 'pattern = "@example.edu"', "pattern: expected a text with one {}"),
        ("false", '"no"', "passwords: expected true or false"),
    ],
)
def test_a_mistake_about_the_provider_is_told(tmp_path: Path, old: str, new: str, complaint: str) -> None:
    with pytest.raises(ConfigError, match=complaint):
        load_config(written(tmp_path, SIGN_IN.replace(old, new)))


def test_a_node_may_say_where_its_metrics_are(tmp_path: Path) -> None:
    text = GOOD.replace('data = "n1"', 'data = "n1"\nmetrics = "127.0.0.1:9101"')
    config = load_config(written(tmp_path, text))
    assert [node.metrics for node in config.nodes] == ["127.0.0.1:9101", ""]


def test_machines_may_use_the_same_folder_and_the_same_local_addresses(tmp_path: Path) -> None:
    own = 'data = "/srv/homeroom"\nlisten = "0.0.0.0:50051"\nmetrics = "127.0.0.1:9101"'
    text = GOOD.replace('data = "n1"', own).replace('data = "/var/lib/homeroom/n2"', own)
    config = load_config(written(tmp_path, text))
    assert {(node.data, node.listen) for node in config.nodes} == {(Path("/srv/homeroom"), "0.0.0.0:50051")}
    one_machine = text.replace("lms-2.school.example:50051", "127.0.0.1:50052")
    for name, value in (
        ("listen", "0.0.0.0:50051"),
        ("data", "/srv/homeroom"),
        ("metrics", "127.0.0.1:9101"),
    ):
        with pytest.raises(ConfigError, match=f"n1 and n2 have the same {name}"):
            load_config(written(tmp_path, one_machine))
        one_machine = one_machine.replace(f'"{value}"', f'"1{value}"', 1)


def test_says_whether_connections_should_be_encrypted(tmp_path: Path) -> None:
    def configured(lines: str) -> ClusterConfig:
        return load_config(written(tmp_path, GOOD.replace("tls = false", lines)))

    switching = configured('tls = "tls"\nplaintext = "use"')
    assert switching.plaintext is Plaintext.USED
    assert switching.certificate("n1") is None
    with pytest.raises(ConfigError, match="plaintext: expected 'accept' or 'use'"):
        configured('tls = "tls"\nplaintext = "yes"')
    with pytest.raises(ConfigError, match="plaintext: only with tls"):
        configured('tls = false\nplaintext = "use"')


def test_a_file_from_an_editor_that_marks_utf_8_is_read(tmp_path: Path) -> None:
    path = written(tmp_path, GOOD)
    path.write_text(GOOD, encoding="utf-8-sig")
    assert load_config(path).title == "Distributed Systems"


def test_the_title_is_replaced_after_a_byte_order_mark(tmp_path: Path) -> None:
    path = written(tmp_path, "\ufeff" + GOOD.lstrip())
    set_text(path, "title", "Soil")
    assert load_config(path).title == "Soil"


@pytest.mark.parametrize("title", ['Logic "and" sets', "C:\\temp", "Zürich 🎓", "tab\tand \x7f delete"])
def test_any_title_is_written_so_that_it_is_read_again(tmp_path: Path, title: str) -> None:
    write_config(tmp_path / "cluster.toml", title, ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
    assert load_config(tmp_path / "cluster.toml").title == title


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ("title =", "titel =", "unknown key 'titel'"),
        ('title = "Distributed Systems"', "", "title: is missing"),
        ("Asia/Kolkata", "Asia/Atlantis", "'Asia/Atlantis' is not a known time zone"),
        ("Asia/Kolkata", "../../etc/passwd", "not a known time zone"),
        ("Asia/Kolkata", "Asia", "'Asia' is not a known time zone"),
        ('"127.0.0.1:50060"', '"127.0.0.1"', r'tutor\[0\]: expected "host:port"'),
        ('"127.0.0.1:50051"', '"127.0.0.1:99999"', r'nodes\[0\].address: expected "host:port"'),
        ('id = "n2"', 'id = "N 2"', r"nodes\[1\].id: expected"),
        ('id = "n2"', 'id = "n1"', "have the same id"),
        ("lms-2.school.example:50051", "127.0.0.1:50051", "have the same address"),
        ("[[nodes]]", "[[node]]", "unknown key 'node'"),
        ('data = "n1"', 'data = "n1"\nmetrics = "9101"', r'nodes\[0\].metrics: expected "host:port"'),
        ("title =", 'web_url = "http://class.example.org"\ntitle =', "web_url: must begin with https"),
        ("title =", "title", "cluster.toml: "),
        ('id = "n2"', "id = n2", r'at line \d+, column 6\); write key = "text"'),
        ('data = "n1"', 'data = "n1"\nstaff_file_mb = 5', "staff_file_mb .* move it above the first table"),
    ],
)
def test_a_mistake_is_told_with_its_place(tmp_path: Path, old: str, new: str, complaint: str) -> None:
    with pytest.raises(ConfigError, match=complaint):
        load_config(written(tmp_path, GOOD.replace(old, new)))


@pytest.mark.parametrize("encoding", ["cp1252", "utf-16"])
def test_a_file_that_is_not_utf_8_is_told(tmp_path: Path, encoding: str) -> None:
    path = written(tmp_path, GOOD)
    path.write_text(GOOD.replace("Distributed Systems", "Übung"), encoding=encoding)
    with pytest.raises(ConfigError, match="is not UTF-8; save it as UTF-8"):
        load_config(path)


def test_a_file_that_is_not_there_is_told(tmp_path: Path) -> None:
    with pytest.raises(ConfigError, match="No such file"):
        load_config(tmp_path / "none.toml")


def test_nodes_that_are_no_tables_are_told(tmp_path: Path) -> None:
    text = GOOD.partition("[[nodes]]")[0] + 'nodes = ["n1"]\n'
    with pytest.raises(ConfigError, match=r"nodes\[0\]: expected a table"):
        load_config(written(tmp_path, text))


@pytest.mark.parametrize("folder", ["~/n1", "$HOME/n1"])
def test_a_path_that_only_a_shell_expands_is_refused_unless_it_exists(tmp_path: Path, folder: str) -> None:
    path = written(tmp_path, GOOD.replace('data = "n1"', f'data = "{folder}"'))
    with pytest.raises(ConfigError, match=r"data: ~ and \$ are not expanded"):
        load_config(path)
    (tmp_path / folder).mkdir(parents=True)
    assert load_config(path).node("n1").data == tmp_path / folder


@pytest.mark.parametrize(
    "table",
    [
        '[mail]\nserver = "me:SECRET@smtp.example.org:587"\nfrom = "a@example.org"',
        '[mail]\nserver = "smtp.example.org:587"\nfrom = "a@example.org"\npassword = "SECRET"',
        '[mail]\nserver = "smtp.example.org:587"\nfrom = "a@example.org"\npassword_file = "$SECRET"',
        '[backup]\nrepository = "s3:https://me:SECRET@example.org/course"',
        '[bucket]\naccess_key = ["SECRET"]',
    ],
)
def test_nodes_and_bots_name_the_same_mistake_and_no_secret(tmp_path: Path, table: str) -> None:
    file = written(tmp_path, SIGN_IN + table)
    with pytest.raises(ConfigError) as of_node:
        load_config(file)
    with pytest.raises(bot.config.ConfigError) as of_bot:
        from_file(file)
    assert str(of_node.value) == str(of_bot.value)
    assert "SECRET" not in "".join(traceback.format_exception(of_node.value))
