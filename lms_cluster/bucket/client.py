"""The S3 calls that a course needs. They block, and several threads can share a client."""

import os
import re
import secrets
import time
from base64 import b64encode
from collections.abc import Iterator
from contextlib import closing, contextmanager
from hashlib import md5
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

lazy import boto3
lazy from botocore import exceptions, parsers
lazy from botocore.config import Config
lazy from botocore.handlers import add_expect_header
lazy from botocore.session import Session

from lms_cluster.config import BucketConfig, ConfigError
from protos.shared.tls_certificate import client_context
from protos.shared.web_addresses import is_loopback
from storage.state.blobs import CHUNK_BYTES_MAX

CONNECTIONS: Final = 16
SILENCE_SECONDS = 4.0
"""For each of two attempts."""
BACK_OFF_SECONDS = 15.0
"""For so long, a busy bucket is asked again. boto3 chooses the pauses, of at most 20 seconds."""
PAGE_OBJECTS = 1000
NO_ANSWER: Final = "no answer"
_REFUSALS: Final = frozenset({400, 401, 403, 404, 405, 501})


class BucketFailed(Exception):
    """The message is the cause, in a few words and without a secret."""


class VersionsRefused(BucketFailed):
    """The key may not list or delete versions, they are locked, or the server has no such call."""


class Version(NamedTuple):
    name: str
    id: str
    hides_object: bool
    """Whether it is the delete marker that makes the object look deleted."""


class BucketClient:
    """Every call raises BucketFailed."""

    def __init__(self, config: BucketConfig) -> None:
        """Makes no connection. Raises ConfigError."""
        self.name = config.name
        self.slow_downs = 0
        """How often the bucket has asked for a pause."""
        self._s3 = _new_client(config)
        self._s3.meta.events.register_first("needs-retry.s3", self._limit_retries)

    def _limit_retries(self, response: Any, attempts: int, request_dict: Any, **_: object) -> bool | None:
        """False ends the retries, and None leaves them to boto3. Only a busy bucket gets more than two
        attempts, so that an outage is reported quickly."""
        if response and response[1].get("Error", {}).get("Code") == "SlowDown":
            self.slow_downs += 1
            busy_since = request_dict["context"].setdefault("busy_since", time.monotonic())
            return None if time.monotonic() - busy_since < BACK_OFF_SECONDS else False
        return None if attempts < 2 else False

    def put(self, name: str, data: bytes) -> None:
        # The one checksum that all servers verify.
        checksum = b64encode(md5(data, usedforsecurity=False).digest()).decode()
        with _failures():
            self._s3.put_object(Bucket=self.name, Key=name, Body=data, ContentMD5=checksum)

    def get(self, name: str) -> bytes | None:
        """None if there is no such object. One that is larger than a chunk is cut."""
        with _failures():
            try:
                response = self._s3.get_object(Bucket=self.name, Key=name)
            except self._s3.exceptions.NoSuchKey:
                return None
            fits = response.get("ContentLength", CHUNK_BYTES_MAX + 1) <= CHUNK_BYTES_MAX
            with closing(response["Body"]) as body:
                # Only a complete read notices a lost connection.
                return bytes(body.read(None if fits else CHUNK_BYTES_MAX + 1))

    def delete(self, name: str) -> bool:
        """Idempotent. Returns whether the object is only hidden, because the bucket has versioning."""
        with _failures():
            return bool(self._s3.delete_object(Bucket=self.name, Key=name).get("DeleteMarker"))

    def delete_version(self, version: Version) -> None:
        with _failures(VersionsRefused):
            self._s3.delete_object(Bucket=self.name, Key=version.name, VersionId=version.id)

    def version_page(self, prefix: str, place: dict[str, str]) -> tuple[list[Version], dict[str, str]]:
        """Some versions and delete markers, and the place of the next page, if there is one."""
        with _failures(VersionsRefused):
            page = self._s3.list_object_versions(
                Bucket=self.name, Prefix=prefix, MaxKeys=PAGE_OBJECTS, **place
            )
        versions = [
            Version(each["Key"], each.get("VersionId", "null"), False) for each in page.get("Versions", ())
        ]
        for marker in page.get("DeleteMarkers", ()):
            versions.append(Version(marker["Key"], marker["VersionId"], marker["IsLatest"]))
        following = {
            key: value for key in ("KeyMarker", "VersionIdMarker") if (value := page.get(f"Next{key}"))
        }
        return versions, following if page.get("IsTruncated") else {}

    def page(self, prefix: str, token: str = "") -> tuple[dict[str, int], str]:
        """The sizes of some objects by name, and the token for the next page, if there is one."""
        place = {"ContinuationToken": token} if token else {}
        with _failures():
            page = self._s3.list_objects_v2(Bucket=self.name, Prefix=prefix, MaxKeys=PAGE_OBJECTS, **place)
        sizes = {each["Key"]: each["Size"] for each in page.get("Contents", ())}
        return sizes, page.get("NextContinuationToken", "")

    def try_all_calls(self, name: str) -> bool:
        """Overwrites and deletes this object. It has a chunk's size, so that a full bucket refuses it.
        Returns whether the bucket has versioning."""
        data = secrets.token_bytes(CHUNK_BYTES_MAX)
        self.page(name)  # first, because a write makes some servers create a mistyped bucket
        self.put(name, data)
        if self.get(name) != data:
            raise BucketFailed("it does not return what was stored")
        return self.delete(name)

    def close(self) -> None:
        self._s3.close()


