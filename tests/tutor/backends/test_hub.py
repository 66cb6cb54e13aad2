"""The cache keeps a converted model, and not its original."""

import shutil
from pathlib import Path

import huggingface_hub.constants
import pytest

from tutor.backends.hub import CACHE_VARIABLE, WEIGHTS, HubModel

REVISION = "a" * 40


def store(name: str, file: str, *, revision: str, cache_dir: Path | None, **_options: object) -> str:
    """Writes a file as the hub's client does."""
    model = Path(cache_dir or huggingface_hub.constants.HF_HUB_CACHE) / f"models--{name.replace('/', '--')}"
    blob, link = model / "blobs" / file, model / "snapshots" / revision / file
    if not link.exists():
        for path in (blob, link):
            path.parent.mkdir(parents=True, exist_ok=True)
        blob.write_text("original")
        link.symlink_to(blob)
    return str(link)


@pytest.fixture
def model(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> HubModel:
    monkeypatch.setenv(CACHE_VARIABLE, str(tmp_path / "ours"))
    monkeypatch.setattr(huggingface_hub.constants, "HF_HUB_CACHE", str(tmp_path / "users"))
    monkeypatch.setattr(huggingface_hub, "hf_hub_download", store)
    return HubModel(
        "a/b", REVISION, (), 1, "b", lambda base, out: shutil.copy(base / WEIGHTS, out / "model.bin")
    )


def test_the_original_is_deleted_also_if_an_earlier_release_has_left_it(
    model: HubModel, tmp_path: Path
) -> None:
    for _start in range(2):
        assert (model.prepare() / "model.bin").read_text() == "original"
        assert not list(tmp_path.rglob(WEIGHTS))
        store("a/b", WEIGHTS, revision=REVISION, cache_dir=tmp_path / "ours/hub/hub")


def test_an_original_in_the_users_own_cache_is_used_and_stays(model: HubModel, tmp_path: Path) -> None:
    original = model.download()
    model.prepare()
    assert (original / WEIGHTS).exists()
