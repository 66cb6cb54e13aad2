"""The reranker and the verifier: BERTs that read a question together with a sentence (Devlin et al., 2018).

Both estimate whether the sentence answers the question; the verifier, also whether it contradicts a
presupposition of it. CTranslate2 runs them with 8-bit weights, faster than PyTorch
(`python -m bench.models`).
"""

import json
import shutil
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import lru_cache
from pathlib import Path
from tempfile import TemporaryDirectory

import ctranslate2
import numpy as np
from tokenizers import Encoding, Tokenizer

from tutor.backends.base import ModelUnusable, Relevance, RerankRequest, usable_threads
from tutor.cancellation import Stop

OUTPUT_FILE = "output.json"
"""The model's name, and the weights and bias of each output."""
TOKENIZER_FILE = "tokenizer.json"
CONTRADICTS = "contradicts"
"""The name of the verifier's second output in that file."""
TOKENS_MAX = 160
"""For the question and the text together."""
QUERY_TOKENS_MAX = 64
"""The last tokens count: a long question often begins with an explanation."""


class CrossEncoder:
    """Scores each text separately, so that a score does not depend on the other texts."""

    can_rerank = True
    concurrency = 3
    """While one question is reranked, the candidates of others are retrieved."""

    def __init__(self, folder: Path, base: Path | None = None) -> None:
        """`folder`: written by `training.reranker.pack`. Files that it lacks are read from `base`, because
        models that were trained from the same one share half of their weights. Raises ModelUnusable."""
        threads = usable_threads()
        try:
            files = {file.name: file for each in (base, folder) if each for file in each.iterdir()}
            output = json.loads(files[OUTPUT_FILE].read_text(encoding="utf-8"))
            self.name = str(output["name"])
            outputs = [output, output[CONTRADICTS]] if CONTRADICTS in output else [output]
            self._weights = np.array([each["weights"] for each in outputs], np.float32)
            self._biases = np.array([each["bias"] for each in outputs], np.float32)
            self._tokenizer = _load_tokenizer(files[TOKENIZER_FILE], files[TOKENIZER_FILE].stat().st_mtime_ns)
            self._encoder = _load_encoder(files, threads)
        except Exception as error:  # the tokenizer raises plain Exception for a damaged file
            raise ModelUnusable(f"cannot load a cross-encoder from {folder}: {error}") from error
        self._threads = ThreadPoolExecutor(threads, "reranker")

    def rerank(self, requests: Sequence[RerankRequest], stop: Stop) -> Sequence[Relevance]:
        return [Relevance(*zip(*self._log_odds(each, stop), strict=True)) for each in requests]

    def _log_odds(self, request: RerankRequest, stop: Stop) -> Iterator[tuple[float, ...]]:
        def score(pair: Encoding) -> tuple[float, ...]:
            """Takes about 10 ms."""
            stop.check()
            result = self._encoder.forward_batch([pair.ids], token_type_ids=[pair.type_ids])
            log_odds = self._weights @ np.array(result.pooler_output)[0] + self._biases
            return tuple(map(float, log_odds))

        return self._threads.map(score, self._pairs(request))

    def _pairs(self, request: RerankRequest) -> Iterator[Encoding]:
        query, *texts = self._tokenizer.encode_batch(
            [request.query, *request.texts], add_special_tokens=False
        )
        query.truncate(QUERY_TOKENS_MAX, direction="left")
        room = TOKENS_MAX - len(query) - self._tokenizer.num_special_tokens_to_add(is_pair=True)
        for text in texts:
            text.truncate(room)
            yield self._tokenizer.post_process(query, text)

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        raise NotImplementedError


def is_cross_encoder(model: str | Path) -> bool:
    """Whether `model` is a folder written by `training.reranker.pack`."""
    return (Path(model) / OUTPUT_FILE).exists()


@lru_cache(maxsize=1)
def _load_tokenizer(file: Path, modified_ns: int) -> Tokenizer:
    """The reranker and the verifier share theirs, which saves 8 MB. A modified file is read again."""
    tokenizer = Tokenizer.from_file(str(file))
    tokenizer.no_padding()
    tokenizer.no_truncation()
    return tokenizer


def _load_encoder(files: Mapping[str, Path], threads: int) -> ctranslate2.Encoder:
    """Joins the shards of the weights in a temporary folder. From memory, CTranslate2 would keep a copy."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copyfile(files["config.json"], folder / "config.json")
        # CTranslate2 requires a vocabulary, but does not use it: we pass token ids.
        (folder / "vocabulary.json").write_text('["[UNK]"]', encoding="utf-8")
        with (folder / "model.bin").open("wb") as joined:
            for shard in sorted(each for each in files if each.startswith("model.bin.")):
                with files[shard].open("rb") as part:
                    shutil.copyfileobj(part, joined)
        return ctranslate2.Encoder(name, inter_threads=threads, intra_threads=1)
