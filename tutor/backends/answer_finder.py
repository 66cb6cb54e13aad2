"""Finds the words of a text that answer a question.

The model is a RoBERTa (Liu et al., 2019) that deepset trained on SQuAD 2.0, with an adapter for students'
questions. It gives each token a score for being the first and one for being the last of the answer. The
scores of the start token `<s>` stand for "the text does not answer". The adapter adds two outputs, which
estimate from that token whether the text contradicts the question, and whether the answer is yes or no.
"""

import json
from functools import partial
from pathlib import Path

import ctranslate2
import numpy as np
from safetensors import safe_open
from tokenizers import AddedToken, Tokenizer, decoders, models, pre_tokenizers, processors

from protos.shared.text_caches import text_cache
from tutor.backends.base import ModelUnusable, usable_threads
from tutor.backends.encoder_weights import Matrix, adapter_changes, load_tokenizer, write_encoder
from tutor.backends.hub import TOKENIZER, WEIGHTS, HubModel
from tutor.drafting import Span

NAME = "deepset/roberta-base-squad2"
ANSWER_TOKENS_MAX = 60
TEXT_TOKENS_MAX = 320
QUESTION_TOKENS_MAX = 96
RESULTS_KEPT = 256
OUTPUT = "output.npy"
"""Weights and bias of the four outputs."""
ADAPTER = "answer_finder.safetensors"
OUTPUTS = "outputs"
"""The name of the outputs in the adapter."""

_VOCABULARY = ("vocab.json", "merges.txt")


class AnswerFinder:
    """Thread-safe."""

    def __init__(self, folder: Path) -> None:
        """`folder`: the converted model. Raises ModelUnusable."""
        # Two questions at once, each with half of the CPUs: threads that wait for each other waste time.
        threads = usable_threads()
        try:
            self._output: Matrix = np.load(folder / OUTPUT)
            self._tokenizer = load_tokenizer(folder)
            self._encoder = ctranslate2.Encoder(
                str(folder), compute_type="int8", inter_threads=2, intra_threads=max(1, threads // 2)
            )
        except Exception as error:  # the tokenizer raises plain Exception for a damaged file
            raise ModelUnusable(f"cannot load the answer finder from {folder}: {error}") from error
        self.find = text_cache(RESULTS_KEPT)(self._find)
        """The same quote is read for the decision and the short answer."""

    def _find(self, question: str, text: str, start: int = 0) -> Span | None:
        """The part of `text`, from character `start` on, that most likely answers; None if that is empty."""
        asked, given = self._tokenizer.encode_batch([question, text], add_special_tokens=False)
        asked.truncate(QUESTION_TOKENS_MAX, direction="left")
        given.truncate(TEXT_TOKENS_MAX)
        offsets = given.offsets
        pair = self._tokenizer.post_process(asked, given)
        first = pair.sequence_ids.index(1) if len(given) else 0
        first += sum(end <= start for _, end in offsets)
        last = len(pair) - 1
        if not len(given) or first == last:
            return None
        result = self._encoder.forward_batch([pair.ids])
        hidden = np.array(result.last_hidden_state)[0]
        starts, ends, contradicts, yes = self._output[:, :-1] @ hidden.T + self._output[:, -1:]
        scores = np.add.outer(starts[first:last], ends[first:last])
        every = np.ones_like(scores, dtype=bool)
        scores = np.where(np.triu(every) & ~np.triu(every, ANSWER_TOKENS_MAX), scores, -np.inf)
        at, to = np.unravel_index(scores.argmax(), scores.shape)
        skipped = len(offsets) - len(scores)
        (begin, _), (_, stop) = offsets[skipped + int(at)], offsets[skipped + int(to)]
        # All tokens count, because the borders of a long answer are uncertain.
        score = sum(np.logaddexp.reduce(each[first:last]) - each[0] for each in (starts, ends))
        return Span(begin, stop, float(score), float(contradicts[0]), float(yes[0]))


def convert(adapter: Path | None, base: Path, out: Path) -> None:
    """Converts the original model in the folder `base`, with `adapter` merged, and writes it into `out`."""
    changes = adapter_changes(adapter)
    with safe_open(base / WEIGHTS, "numpy") as weights:
        write_encoder(
            base, out, lambda name: weights.get_tensor(f"roberta.{name}") + changes.get(name, np.float32(0))
        )
        span = np.hstack(
            [weights.get_tensor("qa_outputs.weight"), weights.get_tensor("qa_outputs.bias")[:, None]]
        )
    np.save(out / OUTPUT, changes.get(OUTPUTS, np.vstack([span, np.zeros_like(span)])))
    read_tokenizer(base).save(str(out / TOKENIZER))


def read_tokenizer(base: Path) -> Tokenizer:
    """The byte-level tokenizer that RoBERTa shares with GPT-2."""
    vocabulary_file, merges_file = (base / name for name in _VOCABULARY)
    vocabulary = json.loads(vocabulary_file.read_text(encoding="utf-8"))
    tokenizer = Tokenizer(models.BPE.from_file(str(vocabulary_file), str(merges_file)))
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = decoders.ByteLevel()
    start, end = ((name, vocabulary[name]) for name in ("<s>", "</s>"))
    tokenizer.add_special_tokens([AddedToken(name, special=True) for name, _ in (start, end)])
    tokenizer.post_processor = processors.RobertaProcessing(end, start)
    return tokenizer


def answer_finder(adapter: Path | None) -> HubModel:
    """The answer finder with `adapter` merged into it."""
    return HubModel(
        NAME,
        "adc3b06f79f797d1c575d5479d6f5efe54a9e3b4",
        _VOCABULARY,
        496,
        "answer-finder",
        partial(convert, adapter),
        adapter.read_bytes() if adapter else b"",
    )
