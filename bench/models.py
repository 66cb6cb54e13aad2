"""The tutor's two models compared with `transformers`: `python -m bench.models`.

Needs `pip install -e .[torch]`, and downloads GPT-2 on first use. The reader scores as many windows
and units as for one question; GPT-2 drafts short answers. Times are processor times, so other load matters
little.
"""

import argparse
import json
import os
import time
from collections.abc import Callable, Sequence
from itertools import islice
from pathlib import Path
from statistics import median
from typing import Any

# As in the tutor, and before PyTorch is loaded: a thread that spins while it waits would count as work.
os.environ.setdefault("OMP_WAIT_POLICY", "PASSIVE")

import torch
from tokenizers import Tokenizer
from torch.nn.utils.rnn import pad_sequence
from transformers import BertConfig, BertForSequenceClassification

from tutor.__main__ import WEIGHTS, WRITER
from tutor.backends.cross_encoder import CrossEncoder
from tutor.backends.gpt2 import Writer, load_prepared
from tutor.backends.gpt2_transformers import load_gpt2
from tutor.backends.gpt2_weights import ADAPTER, gpt2
from tutor.cancellation import Stop
from tutor.ranking import ROUNDS as READING_ROUNDS
from tutor.ranking import SENTENCES_READ
from tutor.service.loading import READER
from tutor.units import under_heading, windows

COURSE = Path(__file__).parent.parent / "demo" / "course"
ROUNDS = 5
QUESTION = "Why does a follower become a candidate?"
BATCH_SIZES = (1, 4, READING_ROUNDS[-1] + SENTENCES_READ)
"""Texts that `transformers` reads at once, padded to the longest."""
ANSWERS = 12


def compare_readers() -> dict[str, float]:
    """Milliseconds for one question, by engine; the tutor's own first."""
    torch.set_num_threads(1)
    pages = sorted((COURSE / "materials").glob("*.md"))
    found = [window for page in pages for window in windows(page.read_text(encoding="utf-8"))]
    units = (unit.in_context for window in found for unit in window.answers)
    read = [*(window.text for window in found[: READING_ROUNDS[-1]]), *islice(units, SENTENCES_READ)]
    texts = [under_heading("Raft", text) for text in read]
    reader = CrossEncoder(WEIGHTS / READER)
    engines: dict[str, Callable[[], object]] = {
        "tutor": lambda: reader.rerank(QUESTION, texts, Stop()),
        **{f"transformers, batches of {size}": _bert(texts, size) for size in BATCH_SIZES},
    }
    return {name: 1000 * min(_seconds(engine) for _ in range(ROUNDS + 1)) for name, engine in engines.items()}


def compare_writers() -> dict[str, float]:
    """Milliseconds to draft a short answer, by engine; the tutor's own first."""
    writers: dict[str, Writer] = {
        "tutor": load_prepared(gpt2(WRITER / ADAPTER).prepare(), "tuned"),
        "transformers": load_gpt2(str(gpt2(None).download())),
    }
    lines = (COURSE / "questions.jsonl").read_text(encoding="utf-8").splitlines()
    questions = [row for row in map(json.loads, lines) if row.get("gold_sentences")][:ANSWERS]
    spent: dict[str, list[float]] = {name: [] for name in writers}
    for row in questions:
        question, (evidence, *_) = row["question"], row["gold_sentences"]
        for name, writer in writers.items():
            spent[name].append(_seconds(lambda: writer.draft(question, evidence, Stop())))  # noqa: B023
    return {name: 1000 * median(seconds) for name, seconds in spent.items()}


def _bert(texts: Sequence[str], batch_size: int) -> Callable[[], object]:
    """A model of the reader's size, with random weights."""
    tokenizer = Tokenizer.from_file(str(WEIGHTS / READER / "tokenizer.json"))
    tokenizer.no_padding()
    pairs = tokenizer.encode_batch([(QUESTION, text) for text in texts])
    pairs.sort(key=lambda pair: len(pair.ids))
    model: Any = BertForSequenceClassification(
        BertConfig(
            vocab_size=tokenizer.get_vocab_size(),
            hidden_size=384,
            num_hidden_layers=6,
            num_attention_heads=12,
            intermediate_size=1536,
        )
    )
    model.eval()

    @torch.inference_mode()
    def read() -> None:
        for first in range(0, len(pairs), batch_size):
            batch = pairs[first : first + batch_size]
            ids, kinds, mask = (
                pad_sequence([torch.tensor(getattr(pair, name)) for pair in batch], batch_first=True)
                for name in ("ids", "type_ids", "attention_mask")
            )
            model(input_ids=ids, token_type_ids=kinds, attention_mask=mask)

    return read


def _seconds(work: Callable[[], object]) -> float:
    start = time.process_time()
    work()
    return time.process_time() - start


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.parse_args()
    figures = {"reader": compare_readers(), "GPT-2": compare_writers()}
    for model, engines in figures.items():
        for name, milliseconds in engines.items():
            print(f"{model:8}{name:30}{milliseconds:8.0f} ms{milliseconds / engines['tutor']:8.2f} x")
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
