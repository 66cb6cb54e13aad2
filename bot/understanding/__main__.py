"""`python -m bot.understanding` builds the model from the example sentences, unless it is up to date."""

from __future__ import annotations

import argparse
import sys

from bot.understanding.intents import intents
from bot.understanding.model import FILE, load_model
from bot.understanding.training import digest, train


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bot.understanding", description=__doc__)
    parser.add_argument("--force", action="store_true", help="build it even if it is up to date")
    force = parser.parse_args().force
    try:
        declared = intents()
    except ValueError as error:
        sys.exit(str(error))
    if not force and FILE.exists() and load_model().digest == digest(declared):
        return
    train(declared).save(FILE)
    examples = sum(len(each.examples) for each in declared.values())
    print(f"{FILE.name}: {len(declared)} intents, {examples} examples, {FILE.stat().st_size // 1024} KB")


if __name__ == "__main__":
    main()
