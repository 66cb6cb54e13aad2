"""The configuration of the nodes and of Telegram."""

from pathlib import Path

import pytest

from bot import config
from bot.config import ConfigError, telegram_settings

GOOD = """
title = "Distributed Systems"
time_zone = "Asia/Kolkata"
tutor = "127.0.0.1:50060"
secret_file = "cluster.secret"
[[nodes]]
id = "n1"
address = "127.0.0.1:50051"
data = "n1"
"""


def test_the_nodes_and_the_zone_come_from_the_clusters_own_file(tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(GOOD)
    found = config.from_file(path)
    assert found.nodes == {"n1": "127.0.0.1:50051"}
    assert str(found.time_zone) == "Asia/Kolkata"


def test_or_from_a_list_of_addresses() -> None:
    found = config.from_addresses("127.0.0.1:1, [::1]:2,")
    assert found.nodes == {"n1": "127.0.0.1:1", "n2": "[::1]:2"}


@pytest.mark.parametrize(
    "content",
    [
        "",
        "nodes = []",
        GOOD.replace("127.0.0.1:50051", "127.0.0.1"),
        GOOD.replace("Asia/Kolkata", "Mars/Olympus"),
        GOOD.replace("time_zone", "zone"),
        GOOD.replace("address", "adress"),
        "nodes = [1]",
        "nodes = ",
    ],
)
def test_a_file_that_cannot_be_used_is_refused_by_name(tmp_path: Path, content: str) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(content)
    with pytest.raises(ConfigError, match=r"cluster\.toml"):
        config.from_file(path)


def test_a_folder_of_time_zones_is_none_and_the_file_is_no_folder(tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(GOOD.replace("Asia/Kolkata", "Asia"))
    with pytest.raises(ConfigError, match="'Asia' is not a known time zone"):
        config.from_file(path)


def test_an_unknown_time_zone_is_not_said_to_be_missing(tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(GOOD.replace("Asia/Kolkata", "Mars/Olympus"))
    with pytest.raises(ConfigError, match="'Mars/Olympus' is not a known time zone"):
        config.from_file(path)


def test_a_missing_file_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ConfigError, match="No such file"):
        config.from_file(tmp_path / "none.toml")


@pytest.mark.parametrize("addresses", ["", ",", "localhost", "localhost:0", "localhost:99999", "a b:1"])
def test_addresses_that_cannot_be_used_are_refused(addresses: str) -> None:
    with pytest.raises(ConfigError):
        config.from_addresses(addresses)


TOKEN = {"TELEGRAM_BOT_TOKEN": "4242:AAtoken"}


def test_with_a_token_alone_updates_are_asked_for() -> None:
    settings = telegram_settings(TOKEN)
    assert (settings.token, settings.base_url, settings.webhook_url) == ("4242:AAtoken", "", "")


def test_with_a_public_address_updates_are_sent_there_and_listened_for_at_home() -> None:
    settings = telegram_settings(TOKEN | {"TELEGRAM_WEBHOOK_URL": "https://bot.example.org/telegram"})
    assert settings.webhook_url == "https://bot.example.org/telegram"
    assert (settings.listen_host, settings.listen_port) == ("127.0.0.1", 8443)


@pytest.mark.parametrize(
    ("written", "host", "port"),
    [("0.0.0.0:80", "0.0.0.0", 80), ("[::]:8080", "::", 8080), ("localhost:0", "localhost", 0)],
)
def test_where_to_listen_can_be_said(written: str, host: str, port: int) -> None:
    settings = telegram_settings(TOKEN | {"TELEGRAM_WEBHOOK_LISTEN": written})
    assert (settings.listen_host, settings.listen_port) == (host, port)


def test_without_a_token_it_is_named_as_missing() -> None:
    with pytest.raises(ConfigError, match="TELEGRAM_BOT_TOKEN is not set"):
        telegram_settings({})


def test_the_end_of_a_line_is_no_part_of_a_token() -> None:
    assert telegram_settings({"TELEGRAM_BOT_TOKEN": "4242:AAtoken\r\n"}).token == "4242:AAtoken"


@pytest.mark.parametrize("value", ["AAtoken", "4242:AA token", "4242:AA/token", "4242:AAtoken?", "4242:"])
def test_what_is_no_token_is_said_to_be_none_and_not_repeated(value: str) -> None:
    with pytest.raises(ConfigError, match="TELEGRAM_BOT_TOKEN is not a valid token") as refused:
        telegram_settings({"TELEGRAM_BOT_TOKEN": value})
    assert value not in str(refused.value)


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("TELEGRAM_WEBHOOK_URL", "bot.example.org"),
        ("TELEGRAM_WEBHOOK_URL", "ftp://bot.example.org"),
        ("TELEGRAM_WEBHOOK_URL", "https://"),
        ("TELEGRAM_WEBHOOK_URL", "https://[bot"),
        ("TELEGRAM_WEBHOOK_URL", "https://me:secret@bot.example.org"),
        ("TELEGRAM_WEBHOOK_URL", "https://bot.example.org/?a=b"),
        ("TELEGRAM_BASE_URL", "127.0.0.1:8081"),
        ("TELEGRAM_BASE_URL", "http://"),
        ("TELEGRAM_BASE_URL", "http://127.0.0.1:99999"),
        ("TELEGRAM_WEBHOOK_LISTEN", "8443"),
        ("TELEGRAM_WEBHOOK_LISTEN", "127.0.0.1:65536"),
        ("TELEGRAM_WEBHOOK_LISTEN", "a b:80"),
    ],
)
def test_what_cannot_be_an_address_is_named_and_the_token_is_not(variable: str, value: str) -> None:
    with pytest.raises(ConfigError, match=variable) as refused:
        telegram_settings(TOKEN | {variable: value})
    assert TOKEN["TELEGRAM_BOT_TOKEN"] not in str(refused.value)
