"""Downloads pretrained models from huggingface.co once, and caches them in the format of CTranslate2."""

import fcntl
import hashlib
import os
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

lazy import huggingface_hub
lazy from huggingface_hub import constants
lazy from huggingface_hub.utils import httpx  # type: ignore[attr-defined]

from protos.shared.tls_certificate import client_context
from tutor.errors import SetupError

CACHE_VARIABLE = "HOMEROOM_CACHE"
CONFIG = "config.json"
WEIGHTS = "model.safetensors"
TOKENIZER = "tokenizer.json"
_DOWNLOADS = "hub/hub"
"""In the cache. The services of 0.8.0 have left their originals here."""


class HubUnreachable(SetupError):
    """The model could not be downloaded."""


@dataclass(frozen=True, slots=True)
class HubModel:
    """A model on the hub, and how to convert it."""

    name: str
    revision: str
    vocabulary: tuple[str, ...]
    """The files of the tokenizer."""
    megabytes: int
    """The size of the download."""
    label: str
    """The beginning of the folder's name in the cache."""
    convert: Callable[[Path, Path], None]
    """Reads the downloaded folder and writes the converted model into a new one."""
    variant: bytes = b""
    """Distinguishes different conversions of the same model."""

    @property
    def folder(self) -> Path:
        """Where `prepare` writes the converted model."""
        digest = hashlib.sha256(self.revision.encode() + self.variant).hexdigest()
        return _cache() / f"{self.label}-{digest[:16]}"

    def is_prepared(self) -> bool:
        return self.folder.is_dir()

    def prepare(self, progress: Callable[[int], None] = lambda percent: None) -> Path:
        """Downloads and converts the model unless that is done. Atomic.

        `progress` gets the percentage of the download. Raises HubUnreachable and OSError.
        """
        folder, downloads = self.folder, _cache() / _DOWNLOADS
        if not folder.is_dir():
            downloads.mkdir(parents=True, exist_ok=True)
            # Another process would delete the original that this one is reading.
            with (downloads.parent / f"{self.label}.lock").open("w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                if not folder.is_dir():
                    self._convert_atomically(self.download(progress, None if self._is_kept() else downloads))
        self._delete_original(downloads)
        return folder

    def _convert_atomically(self, original: Path) -> None:
        with tempfile.TemporaryDirectory(dir=self.folder.parent) as scratch:
            converted = Path(scratch) / "model"
            converted.mkdir()
            self.convert(original, converted)
            converted.rename(self.folder)

    def _is_kept(self) -> bool:
        """Whether the user's own cache of the hub has the model, as after training."""
        weights = huggingface_hub.try_to_load_from_cache(self.name, WEIGHTS, revision=self.revision)
        return isinstance(weights, str)

    def _delete_original(self, downloads: Path) -> None:
        """It is up to four times as large as the converted model, and only another conversion needs it."""
        if (downloads / f"models--{self.name.replace('/', '--')}").exists():
            with suppress(OSError):  # the cache may be read-only
                huggingface_hub.scan_cache_dir(downloads).delete_revisions(self.revision).execute()

    def download(
        self, progress: Callable[[int], None] = lambda percent: None, cache: Path | None = None
    ) -> Path:
        """The folder of the original model in this cache, or else in the hub's. Raises HubUnreachable."""
        from tqdm import tqdm  # noqa: PLC0415

        class Progress(tqdm):  # type: ignore[misc]
            """Reports to `progress` instead of drawing a bar."""

            def __init__(self, *arguments: Any, **options: Any) -> None:
                super().__init__(*arguments, **(options | {"disable": True}))
                self.expected = options.get("total") or 0
                self.received = options.get("initial") or 0

            def update(self, n: float | None = 1) -> bool | None:
                self.received += n or 0
                if self.expected:
                    progress(min(100, int(100 * self.received / self.expected)))
                return None

        try:
            _use_our_certificate_policy()
            for name in (CONFIG, *self.vocabulary, WEIGHTS):  # the weights are nearly all of the download
                bar = Progress if name == WEIGHTS else None
                file = huggingface_hub.hf_hub_download(
                    self.name, name, revision=self.revision, cache_dir=cache, tqdm_class=bar
                )
        except Exception as error:  # the hub client, its HTTP client and the system have no common base class
            reason = (str(error) or type(error).__name__).splitlines()[0]
            raise HubUnreachable(f"cannot download {self.name} from huggingface.co: {reason}") from error
        return Path(file).parent


@cache
def _use_our_certificate_policy() -> None:
    """Only once, because it closes the connections of other downloads."""
    constants.HF_HUB_DISABLE_XET = True  # that client has a policy of its own
    hooks = huggingface_hub.get_session().event_hooks
    huggingface_hub.set_client_factory(
        lambda: httpx.Client(verify=client_context(), event_hooks=hooks, follow_redirects=True, timeout=60)
    )


def _cache() -> Path:
    """HOMEROOM_CACHE, else the user's cache folder, else the system's temporary folder."""
    if folder := os.environ.get(CACHE_VARIABLE):
        return Path(folder)
    if folder := os.environ.get("XDG_CACHE_HOME"):
        return Path(folder) / "homeroom"
    try:
        return Path.home() / ".cache" / "homeroom"
    except RuntimeError:
        return Path(tempfile.gettempdir()) / "homeroom"