def _new_client(config: BucketConfig) -> Any:
    """Keys, region and endpoint come from cluster.toml alone. Without them, or with the machine's own
    settings for AWS, boto3 would ask a metadata service or one of Amazon's hosts."""
    ignored = {
        "profile": None,
        "config_file": os.devnull,
        "credentials_file": os.devnull,
        "csm_enabled": False,
    }
    core = Session({name: (None, None, value, None) for name, value in ignored.items()})
    # Parsing the dates would take most of the time of a listing.
    core.get_component("response_parser_factory").set_parser_defaults(timestamp_parser=str)
    core.unregister("before-call.s3", add_expect_header)  # it costs a round trip for each chunk
    session = boto3.Session(config.access_key, config.read_secret(), None, config.region, core)
    settings = Config(
        defaults_mode="standard",
        use_dualstack_endpoint=False,
        use_fips_endpoint=False,
        s3={"addressing_style": "path"},
        proxies={} if is_loopback(urlsplit(config.endpoint).hostname or "") else None,
        connect_timeout=SILENCE_SECONDS,
        read_timeout=SILENCE_SECONDS,
        retries={"mode": "standard", "total_max_attempts": 10},
        max_pool_connections=CONNECTIONS,
        request_checksum_calculation="when_required",
        response_checksum_validation="when_required",
    )
    authorities = str(config.ca_file) if config.ca_file else True
    try:
        client = session.client("s3", endpoint_url=config.endpoint, verify=authorities, config=settings)
    except ValueError as error:
        raise ConfigError(f"[bucket]: {error}") from None
    if not config.ca_file:
        # boto3 has no option for a context, and would trust only the public authorities.
        http, context = client._endpoint.http_session, client_context()
        http._manager.connection_pool_kw["ssl_context"] = context
        http._get_ssl_context = lambda: context  # for a proxy
    return client


@contextmanager
def _failures(refusal: type[BucketFailed] = BucketFailed) -> Iterator[None]:
    """Keeps only the code of a refusal: its text can repeat the signed request."""
    try:
        yield
    except exceptions.ClientError as error:
        code = re.sub(r"[^A-Za-z0-9]", "", str(error.response.get("Error", {}).get("Code")))
        status = error.response.get("ResponseMetadata", {}).get("HTTPStatusCode")
        failure = refusal if status in _REFUSALS else BucketFailed
        raise failure(f"error {code[:40]}") from None
    except exceptions.SSLError:
        raise BucketFailed("no TLS connection with a trusted certificate") from None
    except parsers.ResponseParserError:
        raise BucketFailed("the endpoint is no S3 server") from None
    except exceptions.BotoCoreError:
        raise BucketFailed(NO_ANSWER) from None
