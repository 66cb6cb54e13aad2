"""`python -m bot.understanding` trains the tagger. It needs the extra `torch`, and downloads the encoder."""

import argparse
import gc
from collections.abc import Sequence
from pathlib import Path
from random import Random
from zlib import crc32

from bot.core.declarations.understanding import StudyKind
from bot.understanding.examples.messages import Message, Messages
from bot.understanding.examples.wording import collect_wording
from bot.understanding.intents import intents
from bot.understanding.study_kinds.examples import Writer
from bot.understanding.tagger.addition import add
from bot.understanding.tagger.model import FILE
from bot.understanding.tagger.training import train

MESSAGES_MIN = 160_000
"""The model of phrases always starts from nothing, and needs so many."""
STUDY_SHARE, TALK_SHARE = 0.04, 0.06
_NOT_ONLY_FOR_TUTOR = (
    StudyKind.OTHER,
    StudyKind.OUTLINE,
    StudyKind.PRACTICE,
    StudyKind.TROUBLE,
    StudyKind.HANDING_IN,
)


def training_messages(messages: Messages, count: int, random: Random, talk: Sequence[str]) -> list[Message]:
    """Some come from the examples of the kinds of study, since "I got 8, right?" is not about grades."""
    study = iter(Writer(random).example, None)
    for_tutor = (each.text for each in study if each.text and each.kind not in _NOT_ONLY_FOR_TUTOR)
    gc.disable()  # it would go through all messages again and again
    made = []
    for _number in range(count):
        lot = random.random()
        if lot < STUDY_SHARE:
            made.append(messages.question(next(for_tutor)))
        elif talk and lot < STUDY_SHARE + TALK_SHARE:
            made.append(messages.talk(random.choice(talk)))
        else:
            made.append(messages.message())
    gc.freeze()
    gc.enable()
    return made


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, default=280_000, help="for the encoder; fewer with --start")
    parser.add_argument("--output", type=Path, default=FILE)
    parser.add_argument(
        "--start", type=Path, metavar="FILE", help="go on from these weights, with new messages"
    )
    parser.add_argument("--add", action="store_true", help="keep those weights, and learn only what is new")
    parser.add_argument("--talk", type=Path, metavar="FILE", help="messages that ask for nothing, one a line")
    options = parser.parse_args()
    lines = options.talk.read_text(encoding="utf-8").splitlines() if options.talk else []
    if options.add and not options.start:
        parser.error("--add needs --start")
    count = max(options.messages, MESSAGES_MIN)
    print(f"Making {count} messages from the examples.", flush=True)
    seed = crc32(options.start.read_bytes()) if options.start else 0
    random = Random(seed)  # noqa: S311
    messages = Messages(intents(), random)
    made = training_messages(messages, count, random, [*filter(str.strip, lines)])
    wording = collect_wording()
    (add if options.add else train)(made, messages.again, options.messages, options.output, options.start)
    wording.save(options.output.with_suffix(".wording.xz"))


if __name__ == "__main__":
    main()
