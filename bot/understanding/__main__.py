"""`python -m bot.understanding` trains `model.npz` on all example sentences, which takes about five minutes.
Run it before a release, and after a change of the features or the synonyms."""

from __future__ import annotations

import argparse
import sys

from bot.understanding.current_model import FILE
from bot.understanding.intents import intents
from bot.understanding.training import train


def main() -> None:
    argparse.ArgumentParser(prog="python -m bot.understanding", description=__doc__).parse_args()
    try:
        declared = intents()
    except ValueError as error:
        sys.exit(str(error))
    examples = sum(len(each.examples) for each in declared.values())
    print(f"Training on {examples} examples of {len(declared)} intents …", flush=True)
    train(declared).save(FILE)
    print(f"{FILE.name}: {FILE.stat().st_size // 1024} KB")


if __name__ == "__main__":
    main()
