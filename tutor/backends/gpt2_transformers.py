"""Runs any GPT-2 that `transformers` can load, instead of the tutor's own."""

from collections.abc import Sequence
from itertools import takewhile
from pathlib import Path
from typing import Any

import numpy as np
import torch
from numpy.typing import NDArray
from transformers import AutoConfig, AutoTokenizer, GPT2LMHeadModel
from transformers.utils import logging as transformers_logging

from tutor.backends.base import ModelUnusable, usable_threads
from tutor.backends.gpt2 import Hypothesis, IsEnough, Writer
from tutor.cancellation import Stop

# No progress bars and hints in the server's log.
transformers_logging.disable_progress_bar()
transformers_logging.set_verbosity_error()


class TransformersEngine:
    """Uses the GPU if there is one."""

    def __init__(self, model: Any) -> None:
        self._device = torch.device("cuda" if torch.cuda.is_available() else "cpu")
        self._model = model.to(self._device).eval()

    def generate(
        self, ids: Sequence[int], banned: Sequence[int], most: int, is_enough: IsEnough, stop: Stop
    ) -> Hypothesis:
        context = int(self._model.config.n_positions)
        prompt = torch.tensor([ids[-(context - most) :]], device=self._device)
        end = self._model.config.eos_token_id
        output = self._model.generate(
            prompt,
            attention_mask=torch.ones_like(prompt),
            max_new_tokens=most,
            num_beams=1,
            do_sample=False,
            suppress_tokens=list(banned) or None,
            renormalize_logits=True,
            pad_token_id=end,
            stopping_criteria=[
                lambda text, *_, **__: self._stopped(stop) | is_enough(text[0, prompt.shape[1] :].tolist())
            ],
            return_dict_in_generate=True,
            output_scores=True,
        )
        row = output.sequences[0, prompt.shape[1] :].tolist()
        log_probs = [float(scores[0, token]) for scores, token in zip(output.scores, row, strict=True)]
        return list(takewhile(lambda token: token != end, row)), sum(log_probs) / len(log_probs)

    def _stopped(self, stop: Stop) -> torch.Tensor:
        """Called after each token. Cancels by an exception, so that it never has to return True."""
        stop.check()
        return torch.tensor([False], device=self._device)

    @torch.inference_mode()
    def log_probs(self, ids: Sequence[int]) -> NDArray[np.float32]:
        logits = self._model(torch.tensor([ids], device=self._device)).logits[0]
        log_probs: NDArray[np.float32] = torch.log_softmax(logits.float(), -1).cpu().numpy()
        return log_probs


def load_gpt2(model: str) -> Writer:
    """`model`: a folder, or a name on the hub. Raises ModelUnusable."""
    try:
        kind = AutoConfig.from_pretrained(model).model_type
        if kind != "gpt2":
            raise ModelUnusable(f"cannot load a model from {model}: it is no GPT-2 but of the kind {kind}")
        tokenizer = AutoTokenizer.from_pretrained(model).backend_tokenizer
        loaded = GPT2LMHeadModel.from_pretrained(model, dtype=torch.float32)
    except (OSError, ValueError, KeyError, RuntimeError) as error:
        raise ModelUnusable(f"cannot load a model from {model}: {error}") from error
    torch.set_num_threads(usable_threads())
    return Writer(Path(model).name if Path(model).is_dir() else model, tokenizer, TransformersEngine(loaded))
