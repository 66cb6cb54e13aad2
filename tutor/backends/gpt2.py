"""GPT-2: drafts short answers from quotes, writes free answers, and estimates how likely a text is."""

import os
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Protocol

import ctranslate2
import numpy as np
from numpy.typing import NDArray
from tokenizers import Tokenizer

from tutor.backends.base import INSTALL_TORCH, ModelUnusable, writer_threads
from tutor.backends.cross_encoder import is_cross_encoder
from tutor.backends.hub import TOKENIZER
from tutor.cancellation import Stop
from tutor.drafting import END_OF_TEXT, MARKS, has_begun_to_copy, permitted_words, prompt

PROMPT_TOKENS_MAX = 320
ANSWER_TOKENS_MAX = 56
FREE_PROMPT_TOKENS_MAX = 800
FREE_TOKENS_MAX = 80
SCORED_TOKENS_MAX = 96
POLL_SECONDS = 0.005
_PUNCTUATION = (*".,;:)-'", " (", "'s", "'t")

Hypothesis = tuple[Sequence[int], float]
"""Token ids, and the mean of their log probabilities."""
IsEnough = Callable[[Sequence[int]], bool]


class Engine(Protocol):
    """Runs the model. Thread-safe."""

    def generate(
        self, ids: Sequence[int], banned: Sequence[int], most: int, is_enough: IsEnough, stop: Stop
    ) -> Hypothesis:
        """Continues `ids` with the likeliest tokens that are not `banned`, until the text ends, has `most`
        tokens, or they are enough. Raises Stopped."""
        ...

    def log_probs(self, ids: Sequence[int]) -> NDArray[np.float32]:
        """For each prefix of `ids`, the log probabilities of the next token."""
        ...


class Writer:
    """A GPT-2 with its tokenizer. Implements `Generator`."""

    concurrency = 1

    def __init__(self, name: str, tokenizer: Tokenizer, engine: Engine) -> None:
        self.name = name
        self._tokenizer = tokenizer
        self._engine = engine
        tokenizer.no_padding()
        tokenizer.no_truncation()
        self._end = int(tokenizer.token_to_id(END_OF_TEXT) or 0)

    def draft(self, question: str, evidence: str, stop: Stop) -> dict[str, float]:
        """A short answer from the tokens of the permitted words, with the mean log probability of its tokens.
        It breaks off where the rest can be copied, because each token is a run of the model. Raises
        Stopped."""
        ids = self._ids(prompt(question, evidence), PROMPT_TOKENS_MAX)

        def is_enough(written: Sequence[int]) -> bool:
            return has_begun_to_copy(self._decode(written), evidence)

        banned = self._banned(question, evidence)
        written, log_prob = self._engine.generate(ids, banned, ANSWER_TOKENS_MAX, is_enough, stop)
        return {self._decode(written): log_prob}

    def write(self, question: str, evidence: str, stop: Stop) -> str:
        """A free answer. Raises Stopped."""
        ids = self._ids(prompt(question, evidence), FREE_PROMPT_TOKENS_MAX)
        written, _ = self._engine.generate(ids, (), FREE_TOKENS_MAX, lambda _: False, stop)
        return self._decode(written)

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        yield self.write(query, "\n".join(passages), stop)

    def log_likelihood(self, text: str) -> float:
        """The log probability of `text` as the beginning of a document."""
        ids = [self._end, *self._ids(text, SCORED_TOKENS_MAX)]
        return float(self._engine.log_probs(ids)[np.arange(len(ids) - 1), ids[1:]].sum(dtype=np.float64))

    def _banned(self, question: str, evidence: str) -> list[int]:
        """The tokens that occur in no permitted word."""
        lowercase = permitted_words(question, evidence)
        texts = [f" {text}" for text in (question, evidence, *lowercase, *map(str.capitalize, lowercase))]
        unmarked = [text.translate(dict.fromkeys(map(ord, MARKS))) for text in texts]
        is_banned = np.ones(self._tokenizer.get_vocab_size(), dtype=bool)
        for encoded in self._tokenizer.encode_batch([*unmarked, *_PUNCTUATION, END_OF_TEXT]):
            is_banned[encoded.ids] = False
        banned: list[int] = np.flatnonzero(is_banned).tolist()
        return banned

    def _decode(self, ids: Sequence[int]) -> str:
        return self._tokenizer.decode(list(ids)).strip()

    def _ids(self, text: str, most: int) -> list[int]:
        """Keeps the last tokens, because a prompt ends with the question."""
        encoded = self._tokenizer.encode(text)
        encoded.truncate(most, direction="left")
        return list(encoded.ids)


