"""`python -m bot.understanding` trains the tagger. It needs the extra `torch`, and downloads the encoder."""

from __future__ import annotations

import argparse
from pathlib import Path
from random import Random

from bot.understanding.examples.messages import Messages
from bot.understanding.intents import intents
from bot.understanding.tagger.model import FILE
from bot.understanding.tagger.training import train


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, default=240_000, help="fewer are enough to try new examples")
    parser.add_argument("--output", type=Path, default=FILE)
    options = parser.parse_args()
    print(f"Making {options.messages} messages from the examples.", flush=True)
    messages = Messages(intents(), Random(0))  # noqa: S311
    train([messages.message() for _number in range(options.messages)], options.output)


if __name__ == "__main__":
    main()
