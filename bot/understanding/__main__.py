"""`python -m bot.understanding` trains the tagger. It needs the extra `torch`, and downloads the encoder."""

from __future__ import annotations

import argparse
import gc
from pathlib import Path
from random import Random
from zlib import crc32

from bot.understanding.examples.messages import Messages
from bot.understanding.intents import intents
from bot.understanding.tagger.model import FILE
from bot.understanding.tagger.training import train


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, default=240_000, help="fewer are enough to try new examples")
    parser.add_argument("--output", type=Path, default=FILE)
    parser.add_argument(
        "--start", type=Path, metavar="FILE", help="go on from these weights, with new messages"
    )
    options = parser.parse_args()
    print(f"Making {options.messages} messages from the examples.", flush=True)
    seed = crc32(options.start.read_bytes()) if options.start else 0
    messages = Messages(intents(), Random(seed))  # noqa: S311
    gc.disable()  # it would go through all messages again and again
    made = [messages.message() for _number in range(options.messages)]
    gc.freeze()
    gc.enable()
    train(made, options.output, options.start)


if __name__ == "__main__":
    main()