class CTranslate2Engine:
    """Runs the model with 8-bit weights: a quarter of the memory, and faster, as reading it takes most of
    the time."""

    def __init__(self, folder: Path, tokenizer: Tokenizer) -> None:
        # One thread for a text: each step of decoding is so small that a second one saves nothing.
        # The further one scores texts, for which people wait, while short answers are written.
        self._generator = ctranslate2.Generator(
            str(folder), compute_type="int8", inter_threads=writer_threads() + 1, intra_threads=1
        )
        self._tokens = [str(tokenizer.id_to_token(number)) for number in range(tokenizer.get_vocab_size())]
        self._alone = [[token] for token in self._tokens]
        """Each token as a sequence. A draft suppresses nearly all of them."""

    def generate(
        self, ids: Sequence[int], banned: Sequence[int], most: int, is_enough: IsEnough, stop: Stop
    ) -> Hypothesis:
        stop.check()
        so_far: list[int] = []

        def ends(step: ctranslate2.GenerationStepResult) -> bool:
            so_far.append(step.token_id)
            return is_enough(so_far)

        # A batch of several questions would be faster, but CTranslate2 takes one list of banned tokens for a
        # whole batch, and each question needs its own.
        (pending,) = self._generator.generate_batch(
            [[self._tokens[number] for number in ids]],
            max_length=most,
            beam_size=1,
            length_penalty=0,
            callback=ends,
            suppress_sequences=[self._alone[number] for number in banned],
            include_prompt_in_result=False,
            return_scores=True,
            asynchronous=True,
        )
        while not pending.done():  # it cannot be interrupted, but is short
            stop.check()
            time.sleep(POLL_SECONDS)
        result = pending.result()
        (written,), (total,) = result.sequences_ids, result.scores
        return written, total / (len(written) + 1)  # with the end token

    def log_probs(self, ids: Sequence[int]) -> NDArray[np.float32]:
        batch: NDArray[np.float32] = np.asarray(self._generator.forward_batch([ids], return_log_probs=True))
        first: NDArray[np.float32] = batch[0]
        return first


def load_prepared(folder: Path, name: str) -> Writer:
    """`folder`: written by `gpt2_weights.convert`. Raises ModelUnusable."""
    try:
        tokenizer = Tokenizer.from_file(str(folder / TOKENIZER))
        return Writer(name, tokenizer, CTranslate2Engine(folder, tokenizer))
    except Exception as error:  # the tokenizer raises plain Exception for a damaged file
        raise ModelUnusable(f"cannot load a GPT-2 from {folder}: {error}") from error


def load_writer(model: str) -> Writer:
    """`model`: the folder or hub name of a GPT-2. Raises ModelUnusable."""
    if is_cross_encoder(model):
        raise ModelUnusable(f"{model} only reads; a GPT-2 is needed to write")
    if Path(model).is_dir():
        os.environ.setdefault("HF_HUB_OFFLINE", "1")  # everything is in the folder
    try:
        # An optional dependency that takes seconds and 300 MB to import.
        from tutor.backends.gpt2_transformers import load_gpt2  # noqa: PLC0415
    except ModuleNotFoundError as error:
        raise ModelUnusable(f"{model} needs {error.name}: {INSTALL_TORCH}") from error
    return load_gpt2(model)
