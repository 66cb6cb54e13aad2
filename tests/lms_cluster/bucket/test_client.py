"""The bucket's settings, and the client against a real server."""

import socket
from dataclasses import replace
from pathlib import Path

import pytest

from lms_cluster.bucket import client
from lms_cluster.bucket.client import BucketClient, BucketFailed
from lms_cluster.config import BucketConfig, ConfigError, load_config, write_config, write_new_secret
from tests.s3_server import as_table

pytestmark = pytest.mark.slow


def test_objects_are_stored_listed_in_pages_and_deleted(
    bucket: BucketClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(client, "PAGE_OBJECTS", 2)
    for name in ("a/1", "a/22", "a/333", "ab/4"):
        bucket.put(name, name.encode())
    first, token = bucket.page("a/")
    assert (first, bucket.page("a/", token)) == ({"a/1": 3, "a/22": 4}, ({"a/333": 5}, ""))
    bucket.delete("a/1")
    bucket.delete("a/1")
    assert (bucket.get("a/1"), bucket.get("a/22")) == (None, b"a/22")


def test_a_wrong_setting_is_named_by_its_cause(settings: BucketConfig, tmp_path: Path) -> None:
    write_new_secret(tmp_path / "other")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        for cause, wrong in {
            "NoSuchBucket": replace(settings, name="mistyped"),
            "InvalidAccessKeyId": replace(settings, access_key="mistyped"),
            "AccessDenied": replace(settings, access_key="reader"),
            "SignatureDoesNotMatch": replace(settings, secret_file=tmp_path / "other"),
            "no TLS connection": replace(settings, endpoint=settings.endpoint.replace("http", "https")),
            "no answer": replace(settings, endpoint=f"http://127.0.0.1:{closed.getsockname()[1]}"),
        }.items():
            with pytest.raises(BucketFailed, match=cause):
                BucketClient(wrong).try_all_calls("probe")


def test_the_machines_own_settings_for_aws_are_ignored(
    settings: BucketConfig, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "config").write_text("[broken")
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "config"))
    monkeypatch.setenv("AWS_ENDPOINT_URL", f"{settings.endpoint}/wrong")
    for name in ("PROFILE", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "SESSION_TOKEN", "DEFAULTS_MODE"):
        monkeypatch.setenv(f"AWS_{name}", "wrong")
    BucketClient(settings).try_all_calls("probe")


def test_the_table_needs_an_encrypted_endpoint_a_name_and_a_secret(tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"

    def loaded(bucket: BucketConfig, tls: str | None = None) -> BucketConfig | None:
        write_config(path, "Course", ["localhost:1"], "secret", {"n1": "localhost:2"}, tls=tls)
        path.write_text(path.read_text() + as_table(bucket))
        return load_config(path).bucket

    right = BucketConfig("https://s3.example.org", "course", "key", tmp_path / "bucket.secret")
    plain = replace(right, endpoint="http://s3.example.org")
    assert (loaded(right), loaded(plain, tls="")) == (right, plain)
    for key, value in (("endpoint", plain.endpoint), ("endpoint", ""), ("name", "a/b"), ("access_key", "")):
        with pytest.raises(ConfigError, match=f"bucket.{key}: expected"):
            loaded(replace(right, **{key: value}))
    right.secret_file.touch(0o600)
    with pytest.raises(ConfigError, match="secret key is empty"):
        right.read_secret()
