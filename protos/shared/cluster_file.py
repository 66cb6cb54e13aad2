"""The model of cluster.toml, which nodes, lmsctl, tutors and bots all read.

Relative paths start at the file's folder. No error repeats a value that failed a check, except a time zone,
because it could be a misplaced secret. Importing pydantic takes time, so import this module lazily.
"""

import re
import tomllib
from collections.abc import Callable, Sequence
from itertools import product
from pathlib import Path
from typing import Annotated, Any, Literal, Self
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    GetPydanticSchema,
    ValidationError,
    ValidationInfo,
    model_validator,
)
from pydantic_core import ErrorDetails, PydanticCustomError, core_schema

from protos.limits import STORED_FILE_BYTES_MAX
from protos.rules.mail_addresses import is_mailable
from protos.shared.backup_repository import Repository, parse_repository
from protos.shared.host_ports import ID_IN_WORDS, NODE_ID, host_of, is_address
from protos.shared.model_server import CONTEXT_LENGTH, MAX_TOKENS, PROMPT_TOKENS_MIN, ModelServerConfig
from protos.shared.plaintext import first_beyond_loopback
from protos.shared.web_addresses import is_loopback, is_provider_url, is_push_service, normalized_web_url

_CAUSES = {
    "list_type": "expected a list",
    "missing": "is missing; add it",
    "string_type": "expected a text in quotation marks",
    "string_too_long": "expected a text of at most {max_length} characters",
    "bool_type": "expected true or false",
    "int_type": "expected a whole number",
    "greater_than_equal": "expected a whole number from {ge}",
    "less_than_equal": "expected at most {le}",
    "literal_error": "expected {expected}",
    "model_type": "expected a table",
    "value_error": "{error}",
}
"""By the types of pydantic's errors."""


def _expect(what: str, is_valid: Callable[[Any], object]) -> AfterValidator:
    def checked(value: object) -> object:
        if not is_valid(value):
            raise ValueError(f"expected {what}")
        return value

    return AfterValidator(checked)


def _from_text(convert: Callable[..., object]) -> GetPydanticSchema:
    """For a field that is a text in the file."""
    return GetPydanticSchema(lambda _, handler: handler(Annotated[Text, AfterValidator(convert)]))


def _or_false(kind: Any, expected: str) -> GetPydanticSchema:
    """A union would report an error for each of its alternatives."""

    def checked(value: object, validate: Callable[[object], object]) -> object:
        if value is False:
            return value
        if isinstance(value, int) or value == "":
            raise ValueError(f"expected {expected}")
        return validate(value)

    return GetPydanticSchema(
        lambda _, handler: core_schema.no_info_wrap_validator_function(checked, handler.generate_schema(kind))
    )


def _wrong(key: str, cause: str) -> PydanticCustomError:
    """The error of a rule between keys."""
    return PydanticCustomError("rule", "{cause}", {"key": key, "cause": cause})


def _path(value: str, info: ValidationInfo[Path]) -> Path:
    """Refuses what only a shell would expand, unless a file or folder really has that name."""
    path = info.context / value
    if value.startswith(("~", "$")) and not path.exists():
        raise ValueError("~ and $ are not expanded; write the full path")
    return path


def _zone(name: str) -> ZoneInfo:
    try:
        return ZoneInfo(name)
    except ZoneInfoNotFoundError, ValueError, OSError:  # OSError: "Europe" is a folder of zones
        raise ValueError(f'{name!r} is not a known time zone; write one such as "Europe/Berlin"') from None


def _is_model_url(url: str) -> bool:
    encrypted = re.sub("^(?i:http):", "https:", url)
    return is_provider_url(encrypted, allows_local=False) and set(url).isdisjoint("@?#\\")


Text = Annotated[str, _expect("a text", str.strip)]
Count = Annotated[int, Field(ge=1)]
Address = Annotated[str, _expect('"host:port"', is_address)]
FilePath = Annotated[Path, _from_text(_path)]
ProviderUrl = Annotated[
    str, _expect("an address that begins with https", lambda url: is_provider_url(url, allows_local=True))
]
FileMegabytes = Annotated[int, Field(ge=1, le=STORED_FILE_BYTES_MAX >> 20)]
PushService = Annotated[
    str,
    AfterValidator(lambda url: url.rstrip("/")),
    _expect('an address such as "https://push.example.org"', is_push_service),
]
ModelText = Annotated[
    str, Field(max_length=300), _expect("a text", lambda text: text.strip() and text.isprintable())
]
ModelNumber = Annotated[int, Field(ge=1, le=10_000_000)]


class _Table(BaseModel):
    """An optional key is None if the class that the program makes of its table has the default."""

    model_config = ConfigDict(strict=True, extra="forbid", frozen=True, defer_build=True)

    def given(self, *keys: str) -> dict[str, Any]:
        """The values that are not None, of `keys` or of all keys."""
        return {key: value for key, value in self if value is not None and (not keys or key in keys)}

    def _require(self, *keys: str) -> None:
        for key in keys:
            if getattr(self, key) is None:
                raise _wrong(key, _CAUSES["missing"])


