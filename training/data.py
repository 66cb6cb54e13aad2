"""Reads the training data: the corpus, and questions with texts that answer them or not."""

import csv
import json
import lzma
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tutor.drafting import END_OF_TEXT
from tutor.errors import SetupError

FILES = ("corpus.txt.xz", "corpus_index.tsv")
ANSWERS = ("short_answers.tsv.xz", "short_answers_dev.tsv")
HARD_NEGATIVES = ("near_misses.tsv.xz", "near_misses_dev.tsv")
"""Questions with a text that answers them, and with one that does not. The first file is for training, the
second is held out."""


class DataMissing(SetupError):
    """The data folder or one of its files is missing."""


@dataclass(frozen=True, slots=True)
class Document:
    """A text of the corpus, as named in corpus_index.tsv."""

    source: str
    key: str
    title: str
    text: str


def check(folder: Path, files: Sequence[str] = FILES) -> None:
    """Raises DataMissing unless `folder` has all `files`."""
    if not folder.is_dir():
        raise DataMissing(f"no training data at {folder}: name its folder with --data")
    for name in files:
        if not (folder / name).is_file():
            raise DataMissing(f"the training data at {folder} lacks {name}")


def documents(folder: Path) -> Iterator[str]:
    """The texts of the corpus, in order."""
    with lzma.open(folder / "corpus.txt.xz", "rt", encoding="utf-8") as corpus:
        lines: list[str] = []
        for line in corpus:
            if line.rstrip("\n") == END_OF_TEXT:
                yield "".join(lines)
                lines = []
            else:
                lines.append(line)


def documents_of(folder: Path, wanted: Collection[tuple[str, str]]) -> Iterator[Document]:
    """The documents whose (source, key) is in `wanted`."""
    with (folder / "corpus_index.tsv").open(encoding="utf-8", newline="") as index:
        rows = csv.DictReader(index, delimiter="\t", quoting=csv.QUOTE_NONE)
        for row, text in zip(rows, documents(folder), strict=True):
            if (row["source"], row["key"]) in wanted:
                yield Document(row["source"], row["key"], row["title"], text)


def cached_rows(file: Path, make: Callable[[], Iterable[object]]) -> list[Any]:
    """The JSON value in each line of `file`. If the file is missing, it gets the rows that `make` returns."""
    if not file.exists():
        partial = file.with_suffix(".partial")
        partial.write_text("".join(f"{json.dumps(row)}\n" for row in make()), encoding="utf-8")
        partial.replace(file)
    return [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]


def read_pairs(file: Path) -> Iterator[tuple[str, str, str]]:
    """Reads the rows of a file in ANSWERS or HARD_NEGATIVES: question, text, and the short answer or the kind
    of negative."""
    with (lzma.open if file.suffix == ".xz" else open)(file, "rt", encoding="utf-8") as lines:
        next(lines)
        for line in lines:
            question, text, third = line.rstrip("\n").split("\t")
            yield question, text, third
