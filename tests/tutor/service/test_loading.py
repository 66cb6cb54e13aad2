"""Loading models by name, and the names that answers report."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.tutor.conftest import COURSE
from tutor.__main__ import WEIGHTS
from tutor.backends.base import ModelUnusable
from tutor.cancellation import Stop
from tutor.service.loading import load_pipeline
from tutor.types import Mode, Question


@pytest.mark.usefixtures("prepared_finder")
def test_another_gpt2_writes_free_answers_or_short_ones(tiny_model: Path) -> None:
    question = Question("What is a Lamport clock?", COURSE)
    free = load_pipeline(str(tiny_model), WEIGHTS, Mode.FREE)
    assert (free.answer(question, Stop()).mode, free.models) == (Mode.FREE, "tiny")
    quoting = load_pipeline(str(tiny_model), WEIGHTS, Mode.QUOTED)
    assert (quoting.answer(question, Stop()).mode, quoting.models) == (Mode.QUOTED, "tutor-reader, tiny")


@pytest.mark.parametrize("mode", [Mode.QUOTED, Mode.FREE])
def test_an_invalid_model_is_an_error(tmp_path: Path, mode: Mode) -> None:
    with pytest.raises(ModelUnusable, match="cannot load a model from "):
        load_pipeline(str(tmp_path / "nowhere"), WEIGHTS, mode)


def test_the_default_reranker_does_not_need_pytorch() -> None:
    program = (
        "import sys\n"
        "from tutor.__main__ import WEIGHTS\n"
        "from tutor.service.loading import load_pipeline\n"
        "from tutor.types import Mode\n"
        "print(load_pipeline(None, WEIGHTS, Mode.QUOTED).model)\n"
        "print(sorted({'torch', 'transformers', 'huggingface_hub'} & set(sys.modules)))"
    )
    made = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)
    assert made.stdout.splitlines() == ["tutor-reader", "[]"]


def test_the_error_names_the_missing_package(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "tutor.backends.gpt2_transformers", None)
    with pytest.raises(ModelUnusable, match="-m pip install 'torch"):
        load_pipeline(str(tmp_path), WEIGHTS, Mode.QUOTED)


def test_a_model_of_another_architecture_is_an_error(untrained: Path) -> None:
    from tutor.backends.gpt2_transformers import load_gpt2  # noqa: PLC0415 -- takes seconds

    with pytest.raises(ModelUnusable, match="is no GPT-2 but of the kind bert"):
        load_gpt2(str(untrained))