class NodeTable(_Table):
    id: Annotated[str, _expect(ID_IN_WORDS, NODE_ID.fullmatch)]
    address: Address
    listen: Address | None = None
    data: FilePath
    metrics: Address | None = None


class SignInTable(_Table):
    name: Text
    issuer: Annotated[ProviderUrl, _expect("an address without a query", lambda url: "?" not in url)]
    client_id: Text
    secret_file: FilePath
    match: Literal["username", "email", "student_number"]
    claim: Text | None = None
    pattern: Annotated[
        str, _expect('a text with one {}, such as "{}@example.edu"', lambda text: text.count("{}") == 1)
    ] = "{}"
    scopes: Text = "profile email"
    passwords: bool = True
    sign_out_url: ProviderUrl | None = None

    @model_validator(mode="after")
    def _has_claim(self) -> Self:
        if self.match == "student_number":
            self._require("claim")
        return self


class MailTable(_Table):
    server: Address
    sender: Annotated[str, _expect("an address without a name", is_mailable)] = Field(alias="from")
    user: Text | None = None
    password_file: FilePath | None = None
    token_url: ProviderUrl | None = None
    client_id: Text | None = None
    secret_file: FilePath | None = None
    scope: Text | None = None
    tls: Literal["starttls", "implicit"] | None = None
    ca_file: FilePath | None = None
    after_minutes: Count | None = None

    @model_validator(mode="after")
    def _has_one_way_to_sign_in(self) -> Self:
        if self.given("token_url", "client_id", "secret_file", "scope"):
            if self.password_file:
                raise ValueError("expected either password_file, or token_url with secret_file")
            self._require("token_url", "client_id", "secret_file")
        elif self.given("user", "password_file"):
            self._require("user", "password_file")
        return self


class BucketTable(_Table):
    endpoint: Text
    name: Annotated[str, _expect("only the bucket's name", re.compile(r"[\w.-]{3,255}", re.ASCII).fullmatch)]
    access_key: Text
    secret_file: FilePath
    region: Text | None = None
    ca_file: FilePath | None = None


class BackupTable(_Table):
    repository: Annotated[Repository, _from_text(parse_repository)]
    passphrase_file: FilePath
    access_key: Text | None = None
    secret_file: FilePath | None = None
    ssh_key_file: FilePath | None = None
    known_hosts_file: FilePath | None = None

    @model_validator(mode="after")
    def _has_the_access_of_its_repository(self) -> Self:
        of_bucket, of_ssh = ("access_key", "secret_file"), ("ssh_key_file", "known_hosts_file")
        needed, other = (of_bucket, of_ssh) if self.repository.is_bucket else (of_ssh, of_bucket)
        for key in self.given(*other):
            raise _wrong(key, f"remove it; this repository needs {' and '.join(needed)}")
        self._require(*needed)
        return self


class ModelServerTable(_Table):
    url: Annotated[
        ModelText, _expect('an address such as "https://llm.example.edu", without a key', _is_model_url)
    ]
    model: ModelText
    key_file: FilePath | None = None
    explanations_per_day: ModelNumber | None = None
    context_length: ModelNumber = CONTEXT_LENGTH
    max_tokens: ModelNumber = MAX_TOKENS
    reasoning_effort: ModelText | None = None

    @model_validator(mode="after")
    def _has_room_for_a_prompt(self) -> Self:
        if self.context_length < (needed := self.max_tokens + PROMPT_TOKENS_MIN):
            raise _wrong("context_length", f"expected at least {needed}, or lower max_tokens")
        return self

    def config(self) -> ModelServerConfig:
        values = self.given()
        values["url"] = self.url.rstrip("/").removesuffix("/v1")
        return ModelServerConfig(**values)


