"""Trains the tutor's models. Their model cards in tutor/weights/ have the recipes."""

import argparse
import sys
from collections.abc import Callable
from pathlib import Path

from tutor.__main__ import WEIGHTS, WRITER, run_command

DEFAULT_DATA = Path("tutor-data")
"""tutor/weights/reader/MODEL_CARD.md describes its files."""


def main(arguments: list[str] | None = None) -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(prog="python -m training", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)

    def add(name: str, run: Callable[[argparse.Namespace], None], purpose: str) -> argparse.ArgumentParser:
        command = commands.add_parser(name, help=purpose)
        command.set_defaults(run=run)
        command.add_argument("--data", type=Path, default=DEFAULT_DATA)
        command.add_argument("--out", type=Path, required=True)
        command.add_argument("--minutes", type=float, help="time limit (default: the full schedule)")
        return command

    train = add("train", _train, "fine-tune GPT-2 on short answers")
    train.add_argument("--from", dest="start", type=Path, metavar="FILE", help="an adapter to continue from")
    train.add_argument("--device", choices=("cpu", "cuda"), default="cpu")
    tune = add("tune", _tune, "fine-tune the reranker")
    tune.add_argument("--from", dest="start", type=Path, metavar="DIR", help="a reranker to continue from")
    tune.add_argument(
        "--notes", type=Path, metavar="DIR", help="train on whole paragraphs, with the lecture notes in DIR"
    )
    finder = add("tune-finder", _tune_finder, "fine-tune the model that finds answers in quotes")
    finder.add_argument("--from", dest="start", type=Path, metavar="FILE", help="an adapter to continue from")
    add("tune-embedder", _tune_embedder, "fine-tune the model for the search by meaning")
    return run_command(parser.parse_args(arguments))


def _train(options: argparse.Namespace) -> None:
    from training.data import ANSWERS, check
    from training.short_answers import train_short_answers
    from tutor.backends.gpt2_weights import gpt2
    from tutor.service.loading import load_finder

    check(options.data, ANSWERS)
    base, finder = gpt2(None).download(), load_finder(WRITER)
    train_short_answers(
        options.data, base, finder, options.out, options.minutes, options.device, options.start
    )


def _tune(options: argparse.Namespace) -> None:
    from training.data import ANSWERS, FILES, HARD_NEGATIVES, check
    from training.paragraph_reranker import tune_on_paragraphs
    from training.reranker import tune
    from tutor.backends.cross_encoder import UNTUNED
    from tutor.service.loading import READER, load_index

    check(options.data, (*FILES, ANSWERS[0], HARD_NEGATIVES[0]))
    if options.notes:
        start = options.start or WEIGHTS / READER
        tune_on_paragraphs(
            options.data, options.notes, UNTUNED.download(), start, options.out, options.minutes
        )
        return
    tune(options.data, UNTUNED.download(), options.out, options.minutes, load_index(WEIGHTS), options.start)


def _tune_finder(options: argparse.Namespace) -> None:
    from training.answer_finder import tune_finder
    from training.data import ANSWERS, FILES, HARD_NEGATIVES, check
    from tutor.backends.answer_finder import answer_finder

    check(options.data, (*FILES, ANSWERS[0], HARD_NEGATIVES[0]))
    base = answer_finder(None).download()
    tune_finder(options.data, base, options.out, options.minutes, options.start)


def _tune_embedder(options: argparse.Namespace) -> None:
    from training.data import check
    from training.embedder import tune_embedder
    from tutor.backends.embedder import embedder

    check(options.data)
    tune_embedder(options.data, embedder(None).download(), options.out, options.minutes)


if __name__ == "__main__":
    sys.exit(main())
