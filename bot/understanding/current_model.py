"""The model for today's examples. `model.npz` is trained for each release, which takes minutes. Examples that
were added since are learnt on first use, so that a new command commits no binary file."""

from __future__ import annotations

import contextlib
import hashlib
import tempfile
from collections.abc import Mapping
from functools import cache
from pathlib import Path

import numpy as np

from bot.understanding import training
from bot.understanding.intents import Intent, intents
from bot.understanding.model import Model, read_model

FILE = Path(__file__).with_name("model.npz")


@cache
def load_model() -> Model:
    return model_for(intents(), FILE)


def model_for(declared: Mapping[str, Intent], file: Path) -> Model:
    model, wanted = read_model(file), training.checksums(declared)
    if np.array_equal(model.learnt, wanted):
        return model
    sources = file.read_bytes() + wanted.tobytes() + Path(training.__file__).read_bytes()
    cached = file.parent / "__pycache__" / f"model.{hashlib.sha256(sources).hexdigest()[:16]}.npz"
    with contextlib.suppress(FileNotFoundError):
        return read_model(cached)
    model = training.retrain(model, declared)
    with contextlib.suppress(OSError):  # in a folder that is read-only, each process learns them again
        _replace_cached(model, cached)
    return model


def _replace_cached(model: Model, path: Path) -> None:
    path.parent.mkdir(exist_ok=True)
    for older in set(path.parent.glob("model.*.npz")) - {path}:
        older.unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(dir=path.parent) as folder:
        model.save(whole := Path(folder, path.name))
        whole.replace(path)