class ClusterFile(_Table):
    title: Text
    time_zone: Annotated[ZoneInfo, _from_text(_zone)]
    tutor: Annotated[
        list[Address],
        BeforeValidator(lambda value: value if isinstance(value, list) else [value]),
        _expect("at least one address, and each only once", lambda found: 0 < len(found) == len(set(found))),
    ]
    secret_file: FilePath
    tls: Annotated[
        Path | Literal[False] | None, _or_false(FilePath, "the folder with the certificates, or tls = false")
    ] = None
    plaintext: Literal["accept", "use"] | None = None
    submissions_per_hour: Count | None = None
    uploads_per_hour: Count | None = None
    student_file_mb: FileMegabytes | None = None
    staff_file_mb: FileMegabytes | None = None
    web_url: Annotated[str, AfterValidator(normalized_web_url)] = ""
    check_web_url: bool = True
    telegram_bot: Annotated[
        str,
        AfterValidator(lambda name: name.removeprefix("@")),
        _expect('the user name of the bot, such as "class_bot"', re.compile(r"\w{0,32}", re.ASCII).fullmatch),
    ] = ""
    push_services: Annotated[
        Sequence[str] | Literal[False], _or_false(list[PushService], "a list of addresses, or false")
    ] = ()
    sign_in: SignInTable | None = None
    mail: MailTable | None = None
    bucket: BucketTable | None = None
    backup: Annotated[BackupTable | Literal[False] | None, _or_false(BackupTable, "a table, or false")] = None
    model_server: ModelServerTable | None = None
    nodes: Annotated[list[NodeTable], _expect("at least one [[nodes]]", bool)] = Field(
        [], validate_default=True
    )

    @model_validator(mode="after")
    def _has_what_its_keys_need(self) -> Self:
        for key in () if self.web_url else self.given("sign_in", "mail"):
            raise _wrong(key, "needs web_url, above the first table")
        if self.plaintext and not self.tls:
            raise _wrong("plaintext", "only with tls")
        return self

    @model_validator(mode="after")
    def _has_distinct_nodes(self) -> Self:
        owners: dict[object, str] = {}
        for name, node in product(NodeTable.model_fields, self.nodes):
            value = getattr(node, name)
            # Two machines can have the same folder, and the same local address.
            key = (name, value) if name in ("id", "address") else (name, value, host_of(node.address))
            if value and key in owners:
                raise ValueError(f"{owners[key]} and {node.id} have the same {name}; each needs its own")
            owners[key] = node.id
        for node, other in product(self.nodes, self.nodes):
            is_neighbour = host_of(node.address) == host_of(other.address)
            if is_neighbour and node.metrics == (other.listen or other.address):
                raise ValueError(f"{other.id} listens on {node.metrics}; use another metrics port")
        return self

    @model_validator(mode="after")
    def _encrypts_beyond_loopback(self) -> Self:
        """Unless the operator has turned encryption off."""
        is_off = self.tls is False
        of_nodes = [address for node in self.nodes for address in (node.address, node.listen) if address]
        if self.tls is None and (address := first_beyond_loopback([*of_nodes, *self.tutor])):
            raise ValueError(
                f"{address} is not a loopback address, so its connections need encryption. Add "
                'tls = "tls" above the first table and run lmsctl certificates FOLDER, or add tls = false if '
                "a VPN encrypts them. See docs/operators/encryption.md"
            )
        if self.bucket:
            endpoint = self.bucket.endpoint.replace("http:", "https:", 1) if is_off else self.bucket.endpoint
            if not is_provider_url(endpoint, allows_local=True):
                raise _wrong("bucket.endpoint", "expected an address that begins with https")
        if self.model_server and not is_off:
            url = urlsplit(self.model_server.url)
            if url.scheme == "http" and not is_loopback(url.hostname or ""):
                cause = "expected https, because questions would cross the network unencrypted"
                raise _wrong("model_server.url", cause)
        return self


_TABLES: dict[object, type[_Table]] = {
    "nodes": NodeTable,
    "sign_in": SignInTable,
    "mail": MailTable,
    "bucket": BucketTable,
    "backup": BackupTable,
    "model_server": ModelServerTable,
}


def read_cluster_file(path: Path) -> ClusterFile:
    """Raises ValueError, whose message names the file, the key and what was expected."""
    try:
        values = tomllib.loads(path.read_text(encoding="utf-8-sig"))
        return ClusterFile.model_validate(values, context=path.resolve().parent)
    except OSError as error:
        raise ValueError(f"{path}: {error.strerror or error}") from error
    except UnicodeDecodeError:
        cause = "is not UTF-8; save it as UTF-8"
    except tomllib.TOMLDecodeError as error:
        cause = f'{error}; write key = "text", with straight quotation marks, and each key only once'
    except ValidationError as error:
        # A misspelt key also makes the right one missing.
        cause = _described(min(error.errors(), key=lambda each: each["type"] != "extra_forbidden"))
    except ValueError as error:
        cause = str(error)
    raise ValueError(f"{path}: {cause}")


def _described(error: ErrorDetails) -> str:
    place, values = list(error["loc"]), error.get("ctx", {})
    if error["type"] == "extra_forbidden":
        unknown = place.pop()
        fields = (_TABLES[place[0]] if place else ClusterFile).model_fields
        cause = f"unknown key {unknown!r}; known are {', '.join(fields[key].alias or key for key in fields)}"
        if place and unknown in ClusterFile.model_fields and unknown not in _TABLES:
            cause += f". If {unknown} is for the whole cluster, move it above the first table"
    elif error["type"] in _CAUSES:
        cause = _CAUSES[error["type"]].format_map(values)
    else:
        place, cause = [*place, values.get("key", "")], error["msg"]
    key = "".join(f"[{each}]" if isinstance(each, int) else f".{each}" for each in place).strip(".")
    return f"{key}: {cause}" if key else cause
