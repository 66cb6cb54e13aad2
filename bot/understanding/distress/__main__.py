"""`python -m bot.understanding.distress` trains the model for distress. It needs the extra `torch`, downloads
a sentence encoder, and takes about half an hour on one core."""

import argparse

from bot.understanding.distress import confusion, training


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bot.understanding.distress", description=__doc__)
    parser.add_argument(
        "--only-confusion", action="store_true", help="keep model.npz and train confusion.npz, in minutes"
    )
    if not parser.parse_args().only_confusion:
        training.train()
    confusion.train()


if __name__ == "__main__":
    main()
